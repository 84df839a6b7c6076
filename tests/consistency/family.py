# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Tables that foreign keys and triggers tie together, for MariaDB. They have so many rows that other write sets can pass their DDL.

An applier locks more tables than its write set names. If DDL holds one of those locks while that write set passes, the server crashes.
"""
from consistency.choices import Choices

ROWS = 600
# The parents of each table, by the column that refers to them. Only triggers tie `journal` to the others, and nothing ties `bystander`.
PARENTS: dict[str, dict[str, str]] = {
    'grandparent': {}, 'stepparent': {}, 'parent': {'up': 'grandparent'}, 'child': {'up': 'parent', 'side': 'stepparent'},
    'sibling': {'up': 'parent'}, 'journal': {}, 'bystander': {}}
TABLES = tuple(PARENTS)
RELATIVES = tuple(table for table in TABLES if table not in ('journal', 'bystander'))
ACTION = '<CASCADE|CASCADE|SET NULL|RESTRICT>'
DDL = (
    *['ALTER TABLE {t} <FORCE|ADD extra INT DEFAULT 3<| FIRST>|DROP extra|MODIFY n <INT|BIGINT>|ADD INDEX (text)>'
      '<, ALGORITHM = COPY|, FORCE>'] * 4,
    '<CREATE INDEX by_text ON {t} (text)|DROP INDEX by_text ON {t}>',
    'OPTIMIZE TABLE <{t}|{t}|{t}, {u}>',
    'ALTER TABLE {t} ADD UNIQUE (<n|text>)<|, ALGORITHM = COPY>',  # the rows may make it fail, which it must on all nodes
    f'ALTER TABLE {{t}} ADD CONSTRAINT {{t}}_loose FOREIGN KEY (loose) REFERENCES {{u}} (id) ON DELETE {ACTION} ON UPDATE {ACTION}',
    'ALTER TABLE {t} DROP FOREIGN KEY {t}_<up|side|loose><, ALGORITHM = COPY|, FORCE>',
)


class Family:
    def __init__(self, choices: Choices) -> None:
        self.choices = choices
        self.last_id = ROWS

    def create(self) -> list[str]:
        statements = []
        for table, parents in PARENTS.items():
            keys = ''.join(f', CONSTRAINT {table}_{column} FOREIGN KEY ({column}) REFERENCES {parent} (id) '
                           f'ON DELETE {ACTION} ON UPDATE {ACTION}' for column, parent in parents.items())
            statements += [
                self.choices.one(f'CREATE TABLE {table} (id INT PRIMARY KEY, n INT, up INT, side INT, loose INT, text CHAR(32){keys})'),
                f'INSERT INTO {table} SELECT seq, seq, seq, seq, NULL, MD5(seq) FROM seq_1_to_{ROWS}']
        return [*statements, 'COMMIT', *(self.trigger() for _ in range(self.choices.randint(0, 2)))]

    def trigger(self) -> str:
        table, event = self.choices.choice(RELATIVES), self.choices.choice(('INSERT', 'UPDATE', 'DELETE'))
        row = 'OLD' if event == 'DELETE' else 'NEW'
        return self.choices.one(f'CREATE TRIGGER {table}_{event.lower()} <BEFORE|AFTER> {event} ON {table} FOR EACH ROW '
                                f'<REPLACE INTO journal (id, n) VALUES ({row}.id, 0)|SET @seen = (SELECT MAX(id) FROM journal)>')

    def definition(self) -> str:
        if self.choices.chance(0.08):
            return self.trigger()
        table, other = self.choices.sample(TABLES, 2)
        return self.choices.one(*DDL).replace('{t}', table).replace('{u}', other)

    def old_id(self) -> int:
        """Half of the writes go to a few rows, so that they conflict and cascade into each other."""
        return self.choices.randint(1, self.choices.choice((20, ROWS)))

    def write(self, table: str) -> str:
        self.last_id += 1
        where = f'WHERE id = {self.old_id()}'
        return self.choices.one(
            f'INSERT INTO {table} (id, n, up, side) VALUES ({self.last_id}, {self.last_id}, {self.old_id()}, {self.old_id()})',
            f'UPDATE {table} SET <n = n + 1|<up|side|loose> = {self.old_id()}> {where}',
            f'UPDATE {table} SET id = {self.last_id} {where}',
            f'DELETE FROM {table} {where}')
