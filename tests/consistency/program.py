# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A program is a list of steps, each a statement of one client on one node. Its text form is what findings are written in:

    # A comment.
    a@1: CREATE TABLE t (id INT PRIMARY KEY,
    |                    n INT)
    settle
    a@1: ALTER TABLE t ADD INDEX (n)
    & a@2: INSERT INTO t VALUES (1, 1)

`a@1` is the session of client `a` on node 1. The clients `app`, `app1` and so on use the account `app`, which the program must create;
all other clients have every privilege. A step is sent when the step before it has been answered, or seems to wait for a lock. A step with
`&` is sent together with the step before it. `settle` waits until all steps are answered, and all nodes have applied them. `|` continues a
statement on the next line.

A program with the line `serial` has one statement in each step, and one plain server is its judge. `lockstep` plays it.
"""
import re
from pathlib import Path
from typing import NamedTuple

# Statements of the corpus have bytes of many character sets. This error handler carries them through a string unchanged.
ENCODING = {'encoding': 'utf-8', 'errors': 'surrogateescape'}
STEP = re.compile(r'(& )?(\w+)@(\d): (.*)', re.DOTALL)


class Step(NamedTuple):
    client: str
    node: int
    sql: str
    is_concurrent: bool = False

    def __str__(self) -> str:
        if self == SETTLE:
            return 'settle'
        return f'{"& " if self.is_concurrent else ""}{self.client}@{self.node}: ' + self.sql.replace('\n', '\n|')


SETTLE = Step('', 0, '')
SERIAL = 'serial'


def account_of(client: str) -> str:
    return 'app' if re.fullmatch(r'app\d*', client) else 'player'


class Program(NamedTuple):
    name: str
    steps: tuple[Step, ...]
    is_serial: bool = False

    def __str__(self) -> str:
        return f'{SERIAL}\n' * self.is_serial + ''.join(f'{step}\n' for step in self.steps)

    @property
    def sessions(self) -> set[tuple[str, int]]:
        return {(step.client, step.node) for step in self.steps if step != SETTLE}


def parse(name: str, text: str) -> Program:
    steps, is_serial = [], False
    for entry in re.split(r'\n(?!\|)', text):
        if entry == 'settle':
            steps.append(SETTLE)
        elif entry == SERIAL:
            is_serial = True
        elif found := STEP.fullmatch(entry):
            steps.append(Step(found[2], int(found[3]), found[4].replace('\n|', '\n'), bool(found[1])))
        elif entry and not entry.startswith('#'):
            raise ValueError(f'{name}: this line is no step: {entry}')
    return Program(name, tuple(steps), is_serial)


def read(file: Path) -> Program:
    return parse(file.stem, file.read_bytes().decode(**ENCODING))
