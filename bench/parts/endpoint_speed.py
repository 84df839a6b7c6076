# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""What an endpoint costs: throughput, latency, processor time and memory, beside a direct connection and HAProxy in the same run."""
import argparse
import json
import os
import re
import statistics
import subprocess
from collections.abc import Callable, Iterable, Iterator
from contextlib import ExitStack, contextmanager
from typing import NamedTuple

import pymysql

from rig import Cluster, Failure, cpu_seconds, live_heap, require
from rig.clusters import MEASURED
from rig.endpoints import HOST, Endpoint, options_of_servers, warm_up
from rig.plain_server import PlainServer
from rig.relay import Relay

DIRECT, HAPROXY, ENDPOINT = 'direct', 'haproxy', 'endpoint'
SIDES = [DIRECT, HAPROXY, ENDPOINT]
WORKLOADS = {'point selects': 'oltp_point_select', 'read-write': 'oltp_read_write'}
CONNECTIONS = [1, 16, 400]
TABLES, ROWS = 4, 10000
# What must hold: throughput as a share of HAProxy's, KiB of an idle session, growth of other nodes' 99th percentile.
LEAST_THROUGHPUT, MOST_SESSION_KIB, MOST_GROWTH = 0.9, 16, 0.1
IDLE_SESSIONS, LOGINS_BEFORE = 400, 3000
# Of each workload and number of connections, in each round of the warm-up.
WARM_UP_SECONDS = 2


class Run(NamedTuple):
    """Of sysbench: statements a second, microseconds a statement of one connection, 99th percentile of a transaction in ms."""

    throughput: float
    latency: float
    percentile: float
    cpu: float


class Side(NamedTuple):
    """A way to the server, and the processes on it, with the server's own."""

    port: int
    processes: Callable[[], Iterable[int]]


def command_of(port: int, workload: str, *arguments: str) -> list[str]:
    return ['sysbench', workload, f'--mysql-host={HOST}', f'--mysql-port={port}', '--mysql-user=root', '--mysql-db=sb',
            f'--tables={TABLES}', f'--table-size={ROWS}', '--rand-type=uniform', '--mysql-ignore-errors=1213,1205,1020', *arguments]


def sysbench(port: int, workload: str, *arguments: str) -> str:
    """What it printed; any error of a client fails."""
    command = command_of(port, workload, *arguments)
    run = subprocess.run(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    require(run.returncode == 0, f'{" ".join(command)}: {run.stdout[-800:]}')
    return run.stdout


def measure(side: Side, workload: str, connections: int, seconds: int) -> Run:
    before = cpu_seconds(side.processes())
    text = sysbench(side.port, workload, f'--threads={connections}', f'--time={seconds}', '--percentile=99', 'run')
    used = cpu_seconds(side.processes()) - before

    def number(pattern: str) -> float:
        found = re.search(pattern, text)
        if not found:
            raise Failure(f'sysbench says nothing of /{pattern}/: {text[-800:]}')
        return float(found[1])
    statements, taken = number(r'queries:\s+(\d+)'), number(r'total time:\s+([\d.]+)s')
    return Run(statements / taken, taken * connections / statements * 1e6, number(r'99th percentile:\s+([\d.]+)'), used / statements * 1e5)


def medians(runs: list[Run]) -> Run:
    return Run(*(statistics.median(values) for values in zip(*runs)))


def compare(sides: dict[str, Side], workload: str, connections: int, options: argparse.Namespace) -> dict[str, Run]:
    """In turns, so that what else the machine does hits all alike; the first turn warms up."""
    runs: dict[str, list[Run]] = {name: [] for name in sides}
    for name, side in sides.items():
        measure(side, WORKLOADS[workload], connections, 1)
    for turn in range(options.rounds):
        for name in reversed(sides) if turn % 2 else sides:
            runs[name].append(measure(sides[name], WORKLOADS[workload], connections, options.seconds))
    return {name: medians(found) for name, found in runs.items()}


def print_cell(workload: str, connections: int, cell: dict[str, Run]) -> None:
    print(f'\n{workload}, {connections} connection{"s" if connections > 1 else ""}')
    for name, run in cell.items():
        added = f'  {run.latency - cell[DIRECT].latency:+7.1f} us' if connections == 1 and name != DIRECT and DIRECT in cell else ''
        ratio = f'  x{run.throughput / cell[HAPROXY].throughput:.2f} of HAProxy' if name == ENDPOINT and HAPROXY in cell else ''
        print(f'  {name:<9} {run.throughput:8.0f} statements/s  {run.latency:8.1f} us each  99 %: {run.percentile:7.2f} ms'
              f'  cpu {run.cpu:6.2f} s/100,000{added}{ratio}', flush=True)


def misses(workload: str, connections: int, cell: dict[str, Run]) -> list[str]:
    """What the endpoint is slower in than it may be."""
    direct, haproxy, endpoint = (cell[name] for name in SIDES)
    where = f'{workload}, {connections} connections'
    if connections == 1:
        ours, theirs = endpoint.latency - direct.latency, haproxy.latency - direct.latency
        return [f'{where}: the endpoint adds {ours:.1f} us a statement, HAProxy {theirs:.1f}'] if ours > theirs else []
    share = endpoint.throughput / haproxy.throughput
    return [f'{where}: {share:.2f} of the throughput of HAProxy, not {LEAST_THROUGHPUT}'] if share < LEAST_THROUGHPUT else []


def idle_session(endpoint: Endpoint) -> float:
    """
    KiB that an idle session takes: on the heap, where there is room for it before, and in what the process grows by. The logins before
    make the young generation resident, whose garbage would be counted else.
    """
    for _ in range(LOGINS_BEFORE):
        endpoint.connect().close()
    heap, resident = live_heap(endpoint.pid()), endpoint.memory()
    sessions: list[pymysql.Connection] = []
    try:
        for _ in range(IDLE_SESSIONS):
            sessions.append(endpoint.connect())
        return ((live_heap(endpoint.pid()) - heap) / 1024 + max(endpoint.memory() - resident, 0)) / IDLE_SESSIONS
    finally:
        for session in sessions:
            session.close()


def pin(processes: Iterable[int], processors: set[int]) -> None:
    """All threads of the processes run there only."""
    for pid in processes:
        for thread in os.listdir(f'/proc/{pid}/task'):
            os.sched_setaffinity(int(thread), processors)


@contextmanager
def children_on(processors: set[int]) -> Iterator[None]:
    """What is started meanwhile runs there only."""
    usual = os.sched_getaffinity(0)
    os.sched_setaffinity(0, processors)
    try:
        yield
    finally:
        os.sched_setaffinity(0, usual)


def others_commits(cluster: Cluster, endpoint: Endpoint, server: int, options: argparse.Namespace) -> list[float]:
    """
    99th percentile in ms of commits at the second node: while the first is idle, while clients read all that they can from its port
    `server`, and while they do so through its endpoint. The first node, its endpoint and its clients have a processor of their own, as they
    would have a machine.
    """
    processors = os.sched_getaffinity(0)
    own, others = {min(processors)}, processors - {min(processors)}
    require(others, 'two processors are needed to measure commits of other nodes')
    first = [cluster.pid(1), *cluster.children(1), endpoint.pid()]
    pin(first, own)
    pin((pid for pid in cluster.processes() if pid not in first), others)

    def beside_reads(port: int) -> float:
        with children_on(own):
            load = subprocess.Popen(command_of(port, 'oltp_point_select', '--threads=16', f'--time={options.seconds + 5}', 'run'),
                                    stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL)
        with load:
            try:
                percentile = commits(cluster, others, options.seconds)
                require(load.poll() is None, f'the load at port {port} ended too early')
                return percentile
            finally:
                load.terminate()
    rounds = [(commits(cluster, others, options.seconds), beside_reads(server), beside_reads(endpoint.port)) for _ in range(options.rounds)]
    return [statistics.median(values) for values in zip(*rounds)]


def commits(cluster: Cluster, processors: set[int], seconds: int) -> float:
    with children_on(processors):
        run = cluster.sysbench_start('oltp_update_index', 2, seconds, [2], TABLES, ROWS, ['--percentile=99'])
    return cluster.sysbench_result(run)['p99']


def measure_all(sides: dict[str, Side], options: argparse.Namespace) -> tuple[list[dict], list[str]]:
    figures, missed = [], []
    for workload in WORKLOADS:
        for connections in options.connections:
            cell = compare(sides, workload, connections, options)
            print_cell(workload, connections, cell)
            figures.append({'workload': workload, 'connections': connections, **{name: run._asdict() for name, run in cell.items()}})
            missed += misses(workload, connections, cell) if len(cell) == len(SIDES) else []
    return figures, missed


def without_endpoint(place: str, options: argparse.Namespace) -> list[dict]:
    """A server alone is enough then."""
    with PlainServer(f'{place}/server') as server:
        server.sql('drop database if exists sb', 'create database sb')
        sysbench(server.port, 'oltp_read_write', 'prepare')
        with Relay(place, server.port + 10, f'{HOST}:{server.port}') as relay:
            ways = {DIRECT: Side(server.port, server.processes), HAPROXY: Side(relay.port, lambda: [*server.processes(), relay.pid])}
            return measure_all({name: ways[name] for name in options.sides}, options)[0]


def with_endpoint(place: str, options: argparse.Namespace) -> tuple[list[dict], list[str]]:
    cluster = Cluster('carillon', 'speed', RIG=f'{place}/speed', **options_of_servers(place), **MEASURED)
    cluster.wipe()
    try:
        cluster.up()
        cluster.sysbench_prepare(TABLES, ROWS)
        server = cluster.base + 1
        with ExitStack() as running:
            # All clients at the server beside it, as for the other sides.
            endpoint = Endpoint(cluster, 1, writers='all')
            endpoint.has_own_session = False  # as HAProxy
            running.enter_context(endpoint)
            relay = running.enter_context(Relay(place, server + 90, f'{HOST}:{server}'))
            session = idle_session(endpoint)  # before the load, whose peak would hide it
            print(f'idle session: {session:.1f} KiB', flush=True)
            ways = {DIRECT: Side(server, cluster.processes), HAPROXY: Side(relay.port, lambda: [*cluster.processes(), relay.pid]),
                    ENDPOINT: Side(endpoint.port, lambda: [*cluster.processes(), endpoint.pid()])}
            warm_up([endpoint], lambda: [measure(ways[ENDPOINT], workload, connections, WARM_UP_SECONDS)
                                         for workload in WORKLOADS.values() for connections in CONNECTIONS[1:]])
            figures, missed = measure_all({name: ways[name] for name in options.sides}, options)
            idle, direct, busy = others_commits(cluster, endpoint, server, options)
            print(f'\ncommits of another node, 99 %: {idle:.2f} ms; {direct:.2f} while clients read all they can from this node, '
                  f'and {busy:.2f} while they do so through its endpoint')
    finally:
        cluster.down()
    if session > MOST_SESSION_KIB:
        missed.append(f'an idle session takes {session:.1f} KiB, not {MOST_SESSION_KIB}')
    if busy > direct * (1 + MOST_GROWTH):
        missed.append(f"other nodes' commits take {busy / direct:.2f} times as long where this node has its load through the endpoint")
    return [*figures, {'idle session KiB': session, "others' commits ms": [idle, direct, busy]}], missed


def speed(place: str, options: argparse.Namespace) -> None:
    """Fails where --assert is given and a limit is missed."""
    print(f'{os.cpu_count()} processors, {options.rounds} rounds of {options.seconds} s, medians; cpu: servers, sidecars and proxy')
    missed: list[str] = []
    if ENDPOINT in options.sides:
        figures, missed = with_endpoint(place, options)
    else:
        figures = without_endpoint(place, options)
    if options.json:
        with open(options.json, 'w', encoding='utf-8') as file:
            json.dump(figures, file, indent=1)
    for line in missed:
        print(f'MISSED  {line}')
    require(not (missed and options.asserts), f'{len(missed)} limits missed')
