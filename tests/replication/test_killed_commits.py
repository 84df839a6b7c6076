# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""KILL reaches clients that have passed certification and wait for their turn. They commit, since the other nodes do."""
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from functools import partial

import pymysql
import pytest
from pymysql.constants import CLIENT, ER

from rig import until

pytestmark = pytest.mark.servers(NODES='2')

CLIENTS = 8  # enough for carillon.wake_once
BEFORE_COMMITTING = 'commit_monitor_slave_enter_sync'
BEFORE_OWN_COMMIT = 'commit_monitor_master_enter_sync'
CONNECTION_KILLED = 1927
CONNECTION_LOST = 2013
TWO_INSERTS = 'insert into shop.item values (1); insert into shop.item values (2)'


def status(cluster, name):
    return cluster.sql(2, 'set wsrep_sync_wait = 0', f"show global status like '{name}'")[0][1]


def create_shop(cluster):
    cluster.sql(1, 'drop database if exists shop', 'create database shop', 'create table shop.item (id int primary key)')
    cluster.drained(2)


def hold_commit_order(cluster):
    cluster.option(2, 'dbug', f'd,{BEFORE_COMMITTING}')
    cluster.sql(1, 'insert into shop.item values (-1)')
    until(lambda: status(cluster, 'wsrep_debug_sync_waiters') == BEFORE_COMMITTING, 'an applier waits before its commit')
    cluster.option(2, 'dbug', '')  # while a point is set, no client sleeps through its verdict


def error_of_commit(connection):
    try:
        connection.commit()
    except pymysql.MySQLError as error:
        return error.args[0]
    return None


@pytest.mark.parametrize('wake_once', ['yes', 'no'])
@pytest.mark.parametrize(('statement', 'answers'), [('kill query', {None}), ('kill connection', {None, CONNECTION_LOST})])
def test_killed_client_is_not_told_that_its_commit_failed(shared_cluster, wake_once, statement, answers):
    cluster = shared_cluster
    create_shop(cluster)
    cluster.option(2, 'carillon.wake_once', wake_once)
    with ExitStack() as opened, ThreadPoolExecutor(CLIENTS) as clients:
        connections = [opened.enter_context(cluster.connect(2)) for _ in range(CLIENTS)]
        for row, connection in enumerate(connections):
            connection.begin()
            connection.query(f'insert into shop.item values ({row})')
        hold_commit_order(cluster)
        last = int(cluster.status(1, 'wsrep_last_committed')) + CLIENTS
        errors = clients.map(error_of_commit, connections)
        try:
            until(lambda: int(cluster.status(1, 'wsrep_last_committed')) == last, 'the first node has committed all of them')
            cluster.sql(2, 'set wsrep_sync_wait = 0', *(f'{statement} {connection.thread_id()}' for connection in connections[::2]))
        finally:
            cluster.option(2, 'signal', BEFORE_COMMITTING)
        assert set(errors) <= answers
    for node in cluster.nodes:
        assert cluster.sql(node, 'set wsrep_sync_wait = 15', 'select count(*) from shop.item') == ((CLIENTS + 1,),)


def error_of_request(connection, request):
    try:
        with connection.cursor() as cursor:
            cursor.execute(request)
            while cursor.nextset():
                pass
    except pymysql.MySQLError as error:
        return error.args[0]
    return None


@pytest.mark.parametrize(('sent', 'statement', 'answers', 'last_row'), [
    ('call shop.fill()', 'kill query', {ER.QUERY_INTERRUPTED}, 1),
    ('call shop.fill()', 'kill connection', {CONNECTION_KILLED, CONNECTION_LOST}, 1),
    (f'begin not atomic {TWO_INSERTS}; end', 'kill query', {ER.QUERY_INTERRUPTED}, 1),
    (TWO_INSERTS, 'kill connection', {CONNECTION_KILLED, CONNECTION_LOST}, 1),
    (TWO_INSERTS, 'kill query', {None}, 2),
    ("execute immediate 'insert into shop.item values (1)'; insert into shop.item values (2)", 'kill query', {None}, 2),
    ('begin not atomic insert into shop.item values (1); end; insert into shop.item values (2)', 'kill query', {ER.QUERY_INTERRUPTED}, 1),
    (f'do 0; {TWO_INSERTS}', 'kill query', {None}, 2)])
def test_kill_takes_effect_after_the_commit(shared_cluster, sent, statement, answers, last_row):
    cluster = shared_cluster
    create_shop(cluster)
    cluster.sql(2, f'create procedure shop.fill() begin {TWO_INSERTS}; end')
    with cluster.connect(2, client_flag=CLIENT.MULTI_STATEMENTS, read_timeout=30) as connection, ThreadPoolExecutor(1) as client:
        cluster.option(2, 'dbug', f'd,{BEFORE_OWN_COMMIT}')
        error = client.submit(error_of_request, connection, sent)
        try:
            until(lambda: status(cluster, 'wsrep_debug_sync_waiters') == BEFORE_OWN_COMMIT, 'the client waits within its commit')
            cluster.sql(2, 'set wsrep_sync_wait = 0', f'{statement} {connection.thread_id()}')
        finally:
            cluster.option(2, 'dbug', '')
            cluster.option(2, 'signal', BEFORE_OWN_COMMIT)
        assert error.result() in answers
    for node in cluster.nodes:
        assert cluster.sql(node, 'set wsrep_sync_wait = 15', 'select max(id) from shop.item') == ((last_row,),)


@pytest.mark.full
@pytest.mark.servers(EXTRA='--loose-carillon-guard=OFF')
def test_node_without_the_guard_sends_all_announced_results(cluster):
    test_kill_takes_effect_after_the_commit(cluster, TWO_INSERTS, 'kill query', {None}, 2)


@pytest.mark.full
@pytest.mark.parametrize('statement', ['kill query', 'kill connection'])
@pytest.mark.parametrize('body', ['insert into item values (n)', 'start transaction; insert into item values (n); commit',
                                  "execute immediate 'insert into item values (?)' using n"])
def test_kill_stops_an_endless_procedure_at_any_moment(shared_cluster, statement, body):
    def has_stopped(thread, answer):
        if statement == 'kill query':  # the server drops one that arrives just as a statement of the procedure has succeeded
            cluster.sql(2, f'kill query {thread}')
            return answer.done()
        return not cluster.sql(2, f'select 1 from information_schema.processlist where id = {thread}')
    cluster = shared_cluster
    create_shop(cluster)
    cluster.sql(2, f'create procedure shop.fill(n int) loop {body}; set n = n + 1; end loop')
    for first in range(0, 20_000_000, 1_000_000):
        with cluster.connect(2, read_timeout=30) as connection, ThreadPoolExecutor(1) as client:
            error = client.submit(error_of_request, connection, f'call shop.fill({first})')
            until(partial(cluster.sql, 2, f'select 1 from shop.item where id = {first}'), 'the procedure writes')
            cluster.sql(2, f'{statement} {connection.thread_id()}')
            until(partial(has_stopped, connection.thread_id(), error), 'the procedure has stopped', 20)
            assert error.result() in {ER.QUERY_INTERRUPTED, ER.LOCK_DEADLOCK, CONNECTION_KILLED, CONNECTION_LOST}
    cluster.require_equal('shop')
