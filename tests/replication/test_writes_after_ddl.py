# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""No applier begins a write set before earlier DDL has ended, even if their keys have nothing in common.

An applier that changes a parent table also takes metadata locks on its children, and no key names these. If it got such a lock before an
earlier DDL statement on the child, each of the two would wait for the other for ever.
"""
import pytest

from rig import until

pytestmark = pytest.mark.servers(NODES='2')

DDL_ON_CHILD = {
    'index': 'create index by_value on child (value)',
    'trigger': 'create trigger counts before insert on child for each row set new.value = new.value + 1',
}
BEFORE_APPLYING = 'apply_monitor_slave_enter_sync'


def status(nodes, name):
    """A status variable of node 2, read without waiting for its appliers."""
    return nodes.sql(2, 'set wsrep_sync_wait = 0', f"show global status like '{name}'")[0][1]


@pytest.mark.full
@pytest.mark.parametrize('kind', DDL_ON_CHILD)
def test_insert_into_parent_waits_for_earlier_ddl_on_child(cluster, kind):
    cluster.sql(1, 'create database family', 'use family', 'create table parent (id int primary key)',
                'create table child (id int primary key, parent int, value int, foreign key (parent) references parent (id))')
    cluster.drained(2)
    cluster.option(2, 'dbug', f'd,{BEFORE_APPLYING}')
    cluster.sql(1, DDL_ON_CHILD[kind], database='family')
    until(lambda: status(cluster, 'wsrep_debug_sync_waiters') == BEFORE_APPLYING, 'an applier holds the DDL statement back')
    cluster.option(2, 'dbug', '')
    received = int(status(cluster, 'wsrep_received'))

    cluster.sql(1, 'insert into family.parent values (1)')
    until(lambda: int(status(cluster, 'wsrep_received')) > received and status(cluster, 'wsrep_local_recv_queue') == '0',
          'another applier has taken the insert')
    dirty_read = ('set wsrep_sync_wait = 0', 'set transaction isolation level read uncommitted', 'select * from family.parent')
    assert cluster.sql(2, *dirty_read) == ()
    cluster.option(2, 'signal', BEFORE_APPLYING)

    assert cluster.sql(2, 'set wsrep_sync_wait = 15', 'select * from family.parent') == ((1,),)
    assert cluster.healthy(2)
