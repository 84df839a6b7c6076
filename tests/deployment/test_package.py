# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The Debian package on Debian machines: three with MariaDB and one for an arbitrator, without.

It is installed, its units are checked, a cluster is started with the settings of the pages, one sidecar and the arbitrator by their units;
a client writes through endpoints; then the package is upgraded, removed and purged. Machines are directories with a systemd and a network
of their own. The first run takes minutes, as it gets Debian's packages, and keeps what they make in /var/tmp/carillon-bench/package.
"""
import json
import os
import re
import shutil
import time
import zipfile
from pathlib import Path

import pytest

from rig import ROOT, machines, require
from rig.machines import Machine, run

PLACE = os.environ.get('RIG', '/var/tmp/carillon-bench/package')
UNITS = ('carillon', 'carillon-arbitrator', 'carillon-endpoint', 'carillon-address', 'carillon-standby')
STATE = '/var/lib/carillon'
RULES = '/etc/apparmor.d/local/mariadbd'
NEXT_VERSION = '1.0.0+next'
SERVERS = ('n1', 'n2', 'n3')
RUNNING = {'n1': ('carillon', 'mariadb'), 'n2': ('mariadb',), 'n3': ('mariadb',), 'garb': ('carillon-arbitrator',)}

pytestmark = [pytest.mark.release, pytest.mark.alone, pytest.mark.root, pytest.mark.isolated]


def require_open_jars(machine, program, pid):
    """A process outlives the upgrade of its files only if it has opened all jars of its class path that the package has."""
    lib = Path(machine.path('/usr/lib/carillon/lib'))
    with zipfile.ZipFile(next(lib.glob(f'carillon-{program}-*.jar'))) as jar:
        manifest = re.sub(r'\r?\n ', '', jar.read('META-INF/MANIFEST.MF').decode())
    jars = {name for name in re.search('Class-Path: (.*)', manifest)[1].split() if (lib / name).exists()}
    opened = machine.shell(f"find /proc/{pid}/fd -ignore_readdir_race -lname '*.jar' -printf '%l\\n'").stdout
    unopened = jars - {os.path.basename(file) for file in opened.splitlines()}
    require(not unopened, f'the {program} has not opened {unopened}')


def page(name, pattern):
    """The indented text of docs/`name` that matches."""
    with open(f'{ROOT}/docs/{name}', encoding='utf-8') as file:
        return re.search('(?m)^    ' + pattern, file.read())[0]


def with_version(package, version):
    """The same package as a later one."""
    tree, made = f'{PLACE}/repacked', f'{PLACE}/carillon_next.deb'
    shutil.rmtree(tree, ignore_errors=True)
    run('dpkg-deb', '-R', package, tree)
    run('sed', '-i', f's/^Version: .*/Version: {version}/', f'{tree}/DEBIAN/control')
    run('dpkg-deb', '-Zzstd', '-z1', '--build', tree, made)
    shutil.rmtree(tree)
    return made


class Trial:
    def __init__(self):
        self.package = machines.package()
        server = machines.server(PLACE, machines.DEBIAN)
        server.make()
        self.machines = {name: Machine(PLACE, name, server, f'10.0.0.{number}') for number, name in enumerate(SERVERS, 1)}
        self.machines['garb'] = Machine(PLACE, 'garb', server.beneath, '10.0.0.4')
        for machine in self.machines.values():
            machine.boot()
        self.rows = 0

    def install(self, package):
        for machine in self.machines.values():
            shutil.copy(package, machine.path('/root'))
            machine.do('apt-get', 'install', '-y', f'./{os.path.basename(package)}')

    def sql(self, name, statement):
        return self.machines[name].do('mariadb', '-N', '-B', '-e', statement)

    def await_synced(self, patience_s=30):
        """systemd reports a server as started when it takes connections. Its node may still be catching up then."""
        end = time.monotonic() + patience_s
        for name in SERVERS:
            while not (state := self.sql(name, "show status like 'wsrep_local_state_comment'")).endswith('\tSynced'):
                require(time.monotonic() < end, f'{name} has {state} after {patience_s} s')
                time.sleep(0.1)

    def write_everywhere(self):
        """A row from each server, which all have then."""
        for name in SERVERS:
            self.sql(name, "insert into package.t (node) values (@@hostname)")
            self.rows += 1
        for name in SERVERS:
            rows = self.sql(name, 'set session wsrep_sync_wait = 15; select count(*) from package.t')
            require(rows == str(self.rows), f'{name} has {rows} rows of {self.rows}')

    def bring_profile(self, machine):
        """As Debian's MariaDB from 11.8 on."""
        machine.do('mkdir', '-p', '/srv/profile/DEBIAN', '/srv/profile/etc/apparmor.d')
        machine.write('/srv/profile/etc/apparmor.d/mariadbd', '')
        machine.write('/srv/profile/DEBIAN/control', 'Package: mariadbd-profile\nVersion: 1\nArchitecture: all\nMaintainer: bench\n'
                                                      'Description: a profile\n')
        machine.do('dpkg-deb', '--build', '/srv/profile', '/srv/profile.deb')
        machine.do('dpkg', '--install', '/srv/profile.deb')

    def await_members(self, name, patience_s=30):
        """The arbitrator looks for the others by itself; nothing waits for it."""
        end = time.monotonic() + patience_s
        members = []
        while len(members) != len(self.machines):
            require(time.monotonic() < end, f'{name} has the members {members} after {patience_s} s')
            time.sleep(0.1)
            members = [member['name'] for member in json.loads(self.machines[name].do('carillon', 'status', '--json'))['members']]

    def write_through_endpoints(self):
        for name, address in (('n1', '10.0.0.1'), ('n2', '10.0.0.2')):
            said = self.machines['n3'].do('mariadb', '-h', address, '-P', '3307', '-u', 'app', '-pof the bench', '-N', '-B', '-e',
                                          "insert into package.t (node) values ('client'); select current_user()")
            require(said == 'app@10.0.0.3', f'through {name} the client is {said}')
            self.rows += 1
            status = json.loads(self.machines[name].do('carillon', 'endpoint', 'status', '--json'))
            require(status['node'] == name and status['primary'], f'the endpoint on {name} says {status}')
        self.write_everywhere()

    def main_process(self, name, unit):
        return self.machines[name].do('systemctl', 'show', unit, '--property=MainPID', '--value').strip()

    def reload(self, name):
        """The sidecar that systemd runs is replaced by the version now installed, and its server goes on."""
        machine = self.machines[name]
        old, server = self.main_process(name, 'carillon'), self.main_process(name, 'mariadb')
        machine.do('systemctl', 'reload', 'carillon')
        new = self.main_process(name, 'carillon')
        require(new not in ('0', old), f'the sidecar on {name} is still process {old}, or none: {new}')
        require(machine.do('systemctl', 'is-active', 'carillon').strip() == 'active', f'the sidecar on {name} is not active')
        require(self.main_process(name, 'mariadb') == server, f'{name} was restarted')


@pytest.fixture(name='trial', scope='module')
def booted_machines(machine_network):
    os.makedirs(PLACE, exist_ok=True)
    trial = Trial()
    yield trial
    for machine in trial.machines.values():
        machine.end()


@pytest.fixture(autouse=True)
def after_passed_steps(request, trial):
    """Each test goes on with the machines as the one before has left them."""
    require(not request.session.testsfailed, 'an earlier step has failed')
    yield
    if request.session.testsfailed:
        machines.save_journals(trial.machines.values(), f'{PLACE}/{request.node.name}')


def test_installation(trial):
    """Installed, with and without MariaDB: state is user mysql's alone, nothing is enabled, the runtime starts with its AOT cache."""
    trial.install(trial.package)
    for name, machine in trial.machines.items():
        state = machine.do('stat', '--format', '%U:%G %a', STATE)
        require(state == 'mysql:mysql 700', f'{STATE} on {name} is {state}')
        for unit in UNITS:
            enabled = machine.shell(f'systemctl is-enabled {unit}').stdout.strip()
            require(enabled == 'disabled', f'{unit} on {name} is {enabled}')
        machine.do('env', 'CARILLON_JAVA_OPTS=-XX:AOTMode=on', 'carillon', '--version')
        said = machine.do('dpkg', '--verify', 'carillon')
        require(not said, f'dpkg --verify on {name}: {said}')


def test_apparmor_rules(trial):
    """Where a server's package brings an AppArmor profile, before or after, it has the rules for Carillon once, beside one's own."""
    machine = trial.machines['n3']
    machine.do('mkdir', '-p', os.path.dirname(RULES))
    machine.write(RULES, '/srv/** r,')  # as editors leave it: without an end of line
    trial.bring_profile(machine)
    for _ in range(2):
        rules = machine.read(RULES).splitlines()
        require(len(rules) == 2 and rules[0] == '/srv/** r,' and 'abstractions/carillon' in rules[1], f'the rules are {rules}')
        machine.do('dpkg-reconfigure', 'carillon')


def test_units(trial):
    """systemd-analyze verify has nothing to say about the units, and an arbitrator that was told no cluster is not started again."""
    said = trial.machines['n1'].do('systemd-analyze', 'verify', '--man=no', *(f'{unit}.service' for unit in UNITS))
    require(not said, said)
    state = trial.machines['garb'].shell('systemctl start --wait carillon-arbitrator || systemctl is-failed carillon-arbitrator').stdout
    require(state.strip() == 'failed', f'the arbitrator without a cluster is {state}')


def test_cluster(trial):
    """Three servers and an arbitrator form a cluster with the settings of the pages, and all have the same rows."""
    settings = page('by-hand.md', r'\[mariadb\]\n(    .*\n)+') + 'proxy_protocol_networks = localhost\n'
    own_sidecar = 'wsrep_provider_options =' + page('operate.md', r'carillon.sidecar=.*\n')
    for name in SERVERS:
        trial.machines[name].write('/etc/mysql/mariadb.conf.d/70-carillon.cnf', settings + (own_sidecar if name == 'n1' else ''))
    trial.machines['n1'].do('systemctl', 'enable', '--now', 'carillon')
    trial.machines['n1'].do('galera_new_cluster')
    for name in SERVERS[1:]:
        trial.machines[name].do('systemctl', 'restart', 'mariadb')
    garb = trial.machines['garb']
    example = garb.read('/etc/carillon/arbitrator.conf')
    told = example.replace('#address =', 'address =').replace('#group = my_cluster', 'group = shop')
    garb.write('/etc/carillon/arbitrator.conf', told)
    garb.do('systemctl', 'enable', '--now', 'carillon-arbitrator')
    trial.await_synced()
    trial.sql('n1', 'create database package; create table package.t (id int primary key auto_increment, node varchar(9))')
    trial.write_everywhere()


def test_status(trial):
    """carillon status shows root its node on each machine, and all four members."""
    for name in trial.machines:
        trial.await_members(name)


def test_endpoints(trial):
    """Endpoints start as installed, and a client on another machine writes through them, as the user whom its address makes it."""
    trial.sql('n1', "create user app@'10.0.0.3' identified by 'of the bench'; grant all on package.* to app@'10.0.0.3'")
    for name in 'n1', 'n2':
        trial.machines[name].do('systemctl', 'enable', '--now', 'carillon-endpoint')
    trial.write_through_endpoints()


def test_upgrade(trial):
    """Upgraded under running servers, which go on; an edited configuration stays; each machine restarted, all rows are there."""
    edited = '/etc/carillon/carillon.conf'
    trial.machines['n1'].write(edited, trial.machines['n1'].read(edited) + 'gcs.fc_limit = 100\n')
    for machine in trial.machines.values():
        require_open_jars(machine, 'sidecar', json.loads(machine.do('carillon', 'status', '--json'))['pid'])
    require_open_jars(trial.machines['n1'], 'endpoint', trial.main_process('n1', 'carillon-endpoint'))
    before = {(name, unit): trial.main_process(name, unit) for name in trial.machines for unit in (*UNITS, 'mariadb')}
    trial.install(with_version(trial.package, NEXT_VERSION))
    restarted = [service for service, pid in before.items() if trial.main_process(*service) != pid]
    require(not restarted, f'the package has restarted {restarted}')
    trial.write_through_endpoints()
    trial.reload('n1')
    trial.write_everywhere()
    for name, machine in trial.machines.items():
        version = machine.do('dpkg-query', '--show', '--showformat', '${Version}', 'carillon')
        require(version == NEXT_VERSION, f'{name} has version {version}')
        machine.do('systemctl', 'restart', *RUNNING[name])
        trial.await_synced()
        trial.write_everywhere()
    require('gcs.fc_limit = 100' in trial.machines['n1'].read(edited), f'{edited} was replaced')
    require('gcs.fc_limit = 100' in trial.sql('n1', 'select @@wsrep_provider_options'), f'{edited} has no effect')


def test_removal(trial):
    """Removed, state and configuration stay; purged, they go, and what was enabled."""
    machine = trial.machines['n3']
    machine.do('systemctl', 'stop', 'mariadb')
    machine.do('systemctl', 'enable', '--now', 'carillon')
    machine.do('apt-get', 'remove', '-y', 'carillon')
    kept = [path for path in ('/etc/carillon/carillon.conf', '/etc/carillon/endpoint.conf', STATE) if machine.has(path)]
    require(len(kept) == 3 and os.listdir(machine.path(STATE)), f'only {kept} were kept')
    require(not machine.has('/usr/lib/carillon') and not machine.has('/usr/bin/carillon'), 'programs were kept')
    runs = machine.shell('pidof java').stdout
    require(not runs, f'the sidecar still runs: {runs}')
    machine.do('apt-get', 'purge', '-y', 'carillon')
    # The option file is the operator's, and the data directory is the server's.
    left = machine.do('find', '/etc', '/var/lib', '/usr', '-name', '*carillon*', '-not', '-name', '70-carillon.cnf',
                      '-not', '-path', '/var/lib/mysql/*')
    require(not left, f'left after purge: {left}')
    require(machine.read(RULES) == '/srv/** r,\n', f'rules after purge: {machine.read(RULES)}')
