# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The clusters of a comparison. Only one of them runs at a time; all processes of the others are stopped by signal."""
import copy
import os
import signal
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from pathlib import Path

from parts.comparison.plan import DEFAULT_QUEUE, ORDER_ENTRY, TUNED_QUEUE, UPDATE, WRITE_ONLY, Setup
from rig import Cluster, until
from rig.clusters import MEASURED
from rig.far_network import far_network
from rig.host import give_to_server, scratch

HOME = scratch('bench')
TABLES = 4
WARM_UP_SECONDS = 3
# oltp_insert draws the same ids in each run, so it has tables of its own that are emptied before each.
DATABASE, INSERT_DATABASE = 'sb', 'inserted'
# No node is suspected for having been stopped.
PATIENT = 'evs.suspect_timeout=PT1H;evs.inactive_timeout=PT1H;evs.inactive_check_period=PT10M;gmcast.peer_timeout=PT1H'
ORDER_ENTRY_SCRIPT = Path(__file__).with_name('order_entry.lua')
ARCHIVE_PLACE = f'{HOME}/compare-carillon-archive/archive'
SIDES = {
    'galera': {'provider': 'galera'},
    'carillon': {'provider': 'carillon'},
    'carillon-memory': {'provider': 'carillon', 'OPTS': 'carillon.log.durability=memory', 'BASE': '26400'},
    'carillon-disk': {'provider': 'carillon', 'OPTS': 'carillon.log.durability=disk', 'BASE': '21400'},
    'carillon-stale': {'provider': 'carillon', 'EXTRA': '--wsrep-sync-wait=0', 'BASE': '29000'},
    'carillon-archive': {'provider': 'carillon', 'OPTS': f'carillon.backup={ARCHIVE_PLACE}', 'BASE': '27700'},
    'galera-flush1': {'provider': 'galera', 'FLUSH': '1', 'BASE': '23900'},
}


class Side:
    def __init__(self, name: str, setup: Setup, settings: dict[str, str]) -> None:
        own = {**{name: os.environ.get(name, value) for name, value in MEASURED.items()}, **settings,
               **setup.settings, **SIDES[name], 'RIG': f'{HOME}/compare-{name}'}
        own['OPTS'] = f'{PATIENT};{own.get("OPTS", "")}'
        own['EXTRA'] = f'--max-connections=500 {own.get("EXTRA", "")} {os.environ.get("EXTRA", "")}'
        self.name, self.setup = name, setup
        self.cluster = Cluster(own.pop('provider'), name, **own)
        self.servers: list[int] = []
        self.sidecars: list[int] = []
        self.appliers, self.queue = int(own['THREADS']), DEFAULT_QUEUE

    def tuned(self, name: str, appliers: int) -> 'Side':
        """The same cluster of Galera, with other settings during this side's turns."""
        side = copy.copy(self)
        side.name, side.appliers, side.queue = name, appliers, TUNED_QUEUE
        return side

    def start(self) -> None:
        cluster = self.cluster
        cluster.wipe()
        if ARCHIVE_PLACE in cluster.settings['OPTS']:
            os.makedirs(ARCHIVE_PLACE)
            give_to_server(ARCHIVE_PLACE)
        cluster.up()
        self.sidecars = cluster.sidecars()
        self.servers = [cluster.pid(node) for node in cluster.nodes]
        cluster.sysbench_prepare(TABLES, self.setup.rows)
        cluster.sql(1, f'create database {INSERT_DATABASE}',
                    *(f'create table {INSERT_DATABASE}.sbtest{table} like {DATABASE}.sbtest{table}' for table in range(1, TABLES + 1)))
        if any(cell.workload == ORDER_ENTRY for cell in self.setup.cells):
            cluster.sql(1, *ORDER_ENTRY_SCRIPT.with_suffix('.sql').read_text().split(';')[:-1], database=DATABASE)
        self.drain()
        if self.setup.compiling_seconds:
            cluster.sysbench(WRITE_ONLY, 8, WARM_UP_SECONDS, cluster.nodes, TABLES, self.setup.rows)
        if self.setup.compiling_seconds and self.sidecars:
            cluster.sysbench(UPDATE, 8, self.setup.compiling_seconds, cluster.nodes, TABLES, self.setup.rows)
        self.drain()
        self.signal(signal.SIGSTOP)

    def stop(self) -> None:
        self.cluster.thaw()
        self.cluster.down()

    def signal(self, number: int) -> None:
        for pid in self.servers + self.sidecars:
            os.kill(pid, number)

    def drain(self) -> None:
        """Waits until all nodes have applied what was committed. A node that has fallen behind would refuse wsrep_sync_wait."""
        def committed(node: int) -> int:
            return int(self.cluster.status(node, 'wsrep_last_committed'))
        reached = {node: committed(node) for node in self.cluster.nodes}
        last = max(reached.values())
        behind = [node for node, seqno in reached.items() if seqno < last]
        until(lambda: all(committed(node) >= last for node in behind), f'{self.name}: all nodes have applied seqno {last}', 300, 0.005)

    @contextmanager
    def turn(self) -> Iterator[None]:
        self.signal(signal.SIGCONT)
        self.cluster.await_healthy(steady=0.1)
        for node in self.cluster.nodes if self.cluster.provider == 'galera' else ():
            self.cluster.sql(node, f'set global wsrep_slave_threads = {self.appliers}')  # those too many exit after their next commit
            self.cluster.option(node, 'gcs.fc_limit', self.queue)
        yield
        self.signal(signal.SIGSTOP)

    def require_equal(self) -> int:
        """Fails unless all nodes have the same rows; returns the number of tables."""
        with self.turn():
            return self.cluster.require_equal(DATABASE) + self.cluster.require_equal(INSERT_DATABASE)


@contextmanager
def started(setup: Setup, names: Sequence[str], appliers: int) -> Iterator[list[Side]]:
    with ExitStack() as running:
        network = running.enter_context(far_network(setup.delay_us)) if setup.delay_us else {}
        sides = [Side(name, setup, {'THREADS': str(appliers), **network}) for name in names]
        for side in sides:
            running.callback(side.stop)
            side.start()
        yield sides
