# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Statements that MariaDB alone would replicate wrongly. The client gets what a plain server answers, and each node has that server's
dump afterwards."""
import subprocess

import pymysql
import pytest

from rig import ROOT, binlogs, until, versions

# n1 has no binary log, so both of the server's ways to collect a write set are tried.
pytestmark = [pytest.mark.full, pytest.mark.servers(EXTRA='--wsrep-gtid-mode=ON --wsrep-gtid-domain-id=7 --server-id=1',
                                                    EXTRA2=binlogs.LOGGING, EXTRA3=binlogs.LOGGING)]
ROWS = 'create table t (id int primary key, n int); insert into t values (1, 1), (2, 2)'
TIMES = 'create table t (id int primary key, n int, at timestamp null, {})'
EAST = "set time_zone = '+13:00'"
WRITES = ("insert into t (id, n, at) values (1, 1, '2024-01-02 00:30'), (2, 2, '2024-01-03 00:30'), (3, 3, null); "
          "update t set at = at + interval 1 day where id = 1; replace into t (id, n, at) values (3, 4, '2024-01-05 00:30'); "
          'insert into t (id) values (2) on duplicate key update n = 7; delete from t where id = 1; select * from t')
APP = 'create user app@localhost; grant all on shop.* to app@localhost'
CREATOR = 'create user app@localhost; grant create routine on shop.* to app@localhost'
AFRESH = ('drop database if exists shop', 'create database shop charset utf8mb4', 'drop user if exists app@localhost, ü@localhost')
PROGRAMS = {
    'stored day': f"{TIMES.format('v date as (date(at)) stored')}; {EAST}; {WRITES}",
    'stored day and a hash': f"{TIMES.format('v date as (date(at)) stored, b text unique')}; {EAST}; {WRITES}",
    'indexed day': f"{TIMES.format('v date as (date(at)), key (v)')}; {EAST}; {WRITES}",
    'indexed day in fragments': f"{TIMES.format('v date as (date(at)), key (v)')}; {EAST}; begin; {WRITES}; commit",
    'indexed day under a lock': f"{TIMES.format('v date as (date(at)), key (v)')}; lock tables t write; {EAST}; {WRITES}; unlock tables",
    'row found by a day': f'create table t (id int, n int, at timestamp null, v date as (date(at))); {EAST}; begin; {WRITES}; commit',
    'zone of one statement': TIMES.format('v date as (date(at)) stored, b text unique') + "; begin; set statement time_zone = '+13:00' for "
                             "insert into t (id, at) values (1, '2024-01-02'); commit; insert into t (id, at) values (2, '2024-01-02')",
    'copy with a stored day': f'{EAST}; create table t (at timestamp primary key, v date as (date(at)) stored, b text unique) '
                              "select '2024-01-02 00:30' at",
    'parameters in DDL': "execute immediate 'create table t (id int primary key, c text default ?)' using 'it''s'; "
                         "insert t (id) value (1); prepare s from 'alter table t add n int default ?'; execute s using 7; "
                         "execute immediate 'create table u select * from t where n = ?' using 7; select @@slow_query_log",
    'parameter in a procedure': "create procedure p(n int) execute immediate 'create table t (id int default ?)' using n; call p(7); "
                                'select @@slow_query_log',
    'replacement': f'{ROWS}; create table u like t; create trigger z before insert on u for each row set new.n = 0; '
                   'create or replace table u select * from t; create or replace table shop.u (primary key (id)) select id + 5 id from t; '
                   "prepare s from 'create or replace table u select max(id) + 1 > 0 is true id from t'; execute s; execute s",
    'replacement in a procedure': f'{ROWS}; create procedure p(least int) create or replace table u select * from t where id >= least; '
                                  'call p(1); call p(2)',
    'replacement by a wrong query': f'{ROWS}; create table u select * from t; create or replace table u select missing from t; '
                                    'create or replace table u select * from missing; create or replace table u select * from u; '
                                    'create view v as select 1; create or replace table v select 1; insert into u values (3, 3)',
    'replacement that fails in its rows': f'{ROWS}; create or replace table t (primary key (n)) select 1 n union all select 1; show tables',
    'replacement that fails in its columns': f'{ROWS}; create or replace table t select 1 n, 2 n; show tables',
    'replacement of a parent': f'{ROWS}; create table c (p int references t (id)); create or replace table t select 1 n; select * from t',
    'replacement behind a temporary table': f'{ROWS}; create or replace temporary table t select 8 id; '
                                            'create or replace table t select 7 id',
    'replacement in latin1': 'in latin1; create table ä (id int); create or replace table ä select 7 id',
    'copy with partitions': f'{ROWS}; create table p (primary key (id)) partition by hash (id) partitions 3 select * from t; '
                            'create or replace table p (primary key (id)) partition by range (id) (partition a values less than (2), '
                            'partition b values less than maxvalue) select * from t; select * from p partition (b); '
                            'create table u (id int) partition by list (id) (partition a values in (1)) select id from t',
    **{f'copy under {mode}': f"create table t (id int primary key, d date, at timestamp on update now(), e enum('a\\\\b', '')); "
                             f"insert into t values (1, null, '2024-01-02', 1); set sql_mode = '{mode}'; create table u (k serial, "
                             "key (id) using btree) charset utf8mb3 comment 'copy' select * from t; select @@sql_mode"
       for mode in ('ANSI', 'ORACLE', 'MYSQL40', 'NO_BACKSLASH_ESCAPES,EMPTY_STRING_IS_NULL')},
    'copy with question marks': "create table t (e enum('y', '?') default '?', c varchar(20) default 'où? ''x''?', d text default '?'); "
                                'insert into t values (); create table u select * from t',
    'view that keeps its attributes': f'{APP}; create algorithm = merge definer = app@localhost sql security invoker view v as select 1 a; '
                                      'alter view v as select 2 a; show create view v; alter algorithm = temptable view v (b) as select 3; '
                                      'show create view v; alter definer = current_user view v as select 4 with check option',
    'view of its own account': f'{APP}; as app; create sql security invoker view v as select 1 a; alter view v as select 2 a',
    'view on some columns': f'{ROWS}; create user app@localhost; grant create view on shop.* to app@localhost; '
                            'grant select (id) on t to app@localhost; as app; create view v as select id, count(*) c from t group by id',
    'names in latin1': f"{ROWS}; create user ü@localhost; in latin1; create procedure ä(ö int) comment 'café' select 'é', ö; "
                       "create function é() returns enum('à') deterministic return 'à'; create view è (ù) as select 'ß'; "
                       "/*!50001 create or replace */ /*!50013 definer = ü@localhost */ /*!50001 view ì as select 'ß' */; "
                       'create definer = ü@localhost trigger ò before insert on t for each row set new.n = 1; '
                       'create table á (id int); create temporary table x (id int); drop table x, á',
    'privileges on a routine in latin1': f'{CREATOR}; in latin1 app; create procedure ä() do 1',
    'routine that exists': f'create procedure p() do 1; {CREATOR}; as app; create procedure if not exists p() do 2',
    'glued words': f'{ROWS}; create procedure p() select 1/*!as*/b',
    'temporary table in a swap': f'{ROWS}; create temporary table u like t; rename table t to old, u to t; select * from t',
    'temporary table that hides one': f'{ROWS}; create temporary table t (id int); rename table t to u; delete from t',
    'system table, prepared': f"{APP}; prepare s from 'update mysql.db set drop_priv = ? where user = ?'; execute s using 'N', 'app'; "
                              'select @@slow_query_log',
    'system table in a transaction': f"{ROWS}; {APP}; set autocommit = 0; select * from t; update mysql.db set drop_priv = 'N' "
                                     "where user = 'app'; insert into t values (3, 3); rollback; begin; update mysql.db set select_priv = "
                                     "'N' where user = 'app'; flush privileges; insert into t values (4, 4); commit",
    'system table with a query': f"{APP}; insert into mysql.db (host, db, user, select_priv) select host, 'other', user, drop_priv "
                                 "from mysql.db where user = 'app'; update mysql.db d join mysql.user u using (user, host) "
                                 "set d.drop_priv = u.drop_priv where user = 'app'; delete from mysql.db where db = 'shop' and user in "
                                 '(select user from mysql.user); flush privileges',
    'statistics under a read lock': f'{ROWS}; lock tables t read; analyze table t',
    'row of a sequence': 'create sequence s; select nextval(s); begin; insert into s values (50, 1, 900, 1, 7, 0, 1, 3); commit; '
                         'select nextval(s); insert into s values (5, 9, 1, 1, 1, 0, 0, 0); select nextval(s)',
    'lock on a sequence': f'{ROWS}; create sequence s nocache; create view v as select nextval(s) n; flush tables; '
                          'lock tables s read local, t read, v read; select * from s; select * from v; unlock tables; '
                          'lock tables s read, missing read; insert into t values (nextval(s) + 5, 0)',
    'default from a sequence': f'{ROWS}; create sequence s nocache; select nextval(s); alter table t add k int default nextval(s) unique; '
                               'insert into t (id) values (3); create table u (n int); insert into u values (2), (1); '
                               'alter table u add k bigint primary key default next value for s',
    'default of the client': f'{ROWS}; {APP}; as app; alter table t add u text default user(), add c varchar(99) default current_user, '
                             "add d text default concat('by ', current_user()); as root; insert into t (id) values (3)",
    'temporary sequence': 'create sequence s nocache; create temporary sequence s; alter sequence s restart 50 cache 7; select nextval(s); '
                          'create temporary sequence r; alter sequence r increment 2; select nextval(r), nextval(r); '
                          'create table t (n int)',
}
IN_FRAGMENTS = {'indexed day in fragments'}


def outcome(connection, statement):
    with connection.cursor() as cursor:
        try:
            return statement, cursor.execute(statement), tuple(cursor.fetchall())
        except pymysql.MySQLError as error:
            return statement, *error.args


def outcomes(socket, statements, first='do 0'):
    """`as USER` goes on in a new session, and so does `in CHARSET`, which a user may follow."""
    def connect(charset='utf8mb4', user='root'):
        return pymysql.connect(unix_socket=socket, user=user, charset=charset, database='shop', autocommit=True, read_timeout=120,
                               init_command=first)
    connection, results = connect(), []
    for statement in statements.split('; '):
        word, *rest = statement.split()
        if word in ('as', 'in'):
            connection.close()
            connection = connect(*rest) if word == 'in' else connect(user=rest[0])
        else:
            results.append(outcome(connection, statement))
    connection.close()
    return results


def state(socket):
    """The dump has no generated values, and does not read their indexes."""
    dump = subprocess.run(['mariadb-dump', '--no-defaults', '-uroot', '-S', socket, '--compact', '--routines', 'shop'],
                          capture_output=True, check=True, timeout=120).stdout.decode('utf8', 'backslashreplace')
    (_, _, tables), = outcomes(socket, "show full tables where table_type = 'BASE TABLE'")
    accounts = ("select user, db, select_priv, drop_priv from mysql.db where user <> '' and user <> 'PUBLIC' order by 1, 2; "
                'select user, routine_name, proc_priv from mysql.procs_priv order by 1, 2')
    rows = ''.join(f'select * from `{name}` order by 1; check table `{name}`; ' for name, _ in tables)
    return dump.splitlines(), outcomes(socket, rows + accounts, EAST)


def gtids(nodes):
    return [{gtid for gtid in nodes.sql(node, 'select @@gtid_binlog_pos')[0][0].split(',') if gtid.startswith('7-')} for node in (2, 3)]


def states(nodes):
    for node in nodes.nodes:
        nodes.drained(node)
    assert all(nodes.healthy(node) for node in nodes.nodes)
    assert gtids(nodes)[0] == gtids(nodes)[1]
    return [state(nodes.socket(node)) for node in nodes.nodes]


@pytest.fixture(name='nodes')
def cluster_with_a_database(shared_cluster, shared_lone_server):
    shared_lone_server.sql(*AFRESH)
    shared_cluster.sql(1, *AFRESH)
    shared_cluster.drained(2)
    return shared_cluster


@pytest.mark.parametrize('node', [1, 2])
@pytest.mark.parametrize('name', PROGRAMS)
def test_program_does_what_it_does_on_one_server(nodes, shared_lone_server, name, node):
    expected = outcomes(shared_lone_server.socket, PROGRAMS[name])
    assert outcomes(nodes.socket(node), PROGRAMS[name], f'set wsrep_trx_fragment_size = {int(name in IN_FRAGMENTS)}') == expected
    assert states(nodes) == [state(shared_lone_server.socket)] * 3


@pytest.mark.parametrize('key', ['primary key (id)', 'primary key (at), unique (id) using hash', 'primary key (id), unique (v)'])
@pytest.mark.parametrize('kind', ['date', 'text'])
def test_upsert_in_another_zone_stores_what_an_update_would(nodes, shared_lone_server, key, kind):
    """A plain server's upsert forgets to store a value that only the time zone has changed."""
    before = (f'create table t (id int, n int, at timestamp, w int as (n + 1), v {kind} as (nullif(date(at), 20240101)) stored, '
              f"key (w), {key}); insert into t (id, at) values (1, '2024-01-01 23:00'), (2, '2024-01-05 23:00'); {EAST}; ")
    outcomes(shared_lone_server.socket, before + 'update t set n = 5, at = at')
    outcomes(nodes.socket(1), before + 'insert into t (id, at) values (1, now()) on duplicate key update n = 5; '
                                       "replace into t (id, n, at) values (2, 5, '2024-01-06 12:00')")
    assert states(nodes) == [state(shared_lone_server.socket)] * 3


@pytest.mark.parametrize('write', ["replace into t values (1, 7, default, 'b')",
                                   "insert into t (id) values (1) on duplicate key update c = 'b'"])
def test_upsert_mends_an_outdated_stored_value_on_all_nodes(nodes, write):
    """The server's UPDATE of several tables computes stored columns before the trigger runs."""
    outcomes(nodes.socket(1), 'create table t (id int primary key, n int, twice int as (2 * n) stored, c char); '
                              'insert into t (id, n) values (1, 0); create trigger z before update on t for each row set new.n = 7; '
                              f'update t x join t y on x.id = y.id set x.n = 1, y.n = 1; {write}')
    for node in nodes.nodes:
        nodes.drained(node)
    assert [nodes.sql(node, 'select * from shop.t') for node in nodes.nodes] == [((1, 7, 14, 'b'),)] * 3


@pytest.mark.parametrize('node', [1, 2])
@pytest.mark.parametrize('engine', ['MyISAM', 'MEMORY'])
def test_rows_of_a_local_table_stay_on_their_node_beside_those_of_innodb(nodes, engine, node):
    nodes.option(node, 'carillon.local_tables', 'shop.own')
    answers = outcomes(nodes.socket(node), f'{ROWS}; create sequence s nocache; create table own (id int primary key) engine {engine}; '
                       'insert into own values (7), (8); begin; delete from own where id = 7; insert into t values (3, 3); savepoint p; '
                       'insert into own values (nextval(s)); update t join own on t.id = own.id set t.n = 9, own.id = 5; commit; '
                       'create trigger z after delete on t for each row delete from own where id = 8; delete from t where id = 2; '
                       'begin; update t set n = n; insert into own values (6); commit')
    nodes.option(node, 'carillon.local_tables', 'none')
    for each in nodes.nodes:
        nodes.drained(each)
        assert nodes.sql(each, 'select * from shop.t') == ((1, 9), (3, 3)), answers
        assert nodes.sql(each, 'select id from shop.own order by id') == (((5,), (6,)) if each == node else ()), answers


def test_values_of_a_new_column_are_not_drawn_again(nodes):
    outcomes(nodes.socket(1), f'{ROWS}; create sequence s; select nextval(s)')
    nodes.drained(2)
    outcomes(nodes.socket(2), 'alter table t add k bigint default nextval(s)')
    for node in nodes.nodes:
        nodes.sql(node, 'set wsrep_sync_wait = 7', f'insert into shop.t (id) values (10 + {node})')
    first, *others = states(nodes)
    assert others == [first] * 2 and nodes.sql(1, 'select count(distinct k) from shop.t') == ((5,),)


def run_tool(*command):
    done = subprocess.run(command, capture_output=True, text=True, check=False, timeout=300)
    assert done.returncode == 0 and 'CRITICAL' not in done.stderr, (done.stdout[-999:], done.stderr[-999:])


SHOP = (f"create sequence s nocache; do setval(s, 70); {TIMES.format('v date as (date(at)) stored')}; insert into t (id, at) "
        "select seq, '2024-01-01' + interval seq hour from seq_1_to_300; create table c (id int primary key references t (id)); "
        'insert into c select id from t; create view w as select * from t; create procedure p() do 1; '
        'create trigger z before insert on c for each row set new.id = new.id')


@pytest.mark.long
def test_myloader_restores_what_mydumper_has_read(nodes, shared_lone_server, tmp_path):
    run_tool(f'{ROOT}/build/install-packages', 'mydumper')
    for number, socket in enumerate((shared_lone_server.socket, nodes.socket(1))):
        outcomes(socket, SHOP)
        login = ('--defaults-file=/dev/null', '-u', 'root', '-S', socket)
        run_tool('mydumper', *login, '-B', 'shop', '-o', tmp_path / str(number), '--triggers', '--routines', '--rows', '100')
        outcomes(socket, 'drop database shop; create database shop charset utf8mb4')
        run_tool('myloader', *login, '-d', tmp_path / str(number), '--overwrite-tables')
    assert states(nodes) == [state(shared_lone_server.socket)] * 3


@pytest.mark.long
def test_pt_online_schema_change_alters_a_parent(nodes, shared_lone_server):
    run_tool(f'{ROOT}/build/install-packages', 'percona-toolkit')
    for socket in shared_lone_server.socket, nodes.socket(1):
        outcomes(socket, SHOP)
        run_tool('pt-online-schema-change', '--execute', '--alter', 'add x int default 5', '--alter-foreign-keys-method',
                 'rebuild_constraints', '--recursion-method', 'none', '--no-version-check', f'D=shop,t=t,S={socket},u=root')
    assert states(nodes) == [state(shared_lone_server.socket)] * 3


@pytest.mark.long
def test_node_of_the_last_release_gets_only_what_it_applies_rightly(shared_lone_server, cluster):
    cluster.stop(3)
    cluster.settings['EXTRA3'] = f'{binlogs.LOGGING} --wsrep-provider={versions.released()}/dist/lib/libcarillon.so'
    cluster.start(3)
    cluster.await_healthy()
    cluster.sql(1, 'create database shop')
    refused = PROGRAMS['stored day and a hash'].split('; update')[0], PROGRAMS['routine that exists']
    until(lambda: outcomes(cluster.socket(1), 'create or replace sequence cached')[-1][1] == 1235, 'n1 has heard of the older node')
    for program in refused:
        assert 'Carillon refuses this' in outcomes(cluster.socket(1), program)[-1][2]
    for name in ('parameters in DDL', 'replacement', 'replacement that fails in its rows', 'copy with partitions', 'copy under ORACLE',
                 'view that keeps its attributes', 'names in latin1', 'temporary table in a swap', 'system table in a transaction'):
        shared_lone_server.sql(*AFRESH)
        cluster.sql(1, *AFRESH)
        program = PROGRAMS[name].replace('k serial, ', '')  # generated keys have another step in such a cluster
        assert outcomes(cluster.socket(1), program) == outcomes(shared_lone_server.socket, program)
        assert states(cluster) == [state(shared_lone_server.socket)] * 3, name
