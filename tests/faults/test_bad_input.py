# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""What is wrong is said in one clear message, and no other node is disturbed.

A fourth server is started wrongly beside three that run; strangers talk to ports and sockets; state directories are full.
"""
import contextlib
import json
import os
import re
import shutil
import socket
import subprocess

import pytest

from rig import Cluster, Failure, LogTail, live_heap, require, until
from rig.strangers import Stranger

pytestmark = [pytest.mark.full, pytest.mark.default_timeouts]
OUTSIDER = 4


class Outsider:
    """A fourth server, in a directory of its own beside the others'."""

    def __init__(self, cluster):
        self.rig = os.path.dirname(os.path.dirname(cluster.socket(1)))
        self.directory = os.path.join(self.rig, f'n{OUTSIDER}')
        self.settings = {'RIG': self.rig, 'BASE': str(cluster.base), 'WAIT': '30'}

    def cluster(self, **settings):
        return Cluster(settings.pop('PROVIDER', os.path.join(self.rig, 'dist/lib/libcarillon.so')), **(self.settings | settings))

    def said(self):
        text = ''
        for name in ('err.log', 'out.log'):
            with contextlib.suppress(FileNotFoundError), open(os.path.join(self.directory, name), errors='replace') as file:
                text += file.read()
        return text

    def forget_log(self):
        for name in ('err.log', 'out.log'):
            with contextlib.suppress(FileNotFoundError):
                os.truncate(os.path.join(self.directory, name), 0)

    def refused(self, pattern, **settings):
        """Starts it; it must end by itself, with one line that says why."""
        self.forget_log()
        cluster = self.cluster(**settings)
        try:
            cluster.start(OUTSIDER)
        except Failure:
            pass
        else:
            cluster.stop(OUTSIDER)
            raise Failure('it started')
        require(not cluster.is_running(OUTSIDER), 'the server goes on')
        said = self.said()
        lines = [line for line in said.splitlines() if re.search(pattern, line)]
        require(len(lines) == 1, f'{len(lines)} lines say /{pattern}/:\n' + '\n'.join(said.splitlines()[-12:]))


@pytest.fixture
def cluster(shared_cluster, request):
    """After the test the members take writes and are equal. Their view is the same, unless the test has to change it."""
    shared_cluster.sql(1, 'create database if not exists bad',
                       'create table if not exists bad.rows_ (id int primary key auto_increment, n int)')
    for node in shared_cluster.nodes:
        shared_cluster.drained(node)
    before = views(shared_cluster)
    yield shared_cluster
    may_change_views = request.function in (test_state_full_under_load, test_garbage_on_the_ring_port, test_garbage_on_the_socket)
    undisturbed(shared_cluster, views(shared_cluster) if may_change_views else before)
    shared_cluster.require_equal('bad')


@pytest.fixture
def outsider(cluster):
    return Outsider(cluster)


def test_unknown_option(outsider):
    outsider.refused(r"Unknown parameter 'gcs\.fc_limti'; did you mean 'gcs\.fc_limit'", OPTS='gcs.fc_limti=5')


def test_bad_value(outsider):
    outsider.refused(r"gcs\.fc_limit.*'many'|'many'.*gcs\.fc_limit", OPTS='gcs.fc_limit=many')


def test_wrong_cluster_name(cluster, outsider):
    log = LogTail(cluster, 1)
    outsider.refused(r'no primary view within 6 s: .*belongs to a cluster of another name', OPTS='pc.wait_prim_timeout=PT6S',
                     EXTRA='--wsrep-cluster-name=another')
    require(log.lines('another'), 'the members do not say whom they refuse')


def test_nobody_answers(outsider):
    outsider.refused(r'no primary view within 6 s: no link to 127\.0\.0\.1:9, last try: Connection refused',
                     OPTS='pc.wait_prim_timeout=6s', EXTRA='--wsrep-cluster-address=gcomm://127.0.0.1:9/')


def test_bad_address(outsider):
    outsider.refused(r"bad port in '127\.0\.0\.1:70000'", EXTRA='--wsrep-cluster-address=gcomm://127.0.0.1:70000')


def test_port_taken(cluster, outsider):
    port = cluster.port(OUTSIDER)
    with socket.create_server(('127.0.0.1', port)):
        outsider.refused(rf'Failed to open channel .*cannot listen on \S+:{port}: .*Address already in use')


def test_no_launcher(outsider):
    library = os.path.join(outsider.rig, 'alone', 'lib', 'libcarillon.so')
    os.makedirs(os.path.dirname(library), exist_ok=True)
    shutil.copy(os.path.join(outsider.rig, 'dist/lib/libcarillon.so'), library)
    outsider.refused(r'the launcher .*/alone/.*cannot be executed', PROVIDER=library)


def test_no_java(outsider):
    outsider.refused(r'CARILLON_JAVA_HOME=/nonexistent is no Java runtime of version 25', CARILLON_JAVA_HOME='/nonexistent')


def test_state_read_only(outsider):
    directory = os.path.join(outsider.rig, 'read-only')
    os.makedirs(directory, exist_ok=True)
    os.chmod(directory, 0o555)
    outsider.refused(r'state directory carillon\.dir=.*/read-only', OPTS=f'carillon.dir={directory}')


@pytest.mark.root
def test_state_file_system_read_only(outsider):
    with file_system(outsider, 'ro', 'size=64m') as directory:
        subprocess.run(['mount', '-o', 'remount,ro', directory], check=True)
        outsider.refused(r'state directory carillon\.dir=.*/ro', OPTS=f'carillon.dir={directory}')


@pytest.mark.root
def test_state_full_at_start(outsider):
    with file_system(outsider, 'full', 'size=4k') as directory:
        outsider.refused(r'No space left on device', OPTS=f'carillon.dir={directory}')


@pytest.mark.root
def test_state_full_under_load(cluster, outsider):
    """A member whose disk is full leaves with a message; with room again it comes back, and has everything."""
    with file_system(outsider, 'small', 'size=96m') as directory:
        outsider.forget_log()
        fourth = outsider.cluster(OPTS=f'carillon.dir={directory}', WAIT='120')  # it takes a snapshot
        try:
            fourth.start(OUTSIDER)
            require(fourth.status(OUTSIDER, 'wsrep_cluster_size') == '4', 'it is no member')
            cluster.sql(1, 'create table bad.big (id int primary key auto_increment, v longblob)')
            for _ in range(160):
                cluster.sql(1, "insert into bad.big (v) values (repeat('x', 1000000))")
                if cluster.status(1, 'wsrep_cluster_size') == '3':
                    break
            else:
                raise Failure('160 MB went through a state directory of 96 MB')
            cluster.await_healthy(30)
            said = [line for line in outsider.said().splitlines() if 'No space left on device' in line]
            require(said, 'it does not say why it left:\n' + '\n'.join(outsider.said().splitlines()[-12:]))
            cluster.sql(1, "insert into bad.big (v) values ('after')")
            fourth.stop(OUTSIDER)
            subprocess.run(['mount', '-o', 'remount,size=1g', directory], check=True)
            fourth.start(OUTSIDER)
            whole = Cluster(fourth.provider, **{**fourth.settings, 'NODES': '4'})
            whole.require_equal('bad')
        finally:
            fourth.stop(OUTSIDER)
    cluster.await_healthy(30)


def test_another_version(cluster):
    log = LogTail(cluster, 1)
    reply = Stranger(cluster.port(1)).hello(version=99)
    require(b'it speaks 99' in reply, f'the answer is {reply}')
    until(lambda: log.lines('another protocol version'), 'the member says so, too')


def test_garbage_on_the_ring_port(cluster):
    unchanged_memory(cluster, 1, lambda: Stranger(cluster.port(1)).garbage(100000))


def test_garbage_on_the_socket(cluster, outsider):
    path = os.path.join(outsider.rig, 'n1', 'data.carillon', 'sidecar.sock')
    unchanged_memory(cluster, 1, lambda: Stranger(path).garbage(100000))


def test_garbage_in_sessions(cluster, outsider):
    """A sidecar whose server sends garbage throws it out each time, and loses nothing but the session."""
    home = os.path.join(outsider.rig, 'alone')
    shutil.rmtree(home, ignore_errors=True)
    os.makedirs(home)
    launcher = os.path.join(outsider.rig, 'dist/bin/carillon')
    with open(os.path.join(home, 'log'), 'w') as log:
        sidecar = subprocess.Popen([launcher, 'sidecar', '--socket', f'{home}/s', '--dir', f'{home}/state'], stdin=subprocess.DEVNULL,
                                   stdout=log, stderr=log)
    try:
        until(lambda: os.path.exists(f'{home}/s'), 'the start of the sidecar')
        stranger = Stranger(f'{home}/s')
        port = cluster.port(OUTSIDER) + 8
        stranger.sessions(20000, port)  # what it fills its tables with once
        before = memory_of(sidecar.pid, launcher, f'{home}/state')
        said = stranger.sessions(100000, port)
        require(sidecar.poll() is None, f'the sidecar ended with {sidecar.returncode}')
        until(lambda: memory_of(sidecar.pid, launcher, f'{home}/state')['buffers'] <= before['buffers'] + (64 << 10),
              'the buffers are free again')
        after = memory_of(sidecar.pid, launcher, f'{home}/state')
        require(after['heap'] <= before['heap'] + (4 << 20), f'heap: {before} before, {after} after')
        print(f'{said}; {before} before, {after} after')
    finally:
        sidecar.kill()
        sidecar.wait()


# ---- what the tests use


@contextlib.contextmanager
def file_system(outsider, name, size):
    """A small file system of its own, for the state of a server."""
    directory = os.path.join(outsider.rig, name)
    os.makedirs(directory, exist_ok=True)
    subprocess.run(['mount', '-t', 'tmpfs', '-o', f'{size},mode=0777', 'carillon-bad-input', directory], check=True)
    try:
        yield directory
    finally:
        subprocess.run(['umount', '-l', directory], check=True)


def unchanged_memory(cluster, node, act):
    """Heap and buffers in use, after a collection, are the same before and after, and `act` changes no view.

    Counting the heap stops the sidecar, for so long on a busy machine that the others drop it. So views are compared in between.
    """
    before = memory(cluster, node)
    cluster.await_healthy(steady=1)
    former_views = views(cluster)
    said = act()
    undisturbed(cluster, former_views)
    # Connections that were just closed are let go of in the loop's next passes.
    until(lambda: memory(cluster, node)['buffers'] <= before['buffers'] + (64 << 10), 'the buffers are free again')
    after = memory(cluster, node)
    cluster.await_healthy(steady=1)
    require(after['heap'] <= before['heap'] + (1 << 20), f'heap: {before} before, {after} after')
    print(f'{said}; {before} before, {after} after')


def memory(cluster, node):
    directory = os.path.dirname(cluster.socket(node))
    return memory_of(cluster.sidecar(node), os.path.join(os.path.dirname(directory), 'dist/bin/carillon'),
                     os.path.join(directory, 'data.carillon'))


def memory_of(pid, launcher, directory):
    """What the sidecar holds after a collection. The status comes first, since the first one builds what writes JSON."""
    status = subprocess.run([launcher, 'status', '--json', '--dir', directory], stdout=subprocess.PIPE, text=True, check=False)
    return {**json.loads(status.stdout)['memory'], 'heap': live_heap(pid)}


def undisturbed(cluster, before):
    require(views(cluster) == before, f'views of the members: {before} before, {views(cluster)} after')
    for node in cluster.nodes:
        cluster.sql(node, f'insert into bad.rows_ (n) values ({node})')
    cluster.await_healthy(10)


def views(cluster):
    return [cluster.status(node, 'wsrep_cluster_conf_id') for node in cluster.nodes]
