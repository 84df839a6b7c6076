# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Generated cases for `carillon undo`, and their judge, which only reads tables.

Either an undo changes nothing, or exactly the rows of its transactions return on all nodes. Success on a row that has changed since is
wrong. Other databases may take writes meanwhile, but all nodes must stay up during a case.
"""
import json
import random
from collections import Counter
from contextlib import ExitStack
from typing import Any, NamedTuple

import pymysql

from rig import require, until
from rig.backups import PATIENCE_S, Command, Site
from rig.contents import rows
from rig.server_kind import IS_MYSQL

DATABASE = 'undone'
VALUES = {'BIGINT UNSIGNED': ['18446744073709551615', '0'], 'DECIMAL(30,9)': ['-1.000000001', '12345678901234567890.5'],
          'FLOAT': ['1.1', '-3.4e38'], 'DOUBLE': ['0.1', '5e-300'], 'BIT(11)': ['1025', '0'], 'TIME(3)': ["'-00:00:01.5'", "'838:00:00'"],
          'DATETIME(6)': ["'0000-00-00'", 'NOW(6)'], 'TIMESTAMP(3) NULL ON UPDATE CURRENT_TIMESTAMP(3)': ['NOW(3)'], 'YEAR': ['0', '2155'],
          'CHAR(100) CHARSET utf8mb4': ["'\U0001F514'", "''"], 'VARCHAR(9) CHARSET latin1': ["'é '", "'a'"],
          'BINARY(3)': ["x'00'", "x'ff20'"], 'MEDIUMBLOB': ["REPEAT(x'00ff', 5000)", "''"], 'JSON': ['\'{"a": [1.50, null]}\'', "'2'"],
          "ENUM('a','b')": ["'a'", "'b'"], "SET('a','b')": ["'a,b'", "''"], 'POINT': ['POINT(1, 2)']}
PLAIN = 'id INT PRIMARY KEY, n INT'
TABLES = {
    'typed': f'({PLAIN}, g INT AS (n + 1) STORED, {", ".join(f"c{i} {kind}" for i, kind in enumerate(VALUES))})',
    'named': '(id VARCHAR(9) PRIMARY KEY, n INT UNIQUE)',
    'audit': '(id INT PRIMARY KEY AUTO_INCREMENT, n INT)',
    'parent': f'({PLAIN})',
    'child': f'({PLAIN}, p INT, FOREIGN KEY (p) REFERENCES parent (id) ON DELETE CASCADE ON UPDATE CASCADE)',
    'loose': f'({PLAIN}, p INT, FOREIGN KEY (p) REFERENCES child (id) ON DELETE SET NULL)',
    'owner': f'({PLAIN})',
    'owned': f'({PLAIN}, p INT, FOREIGN KEY (p) REFERENCES owner (id))',
    'prefixed': '(id VARCHAR(9), n INT, PRIMARY KEY (id(1)))',
    'padded': '(id CHAR(3) CHARSET latin1, n INT, k INT DEFAULT 1, PRIMARY KEY (k, id))',
    'computed': f'({PLAIN}, v INT AS (n * 2), w INT AS (n + id), t TEXT, KEY (w), {"KEY ((n - id))" if IS_MYSQL else "UNIQUE (t)"})',
    'split': f'({PLAIN}) PARTITION BY HASH (id) PARTITIONS 3',
    'tree': f'({PLAIN}, p INT, FOREIGN KEY (p) REFERENCES tree (id) ON DELETE CASCADE)'}
PARENTS = {'child': 'parent', 'loose': 'child', 'owned': 'owner', 'tree': 'tree'}
TEXT_KEYS = {'named': list('aAbBcCdefg'), 'prefixed': ['a', 'ab', 'A', 'b', 'bc', 'c', 'd'], 'padded': ['a', 'a ', 'A', 'é', 'e', '', 'b']}
COMMON_FAMILIES = [['typed'], ['typed', 'named'], ['parent', 'child', 'loose'], ['owner', 'owned']]
RARE_FAMILIES = [['prefixed', 'padded'], ['computed', 'split'], ['tree']]
# A common case has a common family, one mistake, and up to four later transactions. The other kinds add something to that.
KINDS = ['common'] * 6 + ['rare', 'rare', 'several', 'skip', 'race', 'truncate']
# A duplicate, a foreign key, or a conflict.
EXPECTED_ERRORS = (1062, 1213, 1451, 1452, 1761, 1762)

Rows = dict[tuple[str, Any], tuple]


class Mistake(NamedTuple):
    seqno: int
    before: Rows
    after: Rows


def differing(one: Rows, other: Rows) -> set[tuple[str, Any]]:
    return {key for key in one | other if one.get(key) != other.get(key)}


def orphans(found: Rows) -> set[tuple[str, Any]]:
    return {(table, key) for (table, key), row in found.items()
            if table in PARENTS and row[2] is not None and (PARENTS[table], row[2]) not in found}


def is_reversing(site: Site, node: int) -> bool:
    return bool(site.sql(node, "SELECT 1 FROM information_schema.processlist WHERE info LIKE 'BINLOG %'"))


class UndoCases:
    def __init__(self, site: Site, dice: random.Random) -> None:
        self.site, self.dice = site, dice
        self.outcomes: Counter[tuple[str, str]] = Counter()  # by the kind of case, and 'undone' or the reason of the refusal
        self.clients: dict[int, pymysql.Connection] = {}
        self.family: list[str] = []
        self.story: list[str] = []

    def prepare(self) -> None:
        self.site.sql(1, f'CREATE DATABASE {DATABASE}', f'USE {DATABASE}',
                      *(f'CREATE TABLE {name} {definition}' for name, definition in TABLES.items()),
                      *(f'CREATE TRIGGER on_{event} AFTER {event} ON named FOR EACH ROW INSERT INTO audit (n) VALUES (1)'
                        for event in ('insert', 'delete')))

    def play(self) -> str:
        """Plays one case, and returns 'undone' or 'refused'. A wrong undo is a rig.Failure."""
        kind = self.dice.choice(KINDS)
        self.family = self.dice.choice({'common': COMMON_FAMILIES, 'rare': RARE_FAMILIES}.get(kind, COMMON_FAMILIES + RARE_FAMILIES))
        self.story = []
        with ExitStack() as stack:
            for node in self.site.nodes:
                self.site.cluster.drained(node)
                self.clients[node] = stack.enter_context(self.site.cluster.connect(node, database=DATABASE))
                rows(self.clients[node], "SET wsrep_sync_wait = 7, sql_mode = ''")
            self.run(1, 'DELETE FROM audit')
            report = self.play_kind(kind)
        self.outcomes[kind, report['reason'] or 'undone'] += 1
        return str(report['outcome'])

    def play_kind(self, kind: str) -> Any:
        mistakes = []
        for _ in range(2 if kind == 'several' else 1):
            mistakes.append(self.make_mistake())
            for _ in range(self.dice.randrange(5 if kind in ('common', 'rare', 'skip') else 2)):
                self.transaction()
        node = self.dice.choice(self.site.nodes)
        if kind == 'truncate':
            self.run(node, f'TRUNCATE {self.family[-1]}')
        if kind == 'race':
            self.run(node, 'BEGIN', *(f'UPDATE IGNORE {table} SET n = n + 100' for table in self.family))
        now = self.read(node)
        with self.site.on_node(node, 'undo', '--yes', '--json', *(each.seqno for each in mistakes),
                               *['--skip-changed'] * (kind == 'skip')) as undo:
            if kind == 'race':  # the rival commits after the undo's first check
                until(lambda: undo.process.poll() is not None or is_reversing(self.site, node), 'the undo writes', PATIENCE_S, 0.2)
                self.run(node, 'COMMIT')
            return self.judge(undo, mistakes, now, kind == 'skip')

    def judge(self, undo: Command, mistakes: list[Mistake], now: Rows, may_skip: bool) -> Any:
        status = undo.wait()
        story = '\n'.join([*self.story, undo.name, undo.said()])
        require(status in (0, 1), f'the undo has failed:\n{story}')
        report, expected = json.loads(undo.out.read_bytes()), now
        require(report['outcome'] == ('refused' if status else 'undone'), f'wrong undo: exit status {status}\n{story}')
        for mistake in reversed(mistakes if status == 0 else []):
            returning = differing(mistake.before, mistake.after)
            overtaken = returning & differing(mistake.after, expected)
            if may_skip and report['changedRowCount']:
                skipped = returning - differing(now, self.read(1))
                # A row that has moved to another key is skipped under both keys.
                may_have_moved = any('REPLACE' in line or ('UPDATE' in line and 'SET id' in line) for line in self.story)
                require(may_have_moved or len(skipped) <= report['changedRowCount'], f'wrong undo: it skips {skipped}\n{story}')
                returning -= skipped
            require(not overtaken & returning, f'wrong undo: {overtaken} had changed since\n{story}')
            expected = ({key: row for key, row in expected.items() if key not in returning}
                        | {key: row for key, row in mistake.before.items() if key in returning})
        for node in self.site.nodes:
            found = self.read(node)
            wrong = [f'{key} is {found.get(key)!s:.300}, not {expected.get(key)!s:.300}' for key in differing(found, expected)]
            require(not wrong, f'wrong undo on n{node}: {wrong}\n{story}')
        require(orphans(expected) <= orphans(now), f'wrong undo: {orphans(expected)} have no parent\n{story}')
        return report

    def make_mistake(self) -> Mistake:
        before = after = self.read(1)
        while after == before:
            earlier = self.site.seqno()
            self.transaction()
            after = self.read(1)
        seqno = self.site.seqno()
        if seqno != earlier + 1:  # there are fragments, or writes of others
            seqno = self.find_commit(earlier, seqno)
        self.story.append(f'-- that was seqno {seqno}')
        return Mistake(seqno, before, after)

    def find_commit(self, earlier: int, last: int) -> int:
        own = {(f'n{node}', client.thread_id()) for node, client in self.clients.items()}
        entries = self.site.on_node(1, 'log', '--json', *range(earlier + 1, last + 1)).json()['entries']
        found = [each['seqno'] for each in entries if each['kind'] == 'transaction' and (each['node'], each['connection']) in own]
        require(len(found) == 1, f'the log has the commits {found} for one transaction of {own}: {entries}')
        return int(found[0])

    def read(self, node: int) -> Rows:
        return {(table, row[0]): row for table in (*self.family, 'audit') for row in rows(self.clients[node], f'SELECT * FROM {table}')}

    def run(self, node: int, *statements: str) -> None:
        for statement in statements:
            self.story.append(f'n{node}: {statement}')
            rows(self.clients[node], statement)

    def transaction(self) -> None:
        node, streams = self.dice.choice(self.site.nodes), self.dice.random() < 0.15 and not IS_MYSQL
        try:
            self.run(node, *['SET wsrep_trx_fragment_size = 1'] * streams, 'BEGIN')
            for _ in range(self.dice.randint(1, 3)):
                text = self.statement(self.dice.choice(self.family))
                is_taken_back = self.dice.random() < 0.1 and (not streams or self.family in RARE_FAMILIES)
                self.run(node, *(['SAVEPOINT s', text, 'ROLLBACK TO s'] if is_taken_back else [text]))
            self.run(node, 'COMMIT')
        except pymysql.Error as error:
            require(error.args[0] in EXPECTED_ERRORS, f'{self.story[-1]}: {error}')
            self.run(node, 'ROLLBACK')
        self.run(node, *['SET wsrep_trx_fragment_size = 0'] * streams)

    def statement(self, table: str) -> str:
        dice = self.dice
        key, other, parent = (repr(dice.choice(TEXT_KEYS.get(table, range(8)))) for _ in range(3))
        values = f'n = {dice.randrange(30)}' + (f', p = {parent}' if table in PARENTS and dice.random() < 0.8 else '')
        if table == 'typed':
            values += ''.join(f', c{i} = {dice.choice([*some, "NULL"])}' for i, some in enumerate(VALUES.values()) if dice.random() < 0.6)
        if table == 'computed':
            values += f", t = '{dice.randrange(12)}'"
        insert = f'INSERT INTO {table} SET id = {key}, {values}'
        return dice.choice([insert, insert, insert, f'{insert} ON DUPLICATE KEY UPDATE n = n + 1', insert.replace('INSERT', 'REPLACE'),
                            f'UPDATE {table} SET {values} WHERE id = {key}', f'UPDATE {table} SET n = n + 1 WHERE id > {key}',
                            f'UPDATE {table} SET id = {other} WHERE id = {key}',
                            f'DELETE FROM {table} WHERE id >= {key} ORDER BY id LIMIT 2'])
