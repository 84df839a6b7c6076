# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""What would make nodes differ or leave is refused with the way round; wsrep_strict_mode can make a warning of that."""
from concurrent.futures import ThreadPoolExecutor
from threading import Event

import pytest
from pymysql.constants import COMMAND

from rig import until
from rig.mysql_clients import REFUSED, error_of, fresh, numbers, run

INTERRUPTED = 1317
HEAP = ('create table t (v int)', 'insert into t values (1)')
KEYED = ('create table t (id int primary key)', 'insert into t values (1)')
THIRDS = ('create table thirds (id int primary key, q double as (id / 3) stored)', 'set div_precision_increment = 12')
FUNCTIONAL = ('create table t (n int, c varchar(9), index ((n % 5)))',)
OWN_ZONE = "set time_zone = '-11:00'"
LONG_KEY = 'create table t (id int primary key, c varchar(300), index ((lower(c))))'
OWN_MYISAM = ('set wsrep_on = off', 'create table own (id int) engine = MyISAM', 'set wsrep_on = on')
# The words of the message, and the statements; the last one is refused.
HAZARDS = {
    'numbers beside a trigger': ('Drop the trigger', *HEAP, 'create trigger z before update on t for each row do 1',
                                 'alter table t add (w int, id serial)'),
    'numbers under LOCK TABLES': ('UNLOCK TABLES', *HEAP, 'lock tables t write', 'alter table t modify v int auto_increment key'),
    'default of one server': ('SET DEFAULT', *KEYED, 'alter table t add c int default (connection_id())'),
    'generated value of one server': ('ordinary column', 'create table t (id int key, c int as (ps_current_thread_id()) stored)'),
    'rows that are found by their hour': ('time_zone', 'create table t (at timestamp, h int as (hour(at)) stored)',
                                          "set time_zone = '-11:00'", 'insert into t (at) values (now())'),
    'key that has the day and its time': (
        'time_zone', 'create table t (at timestamp, day date as (date(at)) stored, primary key (day, at))',
        'insert into t (at) values (now())', OWN_ZONE, 'delete from t'),
    'rows that are found by a virtual hour': ('time_zone', 'create table t (at timestamp, h int as (hour(at)), key (h))', OWN_ZONE,
                                              'insert into t (at) values (now())'),
    'copy of members from two tables': ('before the SELECT', "create table a (e enum('👍'))", "create table b (f enum('👎'))",
                                        'create table t select * from a, b'),
    'flush of a locked table': ('div_precision_increment', THIRDS[0], 'lock tables thirds write', THIRDS[1], 'flush tables'),
    'hour for rows without a key': ('time_zone', 'create table t (at timestamp)', "set time_zone = '-11:00'",
                                    'alter table t add h int as (hour(at)) stored'),
    'new index for rows without a key': ('time_zone', 'create table t (at timestamp, h int as (hour(at)))', OWN_ZONE,
                                         'create index i on t (h)'),
    'numbers from insert_id': ('insert_id = 0', *KEYED, 'set insert_id = 100', 'alter table t add n int auto_increment unique'),
    'schedule of one server': ('NOW()', 'create event e on schedule every 1 day starts sysdate() + interval 1 day do do 1'),
    'backslash in an expression of a copy': ('NO_BACKSLASH_ESCAPES', "set sql_mode = 'NO_BACKSLASH_ESCAPES'",
                                             "create table t (c char(5) default ('a\\b')) select 1"),
    'system table': ('can crash', 'alter table mysql.servers drop column owner'),
    'mode of a prepared statement': ('Prepare it again', "set sql_mode = 'ANSI_QUOTES'", '''prepare s from 'create table "t" (id int)' ''',
                                     'set sql_mode = default', 'execute s'),
    'character set of a prepared statement': ('Prepare it again', '''prepare s from "create table t (id int) comment 'é'" ''',
                                              'set names latin1', 'execute s'),
    'difference in a partition': ('AS SIGNED', 'create table t (id int primary key) partition by hash (id - 5)',
                                  "set sql_mode = 'NO_UNSIGNED_SUBTRACTION'", 'insert into t values (1)'),
    'log table': ('on every node', 'rename table mysql.slow_log to mysql.old_log'),
    'empty password beside a plugin': ('of its own', 'create user if not exists one, two',
                                       "alter user one identified by '', two identified with sha256_password"),
    'comment between two words': ('blank', *KEYED, 'create trigger z before delete on t for each row delete/*!from*/t'),
    'directory': ('innodb_directories', "create table t (id int primary key) data directory '/nowhere'"),
    'data file': ('innodb_directories', "create tablespace s add datafile '/nowhere/s.ibd'"),
    'undo tablespace': ('on every node', "create undo tablespace u add datafile 'u.ibu'"),
    'plugin': ('on every node', "install plugin auth_socket soname 'auth_socket.so'"),
    'component': ('on every node', "install component 'file://component_query_attributes'"),
    'loadable function': ('on every node', "create function f returns int soname 'f.so'"),
    'observer': ('my.cnf', 'set wsrep_on = off', "install plugin rpl_semi_sync_source soname 'semisync_source.so'"),
    'digits of a division': ('div_precision_increment', 'create table t (id int primary key, q double as (id / 3) stored)',
                             'set div_precision_increment = 12', 'insert into t (id) values (1)'),
    'names of days': ('DATE_FORMAT', 'create table t (d date primary key, n char(20) as (dayname(d)) stored)',
                      'create view v as select * from t', "set lc_time_names = 'de_DE'", 'select * from v'),
    'backslash in a pattern': ('backslashes', "create table t (c char(5) primary key, check (c like 'a\\\\_%'))",
                               "set sql_mode = 'NO_BACKSLASH_ESCAPES'", 'select * from t'),
    'backslash in a default': ('backslashes', "create table t (id int primary key, c char(5) default ('\\\\'))",
                               "set sql_mode = 'NO_BACKSLASH_ESCAPES'", 'insert into t (id) values (1)'),
    'virtual difference': ('AS SIGNED', 'create table t (id int unsigned primary key, less int as (id - 5))',
                           "set sql_mode = 'NO_UNSIGNED_SUBTRACTION'", 'insert into t (id) values (1)'),
    'division by a prepare': ('div_precision_increment', *THIRDS, "prepare s from 'select * from thirds'"),
    'division by a trigger': ('d.t has or uses', *KEYED, THIRDS[0], 'create procedure p() insert into thirds (id) values (1)',
                              'create trigger z before delete on t for each row call p()', THIRDS[1], 'delete from t'),
    'division by an assignment': ('div_precision_increment', *THIRDS, 'set @q = (select max(q) from thirds)'),
    'division by DDL': ('div_precision_increment', *THIRDS, 'create view v as select * from thirds'),
    'division by a hint': ('div_precision_increment', THIRDS[0], 'select /*+ set_var(div_precision_increment = 0) */ * from thirds'),
    'difference by a hint': ('AS SIGNED', 'create table t (id int unsigned primary key, less int as (id - 5))',
                             "select /*+ set_var(sql_mode = 'NO_UNSIGNED_SUBTRACTION') */ * from t"),
    'new division': ('new expressions', *KEYED, THIRDS[1], 'alter table t add q double as (id / 3) stored'),
    'new default with a division': ('new expressions', *KEYED, THIRDS[1], 'alter table t add q double default (id / 3)'),
    'new index with a difference': ('new expressions', *KEYED, "set sql_mode = 'NO_UNSIGNED_SUBTRACTION'",
                                    'create index i on t ((id - 1))'),
    'new check with a name of a day': ('new expressions', *KEYED, "set lc_time_names = 'de_DE'",
                                       "alter table t add d date, add constraint c check (dayname(d) <> 'Sunday')"),
    'new default with a backslash': ('new expressions', *KEYED, "set sql_mode = 'NO_BACKSLASH_ESCAPES'",
                                     "alter table t add s char(5) default ('\\\\')"),
    'division in a copy': ('new table', THIRDS[1], f'{THIRDS[0]} select 1 as id'),
    'unnamed check of a procedure': ('CONSTRAINT name', *KEYED, 'create procedure p() alter table t add constraint check (id > 0)',
                                     'call p()', 'call p()'),
    'time zone of a trigger': ('before the statement', 'create table t (id int primary key, at timestamp, day date as (date(at)) stored)',
                               "create trigger z before insert on t for each row set time_zone = '+13:00'",
                               'insert into t (id, at) values (1, now())'),
    'ignored zero date beside a trigger': (
        'before the statement', "set sql_mode = ''", 'create table t (id int primary key, c char(10), day date as (date(c)) stored)',
        'create table log (id int primary key)', 'create trigger z after insert on t for each row insert into log values (new.id)',
        'set sql_mode = default', "insert ignore into t (id, c) values (1, '0000-00-00')"),
    'NULL beside a functional index': ('Add a primary key', *FUNCTIONAL, 'insert into t values (1, NULL)', "update t set c = ''"),
    'empty string beside a functional index': ('Add a primary key', *FUNCTIONAL, "insert into t values (1, '')", 'delete from t'),
    'long functional key': ('STRICT_TRANS_TABLES', "set sql_mode = ''", f'{LONG_KEY} row_format = compact'),
    'long functional key without counters': (
        'STRICT_TRANS_TABLES', "update performance_schema.threads set instrumented = 'NO' where processlist_id = connection_id()",
        "set sql_mode = ''", f'{LONG_KEY} row_format = compact'),
    'long functional key of a copy': ('STRICT_TRANS_TABLES', "set sql_mode = ''",
                                      f"{LONG_KEY} row_format = compact select 1 as id, 'a' as c"),
    'functional key that becomes too long': ('STRICT_TRANS_TABLES', LONG_KEY, "insert into t values (1, 'a')",
                                             "set sql_mode = '', max_error_count = 0", 'alter table t row_format = compact'),
    'long functional key of a copying ALTER': ('STRICT_TRANS_TABLES', LONG_KEY, "insert into t values (1, 'a')", "set sql_mode = ''",
                                               'alter table t row_format = compact, algorithm = copy'),
    'long functional key that is added': ('STRICT_TRANS_TABLES', 'create table t (id int primary key, c varchar(300)) row_format = compact',
                                          "insert into t values (1, 'a')", "set sql_mode = ''", 'create index i on t (id, (lower(c)))'),
}
OTHER_ENGINES = {
    'copy of a log table': ('is CSV', 'create table t like mysql.general_log'),
    'copy of a temporary table': ('SHOW CREATE TABLE', 'create temporary table m (id int) engine = MEMORY', 'create table t like m'),
    'copy of the information schema': ('SHOW CREATE TABLE', 'create table t like information_schema.processlist'),
    'alias': ('not MRG_MYISAM', 'create table t (id int) engine = MERGE'),
    'write through a view': ('d.own is not InnoDB', *OWN_MYISAM, 'set wsrep_on = off', 'create view v_own as select * from own',
                             'set wsrep_on = on', 'insert into v_own values (1)'),
    'substitute': ('not MyISAM', "set sql_mode = '', default_storage_engine = MyISAM", 'create table t (id int) engine = RocksDB'),
    'conversion': ('mysqldump', *OWN_MYISAM, 'alter table own engine = InnoDB'),
    'renaming of both': ('of its own', *OWN_MYISAM, *KEYED, 'rename table t to u, own to mine'),
    'import': ('IMPORT TABLE', "import table from 't.sdi'"),
}


def require_refused(group, words, *statements):
    fresh(group, 'd')
    with group.connect(1, database='d') as connection:
        run(connection, *statements[:-1])
        number, message = error_of(lambda: run(connection, statements[-1]))
    assert number == REFUSED and words in message, f'{message}\n{group.log_since(1, 0)[-1000:]}'
    group.sql(1, 'set wsrep_on = off', 'drop table if exists d.own', 'drop view if exists d.v_own')
    group.require_equal('d')
    return message


def warnings(group, *statements):
    return [row[2] for row in group.sql(1, *statements, 'show warnings', database='d')]


@pytest.fixture
def strict_mode(shared_mysql_group):
    yield lambda mode: shared_mysql_group.sql(1, f'set global wsrep_strict_mode = {mode}')
    shared_mysql_group.sql(1, 'set global wsrep_strict_mode = default')


@pytest.mark.parametrize('name', HAZARDS)
def test_hazard_is_refused_by_default(shared_mysql_group, name):
    assert require_refused(shared_mysql_group, *HAZARDS[name]).endswith('(wsrep_strict_mode=ENFORCING)')


@pytest.mark.parametrize('name', OTHER_ENGINES)
def test_other_engine_is_refused_in_every_mode(shared_mysql_group, strict_mode, name):
    strict_mode('OFF')
    require_refused(shared_mysql_group, *OTHER_ENGINES[name])


@pytest.mark.parametrize('mode, count', [('PERMISSIVE', 1), ('OFF', 0)])
def test_hazard_passes_in_other_modes(shared_mysql_group, strict_mode, mode, count):
    fresh(shared_mysql_group, 'd', *HEAP)
    strict_mode(mode)
    said = warnings(shared_mysql_group, 'lock tables t write', 'alter table t add id int auto_increment primary key')
    assert sum('other numbers' in warning for warning in said) == count
    shared_mysql_group.require_equal('d')


@pytest.mark.parametrize('begins', ['do 0', 'begin'])
def test_rows_that_the_server_would_not_log_are_refused(shared_mysql_group, begins):
    require_refused(shared_mysql_group, 'SHOW WARNINGS', 'create table t (id int primary key)',
                    "create view v as select id from t where id = 'x' with check option", begins, 'insert into v values (0)')
    assert shared_mysql_group.value(1, 'select count(*) from d.t') == 0


def test_copy_without_a_visible_column_is_refused(shared_mysql_group):
    fresh(shared_mysql_group, 'd')
    number, message = error_of(lambda: shared_mysql_group.sql(1, 'create table d.t (a int invisible) select 1 as a'))
    assert number in (REFUSED, 4028) and 'visible' in message  # MySQL 9.7 refuses it itself
    assert shared_mysql_group.require_equal('d') == 0


ENGINES = "select table_name, engine from information_schema.tables where table_schema = 'd' order by 1"


@pytest.mark.parametrize('statements', [
    ['create table t (id int primary key) engine = MyISAM row_format = fixed'],
    ["create table t (id int, key using hash (id)) comment 'é engine = MEMORY' /*!50100 engine 'memory' */"],
    ['create table t engine=heap, charset latin1 select 1 as id'],
    ['create table t (id int primary key)', 'alter table t add n int, engine = MEMORY'],
    ['set default_storage_engine = MyISAM', 'create table t select 1 as id'],
], ids=['MyISAM', 'MEMORY', 'HEAP', 'ALTER', 'default'])
def test_new_table_of_another_engine_becomes_innodb(shared_mysql_group, statements):
    fresh(shared_mysql_group, 'd')
    assert any("InnoDB for table 'd.t'" in warning for warning in warnings(shared_mysql_group, *statements))
    shared_mysql_group.sql(1, 'insert into d.t (id) values (2)')
    shared_mysql_group.require_equal('d')
    assert shared_mysql_group.sql(2, ENGINES) == (('t', 'InnoDB'),)


def test_other_engine_is_replaced_however_the_statement_arrives(shared_mysql_group):
    group = shared_mysql_group
    fresh(group, 'd', 'create procedure p() begin do 1; create table called (id int) engine = MEMORY; end', 'call p()',
          "prepare s from 'create table prepared (id int) engine = MyISAM'", 'execute s')
    script = ("delimiter //\ncreate table one (id int) comment '表' engine = MyISAM; create table two (id int) engine = HEAP; "
              'create temporary table own (id int) engine = MyISAM; alter table own engine = MEMORY; show create table own; '
              'set default_storage_engine = MEMORY; '
              'create table usual (id int); select @@default_storage_engine//')
    done = group.client('mysql', 1, '--default-character-set=sjis', 'd', given=script.encode('sjis'))
    assert b'ENGINE=MEMORY' in done.stdout and done.stdout.endswith(b'\nMEMORY\n'), done.stderr
    group.drained(2)
    assert group.sql(2, ENGINES) == tuple((name, 'InnoDB') for name in ('called', 'one', 'prepared', 'two', 'usual'))


def test_table_of_another_engine_is_converted_as_its_refusal_says(shared_mysql_group):
    group = shared_mysql_group
    fresh(group, 'd', *KEYED)
    for node in 1, 2:
        group.sql(node, *OWN_MYISAM[:2], f'insert into own values ({node + 1})', database='d')
    assert 'mysqldump --set-gtid-purged=OFF d own >t.sql && mysql d <t.sql' in error_of(lambda: group.sql(1, 'delete from d.own'))[1]
    group.sql(1, 'insert into d.t select * from d.own')
    dump = group.client('mysqldump', 1, '--set-gtid-purged=OFF', 'd', 'own').stdout
    assert group.client('mysql', 1, 'd', given=dump).returncode == 0
    group.require_equal('d')
    assert group.sql(2, 'select * from d.own') == ((2,),)
    assert group.sql(3, ENGINES) == (('own', 'InnoDB'), ('t', 'InnoDB'))


@pytest.mark.full
@pytest.mark.mysql_settings(nodes=2)
def test_table_that_is_named_as_local_keeps_its_engine_and_its_rows(mysql_group):
    group = mysql_group
    group.option(1, 'carillon.local_tables', 'd.cache*')
    fresh(group, 'd', *KEYED, 'create table cache (id int primary key) engine = MEMORY', 'set default_storage_engine = MyISAM',
          'create table cache_2 (id int)', 'insert into cache values (1)', 'begin', 'insert into cache_2 select * from t',
          'insert into t values (2)', 'commit')
    assert error_of(lambda: group.sql(1, 'begin', 'insert into d.t values (3)', 'delete from d.cache'))[0] == 1785
    error_of(lambda: group.sql(1, 'begin', 'update d.cache set id = 5', 'insert into d.t values (4)', 'rollback'))
    group.drained(2)
    assert group.sql(2, ENGINES) == (('cache', 'MEMORY'), ('cache_2', 'MyISAM'), ('t', 'InnoDB'))
    counts = 'select (select count(*) from d.cache), (select count(*) from d.cache_2), count(*) from d.t'
    assert [group.sql(node, counts) for node in group.nodes] == [((1, 1, 2),), ((0, 0, 2),)]
    snapshots = group.snapshots(2)
    group.stop(2)
    group.sql(1, 'alter table d.cache add n int', 'drop table d.cache_2, d.t')
    group.start(2)
    group.drained(2)
    assert group.sql(2, 'select n from d.cache') == () and group.sql(2, ENGINES) == (('cache', 'MEMORY'),)
    assert group.snapshots(2) == snapshots
    group.sql(1, 'create table d.cache_new like d.cache')
    group.drained(2)
    assert group.sql(2, ENGINES) == (('cache', 'MEMORY'), ('cache_new', 'MEMORY'))
    fresh(group, 'd')
    assert group.sql(2, ENGINES) == ()
    group.require_same_gtids()


def test_table_without_a_key_gets_a_warning(shared_mysql_group):
    fresh(shared_mysql_group, 'd')
    assert 'no primary key' in warnings(shared_mysql_group, 'create table t (v int)')[0]
    assert warnings(shared_mysql_group, 'create table u (v int primary key)') == []


@pytest.mark.parametrize('algorithm', ['inplace', 'copy'])
def test_rows_without_a_key_get_the_numbers_of_their_origin(shared_mysql_group, algorithm):
    group = shared_mysql_group
    fresh(group, 'd', "create table t (v char(1), f float, at timestamp default '2020-01-01' on update now(), twice char(2) as "
          '(repeat(v, 2)) stored, key (v))')
    with group.connect(1, database='d') as slow:  # its rows come first on n1, and last on the other nodes
        run(slow, 'begin', "insert into t (v, f) values ('b', 1), ('A', null), ('a', 1.0000001)")
        group.sql(1, "insert into d.t (v, f) values ('a', 1), ('b', 1), ('a', null)")
        run(slow, 'commit')
    group.drained(3)
    group.sql(3, 'set wsrep_on = off', 'alter table d.t add `carillon rank` binary(4) invisible')  # as after a crash of its applier
    group.sql(1, f'alter table d.t add id int not null auto_increment primary key first, algorithm = {algorithm}')
    group.require_equal('d')
    assert group.sql(2, 'select group_concat(v order by id), max(year(at)) from d.t') == (('b,A,a,a,b,a', 2020),)
    group.require_same_gtids()


def test_new_column_with_a_uuid_gets_the_error_of_one_server(shared_mysql_group):
    fresh(shared_mysql_group, 'd', *KEYED)
    assert error_of(lambda: shared_mysql_group.sql(1, 'alter table d.t add u char(36) default (uuid())'))[0] == 1674
    shared_mysql_group.require_equal('d')


def test_new_numbers_begin_at_the_counter_of_their_origin(shared_mysql_group):
    group = shared_mysql_group
    fresh(group, 'd', 'create table t (n int auto_increment primary key)', 'insert into t values (1), (2)', 'begin',
          'insert into t values (9)', 'rollback')
    group.sql(2, 'begin', 'insert into d.t values (50)', 'rollback')
    group.sql(1, 'set auto_increment_increment = 1, auto_increment_offset = 1',
              'alter table d.t drop primary key, add id bigint not null auto_increment, modify n int not null, add primary key (id)')
    group.require_equal('d')
    assert len({group.sql(node, 'select * from d.t') for node in group.nodes}) == 1
    assert 10 <= group.value(2, 'select min(id) from d.t') < 50


@pytest.mark.full
def test_new_key_numbers_many_rows_in_the_order_of_the_old_one(shared_mysql_group):
    group = shared_mysql_group
    fresh(group, 'd', 'create table t (v int primary key, filler char(200))', f"insert into t {numbers(30000)} n, repeat('x', 200) from s")
    assert group.value(1, 'set innodb_parallel_read_threads = 7', 'alter table d.t drop primary key, add id serial',
                       'select @@innodb_parallel_read_threads') == 7
    group.require_equal('d')
    assert group.value(2, 'select sum(place = v) from (select v, rank() over (order by id) as place from d.t) as ranked') == 30000


@pytest.mark.full
def test_rows_are_numbered_alike_while_clients_of_all_nodes_add_more(shared_mysql_group):
    group = shared_mysql_group
    fresh(group, 'd', 'create table t (v int, filler char(200))', f"insert into t {numbers(20000)} n, repeat('x', 200) from s")
    is_over = Event()

    def write(node):
        with group.connect(node, database='d') as connection:
            while not is_over.is_set():
                error_of(lambda: run(connection, 'insert into t (v) values (rand() * 1000000), (0)'))

    with ThreadPoolExecutor() as pool:
        writers = [pool.submit(write, node) for node in (1, 1, 2, 3)]
        try:
            until(lambda: group.value(1, 'select count(*) from d.t') > 20400, 'the clients have written')
            group.sql(1, 'alter table d.t add id serial')
        finally:
            is_over.set()
        for writer in writers:
            writer.result()
    group.require_equal('d')
    assert group.sql(3, 'select v from d.t order by id limit 2') == ((1,), (2,))


def test_odd_session_may_use_other_tables(shared_mysql_group):
    fresh(shared_mysql_group, 'd', 'create table days (d date primary key, n char(20) as (dayname(d)) stored)', *KEYED)
    assert shared_mysql_group.sql(1, "set lc_time_names = 'de_DE'", "select dayname('2024-01-07') from d.t") == (('Sonntag',),)


@pytest.mark.parametrize('origin, statement', [(1, 'insert into t (id) values (0)'), (2, 'insert into t (id) values (0)'),
                                               (2, 'select * from t for update')])
@pytest.mark.full
def test_odd_session_that_has_waited_for_a_new_division_leaves_no_table_open(shared_mysql_group, origin, statement):
    group = shared_mysql_group
    fresh(group, 'd', 'create table t (id int primary key)', f'insert into t values {", ".join(f"({-row})" for row in range(1, 9))}')
    slow = "slow char(128) as (if(id < 0, sha2(repeat('x', 30000000), 512), '')) stored"
    with ThreadPoolExecutor() as pool, group.connect(1, database='d') as odd:
        run(odd, 'set div_precision_increment = 0, wsrep_sync_wait = 0')
        altered = pool.submit(group.sql, origin, f'alter table d.t add q decimal(9, 4) as (id / 7) stored, add {slow}')
        until(lambda: any(group.directory(1).glob('data/d/#sql*')), 'n1 copies the table', 30, 0.01)
        number, _ = error_of(lambda: run(odd, statement))
        altered.result()
    assert number == (REFUSED if statement.startswith('insert') else 0)
    for row in range(1, 33):  # the server has 16 caches of open tables, and a session's id chooses one
        group.sql(1, f'insert into d.t (id) values ({row})')
    assert group.value(1, 'select count(*) from d.t where id >= 0 and q <> round(id / 7, 4)') == 0
    group.require_equal('d')


def overtake(group, origin, odd, action):
    """Gives the error of `action`, which session `odd` of n1 begins while DDL is about to give the name t to a table with a division."""
    with ThreadPoolExecutor() as pool, group.connect(1, database='d') as reader:
        def waits(condition):  # the scrub may wait behind the DDL, too
            return group.value(1, 'select count(*) from performance_schema.metadata_locks join performance_schema.threads '
                                  f"on thread_id = owner_thread_id where lock_status = 'PENDING' and {condition}")
        # The DDL waits for the reader, and the odd session behind the DDL. An applier disconnects the reader after a second.
        run(reader, 'begin', 'select * from t')
        altered = pool.submit(group.sql, origin, 'rename table d.t to d.old, d.new to d.t')
        until(lambda: waits("lock_type = 'EXCLUSIVE'") or altered.done(), 'the DDL waits', 30, 0.01)
        failed = pool.submit(error_of, lambda: action(odd))
        until(lambda: waits(f'processlist_id = {odd.thread_id()}') or altered.done(), 'the odd session waits', 30, 0.01)
        error_of(reader.rollback)
        altered.result()
        return failed.result()


def prepare_by_command(connection):
    connection._execute_command(COMMAND.COM_STMT_PREPARE, b'select * from t')
    connection._read_packet()


def lock_and_write(connection):
    run(connection, 'lock tables t write', 'set div_precision_increment = default', 'insert into t (id) values (100)')


@pytest.mark.parametrize('origin, action, errors', [
    (1, lambda odd: run(odd, "prepare s from 'select * from t'"), (INTERRUPTED,)), (2, prepare_by_command, (INTERRUPTED, REFUSED)),
    (1, lock_and_write, (REFUSED,))], ids=['prepare', 'command', 'lock'])
@pytest.mark.full
def test_odd_session_that_ddl_overtakes_spoils_no_table(shared_mysql_group, origin, action, errors):
    group = shared_mysql_group
    fresh(group, 'd', 'create table t (id int primary key)', 'create table new (id int primary key, q decimal(9, 4) as (id / 7) stored)')
    with group.connect(1, database='d') as odd:
        run(odd, 'set div_precision_increment = 0')
        assert overtake(group, origin, odd, action)[0] in errors
        run(odd, 'unlock tables', 'set div_precision_increment = default', 'insert into t (id) values (101)')
    for row in range(1, 33):  # the server has 16 caches of open tables, and a session's id chooses one
        group.sql(1, f'insert into d.t (id) values ({row})')
    assert group.value(1, 'select count(*) from d.t where q <> round(id / 7, 4)') == 0
    group.require_equal('d')


@pytest.mark.full
def test_writes_that_depend_on_a_global_setting_are_refused_until_all_nodes_have_it(shared_mysql_group):
    group = shared_mysql_group
    fresh(group, 'd', *KEYED, 'create table q (id int primary key, q double as (id / 3) stored)', 'insert into q (id) values (1)')

    def write(node):
        return error_of(lambda: group.sql(node, 'begin', 'delete from d.q', 'insert into d.q (id) values (2)', 'commit'))

    def set_everywhere(value):
        for node in group.nodes:
            group.sql(node, f'set global div_precision_increment = {value}')
        for node in group.nodes:
            until(lambda node=node: write(node)[0] == 0, f'n{node} takes the write')

    try:
        group.sql(1, 'set global div_precision_increment = 12')
        assert 'differ in their global div_precision_increment' in write(1)[1]
        until(lambda: write(2)[0] == write(3)[0] == REFUSED, 'the other nodes have heard of it')
        assert error_of(lambda: group.sql(2, 'alter table d.q force'))[0] == write(1)[0] == REFUSED
        assert group.sql(2, 'insert into d.t values (2)', 'select count(*) > 0 from d.q') == ((1,),)
        set_everywhere(12)
        group.require_equal('d')
        assert group.value(2, 'select q from d.q where id = 2') == pytest.approx(2 / 3, abs=1e-11)
    finally:
        set_everywhere('default')


def change_a_global_setting_under_a_lock(group):
    fresh(group, 'd', 'create table q (id int primary key, q double as (id / 3) stored)')
    group.drained(2)

    def write(node):
        """Only a write that changes a row is refused."""
        return error_of(lambda: group.sql(node, 'begin', 'delete from d.q where id = 4', 'insert into d.q (id) values (4)', 'commit'))[0]

    try:
        with group.connect(1) as backup:
            run(backup, 'flush tables with read lock')
            group.sql(2, 'insert into d.q (id) values (1)', 'insert into d.q (id) values (2)')
            group.sql(1, 'set global div_precision_increment = 12')
            until(lambda: write(2) == REFUSED, 'n2 has heard of it')
            for _ in range(16):  # the server has 16 caches of open tables, and a session's id chooses one
                group.sql(1, 'set wsrep_sync_wait = 0', 'select * from d.q')
        group.require_equal('d')
    finally:
        group.sql(1, 'set global div_precision_increment = default')
        for node in group.nodes:
            until(lambda node=node: write(node) == 0, f'n{node} takes writes')


@pytest.mark.full
def test_rows_from_before_a_change_of_a_global_setting_keep_their_values(shared_mysql_group):
    change_a_global_setting_under_a_lock(shared_mysql_group)
    change_a_global_setting_under_a_lock(shared_mysql_group)  # now to a value that the node has had a moment ago


@pytest.mark.long
def test_node_in_another_system_time_zone_makes_writes_name_their_zone(mysql_group, monkeypatch):
    group = mysql_group
    fresh(group, 'd', 'create table t (id int primary key auto_increment, at timestamp, day date as (date(at)) stored)')
    group.stop(3)
    monkeypatch.setenv('TZ', 'XYZ-13')
    group.start(3)
    insert = "insert into d.t (at) values ('2024-01-01 23:30:00')"
    until(lambda: all('system time zone' in error_of(lambda node=node: group.sql(node, 'alter table d.t force'))[1] for node in (1, 3)),
          'the nodes have heard of each other')
    assert error_of(lambda: group.sql(3, insert))[0] == REFUSED
    assert error_of(lambda: group.sql(1, "create table d.u (at timestamp primary key default '2024-01-01')"))[0] == REFUSED
    group.sql(3, "set time_zone = '+02:00'", insert)
    group.stop(3)
    until(lambda: error_of(lambda: group.sql(1, insert))[0] == 0, 'n1 takes the write without n3')


def test_writes_on_one_node_are_counted(shared_mysql_group):
    group = shared_mysql_group
    fresh(group, 'd', *KEYED)
    before = [int(group.status(node, 'wsrep_writes_with_sql_log_bin_off')) for node in group.nodes]
    group.sql(1, 'insert into t values (2)', 'set wsrep_on = off', 'create temporary table own (id int)', 'insert into own values (1)',
              'select * from t', 'update t set id = 3 where id = 2', 'create index i on t (id)', database='d')
    assert [int(group.status(node, 'wsrep_writes_with_sql_log_bin_off')) - before[node - 1] for node in group.nodes] == [2, 0, 0]


def test_load_without_the_binary_log_reaches_all_nodes(shared_mysql_group):
    group = shared_mysql_group
    fresh(group, 'd', 'create procedure p() begin set sql_log_bin = 0; insert into t values (3); end')
    assert group.sql(1, 'set sql_log_bin = 0', *KEYED, 'set wsrep_on = off', 'set wsrep_on = default', 'begin', 'insert into t values (2)',
                     'commit', 'set sql_log_bin = 1', 'call p()', 'select @@sql_log_bin', database='d') == ((0,),)
    group.drained(2)
    assert group.sql(2, 'select * from d.t') == ((1,), (2,), (3,))
    group.require_same_gtids()


def test_dump_with_gtids_is_loaded_without_them(shared_mysql_group):
    group = shared_mysql_group
    fresh(group, 'd', *KEYED)
    dump = group.client('mysqldump', 1, '--single-transaction', 'd').stdout
    assert b'GTID_PURGED' in dump
    fresh(group, 'd')
    done = group.client('mysql', 1, '--show-warnings', 'd', given=dump)
    assert done.returncode == 0 and b'does not take the GTIDs' in done.stdout, done.stderr
    assert group.require_equal('d') == 1
    group.require_same_gtids()


def test_only_wsrep_on_keeps_a_write_on_its_node(shared_mysql_group):
    group = shared_mysql_group
    fresh(group, 'd', *KEYED)
    group.sql(1, 'set wsrep_on = off, sql_log_bin = 1', 'insert into t values (2)', 'set wsrep_on = on', 'insert into t values (3)',
              database='d')
    group.drained(2)
    assert [group.value(node, 'select sum(id) from d.t') for node in (1, 2)] == [6, 4]
    group.require_same_gtids()


def test_wsrep_on_changes_only_between_the_transactions_of_a_privileged_session(shared_mysql_group):
    group = shared_mysql_group
    fresh(group, 'd', *KEYED, 'create function f() returns int no sql begin set wsrep_on = off; return 1; end',
          'drop user if exists loader', 'create user loader')
    for error, *statements in ((1179, 'set autocommit = 0', 'delete from t', 'set wsrep_on = off'), (1179, 'select f()'),
                               (1179, 'set wsrep_on = off', 'begin', 'set wsrep_on = default'), (1231, 'set global wsrep_on = off')):
        assert error_of(lambda statements=statements: group.sql(1, *statements, database='d'))[0] == error
    assert group.sql(1, 'select @@global.wsrep_on, @@wsrep_on') == ((1, 1),)
    assert b'ERROR 1227' in group.client('mysql', 1, '-uloader', '-e', 'set wsrep_on = off').stderr
    group.sql(1, 'grant session_variables_admin on *.* to loader')
    assert group.client('mysql', 1, '-uloader', '-e', 'set wsrep_on = off').returncode == 0


@pytest.mark.full
def test_ddl_gets_its_ok_before_the_other_nodes_have_run_it(shared_mysql_group):
    group = shared_mysql_group
    fresh(group, 'd', *KEYED)
    with group.connect(2) as second, group.connect(3) as third:
        for backup in second, third:
            run(backup, 'lock instance for backup')
        assert group.sql(1, 'alter table d.t add n int', 'select * from d.t') == ((1, None),)
        assert group.sql(2, 'set wsrep_sync_wait = 0', 'select * from d.t') == ((1,),)
        run(second, 'unlock instance')
        assert group.sql(2, 'set wsrep_sync_wait = 1', 'select * from d.t') == ((1, None),)
    group.require_equal('d')


# The server opens a table for these commands of the protocol, too, and no query begins.
@pytest.mark.parametrize('command, text', [(COMMAND.COM_STMT_PREPARE, b'select q from thirds'), (COMMAND.COM_FIELD_LIST, b'thirds\0')])
def test_odd_session_may_not_open_a_table_by_a_command(shared_mysql_group, command, text):
    fresh(shared_mysql_group, 'd', THIRDS[0])
    with shared_mysql_group.connect(1, database='d') as connection:
        run(connection, THIRDS[1])
        connection._execute_command(command, text)
        number, message = error_of(connection._read_packet)
    assert number == REFUSED and 'div_precision_increment' in message
