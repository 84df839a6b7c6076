# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Random databases, in which some tables and stored programs get one small difference on one node. The check must name exactly those,
and the repair must remove them.

A row counts as changed if the server says so. A definition counts as changed because its two constants are stored differently.
"""
import random
from collections.abc import Callable
from contextlib import ExitStack, closing
from typing import NamedTuple

from pymysql.cursors import Cursor

from rig import Cluster, check, repair

DATABASE = 'planted'
NAMES = ['t', 'Order', 'a b', 'a`b', "it's", 'größe', 'таблица', 'a.b', 'a\\b', 'a%_', 'a/b', 'a#p#b', 'why?', 'line\nbreak']
TEXTS = ["''", "'a'", "'A'", "'a\\t'", "'a\\0'", "'\\n'", "'ä'", "'ae'", "'ß'", "'ss'", "'?'", "'N'", "'0:'", "','",
         "'\\\\'", "''''", "'ch'"]
WIDE_TEXTS = [*TEXTS, "'👍'", "'👎'", "'\ufffd'", "'é'", "'e\u0301'"]
BYTES = ["x'00'", "x'20'", "x'3f'", "x'fe'", "x'ff'", "x'c3'", "x'c3a4'", "x'efbfbd'", "x'f09f918d'", "x'f09f918e'"]
# Literals that a catalog prints alike, and one that it prints exactly.
LITERALS = [("'👍'", "'👎'"), ("'?👍'", "'👍?'"), ("'?'", "'👍'"), ("_binary'a'", "'a'"), ("x'fe'", "x'ff'"), ("'a'", "'A'")]


class Kind(NamedTuple):
    """A column's type, and values that it stores differently from each other."""
    type: str
    values: list[str]
    can_be_key: bool = True
    has_defaults: bool = True


COMMON_KINDS = [
    Kind('tinyint', ['-128', '0', '1', '12', '127']),
    Kind('bigint unsigned', ['0', '1', '9007199254740992', '9007199254740993', '18446744073709551614', '18446744073709551615']),
    Kind('int(5) zerofill', ['0', '1', '10', '100000']),
    Kind('decimal(65, 30)', ['0', '1', '1.000000000000000000000000000001', '-1']),
    Kind('float', ['1.1', '1.1000001', '16777215', '16777216', '1e-38']),
    Kind('float(12, 2)', ['0.01', '0.02', '1234567', '1234568']),
    Kind('double', ['0.1', '0.10000000000000002', '1e308', '5e-324']),
    Kind('bit(64)', ["x'00'", "x'01'", "x'fffffffffffffffe'", "x'ffffffffffffffff'"]),
    Kind('year', ['0', '1901', '2000', '2155']),
    Kind('date', ["'0000-00-00'", "'2026-00-00'", "'2026-02-28'", "'2026-02-31'", "'9999-12-31'"]),
    Kind('time(6)', ["'-838:00:00'", "'-0:00:00.000001'", "'0:00:00'", "'0:00:00.000001'"]),
    Kind('datetime(3)', ["'0000-00-00'", "'2026-03-29 02:30:00'", "'2026-03-29 02:30:00.001'"]),
    Kind('timestamp(6)', ["'2026-10-25 00:30:00'", "'2026-10-25 01:30:00'", "'2026-10-25 01:30:00.000001'"]),
    Kind("enum('', 'b', 'a', '1', '?')", ['1', '2', '3', '4', '5'], has_defaults=False),
    Kind("set('a', 'b', 'ab')", ["''", "'a'", "'a,b'", "'ab'"]),
    *(Kind(f'{length} collate {collation}', TEXTS) for length in ('char(4)', 'varchar(4)')
      for collation in ('latin1_german2_ci', 'utf8mb3_general_ci', 'ucs2_bin')),
    *(Kind(f'{length} collate {collation}', WIDE_TEXTS) for length in ('char(4)', 'varchar(4)')
      for collation in ('utf8mb4_bin', 'utf8mb4_czech_ci', 'utf16_unicode_ci', 'utf32_bin')),
    Kind('varchar(4)', ["''", "' '", "'a'", "'a '", "'a  '"]),
    Kind('binary(4)', BYTES),
    Kind('varbinary(4)', [*BYTES, "''", "x'0000'"]),
    Kind('text', [*WIDE_TEXTS, "'a '"], False, False),
    Kind('mediumblob', [*BYTES, "repeat('a', 70000)", "concat(repeat('a', 69999), 'b')"], False, False),
    Kind('json', ["'1'", "'\"1\"'", "'null'", "'[]'", "'{}'", "'[\"👍\"]'", "'[\"👎\"]'"], False, False),
    Kind('geometry', ['point(0, 0)', 'point(1, 2)', 'point(1, 2.0000000000000004)'], False, False),
]
MARIADB_KINDS = [
    *(Kind(f'{length} collate {collation}', WIDE_TEXTS) for length in ('char(4)', 'varchar(4)')
      for collation in ('utf8mb4_nopad_bin', 'utf8mb4_uca1400_nopad_ai_ci')),
    Kind('char(4) collate latin1_swedish_nopad_ci', TEXTS),
    Kind('varchar(4) compressed', WIDE_TEXTS, False),
    Kind('inet6', ["'::'", "'::1'", "'::ffff:1.2.3.4'", "'fe80::1'"]),
    Kind('uuid', [f"'{first}0000000-0000-{version}000-8000-00000000000{last}'" for first in '0f' for version in '14' for last in '01']),
]
MYSQL_KINDS = [Kind(f'{length} collate {collation}', WIDE_TEXTS) for length in ('char(4)', 'varchar(4)')
               for collation in ('utf8mb4_0900_ai_ci', 'utf8mb4_0900_bin', 'gb18030_chinese_ci')]


class Planted(NamedTuple):
    kind: str
    name: str
    node: str


def quoted(name: str) -> str:
    return '`' + name.replace('`', '``') + '`'


class Garden:
    """One database. Every node runs every statement by itself, so tables of all engines get their rows."""

    def __init__(self, cursors: dict[int, Cursor], seed: int, is_mariadb: bool, only_rows: bool = False) -> None:
        """With `only_rows`, all differences can be repaired without a snapshot."""
        self.only_rows = only_rows
        self.cursors, self.random, self.is_mariadb = cursors, random.Random(seed), is_mariadb
        self.kinds = COMMON_KINDS + (MARIADB_KINDS if is_mariadb else MYSQL_KINDS)
        # The statements that made each object, and its difference.
        self.history: dict[str, list[str]] = {}
        self.planted: set[Planted] = set()

    def everywhere(self, name: str, sql: str) -> None:
        self.history.setdefault(name, []).append(sql)
        for cursor in self.cursors.values():
            cursor.execute(sql)

    def on_node(self, node: int, name: str, sql: str) -> int:
        self.history.setdefault(name, []).append(f'on n{node}: {sql}')
        return self.cursors[node].execute(sql)

    def grow(self, differences: int, odd_nodes: list[int]) -> None:
        """About one object in five stays equal, so that false alarms show."""
        self.everywhere('fired', 'create table fired (id int primary key)')
        while len(self.planted) < differences:
            name = f'{self.random.choice(NAMES)}{len(self.history)}'
            node = self.random.choice(odd_nodes) if self.random.random() < 0.8 else 0
            weights = [1, 0, 0] if self.only_rows else [6, 2, 2]
            grow: Callable[[str, int], str | None] = self.random.choices([self.rows, self.definition, self.program], weights)[0]
            if kind := grow(name, node):
                self.planted.add(Planted(kind, name, f'n{node}'))

    def keys(self, columns: list[Kind]) -> str:
        usable = [f'c{number}' for number, kind in enumerate(columns) if kind.can_be_key] + ['tag']
        chosen = self.random.sample(usable, self.random.randint(1, min(3, len(usable))))
        parts = ', '.join(each + self.random.choice(['', '', ' desc']) for each in chosen)
        return self.random.choice(['', f', key ({parts})', f', unique ({parts})', *[f', primary key ({parts})'] * 3])

    def rows(self, name: str, node: int) -> str | None:
        columns = self.random.choices(self.kinds, k=self.random.randint(1, 5))
        keys, table = self.keys(columns), quoted(name)
        is_nullable = [self.random.random() < 0.4 and f'c{number}' not in keys for number in range(len(columns))]
        listed = ', '.join(f'c{number} {kind.type} {"null" if is_nullable[number] else "not null"}' for number, kind in enumerate(columns))
        engines = ['engine MyISAM', 'engine Aria'] if self.is_mariadb and not self.only_rows else []
        options = self.random.choice([*[''] * 6, 'row_format = redundant', 'row_format = compressed', *engines])
        can_be_parted = not options and ('tag' in keys or 'unique' not in keys and 'primary' not in keys) and 'geometry' not in listed
        if can_be_parted and self.random.random() < 0.2:
            options = 'partition by hash (tag) partitions 3'
        self.everywhere(name, f'create table {table} (tag int not null, {listed}{keys}) {options}')
        choices = [kind.values + ['null'] * is_nullable[number] for number, kind in enumerate(columns)]

        def row(tag: int) -> str:
            return f'({tag}, {", ".join(self.random.choice(values) for values in choices)})'
        if count := self.random.choice([0, 1, 2, 10, 30, 30]):
            self.everywhere(name, f'insert ignore into {table} values {", ".join(map(row, range(count)))}')
        changed = self.random.randrange(len(columns))
        one_row = f'where tag >= {self.random.randrange(count or 1)} order by tag limit 1'
        change = self.random.choice([*[f'update ignore {table} set c{changed} = {self.random.choice(choices[changed])} {one_row}'] * 4,
                                     f'delete from {table} {one_row}', f'insert ignore into {table} values {row(count)}',
                                     f'insert ignore into {table} select * from {table} {one_row}'])
        return 'rows' if node and self.on_node(node, name, change) else None

    def definition(self, name: str, node: int) -> str | None:
        kind = self.random.choice([each for each in self.kinds if each.has_defaults])
        nullable = self.random.choice(['null', 'not null'])
        literals = self.random.choice(LITERALS)
        # MySQL shows the members of an ENUM only in rows.
        members = [(f'c {type_}({each}, "x") collate utf8mb4_bin' for each in ("'👍'", "'👎'")) for type_ in ('enum', 'set')]
        usual, odd = self.random.choice([
            *[(f'c {kind.type} {nullable} default {each}' for each in self.random.sample(kind.values, 2))] * 6,
            (f'c varbinary(9) default (concat({each}, id))' for each in literals),
            (f'c varbinary(9) check (c <> {each})' for each in literals),
            (f'c varbinary(20) as (concat({each}, id)) virtual' for each in literals),
            ('c int', 'c int, key (c)'), ('c int', 'c int unsigned'), ('c int, key k (c)', 'c int, key k (c desc)'),
            ("c int comment 'a'", "c int comment 'A'"), ('c int', 'c int invisible'), *members * self.is_mariadb])
        self.create(name, node, f'table {quoted(name)} (id int primary key, {{}})', usual, odd)
        return 'table' if node else None

    def program(self, name: str, node: int) -> str | None:
        kind, template = self.random.choice([
            ('view', 'view {name} as select {} as a'),
            ('trigger', 'trigger {name} before insert on fired for each row set @a = {}'),
            ('routine', 'procedure {name}() select {} as a'),
            ('routine', 'function {name}() returns int deterministic return crc32({})'),
            ('event', "event {name} on schedule at '2037-01-01' disable do do {}")])
        self.create(name, node, template.replace('{name}', quoted(name)), *self.random.choice(LITERALS))
        return kind if node else None

    def create(self, name: str, node: int, template: str, usual: str, odd: str) -> None:
        for each in self.cursors:
            self.on_node(each, name, 'create ' + template.replace('{}', odd if each == node else usual))


def open_garden(stack: ExitStack, cluster: Cluster, seed: int, only_rows: bool = False) -> Garden:
    is_mariadb = 'MariaDB' in cluster.sql(1, 'select version()')[0][0]
    cursors = {node: stack.enter_context(closing(cluster.connect(node, charset='utf8mb4'))).cursor() for node in cluster.nodes}
    for node, cursor in cursors.items():
        cursor.execute("set sql_mode = 'ALLOW_INVALID_DATES', time_zone = '+00:00', wsrep_on = 0")
        cursor.execute(f'create database {DATABASE} charset utf8mb4')
        stack.callback(check.on_one_node, cluster, node, f'drop database {DATABASE}')
        cursor.execute(f'use {DATABASE}')
    return Garden(cursors, seed, is_mariadb, only_rows)


def errors_of_repair(cluster: Cluster, seed: int, differences: int, restart: Callable[[int], None] | None = None) -> list[object]:
    """Plants so many differences, and repairs them. They are of all kinds and on one node if that node can be restarted."""
    with ExitStack() as stack:
        garden = open_garden(stack, cluster, seed, only_rows=not restart)
        garden.grow(differences, [3] if restart else list(cluster.nodes))
        outcome = repair.run(cluster, 'repair', '--yes', restart=restart)
        repair.saved(outcome)
        report = check.run(cluster, '--database', DATABASE)
        return [*[f'seed {seed}: {outcome.said}'] * (outcome.status != 0), *repair.differences_of_dumps(cluster, DATABASE),
                *(f'seed {seed}: {each}: {garden.history.get(each["name"])}' for each in report['differences'])]


def errors_of_check(cluster: Cluster, seed: int, differences: int) -> list[str]:
    """Plants so many differences, runs the check, and describes what it has missed or made up."""
    with ExitStack() as stack:
        garden = open_garden(stack, cluster, seed)
        cursors = garden.cursors
        garden.grow(differences, list(cursors))
        report = check.run(cluster, '--database', DATABASE, '--chunk-rows', str(garden.random.choice([1, 3, 7, 1000])))
        tables = [name for name, statements in garden.history.items() if any('create table' in each for each in statements)]
        stored = sum(max(cursor.execute(f'select 1 from {quoted(name)}') for cursor in cursors.values()) for name in tables)
    found = {Planted(each['kind'], each['name'], ' '.join(each['minority'])) for each in report['differences']}
    wrong = {'missed': garden.planted - found, 'made up': found - garden.planted}
    return [*(f'seed {seed}: {what} {each}: {garden.history.get(each.name)}' for what, some in wrong.items() for each in some),
            *(f'seed {seed}: {each}' for each in report['unchecked']),
            *[f'seed {seed}: {report["rows"]} rows in {report["tables"]} tables are not {stored} in {len(tables)}']
            * ((report['rows'], report['tables']) != (stored, len(tables)))]
