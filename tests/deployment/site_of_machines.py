# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Bare Debian 13 machines with Carillon's package, as `carillon init` and `carillon join` find them."""
import ctypes
import itertools
import json
import mmap
import os
import re
import shlex
import shutil
import signal
import ssl
import subprocess
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path

import pymysql

from rig import ROOT, host, machines, mysql_packages, until

IMAGES = os.environ.get('IMAGES', host.shared_scratch('bench') + '/package')
TRUST = '/var/lib/carillon-trust'
PATIENCE_S = 600
ROW = 'a row that no stranger may read'
PASSWORD = 'the password of the application'
CLONE_NEWNET = 0x40000000


class Site:
    """`boot` is the fixture `machines`. `server` is mariadb or mysql, which is also the name of the client and of the unit."""

    def __init__(self, boot, server, place):
        self.boot, self.server, self.place, self.machines = boot, server, place, []

    def add(self, has_server=True):
        image = machines.server(IMAGES, 13)
        is_mysql = has_server and self.server == 'mysql'
        image = mysql_packages.MysqlImage(IMAGES, 13) if is_mysql else image if has_server else image.beneath
        machine = self.boot(self.extend(image))
        self.machines.append(machine)
        if is_mysql:
            mysql_packages.release(machine, mysql_packages.VERSIONS[-1])
            shell(machine, '(apt-get update && apt-get install -y mysql-server) 2>&1 | tail -3')
        self.install(machine)
        return machine

    def extend(self, image):
        return image

    def install(self, machine):
        install_deb(machine, machines.package())

    def __enter__(self):
        return self

    def __exit__(self, *_):
        machines.save_journals(self.machines, f'{self.place}/journal')

    def sql(self, machine, statements):
        return machine.do(self.server, '-Ne', statements)

    def create_shop(self, machine):
        self.sql(machine, f"""CREATE DATABASE shop; CREATE TABLE shop.t (id INT PRIMARY KEY AUTO_INCREMENT, text TEXT);
            INSERT INTO shop.t (text) VALUES ('{ROW}'); CREATE USER app IDENTIFIED BY '{PASSWORD}'; GRANT ALL ON shop.* TO app""")

    def rows(self, machine):
        return int(self.sql(machine, 'SET wsrep_sync_wait = 1; SELECT COUNT(*) FROM shop.t'))

    @contextmanager
    def capture(self):
        """Records all packets between the machines. Afterwards the function tells which of some texts they have."""
        subprocess.run([f'{ROOT}/build/install-packages', 'tcpdump'], check=True)
        path = Path(self.place, 'packets')

        def seen(*texts):
            with path.open('rb') as file, mmap.mmap(file.fileno(), 0, access=mmap.ACCESS_READ) as packets:
                assert len(packets) > 1 << 20, 'the capture is too small for a snapshot'
                return [text for text in texts if packets.find(text if isinstance(text, bytes) else text.encode()) >= 0]
        command = ['ip', 'netns', 'exec', machines.HUB, 'tcpdump', '-Z', 'root', '-i', 'bridge0', '-B', '524288', '-w', path]
        with subprocess.Popen(command, stderr=subprocess.PIPE, text=True) as tcpdump:
            try:
                assert 'listening' in tcpdump.stderr.readline()
                yield seen
            finally:
                tcpdump.terminate()
            assert '\n0 packets dropped by kernel' in tcpdump.stderr.read()


def shell(machine, script, status=0, text=None):
    done = machine.shell(script, text, PATIENCE_S)
    print(f'{machine.name}# {script}\n{done.stdout[-6000:]}', flush=True)
    assert done.returncode == status, done.stdout
    return done.stdout


def install_deb(machine, package):
    shutil.copy(package, machine.path('/srv/carillon.deb'))
    return shell(machine, 'dpkg --force-unsafe-io --install /srv/carillon.deb')


def carillon(machine, *arguments, status=0):
    return shell(machine, shlex.join(['carillon', *arguments]), status)


def refusal(machine, *arguments):
    return carillon(machine, *arguments, status=1)


def document(machine, *arguments):
    """What the command prints with --json, whatever its exit status is."""
    done = machine.shell(shlex.join(['carillon', *arguments, '--json']) + ' 2>/dev/null', seconds=PATIENCE_S)
    return json.loads(done.stdout or '{}')


def token(machine, *arguments):
    return tokens_in(carillon(machine, 'token', *arguments))[0]


def tokens_in(output):
    return re.findall(r'carillon (?:join|secure) (carillon1_\S+)', output)


def problems(machine):
    return {problem['code'] for problem in document(machine, 'status')['overview']['problems']}


def await_synced(machine, count):
    until(lambda: [member['state'] for member in document(machine, 'status').get('members', [])].count('Synced') == count,
          f'{machine.name} sees {count} synced nodes', 240, 2)


def footprint(machine):
    """The files of the setup, and the processes of its services."""
    return machine.do('sh', '-c', f"""find /etc/mysql /etc/carillon /etc/systemd {TRUST} -printf '%p %i %T@\\n' 2>&1 | sort
        systemctl show --property=MainPID mariadb mysql carillon-endpoint carillon-arbitrator""")


def killed_at_each_step(machine, *arguments):
    """Kills the command with all its children at each step that it announces, and runs it again until it finishes. Returns that output."""
    killed = set()
    while True:
        with subprocess.Popen(['nsenter', '-t', machine.init, '-a', 'carillon', *arguments], env=machines.ENVIRONMENT, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, start_new_session=True) as command:
            lines = []
            for line in command.stdout:
                print(f'{machine.name}: {line}', end='', flush=True)
                lines.append(line)
                if line.startswith('==>') and line not in killed:
                    killed.add(line)
                    os.killpg(command.pid, signal.SIGKILL)
        if command.returncode != -signal.SIGKILL:
            assert command.returncode == 0 and killed, ''.join(lines)
            return ''.join(lines)


def enter_network(machine):
    """From now on the calling thread connects from that machine."""
    with open(f'/run/netns/{machine.name}', 'rb') as network:
        assert ctypes.CDLL(None).setns(network.fileno(), CLONE_NEWNET) == 0


def connect(machine, port):
    """As the application on that machine. The calling thread stays in the machine's network."""
    enter_network(machine)
    return pymysql.connect(host=address(machine), port=port, user='app', password=PASSWORD, database='shop', autocommit=True,
                           connect_timeout=5, read_timeout=60)


def address(machine):
    return f'10.0.0.{machine.name[1:]}'


def assert_kept(site, *ledgers):
    acknowledged = {str(key) for ledger in ledgers for key in ledger.acknowledged}
    for machine in site.machines:
        assert not acknowledged - set(site.sql(machine, 'SET wsrep_sync_wait = 1; SELECT id FROM shop.ledger').split())
    print(*(ledger.summary() for ledger in ledgers), sep='\n')


@contextmanager
def load(*where, port=3307):
    """Two clients on each machine insert rows through its loopback, and one of them reconnects often. Any error fails the test."""
    stop, commits = threading.Event(), []
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    tls.check_hostname, tls.verify_mode = False, ssl.CERT_NONE

    def write(machine, rows_of_a_session):
        enter_network(machine)
        while not stop.is_set():
            with pymysql.connect(host='127.0.0.1', port=port, user='app', password=PASSWORD, autocommit=True, read_timeout=60,
                                 ssl=tls) as session:
                for _ in itertools.takewhile(lambda _: not stop.wait(0.2), range(rows_of_a_session)):
                    session.query(f"INSERT INTO shop.t (text) VALUES ('{ROW}')")
                    commits.append(machine.name)
    with ThreadPoolExecutor(2 * len(where)) as threads:
        clients = [threads.submit(write, machine, rows) for machine in where for rows in (20, 10 ** 9)]
        try:
            until(lambda: len(set(commits)) == len(where) or any(client.done() for client in clients), 'all clients commit', 60)
            yield commits
        finally:
            stop.set()
        for client in clients:
            client.result()
