# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A pool resets a session, which then differs from a new one: init_connect is undone, and MySQL forgets the client's character set."""
import itertools
import struct
from contextlib import ExitStack, closing

import pymysql
import pytest

from rig.endpoints import HOST, drain, writer
from rig.server_kind import IS_MYSQL
from rig.socket_client import COM_CHANGE_USER

COM_RESET_CONNECTION = 0x1F
LATIN1_GERMAN = 5
SETTINGS = ("select @@character_set_client, @@character_set_results, @@collation_connection, @@autocommit, @@wait_timeout, @@sql_mode, "
            "@@time_zone, 'text'")
INIT_CONNECTS = ['', "set names latin2, autocommit = 0, wait_timeout = 999, time_zone = '+03:00'"]

pytestmark = pytest.mark.long


def reset(connection):
    connection._execute_command(COM_RESET_CONNECTION, b'')
    connection._read_packet()


def change_user(connection):
    plugin = b'caching_sha2_password' if IS_MYSQL else b'mysql_native_password'
    connection._execute_command(COM_CHANGE_USER, b'pool\0\0\0' + struct.pack('<H', LATIN1_GERMAN) + plugin + b'\0\0')
    if connection._read_packet().is_auth_switch_request():
        connection.write_packet(b'')
        connection._read_packet()


def reset_and_set(connection):
    reset(connection)
    connection.query('set character_set_results = cp1250')


def settings(connection):
    """With the session's warnings, and the collation that a result set names."""
    with connection.cursor() as cursor:
        cursor.execute('show warnings')
        warnings = cursor.fetchall()
        cursor.execute(SETTINGS)
        return warnings, cursor.fetchall(), cursor._result.fields[-1].charsetnr


@pytest.mark.parametrize('init_connect', INIT_CONNECTS, ids=['plain', 'init_connect'])
def test_session_is_as_on_one_server_after_a_reset_and_after_its_move(shared_endpoints, init_connect):
    cluster, former = shared_endpoints[0].cluster, writer(shared_endpoints)
    cluster.sql(1, 'create user if not exists pool')
    for node in cluster.nodes:
        cluster.drained(node)
        cluster.sql(node, f'set global init_connect = "{init_connect}"')
    with ExitStack() as stack:
        def sessions(**address):
            opened = {}
            for charset, action in itertools.product(('utf8mb4', 'latin1', 'gbk'), (reset, change_user, reset_and_set)):
                connection = stack.enter_context(closing(pymysql.connect(user='pool', charset=charset, autocommit=None, **address)))
                action(connection)
                opened[charset, action.__name__] = connection
            return opened

        def settings_of(connections):
            return {name: settings(connection) for name, connection in connections.items()}

        expected = settings_of(sessions(unix_socket=cluster.socket(1)))
        moving = sessions(host=HOST, port=shared_endpoints[0].port)
        assert settings_of(moving) == expected
        drain(cluster, int(former[1:]))
        stack.callback(drain, cluster, int(former[1:]), '--off')
        present = writer(shared_endpoints, former)
        for connection in moving.values():
            with connection.cursor() as cursor:
                cursor.execute('select @@wsrep_node_name')
                assert cursor.fetchall() == ((present,),)
        assert settings_of(moving) == expected
