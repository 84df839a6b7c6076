# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Each MySQL node commits in the group's order, and neither locks nor table maintenance make it hang for that."""
import random
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager, nullcontext
from functools import partial
from itertools import pairwise
from threading import Event

import pytest

from rig import until
from rig.mysql_clients import DEADLOCK, Writers, error_of, fresh, numbers, run

pytestmark = [pytest.mark.full, pytest.mark.mysql_settings(nodes=2)]
ROWS = ('create table t (id int primary key, v int)', 'insert into t values (1, 0), (2, 0)')
FAMILY = ('create table p (id int primary key, v int)', f'insert into p {numbers(12)} n, 0 from s',
          'create table c (id int primary key, p int)')


@pytest.fixture
def group(shared_mysql_group):
    return shared_mysql_group


def seqnos_with_rows(group, node):
    """In the order of the node's newest binary log."""
    seqnos, latest = [], None
    for _, _, kind, _, _, text in group.sql(node, f"show binlog events in '{group.sql(node, 'show binary logs')[-1][0]}'"):
        if kind == 'Gtid':
            latest = int(text.strip("'").rpartition(':')[2])
        elif kind == 'Xid':
            seqnos.append(latest)
    return seqnos


@contextmanager
def logged_in_order(group):
    for node in group.nodes:
        group.sql(node, 'flush local binary logs')
    yield
    group.require_equal('o')
    logs = [seqnos_with_rows(group, node) for node in group.nodes]
    assert [[pair for pair in pairwise(log) if pair[0] > pair[1]] for log in logs] == [[], []]
    assert logs[0] == logs[1] != []


def await_lock_waits(group, node, count):
    until(lambda: group.value(node, 'select count(*) from performance_schema.data_lock_waits') >= count, 'a session waits for a row')


def test_small_commits_of_appliers_and_clients_do_not_overtake_a_large_one(group):
    fresh(group, 'o', 'create table items (batch int, n int, primary key (batch, n))', 'create table complete (batch int primary key)')
    with logged_in_order(group):
        for batch in range(4):
            group.sql(1, f'insert into o.items {numbers(5000)} {batch}, n from s')
            group.sql(batch % 2 + 1, f'insert into o.complete values ({batch})')
            assert not group.sql(2, 'select batch from o.complete where batch not in (select batch from o.items)')


@contextmanager
def transactions_are_watched(group, node):
    """InnoDB renews its list of transactions only after 100 ms without a reader."""
    is_over = Event()

    def watch(monitor):
        while not is_over.wait(0.01):
            run(monitor, 'select count(*) from information_schema.innodb_trx')

    with group.connect(node) as monitor, ThreadPoolExecutor(1) as background:
        run(monitor, 'select count(*) from information_schema.innodb_trx')
        watching = background.submit(watch, monitor)
        try:
            yield
        finally:
            is_over.set()
        watching.result()


@pytest.mark.parametrize('is_watched', [False, True], ids=['alone', 'beside a monitor'])
def test_lock_in_the_way_is_found_after_a_third_session_has_split_its_page(group, is_watched):
    fresh(group, 'o', 'create table t (id int primary key, filling char(200) not null default "")')
    with (transactions_are_watched(group, 2) if is_watched else nullcontext(), group.connect(2, database='o') as holder,
          group.connect(2, database='o') as splitter):
        run(holder, 'begin', 'insert into t (id) values (0)')
        group.sql(1, 'insert into o.t (id) values (0)')
        await_lock_waits(group, 2, 1)
        run(splitter, 'begin', f'insert into t (id) {numbers(200)} n from s where n > 0', 'rollback')
        until(lambda: run(splitter, 'select id from t') == ((0,),), 'the write set is applied')
    group.require_equal('o')


def write_at_once(group, statements_of_node):
    """Four clients on each node, whose rows are few. They may get no other error than 1213."""
    def write(client):
        chance, node, errors = random.Random(client), client % 2 + 1, set()
        with group.connect(node, database='o') as connection:
            for i in range(25):
                values = {'a': chance.randint(1, 12), 'b': chance.randint(1, 12), 'own': 1000 * (i + 1) + client}
                statements = [each.format(**values) for each in statements_of_node[node]]
                errors.add(error_of(partial(run, connection, 'begin', *statements, 'commit'))[0])
        return errors
    with ThreadPoolExecutor(8) as clients:
        assert set().union(*clients.map(write, range(8))) <= {0, DEADLOCK}


@pytest.mark.parametrize('statements', [
    ('update p set v = v + 1 where id = {a}', 'update p set v = v + 1 where id = {b}'),
    ('delete from c where id = -{own}', 'insert into c values (-{own} - 500, null)')], ids=['rows', 'gaps'])
def test_writers_whose_locks_meet_keep_the_order_and_their_connections(group, statements):
    fresh(group, 'o', *FAMILY)
    with logged_in_order(group):
        write_at_once(group, {1: statements, 2: statements})


def test_new_children_do_not_overtake_updates_of_their_parents(group):
    """The updates of node 1 may overtake there."""
    fresh(group, 'o', *FAMILY, 'alter table c add foreign key (p) references p (id)')
    group.sql(2, 'flush local binary logs')
    write_at_once(group, {1: ['update p set v = v + 1 where id = {a}'], 2: ['insert into c values ({own}, {a})']})
    group.require_equal('o')
    seqnos = seqnos_with_rows(group, 2)
    assert seqnos == sorted(seqnos) != []


def test_client_that_blocks_an_applier_and_waits_itself_gets_a_deadlock_error(group):
    fresh(group, 'o', *ROWS)
    with group.connect(2, database='o') as between, group.connect(2, database='o') as last, ThreadPoolExecutor(1) as background:
        run(between, 'begin', 'update t set v = 7 where id = 1')
        run(last, 'begin', 'update t set v = 8 where id = 2')
        waiting = background.submit(error_of, lambda: run(between, 'update t set v = 7 where id = 2'))
        await_lock_waits(group, 2, 1)
        with logged_in_order(group):
            group.sql(1, 'update o.t set v = 9 where id = 1')
            run(last, 'commit')
        assert waiting.result()[0] == DEADLOCK
        assert run(between, 'commit', 'select v from t') == ((9,), (8,))


def test_commits_share_one_write_to_the_disk(group):
    """The delay holds a group of commits, each of which owns its GTID by then."""
    fresh(group, 'o', *ROWS)
    group.sql(1, 'set global binlog_group_commit_sync_delay = 1000000')
    try:
        with ExitStack() as stack, ThreadPoolExecutor(4) as clients:
            # A later login or fresh read may wait for the first of these commits.
            watcher, *sessions = (stack.enter_context(group.connect(1, init_command='set wsrep_sync_wait = 0')) for _ in range(5))
            commits = [clients.submit(run, session, f'insert into o.t values ({i}, 0)') for i, session in enumerate(sessions, 3)]
            until(lambda: run(watcher, 'select @@global.gtid_owned')[0][0].count('#') > 1, 'several commits wait in the binary log')
            assert [commit.exception() for commit in commits] == [None] * 4
    finally:
        group.sql(1, 'set global binlog_group_commit_sync_delay = 0')


def test_global_read_locks_and_accounts_stop_no_writer_for_good(group):
    with Writers(group, 'o') as writers:
        for i in range(6):
            writers.await_commits(group.nodes, 5)
            group.sql(i % 2 + 1, 'flush tables with read lock', 'unlock tables', f'create user passing{i}', f'drop user passing{i}')
        writers.await_commits(group.nodes, 5)
    assert set(writers.errors) <= {DEADLOCK}
    writers.judge()


def test_table_maintenance_does_not_lose_against_writers(group):
    with Writers(group, 'o') as writers:
        for statement in ('analyze table {}', 'optimize table {}', 'optimize local table {}', 'repair table {}', 'check table {}',
                          'checksum table {}', 'analyze table {} update histogram on n', 'analyze table {} drop histogram on n'):
            writers.await_commits(group.nodes, 5)
            with ThreadPoolExecutor(2) as both:
                answers = list(both.map(lambda node, text=statement: group.sql(node, text.format('o.shared')), group.nodes))
            # Only one of the two statements finds a histogram to drop.
            failures = [row for rows in answers for row in rows if str(row[-2]).lower() == 'error' and 'No histogram' not in row[-1]]
            assert failures == []
    assert set(writers.errors) <= {DEADLOCK}
    writers.judge()


def test_applier_waits_for_maintenance_and_not_for_the_reader_that_holds_that_up(group):
    fresh(group, 'o', *ROWS)
    reader = group.connect(2, database='o')
    run(reader, 'begin', 'select * from t')
    with ThreadPoolExecutor(1) as background:
        optimized = background.submit(group.sql, 2, 'optimize local table o.t')
        until(lambda: group.sql(2, "select 1 from performance_schema.metadata_locks where lock_status = 'PENDING'"), 'OPTIMIZE waits')
        group.sql(1, 'update o.t set v = 1')
        assert optimized.result(60)[-1][2:] == ('status', 'OK')
    group.require_equal('o')


def test_histogram_under_a_table_lock_does_not_hold_an_applier_up_for_good(group):
    fresh(group, 'o', *ROWS)
    group.drained(2)
    holder = group.connect(2, database='o')
    run(holder, 'lock tables t write')
    group.sql(1, 'update o.t set v = 1')
    with ThreadPoolExecutor(1) as background:
        analyzed = background.submit(error_of, lambda: run(holder, 'analyze table t update histogram on v'))
        try:
            assert analyzed.result(60)[0] != 0
        finally:
            error_of(lambda: group.sql(2, f'kill {holder.thread_id()}'))
    group.require_equal('o')
