# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Writes that the second server applies as batches: it is stopped by a signal while the first one writes, and finds them all at once."""
import random
from contextlib import contextmanager

import pymysql

from rig import until

# The guard would refuse the table `versions`, which clusters from before the guard may have.
OPTIONS = 'gcs.fc_limit=100000;carillon.ring.stability=all;carillon.strict_mode=permissive'
SCHEMA = (
    'create table item (id int primary key, n int not null default 0, name varchar(9) unique)',
    'create table part (id int primary key, item int, foreign key (item) references item (id) on delete cascade on update cascade)',
    'create table audit (id int auto_increment primary key, part int)',
    'create trigger audits after insert on part for each row insert into audit (part) values (new.id)',
    'create table history (id int primary key, n int) with system versioning',
    'create table versions (id int primary key, item int, foreign key (item) references item (id) on update cascade on delete set null)'
    ' with system versioning',
    'create table counted (id int primary key, n int)',
    'create trigger counts before update on counted for each row set new.n = new.n + 1',
    'create table keyless (n int)', 'create sequence ticket increment by 0 nocache',
)
WARM_UP_ROWS = 200
UPDATES = 60
COMMITS_WITHOUT_BATCHES = 2 * UPDATES  # the server counts one for each statement, and one for each transaction
MISSING_ROW = 45
FAILED, POSITION_WRITTEN, MEMBER_RETRIED = 'carillon_batch_failed', 'carillon_batch_position_written', 'carillon_batch_member_retried'


def create_shop(cluster):
    """Also gives the appliers the write sets on which they prove that the server takes batches, and measure its pace."""
    cluster.sql(1, 'drop database if exists shop', 'create database shop', 'use shop', *SCHEMA,
                *(f'insert into item (id) values ({row})' for row in range(WARM_UP_ROWS)))
    cluster.drained(2)


def status(cluster, name):
    return cluster.sql(2, 'set wsrep_sync_wait = 0', f"show global status like '{name}'")[0][1]


@contextmanager
def second_server_stopped(cluster):
    cluster.drained(2)
    cluster.pause(2)
    try:
        yield
    finally:
        cluster.resume(2)


def update_rows_at_once(cluster):
    with second_server_stopped(cluster):
        cluster.sql(1, *(f'update shop.item set n = n + 1 where id = {row}' for row in range(UPDATES)))


def commits_for_updates(cluster, counter='Handler_commit'):
    before = int(status(cluster, counter))
    update_rows_at_once(cluster)
    cluster.drained(2)
    return int(status(cluster, counter)) - before


def random_statement(chance):
    row, other = chance.randrange(12), chance.randrange(12)
    return chance.choice((
        f'insert into item (id, name) values ({row}, {other})', f'replace into item (id, name) values ({row}, {other})',
        f'update item set n = n + 1 where id between {row} and {other}', f'update item set id = {row} where id = {other}',
        f'update item set name = {row} where id = {other}', f'delete from item where id = {row}',
        f'insert into part values ({row}, {other})', f'update part set item = {row} where id = {other}',
        f'delete from part where id = {row}', f'insert into history values ({row}, 0) on duplicate key update n = n + 1',
        f'delete from history where id = {row}', f'insert into keyless values ({row})', f'delete from keyless where n = {row} limit 1',
        'select nextval(ticket)', f'set statement foreign_key_checks = 0 for replace into part values ({row}, {other})',
        *('begin', 'commit', 'commit', 'savepoint here', 'rollback to here')))


def write_generated_run(cluster, seed):
    chance = random.Random(seed)
    with second_server_stopped(cluster), cluster.connect(1, database='shop') as client, client.cursor() as cursor:
        refused = 0
        for _ in range(300):
            try:
                cursor.execute(random_statement(chance))
            except (pymysql.IntegrityError, pymysql.OperationalError):
                refused += 1
        cursor.execute('commit')
    assert refused < 150


def change_second_node_only(cluster, statement):
    cluster.sql(2, 'set wsrep_sync_wait = 0', 'set wsrep_on = off', statement)


def await_applier_at(cluster, point):
    until(lambda: status(cluster, 'wsrep_debug_sync_waiters') == point, f'an applier waits at {point}')


def fail_a_batch(cluster, point=None):
    """The second node lacks a row that a member in the middle of a run updates."""
    create_shop(cluster)
    change_second_node_only(cluster, f'delete from shop.item where id = {MISSING_ROW}')
    if point:
        cluster.option(2, 'dbug', f'd,{point}')
    update_rows_at_once(cluster)
    if point:
        await_applier_at(cluster, point)
