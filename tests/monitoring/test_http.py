# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The sidecars' ports for HTTP on a real cluster: who gets what, and what a crowd costs."""
import json
import os
import re
import resource
import secrets
import socket
import ssl
import urllib.request
from contextlib import ExitStack
from pathlib import Path

import pytest

from rig import until
from rig.clusters import running_cluster
from rig.host import worker_port
from rig.observers import carillon, get, overview

TOKEN = secrets.token_hex(16)
SYNCED = (200, 'Galera cluster node is synced.')
PATHS = ('/live', '/ready', '/writer', '/metrics', '/api/status', '/api/curves', '/api/events', '/ui')
LOCAL, GUARDED, FOR_BALANCERS = (('127.0.0.1', worker_port(port)) for port in (20791, 20792, 20793))
BEARER = {'Authorization': f'Bearer {TOKEN}'}


@pytest.fixture(scope='module')
def nodes(shared_place):
    """n1 listens as by default. n2 and n3 listen on all addresses, and only n2 has a token and a certificate."""
    Path(shared_place, 'token').write_text(TOKEN + '\n')
    tls = f'{shared_place}/rig/tls'
    guarded = f'carillon.http.token_file={shared_place}/token;carillon.http.ssl_cert={tls}/cert.pem;carillon.http.ssl_key={tls}/key.pem'
    with running_cluster(shared_place, BASE=str(worker_port(20700)), SSL='1', POOL='32M', OPTS1=f'carillon.http={LOCAL[1]}',
                         OPTS2=f'carillon.http=0.0.0.0:{GUARDED[1]};{guarded}',
                         OPTS3=f'carillon.http=0.0.0.0:{FOR_BALANCERS[1]}') as cluster:
        cluster.await_healthy()
        yield cluster


def test_any_node_shows_the_whole_cluster(nodes):
    until(lambda: len(overview(LOCAL)['links']) == 6, 'the other nodes report their links')
    seen = overview(LOCAL)
    assert seen['sentence'] == 'The cluster takes writes, and survives 1 more failure.' and seen['problems'] == []
    with urllib.request.urlopen('http://%s:%d/api/events' % LOCAL, timeout=10) as events:
        assert events.readline() == b'event: status\n'
        event = json.loads(events.readline().removeprefix(b'data: '))
    assert event.keys() == json.loads(carillon(nodes, 1, 'status', '--json').stdout).keys() >= {'overview', 'members', 'positions'}


def test_status_is_for_people(nodes):
    plain, coloured = carillon(nodes, 1, 'status').stdout, carillon(nodes, 1, 'status', '--color').stdout
    table = [line for line in plain.splitlines() if 'weight 1' in line]
    assert plain.startswith('The cluster takes writes') and len(table) == 3 and len({line.index('weight') for line in table}) == 1
    assert re.search(r'(?m)^log .* [KMG]?i?B; .* free', plain) and f'http://127.0.0.1:{LOCAL[1]}/ui' in plain
    assert '\033' not in plain and '\033[32mSynced' in coloured


def test_commit_latency_is_a_histogram_of_every_commit(nodes):
    def counted():
        return int(re.search(r'(?m)^carillon_commit_latency_seconds_count (\d+)', get(LOCAL, '/metrics')[1])[1])
    nodes.sql(1, 'create database shop', 'create table shop.t (id serial)')
    before = counted()
    nodes.sql(1, *['insert into shop.t values ()'] * 20)
    assert counted() == before + 20


def test_a_port_for_balancers_shows_nothing_more(nodes):
    assert {get(FOR_BALANCERS, path, BEARER) for path in ('/', *PATHS[3:])} == {SYNCED}
    assert [get(FOR_BALANCERS, path)[0] for path in (*PATHS[:3], '/writer/')] == [200, 200, 503, 404]
    assert 'carillon.http.token_file is set' in nodes.log_since(3, 0)


def test_with_a_token_only_health_checks_are_open(nodes):
    assert get(GUARDED, '/') == get(GUARDED, '/health') == SYNCED
    assert [get(GUARDED, path)[0] for path in ('/live', '/ready')] == [200, 200]
    assert {get(GUARDED, path)[0] for path in PATHS[3:]} == {401}
    assert get(GUARDED, '/metrics', BEARER)[0] == 200
    context = ssl.create_default_context(cafile=f'{nodes.settings["RIG"]}/tls/cert.pem')
    context.check_hostname = False
    with urllib.request.urlopen(urllib.request.Request('https://%s:%d/api/status' % GUARDED, headers=BEARER), context=context) as answer:
        assert json.load(answer)['node'] == 'n2'
    assert TOKEN not in nodes.log_since(2, 0)


def test_only_the_writer_says_that_it_is(nodes):
    carillon(nodes, 1, 'drain', 'n3')
    until(lambda: get(FOR_BALANCERS, '/ready') == (503, 'The node is not ready.'), 'the port without a token shows the drain')
    for drained, writer in (('n1', GUARDED), ('n2', LOCAL)):
        assert carillon(nodes, 1, 'drain', drained).returncode == 0
        until(lambda writer=writer: get(writer, '/writer')[0] == 200, 'the other node is the writer')
        assert get(LOCAL if writer == GUARDED else GUARDED, '/writer') == (503, 'The node is draining.')
        carillon(nodes, 1, 'drain', '--off', drained)
    assert get(GUARDED, '/writer') == (503, 'Another node is the writer.')
    carillon(nodes, 1, 'drain', '--off', 'n3')


@pytest.mark.parametrize('header', [{'Host': 'evil.example'}, {'Origin': 'http://evil.example'}], ids=str)
def test_foreign_pages_are_refused(nodes, header):
    assert {get(LOCAL, path, header)[0] for path in PATHS[3:]} == {403}


@pytest.mark.full
def test_a_crowd_is_bounded_and_unnoticed_by_the_ring(nodes):
    """Ten thousand connections stay open on this side: silent ones, half requests, and endless headers."""
    _, most = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
    sidecar, view = nodes.sidecar(1), nodes.status(1, 'wsrep_cluster_conf_id')
    files = len(os.listdir(f'/proc/{sidecar}/fd'))
    requests = (b'', b'', b'', b'GET /api/status HTTP/1.1\r\nHo', b'GET /ui HTTP/1.1\r\n' + b'X: y\r\n' * 5000)
    with ExitStack() as crowd:
        for number in range(10000):
            crowd.enter_context(socket.create_connection(LOCAL, timeout=30)).sendall(requests[number % len(requests)])
            if number % 200 == 0:
                assert get(LOCAL, '/ready') == (200, 'The node is ready.')
                assert len(os.listdir(f'/proc/{sidecar}/fd')) < files + 400
                nodes.sql(1, 'create database if not exists shop')
        assert overview(LOCAL)['problems'] == []
    assert nodes.status(1, 'wsrep_cluster_conf_id') == view
    assert nodes.anonymous_memory(sidecar) < 200
