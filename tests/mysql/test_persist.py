# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""SET PERSIST on a MySQL node holds after a restart or is refused, and offline_mode takes the node from its load balancer."""
import re
import urllib.error
import urllib.request

import pymysql
import pytest

from rig import until

pytestmark = [pytest.mark.full, pytest.mark.mysql_settings(nodes=2, wsrep_provider_options='gcs.fc_limit=20;gcs.fc_factor=0.75')]

LATE = {'early_plugin_load': None, 'plugin_load_add': 'libcarillon_mysql.so;mysql_clone.so'}
REFUSED = [
    'set persist binlog_transaction_compression = on',
    "set @@persist.binlog_row_image = 'minimal'",
    "set persist wait_timeout = 99, binlog_format = concat('state', 'ment')",
    "set /*!80000PERSIST*/ binlog_row_value_options = 'partial_json'",
    'set persist super_read_only = 1',
    'set persist innodb_flush_log_at_trx_commit = 0',
    'set persist max_connections = 3',
    'set persist_only performance_schema = off',
    'set persist_only gtid_mode = off',
    'set persist_only `gtid_mode` := default',
    "set persist_only wsrep_cluster_address = ''",
    "set persist_only wsrep_cluster_address = 'gcomm://'",
    "set persist_only wsrep_node_address = 'host:port'",
    'set persist_only wsrep_new_cluster = on',
    'set persist wsrep_desync = on',
    "set persist wsrep_provider_options = 'gcs.fc_limit=30; pc.bootstrap=yes'",
    "set persist wsrep_provider_options = 'gcs.fc_limit=many'",
    "set persist_only wsrep_provider_options = 'no.such=option'",
    'set persist wsrep_provider_options = default',
]


def persisted(group):
    return dict(group.sql(2, 'select variable_name, variable_value from performance_schema.persisted_variables'))


def options(group):
    return dict(re.findall(r'([\w.]+) = ([^;]*)', group.value(2, 'select @@wsrep_provider_options')))


def health(group):
    try:
        with urllib.request.urlopen(f'http://127.0.0.1:{group.port(2) + 7}/', timeout=30) as answer:
            return answer.status, answer.read().decode()
    except urllib.error.HTTPError as refusal:
        return refusal.code, refusal.read().decode()


@pytest.mark.parametrize('statement', REFUSED)
def test_what_would_not_hold_is_refused(shared_mysql_group, statement):
    with pytest.raises(pymysql.MySQLError) as refusal:
        shared_mysql_group.sql(2, statement)
    assert refusal.value.args[0] == 1231
    assert persisted(shared_mysql_group) == {}
    assert options(shared_mysql_group)['gcs.fc_limit'] == '20'
    assert shared_mysql_group.status(2, 'wsrep_local_state_comment') == 'Synced'


def test_prepared_statements_and_procedures_are_refused_and_set_global_is_not(shared_mysql_group):
    group = shared_mysql_group
    group.sql(2, 'create database routines', 'create procedure routines.p() set persist binlog_row_image = minimal')
    for statements in (['call routines.p()'], ["prepare s from 'set persist binlog_row_image = minimal'", 'execute s']):
        with pytest.raises(pymysql.MySQLError, match="can't be persisted"):
            group.sql(2, *statements)
    group.sql(2, 'set persist wait_timeout = 99', 'reset persist', 'set global wsrep_desync = on', 'set global wsrep_desync = off')


def test_node_in_offline_mode_is_unhealthy_and_goes_on_applying(shared_mysql_group):
    group = shared_mysql_group
    until(lambda: health(group)[0] == 200, 'n2 is healthy')
    group.sql(2, 'set global offline_mode = on')
    until(lambda: health(group)[0] == 503 and 'offline_mode' in health(group)[1], 'the answer names offline_mode')
    group.sql(1, 'create database offline', 'create table offline.t (id int primary key)', 'insert into offline.t values (1)')
    group.drained(2)
    assert group.sql(2, 'select * from offline.t') == ((1,),)
    group.sql(2, 'set global offline_mode = off')
    until(lambda: health(group)[0] == 200, 'n2 is healthy again')


@pytest.mark.parametrize('loading', [pytest.param(LATE, marks=pytest.mark.long, id='late'), pytest.param({}, id='early')])
def test_what_is_accepted_holds_after_a_restart(shared_mysql_group, loading):
    group = shared_mysql_group
    group.sql(2, "set persist wsrep_provider_options = 'gcs.fc_limit=50; cert.log_conflicts=yes'",
              "set global wsrep_provider_options = 'gcs.fc_factor=0.5'", "set persist wsrep_provider_options = 'gcs.fc_limit=77'",
              'set persist wsrep_sync_wait = 1, offline_mode = on, binlog_format = row', "set persist binlog_row_value_options = ''",
              'set persist_only wsrep_slave_threads = 2, gtid_mode = on')
    assert persisted(group)['wsrep_provider_options'] == 'cert.log_conflicts=yes;gcs.fc_limit=77'
    assert options(group)['gcs.fc_factor'] == '0.5'
    group.stop(2)
    position = group.log_position(2)
    group.own[2] = loading
    group.start(2)
    assert '[ERROR]' not in group.log_since(2, position)
    assert [options(group)[name] for name in ('gcs.fc_limit', 'cert.log_conflicts', 'gcs.fc_factor')] == ['77', 'yes', '0.75']
    assert group.sql(2, 'select @@wsrep_sync_wait, @@wsrep_slave_threads, @@offline_mode') == ((1, 2, 1),)
    group.sql(1, 'create database after_restart', 'drop database after_restart')
    group.require_same_gtids()
    group.sql(2, 'reset persist', 'set global offline_mode = off', "set global wsrep_provider_options = 'gcs.fc_limit=20'")
