# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Rows that a failed statement or ROLLBACK TO SAVEPOINT has undone reach no other node, also where the servers have no binary log.

Each case has a new connection, because a server sets up its cache of row events only at a connection's first write.
"""
import random

import pymysql
import pytest

pytestmark = pytest.mark.servers(NODES='2')

SCHEMA = (
    'create table item (id int auto_increment primary key, name varchar(9) unique, n int default 0)',
    'create table account (id int primary key, n int)', 'create table notes (id int primary key)',
    'create sequence ticket increment by 0 nocache',
    "create trigger undoes before insert on notes for each row begin savepoint own; insert into item (name) values ('trigger');"
    ' rollback to own; end',
    'create procedure goes_on() begin declare continue handler for sqlexception do 0;'
    " replace into item (name) values ('b'), ('p'), ('much too long'); update account set n = n + 5; end",
    "create procedure takes_back() begin start transaction; select count(*) into @n from account; savepoint one;"
    " insert into item (name) values ('x'); rollback to one; update account set n = 0; commit; end",
)
FIRST_ROWS = ('delete from item', 'delete from account', 'delete from notes', "insert into item values (1, 'a', 1), (2, 'b', 2)",
              'insert into account values (1, 10), (2, 20)')
READ, INSERT, UPDATE = 'select * from account', "insert into item (name) values ('x')", 'update account set n = n + 1 where id = 2'
STREAM = 'set wsrep_trx_fragment_size = 1'
SAVEPOINT_IN_TRIGGER = 'insert into notes values (1)'
# Each of these has written row events to the cache when it fails: those of another type than its last one, or more than 8 KB.
FAILURES = {
    'upsert': "insert into item (name) values ('b'), ('n'), ('much too long') on duplicate key update n = n + 1",
    'replace': "replace into item (name) values ('b'), ('n'), ('much too long')",
    'long insert': "insert into item (name) select if(seq = 1000, 'a', seq) from seq_1_to_1000",
}
CASES = {
    **{f'failed {name}': ('begin', failure, UPDATE, 'commit') for name, failure in FAILURES.items()},
    **{f'failed {name} at the end': ('begin', UPDATE, failure, 'commit') for name, failure in FAILURES.items()},
    'savepoint after a read': ('begin', READ, 'savepoint one', INSERT, 'rollback to one', UPDATE, 'commit'),
    'savepoint between fragments': (STREAM, 'begin', UPDATE, 'savepoint one', INSERT, 'rollback to one', 'commit'),
    'savepoint twice': ('set autocommit = 0', READ, 'savepoint one', *(INSERT, 'rollback to one') * 2, UPDATE, 'commit'),
}
STATEMENTS = (READ, INSERT, UPDATE, *FAILURES.values(), 'begin', 'commit', 'rollback', 'set autocommit = 0', 'call goes_on()',
              *('savepoint one', 'savepoint two', 'rollback to one', 'rollback to two') * 2,
              "delete from item where name = 'x'", 'select nextval(ticket)', 'insert into account values (100 + nextval(ticket), 0)')
# A program has at most one of these. MariaDB cannot stream a transaction whose trigger rolls back to a savepoint, also with log_bin.
RARITIES = (SAVEPOINT_IN_TRIGGER, "set wsrep_trx_fragment_unit = 'statements', wsrep_trx_fragment_size = 3",
            "set wsrep_trx_fragment_unit = 'rows', wsrep_trx_fragment_size = 400")
PROGRAMS = 200
CONTENTS = ('select * from item order by id', 'select * from account order by id', 'select * from notes')


@pytest.fixture(name='nodes', scope='module')
def cluster_with_tables(shared_cluster):
    shared_cluster.sql(1, 'create database undone', 'use undone', *SCHEMA)
    return shared_cluster


def contents_after(nodes, statements):
    """The rows of both nodes, and the errors of the statements."""
    nodes.sql(1, 'use undone', *FIRST_ROWS)
    errors = []
    with nodes.connect(1, database='undone') as connection, connection.cursor() as cursor:
        for statement in statements:
            try:
                cursor.execute(statement)
            except pymysql.MySQLError as error:
                errors.append(error.args[0])
    return [[nodes.sql(node, 'set wsrep_sync_wait = 15', 'use undone', query) for query in CONTENTS] for node in nodes.nodes], errors


@pytest.mark.parametrize('name', CASES)
def test_other_node_gets_only_what_was_committed(nodes, name):
    contents, errors = contents_after(nodes, CASES[name])
    assert len(errors) == name.startswith('failed')
    assert contents == [[((1, 'a', 1), (2, 'b', 2)), ((1, 10), (2, 21)), ()]] * 2


def test_savepoint_within_the_first_statement_of_a_connection(nodes):
    contents, errors = contents_after(nodes, [SAVEPOINT_IN_TRIGGER])
    assert (contents, errors) == ([[((1, 'a', 1), (2, 'b', 2)), ((1, 10), (2, 20)), ((1,),)]] * 2, [])


@pytest.mark.parametrize('statements', [
    (STREAM, 'begin', READ, 'savepoint one', INSERT, 'rollback to one', 'commit'),
    (STREAM, 'begin', 'delete from notes', 'savepoint one', INSERT, 'rollback to one', UPDATE, 'commit'),
    ('begin', READ, 'savepoint one', STREAM, INSERT, 'rollback to one', 'commit'), (STREAM, 'call takes_back()')])
def test_fragments_after_a_savepoint_that_other_nodes_lack_do_not_commit(nodes, statements):
    assert contents_after(nodes, statements) == ([[((1, 'a', 1), (2, 'b', 2)), ((1, 10), (2, 20)), ()]] * 2, [1213])


@pytest.mark.full
@pytest.mark.parametrize('unit', ['bytes', 'rows', 'statements'])
def test_nodes_are_equal_after_generated_savepoints_between_fragments(nodes, unit):
    for seed in range(PROGRAMS // 4):
        chance = random.Random(seed)
        statements = [f"set wsrep_trx_fragment_unit = '{unit}'", STREAM, 'begin']
        for step in ('savepoint one', 'savepoint two', f'rollback to {chance.choice(("one", "two"))}', 'commit'):
            statements += [*chance.choices((READ, INSERT, UPDATE, 'delete from notes'), k=chance.randint(0, 2)), step]
        (first, second), _ = contents_after(nodes, statements)
        assert first == second, f'seed {seed}: {statements}'


@pytest.mark.full
def test_nodes_are_equal_after_generated_transactions(nodes):
    for seed in range(PROGRAMS):
        chance = random.Random(seed)
        drawn = chance.choices((*STATEMENTS, chance.choice(RARITIES)), k=chance.randint(2, 12))
        statements = ['begin'] * (seed % 2) + drawn + ['commit']
        (first, second), _ = contents_after(nodes, statements)
        assert first == second, f'seed {seed}: {statements}'
