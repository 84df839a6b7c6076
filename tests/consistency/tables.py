# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The tables of generated programs, their DDL and their writes.

The name of a column decides its kind of type and its values, so most statements stay valid whichever DDL has succeeded before them. The
values are few, and many are equal under some collation, so that the sessions conflict often.
"""
import re
from collections.abc import Iterable
from dataclasses import dataclass, field
from typing import NamedTuple

from consistency.choices import Choices

ID = '<1|2|3|4|5|6|7|8|9|10|11|12>'
# Strings that end where they should with and without NO_BACKSLASH_ESCAPES.
ODD = r"""<'it''s'|'b\\'|'"'|'`'|'*/'|'-- '|'; DO 1'|'%_'|'é'|'ж漢'|'😀'|'\0'|'\r\n'|'@v?'|'UUID()'|' FOR '>"""
CHARSET = '<||| CHARACTER SET <latin1|utf8mb3|utf16|gbk>| COLLATE <utf8mb4_bin|utf8mb4_general_ci|utf8mb4_unicode_ci>>'


class Column(NamedTuple):
    types: tuple[str, ...]
    # Empty for a generated column, which no statement writes.
    values: str = ''
    # The column that a generated one is computed from.
    source: str = ''
    indexes: tuple[str, ...] = ('<|UNIQUE >INDEX ({})',)


def generated(source: str, *definitions: str) -> Column:
    return Column(tuple(f'{each} <STORED|STORED|VIRTUAL>' for each in definitions), source=source)


COLUMNS = {
    'n': Column(('<INT|BIGINT|TINYINT UNSIGNED><|| NOT NULL DEFAULT 0| DEFAULT 7>', 'INT DEFAULT (<FLOOR(RAND() * 100)|1 + 1>)'),
                f'<{ID}|{ID}|{ID}|NULL|-1|300|FLOOR(RAND() * 100)|@@server_id|CONNECTION_ID() % 100|LAST_INSERT_ID() % 100>',
                indexes=('<|UNIQUE >INDEX ({}<| DESC>)', 'mysql: <|UNIQUE >INDEX (({} % 5))')),
    'price': Column(('<DECIMAL(12, 6)|DOUBLE|FLOAT>',), '<1.5|0.1|-0e0|0|1 / 3|RAND()|NULL>'),
    'name': Column((f'<VARCHAR(40)|VARCHAR(300)|CHAR(40)>{CHARSET}', 'VARBINARY(40)', "VARCHAR(40) DEFAULT (<UUID()|'é'>)",
                    f'VARCHAR(40) <DEFAULT|COMMENT> {ODD}'),
                   f"<{ODD}|{ODD}|'a'|'A'|'a '|'á'|'ß'|'ss'|''|'b\\\\c'|'😀'|'ann'|'bob'|'cat'|UUID()|NULL|@@time_zone>",
                   indexes=('<|UNIQUE >INDEX ({}<||(2)>)', 'mysql: <|UNIQUE >INDEX ((LOWER({})))')),
    'body': Column((f'<TEXT|MEDIUMTEXT>{CHARSET}', 'BLOB'), f"<{ODD}|'the quick fox'|'a lazy dog'|REPEAT('long ', 4000)|''|NULL|USER()>",
                   indexes=('<|UNIQUE >INDEX ({}(5))', 'FULLTEXT ({})', 'mariadb: UNIQUE ({})')),
    'at': Column(('TIMESTAMP<|(6)>< NULL|| NULL DEFAULT \'2024-01-02 00:30:00\'>',
                  'TIMESTAMP DEFAULT CURRENT_TIMESTAMP<| ON UPDATE CURRENT_TIMESTAMP>'),
                 "<'2024-01-02 00:30:00'|'2024-06-30 23:30:00'|'2023-12-31 12:00:00'|NOW()|SYSDATE(6)|FROM_UNIXTIME(86400)|NULL>"),
    'moment': Column(('<DATETIME|DATETIME(3)|DATE>', 'DATETIME DEFAULT CURRENT_TIMESTAMP'),
                     "<'2024-01-07 00:30:00.7'|'2023-12-31'|'0000-00-00'|'2024-02-30'|NOW()|NULL>"),
    'doc': Column(('JSON',), """<'{"a": 1, "b": [1, 2]}'|'{"a": 2.0, "b": [3]}'|JSON_OBJECT('a', RAND())|'[]'|NULL>""",
                  indexes=("mysql: <|UNIQUE >INDEX ((CAST(JSON_EXTRACT({}, '$.b') AS UNSIGNED ARRAY)))", 'mariadb: INDEX ({}(8))')),
    'kind': Column(("<ENUM|SET>(<'x', 'y', 'z'|'z', 'y', 'x'>)", f"ENUM('x', {ODD}, 'y')", 'BIT(9)'),
                   "<'x'|'y'|2|'w'|NULL>"),
    'place': Column(('<POINT|GEOMETRY>',), f'<POINT({ID}, 1)|NULL>'),
    'embedding': Column(('mysql9: VECTOR<|(3)>',), "<TO_VECTOR('[1, 2, 3]')|TO_VECTOR('[-0, 0.5]')|0x0000803F|''|NULL>"),
    'parent': Column(('INT',), f'<{ID}|{ID}|NULL>'),
    'day': generated('at', 'DATE AS (DATE(at))', 'INT AS (HOUR(at))', 'VARCHAR(30) AS (CONCAT(at))'),
    'third': generated('n', 'DECIMAL(20, 10) AS (n / <3|7>)', 'VARCHAR(30) AS (n / 7)', 'INT AS (<n % 3|n - 5|10 DIV n>)'),
    'week': generated('moment', 'INT AS (<WEEK|YEARWEEK|TO_DAYS>(moment))',
                      "VARCHAR(30) AS (<MONTHNAME(moment)|DATE_FORMAT(moment, '%W')>)"),
    'folded': generated('name', f"VARCHAR(300) AS (<LOWER(name)|CONCAT(name, {ODD})|HEX(name)>)", 'INT AS (LENGTH(name))'),
    'member': generated('doc', "VARCHAR(40) AS (JSON_UNQUOTE(JSON_EXTRACT(doc, '$.a')))"),
    'dimensions': Column(('mysql9: <INT AS (VECTOR_DIM(embedding))|VARCHAR(80) AS (FROM_VECTOR(embedding))> <STORED|VIRTUAL>',),
                         source='embedding'),
}
KEYS = ('id INT PRIMARY KEY', 'id INT PRIMARY KEY', 'id INT AUTO_INCREMENT PRIMARY KEY', 'id INT AUTO_INCREMENT PRIMARY KEY',
        'id <VARCHAR(10)|DECIMAL(5, 1)|BIGINT UNSIGNED> PRIMARY KEY', 'id INT< NOT NULL UNIQUE| UNIQUE>', 'id INT')
PARTITIONS = ('PARTITION BY <HASH|KEY> (id) PARTITIONS 2',
              'PARTITION BY RANGE (id) (PARTITION p0 VALUES LESS THAN (6), PARTITION p1 VALUES LESS THAN MAXVALUE)')
ACTION = '<CASCADE|CASCADE|SET NULL|RESTRICT>'
STORAGE = (' ROW_FORMAT=<COMPACT|REDUNDANT|DYNAMIC|COMPRESSED|DEFAULT>', ' ROW_FORMAT=<COMPACT|REDUNDANT>', ' KEY_BLOCK_SIZE=<1|8>',
           ' ENGINE=<InnoDB|InnoDB|MyISAM|MEMORY>', f' COMMENT={ODD}', ' STATS_PERSISTENT=0', "mysql:  COMPRESSION='zlib'",
           'mariadb:  <PAGE_COMPRESSED=1|ENGINE=Aria>', 'mariadb:  WITH SYSTEM VERSIONING')
# What a write may say of how it is to run. `{}` is the statement behind its first word, which is `{verb}`.
HINTS = ('{verb} <LOW_PRIORITY|/*!50000 LOW_PRIORITY*/> {}',
         "mysql: {verb} /*+ SET_VAR(<time_zone = '+13:00'|sql_mode = ''|div_precision_increment = 0|foreign_key_checks = 0"
         "|unique_checks = 0|timestamp = 1000000000|auto_increment_increment = 5>) */ {}",
         'mysql: {verb} /*+ <NO_ICP()|NO_BNL()|JOIN_FIXED_ORDER()|MAX_EXECUTION_TIME(1)> */ {}',
         "mariadb: SET STATEMENT <time_zone = '+13:00'|sql_mode = ''|div_precision_increment = 0|foreign_key_checks = 0"
         "|binlog_row_image = MINIMAL|binlog_format = STATEMENT|timestamp = 1000000000|max_statement_time = 0.0005> FOR {verb} {}")
NAMES = ('t1', 't2', 't3', 'other.t4')


@dataclass
class Table:
    name: str
    columns: list[str] = field(default_factory=list)
    can_be_parent: bool = False

    @property
    def written(self) -> list[str]:
        return [column for column in self.columns if COLUMNS[column].values]

    @property
    def addable(self) -> list[str]:
        return [name for name, column in COLUMNS.items() if name not in self.columns and column.source in ('', *self.columns)]


class Tables:
    """Knows the columns that each table would have if all DDL succeeded."""

    def __init__(self, choices: Choices) -> None:
        self.choices = choices
        self.existing: dict[str, Table] = {}

    def type_of(self, column: str) -> str:
        return self.choices.one(*COLUMNS[column].types)

    def any(self) -> Table:
        return self.choices.choice(list(self.existing.values()))

    def known(self, columns: Iterable[str]) -> list[str]:
        return [name for name in columns if self.choices.fitting(COLUMNS[name].types)]

    def new_column(self, table: Table) -> str:
        addable = self.known(table.addable) or self.known(COLUMNS)
        name = self.choices.choices(addable, [3 if COLUMNS[each].source else 1 for each in addable])[0]
        if name not in table.columns:
            table.columns.append(name)
        return f'{name} {self.type_of(name)}'

    def index(self, table: Table) -> str:
        name = self.choices.choice([column for column in table.columns if column not in ('place', 'embedding')])
        return self.choices.one(*COLUMNS[name].indexes).replace('{}', name)

    def foreign_key(self, table: Table) -> str:
        parent = self.choices.choice([each.name for each in (*self.existing.values(), table) if each.can_be_parent] or [table.name])
        return self.choices.one(f'FOREIGN KEY ({"parent" if "parent" in table.columns else "n"}) '
                                f'REFERENCES {parent if "." in parent else "test." + parent} (id) ON DELETE {ACTION} ON UPDATE {ACTION}')

    def check(self, table: Table) -> str:
        return self.choices.one('CHECK (HOUR(at) != <11|12|0>)' if 'at' in table.columns else f'CHECK (n != {ID})')

    def create(self, name: str) -> str:
        """Every table has the columns `id` and `n`, on which triggers, routines and joins rely."""
        choices, table = self.choices, Table(name, ['n'])
        parts = [choices.one(*KEYS), f'n {choices.one(*COLUMNS["n"].types)}']
        parts += [self.new_column(table) for _ in range(choices.randint(1, 5))]
        options = choices.one('<||| CHARSET=<latin1|utf8mb4>| AUTO_INCREMENT=5>') + (choices.one(*STORAGE) if choices.chance(0.4) else '')
        if choices.chance(0.12) and 'VARCHAR' not in parts[0] and 'place' not in table.columns:
            options += ' ' + choices.one(*PARTITIONS)
        else:
            parts += [part(table) for part, share in ((self.index, 0.5), (self.index, 0.2), (self.check, 0.15)) if choices.chance(share)]
            table.can_be_parent = parts[0].startswith('id INT ')
            if choices.chance(0.4) and any(each.can_be_parent for each in (*self.existing.values(), table)):
                if 'parent' not in table.columns:
                    table.columns.append('parent')
                    parts.append('parent INT')
                parts.append(self.foreign_key(table))
        self.existing[name] = table
        return f'CREATE TABLE {name} ({", ".join(parts)}){options}'

    def alter(self) -> str:
        choices, table = self.choices, self.any()
        column = choices.choice(table.columns)
        kind = choices.choice(('add', 'add', 'drop', 'modify', 'index', 'index', 'foreign key', 'check', 'other', 'other', 'other'))
        if kind == 'add':
            change = f'ADD {self.new_column(table)}<|| FIRST| AFTER id>'
        elif kind == 'drop' and column != 'n' and not any(COLUMNS[each].source == column for each in table.columns):
            table.columns.remove(column)
            change = f'DROP COLUMN {column}'
        elif kind == 'modify':
            change = f'MODIFY {column} {self.type_of(column)}'
        elif kind in ('index', 'foreign key', 'check'):
            change = 'ADD ' + {'index': self.index, 'foreign key': self.foreign_key, 'check': self.check}[kind](table)
        else:
            return f'ALTER TABLE {table.name} ' + choices.one(
                'FORCE', 'CONVERT TO CHARACTER SET <latin1|utf8mb4>', f'DROP INDEX {column}', 'AUTO_INCREMENT = <1|20>',
                'ENGINE = <InnoDB|MyISAM>', choices.one(*STORAGE).strip().replace('WITH SYSTEM', '<ADD|DROP> SYSTEM'),
                'DROP PRIMARY KEY, ADD PRIMARY KEY (<id|id, n>)', 'DROP PRIMARY KEY', 'ADD PRIMARY KEY (id)', 'ORDER BY n',
                'ADD serial INT AUTO_INCREMENT <UNIQUE|PRIMARY KEY>', 'MODIFY id INT<| AUTO_INCREMENT>', 'ALTER n SET DEFAULT 3',
                f'DROP FOREIGN KEY {table.name.split(".")[-1]}_ibfk_1', *PARTITIONS, '<REMOVE PARTITIONING|TRUNCATE PARTITION p0>',
                f'EXCHANGE PARTITION p0 WITH TABLE {self.any().name}', f'mysql: ALTER {column} SET <INVISIBLE|VISIBLE>')
        return choices.one(f'ALTER TABLE {table.name} {change}<||||, ALGORITHM = <COPY|COPY|INPLACE|INSTANT>|, LOCK = <NONE|EXCLUSIVE>>')

    def replace(self) -> list[str]:
        """Puts another table in the place of one, in the ways that migrations do."""
        choices, old, source = self.choices, self.any(), self.any()
        kind = choices.choice(('create', 'like', 'select', 'swap'))
        if kind == 'create':
            return [f'DROP TABLE IF EXISTS {old.name}', self.create(old.name)]
        if kind == 'swap' and source is not old:
            old.columns, source.columns = source.columns, old.columns
            return [f'RENAME TABLE {old.name} TO spare, {source.name} TO {old.name}, spare TO {source.name}']
        if kind == 'like':
            old.columns = list(source.columns)
            copy = [f'CREATE TABLE fresh LIKE {source.name}']
        else:
            old.columns = source.written
            options = choices.one('', 'ENGINE = InnoDB ', 'ROW_FORMAT = DYNAMIC ', f'{PARTITIONS[0]} ')
            copy = [f'CREATE TABLE fresh (PRIMARY KEY (id)) {options}AS SELECT id, {", ".join(old.columns)} FROM {source.name}']
        return [*copy, f'RENAME TABLE {old.name} TO retired, fresh TO {old.name}', 'DROP TABLE IF EXISTS retired, fresh']

    def row(self, columns: list[str]) -> str:
        return f'({ID if self.choices.chance(0.9) else "NULL"}, {", ".join(COLUMNS[column].values for column in columns)})'

    def insert(self, table: Table, rows: int, verb: str) -> str:
        columns = [column for column in table.written if self.choices.chance(0.8)] or ['n']
        return self.choices.one(f'{verb} INTO {table.name} (id, {", ".join(columns)}) VALUES {", ".join([self.row(columns)] * rows)}')

    def write(self) -> str:
        write = self.plain_write()
        verb, _, rest = write.partition(' ')
        return self.choices.one(*HINTS).replace('{verb}', verb).replace('{}', rest) if self.choices.chance(0.15) else write

    def plain_write(self) -> str:
        choices, table, second = self.choices, self.any(), self.any().name
        name, column = table.name, choices.choice(table.written)
        assignment = f'{column} = {COLUMNS[column].values}'
        if choices.chance(0.4):
            verb = choices.choice(('INSERT', 'INSERT IGNORE', 'REPLACE', 'REPLACE'))
            insert = self.insert(table, choices.choice((1, 1, 1, 3)), verb)
            return insert + choices.one(f' ON DUPLICATE KEY UPDATE {assignment}') if verb == 'INSERT' and choices.chance(0.6) else insert
        where = f'<WHERE id = {ID}|WHERE id = {ID}|WHERE id BETWEEN {ID} AND 9|WHERE n = {ID}|LIMIT 2|ORDER BY RAND() LIMIT 1>'
        return re.sub(' +', ' ', choices.one(
            *[f'UPDATE <|IGNORE> {name} SET {assignment} <{where}|{where}|>'] * 4, *[f'DELETE <|IGNORE> FROM {name} {where}'] * 2,
            f'UPDATE <|IGNORE> {name} <||FORCE INDEX (PRIMARY)|USE INDEX ()> SET <id = {ID}|id = id + 1|n = n + 1> {where}',
            f'UPDATE {name} x JOIN {second} y ON x.id = y.<id|n> SET x.n = y.id<|, y.n = x.id>',
            f'DELETE <x|x, y|y, x> FROM {name} x JOIN {second} y ON x.id = y.<id|n> WHERE x.id BETWEEN {ID} AND 9',
            f'<INSERT IGNORE|REPLACE> INTO {name} (id, n) SELECT id + <0|1|3>, n FROM {second} LIMIT 4',
            f"UPDATE {name} SET doc = JSON_SET(doc, '$.a', {ID}) {where}" if 'doc' in table.columns else f'UPDATE {name} SET n = n {where}',
            f'SELECT id FROM {name} {where} <FOR UPDATE<|| NOWAIT| SKIP LOCKED>|LOCK IN SHARE MODE>'))
