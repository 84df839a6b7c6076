# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Debezium's embedded engine reads every change once and in order, while the writer is killed and the next one is drained.

It has the settings of docs/clients.md, and reads through an endpoint. SERVER_KIND=mysql chooses MySQL and its connector.
"""
import json
import re
import subprocess
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path

import pytest

from rig import ROOT, require, until
from rig.endpoints import HOST, drain, writer
from rig.server_kind import IS_MYSQL, numbers

HERE = Path(__file__).with_name('debezium')
SECTION = re.search(r'(?s)## Change data capture\n(.*?)(\n## |$)', Path(ROOT, 'docs/clients.md').read_text())[1]
PATIENCE_S, TRANSACTIONS_BETWEEN, ROWS = 300, 50, 3

pytestmark = [pytest.mark.long,
              pytest.mark.servers(EXTRA='--log-bin=binlog --log-slave-updates --server-id=1 --wsrep-gtid-mode=ON --wsrep-gtid-domain-id=1'),
              pytest.mark.endpoint_options(hold='60s')]


@pytest.fixture(scope='module')
def java(tmp_path_factory):
    """The command that runs a program with Debezium, which Maven downloads."""
    home = subprocess.run([f'{ROOT}/build/java-home'], check=True, stdout=subprocess.PIPE, text=True).stdout.strip()
    jars = tmp_path_factory.mktemp('debezium') / 'class-path'
    subprocess.run(['mvn', '-B', '-ntp', '-q', '-f', HERE / 'pom.xml', 'dependency:build-classpath', f'-Dmdep.outputFile={jars}'],
                   check=True)
    logging = [str(jar) for name in ('slf4j-api', 'logback') for jar in Path(ROOT, 'dist/lib').glob(f'{name}-*.jar')]
    return [f'{home}/bin/java', '-XX:TieredStopAtLevel=1', f'-Dlogback.configurationFile={HERE}/logback.xml',
            '-cp', ':'.join([*logging, jars.read_text()])]


@contextmanager
def debezium(java, place, port):
    """A function that returns the changes so far, as (operation, key, value) of the table's rows."""
    kind = 'mysql.MySqlConnector' if IS_MYSQL else 'mariadb.MariaDbConnector'
    settings = {'name': 'test', 'connector.class': f'io.debezium.connector.{kind}', 'topic.prefix': 'test', 'database.hostname': HOST,
                'database.port': port, 'database.user': 'capture', 'database.password': 'secret', 'database.server.id': 99,
                'database.include.list': 'shop', 'include.schema.changes': 'false', 'tombstones.on.delete': 'false',
                'converter.schemas.enable': 'false', 'offset.storage': 'org.apache.kafka.connect.storage.FileOffsetBackingStore',
                'offset.storage.file.filename': f'{place}/offsets', 'schema.history.internal.file.filename': f'{place}/history',
                'schema.history.internal': 'io.debezium.storage.file.history.FileSchemaHistory',
                **dict(re.findall(r'(?m)^([a-z.]+)=(\S+)$', SECTION))}
    Path(place, 'settings').write_text(''.join(f'{name}={value}\n' for name, value in settings.items()))
    changes = Path(place, 'changes')
    changes.touch()

    def so_far():
        require(process.poll() is None, f'Debezium has ended: see {log.name}')
        events = [json.loads(line) for line in changes.read_text().split('\n')[:-1]]
        return [(event['op'], *(event['after'] or event['before']).values()) for event in events]
    with (open(f'{place}/debezium.log', 'w', encoding='utf-8') as log,
          subprocess.Popen([*java, HERE / 'ChangeReader.java', f'{place}/settings', changes], stdout=log, stderr=log) as process):
        try:
            yield so_far
        finally:
            process.kill()


class Client:
    """Commits one transaction after the other, so their order is known. They share no row, so appliers may run them side by side."""

    def __init__(self, endpoint):
        self.endpoint, self.expected, self.transactions = endpoint, [('r', 0, 0)], 0
        self.stop = threading.Event()

    def work(self):
        with self.endpoint.connect(database='shop') as connection, connection.cursor() as cursor:
            while not self.stop.wait(0.01):
                first = self.transactions * ROWS + 1
                for statement in ('begin', f'insert into t (id, v) select seq, 0 from {numbers(first, first + ROWS - 1)} order by seq',
                                  f'update t set v = 1 where id = {first}', f'delete from t where id = {first + 1}', 'commit'):
                    cursor.execute(statement)
                self.expected += [*(('c', first + row, 0) for row in range(ROWS)), ('u', first, 1), ('d', first + 1, 0)]
                self.transactions += 1


def test_every_change_is_read_once_and_in_order(endpoints, java, place):
    cluster, former = endpoints[0].cluster, writer(endpoints)
    cluster.sql(1, 'create database shop', 'create table shop.t (id int primary key, v int)', 'insert into shop.t values (0, 0)',
                "create user capture identified by 'secret'", re.search(r'GRANT [^;]*', SECTION)[0])
    for node in cluster.nodes:
        cluster.drained(node)
    endpoint = endpoints[int(former[1:]) % 3]
    client = Client(endpoint)
    with debezium(java, place, endpoint.port) as changes, ThreadPoolExecutor(1) as thread:
        def await_more_changes():
            enough = len(client.expected) + TRANSACTIONS_BETWEEN * (ROWS + 2)
            until(lambda: working.done() and working.result() or len(changes()) >= enough, 'Debezium reads changes', PATIENCE_S, 0.5)
        until(changes, 'Debezium reads the first row', PATIENCE_S, 0.5)
        working = thread.submit(client.work)
        try:
            await_more_changes()
            cluster.kill(int(former[1:]))
            second = writer(endpoints, former)
            await_more_changes()
            drain(cluster, int(second[1:]))
            await_more_changes()
        finally:
            client.stop.set()
        working.result()
        with endpoint.connect(database='shop') as connection, connection.cursor() as cursor:
            cursor.execute('alter table t add w int default 7')
            cursor.execute('insert into t (id, v) values (-1, 0)')
        until(lambda: ('c', -1, 0, 7) in changes(), 'Debezium reads the last row', PATIENCE_S, 0.5)
        assert changes() == [*client.expected, ('c', -1, 0, 7)]
        print(f'{len(client.expected) + 1} changes')
