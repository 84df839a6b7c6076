# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A node replicates from another server. Its workers, and the appliers of the other nodes, must keep the source's order."""
import random

import pytest

from rig import binlogs, check, until
from rig.plain_server import PlainServer

pytestmark = [pytest.mark.full, pytest.mark.servers(NODES='2')]

ROWS = 300
CONTENDED_TRANSACTIONS = 1500
BEFORE_APPLYING = 'apply_monitor_slave_enter_sync'
ENDINGS = {'empty-on-replica': 'delete from hot', 'empty-on-source': 'do 1', 'temporary-table': 'insert into scratch values (1)',
           'load-data': "load data infile 'row' into table scratch"}


def write_own_row(choices):
    return [f'replace into own values ({choices.randrange(100)}, {choices.randrange(100)})']


def follow(cluster, source):
    source.sql('set sql_log_bin = 0', "create user replica@'127.0.0.1'", "grant replication slave on *.* to replica@'127.0.0.1'")
    cluster.sql(1, f"change master to master_host = '127.0.0.1', master_port = {source.port}, master_user = 'replica', master_ssl = 0, "
                   'master_use_gtid = slave_pos')


def test_parallel_replica_catches_up(cluster, place):
    """Some of the source's transactions change one row, so that optimistic workers must also roll back and retry."""
    with PlainServer(f'{place}/source', '--log-bin=binlog', '--binlog-format=ROW', '--server-id=99', '--gtid-domain-id=9') as source:
        follow(cluster, source)
        source.sql('create database shop', 'create table shop.counter (id int primary key, n int)',
                   'insert into shop.counter values (1, 0)')
        cluster.sql(1, 'create database home', 'create table home.own (id int primary key, n int)', 'set global slave_parallel_threads = 4')
        for mode in ('conservative', 'optimistic', 'aggressive'):
            source.sql(f'create table shop.{mode} (id int primary key)',
                       *(f'insert into shop.{mode} values ({row})' if row % 3 else 'update shop.counter set n = n + 1'
                         for row in range(ROWS)))
            position = source.sql('select @@gtid_binlog_pos')[0][0]
            with check.writing(cluster, 'home', write_own_row):
                cluster.sql(1, f'set global slave_parallel_mode = {mode}', 'start slave')
                assert cluster.sql(1, f"select master_gtid_wait('{position}', 60)") == ((0,),), mode
                cluster.sql(1, 'stop slave')
            checksums = f'checksum table shop.counter, shop.{mode}'
            for node in cluster.nodes:
                cluster.drained(node)
                assert cluster.sql(node, checksums) == source.sql(checksums), mode


@pytest.mark.parametrize('node_log', ['off', pytest.param('on', marks=pytest.mark.servers(EXTRA='--log-bin=binlog'))])
def test_table_from_a_query_of_the_source_reaches_all_nodes(cluster, place, node_log):
    """A replica's thread does not read the table that it has made, and offers an outcome without it."""
    with PlainServer(f'{place}/source', '--log-bin=binlog', '--binlog-format=ROW', '--server-id=99', '--gtid-domain-id=9') as source:
        follow(cluster, source)
        source.sql('create database shop', 'use shop', 'create table made (id int primary key) select 1 id', 'insert into made values (2)',
                   'create table hollow select * from made where id = 0', 'create table own engine = MyISAM select * from made',
                   'insert into hollow values (3)')
        position = source.sql('select @@gtid_binlog_pos')[0][0]
        assert cluster.sql(1, 'start slave', f"select master_gtid_wait('{position}', 60)") == ((0,),)
        cluster.drained(2)
        assert cluster.sql(2, 'select id from shop.made union select id from shop.hollow') == ((1,), (2,), (3,))
        assert 'has not reported its outcome' not in cluster.log_since(2, 0)


def contended_transaction(choices):
    """A short transaction overtakes a long one, and takes a lock that the long one needs."""
    def padding(*lengths):
        return ['insert into padding values ()'] * choices.choice(lengths)
    key, value = choices.randrange(4), choices.randrange(4)
    changes = [f'replace into hot values ({key}, {value}, 0)', f'delete from hot where id = {key}', 'update hot set n = n + 1']
    return ['begin', *padding(0, 0, 1, 5, 40), choices.choice(changes), *padding(0, 0, 0, 3), 'commit']


@pytest.mark.parametrize('node_log', ['off', pytest.param('on', marks=pytest.mark.servers(EXTRA=binlogs.CLUSTER_GTIDS))])
def test_workers_retry_whenever_an_earlier_transaction_kills_them(cluster, place, node_log):
    choices = random.Random(node_log)
    with PlainServer(f'{place}/source', '--log-bin=binlog', '--server-id=99', '--gtid-domain-id=9') as source:
        follow(cluster, source)
        source.sql('create database shop', 'create table shop.hot (id int primary key, value int unique, n int)',
                   'create table shop.padding (id int auto_increment primary key)')
        for binlog_format in ('ROW', 'MIXED'):
            source.sql('use shop', f'set binlog_format = {binlog_format}',
                       *(statement for _ in range(CONTENDED_TRANSACTIONS) for statement in contended_transaction(choices)))
        position = source.sql('select @@gtid_binlog_pos')[0][0]
        cluster.sql(1, 'set global slave_parallel_threads = 8', 'set global slave_parallel_mode = optimistic', 'start slave')
        assert cluster.sql(1, f"select master_gtid_wait('{position}', 100)") == ((0,),), cluster.sql(1, 'show slave status')
        assert int(cluster.sql(1, "show global status like 'slave_retried_transactions'")[0][1]) > 100
        checksums = 'checksum table shop.hot, shop.padding'
        for node in cluster.nodes:
            cluster.drained(node)
            assert cluster.sql(node, checksums) == source.sql(checksums)


@pytest.mark.parametrize('node_log', ['off', pytest.param('on', marks=pytest.mark.servers(EXTRA=binlogs.CLUSTER_GTIDS))])
@pytest.mark.parametrize('ending', ENDINGS)
def test_worker_goes_on_although_the_server_forgets_its_kill(cluster, place, node_log, ending):
    """The later transaction locks the gap for the earlier one's row. Its kill mostly meets a SAVEPOINT, which does not notice it."""
    def await_source():
        position = source.sql('select @@gtid_binlog_pos')[0][0]
        assert cluster.sql(1, f"select master_gtid_wait('{position}', 40)") == ((0,),), cluster.sql(1, 'show processlist')

    def has_later_worker_begun():
        return cluster.sql(1, "select id from information_schema.processlist where info like 'savepoint%' or state like '%prior trans%'")
    with PlainServer(f'{place}/source', '--log-bin=binlog', '--binlog-format=STATEMENT', '--server-id=99', '--gtid-domain-id=9') as source:
        follow(cluster, source)
        source.sql('create database shop', 'use shop', 'create table hot (id int primary key)', "select 1 into outfile 'row'",
                   'create table gate (id int primary key, n int)', 'insert into gate values (1, 0)')
        cluster.sql(1, 'set global slave_parallel_threads = 4', 'set global slave_parallel_mode = optimistic', 'start slave')
        await_source()
        for key in range(3):
            temporary = ['create temporary table scratch (n int)'] if 'scratch' in ENDINGS[ending] else []
            with cluster.connect(1) as gate:
                gate.query('begin')
                gate.query('select n from shop.gate for update')
                source.sql('use shop', *temporary, 'begin', 'update gate set n = n + 1', f'insert into hot values ({key})', 'commit',
                           'begin', 'delete from hot where id = 99', 'for i in 1..20000 do savepoint padding; end for', ENDINGS[ending],
                           'savepoint last', 'commit')
                until(has_later_worker_begun, 'the later transaction has begun')
            await_source()
        for node in cluster.nodes:
            cluster.drained(node)
            assert cluster.sql(node, 'select * from shop.hot') == source.sql('select * from shop.hot'), node_log


@pytest.mark.parametrize('threads', [0, 4, pytest.param(2, marks=pytest.mark.servers(EXTRA='--log-bin=binlog --log-slave-updates'))])
def test_certified_transaction_gives_its_lock_to_an_earlier_write_set(cluster, place, threads):
    def status(name):
        return cluster.sql(1, 'set wsrep_sync_wait = 0', f"show global status like '{name}'")[0][1]

    def await_source():
        position = source.sql('select @@gtid_binlog_pos')[0][0]
        assert cluster.sql(1, 'set wsrep_sync_wait = 0', f"select master_gtid_wait('{position}', 30)") == ((0,),)
        cluster.require_equal('shop')
    with PlainServer(f'{place}/source', '--log-bin=binlog', '--binlog-format=ROW', '--server-id=99', '--gtid-domain-id=9') as source:
        follow(cluster, source)
        source.sql('create database shop', 'create table shop.parent (id int primary key, n int)', 'insert into shop.parent values (1, 0)',
                   'create table shop.child (id int primary key, up int, foreign key (up) references shop.parent (id))')
        cluster.sql(1, f'set global slave_parallel_threads = {threads}', 'start slave')
        await_source()
        cluster.option(1, 'dbug', f'd,{BEFORE_APPLYING}')
        cluster.sql(2, 'update shop.parent set n = 1')
        until(lambda: status('wsrep_debug_sync_waiters') == BEFORE_APPLYING, 'the applier waits')
        source.sql('insert into shop.child values (1, 1)')
        until(lambda: cluster.sql(2, 'select id from shop.child'), 'the cluster has committed the child')
        cluster.option(1, 'dbug', '')
        cluster.option(1, 'signal', BEFORE_APPLYING)
        source.sql('insert into shop.child values (2, 1)')
        await_source()
        assert status('wsrep_local_replays') == '1'
        assert cluster.sql(1, 'select id from shop.child') == ((1,), (2,))


def test_definer_gets_its_privileges_on_all_nodes(cluster, place):
    """A replica grants a new routine to a definer that lacks privileges on it, and logs nothing of that."""
    with PlainServer(f'{place}/source', '--log-bin=binlog', '--server-id=99', '--gtid-domain-id=9') as source:
        follow(cluster, source)
        source.sql('create database my_shop', 'create user plain, owner, partly', 'grant all on `my\\_%`.* to owner',
                   'grant execute on *.* to partly',
                   *(f'create definer = {user} procedure my_shop.of_{user}() do 1' for user in ('plain', 'owner', 'partly', 'missing')))
        position = source.sql('select @@gtid_binlog_pos')[0][0]
        assert cluster.sql(1, 'start slave', f"select master_gtid_wait('{position}', 60)") == ((0,),)
        for node in cluster.nodes:
            cluster.drained(node)
            assert cluster.sql(node, 'select user from mysql.procs_priv order by 1') == (('partly',), ('plain',))


@pytest.mark.servers(EXTRA=binlogs.CLUSTER_GTIDS, THREADS='8')
def test_other_node_knows_the_position_from_which_it_would_follow(cluster, place):
    """With an earlier position, a channel that moves to the second node would apply some transactions twice."""
    with PlainServer(f'{place}/source', '--log-bin=binlog', '--binlog-format=ROW', '--server-id=99', '--gtid-domain-id=9') as source:
        follow(cluster, source)
        cluster.sql(1, 'alter table mysql.gtid_slave_pos engine = InnoDB', 'start slave')
        source.sql('create database shop', 'create table shop.t (id int auto_increment primary key)')
        wrong = []
        for turn in range(100):
            with cluster.connect(2) as backup:  # its lock lets write sets pile up, so that appliers begin at once behind the DDL
                backup.query('flush tables with read lock')
                source.sql(f"alter table shop.t comment '{turn}'", *['insert into shop.t values ()'] * (2 + turn % 7))
                position = source.sql('select @@gtid_binlog_pos')[0][0]
                assert cluster.sql(1, f"select master_gtid_wait('{position}', 60)") == ((0,),)
            cluster.drained(2)
            known = cluster.sql(2, 'select @@gtid_slave_pos')[0][0]
            if known != position:
                wrong.append((position, known))
        assert wrong == []
        cluster.require_equal('shop')
