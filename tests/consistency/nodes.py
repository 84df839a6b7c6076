# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Scratch nodes of MySQL or MariaDB, which serve one program after the other. They are replaced only where a program has broken them."""
import argparse
import os
import re
import shutil
from collections.abc import Iterator, Sequence
from contextlib import AbstractContextManager, ExitStack, closing, contextmanager, nullcontext
from pathlib import Path
from typing import Any

import pymysql
from pymysql.constants import CLIENT, ER

from rig import Cluster, LogTail
from rig.binlogs import LOGGING
from rig.clusters import PATIENT_RING
from rig.disk import MemoryDisk
from rig.host import scratch, worker_port
from rig.mysql import SERIES, Settings
from rig.mysql_groups import running_group

from consistency import free_space
from consistency.program import ENCODING

PLACE = Path(scratch('tests'), 'consistency')
BASE = int(os.environ.get('BASE', worker_port(27100)))
# `galera` is MariaDB with Galera's provider. It tells whether a finding with MariaDB is the server's own.
KINDS = ('mysql', 'mariadb', 'galera')
SYSTEM_SCHEMAS = "('mysql', 'sys', 'information_schema', 'performance_schema')"
# No statement can read or write a file, and no event writes while the judge compares. Generated functions do not declare what they
# do, which a binary log would require. The other settings save processor time.
MYSQL_SETTINGS = {'secure_file_priv': 'NULL', 'local_infile': 'OFF', 'event_scheduler': 'OFF', 'innodb_log_writer_threads': 'OFF',
                  'innodb_sync_spin_loops': 0, 'loose_innodb_redo_log_capacity': '32M', 'log_bin_trust_function_creators': 'ON'}
MARIADB_OPTIONS = '--character-set-server=utf8mb4 --innodb-log-file-size=32M'
# The last node of an uneven cluster starts with these, so its appliers have them, too. SET GLOBAL reaches only sessions that begin later.
UNEVEN: Settings = {
    'lock_wait_timeout': 1, 'innodb_lock_wait_timeout': 1, 'innodb_default_row_format': 'compact', 'innodb_strict_mode': 'OFF',
    'transaction_isolation': 'READ-COMMITTED', 'automatic_sp_privileges': 'OFF', 'explicit_defaults_for_timestamp': 'OFF',
    'collation_server': 'utf8mb4_bin', 'sql_mode': 'PIPES_AS_CONCAT', 'group_concat_max_len': 4, 'max_sort_length': 64}
UNEVEN_MARIADB: Settings = {**UNEVEN, 'lock_wait_timeout': 0, 'innodb_lock_wait_timeout': 0,
                            'old_passwords': 'ON', 'sql_mode': 'NO_UNSIGNED_SUBTRACTION', 'system_versioning_alter_history': 'KEEP'}
# This table keeps an engine other than InnoDB, and each node has its own rows.
LOCAL_TABLE = 'local_rows'
OPTIONS = f'carillon.local_tables=test.{LOCAL_TABLE};{PATIENT_RING}'
ANSWER_SECONDS = 60
# The tables of programs are small. With this threshold their DDL opens nevertheless, often just as it ends.
PASS_AFTER_MS = 2
# What a program may have changed beside its databases and accounts. Undoing that is not worth the code, so the nodes are replaced.
SYSTEM_STATE = ("SELECT table_name, engine FROM information_schema.tables WHERE table_schema = 'mysql' ORDER BY 1",
                'CHECKSUM TABLE mysql.db, mysql.tables_priv, mysql.columns_priv, mysql.procs_priv, mysql.func, mysql.plugin',
                'SHOW CREATE TABLE mysql.user', 'SHOW CREATE TABLE mysql.db', 'SHOW GRANTS FOR root@localhost')
# All that `carillon check` compares, for nodes that have no tables of users.
CONTENTS = (f'SELECT * FROM information_schema.schemata WHERE schema_name NOT IN {SYSTEM_SCHEMAS}',
            *(f'SELECT COUNT(*) FROM information_schema.{kind}s WHERE {kind}_schema NOT IN {SYSTEM_SCHEMAS}'
              for kind in ('table', 'routine', 'event')),
            'SELECT * FROM mysql.user ORDER BY user, host', SYSTEM_STATE[1])


def series_of_nodes(option: str) -> list[str]:
    series = option.split(',')
    if len(series) < 2 or not set(series) <= set(SERIES):
        raise argparse.ArgumentTypeError(f'name two or more nodes, each by one of {", ".join(SERIES)}')
    return series


def quoted(name: str) -> str:
    return '`' + name.replace('`', '``') + '`'


class Connection:
    """A session that sends statements byte for byte, and gives every value as text."""

    def __init__(self, socket: str, user: str, seconds: float | None = ANSWER_SECONDS) -> None:
        self.link = pymysql.connect(unix_socket=socket, user=user, autocommit=None, charset='utf8mb4', use_unicode=False, conv={},
                                    client_flag=CLIENT.MULTI_STATEMENTS, read_timeout=seconds, max_allowed_packet=1 << 30)
        self.link.encoding = 'latin-1'  # the names of columns come in whatever character set the session has chosen

    def execute(self, sql: str) -> Any:
        """The rows of the first result, as bytes."""
        with self.link.cursor() as cursor:
            cursor.execute(sql.encode(**ENCODING))
            return cursor.fetchall()

    def rows(self, sql: str) -> list[tuple[str, ...]]:
        return [tuple('NULL' if value is None else value.decode(**ENCODING) for value in row) for row in self.execute(sql)]

    def close(self) -> None:
        if self.link.open:
            self.link.close()


@contextmanager
def mariadb_nodes(provider: str, count: int, options: str, of_last_node: Settings) -> Iterator[Cluster]:
    place = PLACE / provider
    cluster = Cluster(provider, RIG=str(place), BASE=str(BASE), NODES=str(count), POOL='64M', OPTS=options,
                      EXTRA=f'{MARIADB_OPTIONS} --secure-file-priv={place}/n1/tmp', START_FROM='copies')
    # The first node has no binary log, since the server then takes other paths. The judge compares the logs of the others.
    cluster.settings |= {f'EXTRA{node}': LOGGING for node in cluster.nodes[1:]}
    cluster.settings[f'EXTRA{count}'] = ' '.join([LOGGING, *(f'--{name}={value}' for name, value in of_last_node.items())])
    cluster.wipe()
    try:
        cluster.up()
        yield cluster
    finally:
        cluster.end()


class Nodes:
    """`admins` has a session of root on each node. It stays open, so that it keeps its privileges whatever a program does to accounts."""

    def __init__(self, kind: str, count: int = 3, pass_after_ms: int = PASS_AFTER_MS, series: Sequence[str] = (),
                 is_uneven: bool = False, varies_space: bool = False, **mysql_settings: object) -> None:
        self.kind, self.numbers, self.settings = kind, range(1, (len(series) or count) + 1), {**MYSQL_SETTINGS, **mysql_settings}
        self.pass_after_ms, self.series = pass_after_ms, series
        self.of_last_node: Settings = {} if not is_uneven else UNEVEN if kind == 'mysql' else UNEVEN_MARIADB
        self.varies_space = varies_space
        self.running = ExitStack()
        self.is_started = False
        self.admins: dict[int, Connection] = {}
        self.logs: dict[int, LogTail] = {}
        self.first_binlogs: dict[int, str] = {}  # of the present program

    @property
    def has_several_series(self) -> bool:
        return len(set(self.series)) > 1

    def __enter__(self) -> 'Nodes':
        return self

    def __exit__(self, failure: type[BaseException] | None, *_: object) -> None:
        self.discard()
        if not failure:
            shutil.rmtree(PLACE, ignore_errors=True)

    def discard(self) -> None:
        """Kills the nodes. The next program gets new ones."""
        self.running.close()
        self.is_started = False

    def start(self) -> None:
        PLACE.mkdir(parents=True, exist_ok=True)
        if self.varies_space:
            self.disk = self.running.enter_context(closing(MemoryDisk(PLACE)))
        if self.kind == 'mysql':
            servers = running_group(PLACE / 'mysql', BASE, len(self.numbers), self.series, {self.numbers[-1]: self.of_last_node},
                                    wsrep_provider_options=OPTIONS, **self.settings)
        elif self.kind == 'mariadb':
            servers = mariadb_nodes('carillon', len(self.numbers),
                                    f'{OPTIONS};carillon.ddl.pass_after=PT{self.pass_after_ms / 1000:.3f}S',
                                    self.of_last_node)
        else:
            servers = mariadb_nodes('galera', len(self.numbers), '', self.of_last_node)
        self.attach(self.running.enter_context(servers))

    def varying_space(self, seed: str) -> AbstractContextManager[None]:
        return free_space.varying(self.disk, self.cluster, seed) if self.varies_space else nullcontext()

    def attach(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.open_sessions()

    def open_sessions(self) -> None:
        """Also creates the account of programs. `discard` closes the sessions."""
        for node in self.numbers:
            self.admins[node] = self.connect(node, 'root')
            self.running.callback(self.admins[node].close)
            self.admins[node].execute('SET lock_wait_timeout = 20, foreign_key_checks = 0, sql_mode = ""')
        self.create_player()
        self.settle()
        self.first_accounts, self.first_state = self.accounts(), self.system_state()
        self.first_variables = {node: dict(admin.rows('SHOW GLOBAL VARIABLES')) for node, admin in self.admins.items()}
        self.is_started = True

    def socket(self, node: int) -> str:
        return self.cluster.socket(node)

    def connect(self, node: int, user: str, seconds: float | None = ANSWER_SECONDS) -> Connection:
        return Connection(self.socket(node), user, seconds)

    def create_player(self) -> None:
        grant = 'GRANT ALL ON *.* TO player@localhost WITH GRANT OPTION'
        if self.has_several_series:
            grant = f"SET GLOBAL wsrep_strict_mode = 'PERMISSIVE'; {grant}; SET GLOBAL wsrep_strict_mode = DEFAULT"
        self.admins[1].execute(f'DROP USER IF EXISTS player@localhost; CREATE USER player@localhost; {grant}')
        self.player = self.describe_player()

    def describe_player(self) -> object:
        return self.admins[1].rows("SELECT * FROM mysql.user WHERE user = 'player'")

    def accounts(self, node: int = 1) -> set[tuple[str, ...]]:
        is_role = "'N'" if self.kind == 'mysql' else 'is_role'
        return set(self.admins[node].rows(f'SELECT user, host, {is_role} FROM mysql.user'))

    def system_state(self) -> object:
        return [self.admins[1].rows(sql) for sql in SYSTEM_STATE]

    def contents(self) -> object:
        return [admin.rows(sql) for admin in self.admins.values() for sql in CONTENTS]

    def are_empty(self) -> bool:
        """Whether every node is as `prepare` has left it."""
        return self.contents() == self.empty_contents

    def settle(self) -> None:
        """Waits until every node has applied all that was committed anywhere."""
        for admin in self.admins.values():
            admin.execute('SET wsrep_sync_wait = 1; SELECT COUNT(*) FROM mysql.plugin; SET wsrep_sync_wait = 0')

    def await_row_formats(self) -> None:
        """The guard holds CREATE TABLE ... SELECT until the other nodes have heard of this node's default row format."""
        for admin in self.admins.values() if self.kind == 'mariadb' else ():
            try:
                admin.execute('CREATE TABLE test.never (n INT CHECK (n = 0)) ENGINE=InnoDB SELECT 1 n')
            except pymysql.MySQLError as error:
                if error.args[0] not in (ER.NOT_SUPPORTED_YET, ER.CONSTRAINT_FAILED):
                    raise

    def logging_nodes(self) -> list[int]:
        """The nodes of MariaDB whose binary logs get all write sets."""
        return [node for node, admin in self.admins.items()
                if self.kind == 'mariadb' and admin.rows('SELECT @@log_bin AND @@log_slave_updates') == [('1',)]]

    def prepare(self) -> None:
        """Afterwards the nodes have the empty database `test`, and nothing of an earlier program."""
        if self.is_started and not self.clean():
            self.discard()
        if not self.is_started:
            self.start()
        self.admins[1].execute('CREATE DATABASE test')
        self.settle()
        self.await_row_formats()
        self.begin_logs()
        self.empty_contents = self.contents()

    def begin_logs(self) -> None:
        self.logs = {node: LogTail(self.cluster, node) for node in self.numbers}
        for node in self.logging_nodes():
            self.admins[node].execute('FLUSH LOCAL BINARY LOGS')
            self.first_binlogs[node] = self.admins[node].rows('SHOW MASTER STATUS')[0][0]

    def clean(self) -> bool:
        """Tells whether the nodes are as good as new."""
        admin = self.admins[1]
        try:
            for schema, in admin.rows(f'SELECT schema_name FROM information_schema.schemata WHERE schema_name NOT IN {SYSTEM_SCHEMAS}'):
                if self.kind == 'mysql' and 'READ ONLY=1' in admin.rows(f'SHOW CREATE DATABASE {quoted(schema)}')[0][1]:
                    admin.execute(f'ALTER DATABASE {quoted(schema)} READ ONLY = 0')
                admin.execute(f'DROP DATABASE {quoted(schema)}')
            for user, host, is_role in self.accounts() - self.first_accounts:
                admin.execute(f'DROP ROLE {quoted(user)}' if is_role == 'Y' else f'DROP USER {quoted(user)}@{quoted(host)}')
            for server, in admin.rows('SELECT server_name FROM mysql.servers'):
                admin.execute(f'DROP SERVER {quoted(server)}')
            if self.kind == 'mysql':
                for name, in admin.rows("SELECT name FROM information_schema.innodb_tablespaces WHERE space_type = 'General'"):
                    if name != 'mysql':
                        admin.execute(f'DROP TABLESPACE {quoted(name)}')
            if self.describe_player() != self.player:
                self.create_player()
            self.settle()
            return self.accounts() == self.first_accounts and self.system_state() == self.first_state
        except pymysql.MySQLError as error:
            print(f'New nodes are started, as the old ones cannot be cleaned: {error}', flush=True)
            return False

    def restore_variables(self) -> None:
        """Undoes SET GLOBAL, which could keep the judge from its work."""
        for node, admin in self.admins.items():
            for name, value in admin.rows('SHOW GLOBAL VARIABLES'):
                first = self.first_variables[node].get(name, value)
                if value != first and not re.match('gtid_|wsrep_', name):
                    self.set_global(node, name, first)

    def set_global(self, node: int, name: str, value: str) -> None:
        literal = value if re.fullmatch(r'[\d.]+', value) else f"'{value}'" if value or name != 'default_tmp_storage_engine' else 'NULL'
        self.admins[node].execute(f'SET GLOBAL {name} = {literal}')

    def busy_threads(self) -> list[str]:
        """Shows who waits for what after a hang."""
        found = []
        for node, admin in self.admins.items():
            try:
                threads = admin.rows('SHOW PROCESSLIST')
            except pymysql.MySQLError as error:
                threads = [('no answer', str(error))]
            found += [f'n{node}: {" ".join(" | ".join(thread).split())}' for thread in threads if 'Sleep' not in thread]
        return found

    def logged_warnings(self) -> list[str]:
        """The provider's latest warnings tell whether a node was dropped or too far behind. Such a node refuses causal reads at once."""
        return [f'n{node}: {line[:600]}' for node, log in self.logs.items()
                for line in log.lines(r'(?i)\[Warning\].*(wsrep|carillon)')[-5:]]

    def logged_errors(self) -> list[str]:
        """The errors with which each node has left, or else its latest ones. MariaDB also logs each DDL that fails on all nodes."""
        found = []
        for node, log in self.logs.items():
            lines = log.lines(r'\[ERROR\]|got signal|Assertion|BF-BF')
            end = next((index + 1 for index, line in enumerate(lines) if re.search('Inconsistency|got signal|BF-BF', line)), len(lines))
            found += [f'n{node}: {line[:600]}' for line in lines[:end][-3:]]
        return found
