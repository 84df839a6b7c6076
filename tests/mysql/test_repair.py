# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The scrub and `carillon repair` on MySQL nodes."""
import pytest

from replication.repair_scenarios import RepairScenarios
from rig import repair
from rig.check import on_one_node

pytestmark = pytest.mark.full


class TestRepair(RepairScenarios):
    @pytest.fixture
    def nodes(self, shared_mysql_group):
        return shared_mysql_group

    @staticmethod
    def restart(nodes, node):
        nodes.stop(node)
        nodes.start(node)

    def test_json_with_a_date_is_not_rewritten_as_text(self, nodes, sql):
        sql('create table note (id int primary key, body json)', "insert into note values (1, json_array(date '2026-01-01'))")
        on_one_node(nodes, 2, 'delete from shop.note')
        outcome = repair.run(nodes, 'repair', '--yes', '--rows-only')
        assert outcome.status == 1 and 'a JSON value has no exact literal' in outcome.said and repair.saved(outcome), outcome.said
        assert nodes.sql(2, 'select count(*) from shop.note') == ((0,),)
