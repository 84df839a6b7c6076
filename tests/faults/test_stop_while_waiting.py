# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""SIGTERM ends a server at once that waits for its group or for a donor, and the next start goes on from where the server was."""
import os
import signal
from contextlib import contextmanager

import pytest

from rig import Cluster, LogTail, until

pytestmark = [pytest.mark.full, pytest.mark.servers(NODES='2', OPTS='pc.wait_prim_timeout=P1D')]
# Far below the grace periods of systemd and Kubernetes, and enough for a busy machine.
PROMPTLY_S = 15


def read(cluster, node, name):
    with open(os.path.join(os.path.dirname(cluster.socket(node)), name), encoding='utf-8') as file:
        return file.read()


@contextmanager
def terminated_afterwards(cluster, node, **settings):
    """Starts the node, and gives its log. SIGTERM follows, and must end the server."""
    log = LogTail(cluster, node)
    waiting = Cluster(cluster.provider, **{**cluster.settings, **settings})
    waiting.launch(node)
    yield log
    waiting.signal(node, signal.SIGTERM)
    waiting.await_end(node, PROMPTLY_S)


@pytest.mark.parametrize('method', ['rsync', pytest.param('mysqldump', marks=pytest.mark.long)])
def test_server_that_waits_for_its_group_ends_and_keeps_its_position(shared_cluster, method):
    shared_cluster.down()
    saved = read(shared_cluster, 2, 'data/grastate.dat')
    with terminated_afterwards(shared_cluster, 2, SST=method) as log:
        until(lambda: 'seqno:   -1' in read(shared_cluster, 2, 'data/grastate.dat'), 'n2 has connected', 60)
    assert log.lines('The server shuts down while it waits for its group')
    assert read(shared_cluster, 2, 'data/grastate.dat').splitlines()[:5] == saved.splitlines()[:5]
    snapshots = shared_cluster.snapshots(2)
    shared_cluster.bootstrap(1)
    shared_cluster.start(2)
    assert len(log.lines('kept everything it acknowledged')) == 2
    assert shared_cluster.snapshots(2) == snapshots


def test_server_that_waits_for_a_donor_ends(shared_cluster):
    shared_cluster.stop(2)
    os.remove(os.path.join(os.path.dirname(shared_cluster.socket(2)), 'data/grastate.dat'))
    shared_cluster.sql(1, 'set global wsrep_desync = on')
    with terminated_afterwards(shared_cluster, 2) as log:
        until(lambda: log.lines("Running: 'wsrep_sst_"), 'n2 waits for a donor', 60)
    assert log.lines('The server shuts down while it waits for a snapshot')
    assert not log.lines(r'\[ERROR\] WSREP')
    until(lambda: shared_cluster.status(1, 'wsrep_cluster_size') == '1', 'n2 has left')
    assert shared_cluster.status(1, 'wsrep_cluster_status') == 'Primary'
