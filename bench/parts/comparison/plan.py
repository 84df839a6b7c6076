# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""What the whole comparison measures, and which limits Carillon must keep in it."""
from dataclasses import dataclass, field
from typing import NamedTuple

UPDATE, INSERT, WRITE_ONLY, READ_WRITE = 'oltp_update_index', 'oltp_insert', 'oltp_write_only', 'oltp_read_write'
WORKLOADS = (UPDATE, INSERT, WRITE_ONLY, READ_WRITE)
ORDER_ENTRY, HOT_ROW = 'order entry', 'one hot row'
PLACEMENTS = ('one', 'all')
CLIENTS = 32
# Galera's cluster is measured a second time under this name, with the best of these numbers of appliers and a longer queue.
TUNED, TUNED_APPLIERS, TUNED_QUEUE, DEFAULT_QUEUE = 'galera-tuned', (1, 4, 16, 48), 256, 16


class Cell(NamedTuple):
    workload: str
    clients: int
    placement: str  # the clients use node 1, or all nodes
    isolation: str = 'ON'  # innodb_snapshot_isolation


def cells(workloads: tuple[str, ...] = (UPDATE,), clients: tuple[int, ...] = (CLIENTS,)) -> tuple[Cell, ...]:
    """A single client cannot be spread over the nodes, so it has one cell."""
    return tuple(Cell(workload, count, placement) for workload in workloads for count in clients for placement in PLACEMENTS
                 if count > 1 or placement == 'one')


@dataclass(frozen=True)
class Setup:
    """Clusters that are started together, one for each side. `settings` are the variables of rig.mariadb."""
    name: str
    settings: dict[str, str] = field(default_factory=dict)
    cells: tuple[Cell, ...] = cells()
    sides: tuple[str, ...] = ('galera', 'carillon')
    rows: int = 10_000  # of each table
    delay_us: int = 0  # of each packet between two nodes
    compiling_seconds: int = 25  # of load before the first cell, in which the sidecars' optimising compiler does most of its work


CLIENT_COUNTS = (1, 8, CLIENTS, 128, 400)
PLAIN = Setup('plain', cells=cells(clients=CLIENT_COUNTS) + cells(WORKLOADS[1:]), compiling_seconds=50)
FORCED = Setup('forced commits', {'FLUSH': '1'})
BINARY_LOG = '--log-bin=binlog --log-slave-updates --wsrep-gtid-mode=ON --wsrep-gtid-domain-id=7 --server-id=1'
LOGGED = Setup('a binary log', {'EXTRA': BINARY_LOG})
FORCED_LOG = Setup('a forced binary log',
                   {'EXTRA': f'{BINARY_LOG} --sync-binlog=1', 'FLUSH': '1', 'PRELOAD': 'slow-disk', 'DISK_US': '1000'},
                   cells((UPDATE, WRITE_ONLY, ORDER_ENTRY, HOT_ROW)))
ARCHIVE = Setup('the archive', FORCED_LOG.settings, cells()[:1], ('carillon', 'carillon-archive'))
COLD, COLD_SECONDS = Setup('the first minute', FORCED_LOG.settings, cells()[:1], compiling_seconds=0), 60
PRODUCTION = (LOGGED, FORCED_LOG, ARCHIVE)
VARIANTS = (
    FORCED,
    Setup('0.4 ms between nodes', delay_us=400),
    Setup('data ten times the buffer pool', {'POOL': '16M'}, rows=180_000),
    Setup('5 nodes', {'NODES': '5'}),
    Setup('7 nodes', {'NODES': '7'}))
DURABILITY = Setup('durability', cells=(Cell(UPDATE, 1, 'one'), Cell(UPDATE, CLIENTS, 'one')),
                   sides=('carillon-memory', 'carillon', 'carillon-disk'))
SETUPS = (*PRODUCTION, PLAIN, *VARIANTS, DURABILITY)

# Their 99th percentile is taken at this share of the throughput that Galera has in them.
PACED_CELLS, PACE = cells((UPDATE, WRITE_ONLY)), 0.5
BACKLOG_TRANSACTIONS, LEAST_BACKLOG_MULTIPLE = 8000, 1.3
# Of each sidecar: anonymous memory in MB, and percent of a core while nothing happens.
MOST_MEMORY, MOST_IDLE = 200, 2
# With 32 clients on one node, and on all.
LEAST_MULTIPLES = {UPDATE: (1.4, 1.3), INSERT: (1.4, 1.3), WRITE_ONLY: (1.25, 1.1), READ_WRITE: (1.15, 1.0)}
# With a binary log, likewise: of Galera's defaults, and of tuned Galera.
LEAST_WITH_LOG = {(LOGGED.name, UPDATE): {'galera': (1.7, 1.4), TUNED: (1.3, 1.3)},
                  (FORCED_LOG.name, UPDATE): {'galera': (2.5, 2.0), TUNED: (1.3, 1.1)},
                  (FORCED_LOG.name, WRITE_ONLY): {'galera': (1.4, 1.0), TUNED: (1.1, 0.0)},
                  (FORCED_LOG.name, ORDER_ENTRY): {'galera': (1.0, 1.0), TUNED: (1.0, 1.0)}}


def least_multiples(setup: Setup, cell: Cell) -> dict[str, float]:
    """Of the throughput of these sides."""
    place = PLACEMENTS.index(cell.placement)
    if setup in PRODUCTION or setup is DURABILITY:
        return {side: least[place] for side, least in LEAST_WITH_LOG.get((setup.name, cell.workload), {}).items()}
    if setup is PLAIN and cell.clients == CLIENTS:
        return {'galera': LEAST_MULTIPLES[cell.workload][place]}
    return {'galera': 1.5 if setup is FORCED else 1.0}
