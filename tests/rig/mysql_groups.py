# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Groups of MySQL nodes that run for the length of a `with` block. All nodes start from copies of one node's data, so none has to clone."""
import functools
import os
import shutil
import signal
import subprocess
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from pathlib import Path

from rig import mysql, until
from rig.mysql import Group, Settings


class CopiedGroup(Group):
    """The `wsrep_provider_options` of `common` and of `own[N]` are added to those that give each node its ports."""

    def __init__(self, place: Path, count: int, base: int, settings: Settings) -> None:
        super().__init__(place.name, count, base)
        self.place, self.common = place, settings

    def execute(self, node: int, command: list[str | Path], settings: Settings, options: tuple[str, ...]) -> None:
        name = 'wsrep_provider_options'
        joined = ';'.join(str(each[name]) for each in (self.replication(node), self.common, self.own.get(node, {})) if name in each)
        super().execute(node, command, {**settings, name: joined}, options)

    def end(self) -> None:
        """Kills the servers and their sidecars, so that nothing writes to the directory any more."""
        sidecars = [pid for node, server in self.started.items() if server.poll() is None for pid in self.children(node)]
        self.kill(*self.started)
        for pid in sidecars:
            with suppress(ProcessLookupError):  # it has exited with its server
                os.kill(pid, signal.SIGKILL)
        until(lambda: not any(map(is_running, sidecars)), f'{self.label}: the sidecars have exited')


def is_running(pid: int) -> bool:
    try:
        return bool(Path(f'/proc/{pid}/cmdline').read_bytes())
    except (FileNotFoundError, ProcessLookupError):
        return False


@functools.cache
def prepare() -> None:
    mysql.install()
    mysql.stage()


@functools.cache
def saved_data(series: str = '') -> Path:
    """The data directory of a node that has begun a cluster and was stopped. It is made once in each run, with the present build."""
    prepare()
    first = Group(f'saved{series}', 1, mysql.BASE + 800)
    first.series[1] = series
    with first.running():
        first.stop(1)
    data = first.directory(1) / 'data'
    (data / 'auto.cnf').unlink()  # the server's uuid
    return data


@contextmanager
def running_group(place: str | Path, base: int = mysql.BASE, nodes: int = 3, series: Sequence[str] = (),
                  own: dict[int, Settings] | None = None, **settings: object) -> Iterator[CopiedGroup]:
    """New nodes in `place`, all synced. `settings` go into the my.cnf of all, and `own[N]` into that of node N. With `series`, which has
    that of each node, the data is of the oldest, and the other nodes upgrade theirs."""
    group = CopiedGroup(Path(place), len(series) or nodes, base, settings)
    group.series.update(zip(group.nodes, series))
    group.own.update(own or {})
    data = saved_data(sorted(series, key=float)[0] if series else '')
    try:
        for node in group.nodes:
            shutil.rmtree(group.directory(node), ignore_errors=True)
            group.directory(node).mkdir(parents=True)
            subprocess.run(['cp', '-a', data, group.directory(node) / 'data'], check=True)
        group.up()
        group.await_healthy()
        yield group
    finally:
        group.end()
