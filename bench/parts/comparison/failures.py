# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The figures of failures, from the commands that measure them."""
import json
import subprocess
import tempfile
from typing import Any

from rig import ROOT, require

# Events of bench/stall.
EVENTS = {
    'kill-server': 'a server is killed',
    'stop-server': 'a server hangs',
    'cut': 'a node is cut off',
    'holder-cut': 'a node that also writes, and with Carillon holds the token, is cut off',
    'statement': 'a statement changes 80 MB on another node'}


def figures_of(missed: list[str], command: str, *arguments: str) -> Any:
    """A command that misses a limit of its own exits with 1, but still has its figures. That is added to `missed`."""
    with tempfile.NamedTemporaryFile('r') as file:
        # Ctrl-C reaches it as one SIGTERM from here, and it gets the time to stop its servers and to remove its firewall rules.
        with subprocess.Popen([f'{ROOT}/bench/{command}', '--json', file.name, *arguments], stdin=subprocess.DEVNULL,
                              start_new_session=True) as process:
            try:
                status = process.wait()
            finally:
                process.terminate()
                process.wait()
        text = file.read()
    require(text, f'bench/{command} has failed, see its output')
    if status != 0:
        missed.append(f'bench/{command} has missed a limit of its own, see its output')
    return json.loads(text)


def pauses(missed: list[str]) -> dict[str, dict[str, float]]:
    """For each side and event: the longest pause in ms between two commits of node 1, from the event until the other node is back."""
    sides = figures_of(missed, 'stall', '--providers', 'galera,carillon', *EVENTS)
    for name, events in sides.items():
        require(events.keys() == EVENTS.keys(), f'bench/stall has failed with {name}, see its output')
    return {name: {event: max(phases.values()) for event, phases in events.items()} for name, events in sides.items()}


def comebacks(missed: list[str]) -> dict[str, float]:
    """For each side: the median of the seconds from the start of a killed node's server until it is synced."""
    sides = figures_of(missed, 'killed', '--sides', 'galera,carillon', '--rounds', '3')
    return {name: seconds[1] for name, seconds in sides.items()}
