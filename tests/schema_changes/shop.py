# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A shop whose table `item` gets long DDL while clients write to `sale`, and the means to keep such a statement at one point."""
import json
import os
import signal
import subprocess
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress

import pymysql

from rig import ROOT, Cluster, check, until

ROWS = 1000
INDEX = 'create index by_name on item (name)'
COLUMN = 'alter table item add column colour int not null default 7, algorithm = copy, lock = shared'
# Where a statement can be stopped: docs/internals/long-ddl.md.
BEGINS, COMMITTED, ENDED, RECORDED = (f'carillon_ddl_{point}' for point in ('begins', 'committed', 'ended', 'recorded'))
HELD, AWAITS_RELEASE = 'Waiting for DDL to end on all nodes', 'Waiting for DDL to end on the other nodes'
HELD_DDL = 'Waiting to execute in isolation, after other DDL'
CANNOT_CONNECT = 2003
NOT_CAUSAL = 'set wsrep_sync_wait = 0'


def create(cluster, rows=ROWS):
    cluster.sql(1, 'drop database if exists shop', 'create database shop', 'use shop',
                'create table item (id int primary key, name varchar(100), stock int not null default 0, key by_stock (stock))',
                'create table sale (id bigint primary key)', 'create table note (text varchar(20))',
                *(f'insert into item (id, name) select seq, md5(seq) from seq_{first + 1}_to_{min(rows, first + 20000)}'
                  for first in range(0, rows, 20000)))
    for node in cluster.nodes:
        cluster.drained(node)


def status(cluster, node, name):
    rows = cluster.sql(node, NOT_CAUSAL, f"show global status like '{name}'")
    return rows[0][1] if rows else None


def is_open(cluster, node):
    return status(cluster, node, 'wsrep_open_ddl') is not None


def waits_at(cluster, node, point):
    try:
        return point in (status(cluster, node, 'wsrep_debug_sync_waiters') or '')
    except pymysql.OperationalError as error:
        if error.args[0] != CANNOT_CONNECT:
            raise
        return False


def clients_in(cluster, node, state):
    rows = cluster.sql(node, NOT_CAUSAL, f"select id from information_schema.processlist where state = '{state}'")
    return [row[0] for row in rows]


def data_directory(cluster, node):
    return os.path.join(os.path.dirname(cluster.socket(node)), 'data')


def has_record(cluster, node):
    return os.path.exists(os.path.join(data_directory(cluster, node), 'carillon.ddl'))


def definition(cluster, node, table='item'):
    return cluster.sql(node, NOT_CAUSAL, f'show create table shop.{table}')[0][1]


def carillon_status(cluster, node, *options):
    return subprocess.run([f'{ROOT}/dist/bin/carillon', 'status', '--dir', data_directory(cluster, node) + '.carillon', *options],
                          stdout=subprocess.PIPE, text=True, check=False).stdout


def ddl_status(cluster, node):
    return json.loads(carillon_status(cluster, node, '--json'))['ddl']


def stop_at(cluster, node, *points):
    cluster.option(node, 'dbug', ','.join(('d', *points)))


def go_on(cluster, node, point=BEGINS):
    cluster.option(node, 'dbug', '')
    cluster.option(node, 'signal', point)


class Client(threading.Thread):
    """Runs statements in one session of its own, at once. `error` is the number of the first error, or 0."""

    def __init__(self, cluster, node, *statements):
        super().__init__(daemon=True)
        self.cluster, self.node, self.statements = cluster, node, statements
        self.rows, self.error, self.message = None, 0, ''
        self.start()

    def run(self):
        try:
            self.rows = self.cluster.sql(self.node, *self.statements, database='shop')
        except pymysql.MySQLError as error:
            self.error, self.message = error.args[:2]

    def result(self, seconds=60):
        self.join(seconds)
        assert not self.is_alive(), f'{self.statements} on n{self.node} has no answer after {seconds} s'
        return self.error


def begin_open(cluster, statement, origin=1, point=BEGINS):
    """Returns the statement's client when the statement is open on all nodes, and waits at `point` there."""
    for node in cluster.nodes:
        stop_at(cluster, node, point)
    client = Client(cluster, origin, *([statement] if isinstance(statement, str) else statement))
    for node in cluster.nodes:
        until(lambda node=node: is_open(cluster, node) and waits_at(cluster, node, point), f'{statement} is open on n{node}')
    return client


def move_on(cluster, node, point):
    """Lets a statement that waits at its beginning run up to `point`."""
    stop_at(cluster, node, point)
    cluster.option(node, 'signal', BEGINS)
    until(lambda: waits_at(cluster, node, point), f'n{node} waits at {point}')


@contextmanager
def open_ddl(cluster, statement, origin=1, point=BEGINS):
    """The statement is open on all nodes within the block, and has succeeded after it."""
    client = begin_open(cluster, statement, origin, point)
    try:
        yield client
    finally:
        for node in cluster.nodes:
            go_on(cluster, node, point)
    assert client.result() == 0, client.message


class Seller(threading.Thread):
    """Inserts sales on one node, whatever happens to that. `acknowledged` has their ids."""

    def __init__(self, cluster, node):
        super().__init__(daemon=True)
        self.cluster, self.node = cluster, node
        self.acknowledged, self.errors, self.ends = [], [], threading.Event()

    def run(self):
        while not self.ends.wait(0.05 if self.errors else 0):
            try:
                with self.cluster.connect(self.node, database='shop') as connection, connection.cursor() as cursor:
                    while not self.ends.wait(0.005):
                        sale = time.time_ns() // 10 * 10 + self.node
                        cursor.execute(f'insert into sale values ({sale})')
                        self.acknowledged.append(sale)
            except pymysql.MySQLError as error:
                self.errors.append(error.args)


class Sales:
    """A seller on each node within the block. Afterwards all nodes must have every acknowledged sale, and be equal."""

    def __init__(self, cluster, may_fail=False):
        self.cluster, self.may_fail = cluster, may_fail
        self.sellers = {node: Seller(cluster, node) for node in cluster.nodes}

    def __enter__(self):
        for seller in self.sellers.values():
            seller.start()
        return self

    def go_on(self, *nodes, count=20):
        """Waits until each of these nodes, or of all, has acknowledged so many more sales."""
        wanted = {node: len(self.sellers[node].acknowledged) + count for node in nodes or self.sellers}
        until(lambda: all(len(self.sellers[node].acknowledged) >= wanted[node] for node in wanted), f'sales on the nodes {list(wanted)}')

    def __exit__(self, kind, *_):
        for seller in self.sellers.values():
            seller.ends.set()
        if kind:
            return
        for seller in self.sellers.values():
            seller.join()
            assert self.may_fail or seller.errors == []
        require_clean(self.cluster)
        acknowledged = {sale for seller in self.sellers.values() for sale in seller.acknowledged}
        for node in self.cluster.nodes:
            assert acknowledged <= {sale for (sale,) in self.cluster.sql(node, 'select id from shop.sale')}, f'n{node}'


def kill(cluster, *nodes):
    """Kills the servers of these nodes with their sidecars."""
    kill_processes([pid for node in nodes for pid in (cluster.sidecar(node), cluster.pid(node))])


def kill_processes(processes):
    for number in (signal.SIGSTOP, signal.SIGKILL):
        for process in processes:
            with suppress(ProcessLookupError):  # one that has lost its disk may have exited
                os.kill(process, number)
    until(lambda: not any(os.path.exists(f'/proc/{process}') for process in processes), 'the processes are gone')


@contextmanager
def starting(cluster, *nodes, options=''):
    """These nodes start within the block, with more provider `options`, and are synced after it."""
    each = Cluster(cluster.provider, **{**cluster.settings, 'OPTS': f'{cluster.settings.get("OPTS", "")};{options}'})
    with ThreadPoolExecutor() as pool:
        starts = [pool.submit(each.start, node) for node in nodes]
        yield starts
        for start in starts:
            start.result()


def start(cluster, *nodes):
    with starting(cluster, *nodes):
        pass


def require_clean(cluster):
    cluster.await_healthy()
    report = check.run(cluster)
    assert report['result'] == 'equal', {name: value for name, value in report.items() if name != 'nodes'}
    assert not any(has_record(cluster, node) for node in cluster.nodes)
