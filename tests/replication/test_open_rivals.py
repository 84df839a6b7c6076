# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A write set wins against a client's open transaction also where InnoDB does not show it that transaction's lock."""
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import pytest

from rig import Cluster, LogTail, until
from rig.mysql_clients import DEADLOCK, error_of, run

pytestmark = [pytest.mark.full, pytest.mark.servers(NODES='2')]
DATABASE = 'open-rivals'  # InnoDB spells it otherwise
TABLES = ('create table parent (id int primary key)', 'insert into parent values (1), (2), (3), (10)',
          'create table child (id int primary key, up int, digit int as (ifnull(up, 0) % 10) virtual, unique (digit), '
          'foreign key (up) references parent (id) on update cascade on delete set null)',
          'insert into child (id, up) values (1, 1), (2, 2)', 'create table apart (id int primary key)')
CASCADE = 'update parent set id = 13 where id = 1'
INSERT = 'insert into child (id, up) values (9, 3)'


@pytest.fixture
def nodes(shared_cluster: Cluster) -> Iterator[Cluster]:
    """An open snapshot holds the purge back. Beside the rollback of such a cascade it corrupts the index, also on a plain server."""
    shared_cluster.sql(1, f'drop database if exists `{DATABASE}`', f'create database `{DATABASE}`', f'use `{DATABASE}`', *TABLES)
    shared_cluster.drained(2)
    with shared_cluster.connect(2) as reader:
        run(reader, 'start transaction with consistent snapshot')
        yield shared_cluster


@pytest.mark.parametrize('cascade, write', [
    (CASCADE, INSERT), (CASCADE, 'update child set up = 3 where id = 2'), (CASCADE, 'update parent set id = 23 where id = 2'),
    ('delete from parent where id = 1', 'insert into child (id, up) values (9, 10)'),
    ('delete from parent where id = 1', 'delete from parent where id = 2')])
def test_open_cascade_into_a_unique_virtual_column_is_aborted(nodes: Cluster, cascade: str, write: str) -> None:
    with nodes.connect(2, database=DATABASE) as rival:
        run(rival, 'begin', cascade)
        nodes.sql(1, write, database=DATABASE)
        nodes.drained(2)
        assert error_of(lambda: run(rival, 'commit'))[0] == DEADLOCK
    nodes.require_equal(DATABASE)


def test_writer_of_another_table_is_spared(nodes: Cluster) -> None:
    log = LogTail(nodes, 2)
    with nodes.connect(2, database=DATABASE) as rival, nodes.connect(2, database=DATABASE) as other:
        run(rival, 'begin', CASCADE)
        run(other, 'begin', 'insert into apart values (1)')
        nodes.sql(1, INSERT, database=DATABASE)
        nodes.drained(2)
        run(other, 'commit')
    assert not log.lines('has failed beside earlier write sets')
    nodes.require_equal(DATABASE)


def test_client_that_repeats_its_cascade_makes_no_node_leave(nodes: Cluster) -> None:
    ends = threading.Event()

    def repeat() -> None:
        with nodes.connect(2, database=DATABASE) as rival:
            run(rival, 'set wsrep_sync_wait = 0')
            while not ends.is_set():
                for statements in (('begin', CASCADE, 'commit'), ('update parent set id = 1 where id = 13',)):
                    attempt(rival, *statements)

    def attempt(connection: object, *statements: str) -> None:
        duplicates = (1062, 1761, 1762)
        assert error_of(lambda: run(connection, *statements))[0] in (0, DEADLOCK, *duplicates)

    with ThreadPoolExecutor(1) as pool, nodes.connect(1, database=DATABASE) as writer:
        repeating = pool.submit(repeat)
        try:
            until(lambda: nodes.sql(1, 'select 1 from parent where id = 13', database=DATABASE), 'the client cascades')
            for _ in range(1000):
                attempt(writer, INSERT)
                attempt(writer, 'delete from child where id = 9')
        finally:
            ends.set()
        repeating.result()
    nodes.require_equal(DATABASE)
