# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The table `item`, the kinds of DDL that it gets, and the table `sale` beside it."""
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple

from rig import Cluster

DATABASE = 'shop'
ROWS_PER_INSERT = 50_000
INDEX = 'create index by_url on item (url)'


class Kind(NamedTuple):
    name: str
    statement: str
    # These run once after the table is filled, and after each measurement.
    preparation: tuple[str, ...] = ()
    undoing: tuple[str, ...] = ()


ADD_INDEX = Kind('CREATE INDEX', INDEX, undoing=('drop index by_url on item',))
KINDS = (
    Kind('ALTER in place', 'alter table item force, algorithm = inplace', (INDEX,)),
    Kind('ALTER by COPY', 'alter table item force, algorithm = copy', (INDEX,)),
    ADD_INDEX,
    # Any other index is dropped at once, however large the table is.
    Kind('DROP INDEX', 'drop index `PRIMARY` on item', (INDEX,), ('alter table item add primary key (id)',)),
    Kind('OPTIMIZE', 'optimize table item', (INDEX,)),
)


def run_everywhere(cluster: Cluster, statements: tuple[str, ...]) -> None:
    """Returns when all nodes have applied the statements."""
    if statements:
        cluster.sql(1, *statements, database=DATABASE)
    for node in cluster.nodes:
        cluster.drained(node)


def create(cluster: Cluster, rows: int, kind: Kind) -> None:
    """URLs have a long common beginning and a costly collation, so a table that is quick to fill is slow to index."""
    columns = "(id bigint primary key, url varchar(100) collate utf8mb4_uca1400_as_cs not null default '')"
    cluster.sql(1, f'drop database if exists {DATABASE}', f'create database {DATABASE}')
    run_everywhere(cluster, (f'create table item {columns}', f'create table sale {columns}'))
    inserts = [f"insert into item select seq, concat('https://shop.example/catalogue/items/', md5(seq)) "
               f'from seq_{first + 1}_to_{min(rows, first + ROWS_PER_INSERT)}' for first in range(0, rows, ROWS_PER_INSERT)]
    # Each node makes the same rows by itself, which is several times as fast as replicating them.
    with ThreadPoolExecutor() as pool:
        list(pool.map(lambda node: cluster.sql(node, 'set wsrep_on = off', *inserts, database=DATABASE), cluster.nodes))
    run_everywhere(cluster, kind.preparation)
