# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""What clients are told while nodes are cut off, paused and killed, and what is found in the tables afterwards.

Clients on all three nodes insert rows of their own, alone or together with an update of a row that many want. What was answered with OK
must be there at the end, what was answered with a definite error (deadlock, not ready, lock wait, changed since read) must not; a broken
connection and "error during commit" leave it open.
"""
import collections
import random
import signal
import threading
import time

import pytest

from rig import require
from rig.clients import OK, create_tables, require_kept, start_clients

SECONDS, CLIENTS_OF_A_NODE, SEED = 120, 4, 1


def cut(cluster, node, seconds):
    cluster.cut(node)
    time.sleep(seconds)
    cluster.mend()


def pause(cluster, node, seconds, sidecar):
    cluster.signal(node, signal.SIGSTOP, sidecar=sidecar)
    try:
        time.sleep(seconds)
    finally:
        cluster.signal(node, signal.SIGCONT, sidecar=sidecar)


def kill_sidecar(cluster, node):
    cluster.signal(node, signal.SIGKILL, sidecar=True)


def kill_server(cluster, node):
    cluster.signal(node, signal.SIGKILL)
    cluster.start(node)


def trouble(cluster, rng):
    """Something happens, and ends."""
    node = rng.choice(list(cluster.nodes))
    seconds = rng.choice((0.2, 0.7, 2, 7))
    kind = rng.choice(('cut', 'cut', 'cut', 'pause', 'pause', 'kill-sidecar', 'kill-server'))
    if kind == 'cut':
        cut(cluster, node, seconds)
    elif kind == 'pause':
        pause(cluster, node, seconds, rng.random() < 0.7)
    elif kind == 'kill-sidecar':
        kill_sidecar(cluster, node)
    else:
        kill_server(cluster, node)
    return kind


@pytest.mark.long
@pytest.mark.root
# Only a node with an address of its own can be cut off. Without forced commits a killed server needs its log.
@pytest.mark.servers(ADDRESSES='own', FLUSH='0')
def test_no_answer_is_wrong(cluster):
    rng = random.Random(SEED)
    create_tables(cluster)
    done = threading.Event()
    kinds = collections.Counter()
    clients = start_clients(cluster, CLIENTS_OF_A_NODE, done)
    try:
        end = time.monotonic() + SECONDS
        while time.monotonic() < end:
            kinds[trouble(cluster, rng)] += 1
            cluster.await_healthy(120)
            time.sleep(rng.choice((0, 0.5)))
    finally:
        cluster.mend()
        done.set()
        for client in clients:
            client.join()
    cluster.await_healthy(120)
    cluster.require_equal('an')
    counts = require_kept(cluster, clients)
    require(counts[OK] > 0 and counts[1047] > 0, f'too little happened to say anything: {dict(counts)}')
    print(f'{dict(kinds)}; answers {dict(counts)}')
