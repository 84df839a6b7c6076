# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Servers are killed while write sets pass a DDL statement. They come back with the statement and every sale, without a snapshot."""
import os
import re
import subprocess

import pytest

from rig import Cluster, Failure, LogTail, disk, until
from schema_changes import shop
from schema_changes.shop import BEGINS, COMMITTED, ENDED, RECORDED, Client, Sales

RUNS_AGAIN, HAD_COMMITTED = 'runs again before this node is synced', 'had committed before the server stopped'
VICTIMS = {'one': (3,), 'origin': (1,), 'all': (1, 2, 3)}
# With the flush at each commit, a server that is killed has a position beyond the statement.
DURABLE = {'OPTS': 'carillon.log.durability=disk'}
BINARY_LOG = '--log-bin=binlog --log-slave-updates --wsrep-gtid-mode=OFF'


def add_column(number):
    return f'alter table item add column c{number} int not null default {number}, algorithm = copy'


def crash_at(cluster, sales, victims, point, number, end=shop.kill):
    """Returns with the victims down, and the statement finished on the other nodes."""
    ddl = shop.begin_open(cluster, add_column(number))
    sales.go_on()
    if point != BEGINS:
        for node in victims:
            shop.move_on(cluster, node, point)
    cluster.sql(2, f"insert into shop.note values ('{number}')")  # a table without a key shows a write set that is applied twice
    sales.go_on(count=3)
    end(cluster, *victims)
    for node in set(cluster.nodes) - set(victims):
        sales.go_on(node)
        shop.go_on(cluster, node)
    assert ddl.result() == (2013 if 1 in victims else 0)


def crash_and_restart(cluster, victims, point, number, end=shop.kill):
    logs = [LogTail(cluster, node) for node in victims]
    with Sales(cluster, may_fail=True) as sales:
        crash_at(cluster, sales, victims, point, number, end)
        shop.start(cluster, *victims)
        for node in victims:
            assert f'`c{number}`' in shop.definition(cluster, node)
        sales.go_on()
    for log in logs:
        assert len(log.lines(RUNS_AGAIN if point == BEGINS else HAD_COMMITTED)) == 1
        assert log.lines('wsrep_sst_') == []


def crash_at_each_point(cluster, victims, end=shop.kill):
    shop.create(cluster)
    for number, point in enumerate((BEGINS, COMMITTED, ENDED)):
        crash_and_restart(cluster, victims, point, number, end)
    assert cluster.sql(1, 'select count(*) from shop.note') == ((3,),)


@pytest.mark.servers(**DURABLE)
@pytest.mark.full
def test_killed_node_runs_the_statement_again_before_it_is_synced(cluster):
    shop.create(cluster)
    log = LogTail(cluster, 3)
    cluster.sql(3, 'set global wsrep_sync_wait = 0')  # the statement will have its OK while n3 still runs it
    with Sales(cluster, may_fail=True) as sales:
        with cluster.connect(3, database='shop') as locker, locker.cursor() as cursor:
            cursor.execute('lock tables item write')
            cluster.sql(1, add_column(0), database='shop')
            until(lambda: shop.is_open(cluster, 3), 'the statement waits for the lock, and is open')
            sales.go_on()
            shop.kill(cluster, 3)
        with shop.starting(cluster, 3, options=f'dbug=d,{BEGINS}'):
            until(lambda: shop.waits_at(cluster, 3, BEGINS), 'n3 is about to run the statement again', 60)
            until(lambda: 'running again after a crash' in shop.carillon_status(cluster, 1), 'the status shows it')
            sales.go_on(1, 2)
            assert shop.status(cluster, 3, 'wsrep_ready') == 'OFF'
            assert shop.status(cluster, 3, 'wsrep_local_state_comment') != 'Synced'
            shop.go_on(cluster, 3)
    assert log.lines('wsrep_sst_') == []
    # A node tells its count of commits, which numbers its GTIDs, only with a commit of its own.
    second, third = (int(cluster.sql(node, 'set wsrep_sync_wait = 15', 'update shop.item set stock = stock + 1 where id = 1',
                                     'select convert(wsrep_last_written_gtid(), char)')[0][0].split('-')[-1]) for node in (2, 3))
    assert second + 1 == third


@pytest.mark.long
@pytest.mark.servers(**DURABLE)
def test_kill_before_and_after_the_commit(cluster):
    for victims in VICTIMS.values():
        crash_at_each_point(cluster, victims)


@pytest.mark.long
@pytest.mark.servers(**{**DURABLE, 'OPTS': f'{DURABLE["OPTS"]};carillon.ddl.pass_with_binlog=yes'}, EXTRA=BINARY_LOG)
def test_kill_with_a_binary_log(cluster):
    for victims in VICTIMS.values():
        crash_at_each_point(cluster, victims)


@pytest.mark.long
def test_loss_of_power(place):
    cluster = Cluster('carillon', RIG=f'{place}/rig', **DURABLE)
    disks = {node: disk.Disk(cluster, node, 900, 'data', 'data.carillon', options=',commit=300') for node in cluster.nodes}

    def lose_power(_, *nodes):
        processes = [pid for node in nodes for pid in (cluster.sidecar(node), cluster.pid(node))]
        for node in nodes:
            disks[node].lose_power()
        shop.kill_processes(processes)
        for node in nodes:
            disks[node].restart()
    try:
        for one in disks.values():
            subprocess.run(['chattr', '+D', one.path('data')], check=True)  # the server does not sync the names of its tables' files
        cluster.up()
        os.sync()  # the scripts of snapshots do not sync their files
        for victims in VICTIMS.values():
            crash_at_each_point(cluster, victims, lose_power)
    finally:
        cluster.down()
        for one in disks.values():
            one.close()


@pytest.mark.long
@pytest.mark.servers(**DURABLE)
def test_kill_while_the_statement_runs_again(cluster):
    shop.create(cluster)
    rounds = [(victims, point) for victims in VICTIMS.values() for point in (BEGINS, COMMITTED, ENDED)]
    for number, (victims, point) in enumerate(rounds):
        with Sales(cluster, may_fail=True) as sales:
            crash_at(cluster, sales, victims, BEGINS, number)
            with pytest.raises(Failure, match='has ended'), shop.starting(cluster, *victims, options=f'dbug=d,{point}'):
                for node in victims:
                    until(lambda node=node, point=point: shop.waits_at(cluster, node, point), f'n{node} waits at {point}', 60)
                shop.kill(cluster, *victims)
            shop.start(cluster, *victims)
            sales.go_on()
    assert cluster.sql(3, 'select count(*) from shop.note') == ((len(rounds),),)


@pytest.mark.long
@pytest.mark.servers(**DURABLE)
@pytest.mark.parametrize('layout', ('engine = InnoDB', 'partition by hash (id) partitions 3'))
def test_kill_of_all_in_the_midst_of_the_work(cluster, layout):
    shop.create(cluster, 200000)
    cluster.sql(1, f'alter table shop.item {layout}')
    for statement, sign in ((shop.INDEX, 'by_name'), (shop.COLUMN, 'colour'), ('optimize table item', 'colour')):
        with Sales(cluster, may_fail=True) as sales:
            for node in cluster.nodes:
                cluster.drained(node)
                cluster.option(node, 'carillon.ddl.pass_after', 'PT0.02S')
            ddl = Client(cluster, 1, statement)
            until(lambda: shop.is_open(cluster, 1), 'the statement is open')
            sales.go_on(count=2)
            shop.kill(cluster, *cluster.nodes)
            ddl.result()
            shop.start(cluster, *cluster.nodes)
        assert sign in shop.definition(cluster, 2)


@pytest.mark.long
@pytest.mark.servers(**DURABLE, NODES='2')
def test_record_of_a_statement_that_never_opened_is_dropped(cluster):
    shop.create(cluster)
    shop.stop_at(cluster, 2, BEGINS, RECORDED)
    cluster.sql(1, add_column(1), database='shop')
    until(lambda: shop.waits_at(cluster, 2, RECORDED), 'n2 has written the record')
    log = LogTail(cluster, 2)
    shop.kill(cluster, 2)
    shop.start(cluster, 2)
    shop.require_clean(cluster)
    assert log.lines(f'{RUNS_AGAIN}|Duplicate column') == []


@pytest.mark.long
@pytest.mark.servers(**DURABLE)
def test_damaged_record_costs_a_snapshot(cluster):
    shop.create(cluster)
    with Sales(cluster, may_fail=True) as sales:
        crash_at(cluster, sales, (3,), BEGINS, 0)
        os.truncate(os.path.join(shop.data_directory(cluster, 3), 'carillon.ddl'), 60)
        snapshots = cluster.snapshots(3)
        shop.start(cluster, 3)
    assert cluster.snapshots(3) > snapshots


@pytest.mark.long
@pytest.mark.servers(NODES='2', OPTS='carillon.ddl.pass_after=PT0.001S')
def test_position_is_never_short_after_a_thousand_ends(cluster):
    """One of 128 commits writes its position into the rollback segment that the server would overwrite at the statement's end."""
    shop.create(cluster, 10)
    statements = ("alter table item comment 'instant'", 'alter table item force', 'alter table item force, algorithm = copy',
                  'alter table item add unique (stock)')
    for node in cluster.nodes:
        shop.stop_at(cluster, node, BEGINS)
    for number in range(1000):
        logs = [LogTail(cluster, node) for node in cluster.nodes]
        ddl = Client(cluster, 1, statements[number % len(statements)])
        until(lambda: all(shop.is_open(cluster, node) and shop.waits_at(cluster, node, BEGINS) for node in cluster.nodes), 'open', pause=0)
        cluster.sql(1, f'insert into shop.sale values ({number})')
        passed = shop.status(cluster, 1, 'wsrep_last_committed')
        until(lambda passed=passed: shop.status(cluster, 2, 'wsrep_last_committed') == passed, 'n2 has the sale', pause=0)
        for node in cluster.nodes:
            cluster.option(node, 'signal', BEGINS)
        assert ddl.result() in (0, 1062)
        for log in logs:
            until(lambda log=log: log.lines('has ended on this node'), 'the end is logged', pause=0.001)
            assert re.search(r'InnoDB at seqno (\d+)', log.lines('has ended on this node')[0])[1] == passed, f'end {number}'
    shop.require_clean(cluster)
