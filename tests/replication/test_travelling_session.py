# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""All of a session travels with its DDL on MariaDB, whatever variables the server and its plugins have."""
import re
import shutil

import pytest

from rig import Cluster, check, versions

pytestmark = pytest.mark.servers(NODES='2', EXTRA='--log-bin --plugin-maturity=experimental')

COLLATIONS = "select table_collation from information_schema.tables where table_schema = 'shop' order by table_name"
# What decides no outcome, or is set otherwise than by a number.
NOT_VARIED = re.compile('wsrep|binlog|log_|gtid|server_id|optimizer|timeout|net_|session_track|tx_|transaction|completion|query_cache|'
                        'profiling|debug|max_(statement|session|tmp|join|user)|big_selects|low_priority|autocommit|long_query|slow_query|'
                        'min_examined|delayed_threads|sql_slave|max_relay|^old$|max_allowed_packet|idle_|threadpool|thread_pool')


@pytest.fixture
def nodes(shared_cluster):
    shared_cluster.sql(1, 'create database shop')
    yield shared_cluster
    shared_cluster.await_healthy()
    shared_cluster.sql(1, 'drop database shop')


def answers(nodes, query):
    return [nodes.sql(node, 'set wsrep_sync_wait = 15', query) for node in nodes.nodes]


def other_values(nodes):
    """Another value for each variable of a session that is a switch or a number."""
    rows = nodes.sql(1, "select lower(variable_name), session_value, numeric_min_value, numeric_block_size from "
                        "information_schema.system_variables where variable_scope = 'SESSION' and read_only = 'NO' and "
                        "(variable_type = 'BOOLEAN' or variable_type like '%INT%')")
    values = {}
    for name, value, least, block in rows:
        if not NOT_VARIED.search(name):
            step = int(block or 1) or 1
            values[name] = (int(value == 'OFF') if value in ('ON', 'OFF') else
                            int(value) - step if int(value) - step >= int(least) else int(value) + step)
    return values


@pytest.mark.full
def test_ddl_computes_with_every_variable_of_its_session(nodes):
    values = other_values(nodes)
    assert len(values) > 60
    read = ', '.join(f'@@{name}' for name in values)
    nodes.sql(1, 'create table shop.t (id int primary key)', 'insert into shop.t values (1)')
    nodes.option(1, 'carillon.strict_mode', 'off')  # or the guard would refuse a default that has variables
    try:
        expected = nodes.sql(1, *(f'set {name} = {value}' for name, value in values.items()),
                             f"alter table shop.t add seen text default (concat_ws(',', {read}))", 'select seen from shop.t')
    finally:
        nodes.option(1, 'carillon.strict_mode', 'enforcing')
    seen = [dict(zip(values, rows[0][0].split(','))) for rows in (expected, answers(nodes, 'select seen from shop.t')[1])]
    assert seen[0] == seen[1]


@pytest.mark.full
def test_next_statement_has_nothing_of_an_earlier_session_and_is_logged_as_typed(nodes):
    nodes.sql(1, 'set max_heap_table_size = 16384, column_compression_threshold = 5, innodb_compression_default = 1',
              'create table shop.a (id int primary key)')
    nodes.sql(1, 'create table shop.b (id int primary key)')
    for name in 'ab':
        first, second = answers(nodes, f'show create table shop.{name}')
        assert first == second and ('PAGE_COMPRESSED' in first[0][1]) == (name == 'a')
    log = nodes.sql(2, 'show master status')[0][0]
    assert nodes.sql(2, f"show binlog events in '{log}'")[-1][5] == 'create table shop.b (id int primary key)'


@pytest.mark.full
def test_conversion_chooses_the_collation_of_the_session(nodes):
    """MariaDB 10.11 has no character_set_collations, and shows only that nothing changes there."""
    has_map = bool(nodes.sql(1, "show variables like 'character_set_collations'"))
    nodes.sql(1, *(f'create table shop.{name} (id int primary key, c varchar(40), unique (c)) charset latin1' for name in 'abc'),
              'alter table shop.a convert to character set utf8mb4', 'alter table shop.b default charset = utf8mb4',
              "/*M!110200 set character_set_collations = 'utf8mb4=utf8mb4_bin' */", 'alter table shop.c convert to character set utf8mb4')
    expected = ['utf8mb4_uca1400_ai_ci', 'utf8mb4_uca1400_ai_ci', 'utf8mb4_bin'] if has_map else ['utf8mb4_general_ci'] * 3
    assert answers(nodes, COLLATIONS) == [tuple(zip(expected))] * 2


@pytest.mark.full
def test_variables_of_a_plugin_travel_once_it_is_installed(nodes):
    nodes.sql(1, 'create table shop.t (id int primary key)', 'insert into shop.t values (1)', "install soname 'ha_example'")
    nodes.option(1, 'carillon.strict_mode', 'off')
    try:
        nodes.sql(1, 'set example_int_var = 1', 'alter table shop.t add seen int default (@@example_int_var)')
        assert answers(nodes, 'select seen from shop.t') == [((1,),)] * 2
    finally:
        nodes.option(1, 'carillon.strict_mode', 'enforcing')
        nodes.sql(1, 'drop table shop.t', "uninstall soname 'ha_example'")


@pytest.mark.full
def test_value_that_a_node_does_not_take_stays_behind_alone(nodes):
    nodes.sql(1, 'set wsrep_on = off', "install soname 'ha_blackhole'")
    try:
        nodes.sql(1, 'set default_storage_engine = BLACKHOLE, innodb_compression_default = 1',
                  'create table shop.t (id int primary key) engine InnoDB')
    finally:
        nodes.sql(1, 'set wsrep_on = off', "uninstall soname 'ha_blackhole'")
    assert 'PAGE_COMPRESSED' in answers(nodes, 'show create table shop.t')[1][0][1]
    assert check.run(nodes)['result'] == 'equal'


@pytest.mark.long
def test_node_that_still_starts_applies_ddl(nodes):
    """The server reads these positions after it has started its appliers, and before it can show all of its variables."""
    nodes.sql(2, 'set wsrep_on = off, sql_log_bin = 0', 'use mysql', 'create table gtid_slave_pos_many like gtid_slave_pos',
              'alter table gtid_slave_pos_many engine MyISAM',
              'insert into gtid_slave_pos_many select 7, seq, 1, seq from seq_1_to_3000000')
    nodes.stop(2)
    nodes.sql(1, 'create table shop.t (id int primary key)')
    nodes.start(2)
    assert answers(nodes, 'show tables from shop') == [(('t',),)] * 2
    nodes.sql(2, 'set wsrep_on = off, sql_log_bin = 0', 'drop table mysql.gtid_slave_pos_many')


@pytest.mark.long
def test_node_of_the_last_release_sends_and_takes_the_settings_that_it_knows(nodes, shared_place):
    provider = f"{shutil.copytree(f'{versions.released()}/dist', f'{shared_place}/released', symlinks=True)}/lib/libcarillon.so"
    nodes.stop(2)
    Cluster(provider, **{**nodes.settings, 'PROVIDER': provider}).start(2)
    try:
        nodes.await_healthy()
        for origin in nodes.nodes:
            table = f'shop.from{origin}'
            nodes.sql(origin, "set wsrep_sync_wait = 15, time_zone = '+13:00', innodb_compression_default = 1, old_mode = ''",
                      'set max_heap_table_size = 16384, long_query_time = 0.5, old_passwords = 1',
                      f'create table {table} (id int primary key, c text charset utf8)', f'insert into {table} (id) values (1)',
                      f"alter table {table} add at timestamp default '2024-01-02 00:30:00'",
                      f'create view {table}_view as select id from {table}', f"create user from{origin} identified by 'secret'")
            assert answers(nodes, f'select unix_timestamp(at), charset(c) from {table}') == [((1704108600, 'utf8mb4'),)] * 2
        assert check.run(nodes)['result'] == 'equal'
    finally:
        nodes.stop(2)
        nodes.start(2)
