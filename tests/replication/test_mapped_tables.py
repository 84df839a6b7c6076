# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A write set conflicts with DDL on each table that it maps, also if it changes no row there.

MariaDB maps every table that a statement has locked for writing, but adds keys only for the rows that change. An applier compares each map
with its table, so a map from before an ALTER TABLE fails on all nodes.
"""
from concurrent.futures import ThreadPoolExecutor

import pymysql
import pytest

from rig import until

pytestmark = pytest.mark.servers(NODES='2')

SCHEMA = (
    'create table item (id int primary key, n int)', 'create table mapped (id int primary key, n tinyint)',
    'create trigger copies after insert on item for each row replace into mapped (id, n) values (new.id, 1)',
    'insert into item values (1, 0)',
)
WRITES = {
    'trigger that does not fire': 'insert into item values (1, 0) on duplicate key update n = n + 1',
    'update of two tables': 'update item, mapped set item.n = item.n + 1, mapped.n = mapped.n',
    'delete from two tables': 'delete item, mapped from item left join mapped on mapped.id = 2',
}
BEFORE_APPLYING = 'apply_monitor_slave_enter_sync'
DEADLOCK = 1213


def status(cluster, name):
    return cluster.sql(2, 'set wsrep_sync_wait = 0', f"show global status like '{name}'")[0][1]


@pytest.mark.full
@pytest.mark.parametrize('name', WRITES)
def test_write_from_before_an_alter_of_a_mapped_table_is_aborted(shared_cluster, name):
    cluster = shared_cluster
    cluster.sql(1, 'drop database if exists maps', 'create database maps', 'use maps', *SCHEMA)
    cluster.drained(2)
    cluster.option(2, 'dbug', f'd,{BEFORE_APPLYING}')
    cluster.sql(1, 'alter table maps.mapped add price decimal(12, 6) after id')
    until(lambda: status(cluster, 'wsrep_debug_sync_waiters') == BEFORE_APPLYING, 'an applier holds the ALTER TABLE back')
    cluster.option(2, 'dbug', '')
    sent = status(cluster, 'wsrep_replicated')
    with ThreadPoolExecutor(1) as client:
        answer = client.submit(cluster.sql, 2, 'set wsrep_sync_wait = 0', 'begin', WRITES[name], 'commit', database='maps')
        until(lambda: status(cluster, 'wsrep_replicated') != sent, 'the write set is ordered')
        cluster.option(2, 'signal', BEFORE_APPLYING)
        with pytest.raises(pymysql.MySQLError) as raised:
            answer.result()
    assert raised.value.args[0] == DEADLOCK
    for node in cluster.nodes:
        assert cluster.sql(node, 'set wsrep_sync_wait = 15', 'select * from maps.item') == ((1, 0),)
