# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""MariaDB checks some privileges only after it has replicated a statement. No node may run what the account's own node denies."""
import pymysql
import pytest

from rig import check

pytestmark = [pytest.mark.full, pytest.mark.servers(NODES='2')]

OBJECTS = (
    'create database shop', 'create database vault', 'create table shop.t (id int primary key)',
    'create table vault.keys (id int primary key, secret int)', 'create table vault.open (id int primary key)',
    'create sequence vault.s increment 0', 'create function vault.f() returns int no sql return 1',
    'create event shop.e on schedule every 1 year disable do do 1',
    'create user app@localhost, other@localhost, other@`10.0.0.1`, hr@localhost', 'create role boss, clerks, leads, readers',
    'grant all on shop.* to app@localhost with grant option', 'grant select (id) on vault.keys to app@localhost with grant option',
    'grant clerks to leads with admin option', 'grant leads to app@localhost', 'grant boss to other@localhost',
    'grant select on vault.open to readers', 'grant readers to app@localhost', 'grant create, insert on vault.moved to app@localhost',
    'create table shop.numbered (id int default nextval(vault.s))', 'create view shop.roots as select 1',
    'grant create user on *.* to hr@localhost', 'grant select on shop.* to hr@localhost with grant option')
DENIED = [
    ('app', 'grant boss to app@localhost'),
    ('app', 'grant leads to other@localhost'),
    ('app', 'revoke boss from other@localhost'),
    ('app', "grant select on shop.* to root@localhost identified by 'mine'"),
    ('app', "grant clerks to other@localhost identified by 'mine'"),
    ('app', 'grant select on shop.* to other@10.0.0.1 with max_user_connections 1'),
    ('app', "grant select on shop.* to other@localhost, newcomer identified by 'mine'"),
    ('app', "set statement sql_mode = '' for grant select on shop.* to newcomer"),
    ('app', 'grant select on shop.* to public'),
    ('hr', "grant select on shop.* to root@localhost identified by 'mine'"),
    ('hr', 'create role own with admin root@localhost'),
    ('app', 'alter table t rename to vault.t'),
    ('app', 'alter table t add foreign key (id) references vault.keys (id)'),
    ('app', 'alter table t add n int default nextval(vault.s)'),
    ('app', 'create table u (id int default next value for vault.s)'),
    ('app', 'alter table numbered add n int'),
    ('app', 'create table u like numbered'),
    ('app', 'alter table t add foreign key (id) references vault.open (id)'),
    ('app', 'grant select on vault.keys to other@localhost'),
    ('app', 'grant select (id, secret) on table vault.keys to other@localhost'),
    ('app', 'alter event e rename to vault.e'),
    ('app', 'create view v as select secret from vault.keys'),
    ('app', 'create view v as select k.* from vault.keys k'),
    ('app', 'create view v as select id from vault.keys where `SECRET` > 0'),
    ('app', 'alter view roots as select 2'),
    ('app', 'create view v as select vault.f()')]
ALLOWED = [
    ('app', 'grant clerks to other@localhost'),
    ('app', 'grant select (ID) on vault.keys to other@localhost; grant all on t to other@localhost'),
    ('app', 'revoke admin option for clerks from other@localhost'),
    ('app', 'grant select on shop.* to other@localhost, other@10.0.0.1, clerks'),
    ('hr', 'grant select on shop.* to public'),
    ('app', 'grant insert on shop.* to public'),
    ('app', "grant select on shop.* to app@localhost identified by ''"),
    ('hr', "grant select on shop.* to newcomer identified by 'mine'"),
    ('hr', 'create role own with admin current_user'),
    ('app', 'set role readers; create view v as select count(*) n from vault.open join t using (id)'),
    ('app', 'set role readers; alter table t add foreign key (id) references vault.open (id), rename column id to id'),
    ('app', 'create table u (id int primary key); alter table u rename vault.moved')]


@pytest.fixture(scope='module')
def nodes(shared_cluster):
    shared_cluster.sql(1, *OBJECTS)
    return shared_cluster


def run_as(nodes, user, statements):
    with pymysql.connect(unix_socket=nodes.socket(1), user=user, database='shop') as connection, connection.cursor() as cursor:
        for statement in statements.split('; '):
            cursor.execute(statement)


def test_no_node_runs_what_the_account_may_not(nodes):
    before = nodes.status(1, 'wsrep_last_committed')
    for user, statement in DENIED:
        # For CREATE ROLE the server raises its own error before it asks the provider, and 10.11.19 then replaces that by 1205.
        with pytest.raises(pymysql.MySQLError, match='denied|1205' if statement.startswith('create role') else 'denied'):
            run_as(nodes, user, statement)
        assert nodes.status(1, 'wsrep_last_committed') == before, statement


def test_all_nodes_run_what_the_account_may(nodes):
    for user, statement in ALLOWED:
        run_as(nodes, user, statement)
    report = check.run(nodes)
    assert report['result'] == 'equal', report


def test_no_node_takes_a_hash_that_its_origin_cannot_validate(nodes):
    hashed = "'*" + 40 * 'A' + "'"
    nodes.sql(1, "install soname 'simple_password_check'")
    for statement in (f'create user new identified by password {hashed}', f'set password for other@localhost = {hashed}',
                      f'alter user other@localhost identified via mysql_native_password using {hashed}'):
        with pytest.raises(pymysql.MySQLError, match='Carillon refuses this: with strict_password_validation'):
            nodes.sql(1, statement)
    nodes.sql(1, "set password for other@localhost = password('Long-enough-1')", "uninstall soname 'simple_password_check'",
              f'create user new identified by password {hashed}')
