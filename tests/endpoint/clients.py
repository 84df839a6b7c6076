# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Applications behind endpoints that are to notice nothing: not a killed server, not a drained one, not a conflict."""
import argparse
import random
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager

import pymysql

from rig import Cluster, require, until
from rig.clusters import MEASURED, cluster_of_services
from rig.endpoints import Endpoint, drain, endpoints, options_of_servers, warm_up, writer
from rig.server_kind import numbers

CLIENTS, ACCOUNTS, BALANCE = 32, 1000, 1000
# Longest that a client may wait for an answer, in ms.
KILLED_MS, DRAINED_MS, STOPPED_MS = 500, 100, 4000
# Transactions of each client before and after what happens.
AROUND = 50
# Of `conflicts`: transactions of each client, rows that they want, and how often they must collide.
CONTENDED, HOT_ROWS, LEAST_CONFLICTS = 400, 100, 20


class Client(threading.Thread):
    """Repeats one transaction until it is told to end; any error ends it, and counts."""

    def __init__(self, number: int, endpoint: Endpoint, transaction: Callable[['Client'], None], done: threading.Event) -> None:
        super().__init__(daemon=True)
        self.number, self.endpoint, self.transaction, self.done = number, endpoint, transaction, done
        self.random = random.Random(number)
        self.connection = endpoint.connect(database='bank', user='teller', password='secret')
        self.committed, self.longest, self.statement, self.error = 0, 0.0, '', ''
        self.rest = 0.0  # seconds between two transactions, on average

    def run(self) -> None:
        try:
            while not self.done.wait(self.random.uniform(0, 2 * self.rest)):
                self.transaction(self)
                self.committed += 1
            self.connection.close()
        except (pymysql.MySQLError, OSError) as error:
            self.error = (f'client {self.number} at the endpoint of n{self.endpoint.node}, transaction {self.committed + 1}, '
                          f"'{self.statement}': {error}")

    def sql(self, statement: str, *values: object) -> tuple:
        self.statement, began = statement, time.monotonic()
        with self.connection.cursor() as cursor:
            cursor.execute(statement, values)
            rows = cursor.fetchall()
        self.longest = max(self.longest, time.monotonic() - began)
        return rows


def transfer(client: Client) -> None:
    """Four statements that leave the sum of all accounts as it is, and a row that may exist once only."""
    source, target = sorted(client.random.sample(range(ACCOUNTS), 2))  # in order, or they would block each other
    client.sql('begin')
    client.sql('update account set balance = balance - 1 where id = %s', source)
    client.sql('update account set balance = balance + 1 where id = %s', target)
    client.sql('insert into transfer values (%s, %s)', client.number, client.committed + 1)
    client.sql('commit')


def token(client: Client) -> None:
    """
    Short, with a locking read, and on rows that all others want as well: what an identity service does. It does not read what others
    change, or the endpoint would have to tell it of the conflict.
    """
    row = client.random.randrange(HOT_ROWS)
    client.sql('begin')
    client.sql('select id from account where id = %s for update', row)
    client.sql('update account set balance = balance + 1 where id = %s', row)
    client.sql('insert into transfer values (%s, %s)', client.number, client.committed + 1)
    client.sql('commit')


def create_tables(cluster: Cluster) -> None:
    cluster.sql(1, 'drop database if exists bank', 'create database bank', 'create table bank.account (id int primary key, balance int)',
                'create table bank.transfer (client int, number int, primary key (client, number))',
                "create user if not exists teller identified by 'secret'", 'grant all on bank.* to teller',
                f'insert into bank.account select seq, {BALANCE} from {numbers(0, ACCOUNTS - 1)}', database='mysql')
    for node in cluster.nodes:
        cluster.drained(node)


class Clients:
    """So many at all endpoints, evenly."""

    def __init__(self, running: list[Endpoint], transaction: Callable[[Client], None]) -> None:
        self.done = threading.Event()
        self.all = [Client(number, running[number % len(running)], transaction, self.done) for number in range(CLIENTS)]

    def __enter__(self) -> 'Clients':
        for client in self.all:
            client.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.done.set()
        for client in self.all:
            client.join()

    def await_commits(self, count: int, what: str) -> None:
        """Each client commits so many more, or fails."""
        aims = [client.committed + count for client in self.all]
        until(lambda: all(client.error or client.committed >= aim for client, aim in zip(self.all, aims)), what, 120)

    def rate(self, count: int) -> float:
        """Transactions a second, while each client commits so many more."""
        began, before = time.monotonic(), sum(client.committed for client in self.all)
        self.await_commits(count, 'clients commit')
        return (sum(client.committed for client in self.all) - before) / (time.monotonic() - began)

    def longest_ms(self) -> float:
        return max(client.longest for client in self.all) * 1000

    def forget_longest(self) -> None:
        for client in self.all:
            client.longest = 0

    def require_no_error(self) -> None:
        errors = [client.error for client in self.all if client.error]
        require(not errors, f'{len(errors)} of {CLIENTS} clients got an error: {"; ".join(errors[:3])}')

    def require_kept(self, cluster: Cluster, node: int, total: int) -> None:
        """Everything that was answered is there once, and nothing else but what was."""
        cluster.drained(node)
        counts = dict(cluster.sql(node, 'select client, count(*) from bank.transfer group by client'))
        wrong = [f'{client.number}: {counts.get(client.number, 0)}, not {client.committed}' for client in self.all
                 if counts.get(client.number, 0) != client.committed]
        require(not wrong, f'transactions of clients: {", ".join(wrong[:5])}')
        found = int(cluster.sql(node, 'select sum(balance) from bank.account')[0][0])
        require(found == total, f'the sum of all accounts is {found}, not {total}')


@contextmanager
def services(place: str, **settings: str) -> Iterator[tuple[Cluster, list[Endpoint]]]:
    """Three nodes whose sidecars outlive their servers, as with systemd, with the tables of the clients, and their endpoints."""
    with cluster_of_services(place, **options_of_servers(place), **settings) as cluster:
        create_tables(cluster)
        with endpoints(cluster) as running:
            yield cluster, running


def unnoticed(place: str, share: float, what: str, most_ms: float, happens: Callable[[Cluster, int], None]) -> None:
    """Something happens to the writer, while clients transfer money: none gets an error, or waits for long."""
    with services(place, **MEASURED) as (cluster, running):
        name = writer(running)
        node = int(name.removeprefix('n'))
        with Clients(running, transfer) as clients:
            warm_up(running, lambda: clients.await_commits(AROUND, 'clients commit at first'))
            most = clients.rate(AROUND)
            for client in clients.all:
                client.rest = CLIENTS / most / share if share < 1 else 0
            clients.await_commits(2, 'clients slow down')
            clients.forget_longest()
            print(f'        {clients.rate(AROUND // 2):.0f} transactions a second, {most:.0f} without rest', flush=True)
            usual = clients.longest_ms()
            clients.forget_longest()
            happens(cluster, node)
            clients.await_commits(AROUND, 'clients commit afterwards')
        clients.require_no_error()
        writer(running, former=name)
        clients.require_kept(cluster, next(other for other in cluster.nodes if other != node), ACCOUNTS * BALANCE)
        longest = clients.longest_ms()
        print(f'ok      {what}: no error, {sum(client.committed for client in clients.all)} transactions, longest answer {longest:.0f} ms, '
              f'before {usual:.0f} ms', flush=True)
        require(longest < most_ms, f'{what}: a client waited {longest:.0f} ms, {most_ms} are allowed')


def killed(place: str, options: argparse.Namespace) -> None:
    unnoticed(place, options.share, "the writer's server is killed", KILLED_MS, lambda cluster, node: cluster.kill(node))


def stopped(place: str, options: argparse.Namespace) -> None:
    unnoticed(place, options.share, "the writer's server stands still", STOPPED_MS, lambda cluster, node: cluster.pause(node))


def drained(place: str, options: argparse.Namespace) -> None:
    unnoticed(place, options.share, 'the writer is drained', DRAINED_MS, drain)


def conflicts(place: str, _: argparse.Namespace) -> None:
    """Each endpoint writes at its own server, and all want the same rows."""
    with cluster_of_services(place, **options_of_servers(place)) as cluster:
        create_tables(cluster)
        with endpoints(cluster, writers='all') as running:
            with Clients(running, token) as clients:
                clients.await_commits(CONTENDED, 'clients commit')
            replayed, given_up = (sum(endpoint.figure(name) for endpoint in running) for name in ('replayed', 'replays_given_up'))
            print(f'        {replayed} transactions repeated after a conflict, {given_up} given up', flush=True)
            clients.require_no_error()
            committed = sum(client.committed for client in clients.all)
            for node in cluster.nodes:
                clients.require_kept(cluster, node, ACCOUNTS * BALANCE + committed)
            require(replayed >= LEAST_CONFLICTS, f'only {replayed} transactions lost a conflict, so this says little')
            print(f'ok      conflicts: {committed} transactions, and no client heard of one', flush=True)
