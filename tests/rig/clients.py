# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Clients that write while something happens: some remember what each write was answered with, some only when."""
import collections
import math
import random
import threading
import time

import pymysql

from rig import require

OK, OPEN, LOST = 'ok', 'open', 'lost'
# Deadlock, lock wait, changed since read (innodb_snapshot_isolation), not in a primary view.
DEFINITE = (1213, 1205, 1020, 1047)
# Error during COMMIT, which says so; whatever else breaks the connection.
INDEFINITE = (1180, 2006, 2013, 1927, 1317, 1053, 1152, 1158, 1159, 1160, 1161)
HOT_ROWS = 10


class Committer(threading.Thread):
    """Commits one row after another at a node, into a table with a column v, and keeps the time of each commit."""

    def __init__(self, cluster, node, table):
        super().__init__(daemon=True)
        self.connection, self.node, self.table = cluster.connect(node), node, table
        self.times, self.errors, self.done = [], [], threading.Event()

    def run(self):
        while not self.done.is_set():
            try:
                with self.connection.cursor() as cursor:
                    cursor.execute(f'insert into {self.table} (v) values (1)')
                self.times.append(time.monotonic())
            except pymysql.MySQLError as error:
                self.errors.append(error.args)
                self.done.wait(0.02)
                try:
                    self.connection.ping(reconnect=True)
                except pymysql.MySQLError:
                    pass  # the next insert says so again


def gaps(times, begin, end):
    """(from, to) between each two of the times that follow one another, from `begin` to `end`."""
    marks = [begin, *(t for t in times if begin <= t <= end), end]
    return list(zip(marks, marks[1:]))


class Client(threading.Thread):
    """Writes at one node until told to stop; `answers` has (number, answer) of each row, `times` when that came."""

    def __init__(self, cluster, node, number, done):
        super().__init__()
        self.cluster, self.node, self.number, self.done = cluster, node, number, done
        self.answers, self.times, self.odd = [], [], []
        self.random = random.Random(number)

    def run(self):
        connection = None
        row = 0
        while not self.done.is_set():
            try:
                connection = connection or self.cluster.connect(self.node, database='an', read_timeout=60, connect_timeout=5)
            except (pymysql.MySQLError, OSError):
                self.done.wait(0.1)
                continue
            row += 1
            answer = self.write(connection, row)
            self.answers.append((row, answer))
            self.times.append(time.monotonic())
            if answer == OPEN or answer == 1047 or not connection.open:
                try:
                    connection.close()
                except pymysql.MySQLError:
                    pass  # it was broken
                connection = None
                self.done.wait(0.02)

    def write(self, connection, row):
        try:
            with connection.cursor() as cursor:
                if self.random.random() < 0.5:
                    cursor.execute('insert into answers values (%s, %s)', (self.number, row))
                else:
                    cursor.execute('begin')
                    cursor.execute('update hot set v = v + 1 where id = %s', (self.random.randrange(HOT_ROWS),))
                    cursor.execute('insert into answers values (%s, %s)', (self.number, row))
                    cursor.execute('commit')
            return OK
        except pymysql.MySQLError as error:
            code = error.args[0] if error.args else 0
            if code in DEFINITE:
                self.roll_back(connection)
                return code
            if code not in INDEFINITE:
                self.odd.append(error.args)
            return OPEN

    @staticmethod
    def roll_back(connection):
        try:
            connection.rollback()
        except pymysql.MySQLError:
            pass  # not ready any more, or gone: the server has rolled back


def create_tables(cluster):
    """What clients write to."""
    cluster.sql(1, 'drop database if exists an', 'create database an',
                'create table an.answers (client int, number int, primary key (client, number))',
                'create table an.hot (id int primary key, v int)',
                f'insert into an.hot values {", ".join(f"({key}, 0)" for key in range(HOT_ROWS))}')
    cluster.await_healthy(60)


def start_clients(cluster, each, done, first=0):
    """So many at each node; they have numbers above `first`."""
    clients = [Client(cluster, node, first + 100 * node + nth, done) for node in cluster.nodes for nth in range(each)]
    for client in clients:
        client.start()
    return clients


def require_kept(cluster, clients, until=math.inf):
    """No answer was wrong, but what was committed after `until` may be lost; returns how often each answer was given."""
    counts, wrong = collections.Counter(), []
    rows = set(cluster.sql(1, 'set session wsrep_sync_wait = 1', 'select client, number from an.answers'))  # of all nodes' clients
    for client in clients:
        require(not client.odd, f'a client of node {client.node} was told {client.odd[:3]}')
        for (row, answer), at in zip(client.answers, client.times):
            counts[answer] += 1
            found = (client.number, row) in rows
            if answer == OK and not found and at > until:
                counts[LOST] += 1
            elif answer == OK and not found or answer in DEFINITE and found:
                wrong.append(f'row {row} of client {client.number} at node {client.node} was answered with {answer} and is '
                             f'{"there" if found else "not there"}')
    require(not wrong, f'{len(wrong)} wrong answers: {"; ".join(wrong[:5])}')
    return counts
