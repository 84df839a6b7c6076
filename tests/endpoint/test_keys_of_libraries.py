# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Mappers and drivers report the true keys of inserts of several rows, while nodes leave and join.

Each library has a client in key_clients/, which keeps one session for each port. For a line `PORT TAG COUNT autocommit|transaction` it
inserts so many rows with that tag and their places. It answers `keys KEY...` or `error NUMBER MESSAGE`.
"""
import itertools
import random
import subprocess
import threading
from collections import Counter, defaultdict
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from rig import ROOT, until
from rig.endpoints import writer
from rig.host import shared_scratch

HERE = Path(__file__).with_name('key_clients')
CONFLICT = 1213
INSERTS_BETWEEN = 24

pytestmark = [pytest.mark.release, pytest.mark.endpoint_options(hold='60s')]


@pytest.fixture(scope='module')
def commands():
    home = shared_scratch('key-clients')
    subprocess.run([HERE / 'install', home], check=True)
    java = subprocess.run([f'{ROOT}/build/java-home'], check=True, stdout=subprocess.PIPE, text=True).stdout.strip() + '/bin/java'

    # On a busy machine, the first TLS handshake of a JVM takes longer than a login may.
    def connector(jar, scheme, option):
        return [java, '-XX:TieredStopAtLevel=1', '-cp', f'{home}/classes:{home}/jars/{jar}.jar', 'Connectors',
                f'jdbc:{scheme}://127.0.0.1:%s/shop?useSSL=false&allowPublicKeyRetrieval=true&{option}=true']
    node = ['env', f'NODE_PATH={home}/node_modules', 'node', HERE / 'mappers.js']
    # With these options both connectors compute keys from the first one. Otherwise they send single rows, or report only one key.
    return {'sequelize': [*node, 'sequelize'], 'typeorm': [*node, 'typeorm'], 'drizzle': [*node, 'drizzle'], 'gorm': [f'{home}/gorm'],
            'mysql-j': connector('mysql-connector-j', 'mysql', 'rewriteBatchedStatements'),
            'mariadb-j': connector('mariadb-java-client', 'mariadb', 'returnMultiValuesGeneratedIds')}


class Client:
    """It inserts at one of `ports` after the other, and repeats an insert only after error 1213."""

    def __init__(self, name, command, ports, changes):
        self.name, self.command, self.ports = name, command, ports
        # How often the server of each port has begun to leave or has returned, and the same before the last insert there.
        self.changes, self.changes_seen = changes, Counter()
        self.told, self.errors, self.conflicts, self.inserts_at = {}, [], 0, Counter()

    def work(self, done):
        chance = random.Random(self.name)
        with subprocess.Popen(self.command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, bufsize=1) as process:
            for number in itertools.takewhile(lambda _: not done.is_set(), itertools.count()):
                self.insert(process, chance.choice(list(self.ports)), f'{self.name}-{number}', chance.randint(2, 6),
                            chance.choice(['autocommit', 'transaction']))

    def insert(self, process, port, tag, count, mode):
        changes = self.changes[port]
        while True:
            print(port, tag, count, mode, file=process.stdin)
            answer = process.stdout.readline()
            assert answer, f'{self.name} has ended'
            if not answer.startswith(f'error {CONFLICT} '):
                break
            self.conflicts += 1
        if answer.startswith('keys'):
            self.told[tag] = [int(key) for key in answer.split()[1:]]
            assert len(self.told[tag]) == count, f'{tag} has {count} rows: {answer}'
            self.inserts_at[port] += 1
            self.changes_seen[port] = changes
        else:
            has_lost_server = self.changes[port] % 2 == 1 or self.changes[port] != self.changes_seen[port]
            self.errors.append({'tag': tag, 'count': count, 'mode': mode, 'answer': answer, 'has_lost_server': has_lost_server})


def stored_keys(cluster):
    for node in cluster.nodes:
        cluster.drained(node)
    cluster.require_equal('shop')
    keys = defaultdict(list)
    for tag, key in cluster.sql(1, 'select tag, id from shop.items order by place'):
        keys[tag].append(key)
    return keys


def insert_while_nodes_change(cluster, commands, ports, next_node):
    """Stops a node and kills one, and starts each again. Returns the clients' errors, once their keys have proved true."""
    cluster.sql(1, 'drop database if exists shop', 'create database shop', "create user if not exists shop identified by 'shop'",
                'grant all on shop.* to shop', 'create table shop.items (id int auto_increment primary key, tag varchar(40), place int)')
    for node in cluster.nodes:
        cluster.drained(node)
    changes, done = Counter(), threading.Event()
    clients = [Client(name, command, ports, changes) for name, command in commands.items()]

    def await_inserts():
        goals = [(client, port, client.inserts_at[port] + INSERTS_BETWEEN) for client in clients for port in ports]
        until(lambda: any(each.done() for each in working) or all(client.inserts_at[port] >= goal for client, port, goal in goals),
              'each client has inserted at each port', 300)
    with ThreadPoolExecutor(len(clients)) as pool:
        working = [pool.submit(client.work, done) for client in clients]
        try:
            await_inserts()
            for leave in cluster.stop, cluster.kill:
                node = next_node()
                own = {cluster.base + node} & ports
                changes.update(own)
                leave(node)
                ports -= own
                await_inserts()
                cluster.start(node)
                cluster.await_healthy()
                changes.update(own)
                ports |= own
                await_inserts()
        finally:
            done.set()
        for each in working:
            each.result()
    stored = stored_keys(cluster)
    for client in clients:
        print(f'{client.name}: {len(client.told)} inserts, {client.conflicts} conflicts, {len(client.errors)} errors {client.errors[:1]}')
        assert {tag: (keys, stored[tag]) for tag, keys in client.told.items() if keys != stored[tag]} == {}
    return [{**error, 'stored': len(stored[error['tag']])} for client in clients for error in client.errors]


def test_directly_on_all_nodes(shared_endpoints, commands):
    cluster = shared_endpoints[0].cluster
    errors = insert_while_nodes_change(cluster, commands, {cluster.base + node for node in cluster.nodes}, iter(cluster.nodes).__next__)
    assert [error for error in errors if not error['has_lost_server'] or error['stored'] not in (0, error['count'])] == []


def test_through_endpoints_whose_writer_leaves(shared_endpoints, commands):
    """An endpoint cannot make up the answer to a committed insert of several rows, and says so."""
    errors = insert_while_nodes_change(shared_endpoints[0].cluster, commands, {endpoint.port for endpoint in shared_endpoints},
                                       lambda: int(writer(shared_endpoints)[1:]))
    assert [error for error in errors if 'was committed as write set' not in error['answer'] or error['mode'] != 'autocommit'
            or error['stored'] != error['count']] == []
