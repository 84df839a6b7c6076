# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""MariaDB's suite `main` through an endpoint: each test must print what it prints at the same server directly."""
import argparse
import fnmatch
import json
import os
import re
import subprocess
import tempfile
import time
import urllib.request
from collections import Counter
from contextlib import ExitStack
from functools import partial
from pathlib import Path

import pymysql

from rig import ROOT, Cluster, Failure, require
from rig.endpoints import HOST, Endpoint, options_of_servers
from rig.host import fast_scratch
from suites import extern_suite
from suites.clean_server import CleanServer
from suites.extern_suite import ENDED, PASSED, SKIPPED, STOPPED, Result, Runner

KNOWN = Path(ROOT, 'tests/suites/endpoint-main.list')
# Each may differ where those before it do.
MODES = ('through', 'moving', 'alternating')
SAME, LISTED, DIFFERS, UNSTEADY = 'the same', 'different as listed', 'different', 'not even the same directly'
# A login for each statement makes a test of short statements so much slower.
SLOWER = 40
# A test that races its own statements may pass once by luck, so one direct run does not show all that the server itself prints.
DIRECT_REPEATS = 20
# The endpoint reads the stored programs some time after DDL, which SHOW TABLE_STATISTICS then counts.
READS_OF_PROGRAMS = re.compile(r'^mysql\tproc\t\d+\t0\t0\n', re.MULTILINE)
# Adjacent lines that a unified diff removes or adds, with the unchanged lines that it shows before them.
CHANGE = re.compile(r'(?:^ .*\n)*(?:^[-+].*\n)+', re.MULTILINE)


def pins_of(test: str, mode: str) -> list[str]:
    pins = []
    for paragraph in KNOWN.read_text(encoding='utf-8').split('\n\n')[1:]:
        names = ' '.join(re.findall(r'(?m)^    (\w.*)', paragraph)).split()
        if test in names and MODES.index(paragraph.split(':')[0]) <= MODES.index(mode):
            pins += re.findall(r'(?m)^    ~ (.*)', paragraph)
    return pins


def is_pinned(diff: str, pins: list[str]) -> bool:
    """Only a change's last line counts, since a test that stops early loses all its further lines, whatever they say."""
    changes = CHANGE.findall(diff.partition('@@\n')[2])
    return bool(changes) and all(any(re.search(rf'(?:{pin}).*\n\Z', change, re.MULTILINE) for pin in pins) for change in changes)


def chosen(options: argparse.Namespace) -> list[str]:
    globs = options.tests or ['*']
    found = [test for test in extern_suite.tests() if any(fnmatch.fnmatchcase(test, glob) for glob in globs)]
    require(found, f'no test of the suite is called {" or ".join(globs)}')
    return found


class Bed:
    """Servers with their endpoints, which each test finds as the first one did."""

    def __init__(self, place: str, mode: str) -> None:
        self.rig, self.moving = Path(place, 'rig'), mode != 'through'
        servers = options_of_servers(place)
        servers['EXTRA'] += ' ' + ' '.join([*extern_suite.SERVER_OPTIONS, f'--secure-file-priv={self.rig}'])
        servers['OPTS'] = 'carillon.local_tables=all'  # the tests ask for MyISAM, and print their tables' engines
        if mode == 'alternating':
            servers['EXTRA'] += ' --wsrep-mode=REPLICATE_MYISAM,REPLICATE_ARIA --default-storage-engine=InnoDB'
        self.cluster = Cluster('carillon', 'main', NODES='2' if mode == 'alternating' else '1', RIG=str(self.rig), POOL='64M',
                               TZ=extern_suite.TIME_ZONE, **servers)
        self.base = self.cluster.base
        self.running = ExitStack()
        self.servers: list[CleanServer] = []

    def start(self) -> None:
        self.running.close()
        self.cluster.wipe()
        self.running.callback(self.cluster.end)  # a server that a test has wrecked may never end in order
        self.cluster.up()
        os.symlink('n1', self.rig / 'mysqld.1')
        endpoints = [self.running.enter_context(Endpoint(self.cluster, node, self.moving, metrics=f'{HOST}:{self.base + 90 + node}',
                                                         listen_socket=f'{self.rig}/n{node}/e.sock')) for node in self.cluster.nodes]
        self.direct = Runner(self.rig, self.base + 1, self.cluster.socket(1))
        self.through = Runner(self.rig, endpoints[0].port, endpoints[0].options['listen_socket'])
        self.servers = [CleanServer(partial(self.cluster.connect, node, read_timeout=20)) for node in self.cluster.nodes]
        self.restore()

    def restore(self) -> None:
        for server in self.servers:
            server.restore()

    def figures(self) -> Counter[str]:
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f'http://{HOST}:{self.base + 91}/metrics') as page:
            found = re.findall(r'^carillon_endpoint_(statements|moved)_total (\d+)', page.read().decode(), re.MULTILINE)
        return Counter({name: int(count) for name, count in found})

    def run(self, test: str, seconds: float, directly: bool) -> tuple[Result, Counter[str]]:
        """With what the endpoint counted."""
        if not self.servers:
            self.start()
        before = self.figures()
        result = (self.direct if directly else self.through).run(test, seconds)
        figures = self.figures() - before
        try:
            if result.verdict != SKIPPED or result.seconds:
                self.restore()
        except (Failure, pymysql.MySQLError, OSError) as failure:
            print(f'  new servers after {test}: {failure}', flush=True)
            self.servers = []
        return result, figures


class Results:
    """A directory with TEST.out and TEST.json for each test."""

    def __init__(self, directory: Path) -> None:
        self.directory = directory
        directory.mkdir(parents=True, exist_ok=True)

    def path(self, test: str, suffix: str) -> Path:
        return self.directory / f'{test}.{suffix}'

    def facts(self, test: str) -> dict:
        return json.loads(extern_suite.read(self.path(test, 'json')) or '{}')

    def keep(self, test: str, result: Result, **more: object) -> None:
        self.path(test, 'out').write_bytes(result.output.encode('latin-1'))
        self.path(test, 'json').write_text(json.dumps({'verdict': result.verdict, 'seconds': result.seconds, **more}), encoding='utf-8')


def is_printed_directly(bed: Bed, test: str, seconds: int, output: str) -> bool:
    """Tells whether one of some more runs without the endpoint prints exactly `output`."""
    deadline = time.monotonic() + 3 * seconds
    for _ in range(DIRECT_REPEATS):
        if bed.run(test, 3 * seconds, True)[0].output == output:
            return True
        if time.monotonic() > deadline:
            break
    return False


def compare(bed: Bed, test: str, seconds: int, pins: list[str], direct: Results, through: Results) -> None:
    first, expected = direct.facts(test), extern_suite.read(direct.path(test, 'out'))
    result, figures = bed.run(test, seconds + first['seconds'] * (SLOWER if bed.moving else 3), False)
    outcome = SAME if (result.verdict, result.output) == (first['verdict'], expected) or result.verdict == PASSED else DIFFERS
    if result.verdict == ENDED and result.output != expected == READS_OF_PROGRAMS.sub('', result.output):
        outcome = SAME
    if outcome == DIFFERS and first['verdict'] != PASSED:  # it may print times, or numbers of connections
        second, _ = bed.run(test, 3 * seconds, True)
        outcome = SAME if second.output == result.output else DIFFERS if second.output == expected else UNSTEADY
    diff = subprocess.run(['diff', '-au', direct.path(test, 'out'), '-'], input=result.output.encode('latin-1'), stdout=subprocess.PIPE,
                          check=False).stdout
    if outcome == DIFFERS and is_pinned(diff.decode('latin-1'), pins):
        outcome = LISTED
    if outcome == DIFFERS and is_printed_directly(bed, test, seconds, result.output):
        outcome = SAME
    through.keep(test, result, outcome=outcome, **figures)
    through.path(test, 'diff').unlink(missing_ok=True)
    if outcome != SAME:
        through.path(test, 'diff').write_bytes(diff)


def summary(counts: Counter[str]) -> str:
    return ', '.join(f'{count} {what}' for what, count in counts.most_common())


def main_suite(place: str, options: argparse.Namespace) -> None:
    kept = Path(place, 'main')
    direct, through = Results(kept / ('direct-of-two' if options.mode == 'alternating' else 'direct')), Results(kept / options.mode)
    tests, compared, unexplained = chosen(options), [], 0
    with tempfile.TemporaryDirectory(prefix='main-', dir=fast_scratch()) as temporary:
        bed = Bed(temporary, options.mode)
        with bed.running:
            for test in tests:
                if not direct.facts(test):
                    direct.keep(test, bed.run(test, options.seconds, True)[0])
                if direct.facts(test)['verdict'] not in (PASSED, ENDED, STOPPED):
                    continue
                if not options.again or through.facts(test).get('outcome', DIFFERS) == DIFFERS:
                    compare(bed, test, options.seconds, pins_of(test, options.mode), direct, through)
                compared.append(through.facts(test))
                if compared[-1]['outcome'] == DIFFERS:
                    unexplained += 1
                    print(f'  DIFFERS {test}: {compared[-1]["verdict"]}, see {through.path(test, "diff")}', flush=True)
    print(f'directly: {summary(Counter(direct.facts(test)["verdict"] for test in tests))}')
    statements, moves = (sum(facts.get(name, 0) for facts in compared) for name in ('statements', 'moved'))
    print(f'{options.mode}: {summary(Counter(facts["outcome"] for facts in compared))}; {statements} statements, {moves} moves')
    require(not unexplained, f'{unexplained} tests give something else through the endpoint, and {KNOWN.name} has no pin for that')
    require(statements and (moves or not bed.moving), 'the endpoint had nothing to do')
