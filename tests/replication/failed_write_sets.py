# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The tests of commits that servers cannot apply, for both kinds of server. Each leaves three synced nodes behind."""
import pytest

from rig import until
from rig.failures import Nodes
from rig.observers import get

NEW_ROWS = ((1, 'new'), (2, 'old'), (3, 'new'))
CHOICES = ('keep-commits', 'keep-data')


def await_choices(nodes: Nodes, node: int) -> list[str]:
    until(lambda: nodes.problems(node, *CHOICES), f'the status of n{node} shows the choices')
    return [problem['command'] for problem in nodes.problems(node, *CHOICES)]


@pytest.mark.full
def test_minority_leaves_and_all_nodes_say_why(nodes: Nodes) -> None:
    nodes.fail_on(3)
    nodes.await_stopped(3)
    nodes.await_size(1, 2)
    for node in (1, 3):
        [problem] = nodes.problems(node, 'inconsistent', 'missing', *CHOICES)
        assert problem['node'] == 'n3' and 'restart' in problem['command']
        assert 'cannot be applied' in problem['text'] and "Can't find record in 't'" in problem['text']
    nodes.restart(3)
    nodes.require_everywhere(NEW_ROWS)
    assert nodes.problems(1, 'inconsistent', 'loss') == []


@pytest.mark.full
def test_majority_keeps_its_data_and_logs_until_it_is_restarted(nodes: Nodes) -> None:
    nodes.fail_on(2, 3)
    nodes.await_stopped(2, 3)
    nodes.cluster.sql(1, "insert into d.t values (4, 'later')")
    last = int(nodes.cluster.status(1, 'wsrep_last_committed'))
    for node in (2, 3):
        until(lambda node=node: nodes.status(node)['positions']['logged'] >= last, f'n{node} logs the commits of n1')  # type: ignore[misc]
        assert nodes.locally(node, 'select * from d.t') == ((2, 'old'),)
        assert [get(nodes.cluster.http(node), path)[0] for path in ('/ready', '/live')] == [503, 200]
    for node in (1, 2):
        restart, keep = await_choices(nodes, node)
        assert 'restart' in restart and keep == 'carillon bootstrap --force'
    assert 'first stop the servers of n1, n3' in nodes.carillon(2, 'bootstrap', '--force').stderr
    nodes.restart(2)
    nodes.await_size(1, 2)
    nodes.restart(3)
    nodes.require_everywhere((*NEW_ROWS, (4, 'later')))
    assert nodes.problems(1, 'inconsistent', 'loss', *CHOICES) == []


@pytest.mark.long
def test_commit_waits_for_its_origin_that_has_died(nodes: Nodes) -> None:
    for node in (2, 3):
        nodes.locally(node, 'delete from d.t where id = 1')
    with nodes.cluster.connect(2) as second, nodes.cluster.connect(3) as third:
        for holder in (second, third):
            holder.query('flush tables with read lock')
        nodes.fail_on()
        nodes.kill(1)
    nodes.await_stopped(2, 3)
    await_choices(nodes, 2)
    nodes.start(1)
    for node in (2, 3):
        nodes.restart(node)
    nodes.require_everywhere(NEW_ROWS)


@pytest.mark.long
def test_operator_keeps_the_data_of_the_majority(nodes: Nodes) -> None:
    nodes.fail_on(2, 3)
    nodes.await_stopped(2, 3)
    await_choices(nodes, 2)
    for node in (3, 1):
        nodes.stop(node)
    assert 'use --force' in nodes.carillon(2, 'bootstrap').stderr
    assert 'A new history begins' in nodes.carillon(2, 'bootstrap', '--force').stdout
    until(lambda: nodes.problems(2, 'data-chosen'), 'the status of n2 says what a restart now does')
    assert nodes.problems(2, 'inconsistent', *CHOICES) == []
    nodes.restart(2)
    [report] = nodes.problems(2, 'loss')
    assert '.binlog' in report['text']
    for node in (1, 3):
        nodes.start(node)
    nodes.require_everywhere(((2, 'old'),))
    nodes.restart(2)
    nodes.require_everywhere(((2, 'old'),))
