# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""What is measured on one side, and how the sides take turns."""
import statistics
import time
from collections.abc import Callable, Sequence

from parts.comparison.plan import (BACKLOG_TRANSACTIONS, CLIENTS, HOT_ROW, INSERT, ORDER_ENTRY, TUNED, TUNED_APPLIERS, UPDATE,
                                   WRITE_ONLY, Cell)
from parts.comparison.sides import INSERT_DATABASE, ORDER_ENTRY_SCRIPT, TABLES, Side
from rig import cpu_seconds

Figures = dict[str, float]
IDLE_SECONDS = 10
TUNING_ROUNDS, TUNING_SECONDS = 2, 1


def sysbench(side: Side, cell: Cell, seconds: int, options: Sequence[str] = ()) -> Figures:
    """The figures of one run. It lasts until all nodes have applied everything, and processor time is summed over all nodes."""
    cluster = side.cluster
    for node in cluster.nodes:
        cluster.sql(node, f'set global innodb_snapshot_isolation = {cell.isolation}')
    if cell.workload == INSERT:
        cluster.sql(1, *(f'truncate {INSERT_DATABASE}.sbtest{table}' for table in range(1, TABLES + 1)))
        side.drain()
        options = [*options, f'--mysql-db={INSERT_DATABASE}']
    nodes = cluster.nodes if cell.placement == 'all' else [1]
    servers, sidecars = cpu_seconds(side.servers), cpu_seconds(side.sidecars)
    script = {ORDER_ENTRY: str(ORDER_ENTRY_SCRIPT), HOT_ROW: UPDATE}.get(cell.workload, cell.workload)
    tables, rows = (1, 1) if cell.workload == HOT_ROW else (TABLES, side.setup.rows)
    figures = cluster.sysbench(script, cell.clients, seconds, nodes, tables, rows, options)
    ended = time.monotonic()
    side.drain()
    count = max(figures['transactions'], 1)
    figures['tps'] = count / (count / figures['tps'] + time.monotonic() - ended) if figures['tps'] else 0
    figures['servers_us'] = (cpu_seconds(side.servers) - servers) / count * 1e6
    figures['sidecars_us'] = (cpu_seconds(side.sidecars) - sidecars) / count * 1e6
    figures['cpu'] = (figures['servers_us'] + figures['sidecars_us']) / 1000  # seconds for 1000 transactions
    figures['memory'] = max(map(cluster.anonymous_memory, side.sidecars), default=0)
    figures['appliers'] = side.appliers
    return figures


def backlog(side: Side) -> Figures:
    """How fast node 3 applies the transactions that were committed while it held a global read lock."""
    with side.cluster.connect(3) as session, session.cursor() as cursor:
        cursor.execute('flush tables with read lock')
        count = side.cluster.sysbench(WRITE_ONLY, CLIENTS, 0, [1], TABLES, side.setup.rows, [f'--events={BACKLOG_TRANSACTIONS}'])
        side.cluster.drained(2)
        began = time.monotonic()
        for statement in ('unlock tables', 'set wsrep_sync_wait = 15', 'select 1'):
            cursor.execute(statement)
        return {'tps': count['transactions'] / (time.monotonic() - began)}


def idle_percents(side: Side) -> list[float]:
    """Of a core, for each sidecar, while nothing happens."""
    if not side.sidecars:
        return []
    with side.turn():
        before = [cpu_seconds([pid]) for pid in side.sidecars]
        time.sleep(IDLE_SECONDS)  # the measured span
        return [(cpu_seconds([pid]) - used) / IDLE_SECONDS * 100 for pid, used in zip(side.sidecars, before)]


def in_turns(sides: Sequence[Side], rounds: int, measure: Callable[[Side], Figures]) -> dict[str, list[Figures]]:
    """The order is A B B A, so that a machine that slows down favours no side."""
    runs: dict[str, list[Figures]] = {side.name: [] for side in sides}
    for number in range(rounds):
        for side in sides[::-1] if number % 2 else sides:
            with side.turn():
                runs[side.name].append(measure(side))
    return runs


def medians(runs: dict[str, list[Figures]]) -> dict[str, Figures]:
    """For each side. Of the memory, the most is taken."""
    def summary(key: str, values: list[float]) -> float:
        return max(values) if key == 'memory' else statistics.median(values)
    return {name: {key: summary(key, [run[key] for run in side]) for key in side[0]} for name, side in runs.items()}


def best_tuning(galera: Side, cell: Cell) -> Side:
    candidates = [galera.tuned(str(appliers), appliers) for appliers in TUNED_APPLIERS]
    found = medians(in_turns(candidates, TUNING_ROUNDS, lambda side: sysbench(side, cell, TUNING_SECONDS)))
    return galera.tuned(TUNED, int(max(found, key=lambda appliers: found[appliers]['tps'])))


def throughputs(sides: Sequence[Side], cell: Cell, rounds: int, seconds: int) -> dict[str, Figures]:
    """The medians of these sides, and of tuned Galera. Where tuning gains nothing, the defaults count as the best tuning."""
    tuned = [best_tuning(side, cell) for side in sides if side.name == 'galera']
    found = medians(in_turns([*sides, *tuned], rounds, lambda side: sysbench(side, cell, seconds)))
    if tuned and found[TUNED]['tps'] < found['galera']['tps']:
        found[TUNED] = found['galera']
    return found
