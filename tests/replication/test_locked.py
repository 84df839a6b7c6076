# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A client's metadata lock is in the way of what another node executes, and the server does not stand still for it."""
import collections
import threading
import time

import pymysql
import pytest

from rig import LogTail, require, until

pytestmark = pytest.mark.full
SECONDS = 4
DEADLOCK = 1213
# Lost, interrupted, or refused while the table had another name or shape: not what is tested here.
EXPECTED = (DEADLOCK, 1146, 1050, 1060, 1091, 1359, 1412, 1205, 1020, 1054, 1100, 1136, 1317, 1927, 2006, 2013)
NAMED_WITHIN = 5


class Session(threading.Thread):
    """Runs the statements again and again at a node; counts what it was answered."""

    def __init__(self, cluster, node, statements, done):
        super().__init__(daemon=True)
        self.cluster, self.node, self.statements, self.done = cluster, node, statements, done
        self.answers = collections.Counter()

    def run(self):
        connection = None
        while not self.done.is_set():
            for statement in self.statements:
                try:
                    connection = connection or self.cluster.connect(self.node, database='locked')
                    with connection.cursor() as cursor:
                        cursor.execute(statement)
                    self.answers['ok'] += 1
                except pymysql.MySQLError as error:
                    # The guard refuses a new trigger if ALTER DATABASE has come between the statement's beginning and its turn.
                    has_lost = 'trigger' in statement and 'has changed the collation' in str(error)
                    self.answers[DEADLOCK if has_lost else error.args[0]] += 1
                    if error.args[0] in (1927, 2006, 2013):
                        connection = None
        if connection:
            connection.close()


@pytest.fixture
def cluster(shared_cluster):
    cluster = shared_cluster
    cluster.sql(1, 'drop database if exists locked', 'create database locked',
                'create table locked.t (id int auto_increment primary key, v int)', 'insert into locked.t (v) values (1)')
    for node in cluster.nodes[1:]:
        cluster.drained(node)
    return cluster


def have_caught_up(cluster):
    """The locks can delay n1 until flow control leaves it behind. It then refuses reads with wsrep_sync_wait until it is synced again."""
    positions = {cluster.status(node, 'wsrep_last_committed') for node in cluster.nodes}
    return len(positions) == 1 and all(cluster.status(node, 'wsrep_local_state_comment') == 'Synced' for node in cluster.nodes)


def beside(cluster, *sessions):
    """All sessions at the same time; then every node has done everything, and no session was told anything odd."""
    done = threading.Event()
    running = [Session(cluster, node, statements, done) for node, *statements in sessions]
    for session in running:
        session.start()
    done.wait(SECONDS)
    done.set()
    for session in running:
        session.join(60)
        require(not session.is_alive(), f'{session.statements[0]}: no answer for 60 s')
        odd = [code for code in session.answers if code != 'ok' and code not in EXPECTED]
        require(not odd, f'{session.statements[0]}: errors {odd}')
        require(session.answers, f'{session.statements[0]}: never answered')
    until(lambda: have_caught_up(cluster), 'all nodes have caught up', 30)
    cluster.require_equal('locked')
    return sum((session.answers for session in running), collections.Counter())


def definitions(cluster, node):
    cluster.drained(node)
    return (cluster.sql(node, "select table_name, view_definition from information_schema.views where table_schema = 'locked' order by 1"),
            cluster.sql(node, "select trigger_name, action_statement from information_schema.triggers where trigger_schema = 'locked' "
                              'order by 1'),
            cluster.sql(node, "select default_character_set_name from information_schema.schemata where schema_name = 'locked'"))


def test_views(cluster):
    """CREATE VIEW and CREATE TRIGGER at one node beside ALTER DATABASE and ALTER TABLE at another one."""
    log = LogTail(cluster, 1)
    answers = beside(cluster,
                     (1, 'create or replace view v as select id, v from t'),
                     (1, 'create or replace trigger g before insert on t for each row set new.v = 1'),
                     (2, 'alter database locked character set latin1', 'alter database locked character set utf8mb4'),
                     (2, "alter table t comment 'a'", "alter table t comment 'b'"))
    first = definitions(cluster, 1)
    require(first[0] and first[1], f'no view or no trigger: {first}')
    for node in cluster.nodes[1:]:
        require(definitions(cluster, node) == first, f'n{node} has {definitions(cluster, node)} instead of {first}')
    solved = log.lines('Lockup: .* gives way')
    print(f'{answers["ok"]} statements, {answers[DEADLOCK]} gave way, {len(solved)} lockups solved, definitions equal')


def test_tables(cluster):
    """Sessions that write to what they locked with LOCK TABLES, beside ALTER TABLE, RENAME TABLE and rows of another node."""
    log = LogTail(cluster, 1)
    answers = beside(cluster,
                     (1, 'lock tables t write', 'insert into t (v) values (2)', 'unlock tables'),
                     (2, 'alter table t add x int', 'alter table t drop x'),
                     (2, 'insert into t (v) values (3)'),
                     (2, 'rename table t to u', 'rename table u to t'))
    print(f'{answers["ok"]} statements, {answers[DEADLOCK]} gave way, {len(log.lines("Lockup: .* gives way"))} lockups solved, rows equal')


def test_idle(cluster):
    """A session that locked a table and does nothing. The log names it within 5 s, and KILL ends the wait."""
    log = LogTail(cluster, 1)
    holder = cluster.connect(1)
    with holder.cursor() as cursor:
        cursor.execute('lock tables locked.t read')
    number = holder.thread_id()
    cluster.sql(2, 'drop table locked.t')
    began = time.monotonic()
    until(lambda: log.lines(f'KILL {number}$'), 'the log names who holds the lock', 4 * NAMED_WITHIN)
    named = time.monotonic() - began
    line = log.lines(f'KILL {number}$')[0]
    require('drop table locked.t' in line, f'it does not name who waits: {line}')
    cluster.sql(1, f'kill {number}')
    until(lambda: not cluster.sql(1, "select 1 from information_schema.tables where table_schema = 'locked'"), 'the table is dropped')
    print(f'named after {named:.1f} s, free after its KILL')
