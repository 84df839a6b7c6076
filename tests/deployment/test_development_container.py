# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""./quickstart --container and ./verify --container, under a Docker of the test's own, or with CARILLON_CONTAINER_ENGINE=podman a Podman.

The base image is made from Debian's packages. The containers have no way out of the test's network, so Maven gets what it has downloaded
on this machine: run ./verify first.
"""
import os
import shutil
import subprocess
import urllib.request
from contextlib import closing, nullcontext
from pathlib import Path

import pymysql
import pytest

from rig import ROOT, docker, machines, observers, require
from rig.machines import run

PLACE = Path(os.environ.get('RIG', '/var/tmp/carillon-bench/development-container'))
BASE_IMAGE = 'docker.io/library/debian:13-slim'
ENGINE = str(PLACE / 'engine')
ENDPOINT_PORT, PAGE_PORT = 23304, 23317
ROWS_OF_A_START = 12

pytestmark = [pytest.mark.release, pytest.mark.alone, pytest.mark.root, pytest.mark.isolated]


def install_engine(is_podman):
    """Only the build of the image uses this machine's network, for apt."""
    if is_podman:
        observers.install('podman', 'runc', 'iptables')
        command = (f'podman --root={PLACE}/podman --runroot=/run/containerd/podman --tmpdir=/run/containerd/libpod --runtime=runc '
                   f'--network-config-dir={PLACE}/networks --storage-driver=overlay --cgroup-manager=cgroupfs --events-backend=none')
        run('mount', '-t', 'tmpfs', 'tmpfs', '/run/containerd')
        # Podman's default limits are higher than some machines allow.
        (PLACE / 'containers.conf').write_text('[containers]\ndefault_ulimits = ["nofile=16384:16384", "nproc=16384:16384"]\n')
        os.environ['CONTAINERS_CONF'] = str(PLACE / 'containers.conf')
    else:
        observers.install('docker.io', 'iptables')
        command = f'docker --host=unix://{PLACE}/docker.sock'
    Path(ENGINE).write_text(f'#!/bin/bash\n[ "$1" != build ] || set -- build --network=host "${{@:2}}"\nexec {command} "$@"\n')
    os.chmod(ENGINE, 0o755)
    (PLACE / 'client').mkdir(exist_ok=True)
    (PLACE / 'client/config.json').write_text('{}')
    os.environ.update(CARILLON_CONTAINER_ENGINE=ENGINE, DOCKER_HOST=f'unix://{PLACE}/docker.sock', DOCKER_CONFIG=str(PLACE / 'client'),
                      DOCKER_BUILDKIT='0', PATH=f'/usr/sbin:/usr/bin:{os.environ["PATH"]}')


def build_image():
    if 'debian' not in run(ENGINE, 'images'):
        base = machines.Image(str(PLACE), 'base', (), release=13)
        base.make()
        run('sh', '-c', 'tar -C "$0" -c . | "$1" import - "$2"', base.layer, ENGINE, BASE_IMAGE)
    run(f'{ROOT}/build/in-container', 'image')


@pytest.fixture(scope='module', autouse=True)
def engine_with_the_image():
    is_podman = os.environ.get('CARILLON_CONTAINER_ENGINE') == 'podman'
    PLACE.mkdir(parents=True, exist_ok=True)
    os.makedirs('/run/containerd', exist_ok=True)
    install_engine(is_podman)
    with nullcontext() if is_podman else docker.daemon(PLACE, *docker.WITHOUT_NETWORK):
        build_image()
    machines.isolate_network()
    with nullcontext() if is_podman else docker.daemon(PLACE):
        yield


def add_maven_repository(volume):
    run(ENGINE, 'run', '--rm', '--pull=never', '--network=none', f'--volume={volume}:/mnt',
        f'--volume={Path.home()}/.m2/repository:/repository:ro', BASE_IMAGE,
        'sh', '-c', 'mkdir -p $0/.m2 $0/carillon && cp -a /repository $0/.m2 && chown -R 1000:1000 $0', '/mnt/developer')


def quickstart(*arguments):
    return run(f'{ROOT}/quickstart', '--container', *arguments)


def in_shell(script):
    return run('sh', '-c', 'echo "$1" | "$0" --container shell', f'{ROOT}/quickstart', f'eval "$(./quickstart env)"; {script}')


def visits():
    password = in_shell('cat $Q/demo.password')
    with closing(pymysql.connect(host='127.0.0.1', port=ENDPOINT_PORT, user='demo', password=password)) as connection:
        return connection.cursor().execute('select id from quickstart.visits')


def test_quickstart_serves_on_loopback_and_keeps_its_data():
    quickstart('wipe')
    add_maven_repository('carillon-quickstart-0-home')
    try:
        print(quickstart(), flush=True)
        require(visits() == ROWS_OF_A_START, 'the published endpoint lacks rows')
        with urllib.request.urlopen(f'http://127.0.0.1:{PAGE_PORT}/ui', timeout=30) as page:
            require(b'Carillon' in page.read(), 'the live page is not published')
        ports = run(ENGINE, 'port', 'carillon-quickstart-0').splitlines()
        require(ports and all('-> 127.0.0.1:' in port for port in ports), f'ports are published beyond loopback: {ports}')
        require('The cluster takes writes' in in_shell('carillon status'), 'carillon status does not find the cluster')
        quickstart('stop')
        require('is not running' in quickstart('status'), 'the container still runs')
        quickstart()
        require(visits() == 2 * ROWS_OF_A_START, 'the second container lacks the rows of the first')
    finally:
        quickstart('wipe')
    require('quickstart' not in run(ENGINE, 'volume', 'ls') + run(ENGINE, 'ps', '--all'), 'wipe has left a volume or a container')


def test_verify_passes_and_brings_its_logs():
    logs = PLACE / 'logs'
    shutil.rmtree(logs, ignore_errors=True)
    add_maven_repository('carillon-verify-0-home')
    print(run('env', f'VERIFY_LOGS={logs}', f'{ROOT}/verify', '--container', 'build/package'), flush=True)
    require(any(logs.rglob('*.log')), f'{logs} has no log')
    refused = subprocess.run([f'{ROOT}/verify', '--container', 'no-such-part'], capture_output=True, check=False,
                             env={**os.environ, 'VERIFY_LOGS': str(logs)})
    require(refused.returncode != 0, 'a failure in the container passes for a success')
    require('verify' not in run(ENGINE, 'ps', '--all'), 'the container was left behind')
