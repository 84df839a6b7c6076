# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Streaming transactions that are open while three nodes lose each other end alike on all nodes.

MariaDB's galera_sr_threeway_split_no_primary expects all of them to be rolled back. That holds only if no two nodes form a primary view
between two statements of that test. Here two nodes do.
"""
from contextlib import ExitStack

import pymysql
import pytest

from rig import until

DEADLOCK = 1213


def isolate(cluster, node, mode):
    cluster.sql(node, f"set global wsrep_provider_options = 'gmcast.isolate={mode}'")


def await_view(cluster, nodes, status):
    def is_in_view(node):
        return (cluster.status(node, 'wsrep_cluster_size'), cluster.status(node, 'wsrep_cluster_status')) == (str(len(nodes)), status)
    until(lambda: all(map(is_in_view, nodes)), f'the nodes {nodes} are {status}')


@pytest.mark.full
def test_each_transaction_is_whole_or_gone_as_its_client_was_told(cluster):
    cluster.sql(1, 'create database shop', 'create table shop.orders (id int primary key)')
    with ExitStack() as stack:
        sessions = {node: stack.enter_context(cluster.connect(node)).cursor() for node in cluster.nodes}
        for node, session in sessions.items():
            cluster.drained(node)
            for statement in ('set wsrep_trx_fragment_size = 1', 'begin', f'insert into shop.orders values ({node}1), ({node}2)'):
                session.execute(statement)

        isolate(cluster, 2, 1)
        await_view(cluster, [1, 3], 'Primary')
        isolate(cluster, 3, 1)
        for node in cluster.nodes:
            await_view(cluster, [node], 'non-Primary')
        for node in (2, 3):
            isolate(cluster, node, 0)
        cluster.await_healthy()

        committed = []
        for node, session in sessions.items():
            try:
                session.execute('commit')
                committed += [(10 * node + 1,), (10 * node + 2,)]
            except pymysql.OperationalError as error:
                assert error.args[0] == DEADLOCK
    assert (21,) not in committed
    for node in cluster.nodes:
        cluster.drained(node)
        assert list(cluster.sql(node, 'select id from shop.orders order by id for update nowait')) == committed
        assert cluster.sql(node, 'select count(*) from mysql.wsrep_streaming_log') == ((0,),)
