# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Appliers fail on rows that were planted on single nodes, at several seqnos in a row. Some node always stays."""
from contextlib import ExitStack
from pathlib import Path

import pymysql
import pytest

from rig import LogTail, until

# Flow control must not stop the writer while the other nodes are held.
pytestmark = pytest.mark.servers(POOL='32M', OPTS='gcs.fc_limit=1000')

CANNOT_DROP = 1091
LATER_ROWS = range(10, 40)


def state(cluster, node):
    return cluster.status(node, 'wsrep_local_state_comment')


def plant(cluster, rows_of_node):
    cluster.sql(1, 'create or replace database shop', 'create table shop.t (id int primary key)')
    for node, rows in rows_of_node.items():
        cluster.drained(node)
        cluster.sql(node, 'set wsrep_on = off', *(f'insert into shop.t values ({row})' for row in rows))


def write_while_others_are_held(cluster, *statements):
    """n2 and n3 apply all the statements at once, so that they fail again before the first vote is decided."""
    with ExitStack() as held:
        for node in (2, 3):
            held.enter_context(cluster.connect(node)).query('flush tables with read lock')
        cluster.sql(1, *statements, database='shop')


def await_survivors(cluster, *survivors):
    for node in cluster.nodes:
        if node not in survivors:
            until(lambda node=node: state(cluster, node) == 'Inconsistent', f'n{node} has lost a vote')
    for node in survivors:
        until(lambda node=node: (state(cluster, node), cluster.status(node, 'wsrep_cluster_size')) == ('Synced', str(len(survivors))),
              f'n{node} continues')
        saved = Path(cluster.socket(node)).parent / 'data/grastate.dat'
        history = cluster.status(node, 'wsrep_cluster_state_uuid')
        until(lambda saved=saved, history=history: history in saved.read_text(), f'all votes of n{node} are decided')
        cluster.sql(node, f'insert into shop.t values ({100 + node})')


@pytest.mark.full
def test_nodes_that_fail_alike_agree_whatever_warnings_came_first(shared_cluster):
    cluster = shared_cluster
    plant(cluster, {})
    logs = [LogTail(cluster, node) for node in cluster.nodes]
    for node in cluster.nodes:
        cluster.sql(node, 'set global wsrep_ignore_apply_errors = 0')
    with pytest.raises(pymysql.MySQLError, match=str(CANNOT_DROP)):
        cluster.sql(1, 'set sql_notes = 0', 'alter table shop.t drop column if exists a, drop column b')
    until(lambda: all(log.lines('the group votes') for log in logs), 'all nodes have voted')
    assert [log.lines('the group votes')[0].count('Error_code') for log in logs] == [1, 2, 2]
    for node in cluster.nodes:
        cluster.drained(node)
    await_survivors(cluster, 1, 2, 3)


@pytest.mark.full
def test_losers_do_not_outvote_the_sound_node_at_the_next_seqno(shared_cluster):
    """This test comes last, because it leaves only one node."""
    plant(shared_cluster, {2: (1, *LATER_ROWS), 3: (2, *LATER_ROWS)})
    write_while_others_are_held(shared_cluster, 'insert into t values (1), (2)', *(f'insert into t values ({row})' for row in LATER_ROWS))
    await_survivors(shared_cluster, 1)
