# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Groups of MySQL nodes that run for the length of a `with` block. All nodes start from copies of one node's data, so none has to clone."""
import functools
import shutil
import subprocess
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path

from rig import mysql
from rig.host import give_to_server
from rig.mysql import Group, Settings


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


def copy_data(group: Group, series: str = '') -> None:
    for node in group.nodes:
        shutil.rmtree(group.directory(node), ignore_errors=True)
        group.directory(node).mkdir(parents=True)
        give_to_server(group.directory(node))
        subprocess.run(['cp', '-a', saved_data(series), group.directory(node) / 'data'], check=True)


@contextmanager
def running_group(place: str | Path, base: int = mysql.BASE, nodes: int = 3, series: Sequence[str] = (),
                  own: dict[int, Settings] | None = None, **settings: object) -> Iterator[Group]:
    """New nodes in `place`, all synced. `settings` go into the my.cnf of all, and `own[N]` into that of node N. With `series`, which has
    that of each node, the data is of the oldest, and the other nodes upgrade theirs."""
    group = Group(Path(place), len(series) or nodes, base, **settings)
    group.series.update(zip(group.nodes, series))
    group.own.update(own or {})
    copy_data(group, sorted(series, key=float)[0] if series else '')
    with group.running():
        group.await_healthy()
        yield group
