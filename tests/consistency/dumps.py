# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Dumps by the servers' own programs, in a form in which equal nodes give the same list. They share no code with `carillon check`."""
import itertools
import re
import subprocess

import pymysql
from pymysql.constants import ER

from rig import mysql, require

from consistency.nodes import SYSTEM_SCHEMAS, Connection, Nodes, quoted
from consistency.program import ENCODING

# A view or trigger whose table or definer is gone gives an error, which is part of the dump.
OPTIONS = ('--no-defaults', '--user=root', '--force', '--skip-opt', '--create-options', '--skip-comments', '--hex-blob', '--routines',
           '--events', '--default-character-set=utf8mb4')
MYSQL_OPTIONS = ('--set-gtid-purged=OFF', '--no-tablespaces')
# Each node has its own next value. With Galera, only the node that runs an event shows it as enabled.
NEXT_KEY = re.compile(r' AUTO_INCREMENT=\d+')
OF_EACH_NODE = re.compile(NEXT_KEY.pattern + r'| (ENABLE|DISABLE( ON (SLAVE|REPLICA))?)(?= (DO|COMMENT) )')
# A RENAME that fails on its origin spells the table's name anew in that node's triggers. A dump has each trigger behind its table.
TABLE_OF_TRIGGER = re.compile(r' ON (?:`[^`]*`|[^ `])+(?= FOR EACH ROW )')
# After CREATE TABLE ... SELECT one node of MySQL may spell out a column's character set or collation that another node only implies.
CHARACTER_SET = re.compile(r' CHARACTER SET (\w+)(?: COLLATE (\w+))?')
COLLATION_OF_TABLE = re.compile(r'\n\) ENGINE=.* COLLATE=(\w+)')
# The same holds for the tablespace that a table has got from innodb_file_per_table = 0.
SYSTEM_TABLESPACE = ' /*!50100 TABLESPACE `innodb_system` */'


def statements(nodes: Nodes, node: int, ignored: re.Pattern[str] = OF_EACH_NODE) -> list[str]:
    """The rows of each table are sorted, since one without a key has them in any order."""
    schemas = nodes.admins[node].rows(f'SELECT schema_name FROM information_schema.schemata WHERE schema_name NOT IN {SYSTEM_SCHEMAS}')
    if not schemas:
        return []
    # An open table computes virtual columns with the precision of the session that has opened it.
    nodes.admins[node].execute('FLUSH LOCAL TABLES')
    program = [mysql.home(nodes.cluster.series[node]) / 'bin/mysqldump'] if nodes.kind == 'mysql' else ['mariadb-dump']
    done = subprocess.run([*program, *OPTIONS, *(MYSQL_OPTIONS if nodes.kind == 'mysql' else ()), f'--socket={nodes.socket(node)}',
                           '--databases', '--', *sorted(schema for schema, in schemas)], capture_output=True, check=False, timeout=300)
    dump, errors = done.stdout.decode(**ENCODING), done.stderr.decode(**ENCODING)
    require('CREATE DATABASE' in dump, f'n{node} gives no dump: {errors}')
    dump = TABLE_OF_TRIGGER.sub('', dump).replace(SYSTEM_TABLESPACE, '')
    usual = dict(nodes.admins[node].rows('SELECT character_set_name, default_collate_name FROM information_schema.character_sets'))

    def by_collation(named: re.Match[str]) -> str:
        return f' COLLATE {named[2] or usual.get(named[1], named[1])}'

    def plain(statement: str) -> str:
        statement = CHARACTER_SET.sub(by_collation, ignored.sub('', statement))
        table = COLLATION_OF_TABLE.search(statement)
        return re.sub(rf' COLLATE {table[1]}\b', '', statement) if table else statement
    found = []
    for are_rows, group in itertools.groupby((each.strip() for each in dump.split(';\n')), lambda each: each.startswith('INSERT INTO')):
        found += sorted(group) if are_rows else map(plain, group)
    return [*found, errors]


def rows_on_account(admin: Connection, sql: str) -> list[str]:
    """The server does not know an account that was inserted into its table until FLUSH PRIVILEGES. That answer is compared, too."""
    try:
        return sorted(text for text, in admin.rows(sql))
    except pymysql.MySQLError as error:
        if error.args[0] not in (ER.NONEXISTING_GRANT, ER.PASSWORD_NO_MATCH, ER.CANNOT_USER):
            raise
        return [f'error {error.args[0]}']


def accounts(nodes: Nodes, node: int) -> list[str]:
    admin, found = nodes.admins[node], []
    for user, host, is_role in sorted(nodes.accounts(node) - nodes.first_accounts):
        name = quoted(user) if is_role == 'Y' else f'{quoted(user)}@{quoted(host)}'
        found += [name, *rows_on_account(admin, f'SHOW GRANTS FOR {name}')]
        if is_role != 'Y':
            found += rows_on_account(admin, f'SHOW CREATE USER {name}')
    return found
