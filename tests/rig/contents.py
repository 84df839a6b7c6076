# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""What a server of either kind holds, in a form that can be kept and compared later. It shares no code with `carillon check`."""
import re
from collections.abc import Sequence

import pymysql

from rig import require

SYSTEM_SCHEMAS = ('mysql', 'sys', 'information_schema', 'performance_schema')
# Each server has its own next value, and MySQL may spell out a character set on one server that it only implies on another.
OF_EACH_SERVER = re.compile(r' AUTO_INCREMENT=\d+| CHARACTER SET \w+(?= COLLATE)')

Contents = dict[str, object]


def quoted(*names: str) -> str:
    return '.'.join('`' + name.replace('`', '``') + '`' for name in names)


def rows(connection: pymysql.Connection, *statements: str) -> tuple:
    """Runs the statements, and returns the rows of the last."""
    with connection.cursor() as cursor:
        for statement in statements:
            cursor.execute(statement)
        return cursor.fetchall()


def digest(connection: pymysql.Connection, database: str, table: str) -> str:
    """The number of the table's rows, and a sum of their hashes. The value of a virtual column may depend on the session."""
    columns = [quoted(name) for name, *_, extra in rows(connection, f'show columns from {quoted(database, table)}')
               if 'VIRTUAL' not in extra]
    values = ', '.join(f"ifnull(crc32(cast({column} as binary)), 'null')" for column in columns)
    (count, total), = rows(connection, f"select count(*), sum(crc32(concat_ws(',', {values}))) from {quoted(database, table)}")
    return f'{count} rows, hash {total}'


def read_contents(connection: pymysql.Connection, databases: Sequence[str] = ()) -> Contents:
    """Definitions, triggers and rows of the tables in these databases, or else in all databases of users."""
    found: Contents = {}
    for database in databases or [name for name, in rows(connection, 'show databases') if name not in SYSTEM_SCHEMAS]:
        found[f'triggers of {database}'] = sorted(row[:5] for row in rows(connection, f'show triggers from {quoted(database)}'))
        for table, kind in rows(connection, f'show full tables from {quoted(database)}'):
            definition = rows(connection, f'show create table {quoted(database, table)}')[0][1]
            found[f'definition of {database}.{table}'] = OF_EACH_SERVER.sub('', definition)
            if kind not in ('VIEW', 'SEQUENCE'):
                found[f'rows of {database}.{table}'] = digest(connection, database, table)
    return found


def require_same(found: Contents, expected: Contents, what: str) -> None:
    differences = [f'{name}: {found.get(name)}, instead of {expected.get(name)}' for name in sorted({*found, *expected})
                   if found.get(name) != expected.get(name)]
    require(not differences, '\n'.join([f'{what} differs:', *differences[:5]]))
