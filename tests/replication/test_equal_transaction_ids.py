# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""DDL aborts a local transaction and another node's streaming transaction, also if both have the same id.

Each server numbers its transactions by its own count of queries, and names the victim of an abort to its provider by that number alone.
"""
import pymysql
import pytest

pytestmark = pytest.mark.servers(NODES='2')

DEADLOCK = 1213
HEAD_START = 500
OWN_QUERY_ID = 'select query_id from information_schema.processlist where id = connection_id()'
STREAMING_IDS = 'select trx_id from mysql.wsrep_streaming_log'


def execute(connection, *statements):
    with connection.cursor() as cursor:
        for statement in statements:
            cursor.execute(statement)
        return cursor.fetchall()


def query_id(connection):
    return execute(connection, OWN_QUERY_ID)[0][0]


def stream_row(connection, transaction_id, row):
    """Opens a streaming transaction with that id, which is the id of the query that begins it."""
    execute(connection, 'set wsrep_trx_fragment_size = 1')
    while query_id(connection) < transaction_id - 1:
        pass
    execute(connection, 'begin', f'insert into item values ({row})')


@pytest.mark.full
def test_truncate_aborts_both_transactions_of_one_id(cluster):
    cluster.sql(1, 'create database same', 'create table same.item (id int primary key)')
    cluster.drained(2)
    with cluster.connect(1, database='same') as first, cluster.connect(2, database='same') as second:
        transaction_id = max(query_id(first), query_id(second)) + HEAD_START
        stream_row(first, transaction_id, 1)
        cluster.drained(2)
        stream_row(second, transaction_id, 2)
        assert cluster.sql(1, 'set wsrep_sync_wait = 15', STREAMING_IDS) == ((transaction_id,),) * 2

        with cluster.connect(1, read_timeout=20) as third:
            execute(third, 'truncate same.item')

        for node, connection in ((1, first), (2, second)):
            assert cluster.sql(node, 'set wsrep_sync_wait = 15', 'select * from same.item') == ()
            with pytest.raises(pymysql.MySQLError) as raised:
                execute(connection, 'commit')
            assert raised.value.args[0] == DEADLOCK
    for node in cluster.nodes:
        assert cluster.sql(node, 'set wsrep_sync_wait = 15', STREAMING_IDS) == ()
