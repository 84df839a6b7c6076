# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Appliers work as the origin did: statements whose effect depends on the session, or on what MySQL grants its own replicas."""
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress

import pymysql
import pytest
from pymysql.constants import CLIENT

from rig import LogTail, until
from rig.mysql_clients import DEADLOCK, error_of, fresh, numbers, run

STALE = 'set wsrep_sync_wait = 0'
pytestmark = pytest.mark.full

DAYS = 'create table t (id int primary key, at timestamp, day date as (date(at)) stored)'
MIDNIGHT = "'2024-01-02 00:30:00'"
FAMILY = ('create table p (id int primary key)', 'insert into p values (1), (2)')
PROGRAMS = {
    'time zone': ((DAYS, "set time_zone = '+13:00'", f'insert into t (id, at) values (1, {MIDNIGHT})'),
                  'select cast(day as char) from t', ['2024-01-02']),
    'time zones of one transaction': (
        (DAYS, 'begin', "set time_zone = '+13:00'", f'insert into t (id, at) values (1, {MIDNIGHT})', 'savepoint s',
         "set time_zone = '+02:00'", f'insert into t (id, at) values (2, {MIDNIGHT})', 'rollback to s', "set time_zone = '-11:00'",
         "insert into t (id, at) values (3, '2024-01-02 23:30:00')", "set time_zone = '+05:00'", 'commit'),
        'select cast(day as char) from t order by id', ['2024-01-02', '2024-01-02']),
    'time zone of a hint': ((DAYS, f"insert /*+ set_var(time_zone = '+13:00') */ into t (id, at) values (1, {MIDNIGHT})"),
                            'select cast(day as char) from t', ['2024-01-02']),
    'time zone of a check': (('create table t (id int primary key, at timestamp, check (hour(at) = 0))', "set time_zone = '+13:00'",
                              f'insert into t values (1, {MIDNIGHT})'), 'select id from t', [1]),
    'time zone of a copy': (('create table s (id int primary key, at timestamp)', "set time_zone = '+13:00'",
                             f'insert into s values (1, {MIDNIGHT})',
                             'create table t (id int primary key, at timestamp, day date as (date(at)) stored) select * from s'),
                            'select cast(day as char) from t', ['2024-01-02']),
    'time zone of a new column': (
        ('create table t (id int primary key, at timestamp, v int, index ((v + 1)))', "set time_zone = '+13:00'",
         f'insert into t values (1, {MIDNIGHT}, 1)', 'alter table t add day date as (date(at)) stored', 'alter table t force'),
        'select cast(day as char) from t', ['2024-01-02']),
    'time zone that no column depends on': (
        ('create table t (v int, at timestamp, twice int as (2 * v) stored, index ((v + 1), (at is null)))',
         "set time_zone = '+13:00'", f'insert into t (v, at) values (1, {MIDNIGHT}), (2, NULL)', 'delete from t where v = 1'),
        'select twice from t', [4]),
    'locale, padding and cipher': (
        ("create table t (id int primary key, d date, c char(5), w varchar(20) as (date_format(d, '%W')) stored, "
         "n int as (length(c)) stored, e varbinary(64) as (aes_encrypt(c, 'k')) stored)",
         "set lc_time_names = 'de_DE', sql_mode = 'PAD_CHAR_TO_FULL_LENGTH', block_encryption_mode = 'aes-256-ecb'",
         "insert into t (id, d, c) values (1, '2024-01-07', 'a')"), 'select concat(w, n) from t', ['Sonntag5']),
    'backslash in a pattern': (("create table t (id int primary key, c char(5), fits int as (c like 'a\\\\_%') stored)",
                                "insert into t (id, c) values (1, 'a_b')"), 'select fits from t', [1]),
    'backslash in the second table of a statement': (
        (*FAMILY, "create table t (id int primary key, c char(5), check (c regexp '^\\\\d+$'))", "insert into t values (1, '7')",
         'flush tables', "update p straight_join t using (id) set p.id = 3, t.c = '8'"), 'select c from t', ['8']),
    'zero date of a trigger': (
        (*FAMILY, "set sql_mode = ''", 'create table t (id int primary key, c char(10), day date as (date(c)) stored)',
         "create trigger z before delete on p for each row insert into t (id, c) values (old.id, '0000-00-00')",
         'set sql_mode = default', 'delete from p where id = 1'), 'select day is null from t', [0]),
    'checks of kept statements': (
        ('create table t (id int primary key)', *['alter table t add check (id > 0)'] * 2,
         *["prepare s from 'alter table t add check (id > 1)'", 'execute s'] * 2,
         'create procedure p() alter table t add constraint named check (id > 2)', 'call p()', 'alter table t drop check named',
         'call p()'), "select count(*) from information_schema.check_constraints where constraint_schema = 'd'", [5]),
    'variables of DDL': (('create table t (id int primary key, d date)', "insert into t values (1, '2023-01-01')",
                          'set default_week_format = 1, div_precision_increment = 12', 'alter table t add w int as (week(d)) stored',
                          'create table u select 1 as id, 1 / 3 as q'),
                         "select concat(w, ' ', q) from t, u", ['0 0.333333333333']),
    'errors that are handled': (
        ('create table t (id int primary key)', 'create table log like t',
         'create function f(i int) returns int deterministic begin declare exit handler for sqlexception return 5; '
         "signal sqlstate '45000'; return i; end",
         'create trigger z before insert on t for each row begin declare continue handler for 1062 insert ignore into log values (2); '
         'insert into log values (1); end',
         'create procedure p() begin declare continue handler for 1062 insert into t values (7); insert into t values (1); '
         'insert into t values (8); end',
         'insert into t values (1), (2)', 'insert into t values (f(1))', 'insert ignore into t values (1)', 'call p()'),
        'select id from t order by id', [1, 2, 5, 7, 8]),
    'wide connection': (('set collation_connection = ucs2_unicode_ci', 'create table t (id int primary key)', 'insert into t values (1)',
                         'create table u select * from t'), 'select id from u', [1]),
    'copy with partitions': (('create table t (id int primary key) partition by hash (id) partitions 2 select 1 as id',),
                             'select id from t', [1]),
    'copy with an engine': (('create table t engine = InnoDB select 1 as id',), 'select id from t', [1]),
    'parent and child at once': (
        (*FAMILY, 'create table c (id int primary key, p int, foreign key (p) references p (id) on delete cascade)',
         'insert into c values (1, 1), (2, 1), (3, 2)', 'delete p, c from p straight_join c on c.p = p.id where p.id = 1'),
        'select id from c', [3]),
    'parent and orphan at once': (
        (*FAMILY, 'create table c (id int primary key, p int, foreign key (p) references p (id) on delete set null)',
         'insert into c values (1, 1), (3, 2)', 'delete p, c from p straight_join c on c.p = p.id where p.id = 1'),
        'select id from c', [3]),
    'unique values move without a primary key': (
        ('create table t (u int unique)', 'insert into t values (1), (2), (3), (4)', 'update t set u = u + 1 order by u desc'),
        'select u from t order by u', [2, 3, 4, 5]),
    'row without a key changes twice': (
        ('create table t (id int, n int, index (n))', 'insert into t values (10, 6), (2, 11), (8, 2), (6, 2), (11, 7), (7, 300)',
         'update t x join t y on x.id = y.n set x.n = y.id, y.n = x.id'), 'select count(*) from t', [6]),
    'functional index as a dump has it': (
        ("set sql_mode = 'NO_AUTO_VALUE_ON_ZERO'", 'create table t (n int(11), c varchar(9), index ((n % 5))) charset utf8mb3',
         'create table warned (id int primary key, n int, key one (n), key two (n), key ((n % 5)), f float(7, 2), s text, fulltext (s))',
         'alter table t disable keys', "insert into t values (1, 'a'), (1, 'a'), (1, NULL), (1, '')", 'alter table t enable keys',
         "update t set c = NULL where c = 'a'"), 'select count(*) from t where c is null', [3]),
    'generated key and functional index': (
        ('set sql_generate_invisible_primary_key = ON', 'create table t (v int, index ((v % 5)))', 'insert into t values (1), (2)',
         'update t set v = 3 where v = 1', 'delete from t where v = 2', 'create table u (index ((v + 1))) select v from t'),
        'select v from u', [3]),
    'account that only its origin has loaded': (
        ('create user model', "create table c select * from mysql.user where user = 'model'", "update c set user = 'loaded'",
         'insert into mysql.user select * from c', 'flush local privileges', 'drop user model, loaded'),
        "select count(*) from mysql.user where user = 'loaded'", [0]),
    'trigger without checks of foreign keys': (
        (*FAMILY, 'create table c (id int primary key, foreign key (id) references p (id))', 'create table t (id int primary key)',
         'create trigger z after insert on t for each row begin set foreign_key_checks = 0; insert into c values (new.id); '
         'set foreign_key_checks = 1; end', 'insert into t values (7), (8)'), 'select id from c order by id', [7, 8]),
    'variables of a view': ((*FAMILY, 'set sql_quote_show_create = 0, sql_buffer_result = 1', 'create view v as select id from p'),
                            "select view_definition from information_schema.views where table_schema = 'd'",
                            ['select sql_buffer_result d.p.id AS id from d.p']),
    'numbers for an empty table': (('create table t (v int)', 'alter table t add id int auto_increment primary key',
                                    'insert into t (v) values (7)'), 'select v from t', [7]),
    'numbers in the order of a key': (
        ('create table t (v int primary key)', 'insert into t values (9), (7)', 'alter table t add id int auto_increment unique'),
        'select v from t order by id', [7, 9]),
    'own full-text ids': (('create table t (FTS_DOC_ID bigint unsigned auto_increment primary key, s text, fulltext (s))',
                           *["insert into t (s) values ('bell')"] * 60), "select count(*) from t where match (s) against ('bell')", [60]),
    'copied members and defaults': (
        ("create table s (id int primary key, e enum('👍', '?', '👎', 'it''s\\\\?') default '👎', u set('a', 'b', '👎') charset utf16, "
         "b enum('?', x'ff') charset binary, f float default 1.2345678)", "insert into s (id, u, b) values (1, '👎', '?')",
         'create view v as select id, e as renamed from s', 'create table of_view select * from v',
         "create table t (own enum('🔔', '?') not null default '🔔', g float default -7.6543215) select * from s"),
        "select concat_ws(' ', own, e, convert(u using utf8mb4), hex(b), renamed, default(f) + 0e0, default(g) + 0e0) from t, of_view",
        ['🔔 👎 👎 3F 👎 1.234570026397705 -7.654321670532227']),
    'generated key beside exact values': (
        ('set sql_generate_invisible_primary_key = ON, show_create_table_verbosity = ON', "set sql_mode = 'ANSI,NO_BACKSLASH_ESCAPES'",
         """create table "t(" (e enum('👍', '👎', '\\'), f float default 1.2345678) comment 'a\\b'""",
         """insert into "t(" (e) values ('👎'), ('\\')"""),
        "select concat_ws(' ', e, default(f) + 0e0) from `t(` order by my_row_id", ['👎 1.2345677614212036', '\\ 1.2345677614212036']),
    'comment of a routine': (
        ("set sql_mode = 'NO_BACKSLASH_ESCAPES'",
         "create function f() returns enum('\\') comment 'first' deterministic comment 'a\\b\nc' return 1",
         "create procedure p() comment '' create table t (id int) comment 'of the table'"),
        "select concat(routine_comment, ifnull(dtd_identifier, '')) from information_schema.routines where routine_schema = 'd' order by 1",
        ['', "a\\b\ncenum('\\\\')"]),
    'harmless writes in a time zone': (
        ('create table visits (id int primary key, at timestamp, key ((date(at))))', 'create table t (id int primary key)',
         'create table samples (id int primary key, timestamp bigint, hour bigint as (timestamp div 3600), key (hour), '
         "d date, key ((date_format(d, '%Y-%m'))))",
         'create table users (mail varchar(9) primary key, key ((lower(mail))))', 'insert into visits values (1, now())',
         'create database if not exists other', 'create table other.visits (id int primary key)',
         "set time_zone = '+02:00', lc_time_names = 'de_DE'", 'insert into t select count(*) from visits',
         'update t join visits v using (id) set t.id = 2', 'delete t from t join visits using (id)',
         'delete from t where id in (select id from visits)', 'insert into samples (id, timestamp) values (1, 1)',
         'insert into other.visits values (1)', 'use other', 'update visits set id = 2', 'drop database other',
         "set sql_mode = 'ALLOW_INVALID_DATES'", "insert into d.users values ('A')"), 'select id from t', [2]),
    'namesake of a table with a division': (
        ('create database if not exists other', 'create table other.t (id int primary key, q double as (id / 3) stored)',
         'create table t (id int primary key)', 'set div_precision_increment = 12', 'insert into t values (1)', 'update d.t set id = 2',
         'drop database other'), 'select id from t', [2]),
    'statistics of one server': (
        ('set wsrep_on = off', "insert into mysql.innodb_table_stats values ('d', 'x', now(), 1, 1, 1)", 'set wsrep_on = on',
         "delete from mysql.innodb_table_stats where database_name = 'd' and table_name = 'x'"),
        "select count(*) from mysql.innodb_table_stats where table_name = 'x'", [0]),
}


def column_on_all(group, query):
    for node in group.nodes:
        group.drained(node)
    return [[row[0] for row in group.sql(node, query, database='d')] for node in group.nodes]


@pytest.mark.parametrize('name', PROGRAMS)
def test_program_has_the_same_effect_on_all_nodes(shared_mysql_group, name):
    group = shared_mysql_group
    statements, query, expected = PROGRAMS[name]
    fresh(group, 'd', *statements)
    assert column_on_all(group, query) == [expected] * 3
    group.require_equal('d')
    assert len({str(group.sql(node, "select * from information_schema.columns where table_schema = 'd' order by 3, 4"))
                for node in group.nodes}) == 1


def test_copy_of_columns_without_a_default_has_none_on_any_node(shared_mysql_group):
    group = shared_mysql_group
    fresh(group, 'd', 'create table s (id int primary key, n int, j json, b blob, g point, at timestamp null)',
          'alter table s alter j drop default, alter b drop default, alter g drop default, alter at drop default',
          'create table t (index (id)) select *, id + 1 from s', 'create table u select max(id) from s group by n order by max(id)')
    assert column_on_all(group, 'select count(*) from u') == [[0]] * 3
    for table in 't', 'u':
        (definition,) = {group.sql(node, f'show create table d.{table}')[0][1] for node in group.nodes}
        assert '`j` json,' in definition or '`max(id)` int\n' in definition


@pytest.mark.parametrize('privileges, is_granted', [('create routine', True), ('create routine, alter routine, execute', False)])
def test_creator_of_a_routine_has_the_same_privileges_on_all_nodes(shared_mysql_group, privileges, is_granted):
    group = shared_mysql_group
    fresh(group, 'd', 'drop user if exists maker', 'create user maker', f'grant {privileges} on d.* to maker')
    done = group.client('mysql', 1, '-umaker', '-e', 'create procedure d.p() select 1')
    assert done.returncode == 0, done.stderr
    expected = ['Execute,Alter Routine'] if is_granted else []
    assert column_on_all(group, "select proc_priv from mysql.procs_priv where routine_name = 'p'") == [expected] * 3
    if is_granted:
        group.sql(2, 'revoke execute on procedure d.p from maker')
        assert column_on_all(group, "select proc_priv from mysql.procs_priv where routine_name = 'p'") == [['Alter Routine']] * 3


def test_empty_password_does_not_expire_on_other_nodes(shared_mysql_group):
    group = shared_mysql_group
    fresh(group, 'd', "create user a identified by 'x', b identified by 'x', c identified by 'x', e identified by 'x'",
          "alter user a identified by '', b identified by 'y'", 'alter user c identified with caching_sha2_password',
          "alter user e identified with caching_sha2_password as ''")
    query = "select concat(password_expired, length(authentication_string)) from mysql.user where length(user) = 1 order by user"
    assert column_on_all(group, query) == [['N0', 'N70', 'Y0', 'N0']] * 3
    group.sql(1, 'drop user a, b, c, e')


@pytest.mark.parametrize('mode', ['', 'NO_BACKSLASH_ESCAPES'])
def test_names_of_certificates_are_the_same_on_all_nodes(shared_mysql_group, mode):
    group = shared_mysql_group
    issuer, subject = "/O=Baker's Trust' account lock -- ", '/CN=Smith\\, Jöhn\\'
    with group.connect(1) as connection:
        run(connection, f"set sql_mode = '{mode}'")
        warned = run(connection, f"create user cert require issuer {connection.escape(issuer)} and subject {connection.escape(subject)} "
                     "password require current comment 'it''s'", 'show warnings')
    assert 'without escapes' in warned[0][2]
    query = "select concat(x509_issuer, x509_subject, account_locked) from mysql.user where user = 'cert'"
    fresh(group, 'd')
    assert column_on_all(group, query) == [[f'{issuer}{subject}N'.encode()]] * 3
    group.sql(1, 'drop user cert')


def test_grant_on_a_table_and_its_column_reaches_all_nodes(shared_mysql_group):
    group = shared_mysql_group
    fresh(group, 'd', 'create table t (id int primary key)', 'create user both_ways', 'grant select, select (id) on t to both_ways')
    assert column_on_all(group, "select column_priv from mysql.columns_priv where user = 'both_ways'") == [['Select']] * 3
    group.sql(1, 'drop user both_ways')


def test_account_that_expires_its_own_password_stops_no_applier(shared_mysql_group):
    group = shared_mysql_group
    fresh(group, 'd', 'create user admin', 'grant all on *.* to admin')
    done = group.client('mysql', 1, '-uadmin', '-e', 'alter user current_user() password expire')
    assert done.returncode == 0, done.stderr
    assert column_on_all(group, "select password_expired from mysql.user where user = 'admin'") == [['Y']] * 3
    group.sql(1, 'drop user admin')
    group.require_equal('d')


def test_names_of_accounts_keep_their_letters_from_a_latin1_client(shared_mysql_group):
    group = shared_mysql_group
    fresh(group, 'd')
    script = "create user 'é' identified by 'ö'; grant select on `ä`.* to 'é'; rename user 'é' to 'ü';"
    done = group.client('mysql', 1, '--default-character-set=latin1', given=script.encode('latin-1'))
    assert done.returncode == 0, done.stderr
    assert column_on_all(group, "select concat(db, user) from mysql.db where host = '%' and length(user) = 2") == [['äü']] * 3
    group.sql(1, "drop user 'ü'")


def test_tables_keep_their_letters_from_a_latin1_client(shared_mysql_group):
    group = shared_mysql_group
    fresh(group, 'd')
    script = ("create table d.`ä` select 'é' as `ö`; set sql_generate_invisible_primary_key = ON; create table d.`ü` (`ß` int); "
              "create view d.v as select 'é' as e; create view d.`ç` as select 1;")
    done = group.client('mysql', 1, '--default-character-set=latin1', given=script.encode('latin-1'))
    assert done.returncode == 0, done.stderr
    query = "select concat(table_name, column_name) from information_schema.columns where table_schema = 'd' order by binary table_name, 1"
    assert column_on_all(group, query) == [['ve', 'äö', 'ç1', 'ümy_row_id', 'üß']] * 3


def test_routine_is_the_same_after_another_node_has_altered_its_database(shared_mysql_group):
    group = shared_mysql_group
    fresh(group, 'd', 'alter database d charset latin1')
    with group.connect(1, database='d', client_flag=CLIENT.MULTI_STATEMENTS) as connection:
        group.drained(2)
        group.sql(2, 'alter database d charset utf8mb4')
        group.drained(1)
        run(connection, 'create procedure p(c char(1)) do 1; do 2')
    query = ("select concat(p.character_set_name, ' ', routine_definition) from information_schema.routines "
             "join information_schema.parameters p using (specific_name) where routine_schema = 'd'")
    assert column_on_all(group, query) == [['latin1 do 1;']] * 3


def test_uncommitted_duplicate_does_not_fail_another_nodes_unique_index(shared_mysql_group):
    group = shared_mysql_group
    fresh(group, 'd', 'create table t (id int primary key, v int)', 'set cte_max_recursion_depth = 100000',
          'insert into t with recursive n (i) as (select 1 union all select i + 1 from n where i < 100000) select i, i from n')
    group.drained(2)
    log = LogTail(group, 2)
    has_index = "show index from d.t where key_name = 'u'"
    # A new login would wait until n2 has run the statement.
    with (group.connect(1, init_command=STALE) as first, group.connect(2, init_command=STALE) as second,
          group.connect(2, database='d') as writer, ThreadPoolExecutor() as pool):
        def has_failed_once():
            altered = pool.submit(group.sql, 1, 'alter table d.t add unique index u (v)')  # its OK waits for another node
            until(lambda: altered.done() or run(first, has_index), 'n1 has the index', 60, 0.005)
            while not run(second, has_index):
                with suppress(pymysql.OperationalError, pymysql.IntegrityError):  # it is in the applier's way, or too late
                    writer.ping(reconnect=True)
                    run(writer, STALE, 'begin', 'insert into t values (0, 1)')
                with suppress(pymysql.OperationalError, pymysql.InterfaceError):
                    writer.rollback()
                assert run(second, "show status like 'wsrep_ready'")[0][1] == 'ON'
            altered.result()
            group.sql(1, 'alter table d.t drop index u')
            group.drained(2)
            return log.lines('runs again with its table locked')
        until(has_failed_once, 'a duplicate has met the online DDL', 120)
    group.require_equal('d')


@pytest.mark.parametrize('limit, length', [(16 << 10, None), (128 << 20, 80_000_000)])
def test_expressions_have_the_packet_limit_of_their_origin(shared_mysql_group, limit, length):
    group = shared_mysql_group
    column = "int as (length(repeat('x', n))) stored"
    fresh(group, 'd', f'create table t (id int primary key, n int, a text, b text, written {column})')
    group.sql(1, f'set global max_allowed_packet = {limit}')
    try:
        group.sql(1, "set sql_mode = ''", "insert into d.t (id, n, a, b) values (1, 20000, repeat('a', 16000), repeat('b', 16000))",
                  f'update d.t set n = {length or 30000}')
        assert column_on_all(group, 'select written from t') == [[length]] * 3
        group.sql(1, "set sql_mode = ''", f'alter table d.t add altered {column}')
        assert column_on_all(group, 'select altered from t') == [[length]] * 3
    finally:
        group.sql(1, 'set global max_allowed_packet = default')


def test_no_node_shows_a_small_commit_before_an_earlier_large_one(shared_mysql_group):
    group = shared_mysql_group
    fresh(group, 'd', 'create table items (n int primary key)', 'create table complete (id int primary key)')
    group.sql(1, f'insert into d.items {numbers(10000)} n from s')
    group.sql(2, 'insert into d.complete values (1)')
    for node in 2, 3:
        until(lambda at=node: group.sql(at, 'select id from d.complete'), 'the small commit shows')
        assert group.value(node, 'select count(*) from d.items') == 10000


def test_password_policy_of_one_node_does_not_stop_its_applier(shared_mysql_group):
    group = shared_mysql_group
    fresh(group, 'd')
    policy = "show global variables like 'validate_password%'"
    assert 'on every node' in group.sql(1, "install component 'file://component_validate_password'", 'show warnings')[0][2]
    before = group.sql(1, policy)
    group.sql(2, 'create user owner account lock')
    assert column_on_all(group, "select account_locked from mysql.user where user = 'owner'") == [['Y']] * 3
    assert group.sql(1, policy) == before
    group.sql(1, "uninstall component 'file://component_validate_password'", 'drop user owner')


def test_partial_revoke_reaches_all_nodes(shared_mysql_group):
    group = shared_mysql_group
    fresh(group, 'd', 'set global partial_revokes = ON', 'create user reader', 'grant select on *.* to reader',
          'revoke select on d.* from reader')
    assert [grants[-1] for grants in column_on_all(group, 'show grants for reader')] == ['REVOKE SELECT ON `d`.* FROM `reader`@`%`'] * 3
    group.sql(1, 'drop user reader')
    for node in group.nodes:
        group.drained(node)
        group.sql(node, 'set global partial_revokes = OFF')


def test_full_text_ids_are_committed_in_their_order(shared_mysql_group):
    group = shared_mysql_group
    fresh(group, 'd', 'create table t (FTS_DOC_ID bigint unsigned primary key, s text, fulltext (s))')
    with group.connect(1, database='d') as early:
        run(early, 'begin', "insert into t values (1, 'first')")
        group.sql(1, "insert into d.t values (2, 'second')")
        assert error_of(lambda: run(early, 'commit'))[0] == DEADLOCK
    assert column_on_all(group, 'select s from t') == [['second']] * 3


@pytest.mark.parametrize('statement', ['alter table c add {}', 'create table late (id int primary key, {})'])
def test_delete_before_a_new_foreign_key_cannot_commit_after_it(shared_mysql_group, statement):
    group = shared_mysql_group
    fresh(group, 'd', *FAMILY, 'create table c (id int primary key)', 'insert into c values (1)')
    with group.connect(2, database='d') as early:
        run(early, 'begin', 'delete from p where id = 1')
        group.sql(1, 'use d', 'set foreign_key_checks = 0', statement.format('foreign key (id) references p (id) on delete cascade'))
        group.drained(2)
        assert error_of(lambda: run(early, 'commit'))[0] != 0
    assert column_on_all(group, 'select id from p join c using (id)') == [[1]] * 3


def test_dump_of_all_databases_loads(shared_mysql_group):
    group = shared_mysql_group
    fresh(group, 'd', 'create table t (id int primary key)', 'insert into t values (1)', 'create user app', 'grant select on d.* to app')
    dump = group.client('mysqldump', 1, '--all-databases', '--single-transaction', '--routines', '--events', '--set-gtid-purged=OFF')
    assert dump.returncode == 0, dump.stderr
    fresh(group, 'd', 'drop user app')
    loaded = group.client('mysql', 2, given=dump.stdout + b'flush privileges;')
    assert loaded.returncode == 0, loaded.stderr
    assert column_on_all(group, 'select id from t') == [[1]] * 3
    assert [grants[-1] for grants in column_on_all(group, 'show grants for app')] == ['GRANT SELECT ON `d`.* TO `app`@`%`'] * 3
