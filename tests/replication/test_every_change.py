# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Every kind of change, made on any node, is on the others; each test compares all nodes' rows."""
import os
import random
import tempfile
import threading

import pymysql
import pytest

from replication import conflict_record
from rig import Failure, require

# Nodes 2 and 3 begin with snapshots, as new nodes do. The blobs are larger than the server's usual packets.
pytestmark = pytest.mark.servers(START_FROM='nothing', EXTRA='--max-allowed-packet=64M')
LARGE_ROWS = 2000 if os.environ.get('VERIFY_TIER') == 'default' else 100000


def create_database(cluster):
    cluster.sql(1, 'drop database if exists t', 'create database t character set utf8mb4')
    for node in cluster.nodes:
        cluster.drained(node)


def require_whole(cluster):
    cluster.await_healthy(5)
    cluster.require_equal('t')


@pytest.fixture(scope='module')
def nodes(shared_cluster):
    create_database(shared_cluster)
    return shared_cluster


@pytest.fixture
def cluster(nodes):
    yield nodes
    require_whole(nodes)


def run(cluster, node, *statements):
    """Runs the statements in a session that sees what any node committed before."""
    return cluster.sql(node, 'set session wsrep_sync_wait = 15', *statements, database='t')


def everywhere(cluster, query, expected=None):
    """The query has one answer on all nodes; it is `expected` if that is given."""
    answers = {}
    for node in cluster.nodes:
        answers[node] = run(cluster, node, query)
    first = answers[1]
    require(all(answer == first for answer in answers.values()), f'{query}: {answers}')
    require(expected is None or first == expected, f'{query}: {first} instead of {expected}')
    return first


def test_three_nodes_are_synced_by_snapshots(cluster):
    assert all(cluster.healthy(node) for node in cluster.nodes), cluster.overview()
    assert cluster.snapshots(2) and cluster.snapshots(3)


def test_rows(cluster):
    run(cluster, 1, 'create table t.rows_ (id int primary key, v varchar(100), n int)')
    for node in cluster.nodes:
        run(cluster, node, *(f"insert into t.rows_ values ({node * 100 + i}, 'n{node}', 0)" for i in range(20)))
    for node in cluster.nodes:
        run(cluster, node, f'update t.rows_ set n = n + {node} where id % 3 = 0',
            f'delete from t.rows_ where id = {node * 100 + 7}', f"replace into t.rows_ values ({node * 100 + 1}, 'replaced', 9)",
            f"insert into t.rows_ values ({node * 100 + 2}, 'x', 1) on duplicate key update n = n + 1000")
    everywhere(cluster, 'select count(*) from rows_', ((57,),))
    everywhere(cluster, 'select count(*) from rows_ where n >= 1000', ((3,),))


def test_transactions(cluster):
    run(cluster, 2, 'create table t.trx (id int primary key, v int)')
    run(cluster, 3, 'begin', 'insert into t.trx values (1, 1), (2, 2)', 'savepoint a',
        'insert into t.trx values (3, 3)', 'rollback to a', 'insert into t.trx values (4, 4)', 'commit',
        'begin', 'insert into t.trx values (5, 5)', 'rollback')
    everywhere(cluster, 'select group_concat(id order by id) from trx', (('1,2,4',),))


def test_definitions(cluster):
    """DDL of every kind, each statement on another node than the one before."""
    statements = [
        'create table t.ddl (id int primary key, a int, b varchar(50))', "insert into t.ddl values (1, 1, 'a'), (2, 2, 'b')",
        'alter table t.ddl add column c int default 7, add index (a)', 'alter table t.ddl modify b varchar(80) character set utf8mb4',
        'create table t.ddl_like like t.ddl', 'insert into t.ddl_like select * from t.ddl', 'rename table t.ddl_like to t.ddl_renamed',
        'create view t.ddl_view as select id, c from t.ddl', 'create unique index u on t.ddl_renamed (b)',
        'create table t.ddl_select (primary key (id)) as select id, b from t.ddl',
        'create trigger t.ddl_trigger before insert on t.ddl for each row set new.c = new.a * 10',
        "insert into t.ddl (id, a, b) values (3, 3, 'c')",
        'create procedure t.ddl_procedure(in x int) insert into t.ddl (id, a, b) values (x, x, x)', 'call t.ddl_procedure(4)',
        'create function t.ddl_function() returns int deterministic return 42', 'update t.ddl set a = t.ddl_function() where id = 1',
        'create table t.ddl_parts (id int primary key, v int) partition by hash (id) partitions 4',
        'insert into t.ddl_parts select seq, seq from seq_1_to_100',
        'alter table t.ddl_parts add partition partitions 2', 'create table t.ddl_gone (id int primary key)', 'drop table t.ddl_gone',
        'create database t_other', 'create table t_other.x (id int primary key)', 'drop database t_other', 'optimize table t.ddl',
        'alter table t.ddl drop column c, algorithm=copy']
    for number, statement in enumerate(statements):
        # A server waits before the first of them for what others committed, not before a CALL.
        run(cluster, cluster.nodes[number % len(cluster.nodes)], 'select 1', statement)
    everywhere(cluster, "select count(*) from information_schema.schemata where schema_name = 't_other'", ((0,),))
    for name in ('ddl', 'ddl_renamed', 'ddl_select', 'ddl_parts'):
        everywhere(cluster, f'show create table {name}')
    everywhere(cluster, "select count(*) from information_schema.views where table_name = 'ddl_view'", ((1,),))
    everywhere(cluster, 'select count(*) from information_schema.routines where routine_schema = "t"', ((2,),))
    everywhere(cluster, 'select count(*), sum(a) from ddl', ((4, 51),))


def test_names(cluster):
    """Beyond ASCII; and that a statement has its session's character set everywhere."""
    run(cluster, 1, 'create table t.`ädel ζ` (`ключ` int primary key, g int as (`ключ` * 2) stored, j json)')
    run(cluster, 2, "insert into t.`ädel ζ` (`ключ`, j) values (5, '{\"a\": 1}')")
    everywhere(cluster, 'show create table `ädel ζ`')
    everywhere(cluster, 'select g from `ädel ζ`', ((10,),))
    run(cluster, 3, 'create view t.named as select g from t.`ädel ζ`')
    everywhere(cluster, 'show create view named')


def test_truncate(cluster):
    run(cluster, 1, 'create table t.trunc (id int primary key auto_increment, v int)',
        'insert into t.trunc (v) select seq from seq_1_to_1000')
    run(cluster, 2, 'truncate table t.trunc')
    run(cluster, 3, 'insert into t.trunc (v) values (1), (2)')
    everywhere(cluster, 'select count(*) from trunc', ((2,),))


def test_foreign_keys(cluster):
    run(cluster, 1, 'create table t.parent (id int primary key, v int)',
        'create table t.child (id int primary key, p int, '
        'foreign key (p) references t.parent (id) on delete cascade on update cascade)',
        'create table t.orphan (id int primary key, p int, foreign key (p) references t.parent (id) on delete set null)',
        'create table t.strict (id int primary key, p int, foreign key (p) references t.parent (id))',
        'insert into t.parent select seq, seq from seq_1_to_100')
    run(cluster, 2, 'insert into t.child select seq, 1 + seq % 100 from seq_1_to_1000',
        'insert into t.orphan select seq, 1 + seq % 100 from seq_1_to_100', 'insert into t.strict values (1, 100)')
    run(cluster, 3, 'delete from t.parent where id <= 30')
    run(cluster, 1, 'delete from t.orphan where p between 40 and 50',
        'update t.parent set id = id + 1000 where id between 40 and 50')
    everywhere(cluster, 'select count(*), sum(p > 1000) from child', ((700, 110),))
    everywhere(cluster, 'select sum(p is null) from orphan', ((30,),))
    try:
        run(cluster, 2, 'delete from t.parent where id = 100')
        raise Failure('a referenced parent could be deleted')
    except pymysql.err.IntegrityError:
        pass  # as it must be: the child that node 2 inserted holds it


def test_no_primary_key(cluster):
    run(cluster, 1, 'create table t.nopk (a int, b varchar(100))', "insert into t.nopk select seq % 10, 'same' from seq_1_to_1000")
    run(cluster, 2, "update t.nopk set b = 'other' where a = 3 limit 50")
    run(cluster, 3, 'delete from t.nopk where a = 4')
    run(cluster, 1, "insert into t.nopk values (3, 'same'), (null, null)")
    everywhere(cluster, "select count(*), sum(b = 'other') from nopk", ((902, 50),))


@pytest.mark.full
def test_blobs(cluster):
    run(cluster, 1, 'create table t.blobs (id int primary key, b longblob)')
    size = 16 << 20
    for node in cluster.nodes:
        content = random.Random(node).randbytes(size)
        connection = cluster.connect(node)
        with connection.cursor() as cursor:
            cursor.execute('set session wsrep_sync_wait = 15')
            cursor.execute('insert into t.blobs values (%s, unhex(%s))', (node, content.hex()))
            cursor.execute("update t.blobs set b = concat(b, 'x') where id = %s", (node,))
        connection.close()
    everywhere(cluster, 'select id, length(b), md5(b) from blobs order by id')
    everywhere(cluster, 'select min(length(b)), max(length(b)) from blobs', ((size + 1, size + 1),))


def test_large_transactions(cluster):
    count = LARGE_ROWS
    run(cluster, 1, 'create table t.large (id int primary key, v varchar(40), n int)')
    run(cluster, 1, f'insert into t.large select seq, md5(seq), 0 from seq_1_to_{count}')
    run(cluster, 2, 'set global wsrep_max_ws_rows = 0', 'update t.large set n = n + 1')
    run(cluster, 3, 'delete from t.large where id % 2 = 0')
    everywhere(cluster, 'select count(*), sum(n) from large', ((count // 2, count // 2),))


def test_streamed_transactions(cluster):
    run(cluster, 1, 'create table t.streamed (id int primary key, v varchar(40))')
    for node in cluster.nodes:
        run(cluster, node, "set session wsrep_trx_fragment_unit = 'rows'", 'set session wsrep_trx_fragment_size = 1000',
            f'insert into t.streamed select seq + {node * 100000}, md5(seq) from seq_1_to_20000', 'begin',
            f'delete from t.streamed where id < {node * 100000 + 5000}', 'rollback')
    everywhere(cluster, 'select count(*) from streamed', ((60000,),))
    everywhere(cluster, 'select count(*) from mysql.wsrep_streaming_log', ((0,),))


def test_load_data(cluster):
    with tempfile.NamedTemporaryFile('w', suffix='.csv') as file:
        file.writelines(f'{i},text number {i},{i * 7 % 1000}\n' for i in range(50000))
        file.flush()
        os.chmod(file.name, 0o644)
        for node in cluster.nodes:
            table = f't.loaded{node}'
            run(cluster, node, f'create table {table} (id int primary key, v varchar(40), n int)')
            connection = cluster.connect(node, local_infile=True)
            with connection.cursor() as cursor:
                cursor.execute(f"load data local infile '{file.name}' into table {table} fields terminated by ','")
            connection.close()
    for node in cluster.nodes:
        everywhere(cluster, f'select count(*), sum(id) from loaded{node}', ((50000, 1249975000),))


def test_sequences(cluster):
    run(cluster, 1, 'create sequence t.seq_ start with 1 cache 100', 'create table t.drawn (n bigint primary key, node int)')
    for _round in range(3):
        for node in cluster.nodes:
            run(cluster, node, *(f'insert into t.drawn values (nextval(t.seq_), {node})' for _i in range(40)))
    everywhere(cluster, 'select count(distinct n) from drawn', ((360,),))
    run(cluster, 2, 'alter sequence t.seq_ restart 100000')
    run(cluster, 3, 'insert into t.drawn values (nextval(t.seq_), 3)')
    require(everywhere(cluster, 'select max(n) from drawn')[0][0] >= 100000, 'the restart of the sequence was lost')
    run(cluster, 1, 'drop sequence t.seq_')


def test_users(cluster):
    steps = ["create user u1@localhost identified by 'first'", 'create user u2@localhost', 'grant select, insert on t.* to u1@localhost',
             'create role r1',
             'grant update on t.* to r1', 'grant r1 to u1@localhost', "set password for u1@localhost = password('second')",
             'revoke insert on t.* from u1@localhost', "alter user u2@localhost identified by 'third'",
             'rename user u2@localhost to u3@localhost']
    for number, step in enumerate(steps):
        run(cluster, cluster.nodes[number % len(cluster.nodes)], step)
    for user in ('u1@localhost', 'u3@localhost', 'r1'):
        everywhere(cluster, f'show grants for {user}')
    for node in cluster.nodes:
        pymysql.connect(unix_socket=cluster.socket(node), user='u1', password='second', database='t').close()
    run(cluster, 2, 'drop user u1@localhost, u3@localhost', 'drop role r1')
    everywhere(cluster, "select count(*) from mysql.global_priv where user in ('u1', 'u2', 'u3', 'r1')", ((0,),))


def test_auto_increment(cluster):
    run(cluster, 1, 'create table t.auto (id bigint primary key auto_increment, node int, v int)')
    for node in cluster.nodes:
        cluster.drained(node)
    failures = []

    def insert(node):
        connection = cluster.connect(node)
        with connection.cursor() as cursor:
            for number in range(200):
                try:
                    cursor.execute(f'insert into t.auto (node, v) values ({node}, {number}), ({node}, {number})')
                except pymysql.MySQLError as error:
                    failures.append((node, error.args))
        connection.close()
    threads = [threading.Thread(target=insert, args=(node,)) for node in cluster.nodes for _ in range(3)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    # The nodes draw the same keys until each has applied a row of another.
    require(len(failures) <= 2 * len(threads) and all(error[0] == 1213 for _, error in failures),
            f'{len(failures)} inserts failed, first {failures[:2]}')
    everywhere(cluster, 'select count(*) from auto', ((len(threads) * 400 - 2 * len(failures),),))


def test_conflicts(cluster):
    """Of two open transactions on two nodes that change one row, exactly one commits; the other's client hears 1213 (or 1020)."""
    run(cluster, 1, 'create table t.conflict (id int primary key, v int)', 'insert into t.conflict select seq, 0 from seq_1_to_30')
    for node in cluster.nodes:
        cluster.drained(node)
    outcomes = []
    for row in range(1, 31):
        pair = random.Random(row).sample(list(cluster.nodes), 2)
        sessions = [cluster.connect(node) for node in pair]
        for session in sessions:
            session.begin()
        errors = []

        def change(session, commit_only=False):
            try:
                with session.cursor() as cursor:
                    if not commit_only:
                        cursor.execute(f'update t.conflict set v = v + 1 where id = {row}')
                if commit_only:
                    session.commit()
            except pymysql.MySQLError as error:
                errors.append((session, error.args[0]))
                session.rollback()
        for session in sessions:
            change(session)
        threads = [threading.Thread(target=change, args=(session, True)) for session in sessions if session not in [e[0] for e in errors]]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()
        for session in sessions:
            session.close()
        outcomes.append([code for _, code in errors])
    require(all(codes in ([1213], [1020]) for codes in outcomes), f'one of two fails with 1213 or 1020; got {outcomes}')
    everywhere(cluster, 'select count(*), min(v), max(v) from conflict', ((30, 1, 1),))


def test_recorded_conflicts(cluster):
    conflict_record.verify(cluster)


def test_retried_statements(cluster):
    """A statement that is a transaction of its own and loses a conflict is run again by its server; the client hears nothing of it."""
    run(cluster, 1, 'create table t.retried (id int primary key, v int)', 'insert into t.retried values (1, 0)')

    def conflicts_so_far():
        return sum(int(cluster.status(node, name)) for node in cluster.nodes
                   for name in ('wsrep_local_cert_failures', 'wsrep_local_bf_aborts'))
    for node in cluster.nodes:
        cluster.drained(node)
    before, failures = conflicts_so_far(), []

    def add(node):
        connection = cluster.connect(node)
        with connection.cursor() as cursor:
            cursor.execute('set session wsrep_retry_autocommit = 10000')
            for _ in range(100):
                try:
                    cursor.execute('update t.retried set v = v + 1 where id = 1')
                except pymysql.MySQLError as error:
                    failures.append((node, error.args))
        connection.close()
    threads = [threading.Thread(target=add, args=(node,)) for node in cluster.nodes]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    require(not failures, f'{len(failures)} statements failed, first {failures[:2]}')
    require(conflicts_so_far() > before, 'no statement lost a conflict')
    everywhere(cluster, 'select v from retried', ((300,),))


def test_weight(cluster):
    """A group that breaks in two after the statement decides by it: the node that was asked counts so when it returns."""
    for asked in (2, 1) * 10:
        cluster.option(1, 'pc.weight', asked)
        counted = cluster.sql(1, "show status like 'wsrep_cluster_weight'")
        require(counted == (('wsrep_cluster_weight', str(asked + len(cluster.nodes) - 1)),), f'weight {asked}: {counted}')
