# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Which machines have an IP address, and when. The kernel reports every change, so no short overlap escapes between two looks."""
import subprocess
import threading
from collections.abc import Iterable
from datetime import datetime
from functools import partial
from typing import NamedTuple

from rig import until
from rig.machines import run

# Is added and removed until a watcher shows that it listens.
PROBE = '127.9.9.9/32'


class Change(NamedTuple):
    time: float
    machine: str
    is_added: bool


class AddressHolders:
    """Watches the network namespaces with these names, none of which has the address yet."""

    def __init__(self, address: str, machines: Iterable[str]) -> None:
        self.address = address
        self.changes: list[Change] = []
        self.listening: set[str] = set()
        self.watchers = {name: subprocess.Popen(['ip', '-n', name, '-4', '-oneline', '-tshort', 'monitor', 'address'],
                                                stdout=subprocess.PIPE, text=True) for name in machines}
        for name in self.watchers:
            threading.Thread(target=self.read, args=(name,), daemon=True).start()
            until(partial(self.listens, name), f'the addresses of {name} are watched')

    def listens(self, name: str) -> bool:
        for action in ('add', 'delete'):
            run('ip', '-n', name, 'address', action, PROBE, 'dev', 'lo')
        return name in self.listening

    def read(self, name: str) -> None:
        for line in self.watchers[name].stdout or ():
            self.listening.add(name)
            if f' inet {self.address}/' in line:
                stamp, _, change = line.removeprefix('[').partition('] ')
                self.changes.append(Change(datetime.fromisoformat(stamp).timestamp(), name, not change.startswith('Deleted')))

    def history(self) -> list[tuple[Change, frozenset[str]]]:
        """Each change, and the holders after it."""
        holders: frozenset[str] = frozenset()
        found = []
        for change in sorted(self.changes):
            holders = holders | {change.machine} if change.is_added else holders - {change.machine}
            found.append((change, holders))
        return found

    def now(self) -> frozenset[str]:
        history = self.history()
        return history[-1][1] if history else frozenset()

    def arrivals(self, since: float) -> list[Change]:
        return [change for change in sorted(self.changes) if change.is_added and change.time >= since]

    def close(self) -> None:
        for watcher in self.watchers.values():
            watcher.terminate()
            watcher.wait()
