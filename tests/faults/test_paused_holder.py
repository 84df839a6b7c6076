# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""How long the nodes wait for a token holder whose sidecar pauses."""
import signal
import time

import pytest

from rig import until

pytestmark = pytest.mark.full
PAUSE_S = 1.5


def view_after_pauses(cluster):
    """Pauses each sidecar in turn, and so also the one with the token."""
    for node in cluster.nodes:
        cluster.signal(node, signal.SIGSTOP, sidecar=True)
        try:
            time.sleep(PAUSE_S)  # the fault
        finally:
            cluster.signal(node, signal.SIGCONT, sidecar=True)
        cluster.await_healthy(steady=0.5)
    return cluster.status(1, 'wsrep_cluster_conf_id')


def set_holder_timeout(cluster, nodes, value):
    for node in nodes:
        cluster.sql(node, f"set global wsrep_provider_options = 'carillon.ring.holder_timeout={value}'")


def test_holder_timeout_outlasts_a_pause_only_where_it_is_set(cluster):
    set_holder_timeout(cluster, cluster.nodes, 'PT5S')
    view = cluster.status(1, 'wsrep_cluster_conf_id')
    assert view_after_pauses(cluster) == view
    set_holder_timeout(cluster, (2, 3), 'PT0.45S')
    assert view_after_pauses(cluster) != view
    until(lambda: len({cluster.status(node, 'wsrep_cluster_conf_id') for node in cluster.nodes}) == 1, 'all nodes have one view')
