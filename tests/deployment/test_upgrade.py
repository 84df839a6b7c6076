# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Three nodes roll from the last release to this build or a next version, and back, while clients write (docs/upgrade.md).

The servers are MariaDB, or stock MySQL with SERVER_KIND=mysql. The first run builds the other versions, which takes some minutes.
"""
import itertools
import json
import os
import re
import subprocess
import threading
import time
from contextlib import contextmanager
from pathlib import Path

import pymysql
import pytest

import rig.endpoints
from rig import HERE, ROOT, Cluster, Failure, mysql, mysql_groups, observers, require, until, versions
from rig.clients import OK, Client, create_tables, require_kept, start_clients
from rig.clusters import PATIENT_RING, services
from rig.host import shared_scratch
from rig.server_kind import IS_MYSQL

pytestmark = pytest.mark.release

CONFLICTS = {1213, 1205, 1020}
PATIENCE_S = 180
NUMBERS = itertools.count(1)
CLIENTS = 4
OPTIONS = f'{PATIENT_RING};carillon.sidecar_grace=PT30S'
FORMER_PROTOCOL = 'carillon.protocol=6'
# What the next version says when it hears its new message, or the new field of an old one.
NEWS = re.compile(r'Upgrade test: protocol \d+, new (message|field)')
# What a member says that cannot read another's message.
SKIPPED = re.compile(r'Entry \d+ of member .* is skipped')


def staged(dist, directory):
    """A copy of the distribution that the servers' user can read. MySQL takes all its plugins from one directory."""
    subprocess.run([f'{HERE}/stage-dist', directory], env={**os.environ, 'CARILLON_DIST': dist}, check=True)
    for plugin in mysql.HOME.glob('lib/plugin/*.so') if IS_MYSQL else ():
        if not (link := Path(directory, 'dist/lib', plugin.name)).exists():
            link.symlink_to(plugin)
    return f'{directory}/dist'


def forget_saved_data():
    mysql_groups.prepare.cache_clear()
    mysql_groups.saved_data.cache_clear()


@pytest.fixture
def released(place, monkeypatch):
    """The last release's distribution, with which all nodes of this test begin."""
    dist = staged(f'{versions.released()}/dist', f'{place}/released')
    monkeypatch.setenv('CARILLON_DIST', dist)
    forget_saved_data()
    yield dist
    forget_saved_data()


@pytest.fixture
def following(place):
    """The distribution of next-version.patch."""
    return staged(versions.following(f'{shared_scratch("bench")}/upgrade'), f'{place}/following')


class Endpoints:
    """Lets a client reach the endpoint of a node as it would reach the server."""

    def __init__(self, running):
        self.running = running

    def connect(self, node, **options):
        return self.running[node - 1].connect(**options)


@contextmanager
def load(cluster, endpoints=(), disconnected=None, clients_of_each_server=1):
    """Clients write at each server and each endpoint. All but those that `disconnected` chooses hear of nothing but conflicts."""
    done, first = threading.Event(), 1000 * next(NUMBERS)
    clients = [Client(Endpoints(endpoints), node, first + node, done) for node in range(1, len(endpoints) + 1)]
    for client in clients:
        client.start()
    clients += start_clients(cluster, clients_of_each_server, done, first)

    def await_commits():
        counts = [(client, len(client.answers)) for client in clients]
        until(lambda: all(sum(answer == OK for _, answer in client.answers[count:]) >= 10 for client, count in counts),
              'each client commits', PATIENCE_S)
    try:
        await_commits()
        yield
        cluster.await_healthy(PATIENCE_S)
        await_commits()
    finally:
        done.set()
        for client in clients:
            client.join()
    for client in clients:
        if (client.cluster is cluster, client.node) != disconnected:
            assert {answer for _, answer in client.answers} <= {OK, *CONFLICTS}, f'a client of n{client.node}: {client.odd}'
    require_kept(cluster, clients)


class Roll:
    def __init__(self, nodes, endpoints):
        self.nodes, self.cluster, self.endpoints = nodes, nodes.cluster, endpoints

    def status(self, node):
        return json.loads(observers.get(self.cluster.http(node), '/api/status')[1])

    def protocol(self):
        """The version that the group speaks, which is the newest one of each member."""
        statuses = [self.status(node) for node in self.cluster.nodes]
        assert not any(status.get('protocolHeldBy') for status in statuses), statuses
        (version,) = {status['protocol'] for status in statuses}
        return version

    def replace_sidecar(self, node, dist):
        view = int(self.cluster.status(node, 'wsrep_cluster_conf_id'))
        self.nodes.install(dist)
        with load(self.cluster, self.endpoints):
            if Path(dist).parent.name == 'built':  # the sidecar of the last release does not drain itself
                rig.endpoints.drain(self.cluster, node)
            self.nodes.restart_sidecar(node)
            until(lambda: int(self.cluster.status(node, 'wsrep_cluster_conf_id')) >= view + 2, f'n{node} has left and joined', PATIENCE_S)
        assert Path(f'/proc/{self.status(node)["pid"]}/exe').resolve().is_relative_to(dist)

    def replace_provider(self, node, dist, option=''):
        if IS_MYSQL:
            self.cluster.own[node] = {'plugin_dir': f'{dist}/lib', 'wsrep_provider_options': option}
        else:
            self.cluster.settings.update(PROVIDER=f'{dist}/lib/libcarillon.so', OPTS=f'{OPTIONS};{option}')
        with load(self.cluster, self.endpoints, disconnected=(True, node)):
            rig.endpoints.drain(self.cluster, node)
            self.cluster.stop(node)
            self.cluster.start(node)
            self.cluster.await_healthy(PATIENCE_S)
            rig.endpoints.drain(self.cluster, node, '--off')
        assert f'{dist}/lib/libcarillon' in Path(f'/proc/{self.cluster.pid(node)}/maps').read_text()

    def replace_endpoint(self, node, dist):
        endpoint = self.endpoints[node - 1]
        endpoint.program = f'{dist}/bin/carillon'
        rig.endpoints.drain(self.cluster, node)
        with load(self.cluster, self.endpoints, disconnected=(False, node)):
            endpoint.stop()
            endpoint.launch()
            endpoint.await_clients()
            rig.endpoints.drain(self.cluster, node, '--off')

    def change_schema(self):
        """From each node: DDL that succeeds, and DDL that fails on all nodes."""
        for node in self.cluster.nodes:
            table = f'an.t{next(NUMBERS)}'
            self.cluster.sql(node, f'create table {table} (id int primary key, v int)', f'insert into {table} values (1, 7), (2, 7)',
                             f'alter table {table} add w int default 3')
            with pytest.raises(pymysql.IntegrityError):
                self.cluster.sql(node, f'alter table {table} add unique (v)')
        self.cluster.require_equal('an')

    def to(self, dist, nodes):
        for node in nodes:
            for replace in (self.replace_sidecar, self.replace_provider, self.replace_endpoint):
                replace(node, dist)
                self.change_schema()

    def problems(self):
        return json.dumps(observers.overview(self.cluster.http(1))['problems'])


def test_cluster_rolls_from_the_last_release_and_back(place, released):
    built = staged(f'{ROOT}/dist', f'{place}/built')
    settings = {**rig.endpoints.options_of_servers(place), 'HTTP': 'yes', 'OPTS': OPTIONS}
    with services(place, **settings) as nodes, rig.endpoints.endpoints(nodes.cluster) as endpoints:
        cluster, roll = nodes.cluster, Roll(nodes, endpoints)
        create_tables(cluster)
        snapshots = [cluster.snapshots(node) for node in cluster.nodes]
        former = roll.protocol()
        roll.to(built, (1, 2))
        until(lambda: 'locks do not hold between nodes' in roll.problems(), 'status says what does not hold yet')
        roll.replace_sidecar(3, built)
        until(lambda: 'still runs the provider of release 1.0.0' in roll.problems(), 'status names the former provider')
        roll.change_schema()
        for replace in (roll.replace_provider, roll.replace_endpoint):
            replace(3, built)
            roll.change_schema()
        assert roll.protocol() > former
        until(lambda: 'lock' not in roll.problems(), 'status says that all holds')
        roll.replace_provider(3, built, FORMER_PROTOCOL)
        roll.replace_sidecar(3, built)
        assert roll.status(1)['protocol'] == former
        roll.to(released, (1, 2))
        roll.replace_provider(3, built)
        roll.to(released, (3,))
        assert roll.protocol() == former
        assert [cluster.snapshots(node) for node in cluster.nodes] == snapshots


def await_written(cluster, node, count):
    goal = int(cluster.status(node, 'wsrep_last_committed')) + count
    until(lambda: int(cluster.status(node, 'wsrep_last_committed')) >= goal, f'n{node} has reached {goal}', PATIENCE_S)


def log_positions(cluster):
    return {node: cluster.log_position(node) for node in cluster.nodes}


def await_news(cluster, positions):
    """All members know the new message and the new field: everybody hears both."""
    until(lambda: all(set(NEWS.findall(cluster.log_since(node, at))) == {'message', 'field'} for node, at in positions.items()),
          'all members have heard the new message and the new field', PATIENCE_S)


def require_no_news(cluster):
    """A member is there that knows neither, so nobody says them."""
    positions = log_positions(cluster)
    for node in cluster.nodes:
        await_written(cluster, node, 1000)
    for node, at in positions.items():
        assert not [line for line in cluster.log_since(node, at).splitlines() if NEWS.search(line) or SKIPPED.search(line)]


@pytest.mark.mariadb
def test_new_messages_are_sent_only_while_all_members_know_them(place, released, following):
    """Each server has its sidecar as a child."""
    cluster = Cluster(f'{released}/lib/libcarillon.so', RIG=f'{place}/roll', EXTRA='--innodb-snapshot-isolation=ON')
    try:
        cluster.up()
        create_tables(cluster)
        snapshots = [cluster.snapshots(node) for node in cluster.nodes]
        steps = [*((following, node, '') for node in cluster.nodes), (following, 3, FORMER_PROTOCOL),
                 *((released, node, '') for node in cluster.nodes)]
        for dist, node, option in steps:
            with load(cluster, disconnected=(True, node), clients_of_each_server=CLIENTS):
                before = log_positions(cluster)
                cluster.stop(node)
                cluster.settings.update(PROVIDER=f'{dist}/lib/libcarillon.so', OPTS=option)
                cluster.start(node)
                cluster.await_healthy()
                if (dist, node, option) == (following, 3, ''):
                    await_news(cluster, before)
                else:
                    require_no_news(cluster)
            cluster.require_equal('an')
        assert [cluster.snapshots(node) for node in cluster.nodes] == snapshots
    finally:
        cluster.down()


class Writer(threading.Thread):
    """Writes rows of its own and reads what the group has written; keeps every error, and when it waited how long."""

    def __init__(self, cluster, node, number, done):
        super().__init__()
        self.node, self.number, self.done = node, number, done
        self.connection = cluster.connect(node, database='an')
        self.waits, self.error = [], None

    def run(self):
        row = 0
        try:
            with self.connection.cursor() as cursor:
                while not self.done.is_set():
                    row += 1
                    self.execute(cursor, f'insert into answers values ({self.number}, {row})')
                    self.execute(cursor, f'select count(*) from answers where client = {self.number} and number = {row}')
                    require(cursor.fetchone() == (1,), f'row {row} is not there')
        except (pymysql.MySQLError, Failure) as error:
            self.error = error
        finally:
            self.connection.close()

    def execute(self, cursor, statement):
        began = time.monotonic()
        cursor.execute(statement)
        self.waits.append((began, time.monotonic() - began))

    def longest(self, since):
        return max((took for began, took in self.waits if began + took >= since), default=0)


def restart(nodes, node, writers):
    """The sidecar ends in order, and another one takes its place; the longest waits of clients there and elsewhere."""
    cluster = nodes.cluster
    views = {each: int(cluster.status(each, 'wsrep_cluster_conf_id')) for each in cluster.nodes}
    began = time.monotonic()
    nodes.restart_sidecar(node)
    until(lambda: all(int(cluster.status(each, 'wsrep_cluster_conf_id')) >= views[each] + 2 for each in cluster.nodes),
          f'n{node} has left and joined', 30)
    cluster.await_healthy()
    await_written(cluster, node, 100)
    assert [(writer.node, writer.error) for writer in writers if writer.error] == []
    return [max(writer.longest(began) for writer in writers if (writer.node == node) == own) for own in (True, False)]


@pytest.mark.mariadb
def test_sidecars_are_replaced_under_running_servers_without_an_error(place, following):
    """With pytest's option -s it prints the longest waits. PAUSE_S=1 limits them, which holds on an idle machine."""
    with services(place) as nodes:
        cluster, present, done = nodes.cluster, os.readlink(nodes.installed), threading.Event()
        create_tables(cluster)
        writers = [Writer(cluster, node, 100 * node + nth, done) for node in cluster.nodes for nth in range(CLIENTS)]
        for writer in writers:
            writer.start()
        try:
            for what, dist in (('restarted', present), ('upgraded', following), ('downgraded', present)):
                nodes.install(dist)
                for node in cluster.nodes:
                    own, elsewhere = restart(nodes, node, writers)
                    print(f'sidecar {node} {what}: the longest wait was {own * 1000:.0f} ms there, {elsewhere * 1000:.0f} ms elsewhere')
        finally:
            done.set()
            for writer in writers:
                writer.join()
    assert max(writer.longest(0) for writer in writers) <= float(os.environ.get('PAUSE_S', 'inf'))
