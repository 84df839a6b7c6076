# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A client that inserts rows all the time, and remembers which of them were acknowledged."""
import threading
import time
from collections import Counter
from collections.abc import Callable

import pymysql

from rig import until

TABLE = 'create table ledger (id bigint primary key)'
PAUSE_S = 0.05


class Ledger(threading.Thread):
    """It keeps its connection, and connects again after an error. Use it in a `with` block."""

    def __init__(self, connect: Callable[[], pymysql.Connection]) -> None:
        super().__init__(daemon=True)
        self.connect = connect
        self.acknowledged: list[int] = []
        self.errors: Counter[str] = Counter()
        self.longest_gap = 0.0
        self.ended = threading.Event()

    def run(self) -> None:
        connection, last = None, time.monotonic()
        while not self.ended.wait(PAUSE_S):
            try:
                connection = connection or self.connect()
                key = time.time_ns()
                connection.cursor().execute('insert into ledger values (%s)', (key,))
                if not connection.get_autocommit():
                    connection.commit()
                self.acknowledged.append(key)
                self.longest_gap, last = max(self.longest_gap, time.monotonic() - last), time.monotonic()
            except pymysql.MySQLError as error:
                self.errors[f'{error.args[0]} {str(error.args[-1])[:120]}'] += 1
                connection = None

    def await_commits(self, seconds: int = 300) -> None:
        count = len(self.acknowledged)
        until(lambda: len(self.acknowledged) >= count + 10, 'the client commits', seconds, 0.2)

    def __enter__(self) -> 'Ledger':
        self.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.ended.set()
        self.join()

    def summary(self) -> str:
        return f'{len(self.acknowledged)} commits, longest gap {self.longest_gap:.1f} s, {self.errors.total()} errors'


def missing(connection: pymysql.Connection, acknowledged: list[int]) -> set[int]:
    with connection.cursor() as cursor:
        cursor.execute('set wsrep_sync_wait = 1')
        cursor.execute('select id from ledger')
        return set(acknowledged) - {key for key, in cursor.fetchall()}
