# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The writer dies between commits and their answers. No client is led to write twice, and an insert of one row gets its true key."""
import json
import subprocess
import threading
from concurrent.futures import ThreadPoolExecutor

import pytest

import rig.endpoints
from rig import ROOT, until
from rig.clusters import services

CLIENTS = 6
KILLS_MAX = 8
SCHEMA = ('create database shop', 'create table shop.visits (tag varchar(40), id bigint unsigned auto_increment primary key)',
          'create table shop.counters (client int primary key, n int)',
          'insert into shop.counters values ' + ','.join(f'({client}, 0)' for client in range(CLIENTS)))
# It writes until its standard input ends, and then prints what it was told.
LARAVEL = r'''
require 'Illuminate/Database/autoload.php';
[, $port, $client] = $argv;
$manager = new Illuminate\Database\Capsule\Manager;
$manager->addConnection(['driver' => 'mysql', 'host' => '127.0.0.1', 'port' => $port, 'database' => 'shop', 'username' => 'root']);
$db = $manager->getConnection();
$told = ['keys' => [], 'counted' => 0, 'errors' => []];
stream_set_blocking(STDIN, false);
for ($n = 0; fread(STDIN, 1) === '' && !feof(STDIN); $n++) {
    $told['keys']["$client-$n"] = $db->table('visits')->insertGetId(['tag' => "$client-$n"]);
    try {
        $told['counted'] += $db->table('counters')->where('client', $client)->increment('n');
    } catch (Illuminate\Database\QueryException $error) {
        $told['errors'][] = $error->getMessage();
    }
}
echo json_encode($told);
'''


@pytest.fixture
def nodes(place):
    with services(place, **rig.endpoints.options_of_servers(place)) as started:
        yield started


@pytest.fixture
def running(nodes):
    with rig.endpoints.endpoints(nodes.cluster) as endpoints:
        nodes.cluster.sql(1, *SCHEMA)
        for node in nodes.cluster.nodes:
            nodes.cluster.drained(node)
        yield endpoints


def kill_writers(endpoints, is_enough):
    """Only some kills fall between a commit and its answer."""
    cluster = endpoints[0].cluster
    for _ in range(KILLS_MAX):
        name = rig.endpoints.writer(endpoints)
        node = int(name[1:])
        goal = int(cluster.status(node, 'wsrep_last_committed')) + 200
        until(lambda: int(cluster.status(node, 'wsrep_last_committed')) > goal, 'the clients write', 60)
        cluster.kill(node)
        rig.endpoints.writer(endpoints, name)
        cluster.start(node)
        cluster.await_healthy()
        if is_enough():
            return
    pytest.fail(f'{KILLS_MAX} kills have lost no answer')


def stored_keys(cluster):
    cluster.drained(1)
    rows = cluster.sql(1, 'select tag, id from shop.visits')
    assert len(dict(rows)) == len(rows), 'a row was inserted twice'
    return dict(rows)


def insert_rows(endpoint, client, keys, done):
    with endpoint.connect(database='shop') as connection, connection.cursor() as cursor:
        while not done.is_set():
            tag = f'{client}-{len(keys)}'
            assert cursor.execute('insert into visits (tag) values (%s)', (tag,)) == 1
            keys[tag] = cursor.lastrowid
            cursor.execute('select row_count(), last_insert_id()')
            assert cursor.fetchall() == ((1, keys[tag]),)


@pytest.mark.full
def test_insert_whose_answer_is_lost_gets_its_key(running):
    keys, done = [{} for _ in range(CLIENTS)], threading.Event()
    with ThreadPoolExecutor(CLIENTS) as pool:
        clients = [pool.submit(insert_rows, running[client % 3], client, keys[client], done) for client in range(CLIENTS)]
        try:
            kill_writers(running, lambda: any('gets the answer to its insert' in each.said() for each in running))
        finally:
            done.set()
        for client in clients:
            client.result()
    assert stored_keys(running[0].cluster) == {tag: key for told in keys for tag, key in told.items()}


@pytest.mark.full
def test_no_answer_is_lost_when_the_writers_sidecar_is_replaced(nodes, running):
    cluster, done = nodes.cluster, threading.Event()

    def count(client):
        updates = 0
        with running[client % 3].connect(database='shop') as connection, connection.cursor() as cursor:
            while not done.is_set():
                updates += cursor.execute(f'update counters set n = n + 1 where client = {client}')
        return client, updates
    with ThreadPoolExecutor(CLIENTS) as pool:
        clients = [pool.submit(count, client) for client in range(CLIENTS)]
        try:
            for _ in range(3):
                writer = rig.endpoints.writer(running)
                nodes.restart_sidecar(int(writer[1:]))
                rig.endpoints.writer(running, writer)
                cluster.await_healthy()
        finally:
            done.set()
        told = tuple(client.result() for client in clients)
    cluster.drained(1)
    assert cluster.sql(1, 'select client, n from shop.counters order by client') == told


@pytest.mark.long
@pytest.mark.root
def test_laravel_repeats_no_write(running):
    subprocess.run([f'{ROOT}/build/install-packages', 'php-illuminate-database'], check=True)
    clients = [subprocess.Popen(['php', '-r', LARAVEL, str(running[client % 3].port), str(client)], stdin=subprocess.PIPE,
                                stdout=subprocess.PIPE) for client in range(CLIENTS)]
    try:
        kill_writers(running, lambda: any('was committed as write set' in each.said() for each in running))
    finally:
        said = [client.communicate(timeout=120)[0] for client in clients]
    assert [client.returncode for client in clients] == [0] * CLIENTS, [text[-500:] for text in said]
    told = list(map(json.loads, said))
    assert stored_keys(running[0].cluster) == {tag: key for each in told for tag, key in each['keys'].items()}
    errors = [error for each in told for error in each['errors']]
    assert errors and all('SQLSTATE[08007]' in error and 'was committed as write set' in error for error in errors), errors
    counters = running[0].cluster.sql(1, 'select n from shop.counters order by client')
    assert [n for n, in counters] == [each['counted'] + len(each['errors']) for each in told]
