# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""While clients write on all three nodes, a file system of node 3 becomes full, or read-only.

Limits of ours: the others go on within 1 s and refuse nobody; node 3 says why in one line; whatever was acknowledged on any node is on all
three once there is room again, and they are equal.
"""
import contextlib
import threading
import time

import pymysql
import pytest

from rig import Cluster, LogTail, require
from rig.clients import gaps
from rig.disk import Disk
from rig.host import worker_port

pytestmark = [pytest.mark.long, pytest.mark.alone, pytest.mark.root]
VICTIM = 3
CLIENTS = 4
CONTROL_SECONDS = 3
FAULT_SECONDS = 10
OUTGROWS_SECONDS = 300


class Client(threading.Thread):
    """Inserts rows that nobody else inserts, at one node, and keeps which of them were acknowledged."""

    def __init__(self, cluster, node, number, length):
        super().__init__()
        self.cluster, self.node, self.length, self.done = cluster, node, length, threading.Event()
        self.first = (node * CLIENTS + number) * 10_000_000
        self.tried, self.acknowledged, self.errors = self.first, [], []

    def run(self):
        connection = None
        while not self.done.is_set():
            self.tried += 1
            try:
                connection = connection or self.cluster.connect(self.node)
                with connection.cursor() as cursor:
                    cursor.execute("insert into fd.t values (%s, repeat('x', %s))", (self.tried, self.length))
                self.acknowledged.append((time.monotonic(), self.tried))
            except (pymysql.MySQLError, OSError) as error:
                self.errors.append(error.args)
                if connection and connection.open:
                    connection.close()
                connection = None
                self.done.wait(0.02)
        if connection:
            connection.close()


class Clients:
    def __init__(self, cluster, length=1000):
        self.cluster = cluster
        self.all = [Client(cluster, node, number, length) for node in cluster.nodes for number in range(CLIENTS)]

    def __enter__(self):
        for client in self.all:
            client.start()
        return self

    def __exit__(self, *_):
        for client in self.all:
            client.done.set()
        for client in self.all:
            client.join()

    def longest_gap(self, begin, end):
        """Between two commits at any of the others, in ms."""
        longest = 0
        for node in self.cluster.nodes:
            if node != VICTIM:
                times = sorted(t for client in self.all if client.node == node for t, _ in client.acknowledged)
                longest = max(longest, *(b - a for a, b in gaps(times, begin, end)))
        return longest * 1000

    def require_kept(self):
        """What was acknowledged is on every node, and what is there was written by somebody; returns how much was acknowledged."""
        acknowledged = {row for client in self.all for _, row in client.acknowledged}
        tried = {row for client in self.all for row in range(client.first + 1, client.tried + 1)}
        for node in self.cluster.nodes:
            self.cluster.drained(node)
            there = {row for (row,) in self.cluster.sql(node, 'select id from fd.t')}
            lost, strange = sorted(acknowledged - there), sorted(there - tried)
            require(not lost, f'n{node} lacks {len(lost)} acknowledged rows, the first are {lost[:5]}')
            require(not strange, f'n{node} has rows that nobody wrote, the first are {strange[:5]}')
        return len(acknowledged)


@pytest.fixture
def cluster(place):
    """Three nodes that have not started yet. A small redo log or forced commits would add gaps that no fault has caused."""
    return Cluster('carillon', RIG=place, BASE=str(worker_port(20500)), REDO='256M', FLUSH='0')


@contextlib.contextmanager
def running(cluster, disk):
    """With that disk; what node 3 says from then on."""
    try:
        cluster.up()
        cluster.sql(1, 'create database fd', 'create table fd.t (id bigint primary key, v text)')
        yield LogTail(cluster, VICTIM)
    finally:
        cluster.down()
        disk.close()


def test_log_outgrows_disk(cluster):
    """More is written than the disk of the log holds, which keeps less then; nobody notices."""
    megabytes, length = 400, 5000
    with running(cluster, Disk(cluster, VICTIM, megabytes, 'data.carillon')) as log:
        with Clients(cluster, length) as clients:
            end = time.monotonic() + OUTGROWS_SECONDS
            while sum(len(client.acknowledged) for client in clients.all) * length < 2 * megabytes << 20:
                require(time.monotonic() < end, f'the clients wrote too little in {OUTGROWS_SECONDS} s')
                time.sleep(0.1)
        errors = [client.errors[0] for client in clients.all if client.errors]
        require(not errors, f'clients got errors: {errors[:3]}')
        left = log.lines('cannot go on')
        require(not left, f'node {VICTIM} left: {left}')
        kept = clients.require_kept()
        cluster.require_equal('fd')
        print(f'{kept} commits of {length} bytes, on a disk of {megabytes} MB for the log')


def test_state_full(cluster):
    """The directory of the sidecar alone. With room again, the node comes back by itself."""
    suffer(cluster, Disk(cluster, VICTIM, 200, 'data.carillon'), Disk.fill, room_made)


def test_state_read_only(cluster):
    suffer(cluster, Disk(cluster, VICTIM, 200, 'data.carillon'), Disk.become_read_only, repaired)


def test_data_full(cluster):
    """Of the server and of its sidecar."""
    suffer(cluster, Disk(cluster, VICTIM, 800, 'data', 'data.carillon'), Disk.fill, room_made)


def test_data_full_restarted(cluster):
    """The same, but the server is stopped before it hears from the group whether its data is still the others'."""
    suffer(cluster, Disk(cluster, VICTIM, 800, 'data', 'data.carillon'), Disk.fill, room_made_while_it_is_down)


def test_data_read_only(cluster):
    suffer(cluster, Disk(cluster, VICTIM, 800, 'data', 'data.carillon'), Disk.become_read_only, repaired)


def room_made(cluster, disk, log):
    disk.make_room()
    began = time.monotonic()
    while not all(cluster.healthy(node) for node in cluster.nodes):
        require(time.monotonic() - began < 60, f'not all nodes synced after 60 s:\n{cluster.overview()}')
        if log.lines('needs a state transfer from another node: restart its server'):
            cluster.stop(VICTIM)
            cluster.start(VICTIM)
            return 'back with a snapshot'
        time.sleep(0.05)
    return f'back by itself after {time.monotonic() - began:.1f} s'


def room_made_while_it_is_down(cluster, disk, _):
    cluster.stop(VICTIM)
    disk.make_room()
    return started(cluster)


def repaired(cluster, disk, _):
    cluster.stop(VICTIM)
    disk.repair()
    return started(cluster)


def started(cluster):
    before = cluster.snapshots(VICTIM)
    cluster.start(VICTIM)
    return 'back after a restart, ' + ('from the log' if cluster.snapshots(VICTIM) == before else 'with a snapshot')


def suffer(cluster, disk, event, mend):
    with running(cluster, disk) as log:
        with Clients(cluster) as clients:
            begin = time.monotonic()
            time.sleep(CONTROL_SECONDS)
            at = time.monotonic()
            event(disk)
            time.sleep(FAULT_SECONDS)
            end = time.monotonic()
            said = log.lines(r'\[ERROR\] WSREP: This node cannot go on')
            alive = cluster.is_running(VICTIM)
            back = mend(cluster, disk, log)
            cluster.await_healthy(60, steady=1)
        gap, control = clients.longest_gap(at, end), clients.longest_gap(begin, at)
        errors = [client.errors[0] for client in clients.all if client.errors and client.node != VICTIM]
        require(not errors, f'clients of other nodes got errors: {errors[:3]}')
        require(gap < 1000, f'the others stood for {gap:.0f} ms (control {control:.0f})')
        # A server whose own files cannot be written may end before its sidecar notices.
        require(len(said) == 1 or not said and not alive, 'node 3 does not say once why it stopped:\n' + '\n'.join(said))
        require(all(disk.node in line for line in said), f'it does not say where: {said}')
        kept = clients.require_kept()
        cluster.require_equal('fd')
        print(f'gap {gap:.0f} ms (control {control:.0f}), {back}, {kept} commits kept: {said or "the server ended"}')
