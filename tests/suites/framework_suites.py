# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The test suites of SQLAlchemy and Django: where each one is from, into which pieces it is cut, and how a piece runs."""
import os
import re
import subprocess
import sys
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

import pymysql

from rig import ROOT, Failure, require
from suites.connector_suites import Results, junit_results

PACKAGES = ('python3-mysqldb', 'python3-asgiref', 'python3-sqlparse', 'python3-tz', 'python3-greenlet', 'python3-pytest')
ACCOUNT = ("create user suite@'%' identified by 'suite'", "grant all on `test%`.* to suite@'%'")
# Django makes the tables of all applications of a run at its start, and each test that commits then reads the whole catalog.
APPLICATIONS_OF_A_PIECE = 15
# These applications of Django commit most, and send the rarest SQL.
FIRST_PIECES = (('schema', 'migrations', 'indexes', 'constraints'),
                ('backends', 'transactions', 'transaction_hooks', 'select_for_update', 'get_or_create', 'bulk_create', 'delete_regress',
                 'fixtures', 'fixtures_regress', 'introspection', 'inspectdb', 'serializers', 'cache'))
# The tests of GIS need a backend of their own, and the other two are data of tests.
NOT_RUN = ('gis_tests', 'import_error_package', 'test_runner_apps')
PIECE_SECONDS = 3600

# Labels as the suite's own program takes them.
Piece = tuple[str, ...]
Command = tuple[list[str], dict[str, str]]


@dataclass(frozen=True)
class Suite:
    """`command` takes the ports, the file for the report, and the piece. `label` gives a label that selects a test, among few others."""

    package: str
    databases: tuple[str, ...]
    pieces: Callable[[Path], list[Piece]]
    command: Callable[[list[int], Path, Piece], Command]
    label: Callable[[str], str]

    def install(self, sources: Path) -> None:
        done = subprocess.run([f'{ROOT}/build/unpack-source', self.package, sources / self.package], check=False)
        require(done.returncode == 0, f'the source of {self.package} could not be installed')

    def run(self, sources: Path, ports: list[int], piece: Piece, report: Path) -> Results:
        """What the suite prints is kept beside the report."""
        with pymysql.connect(host='127.0.0.1', port=ports[0], user='root') as connection, connection.cursor() as cursor:
            for database in self.databases:
                cursor.execute(f'drop database if exists {database}')
                cursor.execute(f'create database {database} character set utf8mb4')
        arguments, variables = self.command(ports, report, piece)
        with open(report.with_suffix('.log'), 'w', encoding='utf-8') as log:
            try:
                subprocess.run(['env', *map('='.join, variables.items()), sys.executable, *arguments], cwd=sources / self.package,
                               stdin=subprocess.DEVNULL, stdout=log, stderr=log, timeout=PIECE_SECONDS, check=False)
            except subprocess.TimeoutExpired as expired:
                raise Failure(f'the tests have not ended within {PIECE_SECONDS} s, see {log.name}') from expired
        results = junit_results(str(report))
        require(results, f'no test gave a result, see {log.name}')
        return results


def sqlalchemy_pieces(_: Path) -> list[Piece]:
    """The other directories measure Python's memory and calls, or need no server."""
    return [(f'test/{name}',) for name in ('dialect', 'engine', 'sql', 'ext', 'orm')]


def sqlalchemy_command(ports: list[int], report: Path, piece: Piece) -> Command:
    return ['-m', 'pytest', '-p', 'no:cacheprovider', '-v', '--tb=short', '--maxfail=0', '--backend-only', f'--junitxml={report}',
            '--dburi', f'mysql+mysqldb://suite:suite@127.0.0.1:{ports[0]}/test?charset=utf8mb4', *piece], {}


def sqlalchemy_label(test: str) -> str:
    """The class, without the name of the server that the suite has appended to it."""
    found = re.match(r'(.*?\.test_\w+)\.(\w+?)(_(mariadb|mysql)\+|\.)', test)
    if not found:
        raise Failure(f'{test} is no test of a class')
    return f'{found[1].replace(".", "/")}.py::{found[2]}'


def django_pieces(source: Path) -> list[Piece]:
    names = sorted({path.parent.name for path in source.glob('tests/*/__init__.py')}.difference(NOT_RUN, *FIRST_PIECES))
    size = APPLICATIONS_OF_A_PIECE
    return [*FIRST_PIECES, *(tuple(names[first:first + size]) for first in range(0, len(names), size))]


def django_command(ports: list[int], report: Path, piece: Piece) -> Command:
    return (['tests/runtests.py', '--settings=suites.django_settings', '--noinput', '--parallel=1', '-v2', *piece],
            {'PYTHONPATH': f'.:{os.environ["PYTHONPATH"]}', 'SUITE_PORTS': ' '.join(map(str, ports)), 'SUITE_REPORT': str(report)})


def django_label(test: str) -> str:
    return test


SUITES = {
    'sqlalchemy': Suite('sqlalchemy', ('test', 'test_schema'), sqlalchemy_pieces, sqlalchemy_command, sqlalchemy_label),
    'django': Suite('python-django', (), django_pieces, django_command, django_label),
}
