# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""What an application sees of several nodes is what it could see of one server. A subclass gives `nodes`, of MariaDB or of MySQL."""
import itertools
import signal
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager

import pymysql
import pytest

from rig import until

DEADLOCK, TIMEOUT = 1213, 1205
BEFORE_APPLYING = 'apply_monitor_slave_enter_sync'
COM_CHANGE_USER, COM_STMT_PREPARE, COM_RESET_CONNECTION = 17, 22, 31
UTF8 = 45
DATABASES = (f'one{number}' for number in itertools.count())
# The columns of a table, two values of its key, and what follows the columns.
KEYS = {
    'int': ('id int primary key', '1', '2', ''),
    'six bytes': ('id int, part smallint default 7, primary key (part, id)', '1', '2', ''),
    'text': ('id varchar(40) primary key', "'äb'", "'c'", ''),
    'binary': ('id binary(16) primary key', 'unhex(md5(1))', 'unhex(md5(2))', ''),
    'time': ('id datetime(3) primary key', "'2001-02-03'", "'2001-02-04'", ''),
    'long text': ('id varchar(700) primary key', "repeat('a', 690)", "repeat('a', 691)", ''),
    'partitions': ('id int primary key', '1', '2', 'partition by hash (id) partitions 3'),
}


class Session:
    def __init__(self, nodes, node, database=None, **options):
        self.connection = nodes.connect(node, database=database, **options)

    def __call__(self, *statements):
        with self.connection.cursor() as cursor:
            for statement in statements:
                cursor.execute(statement)
            return cursor.fetchall() if statements else ()

    def one(self, *statements):
        return self(*statements)[0][0]

    def error(self, *statements):
        """The number of the first error, or None."""
        try:
            self(*statements)
        except pymysql.MySQLError as error:
            return error.args[0]
        return None

    def close(self):
        if self.connection.open:
            self.connection.close()


class Scene:
    """A database of its own, and sessions that end with the test."""

    def __init__(self, nodes, stack):
        self.nodes, self.stack, self.database = nodes, stack, next(DATABASES)
        self.pool = stack.enter_context(ThreadPoolExecutor(4))
        nodes.sql(1, f'create database {self.database} character set utf8mb4')
        self.admin = {node: self.session(node) for node in nodes.nodes}

    def session(self, node, *statements):
        session = Session(self.nodes, node, self.database)
        self.stack.callback(session.close)
        session(*statements)
        return session

    def count(self, node, name):
        return sum(int(value) for _, value in self.admin[node](f"show global status like 'wsrep_{name}'"))

    def option(self, node, text):
        """By an open session if the server allows that, since a login waits for appliers that are held."""
        if self.admin[node]("show variables like 'wsrep_provider_pc_weight'"):
            name, value = text.split('=', 1)
            self.nodes.option(node, name, value.removeprefix('PT').removesuffix('S'))
        else:
            self.admin[node](f"set global wsrep_provider_options = '{text}'")

    @contextmanager
    def appliers_held(self, node):
        self.nodes.drained(node)
        self.option(node, f'dbug=d,{BEFORE_APPLYING}')
        try:
            yield
        finally:
            self.option(node, 'dbug=')
            self.option(node, f'signal={BEFORE_APPLYING}')

    @contextmanager
    def not_ready(self, node):
        """The server refuses statements as it does while it is cut off."""
        self.admin[node]('set global wsrep_reject_queries = "ALL"')
        try:
            yield
        finally:
            self.admin[node]('set global wsrep_reject_queries = "NONE"')

    def overtaken(self, locks, write):
        """
        A transaction on n2 takes `locks`. Then n1 commits `write`, which n2 has yet to apply when the transaction commits a row of its own.
        Returns the error of that commit, and whether its write set was ever outdated.
        """
        self.admin[1]('create table if not exists own (id int auto_increment primary key)', 'insert into own values ()')
        self.admin[3]('insert into own values ()')  # so that n2 does not take itself for the only writer
        session = self.session(2, 'begin', *locks, 'insert into own values ()', 'set wsrep_sync_wait = 0')
        sent, resent = self.count(2, 'replicated') + self.count(2, 'local_resends'), self.count(2, 'local_resends')
        with self.appliers_held(2):
            self.admin[1](*write)
            commit = self.pool.submit(session.error, 'commit')
            until(lambda: commit.done() or self.count(2, 'replicated') + self.count(2, 'local_resends') > sent, 'it has a verdict')
        return commit.result(), self.count(2, 'local_resends') > resent

    def runs(self, session, *statements):
        """Returns the future of their first error, once the first statement runs or all have ended."""
        running = f'select 1 from information_schema.processlist where id = {session.connection.thread_id()} and info is not null'
        error = self.pool.submit(session.error, *statements)
        until(lambda: error.done() or self.admin[2](running), 'the statement runs')
        return error

    def awaits_named_lock(self, session, statement):
        """Runs a statement that waits, and returns its future when it does."""
        node, number = session.one('select @@wsrep_node_name'), session.one('select connection_id()')
        answer = self.pool.submit(session.one, statement)
        until(lambda: self.admin[int(node[-1])](f"select 1 from information_schema.processlist where id = {number} and info like '%lock%'"),
              'the statement runs')
        return answer


class OneServer:
    SHARE = 'lock in share mode'

    @pytest.fixture
    def scene(self, nodes):
        with ExitStack() as stack:
            yield Scene(nodes, stack)

    # ---- fresh reads

    @pytest.mark.parametrize('before', ['do 0', 'begin', 'set session transaction isolation level read committed; begin; select * from t'])
    def test_statement_waits_for_what_another_node_has_committed(self, scene, before):
        scene.admin[1]('create table t (id int primary key)')
        reader = scene.session(2, *before.split('; '))
        with scene.appliers_held(2):
            scene.admin[1]('insert into t values (1)')
            rows = scene.pool.submit(reader, 'select * from t')
            assert scene.session(2, 'set wsrep_sync_wait = 0')('select * from t') == ()
        assert rows.result() == ((1,),)

    def test_reads_in_a_row_miss_no_commit_and_no_definition(self, scene):
        for number in range(20):
            scene.admin[1](f'create table t{number} (id int primary key)')
            assert len(scene.admin[2]('show tables')) == number + 1
        for number in range(500):
            scene.admin[1 + number % 3](f'insert into t0 values ({number})')
            assert scene.admin[1 + (number + 1) % 3].one('select max(id) from t0') == number

    def test_commands_of_the_protocol_miss_no_definition(self, scene):
        connection = scene.session(2).connection
        for number in range(10):
            scene.admin[1](f'create database {scene.database}_{number}')
            connection.select_db(f'{scene.database}_{number}')
        for number in range(10):
            scene.admin[1](f'create table t{number} (id int primary key)')
            connection._execute_command(COM_STMT_PREPARE, f'delete from {scene.database}.t{number}')
            assert connection._read_packet().is_ok_packet()

    @pytest.mark.parametrize('first, second', [
        ('alter table t add c int', 'create temporary table y like t; select c from y; drop table y'),
        ('create table z (id int primary key)', 'create view v as select * from z'),
        ('create trigger g before insert on t for each row set @n = 1',
         'drop trigger if exists g; create trigger g after insert on t for each row set @n = 1')], ids=['temporary', 'view', 'trigger'])
    def test_definition_waits_for_what_another_node_has_committed(self, scene, first, second):
        scene.admin[1]('create table t (id int primary key)')
        session = scene.session(2)
        with scene.appliers_held(2):
            scene.admin[1](first)
            error = scene.runs(session, *second.split('; '))
        assert error.result() is None

    def test_change_of_user_knows_the_accounts_of_other_nodes(self, scene):
        for number in range(10):
            connection, user = scene.session(2).connection, f'{scene.database}_{number}'
            scene.admin[1](f'create user {user}@localhost')
            plugin = connection._auth_plugin_name.encode()
            connection._execute_command(COM_CHANGE_USER, user.encode() + b'\0\0\0' + bytes([UTF8, 0]) + plugin + b'\0\0')
            answer = connection._read_packet()
            if answer.is_auth_switch_request():
                connection.write_packet(b'')
                answer = connection._read_packet()
            assert answer.is_ok_packet()

    def test_read_behind_long_ddl_leaves_nothing_for_the_next_statement(self, scene):
        scene.admin[1]('create table t (id int primary key)')
        locker, reader = scene.session(2, 'lock tables t read'), scene.session(2)
        scene.admin[1]('alter table t add c int')
        error = scene.runs(reader, 'select c from t')
        locker.error('unlock tables')  # MySQL may have ended that session
        assert error.result() is None
        scene.admin[1]('alter table t add d int')
        assert reader('select d from t') == ()

    def test_node_that_is_behind_answers_its_operator_and_gives_no_old_rows(self, scene):
        scene.admin[1]('create table t (id int primary key)', 'create procedure look() select * from t')
        session = scene.session(2, 'call look()')
        scene.option(2, 'repl.causal_read_timeout=PT0.1S')
        try:
            with scene.appliers_held(2):
                scene.admin[1]('insert into t values (1)')
                for statement in ('select * from t', 'call look()', 'set @n = (select count(*) from t)', 'update t set id = 2',
                                  'show create table t', 'select 1 from performance_schema.threads, t', 'checksum table t'):
                    assert session.error(statement) == TIMEOUT, statement
                for statement in ('select 1', 'select now(), @@port', 'show processlist', 'show status', 'set @n = 1', 'rollback',
                                  'select id from information_schema.processlist', 'select * from performance_schema.global_status'):
                    assert session.error(statement) is None, statement
        finally:
            scene.option(2, 'repl.causal_read_timeout=PT30S')

    def test_holder_of_a_backups_lock_reads_on(self, scene):
        scene.admin[1]('create table t (id int primary key)')
        for lock in ('flush tables with read lock', 'lock tables t read'):
            rows = scene.admin[1]('select * from t')
            backup = scene.session(2, lock)
            scene.admin[1](f'insert into t values ({len(rows)})')
            assert backup('select * from t') == rows
            assert len(backup('unlock tables', 'select * from t')) == len(rows) + 1

    def test_holder_of_a_table_lock_sees_other_tables(self, scene):
        scene.admin[1]('create table t (id int primary key)')
        holder = scene.session(2, 'lock tables t read')
        for number in range(10):
            scene.admin[1](f'create table t{number} (id int primary key)')
            assert len(holder('show tables')) == number + 2

    def test_login_knows_the_accounts_of_other_nodes(self, scene):
        def log_in():
            return pymysql.connect(unix_socket=scene.nodes.socket(2), user=scene.database, password='word', database=scene.database)
        account = f'{scene.database}@localhost'
        scene.admin[1]('create table t (id int primary key)', f"create user {account} identified by 'word'",
                       f'grant select on {scene.database}.* to {account}')
        log_in().close()
        backup = scene.session(2, 'flush tables with read lock')
        scene.admin[1](f"alter user {account} identified by 'another'")
        with log_in() as late:  # the node is too far behind to know better
            backup('unlock tables')
            with pytest.raises(pymysql.MySQLError):
                late.cursor().execute('select * from t')
        with pytest.raises(pymysql.OperationalError):
            log_in()

    @pytest.mark.parametrize('end', ['rollback', 'commit', 'rollback to s'])
    @pytest.mark.parametrize('begin', ['begin', 'set autocommit = 0'])
    def test_end_that_a_node_refuses_leaves_nothing_to_commit(self, scene, begin, end):
        scene.admin[1]('create table t (id int primary key)')
        session = scene.session(2, begin, 'savepoint s', 'insert into t values (1)')
        with scene.not_ready(2):
            has_committed = session.error(end) is None and end == 'commit'
        assert session.error('begin') in (None, DEADLOCK)
        assert session('begin', 'insert into t values (2)', 'commit', 'select * from t') == (((1,), (2,)) if has_committed else ((2,),))

    def test_unlock_that_a_node_refuses_leaves_no_lock(self, scene):
        scene.admin[1]('create table t (id int primary key)')
        holder = scene.session(2, 'lock tables t write')
        with scene.not_ready(2):
            holder.error('unlock tables')
        assert scene.session(2, 'set lock_wait_timeout = 10')('select * from t') == ()

    # ---- locking reads

    @pytest.mark.parametrize('kind', [kind if kind in ('int', 'text') else pytest.param(kind, marks=pytest.mark.full) for kind in KEYS])
    @pytest.mark.parametrize('lock', ['for update', SHARE])
    def test_locked_row_meets_its_writers_and_no_others(self, scene, kind, lock):
        columns, locked, other, options = KEYS[kind]
        scene.admin[1](f'create table t ({columns}, n int default 0) {options}', f'insert into t (id) values ({locked}), ({other})')
        row = 'where id = {}' + (' and part = 7' if 'part ' in columns else '')
        read = [f'select n from t {row.format(locked)} {lock}']
        assert scene.overtaken(read, [f'update t set n = 1 {row.format(other)}']) == (None, False)
        assert scene.overtaken(read, [f'update t set n = 1 {row.format(locked)}']) == (DEADLOCK, True)

    @pytest.mark.full
    @pytest.mark.parametrize('write', ["update t set id = 'z' where id = 'a'", "replace into t values ('z', 1)",
                                       "insert into t values ('z', 1) on duplicate key update u = 9"])
    def test_locked_row_meets_a_write_that_names_it_otherwise(self, scene, write):
        scene.admin[1]('create table t (id varchar(9) primary key, u int, unique (u))', "insert into t values ('a', 1), ('b', 2)")
        assert scene.overtaken([f"select u from t where id = 'b' {self.SHARE}"], [write, "replace into t values ('a', 1)"])[0] is None
        assert scene.overtaken([f"select u from t where id = 'a' {self.SHARE}"], [write]) == (DEADLOCK, True)

    def test_range_meets_a_new_row_and_commits_after_other_writes(self, scene):
        scene.admin[1]('create table t (id int primary key, n int, key (n))', 'insert into t values (1, 10), (2, 20), (3, 30), (4, 40)')
        read = [f'select id from t force index (n) where n = 10 limit 1 {self.SHARE}']
        assert scene.overtaken(read, ['insert into t values (9, 50)']) == (None, True)
        assert scene.overtaken(read, ['insert into t values (0, 10)']) == (DEADLOCK, True)

    @pytest.mark.full
    def test_update_by_a_unique_key_locks_only_its_row(self, scene):
        scene.admin[1]('create table t (id int primary key, u int not null unique, n int)', 'insert into t values (1, 1, 0), (2, 2, 0)')
        assert scene.overtaken(['update t set n = 1 where u = 1'], ['update t set n = 1 where u = 2']) == (None, False)

    @pytest.mark.full
    def test_rows_without_a_primary_key_are_locked_by_their_table(self, scene):
        scene.admin[1]('create table t (id int, n int, unique (id))', 'insert into t values (1, 0), (2, 0)')
        assert scene.overtaken([f'select n from t where id = 1 {self.SHARE}'], ['update t set n = 1 where id = 1']) == (DEADLOCK, True)

    @pytest.mark.full
    @pytest.mark.parametrize('kind', ['int', 'text', 'binary'])
    def test_locked_parent_meets_new_children_and_a_locked_child_its_cascade(self, scene, kind):
        columns, locked, other, _ = KEYS[kind]
        scene.admin[1](f'create table parent ({columns})', f'insert into parent values ({locked}), ({other})',
                       f'create table child ({columns}, p {columns.split()[1]}, foreign key (p) references parent (id) on delete cascade)')
        parent = [f'select 1 from parent where id = {locked} for update']
        assert scene.overtaken(parent, [f'insert into child values ({other}, {other})']) == (None, kind == 'text')
        assert scene.overtaken(parent, [f'insert into child values ({locked}, {locked})']) == (DEADLOCK, True)
        child = [f'select 1 from child where id = {other} {self.SHARE}']
        assert scene.overtaken(child, [f'delete from parent where id = {other}']) == (DEADLOCK, True)

    @pytest.mark.parametrize('lock', ['select * from mutex where id = 1 for update', 'update mutex set id = id where id = 1',
                                      'insert into own values (uuid()); savepoint s; update mutex set n = 1 where id = 1; rollback to s'])
    def test_row_that_nobody_changes_is_a_mutex(self, scene, lock):
        scene.admin[1]('create table mutex (id int primary key, n int)', 'insert into mutex values (1, 0)',
                       'create table seat (id int primary key)', 'create table own (id char(36) primary key)')
        first, second = (scene.session(node, 'begin', *lock.split('; '), 'select count(*) from seat') for node in (1, 2))
        first('insert into seat values (1)', 'commit')
        assert second.error('insert into seat values (2)', 'commit') == DEADLOCK
        assert second.error('begin', *lock.split('; '), 'select count(*) from seat', 'insert into seat values (2)', 'commit') is None

    def test_slow_holder_of_a_busy_row_does_not_starve(self, scene):
        scene.admin[1]('create table mutex (id int primary key)', 'insert into mutex values (1)',
                       'create table seat (id int auto_increment primary key)')
        lock, write = ('rollback', 'begin', 'select * from mutex for update'), ('insert into seat values ()', 'commit')
        quick, slow, done = scene.session(1), scene.session(2), threading.Event()

        def keep_busy():
            while not done.is_set():
                assert quick.error(*lock, *write) in (None, DEADLOCK)
        busy = scene.pool.submit(keep_busy)
        try:
            until(lambda: scene.admin[2]('select 1 from seat limit 1'), 'the row is busy')
            assert any(slow.error(*lock, 'do sleep(0.1)', *write) is None for _ in range(60))
        finally:
            done.set()
        busy.result()

    def test_serializable_has_no_write_skew(self, scene):
        scene.admin[1]('create table t (id int primary key, n int)', 'insert into t values (1, 50), (2, 50)')
        locks = ['rollback', 'set transaction isolation level serializable', 'begin', 'select sum(n) from t']
        assert scene.overtaken(locks, ['update t set n = -50 where id = 1']) == (DEADLOCK, True)

    def test_write_under_lock_tables_fails_if_another_node_has_written_a_locked_table(self, scene):
        scene.admin[1]('create table a (id int primary key)', 'create table b like a')
        holder = scene.session(2, 'lock tables a read, b write', 'insert into b values (1)', 'select * from a')
        scene.admin[1]('insert into a values (1)')
        assert holder.error('insert into b values (2)') is not None
        holder.close()
        assert scene.admin[3]('select * from b') == ((1,),)

    def test_cascade_changes_no_table_under_lock_tables(self, scene):
        scene.admin[1]('create table parent (id int primary key)', 'create table `chi``ld` (id int primary key, '
                       'foreign key (id) references parent (id) on delete cascade)', 'create table b like parent',
                       'insert into parent values (1)', 'insert into `chi``ld` values (1)')
        holder = scene.session(2, 'lock tables `chi``ld` read, b write')
        scene.admin[1]('delete from parent')
        assert holder('select * from `chi``ld`') == ((1,),)
        assert holder.error('insert into b values (1)') is not None
        holder.close()
        assert scene.admin[2]('select * from `chi``ld`') == ()

    def test_ddl_under_lock_tables_destroys_no_row_of_another_node(self, scene):
        scene.admin[1]('create table t (id int primary key)')
        holder = scene.session(2, 'lock tables t write')
        scene.admin[1]('insert into t values (3)')
        assert holder.error('truncate t') is not None
        holder.close()
        assert [scene.admin[node]('select * from t') for node in scene.admin] == [((3,),)] * len(scene.admin)

    # ---- named locks

    def test_named_lock_has_one_holder(self, scene):
        first, second, third = (scene.session(node) for node in (1, 2, 3))
        name = f"'{scene.database}'"
        assert first(f'select get_lock({name}, 0), get_lock({name}, 0), is_used_lock({name}) = connection_id()') == ((1, 1, 1),)
        assert second(f'select get_lock({name}, 0), is_free_lock({name}), release_lock({name})') == ((0, 0, 0),)
        assert third.one(f'select is_used_lock({name})') == 2**31 - 1
        assert first.one(f'select release_lock({name})') == 1
        assert second.one(f'select get_lock({name}, 1)') == 0
        waiting = scene.awaits_named_lock(second, f'select get_lock({name}, 60)')
        assert first.one('select release_all_locks()') == 1
        assert waiting.result() == 1
        second(f'do release_lock({name})')
        assert third(f'select is_free_lock({name}), is_used_lock({name}), release_lock({name})') == ((1, None, None),)
        assert first.one(f'select get_lock({name}, 0)') == 1

    def test_name_of_a_lock_may_be_binary(self, scene):
        assert scene.session(1).one("select get_lock('é', 0)") == 1
        assert scene.session(2).one("select get_lock(x'c3a9', 0)") == 0

    def test_arguments_of_a_named_lock_are_computed_once(self, scene):
        session = scene.session(1, 'set @n = 0')
        assert session("select get_lock(concat(database(), @n := @n + 1), @n := @n + 1), @n") == ((1, 2),)

    @pytest.mark.parametrize('end', ['disconnect', 'reset', 'kill', 'event'])
    def test_named_lock_ends_with_its_session(self, scene, end):
        holder, name = scene.session(1), f"'{scene.database}'"
        if end == 'event':
            scene.admin[1]('create table ran (n int primary key)', 'set global event_scheduler = on',
                           f'create event e on schedule at now() do insert into ran select get_lock({name}, 0)')
            until(lambda: holder('select * from ran') == ((1,),), 'the event has run')
        else:
            assert holder.one(f'select get_lock({name}, 0)') == 1
        if end == 'disconnect':
            holder.close()
        elif end == 'reset':
            holder.connection._execute_command(COM_RESET_CONNECTION, b'')
            holder.connection._read_ok_packet()
        elif end == 'kill':
            scene.admin[1](f'kill {holder.connection.thread_id()}')
        for node in scene.nodes.nodes:
            assert scene.admin[node](f'select get_lock({name}, 20), release_lock({name})') == ((1, 1),)

    def test_wait_for_a_named_lock_can_be_killed(self, scene):
        holder, waiter, name = scene.session(1), scene.session(2), f"'{scene.database}'"
        holder(f'do get_lock({name}, 0)')
        waiting = scene.awaits_named_lock(waiter, f'select get_lock({name}, 60)')
        scene.admin[2](f'kill query {waiter.connection.thread_id()}')
        assert waiting.exception(20) or waiting.result() is None
        holder.close()
        assert scene.admin[3].one(f'select get_lock({name}, 20)') == 1

    @pytest.mark.full
    def test_node_that_hangs_loses_its_named_locks_and_their_commits(self, scene):
        scene.admin[1]('create table t (id int primary key)')
        name = f"'{scene.database}'"
        holder = scene.session(3, f'do get_lock({name}, 0)', 'begin', 'insert into t values (3)')
        scene.nodes.signal(3, signal.SIGSTOP, sidecar=True)
        try:
            commit = scene.pool.submit(holder.error, 'commit')
            assert scene.admin[1].one(f'select get_lock({name}, 120)') == 1
        finally:
            scene.nodes.signal(3, signal.SIGCONT, sidecar=True)
        assert commit.result() is not None
        scene.nodes.await_healthy()
        assert scene.admin[1]('select * from t') == ()
        until(lambda: holder.error('do 0') is not None, 'the former holder is disconnected')
        assert scene.nodes.sql(3, f'select get_lock({name}, 0)') == ((0,),)
