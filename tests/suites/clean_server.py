# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Undoes what a test of MariaDB's left at a server, which is much quicker than a new server."""
import re
import shutil
from collections.abc import Callable
from pathlib import Path

import pymysql

from rig import require

SYSTEM = ('mysql', 'sys', 'information_schema', 'performance_schema')
# Tables and variables that the server changes by itself.
OWN = re.compile(r'wsrep_.*|innodb_.*_stats|.*_log|transaction_registry|gtid_.*')
NOT_EMPTY, NO_SUCH_THREAD = 1010, 1094


class CleanServer:
    """The server as it is now. Nothing that is done here replicates."""

    def __init__(self, connect: Callable[[], pymysql.Connection]) -> None:
        self.connect = connect
        with connect() as self.connection:
            self.variables = dict(self.rows('show global variables'))
            self.tables = [name for name, kind in self.rows('show full tables from mysql') if kind != 'VIEW' and not OWN.fullmatch(name)]
            self.contents = {name: self.rows(f'select * from mysql.{name}') for name in self.tables}
            self.sums, self.shape = self.checksums(), self.found_shape()

    def rows(self, statement: str) -> tuple:
        with self.connection.cursor() as cursor:
            cursor.execute(statement)
            return cursor.fetchall()

    def checksums(self) -> dict[str, int]:
        found = self.rows('checksum table ' + ', '.join(f'mysql.{name}' for name in self.tables))
        return {name.removeprefix('mysql.'): checksum for name, checksum in found}

    def found_shape(self) -> tuple:
        # An empty table has the same checksum whatever its definition.
        definitions = [self.rows(f'show create table mysql.{name}') for name in self.tables if name.endswith('_stats')]
        return (definitions, self.rows('show tables from mysql'), self.rows('select count(*) from information_schema.plugins'),
                self.rows("show status like 'wsrep_local_state_comment'"), self.rows('xa recover'))

    def restore(self) -> None:
        """Fails where only a new server helps."""
        with self.connect() as self.connection:
            self.rows("set wsrep_on = 0, sql_mode = '', lock_wait_timeout = 5, foreign_key_checks = 0, tx_read_only = 0")
            self.end_sessions()
            for name, value in self.rows('show global variables'):
                before = self.variables.get(name, value)
                if value != before and not name.startswith('gtid_'):
                    self.rows(f'set global {name} = {before if re.fullmatch(r"-?[0-9.]+", before) else repr(before)}')
            for (name,) in self.rows('show databases'):
                if name not in SYSTEM:
                    self.drop(name)
            self.restore_tables()
            require(self.found_shape() == self.shape, 'other system tables, plugins or state')
            for name in ('test', 'mtr'):
                self.rows(f'create database {name} character set latin1')
            self.rows('create procedure mtr.add_suppression(pattern varchar(255)) begin end')  # nobody looks at the server's log here
            self.rows('flush tables')
            self.rows('flush privileges, status, user_resources')

    def end_sessions(self) -> None:
        for (number,) in self.rows("select id from information_schema.processlist where id != connection_id() "
                                   "and user not in ('system user', 'event_scheduler', 'unauthenticated user')"):
            try:
                self.rows(f'kill {number}')
            except pymysql.OperationalError as error:
                if error.args[0] != NO_SUCH_THREAD:
                    raise

    def drop(self, name: str) -> None:
        try:
            self.rows(f'drop database `{name.replace("`", "``")}`')
        except pymysql.OperationalError as error:
            if error.args[0] != NOT_EMPTY:
                raise
            shutil.rmtree(Path(self.variables['datadir'], name))  # what a test wrote there with SELECT INTO OUTFILE

    def restore_tables(self) -> None:
        changed = [name for name, checksum in self.checksums().items() if checksum != self.sums[name]]
        for name in changed:
            self.rows(f'delete from mysql.{name}')
            if self.contents[name]:
                self.rows(f'insert into mysql.{name} values ' + ', '.join(map(self.connection.escape, self.contents[name])))
        require(not changed or self.checksums() == self.sums, f'other columns in {", ".join(changed)}')
