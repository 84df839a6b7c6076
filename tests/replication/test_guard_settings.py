# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The guard for MariaDB where the nodes have different global settings. Only n2 has a binary log."""
import itertools
import os
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager

import pymysql
import pytest

from rig import check, until
from rig.clusters import running_cluster

pytestmark = pytest.mark.servers(NODES='2', EXTRA2='--log-bin=binlog --log-slave-updates --lock-wait-timeout=0 '
                                 '--innodb-lock-wait-timeout=0 --innodb-default-row-format=compact --automatic-sp-privileges=OFF '
                                 '--old-passwords --sql-safe-updates --default-storage-engine=MyISAM --innodb-compression-default '
                                 '--innodb-force-primary-key --innodb-instant-alter-column-allowed=never --innodb-file-per-table=OFF')


@pytest.fixture
def nodes(shared_cluster):
    shared_cluster.sql(1, 'create database shop', 'create table shop.t (id int primary key, n int)', 'insert into shop.t values (1, 1)',
                       'create user app@localhost', 'grant create routine on shop.* to app@localhost')
    shared_cluster.drained(2)
    yield shared_cluster
    shared_cluster.drained(2)
    shared_cluster.await_healthy()
    report = check.run(shared_cluster)
    shared_cluster.sql(1, 'drop database shop', 'drop user app@localhost')
    assert report['result'] == 'equal', report


def as_app(nodes, node, *statements):
    with pymysql.connect(unix_socket=nodes.socket(node), user='app', database='shop') as connection, connection.cursor() as cursor:
        for statement in statements:
            cursor.execute(statement)


@pytest.mark.full
def test_appliers_wait_for_locks_whatever_the_global_timeouts_are(nodes):
    for write in 'update shop.t set n = 2', 'alter table shop.t add c int':
        with nodes.connect(2) as connection, connection.cursor() as cursor:
            cursor.execute('begin')
            cursor.execute('update shop.t set n = 9 where id = 1')
            nodes.sql(1, write)
            nodes.drained(2)
    assert nodes.sql(2, 'select * from shop.t') == ((1, 2, None),)


@pytest.mark.full
def test_definitions_follow_the_global_settings_of_their_origin(nodes):
    nodes.sql(1, 'create table shop.wide (name varchar(300) charset utf8mb4 primary key)', 'create function shop.f() returns int return 1',
              'create table shop.packed (id int) key_block_size = 4', 'alter table shop.t add c int, algorithm = instant')
    as_app(nodes, 1, 'set sql_quote_show_create = 0', 'create procedure p() do 1')
    as_app(nodes, 2, 'create procedure q() do 1')
    nodes.drained(1)
    with pytest.raises(pymysql.MySQLError, match='already exists'):
        as_app(nodes, 1, 'create procedure q() do 1')
    for statement in 'create function g() returns int deterministic return 1', 'create function g() returns int return 1':
        with pytest.raises(pymysql.MySQLError, match='log_bin_trust_function_creators'):
            as_app(nodes, 2, statement)
    nodes.sql(2, 'create function shop.h() returns int no sql return 1')
    nodes.drained(1)
    nodes.sql(1, 'alter function shop.h contains sql')
    nodes.drained(2)
    assert nodes.sql(2, 'select @@innodb_default_row_format, @@automatic_sp_privileges, @@log_bin_trust_function_creators, shop.f(), '
                        'group_concat(routine_name) from mysql.procs_priv') == (('compact', 0, 0, 1, 'p'),)


@pytest.mark.full
def test_accounts_change_as_on_their_origin(nodes):
    nodes.sql(1, "set password for app@localhost = password('secret')", "update mysql.db set drop_priv = 'Y' where drop_priv = 'N'")
    nodes.drained(2)
    assert nodes.sql(2, "select plugin from mysql.user where user = 'app'") == (('mysql_native_password',),)


@pytest.mark.full
@pytest.mark.parametrize('statement', ["set password = password('own')", "execute immediate 'set password = password(\"own\")'",
                                       "prepare s from 'set password = password(\"own\")'; execute s; execute s"])
def test_own_password_changes_on_all_nodes(nodes, statement):
    as_app(nodes, 1, *statement.split('; '))
    nodes.drained(2)
    assert nodes.sql(2, "select password from mysql.user where user = 'app'") == nodes.sql(1, "select password('own')")


@pytest.mark.full
def test_statement_timeout_stops_neither_ddl_nor_appliers(nodes):
    with nodes.connect(2) as connection, connection.cursor() as cursor:
        cursor.execute('set global max_statement_time = 0.001, global wsrep_slave_threads = 16')  # only new appliers get the timeout
        until(lambda: cursor.execute("show status where variable_name = 'wsrep_applier_thread_count' and value = 16"), 'they have begun')
        cursor.execute('set global max_statement_time = 0')
    is_overdue = "select 1 from information_schema.processlist where info like 'alter table%' and time_ms > 1200"
    for first in range(2, 20000, 5000):
        nodes.sql(1, f'insert into t (id) select seq from seq_{first}_to_{first + 4999}', database='shop')
        with ThreadPoolExecutor(1) as thread, nodes.connect(1) as locker:
            locker.query('lock tables shop.t read')
            ddl = thread.submit(nodes.sql, 1, 'set max_statement_time = 1', f'alter table shop.t add c{first} int, algorithm = copy')
            until(lambda: nodes.sql(1, 'set wsrep_sync_wait = 0', is_overdue), 'the statement has outlasted its limit')
        ddl.result()


@contextmanager
def global_value(nodes, numbers, assignment):
    for node in numbers:
        nodes.sql(node, f'set global {assignment}')
    try:
        yield
    finally:
        for node in numbers:
            nodes.sql(node, f'set global {assignment.split()[0]} = default')


def is_refused(nodes, node, statement, words):
    try:
        nodes.sql(node, statement)
    except pymysql.MySQLError as error:
        assert words in str(error)
        return True
    return False


def await_facts_of_n2(nodes):
    """n1 hears of a node's settings some moments after that node has started, and then refuses this for n2's default row format."""
    nodes.drained(1)
    probes = (f'create table shop.copy{number} (id int primary key) select 1 id' for number in itertools.count())
    until(lambda: is_refused(nodes, 1, next(probes), 'innodb_default_row_format'), 'n1 has heard of n2')


@pytest.mark.full
@pytest.mark.parametrize(('column', 'assignment'), [('date as (date(at)) stored', "time_zone = '+13:00'"),
                                                    ('decimal(20, 9) as (id / 3) unique', 'div_precision_increment = 0')])
def test_write_that_depends_on_a_global_value_needs_it_on_all_nodes(nodes, column, assignment):
    nodes.sql(1, f'create table shop.g (id int primary key, at timestamp null, v {column})')
    words = f'differ in their global {assignment.split()[0]}'
    with global_value(nodes, [2], assignment):
        until(lambda: is_refused(nodes, 1, 'update shop.g set id = 2', words), 'n1 has heard of the difference')
        assert is_refused(nodes, 2, 'insert into shop.g (id) values (1)', words)
        nodes.sql(1, 'update shop.t set n = 2', 'select * from shop.g for update')
        with global_value(nodes, [1], assignment):
            nodes.sql(1, 'insert into shop.g (id, at) values (1, from_unixtime(1704150000))')
            nodes.drained(2)
            assert nodes.sql(1, 'select v from shop.g') == nodes.sql(2, 'select v from shop.g')
            nodes.sql(1, 'truncate shop.g')


@pytest.mark.full
def test_table_from_a_query_gets_no_defaults_of_other_nodes(nodes):
    await_facts_of_n2(nodes)
    nodes.sql(1, "create table shop.wide (name varchar(300) charset utf8mb4 primary key) row_format = dynamic select 'a' name")


@pytest.mark.full
def test_local_table_is_converted_only_if_it_is_empty_on_all_nodes(nodes):
    nodes.option(2, 'carillon.local_tables', 'shop.cache')
    nodes.sql(2, 'create table shop.cache (id int primary key) engine MEMORY', 'insert into shop.cache values (1)')
    await_facts_of_n2(nodes)
    assert is_refused(nodes, 1, 'alter table shop.cache engine InnoDB', 'another node has rows')
    nodes.sql(1, 'truncate shop.cache', 'alter table shop.cache engine InnoDB')


@pytest.mark.full
def test_operators_value_outlasts_the_statement_of_another_node(nodes):
    with nodes.connect(2) as connection, connection.cursor() as cursor:
        cursor.execute('lock tables shop.t write')
        nodes.sql(1, 'alter table shop.t force')
        until(lambda: cursor.execute("select 1 from dual where @@innodb_default_row_format = 'dynamic'"), 'the applier has begun')
        cursor.execute('set global innodb_default_row_format = dynamic')
    nodes.drained(2)
    assert nodes.sql(2, 'select @@innodb_default_row_format') == (('dynamic',),)
    nodes.sql(2, 'set global innodb_default_row_format = compact')


@pytest.mark.long
def test_machines_in_different_time_zones(place, monkeypatch):
    with running_cluster(place, NODES='2') as nodes:
        nodes.sql(1, 'create database shop', 'create table shop.t (id int primary key, at timestamp null)',
                  'insert into shop.t values (1, now())')
        nodes.stop(2)
        monkeypatch.setenv('TZ', 'AAA-13')
        nodes.start(2)
        nodes.await_healthy()
        converting = "create table shop.u (id int primary key, at timestamp default '2024-01-02')"
        assert is_refused(nodes, 2, converting, 'different time zones')
        for change in 'modify at datetime', 'add since datetime default now()', 'add day date as (date(at)) stored':
            assert is_refused(nodes, 2, f'alter table shop.t {change}', 'different time zones')
        nodes.sql(2, 'alter table shop.t add changed timestamp default now()', "set time_zone = '+13:00'", converting)
        assert check.run(nodes)['result'] == 'equal'


@pytest.mark.long
def test_server_that_loads_its_provider_late_takes_the_guard_as_a_plugin(place):
    os.symlink(f'{place}/rig/dist/lib/libcarillon.so', f'{place}/libcarillon.so')
    with running_cluster(place, NODES='1', SST='skip', EXTRA=f'--plugin-dir={place} --plugin-load-add=libcarillon') as node:
        with pytest.raises(pymysql.MySQLError, match='Carillon refuses this'):
            node.sql(1, 'create database shop', 'set statement wsrep_on = off for create table shop.m (id int) engine MEMORY',
                     'insert into shop.m values (1)')
        assert 'write_guard' not in node.log_since(1, 0)
