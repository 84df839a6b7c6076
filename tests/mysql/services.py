# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Three Debian machines with Carillon's package, whose stock MySQL servers are run by systemd."""
import os
import shutil
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager

from mysql.five_lines import documented_lines
from rig import machines, require, until
from rig.machines import Image, Machine
from rig.mysql import HOME, PLACE, Settings

SOCKET = '/run/mysqld/mysqld.sock'
CLIENT = ('/opt/mysql/bin/mysql', '--no-defaults', '-uroot', '-S', SOCKET, '-NBe')
PACKAGES = ('libaio1', 'libnuma1', 'libncurses6', 'prometheus-mysqld-exporter', 'curl')
# As MySQL's own packages run it: the server asks for a restart by status 16, and status 1 is final.
UNIT = """[Service]
Type=notify
User=mysql
ExecStart=/opt/mysql/bin/mysqld $MYSQLD_OPTS
Environment=MYSQLD_PARENT_PID=1
Restart=on-failure
RestartPreventExitStatus=1
RestartForceExitStatus=16
TimeoutSec=0
RuntimeDirectory=mysqld
[Install]
WantedBy=multi-user.target
"""
PLACES: Settings = {'datadir': '/var/lib/mysql', 'socket': SOCKET, 'plugin_dir': '/usr/lib/mysql/plugin', 'mysqlx': 'OFF',
                    'log_error': '/var/log/mysql/error.log'}


class Services:
    """Of Carillon my.cnf has the documented lines."""

    def __init__(self) -> None:
        self.place = PLACE.parent / 'package'
        self.machines: dict[int, Machine] = {}
        self.rows = 0

    @contextmanager
    def running(self) -> Iterator['Services']:
        self.place.mkdir(exist_ok=True)
        image = Image(self.place, 'mysql', PACKAGES, machines.server(self.place).beneath)
        image.make()
        machines.network()
        with ExitStack() as made:
            for node in (1, 2, 3):
                self.machines[node] = Machine(self.place, f'n{node}', image, f'10.0.0.{node}')
                made.callback(self.machines[node].end)
                self.install(node)
            yield self

    def install(self, node: int) -> None:
        machine = self.machines[node]
        shutil.copytree(HOME, machine.path('/opt/mysql'), symlinks=True, ignore=shutil.ignore_patterns('include', 'man'))
        shutil.copy(machines.package(), machine.path('/root'))
        machine.write('/etc/systemd/system/mysql.service', UNIT)
        machine.boot()
        machine.do('apt-get', 'install', '-y', f'./{os.path.basename(machines.package())}')
        machine.do('cp', '/opt/mysql/lib/plugin/mysql_clone.so', PLACES['plugin_dir'])
        machine.do('install', '-d', '-o', 'mysql', '/var/log/mysql')
        machine.write('/etc/my.cnf', '[mysqld]\n' + ''.join(f'{name} = "{value}"\n'
                                                            for name, value in {**PLACES, **documented_lines()}.items()))
        self.empty(node)
        machine.do('systemctl', 'enable', 'mysql')

    def empty(self, node: int) -> None:
        self.machines[node].do('rm', '-rf', PLACES['datadir'])
        self.machines[node].do('/opt/mysql/bin/mysqld', '--initialize-insecure', '--user=mysql')

    def sql(self, node: int, statements: str) -> str:
        return str(self.machines[node].do(*CLIENT, statements))

    def unit(self, node: int, name: str, what: str) -> str:
        return str(self.machines[node].do('systemctl', 'show', '--value', '-p', what, name))

    def snapshots(self) -> list[int]:
        return [machine.read(PLACES['log_error']).count('Cloning the donor') for machine in self.machines.values()]

    def await_synced(self, *nodes: int) -> None:
        asked = f'{" ".join(CLIENT)} "show status like \'wsrep_local_state_comment\'; select count(*) from mysql.plugin"'
        for node in nodes or self.machines:
            def is_synced(machine: Machine = self.machines[node]) -> bool:
                said = machine.shell(asked)
                return said.returncode == 0 and 'Synced' in said.stdout
            until(is_synced, f'n{node} is synced', 180, 0.5)

    def write_everywhere(self) -> None:
        self.await_synced()
        for node in self.machines:
            self.rows += 1
            self.sql(node, f'set wsrep_sync_wait = 1; insert into s.t values ({self.rows})')
        counts = [self.sql(node, 'set wsrep_sync_wait = 1; select count(*) from s.t') for node in self.machines]
        require(counts == [str(self.rows)] * 3, f'the nodes have {counts} rows of {self.rows}')


def started(services: Services) -> str:
    """The first server begins a cluster. The others clone it, and systemd restarts them."""
    first = services.machines[1]
    first.do('systemctl', 'set-environment', 'MYSQLD_OPTS=--wsrep-new-cluster')
    first.do('systemctl', 'start', 'mysql')
    first.do('systemctl', 'unset-environment', 'MYSQLD_OPTS')
    services.await_synced(1)
    services.sql(1, 'create database s; create table s.t (id int primary key)')
    for node in (2, 3):
        services.machines[node].do('systemctl', 'start', 'mysql')
    services.write_everywhere()
    restarts = [services.unit(node, 'mysql', 'NRestarts') for node in services.machines]
    require(restarts == ['0', '1', '1'], f'systemd has restarted the servers {restarts} times')
    said = first.do('carillon', 'status')
    require('MySQL' in said, f'carillon status says: {said}')
    return ''


def exported(services: Services) -> str:
    """Debian's mysqld_exporter finds a node's state, and the size of its log among the options."""
    machine = services.machines[2]
    machine.write('/etc/default/prometheus-mysqld-exporter',
                  f'DATA_SOURCE_NAME="root@unix({SOCKET})/"\nARGS=--web.listen-address=127.0.0.1:9104\n')
    machine.do('systemctl', 'restart', 'prometheus-mysqld-exporter')
    scrape = 'curl -fsS http://127.0.0.1:9104/metrics'
    until(lambda: machine.shell(scrape).returncode == 0, 'the exporter listens')
    metrics = machine.shell(scrape).stdout
    wanted = ('mysql_up 1', 'mysql_global_status_wsrep_cluster_size 3', 'mysql_global_status_wsrep_cluster_status 1',
              'mysql_global_status_wsrep_ready 1', 'mysql_global_status_wsrep_local_state 4', 'mysql_galera_status_info{',
              'mysql_galera_variables_info{', 'mysql_galera_gcache_size_bytes ')
    missing = [line for line in wanted if f'\n{line}' not in metrics]
    require(not missing and '\nmysql_galera_gcache_size_bytes 0\n' not in metrics, f'the exporter lacks {missing}, or the size')
    return ''


def sidecar_service(services: Services) -> str:
    """A sidecar that systemd runs starts with its server, is replaced under it, and outlives it while it takes a snapshot."""
    machine = services.machines[3]
    before = services.snapshots()
    machine.write('/etc/my.cnf', machine.read('/etc/my.cnf') + 'wsrep_provider_options = carillon.sidecar=unix:/run/carillon/server.sock\n')
    machine.do('systemctl', 'enable', 'carillon')
    machine.do('systemctl', 'restart', 'mysql')
    require(services.unit(3, 'carillon', 'ActiveState') == 'active', 'the sidecar has not started with its server')
    services.write_everywhere()
    server, sidecar = services.unit(3, 'mysql', 'MainPID'), services.unit(3, 'carillon', 'MainPID')
    machine.do('systemctl', 'reload', 'carillon')
    until(lambda: services.unit(3, 'carillon', 'MainPID') != sidecar, 'another sidecar runs')
    services.write_everywhere()
    require(services.unit(3, 'mysql', 'MainPID') == server, 'the server was restarted')
    machine.do('systemctl', 'kill', '--signal=KILL', 'mysql')
    until(lambda: services.unit(3, 'mysql', 'MainPID') not in ('0', server), 'systemd restarts the server')
    services.write_everywhere()
    require(services.snapshots() == before, f'snapshots: {before}, then {services.snapshots()}')
    machine.do('systemctl', 'stop', 'mysql')
    services.empty(3)
    machine.do('systemctl', 'start', 'mysql')
    services.write_everywhere()
    return ''


def rebooted(services: Services) -> str:
    """All machines are switched off and on, and the cluster returns without anybody."""
    before = services.snapshots()
    for step in (Machine.lose_power, Machine.switch_on, Machine.await_up):
        for machine in services.machines.values():
            step(machine)
    services.write_everywhere()
    require(services.snapshots() == before, f'snapshots: {before}, then {services.snapshots()}')
    return ''


STEPS = [started, exported, sidecar_service, rebooted]
