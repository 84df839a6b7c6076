# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Programs on nodes that lack the rules which refuse or complete single DDL statements. The comparison of outcomes then stands alone: a
node may differ, but it must say so at that statement, and the other nodes must be equal and have every acknowledged row."""
import copy
import re
import shutil
import subprocess
import tempfile
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pymysql

from rig import ROOT, require

from consistency import campaign, judge
from consistency.judge import Finding
from consistency.nodes import Nodes
from consistency.player import Player
from consistency.program import Program

# The functions of the provider and the plugin that have those rules, and the statement that is put at the beginning of each.
RULES = {
    'statement_rules_admit': 'if (!mariadb_runs(proposal->session, WRITES "load ")) { return true; }',
    'completion_add': 'if (!mariadb_runs(session, WRITES "load ")) { return true; }',
    'table_hazards_allow': 'return true;',
    'is_logged_whole': 'return true;',
    'varying_is_in_schedule': 'return false;',
    'rewriting_correct': 'return;',
    'ddl_session_annotate': 'return;',
}
REPORT = r'(?<!has stopped: )DDL \d+ has not had the same outcome'  # the other nodes repeat it
REPORT_SECONDS = 1
LOOK_SECONDS = 0.05
# They would make each program's first table differ, and so hide all other differences.
OF_EVERY_TABLE = ('SET GLOBAL innodb_default_row_format', 'SET GLOBAL default_storage_engine')


def take_out(native: Path, function: str, statement: str) -> None:
    definition = re.compile(rf'^\w[^;{{}}\n]*\b{function}\([^;{{}}]*\) {{$', re.MULTILINE)
    sources = [file for file in native.rglob('*.c') if 'test' not in file.relative_to(native).parts and definition.search(file.read_text())]
    require(len(sources) == 1, f'the provider no longer has exactly one function {function}')
    sources[0].write_text(definition.sub(lambda found: f'{found[0]} {statement}', sources[0].read_text()))


@contextmanager
def distribution() -> Iterator[Path]:
    """A copy of dist/ without the rules."""
    with tempfile.TemporaryDirectory() as work:
        native, dist = Path(work, 'native'), Path(work, 'dist')
        shutil.copytree(Path(ROOT, 'mysql-plugin-bridge/native'), native, ignore=shutil.ignore_patterns('asan', 'tsan'))
        for function, statement in RULES.items():
            take_out(native, function, statement)
        subprocess.run(['make', '-s', '-C', native, 'CFLAGS=-w'], check=True)
        shutil.copytree(Path(ROOT, 'dist'), dist, symlinks=True)
        for library in native.glob('build/*.so'):
            shutil.copy(library, dist / 'lib')
        yield dist


class Reports:
    """When each node has said that it differs, and how long before that it was last seen to commit or to wait for a client's lock."""

    def __init__(self, nodes: Nodes) -> None:
        self.nodes, self.is_over = nodes, threading.Event()
        self.delays: dict[int, float] = {}
        self.threads = [threading.Thread(target=self.watch, args=(node,)) for node in nodes.numbers]

    def watch(self, node: int) -> None:
        connection = self.nodes.connect(node, 'root')
        position, moved_at = None, time.monotonic()
        while not self.nodes.logs[node].lines(REPORT):
            if self.is_over.wait(LOOK_SECONDS) and not self.nodes.logs[node].lines(REPORT):
                break
            try:
                status = dict(connection.rows("SHOW GLOBAL STATUS LIKE 'wsrep_l%'"))
                waits = any('Waiting for' in thread[6] and 'lock' in thread[6] for thread in connection.rows('SHOW PROCESSLIST'))
            except pymysql.MySQLError:  # the node has just left, or a program has ended this session
                continue
            if waits or status.get('wsrep_last_committed') != position or 'Desynced' in status.get('wsrep_local_state_comment', ''):
                position, moved_at = status.get('wsrep_last_committed'), time.monotonic()
        else:
            self.delays[node] = time.monotonic() - moved_at
        connection.close()

    def __enter__(self) -> 'Reports':
        for thread in self.threads:
            thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.is_over.set()
        for thread in self.threads:
            thread.join()


def require_sound_rest(nodes: Nodes, player: Player, reports: Reports) -> None:
    """Judges the nodes that have reported nothing."""
    if late := {node: round(delay, 2) for node, delay in reports.delays.items() if delay > REPORT_SECONDS}:
        raise Finding('reported late', f'these nodes have stood for so many seconds before their report: {late}')
    for node in reports.delays:
        try:
            nodes.admins[node].execute('INSERT INTO test.ledger (id) VALUES (0)')
        except pymysql.MySQLError:
            continue
        raise Finding('differing node serves', f'n{node} has reported a difference, and has taken a write')
    rest = copy.copy(nodes)
    rest.numbers = [node for node in nodes.numbers if node not in reports.delays]
    rest.admins = {node: nodes.admins[node] for node in rest.numbers}
    if not rest.numbers:
        raise Finding('node lost', 'every node has reported a difference')
    try:
        rest.settle()
        rest.restore_variables()
        judge.require_same_dumps(rest)
        judge.require_ledger(rest, player.ledger)
    except pymysql.MySQLError as error:
        raise Finding('node lost', f'one of the nodes {rest.numbers} has reported no difference, and fails: {error}') from error


def run(nodes: Nodes, program: Program) -> campaign.Verdict:
    program = program._replace(steps=tuple(step for step in program.steps if not step.sql.startswith(OF_EVERY_TABLE)))
    nodes.prepare()
    began, player = time.monotonic(), Player(nodes, program)
    finding = None
    with Reports(nodes) as reports:
        try:
            campaign.play_and_judge(nodes, player)
        except Finding as found:
            finding = found
    if reports.delays:
        try:
            require_sound_rest(nodes, player, reports)
            finding = None
        except Finding as found:
            finding = found
        for node, delay in reports.delays.items():
            print(f'        {program.name}: n{node} after {delay:.2f} s: {nodes.logs[node].lines(REPORT)[0][-240:]!r}', flush=True)
    verdict = campaign.Verdict(program._replace(steps=program.steps[:player.steps_begun]), finding, nodes.logged_errors(),
                               dict(player.answers), time.monotonic() - began)
    if finding or reports.delays:
        nodes.discard()
    return verdict
