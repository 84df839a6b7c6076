# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Three nodes with endpoints roll from the last release to this build, and back, while clients write (docs/upgrade.md).

The servers are MariaDB, or stock MySQL with SERVER_KIND=mysql. The first run builds the release, which takes some minutes.
"""
import itertools
import json
import os
import subprocess
import threading
from contextlib import contextmanager
from pathlib import Path

import pymysql
import pytest

import rig.endpoints
from rig import HERE, ROOT, mysql, mysql_groups, observers, until, versions
from rig.clients import OK, Client, create_tables, require_kept, start_clients
from rig.clusters import PATIENT_RING, services
from rig.server_kind import IS_MYSQL

pytestmark = pytest.mark.release

CONFLICTS = {1213, 1205, 1020}
PATIENCE_S = 180
NUMBERS = itertools.count(1)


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


class Endpoints:
    """Lets a client reach the endpoint of a node as it would reach the server."""

    def __init__(self, running):
        self.running = running

    def connect(self, node, **options):
        return self.running[node - 1].connect(**options)


class Roll:
    def __init__(self, nodes, endpoints):
        self.nodes, self.cluster, self.endpoints = nodes, nodes.cluster, endpoints

    def protocol(self):
        """The version that the group speaks, which is the newest one of each member."""
        statuses = [json.loads(observers.get(self.cluster.http(node), '/api/status')[1]) for node in self.cluster.nodes]
        assert not any(status.get('protocolHeldBy') for status in statuses), statuses
        (version,) = {status['protocol'] for status in statuses}
        return version

    @contextmanager
    def load(self, disconnected=None):
        """Clients write at each server and each endpoint. All but those that `disconnected` chooses hear of nothing but conflicts."""
        done, first = threading.Event(), 1000 * next(NUMBERS)
        clients = [Client(Endpoints(self.endpoints), node, first + node, done) for node in self.cluster.nodes]
        for client in clients:
            client.start()
        clients += start_clients(self.cluster, 1, done, first)

        def await_commits():
            counts = [(client, len(client.answers)) for client in clients]
            until(lambda: all(sum(answer == OK for _, answer in client.answers[count:]) >= 10 for client, count in counts),
                  'each client commits', PATIENCE_S)
        try:
            await_commits()
            yield
            self.cluster.await_healthy(PATIENCE_S)
            await_commits()
        finally:
            done.set()
            for client in clients:
                client.join()
        for client in clients:
            if (client.cluster is self.cluster, client.node) != disconnected:
                assert {answer for _, answer in client.answers} <= {OK, *CONFLICTS}, f'a client of n{client.node}: {client.odd}'
        require_kept(self.cluster, clients)

    def replace_sidecar(self, node, dist):
        view = int(self.cluster.status(node, 'wsrep_cluster_conf_id'))
        self.nodes.installed = dist
        with self.load():
            self.nodes.restart_sidecar(node)
            until(lambda: int(self.cluster.status(node, 'wsrep_cluster_conf_id')) >= view + 2, f'n{node} has left and joined', PATIENCE_S)

    def replace_provider(self, node, dist):
        if IS_MYSQL:
            self.cluster.own[node] = {'plugin_dir': f'{dist}/lib'}
        else:
            self.cluster.settings['PROVIDER'] = f'{dist}/lib/libcarillon.so'
        with self.load(disconnected=(True, node)):
            rig.endpoints.drain(self.cluster, node)
            self.cluster.do('stop', node)
            self.cluster.do('start', node)
            self.cluster.await_healthy(PATIENCE_S)
            rig.endpoints.drain(self.cluster, node, '--off')
        assert f'{dist}/lib/libcarillon' in Path(f'/proc/{self.cluster.do("pid", node)}/maps').read_text()

    def replace_endpoint(self, node, dist):
        endpoint = self.endpoints[node - 1]
        endpoint.program = f'{dist}/bin/carillon'
        rig.endpoints.drain(self.cluster, node)
        with self.load(disconnected=(False, node)):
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

    def to(self, dist):
        for node in self.cluster.nodes:
            for replace in (self.replace_sidecar, self.replace_provider, self.replace_endpoint):
                replace(node, dist)
                self.change_schema()


def test_cluster_rolls_from_the_last_release_and_back(place, released):
    built = staged(f'{ROOT}/dist', f'{place}/built')
    settings = {**rig.endpoints.options_of_servers(place), 'HTTP': 'yes', 'OPTS': f'{PATIENT_RING};carillon.sidecar_grace=PT30S'}
    with services(place, **settings) as nodes, rig.endpoints.endpoints(nodes.cluster) as endpoints:
        cluster, roll = nodes.cluster, Roll(nodes, endpoints)
        create_tables(cluster)
        snapshots = [cluster.snapshots(node) for node in cluster.nodes]
        former = roll.protocol()
        roll.to(built)
        assert roll.protocol() >= former
        roll.to(released)
        assert roll.protocol() == former
        assert [cluster.snapshots(node) for node in cluster.nodes] == snapshots
