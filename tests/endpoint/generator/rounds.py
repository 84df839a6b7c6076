# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""One round: many programs run up to their fault, share one kill or drain, and run on."""
import asyncio
import random

from rig.server_kind import CATCH_UP

from endpoint.generator.clients import Clients
from endpoint.generator.faults import administrator

# An endpoint moves a session that has been idle for a second.
REST_SECONDS = 1.5
# How long the other servers go on lagging after the fault. It must outlast the choice of a new writer and a login there.
LAG_SECONDS = 3
# So many programs run at a time before the fault; more would only queue for the processors.
CONCURRENCY = 32
CHANGES_WRITER = ('kill', 'drain')


async def in_batches(socket, statements):
    """Runs the statements as root, a few at a time; their answers."""
    answers = [None] * len(statements)
    remaining = iter(enumerate(statements))

    async def work():
        client = await administrator(socket)
        for index, statement in remaining:
            answers[index] = await client.must(statement)
        client.close()
    await asyncio.gather(*(work() for _ in range(4)))
    return answers


class Round:
    """All `programs` have the same `shared_fault`, and each has one of `slots`."""

    def __init__(self, faults, programs, slots):
        self.faults = faults
        self.fault, self.lag, self.with_sidecar = programs[0].shared_fault
        self.players = [Clients(program, slot, faults) for program, slot in zip(programs, slots)]
        self.random = random.Random(programs[0].name)
        self.turns = asyncio.Semaphore(CONCURRENCY)

    async def play(self):
        """The histories. The fault is not repaired yet."""
        histories = [player.history for player in self.players]
        await self.faults.find_writer()
        await in_batches(self.faults.cluster.socket(self.faults.writer), [each.slot.reset() for each in histories])
        await self.faults.settle()
        await self.faults.forbid_lock_waits()
        if self.fault in CHANGES_WRITER:
            await self.play_with_fault()
        else:
            await asyncio.gather(*map(self.play_through, self.players))
        await self.read_contents(histories)
        return histories

    async def read_contents(self, histories):
        """Every server that runs must have the same rows."""
        for node in self.faults.others if self.fault == 'kill' else self.faults.cluster.nodes:
            socket = self.faults.cluster.socket(node)
            await in_batches(socket, [CATCH_UP])
            for history, answer in zip(histories, await in_batches(socket, [each.slot.contents() for each in histories])):
                contents = tuple(result.rows for result in answer.results)
                if history.contents and history.contents != contents:
                    history.breakdown = f'the servers differ: n{node} has {contents}'
                history.contents = history.contents or contents

    async def play_through(self, player):
        """A round without a change of the writer. A conflict within a statement is a rival's step that is sent together with it."""
        program = player.history.program
        await player.play(program.before)
        together = program.after[:2] if program.within and len({step.session for step in program.after[:2]}) == 2 else ()
        for step in together:
            await player.ready(step)
        player.note_fault()
        await asyncio.gather(*(player.play([step]) for step in together))
        await player.play(program.after[len(together):])
        await player.finish()

    async def play_with_fault(self):
        if self.lag:
            await self.faults.brake()
        await asyncio.gather(*map(self.play_up_to_fault, self.players))
        under_way = {player: asyncio.create_task(player.play(player.history.program.after[:1]))
                     for player in self.players if player.history.program.within}
        # The first answers show that the servers are at work, so the fault finds the other statements in every stage.
        pending, to_answer = set(under_way.values()), int(len(under_way) * self.random.uniform(0, 0.3))
        await asyncio.sleep(0)
        while len(under_way) - len(pending) < to_answer:
            _, pending = await asyncio.wait(pending, return_when=asyncio.FIRST_COMPLETED)
        for player in self.players:
            player.note_fault()
        await self.faults.happen(self.fault, self.with_sidecar)
        rested = asyncio.create_task(self.rest())
        await asyncio.gather(rested, *(self.play_on(player, under_way.get(player), rested) for player in self.players))

    async def play_up_to_fault(self, player):
        program = player.history.program
        if '{pause}' in str(program):
            await player.play(program.before)
        else:
            async with self.turns:
                await player.play(program.before)
        if program.within:
            await player.ready(program.after[0])

    async def rest(self):
        if self.lag:
            await asyncio.sleep(LAG_SECONDS)
            self.faults.release()
        await self.faults.agreed_writer(self.faults.writer)
        await asyncio.sleep(REST_SECONDS)

    @staticmethod
    async def play_on(player, under_way, rested):
        program = player.history.program
        if under_way:
            await under_way
        if program.rest:
            await rested
        await player.play(program.after[program.within:])
        await player.finish()
