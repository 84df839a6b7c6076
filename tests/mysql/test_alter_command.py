# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""`carillon alter` on MySQL nodes."""
import shutil

import pymysql
import pytest

from replication.alter_scenarios import ADD, AlterScenarios, blocked, indexed_nodes, inserting, is_altering
from rig import alter, until

pytestmark = pytest.mark.long  # three more MySQL servers take most of a minute to start


class TestAlter(AlterScenarios):
    steps = (('changing', 1), ('catching up', 1), ('done', 1), ('changing', 3), ('done', 3))
    administrator = 'system_variables_admin'
    writer_despite_read_only = 'CONNECTION_ADMIN'
    rebuilds_for_index_with_comment = True

    @pytest.fixture
    def nodes(self, shared_mysql_group):
        return shared_mysql_group

    @staticmethod
    def kill(nodes, node):
        nodes.kill(node)

    @staticmethod
    def start(nodes, node):
        nodes.start(node)

    @staticmethod
    def table_id(nodes, node):
        return nodes.sql(node, "select table_id from information_schema.innodb_tables where name = 'shop/t'")[0][0]

    @staticmethod
    def replace_by_snapshot(nodes, node, donor):
        nodes.stop(node)
        shutil.rmtree(nodes.directory(node))
        nodes.start(node, f'--wsrep-sst-donor=n{donor}')
        nodes.await_healthy()

    def resume_without_n2(self, nodes):
        assert 'would keep the old definition' in alter.run(nodes, ADD, status=alter.REFUSED)
        assert 'Run the command again when an absent node is back' in alter.run(nodes, '--allow-absent-nodes', ADD)
        nodes.start(2)
        nodes.await_healthy()
        assert indexed_nodes(nodes) == [1, 3]
        alter.run(nodes, ADD)

    def test_the_statement_is_repeated_when_it_has_blocked_an_applier(self, nodes):
        with inserting(nodes, [nodes.connect(1)]) as inserters, alter.running(nodes, ADD) as run:
            with blocked(nodes, 2):
                assert 'Lock wait timeout' not in run.await_line('n2: retrying the statement')
            run.finish()
        assert (indexed_nodes(nodes), inserters[0].errors) == ([1, 2, 3], [])
        nodes.require_same_gtids()

    def test_an_open_transaction_is_named_as_the_cause_and_keeps_its_connection(self, nodes):
        with inserting(nodes, [nodes.connect(1)]), nodes.connect(2) as connection, connection.cursor() as cursor:
            cursor.execute('begin')
            cursor.execute('select 1 from shop.t limit 1')
            assert 'an open transaction that has used the table' in alter.run(nodes, ADD, status=alter.STOPPED)
            cursor.execute('commit')
        alter.run(nodes, ADD)
        assert indexed_nodes(nodes) == [1, 2, 3]

    def test_a_commit_gives_way_if_it_waits_for_an_applier_behind_the_statement(self, nodes):
        """The statement waits for the client's lock, the applier waits behind the statement, and the commit waits for the applier."""
        expected = [(20002,)]
        with nodes.connect(2) as connection, connection.cursor() as cursor:
            cursor.execute('begin')
            cursor.execute('insert into shop.t values (20001, 1, 1)')
            with alter.running(nodes, ADD) as run:
                until(lambda: is_altering(nodes, 2), 'the statement waits on n2', 60)
                nodes.sql(1, 'insert into shop.t values (20002, 1, 1)')
                try:
                    cursor.execute('commit')
                    expected.insert(0, (20001,))
                except pymysql.MySQLError as error:
                    if error.args[0] != 1213:
                        raise
                assert 'retrying' not in run.finish()
        for node in nodes.nodes:
            nodes.drained(node)
            assert list(nodes.sql(node, 'select id from shop.t where id > 20000 order by id')) == expected
        nodes.require_same_gtids()
