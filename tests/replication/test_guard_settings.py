# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The guard for MariaDB where the nodes have different global settings. Only n2 has a binary log."""
import os

import pymysql
import pytest

from rig import check, until
from rig.clusters import running_cluster

pytestmark = pytest.mark.servers(NODES='2', EXTRA2='--log-bin=binlog --log-slave-updates --lock-wait-timeout=0 '
                                 '--innodb-lock-wait-timeout=0 --innodb-default-row-format=compact --automatic-sp-privileges=OFF '
                                 '--old-passwords --sql-safe-updates')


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
    nodes.sql(1, 'create table shop.wide (name varchar(300) charset utf8mb4 primary key)', 'create function shop.f() returns int return 1')
    as_app(nodes, 1, 'set sql_quote_show_create = 0', 'create procedure p() do 1')
    as_app(nodes, 2, 'create procedure q() do 1')
    nodes.drained(1)
    with pytest.raises(pymysql.MySQLError, match='already exists'):
        as_app(nodes, 1, 'create procedure q() do 1')
    with pytest.raises(pymysql.MySQLError, match='Leave the statement out'):
        as_app(nodes, 1, 'create procedure if not exists q() do 1')
    for statement in 'create function g() returns int deterministic return 1', 'create function g() returns int return 1':
        with pytest.raises(pymysql.MySQLError, match='log_bin_trust_function_creators'):
            as_app(nodes, 2, statement)
    nodes.sql(2, 'create function shop.h() returns int no sql return 1')
    assert nodes.sql(2, 'select @@innodb_default_row_format, @@automatic_sp_privileges, @@log_bin_trust_function_creators, shop.f(), '
                        'group_concat(routine_name) from mysql.procs_priv') == (('compact', 0, 0, 1, 'p'),)


@pytest.mark.full
def test_accounts_change_as_on_their_origin(nodes):
    nodes.sql(1, "set password for app@localhost = password('secret')", "update mysql.db set drop_priv = 'Y' where drop_priv = 'N'")
    nodes.drained(2)
    assert nodes.sql(2, "select plugin from mysql.user where user = 'app'") == (('mysql_native_password',),)


@pytest.mark.full
def test_statement_timeout_stops_neither_ddl_nor_appliers(nodes):
    with nodes.connect(2) as connection, connection.cursor() as cursor:
        cursor.execute('set global max_statement_time = 0.001, global wsrep_slave_threads = 16')  # only new appliers get the timeout
        until(lambda: cursor.execute("show status where variable_name = 'wsrep_applier_thread_count' and value = 16"), 'they have begun')
        cursor.execute('set global max_statement_time = 0')
    for first in range(2, 20000, 5000):
        nodes.sql(1, f'insert into t (id) select seq from seq_{first}_to_{first + 4999}', 'set max_statement_time = 0.001',
                  f'alter table t add c{first} int, algorithm = copy', database='shop')


@pytest.mark.long
def test_server_that_loads_its_provider_late_takes_the_guard_as_a_plugin(place):
    os.symlink(f'{place}/rig/dist/lib/libcarillon.so', f'{place}/libcarillon.so')
    with running_cluster(place, NODES='1', SST='skip', OPTS='carillon.local_tables=none',
                         EXTRA=f'--plugin-dir={place} --plugin-load-add=libcarillon') as node:
        with pytest.raises(pymysql.MySQLError, match='Carillon refuses this'):
            node.sql(1, 'create database shop', 'create table shop.m (id int) engine MEMORY', 'insert into shop.m values (1)')
        assert 'write_guard' not in node.log_since(1, 0)
