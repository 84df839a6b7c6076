# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""MariaDB nodes whose disks fill up, and whose appliers fail for a while."""
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest

from replication.room import (  # noqa: F401
    disk,
    test_cluster_refuses_writes_until_there_is_room,
    test_idle_cluster_gives_back_the_room_of_an_import,
    test_servers_wait_while_a_table_has_no_room,
    test_write_set_that_fails_beside_an_earlier_one_is_applied_after_it,
)
from rig import Cluster
from rig.clusters import PATIENT_RING, running_cluster
from rig.disk import MemoryDisk
from rig.failures import Nodes
from rig.host import worker_port
from rig.observers import await_problem

pytestmark = [pytest.mark.full, pytest.mark.root]


@pytest.fixture(scope='module')
def servers(disk: MemoryDisk) -> Iterator[Cluster]:  # noqa: F811
    with running_cluster(str(disk.at), BASE=str(worker_port(20700)), POOL='64M', REDO='64M', START_FROM='copies',
                         OPTS=PATIENT_RING) as cluster:
        yield cluster


@pytest.fixture
def nodes(servers: Cluster) -> Nodes:
    nodes = Nodes(servers)
    nodes.create()
    return nodes


def test_table_that_is_created_with_its_rows_waits_for_room(nodes: Nodes) -> None:
    cluster = nodes.cluster
    cluster.sql(1, 'create database filled')
    cluster.drained(2)
    with closing(MemoryDisk(Path(cluster.socket(2)).parent / 'data/filled')) as small:
        small.leave_free(1)
        cluster.sql(1, "create table filled.t (id int primary key) select seq id, repeat('x', 7000) v from d.seq_1_to_1000")
        await_problem(cluster.http(2), 'apply-waits', 'The server of n2 cannot apply write set', 'carillon_apply_retrying 1')
        small.leave_free(100)
        cluster.await_healthy()
        cluster.drained(2)
        assert cluster.sql(2, 'select count(*) from filled.t') == ((1000,),)
        cluster.sql(1, 'drop table filled.t')
        cluster.drained(2)
