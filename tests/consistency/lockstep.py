# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Sends each statement of a serial program to the cluster and to one plain server, and requires the same answers and the same dumps."""
import itertools
import re
import time
from collections import Counter
from contextlib import closing
from typing import NamedTuple

import pymysql
from pymysql.constants import ER, SERVER_STATUS

from consistency import dumps, judge
from consistency.campaign import Verdict
from consistency.judge import CLIENT_ERRORS, Finding
from consistency.nodes import SYSTEM_SCHEMAS, Connection, Nodes
from consistency.plain import Plain
from consistency.player import OK
from consistency.program import SETTLE, Program, Step, account_of

FIRST_SECOND = 1_750_000_000
UNSAFE_STATEMENT = 1592
OTHER_WORDS = ('other message', 'other info', 'other warnings')
# The servers' own error 1235 begins with these words.
NOT_IN_THIS_VERSION = re.compile('This version of|Diese ')
# MariaDB refuses these in any cluster, and guard.md lists them.
REFUSED_COMMIT = 'Transactional commit not supported'
# MySQL refuses both the rows of a table and its definition with these words.
REFUSED_ROWS = 'The nodes differ in their global'
REFUSED_BY_SERVER = re.compile(f"{REFUSED_COMMIT}|Variable 'binlog_format' |.*'non-InnoDB sequences in Galera")
# DDL meets the rows in the order of its node, so it may name any of several duplicates.
DUPLICATE_IN_DDL = re.compile(r"'.*'(?= (for key|für Schlüssel) )", re.DOTALL)
# A definition cannot say that a column which may be NULL has no default, so dumps with and without these words restore alike.
IMPLIED_DEFAULT = re.compile(r' DEFAULT NULL\b')
NEXT_KEYS = f'SELECT SUM(auto_increment) FROM information_schema.tables WHERE table_schema NOT IN {SYSTEM_SCHEMAS}'
# The names of intermediate tables have the ids of a process and a session.
INTERMEDIATE_TABLE = re.compile(r'#sql[-\w]*')
# The warnings themselves are compared.
WARNING_COUNT = re.compile(rb' +Warn\w+: \d+')
SALTED_HASH = re.compile(r"(?<=_password' AS )'\$[A5]\$.+'(?= REQUIRE )", re.DOTALL)
NAMES_IN_REFUSAL = re.compile(r"`(?:[^`]|``)*`|\S+\.[^\s.]\S*")


class Answer(NamedTuple):
    """What a client can see of a statement. A finding names the first field that differs."""
    error: int = OK
    rows: tuple[str, ...] = ()
    affected_rows: int = 0
    insert_id: int = 0
    is_in_transaction: bool = False
    message: str = ''
    info: bytes = b''
    warnings: tuple[tuple[str, ...], ...] = ()

    def __str__(self) -> str:
        return ', '.join(f'{field} {value}' for field, value in zip(self._fields, self) if value) or 'OK'

    @property
    def is_refusal(self) -> bool:
        return bool('Carillon' in self.message or REFUSED_BY_SERVER.match(self.message) or
                    (self.error == ER.NOT_SUPPORTED_YET and not NOT_IN_THIS_VERSION.match(self.message)))


def is_announced(warning: tuple[str, ...]) -> bool:
    """The manual promises a warning for a table that gets InnoDB, and for what strict mode lets pass. It also says that a node
    logs rows in any binlog_format, which MariaDB warns of, and which leaves no statement unsafe."""
    return int(warning[1]) in (ER.WARN_USING_OTHER_HANDLER, ER.NOT_SUPPORTED_YET, UNSAFE_STATEMENT) or 'binlog format' in warning[2]


def is_in_transaction(connection: Connection) -> bool:
    return bool(connection.link.server_status & SERVER_STATUS.SERVER_STATUS_IN_TRANS)


class Sessions:
    """Those of one program, on the nodes or on the plain server."""

    def __init__(self, servers: Nodes) -> None:
        self.servers = servers
        self.connections: dict[tuple[str, int], Connection] = {}

    def connection(self, step: Step) -> Connection:
        if (step.client, step.node) not in self.connections:
            node = step.node if step.node in self.servers.numbers else 1
            self.connections[step.client, step.node] = self.servers.connect(node, account_of(step.client))
            self.connections[step.client, step.node].execute('SET lock_wait_timeout = 20, innodb_lock_wait_timeout = 20; USE test')
        return self.connections[step.client, step.node]

    def ask(self, step: Step, index: int) -> Answer:
        """The number of the step decides the time, and the values of RAND()."""
        connection = None
        try:
            connection = self.connection(step)
            connection.execute(f'SET timestamp = {FIRST_SECOND + index}.25, rand_seed1 = {index * 7654321}, rand_seed2 = {index * 1234567}')
            rows = tuple(sorted(map(str, connection.execute(step.sql))))
            result, is_open = connection.link._result, is_in_transaction(connection)  # PyMySQL has no other way to the whole OK packet
            warnings = connection.rows('SHOW WARNINGS LIMIT 64') if result.warning_count else []
            return Answer(OK, rows, result.affected_rows, result.insert_id, is_open, '',
                          WARNING_COUNT.sub(b'', result.message or b'')[1:],
                          tuple(warning for warning in warnings if not is_announced(warning)))
        except pymysql.MySQLError as error:
            if isinstance(error, pymysql.InterfaceError) or error.args[0] in CLIENT_ERRORS:
                raise
            if connection:
                connection.link.ping(reconnect=False)  # an error has no flags
            message = INTERMEDIATE_TABLE.sub('#sql', error.args[1])
            return Answer(error.args[0], is_in_transaction=bool(connection and is_in_transaction(connection)),
                          message=DUPLICATE_IN_DDL.sub('a value', message) if 'UNIQUE' in step.sql else message)

    def next_keys(self, step: Step) -> object:
        if self.servers.kind == 'mysql':
            self.connection(step).execute('SET information_schema_stats_expiry = 0')
        return self.connection(step).rows(NEXT_KEYS)

    def close(self) -> None:
        for connection in self.connections.values():
            connection.close()


def difference_of(step: Step, ours: Answer, plain: Answer) -> Finding | None:
    for field, one, other in zip(Answer._fields, ours, plain):
        if one != other:
            kind = f'error {one} instead of {other}' if field == 'error' else f'other {field.replace("_", " ")}'
            return Finding(kind, f'{step}\nthe cluster gives {ours!s:.900}\none server gives {plain!s:.900}')
    return None


def dump(servers: Nodes, node: int) -> list[str]:
    accounts = [SALTED_HASH.sub('a hash', line) for line in dumps.accounts(servers, node)]
    statements = dumps.statements(servers, node, dumps.NEXT_KEY)
    return ([IMPLIED_DEFAULT.sub('', each) for each in statements] if servers.kind == 'mariadb' else statements) + accounts


class Comparison:
    """Plays one program. `counts` tells what was compared, so that a blind judge shows."""

    def __init__(self, nodes: Nodes, server: Plain, counts: Counter[str], refusals: Counter[str]) -> None:
        self.nodes, self.server, self.counts, self.refusals = nodes, server, counts, refusals
        self.cluster, self.plain = Sessions(nodes), Sessions(server)
        self.answers: dict[int, tuple[int, str]] = {}
        self.steps_begun = 0
        self.has_other_keys = False
        # After other words both sides still have the same data. So the program goes on, and fails with them if nothing graver follows.
        self.other_words: tuple[int, Finding] | None = None

    def leave_out(self, step: Step, ours: Answer) -> None:
        """The plain server does not get the statement, but its transaction ends or begins like that of the cluster."""
        if ours.is_refusal:
            self.refusals[NAMES_IN_REFUSAL.sub('...', ours.message).split('\n')[0][:130]] += 1
        self.counts['refusals' if ours.is_refusal else 'conflicts'] += 1
        if not ours.is_in_transaction:
            # DDL commits before it runs, unless that commit is what has been refused.
            is_of_rows = ours.message.startswith(REFUSED_ROWS) and not step.sql.startswith(('CREATE', 'ALTER'))
            has_committed = ours.is_refusal and step.sql != 'COMMIT' and not ours.message.startswith(REFUSED_COMMIT) and not is_of_rows
            self.plain.connection(step).execute('COMMIT' if has_committed else 'ROLLBACK')
        elif not is_in_transaction(self.plain.connection(step)):
            self.plain.connection(step).execute('BEGIN')
        self.has_other_keys = self.cluster.next_keys(step) != self.plain.next_keys(step)

    def compare(self, step: Step) -> None:
        ours = self.cluster.ask(step, self.steps_begun)
        self.answers.setdefault(self.steps_begun - 1, (ours.error, ours.message))
        if ours.is_refusal or ours.error == ER.LOCK_DEADLOCK:
            self.leave_out(step, ours)
            return
        if step.client == 'operator' and step.node > 1:  # the plain server has got that setting with the first node
            return
        self.server.refresh(self.plain.connection(step))
        plain = self.plain.ask(step._replace(sql=self.server.with_innodb(step.sql)), self.steps_begun)
        if not (finding := difference_of(step, ours, plain)):
            self.counts['errors' if ours.error else 'results'] += 1
        elif finding.kind in OTHER_WORDS:
            self.other_words = self.other_words or (self.steps_begun, finding)
        else:
            raise finding

    def play(self, program: Program) -> None:
        """A session commits before another one goes on, so nobody waits for a lock. The program ends early if a statement has used up
        keys and was then refused at its commit."""
        with closing(self.cluster), closing(self.plain):
            for step, following in itertools.zip_longest(program.steps, program.steps[1:], fillvalue=SETTLE):
                self.steps_begun += 1
                self.compare(step)
                if self.has_other_keys or (step.client, step.node) != (following.client, following.node):
                    if is_in_transaction(self.cluster.connection(step)):
                        self.compare(step._replace(sql='COMMIT'))
                    judge.require_settled(self.nodes)
                if self.has_other_keys:
                    self.counts['shortened'] += 1
                    break

    def require_same_dumps(self) -> None:
        expected = dump(self.server, 1)
        for node in self.nodes.numbers:
            if difference := judge.first_difference(dump(self.nodes, node), expected):
                raise Finding('other dump', f'n{node} has {difference[0]!r}, and one server has {difference[1]!r}')
            self.counts['dumps'] += 1
            self.counts['rows'] += sum(line.startswith('INSERT INTO') for line in expected)

    def play_and_judge(self, program: Program) -> None:
        try:
            try:
                self.play(program)
            finally:
                self.nodes.restore_variables()
                self.server.restore_variables()
            judge.require_members(self.nodes)
            self.require_same_dumps()
        except pymysql.MySQLError as error:
            judge.require_members(self.nodes)
            raise Finding('not judged', f'a connection or a statement of the judge has failed: {error}') from error
        if self.other_words:
            self.steps_begun, finding = self.other_words
            raise finding


class Lockstep:
    """Starts a plain server when a program needs it."""

    def __init__(self, nodes: Nodes) -> None:
        self.nodes = nodes
        self.server = Plain(nodes)
        self.counts: Counter[str] = Counter()
        self.refusals: Counter[str] = Counter()

    def close(self) -> None:
        self.server.discard()

    def prepare(self, program: Program) -> None:
        self.nodes.prepare()
        usual = self.nodes.first_variables[1]
        for option in self.nodes.of_last_node:  # its appliers keep their own
            name = option if option in usual else option.replace('transaction_', 'tx_')
            self.nodes.set_global(self.nodes.numbers[-1], name, usual[name])
        writer = next((step.node for step in program.steps if step.client != 'operator'), 1)
        self.server.prepare()
        if self.nodes.first_variables[writer]['log_bin'] == 'OFF':
            self.server.set_global(1, 'log_bin_trust_function_creators', '1')

    def run(self, program: Program) -> Verdict:
        self.prepare(program)
        comparison, began = Comparison(self.nodes, self.server, self.counts, self.refusals), time.monotonic()
        try:
            comparison.play_and_judge(program)
        except Finding as finding:
            is_broken = finding.kind in ('node lost', 'hang', 'not judged')
            verdict = Verdict(program._replace(steps=program.steps[:comparison.steps_begun]), finding,
                              self.nodes.logged_errors() + self.nodes.logged_warnings(), comparison.answers, time.monotonic() - began)
            if is_broken:
                self.nodes.discard()
                self.server.discard()
            return verdict
        return Verdict(program, None, [], comparison.answers, time.monotonic() - began)

    def __str__(self) -> str:
        counts = self.counts
        return '\n'.join((f'equal to one plain server: {counts["results"]} results, {counts["errors"]} errors, and {counts["dumps"]} dumps '
                          f'with {counts["rows"]} rows',
                          f'not compared: {counts["conflicts"]} statements with error 1213, {counts["refusals"]} refusals, '
                          f'and the ends of {counts["shortened"]} programs',
                          *(f'{count:8} times {text}' for text, count in self.refusals.most_common())))
