# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Tests of `carillon check` that hold for both kinds of server. A subclass supplies the fixture `nodes`, `stop` and `start`."""
import signal
import subprocess

import pytest

from rig import check, until
from rig.check import on_one_node, writing
from tiers import SEED

from consistency.planted_differences import errors_of_check

# Columns, the row that all nodes have, and what one node changes. A careless checksum misses each of these.
VALUES = {
    'null_or_empty': ('a varchar(9)', "''", 'a = null'),
    'null_or_word': ('a varchar(9)', "'N'", 'a = null'),
    'null_or_zero': ('a int', '0', 'a = null'),
    'null_or_empty_blob': ('a blob', "''", 'a = null'),
    'null_moves': ('a int, b int', '1, null', 'a = null, b = 1'),
    'border_of_texts': ('a varchar(9), b varchar(9)', "'a,', 'b'", "a = 'a', b = ',b'"),
    'border_of_numbers': ('a int, b int', '1, 23', 'a = 12, b = 3'),
    'letter_case': ('a varchar(9)', "'a'", "a = 'A'"),
    'trailing_blank': ('a varchar(9)', "'a'", "a = 'a '"),
    'four_bytes': ('a varchar(9) charset utf8mb4, b char(1) charset latin1, c char(1) charset utf16', "'😀', 'ä', 'ö'", "a = '😁'"),
    'invalid_utf8': ('a varbinary(9), b text', "x'fe', 'ä'", "a = x'ff'"),
    'last_bit_of_float': ('a float', '1.1', 'a = 1.1000001'),
    'last_bit_of_double': ('a double', '0.1', 'a = 0.10000000000000002'),
    'last_digit': ('a decimal(65, 30)', '1', 'a = 1.000000000000000000000000000001'),
    'microsecond': ('a timestamp(6) null', "'2026-10-25 02:30:00'", "a = '2026-10-25 02:30:00.000001'"),
    'zero_date': ('a date', "'0000-00-00'", 'a = null'),
    'lowest_bit': ('a bit(64)', "x'fffffffffffffffe'", "a = x'ffffffffffffffff'"),
    'empty_member': ("a enum('', 'x')", "''", "a = 'invalid'"),
    'json_value': ('a json', """'{"a": 1}'""", """a = '{"a": "1"}'"""),
    'geometry_value': ('a geometry', 'point(1, 2)', 'a = point(1, 2.0000000000000004)'),
    'end_of_blob': ('a longblob', "repeat('a', 3000000)", "a = concat(repeat('a', 2999999), 'b')"),
}
TEXTS = ["''", "'\\t'", "'a\\t'", "'a'", "'A0'", "'ä1'", "'b '", "'ch'", "'cz'", "'d'", "'ß'", "'st'", "'O''x'", "'\\\\'", "'?'", "'Z'"]
NUMBERS = [str(number) for number in range(-4, 6)]
# The columns before v with their keys, and the values of these columns.
KEYS = {
    'unsigned_key': ('k bigint unsigned primary key', [str(2 ** 64 - number) for number in range(1, 9)]),
    'decimal_key': ('k decimal(40, 30) primary key', [f'1.{number:030}' for number in range(8)]),
    'unicode_key': ('k varchar(9) collate utf8mb4_unicode_ci primary key', TEXTS),
    'char_key': ('k char(9) charset utf8mb4 primary key', TEXTS),
    'czech_key': ('k varchar(9) collate utf8mb4_czech_ci primary key', TEXTS),
    'latin1_key': ('k char(9) collate latin1_german2_ci primary key', TEXTS),
    'utf16_key': ('k varchar(9) charset utf16 primary key', TEXTS),
    'binary_key': ('k varbinary(9) primary key', ["x''", "x'00'", "x'0000'", "x'20'", "x'27'", "x'5c'", "x'80'", "x'ff'", "x'ff00'"]),
    'date_key': ('k date primary key', ["'0000-00-00'", "'2026-00-00'", "'2026-02-00'", "'2026-02-31'", "'2026-03-01'", "'9999-12-31'"]),
    'time_key': ('k time(6) primary key', ["'-838:00:00'", "'-0:00:00.5'", "'0:00:00'", "'0:00:00.000001'", "'25:00:00'"]),
    'timestamp_key': ("k timestamp(3) not null default '2000-01-01' primary key",
                      ['0', *(f"'2026-03-29 02:30:00.00{n}'" for n in range(5))]),
    'year_key': ('k year primary key', ['0', '1901', '1999', '2000', '2155']),
    'float_key': ('k float primary key', [f'1.000000{number}' for number in (1, 2, 4, 5)]),
    'enum_key': ("j int, k enum('z', 'a', 'm'), primary key (j, k)", [f"{j}, '{k}'" for j in range(3) for k in 'zam']),
    'composite_key': ('j int, k varchar(9), primary key (j, k)', [f'{j}, {k}' for j in range(2) for k in TEXTS]),
    'descending_key': ('j int, k int, primary key (j, k desc)', [f'{j}, {k}' for j in range(2) for k in NUMBERS]),
    'prefix_key': ('k text, primary key (k(3))', TEXTS),
    'unique_key': ('k int not null unique', NUMBERS),
    'nullable_key': ('k int unique', ['null', 'null', *NUMBERS]),
    'repeated_key': ('k int not null, key (k)', NUMBERS * 3),
    'no_key': ('k int', NUMBERS * 2),
    'odd `name\'': ('`printed0` int primary key', NUMBERS),
}
ACCOUNT_GRANTS = 'select, show view, trigger, event, process'


def found(report):
    return {(each['kind'], each['name'], *each['minority']) for each in report['differences']}


def transfer(choices):
    """Every node changes the same few rows, so no two seqnos have the same data, and many transactions lose a conflict."""
    return ['begin', f'update hot set v = v + 1 where id = {choices.randrange(5)}',
            f'replace into hot values ({choices.randrange(5, 200)}, {choices.randrange(1000)})', 'commit']


def is_checking(nodes, node):
    return nodes.sql(node, "select count(*) from information_schema.processlist where info like 'SELECT COUNT(*) AS found%'")[0][0] > 0


class CheckScenarios:
    @pytest.fixture
    def sql(self, nodes):
        """Runs statements on n1, in a database `shop` that exists for one test."""
        def run(*statements):
            return nodes.sql(1, "set sql_mode = 'ALLOW_INVALID_DATES'", *statements, database='shop')
        nodes.sql(1, 'create database shop charset utf8mb4')
        yield run
        nodes.sql(1, 'drop database shop')

    @pytest.fixture
    def hot_table(self, sql):
        sql('create table hot (id int primary key, v int)', f'insert into hot select n, 0 from {check.numbers(100)}')

    @pytest.mark.full
    def test_the_smallest_change_of_each_type_is_found(self, nodes, sql):
        for name, (columns, row, _) in VALUES.items():
            sql(f'create table {name} (id int primary key, {columns})', f'insert into {name} values (1, {row}), (2, {row}), (3, {row})')
        sql('create table twins (a int)', 'insert into twins values (1), (1), (2), (2)',
            'create table parts (id int primary key, a int, b int as (a + 1) stored, c int as (a) virtual) partition by hash (id) '
            'partitions 3', 'insert into parts (id, a) values (1, 1), (2, 2), (3, 3)')
        on_one_node(nodes, 2, "set sql_mode = ''", *(f'update {name} set {change} where id = 2' for name, (_, _, change) in VALUES.items()),
                    'update twins set a = 3 where a = 2', 'delete from parts where id = 2', database='shop')
        report = check.run(nodes)
        assert found(report) == {('rows', name, 'n2') for name in [*VALUES, 'twins', 'parts']}
        assert {each['where'] for each in report['differences'] if each['name'] != 'twins'} == {'`id` > 1 AND `id` <= 2'}

    @pytest.mark.long
    def test_chunks_cover_each_row_once_and_a_range_has_the_changed_row(self, nodes, sql):
        tables = {name: f'`{name.replace("`", "``")}`' for name in KEYS}
        for name, (columns, keys) in KEYS.items():
            rows = ', '.join(f'({number}, {key})' for number, key in enumerate(keys))
            sql(f'create table {tables[name]} (v int, {columns})', f'insert into {tables[name]} values {rows}')
        on_one_node(nodes, 3, *(f'update {table} set v = -1 where v = 2' for table in tables.values()), database='shop')
        report = check.run(nodes, '--chunk-rows', '1')
        assert (report['rows'], report['unchecked']) == (sum(len(keys) for _, keys in KEYS.values()), [])
        assert found(report) == {('rows', name, 'n3') for name in KEYS}
        for each in report['differences']:
            rows = nodes.sql(3, "set sql_mode = 'ALLOW_INVALID_DATES', time_zone = '+00:00'",
                             f'select v from shop.{tables[each["name"]]} where {each["where"]}')
            assert (-1,) in rows and len(rows) == each['groups'][1]['rows'], each

    @pytest.mark.full
    def test_definitions_and_accounts_are_compared_but_not_counters_or_the_status_of_events(self, nodes, sql):
        sql('create table counted (id int auto_increment primary key)', 'create table indexed (id int primary key, a int)',
            'create table lost (id int primary key)', 'create view seen as select 1 a', 'create procedure called(a int) do 1',
            'create event kept on schedule every 1 year do do 1', 'create event moved on schedule every 1 year do do 1',
            'create trigger same before insert on counted for each row do 1', "create user ann identified by 'a'",
            "create user bob identified by 'b'", 'create user eve', 'grant select (a) on indexed to eve',
            'set names latin1', "create table copied (primary key (c)) select 'a' c")
        try:
            on_one_node(nodes, 1, 'alter table counted auto_increment = 77', 'alter table indexed add key (a)', 'drop table lost',
                        'create or replace view seen as select 2 a', 'drop procedure called', 'create procedure called(a bigint) do 1',
                        'alter event moved do do 2', 'create trigger extra before insert on indexed for each row do 1',
                        "alter user ann identified by 'x'", 'grant insert on shop.* to bob', "alter database shop charset latin1",
                        database='shop')
            report = check.run(nodes)
        finally:
            on_one_node(nodes, 1, 'create table if not exists shop.lost (id int primary key)')
            sql('drop user ann, bob, eve')
        assert found(report) == {(kind, name, 'n1') for kind, name in [
            ('table', 'indexed'), ('table', 'lost'), ('view', 'seen'), ('routine', 'called'), ('event', 'moved'), ('trigger', 'extra'),
            ('account', "'ann'@'%'"), ('account', "'bob'@'%'"), ('database', 'shop')]}
        assert {group['definition'] for each in report['differences'] if each['kind'] == 'account' for group in each['groups']} == {''}

    @pytest.mark.parametrize(('seeds', 'each'), [(range(1, 2), 20), pytest.param(range(SEED, SEED + 2), 100, marks=pytest.mark.soak)],
                             ids=str)
    def test_planted_differences_are_found_and_no_others(self, nodes, seeds, each):
        assert [error for seed in seeds for error in errors_of_check(nodes, seed, each)] == []

    @pytest.mark.parametrize(('move', 'name'), [
        pytest.param('rename table z to other.z', 'z', marks=pytest.mark.full),
        ('rename table a to c, z to a, c to z', 'a'),
        pytest.param('alter table b exchange partition p0 with table z', 'b', marks=pytest.mark.full)])
    def test_rows_that_move_behind_the_check_are_compared(self, nodes, sql, move, name):
        sql('create table a (id int primary key, v int)', 'create table b like a', 'alter table b partition by hash (id) partitions 1',
            'create table before_locked like a', 'create table locked like a', 'create table z like a', 'insert into z values (1, 1)',
            'create database other')
        on_one_node(nodes, 3, 'update shop.z set v = 2')
        before = int(nodes.status(3, 'Com_show_create_table'))
        try:
            with nodes.connect(3) as connection, connection.cursor() as cursor:
                cursor.execute('set wsrep_on = off')
                cursor.execute('lock tables shop.locked write')
                process = check.start(nodes)
                until(lambda: int(nodes.status(3, 'Com_show_create_table')) >= before + 3, 'the check has passed a and b', 60)
                sql(move)
            assert found(check.finish(process)) == {('rows', name, 'n3')}
        finally:
            sql('drop database other')

    @pytest.mark.long
    @pytest.mark.parametrize('cycle', [['rename table a to c, b to a, c to b'], ['rename table b to c', 'rename table c to b']], ids=len)
    def test_tables_that_keep_changing_places_are_never_equal_if_one_differs(self, nodes, sql, cycle):
        sql('create table a (id int primary key, v int)', f'insert into a select n, 0 from {check.numbers(100)}', 'create table b like a',
            'insert into b select * from a')
        on_one_node(nodes, 3, 'update shop.b set v = 1 where id = 50')
        with writing(nodes, 'shop', lambda _: cycle, nodes=(1,), pause=0.1):
            results = [check.run(nodes, '--database', 'shop', '--chunk-rows', '40', '--timeout', '10')['result'] for _ in range(8)]
        assert 'equal' not in results and 'different' in results, results

    def test_hot_rows_are_equal_while_all_nodes_write(self, nodes, hot_table):
        with writing(nodes, 'shop', transfer):
            report = check.run(nodes)
        assert (report['result'], report['tables']) == ('equal', 1), report

    @pytest.mark.long
    def test_ddl_and_a_second_check_cause_no_false_alarm(self, nodes, sql, hot_table):
        sql('create table a (id int primary key, v int)', 'create table b like a', 'insert into b select * from hot')
        cycle = ['rename table a to c, b to a, c to b', 'truncate a', 'insert into a select * from b', 'alter table a add w int',
                 'create view seen as select 1 a', 'create user passing', 'update b set v = v + 1', 'alter table a drop w',
                 'create table passing (primary key (id)) select * from b', 'drop view seen', 'drop user passing', 'drop table passing']
        with writing(nodes, 'shop', transfer, nodes=(2, 3)), writing(nodes, 'shop', lambda _: cycle, nodes=(1,), pause=0.2):
            for _ in range(3):
                checks = [check.start(nodes, '--chunk-rows', '10', '--timeout', '280') for _ in range(2)]
                reports = [check.finish(each) for each in checks]
                assert [report['result'] for report in reports] == ['equal', 'equal'], str(reports)

    @pytest.mark.long
    def test_tables_that_are_created_and_dropped_all_the_time_let_the_check_end(self, nodes, hot_table):
        def cycle(choices):
            return [f'create table if not exists passing{choices.randrange(9)} like hot',
                    f'drop table if exists passing{choices.randrange(9)}']
        with writing(nodes, 'shop', cycle, nodes=(1,), pause=0.02):
            report = check.run(nodes)
        assert report['result'] == 'equal', str(report)

    @pytest.mark.long
    def test_the_report_names_ranges_and_shows_progress(self, nodes, hot_table):
        on_one_node(nodes, 3, 'delete from shop.hot where id between 10 and 59', 'insert into shop.hot values (500, 0)')
        for node in (1, 2):
            on_one_node(nodes, node, f'update shop.hot set v = {node} where id = 70')
        done = subprocess.run(check.command(nodes, '--progress', '--table', 'shop.hot'), capture_output=True, text=True, check=False)
        assert done.returncode == 1 and '%  shop.hot' in done.stderr
        assert done.stdout.splitlines()[:10] == [
            'DIFFERENT rows of shop.hot WHERE `id` > 9 AND `id` <= 59', '    n1, n2: 50 rows', '    n3 (minority): 0 rows',
            'DIFFERENT rows of shop.hot WHERE `id` > 69 AND `id` <= 70', '    n1: 1 row', '    n2: 1 row', '    n3: 1 row',
            'DIFFERENT rows of shop.hot WHERE `id` > 99', '    n1, n2: 0 rows', '    n3 (minority): 1 row']

    @pytest.mark.long
    def test_an_account_with_few_privileges_gets_no_wrong_ok(self, nodes, sql, hot_table, tmp_path):
        (tmp_path / 'my.cnf').write_text('[client]\npassword = "a#b\\\\c"  # a comment\n')
        login = ('--defaults-file', str(tmp_path / 'my.cnf'), '--user', 'checker')
        sql("create user checker@localhost identified by 'a#b\\\\c'", 'grant select on *.* to checker@localhost')
        try:
            for node in nodes.nodes:
                nodes.drained(node)
            assert 'Grant it SHOW VIEW, TRIGGER, EVENT, PROCESS' in check.run(nodes, *login)['unchecked'][0]['reason']
            sql(f'grant {ACCOUNT_GRANTS} on *.* to checker@localhost')
            nodes.drained(3)
            on_one_node(nodes, 2, 'update shop.hot set v = 1 where id = 99')
            report = check.run(nodes, *login)
            assert (found(report), report['unchecked']) == ({('rows', 'hot', 'n2')}, [])
            on_one_node(nodes, 2, 'update shop.hot set v = 0 where id = 99')
            with writing(nodes, 'shop', transfer, pause=0):
                report = check.run(nodes, *login, '--timeout', '2')
            assert report['result'] == 'equal' or report['result'] == 'incomplete' and 'refuses to hold' in report['unchecked'][0]['reason']
        finally:
            sql('drop user checker@localhost')

    @pytest.mark.long
    def test_an_unknown_user_is_told_so(self, nodes):
        for number in range(8):  # MySQL answers with an authentication plugin that it draws for each name
            reason = check.run(nodes, '--user', f'nobody{number}')['unchecked'][0]['reason']
            assert 'Access denied' in reason or 'may not exist' in reason

    @pytest.mark.long
    def test_a_check_that_hangs_keeps_neither_commits_nor_a_snapshot(self, nodes, sql, hot_table):
        sql('create table big (id int primary key)', f'insert into big select n from {check.numbers(100000)}')
        process = check.start(nodes, '--chunk-rows', '100')
        try:
            until(lambda: is_checking(nodes, 1), 'the check reads rows', 60, 0)
            process.send_signal(signal.SIGSTOP)
            nodes.sql(1, "set global wsrep_provider_options = 'carillon.hold=begin 1 300'")
            sql('update hot set v = 1')
            assert nodes.status(1, 'wsrep_hold').split()[1] == 'broken'
            until(lambda: not nodes.sql(1, 'select trx_id from information_schema.innodb_trx'), 'the snapshot has ended', 30, 0.2)
        finally:
            process.send_signal(signal.SIGCONT)
        assert check.finish(process)['result'] == 'equal'

    @pytest.mark.long
    def test_a_long_read_of_a_table_without_a_key_gives_way_to_ddl(self, nodes, sql):
        sql('create table heap (a int, b longtext)')
        for node in nodes.nodes:  # each node makes its own rows, which is quicker than replicating them
            on_one_node(nodes, node, f"insert into shop.heap select n, repeat('x', 100) from {check.numbers(1000000)}")
        process = check.start(nodes, '--table', 'shop.heap')
        until(lambda: is_checking(nodes, 1), 'the check reads rows', 60)
        sql('alter table heap alter a set default 1')
        report = check.finish(process)
        assert (report['result'], report['rows']) == ('equal', 1000000)
        assert report['lastSeqno'] > report['firstSeqno'], 'the DDL has waited until the check was over'

    @pytest.mark.long
    def test_the_check_continues_without_a_node_that_leaves(self, nodes, sql):
        sql('create table big (id int primary key)', f'insert into big select n from {check.numbers(100000)}')
        process = check.start(nodes, '--chunk-rows', '100', '--max-load', '20')
        until(lambda: is_checking(nodes, 3), 'the check reads rows', 60, 0)
        self.stop(nodes, 3)
        try:
            report = check.finish(process)
        finally:
            self.start(nodes, 3)
            nodes.await_healthy()
        assert (report['result'], report['rows'], [each['what'] for each in report['unchecked']]) == ('incomplete', 100000, ['node n3'])
