# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""What an applier does, and what it logs, does not depend on the limits, counters and settings of its own MySQL server."""
import re
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager

import pytest

from mysql.statements import STATEMENTS, require_same_dumps
from rig import until
from rig.mysql_clients import error_of, fresh, numbers, run

pytestmark = [pytest.mark.full, pytest.mark.mysql_settings(
    nodes=2, replica_skip_errors='all', replicate_ignore_db='n', replicate_rewrite_db='n->elsewhere', replica_exec_mode='IDEMPOTENT')]
TABLE = 'create table t (id int primary key, b longblob)'
APPLIERS = "select id from information_schema.processlist where user = 'wsrep'"
# The plugin sets these variables itself, or they stop a node on purpose, name it, or begin long work of InnoDB. All nodes need the same
# div_precision_increment. With read_only the server keeps its histograms, so CASES has that variable instead.
UNTOUCHED = re.compile('wsrep_|gtid_|(super_)?read_only|offline_mode|server_id|div_precision_increment|'
                       'innodb_(buffer_pool|redo_log|log_|flush_log_at_trx|max_dirty)')
# The settings of node 2, the statements of node 1, and a query that both answer alike.
CASES = {
    'caches of the binary log': (
        {'max_binlog_cache_size': 8192, 'max_binlog_stmt_cache_size': 4096, 'binlog_cache_size': 4096, 'binlog_stmt_cache_size': 4096},
        (TABLE, f"insert into t {numbers(50)} n, repeat('x', 10000) from s", f"analyze table /* {'x' * 9000} */ t"),
        'select count(*) from t'),
    'memory': ({'parser_max_mem_size': 10_000_000, 'connection_memory_limit': 2 << 20, 'global_connection_memory_tracking': 1,
                'max_allowed_packet': 1 << 20}, (TABLE, "insert into t values (1, repeat('x', 12000000))"), 'select length(b) from t'),
    'connections': ({'max_connections': 1}, (TABLE, "insert into t values (1, 'x')"), 'select b from t'),
    'rules for clients': (
        {'sql_require_primary_key': 1, 'sql_safe_updates': 1, 'max_error_count': 0, 'binlog_format': 'STATEMENT', 'read_only': 1},
        ('create table t (v int)', 'create index v on t (v)', 'insert into t values (1), (2)', 'delete from t where v = 1'),
        'select v from t'),
    'regular expressions': (
        {'regexp_time_limit': 1, 'regexp_stack_limit': 100},
        ("create table t (id int primary key, c text, fits int as (c regexp '^(a+)+b') stored)",
         "insert into t (id, c) values (1, repeat('a', 16))", "alter table t add check (c not regexp '^(a+)+c')"), 'select fits from t'),
    'row format': ({'innodb_default_row_format': 'compact', 'innodb_file_per_table': 0},
                   ('create table t (c varchar(700) primary key)', 'create table u (id int primary key)', 'optimize table u',
                    'create table z (id int primary key) row_format = compressed'),
                   "select name, row_format, space_type from information_schema.innodb_tables where name like 'n/%' order by 1"),
    'password history': ({'password_history': 3}, ('drop user if exists h', "create user h identified by 'a'",
                                                   "alter user h identified by 'b'", "alter user h identified by 'a'"),
                         "select count(*) from mysql.password_history where user = 'h'"),
    'mandatory roles': ({'mandatory_roles': 'needed'}, ('create role needed', 'drop role needed'),
                        "select count(*) from mysql.user where user = 'needed'"),
    'privileges of a dropped routine': (
        {'automatic_sp_privileges': 0},
        ('create user if not exists caller', 'create procedure p() do 0', 'grant execute on procedure p to caller', 'drop procedure p'),
        "select count(*) from mysql.procs_priv where user = 'caller'"),
}


@pytest.fixture
def group(shared_mysql_group):
    fresh(shared_mysql_group, 'n')
    return shared_mysql_group


def assign(connection, values):
    for name, value in values.items():
        with connection.cursor() as cursor:
            cursor.execute(f'set global {name} = %s', (value,))


@contextmanager
def settings_of_node(group, node, values):
    """The plugin's sessions end first, since a session takes many values when it begins. Afterwards the values must be unchanged."""
    with group.connect(node) as admin:
        def read():
            return {name: run(admin, f'select @@global.{name}')[0][0] for name in values}
        former = read()
        assign(admin, values)
        assigned = read()
        try:
            for (session,) in run(admin, APPLIERS):
                error_of(lambda session=session: run(admin, f'kill {session}'))
            yield admin
            assert read() == assigned
        finally:
            assign(admin, former)


def await_node_1(group, connection):
    """Until that node's appliers have finished all that node 1 has committed."""
    group.drained(1)
    run(connection, 'set wsrep_sync_wait = 1', 'select count(*) from mysql.plugin')


def assert_alike(group, query):
    group.drained(2)
    assert group.sql(2, query, database='n') == group.sql(1, query, database='n') != ()
    assert 'cannot be applied' not in group.log_since(2, 0) and 'is left out' not in group.log_since(2, 0)


@pytest.mark.parametrize('name', CASES)
def test_applier_does_what_its_origin_did(group, name):
    values, statements, query = CASES[name]
    with settings_of_node(group, 2, values) as admin:
        group.sql(1, *statements, database='n')
        await_node_1(group, admin)
    assert_alike(group, query)


@pytest.mark.parametrize('options', ['', 'tablespace innodb_system'])
def test_copied_table_is_tied_to_the_system_tablespace_only_if_its_client_says_so(group, options):
    with settings_of_node(group, 1, {'innodb_file_per_table': 0}):
        group.sql(1, f"create table t comment ')' {options} select 1 as id", database='n')
    assert_alike(group, 'show create table t')
    assert_alike(group, "select space_type from information_schema.innodb_tables where name = 'n/t'")
    assert ('TABLESPACE' in group.sql(2, 'show create table n.t')[0][1]) == bool(options)


def extreme_settings(connection, kind):
    """The other value of each switch, or the least value of each number, as far as SET GLOBAL takes them."""
    values = {}
    for name, value, least in run(connection, 'select variable_name, variable_value, min_value from performance_schema.global_variables '
                                              'join performance_schema.variables_info using (variable_name)'):
        extreme = {'ON': 0, 'OFF': 1}.get(value) if kind == 'switches' else int(least) if value.isdigit() and least.isdigit() else None
        if extreme is not None and not UNTOUCHED.match(name):
            former = run(connection, f'select @@global.{name}')[0][0]
            if not error_of(lambda change={name: extreme}: assign(connection, change))[0]:
                assign(connection, {name: former})
                values[name] = extreme
    return values


@pytest.mark.long
@pytest.mark.parametrize('kind', ['numbers', 'switches'])
def test_each_kind_of_statement_is_applied_under_extreme_settings(group, kind):
    with group.connect(2) as connection:
        values = extreme_settings(connection, kind)
    assert len(values) > 80
    with settings_of_node(group, 2, values) as admin:
        done = group.client('mysql', 1, '--comments', '--default-character-set=utf8mb4', given=STATEMENTS.read_bytes())
        await_node_1(group, admin)
    assert done.returncode == 0, done.stderr
    assert_alike(group, "select name, row_format, space_type from information_schema.innodb_tables where name like 's/%' "
                        "and name not like 's/fts%' order by 1")
    require_same_dumps(group, 's', 'ü')
    group.sql(1, 'drop database s', 'drop database ü', 'drop user reader, writer', 'drop role readers')


def test_long_statement_travels_with_the_row_format_of_its_start(group):
    group.sql(1, TABLE, database='n')
    with group.connect(1, database='n') as reader, ThreadPoolExecutor(1) as background:
        run(reader, 'begin', 'select * from t')
        altered = background.submit(group.sql, 1, 'alter table n.t force, algorithm = copy')
        until(lambda: group.sql(1, "select 1 from performance_schema.metadata_locks where lock_status = 'PENDING'"), 'the rows are copied')
        with settings_of_node(group, 1, {'innodb_default_row_format': 'compact'}):
            run(reader, 'rollback')
            altered.result(60)
    assert_alike(group, "select row_format from information_schema.innodb_tables where name = 'n/t'")


def test_optimize_keeps_its_nodes_row_format_beside_an_applier_that_has_another(group):
    """A reader keeps the applier of node 2 waiting, with the origin's row format, until it is disconnected."""
    group.sql(1, TABLE, 'create table u (id int primary key)', database='n')
    group.drained(2)
    with settings_of_node(group, 1, {'innodb_default_row_format': 'redundant'}), group.connect(2, database='n') as client, \
            group.connect(2, database='n') as reader:
        run(reader, 'begin', 'select * from t')
        group.sql(1, 'optimize table t', database='n')
        until(lambda: run(client, 'select @@innodb_default_row_format') == (('redundant',),), 'the applier has begun')
        run(client, 'optimize table u')
        group.drained(1)
    assert_alike(group, "select row_format from information_schema.innodb_tables where name = 'n/u'")
    assert group.sql(2, "select row_format from information_schema.innodb_tables where name = 'n/u'") == (('Dynamic',),)


def test_account_statements_pass_appliers_that_reopen_a_table(group):
    """An applier has an errand reopen the table for the origin's precision, and that errand needs the lock of the accounts."""
    def change_accounts():
        for _ in range(30):
            group.sql(2, 'create user passing', 'drop user passing')

    group.sql(1, 'create table t (id int auto_increment primary key, n int, third double as (n / 3) stored)', database='n')
    with (settings_of_node(group, 1, {'wsrep_strict_mode': 'PERMISSIVE'}), group.connect(1, database='n') as writer,
          ThreadPoolExecutor(1) as background):
        changed = background.submit(change_accounts)
        while not changed.done():
            assert error_of(lambda: run(writer, 'set div_precision_increment = 9', 'insert into t (n) values (1)'))[0] in (0, 1213)
        changed.result()
    assert_alike(group, 'select third, count(*) from t group by third')


def test_full_text_index_has_the_stopwords_of_its_origin(group):
    group.sql(1, 'create table words (value varchar(30) primary key)', "insert into words values ('bell')", database='n')
    group.drained(2)
    with settings_of_node(group, 2, {'innodb_ft_server_stopword_table': 'n/words'}) as admin:
        group.sql(1, 'create table t (id int primary key, c text, fulltext (c))', "insert into t values (1, 'bell')", database='n')
        await_node_1(group, admin)
    assert_alike(group, "select id from t where match (c) against ('bell')")


def test_instant_change_succeeds_where_only_the_origin_has_rebuilt_the_table(group):
    group.sql(1, TABLE, database='n')
    change = ('alter table n.t add c int, algorithm = instant', 'alter table n.t drop c, algorithm = instant')
    with group.connect(2) as local:
        await_node_1(group, local)
        while not error_of(lambda: run(local, 'set wsrep_on = off', *change))[0]:
            pass
        error_of(lambda: run(local, 'alter table n.t drop c', *change))  # where the limit is an odd number
    group.sql(1, change[0])
    assert_alike(group, 'show create table t')


def test_time_zone_that_only_the_origin_knows_fails_no_rows_that_do_not_need_it(group):
    group.sql(1, 'set wsrep_on = off', "insert into mysql.time_zone values (9000, 'N')",
              "insert into mysql.time_zone_name values ('Own/Zone', 9000)",
              "insert into mysql.time_zone_transition_type values (9000, 0, 3600, 0, 'OWN')")
    group.sql(1, 'create table t (id int primary key, twice int as (2 * id) stored, check (id > 0))', "set time_zone = 'Own/Zone'",
              'insert into t (id) values (4)', database='n')
    assert_alike(group, 'select twice from t')


def logged(group, node):
    events = group.sql(node, f"show binlog events in '{group.sql(node, 'show binary logs')[-1][0]}'")
    return [(kind, text.partition(' /* xid=')[0] if kind in ('Query', 'Rows_query') else '') for _, _, kind, _, _, text in events
            if kind not in ('Gtid', 'Previous_gtids') and text not in ('BEGIN', 'COMMIT')]


@pytest.mark.parametrize('logs_texts', [1, 0])
def test_binary_logs_have_the_same_statements_and_default_databases(group, logs_texts):
    for node in group.nodes:
        group.sql(node, 'flush local binary logs')
    with settings_of_node(group, 2, {'binlog_rows_query_log_events': logs_texts, 'binlog_row_image': 'MINIMAL'}) as admin:
        group.sql(1, f'set binlog_rows_query_log_events = {logs_texts}', 'create table n.a (id int primary key, v int)', 'truncate n.a',
                  'create database gone', 'use n', 'create table b (id int primary key)', 'begin', 'insert into a values (1, 1), (2, 2)',
                  '/* from the shop */ update a set v = 3', 'set binlog_rows_query_log_events = 0', 'insert into b values (1)', 'commit',
                  'delete from b', 'use gone', 'drop database gone', 'analyze table n.a', 'create user passing', 'drop user passing')
        await_node_1(group, admin)
    assert logged(group, 2) == logged(group, 1)
    assert (('Rows_query', '# /* from the shop */ update a set v = 3') in logged(group, 2)) == bool(logs_texts)


def test_replica_skip_errors_hides_no_difference(group):
    """It is the last test, since a node leaves."""
    group.sql(1, TABLE, "insert into t values (1, 'a')", database='n')
    group.drained(2)
    group.sql(2, 'set wsrep_on = off', 'delete from n.t')
    group.sql(1, "update n.t set b = 'b'")
    until(lambda: 'cannot be applied: error 1032' in group.log_since(2, 0), 'node 2 misses the row')
