# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""MySQL servers that cannot apply a commit stop, and no acknowledged commit is skipped."""
import pytest

from replication.failed_write_sets import (  # noqa: F401
    NEW_ROWS,
    test_commit_waits_for_its_origin_that_has_died,
    test_majority_keeps_its_data_and_logs_until_it_is_restarted,
    test_minority_leaves_and_all_nodes_say_why,
    test_operator_keeps_the_data_of_the_majority,
)
from rig import until
from rig.failures import OLD_ROWS, Nodes

NO_HISTORY = '00000000-0000-0000-0000-000000000000'


@pytest.fixture
def nodes(shared_mysql_group):
    nodes = Nodes(shared_mysql_group)
    nodes.create()
    return nodes


@pytest.mark.long
def test_nodes_that_were_down_cannot_outvote_confirmed_ddl(nodes):
    group = nodes.cluster
    for node in (2, 3):
        nodes.locally(node, 'alter table d.t add index twice (id)')
        nodes.stop(node)
    group.sql(1, 'alter table d.t add w int, add index twice (id)')
    for node in (2, 3):
        nodes.launch(node)
        group.await_up(node, lambda node=node: group.status(node, 'wsrep_local_state_comment') == 'Inconsistent')
    assert group.status(1, 'wsrep_local_state_comment') == 'Synced'
    for node in (2, 3):
        nodes.restart(node)
    nodes.require_everywhere(tuple((*row, None) for row in OLD_ROWS))


@pytest.mark.long
def test_new_cluster_leads_out_when_all_nodes_have_given_up_their_data(nodes):
    group = nodes.cluster
    nodes.fail_on(2, 3)
    nodes.await_stopped(2, 3)
    positions = {node: group.log_position(node) for node in group.nodes}
    for node in group.nodes:
        group.stop(node)
        saved = group.directory(node) / 'data/grastate.dat'
        saved.write_text(f'# GALERA saved state\nversion: 2.1\nuuid:    {NO_HISTORY}\nseqno:   -1\nsafe_to_bootstrap: 0\n')
    for node in group.nodes:
        group.launch(node)
    until(lambda: 'restart one of them with --wsrep-new-cluster' in group.log_since(3, positions[3]), 'the log names the way out', 90)
    group.stop(1)
    group.start(1, '--wsrep-new-cluster')
    for node in group.nodes:
        group.await_up(node)
    nodes.require_everywhere(NEW_ROWS)


@pytest.mark.long
def test_new_cluster_on_a_node_that_has_left_joins_a_cluster_that_runs(nodes):
    nodes.fail_on(3)
    nodes.await_stopped(3)
    nodes.stop(3)
    nodes.cluster.start(3, '--wsrep-new-cluster')
    nodes.require_everywhere(NEW_ROWS)
