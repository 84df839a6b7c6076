# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Servers whose sidecars are run by somebody else, as systemd does it: with a priority and a session of their own (docs/operate.md,
"Run the sidecar as a service").
"""
import os
import re
import select
import signal
import subprocess

from rig import HERE, Cluster, require
from rig.host import AS_SERVER_USER, IS_ROOT, give_to_server, has_root_powers

# Only root may raise a priority.
WITH_PRIORITY = ('nice', '-n', '-15') if IS_ROOT else ()


class Adopted:
    """A process that this one has not started, used as what subprocess has; with which status it ends only its parent hears."""

    def __init__(self, pid):
        self.process = os.pidfd_open(pid)

    def wait(self, seconds=None):
        ended, _, _ = select.select([self.process], [], [], seconds)
        require(ended, f'a process has not ended within {seconds} s')
        return 0

    def poll(self):
        return 0 if select.select([self.process], [], [], 0)[0] else None

    def terminate(self):
        signal.pidfd_send_signal(self.process, signal.SIGTERM)

    def kill(self):
        if self.poll() is None:
            signal.pidfd_send_signal(self.process, signal.SIGKILL)


class External:
    """Three such servers beside those of `cluster`; none is started yet. Where that runs they share its distribution."""

    def __init__(self, cluster, runs=False):
        home = os.path.dirname(os.path.dirname(cluster.socket(1)))
        rig = os.path.join(home, 'external')
        dist = os.path.join(home, 'dist')
        if not runs:
            subprocess.run([os.path.join(HERE, 'stage-dist'), home], check=True)
        self.installed = os.path.join(home, 'installed')
        self.install(dist)
        self.cluster = Cluster(os.path.join(dist, 'lib/libcarillon.so'), RIG=rig, BASE=str(cluster.base + 40))
        self.sidecars = {}
        self.options = {}  # more of the provider's, by node
        self.cluster.wipe()
        for node in self.cluster.nodes:
            os.makedirs(self.directory(node), exist_ok=True)
            give_to_server(self.directory(node))

    def install(self, dist):
        """What is started from now on is of `dist`."""
        new = self.installed + '.new'
        os.symlink(dist, new)
        os.replace(new, self.installed)

    def directory(self, node):
        return os.path.dirname(self.cluster.socket(node))

    def sidecar(self, node):
        home = self.directory(node)
        with open(os.path.join(home, 'sidecar.log'), 'a') as log:
            self.sidecars[node] = subprocess.Popen(
                [*WITH_PRIORITY, *AS_SERVER_USER, os.path.join(self.installed, 'bin/carillon'), 'sidecar',
                 '--socket', f'{home}/c.sock', '--dir', f'{home}/state'],
                stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True)
        group = f'/proc/{self.sidecars[node].pid}/autogroup'
        if has_root_powers() and os.path.exists(group):  # where the kernel shares the processors by session, as CPUWeight of the unit
            with open(group, 'w') as file:
                file.write('-15')

    def restart_sidecar(self, node):
        """As the package's unit does it when it is told to reload."""
        run = subprocess.run([*AS_SERVER_USER, os.path.join(self.installed, 'bin/carillon'), 'restart',
                              '--dir', f'{self.directory(node)}/state'],
                             stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
        taken = re.fullmatch(r'Process (\d+) takes the place of this sidecar\n', run.stdout)
        require(taken, f'sidecar {node} was not restarted: {run.stdout}')
        status = self.sidecars[node].wait(20)
        require(status == 0, f'sidecar {node} ended with {status}')
        self.sidecars[node] = Adopted(int(taken[1]))

    def configure(self, node):
        self.cluster.settings[f'OPTS{node}'] = f'carillon.sidecar=unix:{self.directory(node)}/c.sock;{self.options.get(node, "")}'

    def start(self, node):
        self.configure(node)
        self.cluster.start(node)

    def up(self):
        for node in self.cluster.nodes:
            self.sidecar(node)
            self.configure(node)
        self.cluster.up()
        self.cluster.await_healthy()

    def end_sidecar(self, node):
        self.sidecars[node].terminate()
        status = self.sidecars[node].wait(20)
        require(status in (0, 143), f'sidecar {node} ended with {status}')

    def close(self):
        self.cluster.end()
        for sidecar in self.sidecars.values():
            sidecar.kill()
            sidecar.wait()
