# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A MariaDB that lacks something does not start, or says what is off. Settings that would make the nodes differ are refused."""
from contextlib import contextmanager
from pathlib import Path

import pymysql
import pytest

from monitoring.test_doctor import doctor
from rig import until
from rig.changed_programs import changed_library, misspelt
from rig.host import SERVER_USER
from rig.observers import await_problem, state_directory

pytestmark = pytest.mark.servers(NODES='2', POOL='32M', RECOVER='no')

WITHOUT_ROLLBACKS = misspelt('binlog_start_trans_and_stmt')
WITHOUT_GUARD = misspelt('thd_tablespace_op')
# The tested servers have neither setting of MariaDB 12, so the provider is made to look for ones that they have.
OTHER_FLAG = {'APPLIER_SKIP_FK_CHECKS_IN_IST': 'DISALLOW_LOCAL_GTID'}
OTHER_OPTION = {'binlog_storage_engine': 'wsrep_cluster_address'}


@contextmanager
def second_node(cluster, names, options=''):
    """Launches node 2 anew with a changed provider, and gives a function that returns what the node has logged since."""
    cluster.stop(2)
    log = Path(cluster.log_file(2))
    log.write_text('')
    cluster.settings['EXTRA'] = options
    with changed_library(Path(cluster.settings['RIG'], 'dist/lib/libcarillon.so'), names):
        cluster.launch(2)
        yield log.read_text


def test_the_tested_server_has_all_protections(shared_cluster):
    assert 'The protection' not in Path(shared_cluster.log_file(1)).read_text()


@pytest.mark.parametrize('names, options, expected', [
    (WITHOUT_ROLLBACKS, '', ['without the protection partial_rollbacks', 'binlog_start_trans_and_stmQ', 'Set log_bin']),
    (misspelt('wsrep_emulate_bin_log', 'builtin_maria_wsrep_plugin'), '', ['without the protection partial_rollbacks']),
    (misspelt('THD10disconnect'), '--log-bin', ['without the protection unknown_outcomes', 'install a tested version']),
    (misspelt('wsrep_recovery'), '', ['without the protection crash_recovery']),
    (WITHOUT_GUARD, '', ['without the protection guard', 'thd_tablespace_oQ', 'carillon.guard=no']),
    (OTHER_FLAG, '--wsrep-mode=ALL', ['does not start with DISALLOW_LOCAL_GTID in wsrep_mode']),
    (OTHER_OPTION, '', ['does not start with wsrep_cluster_address=gcomm://', 'binary log in a storage engine'])])
def test_node_does_not_start(shared_cluster, names, options, expected):
    with second_node(shared_cluster, names, options) as logged:
        until(lambda: logged() and not shared_cluster.is_running(2), 'the server has exited')
    assert all(phrase in logged() for phrase in expected) and 'got signal' not in logged(), logged()


@pytest.mark.full
def test_node_starts_without_the_guard_if_that_is_turned_off_by_name(shared_cluster, monkeypatch):
    monkeypatch.setitem(shared_cluster.settings, 'OPTS', 'carillon.guard=no')
    with second_node(shared_cluster, WITHOUT_GUARD) as logged:
        shared_cluster.await_up(2)
    assert "The protection guard is turned off by this node's options" in logged()
    await_problem(shared_cluster.http(2), 'protection', 'guard is off on n2', 'carillon_protection_off{protection="guard"} 1')


@pytest.fixture(scope='module')
def lacking(shared_cluster):
    """Node 2 lacks a symbol for rollbacks and an optional one. It also fails the probe of the lock watch, which finds a wrong method."""
    names = {**WITHOUT_ROLLBACKS, **misspelt('wsrep_gtid_domain_id'), 'visitor10enter_node': 'visitor10leave_node', **OTHER_FLAG}
    with second_node(shared_cluster, names, '--log-bin'):
        shared_cluster.await_up(2)
    return shared_cluster


def test_log_bin_is_a_way_round(lacking):
    lacking.sql(2, 'create database shop', 'create table shop.item (id int primary key)')
    lacking.sql(2, 'begin', 'select * from item', 'savepoint s', 'insert into item values (1)', 'rollback to s',
                'insert into item values (2)', 'commit', database='shop')
    assert lacking.sql(1, 'set wsrep_sync_wait = 1', 'select * from shop.item') == ((2,),)


@pytest.mark.parametrize('value', ["'disallow_local_gtid'", "'STRICT_REPLICATION,DISALLOW_LOCAL_GTID'", '33'])
def test_unsafe_flag_cannot_be_set_at_run_time(lacking, value):
    lacking.sql(2, "set global wsrep_mode = 'REQUIRED_PRIMARY_KEY'")
    with pytest.raises(pymysql.MySQLError, match=r'1231.*Carillon refuses DISALLOW_LOCAL_GTID'):
        lacking.sql(2, f'set global wsrep_mode = {value}')
    assert lacking.sql(2, 'select @@wsrep_mode') == (('REQUIRED_PRIMARY_KEY',),)


def test_log_names_the_missing_symbol(lacking):
    assert 'gtid_domain is off, because the server does not export wsrep_gtid_domain_iQ' in Path(lacking.log_file(2)).read_text()


def test_status_metrics_and_doctor_show_what_is_off(lacking, tmp_path):
    for name in ('gtid_domain', 'lock_watch'):
        await_problem(lacking.http(2), 'protection', f'{name} is off on n2', f'carillon_protection_off{{protection="{name}"}} 1')
    (tmp_path / 'my.cnf').write_text(f'[mysqld]\nuser = {SERVER_USER}\n')
    findings = ' '.join(doctor(f'--server-config={tmp_path}/my.cnf', '--user=root', '--dir', state_directory(lacking, 2),
                               lacking.socket(2)))
    assert 'lock_watch is off on n2' in findings and 'partial_rollbacks' not in findings
