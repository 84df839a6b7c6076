# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Containers of the real image, made of namespaces and an overlay. They start faster than under a daemon, and have no link outwards."""
import os
import shlex
import signal
import subprocess
from contextlib import contextmanager
from pathlib import Path

from rig import images, until

PATIENCE_S = 600
SCRIPTS = '/docker-entrypoint-initdb.d'
START = """
cd "$1"
mount -t overlay overlay -o "lowerdir=$2,upperdir=changes,workdir=work" root
mount --bind volume root/var/lib/mysql
mount -t proc proc root/proc
mount --rbind /dev root/dev
mount -t tmpfs tmpfs root/dev/shm
hostname "${1##*/}"
ip link set lo up
ip address replace 192.0.2.1/32 dev lo
user=$3 && shift 3
exec chroot --userspec="$user" root "$@"
"""


class Image:
    def __init__(self, place, server):
        self.server, self.root = server, Path(place, server)
        self.settings = images.unpack(images.of_server(server), self.root)


class Container:
    """Its files and its volume stay from one start to the next. `network` names a namespace of rig.machines."""

    def __init__(self, image, place, network=None):
        self.image, self.server, self.place, self.network = image, image.server, Path(place), network
        self.user, self.entrypoint, self.volume = image.settings['User'], image.settings['Entrypoint'], self.place / 'volume'
        for directory in 'changes', 'work', 'root':
            (self.place / directory).mkdir(parents=True)
        subprocess.run(['cp', '-a', image.root / 'var/lib/mysql', self.volume], check=True)
        self.write('/etc/hosts', f'127.0.0.1 localhost {self.place.name}\n')
        self.write('/etc/mysql/conf.d/small.cnf',
                   f'[mysqld]\n{"innodb_redo_log_capacity" if self.server == "mysql" else "innodb_log_file_size"} = 8M\n')

    def path(self, name):
        """Where to put a file while the container is stopped."""
        file = self.place / 'changes' / name.lstrip('/')
        file.parent.mkdir(parents=True, exist_ok=True)
        return file

    def write(self, name, content, mode=0o644):
        self.path(name).write_bytes(content if isinstance(content, bytes) else content.encode())
        self.path(name).chmod(mode)

    def add_scripts(self, scripts):
        for name, content in scripts.items():
            self.write(f'{SCRIPTS}/{name}', content, 0o755 if content[:2] == '#!' else 0o644)

    def log(self):
        return (self.place / 'log').read_text(errors='replace')

    @contextmanager
    def started(self, variables=(), arguments=()):
        network = ['nsenter', f'--net=/run/netns/{self.network}', 'unshare'] if self.network else ['unshare', '--net']
        with (self.place / 'log').open('w') as log:
            os.fchmod(log.fileno(), 0o666)
            self.process = subprocess.Popen(
                [*network, '--mount', '--uts', '--pid', '--fork', '--kill-child', 'sh', '-ec', START, '-', self.place, self.image.root,
                 self.user, 'env', '-i', *self.image.settings['Env'], 'CARILLON_JAVA_OPTS=-XX:TieredStopAtLevel=1', *variables,
                 *self.entrypoint, *arguments], stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        try:
            yield
        finally:
            if first := self.first_process():
                os.kill(int(first), signal.SIGKILL)
            self.process.wait()

    def first_process(self):
        pid = self.process.pid
        return Path(f'/proc/{pid}/task/{pid}/children').read_text(encoding='ascii').strip() if self.process.poll() is None else ''

    def output(self, variables=(), arguments=(), status=0):
        """The log of a container that exits by itself."""
        with self.started(variables, arguments):
            until(lambda: self.process.poll() is not None or 'ready for connections' in self.log() and self.probe().returncode == 0,
                  'the container exits', PATIENCE_S, 0.3)
            assert self.process.poll() == status, self.log()
        return self.log()

    def refusal(self, variables=(), arguments=()):
        return self.output(variables, arguments, 1)

    @contextmanager
    def ready(self, variables=(), arguments=()):
        with self.started(variables, arguments):
            self.await_probe()
            yield

    def await_probe(self, words=None):
        """Waits until the probe passes, or until it fails with these words."""
        def answers():
            assert self.process.poll() is None, self.log()
            done = self.probe()
            return done.returncode == 1 and words in done.stdout if words else done.returncode == 0
        until(answers, f'the probe says {words or "ready"}; see {self.place}/log', PATIENCE_S, 0.5)

    def probe(self):
        return self.run('healthcheck.sh', '--connect', '--innodb_initialized')

    def run(self, *command):
        user, group = self.user.split(':')
        return subprocess.run(['nsenter', f'--target={self.first_process()}', '--mount', '--net', '--pid', '--root', '--wd',
                               f'--setuid={user}', f'--setgid={group}', 'env', '-i', *self.image.settings['Env'], *command],
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False, timeout=PATIENCE_S)

    def do(self, *command):
        done = self.run(*command)
        assert done.returncode == 0, f'{shlex.join(command)}: {done.stdout}'
        return done.stdout.strip()

    def sql(self, statements):
        return self.do(self.server, '-Ne', statements)

    def log_in(self, user, password, statements='SELECT CURRENT_USER()'):
        """Through the endpoint, as from another machine."""
        return self.do(f'MYSQL_PWD={password}', self.server, '--host=192.0.2.1', '--port=3307', f'--user={user}', '-Ne', statements,
                       *(['--skip-ssl'] if self.server == 'mariadb' else []))
