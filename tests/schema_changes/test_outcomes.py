# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Every node compares what a DDL statement has done with what it has done on its origin. Only a node that differs leaves."""
import re
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path

import pymysql
import pytest

from consistency import without_rules
from rig import LogTail, mysql, mysql_groups, until
from rig.mysql_clients import error_of
from schema_changes import shop

REPORT = '(?<!has stopped: )DDL [0-9]+ has not had the same outcome'  # the other nodes repeat it
OF_MISSING_OR_EXISTING_OBJECTS = (1050, 1051, 1146, 1359, 1360)
TABLE = ('create table t (id int primary key, n int, name varchar(20))', "insert into t values (1, 1, 'a'), (2, 2, 'b')")
EVENT = "create event e on schedule every 1 day starts '2036-01-01' do do 1"
# What all nodes have, what one node does alone, the statement that shows it, and what the report must say.
DIFFERENCES = {
    'table': (TABLE, 'alter table t modify name varchar(30)', 'alter table t add index (n)', 'table d.t has another definition'),
    'rows': (TABLE, 'update t set n = 7 where id = 2', 'alter table t add twice int as (2 * n) stored', 'table d.t has other rows'),
    'failure': (TABLE, 'update t set n = 1', 'alter table t add unique (n)', 'error 1062'),
    'view': (TABLE, 'alter table t add other int', 'create view v as select * from t', 'view d.v has another definition'),
    'routine': (('create procedure p() do 1',), 'alter procedure p sql security invoker', "alter procedure p comment 'x'", 'routine d.p'),
    'trigger': (TABLE, 'create trigger first before insert on t for each row do 1',
                'create trigger second before insert on t for each row do 2', 'trigger d.second'),
    'event': ((EVENT,), 'alter event e do do 2', "alter event e comment 'x'", 'event d.e has another definition'),
    'database': ((), 'alter database d collate utf8mb4_bin', 'create database if not exists d', 'database d has another definition'),
    'schema': ((), 'alter database d collate utf8mb4_bin', 'alter database d read only = 0', 'database d has another definition'),
    'account': (('create user u@localhost',), 'grant delete on d.* to u@localhost', 'grant select on d.* to u@localhost',
                'account u@localhost has another definition'),
    'history': (('create table t (id int primary key, n int) with system versioning partition by system_time limit 1 auto',
                 'insert into t values (1, 1)', 'update t set n = 2', 'update t set n = 3'),
                'alter table t truncate partition p1', 'alter table t drop partition p0', 'table d.t has other rows'),
    'sequence': (('create sequence s nocache',), 'alter sequence s nocache maxvalue 100', 'alter sequence s nocache cycle', 'table d.s'),
}
PAIRS = (('table', 'rows'), ('failure', 'view'), ('routine', 'trigger'), ('event', 'account'))


class Servers:
    """Three nodes of either kind, with the database d."""

    def __init__(self, nodes, is_mysql):
        self.nodes, self.is_mysql = nodes, is_mysql
        nodes.sql(1, 'drop database if exists d', 'create database d')
        self.logs = {node: LogTail(nodes, node) for node in nodes.nodes}

    def run(self, *statements, node=1):
        return self.nodes.sql(node, 'set wsrep_sync_wait = 1', 'select count(*) from mysql.plugin', 'use d', *statements)

    def alone(self, node, statement):
        self.run('set wsrep_on = off', statement, node=node)

    def error_of(self, *statements):
        with pytest.raises(pymysql.MySQLError) as failure:
            self.run(*statements)
        return failure.value.args

    def everywhere(self, query):
        answers = {self.run(query, node=node) for node in self.nodes.nodes}
        assert [line for log in self.logs.values() for line in log.lines(REPORT)] == []
        assert len(answers) == 1
        return answers.pop()

    def see_it_leave(self, node, kind):
        common, alone, statement, report = DIFFERENCES[kind]
        self.run('create table written (id int primary key)', *common)
        self.alone(node, alone)
        self.run(statement)
        until(lambda: self.logs[node].lines(REPORT), f'n{node} has reported the difference')
        assert report in self.logs[node].lines(REPORT)[0]
        with pytest.raises(pymysql.MySQLError):
            self.nodes.sql(node, 'insert into d.written values (1)')
        until(lambda: self.nodes.status(1, 'wsrep_cluster_size') == str(node - 1), f'n1 goes on without n{node}')
        self.run('insert into written values (2)')
        assert self.logs[1].lines(REPORT) == []
        self.run('drop database d', 'create database d')


@pytest.fixture(params=('cluster', 'mysql_group'))
def servers(request):
    return Servers(request.getfixturevalue(request.param), request.param == 'mysql_group')


def test_node_with_another_definition_leaves(cluster):
    Servers(cluster, False).see_it_leave(3, 'table')
    status = ' '.join(shop.carillon_status(cluster, 1).split())
    assert re.search(r"n3 has left the cluster: DDL .*'alter table t add index \(n\)'.* table d\.t ", status)


@pytest.mark.full
@pytest.mark.parametrize('kinds', PAIRS, ids='-'.join)
def test_only_the_node_that_differs_leaves(servers, kinds):
    servers.see_it_leave(3, kinds[0])
    servers.see_it_leave(2, kinds[1])


@pytest.mark.full
def test_nodes_that_were_down_compare_and_cannot_outvote_the_origin(servers):
    servers.run(*TABLE)
    for node in (3, 2):
        servers.alone(node, 'update t set n = 1')
        servers.nodes.stop(node)
    servers.run('alter table t add unique (n)', "insert into t values (3, 3, 'c')")
    for node in (2, 3):
        servers.nodes.launch(node)
        until(lambda node=node: servers.logs[node].lines(f'{REPORT}.*error 1062'), f'n{node} has reported the difference')
    servers.run("insert into t values (4, 4, 'd')")
    assert servers.error_of("insert into t values (5, 4, 'e')")[0] == 1062
    assert servers.run('select count(*) from t') == ((4,),)


@pytest.mark.full
@pytest.mark.servers(FLUSH='0')
def test_statement_that_has_outlasted_a_crash_may_fail_when_it_comes_again(cluster):
    """The crash has taken the commit before it, but not the account, which is in a table of Aria."""
    servers = Servers(cluster, False)
    servers.run(*TABLE)
    servers.alone(3, 'create user u@localhost')
    cluster.sql(3, 'flush tables', 'flush engine logs')
    servers.nodes.kill(3)
    servers.run('update t set n = 5', 'create user u@localhost')
    servers.nodes.start(3)
    assert servers.everywhere('select sum(n) from t') == ((10,),)


@pytest.mark.full
def test_databases_and_sequences_are_compared(servers):
    servers.see_it_leave(3, 'schema' if servers.is_mysql else 'database')  # MySQL sends no statement that has changed nothing
    if not servers.is_mysql:
        servers.see_it_leave(2, 'sequence')


@pytest.mark.full
def test_history_is_compared_when_a_partition_of_it_goes(cluster):
    Servers(cluster, False).see_it_leave(3, 'history')


@pytest.mark.full
@pytest.mark.parametrize('statement', ('create table made select max(id) top from t',
                                       "execute immediate 'create table made select * from t'", 'call maker()'))
def test_table_from_a_query_is_compared(cluster, statement):
    servers = Servers(cluster, False)
    servers.run(*TABLE, 'create procedure maker() begin create table made select * from t; do 0; end')
    cluster.option(1, 'carillon.strict_mode', 'permissive')  # the guard knows this cause
    cluster.sql(3, 'set global innodb_default_row_format = compact')
    servers.run(statement)
    until(lambda: servers.logs[3].lines(f'{REPORT}.*table d.made has another definition'), 'n3 has reported the difference')
    assert servers.run('select count(*) > 0 from made', node=2) == ((1,),)
    assert servers.logs[1].lines(REPORT) == servers.logs[2].lines(REPORT) == []


@pytest.mark.full
def test_healthy_nodes_do_not_differ(servers):
    run = servers.run
    run('create table counted (id int auto_increment primary key, n int)', 'insert into counted (n) values (1), (2)')
    run('begin', 'insert into counted (n) values (3), (4), (5)', 'rollback', node=2)
    run('alter table counted add index (n)', 'create table copied as select * from counted', 'create table alike like counted',
        'rename table alike to renamed', EVENT, "alter event e comment 'x'", "create user u@localhost identified by 'secret'",
        'grant select on d.* to u@localhost', 'drop user u@localhost', 'lock tables counted write', 'alter table counted add m int',
        'unlock tables')
    if not servers.is_mysql:
        run("set global wsrep_provider_options = 'carillon.local_tables=d.own'", 'create table own (n int) engine = MyISAM')
        servers.alone(2, 'insert into own values (1), (1)')
        run('alter table own add m int', 'alter table own add unique (n)')

    run('set global transaction isolation level read uncommitted')

    def write(node):
        with closing(servers.nodes.connect(node)) as link, link.cursor() as cursor:
            while not altering.done():
                try:
                    cursor.execute('update d.counted set n = n + 1')
                    link.commit()
                except pymysql.MySQLError as error:
                    assert error.args[0] in (1213, 1020)

    with ThreadPoolExecutor() as pool:
        altering = pool.submit(run, *(f'alter table counted add c{i} bigint as (n + {i}) stored' for i in range(8)))
        others = [pool.submit(write, 1), pool.submit(write, 2), pool.submit(run, *(f'create table side{i} (n int)' for i in range(8)))]
        for future in (altering, *others):
            future.result()
    assert servers.everywhere('select count(*) from counted where c7 = n + 7') == ((2,),)


@pytest.mark.full
def test_what_each_node_would_compute_is_refused(servers):
    servers.run('create table ticket (number int auto_increment primary key)', 'insert into ticket values (), ()', EVENT,
                'create procedure set_interval(hours int) alter event e on schedule every hours hour')
    renumber = 'alter table ticket drop primary key, add id bigint auto_increment primary key, modify number int not null'
    if servers.is_mysql:
        servers.run('call set_interval(5)')  # it logs the parameter's value
        assert servers.everywhere("select interval_value from information_schema.events where event_schema = 'd'") == (('5',),)
    else:
        assert 'schedule' in servers.error_of('call set_interval(5)')[1]
    servers.run(renumber, 'alter event e on schedule at now() + interval 1 day')
    assert len(servers.everywhere('select * from ticket order by id')) == 2


@pytest.mark.full
def test_what_fails_on_its_origin_has_no_effect(cluster):
    servers = Servers(cluster, False)
    servers.run(*TABLE, 'create table template (other int)')
    assert servers.error_of('lock tables t write', 'create or replace table t like template')[0] == 1100
    assert servers.error_of('create table t (n int)')[0] == 1050
    assert servers.error_of('drop table template, missing')[0] == 1051
    assert servers.everywhere('select count(*) from t') == ((2,),)
    assert servers.everywhere('show tables') == (('t',),)


@pytest.fixture(name='build_without_rules')
def stage_build_without_rules():
    """The plugin's rules refuse all DDL of which it is known that it cannot be sent."""
    mysql_groups.saved_data()
    with without_rules.distribution() as dist, pytest.MonkeyPatch.context() as patch:
        patch.setenv('CARILLON_DIST', str(dist))
        mysql.stage()
    yield
    mysql.stage()


@pytest.mark.full
@pytest.mark.usefixtures('build_without_rules')
def test_origin_leaves_if_ddl_that_cannot_be_sent_has_changed_a_table(mysql_group):
    servers = Servers(mysql_group, True)
    servers.alone(1, 'create table own (n int) engine = MyISAM')
    servers.run(*TABLE, 'drop table if exists missing', 'create table if not exists t (n int)', 'alter table own add m int',
                'rename table own to renamed', 'truncate renamed', 'drop table renamed')
    assert servers.everywhere('show tables') == (('t',),)
    assert 'has changed only this node' in servers.error_of('create temporary table model (n int) engine = MyISAM',
                                                            'create table made like model')[1]
    assert "'create table made like model' has changed table d.made" in servers.logs[1].lines(REPORT)[0]
    until(lambda: mysql_group.status(2, 'wsrep_cluster_size') == '2', 'n2 goes on without n1')
    assert servers.run('show tables', node=2) == (('t',),)


@pytest.mark.full
def test_right_to_act_as_another_account_reaches_all_nodes(servers):
    proxies = "select user, proxied_user, proxied_host from mysql.proxies_priv where user = 'deputy'"
    servers.run('create user deputy', "create user 'the boss'@localhost", "grant proxy on 'the boss'@localhost to deputy")
    assert servers.everywhere(proxies) == (('deputy', 'the boss', 'localhost'),)
    servers.run("revoke proxy on 'the boss'@localhost from deputy")
    assert servers.everywhere(proxies) == ()
    servers.run("drop user deputy, 'the boss'@localhost")


@pytest.mark.full
def test_no_node_misreads_a_name_in_latin1(servers):
    """The client sends UTF-8, so the server reads two letters for each of its own."""
    servers.run('set names latin1', 'create procedure `pé`() do 1', "create procedure p() select 'é'")
    assert servers.everywhere("select routine_name from information_schema.routines where routine_schema = 'd' order by 1") == (
        ('p',), ('pé'.encode().decode('latin1'),))


@pytest.mark.full
def test_default_character_set_is_that_of_the_origin(servers):
    servers.run(*TABLE)
    with closing(servers.nodes.connect(1)) as link:
        link.query('use d')
        servers.run('alter database d character set ascii', node=2)
        servers.nodes.drained(1)
        link.query('alter table t convert to character set default')
    assert servers.everywhere("select table_collation from information_schema.tables where table_schema = 'd'")


@pytest.mark.full
@pytest.mark.parametrize(('first', 'second'), (
    (('create table x (name varchar(5))', 'drop table x'), ('alter database d charset ascii', 'alter database d charset utf8mb4')),
    (('create trigger x before insert on t for each row do 1', 'drop trigger x'), ('rename table t to u', 'rename table u to t'))),
    ids=('collation', 'trigger'))
def test_ddl_that_other_ddl_overtakes_leaves_the_nodes_equal(servers, first, second):
    def repeat(node, statements):
        errors = Counter()
        with closing(servers.nodes.connect(node)) as link:
            link.query('use d')
            for statement in statements * 40:
                errors[error_of(lambda statement=statement: link.query(statement))[0]] += 1
        return errors
    servers.run(*TABLE)
    servers.nodes.drained(2)
    with ThreadPoolExecutor() as pool:
        for errors in pool.map(repeat, (1, 2), (first, second)):
            assert errors[0] > 0 and errors.keys() <= {0, 1213, *OF_MISSING_OR_EXISTING_OBJECTS}, errors
    servers.everywhere("select trigger_name, event_object_table from information_schema.triggers where trigger_schema = 'd'")


@pytest.mark.full
def test_commit_does_not_wait_for_ddl_that_waits_for_it(mysql_group):
    servers = Servers(mysql_group, True)
    servers.run(*TABLE)

    def runs(node, statement):
        return mysql_group.sql(node, f"select 1 from information_schema.processlist where info = '{statement}'")
    with closing(mysql_group.connect(1)) as writer, ThreadPoolExecutor() as pool:
        writer.query('begin')
        writer.query("insert into d.t values (3, 3, 'c')")
        changes = []
        for node, statement in ((1, 'alter table t add one int'), (2, 'alter table t add two int')):
            before = mysql_group.status(1, 'wsrep_last_committed')
            changes.append(pool.submit(servers.run, statement, node=node))
            until(lambda node=node, statement=statement, before=before: runs(node, statement)
                  and mysql_group.status(1, 'wsrep_last_committed') != before, 'the statement has asked for its turn')
        writer.commit()
        for change in changes:
            change.result()
    assert servers.everywhere('select count(*), count(one), count(two) from t') == ((3, 0, 0),)


@pytest.mark.full
def test_empty_directory_does_not_keep_a_database_from_a_node(mysql_group):
    Path(mysql_group.directory(2), 'data/left_over').mkdir()
    servers = Servers(mysql_group, True)
    servers.run('create database left_over')
    assert servers.everywhere("show databases like 'left_over'") == (('left_over',),)


@pytest.mark.full
def test_ddl_goes_on_when_the_other_servers_have_failed(mysql_group):
    servers = Servers(mysql_group, True)
    servers.run(*TABLE)
    for node in (2, 3):
        servers.alone(node, 'update t set n = 1')
    with ThreadPoolExecutor() as pool, closing(mysql_group.connect(2)) as holder:
        holder.query('lock instance for backup')
        servers.run('alter table t add unique (n)')
        before = mysql_group.status(1, 'wsrep_last_committed')
        pool.submit(mysql_group.sql, 2, 'create table d.late (n int)')
        until(lambda: mysql_group.status(1, 'wsrep_last_committed') != before, 'n2 has asked for a turn')
        holder.query('unlock instance')
        until(lambda: all(servers.logs[node].lines(REPORT) for node in (2, 3)), 'both have failed')
    servers.run('set max_execution_time = 20000', 'create table late (n int)', 'insert into late values (1)')
