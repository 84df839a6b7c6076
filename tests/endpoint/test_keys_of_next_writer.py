# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The next writer gives out no key that the former one has given to an open transaction."""
import pytest

from rig.endpoints import drain, writer

pytestmark = pytest.mark.full

GAP = 1000


def insert(connection, table='t', rows=1):
    with connection.cursor() as cursor:
        cursor.execute(f'insert into shop.{table} values ' + ', '.join(['()'] * rows))
        return cursor.lastrowid


@pytest.mark.parametrize('event', ['drain', 'kill'])
def test_keys_of_an_open_transaction_stay_its_own(shared_endpoints, event):
    cluster, former = shared_endpoints[0].cluster, writer(shared_endpoints)
    node = int(former[1:])
    first, second = (endpoint for endpoint in shared_endpoints if endpoint.node != node)
    with first.connect() as holder, second.connect() as newcomer:
        with holder.cursor() as cursor:
            for statement in ('drop database if exists shop', 'create database shop',
                              'create table shop.t (id int auto_increment primary key)',
                              'create table shop.small (id tinyint auto_increment primary key)'):
                cursor.execute(statement)
            assert insert(holder, 'small') == 1
            cursor.execute('begin')
            held = insert(holder, rows=3)
            cursor.execute('select sleep(1)')  # the replay takes as long, so the newcomer does not come behind its commit
        (drain if event == 'drain' else type(cluster).kill)(cluster, node)
        writer(shared_endpoints, former)
        key = insert(newcomer)
        assert key > GAP
        assert insert(newcomer, 'small') <= 2 + len(cluster.nodes)
        assert key < insert(newcomer, rows=2) <= key + 1
        holder.commit()
        with newcomer.cursor() as cursor:
            cursor.execute('select id from shop.t order by id')
            assert [found for found, in cursor.fetchall()] == [held, held + 1, held + 2, key, key + 1, key + 2]
            cursor.execute('create table shop.fresh like shop.t')
        assert insert(newcomer, 'fresh') == 1
    if event == 'drain':
        drain(cluster, node, '--off')
