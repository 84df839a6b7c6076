# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A cluster follows a server without the plugin: what passes, what is refused, and who replicates."""
import json
import os
import shutil
import subprocess
import uuid

import pymysql
import pytest

from rig import ROOT, until
from rig.clusters import PATIENT_RING
from rig.mysql_clients import REFUSED, error_of, run
from rig.mysql_source import PASSWORD, Load, change_source, contents, gtids, replica_errors, replica_status, running_move
from rig.observers import await_problem, overview

pytestmark = pytest.mark.full
ROUTINES = ('select routine_name, definer, routine_definition from information_schema.routines where routine_schema = "objects"',
            'select trigger_name, definer, action_statement from information_schema.triggers where trigger_schema = "objects"',
            'select table_name, definer, view_definition from information_schema.views where table_schema = "objects"',
            'select user, host, routine_name, proc_priv from mysql.procs_priv', 'show create user maker', 'show grants for maker')


@pytest.fixture(name='move', scope='module')
def followed_source(shared_place):
    with running_move(shared_place, wsrep_provider_options=PATIENT_RING) as move:
        move.follow()
        yield move


def roles(move):
    return sorted(move.group.status(node, 'wsrep_replica_role') for node in move.living())


def skip(move, node, gtid):
    move.group.sql(node, f"set gtid_next = '{gtid}'", 'begin', 'commit')


def next_gtid(move):
    source = move.source.value(1, 'select @@server_uuid')
    last = next(part for part in gtids(move.source, 1).split(',') if part.startswith(source)).split(':')[1].split('-')[-1]
    return f'{source}:{int(last) + 1}'


def test_one_node_replicates_and_all_have_the_sources_gtids(move):
    with Load(move.source, 'first') as load:
        load.await_commits(300)
    move.require_equal('first')
    assert roles(move) == ['Active', 'Standby', 'Standby']
    running = [node for node in move.group.nodes if replica_status(move.group, node)['Replica_IO_Running'] != 'No']
    assert running == [move.replicating()]


def test_accounts_and_stored_programs(move):
    move.source.sql(1, 'set global log_bin_trust_function_creators = ON', 'create database objects',
                    "create user maker identified by 'secret'",
                    'grant create routine, create, trigger, event, create view, select, insert on objects.* to maker')
    with pymysql.connect(unix_socket=move.source.socket(1), user='maker', password='secret', database='objects',
                               autocommit=True) as maker:
        run(maker, 'create table t (id int primary key auto_increment, twice int as (id2 * 2) stored, id2 int)',
            'create table log (id int)', 'create procedure p() select 1', 'create view v as select id from t',
            'create trigger logs after insert on t for each row insert into log values (new.id)',
            'create event e on schedule every 1 day starts now() + interval 1 day do insert into log values (0)',
            'insert into t (id2) values (1), (2)')
    move.require_equal('objects')
    for node in move.group.nodes:
        assert [move.group.sql(node, query) for query in ROUTINES] == [move.source.sql(1, query) for query in ROUTINES]
        assert move.group.value(node, "select status from information_schema.events where event_name = 'e'").endswith('SIDE_DISABLED')


@pytest.mark.parametrize('setting', ["binlog_format = 'STATEMENT'", "binlog_format = 'MIXED'", "binlog_row_image = 'MINIMAL'",
                                     "binlog_row_image = 'NOBLOB'", 'binlog_transaction_compression = ON',
                                     "binlog_row_value_options = 'PARTIAL_JSON'", 'binlog_rows_query_log_events = ON'])
def test_formats_of_the_sources_log(move, setting):
    move.source.sql(1, 'drop database if exists formats', 'create database formats', 'use formats', f'set {setting}',
                    'create table t (id int primary key auto_increment, u int unique, j json, b blob, d int default 7)',
                    'create table child (id int primary key, u int, foreign key (u) references t (u) on delete cascade)',
                    """insert into t (u, j, b) values (1, '{"a": "long enough", "b": 1}', 'x'), (2, '{}', 'y'), (3, null, null)""",
                    'insert into child values (1, 2)', "update t set j = json_set(j, '$.b', 2) where id = 1", 'set @n = 9',
                    'update t set d = @n where id = 3', 'delete from t where u = 2')
    move.require_equal('formats')


def test_empty_transactions_and_gtids_of_other_servers(move):
    other = uuid.uuid4()
    tagged = [f'{other}:batch:1'] if move.source.value(1, 'select @@version') >= '8.3' else []
    move.source.sql(1, 'create database empty_ones', 'create table empty_ones.t (id int)',
                    f"set gtid_next = '{other}:5'", 'begin', 'commit')
    for gtid in (f'{other}:7', *tagged):
        move.source.sql(1, f"set gtid_next = '{gtid}'", 'insert into empty_ones.t values (1)')
    move.source.sql(1, 'flush privileges', 'optimize table empty_ones.t', 'create table if not exists empty_ones.t (id int)')
    move.require_equal('empty_ones')


@pytest.mark.parametrize('statements, reason', [
    (['create table refused.m (id int) engine = ARCHIVE'], 'InnoDB'),
    (["set binlog_format = 'STATEMENT'", 'create temporary table refused.own (id int)'], 'temporary table'),
    (["xa start 'x'", 'insert into refused.t values (1)', "xa end 'x'", "xa commit 'x' one phase"], 'XA'),
], ids=['ARCHIVE', 'temporary', 'XA'])
def test_refused_transaction_stops_the_channel_until_it_is_skipped(move, statements, reason):
    move.source.sql(1, 'drop database if exists refused', 'create database refused', 'create table refused.t (id int primary key)')
    refused = next_gtid(move)
    move.source.sql(1, *statements, 'insert into refused.t values (2)')
    node = move.replicating(state='Stopped')
    assert reason in replica_errors(move.group, node)
    assert not any(move.group.value(each, f"select gtid_subset('{refused}', @@gtid_executed)") for each in move.group.nodes)
    skip(move, node % 3 + 1, refused)
    move.group.drained(node)
    move.group.sql(node, 'start replica')
    move.await_source()
    assert [move.group.sql(each, 'select id from refused.t') for each in move.group.nodes] == [((2,),)] * 3
    assert move.replicating() == node


def test_node_survives_the_failed_commit_of_a_copied_table(move):
    """Such a commit also fails in a conflict, and on a node that has lost its role."""
    node = move.replicating()
    move.group.sql(node, "set global wsrep_provider_options = 'repl.max_ws_size=100000'")
    move.source.sql(1, 'create database copied', "create table copied.Large select repeat('x', 200000) as body")
    assert move.replicating(state='Stopped') == node
    assert 'Maximum writeset size' in replica_errors(move.group, node)
    move.group.sql(node, "set global wsrep_provider_options = 'repl.max_ws_size=2147483647'", 'start replica')
    move.require_equal('copied')


def test_client_cannot_write_under_a_gtid(move):
    history = move.group.status(1, 'wsrep_cluster_state_uuid')
    for gtid, statement in ((f'{uuid.uuid4()}:1', 'create database named'), (f'{history}:99999999', 'commit')):
        with move.group.connect(1) as connection:
            run(connection, f"set gtid_next = '{gtid}'", *['begin'] * (statement == 'commit'))
            assert error_of(lambda: run(connection, statement))[0] == REFUSED
        assert not move.group.value(1, f"select gtid_subset('{gtid}', @@gtid_executed)")


def test_stop_and_start_move_the_role(move):
    first = move.replicating()
    second = first % 3 + 1
    with Load(move.source, 'moved') as load:
        move.group.sql(second, 'start replica')
        load.await_commits()
        assert move.replicating() == first
        move.group.sql(first, 'stop replica')
        assert move.replicating(state='Stopped') == first
        move.group.sql(second, 'start replica')
        assert move.replicating() == second
        move.group.sql(first, 'start replica')
        load.await_commits()
    move.require_equal('moved')
    assert roles(move) == ['Active', 'Standby', 'Standby']


def test_doctor_and_status_name_a_channel_that_is_stopped_or_cannot_connect(move):
    node = move.replicating()

    def findings():
        done = subprocess.run([f'{ROOT}/dist/bin/carillon', 'doctor', '--json', f'--server-config={move.group.directory(node)}/my.cnf',
                               '--user=root', move.group.socket(node)], stdout=subprocess.PIPE, text=True, check=False)
        return ' '.join(finding['text'] for finding in json.loads(done.stdout)['findings'] if finding['subject'] == 'replica')
    assert findings() == ''
    http = move.group.http(node)
    until(lambda: sorted(member['replica'] for member in overview(http)['members']) == ['running', 'standby', 'standby'],
          'status shows who replicates', pause=0.2)
    move.group.sql(node, 'stop replica')
    move.replicating(state='Stopped')
    assert findings().startswith(f'A replication channel of n{node} is stopped')
    await_problem(http, 'replica-stopped', f'n{node}', 'carillon_replica_state{state="stopped"} 1')
    move.group.sql(node, "change replication source to source_password = 'mistyped', source_retry_count = 1000", 'start replica')
    assert move.replicating() == node
    until(lambda: 'Access denied' in replica_errors(move.group, node), 'the source has refused the channel')
    said = findings()
    assert said.startswith(f"n{node} cannot connect to the cluster's source") and 'Access denied' in said and 'mistyped' not in said
    await_problem(http, 'replica-connecting', f'n{node}', 'carillon_replica_state{state="connecting"} 1')
    move.group.sql(node, 'stop replica')
    move.follow([node])


def test_channel_that_no_other_node_could_continue_is_refused(move):
    node = move.replicating() % 3 + 1
    assert error_of(lambda: move.group.sql(node, f"start replica until sql_after_gtids = '{next_gtid(move)}'"))[0] == REFUSED
    move.group.sql(node, 'stop replica', 'change replication source to source_auto_position = 0')
    number, message = error_of(lambda: move.group.sql(node, 'start replica'))
    assert (number, 'SOURCE_AUTO_POSITION' in message) == (REFUSED, True)
    move.follow([node])


def test_replica_threads_meet_writers_of_other_nodes(move):
    """They write another column of the same rows, and take the locks that the replica threads need."""
    other = move.replicating() % 3 + 1
    with Load(move.source, 'shared', ddl=False) as load, move.group.connect(other) as connection:
        move.await_source()
        for number in range(150):
            error_of(lambda: run(connection, f'update shared.counters set n = n + 1000000 where id = {number % 20}'))
        load.await_commits()
    move.source.sql(1, 'update shared.counters set n = n + 1')  # its rows replace what the cluster's client has written
    move.require_equal('shared')


def test_channel_goes_on_after_a_waiting_worker_has_blocked_an_applier(move):
    """The second of three workers has the lock. The third one waits for the second, which waits for the first."""
    node = move.replicating()
    if move.source.value(1, 'select @@version') < '8.4':
        move.source.sql(1, "set global binlog_transaction_dependency_tracking = 'WRITESET'")
    move.source.sql(1, 'create database queued', 'create table queued.t (id int primary key, n int)',
                    'insert into queued.t values (1, 0), (2, 0), (3, 0)')
    move.await_source()
    waiting = "select count(*) from performance_schema.threads where processlist_state like 'Waiting for preceding transaction%'"
    with move.group.connect(node) as holder:
        run(holder, 'begin', 'select * from queued.t where id = 1 for update')
        move.source.sql(1, *(f'update queued.t set n = 1 where id = {row}' for row in (1, 2, 3)))
        until(lambda: move.group.value(node, waiting) == 2, 'two workers wait for their turn to commit')
        move.group.sql(node % 3 + 1, 'update queued.t set n = 2 where id = 2')
        until(lambda: move.group.value(node, 'select n from queued.t where id = 2') == 2, 'the applier has got its lock')
    move.require_equal('queued')
    assert move.replicating() == node


def test_another_node_takes_over_from_a_killed_one(move):
    with Load(move.source, 'killed') as load:
        load.await_commits()
        first = move.replicating()
        move.group.kill(first)
        second = move.replicating()
        load.await_commits()
        move.group.start(first)
    move.require_equal('killed')
    assert move.replicating() == second != first
    assert move.group.snapshots(first) == 0
    until(lambda: roles(move) == ['Active', 'Standby', 'Standby'], 'the node that has returned stands by')


@pytest.mark.long
def test_node_that_was_cut_off_sends_nothing_twice(move):
    with Load(move.source, 'cut') as load:
        first = move.replicating()
        others = [node for node in move.group.nodes if node != first]
        with move.cut_off(first):
            move.replicating(others)
            load.await_commits()
        until(lambda: move.group.status(others[0], 'wsrep_cluster_size') == '3', 'the node is back', 60)
        load.await_commits()
    move.require_equal('cut')
    assert move.replicating() != first


@pytest.mark.long
def test_clone_has_the_channel_and_can_take_over(move):
    with Load(move.source, 'cloned') as load:
        node = move.replicating() % 3 + 1
        move.group.kill(node)
        for name in ('data', 'data.carillon'):
            shutil.rmtree(move.group.directory(node) / name)
        move.group.start(node)
        until(lambda: move.group.status(node, 'wsrep_replica_role') == 'Standby', 'the clone stands by')
        first = move.replicating()
        third = 6 - node - first
        move.group.sql(third, 'stop replica')
        move.group.stop(first)
        assert move.replicating() == node
        load.await_commits()
        move.group.start(first)
        move.group.sql(third, 'start replica')
    move.require_equal('cloned')


@pytest.mark.long
def test_node_that_has_replicated_outside_of_the_cluster_takes_a_snapshot(move):
    with Load(move.source, 'outside') as load:
        node = move.replicating() % 3 + 1
        before = move.group.snapshots(node)
        move.await_source()
        move.group.kill(node)
        load.await_commits()
    move.group.launch(node, '--wsrep-cluster-address=')
    move.group.await_up(node, lambda: bool(move.group.sql(node, 'select 1')))
    move.group.sql(node, 'stop replica', 'reset replica', 'start replica')
    move.await_source()
    move.group.stop(node)
    move.group.start(node)
    assert move.group.snapshots(node) == before + 1
    move.require_equal('outside')


def test_old_server_follows_any_node_without_its_own_transactions(move):
    with Load(move.source, 'back') as load:
        load.await_commits()
    move.require_equal('back')
    active = move.replicating()
    for node in sorted(move.group.nodes, key=lambda each: each == active):  # a node that is taking over refuses the reset
        move.group.sql(node, 'stop replica', 'reset replica all')
    until(lambda: roles(move) == ['Off'] * 3, 'no node replicates')
    assert move.group.status(1, 'wsrep_replica_state') == 'Off'
    files = [move.group.directory(node) / 'data/carillon.state' for node in move.group.nodes]
    until(lambda: all('version: 1' in file.read_text() for file in files), 'the nodes have their usual state files again')
    for node in move.group.nodes:
        ahead = move.source.value(1, f"select gtid_subtract('{gtids(move.group, node)}', @@gtid_executed)") if node == 1 else ''
        move.source.sql(1, *[f"set global gtid_purged = '+{ahead}'"] * bool(ahead), 'stop replica',
                        change_source(move.group.base + node), 'start replica')
        move.group.sql(node % 3 + 1, f'insert into back.journal values (-1, {node})', f'create table back.t{node} (id int primary key)')
        move.group.drained(node)
        assert move.source.value(1, f"select wait_for_executed_gtid_set('{gtids(move.group, node)}', 60)") == 0
        assert contents(move.source, 1, 'back') == contents(move.group, node, 'back')


def test_no_log_has_the_password(move):
    for node in move.group.nodes:
        place = move.group.directory(node)
        for file in (move.group.log_file(node), *place.glob('data/binlog.0*'), *place.glob('data.carillon/**/*')):
            if os.path.isfile(file):
                with open(file, 'rb') as log:
                    assert PASSWORD.encode() not in log.read(), file
