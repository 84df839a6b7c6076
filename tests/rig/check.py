# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Runs `carillon check` on a cluster of MariaDB or MySQL, and clients that write on all nodes meanwhile."""
import json
import random
import subprocess
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from typing import Any

import pymysql

from rig import ROOT, Cluster, require, until

EXIT_STATUS = {'equal': 0, 'different': 1, 'incomplete': 3}
# What a client gets if it loses a conflict: lock wait, deadlock, snapshot conflict, a table that DDL has changed, a closed connection.
CONFLICTS = (1020, 1205, 1213, 1317, 1412, 2006, 2013)

Report = dict[str, Any]
Transaction = Callable[[random.Random], Sequence[str]]


def command(cluster: Cluster, *options: str) -> list[str]:
    """As root and without rests, unless `options` say otherwise."""
    defaults = {'--defaults-file': '/dev/null', '--user': 'root', '--max-load': '100'}
    return [f'{ROOT}/dist/bin/carillon', 'check', *(f'{name}={value}' for name, value in defaults.items() if name not in options),
            *options, *(cluster.socket(node) for node in cluster.nodes)]


def start(cluster: Cluster, *options: str) -> subprocess.Popen[str]:
    return subprocess.Popen(command(cluster, '--json', *options), stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True)


def finish(process: subprocess.Popen[str], seconds: int = 300) -> Report:
    try:
        report: Report = json.loads(process.communicate(timeout=seconds)[0])
    finally:
        process.kill()
    require(process.returncode == EXIT_STATUS[report['result']], f'exit status {process.returncode} with {report}')
    return report


def run(cluster: Cluster, *options: str) -> Report:
    return finish(start(cluster, *options))


def on_one_node(cluster: Cluster, node: int, *statements: str, database: str | None = None) -> None:
    """Makes the node differ: it runs the statements, and does not replicate them."""
    cluster.drained(node)
    cluster.sql(node, 'set wsrep_on = off', *statements, database=database)


class Writer(threading.Thread):
    """A client that commits one transaction after the other. It counts commits and broken connections, and keeps other errors."""

    def __init__(self, cluster: Cluster, node: int, database: str, transaction: Transaction, pause: float) -> None:
        super().__init__(daemon=True)
        self.cluster, self.node, self.database, self.transaction, self.pause = cluster, node, database, transaction, pause
        self.ends = threading.Event()
        self.commits = 0
        self.broken = 0
        self.longest = 0.0
        self.error: pymysql.MySQLError | None = None

    def run(self) -> None:
        choices = random.Random(self.node)
        while not self.ends.is_set():
            try:
                with self.cluster.connect(self.node, database=self.database) as connection, connection.cursor() as cursor:
                    while not self.ends.wait(self.pause):
                        began = time.monotonic()
                        for statement in self.transaction(choices):
                            cursor.execute(statement)
                        self.commits += 1
                        self.longest = max(self.longest, time.monotonic() - began)
            except pymysql.MySQLError as error:
                self.broken += error.args[0] in (2006, 2013)
                if error.args[0] not in CONFLICTS:
                    self.error = error
                    return


@contextmanager
def writing(cluster: Cluster, database: str, transaction: Transaction, nodes: Sequence[int] = (),
            pause: float = 0.005) -> Iterator[list[Writer]]:
    """One writer on each node, all of which have committed when the block begins. `pause` is the rest after each transaction."""
    writers = [Writer(cluster, node, database, transaction, pause) for node in nodes or cluster.nodes]
    for writer in writers:
        cluster.drained(writer.node)
    for writer in writers:
        writer.start()
    try:
        until(lambda: all(writer.commits or writer.error for writer in writers), 'each writer has committed', 60)
        yield writers
    finally:
        for writer in writers:
            writer.ends.set()
        for writer in writers:
            writer.join()
    require(not any(writer.error for writer in writers), f'writers have failed: {[writer.error for writer in writers]}')


def numbers(count: int) -> str:
    """A derived table whose column n counts from 0. `count` is a power of ten."""
    digits = ' union all '.join(f'select {digit} d' for digit in range(10))
    places = range(len(str(count)) - 1)
    return (f'(select {" + ".join(f"{10 ** place} * d{place}.d" for place in places)} n '
            f'from {", ".join(f"({digits}) d{place}" for place in places)}) numbers')
