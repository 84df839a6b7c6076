# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Clients that insert rows while a schema change runs, and the longest gap between two commits of one of them."""
import itertools
import threading
import time
from collections.abc import Callable, Sequence
from typing import NamedTuple

import pymysql

from parts.schema_changes.shop import DATABASE
from rig import Cluster, require, until
from rig.clients import gaps
from rig.standstill import Standstills

# Writers that never rest would take the processors from the statement.
REST_SECONDS = 0.005
CONTROL_COMMITS = 100
# Shorter gaps are not compared with the machine's standstills.
GAP_SECONDS = 0.02
# Above the ids of any table that is filled.
IDS = itertools.count(10 ** 12)


class Measurement(NamedTuple):
    seconds: float
    # The longest gap, the time from the statement's start to it, and for how long the machine stood still in addition.
    gap_ms: float
    at_seconds: float
    machine_ms: float
    control_ms: float
    commits: int

    def __str__(self) -> str:
        of_machine = f' and {self.machine_ms:.0f} of the machine' if self.machine_ms >= 1 else ''
        return (f'{self.seconds:.1f} s; gap {self.gap_ms:.0f} ms{of_machine} at {self.at_seconds:+.2f} s, '
                f'control {self.control_ms:.0f} ms, {self.commits} commits')


class Inserter(threading.Thread):
    """Keeps the time of each commit. Its first error ends it."""

    def __init__(self, connection: pymysql.Connection, table: str) -> None:
        super().__init__(daemon=True)
        self.connection, self.table = connection, table
        self.times: list[float] = []
        self.error: pymysql.MySQLError | None = None
        self.ends = threading.Event()

    def run(self) -> None:
        try:
            with self.connection, self.connection.cursor() as cursor:
                while not self.ends.wait(REST_SECONDS):
                    cursor.execute(f'insert into {DATABASE}.{self.table} (id) values ({next(IDS)})')
                    self.times.append(time.monotonic())
        except pymysql.MySQLError as error:
            self.error = error


def await_commits(inserters: Sequence[Inserter], count: int) -> float:
    """Returns the time by which each has committed so many more rows."""
    wanted = [len(inserter.times) + count for inserter in inserters]
    until(lambda: all(inserter.error or len(inserter.times) >= each for inserter, each in zip(inserters, wanted)), 'the writers commit',
          300)
    return time.monotonic()


def longest_gap(inserters: Sequence[Inserter], begin: float, end: float, standstills: Standstills) -> tuple[float, float, float]:
    """The three figures of a gap in `Measurement`."""
    found = [gap for inserter in inserters for gap in gaps(inserter.times, begin, end)]
    long_ones = [(a, b) for a, b in found if b - a >= GAP_SECONDS] or [max(found, key=lambda gap: gap[1] - gap[0])]
    own, at, machine = max((b - a - still, a, still) for a, b, still in ((a, b, standstills.within(a, b)) for a, b in long_ones))
    return own * 1000, at - begin, machine * 1000


def measure(cluster: Cluster, connections: Sequence[pymysql.Connection], table: str, change: Callable[[], object],
            standstills: Standstills) -> Measurement:
    """Each connection writes to `table` until all nodes have the change. Fails if a writer gets an error, or a node lacks a row."""
    first_id = next(IDS)
    inserters = [Inserter(connection, table) for connection in connections]
    for inserter in inserters:
        inserter.start()
    try:
        warm = await_commits(inserters, CONTROL_COMMITS)
        begin = await_commits(inserters, CONTROL_COMMITS)
        change()
        answered = time.monotonic()
        for node in cluster.nodes:  # Galera answers when the statement has ended on its origin
            cluster.drained(node)
        end = await_commits(inserters, CONTROL_COMMITS)
    finally:
        for inserter in inserters:
            inserter.ends.set()
        for inserter in inserters:
            inserter.join()
    errors = [inserter.error for inserter in inserters if inserter.error]
    require(not errors, f'writers of {table} have got errors: {errors}')
    commits = sum(len(inserter.times) for inserter in inserters)
    for node in cluster.nodes:
        (rows,), = cluster.sql(node, 'set wsrep_sync_wait = 1', f'select count(*) from {DATABASE}.{table} where id > {first_id}')
        require(rows == commits, f'n{node} has {rows} of {commits} acknowledged rows')
    return Measurement(answered - begin, *longest_gap(inserters, begin, end, standstills),
                       longest_gap(inserters, warm, begin, standstills)[0], commits)
