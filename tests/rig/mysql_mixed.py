# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A group whose nodes are stock MySQL or Debian's MariaDB, and come and go."""
import os
import subprocess
from collections.abc import Callable

from rig import mariadb, require, until
from rig.host import give_to_server
from rig.launcher import Command
from rig.mysql import HOME, PLACE, Group, Settings

MEMBERS_MAX = 5


class MixedGroup(Group):
    """Begins as two nodes of MySQL. `nodes` are the members."""

    def __init__(self, label: str) -> None:
        super().__init__(label, 2)
        self.nodes = list(self.nodes)
        self.mariadbs: set[int] = set()
        self.settings['PROVIDER'] = f'{PLACE}/dist/lib/libcarillon.so'
        self.common['loose_innodb_native_foreign_keys'] = 'ON'  # as a mixed group needs it of MySQL 9.7

    def group_places(self, node: int, *options: object, has_http: bool = True) -> Settings:
        members = ','.join(f'127.0.0.1:{self.port(1 + other)}' for other in range(MEMBERS_MAX))
        return {**super().group_places(node, *options), 'wsrep_cluster_address': f'gcomm://{members}'}

    def prepare_node(self, node: int) -> Command:
        if node not in self.mariadbs:
            return super().prepare_node(node)
        give_to_server(self.directory(node))
        if not (self.directory(node) / 'data').exists():
            mariadb.copy_empty_data(self.directory(node) / 'data')
        return mariadb.configure(self, node, {**self.places(node), **mariadb.server_settings(self), **self.group_places(node)}, [])

    def is_up(self, node: int) -> bool:
        return super().is_up(node) and self.status(node, 'wsrep_local_state_comment') == 'Synced'

    def drained(self, node: int) -> None:
        until(lambda: self.is_up(node), f'{self.label}: n{node} has caught up', 60)
        super().drained(node)

    def copy(self, *nodes: int) -> subprocess.CompletedProcess[str]:
        """Runs carillon-copy with the client programs that the last node's machine would have."""
        files = [self.directory(node) / 'client.cnf' for node in nodes]
        for node, file in zip(nodes, files):
            file.write_text(f'[client]\nuser = root\nsocket = {self.socket(node)}\n', encoding='utf-8')
        path = os.environ['PATH'] if nodes[-1] in self.mariadbs else f'{HOME}/bin:{os.environ["PATH"]}'
        return subprocess.run([PLACE / 'dist/bin/carillon-copy', *files], env={**os.environ, 'PATH': path}, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, text=True, timeout=300, check=False)

    def bring(self, node: int, source: int, meanwhile: Callable[[], None] = lambda: None) -> None:
        """The first node of the other kind, as docs/migrate-mysql.md has it."""
        if source not in self.mariadbs:
            self.mariadbs.add(node)
        self.launch(node)
        self.await_end(node)
        require('ready for carillon-copy' in self.log_since(node, 0), f'n{node} has ended for another reason, see {self.log_file(node)}')
        self.launch(node, '--wsrep-on=OFF' if node in self.mariadbs else '--wsrep-cluster-address=')
        self.await_up(node, lambda: bool(self.sql(node, 'select 1')))
        copied = self.copy(source, node)
        if 'would lose characters' in copied.stdout:  # the programs of MySQL 8.0 need it
            self.sql(source, copied.stdout.split('On the source, ')[1])
            copied = self.copy(source, node)
        require(copied.returncode == 0, f'carillon-copy: {copied.stdout}')
        self.stop(node)
        meanwhile()
        self.settings[f'OPTS{node}'] = 'carillon.mixed_writer=no'
        self.add(node)

    def add(self, node: int) -> None:
        self.start(node)
        self.nodes.append(node)

    def retire(self, node: int) -> None:
        self.stop(node)
        self.nodes.remove(node)

    def rows(self, node: int, database: str) -> dict[str, list[str]]:
        self.drained(node)
        tables = self.sql(node, f"select table_name from information_schema.tables where table_schema = '{database}'")
        return {table: sorted(map(repr, self.sql(node, f'select * from {database}.`{table}`'))) for (table,) in tables}

    def require_equal(self, database: str) -> int:
        """By the rows, since the kinds compute other checksums."""
        first = self.rows(self.nodes[0], database)
        for node in self.nodes[1:]:
            for table, rows in self.rows(node, database).items():
                differing = sorted(set(rows) ^ set(first[table]))
                require(rows == first[table], f'{self.label}: {table} differs on n{self.nodes[0]} and n{node}: {differing[:2]}')
        return len(first)

    def require_same_gtids(self) -> None:
        for node in set(self.nodes) - self.mariadbs:
            until(lambda: self.value(node, 'select @@global.gtid_executed').count(':') == 1, f'gtid_executed of n{node} is one range')
