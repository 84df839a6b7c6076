# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""
MariaDB's suite `main`, of Debian's mariadb-test, on a server that runs already. Each test goes to mariadb-test as with `mtr --extern`,
but without mtr, which ends at the first failure and needs longer to start than most tests need to run.
"""
import os
import re
import shutil
import signal
import subprocess
import time
from contextlib import suppress
from functools import cache
from pathlib import Path
from typing import NamedTuple

from rig.host import AS_SERVER_USER, give_to_server, packaged

# Where Debian 13 has them, and where Debian 12 does.
SUITES = Path(packaged('/usr/share/mariadb/mariadb-test', '/usr/share/mysql/mysql-test'))
# As recorded; to its end, with other output; until a statement failed. Tests get no server options of their own, and the server replicates.
PASSED, ENDED, STOPPED = 'passed', 'ended otherwise than recorded', 'stopped at an error'
SKIPPED, TOO_SLOW = 'skipped', 'out of time'
EXIT_SKIPPED = 62
# What the tests expect of a server, beside the time zone in its environment; it must also resolve 127.0.0.1 to localhost.
TIME_ZONE = 'GMT-3'
SERVER_OPTIONS = ['--skip-name-resolve=0', '--character-set-server=latin1', '--default-storage-engine=MyISAM',
                  '--use-stat-tables=preferably', '--histogram-type=json_hb', '--log-bin-trust-function-creators=1',
                  '--plugin-maturity=unknown', '--max-allowed-packet=16M', '--sort-buffer-size=256K',
                  '--max-heap-table-size=1M', '--key-buffer-size=1M', '--innodb-snapshot-isolation=OFF', '--innodb-log-file-size=32M',
                  '--wsrep-auto-increment-control=OFF', '--innodb-stats-auto-recalc=OFF']
CLIENTS = {'MYSQL': 'mariadb', 'MYSQL_CHECK': 'mariadb-check', 'MYSQL_DUMP': 'mariadb-dump', 'MYSQL_SLAP': 'mariadb-slap',
           'MYSQL_IMPORT': 'mariadb-import', 'MYSQL_SHOW': 'mariadb-show', 'MYSQL_BINLOG': 'mariadb-binlog', 'MYSQLADMIN': 'mariadb-admin',
           'MYSQL_UPGRADE': 'mariadb-upgrade', 'MYSQL_CLIENT_TEST': 'mariadb-client-test'}
TOOLS = {'EXE_MYSQL': 'mariadb', 'MYISAMCHK': 'myisamchk', 'MYISAMPACK': 'myisampack', 'MARIA_CHK': 'aria_chk', 'MY_PERROR': 'perror',
         'MYSQL_MY_PRINT_DEFAULTS': 'my_print_defaults', 'MYSQL_TZINFO_TO_SQL': 'mariadb-tzinfo-to-sql', 'REPLACE': 'replace'}
INCLUDE = re.compile(r'^[ \t]*(?:--[ \t]*)?source[ \t]+([\w./-]+)', re.MULTILINE | re.IGNORECASE)
# Files by which a test asks mtr for what the server is not, and statements that stop it or start another one.
NEEDS = re.compile(r'(have_debug|have_debug_sync|windows|is_embedded|big_test|master-slave|rpl_init|have_log_bin|have_32bit)\.inc')
RESTARTS = re.compile(r'^[^#\n]*(shutdown_server|\.expect\b|\$MYSQLD(_CMD|_BOOTSTRAP_CMD|_LAST_CMD)?\b)', re.MULTILINE)


class Result(NamedTuple):
    verdict: str
    seconds: float
    output: str


def tests() -> list[str]:
    return sorted(path.stem for path in SUITES.glob('main/*.test'))


def read(path: Path) -> str:
    return path.read_bytes().decode('latin-1') if path.is_file() else ''


@cache
def needs_another_server(path: Path, depth: int = 0) -> bool:
    text = read(path)
    included = (place / name for name in INCLUDE.findall(text) for place in (SUITES, path.parent))
    return bool(NEEDS.fullmatch(path.name) or RESTARTS.search(text)
                or depth < 4 and any(needs_another_server(one, depth + 1) for one in included))


def is_disabled(test: str) -> bool:
    return bool(re.search(rf'^{re.escape(test)}\s*:', read(SUITES / 'main/disabled.def'), re.MULTILINE))


class Runner:
    """Runs tests at `port` and `socket`. The server's directory must be `place`/mysqld.1, as tests name files there."""

    def __init__(self, place: Path, port: int, socket: str) -> None:
        self.place, self.port, self.socket = place, port, socket
        if not (place / 'std_data').exists():
            shutil.copytree(SUITES / 'std_data', place / 'std_data')
        give_to_server(place)
        defaults = f'--defaults-file={place}/my.cnf'
        self.command = ['mariadb-test', defaults, '--silent', f'--tmpdir={place}/tmp', f'--logdir={place}/log', '--database=test']
        self.environment = {
            'PATH': os.environ['PATH'], 'HOME': str(place), 'LC_ALL': 'C', 'TZ': TIME_ZONE, 'USE_RUNNING_SERVER': '1',
            'MYSQL_TEST_DIR': str(SUITES), 'MYSQLTEST_VARDIR': str(place), 'MYSQL_TMP_DIR': f'{place}/tmp', 'MASTER_MYPORT': str(port),
            'MASTER_MYSOCK': socket, 'MYSQL_TCP_PORT': str(port), 'MYSQL_UNIX_PORT': socket, 'MYSQL_SHAREDIR': str(SUITES.parent),
            'MYSQL_CHARSETSDIR': f'{SUITES.parent}/charsets', 'MYSQL_TEST': ' '.join(self.command), **TOOLS,
            **{name: f'{program} {defaults}' for name, program in CLIENTS.items()}}

    def prepare(self) -> None:
        (self.place / 'my.cnf').write_text(
            f'[client]\nhost=127.0.0.1\nport={self.port}\nsocket={self.socket}\nuser=root\nloose-protocol=tcp\nloose-skip-ssl\n'
            '[mysql]\ndefault-character-set=latin1\n', encoding='utf-8')
        for directory in (self.place / 'tmp', self.place / 'log'):
            if directory.exists():
                shutil.rmtree(directory)
            directory.mkdir()
            give_to_server(directory)

    def run(self, test: str, seconds: float) -> Result:
        path = SUITES / f'main/{test}.test'
        if is_disabled(test) or needs_another_server(path):
            return Result(SKIPPED, 0, '')
        self.prepare()
        start, printed, errors = time.monotonic(), self.place / 'printed', self.place / 'errors'
        with open(printed, 'wb') as out, open(errors, 'wb') as err:
            process = subprocess.Popen([*AS_SERVER_USER, *self.command, f'--suite-dir={SUITES}/main/', f'--test-file={path}'], cwd=SUITES,
                                       env=self.environment, stdin=subprocess.DEVNULL, stdout=out, stderr=err, start_new_session=True)
        try:
            verdict = {0: ENDED, EXIT_SKIPPED: SKIPPED}.get(process.wait(seconds), STOPPED)
        except subprocess.TimeoutExpired:
            verdict = TOO_SLOW
        finally:
            with suppress(ProcessLookupError):  # it has ended, and left no client behind
                os.killpg(process.pid, signal.SIGKILL)
            process.wait()
        output = read(printed)
        if verdict == ENDED and output == read(path.with_suffix('.result')):
            verdict = PASSED
        elif verdict == TOO_SLOW:
            output += f'\n{TOO_SLOW}\n'
        elif verdict == STOPPED:
            said = re.findall(r'At line \d+.*\n|failed(?: with wrong errno|:) .*\n', read(errors))
            # After a program that failed, errno is whatever mariadb-test's last system call left.
            output += re.sub(rf'\b{self.port}\b', 'PORT', re.sub(r'(, status: \d+), errno: \d+', r'\1', ''.join(said)))
        output = re.sub(r'PLACE/\S+\.sock', 'SOCKET', output.replace(str(self.place), 'PLACE'))
        return Result(verdict, time.monotonic() - start, output)
