# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""One server without Carillon, with the settings of the nodes. It is cleaned and dumped like them."""
import shutil
from contextlib import AbstractContextManager

from rig import mysql
from rig.binlogs import LOGGING
from rig.plain_server import PlainServer
from rig.recipe import recipe

from consistency.nodes import BASE, LOCAL_TABLE, MARIADB_OPTIONS, PLACE, Connection, Nodes
from consistency.serial import rewritten

# The nodes give InnoDB to a new table of these engines, unless it is temporary or named as local.
OTHER_ENGINES = '(?:MyISAM|MEMORY|Aria)'


class Plain(Nodes):
    """It has a binary log, since the server computes all columns of a row only for that, as it does for a node."""

    def __init__(self, nodes: Nodes) -> None:
        super().__init__(nodes.kind, 1, series=nodes.series[:1])
        self.place = PLACE / 'plain'
        self.port = BASE + 70

    def server(self) -> AbstractContextManager[object]:
        if self.kind == 'mysql':
            self.cluster = mysql.Servers(self.place, 1, self.port, **self.settings)
            self.cluster.series.update(enumerate(self.series, 1))
            return self.cluster.running()
        settings = [f'--{name}={value}' for name, value in recipe('mariadb').items() if not name.startswith('wsrep_')]
        return PlainServer(str(self.place), *settings, *MARIADB_OPTIONS.split(), f'--secure-file-priv={self.place}',
                           *LOGGING.split(), port=self.port)

    def start(self) -> None:
        shutil.rmtree(self.place, ignore_errors=True)
        self.running.enter_context(self.server())
        self.open_sessions()

    def socket(self, node: int) -> str:
        return super().socket(node) if self.kind == 'mysql' else f'{self.place}/s.sock'

    def settle(self) -> None:
        """A lone server has all that it has committed."""

    def begin_logs(self) -> None:
        """Nobody reads them."""

    def refresh(self, session: Connection) -> None:
        """A session of MariaDB overlooks another's ALTER DATABASE until it enters the database anew. The guard does that before DDL."""
        if self.kind == 'mariadb':
            session.execute('USE information_schema; USE test')

    def with_innodb(self, sql: str) -> str:
        """The statement for a server that has only InnoDB. On MariaDB the default engine is also that of temporary tables."""
        if sql.startswith('CREATE TEMPORARY ') or LOCAL_TABLE in sql:
            return sql
        if self.kind == 'mariadb':
            sql = rewritten(sql, {'default_storage_engine': 'default_tmp_storage_engine'})
        return rewritten(sql, {f'ENGINE ?= ?{OTHER_ENGINES}': 'ENGINE = InnoDB',
                               f'default_storage_engine = {OTHER_ENGINES}': 'default_storage_engine = InnoDB'})
