# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""`carillon check` on MariaDB nodes."""
import signal
import subprocess
from contextlib import ExitStack

import pytest

from replication.check_scenarios import CheckScenarios, found, is_checking
from rig import check, until


class TestCheck(CheckScenarios):
    @pytest.fixture
    def nodes(self, shared_cluster):
        return shared_cluster

    @staticmethod
    def stop(nodes, node):
        nodes.stop(node)

    @staticmethod
    def start(nodes, node):
        nodes.start(node)

    def test_sequences_and_periods_may_differ_and_rows_of_other_engines_may_not(self, nodes, sql):
        sql('create sequence drawn increment 0 engine InnoDB', 'select nextval(drawn)', 'create sequence changed increment 0 engine InnoDB',
            'create table versioned (id int primary key, a int) with system versioning', 'insert into versioned values (1, 1), (2, 2)',
            'update versioned set a = 3', 'create table typed (id uuid primary key, a inet6, b int invisible)',
            "insert into typed values (uuid(), '::1'), (uuid(), '::2'), (uuid(), null)")
        for node in nodes.nodes:
            check.on_one_node(nodes, node, 'create table shop.local (id int primary key) engine Aria')
        check.on_one_node(nodes, 1, 'insert into shop.local values (1)')
        check.on_one_node(nodes, 2, 'select nextval(shop.drawn)', 'alter sequence shop.changed maxvalue 99',
                          'update shop.typed set b = 1 where a is null')
        report = check.run(nodes, '--chunk-rows', '1')
        assert (found(report), report['unchecked']) == ({('table', 'changed', 'n2'), ('rows', 'typed', 'n2'), ('rows', 'local', 'n1')}, [])

    def test_global_settings_hide_nothing(self, nodes, sql):
        sql('create table versioned (id int primary key, a char(2)) with system versioning', "insert into versioned values (1, '')")
        check.on_one_node(nodes, 2, 'update shop.versioned set a = null')
        settings = {'sql_mode': "'ORACLE,EMPTY_STRING_IS_NULL,NO_BACKSLASH_ESCAPES,PAD_CHAR_TO_FULL_LENGTH'", 'max_error_count': 0,
                    'system_versioning_asof': "'2020-01-01 00:00:00'", 'autocommit': 0, 'sql_select_limit': 1}
        with ExitStack() as restoring:
            for node in nodes.nodes:
                cursor = restoring.enter_context(nodes.connect(node)).cursor()
                restoring.callback(cursor.execute, 'set ' + ', '.join(f'global {name} = default' for name in settings))
                cursor.execute('set ' + ', '.join(f'global {name} = {value}' for name, value in settings.items()))
            report = check.run(nodes)
        assert (found(report), report['unchecked']) == ({('rows', 'versioned', 'n2')}, [])
        assert report['notes'] == ['The history of shop.versioned is not compared, only its current rows.']

    def test_no_note_misses_a_node_of_a_whole_cluster(self, nodes, sql):
        command = [word for word in check.command(nodes, '--json') if word not in (nodes.socket(2), nodes.socket(3))]
        report = check.finish(subprocess.Popen(command, stdout=subprocess.PIPE, text=True))
        assert report['nodes'] and report['notes'] == []

    def test_account_that_may_only_use_the_socket_is_named_as_the_cause(self, nodes):
        nodes.sql(2, 'create or replace user here@localhost', 'grant all on *.* to here@localhost')
        command = [word for word in check.command(nodes, '--json', '--user', 'here') if word not in (nodes.socket(1), nodes.socket(3))]
        report = check.finish(subprocess.Popen(command, stdout=subprocess.PIPE, text=True))
        assert any('Use an account that may log in at all nodes' in each['reason'] for each in report['unchecked']), report

    @pytest.mark.long
    @pytest.mark.parametrize('by_tcp', [False, True])
    def test_the_check_continues_without_a_server_that_hangs(self, nodes, sql, by_tcp):
        sql('create table big (id int primary key)', f'insert into big select n from {check.numbers(10000)}')
        command = check.command(nodes, '--json', '--chunk-rows', '20', '--timeout', '5')
        if by_tcp:
            command[-1] = f'127.0.0.1:{nodes.sql(3, "select @@port")[0][0]}'
        process = subprocess.Popen(command, stdout=subprocess.PIPE, text=True)
        until(lambda: is_checking(nodes, 3), 'the check reads rows', 60, 0)
        nodes.signal(3, signal.SIGSTOP)
        try:
            report = check.finish(process)
        finally:
            nodes.signal(3, signal.SIGCONT)
            nodes.await_healthy()
        assert (report['result'], report['rows'], [each['what'] for each in report['unchecked']]) == ('incomplete', 10000, ['node n3'])
