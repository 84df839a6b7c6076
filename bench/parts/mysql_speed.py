# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Carillon's plugin beside Group Replication, asynchronous replicas and a lone server, from the same binaries."""
import argparse
import math
import statistics
import threading
import time
from collections.abc import Callable
from contextlib import ExitStack
from functools import partial
from typing import Any

from rig import RETRIED, until
from rig.mysql import BASE, RELAXED, Group, Servers, Settings
from rig.mysql_clients import run

WORKLOADS = ('oltp_update_index', 'oltp_write_only')
THREADS = (1, 32)
LEAST_MULTIPLE, READ_COST, PAUSE_SHARE = 1.2, 0.03, 0.1
# Of load before the first cell, in which the sidecars' optimising compiler does most of its work. Group Replication gets the same.
COMPILING_SECONDS = 25
# A sidecar warms its certifier up ten seconds after its start, with collections that would be taken for the pause.
WARM_UP_SECONDS = 12
DURABLE: Settings = {**RELAXED, 'sync_binlog': 1, 'innodb_flush_log_at_trx_commit': 1}


class GroupReplication(Servers):
    """All members write. The applier's settings are the server's defaults, which its manual recommends."""

    def replication(self, node: int) -> Settings:
        seeds = ','.join(f'127.0.0.1:{self.base + 10 + member}' for member in self.nodes)
        own = {'group_name': 'ca111100-0000-4000-8000-000000000001', 'local_address': f'127.0.0.1:{self.base + 10 + node}',
               'group_seeds': seeds, 'single_primary_mode': 'OFF', 'enforce_update_everywhere_checks': 'ON', 'start_on_boot': 'OFF'}
        return {**super().replication(node), 'plugin_load_add': 'group_replication.so', 'report_host': '127.0.0.1',
                **{f'group_replication_{name}': value for name, value in own.items()}, 'group_replication_recovery_get_public_key': 'ON'}

    def up(self) -> None:
        super().up()
        for node in self.nodes:
            self.sql(node, 'set sql_log_bin = 0', "create user feed identified by 'feed'", 'grant replication slave on *.* to feed',
                     f'set global group_replication_bootstrap_group = {node == 1}',
                     "start group_replication user = 'feed', password = 'feed'", 'set global group_replication_bootstrap_group = OFF')
            online = "select count(*) from performance_schema.replication_group_members where member_state = 'ONLINE'"
            until(lambda: self.value(node, online) == node, f'member {node} of Group Replication is online', 120, 0.2)

    def sysbench_command(self, *arguments: Any) -> list[str]:
        """Its conflicts have a number of their own."""
        return [part.replace(RETRIED, f'{RETRIED},3101') for part in super().sysbench_command(*arguments)]

    def drained(self, node: int) -> None:
        self.sql(node, "set group_replication_consistency = 'BEFORE'", 'select count(*) from mysql.plugin')


class Replicas(Servers):
    """The first server writes, and the others follow it: what it costs MySQL to have each row three times, without any agreement."""

    def up(self) -> None:
        super().up()
        for node in self.nodes[1:]:
            self.sql(1, 'set sql_log_bin = 0', 'create user if not exists feed', 'grant replication slave on *.* to feed')
            self.sql(node, f"change replication source to source_host = '127.0.0.1', source_port = {self.base + 1}, "
                           'source_auto_position = 1', "start replica user = 'feed'")

    def sysbench_command(self, workload: str, nodes: Any, *arguments: Any) -> list[str]:
        return list(super().sysbench_command(workload, [1], *arguments))

    def drained(self, node: int) -> None:
        self.sql(node, f"select wait_for_executed_gtid_set('{self.value(1, 'select @@global.gtid_executed')}')")


def add_speed_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument('--rounds', type=int, default=3)
    parser.add_argument('--seconds', type=int, default=5, help='of each run')
    parser.add_argument('--durable', action='store_true', help='each commit is forced to the disk, as the server does by default')
    parser.add_argument('--only', choices=('writes', 'reads', 'pause'), action='append')
    parser.add_argument('--assert', dest='asserts', action='store_true', help='a missed limit fails')


def throughput(side: Servers, workload: str, threads: int, seconds: int) -> float:
    """Until all nodes have applied it: what one has only queued is not done."""
    done = side.sysbench(workload, threads, seconds)
    ended = time.monotonic()
    for node in side.nodes:
        side.drained(node)
    return float(done['transactions'] / (done['transactions'] / done['tps'] + time.monotonic() - ended))


def medians(sides: list[Servers], rounds: int, measure: Callable[[Servers], float]) -> list[float]:
    """The first round warms up. Sides that are not measured only rest: members of Group Replication would expel each other after a stop."""
    figures: list[list[float]] = [[] for _ in sides]
    for _ in range(rounds + 1):
        for side, found in zip(sides, figures):
            found.append(measure(side))
    return [statistics.median(found[1:]) for found in figures]


def read_cost(lone: Servers, node: Servers, pairs: int) -> tuple[float, float]:
    """Share of the point selects that the plugin takes, and twice its standard error. Short runs in changing order cancel drift."""
    def rate(side: Servers) -> float:
        return float(side.sysbench('oltp_point_select', 4, 60, options=['--events=5000'])['tps'])
    logs = []
    for pair in range(pairs + 1):
        rates = {side: rate(side) for side in ((lone, node), (node, lone))[pair % 2]}
        logs.append(math.log(rates[node] / rates[lone]))
    return 1 - math.exp(statistics.mean(logs[1:])), 2 * statistics.stdev(logs[1:]) / math.sqrt(pairs)


def longest_pause(side: Servers) -> float:
    """Of a client on node 1 when node 3 is killed."""
    throughput(side, 'oltp_update_index', 1, WARM_UP_SECONDS)
    ends, commits = threading.Event(), [time.monotonic()]

    def write() -> None:
        with side.connect(1, database='sb') as connection:
            while not ends.is_set():
                run(connection, 'update sbtest1 set k = k + 1 where id = 1')
                commits.append(time.monotonic())
    client = threading.Thread(target=write)
    client.start()
    try:
        until(lambda: len(commits) > 500, 'the client commits')
        first = len(commits)
        side.kill(3)
        killed_at = time.monotonic()
        until(lambda: commits[-1] > killed_at + 10, 'the client commits ten seconds after the kill', 90)
    finally:
        ends.set()
        client.join()
    return max(later - earlier for earlier, later in zip(commits[first - 1:], commits[first:]))


def judge(holds: bool, line: str) -> bool:
    print(f'{"ok    " if holds else "MISSED"}  {line}', flush=True)
    return holds


def speed(options: argparse.Namespace) -> bool:
    settings = DURABLE if options.durable else RELAXED
    wanted, verdicts = options.only or ('writes', 'reads', 'pause'), []
    with ExitStack() as running:
        def prepared(side: Servers) -> Servers:
            side.common.update(settings)
            running.enter_context(side.running())
            side.sysbench_prepare()
            return side
        lone = prepared(Servers('lone', 1, BASE + 300))
        if 'reads' in wanted:
            node = prepared(Group('one', 1, BASE + 400))
            cost, error = read_cost(lone, node, options.rounds * 50)
            verdicts.append(judge(cost < READ_COST, f'point selects: the plugin costs {100 * cost:.1f} % ± {100 * error:.1f}'))
            node.kill(1)
        if 'writes' in wanted or 'pause' in wanted:
            ours, theirs = prepared(Group('speed')), prepared(GroupReplication('group-replication', 3, BASE + 600))
        if 'writes' in wanted:
            replicas = prepared(Replicas('replicas', 3, BASE + 700))
            for side in (ours, theirs):
                throughput(side, WORKLOADS[0], 8, COMPILING_SECONDS)
        for workload, threads in [(workload, threads) for workload in WORKLOADS for threads in THREADS if 'writes' in wanted]:
            tps = medians([ours, theirs, lone, replicas], options.rounds,
                          partial(throughput, workload=workload, threads=threads, seconds=options.seconds))
            verdicts.append(judge(tps[0] >= LEAST_MULTIPLE * tps[1],
                                  f'{workload}, {threads:2} threads: Carillon {tps[0]:.0f}/s, Group Replication {tps[1]:.0f}/s, '
                                  f'a lone server {tps[2]:.0f}/s, with two replicas {tps[3]:.0f}/s: {tps[0] / tps[1]:.2f} times'))
        if 'pause' in wanted:
            ours.require_equal('sb')
            pauses = longest_pause(ours), longest_pause(theirs)
            verdicts.append(judge(pauses[0] <= PAUSE_SHARE * pauses[1], f'longest pause when a member is killed: Carillon '
                                  f'{1000 * pauses[0]:.0f} ms, Group Replication {1000 * pauses[1]:.0f} ms'))
    return all(verdicts) or not options.asserts
