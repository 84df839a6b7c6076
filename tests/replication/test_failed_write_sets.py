# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""MariaDB servers that cannot apply a commit stop, and no acknowledged commit is skipped."""
from contextlib import ExitStack

import pytest

from replication.failed_write_sets import (  # noqa: F401
    test_commit_waits_for_its_origin_that_has_died,
    test_majority_keeps_its_data_and_logs_until_it_is_restarted,
    test_minority_leaves_and_all_nodes_say_why,
    test_operator_keeps_the_data_of_the_majority,
)
from rig.failures import Nodes

# Flow control must not stop the writer while the other nodes are held.
pytestmark = pytest.mark.servers(POOL='32M', OPTS='gcs.fc_limit=1000')


@pytest.fixture
def nodes(shared_cluster):
    nodes = Nodes(shared_cluster)
    nodes.create()
    return nodes


@pytest.mark.full
def test_node_leaves_at_the_deletion_of_a_row_that_it_lacks(nodes):
    nodes.locally(3, 'delete from d.t')
    nodes.cluster.sql(1, 'delete from d.t')
    nodes.await_stopped(3)
    nodes.restart(3)
    nodes.require_everywhere(())


@pytest.mark.full
@pytest.mark.parametrize('deletion', (
    'delete p, c from p straight_join c on c.parent = p.id', 'delete p, c from c straight_join p on c.parent = p.id',
    'create trigger up before delete on c for each row delete from p where id = old.parent; delete from c',
    'create trigger up after delete on c for each row delete from p where id = old.parent; delete from c',
    'delete one, other from c as one straight_join c as other on other.elder = one.id', 'delete from c order by id desc',
    'delete from c', 'replace into p values (1), (2), (1)'))
def test_row_that_a_cascade_has_deleted_is_not_missed(nodes, deletion):
    cluster = nodes.cluster
    cluster.sql(1, 'create table p (id int primary key)',
                'create table c (id int primary key, parent int, elder int, foreign key (parent) references p (id) on delete cascade, '
                'foreign key (elder) references c (id) on delete cascade)', 'insert into p values (1), (2)',
                'insert into c values (1, 1, null), (2, 1, 1), (3, 2, 2), (4, 2, 1)', *deletion.split('; '), database='d')
    assert [cluster.sql(node, 'set wsrep_sync_wait = 1', 'select count(*) from d.c') for node in cluster.nodes] == [((0,),)] * 3


def test_origin_stays_whatever_the_others_fail_at(nodes):
    """This test comes last, because it leaves only one server."""
    later = range(10, 40)
    for node in (2, 3):
        nodes.locally(node, *(f"insert into d.t values ({row}, 'in the way')" for row in (node + 1, *later)))
    with ExitStack() as held:  # n2 and n3 then apply all write sets at once, and fail at several
        for node in (2, 3):
            held.enter_context(nodes.cluster.connect(node)).query('flush tables with read lock')
        nodes.cluster.sql(1, *(f"insert into d.t values ({row}, 'new')" for row in (3, 4, *later)))
    nodes.await_stopped(2, 3)
    assert nodes.cluster.sql(1, "insert into d.t values (5, 'new')", "select count(*) from d.t where v = 'new'") == ((33,),)
    assert [problem['node'] for problem in nodes.problems(1, 'inconsistent')] == ['n2', 'n3']
