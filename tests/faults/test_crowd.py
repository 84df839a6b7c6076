# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""400 clients commit large transactions on node 1 while node 3 stands still for 10 s.

Back pressure and flow control make them wait; nobody may get an error but that of a conflict, every sidecar stays within 256 MB of
anonymous memory, and afterwards all nodes are equal and hold what was acknowledged.
"""
import collections
import os
import signal
import threading
import time

import pymysql
import pytest

from rig import require

CLIENTS = 400
ROWS = 100  # of a transaction, a kilobyte each
# Each client needs a connection, and a small redo log or forced commits would slow them down.
pytestmark = [pytest.mark.long, pytest.mark.alone, pytest.mark.root, pytest.mark.default_timeouts,
              pytest.mark.servers(REDO='256M', FLUSH='0', EXTRA=f'--max-connections={CLIENTS + 100}')]
PRIORITY = -15  # of sidecars, as LimitNICE in the unit of the server lets them have it
VICTIM = 3
LOAD_SECONDS = 5  # before node 3 stands, and after
FREEZE_SECONDS = 10
MEMORY_MB = 256
SHARED_ROWS = 50
SHARED_EVERY = 20
# Deadlock, write conflict of snapshot isolation, lock wait: what a client gets from a server alone, too.
CONFLICTS = (1213, 1020, 1205)


class Client(threading.Thread):
    """One transaction after another: it changes its own rows, a kilobyte each, and now and then one that others change as well."""

    def __init__(self, crowd, number):
        super().__init__()
        self.crowd, self.number = crowd, number
        self.commits, self.conflicts, self.longest, self.error = 0, 0, 0.0, None

    def run(self):
        connection = self.crowd.cluster.connect(1, database='crowd')
        try:
            with connection.cursor() as cursor:
                while not self.crowd.done.is_set():
                    began = time.monotonic()
                    try:
                        self.transaction(cursor)
                        self.commits += 1
                        self.longest = max(self.longest, time.monotonic() - began)
                    except pymysql.MySQLError as error:
                        if error.args[0] not in CONFLICTS:
                            raise
                        self.conflicts += 1
                        cursor.execute('rollback')
        except (pymysql.MySQLError, OSError) as error:
            self.error = error.args
        finally:
            connection.close()

    def transaction(self, cursor):
        first = self.number * (self.crowd.rows + 1)
        cursor.execute('begin')
        cursor.execute('update own set commits = %s, v = repeat(%s, 1000) where id between %s and %s',
                       (self.commits + 1, self.commits % 10, first, first + self.crowd.rows - 1))
        if (self.number + self.commits) % SHARED_EVERY == 0:
            cursor.execute('update shared set n = n + 1 where id = %s', ((self.number + self.commits) % SHARED_ROWS,))
        cursor.execute('commit')


class Crowd:
    """The clients, and the most memory that any sidecar had meanwhile."""

    def __init__(self, cluster, clients, rows):
        self.cluster, self.rows, self.done = cluster, rows, threading.Event()
        self.all = [Client(self, number) for number in range(clients)]
        self.watch = threading.Thread(target=self.measure)
        self.memory = collections.Counter()

    def measure(self):
        sidecars = self.cluster.sidecars()
        while not self.done.wait(0.1):
            if len(sidecars) < len(self.cluster.nodes):
                sidecars = self.cluster.sidecars()
            for pid in list(sidecars):
                try:
                    self.memory[pid] = max(self.memory[pid], self.cluster.anonymous_memory(pid))
                except (FileNotFoundError, ProcessLookupError):
                    sidecars.remove(pid)  # a provider replaces a sidecar that stands still, and the new one is measured then

    def __enter__(self):
        self.watch.start()
        for client in self.all:
            client.start()
        return self

    def __exit__(self, *_):
        self.done.set()
        for client in self.all:
            client.join()
        self.watch.join()

    def commits(self):
        return sum(client.commits for client in self.all)


def stop_server(cluster, number):
    cluster.signal(VICTIM, number)


def stop_sidecar(cluster, number):
    cluster.signal(VICTIM, number, sidecar=True)


def stop_both(cluster, number):
    cluster.signal(VICTIM, number)
    cluster.signal(VICTIM, number, sidecar=True)


def nothing(*_):
    pass


EVENTS = {'nothing': nothing, 'stop-server': stop_server, 'stop-sidecar': stop_sidecar, 'stop-both': stop_both}


@pytest.fixture(scope='module')
def cluster(shared_cluster):
    for sidecar in shared_cluster.sidecars():  # each is a process group of its own
        os.setpriority(os.PRIO_PGRP, sidecar, PRIORITY)
    return shared_cluster


@pytest.mark.parametrize('name', EVENTS)
def test_clients_wait_and_lose_nothing(cluster, name):
    cluster.sql(1, 'drop database if exists crowd', 'create database crowd', 'use crowd',
                'create table own (id int primary key, commits int, v varchar(1000))',
                # One row more a client, which nobody changes: the lock behind the range that a client changes is no other client's.
                f"insert into own select seq, 0, 'x' from seq_0_to_{CLIENTS * (ROWS + 1) - 1}",
                'create table shared (id int primary key, n int)', f'insert into shared select seq, 0 from seq_0_to_{SHARED_ROWS - 1}')
    with Crowd(cluster, CLIENTS, ROWS) as crowd:
        time.sleep(LOAD_SECONDS)
        EVENTS[name](cluster, signal.SIGSTOP)
        before = crowd.commits()
        try:
            time.sleep(FREEZE_SECONDS)
        finally:
            meanwhile = crowd.commits() - before
            EVENTS[name](cluster, signal.SIGCONT)
        time.sleep(LOAD_SECONDS)
    cluster.await_healthy(90, steady=2)
    errors = [client.error for client in crowd.all if client.error]
    require(not errors, f'{len(errors)} clients got errors: {collections.Counter(errors).most_common(3)}')
    most = max(crowd.memory.values())
    require(most <= MEMORY_MB, f'a sidecar had {most:.0f} MB of anonymous memory')
    for node in cluster.nodes:
        cluster.drained(node)
        last = dict(cluster.sql(node, f'select id div {ROWS + 1}, min(commits) from crowd.own '
                                      f'where id % {ROWS + 1} < {ROWS} group by 1'))
        lost = [client.number for client in crowd.all if last[client.number] != client.commits]
        require(not lost, f'n{node} lacks the last commit of clients {lost[:5]}')
    cluster.require_equal('crowd')
    conflicts = sum(client.conflicts for client in crowd.all)
    print(f'{crowd.commits()} commits of {ROWS} rows of 1 KB, {meanwhile} while it stood, {conflicts} conflicts, '
          f'longest transaction {max(c.longest for c in crowd.all):.1f} s, sidecars at most {most:.0f} MB')
