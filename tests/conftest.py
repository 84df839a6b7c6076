# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Fixtures with real servers. They need a build in dist/; docs/internals/hacking.md shows how to use them.

A fixture starts new servers for each test. Its twin `shared_...` starts them once for all tests of a file, on other ports. The files of
the servers are removed afterwards, unless a test has failed.
"""
import os
import re
import shutil
import signal
import zlib
from contextlib import ExitStack, contextmanager

import pytest

import rig.endpoints
import rig.machines
from rig.clusters import PATIENT_RING, running_cluster, services
from rig.host import scratch, worker_port
from rig.mysql_groups import running_group
from rig.mysql_services import mysql_services
from rig.plain_server import PORT, PlainServer

pytest_plugins = ['tiers', 'isolation']

PLACE = scratch('tests')
# The first port of the servers of one test, and of those that the tests of a file share.
BASES = {'function': worker_port(20500), 'module': worker_port(20700)}
MYSQL_BASES = {'function': worker_port(26500), 'module': worker_port(26700)}
NETWORK = '10.0.0'


def marked(request, name):
    """The arguments of all marks of that name; a test's own come before those of its file."""
    return {key: value for mark in reversed(list(request.node.iter_markers(name))) for key, value in mark.kwargs.items()}


@contextmanager
def directory(request):
    """An empty directory that the servers' user can enter. Its name is short, because the path of a socket has at most 107 bytes."""
    name = re.sub(r'\W', '_', os.path.basename(request.node.name).removeprefix('test_'))[:10]
    path = f'{PLACE}/{name}-{zlib.crc32(f"{request.node.nodeid} {request.fixturename}".encode()):08x}'
    shutil.rmtree(path, ignore_errors=True)
    os.makedirs(path)
    for each in (PLACE, path):
        os.chmod(each, 0o755)
    print(f'The files of {request.fixturename} are in {path}')
    failed_before = request.session.testsfailed
    yield path
    if request.session.testsfailed == failed_before:
        shutil.rmtree(path)


def patient_if_shared(request, settings, name):
    """The settings, whose provider options are under `name`. The tests that share nodes expect no view change but their own."""
    if request.scope != 'module' or request.node.get_closest_marker('default_timeouts'):
        return settings
    return {**settings, name: f'{PATIENT_RING};{settings.get(name, "")}'.rstrip(';')}


def new_place(request):
    """An empty directory that the servers' user can enter, unlike pytest's tmp_path."""
    with directory(request) as path:
        yield path


def new_cluster(request):
    """A rig.Cluster of three synced MariaDB nodes."""
    settings = patient_if_shared(request, marked(request, 'servers'), 'OPTS')
    with directory(request) as path, running_cluster(path, **{'BASE': str(BASES[request.scope]), **settings}) as nodes:
        yield nodes


def new_endpoints(request):
    """A list of three rig.endpoints.Endpoint that agree on a writer. Each has the `cluster`, whose sidecars outlive their servers."""
    with directory(request) as path:
        needed, wanted = rig.endpoints.options_of_servers(path), marked(request, 'servers')
        settings = {'BASE': str(BASES[request.scope]), **needed, **wanted, 'EXTRA': f'{needed["EXTRA"]} {wanted.get("EXTRA", "")}'}
        with services(path, marked(request, 'mysql_settings'), **settings) as nodes:
            with rig.endpoints.endpoints(nodes.cluster, **marked(request, 'endpoint_options')) as running:
                rig.endpoints.writer(running)
                yield running


def new_mysql_endpoints(request):
    """As `endpoints`, before three nodes of stock MySQL."""
    with directory(request) as path, mysql_services(path, marked(request, 'mysql_settings'), MYSQL_BASES[request.scope]) as nodes:
        with rig.endpoints.endpoints(nodes.cluster, **marked(request, 'endpoint_options')) as running:
            rig.endpoints.writer(running)
            yield running


def new_lone_server(request):
    """A rig.plain_server.PlainServer: MariaDB without replication."""
    with directory(request) as path, PlainServer(path, port=PORT + (request.scope == 'module')) as server:
        yield server


def new_mysql_group(request):
    """A rig.mysql.Group of three synced nodes of stock MySQL."""
    settings = patient_if_shared(request, marked(request, 'mysql_settings'), 'wsrep_provider_options')
    with directory(request) as path, running_group(path, MYSQL_BASES[request.scope], **settings) as group:
        yield group


place = pytest.fixture(new_place, name='place')
cluster = pytest.fixture(new_cluster, name='cluster')
endpoints = pytest.fixture(new_endpoints, name='endpoints')
lone_server = pytest.fixture(new_lone_server, name='lone_server')
mysql_group = pytest.fixture(new_mysql_group, name='mysql_group')
shared_mysql_endpoints = pytest.fixture(new_mysql_endpoints, name='shared_mysql_endpoints', scope='module')
shared_place = pytest.fixture(new_place, name='shared_place', scope='module')
shared_cluster = pytest.fixture(new_cluster, name='shared_cluster', scope='module')
shared_endpoints = pytest.fixture(new_endpoints, name='shared_endpoints', scope='module')
shared_lone_server = pytest.fixture(new_lone_server, name='shared_lone_server', scope='module')
shared_mysql_group = pytest.fixture(new_mysql_group, name='shared_mysql_group', scope='module')


@pytest.fixture(scope='module')
def patient_endpoints():
    """A busy machine needs more than the usual second to read many stored programs, and a session would then not move."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv('CARILLON_JAVA_OPTS', f'{os.environ.get("CARILLON_JAVA_OPTS", "")} -Dcarillon.endpoint.catalog_patience_ms=30000')
        yield


@pytest.fixture(scope='session')
def machine_network():
    rig.machines.isolate_mounts()
    rig.machines.network()


@pytest.fixture
def machines(machine_network, place):
    """
    A function that boots a new rig.machines.Machine, named n1, n2, ... at 10.0.0.1, 10.0.0.2, ...: a Debian with systemd and MariaDB, or
    the image that it is given. Making an image takes minutes and downloads packages, once, so mark such a test `release`.
    """
    booted = []
    with ExitStack() as running:
        def boot(image=None):
            image = image or rig.machines.server(f'{PLACE}/images')
            image.make()
            number = len(booted) + 1
            machine = rig.machines.Machine(place, f'n{number}', image, f'{NETWORK}.{number}')
            running.callback(machine.end)
            booted.append(machine)
            machine.boot()
            return machine
        yield boot


def pytest_configure():
    # Nodes start in a third of the time. A test of founding or of snapshots asks for START_FROM='nothing'.
    os.environ.setdefault('START_FROM', 'copies')
    os.environ.setdefault('REDO', '32M')
    pytest.register_assert_rewrite('replication.check_scenarios', 'replication.alter_scenarios', 'replication.repair_scenarios',
                                   'replication.generated_keys', 'replication.one_server')
    # As with Ctrl-C, the fixtures stop their servers and no further test runs.
    signal.signal(signal.SIGTERM, signal.default_int_handler)
