# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""One client writes a child with foreign_key_checks off, while another client deletes its parent. Nothing locks that parent."""
import threading
from concurrent.futures import ThreadPoolExecutor

import pytest

from rig import until
from rig.mysql_clients import DEADLOCK, error_of, run

pytestmark = pytest.mark.full

READ_COMMITTED, UNCHECKED = 'set session transaction isolation level read committed', 'set foreign_key_checks = 0'
PARENT = 'shop.`parent/ä`'
PARENTS, ROW_IS_REFERENCED = 150, 1451
AFTER_VERDICT = 'after_replicate_sync'


@pytest.fixture(params=['shared_cluster', 'shared_mysql_group'])
def nodes(request):
    return request.getfixturevalue(request.param)


def write_and_wait(nodes, node, *statements):
    nodes.sql(node, *statements)
    for each in nodes.nodes:
        nodes.drained(each)


def create_tables(nodes, action):
    rows = ', '.join(f'({number}, {number})' for number in range(PARENTS))
    write_and_wait(nodes, 1, 'drop database if exists shop', 'create database shop', 'create table shop.top (id int primary key, n int)',
                   f'create table {PARENT} (id int primary key, up int, foreign key (up) references shop.top (id) on delete cascade)',
                   f'create table shop.child (id int primary key, up int, foreign key (up) references {PARENT} (id) on delete {action})',
                   f'insert into shop.top values {rows}', f'insert into {PARENT} values {rows}')


@pytest.mark.parametrize('node', [1, 2])
@pytest.mark.parametrize('table, action', [(PARENT, 'cascade'), ('shop.top', 'set null'), (PARENT, 'restrict')])
def test_delete_that_has_missed_a_child_cannot_commit(nodes, node, table, action):
    create_tables(nodes, action)
    with nodes.connect(1) as deleter:
        run(deleter, READ_COMMITTED, 'begin', f'delete from {table} where id = 1')
        write_and_wait(nodes, node, UNCHECKED, 'insert into shop.child values (1, 1)')
        answer = error_of(deleter.commit)[0]
        nodes.require_equal('shop')
        assert answer == DEADLOCK
        retried = error_of(lambda: run(deleter, f'delete from {table} where id = 1'))[0]
    assert retried == (ROW_IS_REFERENCED if action == 'restrict' else 0)
    nodes.require_equal('shop')


@pytest.mark.parametrize('node', [1, 2])
@pytest.mark.parametrize('level, action', [('read committed', 'set null'), ('repeatable read', 'cascade'), ('repeatable read', 'restrict')])
def test_nodes_are_equal_after_both_clients_have_raced(nodes, node, level, action):
    create_tables(nodes, action)
    together = threading.Barrier(2, timeout=60)

    def answers(at, setting, statement):
        numbers = set()
        with nodes.connect(at) as connection:
            run(connection, setting)
            for row in range(PARENTS):
                together.wait()
                numbers.add(error_of(lambda row=row: run(connection, statement.format(row)))[0])
        return numbers
    with ThreadPoolExecutor() as pool:
        inserts = pool.submit(answers, node, UNCHECKED, 'insert into shop.child values ({0}, {0})')
        deletes = answers(1, f'set session transaction isolation level {level}', f'delete from {PARENT} where id = {{0}}')
    assert inserts.result() - {DEADLOCK} == {0} and deletes <= {0, DEADLOCK, ROW_IS_REFERENCED}
    nodes.require_equal('shop')


@pytest.mark.parametrize('setting', ['set global log_bin_compress = ON, global log_bin_compress_min_len = 10',
                                     'set wsrep_trx_fragment_size = 1'], ids=['compressed', 'streaming'])
def test_other_forms_of_mariadbs_rows_are_protected(shared_cluster, setting):
    create_tables(shared_cluster, 'cascade')
    write_and_wait(shared_cluster, 1, *(f"alter table {table} add note char(20) default 'long enough'" for table in (PARENT, 'shop.child')))
    with shared_cluster.connect(1) as deleter:
        run(deleter, setting, READ_COMMITTED, 'begin', f'delete from {PARENT} where id = 1')
        write_and_wait(shared_cluster, 1, setting, UNCHECKED, 'insert into shop.child (id, up) values (1, 1)')
        assert error_of(deleter.commit)[0] == DEADLOCK
    shared_cluster.sql(1, 'set global log_bin_compress = OFF')
    shared_cluster.require_equal('shop')


@pytest.mark.parametrize('action', ['cascade', 'set null', 'restrict'])
def test_replayed_delete_leaves_a_later_child_alone(shared_cluster, action):
    """The delete is ordered first, but hears of the child with its verdict. Its replay then meets that child's uncommitted row."""
    def status(name):
        return shared_cluster.sql(1, 'set wsrep_sync_wait = 0', f"show global status like '{name}'")[0][1]
    create_tables(shared_cluster, action)
    replays = int(status('wsrep_local_replays'))
    with shared_cluster.connect(1) as deleter, shared_cluster.connect(1) as inserter, ThreadPoolExecutor() as pool:
        run(inserter, 'set wsrep_sync_wait = 0', UNCHECKED)
        run(deleter, READ_COMMITTED, 'begin', f'delete from {PARENT} where id = 1')
        shared_cluster.option(1, 'dbug', f'd,{AFTER_VERDICT}')
        try:
            delete = pool.submit(deleter.commit)
            until(lambda: status('wsrep_debug_sync_waiters') == AFTER_VERDICT, 'the delete has its verdict')
            shared_cluster.option(1, 'dbug', '')
            insert = pool.submit(run, inserter, 'insert into shop.child values (1, 1)')
            until(lambda: shared_cluster.sql(2, 'select id from shop.child'), 'the cluster has committed the child')
        finally:
            shared_cluster.option(1, 'signal', AFTER_VERDICT)
        delete.result()
        insert.result()
    assert int(status('wsrep_local_replays')) == replays + 2
    assert shared_cluster.sql(1, 'select * from shop.child') == ((1, 1),)
    shared_cluster.require_equal('shop')


def test_renamed_parent_is_protected(nodes):
    create_tables(nodes, 'cascade')
    write_and_wait(nodes, 2, UNCHECKED, 'insert into shop.child values (2, 2)')
    write_and_wait(nodes, 3, f'rename table {PARENT} to shop.renamed')
    with nodes.connect(1) as deleter:
        run(deleter, READ_COMMITTED, 'begin', 'delete from shop.renamed where id = 1')
        write_and_wait(nodes, 2, UNCHECKED, 'insert into shop.child values (1, 1)')
        assert error_of(deleter.commit)[0] == DEADLOCK


@pytest.mark.parametrize('first, second', [
    ([READ_COMMITTED, 'begin', 'update shop.top set n = 0 where id = 1'], 'insert into shop.top values (-1, 0)'),
    ([READ_COMMITTED, UNCHECKED, 'begin', 'replace into shop.child values (2, 2), (2, 3)'], 'insert into shop.child values (1, 1)'),
    ([READ_COMMITTED, 'begin', f'delete from {PARENT} where id = 1', UNCHECKED, 'insert into shop.child values (1, 2)'], 'do 0'),
    (['begin', f'update {PARENT} set up = 2 where id = 1'], 'insert into shop.child values (1, 1)'),
], ids=['no foreign key', 'two loads', 'own rows', 'repeatable read'])
def test_transaction_that_has_missed_nothing_commits(nodes, first, second):
    create_tables(nodes, 'cascade')
    with nodes.connect(1) as connection:
        run(connection, *first)
        write_and_wait(nodes, 1, UNCHECKED, second)
        connection.commit()
    nodes.require_equal('shop')
