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
    'holder-cut': 'a node that also writes, and orders the writes with Carillon, is cut off',
    'statement': 'a statement changes 80 MB on another node'}


def figures_of(command: str, *arguments: str) -> Any:
    """A command that misses a limit of its own says so and exits with 1, but still has its figures."""
    with tempfile.NamedTemporaryFile('r') as file:
        subprocess.run([f'{ROOT}/bench/{command}', '--json', file.name, *arguments], stdin=subprocess.DEVNULL, check=False)
        text = file.read()
    require(text, f'bench/{command} has failed, see its output')
    return json.loads(text)


def pauses() -> dict[str, dict[str, float]]:
    """For each side and event: the longest pause in ms between two commits of node 1, from the event until the other node is back."""
    sides = figures_of('stall', '--providers', 'galera,carillon', *EVENTS)
    for name, events in sides.items():
        require(events.keys() == EVENTS.keys(), f'bench/stall has failed with {name}, see its output')
    return {name: {event: max(phases.values()) for event, phases in events.items()} for name, events in sides.items()}


def comebacks() -> dict[str, float]:
    """For each side: the median of the seconds from the start of a killed node's server until it is synced."""
    return {name: seconds[1] for name, seconds in figures_of('killed', '--sides', 'galera,carillon', '--rounds', '3').items()}
