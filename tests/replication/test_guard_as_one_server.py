# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Statements that MariaDB alone would replicate wrongly. The client gets what a plain server answers, and each node has that server's
dump afterwards."""
import subprocess

import pymysql
import pytest

from rig import binlogs

# n1 has no binary log, so both of the server's ways to collect a write set are tried.
pytestmark = [pytest.mark.full, pytest.mark.servers(EXTRA='--wsrep-gtid-mode=ON --wsrep-gtid-domain-id=7 --server-id=1',
                                                    EXTRA2=binlogs.LOGGING, EXTRA3=binlogs.LOGGING)]
ROWS = 'create table t (id int primary key, n int); insert into t values (1, 1), (2, 2)'
TIMES = 'create table t (id int primary key, n int, at timestamp null, {})'
EAST = "set time_zone = '+13:00'"
WRITES = ("insert into t (id, n, at) values (1, 1, '2024-01-02 00:30'), (2, 2, '2024-01-03 00:30'), (3, 3, null); "
          "update t set at = at + interval 1 day where id = 1; replace into t (id, n, at) values (3, 4, '2024-01-05 00:30'); "
          'insert into t (id) values (2) on duplicate key update n = 7; delete from t where id = 1; select * from t')
PROGRAMS = {
    'stored day': f"{TIMES.format('v date as (date(at)) stored')}; {EAST}; {WRITES}",
    'stored day and a hash': f"{TIMES.format('v date as (date(at)) stored, b text unique')}; {EAST}; {WRITES}",
    'indexed day': f"{TIMES.format('v date as (date(at)), key (v)')}; {EAST}; {WRITES}",
    'indexed day in fragments': f"{TIMES.format('v date as (date(at)), key (v)')}; {EAST}; begin; {WRITES}; commit",
    'indexed day under a lock': f"{TIMES.format('v date as (date(at)), key (v)')}; lock tables t write; {EAST}; {WRITES}; unlock tables",
    'row found by a day': f'create table t (id int, n int, at timestamp null, v date as (date(at))); {EAST}; {WRITES}',
    'zone of one statement': TIMES.format('v date as (date(at)) stored, b text unique') + "; begin; set statement time_zone = '+13:00' for "
                             "insert into t (id, at) values (1, '2024-01-02'); commit; insert into t (id, at) values (2, '2024-01-02')",
    'copy with a stored day': f'{EAST}; create table t (at timestamp null, v date as (date(at)) stored, b text unique) '
                              "select '2024-01-02 00:30' at",
}
IN_FRAGMENTS = {'indexed day in fragments'}


def outcome(connection, statement):
    with connection.cursor() as cursor:
        try:
            return statement, cursor.execute(statement), cursor.fetchall()
        except pymysql.MySQLError as error:
            return statement, *error.args


def outcomes(socket, statements, first='do 0'):
    """`as USER` goes on in a new session, and `in CHARSET` in a new one of root."""
    def connect(**more):
        return pymysql.connect(unix_socket=socket, database='shop', autocommit=True, read_timeout=120, init_command=first,
                               **{'user': 'root', **more})
    connection, results = connect(), []
    for statement in statements.split('; '):
        word, _, rest = statement.partition(' ')
        if word in ('as', 'in'):
            connection.close()
            connection = connect(**{'user' if word == 'as' else 'charset': rest})
        else:
            results.append(outcome(connection, statement))
    connection.close()
    return results


def state(socket):
    """The dump has no generated values, and does not read their indexes."""
    dump = subprocess.run(['mariadb-dump', '--no-defaults', '-uroot', '-S', socket, '--compact', '--routines', '--force', 'shop'],
                          capture_output=True, check=False, timeout=120).stdout.decode('utf8', 'backslashreplace')
    (_, _, tables), = outcomes(socket, "show full tables where table_type = 'BASE TABLE'")
    accounts = ("select user, db, select_priv, drop_priv from mysql.db where user <> '' and user <> 'PUBLIC' order by 1, 2; "
                'select user, routine_name, proc_priv from mysql.procs_priv order by 1, 2')
    rows = ''.join(f'select * from `{name}` order by 1; check table `{name}`; ' for name, _ in tables)
    return dump.splitlines(), outcomes(socket, rows + accounts, EAST)


def gtids(cluster):
    return [{gtid for gtid in cluster.sql(node, 'select @@gtid_binlog_pos')[0][0].split(',') if gtid.startswith('7-')} for node in (2, 3)]


def states(cluster):
    for node in cluster.nodes:
        cluster.drained(node)
    assert all(cluster.healthy(node) for node in cluster.nodes)
    assert gtids(cluster)[0] == gtids(cluster)[1]
    return [state(cluster.socket(node)) for node in cluster.nodes]


@pytest.fixture(name='cluster')
def cluster_with_a_database(shared_cluster, shared_lone_server):
    afresh = ('drop database if exists shop', 'create database shop charset utf8mb4', 'drop user if exists app@localhost, ü@localhost')
    shared_lone_server.sql(*afresh)
    shared_cluster.sql(1, *afresh)
    shared_cluster.drained(2)
    return shared_cluster


@pytest.mark.parametrize('node', [1, 2])
@pytest.mark.parametrize('name', PROGRAMS)
def test_program_does_what_it_does_on_one_server(cluster, shared_lone_server, name, node):
    expected = outcomes(shared_lone_server.socket, PROGRAMS[name])
    assert outcomes(cluster.socket(node), PROGRAMS[name], f'set wsrep_trx_fragment_size = {int(name in IN_FRAGMENTS)}') == expected
    assert states(cluster) == [state(shared_lone_server.socket)] * 3


@pytest.mark.parametrize('key', ['primary key (id)', 'unique (id)', 'unique (id) using hash', 'primary key (id), unique (v)'])
@pytest.mark.parametrize('kind', ['date', 'text'])
def test_upsert_in_another_zone_stores_what_an_update_would(cluster, shared_lone_server, key, kind):
    """A plain server's upsert forgets to store a value that only the time zone has changed."""
    before = (f'create table t (id int, n int, at timestamp null, w int as (n + 1), v {kind} as (nullif(date(at), 20240101)) stored, '
              f"key (w), {key}); insert into t (id, at) values (1, '2024-01-01 23:00'), (2, '2024-01-05 23:00'); {EAST}; ")
    outcomes(shared_lone_server.socket, before + 'update t set n = 5')
    outcomes(cluster.socket(1), before + 'insert into t (id) values (1) on duplicate key update n = 5; '
                                         "replace into t (id, n, at) values (2, 5, '2024-01-06 12:00')")
    assert states(cluster) == [state(shared_lone_server.socket)] * 3
