# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The move of docs/mysql-replica.md under load: a clone of the source, a kill of the replicating node, the switch, and the way back."""
import argparse
import socket
import threading
import time
from contextlib import ExitStack, suppress
from typing import Any

import pymysql

from rig import require, until
from rig.mysql import BASE, RELAXED, Group, Servers
from rig.mysql_clients import run
from rig.mysql_source import PASSWORD, Move, Source, change_source, contents, create_account, gtids
from rig.relay import Relay

PAUSE_LIMIT, NO_LAG = 1.0, 0.5
PROXY_PORT = BASE + 60


class Applications:
    """Clients that know only the proxy, and connect again after any error."""

    def __init__(self, count: int, rest: float) -> None:
        self.rest, self.ends = rest, threading.Event()
        self.commits: list[list[tuple[int, float]]] = [[] for _ in range(count)]
        self.threads = [threading.Thread(target=self.work, args=(client,)) for client in range(count)]

    def work(self, client: int) -> None:
        connection: Any = None
        number = client * 10 ** 9
        while not self.ends.wait(self.rest):
            number += 1
            try:
                connection = connection or pymysql.connect(host='127.0.0.1', port=PROXY_PORT, user='app', database='shop', autocommit=True)
                run(connection, 'begin', f'insert into journal values ({number})', f'update counters set n = n + 1 where id = {client}',
                    'commit')
                self.commits[client].append((number, time.monotonic()))
            except pymysql.MySQLError:
                if connection and connection.open:
                    connection.close()
                connection = None

    def await_commits(self, count: int) -> None:
        goals = [len(done) + count for done in self.commits]
        until(lambda: all(len(done) >= goal for done, goal in zip(self.commits, goals)), 'all clients commit', 120)

    def longest_pause(self, since: float) -> float:
        return max(later - earlier for done in self.commits for (_, earlier), (_, later) in zip(done, done[1:]) if later >= since)

    def __enter__(self) -> 'Applications':
        for thread in self.threads:
            thread.start()
        return self

    def __exit__(self, *failure: object) -> None:
        self.ends.set()
        for thread in self.threads:
            thread.join()


def clone_source(source: Servers, group: Group) -> None:
    group.launch(1, '--wsrep-cluster-address=')
    group.await_up(1, lambda: bool(group.sql(1, 'select 1')))
    with suppress(pymysql.OperationalError):  # the server has no service manager that would restart it, and exits
        group.sql(1, f"set global clone_valid_donor_list = '127.0.0.1:{source.base + 1}'",
                  f"clone instance from mover@'127.0.0.1':{source.base + 1} identified by '{PASSWORD}'")
    group.await_end(1)


def lag(move: Move) -> float:
    began = time.monotonic()
    move.await_source(seconds=300)
    return time.monotonic() - began


def switch(move: Move, proxy: Relay) -> str:
    """The cluster's GTIDs before its first client."""
    move.source.sql(1, 'set global super_read_only = ON')
    move.await_source(seconds=5)
    before = gtids(move.group, 1)
    with socket.socket(socket.AF_UNIX) as admin:
        admin.connect(f'{proxy.file}.sock')
        admin.sendall(f'set server server/only addr 127.0.0.1 port {move.group.base + 1}; shutdown sessions server server/only\n'.encode())
        require(b'changed' in admin.recv(4096), 'HAProxy has not changed its server')
    return before


def go_back(move: Move, before: str) -> None:
    for node in move.group.nodes:
        move.group.sql(node, 'stop replica', 'reset replica all')
    move.source.sql(1, f"set global gtid_purged = concat('+', gtid_subtract('{before}', @@gtid_executed))",
                    change_source(move.group.base + 3), 'start replica')


def judge(move: Move, applications: Applications) -> None:
    for node in move.group.nodes:
        move.group.drained(node)
    require(move.source.value(1, f"select wait_for_executed_gtid_set('{gtids(move.group, 3)}', 120)") == 0, 'the old server has caught up')
    expected = contents(move.source, 1, 'shop')
    require(all(contents(move.group, node, 'shop') == expected for node in move.group.nodes), 'the nodes differ from the old server')
    present = [number for number, in move.group.sql(1, 'select number from shop.journal')]
    require(len(present) == len(set(present)) == move.group.value(1, 'select sum(n) from shop.counters'), 'a transaction is there twice')
    require({number for done in applications.commits for number, _ in done} <= set(present), 'an acknowledged transaction is missing')
    print(f'ok      {len(present)} transactions, each once on all nodes and on the old server')


def add_move_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument('--clients', type=int, default=8)
    parser.add_argument('--rest', type=float, default=0.04, metavar='SECONDS', help='of each client between its transactions')
    parser.add_argument('--unordered', action='store_true', help='with replica_preserve_commit_order=OFF')
    parser.add_argument('--assert', dest='asserts', action='store_true', help=f'a pause of {PAUSE_LIMIT:.0f} s or more fails')


def move_under_load(options: argparse.Namespace) -> bool:
    source, group = Source('old', BASE + 50, plugin_load_add='mysql_clone.so', **RELAXED), Group('moved', **RELAXED)
    group.common['replica_preserve_commit_order'] = 'OFF' if options.unordered else 'ON'
    move = Move(source, group)
    with ExitStack() as running:
        running.enter_context(source.running())
        running.callback(group.end)
        create_account(source)
        source.sql(1, 'create database shop', 'use shop', 'create table journal (number bigint)', 'create user app',
                   'grant all on shop.* to app', 'create table counters (id int primary key, n int)',
                   'insert into counters values ' + ','.join(f'({client}, 0)' for client in range(options.clients)))
        proxy = running.enter_context(Relay(str(source.place), PROXY_PORT, f'127.0.0.1:{source.base + 1}'))
        with Applications(options.clients, options.rest) as applications:
            applications.await_commits(20)
            clone_source(source, group)
            group.up()
            count, began = group.value(3, 'select count(*) from shop.journal'), time.monotonic()
            move.follow()
            move.await_source(seconds=300)
            count = group.value(3, 'select count(*) from shop.journal') - count
            print(f'        the cluster has caught up with {count / (time.monotonic() - began):.0f} transactions a second', flush=True)
            killed, began = move.replicating(), time.monotonic()
            group.kill(killed)
            print(f'        n{killed} is killed, and n{move.replicating()} replicates {time.monotonic() - began:.2f} s later', flush=True)
            group.start(killed)
            began, count = time.monotonic(), sum(map(len, applications.commits))
            applications.await_commits(100)
            rate = (sum(map(len, applications.commits)) - count) / (time.monotonic() - began)
            until(lambda: lag(move) < NO_LAG, 'the cluster keeps up with the source; else raise --rest', 300)
            began = time.monotonic()
            before = switch(move, proxy)
            applications.await_commits(20)
            pause = applications.longest_pause(began)
            go_back(move, before)
            applications.await_commits(50)
        judge(move, applications)
    print(f'{"ok    " if pause < PAUSE_LIMIT else "MISSED"}  longest pause of {options.clients} clients at the switch: '
          f'{1000 * pause:.0f} ms, at {rate:.0f} transactions a second')
    return pause < PAUSE_LIMIT or not options.asserts
