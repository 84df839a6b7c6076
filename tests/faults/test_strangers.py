# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Nodes of another cluster of the same name, copies of a member's disk, and nodes that are found by a host name."""
import os
import shutil
import subprocess

import pytest

from rig import Cluster, Failure, LogTail, until
from rig.host import give_to_server, worker_port

pytestmark = pytest.mark.full


def directory(cluster, node):
    return os.path.dirname(cluster.socket(node))


def start(cluster, node, *listed, bootstrap=False, port=None):
    """Starts `node` with the addresses of the nodes `listed`, and at the group's port of the node `port` if that is given."""
    extra = '--wsrep-cluster-address=gcomm://' + ','.join(f'127.0.0.1:{cluster.port(each)}' for each in listed)
    own = cluster.port(port or node)
    settings = {**cluster.settings, 'EXTRA': f'{extra} --wsrep-node-address=127.0.0.1:{own}{" --wsrep-new-cluster" * bootstrap}',
                f'OPTS{node}': f'base_port={own};gmcast.listen_addr=tcp://127.0.0.1:{own}'}
    Cluster(cluster.provider, **settings).start(node)


def databases(cluster, node):
    cluster.drained(node)
    return {name for (name,) in cluster.sql(node, "show databases like 'of\\_%'")}


@pytest.fixture
def more_nodes(cluster):
    """The cluster, whose nodes up to 4 are stopped at the end, too."""
    yield cluster
    Cluster(cluster.provider, **{**cluster.settings, 'NODES': '4'}).down()


@pytest.mark.servers(NODES='2')
def test_node_of_another_cluster_at_a_members_address_stays_in_its_own(more_nodes):
    cluster = more_nodes
    cluster.sql(1, 'create database of_first')
    start(cluster, 3, 3, 4, bootstrap=True)
    start(cluster, 4, 3, 4)
    cluster.sql(3, 'create database of_second')
    cluster.stop(4)
    cluster.stop(2)
    view, log = cluster.status(1, 'wsrep_cluster_conf_id'), LogTail(cluster, 1)
    start(cluster, 4, 3, 2, port=2)
    until(lambda: log.lines('n4 belongs to another cluster of the same name'), 'n1 warns of the stranger')
    assert cluster.status(1, 'wsrep_cluster_conf_id') == view
    assert [databases(cluster, node) for node in (1, 3, 4)] == [{'of_first'}, {'of_second'}, {'of_second'}]
    cluster.stop(4)
    cluster.start(2)
    assert databases(cluster, 2) == {'of_first'}


def copy_disk(cluster, original, copy):
    os.makedirs(directory(cluster, copy))
    give_to_server(directory(cluster, copy))
    subprocess.run(['cp', '-a', *(f'{directory(cluster, original)}/{name}' for name in ('data', 'data.carillon', 'started')),
                    directory(cluster, copy)], check=True)


@pytest.mark.servers(NODES='2')
def test_copy_of_a_running_member_ends_and_says_so(more_nodes):
    cluster = more_nodes
    cluster.stop(2)
    copy_disk(cluster, 2, 3)
    cluster.start(2)
    view = cluster.status(1, 'wsrep_cluster_conf_id')
    with pytest.raises(Failure):
        start(cluster, 3, 1, 2)
    assert 'the disk of this node was copied from the running member n2' in cluster.log_since(3, 0)
    assert not cluster.is_running(3)
    assert cluster.status(1, 'wsrep_cluster_conf_id') == view


@pytest.mark.long
@pytest.mark.servers(NODES='2')
def test_original_joins_although_its_copy_has_started_first(more_nodes):
    cluster = more_nodes
    cluster.stop(2)
    copy_disk(cluster, 2, 3)
    start(cluster, 3, 1, 2)
    cluster.sql(3, 'create database of_copy')
    cluster.start(2)
    assert cluster.status(1, 'wsrep_cluster_size') == '3'
    assert databases(cluster, 2) == {'of_copy'}


@pytest.mark.long
def test_nodes_of_a_former_history_join_a_cluster_that_was_begun_anew(cluster):
    for node in (3, 2, 1):
        cluster.stop(node)
    for name in ('data', 'data.carillon'):
        shutil.rmtree(f'{directory(cluster, 1)}/{name}')
    os.remove(f'{directory(cluster, 1)}/started')
    start(cluster, 1, 1, 2, 3, bootstrap=True)
    cluster.sql(1, 'create database of_new')
    for node in (2, 3):
        cluster.start(node)
        assert databases(cluster, node) == {'of_new'}


@pytest.mark.long
@pytest.mark.parametrize('transport', ['tcp', 'udp'])
def test_nodes_find_each_other_by_one_name_with_several_addresses(place, transport):
    """As with a headless service: the name has the joiner's own address first, and gets the founder's address only later."""
    hosts = f'{place}/hosts'
    with open(hosts, 'w', encoding='utf-8') as file:
        file.write('127.0.0.1 localhost\n127.0.0.2 nodes\n')
    cluster = Cluster('carillon', RIG=f'{place}/rig', BASE=str(worker_port(20500)), NODES='1', ADDRESSES='own',
                      CARILLON_JAVA_OPTS=f'-Djdk.net.hosts.file={hosts}',
                      OPTS=f'carillon.ring.transport={transport};carillon.ring.key=none')
    port = cluster.port(1)
    joiner = Cluster('carillon', **{**cluster.settings, 'NODES': '2', 'EXTRA': f'--wsrep-cluster-address=gcomm://nodes:{port}',
                                    'OPTS2': f'base_port={port};gmcast.listen_addr=tcp://127.0.0.2:{port}'})
    try:
        cluster.up()
        joiner.launch(2)
        until(lambda: os.path.exists(joiner.log_file(2)) and 'Still no primary view' in joiner.log_since(2, 0), 'n2 looks for a group', 60)
        with open(hosts, 'a', encoding='utf-8') as file:
            file.write('127.0.0.9 nodes\n127.0.0.1 nodes\n')
        joiner.await_healthy()
    finally:
        joiner.down()
