# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Full load on all nodes for a long time, both by clients and by freezes of 300 ms: nobody may be taken for dead.

Every few seconds a process, a server or a sidecar drawn by the seed, is stopped for 300 ms; sidecars are told to collect their garbage
in between. The view at the end must be the view of the beginning, and all nodes must have the same rows.
"""
import os
import random
import signal
import time

import pytest

from rig import collect, require

SECONDS, THREADS, SEED = 120, 32, 1
FREEZE_SECONDS = 0.3
TABLES, ROWS = 4, 10000


def freeze(pid):
    os.kill(pid, signal.SIGSTOP)
    try:
        time.sleep(FREEZE_SECONDS)
    finally:
        os.kill(pid, signal.SIGCONT)


def view(cluster):
    return [cluster.status(node, 'wsrep_cluster_conf_id') for node in cluster.nodes]


def disturb(cluster, rng):
    """One freeze; tells whether there was a collection, too."""
    time.sleep(rng.uniform(1, 5))
    processes, sidecars = cluster.processes(), cluster.sidecars()
    freeze(rng.choice(sidecars if rng.random() < 0.7 else processes))
    return rng.random() < 0.3 and collect(rng.choice(sidecars))


@pytest.mark.long
@pytest.mark.alone
@pytest.mark.servers(REDO='256M', FLUSH='0')  # a small redo log or forced commits would slow the load down
def test_nobody_is_taken_for_dead(cluster):
    rng = random.Random(SEED)
    cluster.sysbench_prepare(TABLES, ROWS)
    before = view(cluster)
    load = cluster.sysbench_start('oltp_write_only', THREADS, SECONDS, None, TABLES, ROWS)
    freezes = collections = 0
    while load.poll() is None:
        collections += disturb(cluster, rng)
        freezes += 1
    result = cluster.sysbench_result(load)
    cluster.await_healthy(60)
    after = view(cluster)
    require(before == after, f'the views were {before} and are {after}')
    cluster.require_equal('sb')
    require(collections or freezes < 20, 'no sidecar collected its garbage when told to')
    print(f'{result["transactions"]:.0f} transactions, {freezes} freezes, {collections} collections')
