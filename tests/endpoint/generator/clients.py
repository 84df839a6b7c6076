# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Plays the steps of one program at the cluster, as an application would, and records its history."""
import asyncio
import itertools
import re

from rig import Failure
from rig.async_client import AsyncClient

from endpoint.generator.history import (ENDS_SESSION, GENERATES_KEY, RECORD_CHANGED, Event, History, capabilities, send,
                                        with_placeholders)
from endpoint.generator.schema import PASSWORD, USER

# Longer than an endpoint holds a statement, and waits for a fence.
PATIENCE_SECONDS = 90
PAUSE_SECONDS = 1
# How long a `queue` step has to reach its lock. If it is slower, the program merely tests another order.
QUEUE_SECONDS = 0.1
LOOKS_BACK = re.compile(r'(?<!CALC_)FOUND_ROWS|ROW_COUNT|WARNINGS|ERRORS|warning_count|error_count|DIAGNOSTICS')
USES_TABLE = re.compile(r'^(?!PREPARE|LOCK).*\b(account|item|booking)\b')


class Client:
    """The application's side of one session."""

    def __init__(self, session):
        self.session = session
        self.connection = AsyncClient(capabilities(session))
        self.has_logged_in = False
        self.queued = None
        self.key = 0
        # After a refusal an application does not ask what the last statement has left, until another statement has left something.
        self.was_refused = False


class Clients:
    """The sessions of one program. `faults` tells where they connect."""

    def __init__(self, program, slot, faults):
        self.history = History(program, slot)
        self.faults = faults
        self.clients = {session.name: Client(session) for session in program.sessions}
        self.clock = itertools.count(1)

    def note_fault(self):
        self.history.fault_tick = next(self.clock)
        self.history.was_interrupted = any(not event.end for event in self.history.events)

    async def play(self, steps):
        for step in steps:
            client = await self.ready(step)
            if step.verb == 'queue':
                client.queued = asyncio.create_task(self.perform(client, step))
                await asyncio.wait([client.queued], timeout=QUEUE_SECONDS)
            else:
                await self.perform(client, step)

    async def ready(self, step):
        """The client of the step, once it has logged in and has had the answer to its former step."""
        client = self.clients[step.session]
        if client.queued:
            await client.queued
        if not client.has_logged_in:
            client.has_logged_in = True
            address = self.faults.address(client.session)
            answer = await self.patiently(client, client.connection.connect(address, USER, PASSWORD, self.history.slot.database), 'a login')
            if answer and answer.error:
                self.history.refused_logins.append(answer)
        return client

    async def perform(self, client, step):
        if client.was_refused and LOOKS_BACK.search(step.sql):
            return
        sql = self.history.slot.render(step.sql, client.key)
        if step.verb == 'execute' and with_placeholders(sql.replace('{pause}', '?')) not in client.connection.prepared:
            answer = await self.record(client, 'prepare', sql)
            if not answer or answer.error:
                return
        answer = await self.record(client, step.verb, sql)
        if answer and answer.error == RECORD_CHANGED:  # whether that has ended the transaction depends on the server's version
            await self.record(client, 'query', 'ROLLBACK')

    async def record(self, client, verb, sql):
        """Sends one command; the answer, or None if there is none."""
        if not client.connection.is_open or self.history.breakdown:
            return None
        if client.session.direct:
            await self.faults.settle()
        event = Event(client.session.name, verb, sql, next(self.clock))
        self.history.events.append(event)
        answer = await self.patiently(client, send(client.connection, verb, sql, PAUSE_SECONDS), str(event))
        if answer is None:
            return None
        if client.session.direct:  # endpoints promise nothing about a write at another server before theirs have applied it
            await self.faults.settle()
        event.answer, event.end = answer, next(self.clock)
        if answer.error in ENDS_SESSION:
            client.connection.close()
        elif event.is_refused:
            client.was_refused = True
        elif verb != 'prepare':
            client.was_refused &= not USES_TABLE.search(sql)
            if GENERATES_KEY.search(sql) and event.told_value:
                client.key = event.told_value
        return answer

    async def patiently(self, client, command, what):
        try:
            async with asyncio.timeout(PATIENCE_SECONDS):
                return await command
        except TimeoutError:
            self.history.breakdown = f'no answer within {PATIENCE_SECONDS} s: {what}'
        except Failure as failure:
            self.history.breakdown = f'a reply breaks the protocol: {failure}, in the answer to {what}'
        client.connection.close()
        return None

    async def finish(self):
        """Disconnects, which must roll back the transactions that are still open."""
        for client in self.clients.values():
            if client.queued:
                await client.queued
        # Others may have got the locks of a session or a transaction that has ended, while its client has not heard of that yet.
        if 'LOCK' in str(self.history.program).upper() or self.history.program.fault == 'conflict':
            for client in self.clients.values():
                await self.record(client, 'query', 'DO 1')
        for client in self.clients.values():
            client.connection.close()
