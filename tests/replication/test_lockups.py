# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The write set that has the turn waits for a lock of somebody who comes later in the order, and that one gives way."""
from concurrent.futures import ThreadPoolExecutor

import pymysql
import pytest

from rig import Cluster, LogTail, until

DEADLOCK = 1213


def await_sessions(cluster: Cluster, condition: str, count: int = 1) -> None:
    until(lambda: cluster.sql(2, f'select count(*) from information_schema.processlist where {condition}')[0][0] >= count, condition)


def plant_lack_of_keys(cluster: Cluster, rows: int) -> None:
    """On n2 an applier must lock all rows before its own, which no key of the write set says."""
    cluster.sql(1, 'create or replace database d', 'create table d.gate (id int primary key)',
                'create table d.t (id int primary key, v int not null)', f'insert into d.t select seq, 0 from d.seq_1_to_{rows}')
    cluster.drained(2)
    cluster.sql(2, 'set wsrep_on = off', 'alter table d.t drop primary key')


def require_same_rows(cluster: Cluster) -> None:
    cluster.drained(2)
    assert cluster.sql(2, 'select * from d.t order by id') == cluster.sql(1, 'select * from d.t order by id')


@pytest.mark.full
@pytest.mark.servers(NODES='2', START_FROM='copies', OPTS='carillon.apply.runs=no')
def test_later_applier_gives_way(cluster: Cluster) -> None:
    plant_lack_of_keys(cluster, 2)
    log = LogTail(cluster, 2)
    with cluster.connect(2) as session, session.cursor() as gate:
        gate.execute('lock tables d.gate read')
        cluster.sql(1, 'begin', 'insert into d.gate values (1)', 'update d.t set v = v + 1 where id = 2', 'commit')
        cluster.sql(1, 'update d.t set v = v + 1 where id = 1')
        await_sessions(cluster, "state = 'Waiting for certification'")
    require_same_rows(cluster)
    assert log.lines('gives way, and is applied again')


def update_own_row(cluster: Cluster, row: int) -> None:
    cluster.sql(1, *[f'update d.t set v = v + 1 where id = {row}'] * 100)


def on(**settings: str) -> pytest.MarkDecorator:
    return pytest.mark.servers(NODES='2', START_FROM='copies', THREADS='8', **settings)


LOGGED = '--log-bin=binlog --log-slave-updates --wsrep-gtid-mode --wsrep-gtid-domain-id=7 --server-id=1'


@pytest.mark.full
@pytest.mark.parametrize('has_log', [pytest.param(False, marks=on(), id='no log'),
                                     pytest.param(True, marks=on(EXTRA=LOGGED, FLUSH='0'), id='log'),
                                     pytest.param(True, marks=on(EXTRA=LOGGED), id='forced log')])
def test_appliers_that_meet_all_the_time_apply_everything_once(cluster: Cluster, has_log: bool) -> None:
    plant_lack_of_keys(cluster, 8)
    with ThreadPoolExecutor(8) as pool:
        list(pool.map(lambda row: update_own_row(cluster, row), range(1, 9)))
    require_same_rows(cluster)
    assert cluster.sql(2, 'select sum(v) from d.t') == ((800,),)
    if has_log:
        positions = [[part for part in cluster.sql(node, 'select @@gtid_binlog_pos')[0][0].split(',') if part.startswith('7-')]
                     for node in cluster.nodes]
        assert positions[0] == positions[1] != []


def insert_under_lock(cluster: Cluster, row: int) -> int:
    """Returns the error of the insert, or 0."""
    with cluster.connect(2) as session, session.cursor() as cursor:
        cursor.execute('lock tables d.t write')
        try:
            cursor.execute(f'insert into d.t values ({row})')
        except pymysql.OperationalError as error:
            return int(error.args[0])
    return 0


@pytest.mark.full
@on(OPTS='carillon.protocol=6')
def test_holder_that_commits_behind_a_replay_gives_way(cluster: Cluster) -> None:
    """In a later protocol the first holder fails by its probe, and is not replayed."""
    cluster.sql(1, 'create database d', 'create table d.t (id int primary key)')
    cluster.drained(2)
    with ThreadPoolExecutor() as pool, cluster.connect(2) as session, session.cursor() as first:
        first.execute('lock tables d.t write')
        second = pool.submit(insert_under_lock, cluster, 3)
        await_sessions(cluster, "state like '%metadata lock'")
        cluster.sql(1, 'insert into d.t values (1)')
        await_sessions(cluster, "state like '%metadata lock'", 2)
        first.execute('insert into d.t values (2)')
        assert second.result() == DEADLOCK
    cluster.require_equal('d')
    assert cluster.sql(1, 'select id from d.t') == ((1,), (2,))


@pytest.mark.full
@pytest.mark.servers(NODES='2', START_FROM='copies')
@pytest.mark.parametrize('statement', ['create trigger d.made before insert on d.t for each row do 1', 'create table d.made select 1 id'],
                         ids=['trigger', 'table'])
def test_client_behind_a_pause_gives_its_lock_to_the_backup(cluster: Cluster, statement: str) -> None:
    point = 'before_replicate_sync'
    cluster.sql(2, 'create database d', 'create table d.t (id int primary key)')
    with ThreadPoolExecutor() as pool:
        with cluster.connect(2) as session, session.cursor() as backup:
            backup.execute('set lock_wait_timeout = 30')
            backup.execute('backup stage start')
            cluster.option(2, 'dbug', f'd,{point}')
            client = pool.submit(cluster.sql, 2, statement)
            try:
                until(lambda: cluster.status(2, 'wsrep_debug_sync_waiters') == point, 'the client has its locks')
                blocking = pool.submit(backup.execute, 'backup stage block_ddl')
                until(lambda: 'Provider paused' in cluster.log_since(2, 0), 'the backup has paused the node')
            finally:
                cluster.option(2, 'dbug', '')
                cluster.option(2, 'signal', point)
            blocking.result()
        assert client.exception() is None or client.exception().args[0] == DEADLOCK
    made = ("select trigger_name from information_schema.triggers where trigger_schema = 'd' union all "
            "select table_name from information_schema.tables where table_schema = 'd' and table_name = 'made'")
    for node in cluster.nodes:
        cluster.drained(node)
        assert cluster.sql(node, made) == (('made',),)


@pytest.mark.full
@pytest.mark.servers(NODES='2', START_FROM='copies')
def test_client_that_waits_for_its_node_to_catch_up_gives_its_lock_to_an_applier(cluster: Cluster) -> None:
    point = 'apply_monitor_slave_enter_sync'
    trigger = 'create trigger d.made before insert on d.t for each row do 1'
    cluster.sql(2, 'create database d', 'create table d.t (id int primary key)', 'set global wsrep_desync = on')
    cluster.option(2, 'dbug', f'd,{point}')
    with ThreadPoolExecutor() as pool:
        try:
            cluster.sql(1, trigger)
            client = pool.submit(cluster.sql, 2, 'set wsrep_sync_wait = 0', trigger)
            await_sessions(cluster, "state = 'Waiting for this node to catch up before DDL'")
        finally:
            cluster.option(2, 'dbug', '')
            cluster.option(2, 'signal', point)
        assert 'while its node caught up' in str(client.exception())
    cluster.drained(2)
    assert cluster.sql(2, "select trigger_name from information_schema.triggers where trigger_schema = 'd'") == (('made',),)
