# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""What it costs MySQL nodes to commit in the group's order: two groups that differ only in wsrep_preserve_commit_order take turns."""
import argparse
import statistics
import time
from contextlib import ExitStack

from parts.mysql_speed import DURABLE
from rig import cpu_seconds
from rig.mysql import BASE, Group

# The nodes that have clients, and the number of all clients.
LOADS = (([1], 1), ([1], 32), ([1, 2, 3], 32))


def add_order_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument('--rounds', type=int, default=3)
    parser.add_argument('--seconds', type=int, default=3, help='of each run')


def processor_seconds(group: Group) -> float:
    """The time that the servers have used so far, without their sidecars."""
    return float(cpu_seconds(group.started[node].pid for node in group.nodes))


def forced_writes(group: Group) -> float:
    """The mean of the nodes' binary logs so far."""
    query = "select count_misc from performance_schema.file_summary_by_event_name where event_name = 'wait/io/file/sql/binlog'"
    return statistics.mean(int(group.value(node, query)) for node in group.nodes)


def measure(group: Group, writers: list[int], clients: int, seconds: int) -> tuple[float, float, float]:
    """Transactions a second until all nodes have applied them, and the processor time and forced writes for each transaction."""
    spent, forced = processor_seconds(group), forced_writes(group)
    done = group.sysbench('oltp_write_only', clients, seconds, writers)
    ended = time.monotonic()
    for node in group.nodes:
        group.drained(node)
    count = done['transactions']
    rate = count / (count / done['tps'] + time.monotonic() - ended)
    return rate, (processor_seconds(group) - spent) / count, (forced_writes(group) - forced) / count


def cost_of_order(options: argparse.Namespace) -> bool:
    groups = {value: Group(f'order-{value}', 3, base, wsrep_preserve_commit_order=value, **DURABLE)
              for value, base in (('ON', BASE), ('OFF', BASE + 300))}
    with ExitStack() as running:
        for group in groups.values():
            running.enter_context(group.running())
            group.sysbench_prepare()
            measure(group, *LOADS[-1], options.seconds)  # warms up
        for writers, clients in LOADS:
            rounds = [{value: measure(group, writers, clients, options.seconds) for value, group in groups.items()}
                      for _ in range(options.rounds)]
            for value in groups:
                rate, spent, forced = (statistics.median(each[value][column] for each in rounds) for column in range(3))
                print(f'{clients:2} clients on {len(writers)} of 3 nodes, order {value:3}: {rate:.0f}/s, each with {1000 * spent:.2f} ms '
                      f'of processor time and {forced:.2f} forced writes', flush=True)
        for group in groups.values():
            group.require_equal('sb')
    return True
