# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A network namespace in which each TCP packet between two nodes is delayed, for kernels without netem.

The switch of delay.py can give each link a delay of its own, but takes too much processor time for a measurement of throughput.
"""
import os
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager

from rig import HERE, require

NETWORK, DEVICE = '10.119.0', 'far'
# The nodes' addresses are local. A rule that comes before the local table sends their packets through the device once.
COMMANDS = (
    'ip link set lo up',
    f'ip address add {NETWORK}.1/24 dev lo',
    f'ip tuntap add {DEVICE} mode tun',
    f'ip link set {DEVICE} mtu 65000 txqueuelen 5000 up',
    f'sysctl -q net.ipv4.conf.all.accept_local=1 net.ipv4.conf.all.rp_filter=0 net.ipv4.conf.{DEVICE}.rp_filter=0',
    'ip rule add pref 100 lookup local',
    'ip rule del pref 0',
    f'ip route add {NETWORK}.0/24 dev {DEVICE} table 100',
    f'ip rule add pref 10 iif lo to {NETWORK}.0/24 ipproto tcp lookup 100')


@contextmanager
def far_network(microseconds: int) -> Iterator[dict[str, str]]:
    """Yields the variables of rig.launcher that put a cluster into it. The delay is one way."""
    name = f'carillon-far-{os.getpid()}'
    inside = ['ip', 'netns', 'exec', name]
    with ExitStack() as made:
        program = f'{made.enter_context(tempfile.TemporaryDirectory())}/delay-packets'
        subprocess.run(['cc', '-O2', '-o', program, f'{HERE}/delay-packets.c'], check=True)
        subprocess.run(['ip', 'netns', 'add', name], check=True)
        made.callback(subprocess.check_call, ['ip', 'netns', 'delete', name])
        for command in COMMANDS:
            subprocess.run(inside + command.split(), check=True)
        # In a session of its own, so that Ctrl-C leaves the nodes their network while they shut down.
        delay = made.enter_context(subprocess.Popen([*inside, program, DEVICE, str(microseconds)], stdout=subprocess.PIPE,
                                                    start_new_session=True))
        made.callback(delay.kill)
        require(delay.stdout and delay.stdout.readline(), 'delay-packets did not start')
        yield {'NETNS': name, 'HOSTS': f'{NETWORK}.%d'}
