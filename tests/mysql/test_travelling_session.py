# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""All of a session travels with its DDL on MySQL, whatever variables the server has."""
import re
import shutil
from pathlib import Path

import pytest

from rig import check, mysql, repair, until, versions
from rig.mysql_clients import REFUSED, error_of

pytestmark = [pytest.mark.full, pytest.mark.mysql_settings(nodes=2)]

NOT_VARIED = re.compile('wsrep|binlog|log_|gtid|optimizer|timeout|net_|session_track|transaction|completion|autocommit|profiling|pseudo|'
                        'max_(execution|join|user|points|allowed|delayed|insert_delayed)|big_selects|select_limit|low_priority|parser_|'
                        'connection_memory|min_examined|_count$|identity|_id$|rand_seed|original_|immediate_|require_|show_|xa_|'
                        'strict_mode|safe_updates|restrict_fk|invisible_primary|password|encryption$|_checks$|auto_increment|explicit_')
VARIABLES = ("select variable_name, variable_value from performance_schema.variables_by_thread join performance_schema.threads "
             'using (thread_id) where processlist_id = {}')


def other_values(group):
    """Another value for each variable of a session that is a switch or a number."""
    values = {}
    for name, value in group.sql(1, VARIABLES.format('connection_id()')):
        if not NOT_VARIED.search(name) and re.fullmatch(r'ON|OFF|\d{1,9}', value or ''):
            values[name] = {'ON': 'OFF', 'OFF': 'ON'}.get(value) or 2 * int(value) + 1
    return values


def test_applier_has_every_variable_while_it_runs_ddl_and_none_afterwards(shared_mysql_group):
    group = shared_mysql_group
    values = other_values(group)
    assert len(values) > 40
    group.sql(1, 'create database shop', 'create table shop.t (id int primary key)')
    group.sql(2, 'set wsrep_sync_wait = 1', 'select * from shop.t')
    settings = [f'set {name} = {value}' for name, value in values.items()]
    origin = dict(group.sql(1, *settings, VARIABLES.format('connection_id()')))
    group.sql(2, "set global log_output = 'TABLE', global general_log = 1")
    group.sql(1, *settings, 'alter table shop.t add n int')
    group.sql(2, 'set wsrep_sync_wait = 1', 'select n from shop.t', 'set global general_log = 0')
    log = group.sql(2, 'select thread_id, convert(argument using utf8mb4) from mysql.general_log')
    place, applier = next((place, thread) for place, (thread, text) in enumerate(log) if text == 'alter table shop.t add n int')
    before = ' '.join(text for thread, text in log[:place] if thread == applier)
    assigned = {name: number or bytes.fromhex(digits).decode()
                for name, digits, number in re.findall(r"(\w+) = (?:_utf8mb4 ?(?:[xX]'|0x)(\w*)|(\d+))", before)}
    assert {name: assigned.get(name) for name in values} == {name: origin[name] for name in values}
    usual = dict(group.sql(2, VARIABLES.format('connection_id()')))
    until(lambda: all(value == usual[name] for name, value in group.sql(2, VARIABLES.format(applier)) if name in values),
          'the applier has its own values again')


def test_value_that_a_node_does_not_take_stays_behind_alone(shared_mysql_group):
    group = shared_mysql_group
    group.sql(1, 'create database words', 'create table words.stop (value varchar(30) primary key)',
              'create table words.t (id int primary key)', 'insert into words.t values (1)',
              "set innodb_ft_user_stopword_table = 'words/stop', default_week_format = 1", 'drop table words.stop',
              'alter table words.t add week int default (week("2024-01-06" + interval id - 1 day))')
    assert group.sql(2, 'set wsrep_sync_wait = 1', 'select week from words.t') == ((1,),)
    assert 'without its value of innodb_ft_user_stopword_table' in group.log_since(2, 0)


@pytest.mark.long
def test_node_of_the_last_release_sends_and_takes_the_settings_that_it_knows(shared_mysql_group, shared_place):
    group = shared_mysql_group
    released = shutil.copytree(f'{versions.released()}/dist', Path(shared_place, 'released'), symlinks=True)
    plugin = shutil.copytree(mysql.plugin_dir(), Path(shared_place, 'plugins'), symlinks=True) / 'libcarillon_mysql.so'
    plugin.unlink()
    plugin.symlink_to(released / 'lib' / plugin.name)
    group.stop(2)
    group.start(2, f'--plugin-dir={plugin.parent}')
    group.await_healthy()
    for origin in group.nodes:
        name = f'from{origin}'
        group.sql(origin, 'set wsrep_sync_wait = 1, default_week_format = 1, max_sort_length = 64', f'create database {name}',
                  f'use {name}', 'create table t (id int primary key)', 'insert into t values (1)',
                  'alter table t add week int default (week("2024-01-06" + interval id - 1 day))', 'optimize table t',
                  'create trigger z after insert on t for each row do 1', 'create procedure p(name text) do 1')
        assert [group.sql(node, 'set wsrep_sync_wait = 1', f'select week from {name}.t') for node in group.nodes] == [((1,),)] * 2
    number, message = error_of(lambda: group.sql(1, 'set sql_log_bin = 0', 'delete from from1.t'))
    assert number == REFUSED and 'wsrep_on=OFF' in message
    group.sql(2, 'drop trigger from1.z', 'set sql_log_bin = 0', 'update from1.t set week = 9')
    outcome = repair.run(group, 'repair', '--yes', '--rows-only', '--from', 'n1')
    assert outcome.status == 0, outcome.said
    assert check.run(group)['result'] == 'equal'
