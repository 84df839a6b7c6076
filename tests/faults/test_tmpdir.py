# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Servers on one machine leave each other's temporary tables alone."""
import pytest

from rig.plain_server import PlainServer

pytestmark = pytest.mark.full


@pytest.mark.servers(NODES='2')
def test_temporary_table_survives_the_start_of_other_servers(cluster, place):
    with cluster.connect(1) as connection, connection.cursor() as cursor:
        cursor.execute('create database scratch')
        cursor.execute('create temporary table scratch.t (id int) engine = Aria select 1 as id')
        cluster.stop(2)
        cluster.start(2)
        with PlainServer(place) as lone:
            tmpdirs = {lone.sql('select @@tmpdir'), *(cluster.sql(node, 'select @@tmpdir') for node in cluster.nodes)}
        cursor.execute('alter table scratch.t add column more int')  # opens the table's files again
        cursor.execute('select id from scratch.t')
        assert cursor.fetchall() == ((1,),)
    assert len(tmpdirs) == 3
