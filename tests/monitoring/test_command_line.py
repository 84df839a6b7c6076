# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""All commands find their node, and log in, in the same way."""
import json
import os
import socket
import subprocess
from pathlib import Path

import pytest

from rig import ROOT, until

pytestmark = pytest.mark.full

SQL_COMMANDS = (['check'], ['alter', '--dry-run', 'OPTIMIZE TABLE nowhere.t'], ['doctor'])
AS_ROOT = ('--defaults-file=/dev/null', '--user=root')


def carillon(*words, **environment):
    return subprocess.run([f'{ROOT}/dist/bin/carillon', *map(str, words)], env={**os.environ, **environment}, stdin=subprocess.DEVNULL,
                          capture_output=True, text=True, check=False)


def said(done):
    return ' '.join((done.stdout + done.stderr).split())


def state(cluster, node):
    return Path(cluster.socket(node)).with_name('data.carillon')


@pytest.mark.parametrize(('node', 'option'), [(1, '--dir={}'), (2, '--state={}'), (3, '--socket={}/admin.sock')])
def test_one_option_leads_to_a_sidecar_and_to_its_server(shared_cluster, node, option):
    choice = option.format(state(shared_cluster, node))
    assert json.loads(carillon('status', '--json', choice).stdout)['node'] == f'n{node}'
    report = json.loads(carillon('check', '--json', '--database=nowhere', *AS_ROOT, choice).stdout)
    assert report['nodes'][0]['address'] == shared_cluster.socket(node)


@pytest.mark.parametrize('command', SQL_COMMANDS, ids=lambda command: command[0])
def test_the_option_file_gives_the_login_and_dir_overrides_its_server(shared_cluster, tmp_path, command):
    (tmp_path / '.my.cnf').write_text(f'[client]\nuser=stranger\npassword=swordfish\nsocket={shared_cluster.socket(1)}\n')
    text = said(carillon(*command, '--dir', state(shared_cluster, 2), HOME=str(tmp_path)))
    assert shared_cluster.socket(2) in text and "Access denied for user 'stranger'" in text and 'swordfish' not in text


def test_no_other_server_stands_in_for_a_node_that_is_not_there(shared_cluster, tmp_path):
    (tmp_path / '.my.cnf').write_text(f'[client]\nuser=root\nsocket={shared_cluster.socket(1)}\n')
    for command, status in ((['status'], 1), (['check'], 3), (['alter', '--abandon'], 1)):
        done = carillon(*command, '--dir', tmp_path, HOME=str(tmp_path))
        assert done.returncode == status and f'no sidecar answers at {tmp_path}/admin.sock' in said(done)


def test_another_server_at_the_nodes_socket_is_refused(shared_cluster):
    socket = Path(shared_cluster.socket(3))
    aside = socket.rename(socket.with_name('aside.sock'))
    try:
        socket.symlink_to(shared_cluster.socket(1))
        done = carillon('alter', '--abandon', *AS_ROOT, '--dir', state(shared_cluster, 3))
    finally:
        aside.replace(socket)
    assert done.returncode == 1 and 'is not that of the chosen node' in said(done)


def test_a_node_and_servers_exclude_each_other(shared_cluster):
    done = carillon('check', '--dir', state(shared_cluster, 1), shared_cluster.socket(2))
    assert done.returncode == 2 and 'but not both' in said(done)


def test_doctor_judges_no_other_files_for_a_directory_without_a_node(shared_cluster):
    done = carillon('doctor', '--dir', state(shared_cluster, 1).with_name('data'))
    assert done.returncode == 3 and 'is not the state directory of a node' in said(done)


def test_one_socket_of_a_quickstart_leads_to_its_running_nodes_and_a_dead_one_is_named(cluster, place):
    Path(place, '.carillon-quickstart').touch()
    for node in cluster.nodes:
        Path(place, f'n{node}').mkdir()
        Path(place, f'n{node}/mysqld.sock').symlink_to(cluster.socket(node))
    cluster.kill(3)
    until(lambda: all(cluster.status(node, 'wsrep_cluster_size') == '2' for node in (1, 2)), 'n3 has left')
    report = json.loads(carillon('check', '--json', '--database=nowhere', *AS_ROOT, f'{place}/n2/mysqld.sock').stdout)
    assert [node['address'] for node in report['nodes']] == [f'{place}/n{node}/mysqld.sock' for node in (2, 1)]
    assert 'names 3 nodes, and the cluster has 2 now' in report['notes'][0]


@pytest.mark.root
def test_the_machines_own_server_counts_before_a_quickstart_beside_it(tmp_path):
    trial = tmp_path / 'carillon-quickstart'
    (trial / 'n1').mkdir(parents=True)
    (trial / '.carillon-quickstart').touch()
    (trial / 'n1/data.carillon').symlink_to(tmp_path)  # the path of a socket must be short
    machine = (f'cd {ROOT}; mount -t tmpfs none /run; mkdir /run/mysqld; touch /run/mysqld/mysqld.sock; mount -t tmpfs none /var/lib; '
               f'mkdir /run/dist; mount --bind dist /run/dist; mount --bind {tmp_path} /var/tmp; exec /run/dist/bin/carillon check "$@"')
    with socket.create_server(f'{tmp_path}/admin.sock', family=socket.AF_UNIX):
        for variables, asked in (([], '/run/mysqld/mysqld.sock'), ([f'QUICKSTART_DIR=/var/tmp/{trial.name}'], 'n1/mysqld.sock')):
            done = subprocess.run(['env', *variables, 'unshare', '--mount', 'sh', '-ec', machine, '-', *AS_ROOT], capture_output=True,
                                  text=True, check=False)
            assert asked in said(done)
