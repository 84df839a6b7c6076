# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Three servers with two links to each peer; while nodes 1 and 3 commit one row after another, the first network of node 3 is cut by
iptables for 7 s.

Nobody may leave, no view may change, no commit may fail, and no gap between two commits of either node may be longer than the control
gap of the same run and 400 ms. Then, without a cut, four clients insert rows for 5 s. Multicast has one network, and gets only the rows.
"""
import base64
import os
import time

import pytest

from rig import Cluster, require
from rig.clients import Committer, gaps
from rig.host import give_to_server, worker_port

pytestmark = [pytest.mark.long, pytest.mark.alone, pytest.mark.root]
VICTIM = 3
CONTROL_SECONDS, CUT_SECONDS, AFTER_SECONDS = 3, 7, 4
GAP_MS = 400
VARIANTS = ('tcp-passive', 'tcp-active', 'udp-passive', 'udp-active', 'udp-multicast')


def gap_ms(writer, begin, end):
    return max(b - a for a, b in gaps(writer.times, begin, end)) * 1000


def views(cluster):
    return [cluster.status(node, 'wsrep_cluster_conf_id') for node in cluster.nodes]


def options_of(variant, place):
    transport, mode = variant.split('-')
    options = f'carillon.ring.transport={transport}'
    if transport == 'udp':
        key = os.path.join(place, 'ring.key')
        with open(os.open(key, os.O_CREAT | os.O_WRONLY | os.O_TRUNC, 0o600), 'w', encoding='ascii') as file:
            file.write(base64.b64encode(os.urandom(32)).decode())
        give_to_server(key)
        options += f';carillon.ring.key={key}'
    return options + (';gmcast.mcast_addr=239.192.20.1:20190' if mode == 'multicast' else f';carillon.ring.link_mode={mode}')


def cut(cluster):
    """The longest gaps while the link is cut and after, of both writers."""
    writers = [Committer(cluster, node, f'li.t{node}') for node in (1, VICTIM)]
    before = views(cluster)
    for writer in writers:
        writer.start()
    begin = time.monotonic()
    time.sleep(CONTROL_SECONDS)
    event = time.monotonic()
    cluster.cut(VICTIM)
    try:
        time.sleep(CUT_SECONDS)
    finally:
        cluster.mend()
    time.sleep(AFTER_SECONDS)
    end = time.monotonic()
    for writer in writers:
        writer.done.set()
        writer.join()
    after = views(cluster)
    control = [gap_ms(writer, begin, event) for writer in writers]
    gaps = [gap_ms(writer, event, end) for writer in writers]
    text = ', '.join(f'n{w.node} {gap:.0f} ms (control {c:.0f}, {len(w.times)} commits)' for w, gap, c in zip(writers, gaps, control))
    require(before == after, f'the view changed: {before} became {after}; {text}')
    require(not any(w.errors for w in writers), f'commits failed: {[w.errors[:2] for w in writers]}')
    require(all(gap <= c + GAP_MS for gap, c in zip(gaps, control)), f'the longest gaps: {text}')
    return text


def rows(cluster):
    """Rows that four clients of node 1 insert in 5 s, each its own transaction."""
    cluster.sysbench_prepare()
    return cluster.sysbench('oltp_insert', 4, 5, [1])['tps']


@pytest.mark.parametrize('variant', VARIANTS)
def test_nodes_go_on_over_their_other_link(place, variant):
    multicast = variant.endswith('multicast')
    # Only a node with an address of its own can be cut off. Forced commits would add gaps that no cut has caused.
    cluster = Cluster('carillon', RIG=f'{place}/rig', BASE=str(worker_port(20500)), ADDRESSES='own', FLUSH='0',
                      OPTS=options_of(variant, place))
    if not multicast:
        cluster.settings.update({f'OPTS{node}': f'carillon.ring.links=127.0.1.{node}:{cluster.port(node)}' for node in cluster.nodes})
    try:
        cluster.up()
        cluster.await_healthy(steady=3)
        cluster.sql(1, 'create database li', *(f'create table li.t{n} (id int primary key auto_increment, v int)' for n in (1, VICTIM)))
        cluster.drained(VICTIM)
        if not multicast:
            print(f'longest gaps {cut(cluster)}')
        cluster.require_equal('li')
        print(f'{rows(cluster):.0f} rows/s')
    finally:
        cluster.mend()
        cluster.end()
