# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""`carillon alter` on MariaDB nodes that write a binary log, without endpoints."""
import os
import shutil

import pytest

from replication.alter_scenarios import ADD, AlterScenarios, indexed_nodes, is_altering
from rig import Cluster, alter, until, versions

RELEASED = '591c0ef1'

pytestmark = pytest.mark.servers(EXTRA='--log-bin=binlog --log-slave-updates')


class TestAlter(AlterScenarios):
    steps = (('draining', 1), ('changing', 1), ('catching up', 1), ('done', 1), ('changing', 3), ('done', 3), ('Replicating', 1))
    administrator = 'super, binlog admin'

    @pytest.fixture
    def nodes(self, shared_cluster):
        return shared_cluster

    @staticmethod
    def kill(nodes, node):
        nodes.do('kill', node)

    @staticmethod
    def table_id(nodes, node):
        return nodes.sql(node, "select table_id from information_schema.innodb_sys_tables where name = 'shop/t'")[0][0]

    @staticmethod
    def replace_by_snapshot(nodes, node, donor):
        nodes.do('stop', node)
        place = os.path.dirname(nodes.socket(node))
        for name in ('data', 'data.carillon'):
            shutil.rmtree(f'{place}/{name}')
        os.remove(f'{place}/started')
        Cluster(nodes.provider, **{**nodes.settings, 'EXTRA': f'{nodes.settings["EXTRA"]} --wsrep-sst-donor=n{donor}'}).do('start', node)
        nodes.await_healthy()

    def resume_without_n2(self, nodes):
        snapshots = nodes.snapshots(2)
        assert 'An absent node makes the change when it returns' in alter.run(nodes, ADD)
        nodes.do('start', 2)
        nodes.await_healthy()
        assert nodes.snapshots(2) == snapshots

    @pytest.mark.long
    def test_replicas_get_one_statement_that_costs_the_nodes_nothing(self, nodes):
        for node in nodes.nodes:
            nodes.sql(node, 'flush no_write_to_binlog binary logs')
        tables = [self.table_id(nodes, node) for node in nodes.nodes]
        alter.run(nodes, f"{ADD}, COMMENT 'new'")
        for node in nodes.nodes:
            events = nodes.sql(node, f"show binlog events in '{nodes.sql(node, 'show master status')[0][0]}'")
            assert [event[-1] for event in events if event[2] == 'Query'] == [
                "ALTER TABLE `shop`.`t` ADD INDEX IF NOT EXISTS `by_b` (b), COMMENT='new'"]
        assert [self.table_id(nodes, node) for node in nodes.nodes] == tables

    @pytest.mark.long
    def test_a_commit_that_waits_for_the_paused_node_gives_way_and_succeeds(self, nodes):
        with nodes.connect(2) as connection, connection.cursor() as cursor:
            cursor.execute('begin')
            cursor.execute('update shop.t set b = -1 where id = 1')
            with alter.running(nodes, ADD) as run:
                until(lambda: is_altering(nodes, 2), 'the statement waits on n2', 60)
                cursor.execute('commit')
                assert 'repeating' not in run.finish()
        assert nodes.sql(2, 'select id from shop.t force index (by_b) where b = -1') == ((1,),)

    @pytest.mark.long
    def test_the_index_of_a_foreign_key_keeps_its_number(self, nodes):
        nodes.sql(1, 'create table shop.child (id int primary key, a int, b int, key early (b), foreign key (a) references shop.t (id))')
        assert 'would get another number' in alter.run(nodes, 'DROP INDEX early ON shop.child', status=alter.REFUSED)

    @pytest.mark.long
    def test_no_node_is_changed_while_another_is_not_synced(self, nodes):
        nodes.sql(3, 'set global wsrep_desync = on')
        try:
            assert 'n3 is Donor/Desynced, not Synced' in alter.run(nodes, '--timeout=2', ADD, status=alter.STOPPED)
        finally:
            nodes.sql(3, 'set global wsrep_desync = off')
        assert indexed_nodes(nodes) == []

    @pytest.mark.long
    def test_a_member_of_the_released_version_is_named(self, nodes):
        released = versions.build(os.environ.get('RIG', '/var/tmp/carillon-bench/upgrade'), RELEASED)
        nodes.do('stop', 3)
        Cluster(f'{released}/lib/libcarillon.so', **{**nodes.settings, 'PROVIDER': f'{released}/lib/libcarillon.so'}).do('start', 3)
        try:
            nodes.await_healthy()
            assert 'n3 runs a version of Carillon that cannot' in alter.run(nodes, ADD, status=alter.REFUSED)
        finally:
            nodes.do('stop', 3)
            nodes.do('start', 3)
        assert indexed_nodes(nodes) == []
