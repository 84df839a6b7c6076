# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""`carillon set` changes options of a running node or arbitrator, and the server's variables show the change."""
import json
import os
import signal
import subprocess

import pymysql
import pytest

from rig import ROOT, until
from rig.arbitrator import Arbitrator

pytestmark = pytest.mark.servers(NODES='1')


def carillon(directory, *arguments):
    return subprocess.run([f'{ROOT}/dist/bin/carillon', *arguments, '--dir', directory], capture_output=True, text=True, check=False)


def state(cluster):
    return os.path.join(os.path.dirname(cluster.socket(1)), 'data.carillon')


def change(cluster, *options):
    done = carillon(state(cluster), 'set', *options)
    assert (done.returncode, done.stderr) == (0, '')


def shown(cluster):
    text = cluster.sql(1, 'select @@wsrep_provider_options')[0][0]
    return dict(option.split(' = ', 1) for option in text.split('; ') if option.strip())


def weights(cluster):
    return {member['name']: member['weight'] for member in json.loads(carillon(state(cluster), 'status', '--json').stdout)['members']}


def test_server_shows_the_change(shared_cluster):
    change(shared_cluster, 'gcs.fc_limit=64', 'carillon.log.retention=PT2M; evs.suspect_timeout=PT7.5S', "evs.info_log_mask=o'k")
    options = shown(shared_cluster)
    assert [options[name] for name in ('gcs.fc_limit', 'carillon.log.retention', 'evs.suspect_timeout')] == ['64', 'PT2M', 'PT7.5S']
    if shared_cluster.sql(1, "show variables like 'wsrep_provider_debug'"):  # series 11 has a variable for each option
        assert shared_cluster.sql(1, 'select @@wsrep_provider_gcs_fc_limit, @@wsrep_provider_evs_suspect_timeout, '
                                     '@@wsrep_provider_evs_info_log_mask') == ((64, 7.5, "o'k"),)


def test_provider_obeys_an_option_that_it_reads_itself(shared_cluster):
    shared_cluster.sql(1, 'create database d', 'create table d.t (id int primary key, v blob)')
    change(shared_cluster, 'repl.max_ws_size=2K')
    with pytest.raises(pymysql.MySQLError):
        shared_cluster.sql(1, "insert into d.t values (1, repeat('x', 5000))")
    change(shared_cluster, 'repl.max_ws_size=1G')
    shared_cluster.sql(1, "insert into d.t values (1, repeat('x', 5000))")


@pytest.mark.parametrize(('bad', 'message'), [('gcs.fc_limt=1', 'gcs.fc_limit'), ('pc.weight=heavy', 'expected'),
                                              ('carillon.http=none', 'cannot change while the node runs')])
def test_bad_option_changes_nothing(shared_cluster, bad, message):
    done = carillon(state(shared_cluster), 'set', 'gcs.fc_debug=5', bad)
    assert done.returncode == 1
    assert message in done.stderr
    shared_cluster.option(1, 'gcs.fc_factor', 0.5)  # the server reads all options anew
    assert shown(shared_cluster)['gcs.fc_debug'] == '0'


@pytest.mark.full
def test_next_sidecar_has_the_change(shared_cluster):
    change(shared_cluster, 'pc.weight=3')
    assert weights(shared_cluster) == {'n1': 3}
    first = shared_cluster.sidecars()
    shared_cluster.signal(1, signal.SIGKILL, sidecar=True)
    until(lambda: shared_cluster.sidecars() not in (first, []) and carillon(state(shared_cluster), 'status').returncode == 0,
          'another sidecar is primary', 60)
    shared_cluster.await_healthy()
    change(shared_cluster, 'gcs.fc_limit=32')
    assert shown(shared_cluster)['pc.weight'] == '3'


@pytest.mark.full
def test_arbitrator_takes_a_weight(shared_cluster):
    arbitrator = Arbitrator(shared_cluster, 'garb', 4)
    try:
        until(lambda: weights(shared_cluster).get('garb') == 1, 'the arbitrator votes', 60)
        assert carillon(arbitrator.log, 'set', 'pc.weight=2').returncode == 0
        until(lambda: weights(shared_cluster)['garb'] == 2, 'the group knows the new weight')
        assert 'cannot evict' in carillon(arbitrator.log, 'set', 'evs.evict=n1').stderr
    finally:
        arbitrator.stop()
