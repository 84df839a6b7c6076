# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Small tables that foreign keys tie together in chains, diamonds and circles, for MySQL 9.7, which cascades outside of InnoDB.

Every table has every id at first, so that most writes cascade. The tables of `tables` seldom have a child with a parent.
"""
from consistency.choices import Choices
from consistency.tables import ID

TABLES = ('kin1', 'kin2', 'kin3', 'kin4')
ACTION = '<CASCADE|CASCADE|CASCADE|SET NULL|RESTRICT>'
WHERE = f'<WHERE id = {ID}|WHERE id = {ID}|WHERE id BETWEEN {ID} AND 9|WHERE up = {ID}|ORDER BY id DESC LIMIT 3>'
WRITES = (
    *[f'DELETE <||IGNORE >FROM {{t}} {WHERE}'] * 2,
    *[f'UPDATE <||IGNORE >{{t}} SET <id = id + 12|id = {ID}|up = {ID}|side = {ID}|up = NULL|n = n + 1|id = id + 12, up = {ID}> {WHERE}']
    * 3,
    f'REPLACE INTO {{t}} (id, up, side) VALUES ({ID}, <{ID}|NULL>, NULL)<|, ({ID}, NULL, NULL)>',
    f'INSERT INTO {{t}} (id) VALUES ({ID}), ({ID}) ON DUPLICATE KEY UPDATE <id = id + 12|up = {ID}>',
    f'DELETE <x|x, y|y, x> FROM {{t}} x JOIN {{u}} y ON x.id = y.<id|up> WHERE x.id BETWEEN {ID} AND 9',
    f'UPDATE {{t}} x JOIN {{u}} y ON x.id = y.<id|up|side> SET x.<id = x.id + 12|n = 1>, y.<n = 2|side = {ID}> WHERE x.id = {ID}',
    'SET enable_cascade_triggers = <0|1|1>',
    f'SET foreign_key_checks = 0; UPDATE {{t}} SET up = 99 WHERE id = {ID}; SET foreign_key_checks = 1',
)


class Kin:
    def __init__(self, choices: Choices) -> None:
        self.choices = choices

    def with_tables(self, template: str) -> str:
        return self.choices.one(template).replace('{t}', self.choices.choice(TABLES)).replace('{u}', self.choices.choice(TABLES))

    def create(self) -> list[str]:
        one, statements = self.choices.one, []
        for table in TABLES:
            key = 'UNIQUE' if table == TABLES[-1] and self.choices.chance(0.4) else 'PRIMARY KEY'
            statements += [one(f'CREATE TABLE {table} (id INT {key}, n INT DEFAULT 0, up INT, side INT<||, twice INT AS (n * 2) STORED>)'),
                           f'INSERT INTO {table} (id, up, side) VALUES {", ".join(one(f"({n}, {ID}, <{ID}|NULL>)") for n in range(1, 13))}']
        for position, table in enumerate(TABLES):
            parents = {'up': TABLES[position - 1] if position else None, 'side': self.choices.choice((*TABLES, table, None, None))}
            statements += [one(f'ALTER TABLE {table} ADD FOREIGN KEY ({column}) REFERENCES {parent} (id) ON DELETE {ACTION} '
                               f'ON UPDATE {ACTION}') for column, parent in parents.items() if parent]
        for number in range(self.choices.randint(0, 2)):
            statements.append(self.with_tables(f'CREATE TRIGGER kin_{number} <BEFORE|AFTER> <UPDATE|DELETE> ON {{t}} FOR EACH ROW '
                                               f'UPDATE {{u}} SET <n = n + 1|side = NULL|up = {ID}> WHERE id = OLD.id'))
        return statements

    def refill(self) -> str:
        rows = ', '.join(f'({n}, <{ID}|{n}|NULL>, <{ID}|{n}|NULL>)' for n in range(1, 13))
        return '; '.join(self.choices.one(f'INSERT IGNORE INTO {table} (id, up, side) VALUES {rows}') for table in TABLES)

    def write(self) -> str:
        return self.with_tables(self.choices.choice(WRITES))
