# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""`carillon check` on MySQL nodes."""
import pytest

from replication.check_scenarios import CheckScenarios, found
from rig import check

pytestmark = pytest.mark.full


class TestCheck(CheckScenarios):
    @pytest.fixture
    def nodes(self, shared_mysql_group):
        return shared_mysql_group

    @staticmethod
    def stop(nodes, node):
        nodes.stop(node)

    @staticmethod
    def start(nodes, node):
        nodes.start(node)

    def test_global_modes_on_which_expressions_depend_keep_no_table_from_the_check(self, nodes, sql):
        sql(r"create table `a\b` (id int primary key, n int, less int as (n - 5), path text as (concat(n, '\\')))",
            r'insert into `a\b` (id, n) values (1, 1)')
        check.on_one_node(nodes, 2, r'update shop.`a\b` set n = 2')
        try:
            for node in nodes.nodes:
                nodes.sql(node, "set global sql_mode = 'NO_UNSIGNED_SUBTRACTION,NO_BACKSLASH_ESCAPES'")
            report = check.run(nodes)
        finally:
            for node in nodes.nodes:
                nodes.sql(node, 'set global sql_mode = default')
        assert (found(report), report['unchecked']) == ({('rows', 'a\\b', 'n2')}, [])

    def test_view_that_the_server_cannot_parse_is_named(self, nodes, sql):
        """The second byte of this character is that of a backslash."""
        sql('set names big5', b"create view broken as select hex('\xe0\\'), hex('\xe0\\t')")
        report = check.run(nodes)
        assert report['result'] == 'incomplete'
        assert 'cannot parse its stored text of `shop`.`broken`' in report['unchecked'][0]['reason']
        sql('drop view broken')
        assert check.run(nodes)['result'] == 'equal'
