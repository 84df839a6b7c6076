# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Fresh reads and locks between the nodes."""
import pytest
from pymysql.constants import ER

from replication.one_server import DEADLOCK, OneServer
from rig import until


@pytest.fixture
def nodes(shared_cluster):
    return shared_cluster


class TestMariaDb(OneServer):
    def test_lock_that_gets_ahead_of_a_waiting_applier_does_not_stop_the_node(self, scene):
        """
        The server aborts only those who have the lock when the applier begins to wait, and here it cannot abort the first holder. When
        InnoDB reorganizes the page, it puts the late holder before the applier.
        """
        scene.admin[1]('create table t (id int primary key, pad varchar(2000))', "insert into t values (1, ''), (2, ''), (3, '')")
        gap = 'select * from t where id > 5 for update'
        first = scene.session(2, 'select * from t', 'set wsrep_on = off', 'begin', gap)
        late = scene.session(2, 'set wsrep_sync_wait = 0')
        scene.admin[1]("insert into t values (9, '')")
        until(lambda: late("show global status like 'innodb_row_lock_current_waits'")[0][1] != '0', 'the applier waits')
        late('begin', gap)
        first.error('do 0')
        first(*(f"update t set pad = repeat('a', {length}) where id = {1 + length % 2}" for length in range(1000, 1100)))
        first.close()
        assert scene.admin[2]('select id from t where id = 9') == ((9,),)
        assert late.error('commit') == DEADLOCK

    def test_client_that_is_aborted_as_its_command_begins_does_not_stop_the_node(self, scene):
        """The server then forgets the kill, so the client would wait for the applier that waits for its lock."""
        point = 'carillon_command_begins'
        scene.admin[1]('create table t (id int primary key, n int)', 'insert into t values (1, 0)')
        holder = scene.session(2, 'begin', 'select * from t where id = 1 for update')
        watcher = scene.session(2, 'set wsrep_sync_wait = 0')
        scene.option(2, f'dbug=d,{point}')
        read = scene.pool.submit(holder.error, 'select * from t')
        until(lambda: scene.nodes.status(2, 'wsrep_debug_sync_waiters') == point, 'the command begins')
        scene.option(2, 'dbug=')
        scene.admin[1]('update t set n = 1')
        until(lambda: watcher("select 1 from information_schema.processlist where command = 'Killed'"), 'the holder is killed')
        scene.option(2, f'signal={point}')
        assert read.result(timeout=10) == DEADLOCK
        assert scene.admin[2].one('select n from t') == 1

    @pytest.mark.parametrize('waits', ['default', '1'])
    @pytest.mark.parametrize(('statement', 'errors'), [
        ('select * from t', {ER.QUERY_INTERRUPTED}),
        ('start transaction with consistent snapshot', {ER.QUERY_INTERRUPTED, ER.LOCK_WAIT_TIMEOUT})])
    def test_wait_for_a_fresh_read_is_killed_as_any_statement(self, scene, waits, statement, errors):
        """With another value of wsrep_sync_wait, and within a procedure, it is the server that asks for the wait."""
        scene.admin[1]('create table t (id int primary key)')
        reader = scene.session(2, 'select * from t', f'set wsrep_sync_wait = {waits}')
        watcher, number = scene.session(2, 'set wsrep_sync_wait = 0'), reader.connection.thread_id()
        with scene.appliers_held(2):
            scene.admin[1]('insert into t values (1)')
            read = scene.pool.submit(reader.error, statement)
            until(lambda: watcher(f'select 1 from information_schema.processlist where id = {number} and info is not null'), 'it waits')
            watcher(f'kill query {number}')
            assert read.result(timeout=10) in errors
