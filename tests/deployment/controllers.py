# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The three controllers of docs/openstack.md, set up by the page's own commands, and the faults that their database suffers."""
import ctypes
import hashlib
import json
import os
import re
import shutil
import subprocess
from pathlib import Path

from deployment import manual
from rig import ROOT, Failure, machines, require, until
from rig.machines import Image, Machine

PLACE = manual.PLACE
PAGE = 'openstack.md'
# The page's fourth machine is for clients.
NODES = ('n1', 'n2', 'n3')
# The machines reach no registry, so their image has what the page installs with apt.
PACKAGES = ('socat', 'openssl', 'procps', 'curl', 'keystone', 'python3-pymysql', 'default-jre-headless')
# A kind of comment that only this page has: the block runs on this machine, and the files that it makes are copied to the controllers.
WITH_MAVEN = re.compile(r'for (n\d(?: n\d)*), with Maven:')
CLONE_NEWNET = 0x40000000
# On two busy cores a broker can take two minutes to start, and may have to start twice.
PATIENCE_S = 600


class PatientMachine(Machine):
    """On a busy host, `db_sync`, a node's first snapshot or a boot with all services takes minutes."""

    def await_up(self):
        until(self.is_up, f'{self.name} is up (see {self.root}.log)', PATIENCE_S, pause=0.5)

    def shell(self, script, text=None, seconds=PATIENCE_S):
        return super().shell(script, text, seconds)


class Controllers(manual.Page):
    """Follows the page up to the section `before`, or to its end."""

    def __init__(self, before=None):
        super().__init__(PAGE, 12)
        sections = [step.section for step in self.steps]
        self.steps = self.steps[:sections.index(before)] if before else self.steps
        self.image = Image(PLACE, 'openstack', PACKAGES, machines.server(PLACE, 12))

    def __enter__(self):
        machines.isolate()
        machines.network()
        return self

    def __exit__(self, *_):
        self.save_journals()
        for machine in self.machines.values():
            machine.end()

    def set_up(self):
        for step in self.steps:
            require(step.comment, f'docs/{PAGE}:{step.line}: nothing says where this runs: {step.block}')
        self.follow(self.steps, PAGE)

    def begin(self, count, for_mysql):
        self.image.make()
        for number in range(1, count + 1):
            machine = PatientMachine(PLACE, f'n{number}', self.image, f'10.0.0.{number}')
            self.machines[machine.name] = machine
            shutil.copy(machines.package(), machine.path('/root'))
            spare_processors(machine)
            machine.boot()

    def take(self, step):
        if fetch := WITH_MAVEN.fullmatch(step.comment):
            for file in fetched(step.block):
                for name in fetch[1].split():
                    shutil.copy(file, self.machines[name].path('/root'))
        else:
            super().take(step)

    def on_page(self, pattern):
        """The first group of `pattern` in the page."""
        found = re.search(pattern, manual.text_of(PAGE))
        require(found, f'docs/{PAGE} has nothing like {pattern}')
        return found[1]

    def sql(self, name, statements):
        return self.machines[name].do('mariadb', '-Ne', statements)

    def writer(self):
        """The name of the writer, once all endpoints agree on it."""
        named = set()

        def agree():
            named.clear()
            named.update(self.endpoint_status(name).get('writer') for name in NODES)
            return len(named) == 1 and named <= set(NODES)
        until(agree, 'the endpoints name one writer', PATIENCE_S, pause=1)
        return named.pop()

    def endpoint_status(self, name):
        return json.loads(self.machines[name].do('carillon', 'endpoint', 'status', '--json'))

    def await_synced(self):
        ask = "SHOW STATUS WHERE Variable_name IN ('wsrep_cluster_size', 'wsrep_local_state_comment')"
        for name in NODES:
            until(lambda: {'3', 'Synced'} <= set(self.machines[name].shell(f'mariadb -Ne "{ask}"').stdout.split()),
                  f'{name} is synced with the others', PATIENCE_S, pause=0.5)

    def kill_server(self, name):
        """systemd starts the server again."""
        self.kill(name, self.machines[name].do('systemctl', 'show', '--value', '-p', 'MainPID', 'mariadb'))

    def kill_sidecar(self, name):
        """The server starts another sidecar."""
        server = self.machines[name].do('systemctl', 'show', '--value', '-p', 'MainPID', 'mariadb')
        self.kill(name, self.machines[name].do('pgrep', '-P', server))

    def kill(self, name, pid):
        require(pid.isdigit() and int(pid) > 1, f'{name} has no such process: {pid!r}')
        self.machines[name].do('bash', '-c', f'kill -KILL {pid}; while [ -e /proc/{pid} ]; do sleep 0.1; done')

    def drain(self, name):
        self.machines[name].do('carillon', 'drain', name)
        self.machines[name].do('carillon', 'drain', '--off', name)

    def require_equal(self, database):
        """Returns the number of tables. All have a primary key, and the same rows on every node."""
        keyless = self.sql('n1', f"SELECT table_name FROM information_schema.columns WHERE table_schema = '{database}' "
                                 "GROUP BY table_name HAVING SUM(column_key = 'PRI') = 0")
        require(not keyless, f'these tables have no primary key: {keyless.split()}')
        tables = self.sql('n1', f'SHOW TABLES FROM {database}').split()
        checksum = f'SET wsrep_sync_wait = 15; CHECKSUM TABLE {", ".join(f"{database}.`{table}`" for table in tables)} EXTENDED'
        sums = [set(self.sql(name, checksum).splitlines()) for name in NODES]
        differing = set.union(*sums) - set.intersection(*sums)
        require(not differing, f'the nodes differ: {sorted(differing)}')
        return len(tables)


def spare_processors(machine):
    """One process for each Keystone instead of eight, which starts only when the page says so, and hashes passwords cheaply."""
    os.unlink(machine.path('/etc/systemd/system/multi-user.target.wants/keystone.service'))
    for file, pattern, replacement in (('keystone-uwsgi.ini', r'(?m)^processes = \d+', 'processes = 1'),
                                       ('keystone.conf', r'(?m)^\[identity\]$', '[identity]\npassword_hash_rounds = 4')):
        text, count = re.subn(pattern, replacement, machine.read(f'/etc/keystone/{file}'))
        require(count == 1, f'/etc/keystone/{file} has {count} lines like {pattern}')
        machine.write(f'/etc/keystone/{file}', text)


def fetched(commands):
    """The files that `commands` make. They run once, and again when the page changes them."""
    directory = Path(PLACE, f'fetched-{hashlib.sha256(commands.encode()).hexdigest()[:12]}')
    if not directory.exists():
        partial = directory.with_suffix('.partial')
        partial.mkdir(exist_ok=True)
        machines.run(f'{ROOT}/build/install-packages', 'maven')
        machines.run('bash', '-ec', commands, cwd=partial)
        partial.rename(directory)
    return list(directory.iterdir())


def join_network():
    """From here on this thread, and the threads that it starts, reach the controllers and nothing else."""
    machines.add_card('clients', '10.0.0.9')
    with open('/run/netns/clients', 'rb') as namespace:
        if ctypes.CDLL(None, use_errno=True).setns(namespace.fileno(), CLONE_NEWNET) != 0:
            raise Failure(f'the clients cannot join the network: {os.strerror(ctypes.get_errno())}')


class Checks:
    """Prints how each check went."""

    def __init__(self):
        self.passed = self.failed = 0

    def run(self, name, check):
        """Tells whether `check` passed. What `check` returns is printed behind the name."""
        try:
            said = check()
        except (Failure, subprocess.TimeoutExpired) as failure:
            self.failed += 1
            print(f'FAILED  {name}: {failure}', flush=True)
            return False
        self.passed += 1
        print(f'ok      {name}{f": {said}" if said else ""}', flush=True)
        return True

    def status(self):
        print(f'{self.passed} passed, {self.failed} failed')
        return 1 if self.failed else 0
