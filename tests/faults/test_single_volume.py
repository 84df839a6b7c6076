# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Containers whose only volume is the data directory: everything beside it is gone at each start."""
import os
import shutil
import subprocess
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from rig import ROOT, Cluster, until
from rig.host import give_to_server, worker_port

pytestmark = pytest.mark.full


def home(cluster, node):
    return Path(cluster.settings['RIG'], f'n{node}')


def replace_container(cluster, node):
    beside = home(cluster, node) / 'data.carillon'
    if beside.is_symlink():
        for entry in beside.iterdir():
            shutil.rmtree(entry) if entry.is_dir() else entry.unlink()
    else:
        shutil.rmtree(beside)


def kill_all_and_replace(cluster):
    subprocess.run(['kill', '-9', *map(str, cluster.processes())], check=True)
    until(lambda: not cluster.processes(), 'all servers have ended')
    for node in cluster.nodes:
        replace_container(cluster, node)
    with ThreadPoolExecutor() as threads:
        list(threads.map(lambda node: cluster.start(node), cluster.nodes))


def insert(cluster, node, count):
    """Commits that InnoDB has not written yet when the call returns."""
    cluster.sql(node, 'set global innodb_flush_log_at_timeout = 2700', *['insert into d.t values ()'] * count)


def rows(cluster):
    return [cluster.sql(node, 'set wsrep_sync_wait = 1', 'select count(*) from d.t')[0][0] for node in cluster.nodes]


@pytest.fixture
def containers(place):
    """Three nodes that are not started yet. What is beside the data of n2 is on another file system, as a container's root is."""
    cluster = Cluster('carillon', RIG=f'{place}/rig', BASE=str(worker_port(20500)), RECOVER='no', START_FROM='nothing',
                      FLUSH='0')  # so that a killed server needs its log
    with tempfile.TemporaryDirectory(dir='/dev/shm') as transient:
        give_to_server(transient)
        home(cluster, 2).mkdir(parents=True)
        (home(cluster, 2) / 'data.carillon').symlink_to(transient)
        try:
            yield cluster
        finally:
            cluster.down()


def test_all_come_back_after_a_kill_with_every_acknowledged_row(containers):
    containers.settings['OPTS3'] = f'carillon.dir={home(containers, 3)}/data/carillon'
    containers.up()
    containers.sql(1, 'create database d', 'create table d.t (id int primary key auto_increment)')
    for node in containers.nodes:
        insert(containers, node, 50)
    snapshots = [containers.snapshots(node) for node in containers.nodes]
    kill_all_and_replace(containers)
    assert rows(containers) == [150] * 3
    assert [containers.snapshots(node) for node in containers.nodes] == snapshots
    assert ('carillon',) not in containers.sql(3, 'show databases')
    for directory in ('n1/data.carillon', 'n2/data.carillon', 'n3/data/carillon'):
        subprocess.run([f'{ROOT}/dist/bin/carillon', 'status', '--dir', f'{containers.settings["RIG"]}/{directory}'], check=True)


@pytest.mark.long
@pytest.mark.parametrize('method', ['rsync', 'mariabackup'])
def test_snapshot_neither_copies_nor_deletes_a_state(containers, method):
    containers.settings['OPTS1'] = f'carillon.dir={home(containers, 1)}/data/of-the-donor'
    containers.settings['OPTS3'] = f'carillon.dir={home(containers, 3)}/data/carillon'
    containers.up()
    containers.sql(1, 'create database d', 'create table d.t (id int primary key auto_increment)')
    containers.settings.update(SST=method, EXTRA='--wsrep-sst-donor=n1')
    for node in (2, 3):
        containers.stop(node)
        data = home(containers, node) / 'data'
        (data / 'grastate.dat').unlink()
        owner, snapshots = (data / 'carillon-owner.galera.cache').read_text(), containers.snapshots(node)
        containers.start(node)
        assert containers.snapshots(node) == snapshots + 1
        assert (data / 'carillon-owner.galera.cache').read_text() == owner
        assert not os.path.lexists(data / 'of-the-donor')
    databases = [containers.sql(node, 'show databases') for node in containers.nodes]
    assert databases == [databases[1]] * 3
    assert (home(containers, 1) / 'data/of-the-donor/admin.sock').exists()
    insert(containers, 3, 50)
    kill_all_and_replace(containers)
    assert rows(containers) == [50] * 3
    assert all('kept everything it acknowledged' in containers.log_since(node, 0).split('Started the sidecar')[-1]
               for node in containers.nodes)
