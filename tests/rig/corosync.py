# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Nodes of a Pacemaker cluster on this machine: each has an address, a name, processes and directories of its own."""
import os
import pwd
import shutil
import signal
import subprocess

from rig import Failure, until
from rig.machines import HUB, run

NETWORK = '10.7.0'
UP_S = 180
# The first process of a node. What loses its parent becomes its child, and would be taken for running if nobody reaped it.
INIT = r'''
set -eu
mount --make-rprivate /
hostname "$2"
for place in run var/lib var/log etc/corosync; do mount --bind "$1/$place" "/$place"; done
for place in tmp dev/shm; do mount -t tmpfs -o mode=1777 tmpfs "/$place"; done
corosync -f &
pacemakerd -f &
while true; do sleep 3600 & wait $! || true; done
'''
COROSYNC = '''totem {{
    version: 2
    cluster_name: carillon
    transport: udpu
    token: 10000
}}
nodelist {{
{nodes}}}
quorum {{
    provider: corosync_votequorum
}}
logging {{
    to_logfile: yes
    logfile: /var/log/corosync.log
    to_syslog: no
}}
system {{
    sched_rr: no
    move_to_root_cgroup: no
}}
'''


class Node:
    """Number `number`, whose directories are beneath `place`; off until `switch_on`."""

    def __init__(self, place, number):
        self.number, self.name, self.address, self.place = number, f'p{number}', f'{NETWORK}.{number}', f'{place}/n{number}'
        self.process = self.init = None
        run('ip', 'netns', 'add', self.name)
        run('ip', '-n', HUB, 'link', 'add', f'to-{self.name}', 'type', 'veth', 'peer', 'name', 'eth0', 'netns', self.name)
        run('ip', '-n', HUB, 'link', 'set', f'to-{self.name}', 'master', 'bridge0', 'up')
        run('ip', '-n', self.name, 'address', 'add', f'{self.address}/24', 'dev', 'eth0')
        for link in ('lo', 'eth0'):
            run('ip', '-n', self.name, 'link', 'set', link, 'up')

    def path(self, path):
        """Where this process finds a file of /run, /var/lib, /var/log or /etc/corosync."""
        return self.place + path

    def prepare(self, nodes):
        """Empty directories, with the owners that Debian gives them."""
        shutil.rmtree(self.place, ignore_errors=True)
        for directory, owner in (('/run', 'root'), ('/run/mysqld', 'mysql'), ('/var/log', 'root'), ('/var/log/mysql', 'mysql'),
                                 ('/var/log/pacemaker', 'hacluster'), ('/var/lib/corosync', 'root'), ('/etc/corosync', 'root'),
                                 ('/var/lib/pacemaker', 'root'), *((f'/var/lib/pacemaker/{name}', 'hacluster')
                                                                   for name in ('blackbox', 'cib', 'cores', 'pengine'))):
            os.makedirs(self.path(directory))
            user = pwd.getpwnam(owner)
            os.chown(self.path(directory), user.pw_uid, user.pw_gid)
        entries = ''.join(f'    node {{\n        ring0_addr: {node.address}\n        name: {node.name}\n'
                          f'        nodeid: {node.number}\n    }}\n' for node in nodes)
        with open(self.path('/etc/corosync/corosync.conf'), 'w', encoding='utf-8') as file:
            file.write(COROSYNC.format(nodes=entries))

    def switch_on(self):
        with open(f'{self.place}/out.log', 'w', encoding='utf-8') as log:
            self.process = subprocess.Popen(
                ['ip', 'netns', 'exec', self.name, 'unshare', '--pid', '--fork', '--kill-child', '--mount', '--mount-proc', '--uts',
                 '--ipc', 'bash', '-c', INIT, 'init', self.place, self.name], stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        until(self.find_init, f'{self.name} has a first process', UP_S)

    def find_init(self):
        pid = self.process.pid
        with open(f'/proc/{pid}/task/{pid}/children', encoding='utf-8') as file:
            self.init = file.read().strip()
        return self.init

    def do(self, *command):
        """What the command says, run on the node; fails where it does."""
        return run('nsenter', '-t', self.init, '-a', *command)

    def tries(self, *command):
        try:
            return self.do(*command)
        except Failure:
            return None

    def processes(self, *names):
        """Of the node, with one of these names: (id, name)."""
        found = []
        waiting = [self.init]
        while waiting:
            pid = waiting.pop()
            try:
                for thread in os.listdir(f'/proc/{pid}/task'):
                    with open(f'/proc/{pid}/task/{thread}/children', encoding='utf-8') as file:
                        waiting += file.read().split()
                with open(f'/proc/{pid}/comm', encoding='utf-8') as file:
                    name = file.read().strip()
            except (FileNotFoundError, ProcessLookupError):
                continue  # it has just ended
            if name in names:
                found.append((int(pid), name))
        return found

    def switch_off(self):
        if self.process:
            os.kill(int(self.init), signal.SIGKILL)
            self.process.wait()
