# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The scrub and `carillon repair` on MariaDB nodes."""
import pytest

from replication.repair_scenarios import RepairScenarios
from rig import repair
from rig.check import on_one_node


@pytest.mark.full
class TestRepair(RepairScenarios):
    @pytest.fixture
    def nodes(self, shared_cluster):
        return shared_cluster

    @staticmethod
    def restart(nodes, node):
        nodes.stop(node)
        nodes.start(node)

    def test_uuids_and_addresses_are_copied_as_text(self, nodes, sql):
        sql('create table visit (id uuid primary key, v6 inet6, v4 inet4)',
            "insert into visit values ('27292c28-2727-4c5c-a727-275c27272727', '2727:5c27::27', '39.92.39.0')")
        on_one_node(nodes, 2, 'delete from shop.visit')
        outcome = repair.run(nodes, 'repair', '--yes', '--rows-only')
        assert outcome.status == 0 and repair.saved(outcome), outcome.said
        assert nodes.sql(2, 'select * from shop.visit') == sql('select * from visit')

    def test_tables_that_may_stay_local_are_left_alone(self, nodes, sql):
        nodes.option(1, 'carillon.local_tables', 'shop.cache')
        sql('create table cache (id int primary key) engine MEMORY', 'insert into cache values (1)')
        outcome = repair.run(nodes, 'repair', '--yes')
        assert outcome.status == 0 and 'shop.cache are not compared: carillon.local_tables' in outcome.said, outcome.said
        on_one_node(nodes, 2, 'delete from shop.stock where id = 1')
        repair.ask(nodes, 2, 'set carillon.local_tables=shop.ca*, shop.stock')
        try:
            assert repair.run(nodes, 'repair', '--yes').status == 0
        finally:
            for node in 1, 2:
                repair.ask(nodes, node, 'set carillon.local_tables=none')
        assert nodes.sql(2, 'select count(*) from shop.stock') == ((999,),) and sql('select * from cache') == ((1,),)
