# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A MariaDB node that has write sets and commits none says who waits for whom, fails its health checks, and ends a client in the way."""
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import pymysql
import pytest

from rig import Cluster, LogTail, until
from rig.observers import carillon, get
from rig.stalls import await_health, await_stall, require_overload_is_told_apart, require_patience, require_work_is_told_apart

pytestmark = [pytest.mark.full, pytest.mark.servers(NODES='2', START_FROM='copies', OPTS='carillon.stall_timeout=PT1S')]


@pytest.fixture
def nodes(shared_cluster: Cluster) -> Iterator[Cluster]:
    shared_cluster.sql(1, 'create or replace database d', 'create table d.t (id int primary key, v int)', 'insert into d.t values (1, 0)')
    shared_cluster.drained(2)
    await_health(shared_cluster, 2)
    yield shared_cluster
    shared_cluster.require_equal('d')
    await_health(shared_cluster, 2)


def test_busy_client_with_a_table_lock_is_named_and_ended(nodes: Cluster) -> None:
    log = LogTail(nodes, 2)
    with ThreadPoolExecutor() as pool, nodes.connect(2) as session, session.cursor() as client:
        client.execute('lock tables d.t read')
        busy = pool.submit(client.execute, "select sleep(100), 'secret'")
        nodes.sql(1, 'update d.t set v = 1')
        problem = await_stall(nodes, 2, f'waits for connection {session.thread_id()} (a client; select sleep; User sleep)')
        assert f'KILL {session.thread_id()}' in problem['command']
        assert get(nodes.http(2), '/live')[0] == 200
        with pytest.raises(pymysql.OperationalError):
            busy.result()
    assert log.lines(r'Stall: this node has committed nothing .* \(an applier.* waits for connection')
    assert log.lines(rf'Stall: connection {session.thread_id()} \(select sleep\) is ended')
    assert not log.lines('secret')


def test_row_lock_that_no_applier_can_break_is_named_and_ended(nodes: Cluster) -> None:
    with nodes.connect(2) as session, session.cursor() as client:
        for statement in ('set wsrep_on = off', 'begin', 'update d.t set v = 7'):
            client.execute(statement)
        nodes.sql(1, 'update d.t set v = 1')
        await_stall(nodes, 2, f'waits for connection {session.thread_id()} (a client; idle)')
        nodes.drained(2)


def test_hang_of_unknown_cause_is_reported_by_all_nodes(nodes: Cluster) -> None:
    log = LogTail(nodes, 2)
    nodes.option(2, 'dbug', 'd,apply_monitor_slave_enter_sync')
    try:
        nodes.sql(1, 'update d.t set v = 1')
        await_stall(nodes, 2, 'the server names no lock that it waits for')
        assert 'n2 is stalled' in carillon(nodes, 1, 'status').stdout
        until(lambda: get(nodes.http(2), '/live')[0] == 503, 'the node asks for a restart')
    finally:
        nodes.option(2, 'dbug', '')
        nodes.option(2, 'signal', 'apply_monitor_slave_enter_sync')
    until(lambda: log.lines('The stall has ended'), 'the log tells of the end')


@pytest.mark.parametrize('lock', [['flush tables with read lock'], ['backup stage start', 'backup stage block_commit'],
                                  ['flush tables d.t for export'], ['set global wsrep_desync = on', 'lock tables d.t read']],
                         ids=lambda lock: lock[-1])
def test_lock_of_a_backup_is_no_stall(nodes: Cluster, lock: list[str]) -> None:
    with nodes.connect(2) as session, session.cursor() as backup:
        for statement in lock:
            backup.execute(statement)
        nodes.sql(1, 'update d.t set v = 1')
        require_patience(nodes, 2, 8)
        backup.execute('select v from d.t')
        assert backup.fetchall() == ((0,),)
    if 'desync' in lock[0]:
        nodes.sql(2, 'set global wsrep_desync = off')


def test_long_transaction_and_long_ddl_are_no_stall(nodes: Cluster) -> None:
    nodes.option(2, 'carillon.ddl.passing', 'no')
    require_work_is_told_apart(nodes)


def test_overload_is_no_stall(nodes: Cluster) -> None:
    require_overload_is_told_apart(nodes)
