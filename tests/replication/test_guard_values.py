# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""DDL that numbers rows or computes a value for each gives all nodes the same rows, in the order of the client's node."""
import threading
import uuid
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

import pymysql
import pytest

pytestmark = pytest.mark.full

# Equal rows, and rows that only a comparison of all their bytes tells apart.
ROWS = ("('b', 1)", "('a', 1)", "('A', 1)", "('a ', 1)", "('a', 1)", '(null, null)', "('a', 1.0000001)", "('', 0)")
DEFAULTS = ('char(36) default uuid()', 'uuid default uuid()', "binary(16) default unhex(replace(uuid(), '-', ''))",
            'char(32) default sys_guid()', 'bigint unsigned default uuid_short()', 'double default rand()',
            'char(32) default md5(rand())', 'varbinary(70) default random_bytes(70)')


@pytest.fixture
def nodes(shared_cluster):
    shared_cluster.sql(1, 'create database shop')
    yield shared_cluster
    shared_cluster.await_healthy()
    shared_cluster.sql(1, 'drop database shop')


def run(nodes, *statements, node=1):
    nodes.drained(node)
    return nodes.sql(node, *statements, database='shop')


def equal_rows(nodes, query):
    first, *others = (run(nodes, query, node=node) for node in nodes.nodes)
    assert others == [first, first]
    return first


def fill_in_different_orders(nodes, options=''):
    run(nodes, f'create table t (name varchar(9), weight float, key (name)) {options}')
    for node, rows in ((1, ROWS), (2, ROWS[::-1]), (3, ROWS[3:] + ROWS[:3])):
        run(nodes, 'set wsrep_on = off', f'insert into t values {", ".join(rows)}', node=node)
    return run(nodes, 'select name, weight + 0e0 from t use index ()')


@pytest.mark.parametrize('algorithm', ['default', 'copy'])
def test_rows_are_numbered_in_the_order_of_the_clients_node(nodes, algorithm):
    rows = fill_in_different_orders(nodes)
    run(nodes, 'create trigger z before update on t for each row set new.weight = 9',
        f'alter table t add id int auto_increment primary key, algorithm = {algorithm}')
    assert equal_rows(nodes, 'select name, weight + 0e0, id from t order by id') == tuple((*row, n) for n, row in enumerate(rows, 1))


def test_list_of_many_rows_travels_in_fragments(nodes):
    run(nodes, 'create table t (n int)')
    for node, order in ((1, 'desc'), (2, 'desc'), (3, 'asc')):
        run(nodes, 'set wsrep_on = off', f'insert into t select seq from seq_1_to_200000 order by seq {order}', node=node)
    run(nodes, 'alter table t add id int auto_increment primary key')
    assert equal_rows(nodes, 'select count(*) from t where id + n = 200001') == ((200000,),)


def test_first_duplicate_of_the_clients_node_stays(nodes):
    fill_in_different_orders(nodes)
    run(nodes, 'alter ignore table t add unique (weight)')
    assert equal_rows(nodes, 'select name from t where weight = 1') == (('b',),)


@pytest.mark.parametrize('options', ['', 'partition by key (name) partitions 2'])
def test_random_defaults_are_equal_on_all_nodes_and_never_repeat(nodes, options):
    fill_in_different_orders(nodes, options)
    for prefix in 'cd':
        adding = ', '.join(f'add {prefix}{n} {default}' for n, default in enumerate(DEFAULTS))
        run(nodes, f'execute immediate "alter table t {adding}"', node=2)
    run(nodes, 'insert into t () values ()')
    rows = equal_rows(nodes, 'select * from t order by c0')
    values = [value for row in rows for value in row[2:]]
    assert len(set(values)) == len(values) == 2 * len(DEFAULTS) * (len(ROWS) + 1)
    assert {uuid.UUID(row[column]).version for row in rows for column in (2, 3, 5)} == {1} and all(0 <= row[7] < 1 for row in rows)


@pytest.mark.parametrize(('default', 'shown'), [('rand(3)', 'r'), ('rand(id)', 'r'), ('rand()', 'count(distinct r)')])
def test_rand_gives_what_it_gives_without_replication(nodes, default, shown):
    steps = ('create table t (id int primary key)', 'insert into t values (1), (2), (3)', f'alter table t add r double default {default}')
    alone = run(nodes, 'set wsrep_on = off', *steps, f'select {shown} from t')
    run(nodes, 'set wsrep_on = off', 'drop table t')
    run(nodes, *steps)
    assert equal_rows(nodes, f'select {shown} from t') == alone and len(equal_rows(nodes, 'select * from t')) == 3


def test_open_transactions_give_way_to_a_node_that_reorders_its_rows(nodes):
    fill_in_different_orders(nodes)
    with closing(nodes.connect(2, database='shop')) as writer, closing(nodes.connect(3, database='shop')) as reader:
        for link, statement in ((writer, "insert into t values ('open', 5)"), (reader, 'select * from t')):
            link.begin()
            link.cursor().execute(statement)
        run(nodes, 'alter table t add id serial')
        assert len(equal_rows(nodes, 'select * from t order by id')) == len(ROWS)
        with pytest.raises(pymysql.MySQLError) as raised:
            writer.commit()
        assert raised.value.args[0] == 1213


def test_node_that_was_down_gets_the_same_values(nodes):
    fill_in_different_orders(nodes)
    nodes.stop(3)
    run(nodes, 'alter table t add id serial, add u uuid default uuid()')
    nodes.start(3)
    nodes.await_healthy()
    assert len(equal_rows(nodes, 'select * from t order by id')) == len(ROWS)


def test_numbers_go_on_from_the_counter_of_the_clients_node(nodes):
    run(nodes, 'create table t (n int auto_increment primary key)', 'insert into t values (1), (2)')
    run(nodes, 'begin', 'insert into t values (500)', 'rollback', node=2)
    run(nodes, 'begin', 'insert into t values (70)', 'rollback')
    (counter,), = run(nodes, "select auto_increment from information_schema.tables where table_schema = 'shop'")
    run(nodes, 'alter table t drop primary key, modify n int, add id bigint auto_increment primary key')
    assert equal_rows(nodes, 'select id from t order by n') == ((counter,), (counter + 1,))


@pytest.mark.parametrize(('table', 'change'), [
    ('(n int)', 'add id serial, add u uuid default uuid()'),
    ('(n int, k int auto_increment primary key)', 'drop primary key, modify k int, add id bigint auto_increment primary key')])
def test_clients_of_all_nodes_insert_meanwhile(nodes, table, change):
    run(nodes, f'create table t {table}', 'insert into t (n) select -seq from seq_1_to_2000')
    is_over, under_way = threading.Event(), threading.Barrier(len(nodes.nodes) + 1, timeout=120)

    def insert(node):
        nodes.drained(node)
        done = 0
        with closing(nodes.connect(node, database='shop')) as link, link.cursor() as cursor:
            while not is_over.is_set():
                try:
                    done += cursor.execute(f'insert into t (n) values ({done * 10 + node})')
                except pymysql.OperationalError as error:
                    assert error.args[0] == 1213
                    continue
                if done == 50:
                    under_way.wait()
        return done

    with ThreadPoolExecutor(len(nodes.nodes)) as threads:
        clients = [threads.submit(insert, node) for node in nodes.nodes]
        try:
            under_way.wait()
            nodes.sql(1, f'alter table shop.t {change}')
        finally:
            is_over.set()
        inserted = sum(client.result() for client in clients)
    assert len(equal_rows(nodes, 'select * from t order by id')) == 2000 + inserted
