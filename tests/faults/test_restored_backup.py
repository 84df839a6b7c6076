# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A restored data directory is not fed from the log beside it; a crashed one is."""
import shutil
import signal
import subprocess
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from rig import Failure, LogTail, until
from rig.host import SERVER_USER, give_to_server

long = pytest.mark.long
RESTORED = 'The data directory was restored or replaced'
# Without forced commits a killed server loses its last ones, which it must get back from the log.
pytestmark = pytest.mark.servers(POOL='32M', FLUSH='0')


def data(cluster, node):
    return Path(cluster.socket(node)).parent / 'data'


def fill(cluster, node, first, last):
    cluster.sql(node, f'insert into d.t select seq from d.seq_{first}_to_{last}')


def rows(cluster, *nodes):
    return {cluster.sql(node, 'set wsrep_sync_wait = 1', 'select count(*) from d.t')[0][0] for node in nodes or cluster.nodes}


def mariabackup(*arguments):
    subprocess.run(['mariadb-backup', '--no-defaults', *arguments], check=True, capture_output=True)


def back_up(cluster, name='backup'):
    target = Path(cluster.settings['RIG'], name)
    cluster.drained(1)
    mariabackup('--backup', '--galera-info', '-uroot', '-S', cluster.socket(1), f'--datadir={data(cluster, 1)}', f'--target-dir={target}')
    mariabackup('--prepare', f'--target-dir={target}')
    return target


def write_grastate(cluster, node, history, seqno, is_first):
    path = data(cluster, node) / 'grastate.dat'
    path.write_text(f'# GALERA saved state\nversion: 2.1\nuuid: {history}\nseqno: {seqno}\nsafe_to_bootstrap: {int(is_first)}\n')
    give_to_server(path)


def restore(cluster, node, backup, with_position=True):
    shutil.rmtree(data(cluster, node))
    mariabackup('--copy-back', f'--target-dir={backup}', f'--datadir={data(cluster, node)}')
    subprocess.run(['chown', '-R', f'{SERVER_USER}:', data(cluster, node)], check=True)
    if with_position:
        write_grastate(cluster, node, *next(backup.glob('*backup_galera_info')).read_text().split()[0].split(':'), node == 1)


def kill_all(cluster):
    for node in cluster.nodes:
        cluster.signal(node, signal.SIGSTOP, sidecar=True)
    subprocess.run(['kill', '-9', *map(str, cluster.processes())], check=True)
    until(lambda: not cluster.processes(), 'all servers have ended')


def start_together(cluster, *nodes):
    with ThreadPoolExecutor() as threads:
        list(threads.map(lambda node: cluster.start(node), nodes))


@pytest.fixture
def filled(cluster):
    cluster.sql(1, 'create database d', 'create table d.t (id int primary key)')
    fill(cluster, 1, 1, 100)
    return cluster


@pytest.mark.full
@pytest.mark.parametrize(('end', 'with_position'), [(kill_all, True), pytest.param(lambda cluster: cluster.down(), True, marks=long),
                                                    pytest.param(kill_all, False, marks=long)], ids=['kill', 'stop', 'no-grastate'])
def test_backup_on_all_nodes_undoes_a_delete(filled, end, with_position):
    backup = back_up(filled)
    filled.sql(1, 'delete from d.t')
    end(filled)
    snapshots = filled.snapshots(2)
    for node in filled.nodes:
        restore(filled, node, backup, with_position)
    filled.bootstrap(1)
    assert rows(filled, 1) == {100}
    start_together(filled, 2, 3)
    fill(filled, 2, 101, 110)
    assert rows(filled) == {110}
    assert (filled.snapshots(2) == snapshots) == with_position


@long
def test_restored_node_that_is_started_plainly_replays_nothing(filled):
    backup = back_up(filled)
    filled.sql(1, 'delete from d.t')
    filled.down()  # n1 is the last one, and could go on alone
    restore(filled, 1, backup)
    filled.settings['OPTS'] = 'pc.wait_prim_timeout=PT5S'
    log = LogTail(filled, 1)
    with pytest.raises(Failure):
        filled.start(1)
    assert log.lines(f'{RESTORED}.*galera_new_cluster')
    filled.bootstrap(1)
    assert rows(filled, 1) == {100}


@long
def test_nodes_that_are_not_restored_follow_the_restored_one(filled):
    backup = back_up(filled)
    filled.sql(1, 'delete from d.t')
    filled.down()
    restore(filled, 1, backup)
    filled.bootstrap(1)
    for row in range(101, 111):  # beyond the seqno of the others
        fill(filled, 1, row, row)
    start_together(filled, 2, 3)
    assert rows(filled) == {110}


@long
def test_later_backup_than_that_of_the_first_node_is_not_mixed_in(filled):
    early = back_up(filled, 'early')
    filled.sql(1, 'delete from d.t where id <= 50')
    late = back_up(filled, 'late')
    filled.down()
    restore(filled, 1, early)
    restore(filled, 2, late)
    filled.bootstrap(1)
    for row in range(101, 111):
        fill(filled, 1, row, row)
    filled.start(2)
    assert rows(filled, 1, 2) == {110}


@long
def test_node_restored_into_a_running_cluster_catches_up_without_a_snapshot(filled):
    backup = back_up(filled)
    fill(filled, 1, 101, 110)
    filled.stop(3)
    snapshots = filled.snapshots(3)
    restore(filled, 3, backup)
    filled.start(3)
    assert rows(filled) == {110}
    assert filled.snapshots(3) == snapshots
    assert 'may be lost' not in filled.log_since(3, 0)


@long
def test_crashed_node_gets_its_commits_back_although_grastate_was_written_anew(filled):
    history = filled.status(1, 'wsrep_cluster_state_uuid')
    filled.sql(1, 'set global innodb_flush_log_at_timeout = 2700', *(f'insert into d.t values ({row})' for row in range(101, 151)))
    kill_all(filled)
    write_grastate(filled, 1, history, -1, True)  # as cluster managers do
    filled.bootstrap(1)
    start_together(filled, 2, 3)
    assert rows(filled) == {150}
    assert not any(RESTORED in filled.log_since(node, 0) for node in filled.nodes)
