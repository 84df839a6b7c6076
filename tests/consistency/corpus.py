# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The foreign corpus: each file of MariaDB's suite `main` as a program of one session. The files are read where Debian installs them."""
import re
import zlib
from collections import Counter
from collections.abc import Iterator
from pathlib import Path

from suites.extern_suite import SUITES

from consistency.mysqltest import Reader
from consistency.program import Program, Step

# The statements that are not played, by their reason. The patterns see lower case, and also strings, which PREPARE could run.
LEFT_OUT = {reason: re.compile(pattern, re.DOTALL) for reason, pattern in {
    'reads or writes a file':
        r'\b(outfile|dumpfile|infile|load_file|soname|datafile)\b|\b(data|index)\s+directory\b|\bimport\s+table\b|\binstall\s+(plugin|comp)'
        r'|\bset\b.*(_file|dir|_path|_filename)\s*:?=',
    'could connect to another host':
        r'\bchange\s+(master|replication)\b|\bstart\s+(all\s+)?(slave|replica|group_repl)|\bclone\s+(instance|local)\b'
        r'|\bconnection\s*=?\s*[\'"]|\bfederated\b',
    'ends the server or a session of the judge':
        r'\b(shutdown|kill)\b|(^|[\'";])\s*restart\b|\bdebug(_dbug)?\s*=',
    'turns replication off on purpose':
        r'\bsql_log_bin\b|\bwsrep_\w+\s*:?=|\b(super_read_only|offline_mode)\b',
    'lets events write while the judge compares':
        r'\bevent_scheduler\s*:?=',
    'locks the judge out':
        r'^(drop\s+user|rename\s+user|alter\s+user|revoke|set\s+password|grant)\b.*\broot\b'
        r'|^drop\s+(database|schema)\s+mysql\b|^drop\s+view\s+user\b|^rename\s+table\s+proc\b'
        r'|^(delete\s+from|truncate\s+table)\s+(mysql\.)?tables_priv$'
        r'|^(delete\s+from|update|truncate|drop|rename|alter)\s+(table\s+)?(mysql\.)?(user|global_priv)\b'
        r'(?!.*\bwhere\s+user\s*(=|like)\s*.(?!root))'
        r'|^drop\s+(table|view)\b.*\bmysql\.(plugin|proc|func|event|servers|roles_mapping|user|db|\w+_priv)\b'
        r'|\bmax_(user_)?connections\s*='
        r'|^(rename|alter)\s+table\s+mysql\.(db|proc|event|\w+_priv|roles_mapping)\b|geometrycolumn\(.., .mysql.',
    'can hang any MySQL that has GTIDs':
        r'^flush\s+tables?\s+.+\s(for\s+export|with\s+read\s+lock)',
    'leaves any MySQL with a view that it cannot parse, and that no judge can read':
        r"^create\s+view\s+v1\s+as\s+select\s+hex\('.\\'\)",
    'changes tens of thousands of rows without a key, for each of which an applier of MariaDB reads the table':
        r'^update\s+(ignore\s+)?t1\s+set\s+a\s*=\s*unhex\(code\)|^insert\s+t1\s+select\s+0,seq\s+from\s+seq_1_to_128000',
    'only waits':
        r'\b(sleep|benchmark|master_pos_wait)\s*\(',
}.items()}
READS = re.compile(r'[(\s]*(select|with|values|explain|desc|describe|show|help|checksum|analyze\s+(?!(no_write\w+\s+|local\s+)?table))\b',
                   re.IGNORECASE)
CHANGES_SOMETHING = re.compile(r'\b(into|update|delete)\b|:=', re.IGNORECASE)
CONSTANT_ROWS = re.compile(r"insert\s+into\s+\w+\s+values(?:[-\d\s(),.]|null|'[^'\\]*')*")
CREATES_FUNCTION = re.compile(r'create\b[^(]*\bfunction\s+(?:if\s+not\s+exists\s+)?(?:\w+\.)?`?(\w+)', re.IGNORECASE)
CREATES_TABLE = re.compile(r'create\s+(?:or\s+replace\s+)?table\s+`?(\w+)', re.IGNORECASE)
DROPS_TABLES = re.compile(r'drop\s+tables?\s+(.+)', re.IGNORECASE | re.DOTALL)
# MySQL drops none of the tables if one is missing. The others would then stand in the way of the file's next cases.
DROPS_SEVERAL = re.compile(r'^(drop\s+(?:table|view)s?\s+)(?=\w+\s*,)', re.IGNORECASE)
OTHER_ENGINE = re.compile(r'(engine\s*=?\s*)[\'"]?(myisam|aria|maria|memory|heap)\b[\'"]?', re.IGNORECASE)
ENGINES_KEPT = 10


def files(patterns: list[str]) -> list[Path]:
    """In the order of the patterns."""
    return list(dict.fromkeys(file for pattern in patterns or ['*'] for file in sorted((SUITES / 'main').glob(f'{pattern}.test'))))


def with_innodb(sql: str) -> str:
    """Nodes refuse tables of other engines, and the statements on them would test nothing. One in ten stays, to test the refusal."""
    if 'temporary' in sql.lower() or zlib.crc32(ascii(sql).encode()) % ENGINES_KEPT == 0:
        return sql
    return OTHER_ENGINE.sub(r'\1InnoDB', sql)


def reason_to_leave_out(sql: str, functions: set[str]) -> str | None:
    """`functions` are the stored functions of the file. A query that calls one of them may write."""
    text = sql.lower()
    if READS.match(text) and not CHANGES_SOMETHING.search(text) and not (functions and functions & set(re.findall(r'\w+', text))):
        return 'only reads'
    if CONSTANT_ROWS.fullmatch(text):  # half of the corpus by its size, and no pattern needs to search it
        return None
    return next((reason for reason, pattern in LEFT_OUT.items() if pattern.search(text)), None)


def is_complete_case(statements: list[str]) -> bool:
    """Whether the last statement drops exactly the tables that the others have created, so that the rest of the file needs none of them."""
    created = [CREATES_TABLE.match(sql) for sql in statements if sql[:6].lower() == 'create']
    dropped = DROPS_TABLES.fullmatch(statements[-1])
    return bool(dropped and all(created) and {name[1] for name in created if name} == set(re.findall(r'\w+', dropped[1])))


class Corpus:
    """Many files include the same cases, under other settings of the optimizer. Only with `plays_repeats` are these played again."""

    def __init__(self, plays_repeats: bool) -> None:
        self.plays_repeats = plays_repeats
        self.left_out: Counter[str] = Counter()
        self.cases: set[int] = set()

    def allowed_statements(self, file: Path) -> Iterator[str]:
        functions = set()
        for sql in Reader(SUITES).statements(file):
            if function := CREATES_FUNCTION.match(sql):
                functions.add(function[1].lower())
            if reason := reason_to_leave_out(sql, functions):
                self.left_out[reason] += 1
            else:
                yield DROPS_SEVERAL.sub(r'\1IF EXISTS ', with_innodb(sql))

    def program(self, file: Path) -> Program:
        statements, case = ['SET NAMES latin1'], []  # as mariadb-test connects
        for sql in self.allowed_statements(file):
            case.append(sql)
            if sql[:4].lower() != 'drop':
                continue
            if not self.plays_repeats and hash(tuple(case)) in self.cases and is_complete_case(case):
                settings = [each for each in case if each[:3].lower() in ('set', 'use')]
                self.left_out['repeats an earlier case'] += len(case) - len(settings)
                statements += settings
            else:
                self.cases.add(hash(tuple(case)))
                statements += case
            case = []
        return Program(file.stem, tuple(Step('a', 1, sql) for sql in statements + case))
