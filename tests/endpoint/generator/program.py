# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A program, and the text form in which it is printed and kept.

    session a endpoint=1 found_rows
    session b endpoint=2
    a query: BEGIN
    a execute: UPDATE account SET n = n + [1] WHERE id = [2]
    fault kill lag rest
    b query: SELECT n FROM account WHERE id = 2

The steps run one after the other. A session logs in before its first step. Values in brackets are the parameters of a prepared statement
in an `execute` step, and literals in a `query` step. `schema.Slot.render` replaces the words in braces.
"""
import re
from dataclasses import dataclass, replace

from rig import Failure, require

FAULTS = ('kill', 'drain', 'conflict', 'none')
# `queue` is a query that is expected to wait for a lock: the other sessions go on before its answer has come.
VERBS = ('query', 'execute', 'queue', 'ping', 'reset')
SESSION_FLAGS = ('found_rows', 'modern', 'direct')
FAULT_FLAGS = ('within', 'lag', 'rest', 'with_sidecar')


@dataclass(frozen=True)
class Session:
    name: str
    # 0 is the node that is the writer at the beginning; 1 and 2 are the nodes after it.
    endpoint: int = 0
    # CLIENT_FOUND_ROWS, as JDBC drivers and Django set it.
    found_rows: bool = False
    # CLIENT_SESSION_TRACK and CLIENT_DEPRECATE_EOF.
    modern: bool = False
    # The session bypasses the endpoint and uses the server of its node, which is how a conflict comes about.
    direct: bool = False


@dataclass(frozen=True)
class Step:
    session: str
    verb: str
    sql: str = ''

    def __str__(self):
        return f'{self.session} {self.verb}: {self.sql}'.rstrip()


@dataclass(frozen=True)
class Program:
    name: str
    sessions: tuple[Session, ...]
    before: tuple[Step, ...]
    after: tuple[Step, ...]
    # A conflict is made by the steps of a direct session, and needs nothing of the cluster.
    fault: str
    # The first step of `after` is under way when the fault happens.
    within: bool = False
    # The other servers have applied nothing of the program when the fault happens.
    lag: bool = False
    # The program goes on only when idle sessions have had the time to move.
    rest: bool = False
    # The kill hits the sidecar as well as the server, so that the node leaves the group at once.
    with_sidecar: bool = False

    @property
    def shared_fault(self):
        """Programs can share a round if this is equal."""
        return self.fault, self.lag, self.with_sidecar

    @property
    def steps(self):
        return self.before + self.after

    def without(self, indexes):
        """The program without these steps, and without the sessions that have no step left."""
        before = tuple(step for index, step in enumerate(self.before) if index not in indexes)
        after = tuple(step for index, step in enumerate(self.after, len(self.before)) if index not in indexes)
        return replace(self, before=before, after=after, within=self.within and len(self.before) not in indexes,
                       sessions=tuple(each for each in self.sessions if any(step.session == each.name for step in before + after)))

    def __str__(self):
        def flags(owner, names):
            return ''.join(f' {name}' for name in names if getattr(owner, name))
        return ''.join(f'{line}\n' for line in (
            *(f'session {each.name} endpoint={each.endpoint}{flags(each, SESSION_FLAGS)}' for each in self.sessions),
            *self.before, f'fault {self.fault}{flags(self, FAULT_FLAGS)}', *self.after))


def parse(name, text):
    """Reads the text form. Lines that begin with # are comments."""
    sessions, before, after, fault = [], [], [], None
    for line in text.splitlines():
        if found := re.fullmatch(rf'session (\w+) endpoint=([012])((?: (?:{"|".join(SESSION_FLAGS)}))*)', line):
            sessions.append(Session(found[1], int(found[2]), **dict.fromkeys(found[3].split(), True)))
        elif not fault and (found := re.fullmatch(rf'fault ({"|".join(FAULTS)})((?: (?:{"|".join(FAULT_FLAGS)}))*)', line)):
            fault = found
        elif found := re.fullmatch(rf'(\w+) ({"|".join(VERBS)}): ?(.*)', line):
            require(any(each.name == found[1] for each in sessions), f'{name}: no line declares the session of "{line}"')
            (after if fault else before).append(Step(*found.groups()))
        elif line and not line.startswith('#'):
            raise Failure(f'{name}: "{line}" is not a session, a step or the one fault')
    require(fault, f'{name}: the line "fault ..." is missing')
    require(after or 'within' not in fault[2], f'{name}: the fault is to happen within the next step, but none follows')
    return Program(name, tuple(sessions), tuple(before), tuple(after), fault[1], **dict.fromkeys(fault[2].split(), True))
