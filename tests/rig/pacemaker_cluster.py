# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Three Debian machines for Pacemaker, each with a BMC, and clients that write through the address that Pacemaker moves among them."""
import shutil
import subprocess
import threading
import time
from pathlib import Path
from typing import Any
from xml.etree import ElementTree

import pymysql

from rig import machines, mysql_packages, require, until
from rig.address_holders import AddressHolders
from rig.bmc import Bmc, Power, make_certificate
from rig.clients import HOT_ROWS, OK, Client, require_kept
from rig.machines import Image, Machine, run

NAMES = ('n1', 'n2', 'n3')
ADDRESS = '10.0.0.100'
BMC_ADDRESSES = ['10.0.0.11', '10.0.0.12', '10.0.0.13']
PASSWORD = 'BMC_PASSWORD'
PACKAGES = ('socat', 'openssl', 'procps', 'curl', 'pacemaker', 'pacemaker-cli-utils', 'corosync', 'pcs', 'resource-agents', 'fence-agents',
            'libxml2-utils')
PATIENCE_S = 600
CLIENTS = 2
CLIENT_PAUSE_S = 0.05


def image(place: str, for_mysql: bool) -> Image:
    if for_mysql:
        return Image(place, 'pacemaker-mysql', PACKAGES, mysql_packages.MysqlImage(place, machines.DEBIAN))
    return Image(place, 'pacemaker', PACKAGES, machines.server(place, machines.DEBIAN))


def join_network() -> None:
    """Puts the calling thread, and those that it starts, on the machines' network, with the addresses of the clients and the BMCs."""
    machines.network()
    machines.add_card('outside', '10.0.0.10')
    for address in BMC_ADDRESSES:
        run('ip', '-n', 'outside', 'address', 'add', f'{address}/24', 'dev', 'eth0')
    machines.enter_network('outside')


def address_of(name: str) -> str:
    return f'10.0.0.{name[1:]}'


class PatientMachine(Machine):
    """One command may wait for Pacemaker to stop and start all servers."""

    def shell(self, script: str, text: str | None = None, seconds: int = PATIENCE_S) -> subprocess.CompletedProcess[str]:
        return super().shell(script, text, seconds)


class PacedClient(Client):
    """Leaves the processors to the three machines."""

    def write(self, connection: pymysql.Connection, row: int) -> str | int:
        self.done.wait(CLIENT_PAUSE_S)
        return super().write(connection, row)


class PacemakerCluster:
    """The machines are booted, and have Carillon's package in root's directory. docs/pacemaker.md says how they become a cluster."""

    def __init__(self, place: str, debian: Image, for_mysql: bool) -> None:
        self.program, self.client = ('mysqld', 'mysql') if for_mysql else ('mariadbd', 'mariadb')
        self.machines = {name: PatientMachine(place, name, debian, address_of(name)) for name in NAMES}
        self.holders = AddressHolders(ADDRESS, NAMES)
        certificate = make_certificate(place, BMC_ADDRESSES)
        self.bmcs = {name: Bmc(Power(self.machines[name], address_of(name)), address, PASSWORD, certificate)
                     for name, address in zip(NAMES, BMC_ADDRESSES)}
        self.clients: list[Client] = []
        self.done = threading.Event()
        for machine in self.machines.values():
            shutil.copy(machines.package(), machine.path('/root'))
            machine.write('/etc/ssl/certs/ca-certificates.crt', Path(certificate[0]).read_text())
            # Only commands that reach other machines need these two, which take seconds at each boot.
            run('systemctl', f'--root={machine.root}', 'mask', 'pcsd', 'pcsd-ruby')
            if for_mysql:
                mysql_packages.release(machine, mysql_packages.VERSIONS[0])
            machine.boot()

    def end(self) -> None:
        self.stop_clients()
        self.holders.close()
        for name, machine in self.machines.items():
            self.bmcs[name].close()
            machine.end()

    # What Pacemaker and the nodes say

    def says(self, name: str, script: str) -> str:
        """Empty if the machine is off, or the script fails."""
        if not self.machines[name].init:
            return ''
        done = self.machines[name].shell(script)
        return done.stdout.strip() if done.returncode == 0 else ''

    def anybody_says(self, script: str) -> str:
        return self.says(next((name for name in NAMES if self.machines[name].init), 'n1'), script)

    def active(self, resource: str, role: str) -> list[str]:
        """The nodes on which Pacemaker has the resource in that role."""
        status = ElementTree.fromstring(self.anybody_says('crm_mon --output-as=xml') or '<none/>')
        return sorted(node.attrib['name'] for found in status.iterfind(f'resources//resource[@id="{resource}"][@role="{role}"]')
                      if found.get('failed') == 'false' for node in found.iterfind('node'))

    def check(self, name: str, path: str) -> str:
        return self.says(name, f'curl --silent --max-time 2 http://127.0.0.1:9200{path}')

    def is_ready(self, name: str) -> bool:
        return self.check(name, '/ready') == 'The node is ready.'

    def is_writer(self, name: str) -> bool:
        return self.check(name, '/writer') == 'This node is the writer.'

    def pid(self, name: str) -> str:
        """Of the machine's server; empty if none runs."""
        return self.says(name, f'pgrep --oldest --exact {self.program}')

    def holder(self) -> str | None:
        holders = self.holders.now()
        return next(iter(holders)) if len(holders) == 1 else None

    def is_idle(self) -> bool:
        return 'S_IDLE' in self.anybody_says('crmadmin --status "$(crmadmin --quiet --dc_lookup 2>&1)" 2>&1')

    def is_whole(self) -> bool:
        """All servers are ready, and the writer is promoted and has the address."""
        holder = self.holder()
        return bool(holder and all(map(self.is_ready, NAMES)) and self.is_writer(holder) and self.active('db', 'Promoted') == [holder]
                    and len(self.active('db', 'Unpromoted')) == len(NAMES) - 1 and self.is_idle())

    def await_whole(self) -> str:
        """Lets machines boot whose STONITH is over. Returns the writer."""
        def boot_and_look() -> bool:
            for bmc in self.bmcs.values():
                if bmc.power.is_in_firmware() and self.is_idle():
                    bmc.power.boot()
            return self.is_whole()
        until(boot_and_look, 'all servers are ready, and the writer is promoted and has the address', PATIENCE_S, 1)
        return str(self.holder())

    def power_cuts(self, since: float) -> list[tuple[str, float]]:
        return [(name, cut) for name, bmc in self.bmcs.items() for cut in bmc.cuts if cut >= since]

    # The clients

    def connect(self, node: str, **options: Any) -> pymysql.Connection:
        """At a machine's own address, or at the one that moves."""
        return pymysql.connect(host=address_of(node) if node in NAMES else ADDRESS, user='tester', password=PASSWORD, autocommit=True,
                               **{**options, 'connect_timeout': 1, 'read_timeout': 30 if node in NAMES else 3})

    def start_clients(self) -> None:
        method = 'WITH mysql_native_password' if self.program == 'mysqld' else ''
        self.machines[self.await_whole()].do(self.client, '-e', f'''
            CREATE DATABASE an; CREATE TABLE an.answers (client INT, number INT, PRIMARY KEY (client, number));
            CREATE TABLE an.hot (id INT PRIMARY KEY, v INT); INSERT INTO an.hot VALUES {", ".join(f"({n}, 0)" for n in range(HOT_ROWS))};
            CREATE USER tester@'10.0.0.%' IDENTIFIED {method} BY '{PASSWORD}'; GRANT ALL ON an.* TO tester@'10.0.0.%' ''')
        self.clients = [PacedClient(self, ADDRESS, number, self.done) for number in range(CLIENTS)]
        for client in self.clients:
            client.start()
        self.await_commits()

    def stop_clients(self) -> None:
        self.done.set()
        for client in self.clients:
            client.join()

    def commit_times(self, client: Client) -> list[float]:
        return [at for (_, answer), at in zip(client.answers, client.times) if answer == OK]

    def await_commits(self) -> None:
        now = time.monotonic()
        until(lambda: all(max(self.commit_times(client), default=0) > now for client in self.clients),
              'all clients commit through the address', PATIENCE_S, 0.2)

    def require_rows(self) -> int:
        """Every server has each row that a client was told is committed, and none that it was told is not. Returns the former's number."""
        told = [Answers(client) for client in self.clients]
        return min(require_kept(OneServer(self, name), told)[OK] for name in NAMES)

    def require_one_holder(self) -> None:
        for change, holders in self.holders.history():
            require(len(holders) <= 1, f'{" and ".join(sorted(holders))} had the address at once, at {time.ctime(change.time)}')


class Answers:
    """What a client, which goes on writing, has been told until now."""

    def __init__(self, client: Client) -> None:
        self.node, self.number, self.odd = client.node, client.number, list(client.odd)
        self.times, self.answers = list(client.times), list(client.answers)


class OneServer:
    """Stands for the whole cluster where rig.clients reads rows."""

    def __init__(self, cluster: PacemakerCluster, name: str) -> None:
        self.cluster, self.name = cluster, name

    def sql(self, _: int, *statements: str) -> tuple[Any, ...]:
        with self.cluster.connect(self.name) as connection, connection.cursor() as cursor:
            for statement in statements:
                cursor.execute(statement)
            return cursor.fetchall()
