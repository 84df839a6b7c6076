# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A MySQL server without the plugin, a cluster that follows it, and clients whose rows show a transaction that was applied twice."""
import os
import random
import re
import signal
import threading
from collections.abc import Iterable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any

import pymysql

from rig import mysql, require, until
from rig.mysql import Group, Servers
from rig.mysql_clients import run
from rig.mysql_groups import running_group

PASSWORD = 'Bell-tower-7'
SOURCE_ID = 100
# So many commits after those that a test has awaited, clients slow down. Else a server that starts would never catch up on a busy machine.
HURRY, IDLE_REST = 200, 0.4


class Source(Servers):
    """One server, with a server_id that no node has."""

    def __init__(self, label: str, base: int, **settings: object) -> None:
        super().__init__(label, 1, base, server_id=SOURCE_ID, **settings)


def change_source(port: int) -> str:
    return (f"change replication source to source_host = '127.0.0.1', source_port = {port}, source_user = 'mover', "
            f"source_password = '{PASSWORD}', source_ssl = 1, source_auto_position = 1, source_connect_retry = 1")


def create_account(source: Servers) -> None:
    source.sql(1, f"create user mover identified by '{PASSWORD}'", 'grant replication slave, backup_admin on *.* to mover')


def gtids(servers: Servers, node: int) -> str:
    return str(servers.value(node, 'select @@global.gtid_executed')).replace('\n', '')


def replica_status(servers: Servers, node: int) -> dict[str, Any]:
    with servers.connect(node, cursorclass=pymysql.cursors.DictCursor) as connection:
        return dict(run(connection, 'show replica status')[0])


def replica_errors(servers: Servers, node: int) -> str:
    """Of the channel and of its workers."""
    status = replica_status(servers, node)
    workers = servers.sql(node, 'select last_error_message from performance_schema.replication_applier_status_by_worker')
    return ' '.join(filter(None, [*(message for message, in workers), status['Last_IO_Error'], status['Last_SQL_Error']]))


def contents(servers: Servers, node: int, database: str) -> dict[str, object]:
    """The definition and the rows of each table."""
    with servers.connect(node, database=database) as connection:
        return {table: (re.sub(r' AUTO_INCREMENT=\d+', '', run(connection, f'show create table `{table}`')[0][1]),
                        sorted(map(repr, run(connection, f'select * from `{table}`'))))
                for table, _ in run(connection, "show full tables where table_type = 'BASE TABLE'")}


class Move:
    """Server 1 of `source` is the one that the cluster follows."""

    def __init__(self, source: Servers, group: Group) -> None:
        self.source, self.group = source, group

    def follow(self, nodes: Iterable[int] = ()) -> None:
        for node in nodes or self.group.nodes:
            self.group.sql(node, change_source(self.source.base + 1), 'start replica')
            self.replicating([node])

    def living(self) -> list[int]:
        return list(filter(self.group.is_running, self.group.nodes))

    def replicating(self, nodes: Iterable[int] = (), state: str = 'Running') -> int:
        """Waits until the nodes name the same living node, and returns it."""
        asked, named = list(nodes or self.living()), set[tuple[str, str]]()

        def agree() -> bool:
            named.clear()
            named.update((self.group.status(node, 'wsrep_replica_node'), self.group.status(node, 'wsrep_replica_state')) for node in asked)
            return any(named == {(f'n{node}', state)} for node in self.living())
        until(agree, f'nodes {asked} name one node whose channel is {state}', 60, 0.05)
        return int(named.pop()[0][1:])

    @contextmanager
    def cut_off(self, node: int) -> Iterator[None]:
        """Stops the sidecar. The server goes on, so its replica threads have write sets under way when the others exclude the node."""
        sidecar, = self.group.children(node)
        os.kill(sidecar, signal.SIGSTOP)
        try:
            until(lambda: self.group.status(node % 3 + 1, 'wsrep_cluster_size') == '2', f'n{node} is excluded', 60)
            yield
        finally:
            with suppress(ProcessLookupError):  # the plugin has replaced a sidecar that was silent for long
                os.kill(sidecar, signal.SIGCONT)

    def await_source(self, nodes: Iterable[int] = (), seconds: int = 60) -> None:
        wanted = gtids(self.source, 1)
        for node in nodes or self.living():
            if self.group.value(node, f"select wait_for_executed_gtid_set('{wanted}', {seconds})") != 0:
                states = {each: (self.group.status(each, 'wsrep_replica_role'), replica_errors(self.group, each)) for each in self.living()}
                require(False, f'n{node} has {gtids(self.group, node)}, and the source {wanted}: {states}')

    def require_equal(self, database: str) -> None:
        """All nodes have the source's tables and GTIDs, and beside these only the seqnos, without a hole."""
        self.await_source()
        expected = contents(self.source, 1, database)
        for node in self.living():
            found = contents(self.group, node, database)
            differing = [table for table in {*expected, *found} if expected.get(table) != found.get(table)]
            require(not differing, f'n{node} differs from the source in {differing}')
        wanted, history = gtids(self.source, 1), self.group.status(self.living()[0], 'wsrep_cluster_state_uuid')

        def have_only_seqnos() -> bool:
            rest = {self.group.value(node, f"select gtid_subtract(@@global.gtid_executed, '{wanted}')") for node in self.living()}
            return len(rest) == 1 and bool(re.fullmatch(rf'({history}:\d+(-\d+)?)?', rest.pop()))
        until(have_only_seqnos, "the nodes have the source's GTIDs and one range of seqnos")


@contextmanager
def running_move(place: str | Path, **settings: Any) -> Iterator[Move]:
    """An empty source, and a cluster whose nodes have no channel yet."""
    with running_group(Path(place, 'nodes'), **settings) as group, Source('source', mysql.BASE + 50).running() as source:
        create_account(source)
        yield Move(source, group)


class Load:
    """Clients of the source. `journal` has no key, so a second insert adds a row; a second update takes a counter back."""

    def __init__(self, source: Servers, database: str, seed: int = 1, clients: int = 4, rest: float = 0.01, ddl: bool = True) -> None:
        source.sql(1, f'create database {database}', f'use {database}', 'create table journal (client int, number int)',
                   'create table counters (id int primary key, n int not null)', 'create table notes (id int primary key, text longtext)',
                   'insert into counters values ' + ','.join(f'({i}, 0)' for i in range(20)))
        self.source, self.database, self.rest, self.hurries_until = source, database, rest, HURRY
        self.commits, self.failures, self.ends = [0] * clients, list[BaseException](), threading.Event()
        self.threads = [threading.Thread(target=self.work, args=(client, random.Random(seed * 100 + client), ddl and client == 0))
                        for client in range(clients)]

    def work(self, client: int, chance: random.Random, defines: bool) -> None:
        try:
            with self.source.connect(1, database=self.database) as connection:
                while not self.ends.wait(self.rest if sum(self.commits) < self.hurries_until else IDLE_REST):
                    number = self.commits[client]
                    note = f"replace into notes values ({client * 100 + number % 9}, repeat('n', {chance.choice([9] * 99 + [400000])}))"
                    run(connection, 'begin', f'insert into journal (client, number) values ({client}, {number})',
                        f'update counters set n = n + 1 where id = {chance.randrange(20)}', note, 'commit')
                    self.commits[client] += 1
                    if defines and number % 25 == 0:
                        run(connection, *self.definitions(chance, number))
        except pymysql.MySQLError as error:
            self.failures.append(error)

    @staticmethod
    def definitions(chance: random.Random, number: int) -> list[str]:
        """Most of them would fail or lose rows if they ran a second time."""
        return chance.choice([
            [f'alter table counters add c{number} int default {number}', f'alter table counters drop c{number}'],
            ['drop table if exists copy', 'create table copy select * from counters', 'update copy set n = n + 1'],
            ['drop table if exists a', 'create table b (id int)', 'insert into b values (1)', 'rename table b to a'],
            ['drop table if exists child, parent', 'create table parent (id int primary key)',
             'create table child (id int primary key, parent int, foreign key (parent) references parent (id) on update cascade '
             'on delete cascade)', 'insert into parent values (1), (2)', 'insert into child values (1, 1), (2, 2), (3, 2)',
             'update parent set id = 3 where id = 1', 'delete from parent where id = 2', 'insert into child values (2, 3)'],
            ['truncate notes', 'analyze table counters'],
            [f"create user u{number} identified by 'x'", f'grant select on counters to u{number}', f'drop user u{number}'],
            [f'create procedure p{number}() select 1', f'drop procedure p{number}', 'drop table if exists missing'],
        ])

    def await_commits(self, count: int = 100) -> None:
        goal = sum(self.commits) + count
        self.hurries_until = goal + HURRY
        until(lambda: self.failures or sum(self.commits) >= goal, 'the source commits', 60)

    def __enter__(self) -> 'Load':
        for thread in self.threads:
            thread.start()
        return self

    def __exit__(self, *failure: object) -> None:
        self.ends.set()
        for thread in self.threads:
            thread.join()
        require(not self.failures, f'clients of the source have failed: {self.failures}')
