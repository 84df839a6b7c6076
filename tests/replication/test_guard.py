# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The guard for MariaDB with its default settings. A statement that can make the nodes differ works on all nodes, or is refused."""
import subprocess
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress

import pymysql
import pytest
from pymysql.constants import CLIENT

from rig import check, until
from rig.host import packaged

REFUSED = 'Carillon refuses this: '
ROWS = 'create table t (id int primary key, n int); insert into t values (1, 1), (2, 2)'
CHILD = '(id int primary key, foreign key (id) references t (id) on delete cascade)'
BULK = 'set unique_checks = 0, foreign_key_checks = 0, autocommit = 0'
IN_BULK = 'set statement unique_checks = 0, foreign_key_checks = 0 for'
KEYLESS = 'create table t (id int, n int); insert into t values (1, 1), (1, 2)'
APP = 'create or replace user app@localhost; grant all on shop.* to app@localhost'
VIRTUAL = 'create table t (id int primary key, n int, at timestamp null, {})'
STALE = ("create table t (id int primary key, n int, at timestamp null); insert into t values (1, 1, '2024-01-01 23:00'); "
         "set statement time_zone = '+13:00' for alter table t add {}")
LOCAL = "set global wsrep_provider_options = 'carillon.local_tables={}'"
# Tables that exist, and that nobody has named as local.
ENGINES = (f"{LOCAL.format('all')}; create table m (id int) engine MEMORY; create table a (id int) engine Aria; "
           f"create table i (id int) engine MyISAM; {LOCAL.format('none')}; create table t (id int primary key)")
ENGINE_OF_T = "select engine from information_schema.tables where table_schema = 'shop' and table_name = 't'"
# The last statement of each is refused, with these words.
EACH_UNLESS_EXISTS = '; '.join(f'create {kind} if not exists {rest}' for kind, rest in (
    ('view', 'v as select 1 a'), ('procedure', 'p() do 1'), ('function', 'f() returns int return 1'), ('index', 'i on t (id)'),
    ('trigger', 'z before insert on t for each row do 1'), ('event', 'e on schedule every 1 day disable do do 1')))
REFUSALS = {
    'default of a session': (f'{ROWS}; alter table t add u int default connection_id()', 'without its default'),
    'default within a function': (f"{ROWS}; alter table t add column if not exists u text default concat('a', @@port)", 'its default'),
    'default in a comment for MariaDB': (f'{ROWS}; alter table t /*M!100500 add u int default @@port */', 'its default'),
    'table in latin1': ("create table `ä` (id int primary key); insert into `ä` values (1); set names latin1; "
                        "execute immediate _latin1 x'" + 'alter table ä add u int default @@port'.encode('latin1').hex() + "'",
                        'its default'),
    'numbers for versions without a key': (f'{KEYLESS}; alter table t add system versioning; set system_versioning_alter_history = keep; '
                                           'alter table t add k serial', 'another order'),
    'duplicates under a lock': (f'{KEYLESS}; lock tables t write; alter ignore table t add unique (id)', 'duplicates'),
    'cascade into versions': (f'{ROWS}; create table c (p int references t (id) on delete cascade) with system versioning', 'RESTRICT'),
    'versions for a cascade': (f'{ROWS}; create table c (p int references t (id) on update set null); alter table c add system versioning',
                               'RESTRICT'),
    'dropped routine': (f'{APP}; grant execute on procedure shop.missing to app@localhost', 'does not exist'),
    'schedule': ('set @at = now(); create event e on schedule at @at + interval 1 year do do 1', 'schedule'),
    'new table under a lock': (f'{ROWS}; lock tables t write; create table u (id int primary key)', 'UNLOCK TABLES'),
    'change under a read lock': (f'{ROWS}; lock tables t read; alter table t add c int', 'UNLOCK TABLES'),
    'trigger under a read lock': (f'{ROWS}; create trigger z after insert on t for each row do 1; lock tables t read; drop trigger z',
                                  'UNLOCK TABLES'),
    'exchange under a lock': (f'{ROWS}; create table p (id int primary key, n int) partition by hash (id) partitions 1; '
                              'lock tables p write; alter table p exchange partition p0 with table t', 'UNLOCK TABLES'),
    'role of a session that only reads': ('set session transaction read only; create role readers', 'READ WRITE'),
    'account under a lock': (f'{ROWS}; lock tables t write; create user bob', 'UNLOCK TABLES'),
    'replacement under a lock': (f'{ROWS}; lock tables t write; create or replace table t select 1 id', 'UNLOCK TABLES'),
    'temporary tables in a swap': (f'{ROWS}; create temporary table u like t; create temporary table v like t; '
                                   'rename table t to old, u to v', 'ALTER TABLE'),
    'last value of a sequence': (f'{ROWS}; create sequence s; alter table t add u int default lastval(s)', 'its default'),
    'row of a sequence from a query': ('create sequence s; create sequence r; insert into s select * from r', 'SETVAL'),
    'unchecked child with rows': (f'{ROWS}; set foreign_key_checks = 0; create table c {CHILD} select 1 id', 'foreign_key_checks=1'),
    'tablespace': (f'{ROWS}; alter table t discard tablespace', 'wsrep_on=OFF'),
    'memory': (f'{ENGINES}; insert ignore into m values (1)', 'shop.m'),
    'view on aria': (f'{ENGINES}; create view v as select * from a; insert into v values (1)', 'shop.a'),
    'trigger on myisam': (f'{ENGINES}; create trigger z after insert on t for each row insert into i values (1); insert into t values (1)',
                          'shop.i'),
    'lock on myisam': (f'{ENGINES}; lock tables i write', 'shop.i'),
    'converted table': (f"{ROWS}; {LOCAL.format('shop.t')}; alter table t engine MyISAM; {LOCAL.format('none')}; "
                        'insert into t values (3, 3)', 'Run ALTER TABLE `shop`.`t` ENGINE=InnoDB'),
    'conversion of local rows': (f'{ENGINES}; set wsrep_on = off; insert into i values (1); set wsrep_on = on; '
                                 "alter table i engine = 'InnoDB'", 'its own rows'),
    'ignored primary key in a new table': ('create table t (id int primary key) ignore select 1 id union all select 2 union all select 1',
                                           'INSERT IGNORE'),
    'many ignored keys in a new table': ('create table t (primary key (n)) ignore select seq id, seq % 3 n from seq_1_to_12',
                                         'INSERT IGNORE'),
    'ignored unique key in a new table': ('create table t (id int not null unique) ignore select 1 id union all select 1', 'INSERT IGNORE'),
    'ignored in silence': ("set old_mode = 'NO_DUP_KEY_WARNINGS_WITH_IGNORE'; create table t (id int primary key) ignore select 1 id",
                           'INSERT IGNORE'),
    'precision': (VIRTUAL.format('v decimal(20, 9) as (n / 3), key (v)') + '; set div_precision_increment = 0; '
                  'insert into t (id) values (1)', 'div_precision_increment'),
    'stored quotient': (VIRTUAL.format('v text as (n / 7) stored') + '; set div_precision_increment = 0; replace into t (id) values (1)',
                        'div_precision_increment'),
    'two time zones': (VIRTUAL.format('v date as (date(at)), key (v)') + '; begin; insert into t (id) values (1); '
                       "set time_zone = '+13:00'; insert into t (id) values (2); commit", 'time_zone'),
    'versions with a stored day': (VIRTUAL.format('v int as (day(at)) stored') + " with system versioning; set time_zone = '+13:00'; "
                                   'insert into t (id) value (1)', 'global value'),
    'row found by a stored day': (f'{KEYLESS}; alter table t add at timestamp null, add v date as (date(at)) stored; '
                                  "set time_zone = '+13:00'; insert into t (id) values (3)", 'global value'),
    'row found by a virtual quotient': (f'{KEYLESS}; alter table t add v double as (n / 7); set div_precision_increment = 0; '
                                        'update t set id = 2', 'Add a primary key'),
    'row found by a virtual day': (f"{KEYLESS}; alter table t add at timestamp null, add v date as (date(at)); begin; "
                                   "insert into t (id) values (3); set time_zone = '+13:00'; delete from t; commit", 'Add a primary key'),
    'row found by chance': (f'{KEYLESS}; alter table t add v double as (rand()); delete from t', 'Add a primary key'),
    'load without checks for one statement': ('create table t (id int primary key); set statement unique_checks = 0, '
                                              'foreign_key_checks = 0 for insert ignore into t values (1), (1)', 'unique_checks'),
    'function that writes in a new table': (f'{ROWS}; create procedure p() delete from t; create function f() returns int '
                                            'begin call p();return 1;end; create table u select f()', 'then fill it'),
    'default role with an apostrophe': (f"{APP}; create or replace role `it's`; grant `it's` to app@localhost; "
                                        "set default role `it's` for app@localhost", 'apostrophe'),
    'trigger behind a temporary table': (f'{ROWS}; create trigger z after insert on t for each row do 1; create temporary table t (n int); '
                                         'drop trigger z', 'temporary table t first'),
    'row found by a week': (f'{KEYLESS}; alter table t add d date, add v int as (week(d)); delete from t', 'Add a primary key'),
    'tablespace under a lock': (f'{ROWS}; lock tables t write; alter table t discard tablespace', 'wsrep_on=OFF'),
    'precision under a lock': (VIRTUAL.format('v double as (n / 7), key (v)') + '; lock tables t write; set div_precision_increment = 0; '
                               'insert into t (id) values (1)', 'div_precision_increment'),
    'emoji in a copy': ("create table t (id int primary key, e enum('👍', 'x') charset utf8mb4); create table u select * from t",
                        'then fill it'),
    'view on a temporary table': ('create temporary table t (id int); create function f() returns int return (select count(*) from t); '
                                  'create view v as select f()', 'Drop that table'),
    'sequence into a table': ('create sequence s increment by 0; alter table s sequence = 0', 'drop the sequence'),
    'checksum': (f'{ROWS}; set binlog_format = STATEMENT; replace into t select 9, sum(n) from t', 'carillon check'),
    'system table by a variable': ("set @user = 'app'; delete from mysql.db where user = @user", 'constants'),
    'system table in a transaction': (f"{ROWS}; begin; delete from t; delete from mysql.db where user = 'app'", 'autocommit=1'),
    'system table from another table': (f'{ROWS}; delete from mysql.db where user in (select n from t)', 'all nodes share'),
    'system table from a node': ('delete from mysql.db where user in (select user from information_schema.processlist)', 'all nodes share'),
    'system table with safe updates': ("set sql_safe_updates = 1; delete from mysql.db where drop_priv = 'Y'", 'sql_safe_updates'),
    'system table by a procedure': ("create procedure p(u text) delete from mysql.db where user = u; call p('app')", 'stored programs'),
}
# All statements of each succeed, and the last one gives this answer on every node.
WORKING = {
    'trigger under a write lock': (f'{ROWS}; create trigger z after insert on t for each row do 1; lock tables t write; drop trigger z; '
                                   'drop trigger if exists z; unlock tables; select count(*) from information_schema.triggers '
                                   "where trigger_schema = 'shop'", 0),
    'routine': ("create procedure p() do 1; alter procedure p comment 'new'; select comment from mysql.proc where db = 'shop'", 'new'),
    'default of an empty table': ('create table t (id int primary key); alter table t add u int default @@port; select count(u) from t', 0),
    'random default': (f'{ROWS}; alter table t add u char(36) default uuid() unique; select count(distinct u) from t', 2),
    'numbers without a key': (f'{KEYLESS}; insert into t values (0, 0); alter table t add k serial; select k from t where n = 0', 3),
    'numbers that exist': (f'{KEYLESS}; alter table t add primary key (n), modify n int auto_increment; select max(n) from t', 2),
    'time zone': (f"{ROWS}; set time_zone = '+13:00'; set statement lock_wait_timeout = 50 for alter table t add at timestamp default "
                  "'2024-01-02 00:30:00'; select max(unix_timestamp(at)) from t", 1704108600),
    'time zone in UTF-16': ("set time_zone = '+13:00', collation_connection = utf16_bin; create table t (id int primary key); "
                            'select count(*) from t', 0),
    'variable in a setting': (f"{ROWS}; set @zone = '+13:00'; set statement time_zone = @zone for alter table t add at timestamp default "
                              "'2024-01-02 00:30:00'; select max(unix_timestamp(at)) from t", 1704108600),
    'microseconds': (f'{ROWS}; set timestamp = 1700000000.25; alter table t add at timestamp(6) default now(6); '
                     'select max(microsecond(at)) from t', 250000),
    'default engine': (f'set default_storage_engine = Aria; create table t (id int); {ENGINE_OF_T}', 'InnoDB'),
    'default engine of a local table': (f"{LOCAL.format('shop.t')}; set default_storage_engine = Aria; create table t (id int); "
                                        f"{LOCAL.format('none')}; {ENGINE_OF_T}", 'Aria'),
    'default engine of a copy': ('set default_storage_engine = MyISAM; create table t select 7 id; select id from t', 7),
    'other engine of a copy': ("create table t engine='heap'select 7 id; select id from t", 7),
    'other engine in a prepared statement': ("prepare s from 'create or replace table t (id int) engine = Aria'; execute s; execute s; "
                                             'insert into t values (7); select id from t', 7),
    'other engine in a procedure': ('create procedure p() create table t (id int, key (id) using hash) engine MEMORY; call p(); '
                                    'insert into t values (7); select id from t', 7),
    'other engine for a table with rows': (f'{ROWS}; alter table t engine MyISAM; insert into t values (3, 3); select count(*) from t', 3),
    'options of MyISAM': ('create table t (id int) ENGINE=MyISAM, DELAY_KEY_WRITE=1 PACK_KEYS=1, ROW_FORMAT=FIXED; '
                          f'alter table t force; {ENGINE_OF_T}', 'InnoDB'),
    'options of Aria': ('create table t (id int) ENGINE=Aria PAGE_CHECKSUM=1 ROW_FORMAT=PAGE TRANSACTIONAL=1; '
                        f'alter table t force; {ENGINE_OF_T}', 'InnoDB'),
    'partitions of MyISAM': ('create table t (id int) ENGINE=MyISAM /*!50100 PARTITION BY RANGE (id) (PARTITION a VALUES LESS THAN (5) '
                             'ENGINE = MyISAM, PARTITION b VALUES LESS THAN MAXVALUE STORAGE ENGINE MyISAM) */; insert into t values (7); '
                             'select id from t', 7),
    'local table that leaves memory': (f"{LOCAL.format('shop.t')}; create table t (id int) engine MEMORY; insert into t values (1); "
                                       f"alter table t engine InnoDB; update t set id = 2; {LOCAL.format('none')}; {ENGINE_OF_T}", 'Aria'),
    'enforced engine': ("set enforce_storage_engine = InnoDB, default_storage_engine = Aria, sql_mode = ''; create table a (id int); "
                        "select engine from information_schema.tables where table_schema = 'shop'", 'InnoDB'),
    'lax table from a query': ('set innodb_strict_mode = 0; create table t (id int primary key) key_block_size = 3 select 1 id; '
                               'select count(*) from t', 1),
    'meaning of utf8': ("set old_mode = ''; create table t (id int primary key, c text charset utf8); select character_set_name from "
                        "information_schema.columns where table_schema = 'shop' and column_name = 'c'", 'utf8mb4'),
    'row found by a steady value': (f"{KEYLESS}; alter table t add d date, add v text as (concat(week(d, 3), date_format(d, '%m'))); "
                                    "set time_zone = '+13:00'; update t set id = 2; select max(id) from t", 2),
    'new name of a temporary table': (f'{ROWS}; create temporary table u like t; rename table u to v; select count(*) from t', 2),
    'loadable function': ("create function sphinx_snippets returns string soname 'ha_sphinx.so'; drop function if exists missing; "
                          'drop function sphinx_snippets; select count(*) from mysql.func', 0),
    'stopwords': ("create table w (value varchar(30) primary key); insert into w values ('bell'); "
                  "create table t (id int primary key, c text); insert into t values (1, 'bell'); "
                  "set innodb_ft_user_stopword_table = 'shop/w'; create fulltext index words on t (c); "
                  "select count(*) from t where match (c) against ('bell')", 0),
    'ignored secondary key in a new table': ('create table t (id int primary key, n int unique) ignore select seq id, seq % 3 n '
                                             'from seq_1_to_9; select count(*) from t', 3),
    'duplicate in a load without checks': (f'create table t (id int primary key); {BULK}; insert ignore into t values (1), (2), (1); '
                                           'commit; select count(*) from t', 2),
    'duplicate in a load under a lock': (f'create table t (id int primary key); lock tables t write; {BULK}; '
                                         'insert ignore into t values (1), (2), (1); unlock tables; select count(*) from t', 2),
    'duplicate in a prepared load': ('create table t (id int primary key); prepare s from "insert ignore into t values (1), (2), (1)"; '
                                     f'{BULK}; execute s; commit; select count(*) from t', 2),
    'copy under ORACLE': (f"{ROWS}; set sql_mode = 'ORACLE'; create table u engine = InnoDB as select * from t; select count(*) from u", 2),
    'mode of a routine': ("set sql_mode = 'NO_DIR_IN_CREATE'; create procedure p() do 1; select sql_mode from mysql.proc where db = 'shop'",
                          'NO_DIR_IN_CREATE'),
    'copy by a client in latin1': ("create table t (e enum('ж') charset utf8mb4 primary key); insert into t values (1); set names latin1; "
                                   'create table u select * from t; select hex(e) from u', 'D0B6'),
    'lax table': ('set innodb_strict_mode = 0; create table t (id int primary key) key_block_size = 3; select count(*) from t', 0),
    'minimal rows': (f'{ROWS}; set binlog_row_image = MINIMAL; replace into t (id) values (1); select n from t where id = 1', None),
    'statement format': (f'{ROWS}; set binlog_format = STATEMENT; update t set n = crc32(uuid()) div 4 limit 1; select count(*) from t', 2),
    'objects that exist': (f'create table t (id int primary key); {EACH_UNLESS_EXISTS}; {EACH_UNLESS_EXISTS}; '
                           "execute immediate 'create view if not exists v as select 2 a'; select a from v", 1),
    'view with its attributes': (f'{APP}; create definer = app@localhost view v as select 1 a; '
                                 'alter definer = app@localhost view v as select 2 a; select a from v', 2),
    'virtual column without an index': (VIRTUAL.format('v date as (date(at)), w int as (n + 1), key (w)') + "; set time_zone = '+13:00', "
                                        'div_precision_increment = 0; insert into t (id, n) values (1, 1); select w from t', 2),
    'stored day': (VIRTUAL.format('v int as (day(at)) stored') + "; insert into t (id, at) values (1, '2024-01-02'); select v from t", 2),
    'upsert beside a stored day': (STALE.format('v int as (day(at)) stored') + '; alter table t force, algorithm = copy; '
                                   'insert into t (id) values (1) on duplicate key update n = 5; select n + v from t', 6),
    'stored day and a hash': (VIRTUAL.format('v int as (day(at)) stored, b text unique') + "; insert t (id, b) values (1, 'x'); "
                              "replace t (id, at, b) values (2, '2024-01-03', 'x'); update t set n = 1; select sum(v + n) from t", 4),
    'stored column without a zone': (VIRTUAL.format('v int as (at is null) stored, w int as (n + 1) stored, b text unique') +
                                     '; replace into t (id) values (1); select v from t', 1),
    'new table with an aggregate': (f'{ROWS}; create table `%` select max(id) `a%d` from (select id from t group by id) ids group by id '
                                    'order by max(id); insert into `%` values (); select count(*) from `%`', 3),
    'new table with a dropped default': (f'{ROWS}; alter table t alter n drop default; create table u select * from t; '
                                         'insert into u (id) values (3); select count(*) from u', 3),
    'change under a write lock': (f'{ROWS}; lock tables t write; alter table t add c int default 5; select max(c) from t', 5),
    'index under a write lock': (f'{ROWS}; lock tables t write; create index if not exists i on t (n); drop index if exists i on t; '
                                 'select max(n) from t', 2),
    'new table with a check': ("set time_zone = '+01:00'; create table c (j json) select '1' j; select j from c", '1'),
    'child with rows': (f'{ROWS}; create table c {CHILD} select 1 id; select id from c', 1),
    'unchecked child': (f'{ROWS}; set foreign_key_checks = 0; create table c {CHILD}; insert into c values (9); select id from c', 9),
    'temporary table': (f'{ROWS}; create temporary table x engine MEMORY select 3 id, 3 n; insert into t select * from x; '
                        'select max(n) from t', 3),
    'lock for reading': (f'{ENGINES}; select * from i for update; check table i; select count(*) from i', 0),
    'system table': (f"{APP}; update mysql.db set drop_priv = 'N' where user = 'app'; select drop_priv from mysql.db where user = 'app'",
                     'N'),
}
# One statement of each fails, and the client commits all the same.
FAILING = {
    'after a fragment': 'create trigger z after insert on t for each row signal sqlstate "45000"; set wsrep_trx_fragment_size = 1; begin; '
                        'insert into t select 1, 1',
    'in bulk, after another write': f'begin; insert into u values (1); '
                                    f'{IN_BULK} insert into t select seq, nullif(seq, 999) from seq_1_to_999',
    'in bulk, the second statement': f'begin; {IN_BULK} insert into t select seq, 1 from seq_1_to_2000; '
                                     f'{IN_BULK} insert into t values (3000, 1), (3001, null)',
    'in bulk, by a duplicate': f'begin; {IN_BULK} insert into t values (1, 1), (2, 2), (1, 3)',
    'in bulk, to a savepoint': f'begin; select * from u; savepoint s; {IN_BULK} insert into t select seq, 1 from seq_1_to_2000; '
                               'rollback to s; no statement',
}


def cases(table, default):
    """The default tier runs those that `default` names."""
    return [pytest.param(name, marks=() if name in default else pytest.mark.full) for name in table]


@pytest.fixture
def nodes(shared_cluster):
    shared_cluster.sql(1, 'create database shop')
    yield shared_cluster
    shared_cluster.await_healthy()
    shared_cluster.sql(1, 'drop database shop', 'drop user if exists app@localhost')


@contextmanager
def session(nodes, node=1, user='root'):
    nodes.drained(node)
    with pymysql.connect(unix_socket=nodes.socket(node), user=user, database='shop', autocommit=True, read_timeout=120) as connection:
        def run(statements):
            with connection.cursor() as cursor:
                for statement in statements.split('; '):
                    cursor.execute(statement)
                return cursor.fetchall()
        yield run


def error_of(run, statement):
    with pytest.raises(pymysql.MySQLError) as raised:
        run(statement)
    return raised.value.args


def answers(nodes, query):
    for node in nodes.nodes:
        nodes.drained(node)  # a login names its database before it can wait for the others
    return [nodes.sql(node, 'set wsrep_sync_wait = 15', query, database='shop') for node in nodes.nodes]


def require_equal(nodes):
    report = check.run(nodes)
    assert report['result'] == 'equal', report


@contextmanager
def option(nodes, name, value, before):
    nodes.option(1, name, value)
    try:
        yield
    finally:
        nodes.option(1, name, before)


@contextmanager
def behind_a_write_of_n2(nodes, write):
    """n1 does not apply the write before the block ends. Gives a function that waits until n2 has passed a further statement."""
    point = 'apply_monitor_slave_enter_sync'
    nodes.option(1, 'dbug', f'd,{point}')
    nodes.sql(2, 'set wsrep_sync_wait = 15', write)
    written = int(nodes.status(2, 'wsrep_last_committed'))
    try:
        until(lambda: nodes.status(1, 'wsrep_debug_sync_waiters') == point, 'the applier waits')
        yield lambda: until(lambda: int(nodes.status(2, 'wsrep_last_committed')) > written, 'the statement has its place in the order')
    finally:
        nodes.option(1, 'dbug', '')
        nodes.option(1, 'signal', point)


def client(nodes, script, *command):
    done = subprocess.run([*(command or ['mariadb', '--no-defaults']), '-uroot', '-S', nodes.socket(1)], input=script, capture_output=True,
                          check=False, timeout=300)
    assert done.returncode == 0 and b'ERROR' not in done.stderr, (done.stdout[-500:], done.stderr[-500:])
    return done.stdout


@pytest.mark.parametrize('name', cases(REFUSALS, ['default of a session', 'trigger on myisam']))
def test_refusal_names_the_way_round(nodes, name):
    statements, words = REFUSALS[name]
    before, _, last = statements.rpartition('; ')
    with session(nodes) as run:
        run(before or 'do 0')
        code, message = error_of(run, last)
        assert code in (1180, 1235) and message.startswith(REFUSED) and words in message, message
        assert run('select 1') == ((1,),)
    tables = answers(nodes, 'show tables')
    assert tables == tables[:1] * 3


@pytest.mark.parametrize('name', cases(WORKING, ['routine', 'time zone', 'upsert beside a stored day', 'random default',
                                                 'numbers without a key']))
def test_statement_works_on_all_nodes(nodes, name):
    statements, expected = WORKING[name]
    with session(nodes) as run:
        run(statements)
    assert answers(nodes, statements.rpartition('; ')[2]) == [((expected,),)] * 3


@pytest.mark.parametrize('name', cases(FAILING, ['after a fragment']))
def test_commit_keeps_no_undone_row(nodes, name):
    before, _, last = FAILING[name].rpartition('; ')
    with session(nodes) as run:
        run(f'create table t (id int primary key, n int not null); create table u (id int primary key); {before}')
        error_of(run, last)
        try:
            run('insert into u values (2); commit')
        except pymysql.OperationalError as error:
            assert error.args[0] == 1213
    rows = answers(nodes, 'select (select count(*) from t), group_concat(id) from u')
    assert rows == rows[:1] * 3


@pytest.mark.full
def test_errors_that_undo_no_sent_row_let_the_transaction_commit(nodes):
    with session(nodes) as run:
        run(f'{ROWS}; {BULK}, wsrep_trx_fragment_size = 1; insert ignore into t values (3, 3), (1, 1), (4, 4)')
        assert error_of(run, 'insert into t values (1, 1)')[0] == 1062
        run('commit')
    assert answers(nodes, 'select count(*) from t') == [((4,),)] * 3


@pytest.mark.parametrize('definition', ['view v as select 1', 'trigger z before insert on t for each row do 1',
                                        'event e on schedule every 1 year do do 1'])
def test_account_cannot_name_another_definer_even_without_strict_mode(nodes, definition):
    nodes.sql(1, *f'{ROWS}; {APP}'.split('; '), database='shop')
    with option(nodes, 'carillon.strict_mode', 'OFF', 'enforcing'), session(nodes, user='app') as run:
        assert 'denied' in error_of(run, f'create definer = root@localhost {definition}')[1]
        run(f'create {definition}')
    definers = ' union '.join(f"select definer from information_schema.{table} where {column}_schema = 'shop'"
                              for table, column in (('views', 'table'), ('triggers', 'trigger'), ('events', 'event')))
    assert answers(nodes, definers) == [(('app@localhost',),)] * 3


def test_account_without_super_makes_triggers_and_functions(nodes):
    nodes.sql(1, *f'{ROWS}; {APP}; set global log_bin_trust_function_creators = off'.split('; '), database='shop')
    with session(nodes, user='app') as run:
        run('create function f() returns int return 7; create trigger z before insert on t for each row set new.n = f(); '
            'insert into t values (3, 3); drop trigger z')
    assert answers(nodes, 'select max(n), f() from t') == [((7, 7),)] * 3


@pytest.mark.full
def test_privilege_on_one_column_of_a_system_table_reaches_no_other_column(nodes):
    nodes.sql(1, *APP.split('; '), 'grant select, update (alter_priv) on mysql.db to app@localhost')
    with session(nodes, user='app') as run:
        code, _ = error_of(run, "update mysql.db set grant_priv = 'Y' where user = 'app'")
    assert code in (1143, 1235)  # MariaDB 11.8 looks at the columns before it locks the table
    assert answers(nodes, "select grant_priv from mysql.db where user = 'app'") == [(('N',),)] * 3


@pytest.mark.full
def test_failed_replacement_behind_another_statement_of_the_request_drops_the_table_everywhere(nodes):
    with nodes.connect(1, database='shop', client_flag=CLIENT.MULTI_STATEMENTS) as connection, connection.cursor() as cursor:
        cursor.execute(f'{ROWS} ; create or replace table u select 1 id;create or replace table t (primary key (n)) select null n')
        with pytest.raises(pymysql.IntegrityError):
            while cursor.nextset():
                pass
    assert answers(nodes, 'show tables') == [(('u',),)] * 3


@pytest.mark.full
@pytest.mark.parametrize(('setting', 'remedy'), (('binlog_format = STATEMENT', 'binlog_format=ROW'),
                                                 ('div_precision_increment = 0', 'div_precision_increment')))
def test_write_under_a_lock_is_judged_behind_another_statement_of_the_request(nodes, setting, remedy):
    with nodes.connect(1, database='shop', client_flag=CLIENT.MULTI_STATEMENTS) as connection, connection.cursor() as cursor:
        cursor.execute(VIRTUAL.format('v double as (n / 7), key (v)'))
        cursor.execute(f'lock tables t write; set {setting}; insert into t (id, n, at) values (1, crc32(uuid()) div 4, now())')
        with pytest.raises(pymysql.MySQLError, match=remedy):
            while cursor.nextset():
                pass
    assert answers(nodes, 'select count(*) from t') == [((0,),)] * 3


@pytest.mark.full
@pytest.mark.parametrize('opening', ('select * from t, missing', "prepare s from 'select * from t'", 'show columns from t'))
def test_applier_gets_no_table_that_was_opened_with_another_precision(nodes, opening):
    with session(nodes, 2) as run:
        run('create table t (id int primary key, third decimal(9, 4) as (id / 3) stored)')
    with session(nodes) as run:
        run('flush local tables t; set div_precision_increment = 0')
        with suppress(pymysql.ProgrammingError):
            run(opening)
    nodes.sql(2, 'insert into shop.t (id) values (1)')
    assert answers(nodes, 'select concat(third) from t') == [(('0.3333',),)] * 3


@pytest.mark.full
def test_digest_opens_its_table_with_the_precision_that_was_just_set(nodes):
    with session(nodes) as run:
        run('create table earlier (id int primary key)')
    try:
        for node in nodes.nodes:
            nodes.sql(node, 'set global div_precision_increment = 0')
        with session(nodes) as run:
            run('create table t (id int primary key, third decimal(9, 4) as (id / 3) stored); insert into t (id) values (1)')
        assert answers(nodes, 'select concat(third) from t') == [(('0.0000',),)] * 3
    finally:
        for node in nodes.nodes:
            nodes.sql(node, 'set global div_precision_increment = default')


@pytest.mark.full
def test_kill_does_not_stop_a_statement_that_the_other_nodes_have_run(nodes):
    with session(nodes) as run, ThreadPoolExecutor(1) as thread:
        (connection,), = run(f'{ROWS}; set wsrep_sync_wait = 0; select connection_id()')
        with behind_a_write_of_n2(nodes, 'insert into shop.t values (3, 3)') as await_statement:
            done = thread.submit(run, 'alter table t add c int default 5, algorithm = copy')
            await_statement()
            nodes.sql(1, f'kill query {connection}')
        done.result()
    assert answers(nodes, 'select sum(c) from t') == [((15,),)] * 3


@pytest.mark.full
def test_killed_connection_finishes_its_ddl_and_runs_nothing_after_it(nodes):
    with session(nodes) as run, ThreadPoolExecutor(1) as thread:
        (connection,), = run(f'{ROWS}; select connection_id()')
        program = 'begin not atomic alter table t add c int default 5, algorithm = copy;\ndrop table t;\nend'
        with behind_a_write_of_n2(nodes, 'insert into shop.t values (3, 3)') as await_statement:
            error = thread.submit(error_of, run, program)
            await_statement()
            nodes.sql(1, f'kill connection {connection}')
        assert error.result()[0] == 2013
    until(lambda: not nodes.sql(1, f'select 1 from information_schema.processlist where id = {connection}'), 'the session has ended')
    assert answers(nodes, 'select sum(c) from t') == [((15,),)] * 3


@pytest.mark.full
@pytest.mark.parametrize('origin', [1, 2])
def test_ddl_is_not_the_victim_of_a_deadlock_with_lock_tables(nodes, origin):
    """LOCK TABLES has a weak lock, and waits behind a writer for a stronger one. DDL then waits for the weak lock."""
    waiting = "select 1 from information_schema.processlist where info = 'lock tables t read' and state like 'Waiting%'"
    with session(nodes) as write, session(nodes) as lock, ThreadPoolExecutor(1) as thread:
        write(f'{ROWS}; begin; insert into t values (3, 3)')
        locked = thread.submit(error_of, lock, 'lock tables t read')
        until(lambda: nodes.sql(1, waiting), 'LOCK TABLES waits')
        nodes.sql(origin, 'drop table shop.t')
        assert locked.result()[0] == 1146
    assert answers(nodes, 'show tables') == [()] * 3


@pytest.mark.full
@pytest.mark.parametrize('ddl', ['alter table t nowait add key (n)', 'create index n on t (n) wait 0',
                                 'set statement lock_wait_timeout = 0 for alter table t add key (n)'])
def test_own_timeout_of_ddl_does_not_fail_it_on_other_nodes(nodes, ddl):
    with session(nodes) as run, session(nodes, 2) as read:
        run(ROWS)
        read('set wsrep_sync_wait = 15; begin; select * from t')
        assert run(f'set innodb_lock_wait_timeout = 3; {ddl}; select @@innodb_lock_wait_timeout') == ((3,),)
        assert answers(nodes, 'select count(*) from t force index (n)') == [((2,),)] * 3


@pytest.mark.full
def test_read_only_node_lets_no_account_change_the_others(nodes):
    nodes.sql(1, *APP.split('; '), 'set global read_only = on')
    try:
        with session(nodes, user='app') as run:
            for statement in ('create procedure p() do 1', "set password = password('x')"):
                assert 'read_only=ON' in error_of(run, statement)[1]
        nodes.sql(1, 'create procedure shop.q() do 1')
    finally:
        nodes.sql(1, 'set global read_only = off')
    assert answers(nodes, "select name from mysql.proc where db = 'shop'") == [(('q',),)] * 3


def await_long_wait(nodes, node):
    """The server looks for a session's client after each second of its wait for a metadata lock."""
    query = "select 1 from information_schema.processlist where state like 'Waiting for table metadata%' and time_ms > 2500"
    until(lambda: nodes.sql(node, 'set wsrep_sync_wait = 0', query), 'a session waits for the lock')


@pytest.mark.full
def test_ddl_outlasts_its_client_and_a_kill_of_its_account(nodes):
    nodes.sql(1, *APP.split('; '))
    with session(nodes) as lock:
        lock(f'{ROWS}; lock tables t read')
        with pymysql.connect(unix_socket=nodes.socket(1), user='app', read_timeout=0.5) as impatient:
            assert error_of(impatient.query, 'alter table shop.t add c int default 5')[0] == 2013
        await_long_wait(nodes, 1)
        assert 'by their ids' in error_of(lock, 'kill user app')[1]
    assert answers(nodes, 'select sum(c) from t') == [((10,),)] * 3


def break_trigger(nodes, node):
    """Parsing the long trigger takes far more time than the statement that opens its table is given."""
    with session(nodes, node) as run:
        run('set wsrep_sync_wait = 15; select 1 from t; flush local tables; set wsrep_sync_wait = 0')
        assert error_of(run, 'set statement max_statement_time = 0.02 for insert into t values (3, 3)')[0] == 1969


@pytest.mark.full
def test_session_that_is_stopped_while_it_opens_a_table_leaves_no_broken_trigger(nodes):
    size = answers(nodes, 'select @@table_open_cache')
    with session(nodes) as run:
        run(f'{ROWS}; create trigger z before insert on t for each row set new.n = 7 in ({"1, " * 1_000_000} 7)')
        break_trigger(nodes, 1)
        run('insert into t values (3, 3)')
        for node in nodes.nodes:
            break_trigger(nodes, node)
        run('create trigger y before insert on t for each row set new.n = new.n + 1; insert into t values (4, 4)')
    assert answers(nodes, 'select n from t where id > 2') == [((1,), (2,))] * 3
    assert answers(nodes, 'select count(*) from information_schema.triggers where trigger_schema = database()') == [((2,),)] * 3
    assert answers(nodes, 'select @@table_open_cache') == size


@pytest.mark.full
def test_row_that_is_ordered_just_before_a_default_of_a_node_withdraws_the_statement(nodes):
    with session(nodes) as run, ThreadPoolExecutor(1) as thread, option(nodes, 'repl.causal_read_timeout', '0.1', '30'):
        run('create table t (id int primary key); set wsrep_sync_wait = 0')
        with behind_a_write_of_n2(nodes, 'insert into shop.t values (1)') as await_statement:
            error = thread.submit(error_of, run, 'alter table t add u int default @@port')
            await_statement()
        assert 'has just inserted rows' in error.result()[1]
        run('insert into t values (2)')
    assert answers(nodes, 'select * from t') == [((1,), (2,))] * 3


@pytest.mark.full
def test_replay_computes_in_the_time_zone_of_its_session(nodes):
    replays = int(nodes.status(1, 'wsrep_local_replays'))
    with session(nodes) as run, ThreadPoolExecutor(1) as thread:
        run(f'{ROWS}; create table d (id int primary key, at timestamp, day date as (date(at)) stored, note text unique, '
            'foreign key (id) references t (id))')
        run("set time_zone = '+13:00'; begin; insert into d (id, at) values (1, '2024-01-02 00:30')")
        with behind_a_write_of_n2(nodes, 'update shop.t set n = 7') as await_statement:
            commit = thread.submit(run, 'commit')
            await_statement()
        commit.result()
        assert run('select @@time_zone') == (('+13:00',),)
    assert int(nodes.status(1, 'wsrep_local_replays')) == replays + 1
    assert answers(nodes, 'select cast(day as char) from d') == [(('2024-01-02',),)] * 3


@pytest.mark.full
def test_only_an_error_that_undoes_earlier_rows_aborts_the_transaction(nodes):
    """Both statements get error 1180: the first from a rule of the server, the second after InnoDB has rolled back."""
    with session(nodes) as run, session(nodes) as other:
        run(f'{ROWS}; set global wsrep_mode = REPLICATE_ARIA; create table a (id int) engine Aria; begin; insert into t values (3, 3)')
        assert error_of(run, 'insert into a values (1)')[0] == 1180
        run("commit; set global wsrep_mode = ''")
        other('begin; select * from t where id = 1 for update')
        run('set innodb_lock_wait_timeout = 0; begin; insert into t values (4, 4)')
        assert error_of(run, 'select * from t for update skip locked')[0] == 1180
        assert error_of(run, 'commit')[0] == 1213
    assert answers(nodes, 'select max(id) from t') == [((3,),)] * 3


@pytest.mark.full
def test_older_foreign_key_does_not_cascade_into_versions(nodes):
    with session(nodes) as run:
        with option(nodes, 'carillon.strict_mode', 'permissive', 'enforcing'):
            run(f'{ROWS}; create table c (id int primary key, p int references t (id) on delete cascade) with system versioning')
        run('insert into c values (1, 1); update t set n = 5; delete from t where id = 2')
        run('set wsrep_trx_fragment_size = 1; insert into c values (2, 1); set wsrep_trx_fragment_size = 0')
        assert "child's rows first" in error_of(run, 'delete from t')[1]
        run('delete from c; delete from t')
    require_equal(nodes)


@pytest.mark.full
@pytest.mark.parametrize('objects, write', [
    ('alter table i add u uuid default uuid()', 'insert into i (id) values (1)'),
    ('create trigger z before update on i for each row set new.id = rand()', 'update i set id = 2'),
    ('create function f() returns int return @@port; create view v as select f() id', 'insert into i select * from v'),
    ('create table j (id int) engine MyISAM; create trigger y before insert on j for each row set new.id = connection_id(); '
     'create procedure p() insert into j values (1); create trigger z after insert on i for each row call p', 'insert into i values (1)')])
def test_write_that_travels_as_text_has_no_varying_function_behind_it(nodes, objects, write):
    with session(nodes) as run:
        run(f'{ENGINES}; set global wsrep_mode = REPLICATE_MYISAM')
        try:
            run(f'{objects}; create table plain (id int default (1 + 1)) engine MyISAM')
            assert 'behind it' in error_of(run, write)[1]
            run('insert into plain values ()')
        finally:
            run('set global wsrep_mode = default')
    assert answers(nodes, 'select * from plain') == [((2,),)] * 3


@pytest.mark.full
def test_prepared_write_that_travels_as_text_runs_once(nodes):
    steps = "prepare s from 'insert into i values (1)'; execute s; insert into i values (2)"
    with session(nodes) as run, nodes.connect(1, database='shop', client_flag=CLIENT.MULTI_STATEMENTS) as link, link.cursor() as together:
        run(f'{ENGINES}; set global wsrep_mode = REPLICATE_MYISAM')
        try:
            run(f"{steps}; execute immediate 'insert into i values (3)'")
            together.execute(f'create procedure p() begin {steps}; end; {steps}; call p()')
            while together.nextset():
                pass
        finally:
            run('set global wsrep_mode = default')
    assert answers(nodes, 'select id, count(*) from i group by id') == [((1, 3), (2, 3), (3, 1))] * 3


@pytest.mark.full
def test_account_changes_itself(nodes):
    nodes.sql(1, 'create user app@localhost', 'grant all on *.* to app@localhost')
    with session(nodes, user='app') as run:
        run('alter user current_user() with max_queries_per_hour 999')
    assert answers(nodes, 'select user from mysql.user where max_questions = 999') == [(('app',),)] * 3


@pytest.mark.full
def test_new_table_has_the_collation_that_another_session_gave_its_database(nodes):
    with session(nodes) as run:
        nodes.sql(2, 'alter database shop collate utf8mb4_bin')
        nodes.drained(1)
        run('create table t (id int primary key)')
    assert answers(nodes, "select table_collation from information_schema.tables where table_schema = 'shop'") == [(('utf8mb4_bin',),)] * 3


@pytest.mark.full
def test_permissive_mode_warns_and_off_is_silent(nodes):
    with session(nodes) as run:
        run(f'{ENGINES}; insert into t values (1)')
        for mode, warnings in (('permissive', [1235]), ('off', [])):
            with option(nodes, 'carillon.strict_mode', mode, 'enforcing'):
                for statement in ('insert into m values (1)', f'alter table t add {mode} int default (0 * @@port)'):
                    assert [code for _, code, _ in run(f'{statement}; show warnings')] == warnings


def test_writes_that_stay_on_one_node_are_counted(nodes):
    def counters():
        return [int(nodes.status(1, f'Carillon_guard_writes_{name}')) for name in ('to_local_tables', 'with_wsrep_off')]
    local, off = counters()
    with session(nodes) as run:
        run(ENGINES)
        with option(nodes, 'carillon.local_tables', 'other.*, `shop`.m*', 'none'):
            run('insert into m values (2)')
            assert 'shop.i' in error_of(run, 'insert into i values (1)')[1]
        run('set wsrep_on = off; insert into i values (1)')
    assert counters() == [local + 1, off + 1]


def test_new_table_of_another_engine_becomes_innodb_with_a_warning(nodes):
    with session(nodes) as run:
        for engine in 'MyISAM', 'Aria', 'MEMORY':
            (_, code, text), = run(f'create or replace table t (id int) engine = {engine}; show warnings')
            assert code == 1266 and 'carillon.local_tables' in text
            run('insert delayed into t values (1)')
            assert answers(nodes, f'select count(*), ({ENGINE_OF_T}) from t') == [((1, 'InnoDB'),)] * 3
        assert 'MEMORY' in run('create temporary table x (id int) engine MEMORY; show create table x')[0][1]


@pytest.mark.full
def test_each_table_of_a_request_becomes_innodb(nodes):
    with nodes.connect(1, database='shop', client_flag=CLIENT.MULTI_STATEMENTS) as connection, connection.cursor() as cursor:
        cursor.execute('create table t (id int) engine Aria row_format page;create table u (id int) row_format=fixed engine=MyISAM;'
                       'insert into t values (1); insert into u values (2)')
        while cursor.nextset():
            pass
    assert answers(nodes, 'select * from t, u') == [((1, 2),)] * 3


@pytest.mark.full
def test_command_of_a_refusal_converts_a_table_whose_rows_all_nodes_have(nodes):
    with session(nodes) as run:
        run(ENGINES)
        for node in nodes.nodes:
            with session(nodes, node) as alone:
                alone('set wsrep_on = off; insert into i values (1), (2)')
        run(error_of(run, 'insert into i values (3)')[1].split('Run ')[1].split(',')[0])
        run('insert into i values (3)')
    assert answers(nodes, 'select sum(id) from i') == [((6,),)] * 3


@pytest.mark.full
def test_dump_of_all_databases_is_restored_on_all_nodes(nodes):
    nodes.sql(1, *f'{ROWS}; {APP}; create procedure p() do 1; create view v as select * from t'.split('; '), database='shop')
    dump = client(nodes, b'', 'mariadb-dump', '--no-defaults', '--single-transaction', '--all-databases', '--flush-privileges')
    nodes.sql(1, 'drop database shop', 'drop user app@localhost')
    client(nodes, dump)
    assert answers(nodes, "select count(*), (select db from mysql.db where user = 'app'), @@wsrep_mode from v") == [((2, 'shop', ''),)] * 3
    require_equal(nodes)


@pytest.mark.full
def test_time_zones_are_loaded_on_all_nodes(nodes):
    zones = subprocess.run(['mariadb-tzinfo-to-sql', packaged('/usr/share/zoneinfo') + '/Pacific'], capture_output=True, check=True).stdout
    client(nodes, b'use mysql;\n' + zones)
    with session(nodes) as run:
        run("set time_zone = 'Auckland'; create table t (id int primary key, at timestamp default '2024-01-02 00:30:00'); "
            'insert into t (id) values (1)')
    assert answers(nodes, 'select unix_timestamp(default(at)) from t') == [((1704108600,),)] * 3


@pytest.mark.full
def test_upgrade_and_secure_installation_leave_the_nodes_equal(nodes, tmp_path):
    nodes.sql(1, "create user ''@localhost", "create user root@'10.%'")
    client(nodes, b'', 'mariadb-upgrade', '--no-defaults', '--force')
    (tmp_path / 'my.cnf').write_text(f'[client]\nsocket = {nodes.socket(1)}\n')
    done = subprocess.run(['mariadb-secure-installation', f'--defaults-file={tmp_path}/my.cnf'], input='\nn\nn\ny\ny\ny\ny\n',
                          capture_output=True, text=True, cwd=tmp_path, check=False, timeout=120)
    assert 'All done' in done.stdout and 'ERROR' not in done.stdout + done.stderr, done
    assert answers(nodes, "select count(*) from mysql.global_priv where user = '' or host = '10.%'") == [((0,),)] * 3
    require_equal(nodes)
