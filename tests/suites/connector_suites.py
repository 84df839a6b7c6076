# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The test suites of five connectors: where each one's checkout is from, what it needs, how it runs, and what its tests gave."""
import glob
import os
import re
import signal
import subprocess
import xml.etree.ElementTree as ElementTree
from collections.abc import Callable
from dataclasses import dataclass

from rig import require
from rig.relay import LonelyNetwork

PASS, FAIL, SKIP = 'pass', 'fail', 'skip'
# In the network of the suites, the server is where most of them look for it.
PORT = 3306
JAVA_TESTS = ['target/test-classes', 'target/dependency']
GO_RESULT = re.compile(r'^\s*--- (PASS|FAIL|SKIP): (\S+) \(')
TEST_FILE_SECONDS = 60


@dataclass(frozen=True)
class Result:
    """Of one test; `message` is the first line of what it said when it failed."""

    verdict: str
    message: str = ''


Results = dict[str, Result]


class SuiteRun:
    """Programs of one suite, in its checkout, and what they print."""

    def __init__(self, network: LonelyNetwork, checkout: str, log: str, seconds: int) -> None:
        self.network, self.checkout, self.log, self.seconds = network, checkout, log, seconds
        self.report = f'{os.path.splitext(log)[0]}-report'

    def execute(self, *command: str, environment: dict[str, str] | None = None, seconds: int = 0) -> int:
        """Appends to the log; the exit status. A program that takes too long is ended with all that it started."""
        with open(self.log, 'a', encoding='utf-8') as log:
            process = subprocess.Popen(self.network.command(*command), cwd=self.checkout, env={**os.environ, **(environment or {})},
                                       stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True)
            try:
                return process.wait(seconds or self.seconds)
            except subprocess.TimeoutExpired:
                log.write(f'\nended after {seconds or self.seconds} s\n')
                return -1
            finally:
                if process.returncode is None:
                    os.killpg(process.pid, signal.SIGKILL)
                    process.wait()

    def files(self, pattern: str) -> list[str]:
        return sorted(glob.glob(pattern, root_dir=self.checkout, recursive=True))

    def said(self) -> list[str]:
        with open(self.log, encoding='utf-8', errors='replace') as log:
            return log.read().splitlines()

    def require_results(self, results: Results) -> Results:
        require(results, f'no test gave a result, see {self.log}:\n' + '\n'.join(self.said()[-10:]))
        return results


def junit_results(file: str) -> Results:
    """Test by test from a report in JUnit's form; of several with one name the worst."""
    found: Results = {}
    if not os.path.exists(file):
        return found
    for case in ElementTree.parse(file).iter('testcase'):
        name = f'{case.get("classname", "")}.{case.get("name", "")}'
        result = Result(PASS)
        for child in case:
            if child.tag in ('failure', 'error'):
                message = (child.get('message') or child.text or '').strip().splitlines()
                result = Result(FAIL, message[0][:300] if message else '')
            elif child.tag == 'skipped' and result.verdict == PASS:
                result = Result(SKIP)
        if name not in found or result.verdict == FAIL:
            found[name] = result
    return found


def go_results(lines: list[str]) -> Results:
    """From what a test program prints with -test.v."""
    found: Results = {}
    before = ''
    for line in lines:
        match = GO_RESULT.match(line)
        if match:
            found[match[2]] = Result(match[1].lower(), before.strip()[:300] if match[1] == 'FAIL' else '')
        before = line
    return found


def java(run: SuiteRun, *arguments: str, environment: dict[str, str] | None = None) -> Results:
    """By JUnit's own launcher, which is one of the jars."""
    console = run.files('target/dependency/junit-platform-console-standalone-*.jar')
    require(console, f'{run.checkout}/target/dependency has no junit-platform-console-standalone; Maven Central has it')
    others = [jar for jar in run.files('target/dependency/*.jar') if not re.search(r'/junit-(jupiter|platform)-', jar)]
    path = ':'.join(['target/classes', 'target/test-classes', *others])
    properties = [argument for argument in arguments if argument.startswith('-D')]
    chosen = [argument for argument in arguments if not argument.startswith('-D')]
    run.execute('java', '-Xmx1g', *properties, '-jar', console[0], 'execute', '--disable-banner', '--details=none', '--class-path', path,
                '--reports-dir', run.report, *chosen, environment=environment)
    return run.require_results(junit_results(f'{run.report}/TEST-junit-jupiter.xml'))


def mariadb_connector_j(run: SuiteRun) -> Results:
    # These are about a driver that changes between servers; they wait for minutes until each is given up.
    slow = '.*(MultiHost|Failover).*'
    return java(run, '--scan-class-path', 'target/test-classes', '--include-classname', r'org\.mariadb\.jdbc\.integration\..*',
                '--exclude-classname', slow,
                environment={'TEST_DB_HOST': '127.0.0.1', 'TEST_DB_PORT': str(PORT), 'TEST_DB_DATABASE': 'testj', 'TEST_DB_USER': 'root'})


def mysql_connector_j(run: SuiteRun) -> Results:
    # Without those that change between hosts, speak X protocol, or start a server.
    simple = ('Blob', 'CallableStatement', 'Charset', 'Date', 'DateTime', 'EscapeProcessing', 'Exceptions', 'Metadata',
              'Numbers', 'ResultSet', 'SplitDBdotName', 'Statements', 'Transaction', 'Traversal', 'Updatability', 'XA')
    regression = ('Blob', 'CallableStatement', 'Charset', 'DateTime', 'EscapeProcessor', 'MetaData', 'Numbers', 'ResultSet', 'Statement',
                  'String', 'Subqueries', 'Syntax')
    classes = [*(f'simple.{name}Test' for name in simple), *(f'regression.{name}RegressionTest' for name in regression)]
    url = f'-Dcom.mysql.cj.testsuite.url=jdbc:mysql://127.0.0.1:{PORT}/test?user=root'
    return java(run, url, *(f'--select-class=testsuite.{name}' for name in classes))


def go_sql_driver(run: SuiteRun) -> Results:
    run.execute('./mysql.test', '-test.v', environment={'MYSQL_TEST_ADDR': f'127.0.0.1:{PORT}', 'MYSQL_TEST_CONCURRENT': '1'})
    return run.require_results(go_results(run.said()))


def pymysql(run: SuiteRun) -> Results:
    report = f'{run.report}.xml'
    run.execute('/usr/bin/python3', '-m', 'pytest', '-q', '-p', 'no:cacheprovider', f'--junitxml={report}', 'pymysql/tests')
    return run.require_results(junit_results(report))


def mysql2(run: SuiteRun) -> Results:
    """Each file is a program and one test."""
    environment = {'MYSQL_HOST': '127.0.0.1', 'MYSQL_PORT': str(PORT), 'MYSQL_DATABASE': 'test'}
    found: Results = {}
    for file in run.files('test/integration/**/*.test.m*') + run.files('test/global/**/*.test.m*'):
        begin = len(run.said())
        status = run.execute('node', '--import=tsx', file, environment=environment, seconds=TEST_FILE_SECONDS)
        said = [line for line in run.said()[begin:] if re.search(r'[Ee]rror|✘', line)]
        found[file] = Result(PASS) if status == 0 else Result(FAIL, (said or [f'status {status}'])[0].strip()[:300])
    return run.require_results(found)


@dataclass(frozen=True)
class Suite:
    """`needs` is what the checkout must have beyond the repository at that tag; `packages` are Debian's, where there is no
    `program` yet."""

    run: Callable[[SuiteRun], Results]
    repository: str
    tag: str
    needs: list[str]
    what: str
    databases: list[str]
    program: str
    packages: tuple[str, ...]
    statements: tuple[str, ...] = ()
    statements_of_mariadb: tuple[str, ...] = ()


SUITES = {
    'mariadb-connector-j': Suite(mariadb_connector_j, 'https://github.com/mariadb-corporation/mariadb-connector-j', '3.5.9',
                                 ['target/classes', *JAVA_TESTS], 'the classes, those of its tests, and all jars that they need',
                                 ['testj'], 'java', ('default-jre-headless',)),
    'mysql-connector-j': Suite(mysql_connector_j, 'https://github.com/mysql/mysql-connector-j', '9.1.0', JAVA_TESTS,
                               'the classes of its tests, and all jars that they need, the driver among them', ['test'],
                               'java', ('default-jre-headless',)),
    'go-sql-driver': Suite(go_sql_driver, 'https://github.com/go-sql-driver/mysql', 'v1.9.3', ['mysql.test'],
                           'its tests as a program', ['gotest'], 'sh', ()),
    'pymysql': Suite(pymysql, 'https://github.com/PyMySQL/PyMySQL', 'v1.2.0', ['pymysql/tests'], 'no more', ['test1', 'test2'],
                     '', ('python3-nacl', 'python3-pytest'), (
                         'drop user if exists test2, test2@localhost',
                         "create user test2 identified by 'some password', test2@localhost identified by 'some password'",
                         'grant all on test2.* to test2, test2@localhost'), (
                         "install plugin if not exists ed25519 soname 'auth_ed25519'",
                         "create function if not exists ed25519_password returns string soname 'auth_ed25519.so'")),
    'mysql2': Suite(mysql2, 'https://github.com/sidorares/node-mysql2', 'v3.23.4', ['node_modules/tsx'], 'its npm packages', ['test'],
                    'node', ('nodejs',)),
}
