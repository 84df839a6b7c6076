# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Plays programs one after the other, judges each, and writes the findings to files."""
import time
from collections import Counter
from pathlib import Path
from typing import NamedTuple

import pymysql

from consistency import judge, passes
from consistency.judge import Finding
from consistency.nodes import Nodes
from consistency.player import OK, Player
from consistency.program import ENCODING, SERIAL, Program


class Verdict(NamedTuple):
    # If there is a finding, the program ends with the step at which it was noticed.
    program: Program
    finding: Finding | None
    evidence: list[str]
    answers: dict[int, tuple[int, str]]
    seconds: float
    # What the logs say of long DDL.
    ddl_lines: tuple[str, ...] = ()

    def __str__(self) -> str:
        return '\n'.join((f'{self.program.name}: {self.finding or "no finding"}', *self.evidence))

    def write(self, directory: Path, suffix: str = '') -> Path:
        """The file can be replayed. Its comments have the finding, and the errors that the steps got."""
        lines = [f'# {line}' for line in str(self).split('\n')] + [SERIAL] * self.program.is_serial
        for index, step in enumerate(self.program.steps):
            lines.append(str(step))
            number, message = self.answers.get(index, (OK, ''))
            if number != OK:
                lines.append(f'#     error {number}: {" ".join(message.split())[:200]}')
        directory.mkdir(parents=True, exist_ok=True)
        file = directory / f'{self.program.name}{suffix}.txt'
        file.write_bytes(''.join(f'{line}\n' for line in lines).encode(**ENCODING))
        return file


def play_and_judge(nodes: Nodes, player: Player) -> None:
    try:
        with nodes.varying_space(player.program.name):
            player.play()
        if any('global' in step.sql.lower() for step in player.program.steps):
            nodes.restore_variables()
        judge.require_sound(nodes, player.program, player.ledger)
    except pymysql.MySQLError as error:  # the player keeps the errors of steps, so this is one of the judge's own statements
        judge.require_members(nodes)
        raise Finding('not judged', f'a statement of the judge has failed: {error}') from error


def run(nodes: Nodes, program: Program) -> Verdict:
    nodes.prepare()
    began, player = time.monotonic(), Player(nodes, program)
    try:
        play_and_judge(nodes, player)
    except Finding as finding:
        evidence = nodes.logged_errors() + nodes.logged_warnings() + (nodes.busy_threads() if finding.kind == 'hang' else [])
        verdict = Verdict(program._replace(steps=program.steps[:player.steps_begun]), finding, evidence, dict(player.answers),
                          time.monotonic() - began)
        # Wrong rows vanish with their databases. An object that only one node has would stay, and fail every later program.
        if finding.kind not in ('trigger skipped', 'row lost', 'rejected row kept') or not nodes.clean():
            nodes.discard()
        return verdict
    return Verdict(program, None, [], player.answers, time.monotonic() - began,
                   tuple(line for log in nodes.logs.values() for line in log.lines(passes.PATTERN)))


class Tally:
    """Counts the answers, so that a run is noticed in which hardly a statement succeeds."""

    def __init__(self) -> None:
        self.answers: Counter[int] = Counter()
        self.examples: dict[int, str] = {}
        self.ddl: Counter[str] = Counter()
        self.passed = self.failed = 0

    def add(self, verdict: Verdict) -> None:
        self.passed += not verdict.finding
        self.failed += bool(verdict.finding)
        self.answers.update(number for number, _ in verdict.answers.values())
        self.examples.update(verdict.answers.values())
        self.ddl += passes.count(verdict.ddl_lines)

    @property
    def share_of_successes(self) -> float:
        return self.answers[OK] / max(self.answers.total(), 1)

    def __str__(self) -> str:
        frequent = [f'{count:8} times error {number}, such as: {" ".join(self.examples[number].split())[:100]}'
                    for number, count in self.answers.most_common(13) if number != OK]
        return '\n'.join((f'{self.answers.total()} statements, of which {self.share_of_successes:.0%} succeeded', *frequent))
