# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A client waits for the metadata lock of one applier, and another applier, which commits earlier, queues up behind that client."""
from concurrent.futures import ThreadPoolExecutor

import pymysql
import pytest

from rig import until

pytestmark = [pytest.mark.full, pytest.mark.servers(START_FROM='copies', THREADS='8', OPTS='carillon.apply.runs=no')]
DEADLOCK, INTERRUPTED = 1213, 1317


def error_on_second_node(cluster, statement):
    try:
        cluster.sql(2, 'set lock_wait_timeout = 20', statement)
    except pymysql.OperationalError as error:
        return error.args[0]
    return None


def last_seqno(cluster):
    return int(cluster.status(2, 'wsrep_last_committed'))


def sessions_in(cluster, state):
    return cluster.sql(2, f"select id from information_schema.processlist where state like '{state}'")


@pytest.mark.parametrize('statement', ['flush tables d.t', 'flush tables d.t for export', 'lock tables d.t write'])
def test_client_that_waits_for_a_streaming_transaction_gives_way(shared_cluster, statement):
    cluster = shared_cluster
    cluster.sql(1, 'create or replace database d', 'create table d.t (id int primary key)')
    with ThreadPoolExecutor() as pool, cluster.connect(1) as session, session.cursor() as streaming:
        for step in ('set wsrep_trx_fragment_size = 1', 'begin', 'insert into d.t values (1)'):
            streaming.execute(step)
        cluster.drained(2)
        error = pool.submit(error_on_second_node, cluster, statement)
        until(lambda: sessions_in(cluster, '%metadata lock'), 'the client waits')
        cluster.sql(1, 'insert into d.t values (2)')
        streaming.execute('commit')
        assert error.result() == DEADLOCK
    cluster.require_equal('d')


def test_client_that_waits_for_a_running_statement_gives_way(shared_cluster):
    cluster = shared_cluster
    cluster.sql(1, 'create or replace database d', 'create table d.t (id int primary key)', 'insert into d.t values (1)')
    cluster.drained(2)
    with ThreadPoolExecutor() as pool:
        pool.submit(error_on_second_node, cluster, 'select sleep(30) from d.t')
        until(lambda: sessions_in(cluster, 'User sleep'), 'the reader has its lock')
        error = pool.submit(error_on_second_node, cluster, 'flush tables d.t')
        until(lambda: sessions_in(cluster, '%metadata lock'), 'the client waits')
        cluster.sql(1, 'insert into d.t values (2)')
        assert error.result() == DEADLOCK
        cluster.require_equal('d')
        cluster.sql(2, f'kill query {sessions_in(cluster, "User sleep")[0][0]}')


def test_flush_beside_parallel_appliers_does_not_hang(shared_cluster):
    cluster = shared_cluster
    cluster.sysbench_prepare(1, 2000)
    with cluster.sysbench_start('oltp_update_index', 24, 120, cluster.nodes, 1, 2000) as load:
        try:
            for _ in range(10):
                enough = last_seqno(cluster) + 100
                until(lambda enough=enough: last_seqno(cluster) > enough, 'the second node commits')
                assert error_on_second_node(cluster, 'flush tables sb.sbtest1') in (None, DEADLOCK, INTERRUPTED)
        finally:
            cluster.sysbench_kill(load)
    cluster.await_healthy()
    cluster.require_equal('sb')
