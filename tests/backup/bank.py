# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The load under which backups are tested, and notes of what the cluster holds at a seqno while that load runs."""
import itertools
import random
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import NamedTuple

import pymysql

from rig import require, until
from rig.backups import PATIENCE_S, Site, restored_contents
from rig.contents import Contents, read_contents, require_same, rows

ACCOUNTS = 4
SCHEMA = ('create database bank', 'create table bank.account (id int primary key, balance bigint)',
          f'insert into bank.account values {", ".join(f"({account}, 0)" for account in range(ACCOUNTS))}',
          'create table bank.deposit (id bigint primary key, amount int)')
PAUSE_S = 0.5
HOLD_MS = 10000


class Bank:
    """One client on each node makes deposits. They commit at the same moments, so that some of their write sets lose conflicts."""

    def __init__(self, site: Site) -> None:
        self.site, self.ids, self.ended = site, itertools.count(1), threading.Event()
        # The times, by the id of the deposit.
        self.sent: dict[int, float] = {}
        self.acknowledged: dict[int, float] = {}
        self.errors: list[pymysql.MySQLError] = []

    def serve(self, node: int) -> None:
        choices = random.Random(node)
        while not self.ended.wait(PAUSE_S):
            try:
                with self.site.cluster.connect(node, read_timeout=60) as connection:
                    while not self.ended.wait(PAUSE_S - time.monotonic() % PAUSE_S):
                        self.deposit(connection, choices.randrange(ACCOUNTS), choices.randint(1, 1000))
            except pymysql.MySQLError as error:
                self.errors.append(error)

    def deposit(self, connection: pymysql.Connection, account: int, amount: int) -> None:
        key = next(self.ids)
        self.sent[key] = time.time()
        rows(connection, 'begin', f'update bank.account set balance = balance + {amount} where id = {account}',
             f'insert into bank.deposit values ({key}, {amount})', 'commit')
        self.acknowledged[key] = time.time()

    def await_commits(self, count: int = 10) -> None:
        wanted = len(self.acknowledged) + count
        until(lambda: len(self.acknowledged) >= wanted, f'the clients commit {count} times', PATIENCE_S, 0.1)

    def acknowledged_before(self, moment: float) -> set[int]:
        return {key for key, at in self.acknowledged.copy().items() if at < moment}

    def sent_before(self, moment: float) -> set[int]:
        return {key for key, at in self.sent.copy().items() if at < moment}


@contextmanager
def banking(site: Site) -> Iterator[Bank]:
    """The clients have committed, and the place has its first base, when the block begins."""
    site.sql(1, *SCHEMA)
    for node in site.nodes:
        site.cluster.drained(node)
    bank = Bank(site)
    clients = [threading.Thread(target=bank.serve, args=(node,), daemon=True) for node in site.nodes]
    for client in clients:
        client.start()
    try:
        bank.await_commits()
        site.await_base()
        yield bank
    finally:
        bank.ended.set()
        for client in clients:
            client.join()


def deposits(connection: pymysql.Connection) -> set[int]:
    """Also requires that each transaction is whole."""
    (balances, amounts), = rows(connection, 'select sum(balance), (select ifnull(sum(amount), 0) from bank.deposit) from bank.account')
    require(balances == amounts, f'the accounts have {balances}, but {amounts} were deposited')
    return {key for key, in rows(connection, 'select id from bank.deposit')}


class Note(NamedTuple):
    seqno: int
    contents: Contents


def open_held_snapshot(connection: pymysql.Connection) -> int | None:
    """Holds the node's commits as `carillon check` does, and opens a snapshot. Returns its seqno, or None if the hold has broken."""
    hold = str(time.time_ns())
    has_variable = rows(connection, "show variables like 'wsrep_provider_carillon_hold'")
    request = "set global wsrep_provider_carillon_hold = '{}'" if has_variable else "set global wsrep_provider_options = 'carillon.hold={}'"

    def status(name: str) -> str:
        return rows(connection, f"show global status like '{name}'")[0][1]
    rows(connection, request.format(f'begin {hold} {HOLD_MS}'))
    owner, _, seqno = status('wsrep_hold').split()
    if owner != hold:  # the scrub holds the node
        return None
    until(lambda: int(status('wsrep_last_committed')) >= int(seqno), f'the held node reaches {seqno}', PATIENCE_S)
    rows(connection, 'start transaction with consistent snapshot', request.format(f'end {hold}'))
    return int(seqno) if status('wsrep_hold') == f'{hold} ended {seqno}' else None


def take_note(site: Site, node: int = 1, read: Callable[[pymysql.Connection], Contents] = read_contents) -> Note:
    """Clients may write meanwhile, but must run no DDL."""
    site.cluster.drained(node)
    deadline = time.monotonic() + PATIENCE_S
    with site.cluster.connect(node) as connection:
        while (seqno := open_held_snapshot(connection)) is None:
            require(time.monotonic() < deadline, f'n{node} cannot be held at a seqno')
        return Note(seqno, read(connection))


def require_restores(site: Site, note: Note, *arguments: object) -> None:
    require_same(restored_contents(site.restore('--to', note.seqno, *arguments)), note.contents, f'the restore to {note.seqno}')
