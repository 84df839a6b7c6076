# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A server with `wsrep_reject_queries` turns its clients away, and goes on applying.

MariaDB's galera.galera_var_reject_queries tests this, too, but fails now and then with any provider. The server confirms a login before it
marks the session as a client's, and ALL_KILL spares a session without that mark. Here the session runs a statement first.
"""
import pymysql
import pytest

pytestmark = pytest.mark.servers(NODES='2')

NOT_READY = 1047
CONNECTION_ENDED = (1927, 2006, 2013)


def error_of_read(connection):
    with pytest.raises(pymysql.MySQLError) as refusal:
        connection.cursor().execute('select * from shop.orders')
    return refusal.value.args[0]


@pytest.mark.full
def test_rejecting_node_ends_its_sessions_and_applies(cluster):
    cluster.sql(2, 'create database shop', 'create table shop.orders (id int primary key)')
    with cluster.connect(1) as operator, cluster.connect(1) as earlier:
        earlier.cursor().execute('select 1')
        operator.cursor().execute('set global wsrep_reject_queries = ALL')
        assert error_of_read(earlier) == NOT_READY

        operator.cursor().execute('set global wsrep_reject_queries = ALL_KILL')
        assert error_of_read(earlier) in CONNECTION_ENDED
    with cluster.connect(1) as later:
        assert error_of_read(later) == NOT_READY
    cluster.sql(2, 'insert into shop.orders values (1)')

    cluster.sql(1, 'set global wsrep_reject_queries = NONE')
    assert cluster.sql(1, 'set wsrep_sync_wait = 15', 'select * from shop.orders') == ((1,),)
    assert cluster.healthy(2)
