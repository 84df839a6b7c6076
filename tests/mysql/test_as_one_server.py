# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""What applications, dumps and tools send has the results that it has on one MySQL with a binary log and GTIDs, and on all nodes."""
import re
import subprocess
import tempfile
from pathlib import Path

import pymysql
import pytest

from rig import ROOT, mysql, until
from rig.mysql_clients import REFUSED, error_of, fresh, run

pytestmark = [pytest.mark.full, pytest.mark.mysql_settings(nodes=2)]

EAST, WEST = "set time_zone = '+13:00'", "set time_zone = '-11:00'"
TIMES = "(1, '2024-01-02 00:30:00'), (2, '2024-01-02 23:30:00'), (3, '2024-01-03 12:00:00')"
ROWS = ('create table t (id int primary key, v int, j json, b blob)',
        """insert into t values (1, 1, '{"a": 1, "b": "long enough to keep"}', 'x'), (2, 2, null, null)""")
WRITES = ('update t set v = v + 1', "update t set j = json_set(j, '$.a', 2)", "insert into t (id, b) values (3, repeat('a', 9999))",
          'replace into t (id) values (2)', 'replace into t select id + 10, v, j, b from t', 'create table copy select * from t',
          'begin', 'delete from t where id = 3', 'set autocommit = 1', 'commit')
FAMILY = ('create table p (id int primary key)', 'insert into p values (1), (2), (3)')
IN_MEMORY = ('create table t (id int primary key)', 'create temporary table m (id int) engine = MEMORY')


def with_log_setting(name, value):
    return (*ROWS, f'set {name} = {value}', *WRITES, f'select @@{name}', f"show variables like '{name}'", f'set {name} = default',
            f'select @@{name}')


def in_zones(table, *zones):
    """The rows come in the first zone, and change in the others."""
    changes = [each for number, zone in enumerate(zones[1:], 1) for each in (
        zone, f'update t set at = at + interval 5 hour where id = {number}', f'update t set id = id + 10 where id = {number + 1}',
        f'delete from t where id = {number + 2}')]
    return zones[0], f'create table t {table}', f'insert into t (id, at) values {TIMES}', *changes


PROGRAMS = {
    'format STATEMENT': with_log_setting('binlog_format', 'STATEMENT'),
    'format MIXED': with_log_setting('binlog_format', 'MIXED'),
    'image MINIMAL': with_log_setting('binlog_row_image', 'MINIMAL'),
    'image NOBLOB': with_log_setting('binlog_row_image', 'NOBLOB'),
    'parts of JSON': with_log_setting('binlog_row_value_options', 'PARTIAL_JSON'),
    'compression': with_log_setting('binlog_transaction_compression', 'ON'),
    'format that is prepared': (*ROWS, "prepare f from 'set binlog_format = STATEMENT'", "prepare s from 'update t set v = v + 1'",
                                'execute f', 'execute s', 'set @former = @@binlog_format', 'set binlog_format = ROW', 'execute s',
                                'select @former, @@binlog_format'),
    'image of a procedure': (*ROWS, 'create procedure p() begin set binlog_row_image = MINIMAL; update t set v = 7; end', 'call p()',
                             'select @@binlog_row_image'),

    'functional index in a zone': (*in_zones('(id int primary key, at timestamp, key ((date(at))))', EAST, EAST), 'optimize table t',
                                   'alter table t add n int, algorithm = copy', 'create index h on t ((hour(at)))',
                                   "select id from t where date(at) = '2024-01-02'", 'select id from t where hour(at) = 5'),
    'virtual column in a zone': in_zones('(id int primary key, at timestamp, h int as (hour(at)) unique)', EAST, EAST),
    'functional index without a key in a zone': in_zones('(id int, at timestamp, key ((hour(at))))', WEST, WEST),
    'cascade to an index in a zone': (
        *FAMILY, EAST, 'create table t (id int primary key, at timestamp, key ((hour(at))), foreign key (id) references p (id) '
        'on delete cascade)', f'insert into t values {TIMES}', 'delete from p where id = 2'),
    'index in a locale and a mode': (
        "set lc_time_names = 'de_DE', sql_mode = 'ALLOW_INVALID_DATES'",
        "create table t (id int primary key, d date, w varchar(20) as (date_format(d, '%M')), key (w))",
        "insert into t (id, d) values (1, '2024-02-31'), (2, '2024-03-01')", "update t set d = '2024-10-01' where id = 2",
        "select id from t where w = 'Oktober'"),
    'day in the key in several zones': in_zones('(id int, at timestamp, day date as (date(at)) stored, primary key (id, day))', EAST, WEST),
    'day in the key of partitions': (
        *in_zones('(b blob, at timestamp, id int, s varchar(300) default "x", day date as (date(at)) stored, primary key (day, s, id)) '
                  'partition by key (day) partitions 3', WEST, EAST), 'optimize table t', "update t set b = 'y'"),
    'zone of a procedure behind a trigger': (
        'create table t (id int primary key, at timestamp, day date as (date(at)) stored)', 'create table log (id int primary key)',
        'create trigger z after insert on t for each row insert into log values (new.id)',
        f"create procedure p() begin {WEST}; insert into t (id, at) values (9, '2024-01-02 23:30:00'); {EAST}; "
        f'insert into t (id, at) values {TIMES}; end', 'call p()'),
    'trigger with a mode that no expression depends on': (
        "set sql_mode = 'PAD_CHAR_TO_FULL_LENGTH'", 'create table t (id int primary key check (id > 0))', 'create table log like t',
        'create trigger z after insert on t for each row insert into log values (new.id)', 'set sql_mode = default',
        'insert ignore into t values (1), (1), (2)'),

    'copy of a temporary table': (
        "create temporary table m (id int auto_increment primary key, a char(3), b text charset utf8mb4, e enum('é'), key (a)) "
        "charset latin1 collate latin1_bin comment 'own' row_format = compact auto_increment = 7",
        'create table t like m', "insert into t (a, b) values ('é', '👍')", 'create table if not exists t like m'),
    'copy of a temporary copy': (*ROWS, 'create temporary table m select * from t', "set sql_mode = 'ANSI'", 'create table u (like m)'),
    'copy of a temporary maximum': (*ROWS, 'create temporary table m select max(v) from t group by id order by max(v)',
                                    'alter table m add j json, add n int', 'alter table m alter n drop default', 'create table u like m'),
    'copy under ANSI': (*ROWS, "set sql_mode = 'ANSI,TRADITIONAL'",
                        '''create table "u" (n serial, at timestamp default '2020-01-01' on update now()) charset latin1 comment 'c' '''
                        '''select "id", 'a' || 'b' as s from t''', "update u set at = '2021-01-01'", 'select @@sql_mode'),
    'copy with backslashes': ("set sql_mode = 'NO_BACKSLASH_ESCAPES'",
                              "create table s (c char(9) default 'a\\b' comment 'it''s\n\\', e enum('\\', 'n\n'))",
                              "insert into s (e) values ('\\')",
                              "create table t (own char(2) default '\\n') comment 'a\\' select * from s"),
    'verbose copy': (*ROWS, 'set show_create_table_verbosity = ON', 'create table u select * from t',
                     'select @@show_create_table_verbosity'),

    'savepoint beside MEMORY': (
        *IN_MEMORY, 'begin', 'insert into t values (1)', 'savepoint a', 'insert into m values (1)', 'insert into t values (2)',
        'savepoint `b``é`', 'insert into t values (3)', 'rollback to `B``É`', 'insert into t values (4)', 'rollback to a',
        'insert into t values (5)', 'savepoint a', 'insert into t values (2)', 'rollback to a', 'insert into t values (3)', 'rollback to a',
        'insert into t values (6)', 'commit', 'select * from m'),
    'savepoint behind a write to MEMORY': (*IN_MEMORY, 'begin', 'insert into m values (1)', 'savepoint a', 'insert into t values (1)',
                                           'rollback to a', 'insert into t values (2)', 'commit'),
    'savepoint before a read beside MEMORY': (*IN_MEMORY, 'begin', 'savepoint a', 'insert into t values (1)', 'insert into m values (1)',
                                              'rollback to a', 'commit'),
    'savepoint of a trigger beside MEMORY': (
        *IN_MEMORY, 'create trigger z after insert on t for each row begin insert into m values (1); savepoint b; end', 'begin',
        'insert into t values (1)', 'savepoint a', 'update t, m set t.id = 5, m.id = 2', 'insert into t values (2)', 'rollback to a',
        'commit', 'begin', 'insert into t values (3)', 'rollback'),
    'rollback beside MEMORY': (*IN_MEMORY, 'begin', 'insert into t values (1)', 'insert into m values (1)', 'rollback', 'show warnings',
                               'insert into t values (2)', 'select * from m'),
    'failure beside MEMORY': (*IN_MEMORY, 'create trigger z before insert on t for each row insert into m values (new.id)',
                              'insert into t values (1), (1)', 'begin', 'insert into t values (2), (2)', 'insert into t values (3)',
                              'commit', 'select * from m'),
    'failure beside a new temporary table': (
        'create table t (id int primary key)', 'create function f(i int) returns int deterministic begin create temporary table if not '
        'exists m (id int); return i; end', 'begin', 'insert into t values (f(1)), (f(1))', 'insert into t values (2)', 'commit'),
    'failure behind a new temporary table': (
        'create table t (id int primary key)', 'create function f(i int) returns int deterministic begin drop temporary table if exists m; '
        'create temporary table m (id int); return i; end', 'create procedure p(i int) begin insert into t values (f(i)); '
        'set i = (select 1 union select 2); end', 'begin', 'call p(1)', 'savepoint a', 'insert into t values (f(2)), (f(1))', 'call p(3)',
        'rollback to a', 'call p(4)', 'insert into t values (f(5)), (f(4))', 'create table commits (id int primary key)'),
    'temporary table within a transaction': (
        'create table t (id int primary key)', 'begin', 'insert into t values (1)', 'savepoint a', 'insert into t values (2)',
        'create temporary table m engine = MyISAM select * from t', 'update t join m using (id) set t.id = t.id + 10, m.id = 0',
        'rollback to a', 'drop temporary table m', 'commit', 'begin', 'insert into t values (3)', 'create temporary table m (id int)',
        'rollback'),

    'parent and child without a key': (
        *FAMILY, 'create table c (p int, v int, foreign key (p) references p (id) on delete cascade)',
        'insert into c values (1, 1), (1, 1), (1, 2), (2, 1), (3, 1), (null, 1)',
        'delete p, c from p straight_join c on c.p = p.id where p.id < 3'),
    'parent and orphan without a key': (
        *FAMILY, 'create table c (p int, v int, foreign key (p) references p (id) on delete set null)',
        'insert into c values (1, 1), (1, 1), (1, 2), (2, 1), (3, 1), (null, 1)',
        'delete p, c from p straight_join c on c.p = p.id or c.v = 2 where p.id = 2'),
    'prepared under another mode': ("prepare s from 'create table if not exists t (id int primary key)'", "prepare e from 'truncate t'",
                                    "set sql_mode = 'TRADITIONAL'", 'set names latin1', 'execute s', 'execute e'),
    'parent and child with an index of its own': (
        *FAMILY, 'create table c (v int, p int, key (v), foreign key (p) references p (id) on delete cascade)',
        'insert into c values (1, 1), (1, 1), (1, 2), (2, 1), (2, 3), (2, null), (3, 2)',
        'delete p, c from p straight_join c on c.p = p.id or c.v = 2 where p.id = 1'),
    'names from a latin1 client': (
        'set names latin1', "create user if not exists 'rené'", "grant all on d.* to 'rené'",
        'create table t (id int primary key, c char(1))',
        "create view vü (ä) as select 'é' from t", "create definer = 'rené' view w as select 'é' as ö",
        "create procedure größe(ä int) comment 'ü' select 'é'", "create definer = 'rené' function fü() returns enum('é') no sql return 'é'",
        "create definer = 'rené' trigger zü before insert on t for each row set new.c = 'é'", 'insert into t values (1, null)',
        "alter view vü as select 'è' as ß", 'create view w2 as select length(fü())'),
}


@pytest.fixture(scope='module')
def one_server(shared_place):
    with mysql.Servers(Path(shared_place, 'one'), 1, mysql.BASE + 50).running() as server:
        yield server


def results(servers, statements):
    """The rows or the number of the error of each statement."""
    found = []
    fresh(servers, 'd')
    with servers.connect(1, database='d') as connection:
        for statement in statements:
            try:
                found.append((statement, run(connection, statement)))
            except pymysql.MySQLError as error:
                found.append((statement, error.args if error.args[0] == REFUSED else error.args[0]))
            if statement.startswith('set names '):
                connection.encoding = statement.split()[-1]
    return found


def dump(servers, node):
    """With the values of generated columns, which mysqldump leaves out."""
    servers.drained(node)
    done = servers.client('mysqldump', node, '--set-gtid-purged=OFF', '--routines', '--skip-comments', '--skip-extended-insert', 'd')
    assert done.returncode == 0, done.stderr
    tables = servers.sql(node, "select table_name from information_schema.tables where table_schema = 'd' and engine is not null")
    generated = [sorted(map(str, servers.sql(node, f'select * from d.`{table}`'))) for table, in sorted(tables)]
    return sorted(re.sub(rb' AUTO_INCREMENT=\d+', b'', done.stdout).splitlines()), generated


@pytest.mark.parametrize('name', PROGRAMS)
def test_program_has_the_results_of_one_server(shared_mysql_group, one_server, name):
    group = shared_mysql_group
    assert results(group, PROGRAMS[name]) == results(one_server, PROGRAMS[name])
    assert dump(group, 1) == dump(group, 2) == dump(one_server, 1)
    group.require_same_gtids()


def test_checksums_that_count_on_statements_are_refused(shared_mysql_group):
    """As rows they would make each replica seem equal to its source."""
    fresh(shared_mysql_group, 'd', *ROWS, 'create table checksums (chunk int primary key, this_crc char(40))')
    checksum = 'replace into d.checksums (chunk, this_crc) select 1, bit_xor(crc32(v)) from d.t'
    number, message = error_of(lambda: shared_mysql_group.sql(1, 'set binlog_format = STATEMENT', checksum))
    assert number == REFUSED and 'carillon check' in message


@pytest.mark.parametrize('definition, again', [('create procedure p() {}', 'call p()'), ("prepare s from '{}'", 'execute s')])
def test_table_with_an_unnamed_check_is_created_again(shared_mysql_group, definition, again):
    """One server is no judge here, since it reads the name from freed memory."""
    fresh(shared_mysql_group, 'd', definition.format('create table t (id int primary key check (id > 0))'),
          *[again, 'drop table t'] * 5, again)
    checks = "select constraint_name from information_schema.check_constraints where constraint_schema = 'd'"
    assert [shared_mysql_group.sql(node, checks) for node in (1, 2)] == [(('t_chk_1',),)] * 2


def test_rows_of_a_procedure_that_may_be_undone_are_not_committed(shared_mysql_group):
    fresh(shared_mysql_group, 'd', *PROGRAMS['failure beside a new temporary table'][:2],
          'create procedure p() begin declare continue handler for 1062 do 0; insert into t values (f(1)), (f(1)); end')
    number, message = error_of(lambda: shared_mysql_group.sql(1, 'begin', 'insert into t values (2)', 'call p()', 'commit', database='d'))
    assert number == REFUSED and 'temporary table' in message
    assert dump(shared_mysql_group, 1) == dump(shared_mysql_group, 2)


@pytest.fixture
def shop_in_the_east(shared_mysql_group, one_server):
    """The server with a database to dump. The nodes and it have a global time zone that is not that of dumps."""
    def set_zone(zone):
        for servers in shared_mysql_group, one_server:
            for node in servers.nodes:
                servers.sql(node, f'set global time_zone = {zone}')
        fresh(shared_mysql_group, 'd', 'create table t (id int primary key, at timestamp, key ((hour(at))))')
        for node in shared_mysql_group.nodes:
            until(lambda node=node: not error_of(lambda: shared_mysql_group.sql(node, 'alter table d.t force'))[0], 'the nodes agree')

    set_zone("'+13:00'")
    fresh(one_server, 'd', 'create table visits (id int auto_increment primary key, at timestamp, key ((date(at))))',
          'create table sales (id int, at timestamp, day date as (date(at)) stored, primary key (id, day))',
          'create table old (id int primary key, at timestamp)',
          *(f'insert into {table} (id, at) values {TIMES}' for table in ('visits', 'sales', 'old')),
          'create view v as select * from visits', 'create trigger z before insert on old for each row set new.id = new.id + 1')
    shared_mysql_group.sql(1, 'drop database d')
    yield one_server
    set_zone('default')


def load_by_mysqldump(source, target, place):
    done = target.client('mysql', 1, given=source.client('mysqldump', 1, '--set-gtid-purged=OFF', '-B', 'd').stdout)
    assert done.returncode == 0, done.stderr


def load_by_myloader(source, target, place):
    subprocess.run([f'{ROOT}/build/install-packages', 'mydumper'], check=True)
    directory = tempfile.mkdtemp(dir=place)
    login = ('--defaults-file=/dev/null', '--user=root')
    subprocess.run(['mydumper', *login, '--socket', source.socket(1), '-B', 'd', '--triggers', '-o', directory], check=True)
    subprocess.run(['myloader', *login, '--socket', target.socket(1), '--overwrite-tables', '-d', directory], check=True)


@pytest.mark.parametrize('load', [load_by_mysqldump, load_by_myloader], ids=['mysqldump', 'myloader'])
def test_dump_is_loaded_outside_of_utc(shared_mysql_group, shop_in_the_east, shared_place, load):
    group, one_server = shared_mysql_group, shop_in_the_east
    load(one_server, group, shared_place)
    load(group, one_server, shared_place)
    for servers in group, one_server:
        servers.sql(1, 'delete from d.sales where id = 1', 'update d.sales set id = id + 10')
    assert dump(group, 1) == dump(group, 2) == dump(one_server, 1)
    group.sql(1, 'alter table d.visits force')
    group.drained(2)
    assert group.value(2, "select count(*) from d.visits force index (functional_index) where date(at) = '2024-01-02'") == 2
