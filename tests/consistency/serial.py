# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Makes a serial program of a generated one: it has no race and no chance, so one plain server determines all its answers."""
import re
from collections.abc import Iterable, Iterator, Sequence

from consistency.nodes import LOCAL_TABLE
from consistency.program import SETTLE, Program, Step

QUOTED = r"""'[^']*'|"[^"]*"|`[^`]*`"""
# What tells of the server, the connection or the machine's speed, and the promise that no duplicate comes, which programs do not keep.
# The clock and RAND() stay, since the player pins them. A virtual column that divides by 0 fails the statements that read its row, and
# statistics decide which rows a plan reads.
DETERMINED = {
    '10 DIV ': '10 - ', r'UUID\(\)': '(MD5(RAND()))', r'SYSDATE\(': 'NOW(', r'CONNECTION_ID\(\)|@@server_id|@@port': '77',
    'BY RANDOM PASSWORD': "BY 'five'", 'TO RANDOM': "= 'five'", 'unique_checks = 0': 'unique_checks = 1',
    r'max_statement_time = [\d.]+': 'max_statement_time = 50', r'MAX_EXECUTION_TIME\(1\)': 'MAX_EXECUTION_TIME(50000)'}
# DDL draws with seeds of the cluster's own, so that all nodes get the same values.
DETERMINED_IN_DDL = {r'RAND\(\)': '0.5'}
# MariaDB computes generated columns with the precision of whichever session has opened the table, so all sessions keep the global one.
WITH_GLOBAL_PRECISION = {r'SET div_precision_increment = \d': 'SET div_precision_increment = DEFAULT'}
# MariaDB's UPDATE of several tables computes stored columns before its trigger. An upsert mends such a value only in a cluster.
BESIDE_STORED_COLUMNS = {r'(?<=TRIGGER sets BEFORE )UPDATE|(?<=TRIGGER keeps BEFORE )UPDATE': 'INSERT'}
# With a minimal row image one MySQL leaves an outdated stored column alone. A node logs whole rows, as that server does by default.
WITH_WHOLE_ROWS = {r"binlog_row_image = '\w+'": "binlog_row_image = 'FULL'"}
# With several writers, generated keys have other gaps than on one server.
WITHOUT_GENERATED_KEYS = {' AUTO_INCREMENT(?! ?=)': '', 'sql_generate_invisible_primary_key = 1': 'sql_generate_invisible_primary_key = 0'}
# Of equal rows without a primary key an applier may change another one than the origin, so each node has its own order of rows.
KEYLESS_TABLE = re.compile(rf'CREATE TABLE (?:IF NOT EXISTS )?((?:{QUOTED}|[^ ])+) \((?!.*PRIMARY KEY)', re.DOTALL)
WITHOUT_LIMITS = {r'(?: ORDER BY RAND\(\))? LIMIT \d+': ''}
# The nodes that take the place of the nodes 1, 2 and 3. Node 1 of MariaDB has no binary log, so it has its own rules for functions.
WRITERS = {'mysql': ((1, 2, 3), (1, 1, 1), (1, 2, 3), (3, 3, 3)), 'mariadb': ((2, 3, 2), (1, 1, 1), (3, 2, 3), (2, 2, 2))}


def rewritten(sql: str, replacements: dict[str, str]) -> str:
    """Leaves strings and quoted names alone."""
    for pattern, replacement in replacements.items():
        sql = re.sub(f'({QUOTED})|{pattern}', lambda found, new=replacement: found[1] or new, sql)
    return sql


def single_statements(sql: str) -> list[str]:
    """The plain server must get exactly those statements of a step that the cluster has not refused."""
    if sql.startswith('CREATE') and sql.endswith(' END'):
        return [sql]
    return re.findall(f'((?:{QUOTED}|[^;])+)(?:; |$)', sql)


def with_whole_transactions(steps: Sequence[Step]) -> Iterator[Step]:
    """A session that has said BEGIN goes on until its transaction ends."""
    rest = list(steps)
    while rest:
        first = rest.pop(0)
        yield first
        if first.sql == 'BEGIN':
            for step in [step for step in rest if step[:2] == first[:2]]:
                rest.remove(step)
                yield step
                if step.sql in ('COMMIT', 'ROLLBACK'):
                    break


def with_even_settings(steps: Iterable[Step]) -> Iterator[Step]:
    """All nodes get the global settings of the first. The plain server has no setting of replication, and no node to hold back."""
    for step in steps:
        if step.client == 'operator':
            yield from (step._replace(node=node) for node in (1, 2, 3) if step.node == 1)
        elif step != SETTLE and step.client != 'backup' and not step.sql.startswith('SET wsrep_'):
            yield step


def with_one_local_table(steps: Sequence[Step]) -> list[Step]:
    """Each node has its own rows in that table, so all its statements go to the node that has created it."""
    home = next((step.node for step in steps if LOCAL_TABLE in step.sql), 0)
    return [step._replace(node=home) if LOCAL_TABLE in step.sql else step for step in steps]


def serial(program: Program, seed: int, server: str) -> Program:
    writers = WRITERS[server][seed % len(WRITERS[server])]
    replacements = DETERMINED | (WITHOUT_GENERATED_KEYS if len(set(writers)) > 1 else {})
    replacements |= WITH_GLOBAL_PRECISION if server == 'mariadb' else {}
    if any(' STORED' in step.sql for step in program.steps):
        replacements |= BESIDE_STORED_COLUMNS if server == 'mariadb' else WITH_WHOLE_ROWS
    keyless = [found[1] for step in program.steps if (found := KEYLESS_TABLE.match(step.sql))]
    steps = []
    for client, node, text, _ in with_whole_transactions(with_one_local_table(list(with_even_settings(program.steps)))):
        session = (client, node) if client == 'operator' else (f'{client}{node}', writers[node - 1])
        own = replacements | (WITHOUT_LIMITS if any(name in text for name in keyless) else {})
        steps += [Step(*session, rewritten(sql, DETERMINED_IN_DDL if 'ALTER TABLE' in sql else {}))
                  for sql in single_statements(rewritten(text, own))]
    return Program(f'{program.name}-serial', tuple(steps), is_serial=True)
