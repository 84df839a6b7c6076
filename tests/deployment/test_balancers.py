# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""HAProxy and keepalived, set up by the samples in packaging/, send clients only to servers that take them.

The three nodes have network namespaces of their own. The tests print how long each change took.
"""
import contextlib
import csv
import os
import re
import shutil
import signal
import socket
import subprocess
import tempfile
import time
from collections.abc import Callable

import pymysql
import pytest

from rig import ROOT, Cluster, machines, require, until
from rig.clusters import running_cluster
from rig.joiner import Joiner
from rig.machines import run

SAMPLES = os.path.join(ROOT, 'packaging')
NODE = 'n%d'
HOSTS = '10.118.0.%d'
FLOATING = '10.118.0.100'
CLIENTS = 12
LONGEST_S = 60

pytestmark = [pytest.mark.long, pytest.mark.alone, pytest.mark.root, pytest.mark.isolated]


def sample(name: str) -> str:
    with open(os.path.join(SAMPLES, name), encoding='utf-8') as file:
        return file.read()


class Process:
    """Runs within the block, and says why where it ends before."""

    def __init__(self, place: str, name: str, *command: str) -> None:
        self.log = f'{place}/{name}.log'
        with open(self.log, 'w', encoding='utf-8') as log:
            self.process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def __enter__(self) -> 'Process':
        return self

    def __exit__(self, *_: object) -> None:
        self.process.terminate()
        self.process.wait()

    def require_alive(self) -> None:
        if self.process.poll() is not None:
            with open(self.log, encoding='utf-8') as log:
                require(False, f'{self.process.args} ended with {self.process.returncode}: {log.read()[-1000:]}')


class HaProxy(Process):
    """By the sample, with the cluster's addresses in place of those there."""

    def __init__(self, place: str, cluster: Cluster) -> None:
        base, host = cluster.base, HOSTS % 200
        self.address, self.control = (host, base + 92), f'{place}/haproxy.sock'
        text = sample('haproxy/haproxy.cfg').replace('/run/haproxy/admin.sock', self.control)
        text = text.replace('bind :3307', f'bind {host}:{base + 91}').replace('bind :3308', f'bind {host}:{base + 92}')
        for node in cluster.nodes:
            text, count = re.subn(rf'server n{node} 10\.0\.0\.{node}:3306', f'server n{node} {HOSTS % node}:{base + node}', text)
            require(count == 2, f'the sample names n{node} {count} times')
        with open(f'{place}/haproxy.cfg', 'w', encoding='utf-8') as file:
            file.write(text)
        super().__init__(place, 'haproxy', 'haproxy', '-db', '-f', f'{place}/haproxy.cfg')

    def up(self, proxy: str = 'all-nodes') -> set[int] | None:
        """The nodes that get clients; None before it listens."""
        self.require_alive()
        with socket.socket(socket.AF_UNIX) as connection:
            try:
                connection.connect(self.control)
            except (FileNotFoundError, ConnectionRefusedError):
                return None
            connection.sendall(b'show stat\n')
            with connection.makefile() as answer:
                rows = list(csv.DictReader(answer.read().lstrip('# ').splitlines()))
        return {int(row['svname'][1:]) for row in rows
                if row['pxname'] == proxy and row['svname'].startswith('n') and row['status'].startswith('UP')}


class Watch:
    """What each trouble of a server brings about."""

    def __init__(self, cluster: Cluster, balancer: HaProxy) -> None:
        self.cluster, self.balancer = cluster, balancer
        self.all = set(cluster.nodes)

    def becomes(self, nodes: set[int], what: str) -> None:
        """HAProxy sends clients to these, and does."""
        began = time.monotonic()
        until(lambda: self.balancer.up() == nodes, f'{what}: HAProxy has other nodes up than {nodes}', LONGEST_S)
        seconds = time.monotonic() - began
        served: set[str] = set()
        clients = 0
        while clients < CLIENTS:
            try:
                served.add(served_by(self.balancer.address))
                clients += 1
            except pymysql.OperationalError as lost:  # where the machine is so busy that checks fail, HAProxy drops clients
                require(time.monotonic() - began < LONGEST_S, f'{what}: clients are not served: {lost}')
        require(served <= {f'n{node}' for node in nodes}, f'{what}: clients are served by {served}')
        print(f'        {what}: {seconds:.1f} s', flush=True)


def served_by(address: tuple[str, int]) -> str:
    """The node that a client of HAProxy reaches."""
    connection = pymysql.connect(host=address[0], port=address[1], user='balanced', connect_timeout=10, read_timeout=10)
    try:
        with connection.cursor() as cursor:
            cursor.execute('select @@wsrep_node_name')
            return cursor.fetchone()[0]
    finally:
        connection.close()


def keepalived(place: str, node: int) -> Process:
    """By the sample, in the node's namespace."""
    text = sample('keepalived/keepalived.conf').replace('10.0.0.100', FLOATING).replace('/etc/keepalived', place)
    with open(f'{place}/keepalived.conf', 'w', encoding='utf-8') as file:
        file.write(text)
    return Process(place, f'keepalived{node}', 'ip', 'netns', 'exec', NODE % node, 'keepalived', '--vrrp', '--dont-fork', '--log-console',
                   '--use-file', f'{place}/keepalived.conf', '--pid', f'{place}/{node}.pid', '--vrrp_pid', f'{place}/{node}.vrrp.pid')


def holders(cluster: Cluster) -> set[int]:
    return {node for node in cluster.nodes if FLOATING in run('ip', '-n', NODE % node, '-o', 'address')}


def cut(cluster: Cluster, node: int, how: str) -> None:
    """Nothing passes between the node and the others; its clients reach it."""
    for other in cluster.nodes:
        if other != node:
            for chain, side in (('INPUT', '-s'), ('OUTPUT', '-d')):
                run('ip', 'netns', 'exec', NODE % node, 'iptables', '-w', how, chain, side, HOSTS % other, '-j', 'DROP')


class Floating:
    """The address that keepalived keeps where a server takes clients."""

    def __init__(self, cluster: Cluster, watch: Watch) -> None:
        self.cluster, self.watch = cluster, watch

    def moves(self, what: str, begin: Callable[[int], object], end: Callable[[int], object]) -> None:
        """From whom it has to another one, and nobody has it beside that one."""
        until(lambda: len(holders(self.cluster)) == 1, 'one node has the address')
        node = holders(self.cluster).pop()
        begin(node)
        began = time.monotonic()
        until(lambda: len(holders(self.cluster)) == 1 and holders(self.cluster) != {node}, f'{what}: the address moves')
        print(f'        {what}: another node has the address after {time.monotonic() - began:.1f} s', flush=True)
        self.watch.becomes(self.watch.all - {node}, 'HAProxy')
        end(node)
        self.watch.becomes(self.watch.all, 'back')


@pytest.fixture(name='nodes', scope='module')
def nodes_with_own_networks(machine_network, shared_place):
    """This process goes on in a further namespace, which is the clients' side."""
    run(f'{ROOT}/build/install-packages', 'haproxy', 'keepalived', 'iptables')
    for node in 1, 2, 3:
        machines.add_card(NODE % node, HOSTS % node)
    machines.add_card('clients', HOSTS % 200)
    machines.enter_network('clients')
    with running_cluster(shared_place, HOSTS=HOSTS, NETNS=NODE, OPTS='carillon.http=0.0.0.0:9200') as cluster:
        cluster.sql(1, "create or replace user balanced@'%'")
        for node in cluster.nodes:
            cluster.drained(node)
        yield cluster


@pytest.fixture(name='etc', scope='module')
def directory_of_the_balancers():
    with tempfile.TemporaryDirectory(dir='/run', prefix='carillon-balancers-') as place:
        os.chmod(place, 0o755)
        shutil.copy(f'{SAMPLES}/keepalived/check-carillon', place)
        yield place


@pytest.fixture(name='watch', scope='module')
def watched_haproxy(nodes, etc):
    with HaProxy(etc, nodes) as balancer:
        yield Watch(nodes, balancer)


@pytest.fixture(name='floating', scope='module')
def floating_address(nodes, etc, watch):
    with contextlib.ExitStack() as running:
        for node in nodes.nodes:
            running.enter_context(keepalived(etc, node))
        yield Floating(nodes, watch)


@pytest.fixture(autouse=True)
def after_passed_tests(request):
    require(not request.session.testsfailed, 'an earlier test has failed, and may have left a node in trouble')


def test_all_servers_take_clients_and_one_is_the_writer(watch):
    watch.becomes(watch.all, 'all servers take clients')
    until(lambda: len(watch.balancer.up('one-writer') or ()) == 1, 'HAProxy sees exactly one writer', LONGEST_S)


@pytest.mark.parametrize(('node', 'name', 'value', 'usual'), [
    (2, 'read_only', 'on', 'off'), (3, 'wsrep_reject_queries', "'all'", "'none'"), (1, 'wsrep_desync', 'on', 'off')],
    ids=['read_only', 'reject_queries', 'desync'])
def test_setting(nodes, watch, node, name, value, usual):
    nodes.sql(node, f'set global {name} = {value}')
    watch.becomes(watch.all - {node}, f'{name} = {value}')
    nodes.sql(node, f'set global {name} = {usual}')
    watch.becomes(watch.all, 'back')


@pytest.mark.parametrize(('node', 'sidecar'), [(2, False), (3, True)], ids=['server', 'sidecar'])
def test_stopped(nodes, watch, node, sidecar):
    nodes.signal(node, signal.SIGSTOP, sidecar)
    try:
        watch.becomes(watch.all - {node}, f'the {"sidecar" if sidecar else "server"} stands still')
    finally:
        nodes.signal(node, signal.SIGCONT, sidecar)
    watch.becomes(watch.all, 'back')


def test_address_leaves_a_read_only_server(nodes, floating):
    floating.moves('read_only', lambda node: nodes.sql(node, 'set global read_only = on'),
                   lambda node: nodes.sql(node, 'set global read_only = off'))


def test_address_leaves_a_server_that_stands_still(nodes, floating):
    floating.moves('a server that stands still', nodes.pause, nodes.resume)


def test_address_leaves_a_node_that_is_cut_off(nodes, floating):
    floating.moves('a node that is cut off', lambda node: cut(nodes, node, '-A'), lambda node: cut(nodes, node, '-D'))


def test_address_leaves_a_killed_server(nodes, floating):
    floating.moves('a killed server', nodes.kill, nodes.start)


def test_joiner(watch):
    """A node that gets a snapshot is no target before it is in sync."""
    cluster = watch.cluster
    node = max(cluster.nodes)
    joiner = Joiner(cluster, node)
    joiner.lose_everything()
    watch.becomes(watch.all - {node}, 'a server that was stopped')
    joiner.begin('rsync')
    try:
        began = time.monotonic()
        while node not in watch.balancer.up():
            require(time.monotonic() - began < 300, 'the joiner gets no clients after 300 s:\n' + joiner.tail())
            time.sleep(0.05)
        require(cluster.healthy(node), 'the joiner gets clients, and is not in sync')
        require(cluster.snapshots(node) > 0, 'it got no snapshot')
        print(f'        a joiner: gets clients after {time.monotonic() - began:.1f} s', flush=True)
    finally:
        joiner.await_up()
    watch.becomes(watch.all, 'all again')
