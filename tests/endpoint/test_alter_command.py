# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""`carillon alter` while clients of endpoints write to the table."""
import pytest

import rig.endpoints
from replication.alter_scenarios import ADD, create_shop, indexed_nodes, inserting, require_clean
from rig import alter, until

pytestmark = pytest.mark.long


def drained_nodes(endpoints):
    return [member['name'] for member in endpoints[0].status()['members'] if member['draining']]


@pytest.fixture
def nodes(shared_endpoints):
    cluster = shared_endpoints[0].cluster
    create_shop(cluster, 100_000)
    try:
        yield cluster
        require_clean(cluster)
    finally:
        cluster.sql(1, 'drop database shop')


@pytest.mark.mariadb  # a node of MySQL is not drained, since its clients keep writing
def test_writers_get_no_error_and_move_once(shared_endpoints, nodes):
    writer = rig.endpoints.writer(shared_endpoints)
    with inserting(nodes, [endpoint.connect() for endpoint in shared_endpoints]) as inserters:
        said = alter.run(nodes, f'{ADD}, FORCE')
    print(said)
    assert [line for line in said.splitlines() if 'draining' in line][-1] == f'{writer}: draining'
    assert [inserter.errors for inserter in inserters] == [[], [], []]
    assert (indexed_nodes(nodes), drained_nodes(shared_endpoints)) == ([1, 2, 3], [])


@pytest.mark.mariadb
def test_the_drain_of_a_killed_command_ends_by_itself(shared_endpoints, nodes):
    with inserting(nodes, [endpoint.connect() for endpoint in shared_endpoints]) as inserters:
        with alter.running(nodes, ADD) as run:
            name = run.await_line(': changing').split(':')[0]
        assert drained_nodes(shared_endpoints) == [name]
        until(lambda: not drained_nodes(shared_endpoints), 'the lease has expired')
        nodes.await_healthy()
        alter.run(nodes, ADD)
    assert ([inserter.errors for inserter in inserters], indexed_nodes(nodes)) == ([[], [], []], [1, 2, 3])


def test_writers_stay_and_wait_without_a_drain(shared_endpoints, nodes):
    with inserting(nodes, [endpoint.connect() for endpoint in shared_endpoints]) as inserters:
        said = alter.run(nodes, '--no-drain', ADD)
    assert 'draining' not in said
    assert ([inserter.errors for inserter in inserters], indexed_nodes(nodes)) == ([[], [], []], [1, 2, 3])


def test_the_drain_of_an_operator_stays(shared_endpoints, nodes):
    rig.endpoints.drain(nodes, 3)
    alter.run(nodes, ADD)
    assert drained_nodes(shared_endpoints) == ['n3']
    rig.endpoints.drain(nodes, 3, '--off')
