# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A seeded search: servers and sidecars of a cluster are killed while it follows a source that is under load."""
import argparse
import os
import random
import shutil
import signal
import time
from collections.abc import Callable
from contextlib import ExitStack

from parts.mysql_speed import GroupReplication
from rig import require, until
from rig.mysql import BASE, SERIES, Group, Servers
from rig.mysql_source import SOURCE_ID, Load, Move, Source, create_account


class GroupSource(GroupReplication):
    """Group Replication takes no table without a primary key, and with its usual checks no cascade."""

    def places(self, node: int) -> dict[str, object]:
        return {**super().places(node), 'server_id': SOURCE_ID + node}

    def replication(self, node: int) -> dict[str, object]:
        return {**super().replication(node), 'sql_generate_invisible_primary_key': 'ON',
                'group_replication_enforce_update_everywhere_checks': 'OFF'}


def restart(group: Group, *nodes: int) -> None:
    for node in nodes:
        group.launch(node)
    for node in nodes:
        group.await_up(node)


def kill_server(move: Move, load: Load, node: int) -> None:
    move.group.kill(node)
    move.replicating()
    load.await_commits()
    restart(move.group, node)


def stop_server(move: Move, load: Load, node: int) -> None:
    move.group.stop(node)
    load.await_commits()
    restart(move.group, node)


def kill_sidecar(move: Move, _: Load, node: int) -> None:
    sidecar, = move.group.children(node)
    os.kill(sidecar, signal.SIGKILL)
    until(lambda: set(move.group.children(node)) - {sidecar}, f'n{node} has a new sidecar', 60)


def cut_off(move: Move, load: Load, node: int) -> None:
    with move.cut_off(node):
        load.await_commits()


def kill_all(move: Move, *_: object) -> None:
    move.group.kill(*move.group.nodes)
    restart(move.group, *move.group.nodes)


def rebuild(move: Move, _: Load, node: int) -> None:
    """The clone has the donor's channel."""
    sidecars = move.group.children(node)
    move.group.kill(node)
    until(lambda: not any(os.path.exists(f'/proc/{pid}/fd/0') for pid in sidecars), f'the sidecar of n{node} has exited')
    for name in ('data', 'data.carillon'):
        shutil.rmtree(move.group.directory(node) / name)
    restart(move.group, node)


FAULTS: list[Callable[[Move, Load, int], None]] = [kill_server, kill_server, kill_sidecar, cut_off, stop_server, kill_all, rebuild]


def load_dump(source: Servers, group: Group) -> None:
    """The first load, as docs/mysql-replica.md has it. The dump is made while clients write, but run no DDL."""
    group.launch(1, '--wsrep-cluster-address=')
    group.await_up(1, lambda: bool(group.sql(1, 'select 1')))
    dump = source.client('mysqldump', 1, '--single-transaction', '--set-gtid-purged=ON', '--databases', 'early')
    loaded = group.client('mysql', 1, given=dump.stdout)
    require(dump.returncode == loaded.returncode == 0, f'the dump was not loaded: {dump.stderr!r} {loaded.stderr!r}')
    group.stop(1)


def change_view(source: Servers) -> None:
    """MySQL 8.0 logs that as a transaction."""
    source.sql(2, 'stop group_replication', "start group_replication user = 'feed', password = 'feed'")


def search(move: Move, options: argparse.Namespace) -> None:
    chance, ends, done = random.Random(options.seed), time.monotonic() + 60 * options.minutes, 0
    faults = [fault for fault in FAULTS if not options.fault or fault.__name__ in options.fault]
    with Load(move.source, 'late', options.seed, rest=options.rest) as load:
        while (done < options.rounds) if options.rounds else (not done or time.monotonic() < ends):
            load.await_commits(chance.randrange(1, 200))
            fault, active = chance.choice(faults), move.replicating()
            node = chance.choice([active, active, *move.group.nodes])
            print(f'{sum(load.commits):7} commits  n{active} replicates  {fault.__name__.replace("_", " ")} n{node}', flush=True)
            fault(move, load, node)
            until(lambda: all(move.group.status(each, 'wsrep_cluster_size') == '3' and move.group.is_up(each) for each in move.group.nodes),
                  'all nodes are back', 120, 0.1)
            if options.group_replication:
                change_view(move.source)
            move.await_source(seconds=180)
            done += 1
    for database in ('early', 'late'):
        move.require_equal(database)
    print(f"ok      {done} faults, {sum(load.commits)} commits: all nodes have the source's rows and GTIDs")


def add_follow_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument('--seed', type=int, default=1)
    parser.add_argument('--minutes', type=float, default=5)
    parser.add_argument('--rounds', type=int, help='this number of faults, instead of --minutes')
    parser.add_argument('--rest', type=float, default=0.01, metavar='SECONDS', help='of each of four clients between its transactions')
    parser.add_argument('--set', action='append', default=[], metavar='NAME=VALUE', help="a line for the nodes' my.cnf")
    parser.add_argument('--fault', action='append', choices=sorted({fault.__name__ for fault in FAULTS}), help='only these')
    parser.add_argument('--group-replication', action='store_true', help='the source has two members, of which one leaves and joins')
    parser.add_argument('--source-series', choices=SERIES, default='', help="of the source; default: the nodes'")


def follow(options: argparse.Namespace) -> bool:
    source = GroupSource('source', 2, BASE + 50) if options.group_replication else Source('source', BASE + 50)
    source.series.update(dict.fromkeys(source.nodes, options.source_series))
    group = Group('following')
    group.common.update(line.split('=', 1) for line in options.set)
    with ExitStack() as running:
        running.enter_context(source.running())
        running.callback(group.end)
        create_account(source)
        with Load(source, 'early', rest=options.rest, ddl=False) as load:
            load.await_commits()
            load_dump(source, group)
        group.up()
        move = Move(source, group)
        move.follow()
        search(move, options)
    return True
