# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Machines that return from an old image, or without their volume. No acknowledged row may be gone silently."""
import glob
import json
import os
import re
import shutil
import signal
import subprocess
from concurrent.futures import ThreadPoolExecutor

import pytest
from rig import Failure, until

# Without forced commits a killed server loses its last ones, which it must get back from the log.
pytestmark = pytest.mark.servers(FLUSH='0')
SHORT_WAIT = 'carillon.outage_wait=PT2S;pc.wait_prim_timeout=PT120S'
LONG_WAIT = 'carillon.outage_wait=PT300S;pc.wait_prim_timeout=PT120S'


class Machines:
    """What an operator does to the nodes of a cluster. The table d.t has the rows 1 to 100 at first."""

    def __init__(self, cluster, pool):
        self.cluster, self.pool = cluster, pool
        cluster.settings['WAIT'] = '300'
        cluster.sql(1, 'create database d', 'create table d.t (id int primary key, v longtext)')
        self.insert(1, 1, 100)
        for node in cluster.nodes:
            assert self.rows(node) == 100

    def home(self, node):
        return os.path.dirname(self.cluster.socket(node))

    def insert(self, node, first, last):
        self.cluster.sql(node, f"insert into d.t select seq, concat('row ', seq) from d.seq_{first}_to_{last}")

    def rows(self, node):
        return self.cluster.sql(node, 'set wsrep_sync_wait = 1', 'select count(*) from d.t')[0][0]

    def stop(self, *nodes):
        for node in nodes:
            self.cluster.stop(node)

    def kill(self, *nodes):
        pids = [pid for node in nodes for pid in (self.cluster.pid(node), self.cluster.sidecar(node))]
        for number in (signal.SIGSTOP, signal.SIGKILL):
            for pid in pids:
                os.kill(pid, number)
        until(lambda: not any(os.path.exists(f'/proc/{pid}') for pid in pids), 'the killed processes are gone')

    def launch(self, *nodes):
        """Starts the servers; the function that is returned waits until they are synced."""
        starts = [self.pool.submit(self.cluster.start, node) for node in nodes]
        return lambda: [start.result() for start in starts]

    def start(self, *nodes):
        self.launch(*nodes)()

    def take_image(self, node):
        os.mkdir(f'{self.home(node)}/image')
        subprocess.run(['cp', '-a', *glob.glob(f'{self.home(node)}/data*'), f'{self.home(node)}/image'], check=True)

    def empty(self, node):
        for directory in glob.glob(f'{self.home(node)}/data*'):
            shutil.rmtree(directory)

    def restore(self, node):
        self.empty(node)
        subprocess.run(['cp', '-a', *glob.glob(f'{self.home(node)}/image/*'), self.home(node)], check=True)

    def carillon(self, node, *arguments):
        command = [f'{self.cluster.settings["RIG"]}/dist/bin/carillon', *arguments, '--dir', f'{self.home(node)}/data.carillon']
        return subprocess.run(command, capture_output=True, text=True, check=False)

    def status(self, node):
        """Empty while the node's sidecar does not answer."""
        return json.loads(self.carillon(node, 'status', '--json').stdout or '{}')

    def await_obstacle(self, node, words):
        until(lambda: words in self.status(node).get('obstacle', ''), f'n{node} says: {words}', seconds=90, pause=0.5)
        assert not self.status(node)['primary']

    def losses(self, node):
        return ' '.join(loss['text'] for loss in self.status(node)['losses'])

    def saved(self, node):
        """The SQL in the file of committed transactions that the node's report names."""
        path = re.search(r'that committed in (\S+\.binlog)', self.losses(node))[1]
        return subprocess.run(['mariadb-binlog', '--no-defaults', '-v', path], capture_output=True, text=True, check=True).stdout

    def errors(self, node):
        return [line for line in self.cluster.log_since(node, 0).splitlines() if '[ERROR] WSREP' in line]

    def leave_n1_with_an_old_image(self):
        """The cluster is stopped for an image of n1, which leaves last. It commits the rows 101 to 200, and is stopped again."""
        self.stop(3, 2, 1)
        self.take_image(1)
        self.start(1, 2, 3)
        self.insert(2, 101, 200)
        assert [self.rows(node) for node in (1, 2, 3)] == [200] * 3
        self.stop(3, 2, 1)
        self.restore(1)


@pytest.fixture
def site(cluster):
    with ThreadPoolExecutor() as pool:
        try:
            yield Machines(cluster, pool)
        finally:
            cluster.down()  # ends the starts that still wait


@pytest.mark.servers(OPTS=SHORT_WAIT, FLUSH='1')
@pytest.mark.full
def test_commits_that_the_group_lacks_are_saved_as_sql_and_reported(site):
    cluster = site.cluster
    site.stop(3)
    site.take_image(3)
    site.start(3)
    site.kill(1)
    until(lambda: cluster.status(2, 'wsrep_cluster_size') == '2', 'n2 and n3 go on')
    site.insert(2, 101, 110)
    cluster.sql(3, 'create table d.later (id int primary key)')
    cluster.sql(3, "insert into d.t values (111, repeat('large', 200000))")
    cluster.sql(2, 'set wsrep_trx_fragment_size = 1', 'begin', "insert into d.t values (112, 'streamed')",
                "insert into d.t values (113, 'streamed')", 'commit', 'begin', "insert into d.t values (999, 'rolled back')", 'rollback')
    assert site.rows(2) == 113
    expected = cluster.sql(2, 'checksum table d.t')
    site.kill(2, 3)
    site.restore(3)

    site.start(1, 3)
    site.insert(1, 501, 505)
    site.start(2)

    assert [site.rows(node) for node in cluster.nodes] == [105] * 3
    assert '4 transactions that committed' in site.losses(2)
    assert any('Commits may be lost' in line for line in site.errors(2))
    assert 'histories of n2 and this node have diverged' in site.losses(1) + site.losses(3)
    sql = site.saved(2)
    assert "###   @2='row 110'" in sql and 'create table d.later' in sql and 'rolled back' not in sql
    cluster.sql(1, 'delete from d.t where id > 500')
    subprocess.run(['mariadb', '--no-defaults', '-uroot', '-S', cluster.socket(1)], input=sql, text=True, check=True)
    assert cluster.sql(3, 'set wsrep_sync_wait = 1', 'select count(*) from d.later') == ((0,),)
    assert cluster.sql(3, 'checksum table d.t') == expected

    site.kill(2)
    site.start(2)
    assert re.search(r'^LOSS .* 4 transactions that committed', site.carillon(2, 'status').stdout, re.MULTILINE)
    assert site.carillon(2, 'confirm-loss').returncode == 0
    assert site.status(2)['losses'] == []


@pytest.mark.long
@pytest.mark.servers(OPTS='carillon.outage_wait=PT300S;pc.wait_prim_timeout=PT20S')
def test_last_node_from_an_old_image_looks_for_the_others_and_is_found_out(site):
    site.leave_n1_with_an_old_image()
    first = site.launch(1)
    site.await_obstacle(1, 'wait for n3, n2')
    others = site.launch(2, 3)
    site.await_obstacle(2, 'the state of voting members n1 is an old copy')
    with pytest.raises(Failure):  # the operator may need longer than pc.wait_prim_timeout
        until(lambda: not site.status(2), 'n2 exits', seconds=25, pause=2)
    assert site.carillon(2, 'bootstrap').returncode == 1

    assert site.carillon(2, 'bootstrap', '--force').returncode == 0
    first()
    others()
    assert [site.rows(node) for node in (1, 2, 3)] == [200] * 3
    assert 'later commits may have been acknowledged' in site.losses(2)


@pytest.mark.long
@pytest.mark.servers(OPTS=SHORT_WAIT)
def test_good_nodes_keep_their_rows_beside_an_old_image_that_went_on_alone(site):
    site.leave_n1_with_an_old_image()
    site.start(1)
    site.insert(1, 1001, 1060)
    for _ in range(3):
        site.stop(1)
        site.start(1)
    good = site.launch(2, 3)
    until(lambda: 'have diverged' in site.losses(1), 'n1 reports the divergence', seconds=90, pause=0.5)
    site.await_obstacle(2, 'the history of n1 has diverged')
    site.await_obstacle(3, 'the history of n1 has diverged')
    assert site.rows(1) == 160

    assert site.carillon(2, 'bootstrap', '--force').returncode == 0
    good()
    until(lambda: any('Saved: 1 transaction that committed' in line for line in site.errors(1)), 'n1 saves its rows')
    site.stop(1)
    site.start(1)
    assert [site.rows(node) for node in (1, 2, 3)] == [200] * 3
    assert "@2='row 1060'" in site.saved(1)
    assert not any('never cut' in line for node in (1, 2, 3) for line in site.errors(node))


@pytest.mark.long
@pytest.mark.servers(OPTS=SHORT_WAIT)
@pytest.mark.parametrize('is_stopped', [False, True])
def test_running_server_that_needs_a_snapshot_starts_no_script(site, is_stopped):
    site.leave_n1_with_an_old_image()
    site.start(1)
    site.insert(1, 1001, 1060)
    logged = len(site.cluster.log_since(1, 0))
    if is_stopped:  # the shutdown opens this sync point
        site.cluster.option(1, 'dbug', 'd,after_shift_to_joining')
    good = site.launch(2, 3)
    for node in (2, 3):
        site.await_obstacle(node, 'the history of n1 has diverged')
    assert site.carillon(2, 'bootstrap', '--force').returncode == 0
    good()
    if is_stopped:
        until(lambda: 'after_shift_to_joining' in site.cluster.status(1, 'wsrep_debug_sync_waiters'), 'n1 needs a snapshot')
    else:
        until(lambda: any('restart it so that it takes a snapshot' in line for line in site.errors(1)), 'n1 asks for a restart')
    site.stop(1)
    log = site.cluster.log_since(1, 0)[logged:]
    assert "Running: 'wsrep_sst_" not in log and 'Shutdown complete' in log
    site.start(1)
    assert site.rows(1) == 200


@pytest.mark.long
@pytest.mark.servers(OPTS='carillon.outage_wait=0;carillon.outage_wait_for_all=yes;pc.wait_prim_timeout=PT20S')
def test_majority_waits_for_all_if_the_option_says_so(site):
    site.kill(1, 2, 3)
    majority = site.launch(1, 2)
    site.await_obstacle(1, 'wait for n3')
    assert 'wait for n3' in site.carillon(1, 'status').stdout
    site.start(3)
    majority()
    assert [site.status(node)['losses'] for node in (1, 2, 3)] == [[]] * 3


@pytest.mark.long
@pytest.mark.servers(OPTS=LONG_WAIT)
def test_empty_node_is_not_taken_for_the_last_voter(site):
    site.kill(1, 2, 3)
    site.empty(3)
    site.start(1, 2, 3)
    assert [site.status(node)['losses'] for node in (1, 2, 3)] == [[]] * 3, 'a majority of logs replaces a lost volume by itself'

    site.stop(3, 2)
    site.insert(1, 101, 192)
    site.stop(1)
    site.empty(1)
    everybody = site.launch(1, 2, 3)
    site.await_obstacle(2, 'voting members n1 are back without their logs')
    assert site.carillon(2, 'bootstrap').returncode == 1

    assert site.carillon(2, 'bootstrap', '--force').returncode == 0
    everybody()
    assert site.rows(1) == 100
    assert any('Commits may be lost' in line for line in site.errors(2))
    assert 'later commits may have been acknowledged' in site.losses(2)
