# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""One group of amd64 and arm64 nodes, on an amd64 machine.

n1 and n3 are Debian 13 for amd64, with the package in target/. n2 is Debian 13 for arm64, with the package of build/cross-arm64; qemu runs
its MariaDB, its sidecar and its endpoint. The links are encrypted. qemu keeps the memory order and the page size of this machine, so the
test says nothing about weak ordering, larger pages or speed.

On a busy machine the emulated sidecar and endpoint miss fixed deadlines now and then. If that breaks off a check, the test says so,
compares the nodes' data, and runs the check again, three times in all. Wrong data or a wrong answer fails the test at once.

Needs root, Linux 6.7 and Debian's repository. It registers qemu only in a namespace of its own, and has its own network. The roots and
the nodes' logs stay in /var/tmp/carillon-bench/arm64.
"""
import functools
import json
import os
import re
import shlex
import shutil
import subprocess
import time
from contextlib import ExitStack, contextmanager
from pathlib import Path

import pymysql
import pytest

from rig import HERE, ROOT, Cluster, Failure, LogTail, machines, require, until
from rig.arm64 import Arm64Image, Emulator
from rig.endpoints import OWN_ACCOUNT, Endpoint, options_of_servers, state_directory
from rig.host import AS_SERVER_USER
from rig.machines import ENVIRONMENT, Image, run
from schema_changes import shop

PLACE = os.environ.get('RIG', '/var/tmp/carillon-bench/arm64')
NODES = f'{PLACE}/nodes'
HOME = '/usr/lib/carillon'
SERVER = ('mariadb-server', 'mariadb-backup', 'rsync')
AMD64, ARM64, OTHER_AMD64 = 1, 2, 3
BOTH_WAYS = ((AMD64, ARM64), (ARM64, AMD64))
# Emulated programs are 10 to 30 times slower.
PATIENCE_S = 600
OPTIONS = ('carillon.http=none;carillon.sidecar_grace=PT60S;evs.suspect_timeout=PT30S;repl.causal_read_timeout=PT300S;'
           f'carillon.ring.holder_timeout=PT30S;pc.wait_prim_timeout=PT{PATIENCE_S}S')
LARGEST_PAGE = 64 << 10
DEADLOCK = 1213
BEFORE_APPLYING = 'apply_monitor_slave_enter_sync'
ATTEMPTS = 3

pytestmark = [pytest.mark.release, pytest.mark.alone, pytest.mark.root, pytest.mark.isolated]


class Wrong(Exception):
    """A result that no missed deadline excuses."""


def insist(condition, message):
    if not condition:
        raise Wrong(message)


class Debian:
    """A new root of the image, with the package installed. `entering` are the words that its programs need before them."""

    def __init__(self, name, image, package, entering=()):
        shutil.rmtree(f'{PLACE}/{name}.changes', ignore_errors=True)
        self.root = machines.overlay(PLACE, name, f'{PLACE}/{name}.changes', image.layers())
        self.inside = [*entering, 'chroot', self.root]
        machines.mount_system(self.root)
        shutil.copy(package, f'{self.root}/tmp/carillon.deb')
        self.do('dpkg', '--install', '/tmp/carillon.deb')
        Path(self.root, 'etc/hosts').write_text('127.0.0.1 localhost\n')
        # The user mysql has the same number everywhere, and all nodes have their files at the same paths.
        os.makedirs(self.root + NODES)
        for shared in ('/etc/passwd', '/etc/group', NODES):
            run('mount', '--bind', shared, self.root + shared)
        # The rig takes the directory above this program for the server's basedir.
        self.server = Path(NODES, f'mariadbd-{name}')
        start = shlex.join([*self.inside, 'env', f'PATH={ENVIRONMENT["PATH"]}', '/usr/sbin/mariadbd'])
        self.server.write_text(f'#!/bin/bash\nexec {start} "${{@/#--basedir=*/--basedir=/usr}}"\n')
        self.server.chmod(0o755)

    def do(self, *command):
        return run(*self.inside, *command, env=ENVIRONMENT)


class EndpointInRoot(Endpoint):
    def __init__(self, debian, cluster, node):
        super().__init__(cluster, node)
        self.inside, self.program = debian.inside, '/usr/bin/carillon'

    def command(self, *arguments):
        return [*self.inside, *super().command(*arguments)]

    def connect(self, **options):
        return super().connect(ssl_ca=self.options['ssl_cert'], **options)

    def takes_clients(self):
        """Waits longer than the rig does. In the emulator the first logins may take longer than the endpoint allows, too."""
        until(super().takes_clients, f'the endpoint of n{self.node} takes clients', PATIENCE_S, pause=1)
        return True


class Group:
    """The test of snapshots starts the nodes. Each later one goes on with them as the one before has left them."""

    def __init__(self, amd64, arm64):
        self.amd64, self.arm64, self.is_whole = amd64, arm64, False
        self.debians = {AMD64: amd64, ARM64: arm64, OTHER_AMD64: amd64}
        settings = options_of_servers(NODES)
        settings['EXTRA'] += ' --innodb-use-native-aio=0'  # qemu has no asynchronous I/O
        # With RECOVER=no the provider itself asks the engines for their position.
        self.cluster = Cluster(f'{HOME}/libcarillon.so', RIG=NODES, OPTS=OPTIONS, WAIT=str(PATIENCE_S), RECOVER='no', POOL='128M',
                               **settings, **{f'SERVER{node}': str(debian.server) for node, debian in self.debians.items()})

    @contextmanager
    def drained(self, node):
        drain = (*AS_SERVER_USER, 'carillon', 'drain', f'n{node}', '--dir', state_directory(self.cluster, AMD64))
        try:
            self.amd64.do(*drain)
            yield
        finally:
            self.amd64.do(*drain, '--off')

    def require_equal(self):
        self.cluster.await_healthy(PATIENCE_S)
        data = [self.cluster.fingerprint(node, 'shop') for node in self.cluster.nodes]
        insist(data[0] and data.count(data[0]) == len(data), f'the nodes differ: {data}')

    def attempt(self, check):
        """Runs a check of the running group, and compares the nodes after it."""
        require(self.is_whole, 'the nodes have not started, or an earlier check of them has failed')
        self.is_whole = False
        for attempt in range(1, ATTEMPTS + 1):
            logs = [LogTail(self.cluster, node) for node in self.cluster.nodes]
            try:
                self.require_equal()
                check(self)
                self.require_equal()
                self.is_whole = True
                return
            except (Failure, AssertionError, pymysql.MySQLError) as failure:
                was_late = re.search(r'login within \d+ seconds', str(failure)) or any(log.lines('Non-primary view') for log in logs)
                if attempt == ATTEMPTS or not was_late:
                    raise
                print(f'        again, because a deadline was missed meanwhile: {failure}', flush=True)
                for node in self.cluster.nodes:
                    shop.go_on(self.cluster, node, shop.BEGINS)

    def join(self, node, donor, method):
        """The node has no data. The rig would make some with this machine's MariaDB, unless that directory exists."""
        os.makedirs(f'{NODES}/n{node}/data/mysql')
        run('chown', '-R', 'mysql:', f'{NODES}/n{node}')
        log, settings = LogTail(self.cluster, donor), self.cluster.settings
        extra = f'{settings["EXTRA"]} --wsrep-sst-donor=n{donor}'
        Cluster(self.cluster.provider, **{**settings, 'SST': method, 'EXTRA': extra}).start(node)
        require(log.lines(f'{method} SST completed on donor'), f'n{donor} has given no snapshot')


def of_running_group(check):
    return functools.wraps(check)(lambda group: group.attempt(check))


@pytest.fixture(name='group', scope='module')
def installed_group():
    run(f'{ROOT}/build/install-packages', 'mariadb-server', 'openssl', 'iproute2', 'gcc-aarch64-linux-gnu', 'libc6-dev-arm64-cross')
    package = os.path.join(ROOT, run(f'{ROOT}/build/cross-arm64').splitlines()[-1])
    shutil.rmtree(NODES, ignore_errors=True)
    os.makedirs(NODES)
    amd64 = Image(PLACE, 'server', (*SERVER, 'qemu-user'), Image(PLACE, 'bare', (), release=13))
    amd64.make()
    emulator = Emulator(f'{amd64.layer}/usr/bin/qemu-aarch64')
    arm64 = Arm64Image(amd64, emulator, SERVER)
    arm64.make()
    machines.isolate_network()
    # The optimising compiler would take most of the emulator's time.
    entering = [*emulator.entering(), 'env', 'CARILLON_JAVA_OPTS=-XX:TieredStopAtLevel=1']
    return Group(Debian('amd64', amd64, machines.package()), Debian('arm64', arm64, package, entering))


def test_package(group):
    """Every program in the package is for arm64, and fits pages of 64 KB and Debian 12's glibc."""
    home = Path(group.arm64.root + HOME)
    programs = [path for path in home.rglob('*') if path.is_file() and path.read_bytes()[:4] == b'\x7fELF']
    for name in ('libcarillon.so', 'libjvm.so', 'epoll', 'tcnative', 'zstd'):
        require(any(name in path.name for path in programs), f'the package lacks {name}')
    for path in programs:
        said = run('readelf', '--wide', '--file-header', '--program-headers', str(path))
        require('AArch64' in said, f'{path} is for another processor')
        alignments = [int(line.split()[-1], 16) for line in said.splitlines() if line.strip().startswith('LOAD')]
        require(min(alignments) >= LARGEST_PAGE, f'{path} is aligned to {min(alignments)} bytes')
    require(not [path for path in home.rglob('*') if re.search('x86|amd64', path.name)], 'the package has files for amd64')
    require(not list(home.rglob('*.debuginfo')), 'the runtime has debug symbols')
    require('librocksdbjni-linux-aarch64.so' in run('python3', '-m', 'zipfile', '-l', str(next(home.glob('lib/rocksdbjni-*.jar')))),
            'the jar of RocksDB has no library for arm64')
    glibc = re.search(r'libc6 \(>= ([\d.]+)\)', group.arm64.do('dpkg-query', '-W', '-f=${Depends}', 'carillon'))[1]
    run('dpkg', '--compare-versions', glibc, 'le', '2.36')


def test_symbols(group):
    """The server for arm64 exports every symbol that the provider finds in the server for amd64."""
    texts = set(Path(group.amd64.root + HOME, 'libcarillon.so').read_bytes().decode('latin-1').split('\0'))
    on_amd64, on_arm64 = ({line.split()[-1] for line in run('nm', '--dynamic', '--defined-only', f'{debian.root}/usr/sbin/mariadbd')
                           .splitlines()} for debian in (group.amd64, group.arm64))
    found = texts & on_amd64
    require('wsrep_gtid_server' in found and found <= on_arm64, f'it lacks {found - on_arm64}')


def test_plugin(group):
    """The plugin for MySQL refuses to start on arm64."""
    run('aarch64-linux-gnu-gcc', '-o', f'{NODES}/start-plugin', f'{HERE}/start-plugin.c')
    done = subprocess.run([*group.arm64.inside, f'{NODES}/start-plugin', f'{HOME}/lib/libcarillon_mysql.so'], stderr=subprocess.PIPE,
                          text=True, check=False)
    require(done.returncode == 1 and 'runs only on amd64' in done.stderr, f'it exits with {done.returncode}: {done.stderr}')


def test_oldest_amd64(group):
    """The package for amd64 starts on the oldest processor of its kind, and its AOT cache has no code for the builder's."""
    emulated = Path(NODES, 'emulated')
    (emulated / 'bin').mkdir(parents=True)
    shutil.copy(f'{group.amd64.root}{HOME}/jre/release', emulated)
    (emulated / 'bin/java').write_text(f'#!/bin/sh\nexec qemu-x86_64 -cpu qemu64 {HOME}/jre/bin/java "$@"\n')
    (emulated / 'bin/java').chmod(0o755)
    said = group.amd64.do('env', f'CARILLON_JAVA_HOME={emulated}', 'CARILLON_JAVA_OPTS=-XX:AOTMode=on -Xlog:aot', 'carillon', '-V')
    require('(ReadOnly)' in said and '(Code)' not in said, said)


def test_snapshots(group):
    """The arm64 node takes a snapshot from an amd64 node, and gives one to another, on encrypted links."""
    cluster = group.cluster
    os.makedirs(f'{NODES}/n{AMD64}')
    shutil.chown(f'{NODES}/n{AMD64}', 'mysql')
    group.amd64.do('mariadb-install-db', '--no-defaults', '--user=mysql', f'--datadir={NODES}/n{AMD64}/data', '--skip-test-db',
                   '--auth-root-authentication-method=normal')
    cluster.bootstrap(AMD64)
    cluster.sql(AMD64, *OWN_ACCOUNT, 'create database shop', 'use shop', 'create table sale (id bigint primary key)',
                'create table item (id int primary key, name varchar(100), stock int not null default 0)',
                'insert into item (id, name) select seq, md5(seq) from seq_1_to_1000')
    group.join(ARM64, AMD64, 'mariabackup')
    group.join(OTHER_AMD64, ARM64, 'rsync')
    servers = [cluster.sql(node, 'select @@version_compile_machine, @@version')[0] for node in cluster.nodes]
    require([machine for machine, _ in servers] == ['x86_64', 'aarch64', 'x86_64'] and len({version for _, version in servers}) == 1,
            f'the servers are {servers}')
    require('socket.ssl = YES' in cluster.sql(ARM64, 'select @@wsrep_provider_options')[0][0], 'the links are not encrypted')
    group.is_whole = True


@of_running_group
def test_conflicts(group):
    """Certification finds the same key on both processors, whichever of them wins."""
    cluster = group.cluster
    cluster.sql(AMD64, 'create or replace table shop.word (word varchar(700) collate utf8mb4_general_ci primary key, node int)')
    # The hash function has other code for long keys, with each processor's vector instructions.
    for length in (1, 30, 70, 690):
        for winner, loser in BOTH_WAYS:
            cluster.drained(loser)
            word, before = 'é' * length + str(winner), cluster.status(loser, 'wsrep_local_cert_failures')
            # The loser's server does not apply the winner, so no lock there can find the conflict.
            shop.stop_at(cluster, loser, BEFORE_APPLYING)
            try:
                cluster.sql(winner, f"insert into shop.word values ('{word}', {winner})")
                until(lambda: shop.waits_at(cluster, loser, BEFORE_APPLYING), f'n{loser} has the winner', PATIENCE_S)
                client = shop.Client(cluster, loser, 'begin', f"insert into word values ('{word.upper()}', {loser})", 'commit')
                until(lambda: shop.status(cluster, loser, 'wsrep_local_cert_failures') != before, f'n{loser} has lost', 60)
            finally:
                shop.go_on(cluster, loser, BEFORE_APPLYING)
            require(client.result(PATIENCE_S) == DEADLOCK, f'the loser on n{loser} gets {client.error} {client.message}')


@of_running_group
def test_writes(group):
    """Clients on all nodes add to the same rows, and every node has each acknowledged commit once."""
    cluster, clients, commits = group.cluster, 4, 50
    # A retry within the procedure, so that only an unexpected error reaches the client.
    cluster.sql(AMD64, 'update shop.item set stock = 0', f"""
        create or replace procedure shop.restock() begin
            declare added int default 0;
            while added < {commits} do begin
                declare exit handler for 1020, {DEADLOCK} rollback;
                start transaction;
                update shop.item set stock = stock + 1 where id = added % 10 + 1;
                commit;
                set added = added + 1;
            end; end while;
        end""")
    cluster.drained(ARM64)
    cluster.drained(OTHER_AMD64)
    running = [shop.Client(cluster, node, 'call restock()') for node in cluster.nodes for _ in range(clients)]
    require(not any([client.result(PATIENCE_S) for client in running]), {client.message for client in running})
    cluster.drained(ARM64)
    stock = cluster.sql(ARM64, 'select sum(stock) from shop.item')[0][0]
    insist(stock == len(cluster.nodes) * clients * commits, f'the stock is {stock}')


@of_running_group
def test_large_transactions(group):
    """A transaction of 4 MB goes each way, in fragments and through a mapped file."""
    group.cluster.sql(AMD64, 'create or replace table shop.photo (id int primary key, bytes mediumblob)')
    for origin, _ in BOTH_WAYS:
        group.cluster.drained(origin)
        group.cluster.sql(origin, f'insert into photo select {origin}000 + seq, repeat(md5(seq), 3125) from seq_1_to_40',
                          database='shop')


@of_running_group
def test_metadata_locks(group):
    """The provider finds the holder of a metadata lock in the arm64 server."""
    log = LogTail(group.cluster, ARM64)
    with group.cluster.connect(ARM64) as holder:
        holder.query('lock tables shop.sale write')
        group.cluster.sql(AMD64, f'insert into shop.sale values ({time.time_ns()})')
        until(lambda: log.lines(f'waits for a metadata lock of connection {holder.thread_id()} '), 'n2 names the holder', 60)


@of_running_group
def test_long_ddl(group):
    """Writes of all nodes pass long DDL of either processor."""
    for origin, _ in BOTH_WAYS:
        with shop.open_ddl(group.cluster, 'alter table item force, algorithm = copy', origin):
            for node in group.cluster.nodes:
                group.cluster.sql(node, f'insert into shop.sale values ({time.time_ns()})')


@of_running_group
def test_incremental_transfer(group):
    """The arm64 node is killed while clients write, and returns by an incremental transfer."""
    cluster, log = group.cluster, LogTail(group.cluster, ARM64)
    sales = shop.Sales(cluster, may_fail=True)
    with ExitStack() as selling:
        for seller in sales.sellers.values():
            seller.start()
            selling.callback(seller.join)
            selling.callback(seller.ends.set)
        sales.go_on()
        shop.kill(cluster, ARM64)
        sales.go_on(AMD64, OTHER_AMD64, count=200)
    cluster.start(ARM64)
    insist(log.lines('IST received') and not log.lines("Running: 'wsrep_sst_"), 'n2 has taken no incremental transfer')
    cluster.drained(ARM64)
    acknowledged = {sale for seller in sales.sellers.values() for sale in seller.acknowledged}
    insist(acknowledged <= {sale for (sale,) in cluster.sql(ARM64, 'select id from shop.sale')}, 'n2 lacks an acknowledged row')


@of_running_group
def test_endpoint(group):
    """A session through the arm64 endpoint, with TLS, moves between the processors and keeps its state."""
    with ExitStack() as running:
        running.enter_context(group.drained(OTHER_AMD64))  # it has no endpoint
        running.enter_context(EndpointInRoot(group.amd64, group.cluster, AMD64))
        endpoint = running.enter_context(EndpointInRoot(group.arm64, group.cluster, ARM64))
        cursor = running.enter_context(endpoint.connect(read_timeout=PATIENCE_S)).cursor()
        cursor.execute("set @kept = 'é'")

        def is_on(node):
            cursor.execute('select @@wsrep_node_name')
            return cursor.fetchone()[0] == f'n{node}'
        for writer, other in BOTH_WAYS:
            with group.drained(other):
                until(lambda: is_on(writer), f'the session is on n{writer}', 60, pause=0.5)
                cursor.execute(f"insert into shop.sale select {time.time_ns()} from dual where binary @kept = 'é'")
                insist(cursor.rowcount == 1, f'the session has lost its variable on n{writer}')


@of_running_group
def test_check(group):
    """carillon check on arm64 finds all nodes equal, and the arm64 node has turned no feature off."""
    sockets = [group.cluster.socket(node) for node in group.cluster.nodes]
    said = subprocess.run([*group.arm64.inside, 'carillon', 'check', '--defaults-file=/dev/null', '--user=root', '--max-load=100',
                           '--json', *sockets], env=ENVIRONMENT, stdout=subprocess.PIPE, text=True, check=False).stdout
    result = json.loads(said)['result']
    insist(result != 'different', said)
    require(result == 'equal', said)
    lacks = re.findall('.*(?:applies no batches|does not show|cannot be loaded|The protection|stops all writers).*',
                       group.cluster.log_since(ARM64, 0))
    insist(not lacks, f'n2 says: {lacks}')


def test_oldest_arm64(group):
    """The package for arm64 passes the self-test on the oldest processor of its kind, with its AOT cache and native libraries."""
    said = group.arm64.do('env', 'QEMU_CPU=cortex-a53', 'CARILLON_JAVA_OPTS=-XX:AOTMode=on', 'carillon', 'self-test')
    require('self-test: passed' in said and 'cannot be loaded' not in said, said)
