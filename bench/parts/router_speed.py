# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""An endpoint before three nodes of stock MySQL, beside MySQL Router before three members of Group Replication, in the same run."""
import argparse
import os
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager, suppress

import pymysql

from parts.endpoint_speed import LEAST_THROUGHPUT, ROWS, TABLES, WARM_UP_SECONDS, WORKLOADS, Run, Side, compare, measure, print_cell
from parts.mysql_speed import GroupReplication
from rig import mysql, require, until
from rig.endpoints import HOST, Endpoint, warm_up
from rig.mysql_services import ROOT_BY_ADDRESS, mysql_services

CARILLON, ENDPOINT, GROUP, ROUTER = 'carillon', 'endpoint', 'group', 'router'
SETTINGS = {**mysql.RELAXED, 'max_connections': 1000, 'max_prepared_stmt_count': 100000}


@contextmanager
def router(place: str, port: int, servers: list[int]) -> Iterator[int]:
    """Its process. The routes are static, since a cluster's metadata needs MySQL Shell; Router forwards statements alike with both."""
    with open(f'{place}/router.conf', 'w', encoding='utf-8') as file:
        file.write(f'[DEFAULT]\nplugin_folder = {mysql.HOME}/lib/mysqlrouter/plugin\nlogging_folder = {place}\nruntime_folder = {place}\n'
                   f'data_folder = {place}\nmax_total_connections = 1000\nuser = root\n[routing:writer]\nbind_address = {HOST}\n'
                   f'bind_port = {port}\nrouting_strategy = first-available\n'
                   f'destinations = {",".join(f"{HOST}:{server}" for server in servers)}\n')

    def answers() -> bool:
        require(process.poll() is None, f'MySQL Router has exited; see {place}/mysqlrouter.log')
        with suppress(pymysql.OperationalError), pymysql.connect(host=HOST, port=port, user='root'):
            return True
        return False
    with subprocess.Popen([mysql.HOME / 'bin/mysqlrouter', '--config', f'{place}/router.conf'], stdin=subprocess.DEVNULL) as process:
        try:
            until(answers, 'MySQL Router takes clients', 60)
            yield process.pid
        finally:
            process.terminate()


def misses(where: str, connections: int, cell: dict[str, Run]) -> list[str]:
    """Prints the figure that has a limit."""
    if connections == 1:
        ours, theirs = cell[ENDPOINT].latency - cell[CARILLON].latency, cell[ROUTER].latency - cell[GROUP].latency
        said, is_met = f'the endpoint adds {ours:.1f} us a statement, Router {theirs:.1f}', ours <= theirs
    else:
        share = cell[ENDPOINT].throughput / cell[ROUTER].throughput
        said, is_met = f'{share:.2f} of the throughput of Router with Group Replication', share >= LEAST_THROUGHPUT
    print(f'  {said}', flush=True)
    return [] if is_met else [f'{where}: {said}']


def beside_router(place: str, options: argparse.Namespace) -> None:
    """All clients use the first server of their cluster, directly or through the proxy beside it."""
    require((mysql.HOME / 'bin/mysqlrouter').exists(),
            f'{mysql.HOME} has no MySQL Router. Run build/install-mysql DIRECTORY 9.7, and set MYSQL_BASEDIR to that directory')
    print(f'MySQL {mysql.version()}, {os.cpu_count()} processors, {options.rounds} rounds of {options.seconds} s, medians')
    with (mysql_services(place, SETTINGS) as nodes, GroupReplication('router', 3, mysql.BASE + 400, **SETTINGS).running() as group):
        ours = nodes.cluster
        group.sql(1, *ROOT_BY_ADDRESS)
        for cluster in (ours, group):
            cluster.sysbench_prepare(TABLES, ROWS)
        endpoint = Endpoint(ours, 1, writers='all')
        endpoint.has_own_session = False  # as Router
        with endpoint, router(place, group.base + 60, [group.base + node for node in group.nodes]) as router_pid:
            own = [process.pid for process in (*ours.started.values(), *nodes.sidecars.values())]
            theirs = [server.pid for server in group.started.values()]
            sides = {CARILLON: Side(ours.base + 1, lambda: own), ENDPOINT: Side(endpoint.port, lambda: [*own, endpoint.pid()]),
                     GROUP: Side(group.base + 1, lambda: theirs), ROUTER: Side(group.base + 60, lambda: [*theirs, router_pid])}
            warm_up([endpoint], lambda: [measure(sides[ENDPOINT], workload, 16, WARM_UP_SECONDS) for workload in WORKLOADS.values()])
            missed = []
            for workload in WORKLOADS:
                for connections in options.connections:
                    cell = compare(sides, workload, connections, options)
                    print_cell(workload, connections, cell)
                    missed += misses(f'{workload}, {connections} connections', connections, cell)
    for line in missed:
        print(f'MISSED  {line}')
    require(not (missed and options.asserts), f'{len(missed)} limits missed')
