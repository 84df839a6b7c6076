# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Decides whether the nodes have survived a program: all are synced, their GTIDs and data are equal, and no acknowledged row is missing."""
import itertools
import json
import os
import re
import subprocess

import pymysql
from pymysql.constants import ER

from rig import Failure, binlogs, check, until

from consistency import dumps
from consistency.ledger import Ledger
from consistency.nodes import LOCAL_TABLE, SYSTEM_SCHEMAS, Connection, Nodes, quoted
from consistency.program import ENCODING, Program

DROP = re.compile(r'drop\s+(table|view|procedure|function|trigger|user|database|schema)s?\s+(?:if\s+exists\s+)?(.+)',
                  re.IGNORECASE | re.DOTALL)
# Each node has its own next value.
AUTO_INCREMENT = re.compile(r' AUTO_INCREMENT=\d+')
COLLATIONS = re.compile(r' AUTO_INCREMENT=\d+| CHARACTER SET \w+| COLLATE \w+')
# MySQL 8.4 prints the conversions that a generated column's expression implies. 9.7 does not, and converts a literal's character set.
COLLATIONS_AND_CONVERSIONS = re.compile(COLLATIONS.pattern + r"|convert\(| using \w+\)|\b_\w+(?=')")
QUERY_OF_VIEW = re.compile(r' AS .*', re.DOTALL)
OF_EACH_SERVER = re.compile(r'mysql`?\.`?(\w+_stats|general_log|slow_log|servers|event)\b')
OF_EACH_SERIES = re.compile(r'`?mysql`?\.`?help_')
CLIENT_ERRORS = range(2000, 3000)


class Finding(Exception):
    """`kind` is one of a few words. A smaller program must have a finding of the same kind."""

    def __init__(self, kind: str, detail: str) -> None:
        super().__init__(f'{kind}: {detail}')
        self.kind = kind


def state(nodes: Nodes, node: int) -> str:
    try:
        rows = nodes.admins[node].rows("SHOW GLOBAL STATUS WHERE variable_name IN ('wsrep_local_state_comment', 'wsrep_cluster_size')")
    except pymysql.MySQLError as error:
        return f'no answer {error}'
    status = dict(rows)
    return f'{status.get("wsrep_local_state_comment")} among {status.get("wsrep_cluster_size")}'


def require_members(nodes: Nodes, is_locked: bool = False) -> None:
    """A node that a lock has desynced, or that is behind, returns by itself. A node that has left does not."""
    def are_synced() -> bool:
        states = {node: state(nodes, node) for node in nodes.numbers}
        if not all(each.endswith(f' among {len(states)}') for each in states.values()):
            raise Finding('node lost', ', '.join(f'n{node} is {each}' for node, each in states.items()))
        return is_locked or all(each.startswith('Synced among') for each in states.values())
    try:
        until(are_synced, 'all nodes are synced')
    except Failure as failure:
        raise Finding('node lost', f'{failure}: {[state(nodes, node) for node in nodes.numbers]}') from failure


def require_settled(nodes: Nodes) -> None:
    try:
        nodes.settle()
    except pymysql.MySQLError as error:
        require_members(nodes, is_locked=True)
        states = [state(nodes, node) for node in nodes.numbers]
        raise Finding('hang', f'a node does not apply what the others have committed: {error}; the nodes are {states}') from error


def answer(admin: Connection, sql: str, ignored: re.Pattern[str] = AUTO_INCREMENT) -> object:
    """The rows, or the number of the error."""
    try:
        return [[ignored.sub('', value) for value in row] for row in admin.rows(sql)]
    except pymysql.MySQLError as error:
        if isinstance(error, pymysql.InterfaceError) or error.args[0] in CLIENT_ERRORS:
            raise
        return ER.NO_SUCH_TABLE if error.args[0] == ER.UNKNOWN_TABLE else error.args[0]  # the information schema gives either


def require_same(nodes: Nodes, sql: str, ignored: re.Pattern[str] = AUTO_INCREMENT) -> None:
    answers = {node: answer(admin, sql, ignored) for node, admin in nodes.admins.items()}
    for node in nodes.numbers[1:]:
        if answers[node] != answers[1]:
            require_members(nodes, is_locked=True)
            first, other = str(answers[1]), str(answers[node])
            start = max(len(os.path.commonprefix([first, other])) - 80, 0)
            raise Finding('nodes differ', f'{sql} has {first[start:start + 200]} on n1, and {other[start:start + 200]} on n{node}')


def compared_columns(nodes: Nodes, name: str) -> str:
    """Each series computes a virtual column in its own way when it reads a row."""
    if not nodes.has_several_series:
        return '*'
    columns = nodes.admins[1].rows(f'SHOW COLUMNS FROM {name}')
    return ', '.join(quoted(column[0]) for column in columns if 'VIRTUAL GENERATED' not in column[-1]) or '1'


def require_same_rows(nodes: Nodes, name: str, columns: str) -> None:
    rows = {node: sorted(map(str, admin.execute(f'SELECT {columns} FROM {name}'))) for node, admin in nodes.admins.items()}
    for node in nodes.numbers[1:]:
        if rows[node] != rows[1]:
            only = [sorted(set(rows[one]) - set(rows[other]))[:2] for one, other in ((1, node), (node, 1))]
            raise Finding('nodes differ', f'{name} has {len(rows[1])} rows on n1, with {str(only[0])[:500]}, '
                                          f'and {len(rows[node])} on n{node}, with {str(only[1])[:500]}') from None


def compare_table(nodes: Nodes, name: str) -> None:
    if nodes.has_several_series and OF_EACH_SERIES.match(name):
        return
    try:
        require_same(nodes, f'SHOW CREATE TABLE {name}')
    except Finding:  # after CREATE TABLE ... SELECT the other nodes spell out collations that the origin only implies
        require_same(nodes, f'SHOW CREATE TABLE {name}', COLLATIONS_AND_CONVERSIONS if nodes.has_several_series else COLLATIONS)
        require_same(nodes, f'SHOW FULL COLUMNS FROM {name}')
    try:
        require_same(nodes, f'CHECKSUM TABLE {name}')
    except Finding:  # a checksum also covers bytes that belong to no value, so the rows decide
        require_same_rows(nodes, name, compared_columns(nodes, name))


def compare_view(nodes: Nodes, name: str) -> None:
    try:
        require_same(nodes, f'SHOW CREATE VIEW {name}')
    except Finding:  # each series stores a query with its own spelling of implied conversions, so columns and rows decide
        if not nodes.has_several_series:
            raise
        require_same(nodes, f'SHOW CREATE VIEW {name}', QUERY_OF_VIEW)
        require_same(nodes, f'SHOW FULL COLUMNS FROM {name}')
        if isinstance(answer(nodes.admins[1], f'SELECT 1 FROM {name} LIMIT 0'), list):  # else its table is gone
            require_same_rows(nodes, name, '*')


def compare_before_drop(nodes: Nodes, database: str, sql: str) -> None:
    """A file of the corpus drops all that it has made, and leaves nothing to compare. So each object is compared before it is dropped."""
    if not (drop := DROP.fullmatch(sql)):
        return
    kind = drop[1].upper()
    require_settled(nodes)
    for name in (name.strip() for name in drop[2].split(',')):
        qualified = name if '.' in name else f'{quoted(database)}.{name}'
        if kind == 'USER':
            require_same(nodes, f'SHOW CREATE USER {name}')
            require_same(nodes, f'SHOW GRANTS FOR {name}')
        elif kind in ('DATABASE', 'SCHEMA'):
            tables = answer(nodes.admins[1], f"SHOW FULL TABLES FROM {name} WHERE table_type = 'BASE TABLE'")
            for table, _ in tables if isinstance(tables, list) else ():
                compare_table(nodes, f'{name}.{quoted(table)}')
        elif kind == 'TABLE' and OF_EACH_SERVER.search(qualified):
            continue
        elif kind == 'TABLE':
            compare_table(nodes, qualified)
        elif kind == 'VIEW':
            compare_view(nodes, qualified)
        else:
            require_same(nodes, f'SHOW CREATE {kind} {qualified}')


def require_same_gtids(nodes: Nodes) -> None:
    def executed() -> set[str]:
        return {admin.rows('SELECT @@global.gtid_executed')[0][0] for admin in nodes.admins.values()}
    try:
        # The empty transactions that stand for conflicts and turns may be recorded a moment later.
        until(lambda: len(sets := executed()) == 1 and sets.pop().count(':') == 1, 'gtid_executed is one range, the same on all nodes', 10)
    except Failure as failure:
        require_members(nodes)
        raise Finding('GTIDs differ', f'{failure}: {sorted(executed())}') from failure


def without_local_rows(transactions: list[binlogs.Transaction]) -> list[binlogs.Transaction]:
    local = f'test.{LOCAL_TABLE}'.encode()
    return [each._replace(rows=rows) for each in transactions if (rows := [row for row in each.rows if row[0] != local])]


def require_same_binary_logs(nodes: Nodes, program: Program) -> None:
    has_virtual_columns = any(' VIRTUAL' in step.sql for step in program.steps)
    logs = {node: without_local_rows(binlogs.transactions(nodes.cluster, node, first_file=name))
            for node, name in nodes.first_binlogs.items()}
    for node, other in itertools.pairwise(logs):
        for one, another in itertools.zip_longest(logs[node], logs[other]):
            if not (one and another and binlogs.have_same_rows(one, another, has_virtual_columns)):
                raise Finding('binary logs differ', f'n{node} has {one!s:.900}, and n{other} has {another!s:.900}')


def require_clean_check(nodes: Nodes) -> None:
    if nodes.are_empty():  # as after most files of the corpus, which would otherwise take several times as long
        return
    done = subprocess.run(check.command(nodes.cluster, '--json', '--max-pause=5000'), capture_output=True, check=False, **ENCODING)
    if done.returncode == 0:
        return
    require_members(nodes)
    report = json.loads(done.stdout or '{}')
    if report.get('differences'):
        raise Finding('nodes differ', f'carillon check has found {json.dumps(report["differences"])[:3000]}')
    raise Finding('not judged', f'carillon check has exited with {done.returncode}: {report.get("unchecked") or done.stderr}')


def first_difference(dump: list[str], other: list[str]) -> tuple[str, str] | None:
    for one, another in itertools.zip_longest(dump, other, fillvalue='nothing'):
        if one != another:
            start = max(len(os.path.commonprefix([one, another])) - 200, 0)
            return one[start:start + 400], another[start:start + 400]
    return None


def require_same_dumps(nodes: Nodes) -> None:
    if nodes.are_empty():
        return
    first, *others = ([*dumps.statements(nodes, node), *dumps.accounts(nodes, node)] for node in nodes.numbers)
    for node, other in enumerate(others, 2):
        if difference := first_difference(first, other):
            require_members(nodes)
            raise Finding('dumps differ', f'n1 has {difference[0]!r}, and n{node} has {difference[1]!r}')


def require_same_across_series(nodes: Nodes) -> None:
    """`carillon check` compares definitions only within a series, since each may print them in its own way."""
    tables = f"SELECT table_schema, table_name, table_type FROM information_schema.tables WHERE table_schema NOT IN {SYSTEM_SCHEMAS}"
    require_same(nodes, f'{tables} ORDER BY BINARY table_schema, BINARY table_name')
    for schema, table, kind in nodes.admins[1].rows(tables):
        if kind == 'BASE TABLE':
            compare_table(nodes, f'{quoted(schema)}.{quoted(table)}')
    for objects in ('routine', 'trigger', 'event'):
        require_same(nodes, f'SELECT BINARY {objects}_schema, BINARY {objects}_name FROM information_schema.{objects}s '
                            f'WHERE {objects}_schema NOT IN {SYSTEM_SCHEMAS} ORDER BY 1, 2')
    require_same(nodes, 'SELECT user, host, plugin, authentication_string, password_expired, account_locked FROM mysql.user ORDER BY 1, 2')


def require_ledger(nodes: Nodes, ledger: Ledger) -> None:
    if not ledger.acknowledged:
        return
    for node, admin in nodes.admins.items():
        present = {int(entry) for entry, in admin.rows('SELECT id FROM test.ledger')}
        if lost := ledger.acknowledged - present:
            raise Finding('row lost', f'n{node} lacks the acknowledged entries {sorted(lost)} of the ledger')
        if kept := ledger.rejected & present:
            raise Finding('rejected row kept', f'n{node} has the entries {sorted(kept)} of the ledger, whose inserts got an error')
        if expected := ledger.after_trigger & present:
            if skipped := expected - {int(entry) for entry, in admin.rows('SELECT id FROM test.ledger_copy')}:
                raise Finding('trigger skipped', f'on n{node} the entries {sorted(skipped)} of the ledger have not fired its trigger')


def require_first_tries(nodes: Nodes) -> None:
    """An applier that had to try again has met a dependency that no key named. The same gap could let a wrong result pass."""
    for node, log in nodes.logs.items():
        if lines := log.lines('has failed beside earlier write sets'):
            raise Finding('key missing', f'n{node}: {lines[0]}')


def require_sound(nodes: Nodes, program: Program, ledger: Ledger) -> None:
    require_settled(nodes)
    require_members(nodes)
    if nodes.kind == 'mysql':
        require_same_gtids(nodes)
    require_clean_check(nodes)
    if nodes.has_several_series:
        require_same_across_series(nodes)
    else:
        require_same_dumps(nodes)
    require_ledger(nodes, ledger)
    require_same_binary_logs(nodes, program)
    require_first_tries(nodes)
