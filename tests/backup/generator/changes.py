# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The actions that change data. Each begins and ends with three synced nodes, and comes at most once in a history."""
import os
import random

import pymysql
from pymysql.constants import ER

from rig import Failure, alter, check, mysql, require, until
from rig.backups import PATIENCE_S
from rig.contents import rows
from rig.server_kind import IS_MYSQL, KIND

from backup.generator.history import UNEVEN_TABLE, History, say
from backup.undo_cases import UndoCases
from consistency.grammar import generate
from consistency.nodes import Nodes
from consistency.player import Player
from schema_changes.shop import open_ddl

SCHEMA = ('create database shop', 'create table shop.item (id int primary key, kind int, image longblob)',
          f"insert into shop.item select n, n % 7, '' from {check.numbers(100)}", f'create table {UNEVEN_TABLE} (id int primary key)')
UNDO_CASES = int(os.environ.get('UNDO_CASES', 4))


def program(history: History) -> None:
    """One of tests/run sql-programs."""
    dialect = 'mysql9' if IS_MYSQL and mysql.version().startswith('9.') else KIND
    chosen, nodes = generate(history.choices.randrange(10 ** 6), dialect), Nodes(KIND)
    say(chosen.name)
    history.site.sql(1, 'create database test')
    with nodes.running:
        nodes.attach(history.site.cluster)
        Player(nodes, chosen).play()
        nodes.restore_variables()


def large_write_set(history: History) -> None:
    """It has fragments in the log, and may span several pieces."""
    count, repeats = history.choices.choice((1, 3, 20)), history.choices.randint(250, 1000)
    history.site.sql(history.any_node(), f'update shop.item set image = repeat(random_bytes(1024), {repeats}) where id < {count}')


def begin_streaming(history: History, node: int, key: int) -> pymysql.Connection:
    client = history.site.cluster.connect(node)
    rows(client, 'set wsrep_trx_fragment_size = 1', 'begin', f'insert into shop.item (id, kind) values ({key}, 1)',
         f'update shop.item set kind = 2 where id = {key}')
    return client


def streaming(history: History) -> None:
    """Two transactions are open at a noted seqno, and perhaps during a base."""
    first, second, third = history.shuffled_nodes()
    with begin_streaming(history, first, 1001) as committing, begin_streaming(history, second, 1002) as failing:
        if history.choices.random() < 0.5:
            history.site.on_node(third, 'backup', 'now').finish()
        history.note()
        rows(committing, 'update shop.item set kind = 3 where id = 1001', 'commit')
        rows(failing, 'rollback')


def orphaned_streaming(history: History) -> None:
    """Only the view without its node rolls the transaction back, and frees its row."""
    site, (dying, other, _) = history.site, history.shuffled_nodes()
    with begin_streaming(history, dying, 1003):
        site.kill(dying)
    until(lambda: site.cluster.status(other, 'wsrep_cluster_size') == '2', f'n{dying} has left the view', PATIENCE_S, 0.2)
    site.cluster.drained(other)
    site.sql(other, 'insert into shop.item (id, kind) values (1003, 9)')
    site.start(dying)


def failed_ddl(history: History) -> None:
    for statement, expected in (('alter table shop.item add unique (kind)', ER.DUP_ENTRY), ('drop user nobody_at_all', ER.CANNOT_USER)):
        try:
            history.site.sql(history.any_node(), statement)
        except pymysql.MySQLError as error:
            require(error.args[0] == expected, f'{statement} gets {error}')
        else:
            raise Failure(f'{statement} gets no error')


def passed_ddl(history: History) -> None:
    with open_ddl(history.site.cluster, 'alter table item add weight int default 3', history.any_node()):
        history.bank.await_commits()
    history.drain()
    history.site.sql(history.any_node(), 'update shop.item set weight = id where id > 50')


def rolling_change(history: History) -> None:
    """No statement of `carillon alter` is replicated, and later DDL needs its index."""
    alter.run(history.site.cluster, 'ALTER TABLE shop.item ADD INDEX by_kind (kind)')
    history.site.sql(history.any_node(), 'alter table shop.item rename index by_kind to of_kind')


def write_set_that_most_fail_at(history: History) -> None:
    """Two nodes cannot apply it, and take snapshots of its origin. One of them may be the archiver."""
    site, (origin, *failing) = history.site, history.shuffled_nodes()
    for node in failing:
        check.on_one_node(site.cluster, node, f'insert into {UNEVEN_TABLE} values (1)')
    site.sql(origin, 'begin', 'insert into shop.item (id) values (2001)', f'insert into {UNEVEN_TABLE} values (1)', 'commit')
    until(lambda: all(site.cluster.status(node, 'wsrep_local_state_comment') == 'Inconsistent' for node in failing),
          f'the servers {failing} have stopped', PATIENCE_S, 0.2)
    for node in failing:
        site.stop(node)
        site.start(node)


def unrepeatable_ddl(history: History) -> None:
    """The archive lacks the table that this DDL needs. A restore must stop there, since it would lack the new table."""
    for node in history.site.nodes:
        check.on_one_node(history.site.cluster, node, 'create table shop.hidden (id int primary key)')
    before = history.site.seqno()
    history.site.sql(1, 'rename table shop.hidden to shop.revealed')
    history.unrepeatable = before, history.site.seqno()


def undo(history: History) -> None:
    cases = UndoCases(history.site, random.Random(history.choices.random()))
    cases.prepare()
    for _ in range(UNDO_CASES):
        history.tally[f'undo: {cases.play()}'] += 1
