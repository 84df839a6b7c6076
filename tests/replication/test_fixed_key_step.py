# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""With a step and offsets that the operator has set, a driver on a direct connection computes the keys that its rows have."""
import pytest

from rig import until

STEP = 7
NODES = (1, 2, 3)

pytestmark = [pytest.mark.full, pytest.mark.servers(NODES='3', **{
    f'EXTRA{node}': f'--wsrep-auto-increment-control=OFF --auto-increment-increment={STEP} --auto-increment-offset={node}'
    for node in NODES})]


def assert_computed_keys(cursor, node):
    """A driver learns the first key, and adds the step that it has read when it connected."""
    cursor.execute('insert into shop.t values (null), (null), (null)')
    first = cursor.lastrowid
    cursor.execute('select id from shop.t where id >= %s order by id', (first,))
    assert [key for key, in cursor.fetchall()] == [first, first + STEP, first + 2 * STEP]
    assert first % STEP == node


def test_the_step_stays_when_a_node_leaves_and_returns(shared_cluster):
    cluster = shared_cluster
    cluster.sql(1, 'create database shop', 'create table shop.t (id int primary key auto_increment)')
    cluster.drained(3)
    with cluster.connect(3) as connection, connection.cursor() as cursor:
        cursor.execute('select @@auto_increment_increment')
        assert cursor.fetchone() == (STEP,)
        assert_computed_keys(cursor, 3)
        for action, size in (cluster.stop, '2'), (cluster.start, '3'):
            action(2)
            until(lambda size=size: cluster.status(3, 'wsrep_cluster_size') == size, f'the cluster has {size} members', 60, 0.2)
            assert_computed_keys(cursor, 3)
    cluster.await_healthy()
    cluster.drained(2)
    with cluster.connect(2) as connection, connection.cursor() as cursor:
        assert_computed_keys(cursor, 2)
