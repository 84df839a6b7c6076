# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A write set that MySQL nodes cannot apply costs at most the minority, and a commit that the majority skips is saved and reported."""
import json
import re
import shutil
import subprocess
from concurrent.futures import ThreadPoolExecutor

import pytest

from rig import ROOT, mysql, until
from rig.mysql_clients import error_of

pytestmark = pytest.mark.full
NO_HISTORY = '00000000-0000-0000-0000-000000000000'


@pytest.fixture
def group(mysql_group):
    mysql_group.sql(1, 'create database d', 'create table d.t (id int primary key, v longtext)',
                    "insert into d.t values (1, 'old'), (2, 'old'), (3, 'old')")
    drain(mysql_group, 1, 2, 3)
    return mysql_group


def drain(group, *nodes):
    for node in nodes:
        group.drained(node)


def locally(group, node, *statements):
    group.sql(node, 'set sql_log_bin = 0', *statements)


def await_departure(group, node, *others):
    until(lambda: group.status(node, 'wsrep_local_state_comment') == 'Inconsistent', f'n{node} has left')
    for other in others:
        until(lambda other=other: group.status(other, 'wsrep_cluster_size') == str(len(others)), f'n{other} goes on without n{node}')


def status(group, node):
    done = subprocess.run([f'{ROOT}/dist/bin/carillon', 'status', '--json', '--dir', group.directory(node) / 'data.carillon'],
                          capture_output=True, text=True, check=False)
    return {**json.loads(done.stdout), 'exit': done.returncode}


def losses(group, node):
    return [loss['text'] for loss in status(group, node)['losses']]


def saved_sql(report):
    path = re.search(r'Saved in (\S+\.binlog)', report)[1]
    reader = shutil.which('mysqlbinlog', path=mysql.HOME / 'bin') or 'mariadb-binlog'  # a minimal installation lacks it
    return subprocess.run([reader, '--no-defaults', '-v', path], capture_output=True, text=True, check=True).stdout


def restart(group, node, *options):
    group.stop(node)
    group.start(node, *options)


def assert_all_have(group, rows):
    group.await_healthy()
    drain(group, *group.nodes)
    assert [group.sql(node, 'select * from d.t order by id') for node in group.nodes] == [rows] * 3
    group.require_same_gtids()


def test_node_that_fails_alone_leaves_and_then_the_origin_of_what_fails_on_the_others(group):
    locally(group, 3, 'delete from d.t where id = 1')
    group.sql(1, "update d.t set v = 'kept' where id = 1")
    await_departure(group, 3, 1, 2)
    assert losses(group, 1) == []
    left = status(group, 3)
    assert (left['state'], left['primary'], left['exit']) == ('Inconsistent', False, 1) and 'restart its server' in left['obstacle']
    restart(group, 3)
    group.await_healthy()

    # The errors differ, and the data is the same afterwards: both nodes lack the whole transaction.
    group.sql(1, 'alter table d.t add check (id > 0)')  # so the write set has an annotation, which the saved file must hide
    drain(group, 2, 3)
    locally(group, 2, 'delete from d.t where id = 2')
    locally(group, 3, "insert into d.t values (4, 'in the way')")
    group.sql(1, 'begin', "update d.t set v = 'lost' where id in (2, 3)", "insert into d.t values (4, 'lost')", 'commit')
    await_departure(group, 1, 2, 3)
    group.sql(2, "update d.t set v = concat(v, ' and on') where id in (1, 3)")
    for node in (2, 3):
        drain(group, node)
        assert group.sql(node, 'select v from d.t where id in (1, 3) order by id') == (('kept and on',), ('old and on',))
        [report] = losses(group, node)
        assert "@1=4\n###   @2='lost'" in saved_sql(report)


def test_definition_that_fails_on_the_majority_gets_no_ok_and_is_skipped(group):
    for node in (2, 3):
        locally(group, node, 'alter table d.t add index twice (id)')
    number, message = error_of(lambda: group.sql(1, 'alter table d.t add w int, add index twice (id)'))
    assert number == 1180 and 'other nodes' in message
    await_departure(group, 1, 2, 3)
    group.sql(3, "insert into d.t values (4, 'new')")
    assert 'add w int' in saved_sql(losses(group, 2)[0])
    restart(group, 1)
    assert_all_have(group, ((1, 'old'), (2, 'old'), (3, 'old'), (4, 'new')))


@pytest.mark.long
def test_vote_waits_for_a_node_that_is_held_up(group):
    for node in (2, 3):
        locally(group, node, 'delete from d.t where id = 1')
    with group.connect(3) as backup, backup.cursor() as cursor:
        cursor.execute('flush tables with read lock')
        position = group.log_position(2)
        group.sql(1, "update d.t set v = repeat('x', 600000) where id = 1")
        until(lambda: "waits for the group's vote" in group.log_since(2, position), 'n2 has voted')
        with ThreadPoolExecutor(8) as clients:
            list(clients.map(lambda first: group.sql(1, *(f"insert into d.t values ({first + i}, '')" for i in range(100))),
                             range(1000, 9000, 1000)))
        assert group.status(2, 'wsrep_cluster_size') == '3'
    await_departure(group, 1, 2, 3)
    drain(group, 2, 3)
    assert [group.value(node, 'select count(*) from d.t') for node in (2, 3)] == [802, 802]
    assert 'x' * 600000 in saved_sql(losses(group, 3)[0])


@pytest.mark.long
def test_origin_that_was_down_during_the_vote_does_not_return_with_its_data(group):
    for node in (2, 3):
        locally(group, node, 'delete from d.t where id = 1')
    with group.connect(3) as backup, backup.cursor() as cursor:
        cursor.execute('flush tables with read lock')
        group.sql(1, "update d.t set v = 'lost' where id = 1")
        group.kill(1)
    drain(group, 2, 3)
    for node in (2, 3):  # no process remembers the vote
        restart(group, node)
    position = group.log_position(1)
    group.launch(1)
    until(lambda: 'Inconsistent by consensus' in group.log_since(1, position), 'n1 has found the decision in the log', 90)
    restart(group, 1)
    assert_all_have(group, ((2, 'old'), (3, 'old')))
    assert (group.snapshots(2), group.snapshots(3)) == (0, 0)


@pytest.mark.long
def test_nodes_that_stop_during_the_vote_vote_again(group):
    for node in (2, 3):
        locally(group, node, 'delete from d.t where id = 1')
    with group.connect(3) as backup, backup.cursor() as cursor:
        cursor.execute('flush tables with read lock')
        group.sql(1, "update d.t set v = 'lost' where id = 1")
        until(lambda: "waits for the group's vote" in group.log_since(2, 0), 'n2 has voted')
        group.end()
    for node in group.nodes:
        group.launch(node)
    until(lambda: 'Inconsistent by consensus' in group.log_since(1, 0), 'n1 is outvoted', 120)
    restart(group, 1)
    assert_all_have(group, ((2, 'old'), (3, 'old')))


@pytest.mark.long
@pytest.mark.parametrize(('chosen', 'first_row'), [(1, ((1, 'kept'),)), (2, ())])
def test_new_cluster_leads_out_when_all_nodes_have_given_up_their_data(group, chosen, first_row):
    for node in (2, 3):
        locally(group, node, 'delete from d.t where id = 1')
    group.sql(1, "update d.t set v = 'kept' where id = 1")
    await_departure(group, 1, 2, 3)
    group.sql(2, "insert into d.t values (4, 'later')")
    for node in group.nodes:
        group.stop(node)
        saved = group.directory(node) / 'data/grastate.dat'
        saved.write_text(f'# GALERA saved state\nversion: 2.1\nuuid:    {NO_HISTORY}\nseqno:   -1\nsafe_to_bootstrap: 0\n')
    for node in group.nodes:
        group.launch(node)
    until(lambda: 'restart one of them with --wsrep-new-cluster' in group.log_since(3, 0), 'the log names the way out', 90)
    restart(group, chosen, '--wsrep-new-cluster')
    for node in group.nodes:
        group.await_up(node)
    assert_all_have(group, (*first_row, (2, 'old'), (3, 'old'), (4, 'later')))


@pytest.mark.long
def test_new_cluster_on_an_outvoted_node_joins_a_cluster_that_runs(group):
    locally(group, 1, 'delete from d.t where id = 1')
    group.sql(2, "update d.t set v = 'kept' where id = 1")
    await_departure(group, 1, 2, 3)
    restart(group, 1, '--wsrep-new-cluster')
    assert_all_have(group, ((1, 'kept'), (2, 'old'), (3, 'old')))
