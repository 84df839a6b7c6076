# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A client reads a row at one node, another one changes it at a second node, then the first one writes what it has read,
plus one. The second change comes to the first node as slowly as the test wants, and the client reads and writes at every moment in between.

With innodb_snapshot_isolation=ON, as ./quickstart writes it, no update may be lost: the client fails instead. With OFF some are.
"""
import itertools
import threading

import pymysql
import pytest

from rig import require, until

# Before the first node applies the change, and after that before it commits it.
PLACES = ('apply_monitor_slave_enter_sync', 'commit_monitor_slave_enter_sync')
# Changed since it was read, lock wait, deadlock.
REFUSED = (1020, 1205, 1213)
EARLY, HELD, DONE = 'before the change', 'while it is held', 'after it'
MOMENTS = ((EARLY, HELD), (EARLY, DONE), (HELD, HELD), (HELD, DONE))


class Writer(threading.Thread):
    """Adds one to what was read, and commits; `told` is the error of a client that was refused."""

    def __init__(self, connection, seen):
        super().__init__()
        self.connection, self.seen, self.committed, self.told = connection, seen, False, None

    def run(self):
        try:
            with self.connection.cursor() as cursor:
                cursor.execute('update lost.t set v = %s where id = 1', (self.seen + 1,))
                cursor.execute('commit')
            self.committed = True
        except pymysql.MySQLError as error:
            self.told = error


def read(connection):
    with connection.cursor() as cursor:
        cursor.execute('begin')
        cursor.execute('select v from lost.t where id = 1')
        return cursor.fetchone()[0]


def is_waiting(cluster, client):
    return cluster.sql(1, f'''select count(*) from information_schema.processlist p left join information_schema.innodb_trx t
        on t.trx_mysql_thread_id = p.id where p.id = {client} and (p.info = 'commit' or t.trx_state = 'LOCK WAIT')''')[0][0] > 0


def is_lost(cluster, isolation, place, read_at, write_at):
    """Tells whether two changes were answered with OK, and one is there."""
    cluster.drained(2)
    cluster.sql(2, 'update lost.t set v = 0 where id = 1')
    cluster.drained(1)
    connection = cluster.connect(1)
    with connection.cursor() as cursor:
        cursor.execute(f'set session innodb_snapshot_isolation = {isolation}, wsrep_sync_wait = 0')
    seen = read(connection) if read_at == EARLY else None
    cluster.option(1, 'dbug', f'd,{place}')
    try:
        cluster.sql(2, 'update lost.t set v = v + 1 where id = 1')
        until(lambda: cluster.status(1, 'wsrep_debug_sync_waiters') == place, f'a wait at {place}')
        if seen is None:
            seen = read(connection)
        writer = Writer(connection, seen)
        if write_at == HELD:
            writer.start()
            # It is through, or waits for the lock of the change that is held, or for its own place behind it.
            # Asked more often than every 0.1 s, InnoDB says of its transactions what it said before.
            until(lambda: not writer.is_alive() or is_waiting(cluster, connection.thread_id()), 'the write', pause=0.15)
    finally:
        cluster.option(1, 'dbug', '')
        cluster.option(1, 'signal', place)
    if write_at == DONE:
        cluster.drained(1)
        writer.start()
    writer.join()
    connection.close()
    require(writer.committed or writer.told and writer.told.args[0] in REFUSED, f'the client was told {writer.told}')
    value = cluster.sql(1, 'set session wsrep_sync_wait = 15', 'select v from lost.t where id = 1')[0][0]
    require(value in (1, 1 + writer.committed), f'the row has {value}')
    return value < 1 + writer.committed


@pytest.mark.full
def test_snapshot_isolation_loses_no_update(cluster):
    cluster.sql(1, 'create or replace database lost', 'create table lost.t (id int primary key, v int)', 'insert into lost.t values (1, 0)')
    lost = {'ON': [], 'OFF': []}
    for isolation, place, moments in itertools.product(lost, PLACES, MOMENTS):
        if is_lost(cluster, isolation, place, *moments):
            lost[isolation].append(f'read {moments[0]}, written {moments[1]}, held at {place}')
    require(not lost['ON'], f'innodb_snapshot_isolation=ON loses an update: {lost["ON"]}')
    require(lost['OFF'], 'nothing is lost with OFF: these interleavings test nothing')
