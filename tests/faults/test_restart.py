# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Servers stop, die and come back; sidecars end with them, or run by themselves."""
import os
import re
import signal
import socket
import time

import pymysql
import pytest

from rig import Cluster, Failure, require, until
from rig.external import External

# Without forced commits a killed server loses its last ones, which it must get back from the log.
pytestmark = [pytest.mark.full, pytest.mark.default_timeouts, pytest.mark.servers(FLUSH='0')]
VICTIM = 3


@pytest.fixture
def cluster(shared_cluster):
    shared_cluster.sql(1, 'create database if not exists again',
                       'create table if not exists again.t (id int primary key auto_increment, n int)')
    for node in shared_cluster.nodes:
        shared_cluster.drained(node)
    yield shared_cluster
    shared_cluster.require_equal('again')


def answers(address):
    kind = socket.AF_UNIX if isinstance(address, str) else socket.AF_INET
    with socket.socket(kind) as probe:
        try:
            probe.connect(address)
            return True
        except (ConnectionRefusedError, FileNotFoundError):
            return False


def directory(cluster, node):
    return os.path.dirname(cluster.socket(node))


def sidecar_socket(cluster, node):
    return os.path.join(directory(cluster, node), 'data.carillon', 'sidecar.sock')


def require_gone(cluster, node, sidecar, socket_file):
    until(lambda: not os.path.exists(f'/proc/{sidecar}'), f'the end of sidecar {sidecar}', seconds=10)
    require(not answers(('127.0.0.1', cluster.port(node))), 'the port of the ring is still open')
    require(not answers(sidecar_socket(cluster, node)), "the sidecar's socket still answers")
    left = [] if socket_file else [name for name in os.listdir(os.path.dirname(sidecar_socket(cluster, node))) if name.endswith('.sock')]
    require(not left, f'of the sidecar there is still {left}')


def grastate(cluster, node):
    with open(os.path.join(directory(cluster, node), 'data', 'grastate.dat')) as file:
        return dict(re.findall(r'^(\w+):\s*(\S+)', file.read(), re.MULTILINE))


def write(cluster, *nodes):
    for node in nodes:
        cluster.sql(node, f'insert into again.t (n) values ({node})')


def test_ordered_stop(cluster):
    """The position is in grastate.dat, nothing is left, and the start needs no snapshot."""
    write(cluster, 1, 2, VICTIM)
    cluster.drained(VICTIM)
    committed = int(cluster.status(VICTIM, 'wsrep_last_committed'))
    group = cluster.status(VICTIM, 'wsrep_cluster_state_uuid')
    require(grastate(cluster, VICTIM)['seqno'] == '-1', 'grastate.dat of a running server has a position')
    sidecar = cluster.sidecar(VICTIM)
    os.kill(sidecar, signal.SIGTERM)  # systemd tells all processes of a service to end, not only the server
    cluster.stop(VICTIM)
    require_gone(cluster, VICTIM, sidecar, socket_file=False)
    state = grastate(cluster, VICTIM)
    require(state['uuid'] == group and int(state['seqno']) >= committed, f'{state} after {group}:{committed}')
    write(cluster, 1, 2)
    before = cluster.snapshots(VICTIM)
    cluster.start(VICTIM)
    cluster.await_healthy()
    require(cluster.snapshots(VICTIM) == before, 'it took a snapshot')


def test_killed_and_started_with_its_position(cluster):
    sidecar = cluster.sidecar(VICTIM)
    write(cluster, 1, VICTIM)
    cluster.kill(VICTIM)
    require_gone(cluster, VICTIM, sidecar, socket_file=True)
    write(cluster, 1, 2)
    before = cluster.snapshots(VICTIM)
    cluster.start(VICTIM)
    cluster.await_healthy()
    require(cluster.snapshots(VICTIM) == before, 'it took a snapshot')


def test_killed_and_started_at_once(cluster):
    """100 ms after kill -9 no port is taken, and nothing of the old sidecar is in the way."""
    path = os.path.join(directory(cluster, VICTIM), 'err.log')
    at_once = Cluster(cluster.provider, **{**cluster.settings, 'RECOVER': 'no'})
    offset = os.path.getsize(path)
    cluster.kill(VICTIM)
    time.sleep(0.1)
    at_once.start(VICTIM)
    with open(path, errors='replace') as file:
        file.seek(offset)
        taken = re.findall(r'.*(?:in use|cannot listen|another process).*', file.read())
    require(not taken, f'{taken}')
    write(cluster, VICTIM)
    cluster.await_healthy()


def test_start_that_fails(cluster):
    """A server that ends while it starts leaves the group, and has what it missed after its next start."""
    cluster.stop(VICTIM)
    write(cluster, 1, 2)
    before, position = cluster.snapshots(VICTIM), cluster.log_position(VICTIM)
    for _ in range(2):
        with pytest.raises(Failure):
            cluster.start(VICTIM, '--innodb-data-file-path=ibdata1:1G')
        write(cluster, 1, 2)
    said = cluster.log_since(VICTIM, position)
    require(said.count('This node leaves the group, and keeps its data') == 2, 'nothing says that it gave up')
    require('did not leave its group in order' not in said, 'its server waited for the sidecar until that was given up')
    cluster.start(VICTIM)
    cluster.await_healthy()
    require(cluster.snapshots(VICTIM) == before, 'it took a snapshot')


def test_nothing_is_shared(cluster):
    """Each sidecar has files, sockets and ports of its own, and sees nothing of its server's descriptors."""
    seen = {}
    for node in cluster.nodes:
        pid = cluster.sidecar(node)
        for descriptor in os.listdir(f'/proc/{pid}/fd'):
            try:
                target = os.readlink(f'/proc/{pid}/fd/{descriptor}')
            except FileNotFoundError:
                continue
            inside = target.startswith((directory(cluster, node) + '/data.carillon/', '/dev/', 'socket:', 'pipe:', 'anon_inode:', '/usr/'))
            log = target.startswith(directory(cluster, node) + '/')
            require(inside or log or '/dist/' in target or '/jvm/' in target or target.startswith('/proc/'), f'n{node} has {target} open')
            if target.startswith('socket:') or '/data.carillon/' in target:
                require(seen.setdefault(target, node) == node, f'{target} is open in n{node} and in n{seen[target]}')
        mode = os.stat(sidecar_socket(cluster, node)).st_mode & 0o777
        require(mode == 0o600, f'the socket has mode {mode:o}')
        with open(f'/proc/{pid}/status') as file:
            status = file.read()
        require(re.search(r'^SigBlk:\s*0+$', status, re.MULTILINE), 'signals are blocked in the sidecar')
        require(re.search(r'^Umask:\s*0077$', status, re.MULTILINE), 'the umask is not 077')


def test_sidecar_that_hangs(cluster):
    """Its server says within seconds that it is not ready, and gets another one by itself."""
    sidecar = cluster.sidecar(VICTIM)
    cluster.signal(VICTIM, signal.SIGSTOP, sidecar=True)
    until(lambda: cluster.status(VICTIM, 'wsrep_ready') == 'OFF', 'the server is not ready')
    try:
        write(cluster, VICTIM)
        require(False, 'it takes writes')
    except pymysql.MySQLError as refused:
        require(refused.args[0] == 1047, f'{refused}')
    write(cluster, 1, 2)
    cluster.await_healthy(90)
    require(cluster.sidecar(VICTIM) != sidecar, 'the sidecar that hangs is still there')
    write(cluster, VICTIM)


def test_donor_that_is_not_there(cluster):
    """A joiner that would wait for ever ends, and so does one that waits for a donor, when it is told to."""
    cluster.stop(VICTIM)
    os.unlink(os.path.join(directory(cluster, VICTIM), 'data', 'grastate.dat'))

    def joiner(donor):
        return Cluster(cluster.provider, **{**cluster.settings, 'EXTRA': f'--wsrep-sst-donor={donor}'})

    position = cluster.log_position(VICTIM)
    with pytest.raises(Failure):
        joiner('nobody').start(VICTIM)
    said = cluster.log_since(VICTIM, position)
    require('113 (No route to host)' in said and 'Will never receive state. Need to abort.' in said, 'it does not say that nobody is there')
    cluster.sql(1, 'set global wsrep_desync = on')
    position = cluster.log_position(VICTIM)
    joiner('n1').launch(VICTIM)
    try:
        until(lambda: 'No member can give a snapshot now' in cluster.log_since(VICTIM, position), 'it waits for its donor', seconds=90)
        cluster.signal(VICTIM, signal.SIGTERM)
        until(lambda: not cluster.is_running(VICTIM), 'the end of the joiner', seconds=15)
    finally:
        cluster.sql(1, 'set global wsrep_desync = off')
    joiner('nobody,').start(VICTIM)
    cluster.await_healthy()


def test_address_that_is_refused(cluster):
    """The next one works, whatever was tried in between."""
    address = cluster.sql(VICTIM, 'select @@wsrep_cluster_address')[0][0]
    before = cluster.snapshots(VICTIM)
    for refused in 'nonsense', 'gcomm://':  # the latter since the others have gone on without it
        cluster.sql(VICTIM, f"set global wsrep_cluster_address = '{refused}'")
        require(cluster.status(VICTIM, 'wsrep_ready') == 'OFF', f'{refused} is no refused address')
    for _ in range(2):
        try:
            cluster.sql(VICTIM, 'flush tables with read lock', 'unlock tables')
        except pymysql.MySQLError:
            pass  # in no group there is no place to stop at
    cluster.sql(VICTIM, f"set global wsrep_cluster_address = '{address}'")
    cluster.await_healthy()
    write(cluster, VICTIM, 1)
    require(cluster.snapshots(VICTIM) == before, 'it took a snapshot')


def test_external_sidecars(cluster):
    """A server that dies does not take its sidecar along: it stays a member, and the server comes back without a snapshot."""
    external = External(cluster, runs=True)
    outside = external.cluster
    try:
        external.up()
        outside.sql(1, 'create database again', 'create table again.t (id int primary key auto_increment, n int)')
        for node in outside.nodes:
            outside.drained(node)
        write(outside, *outside.nodes)
        before = [outside.snapshots(node) for node in outside.nodes]
        outside.signal(VICTIM, signal.SIGKILL)
        write(outside, 1, 2)
        require(external.sidecars[VICTIM].poll() is None, 'the sidecar ended with its server')
        require(outside.status(1, 'wsrep_cluster_size') == '3', 'the sidecar is no member any more')
        external.start(VICTIM)
        outside.await_healthy()
        external.end_sidecar(2)
        write(outside, 1)
        external.sidecar(2)
        outside.await_healthy(20)
        external.restart_sidecar(1)
        outside.await_healthy(20)
        write(outside, 2, 1)
        outside.require_equal('again')
        require([outside.snapshots(node) for node in outside.nodes] == before, 'a snapshot was taken')
        outside.down()
        for node in outside.nodes:
            require(external.sidecars[node].poll() is None, f'sidecar {node} ended with its server')
            external.end_sidecar(node)
    finally:
        external.close()
