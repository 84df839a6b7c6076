# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Endpoints connect by the server's socket, and yet their clients get the accounts of their own addresses. The server resolves no names."""
import fcntl
import socket
import termios

import pymysql
import pytest

from rig import until
from rig.endpoints import Endpoint

pytestmark = [pytest.mark.mariadb, pytest.mark.full, pytest.mark.servers(NODES='1', SSL='1')]
ELSEWHERE = '127.0.0.7'


def ask(endpoint, user, address, query='select current_user()'):
    with endpoint.connect(user=user, password='secret', bind_address=address) as connection, connection.cursor() as cursor:
        cursor.execute(query)
        return cursor.fetchall()


def test_accounts_and_grants_for_localhost_are_closed_to_other_addresses(cluster):
    accounts = 'admin@localhost', 'app@localhost', "app@'%'"
    cluster.sql(1, 'create database private', *(f"create user {account} identified by 'secret'" for account in accounts),
                'grant all on private.* to app@localhost')
    with Endpoint(cluster, 1) as endpoint:
        assert ask(endpoint, 'admin', '127.0.0.1') == (('admin@localhost',),)
        with pytest.raises(pymysql.OperationalError, match=f"Access denied for user 'admin'@'{ELSEWHERE}'"):
            ask(endpoint, 'admin', ELSEWHERE)
        assert ask(endpoint, 'app', ELSEWHERE) == (('app@%',),)
        assert ask(endpoint, 'app', ELSEWHERE, "show databases like 'private'") == ()
    assert cluster.sql(1, "select user() like '%@localhost'") == ((1,),)


def test_header_in_pieces_opens_no_account_for_localhost_by_its_second_plugin(cluster):
    cluster.sql(1, "create user admin@localhost identified via mysql_native_password using password('other')"
                   " or mysql_native_password using password('secret')")
    with Endpoint(cluster, 1) as endpoint, socket.socket(socket.AF_UNIX) as link:
        assert ask(endpoint, 'admin', '127.0.0.1') == (('admin@localhost',),)
        link.connect(cluster.socket(1))
        link.sendall(b'PRO')
        until(lambda: not any(fcntl.ioctl(link, termios.TIOCOUTQ, bytes(4))), 'the server has read the first piece')
        link.sendall(f'XY TCP4 {ELSEWHERE} 127.0.0.1 1 1\r\n'.encode())
        with pytest.raises(pymysql.OperationalError):
            pymysql.connect(user='admin', password='secret', defer_connect=True).connect(link)
