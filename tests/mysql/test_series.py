# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A group of MySQL 8.4 and 9.7 replicates what both can apply, and refuses the rest."""
import pytest

from mysql import cascades, keys
from rig.mysql_clients import REFUSED, error_of, fresh

pytestmark = [pytest.mark.long, pytest.mark.mysql_settings(series=('8.4', '9.7', '9.7'))]

OLD, NEW = 1, 2
LOCK_WAIT_TIMEOUT = 1205
TABLES = ('create table p (id int primary key)', 'create table t (id int primary key, n int)')
REFUSALS = (
    (NEW, 'create table v (id int primary key, v vector(3))', 'vector is a type'),
    (NEW, "create table v (id int primary key) select 1 as id, to_vector('[1]') as v", 'to_vector is a function'),
    (NEW, 'alter table t /*!90000 add extra int */', '/*!90000 begins'),
    (NEW, 'alter table t add foreign key (n) references p', "needs the parent's columns"),
    (NEW, "create library l language javascript as ''", 'library is a keyword'),
    (NEW, 'create view if not exists v as select 1', 'IF NOT EXISTS'),
    (NEW, 'create procedure s() set enable_cascade_triggers = 1', 'is a variable'),
    (NEW, 'grant create_spatial_reference_system on *.* to root@localhost', 'is a privilege'),
    (NEW, 'grant all on *.* to root@localhost', 'Name the privileges'),
    (OLD, 'create table c (id int primary key, p int references p (id))', 'Write FOREIGN KEY'),
    (OLD, 'alter table t add digest char(32) as (md5(n))', 'md5 is a function'),
    (OLD, 'create table library (id int primary key)', 'put it in backticks'),
    (OLD, 'create view v as select * from information_schema.tables', 'other tables and columns'),
    (OLD, "create user native identified with mysql_native_password by 'x'", 'is gone in the newer one'),
    (OLD, "update mysql.user set max_questions = 1 where user = 'mysql.sys'", 'is a system table'))


@pytest.mark.parametrize('node, statement, reason', REFUSALS)
def test_what_only_one_series_can_apply_is_refused(shared_mysql_group, node, statement, reason):
    group = shared_mysql_group
    fresh(group, 'd', *TABLES)
    number, message = error_of(lambda: group.sql(node, statement, database='d'))
    assert number == REFUSED and 'both MySQL 8.4 and 9.7' in message and reason in message
    group.require_equal('d')


@pytest.mark.parametrize('expression', ('q char(20) as (n / 7) stored', 'q double as (n / 7), index (q)', 'check (n / 7 * 7 > 5.9999)',
                                        "index ((length('a') + instr(n, '7')))"))
def test_table_that_each_series_computes_otherwise_is_left_alone(shared_mysql_group, expression):
    group = shared_mysql_group
    fresh(group, 'd', f'create table t (id int primary key, n int, {expression})',
          'create table shown (id int primary key, q double as (id / 7))', 'insert into shown (id) values (6)')
    for node, statement in ((OLD, 'insert into t (id, n) values (1, 7)'), (NEW, 'insert into t (id, n) values (1, 70)'),
                            (NEW, 'alter table t force, algorithm = copy'), (OLD, 'optimize table t')):
        number, message = error_of(lambda: group.sql(node, statement, database='d'))
        assert number == REFUSED and 'in an expression of d.t' in message


def test_what_the_server_adds_to_its_log_is_refused_too(shared_mysql_group):
    group = shared_mysql_group
    group.sql(NEW, "set global caching_sha2_password_storage_format = 'PBKDF2_SHA512'")
    number, message = error_of(lambda: group.sql(NEW, "create user hashed identified by 'x'"))
    group.sql(NEW, 'set global caching_sha2_password_storage_format = default')
    assert number == REFUSED and 'PBKDF2' in message
    assert group.sql(NEW, "select 1 from mysql.user where user = 'hashed'") == ()


@pytest.mark.parametrize('node', (OLD, NEW))
def test_ordinary_ddl_and_accounts_are_replicated(shared_mysql_group, node):
    group = shared_mysql_group
    fresh(group, 'd', *TABLES)
    group.sql(node, 'create table `library` (id int primary key, vector int, md5 char(32), p int, foreign key (p) references p (id))',
              'alter table t add at timestamp null on update current_timestamp, add index (n)', 'truncate t',
              'create trigger sets before insert on t for each row set new.n = 7', 'create view v as select * from t',
              f"create user app{node}@localhost identified by 'secret'", f'grant all on d.* to app{node}@localhost',
              'insert into t (id) values (1)', database='d')
    group.require_equal('d')
    for each in group.nodes:
        assert group.sql(each, 'select n from d.v') == ((7,),)
        read = group.client('mysql', each, f'-uapp{node}', '-psecret', '-Ne', 'select count(*) from d.library')
        assert read.stdout == b'0\n', read.stderr


def test_client_that_has_locked_the_accounts_gets_an_error_instead_of_a_hang(shared_mysql_group):
    group = shared_mysql_group
    number, message = error_of(lambda: group.sql(NEW, 'create user locker', 'lock table mysql.user write', 'revoke all on *.* from locker'))
    assert number == LOCK_WAIT_TIMEOUT and 'UNLOCK TABLES' in message
    group.sql(NEW, 'grant select on *.* to locker', 'drop user locker')


def test_permissive_mode_lets_a_statement_pass_that_only_seems_to_differ(shared_mysql_group):
    group = shared_mysql_group
    fresh(group, 'd', 'create table t (id int primary key, md5 text)')
    assert error_of(lambda: group.sql(NEW, 'alter table d.t add index (md5(8))'))[0] == REFUSED
    group.sql(NEW, 'set global wsrep_strict_mode = permissive', 'alter table d.t add index (md5(8))',
              'set global wsrep_strict_mode = default')
    group.drained(OLD)
    assert 'KEY `md5`' in group.sql(OLD, 'show create table d.t')[0][1]


@pytest.mark.parametrize('case', cascades.CASES)
def test_cascade_of_the_newer_series(shared_mysql_group, case):
    cascades.play(shared_mysql_group, NEW, case)


@pytest.mark.parametrize('case', ('several parents', 'in pieces', 'parent and child at once', 'tree behind a leaf'))
def test_cascade_of_the_older_series(shared_mysql_group, case):
    cascades.play(shared_mysql_group, OLD, case)


@pytest.mark.parametrize('check', (keys.keys, keys.collations))
def test_both_series_make_the_same_keys(shared_mysql_group, check):
    assert 'pairs' in check(shared_mysql_group)
