# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Tests of `carillon alter` that hold for both kinds of server. A subclass supplies the fixture `nodes`, and what is open here."""
import itertools
import signal
import threading
import time
from contextlib import contextmanager

import pymysql
import pytest

from rig import alter, check, until
from rig.alter import REFUSED, STOPPED
from rig.observers import await_problem, get

ADD = 'ALTER TABLE shop.t ADD INDEX by_b (b)'
GUARDED = 'carillon alter has not finished its change of shop.t'
TEXTS = ', '.join(f't{number} text' for number in range(12))
HINTED = 'CREATE VIEW shop.hinted AS SELECT a FROM shop.t FORCE INDEX (by_b)'
# A table beside shop.t, the statement, and a part of the reason.
REFUSALS = [
    (None, 'ALTER TABLE t ADD COLUMN last INT', 'a column cannot change'),
    (None, 'ALTER TABLE t MODIFY b BIGINT', 'a column cannot change'),
    (None, 'CREATE UNIQUE INDEX u ON t (b)', 'would accept different rows'),
    (None, 'ALTER TABLE t ADD CHECK (b >= 0)', 'would accept different rows'),
    (None, 'ALTER TABLE t PARTITION BY HASH (id)', 'PARTITION BY'),
    (None, 'DROP INDEX `PRIMARY` ON t', 'ALGORITHM=INPLACE is not supported'),
    (None, 'ALTER TABLE t ADD INDEX i (missing)', 'error 1072'),
    (None, 'DROP INDEX missing ON t', 'no node has an index missing'),
    (None, 'OPTIMIZE TABLE missing', 'has no table shop.missing'),
    ('keyed (id int primary key, a int, unique u (a))', 'DROP INDEX u ON keyed', 'u is UNIQUE'),
    ('named (id int primary key, a int, key i (a))', 'CREATE INDEX i ON named (a, id)', 'another index of that name'),
    ('keyless (a int)', 'CREATE INDEX i ON keyless (a)', 'no primary key'),
    ('computed (id int primary key, v int as (id + 1) virtual)', 'CREATE INDEX i ON computed (v)', 'virtual column'),
    ('wide (id int primary key, a varchar(700), b varchar(700))', 'CREATE INDEX i ON wide (a, b)', 'too long'),
    ('child (id int primary key, a int, b int, foreign key (a) references t (id))', 'CREATE INDEX i ON child (a, b)', 'foreign key'),
    (None, 'CREATE INDEX i ON t (id, b)', 'foreign key'),
    (f'page (id int primary key, {TEXTS})', 'ALTER TABLE page ROW_FORMAT=COMPACT', 'too large'),
    (None, 'ALTER TABLE page ' + ', '.join(f'ADD KEY k{each} (t{each}(768))' for each in range(6)), 'indexed columns can have more'),
]


def indexed_nodes(nodes, index='by_b'):
    query = f"select 1 from information_schema.statistics where table_schema = 'shop' and index_name = '{index}'"
    return [node for node in nodes.nodes if nodes.sql(node, query)]


def is_altering(nodes, node):
    return bool(nodes.sql(node, "select 1 from information_schema.processlist where state = 'Waiting for table metadata lock' "
                                "and info like '/* carillon alter */ ALTER TABLE `shop`.`t`%'"))


@contextmanager
def blocked(nodes, node):
    """A transaction that has read the table keeps the command's statement on that node from its lock."""
    nodes.drained(node)
    with nodes.connect(node) as connection, connection.cursor() as cursor:
        cursor.execute('begin')
        cursor.execute('select 1 from shop.t limit 1')
        yield


def interrupt_at_second_node(nodes, statement):
    """Presses Ctrl-C while the statement waits on the second node. Returns the node that is changed, and that second one."""
    first, second, _ = (int(line[1]) for line in alter.run(nodes, '--dry-run', statement).splitlines() if ': would' in line)
    with blocked(nodes, second), alter.running(nodes, statement) as run:
        until(lambda: is_altering(nodes, second), f'the statement waits on n{second}', 60)
        run.process.send_signal(signal.SIGINT)
        assert 'interrupted' in run.finish(128 + signal.SIGINT)
    nodes.await_healthy()
    return first, second


def require_guarded(nodes, node, statement='ALTER TABLE shop.t ADD c INT'):
    with pytest.raises(pymysql.MySQLError, match=GUARDED):
        nodes.sql(node, statement)


class Inserter(threading.Thread):
    """Inserts rows into a table and updates them, and keeps what was acknowledged, all errors, and the longest transaction."""
    keys = itertools.count(10_000_000)

    def __init__(self, connection, table):
        super().__init__(daemon=True)
        self.connection, self.table, self.ends = connection, table, threading.Event()
        self.acknowledged, self.errors, self.longest = [], [], 0.0

    def run(self):
        with self.connection, self.connection.cursor() as cursor:
            while not self.ends.wait(0.01):
                key, began = next(self.keys), time.monotonic()
                try:
                    for statement in ('begin', f'insert into {self.table} values ({key}, 1, 0)',
                                      f'update {self.table} set b = 1 where id = {key}', 'commit'):
                        cursor.execute(statement)
                    self.acknowledged.append(key)
                except pymysql.MySQLError as error:
                    self.errors.append(error.args)
                self.longest = max(self.longest, time.monotonic() - began)


@contextmanager
def inserting(nodes, connections, table='shop.t'):
    """One Inserter for each connection. Afterwards every node must have each acknowledged row."""
    inserters = [Inserter(connection, table) for connection in connections]
    for inserter in inserters:
        inserter.start()
    try:
        until(lambda: all(inserter.acknowledged for inserter in inserters), 'each client has committed')
        yield inserters
    finally:
        for inserter in inserters:
            inserter.ends.set()
        for inserter in inserters:
            inserter.join()
    for node in nodes.nodes:
        nodes.drained(node)
        present = {key for (key,) in nodes.sql(node, f'select id from {table} where id >= 10000000 and b = 1')}
        assert present == {key for inserter in inserters for key in inserter.acknowledged}
    print('longest transactions:', [f'{each.longest:.2f} s of {len(each.acknowledged)}, {len(each.errors)} errors' for each in inserters])


def create_child(nodes):
    nodes.sql(1, 'create table shop.child (id int primary key, a int, b int, foreign key (a) references shop.t (id))')
    for node in nodes.nodes:
        nodes.drained(node)


@contextmanager
def global_setting(nodes, chosen, name, value):
    for node in chosen:
        nodes.drained(node)
        nodes.sql(node, f'set global {name} = {value}')
    try:
        yield
    finally:
        for node in chosen:
            nodes.drained(node)
            nodes.sql(node, f'set global {name} = default')


def create_shop(nodes, rows):
    nodes.sql(1, 'create database shop charset utf8mb4', 'create table shop.t (id int primary key, a int, b int)',
              f'insert into shop.t select n, n, n from {check.numbers(rows)}')
    for node in nodes.nodes:
        nodes.drained(node)


def require_clean(nodes):
    """The nodes are synced and equal, no trial copy is left, and DDL on the table is accepted again."""
    nodes.await_healthy()
    report = check.run(nodes, '--database', 'shop')
    assert (report['result'], report['differences']) == ('equal', [])
    assert nodes.sql(1, "show tables from shop like '%carillon%'") == ()
    for node in nodes.nodes:
        nodes.sql(node, f"alter table shop.t comment 'from n{node}'")
        nodes.drained(node % len(nodes.nodes) + 1)


class AlterScenarios:
    # A part of a line of progress, and how often it has come, for each step after which a run is ended.
    steps = ()
    # The privileges to set the variables that the command needs.
    administrator = ''
    # The privilege that the command needs on a node with read_only.
    writer_despite_read_only = ''
    rebuilds_for_index_with_comment = False

    def resume_without_n2(self, nodes):
        """Finishes the change while n2 is down, starts n2, and does what that node then needs."""
        raise NotImplementedError

    @staticmethod
    def kill(nodes, node):
        raise NotImplementedError

    @staticmethod
    def replace_by_snapshot(nodes, node, donor):
        raise NotImplementedError

    @staticmethod
    def table_id(nodes, node):
        """InnoDB's number of shop.t, which a rebuild changes."""
        raise NotImplementedError

    @pytest.fixture(autouse=True)
    def shop(self, nodes):
        create_shop(nodes, 10_000)
        try:
            yield
            require_clean(nodes)
        finally:
            nodes.sql(1, 'drop database shop')

    def test_an_index_comes_while_clients_of_all_nodes_write_to_its_table(self, nodes):
        with inserting(nodes, map(nodes.connect, nodes.nodes)) as inserters:
            said = alter.run(nodes, ADD)
        assert 'shop.t is changed on n1, n2, n3.' in said and indexed_nodes(nodes) == [1, 2, 3]
        assert {error[0] for inserter in inserters for error in inserter.errors} <= {1213}

    @pytest.mark.full
    def test_other_ddl_and_a_second_command_are_refused_meanwhile(self, nodes):
        with alter.running(nodes, ADD) as first:
            with blocked(nodes, 2):
                first.await_line('n2: changing')
                for node, statement in enumerate(('TRUNCATE shop.t', 'DROP TABLE shop.t', 'RENAME TABLE shop.t TO shop.u'), 1):
                    require_guarded(nodes, node, statement)
                require_guarded(nodes, 1, HINTED)
                nodes.sql(3, 'create table shop.other (id int primary key)',
                          'create view shop.plain as select a from shop.t', 'create view shop.v as select id from shop.other use key ()')
                assert 'another carillon alter is running, for shop.t' in alter.run(nodes, 'OPTIMIZE TABLE shop.other', status=REFUSED)
            first.finish()
        assert indexed_nodes(nodes) == [1, 2, 3]

    @pytest.mark.full
    def test_a_parent_changes_while_clients_of_all_nodes_write_to_its_child(self, nodes):
        create_child(nodes)
        with inserting(nodes, map(nodes.connect, nodes.nodes), 'shop.child') as inserters:
            said = alter.run(nodes, f'{ADD}, FORCE')
        assert 'Lock wait timeout' not in said and indexed_nodes(nodes) == [1, 2, 3]
        assert {error[0] for inserter in inserters for error in inserter.errors} <= {1213}

    @pytest.mark.long
    def test_a_row_format_that_the_definition_does_not_show_is_considered(self, nodes):
        with global_setting(nodes, nodes.nodes, 'innodb_default_row_format', 'compact'):
            nodes.sql(1, 'set innodb_strict_mode = off', f'create table shop.page (id int primary key, n int, {TEXTS})',
                      'create table shop.narrow (id int primary key, name varchar(255))')
        for statement in ('OPTIMIZE TABLE shop.page', 'ALTER TABLE shop.page ROW_FORMAT=DYNAMIC'):
            assert 'too large for COMPACT' in alter.run(nodes, statement, status=REFUSED)
        assert '767 bytes' in alter.run(nodes, 'CREATE INDEX i ON shop.narrow (name)', status=REFUSED)
        with global_setting(nodes, [3], 'innodb_default_row_format', 'redundant'):
            assert 'innodb_default_row_format differs' in alter.run(nodes, 'OPTIMIZE TABLE shop.narrow', status=REFUSED)
        with_comment = "ALTER TABLE shop.page ADD INDEX i (n), COMMENT 'indexed'"
        if self.rebuilds_for_index_with_comment:
            assert 'too large for COMPACT' in alter.run(nodes, with_comment, status=REFUSED)
            alter.run(nodes, 'ALTER TABLE shop.page ADD INDEX i (n)')
            alter.run(nodes, "ALTER TABLE shop.page COMMENT 'indexed'")
        else:
            alter.run(nodes, with_comment)
        alter.run(nodes, 'OPTIMIZE TABLE shop.narrow')
        formats = "select row_format from information_schema.tables where table_name in ('narrow', 'page') order by table_name"
        assert {nodes.sql(node, formats) for node in nodes.nodes} == {(('Dynamic',), ('Compact',))}

    @pytest.mark.long
    def test_a_rebuild_in_another_row_format_does_not_leave_an_absent_node_behind_unseen(self, nodes):
        with global_setting(nodes, nodes.nodes, 'innodb_default_row_format', 'compact'):
            nodes.sql(1, 'create table shop.narrow (id int primary key, name varchar(255))')
        rebuild = 'OPTIMIZE TABLE shop.narrow'
        self.kill(nodes, 2)
        until(lambda: nodes.status(1, 'wsrep_cluster_size') == '2', 'n2 has left the view')
        assert 'old definition or row format' in alter.run(nodes, rebuild, status=REFUSED)
        assert 'Run the command again' in alter.run(nodes, '--allow-absent-nodes', rebuild)
        self.start(nodes, 2)
        nodes.await_healthy()
        report = check.run(nodes)
        assert report['result'] != 'equal' and 'stored with ROW_FORMAT=COMPACT' in str(report), report
        alter.run(nodes, rebuild)
        assert check.run(nodes)['result'] == 'equal'

    @pytest.mark.long
    def test_an_index_stays_while_a_view_names_it(self, nodes):
        nodes.sql(1, ADD, HINTED)
        assert 'the view shop.hinted names the index by_b' in alter.run(nodes, 'DROP INDEX by_b ON shop.t', status=REFUSED)

    @pytest.mark.long
    def test_a_dry_run_changes_and_replicates_nothing(self, nodes):
        before = [nodes.status(node, 'wsrep_replicated') for node in nodes.nodes]
        said = alter.run(nodes, '--dry-run', ADD)
        assert said.count('ADD INDEX `by_b` (b), ALGORITHM=INPLACE') == 3 and 'Nothing was changed' in said
        assert (indexed_nodes(nodes), [nodes.status(node, 'wsrep_replicated') for node in nodes.nodes]) == ([], before)

    @pytest.mark.long
    def test_what_is_not_compatible_is_refused(self, nodes):
        for table, statement, reason in REFUSALS:
            if table:
                nodes.sql(1, f'create table {table}', database='shop')
            assert reason in alter.run(nodes, '--database', 'shop', statement, status=REFUSED), statement
        assert indexed_nodes(nodes, 'i') == [1, 2, 3]  # of the table `named`

    @pytest.mark.long
    def test_the_privileges_of_the_manual_suffice(self, nodes):
        nodes.sql(1, 'create user changer@localhost', 'grant select, show view, trigger, event, process, create, alter, drop, insert, '
                  f'{self.administrator} on *.* to changer@localhost')
        for node in nodes.nodes:
            nodes.drained(node)
        with global_setting(nodes, [3], 'read_only', 'on'):
            refusal = alter.run(nodes, '--user', 'changer', ADD, status=REFUSED)
            assert 'n3' in refusal and self.writer_despite_read_only in refusal and indexed_nodes(nodes) == []
            nodes.sql(1, f'grant {self.writer_despite_read_only} on *.* to changer@localhost')
            for node in nodes.nodes:
                nodes.drained(node)
            assert 'shop.t is changed on n1, n2, n3.' in alter.run(nodes, '--user', 'changer', ADD)

    @pytest.mark.long
    def test_a_table_that_differs_otherwise_stops_the_command(self, nodes):
        check.on_one_node(nodes, 3, 'alter table shop.t add index stray (a)')
        assert 'differs between n1 and n3 in more than this change: KEY `stray`' in alter.run(nodes, ADD, status=REFUSED)
        assert 'n1: has the change already' in alter.run(nodes, 'DROP INDEX stray ON shop.t')

    @pytest.mark.long
    def test_odd_names_partitions_children_and_table_options(self, nodes):
        odd = "shop.`größe ``;'=\\ 表`"
        nodes.sql(1, f'create table {odd} (id int primary key, `ä, (` varchar(9) collate utf8mb4_bin, check (id > 0), key old (id)) '
                     'partition by hash (id) partitions 2', f"insert into {odd} values (1, 'x')",
                  'create table shop.child (id int primary key, a int, b int, foreign key (a) references shop.t (id))')
        statement = f"ALTER TABLE {odd} DROP KEY old, ADD KEY `é```(`ä, (`(3) DESC) COMMENT 'it''s', COMMENT 'a\\\\b;'"
        with alter.running(nodes, statement) as run:
            run.await_line(': changing')
            with pytest.raises(pymysql.MySQLError, match='carillon alter has not finished'):
                nodes.sql(3, f'drop table {odd}')
            run.finish()
        assert (indexed_nodes(nodes, 'é`'), indexed_nodes(nodes, 'old')) == ([1, 2, 3], [])
        alter.run(nodes, 'ALTER TABLE shop.child ADD INDEX by_b (b, a), ROW_FORMAT=COMPRESSED KEY_BLOCK_SIZE=8')
        assert all('ROW_FORMAT=COMPRESSED' in nodes.sql(node, 'show create table shop.child')[0][1] for node in nodes.nodes)

    @pytest.mark.long
    @pytest.mark.parametrize('number', [signal.SIGINT, signal.SIGKILL], ids=['ctrl-c', 'kill'])
    def test_the_command_resumes_after_each_of_its_steps(self, nodes, number):
        """Each run is ended at a later line of its output than the one before, and alternately adds and drops the index."""
        statements = itertools.cycle([(ADD, [1, 2, 3]), ('DROP INDEX IF EXISTS by_b ON shop.t', [])])
        with inserting(nodes, [nodes.connect(1)]):
            for step, times in self.steps:
                statement, indexed = next(statements)
                with alter.running(nodes, statement) as run:
                    for _ in range(times):
                        run.await_line(step)
                    run.process.send_signal(number)
                    run.process.wait()
                assert number == signal.SIGKILL or {nodes.status(node, 'wsrep_lease').split()[1] for node in nodes.nodes} == {'0'}, step
                alter.run(nodes, statement)
                assert indexed_nodes(nodes) == indexed, step

    @pytest.mark.long
    def test_an_interrupted_change_guards_its_table_until_it_is_abandoned(self, nodes):
        changed, _ = interrupt_at_second_node(nodes, ADD)
        for node in nodes.nodes:
            require_guarded(nodes, node)
        await_problem(nodes.http(1), 'alter-interrupted', 'shop.t', 'carillon_alter_interrupted 1')
        assert 'another change of shop.t was interrupted' in alter.run(nodes, 'DROP INDEX by_b ON shop.t', status=REFUSED)
        assert 'accept other DDL on shop.t again' in alter.run(nodes, '--abandon')
        until(lambda: 'carillon_alter_interrupted 0' in get(nodes.http(1), '/metrics')[1], 'the alert ends', pause=0.2)
        assert indexed_nodes(nodes) == [changed]
        alter.run(nodes, 'DROP INDEX by_b ON shop.t')
        assert indexed_nodes(nodes) == []

    @pytest.mark.long
    def test_a_change_that_reached_no_node_leaves_no_guard(self, nodes):
        with blocked(nodes, 1), blocked(nodes, 2), alter.running(nodes, ADD) as run:
            node = int(run.await_line(': changing')[1])
            until(lambda: is_altering(nodes, node), 'the statement waits')
            run.process.send_signal(signal.SIGINT)
            run.finish(128 + signal.SIGINT)
        assert indexed_nodes(nodes) == []

    @pytest.mark.long
    def test_what_a_killed_command_leaves_is_cleared_up(self, nodes):
        with blocked(nodes, 2), alter.running(nodes, ADD) as run:
            until(lambda: is_altering(nodes, 2), 'the statement waits on n2', 60)
            run.process.kill()
        check.on_one_node(nodes, 1, 'create table shop._carillon_alter_trial (id int primary key)')
        alter.run(nodes, ADD)
        assert indexed_nodes(nodes) == [1, 2, 3]

    @pytest.mark.long
    def test_a_rebuild_resumes_with_the_nodes_that_lack_it(self, nodes):
        first = {node: self.table_id(nodes, node) for node in nodes.nodes}
        interrupt_at_second_node(nodes, 'OPTIMIZE TABLE shop.t')
        second = {node: self.table_id(nodes, node) for node in nodes.nodes}
        alter.run(nodes, 'OPTIMIZE TABLE shop.t')
        third = {node: self.table_id(nodes, node) for node in nodes.nodes}
        assert first != second and all(len({first[node], second[node], third[node]}) == 2 for node in nodes.nodes)
        assert 'has the change already' not in alter.run(nodes, 'OPTIMIZE TABLE shop.t')

    @pytest.mark.long
    def test_a_snapshot_between_two_nodes_is_made_up_for(self, nodes):
        changed, unchanged = interrupt_at_second_node(nodes, ADD)
        assert indexed_nodes(nodes) == [changed]
        self.replace_by_snapshot(nodes, changed, unchanged)
        assert indexed_nodes(nodes) == []
        alter.run(nodes, ADD)
        assert indexed_nodes(nodes) == [1, 2, 3]

    @pytest.mark.long
    def test_the_command_resumes_after_the_death_of_the_node_that_it_changes(self, nodes):
        connection = nodes.connect(2)
        connection.query('begin')
        connection.cursor().execute('select 1 from shop.t limit 1')
        with alter.running(nodes, ADD) as run:
            until(lambda: is_altering(nodes, 2), 'the statement waits on n2', 60)
            self.kill(nodes, 2)
            assert 'Run it again' in run.finish(STOPPED)
        until(lambda: nodes.status(1, 'wsrep_cluster_size') == '2', 'n2 has left')
        self.resume_without_n2(nodes)
        assert indexed_nodes(nodes) == [1, 2, 3]
