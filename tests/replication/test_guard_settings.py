# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The guard for MariaDB where the nodes have different global settings. Only n2 has a binary log."""
import os

import pymysql
import pytest

from rig import check, until
from rig.clusters import running_cluster

pytestmark = pytest.mark.servers(NODES='2', EXTRA2='--log-bin=binlog --log-slave-updates --lock-wait-timeout=0 '
                                 '--innodb-lock-wait-timeout=0 --innodb-default-row-format=compact --automatic-sp-privileges=OFF '
                                 '--old-passwords --sql-safe-updates')


@pytest.fixture
def nodes(shared_cluster):
    shared_cluster.sql(1, 'create database shop', 'create table shop.t (id int primary key, n int)', 'insert into shop.t values (1, 1)',
                       'create user app@localhost', 'grant create routine on shop.* to app@localhost')
    shared_cluster.drained(2)
    yield shared_cluster
    shared_cluster.drained(2)
    shared_cluster.await_healthy()
    report = check.run(shared_cluster)
    shared_cluster.sql(1, 'drop database shop', 'drop user app@localhost')
    assert report['result'] == 'equal', report


def as_app(nodes, node, statement):
    with pymysql.connect(unix_socket=nodes.socket(node), user='app', database='shop') as connection, connection.cursor() as cursor:
        cursor.execute(statement)


@pytest.mark.long
def test_server_that_loads_its_provider_late_takes_the_guard_as_a_plugin(place):
    os.symlink(f'{place}/rig/dist/lib/libcarillon.so', f'{place}/libcarillon.so')
    with running_cluster(place, NODES='1', SST='skip', OPTS='carillon.local_tables=none',
                         EXTRA=f'--plugin-dir={place} --plugin-load-add=libcarillon') as node:
        with pytest.raises(pymysql.MySQLError, match='Carillon refuses this'):
            node.sql(1, 'create database shop', 'create table shop.m (id int) engine MEMORY', 'insert into shop.m values (1)')
        assert 'write_guard' not in node.log_since(1, 0)
