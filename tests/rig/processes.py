# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Finds processes of this machine, and sends them signals."""
import os
import subprocess
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path


def read(pid: int, name: str) -> str:
    """A file of the process in /proc. It is empty if the process is gone."""
    try:
        return Path(f'/proc/{pid}/{name}').read_text(errors='replace')
    except (FileNotFoundError, ProcessLookupError):
        return ''


def is_running(pid: int) -> bool:
    """A process holds its files and ports until its last thread has exited. It may then stay a zombie for seconds."""
    with suppress(FileNotFoundError, ProcessLookupError):
        states = (read(pid, f'task/{thread}/stat').rpartition(') ')[2][:1] for thread in os.listdir(f'/proc/{pid}/task'))
        return any(state not in ('', 'Z', 'X') for state in states)
    return False


def leads_session(pid: int) -> bool:
    with suppress(ProcessLookupError):
        return os.getsid(pid) == pid
    return False


def pgrep(*criteria: str) -> list[int]:
    return [int(pid) for pid in subprocess.run(['pgrep', *criteria], stdout=subprocess.PIPE, check=False).stdout.split()]


def children(pid: int) -> list[int]:
    return pgrep('-P', str(pid))


def send(number: int, pids: Iterable[int]) -> None:
    """Sends the signal to those of the processes that still exist."""
    for pid in pids:
        with suppress(ProcessLookupError):
            os.kill(pid, number)
