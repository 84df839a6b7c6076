# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Nodes go from one series of MySQL to the next in place, one after the other, and a joiner clones only a donor of its own version."""
import itertools
import re
import shutil
import subprocess
from concurrent.futures import ThreadPoolExecutor

import pytest

from mysql import cascades
from rig import check, until
from rig.mysql_clients import DEADLOCK, LOST, NOT_READY, REFUSED, Writers, error_of, fresh

pytestmark = pytest.mark.long

NO_PARENT = 1452


def comes_from_stopping_server(number, message):
    return number in (*LOST, 1053, 1205, 1317) or number == 1180 and re.search('shuts down|was killed|interrupted|It is not known', message)


def cascade_until_the_end(group, writers):
    """Gives parents children, moves them and deletes them, each time on the next node. Returns how often all of that has succeeded."""
    rounds, nodes = 0, itertools.cycle(group.nodes)
    for key in itertools.count(10, 2):
        if writers.ends.wait(0.2):
            return rounds
        statements = (f'insert into parent values ({key}, 0)', f'insert into child values ({key}, {key}, 0), ({key + 1}, {key}, 0)',
                      f'update parent set id = id + 1 where id = {key}', f'delete from parent where id = {key - 9}')
        errors = [error_of(lambda: group.sql(next(nodes), 'set wsrep_sync_wait = 1', each, database='c')) for each in statements]
        for number, message in errors:
            assert number in (0, DEADLOCK, NOT_READY, NO_PARENT) or comes_from_stopping_server(number, message), message
        rounds += not any(number for number, _ in errors)


def upgrade_all(group, writers, series):
    for node in [node for node in group.nodes if group.series[node] != series]:
        group.upgrade(node, series)
        writers.await_commits(group.nodes, 50)
        for origin in group.nodes:
            group.sql(origin, f'alter table w.ledger add n{origin} int', f'alter table w.ledger drop n{origin}')
    assert {group.value(node, 'select left(version(), 3)') for node in group.nodes} == {series}


@pytest.mark.mysql_settings(series=('8.0', '8.0', '8.0'), loose_mysql_native_password='ON')
def test_rolling_upgrade_under_load_loses_no_commit(mysql_group):
    group = mysql_group
    fresh(group, 'c', *cascades.FAMILY, "create user app identified with mysql_native_password by 'secret'")
    with ThreadPoolExecutor() as pool, Writers(group, 'w', rest=0.05) as writers:
        rounds = pool.submit(cascade_until_the_end, group, writers)
        upgrade_all(group, writers, '8.4')
        group.upgrade(1, '9.7')
        for statement in ('grant select on c.* to app', "alter user app identified by 'other'", "set password for app = 'other'"):
            number, message = error_of(lambda: group.sql(2, statement))
            assert number == REFUSED and 'mysql_native_password' in message
        group.sql(2, "alter user app identified with caching_sha2_password by 'secret'", 'grant select on c.* to app')
        upgrade_all(group, writers, '9.7')
        group.sql(1, 'alter table w.ledger add embedding vector(3)')
        writers.await_commits(group.nodes, 50)
    print(f'{writers.judge()}; {rounds.result()} rounds of cascades')
    assert rounds.result() > 10 and [group.snapshots(node) for node in group.nodes] == [0, 0, 0]
    assert group.value(1, 'select count(*) from c.child where parent not in (select id from c.parent)') == 0
    compared = subprocess.run(check.command(group), capture_output=True, text=True, check=False)
    assert compared.returncode == 0, compared.stdout + compared.stderr


@pytest.mark.mysql_settings(series=('8.4', '8.4', '9.7'))
def test_joiner_clones_its_own_series_or_keeps_its_data(mysql_group):
    group = mysql_group
    fresh(group, 'd', 'create table t (id int primary key)', 'insert into t values (1)')
    group.stop(2)
    shutil.rmtree(group.directory(2) / 'data')
    group.start(2, '--wsrep-sst-donor=n3,')
    assert group.snapshots(2) == 1 and 'n1 gives the snapshot' in group.log_since(2, 0)

    group.stop(3)
    (group.directory(3) / 'data/grastate.dat').unlink()
    state = (group.directory(3) / 'data/carillon.state').read_bytes()
    group.launch(3)
    assert group.await_end(3) == 1
    assert 'cannot clone' in group.log_since(3, 0) and 'n1 (MySQL 8.4.2)' in group.log_since(3, 0)
    assert group.snapshots(3) == 0 and (group.directory(3) / 'data/carillon.state').read_bytes() == state

    group.upgrade(2, '9.7')
    group.start(3)
    assert group.snapshots(3) == 1 and 'n2 gives the snapshot' in group.log_since(3, 0)
    group.require_equal('d')


@pytest.mark.mysql_settings(series=('9.7', '9.7', '8.4'))
def test_node_that_is_too_old_for_the_log_stops_there_and_continues_after_its_upgrade(mysql_group):
    group = mysql_group
    fresh(group, 'd', 'create table t (id int primary key)')
    group.stop(3)
    until(lambda: group.status(1, 'wsrep_cluster_size') == '2', 'n3 has left')
    group.sql(1, 'insert into t values (1)', 'create table v (id int primary key, v vector(2))', 'insert into t values (2)',
              "insert into v values (1, to_vector('[1, 2]'))", database='d')
    group.launch(3)
    assert group.await_end(3) == 1
    assert 'it is too old for write set' in group.log_since(3, 0)
    group.series[3] = '9.7'
    group.start(3)
    assert group.snapshots(3) == 0
    assert group.require_equal('d') == 2


@pytest.mark.mysql_settings(series=('8.4', '8.4', '8.4'))
def test_upgraded_node_leaves_instead_of_computing_other_values_from_the_log(mysql_group):
    group = mysql_group
    fresh(group, 'd', 'create table t (n int primary key, q char(20) as (n / 7) stored)')
    group.stop(3)
    group.sql(1, 'insert into d.t (n) values (6)')
    group.series[3] = '9.7'
    group.launch(3)
    group.await_up(3, lambda: group.status(3, 'wsrep_local_state_comment') == 'Inconsistent')
    assert 'it comes from MySQL 8.4, and this server is MySQL 9.7' in group.log_since(3, 0)
    assert group.sql(3, 'set wsrep_on = off', 'select * from d.t') == ()
    group.sql(2, 'insert into d.t (n) values (7)')
    group.drained(1)
    assert group.sql(1, 'select n from d.t') == ((6,), (7,))
