# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Looks for an execution in which a lone server gives all answers of a history, and ends with the same rows."""
import itertools
import re
from typing import NamedTuple

from rig import require
from rig.async_client import AUTOCOMMIT, IN_TRANSACTION, AsyncClient

from endpoint.generator.executions import RUN, SKIP, UNDO, Executions
from endpoint.generator.faults import administrator
from endpoint.generator.history import (DRAWS_TICKET, ENDS_SESSION, GENERATES_KEY, LOCK_WAIT_TIMEOUT, ROLLS_BACK,
                                        capabilities, described, send)
from endpoint.generator.program import Session
from endpoint.generator.schema import PASSWORD, TICKETS, USER
from endpoint.generator.search import Search

# The search for one history gives up after so many executions.
EXECUTIONS_MAX = 1000
# These can meet a row that is there already, and then tell that row's key instead of a generated one.
MAY_MEET_ROW = re.compile(r'ON DUPLICATE KEY|IGNORE')
# SETVAL() sets a sequence back only in a later round.
sequence_rounds = itertools.count(1)


class Difference(NamedTuple):
    """How many events were alike before it, what differs, and how."""
    position: int
    subject: str
    detail: str

    @property
    def may_be_gap_lock(self):
        """The deleted rows of an earlier execution can make a statement wait that would not wait otherwise."""
        return f'says error {LOCK_WAIT_TIMEOUT}' in self.detail and 'account' not in self.subject


class Verdict(NamedTuple):
    """`difference` is None if an execution fits; otherwise it is the difference of the execution that has come furthest."""
    history: object
    difference: Difference | None
    executions: int = 0
    is_exhaustive: bool = True

    def __str__(self):
        if not self.difference:
            return 'an execution fits'
        searched = f'{"all" if self.is_exhaustive else "the first"} {self.executions} executions differ'
        return f'{self.difference.subject}: {self.difference.detail}' + (f' ({searched})' if self.executions else '')


def comparable(answer, flags):
    return answer.error, [result._replace(status=result.status & flags) for result in answer.results]


def repeated_ticket(history):
    """A value of the sequence that was told twice."""
    told = [event.told_value for event in history.events if DRAWS_TICKET.search(event.sql) and event.answer.rows]
    return next((value for value in told if told.count(value) > 1), None)


class Judge:
    """Judges one history at a time. The lone server at `socket` has the same slots as the cluster, and never waits for a lock."""

    def __init__(self, socket):
        self.socket = socket
        self.observer = None

    async def __aenter__(self):
        self.observer = await administrator(self.socket)
        await self.observer.must('SET SESSION TRANSACTION ISOLATION LEVEL READ UNCOMMITTED')
        return self

    async def __aexit__(self, *_):
        self.observer.close()

    async def verdict(self, history):
        if history.breakdown:
            return Verdict(history, Difference(0, *history.breakdown.split(': ', 1)))
        if ticket := repeated_ticket(history):
            return Verdict(history, Difference(0, 'sequence ticket', f'the value {ticket} was told twice'))
        search = Search(Executions(history))
        furthest, played = None, 0
        while played < EXECUTIONS_MAX and (order := search.next_order()) is not None:
            difference = await Attempt(self, history).play(search.executions.events, order, truncates=False)
            if played and difference and difference.may_be_gap_lock:
                difference = await Attempt(self, history).play(search.executions.events, order, truncates=True)
            played += 1
            if not difference:
                return Verdict(history, None, played)
            if search.differs_at(difference.position):
                furthest = difference
        return Verdict(history, furthest, played, played < EXECUTIONS_MAX)


class Attempt:
    """Plays one execution."""

    def __init__(self, judge, history):
        self.socket, self.observer, self.history, self.slot = judge.socket, judge.observer, history, history.slot
        self.clients = {}
        # The sessions that are in a transaction, and those that have set the next key themselves.
        self.in_transaction, self.has_set_key = set(), set()
        # Whether a SAVEPOINT alone begins a transaction differs between a lone server and a node, also without an endpoint.
        self.flags = AUTOCOMMIT if any('SAVEPOINT' in event.sql for event in history.events) else AUTOCOMMIT | IN_TRANSACTION
        self.unseen_keys = itertools.count(self.slot.keys.stop - 1000, 20)

    async def play(self, events, order, truncates):
        """The first Difference, or None."""
        await self.observer.must(self.slot.reset(truncates))
        difference = await self.play_events(events, order)
        for client in self.clients.values():
            await client.reset()  # unlike a disconnect, it has released all locks when it returns
            client.close()
        return difference or await self.compare_contents(len(order))

    async def play_events(self, events, order):
        for position, (index, variant) in enumerate(order):
            event = events[index]
            answer = await self.play_event(event, variant)
            if answer is not None:
                return Difference(position, str(event), f'told {described(event.answer)}; the lone server says {described(answer)}')
        return None

    async def compare_contents(self, position):
        for table, found, result in zip(self.slot.tables, self.history.contents, (await self.observer.must(self.slot.contents())).results):
            if found != result.rows:
                return Difference(position, f'table {table}', f'it has {list(found)}; the lone server has {list(result.rows)}')
        return None

    async def client_of(self, name):
        if name not in self.clients:
            session = next((session for session in self.history.program.sessions if session.name == name), Session(name))
            self.clients[name] = AsyncClient(capabilities(session))
            answer = await self.clients[name].connect(self.socket, USER, PASSWORD, self.slot.database)
            require(not answer.error, f'the lone server refuses a login: {answer.message}')
        return self.clients[name]

    async def play_event(self, event, variant):
        """The lone server's answer, if it contradicts the history."""
        client, error = await self.client_of(event.session), event.answer.error
        was_in_transaction = event.session in self.in_transaction
        if variant.mode == UNDO:
            await client.must('SAVEPOINT undone' if was_in_transaction else 'BEGIN')
        answer = None
        if variant.mode != SKIP:
            await self.supply_value(client, event, variant)
            unlocked = f'WHERE id >= {event.told_value or "NULL"} ORDER BY' if variant.met_locks else 'ORDER BY'
            answer = await send(client, event.verb, event.sql.replace('ORDER BY', unlocked), 0)
        if error in ENDS_SESSION:
            await client.reset()
        elif error in ROLLS_BACK or variant.mode == UNDO and not was_in_transaction:
            await client.must('ROLLBACK')
            if variant.kept_characteristics:
                await client.must(variant.kept_characteristics)
            self.in_transaction.discard(event.session)
        elif variant.mode == UNDO:
            await client.query('ROLLBACK TO undone')  # after error 1020 no savepoint is left, and the next answers show the difference
        elif answer and answer.results:
            is_open = answer.results[-1].status & IN_TRANSACTION
            (self.in_transaction.add if is_open else self.in_transaction.discard)(event.session)
        if not event.is_refused:
            return None if comparable(answer, self.flags) == comparable(event.answer, self.flags) else answer
        return answer if error == LOCK_WAIT_TIMEOUT and variant.mode == RUN and answer.error != error else None

    async def supply_value(self, client, event, variant):
        """Which key or ticket a server generates is its own choice, so the lone server is made to choose the one that was told."""
        if event.verb == 'prepare':
            return
        if event.verb == 'reset':
            self.has_set_key.discard(event.session)
        elif event.sql.startswith('SET insert_id') and not event.is_refused:
            self.has_set_key.add(event.session)
        elif DRAWS_TICKET.search(event.sql):
            await self.observer.must(f'DO SETVAL(ticket, {variant.value or TICKETS.stop}, 0, {next(sequence_rounds)})')
        elif GENERATES_KEY.search(event.sql):
            if event.session in self.has_set_key:
                self.has_set_key.discard(event.session)
                return
            key = variant.value
            if not key or MAY_MEET_ROW.search(event.sql) and (await self.observer.must(f'SELECT 1 FROM item WHERE id = {key}')).rows:
                key = next(self.unseen_keys)
            await client.must(f'SET insert_id = {key}')
