# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Debian machines without a kernel of their own: a root directory, an address and systemd each, and a network between them.

Everything is within namespaces of the calling process (`isolate`), so processes, mounts and networks go with it, however it ends.
"""
import ctypes
import fcntl
import functools
import os
import shlex
import shutil
import signal
import subprocess
import sys
import time
import uuid
from collections.abc import Iterable

from rig import HERE, ROOT, Failure, require

HUB = 'hub'
ISOLATED = 'CARILLON_ISOLATED'
# The shell is the first process there. It collects orphans that have exited, which would look alive otherwise.
ISOLATING = ('unshare', '--mount', '--pid', '--fork', '--kill-child', '--mount-proc', 'bash', '-c', '"$@"; exit', '-')
BOOT_S = 60
RELEASES = {12: 'bookworm', 13: 'trixie'}
# DEBIAN=13 gives the machines of the tests of the .deb, the manual and the resource agent that release instead of this machine's.
DEBIAN = int(os.environ['DEBIAN']) if 'DEBIAN' in os.environ else None
SUITES = {**RELEASES, 'sid': 'sid'}
CLONE_NEWNS, CLONE_NEWNET = 0x20000, 0x40000000
# Packages that this machine has downloaded for itself need not come again.
ARCHIVES = '/var/cache/apt/archives'
# As long as it is there packages start nothing.
POLICY = '/usr/sbin/policy-rc.d'
# What a login sets, and nothing of who runs this.
ENVIRONMENT = {'PATH': '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin', 'HOME': '/root', 'LANG': 'C.UTF-8',
               'DEBIAN_FRONTEND': 'noninteractive'}


def isolate():
    """Begins the program anew with processes and mounts that nobody else sees. As root."""
    if os.geteuid() != 0:
        sys.exit(f'{sys.argv[0]}: run it as root, for mounts and networks')
    if ISOLATED not in os.environ:
        os.execvpe('unshare', [*ISOLATING, sys.executable, *sys.argv], {**os.environ, ISOLATED: '1'})
    own_network_names()


def isolate_mounts():
    """From here on nobody else sees what this process mounts. Unlike `isolate`, it leaves ending the machines to the caller."""
    if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNS) != 0:
        raise Failure(f'machines need root, for mounts and networks: {os.strerror(ctypes.get_errno())}')
    run('mount', '--make-rprivate', '/')
    own_network_names()


def isolate_network() -> None:
    """From here on the calling thread, and what it starts, have only a loopback of their own."""
    require(ctypes.CDLL(None).unshare(CLONE_NEWNET) == 0, 'this kernel makes no network namespace')
    run('ip', 'link', 'set', 'lo', 'up')


def enter_network(name: str) -> None:
    """From here on the calling thread, and what it starts, use the card that `add_card` has made under that name."""
    with open(f'/run/netns/{name}', 'rb') as namespace:
        if ctypes.CDLL(None, use_errno=True).setns(namespace.fileno(), CLONE_NEWNET) != 0:
            raise Failure(f'the test cannot enter its network: {os.strerror(ctypes.get_errno())}')


def own_network_names():
    os.makedirs('/run/netns', exist_ok=True)
    run('mount', '-t', 'tmpfs', 'tmpfs', '/run/netns')


def run(*command, **options):
    """What it says, or a Failure with that."""
    done = subprocess.run(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False,
                          **options)
    if done.returncode != 0:
        raise Failure(f'{shlex.join(command)} ended with {done.returncode}: {done.stdout.strip()[-2000:]}')
    return done.stdout.strip()


def mount_system(root):
    """What programs expect to find beside files."""
    run('mount', '-t', 'proc', 'proc', f'{root}/proc')
    run('mount', '-t', 'tmpfs', 'tmpfs', f'{root}/tmp')
    for directory in ('dev', 'sys'):
        run('mount', '--rbind', f'/{directory}', f'{root}/{directory}')


class Image:
    """A Debian with some packages, made once: a layer over another image, or, without one, by debootstrap from where this machine's apt
    gets its packages. `release` is one of SUITES; the default is that of the image beneath, or else this machine's."""

    def __init__(self, place, name, packages, beneath=None, release=None):
        self.place, self.packages, self.beneath = place, packages, beneath
        self.release = beneath.release if beneath else release
        self.layer = f'{place}/{name}-{SUITES[self.release]}' if self.release else f'{place}/{name}'

    def layers(self):
        return [self.layer, *(self.beneath.layers() if self.beneath else [])]

    def make(self):
        if self.beneath:
            self.beneath.make()
        if os.path.exists(f'{self.layer}.made'):
            return
        print(f'        making the image {self.layer}', flush=True)
        shutil.rmtree(self.layer, ignore_errors=True)
        if self.beneath:
            root = overlay(self.place, 'making', self.layer, self.beneath.layers())
            mount_system(root)
            run('mount', '--bind', ARCHIVES, root + ARCHIVES)
            chroot(root, 'apt-get', 'install', '-y', '-qq', '--no-install-recommends', *self.packages)
            run('umount', '-R', root)
        else:
            self.bootstrap()
        with open(f'{self.layer}.made', 'w', encoding='utf-8'):
            pass

    def bootstrap(self):
        sources = run('apt-get', 'indextargets', '--format', '$(REPO_URI) $(RELEASE) $(COMPONENT) $(ORIGIN)', 'Created-By: Packages')
        debian = sorted({tuple(line.split()[:3]) for line in sources.splitlines() if line.endswith(' Debian')}, key=lambda s: len(s[1]))
        require(debian, 'apt of this machine knows no source of Debian packages')
        if self.release:
            debian = [(uri, suite.replace(debian[0][1], SUITES[self.release]), component) for uri, suite, component in debian
                      if self.release != 'sid' or suite == debian[0][1]]  # sid has no suites of updates
        uri, suite, _ = debian[0]
        run(os.path.join(ROOT, 'build/install-packages'), 'debootstrap')
        included = [f'--include={",".join(self.packages)}'] if self.packages else []
        run('debootstrap', '--variant=minbase', f'--cache-dir={ARCHIVES}', *included, suite, self.layer, uri)
        with open(f'{self.layer}/etc/apt/sources.list', 'w', encoding='utf-8') as file:
            file.writelines(f'deb {" ".join(source)}\n' for source in debian)
        with open(f'{self.layer}/etc/apt/apt.conf.d/99-of-the-host', 'w', encoding='utf-8') as file:
            file.write(run('apt-config', 'dump', 'Acquire'))
        with open(self.layer + POLICY, 'w', encoding='utf-8') as file:
            file.write('#!/bin/sh\nexit 101\n')
        os.chmod(self.layer + POLICY, 0o755)
        shutil.copy('/etc/resolv.conf', f'{self.layer}/etc/resolv.conf')
        chroot(self.layer, 'apt-get', 'update', '-qq')


def overlay(place, name, upper, layers):
    """Mounts the layers, with `upper` taking what changes; where."""
    root, work = f'{place}/{name}.root', f'{place}/{name}.work'
    for directory in (root, work, upper):
        os.makedirs(directory, exist_ok=True)
    run('mount', '-t', 'overlay', 'overlay', '-o', f'lowerdir={":".join(layers)},upperdir={upper},workdir={work}', root)
    return root


def chroot(root, *command):
    return run('chroot', root, *command, env=ENVIRONMENT)


@functools.cache
def claim(place: str) -> None:
    """Locks the directory until this process exits. Another command would delete the disks of the machines that run here."""
    os.makedirs(place, exist_ok=True)
    try:
        fcntl.flock(os.open(place, os.O_RDONLY), fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        raise Failure(f'another test has its machines in {place}: wait for it, or name another directory in the variable RIG') from None


class Machine:
    """Made new, and off until `boot`."""

    def __init__(self, place, name, image, address):
        claim(place)
        self.name = name
        for rest in ('changes', 'work'):
            shutil.rmtree(f'{place}/{name}.{rest}', ignore_errors=True)
        self.root = overlay(place, name, f'{place}/{name}.changes', image.layers())
        os.unlink(self.path(POLICY))
        self.write('/etc/hostname', name + '\n')
        self.write('/etc/hosts', '127.0.0.1 localhost\n')  # Debian's installer writes this file, and debootstrap does not
        self.write('/etc/machine-id', uuid.uuid4().hex + '\n')
        self.group = f'{run("findmnt", "-nfo", "TARGET", "-t", "cgroup2")}/carillon-{uuid.uuid4().hex}'
        self.process = self.init = None
        add_card(name, address)

    def boot(self):
        """With all services that are enabled."""
        self.switch_on()
        self.await_up()

    def switch_on(self):
        os.makedirs(self.group)  # which systemd takes for the root of all
        enter = ['sh', '-ec', f'echo $$ >{self.group}/cgroup.procs; exec "$@"', '-', 'ip', 'netns', 'exec', self.name]
        spaces = ['unshare', '--pid', '--fork', '--kill-child', '--mount', '--uts', '--ipc', '--cgroup', '--propagation', 'private']
        with open(f'{self.root}.log', 'w', encoding='utf-8') as log:
            self.process = subprocess.Popen([*enter, *spaces, f'{HERE}/boot', self.root], stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def await_up(self):
        end = time.monotonic() + BOOT_S
        while not self.is_up():
            require(self.process.poll() is None and time.monotonic() < end, f'{self.name} does not boot, see {self.root}.log')
            time.sleep(0.02)

    def is_up(self):
        """All has been started that is to be started at boot, or has failed."""
        return self.boot_state() in ('running', 'degraded')

    def takes_logins(self):
        """This is also true while a server waits for its cluster, and so keeps the boot from finishing."""
        return self.boot_state() in ('starting', 'running', 'degraded')

    def boot_state(self):
        pid = self.process.pid
        with open(f'/proc/{pid}/task/{pid}/children', encoding='utf-8') as file:
            self.init = file.read().strip()
        return self.init and self.shell('systemctl is-system-running || true').stdout.strip()

    def shell(self, script, text=None, seconds=120):
        """What a login shell of root's says there, which reads `text`, and its status; the first command that fails ends it."""
        return subprocess.run(['nsenter', '-t', self.init, '-a', '--wdns=/root', 'bash', '-e', '-o', 'pipefail', '-c', script],
                              env=ENVIRONMENT, input=text or '', stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                              errors='replace', check=False, timeout=seconds)

    def do(self, *command):
        """What the command says, run by root on the machine; fails where it does."""
        done = self.shell(shlex.join(command))
        require(done.returncode == 0, f'{shlex.join(command)} on {self.name} ended with {done.returncode}: {done.stdout.strip()[-2000:]}')
        return done.stdout.strip()

    def lose_power(self):
        """But that the kernel still writes what it has not yet. `switch_on` ends that."""
        os.kill(int(self.init), signal.SIGKILL)
        self.process.wait()
        self.init = None
        for directory, _, _ in os.walk(self.group, topdown=False):
            os.rmdir(directory)

    def end(self):
        """Nothing is left but what it wrote, until another one of its name is made."""
        if self.init:
            self.lose_power()
        run('umount', '-R', self.root)
        remove_card(self.name)

    def path(self, path):
        """Where this process finds it, unless it is in /run, /tmp or /dev."""
        return self.root + path

    def has(self, path):
        return os.path.lexists(self.path(path))

    def write(self, path, text):
        with open(self.path(path), 'w', encoding='utf-8') as file:
            file.write(text)

    def read(self, path):
        with open(self.path(path), encoding='utf-8') as file:
            return file.read()


def save_journals(machines: Iterable[Machine], prefix: str) -> None:
    """The cause of a failure is often on another machine, and the next test replaces them all."""
    for machine in machines:
        if machine.init:
            with open(f'{prefix}.{machine.name}.log', 'w', encoding='utf-8') as file:
                file.write(machine.shell('journalctl --no-pager --output short-precise').stdout)
    print(f'        the journals are in {prefix}.*.log', flush=True)


def server(place, release=None):
    """A Debian with its MariaDB."""
    debian = Image(place, 'debian', ('adduser', 'dbus', 'systemd', 'iproute2'), release=release)
    return Image(place, 'server', ('mariadb-server', 'mariadb-backup', 'rsync'), debian)


def package():
    """The Debian package that the build left."""
    target = os.environ.get('CARILLON_RELEASE') or os.path.join(ROOT, 'target')
    found = [name for name in os.listdir(target) if name.endswith('.deb')] if os.path.isdir(target) else []
    require(len(found) == 1, f'there is no package in {target}: mvn -DskipTests package makes it')
    return os.path.join(target, found[0])


def network():
    """What the machines' addresses are reachable through."""
    run('ip', 'netns', 'add', HUB)
    run('ip', '-n', HUB, 'link', 'add', 'name', 'bridge0', 'type', 'bridge')
    run('ip', '-n', HUB, 'link', 'set', 'bridge0', 'up')


def add_card(name, address):
    """A network namespace with that name, and in it a card on the network."""
    run('ip', 'netns', 'add', name)
    run('ip', '-n', HUB, 'link', 'add', f'to-{name}', 'type', 'veth', 'peer', 'name', 'eth0', 'netns', name)
    run('ip', '-n', HUB, 'link', 'set', f'to-{name}', 'master', 'bridge0', 'up')
    run('ip', '-n', name, 'address', 'add', f'{address}/24', 'dev', 'eth0')
    for link in ('lo', 'eth0'):
        run('ip', '-n', name, 'link', 'set', link, 'up')


def remove_card(name):
    # The kernel would keep the card until the namespace's last connection has timed out, and the next machine needs its name.
    run('ip', '-n', HUB, 'link', 'delete', f'to-{name}')
    run('ip', 'netns', 'delete', name)
