# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Sends the steps of a program to the nodes, whatever errors they get. Each session has a thread, so one that waits stops no other."""
import re
import time
from concurrent.futures import Future, ThreadPoolExecutor, wait
from contextlib import suppress

import pymysql
from pymysql.constants import CR, ER, SERVER_STATUS

from rig import until

from consistency import judge
from consistency.judge import Finding
from consistency.ledger import Ledger
from consistency.nodes import ANSWER_SECONDS, Connection, Nodes
from consistency.program import SETTLE, Program, Step, account_of

# A step without an answer after this time is taken to wait for a lock, and the next step is sent.
PATIENCE_SECONDS = 0.25
# A lone session waits for nobody, so its statement is merely slow, or is an endless loop. It gets KILL QUERY after this time.
SLOW_SECONDS = 3
# A handler of a stored program can swallow the error of KILL QUERY, and the program then goes on.
INTERRUPTIONS = ('QUERY', 'QUERY', 'QUERY', 'CONNECTION')
# A KILL that the server has refused is sent again after this time.
REFUSED_KILL_SECONDS = 0.02
SESSION_SETTINGS = 'SET lock_wait_timeout = 1, innodb_lock_wait_timeout = 1'
OK = 0


class Session:
    """Connects at its first step, and again after the server has ended its connection."""

    def __init__(self, player: 'Player', client: str, node: int) -> None:
        self.player, self.node, self.user = player, node, account_of(client)
        self.thread = ThreadPoolExecutor(1)
        self.connection: Connection | None = None
        self.database, self.locks_tables = 'test', False
        self.last: Future[None] | None = None

    def connected(self) -> Connection:
        if not self.connection or not self.connection.link.open:
            self.connection = self.player.nodes.connect(self.node, self.user, 2 * ANSWER_SECONDS)
            self.database, self.locks_tables = 'test', False
            self.connection.execute(f'{SESSION_SETTINGS}; USE test')
        return self.connection

    def send(self, index: int, sql: str) -> None:
        ledger = self.player.ledger
        ledger.sending(sql)
        try:
            connection = self.connected()
            connection.execute(sql)
        except pymysql.MySQLError as error:
            number, message = (*error.args, '')[:2]
            self.player.answers[index] = number if isinstance(number, int) and number else CR.CR_UNKNOWN_ERROR, message
            ledger.failed(self, sql, self.player.answers[index][0])
            if sql.endswith('; UNLOCK TABLES'):  # the server skips the rest of a step after an error, and the lock would stop its appliers
                self.release('UNLOCK TABLES')
            return
        self.player.answers[index] = OK, ''
        ledger.succeeded(self, sql, bool(connection.link.server_status & SERVER_STATUS.SERVER_STATUS_IN_TRANS))
        if used := re.fullmatch(r'use\s+`?(.+?)`?\s*', sql, re.IGNORECASE):
            self.database = used[1]
        elif locking := re.match(r'(un)?lock\s+table|flush\b.*\b(lock|export)\b', sql, re.IGNORECASE):
            self.locks_tables = not locking[1]

    def interrupt(self, what: str) -> bool:
        """Returns False if the server refuses: MariaDB lets nobody stop DDL that has its turn."""
        if self.connection:
            try:
                self.player.nodes.admins[self.node].execute(f'KILL {what} {self.connection.link.thread_id()}')
            except pymysql.MySQLError as error:
                if error.args[0] not in (ER.NO_SUCH_THREAD, ER.KILL_DENIED_ERROR):
                    raise
                return error.args[0] == ER.NO_SUCH_THREAD
        return True

    def await_end(self) -> None:
        """KILL CONNECTION can close the socket before the session has ended. Until then its procedure may still write."""
        def has_ended() -> bool:
            self.interrupt('CONNECTION')
            return not self.player.nodes.admins[self.node].rows(f'SELECT 1 FROM information_schema.processlist WHERE id = {thread}')
        if self.connection and not self.connection.link.open:
            thread = self.connection.link.thread_id()
            until(has_ended, 'the killed session has ended', 2 * ANSWER_SECONDS)

    def release(self, sql: str) -> None:
        if self.connection:
            with suppress(pymysql.MySQLError):  # the connection has ended already
                self.connection.execute(sql)

    def close(self) -> None:
        if self.connection:
            # The server ends a closed session in its own time. This releases the locks before the judge needs them.
            self.release('ROLLBACK; UNLOCK TABLES')
            self.connection.close()


class Player:
    """Plays one program."""

    def __init__(self, nodes: Nodes, program: Program) -> None:
        self.nodes, self.program, self.ledger = nodes, program, Ledger()
        self.sessions = {(client, node): Session(self, client, node) for client, node in program.sessions}
        # The number and the message of the error, by the index of the step.
        self.answers: dict[int, tuple[int, str]] = {}
        self.sent: dict[Future[None], Step] = {}
        self.steps_begun = 0

    def play(self) -> None:
        """Raises a `Finding` if a statement hangs, or if the nodes are seen to differ on the way."""
        try:
            for index, step in enumerate(self.program.steps):
                self.steps_begun = index + 1
                if step == SETTLE:
                    self.await_answers()
                    judge.require_settled(self.nodes)
                    if index and self.program.steps[index - 1].client == 'operator':
                        self.nodes.await_row_formats()
                elif len(self.sessions) == 1:
                    self.send_alone(index, step)
                else:
                    self.send_beside_others(index, step)
        finally:
            for session in self.sessions.values():
                self.sent[session.thread.submit(session.close)] = Step('end', session.node, 'ROLLBACK')
                session.thread.shutdown(wait=False)
        self.await_answers()

    def submit(self, index: int, step: Step) -> Future[None]:
        session = self.sessions[step.client, step.node]
        session.last = session.thread.submit(session.send, index, step.sql)
        self.sent[session.last] = step
        return session.last

    def send_alone(self, index: int, step: Step) -> None:
        session = self.sessions[step.client, step.node]
        if not session.locks_tables and judge.DROP.fullmatch(step.sql):
            session.release('DO 0')  # the guard completes a table from a query just after the client has its answer
            judge.compare_before_drop(self.nodes, session.database, step.sql)
        answer = self.submit(index, step)
        for what in INTERRUPTIONS:
            if wait([answer], SLOW_SECONDS).done:
                break
            deadline = time.monotonic() + SLOW_SECONDS  # a loop of DDL takes a KILL only between its statements
            while not session.interrupt(what) and time.monotonic() < deadline and not wait([answer], REFUSED_KILL_SECONDS).done:
                pass
        self.await_answers()
        if what == 'CONNECTION':
            session.await_end()

    def send_beside_others(self, index: int, step: Step) -> None:
        if not step.is_concurrent:
            self.await_latest_steps(index)
        self.submit(index, step)

    def await_latest_steps(self, index: int) -> None:
        """Waits a little for the steps that were sent together just before `index`. Steps that have waited before are not awaited again."""
        latest = set()
        for step in reversed(self.program.steps[:index]):
            if step != SETTLE:
                latest.add(self.sessions[step.client, step.node].last)
            if not step.is_concurrent:
                break
        wait(filter(None, latest), PATIENCE_SECONDS)

    def await_answers(self) -> None:
        answered, waiting = wait(self.sent, ANSWER_SECONDS)
        for future in answered:
            future.result()
        if waiting:
            steps = [str(step)[:200] for future, step in self.sent.items() if future in waiting and future.running()]
            raise Finding('hang', f'no answer after {ANSWER_SECONDS} s to {"; ".join(steps)}')
        self.sent.clear()
