# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Endpoints that have no server beside them, and find the cluster by seeds."""
import os
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

import pymysql
import pytest

from rig import Failure, ledger, until
from rig.endpoints import Endpoint, drain, writer
from rig.host import SERVER_USER, give_to_server
from rig.ledger import Ledger

pytestmark = pytest.mark.full
INTERRUPTED, DENIED = 1317, 1045


def without_server(members, number, **options):
    endpoint = Endpoint(members[0].cluster, 1)
    endpoint.directory = f'{os.path.dirname(endpoint.directory)}/alone{number}'
    os.makedirs(endpoint.directory, exist_ok=True)
    give_to_server(endpoint.directory)
    endpoint.port += 30 + number
    endpoint.configuration, endpoint.log = f'{endpoint.directory}/endpoint.conf', f'{endpoint.directory}/endpoint.log'
    endpoint.options = {**{name: value for name, value in endpoint.options.items() if name.startswith('peer_')},
                        'listen': f'127.0.0.1:{endpoint.port}', 'listen_reads': 'off', 'state': endpoint.directory, 'hold': '60s',
                        'seeds': ', '.join(member.options['peers'].replace('127.0.0.1', 'localhost') for member in members),
                        'server_user': SERVER_USER, **options}
    return endpoint


def value(connection, statement):
    with connection.cursor() as cursor:
        cursor.execute(statement)
        return (cursor.fetchone() or [None])[0]


@pytest.fixture(scope='module')
def alone(shared_endpoints):
    shared_endpoints[0].cluster.sql(1, 'create database shop', 'use shop', ledger.TABLE)
    with without_server(shared_endpoints, 0) as endpoint:
        yield endpoint


def test_kill_through_another_endpoint_finds_a_session_that_has_moved(shared_endpoints, alone):
    cluster = alone.cluster
    with closing(alone.connect()) as victim, ThreadPoolExecutor() as pool:
        first = value(victim, 'select @@wsrep_node_name')
        drain(cluster, int(first[1]))
        drain(cluster, int(first[1]), '--off')
        second = int(value(victim, 'select @@wsrep_node_name')[1])
        assert f'n{second}' != first
        statement = pool.submit(value, victim, 'select benchmark(100000000000, sha2(1, 256))')
        until(lambda: cluster.sql(second, "select 1 from information_schema.processlist where info like 'select bench%'"), 'it runs')
        with closing(shared_endpoints[0].connect()) as killer:
            value(killer, f'kill query {victim.thread_id()}')
        error = statement.exception(30)
        assert error is None or error.args[0] == INTERRUPTED


def test_client_cannot_log_in_as_the_system_user_of_the_nodes(alone):
    with pytest.raises(pymysql.OperationalError) as refused:
        alone.connect(user=SERVER_USER)
    assert refused.value.args[0] == DENIED


@pytest.mark.long
def test_endpoint_that_guards_another_system_user_is_refused(shared_endpoints):
    endpoint = without_server(shared_endpoints, 1, server_user='nobody')

    def has_said_why():
        if 'set server_user = mysql' in endpoint.said():
            raise Failure('refused')
        return False
    endpoint.takes_clients = has_said_why
    with pytest.raises(Failure, match='^refused$'):
        endpoint.__enter__()


@pytest.mark.long
def test_restart_of_every_node_and_a_kill_close_no_connection(shared_endpoints, alone):
    cluster = alone.cluster
    with Ledger(lambda: alone.connect(database='shop', autocommit=False)) as client:
        # This one stops before the kill: a write outside of a transaction gets error 1927 if it is committed and its answer is lost.
        with Ledger(lambda: alone.connect(database='shop')) as autocommit_client:
            for member in shared_endpoints:
                client.await_commits()
                autocommit_client.await_commits()
                drain(cluster, member.node)
                cluster.stop(member.node)
                member.stop()
                cluster.start(member.node)
                member.__enter__()
        killed = shared_endpoints[int(writer(shared_endpoints)[1]) - 1]
        killed.process.kill()
        cluster.kill(killed.node)
        client.await_commits()
    assert not client.errors + autocommit_client.errors
    with closing(alone.connect(database='shop')) as connection:
        assert not ledger.missing(connection, client.acknowledged + autocommit_client.acknowledged)
