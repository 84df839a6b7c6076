# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Clients of a group of MySQL servers, for checks."""
import threading
from collections import Counter
from collections.abc import Callable, Iterable
from typing import Any

import pymysql

from rig import require, until
from rig.mysql import Group

DEADLOCK, NOT_READY, REFUSED = 1213, 1047, 1235
LOST = (2003, 2006, 2013)


def run(connection: Any, *statements: str) -> Any:
    """The rows of the last."""
    with connection.cursor() as cursor:
        for statement in statements:
            cursor.execute(statement)
        return cursor.fetchall() if statements else ()


def error_of(action: Callable[[], object]) -> tuple[int, str]:
    """Number and message; 0 where there is none."""
    try:
        action()
    except pymysql.MySQLError as error:
        return error.args[0], str(error.args[-1])
    return 0, ''


def numbers(count: int) -> str:
    """The beginning of a query, up to its columns, whose table s has the numbers n from 1 to `count`."""
    return (f'with recursive s (n) as (select 1 union all select n + 1 from s where n < {count}) '
            f'select /*+ set_var(cte_max_recursion_depth = {count}) */')


def fresh(group: Group, database: str, *statements: str) -> None:
    """Makes the database anew, with the statements in it, and waits until all nodes have that."""
    group.sql(group.nodes[0], f'drop database if exists {database}', f'create database {database}', f'use {database}', *statements)
    for node in group.nodes:
        group.drained(node)


def outrun_verdicts(group: Group, node: int) -> None:
    """Commits more than a member could give a node the verdicts of, to the table `shared` that Writers have made in database w."""
    group.sql(node, 'insert into w.shared values (-1, 0)', *['update w.shared set n = 1 - n where id = -1'] * 8400)


class Writers:
    """Two clients on each node. A transaction adds a row of its own to DATABASE.ledger, and changes one of a few that all share."""

    def __init__(self, group: Group, database: str, nodes: Iterable[int] = (), shared: int = 50, begins: bool = True,
                 rest: float = 0) -> None:
        if begins:
            fresh(group, database, 'create table ledger (id bigint primary key)',
                  'create table shared (id int primary key, n int not null)',
                  'insert into shared values ' + ','.join(f'({i}, 0)' for i in range(shared)))
        else:  # without definitions
            group.sql(group.nodes[0], 'delete from ledger', 'update shared set n = 0', database=database)
            group.require_equal(database)
        self.group, self.database, self.shared, self.rest = group, database, shared, rest
        self.acknowledged: set[int] = set()
        self.refused: set[int] = set()
        self.commits: Counter[int] = Counter()
        self.errors: Counter[int] = Counter()
        self.unusual: set[str] = set()
        self.ends, self.lock = threading.Event(), threading.Lock()
        self.threads = [threading.Thread(target=self.write, args=(node, (2 * node + i) * 10 ** 9), daemon=True)
                        for node in nodes or group.nodes for i in range(2)]

    def write(self, node: int, number: int) -> None:
        connection = None
        while not self.ends.wait(self.rest):
            number += 1
            try:
                connection = connection or self.group.connect(node, database=self.database)
                run(connection, 'begin', f'insert into ledger (id) values ({number})',
                    f'update shared set n = n + 1 where id = {number * 7919 % 1000003 % self.shared}', 'commit')
                with self.lock:
                    self.acknowledged.add(number)
                    self.commits[node] += 1
            except pymysql.MySQLError as error:
                with self.lock:
                    self.errors[error.args[0]] += 1
                    if error.args[0] in (DEADLOCK, NOT_READY):
                        self.refused.add(number)
                    elif error.args[0] not in LOST:
                        self.unusual.add(f'; n{node}: {error.args[-1]}')
                if error.args[0] != DEADLOCK:
                    connection = None
                    self.ends.wait(0.05)  # a server that starts needs the processor

    def await_commits(self, nodes: Iterable[int], count: int = 100) -> None:
        goals = {node: self.commits[node] + count for node in nodes}
        until(lambda: all(self.commits[node] >= goal for node, goal in goals.items()), f'nodes {list(goals)} commit', 90)

    def __enter__(self) -> 'Writers':
        for thread in self.threads:
            thread.start()
        return self

    def __exit__(self, *failure: object) -> None:
        self.ends.set()
        for thread in self.threads:
            thread.join(60)

    def judge(self) -> str:
        self.group.require_equal(self.database)
        present = {row[0] for row in self.group.sql(self.group.nodes[0], f'select id from {self.database}.ledger')}
        require(not self.acknowledged - present, f'acknowledged and missing: {sorted(self.acknowledged - present)[:5]}')
        require(not self.refused & present, f'refused and there: {sorted(self.refused & present)[:5]}')
        total = self.group.value(self.group.nodes[0], f'select sum(n) from {self.database}.shared')
        require(total == len(present), f'{len(present)} transactions have added {total}')
        self.group.require_same_gtids()
        return f'{len(self.acknowledged)} commits, errors {dict(self.errors)}{"".join(self.unusual)}'
