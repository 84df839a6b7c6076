# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""What the sessions of one program sent and were told, and what errors mean for a session."""
import re
from dataclasses import dataclass, field

from rig.async_client import CONNECTION_LOST, DEPRECATE_EOF, FOUND_ROWS, SESSION_TRACK, Answer
from rig.server_kind import IS_MYSQL

from endpoint.generator.program import Program
from endpoint.generator.schema import Slot

RECORD_CHANGED, LOCK_WAIT_TIMEOUT, DEADLOCK, CONNECTION_KILLED = 1020, 1205, 1213, 1927
# What MySQL says instead of a timeout for NOWAIT.
LOCK_NOWAIT = 3572
# Refusals are the errors that a client must expect at any statement. Every other error has to come on the lone server, too.
ROLLS_BACK = (RECORD_CHANGED, DEADLOCK)
ENDS_SESSION = (CONNECTION_KILLED, CONNECTION_LOST)
REFUSALS = (LOCK_WAIT_TIMEOUT, *ROLLS_BACK, *ENDS_SESSION)
# An error with this text refuses one statement, which has done nothing.
CANNOT_ANSWER = 'The endpoint cannot answer'

READ_INCREMENT = 'SELECT @@auto_increment_increment'
PARAMETER = re.compile(r"\[(-?\d+|'[^']*')\]")
GENERATES_KEY = re.compile(r'^(?!PREPARE).*(INTO item|add_item|new_item)')
ENDS_TRANSACTION = re.compile(r'^(BEGIN$|START TRANSACTION|COMMIT|ROLLBACK(?! TO)|(UN)?LOCK TABLES|SET autocommit = 1)')
DRAWS_TICKET = re.compile(r'NEXTVAL|NEXT VALUE')


@dataclass
class Event:
    """One command. `start` and `end` are ticks of the program's own clock, which only tell what came before what."""
    session: str
    verb: str
    sql: str
    start: int
    end: int = 0
    answer: Answer = Answer()

    @property
    def is_refused(self):
        return self.answer.error in REFUSALS or self.answer.message.startswith(CANNOT_ANSWER)

    @property
    def told_value(self):
        """The key or ticket that the answer names: in its first column, or else as the insert id; 0 if it names none."""
        if not self.answer.results:
            return 0
        return self.answer.rows[0][0] if self.answer.rows else self.answer.results[0].insert_id

    def __str__(self):
        return f'{self.session} {self.verb}: {self.sql}'.rstrip()


@dataclass
class History:
    program: Program
    slot: Slot
    events: list[Event] = field(default_factory=list)
    fault_tick: int = 0
    # Whether a statement was still without its answer when the fault happened.
    was_interrupted: bool = False
    refused_logins: list[Answer] = field(default_factory=list)
    # The rows of each table of the slot in the end.
    contents: tuple = ()
    # What is wrong whatever a lone server says: a statement that hangs, a reply that breaks the protocol, or servers that differ.
    breakdown: str = ''

    def __str__(self):
        lines = [(event.start, f'{event}  ->  {described(event.answer) if event.end else "no answer"}') for event in self.events]
        lines.append((self.fault_tick, f'fault {self.program.fault}'))
        return '\n'.join([*(line for _, line in sorted(lines)), *(f'{table}: {list(rows)}' for table, rows in
                                                                  zip(self.slot.tables, self.contents))])


def described(answer):
    parts = [(f'OK, {each.affected} rows, insert id {each.insert_id}' if each.rows is None else str(list(each.rows)))
             + (f', {each.warnings} warnings' if each.warnings else '') + (', in a transaction' if each.status & 1 else '')
             for each in answer.results]
    return '; '.join(parts + ([f'error {answer.error}: {answer.message}'] if answer.error else [])) or 'OK'


def capabilities(session):
    return (FOUND_ROWS if session.found_rows else 0) | (SESSION_TRACK | DEPRECATE_EOF if session.modern else 0)


def with_placeholders(sql):
    return PARAMETER.sub('?', sql)


async def send(client, verb, sql, pause):
    """Sends the command of an event. {pause} stands for seconds that only the cluster has to wait."""
    sql = sql.replace('{pause}', f'[{pause}]')
    if IS_MYSQL:  # it warns of a timeout of 0
        sql = sql.replace('wait_timeout = ', 'wait_timeout = 1 + ')
    answer = await send_as_it_is(client, verb, sql)
    return answer._replace(error=LOCK_WAIT_TIMEOUT) if answer.error == LOCK_NOWAIT else answer


async def send_as_it_is(client, verb, sql):
    if verb == 'prepare':
        return await client.prepare(with_placeholders(sql))
    if verb == 'execute':
        values = [each[1:-1] if each[0] == "'" else int(each) for each in PARAMETER.findall(sql)]
        return await client.execute(with_placeholders(sql), values)
    if verb == 'ping':
        # MySQL repeats the last statement's number of warnings here, which no driver reads.
        answer = await client.ping()
        return answer._replace(results=tuple(each._replace(warnings=0) for each in answer.results)) if IS_MYSQL else answer
    if verb == 'reset':
        return await client.reset()
    return await client.query(PARAMETER.sub(r'\1', sql))
