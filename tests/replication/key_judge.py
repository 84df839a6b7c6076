# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Lets two nodes write to the same tables at once, and asks one plain server what may come of that.

A write that the cluster commits must give what it gives on that server behind the other write. A write may get error 1213 only if that
server makes it wait for the other one, or if its scene has no exact keys.
"""
from collections import Counter
from collections.abc import Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import ExitStack
from typing import Any, NamedTuple

import pymysql

from consistency.key_scenes import Scene
from rig import Cluster, require, until
from rig.mysql_clients import DEADLOCK, run
from rig.plain_server import PlainServer

DATABASE = 'key-scenes'
BEFORE_APPLYING = 'apply_monitor_slave_enter_sync'
CHANGED_SINCE_READ = 1020
TRIES = 40


class Outcome(NamedTuple):
    error: int
    rows: int


class Pair(NamedTuple):
    scene: Scene
    first: str
    second: str
    is_independent: bool

    def __str__(self) -> str:
        return f'{self.first!r} and {self.second!r}, with {"; ".join(self.scene.definitions)}'


def outcome_of(connection: Any, *statements: str, then: str = 'do 0') -> Outcome:
    try:
        with connection.cursor() as cursor:
            rows = [cursor.execute(statement) for statement in statements][-1]
            cursor.execute(then)
    except pymysql.MySQLError as error:
        return Outcome(error.args[0], 0)
    return Outcome(0, rows)


def is_unsent(answer: Future[Outcome]) -> bool:
    return answer.done() and answer.result().error != DEADLOCK


class Judge(ExitStack):
    """Node `early` commits the first write of each pair, and node `late` the second one."""

    def __init__(self, cluster: Cluster, server: PlainServer, scenes: Sequence[Scene], early: int = 1, late: int = 2) -> None:
        super().__init__()
        self.cluster, self.scenes, self.late = cluster, scenes, late
        self.counts: Counter[str] = Counter()
        self.plain, self.rival = (self.enter_context(pymysql.connect(unix_socket=server.socket, user='root', autocommit=True))
                                  for _ in range(2))
        self.writer = self.enter_context(cluster.connect(early))
        self.watcher = self.enter_context(cluster.connect(late))
        for connection in (self.plain, self.writer):
            run(connection, f'drop database if exists `{DATABASE}`', f'create database `{DATABASE}`', f'use `{DATABASE}`')
        for connection in (self.plain, self.rival):
            run(connection, f'use `{DATABASE}`', 'set innodb_lock_wait_timeout = 0',
                'set session transaction isolation level read committed')
        for scene in scenes:
            for definition in scene.definitions:
                run(self.plain, definition)
                run(self.writer, definition)
            for insert in scene.first_rows():
                require(outcome_of(self.writer, insert) == outcome_of(self.plain, insert), f'{insert} has another outcome in the cluster')
        cluster.drained(late)
        run(self.watcher, 'set wsrep_sync_wait = 0')
        self.clients = [self.enter_context(cluster.connect(late, database=DATABASE)) for _ in scenes]
        for client in (self.writer, *self.clients):  # as on the plain server, since a lock on a gap is a conflict, too
            run(client, 'set session transaction isolation level read committed')

    def draw(self, scene: Scene, wants_independent: bool) -> Pair | None:
        """Two writes of which each alone changes a row."""
        writes: list[str] = []
        pair = None
        for write in (scene.write() for _ in range(TRIES)):
            alone = outcome_of(self.plain, 'begin', write)
            for other in writes if alone.rows else ():
                beside = outcome_of(self.rival, 'begin', other)
                self.rival.rollback()
                pair = Pair(scene, write, other, is_independent=beside.rows > 0)
                if pair.is_independent == wants_independent:
                    self.plain.rollback()
                    return pair
            self.plain.rollback()
            writes += [write] * (alone.rows > 0)
        return pair

    def sent(self) -> int:
        """A write set whose probe has failed is sent again only when the appliers go on."""
        counters = "show global status where variable_name in ('wsrep_replicated', 'wsrep_local_resends')"
        return sum(int(count) for _, count in run(self.watcher, counters))

    def commit_first_writes(self, pairs: Sequence[Pair]) -> None:
        for pair in pairs:
            run(self.writer, pair.first)

    def race(self, pairs: Sequence[Pair]) -> list[Outcome]:
        """The late node's appliers stand still until its writes are ordered. So the keys decide, and not who is in whose way."""
        answers: list[Future[Outcome]] = []
        with ThreadPoolExecutor(len(pairs)) as pool:
            self.cluster.option(self.late, 'dbug', f'd,{BEFORE_APPLYING}')
            try:
                self.commit_first_writes(pairs)
                before = self.sent()
                answers += [pool.submit(outcome_of, client, 'begin', pair.second, then='commit')
                            for client, pair in zip(self.clients, pairs)]
                until(lambda: self.sent() >= before + sum(not is_unsent(answer) for answer in answers), 'all writes are ordered')
            finally:
                self.cluster.option(self.late, 'dbug', '')
                self.cluster.option(self.late, 'signal', BEFORE_APPLYING)
        return [answer.result() for answer in answers]

    def overtake(self, pairs: Sequence[Pair]) -> list[Outcome]:
        """The late node applies the first writes while the second ones are open. So its locks decide."""
        written = [outcome_of(client, 'begin', pair.second) for client, pair in zip(self.clients, pairs)]
        self.commit_first_writes(pairs)
        self.cluster.drained(self.late)
        committed = [outcome_of(client, 'commit') for client in self.clients[:len(pairs)]]
        return [end if end.error else outcome for outcome, end in zip(written, committed)]

    def play(self, is_race: bool = True, is_streaming: bool = False) -> None:
        """One pair in each scene. An applier aborts an open or a streaming transaction for any lock, so there all conflicts are allowed."""
        pairs = [pair for scene in self.scenes if (pair := self.draw(scene, scene.choices.chance(0.35)))]
        for connection in (self.writer, *self.clients):
            run(connection, f'set wsrep_sync_wait = 0, wsrep_trx_fragment_size = {int(is_streaming)}')
        for pair, found in zip(pairs, (self.race if is_race else self.overtake)(pairs)):
            run(self.plain, pair.first)
            if found.error in (DEADLOCK, CHANGED_SINCE_READ):
                is_allowed = is_streaming or not (is_race and pair.is_independent and pair.scene.is_exact)
                require(is_allowed, f'a needless conflict of {pair}')
                self.counts['needless' if pair.is_independent else 'conflicts'] += 1
            else:
                expected = outcome_of(self.plain, pair.second)
                require(found == expected, f'the cluster gives {found} and one server {expected} for {pair}')
                self.counts['commits'] += 1
        for client in self.clients:
            outcome_of(client, 'rollback')
        for node in self.cluster.nodes:
            self.require_servers_rows(node, pairs)

    def require_servers_rows(self, node: int, pairs: Sequence[Pair]) -> None:
        self.cluster.drained(node)
        with self.cluster.connect(node, database=DATABASE) as reader:
            for pair in pairs:
                for table in pair.scene.tables:
                    found, expected = (run(each, f'select * from {table} order by id') for each in (reader, self.plain))
                    require(found == expected, f'node {node} has {found} in {table}, and one server {expected}, after {pair}')
