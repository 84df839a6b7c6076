# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Generated keys are those of one server. These tests take the fixture `servers`, which is a cluster of MariaDB or of MySQL."""
import itertools
from concurrent.futures import ThreadPoolExecutor

import pymysql
import pytest

from rig import until

CONFLICT, DUPLICATE = 1213, 1062
KEYS = '(id int auto_increment primary key, n int, name int unique)'
PARTITIONED_KEYS = '(id int auto_increment primary key, n int) partition by hash (id) partitions 2'
STEP_AND_OFFSET = 'select @@auto_increment_increment, @@auto_increment_offset'
numbers = itertools.count()


def run(connection, *statements):
    with connection.cursor() as cursor:
        for statement in statements:
            cursor.execute(statement)
        return cursor.fetchall()


def error_of(connection, *statements):
    try:
        run(connection, *statements)
    except pymysql.MySQLError as error:
        return error.args[0]
    return 0


def settle(servers):
    for node in servers.nodes:
        servers.drained(node)


def new_database(servers, *statements):
    name = f'keys{next(numbers)}'
    servers.sql(1, f'create database {name}', f'use {name}', *statements)
    settle(servers)
    return name


def in_six_sessions(servers, database, work):
    """The results of work(connection, number), of which two run on each node."""
    def client(number):
        with servers.connect(number % 3 + 1, database=database) as connection:
            return work(connection, number)
    with ThreadPoolExecutor(6) as pool:
        results = list(pool.map(client, range(6)))
    settle(servers)
    servers.require_equal(database)
    return results


def test_keys_count_on_by_one_on_each_node(servers):
    for node in servers.nodes:
        database = new_database(servers, f'create table t {KEYS}')
        with servers.connect(node, database=database) as client:
            assert run(client, STEP_AND_OFFSET) == ((1, 1),)
            run(client, 'insert into t () values ()', 'insert into t () values (), (), ()', 'insert into t () values ()')
            run(client, 'set auto_increment_increment = 10, auto_increment_offset = 7', 'insert into t () values (), ()')
            assert [key for key, in run(client, 'select id from t order by id')] == [1, 2, 3, 4, 5, 7, 17]


def test_the_control_of_galera_changes_no_step(servers):
    for value in ('off', 'on'):
        servers.sql(2, f'set global wsrep_auto_increment_control = {value}')
        assert servers.sql(2, 'select @@wsrep_auto_increment_control') == ((value == 'on',),)
        assert servers.sql(2, STEP_AND_OFFSET) == ((1, 1),)


def error_beside_a_rival(servers, database, statement, rival):
    """The error of `statement`, which reserves keys for two rows on node 2. Between the rows, that node applies `rival` of node 1."""
    servers.sql(1, 'create table gate (id int primary key, n int)', 'insert into gate values (1, 0)',
                'create trigger waits before insert on t for each row if new.n = 2 then update gate set n = n + 1; end if',
                database=database)
    settle(servers)
    with (ThreadPoolExecutor(1) as pool, servers.connect(2, database=database) as client,
          servers.connect(2, database=database) as keeper):
        run(keeper, 'set transaction isolation level read uncommitted', 'begin', 'select * from gate for update')
        try:
            outcome = pool.submit(error_of, client, 'begin', statement, 'commit')
            until(lambda: run(keeper, 'select 1 from t where n = 1'), 'the first row is written')
            servers.sql(1, rival, database=database)
            servers.drained(2)
        finally:
            run(keeper, 'rollback')
        error = outcome.result()
        run(client, 'commit')  # it must find nothing left of a transaction that has lost
    settle(servers)
    return error


@pytest.mark.parametrize('definition', [KEYS, PARTITIONED_KEYS], ids=['plain', 'partitioned'])
@pytest.mark.parametrize('statement', ['insert into {}', 'insert ignore into {}', 'replace into {}',
                                       'insert into {} on duplicate key update n = 0'])
def test_key_that_another_node_takes_meanwhile_is_a_conflict(servers, definition, statement):
    database = new_database(servers, f'create table t {definition}')
    assert error_beside_a_rival(servers, database, statement.format('t (n) values (1), (2)'),
                                'insert into t (id, n) values (2, 9)') == CONFLICT
    assert [servers.sql(node, f'select id, n from {database}.t') for node in servers.nodes] == [((2, 9),)] * 3


def test_key_that_an_update_takes_meanwhile_is_a_conflict(servers):
    database = new_database(servers, f'create table t {KEYS}', 'insert into t (n) values (9)')
    assert error_beside_a_rival(servers, database, 'insert ignore into t (n) values (1), (2)',
                                'update t set id = 3 where id = 1') == CONFLICT


@pytest.mark.parametrize(('verb', 'error'), [('insert', DUPLICATE), ('insert ignore', 0)])
def test_another_unique_key_is_no_conflict(servers, verb, error):
    database = new_database(servers, f'create table t {KEYS}', 'insert into t (n, name) values (9, 9)')
    assert error_beside_a_rival(servers, database, f'{verb} into t (n, name) values (1, 1), (2, 9)',
                                'insert into t (id, n) values (50, 9)') == error


@pytest.mark.parametrize(('rival', 'error'), [('null', CONFLICT), ('50', 0)])
def test_column_that_is_not_unique_gets_no_key_twice(servers, rival, error):
    database = new_database(servers, 'create table t (id int auto_increment, day int, primary key (id, day)) partition by hash (day)')
    with servers.connect(2, database=database) as client:
        run(client, 'begin', 'insert into t values (null, 2)')
        servers.sql(1, f'insert into {database}.t values ({rival}, 1)')
        servers.drained(2)
        assert error_of(client, 'commit') == error


@pytest.mark.parametrize('definition', [KEYS, PARTITIONED_KEYS], ids=['plain', 'partitioned'])
def test_single_inserts_on_all_nodes_seldom_conflict(servers, definition):
    def insert(connection, number):
        return [error_of(connection, 'begin', f'insert into t (n) values ({number})', 'commit') for _ in range(500)]
    database = new_database(servers, f'create table t {definition}')
    errors = [error for errors in in_six_sessions(servers, database, insert) for error in errors if error]
    print(f'{len(errors)} of 3000 inserts have failed')
    assert set(errors) <= {CONFLICT} and len(errors) <= 30
    assert servers.sql(1, f'select count(*) from {database}.t') == ((3000 - len(errors),),)


@pytest.mark.parametrize('form', ['values', 'select'])
def test_inserts_of_several_rows_on_all_nodes_lose_none(servers, form):
    def statement(mark):
        return 'insert ignore into t (n) ' + ('values ' + ', '.join([f'({mark})'] * 10) if form == 'values' else f'select {mark} from ten')

    def has_met_another_node(connection, number):
        error_of(connection, statement(600 + 100 * number))  # the hundreds of a mark tell its node
        return run(connection, f'select 1 from t where n div 100 % 3 <> {number % 3} limit 1')

    def insert(connection, number):
        # A node takes blocks of its own only once it has applied another node's insert.
        until(lambda: has_met_another_node(connection, number), 'the node has applied a row of another one')
        return {mark: error_of(connection, statement(mark)) for mark in range(100 * number, 100 * number + 100)}
    database = new_database(servers, f'create table t {KEYS}', 'create table ten (id int primary key)',
                            'insert into ten values ' + ', '.join(f'({row})' for row in range(10)))
    errors = {mark: error for errors in in_six_sessions(servers, database, insert) for mark, error in errors.items()}
    assert 0 in errors.values() and set(errors.values()) <= {0, CONFLICT}
    assert form == 'select' or list(errors.values()).count(CONFLICT) <= 30
    stored = servers.sql(1, f'select n, count(*), max(id) - min(id) from {database}.t where n < 600 group by n')
    assert {mark: count for mark, count, _ in stored} == {mark: 10 for mark, error in errors.items() if not error}
    may_interleave = form == 'select' and servers.sql(1, 'select @@innodb_autoinc_lock_mode') == ((2,),)
    assert may_interleave or {distance for _, _, distance in stored} == {9}


def test_the_step_stays_when_a_node_leaves_and_returns(servers):
    with servers.connect(3) as client:
        for action, size in (servers.stop, '2'), (servers.start, '3'):
            action(1)
            until(lambda size=size: servers.status(3, 'wsrep_cluster_size') == size, f'the cluster has {size} members', 60, 0.2)
            assert run(client, STEP_AND_OFFSET) == servers.sql(3, STEP_AND_OFFSET) == ((1, 1),)
    servers.await_healthy()
    assert servers.sql(1, STEP_AND_OFFSET) == ((1, 1),)


def require_offsets_only_beside(servers, start_released):
    """Node 2 runs the last release for a while, and lacks the rules that the step 1 needs."""
    servers.stop(2)
    start_released(2)
    servers.await_healthy()
    settle(servers)
    assert sorted(servers.sql(node, STEP_AND_OFFSET)[0] for node in servers.nodes) == [(3, 1), (3, 2), (3, 3)]
    with servers.connect(1) as client:
        before = run(client, STEP_AND_OFFSET)
        servers.stop(2)
        servers.start(2)
        servers.await_healthy()
        settle(servers)
        assert run(client, STEP_AND_OFFSET) == before
    assert [servers.sql(node, STEP_AND_OFFSET) for node in servers.nodes] == [((1, 1),)] * 3
