# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Random DDL on few names, so that a copy meets each name in several roles. Each new table gets rows that no other table has."""
import itertools
import random
from collections.abc import Callable

from rig.server_kind import IS_MYSQL

DATABASES = ('one', 'two')
TABLES = ('a', 'b', 'c', 'd')
PARTITIONED = ' partition by hash (id) partitions 2'


class SchemaChanges:
    """Many statements fail, as if their table is missing. They are part of what a copy must endure."""

    def __init__(self, seed: int) -> None:
        self.dice, self.numbers = random.Random(seed), itertools.count(1)
        self.kinds: dict[str, Callable[[], list[str]]] = {
            'database': self.database, 'table': self.new_table, 'drop': lambda: [f'drop table {self.table()}'], 'rename': self.rename,
            'truncate': self.truncate, 'alter': self.alter, 'partition': self.partition, 'program': self.program}
        if not IS_MYSQL:  # whose nodes replicate only InnoDB
            self.kinds['engine'] = self.engine
        self.chosen = list(self.kinds)

    def vary(self) -> list[str]:
        """Chooses the kinds for the next copy. With all of them at once, nearly each first attempt would be thrown away."""
        self.chosen = sorted({'table', *self.dice.sample(list(self.kinds), self.dice.randint(1, 4))})
        return self.chosen

    def next(self) -> list[str]:
        return self.kinds[self.dice.choice(self.chosen)]()

    def table(self) -> str:
        return f'{self.dice.choice(DATABASES)}.{self.dice.choice(TABLES)}'

    def fill(self, table: str) -> str:
        values = ', '.join(f"({number}, 'row {number}')" for number in itertools.islice(self.numbers, 3))
        return f'insert into {table} (id, v) values {values}'

    def database(self) -> list[str]:
        name = self.dice.choice(DATABASES)
        return self.dice.choice([[f'drop database {name}', f'create database {name}', *self.new_table(f'{name}.a')],
                                 [f'alter database {name} character set {self.dice.choice(("latin1", "utf8mb4"))}']])

    def new_table(self, table: str = '') -> list[str]:
        table = table or self.table()
        keys, options = self.dice.choice([('', ''), ('', ''), (', key (v)', ''), (', fulltext (v)', ''), ('', PARTITIONED)])
        return [*[f'drop table if exists {table}'] * self.dice.randint(0, 1),
                f'create table {table} (id int primary key, v varchar(40){keys}){options}', self.fill(table)]

    def rename(self) -> list[str]:
        first, second = self.table(), self.table()
        return [self.dice.choice([f'rename table {first} to {second}', f'alter table {first} rename to {second}',
                                  f'rename table {first} to one.spare, {second} to {first}, one.spare to {second}'])]

    def truncate(self) -> list[str]:
        table = self.table()
        return [f'truncate table {table}', self.fill(table)]

    def alter(self) -> list[str]:
        change = self.dice.choice(['force', 'force, algorithm = copy', f'add column w int default {next(self.numbers)}', 'drop column w',
                                   'add key k (v, id)', 'drop key k', f"comment '{next(self.numbers)}'"])
        return [f'alter table {self.table()} {change}']

    def partition(self) -> list[str]:
        change = self.dice.choice([PARTITIONED, 'remove partitioning', 'add partition partitions 1', 'coalesce partition 1',
                                   'truncate partition p0', 'rebuild partition p1'])
        return [f'alter table {self.table()} {change}']

    def program(self) -> list[str]:
        table, number = self.table(), next(self.numbers)
        return self.dice.choice([
            [f'create or replace view {table}_view as select {number} as n'], [f'drop view {table}_view'],
            [f'drop trigger if exists {table}_on', f'create trigger {table}_on before insert on {table} for each row set @n = {number}'],
            [f'drop procedure if exists {table}', f'create procedure {table}() select {number}'],
            [f'drop function if exists {table}', f'create function {table}() returns int deterministic return {number}']])

    def engine(self) -> list[str]:
        """Rows of other engines are not replicated, so these tables get theirs by DDL, and have names of their own."""
        first, second, engine = f'{self.table()}_other', f'{self.table()}_other', self.dice.choice(('Aria', 'MyISAM'))
        return self.dice.choice([
            [f'drop table if exists {first}', f'create table {first} (id int primary key, v varchar(40))', self.fill(first),
             f'alter table {first} engine = {engine}'],
            [f'rename table {first} to {second}'], [f'rename table {first} to one.spare, {second} to {first}, one.spare to {second}'],
            [f'alter table {first} engine = {engine}'], [f'truncate table {first}'], [f'drop table {first}']])
