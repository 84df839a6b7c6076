# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A client whose transaction fails in its replay gets no OK, since its node cannot know whether any node has committed it."""
from concurrent.futures import ThreadPoolExecutor

import pymysql
import pytest

from rig import until

pytestmark = pytest.mark.servers(NODES='2')

BEFORE_APPLYING, BEFORE_COMMITTING = 'apply_monitor_slave_enter_sync', 'commit_monitor_slave_enter_sync'
CONNECTION_LOST = 2013


def status(cluster, name):
    return cluster.sql(2, 'set wsrep_sync_wait = 0', f"show global status like '{name}'")[0][1]


def await_applier_at(cluster, point):
    until(lambda: status(cluster, 'wsrep_debug_sync_waiters') == point, f'an applier waits at {point}')


@pytest.mark.full
def test_client_loses_its_connection_when_its_replay_fails(cluster):
    cluster.sql(1, 'create database shop', 'create table shop.item (id int primary key, n int)',
                'create table shop.note (item int primary key references item (id))', 'insert into shop.item values (1, 0), (2, 0)')
    cluster.drained(2)
    # Both nodes lose the row that the replay needs, so no server has the transaction.
    cluster.option(2, 'dbug', f'd,{BEFORE_APPLYING}')
    cluster.sql(1, 'update shop.item set n = 1 where id = 1', 'set wsrep_on = off', 'delete from shop.item where id = 2')
    await_applier_at(cluster, BEFORE_APPLYING)
    cluster.option(2, 'dbug', f'd,{BEFORE_COMMITTING}')
    sent = status(cluster, 'wsrep_replicated')
    with ThreadPoolExecutor(1) as client:
        answer = client.submit(cluster.sql, 2, 'set wsrep_sync_wait = 0', 'begin', 'insert into shop.note values (1)',
                               'update shop.item set n = 2 where id = 2', 'commit')
        until(lambda: status(cluster, 'wsrep_replicated') != sent, 'the write set is ordered')
        cluster.option(2, 'signal', BEFORE_APPLYING)
        await_applier_at(cluster, BEFORE_COMMITTING)
        cluster.option(2, 'dbug', '')
        cluster.sql(2, 'set wsrep_sync_wait = 0', 'set wsrep_on = off', 'delete from shop.item where id = 2')
        cluster.option(2, 'signal', BEFORE_COMMITTING)
        with pytest.raises(pymysql.MySQLError) as raised:
            answer.result()
    assert raised.value.args[0] == CONNECTION_LOST
    for node in cluster.nodes:
        until(lambda node=node: cluster.status(node, 'wsrep_local_state_comment') == 'Inconsistent', f'n{node} has stopped')
        assert cluster.sql(node, 'set wsrep_on = off', 'select * from shop.item') == ((1, 1),)
