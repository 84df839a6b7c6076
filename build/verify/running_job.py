# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Starts one job of ./verify, ends all processes that the job has started, and reads its result from its log."""
import os
import re
import signal
import subprocess
import time
import uuid
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from jobs import Job

COUNT = re.compile(r'(\d+) passed, (\d+) failed(?:, (\d+) skipped)?')
FAILURE = re.compile(r'^FAILED|^ERROR |^\[ERROR\]|\[ fail \]')
SECONDS_TO_CLEAN_UP = 30
SECONDS_TO_START = 2


@dataclass(frozen=True)
class Result:
    seconds: int
    passed: int
    failed: int
    skipped: int
    failures: list[str]
    skips: list[str]


def environment_of(process: Path) -> bytes:
    """A process that is starting another program shows no environment for a moment. Zombies and the kernel's threads have no memory."""
    deadline = time.monotonic() + SECONDS_TO_START
    while not (environment := (process / 'environ').read_bytes()) and time.monotonic() < deadline:
        fields = (process / 'stat').read_bytes().rpartition(b')')[2].split()
        size, start, end = int(fields[20]), int(fields[47]), int(fields[48])
        if not size or start == end != 0:
            break
    return environment


class RunningJob:
    def __init__(self, job: Job, environment: dict[str, str], logs: Path) -> None:
        self.job, self.log = job, logs / f'{job.name.replace("/", "-")}.log'
        self.began, self.mark = time.monotonic(), uuid.uuid4().hex
        with self.log.open('wb') as log:
            self.process = subprocess.Popen(['bash', '-c', job.command], stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                                            env={**os.environ, **environment, 'VERIFY_JOB': self.mark}, start_new_session=True)

    def seconds(self) -> int:
        return round(time.monotonic() - self.began)

    def lines(self) -> list[str]:
        return self.log.read_text(encoding='utf-8', errors='replace').splitlines()

    def is_over(self) -> bool:
        return self.process.poll() is not None or self.seconds() > self.job.limit

    def end(self) -> None:
        if self.process.poll() is None:
            os.killpg(self.process.pid, signal.SIGTERM)
            with suppress(subprocess.TimeoutExpired):  # it is killed below
                self.process.wait(SECONDS_TO_CLEAN_UP)
        # Servers have sessions of their own, so only their environment tells which job has started them.
        for process in Path('/proc').glob('[0-9]*'):
            with suppress(FileNotFoundError, ProcessLookupError, PermissionError):  # it has exited, or is another user's
                if f'VERIFY_JOB={self.mark}'.encode() in environment_of(process):
                    os.kill(int(process.name), signal.SIGKILL)
        self.process.kill()
        self.process.wait()

    def finish(self) -> Result:
        """The last count in the log stands. A job has also failed if it has run no test, or exits with an error."""
        status, seconds = self.process.poll(), self.seconds()
        self.end()
        lines = self.lines()
        counts = [found.groups('0') for found in map(COUNT.fullmatch, lines) if found]
        passed, failed, skipped = map(int, counts[-1]) if counts else (0, 0, 0)
        failures = list(filter(FAILURE.search, lines))
        if status is None:
            failures.append(f'The job was ended at its limit of {self.job.limit} s.')
        elif status:
            failures.append(f'The job has exited with status {status}.')
        elif not passed + failed + skipped:
            failures.append('The job has run no test.')
        if status != 0 or not passed + skipped:
            failed = max(failed, 1)
        return Result(seconds, passed, failed, skipped, failures if failed else [], [line for line in lines if line.startswith('SKIPPED')])
