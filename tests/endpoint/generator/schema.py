# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The tables and routines that programs use. Each program of a round has a database of its own, its slot, which later rounds reuse."""
import re
from dataclasses import dataclass

from rig.server_kind import is_understood

USER, PASSWORD = 'app', 'of the generator'
# Each use of a slot has its own range of keys and prefix of names, above all earlier ones. So no AUTO_INCREMENT counter has to be reset,
# and no deleted row of an earlier use lies between the live rows, where it would make gap locks depend on the progress of the purge.
KEYS_OF_A_USE = 6000
TICKETS = range(10 ** 12, 10 ** 13)

# Each of these tables has one trigger, which runs after an insert.
TRIGGERS = {
    'sets_variable': 'SET @v = NEW.n',
    'selects_into_variable': 'SELECT NEW.n + 1 INTO @v',
    'takes_lock': "DO GET_LOCK('{lock}', 0)",
    'makes_table': 'CREATE TEMPORARY TABLE IF NOT EXISTS scratch SELECT NEW.n AS n',
    'counts_in_account': 'UPDATE account SET n = n + NEW.n WHERE id = 3',
}
DEFINITIONS = (
    'CREATE TABLE account (id INT PRIMARY KEY, n INT NOT NULL, name VARCHAR(4) NOT NULL)',
    "INSERT INTO account VALUES (1, 0, ''), (2, 0, ''), (3, 0, '')",
    'CREATE TABLE item (id BIGINT AUTO_INCREMENT PRIMARY KEY, name VARCHAR(30) NOT NULL UNIQUE, n INT NOT NULL DEFAULT 0)',
    'CREATE TABLE booking (name VARCHAR(30) PRIMARY KEY, n BIGINT)',
    *(f'CREATE TABLE {table} (name VARCHAR(30) PRIMARY KEY, n INT)' for table in TRIGGERS),
    *(f'CREATE TRIGGER {table} AFTER INSERT ON {table} FOR EACH ROW {body}' for table, body in TRIGGERS.items()),
    'CREATE PROCEDURE add_item (new_name VARCHAR(30)) BEGIN INSERT INTO item (name) VALUES (new_name); SELECT LAST_INSERT_ID(); END',
    'CREATE FUNCTION new_item (new_name VARCHAR(30)) RETURNS BIGINT BEGIN INSERT INTO item (name) VALUES (new_name); '
    'RETURN LAST_INSERT_ID(); END',
    'CREATE PROCEDURE deposit (who INT, amount INT) UPDATE account SET n = n + amount WHERE id = who',
)
# The judge must be able to set its sequence back.
SEQUENCE_OF_CLUSTER = f'CREATE SEQUENCE ticket START WITH {TICKETS.start} NOCACHE'
SEQUENCE_OF_JUDGE = f'CREATE SEQUENCE ticket START WITH {TICKETS.start} NOCACHE CYCLE'
# What all slots share: the account, the routines that use no table of a slot, and the table on which `faults` makes appliers wait.
COMMON = (
    f"CREATE USER {USER}@'%' IDENTIFIED BY '{PASSWORD}'",
    f"GRANT ALL ON `slot%`.* TO {USER}@'%'",
    'CREATE DATABASE common',
    f"GRANT ALL ON common.* TO {USER}@'%'",
    'CREATE TABLE common.brake (id INT AUTO_INCREMENT PRIMARY KEY)',
    'CREATE FUNCTION common.twice (n INT) RETURNS INT DETERMINISTIC RETURN 2 * n',
    'CREATE FUNCTION common.remember (n INT) RETURNS INT BEGIN SET @v = n; RETURN n; END',
    'CREATE FUNCTION common.count_up () RETURNS INT BEGIN SET @v = IFNULL(@v, 0) + 1; RETURN 0; END',
    'CREATE FUNCTION common.try_lock (name VARCHAR(30)) RETURNS INT RETURN GET_LOCK(name, 0)',
    'CREATE PROCEDURE common.echo (n INT) SELECT n',
    'CREATE PROCEDURE common.double_it (n INT, OUT doubled INT) SET doubled = 2 * n',
    'CREATE PROCEDURE common.set_variable (n INT) SET @v = n',
    'CREATE PROCEDURE common.select_into_variable (n INT) SELECT n INTO @v',
    'CREATE PROCEDURE common.set_precision (n INT) SET SESSION div_precision_increment = n',
    'CREATE PROCEDURE common.take_lock (name VARCHAR(30)) DO GET_LOCK(name, 0)',
    'CREATE PROCEDURE common.make_table (n INT) CREATE TEMPORARY TABLE IF NOT EXISTS common.scratch SELECT n',
    "CREATE PROCEDURE common.prepare_sum () PREPARE total FROM 'SELECT 1 + ?'",
    "CREATE PROCEDURE common.warn () SIGNAL SQLSTATE '01000' SET MESSAGE_TEXT = 'take care'",
    "CREATE PROCEDURE common.refuse () SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'refused'",
)


def database(number):
    return f'slot{number}'


def definitions(number, sequence):
    """The statements that make a slot."""
    name = database(number)
    return (f'CREATE DATABASE {name}', f'USE {name}', *filter(is_understood, [sequence]),
            *(each.replace('{lock}', name) for each in DEFINITIONS))


@dataclass(frozen=True)
class Slot:
    """One use of a slot by one program."""
    number: int
    use: int
    # The highest key at the beginning decides which keys each server generates next, so it varies.
    phase: int
    # The tables with triggers that the program uses.
    triggered: tuple[str, ...]

    @classmethod
    def of(cls, program, number, use):
        text = str(program)
        return cls(number, use, (number + use) % 6, tuple(table for table in TRIGGERS if table in text))

    @property
    def database(self):
        return database(self.number)

    @property
    def keys(self):
        return range(self.use * KEYS_OF_A_USE, (self.use + 1) * KEYS_OF_A_USE)

    def render(self, sql, key=0):
        """
        {first} and {high} are the lowest and the highest key of `item` at the beginning, {high+3} is a key above them, and {key} is the
        last key that the session was told. {p} is the prefix of names, and {lock} is the slot's named lock.
        """
        if '{' not in sql:
            return sql
        first = self.keys.start + 1
        high = first + 5 + self.phase
        words = {'first': first, 'high': high, 'key': key or high, 'p': f'{self.use:06}', 'lock': self.database}
        sql = re.sub(r'\{high\+(\d+)\}', lambda found: str(high + int(found[1])), sql)
        return re.sub(r'\{(first|high|key|p|lock)\}', lambda found: str(words[found[1]]), sql)

    def reset(self, truncates=False):
        """Statements that give the tables their first rows. With `truncates`, no deleted rows of this use stay behind."""
        emptied = ''.join(f'{"TRUNCATE" if truncates else "DELETE FROM"} {table}; ' for table in ('item', 'booking', *self.triggered))
        return self.render(
            f'USE {self.database}; ' + (f'{emptied}BEGIN; ' if truncates else f'BEGIN; {emptied}')
            + "UPDATE account SET n = 10 * id, name = 'new'; INSERT INTO booking VALUES ('{p}', 0); "
              "INSERT INTO item VALUES ({first}, '{p}a', 1), ({high}, '{p}b', 2); COMMIT")

    @property
    def tables(self):
        return 'account', 'item', 'booking', *self.triggered

    def contents(self):
        """Statements that read all rows of `tables`."""
        return '; '.join(f'SELECT * FROM {self.database}.{table} ORDER BY 1' for table in self.tables)
