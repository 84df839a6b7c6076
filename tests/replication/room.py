# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Tests of full disks and of write sets that are tried again, for either kind of server. All nodes are on the fixture `disk`."""
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest

from rig import LogTail, until
from rig.disk import MemoryDisk
from rig.failures import OLD_ROWS, Nodes
from rig.mysql_clients import error_of
from rig.observers import await_problem, get

DISKS_ARE_FULL = 1180
AMPLE_MB = 3000


@pytest.fixture(scope='module')
def disk(shared_place: str) -> Iterator[MemoryDisk]:
    with closing(MemoryDisk(shared_place)) as mounted:
        yield mounted
        logs = {f'{log.parent.name}.log': log.read_bytes() for log in Path(shared_place).rglob('err*.log')}
    for name, lines in logs.items():  # they are to outlast a failure
        Path(shared_place, name).write_bytes(lines)


def insert_megabytes(table: str, first: int, count: int) -> list[str]:
    return [f"insert into {table} values ({row}, repeat('x', 1 << 20))" for row in range(first, first + count)]


def test_write_set_that_fails_beside_an_earlier_one_is_applied_after_it(nodes: Nodes) -> None:
    """Only n2 has a unique key, so no key of certification orders the two write sets."""
    cluster = nodes.cluster
    cluster.sql(1, 'create table d.names (id int primary key, v int)', 'create table d.ballast (id int primary key, v longblob)',
                'insert into d.names values (1, 7)')
    cluster.drained(2)
    nodes.locally(2, 'alter table d.names add unique (v)')
    log = LogTail(cluster, 2)

    def is_overtaken(rows: Iterator[int]) -> bool:
        row = next(rows)
        with cluster.connect(2) as held:
            held.query('flush tables with read lock')
            cluster.sql(1, 'begin', *insert_megabytes('d.ballast', 0, 8), 'delete from d.ballast', 'delete from d.names', 'commit',
                        f'insert into d.names values ({row}, 7)')
        cluster.drained(2)
        assert cluster.sql(2, 'select id from d.names') == ((row,),)
        return bool(log.lines('has failed beside earlier write sets, and was applied after them: error 1062'))
    rows = iter(range(2, 1000))
    until(lambda: is_overtaken(rows), 'the small write set has overtaken the large one', 90)
    cluster.await_healthy()
    assert not list(Path(cluster.socket(2)).parent.glob('data/GRA_*'))


def test_servers_wait_while_a_table_has_no_room(nodes: Nodes) -> None:
    """The majority fails. Its tables are on a disk that no sidecar looks at, so nothing is refused."""
    cluster = nodes.cluster
    cluster.sql(1, 'create database apart')
    for node in (2, 3):
        cluster.drained(node)
    snapshots = [cluster.snapshots(node) for node in (2, 3)]
    with (closing(MemoryDisk(Path(cluster.socket(2)).parent / 'data/apart')) as second,
          closing(MemoryDisk(Path(cluster.socket(3)).parent / 'data/apart')) as third):
        # Two rows fill a page. The next ones fail before they have written anything, since InnoDB crashes if a rollback lacks room.
        inserts = [f"insert into apart.t values ({row}, repeat('x', 7000))" for row in range(20)]
        cluster.sql(1, 'create table apart.t (id int primary key, v varbinary(7000))', *inserts[:2])
        for node, small in ((2, second), (3, third)):
            cluster.drained(node)
            small.leave_free(0)
        cluster.sql(1, *inserts[2:])
        for node in (2, 3):
            await_problem(cluster.http(node), 'apply-waits', f'The server of n{node} cannot apply write set', 'carillon_apply_retrying 1')
            until(lambda node=node: get(cluster.http(node), '/')[0] == 503, 'the health check fails')
        nodes.stop(3)
        for small in (second, third):
            small.leave_free(100)
        nodes.start(3)
        cluster.await_healthy()
        for node in (2, 3):
            cluster.drained(node)
            assert cluster.sql(node, 'select count(*) from apart.t') == ((20,),)
            until(lambda node=node: get(cluster.http(node), '/')[0] == 200, 'the health check passes')
        assert [cluster.snapshots(node) for node in (2, 3)] == snapshots
        cluster.sql(1, 'drop table apart.t')
        for node in (2, 3):
            cluster.drained(node)


def test_cluster_refuses_writes_until_there_is_room(nodes: Nodes, disk: MemoryDisk) -> None:
    cluster = nodes.cluster
    cluster.sql(1, 'create table d.junk (id int primary key)', 'insert into d.junk values (1), (2)')
    for node in cluster.nodes:
        cluster.drained(node)
    disk.leave_free(50)
    for node in cluster.nodes:
        await_problem(cluster.http(node), 'writes-refused', 'The cluster refuses writes', 'carillon_writes_refused 1')
    for statement in ("insert into d.t values (3, 'new')", "update d.t set v = 'new'", 'create table d.more (id int primary key)'):
        number, message = error_of(lambda statement=statement: cluster.sql(2, statement))
        assert number == DISKS_ARE_FULL, message
        assert 'the disk is almost full on n1, n2, n3' in message
    assert get(cluster.http(2), '/')[0] == 200
    cluster.sql(2, 'delete from d.junk where id = 1', 'truncate d.junk', 'drop table d.junk')
    disk.leave_free(AMPLE_MB)
    until(lambda: not error_of(lambda: cluster.sql(2, "insert into d.t values (3, 'new')"))[0], 'the node takes writes')
    nodes.require_everywhere((*OLD_ROWS, (3, 'new')))
    assert [cluster.sql(node, 'show tables from d') for node in cluster.nodes] == [(('t',),)] * 3


@pytest.mark.long
def test_idle_cluster_gives_back_the_room_of_an_import(nodes: Nodes, disk: MemoryDisk) -> None:
    cluster = nodes.cluster

    def segments() -> int:
        return sum(len(list(Path(cluster.socket(node)).parent.glob('data.carillon/log/*.seg'))) for node in cluster.nodes)
    cluster.sql(1, 'create table d.dump (id int primary key, v longblob)', *insert_megabytes('d.dump', 0, 140))
    for node in cluster.nodes:
        cluster.drained(node)
    before = segments()
    disk.leave_free(170)
    until(lambda: segments() < before, 'a log has shrunk', 240, 0.5)
    disk.leave_free(AMPLE_MB)
    cluster.sql(2, "insert into d.t values (3, 'new')")
    nodes.require_everywhere((*OLD_ROWS, (3, 'new')))
    assert [cluster.sql(node, 'select count(*) from d.dump') for node in cluster.nodes] == [((140,),)] * 3
