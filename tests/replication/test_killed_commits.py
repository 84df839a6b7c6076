# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""KILL reaches clients that have passed certification and wait for their turn. They commit, since the other nodes do."""
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack

import pymysql
import pytest

from rig import until

pytestmark = pytest.mark.servers(NODES='2')

CLIENTS = 8  # enough for carillon.wake_once
BEFORE_COMMITTING = 'commit_monitor_slave_enter_sync'
CONNECTION_LOST = 2013


def status(cluster, name):
    return cluster.sql(2, 'set wsrep_sync_wait = 0', f"show global status like '{name}'")[0][1]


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
    cluster.sql(1, 'drop database if exists shop', 'create database shop', 'create table shop.item (id int primary key)')
    cluster.drained(2)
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
