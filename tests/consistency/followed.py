# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Plays programs to a server without the plugin, which a cluster follows. The nodes must then be equal, and have that server's rows."""
import re
import time

from rig import LogTail, mysql
from rig.mysql_source import Source, change_source, create_account

from consistency import judge
from consistency.campaign import Verdict
from consistency.judge import Finding
from consistency.nodes import ANSWER_SECONDS, BASE, PLACE, SYSTEM_SCHEMAS, Connection, Nodes, quoted
from consistency.player import Player
from consistency.program import Program

REFUSED = '1235'
STOPPED_BY_ANOTHER_WORKER = 3030
WORKER_ERRORS = ('SELECT last_error_number, last_error_message FROM performance_schema.replication_applier_status_by_worker '
                 f'WHERE last_error_number NOT IN (0, {STOPPED_BY_ANOTHER_WORKER})')


class SourceAsNodes(Nodes):
    """The sessions of all three nodes of a program go to the one source."""

    def start(self) -> None:
        self.cluster = self.running.enter_context(Source('followed', BASE + 50, **self.settings).running())
        admin = self.connect(1, 'root')
        self.running.callback(admin.close)
        self.admins = dict.fromkeys(self.numbers, admin)
        admin.execute('SET lock_wait_timeout = 20, foreign_key_checks = 0')
        create_account(self.cluster)
        self.create_player()
        self.first_accounts, self.first_state = self.accounts(), self.system_state()
        self.first_variables = {node: dict(admin.rows('SHOW GLOBAL VARIABLES')) for node in self.numbers}
        self.is_started = True

    def socket(self, node: int) -> str:
        return self.cluster.socket(1)

    def settle(self) -> None:
        """A lone server has all that it has committed."""


class Followed:
    """A plain replica follows the source, too. It tells whether a channel has stopped, or rows differ, by a fault of MySQL itself."""

    def __init__(self) -> None:
        self.source, self.nodes = SourceAsNodes('mysql'), Nodes('mysql')
        self.compared = 0

    def __enter__(self) -> 'Followed':
        return self

    def __exit__(self, *failure: object) -> None:
        self.discard()

    def discard(self) -> None:
        self.nodes.discard()
        self.source.discard()

    def start(self) -> None:
        PLACE.mkdir(parents=True, exist_ok=True)
        self.nodes.start()
        self.source.start()
        control = mysql.Servers('control', 1, BASE + 60, **self.nodes.settings)
        self.source.running.enter_context(control.running())
        self.control = Connection(control.socket(1), 'root')
        self.source.running.callback(self.control.close)
        for admin in (*self.nodes.admins.values(), self.control):
            admin.execute(f'{change_source(BASE + 51)}; START REPLICA')
        self.catch_up()
        self.nodes.first_accounts, self.nodes.player = self.nodes.accounts(), self.nodes.describe_player()

    def follow(self, admin: Connection) -> dict[str, tuple[str, ...]]:
        """Waits for the source, and skips each transaction that stops the channel. Returns their errors by their GTIDs."""
        wanted, errors = self.source.admins[1].rows('SELECT @@global.gtid_executed')[0][0], {}
        ends = time.monotonic() + 2 * ANSWER_SECONDS
        while admin.rows(f"SELECT WAIT_FOR_EXECUTED_GTID_SET('{wanted}', 0.1)") != [('0',)]:
            if time.monotonic() > ends:
                raise Finding('hang', f'a replica does not reach {wanted}')
            if admin.rows('SELECT service_state FROM performance_schema.replication_applier_status') == [('OFF',)]:
                missing = admin.rows(f"SELECT GTID_SUBTRACT('{wanted}', @@global.gtid_executed)")[0][0]
                first = re.findall(r'^[-\w]+:\d+', missing)[0]
                errors[first] = (admin.rows(WORKER_ERRORS) or [('0', 'the channel has stopped')])[0]
                admin.execute(f"SET gtid_next = '{first}'; BEGIN; COMMIT; SET gtid_next = AUTOMATIC; START REPLICA")
        return errors

    def catch_up(self) -> tuple[dict[str, tuple[str, ...]], ...]:
        """n1 has started its channel first, and so replicates."""
        errors = self.follow(self.nodes.admins[1]), self.follow(self.control)
        judge.require_settled(self.nodes)
        return errors

    def prepare(self) -> None:
        if self.source.is_started:
            is_clean = self.source.clean()
            self.catch_up()
            if not is_clean or not self.nodes.clean():
                self.discard()
        if not self.source.is_started:
            self.start()
        self.nodes.logs = {node: LogTail(self.nodes.cluster, node) for node in self.nodes.numbers}
        self.nodes.empty_contents = None
        self.source.admins[1].execute('CREATE DATABASE test')

    def require_rows_of_control(self) -> None:
        tables = f"SELECT table_schema, table_name FROM information_schema.tables WHERE table_schema NOT IN {SYSTEM_SCHEMAS} ORDER BY 1, 2"
        queries = [tables, 'SELECT user, host, db, routine_name, proc_priv FROM mysql.procs_priv',
                   *(f'SELECT * FROM {quoted(schema)}.{quoted(table)}' for schema, table in
                     self.control.rows(tables.replace('WHERE', "WHERE table_type = 'BASE TABLE' AND")))]
        for query in queries:
            expected, found = (sorted(map(str, admin.execute(query))) for admin in (self.control, self.nodes.admins[2]))
            if expected != found:
                raise Finding('cluster differs', f'{query} gives {str(expected)[:400]} on a plain replica, and {str(found)[:400]} on n2')
        self.compared += 1

    def require_sound(self) -> None:
        """After a transaction that the cluster has refused, later ones may fail, and the nodes can only be compared with each other."""
        ours, plain = self.catch_up()
        own = [error for gtid, error in ours.items() if gtid not in plain]
        judge.require_members(self.nodes)
        if own and own[0][0] != REFUSED and 'Carillon' not in own[0][1] and 'wsrep_strict_mode' not in own[0][1]:
            raise Finding('channel stopped', ' '.join(own[0]))
        judge.require_clean_check(self.nodes)
        judge.require_first_tries(self.nodes)
        if ours.keys() == plain.keys():
            self.require_rows_of_control()

    def run(self, program: Program) -> Verdict:
        self.prepare()
        began, player = time.monotonic(), Player(self.source, program)
        try:
            player.play()
            self.source.restore_variables()
            self.require_sound()
        except Finding as finding:
            evidence = self.nodes.logged_errors() + (self.nodes.busy_threads() if finding.kind == 'hang' else [])
            self.discard()
            return Verdict(program, finding, evidence, dict(player.answers), time.monotonic() - began)
        return Verdict(program, None, [], player.answers, time.monotonic() - began)
