# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""An arbitrator beside the nodes of a cluster."""
import json
import os
import signal
import socket
import subprocess

from rig import require
from rig.host import AS_SERVER_USER, give_to_server


class Arbitrator:
    """A process of its own, as user mysql, with the port of node `number`."""

    def __init__(self, cluster, name, number, *options, log=None, provider_options=''):
        rig = os.path.dirname(os.path.dirname(cluster.socket(1)))
        self.place = f'{rig}/{name}'
        self.log = log or f'{self.place}/log'
        for directory in (self.place, self.log):
            os.makedirs(directory, exist_ok=True)
            give_to_server(directory)
        addresses = ','.join(f'127.0.0.1:{cluster.port(node)}' for node in cluster.nodes)
        with open(f'{self.place}/err.log', 'a') as log:
            self.process = subprocess.Popen(
                [*AS_SERVER_USER, f'{rig}/dist/bin/carillon', 'arbitrator', '--name', name,
                 '--group', 'rig', '--log', self.log, '--options',
                 f'gmcast.listen_addr=tcp://127.0.0.1:{cluster.port(number)};{provider_options}',
                 *options, f'gcomm://{addresses}'], stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def status(self):
        """What `carillon status --json` prints; None while it is not there."""
        with socket.socket(socket.AF_UNIX) as admin:
            try:
                admin.connect(f'{self.log}/admin.sock')
                admin.sendall(b'status\n')
                with admin.makefile('rb') as answer:
                    return json.load(answer)
            except (FileNotFoundError, ConnectionError):
                return None

    def stop(self, patience_s=60):
        self.process.send_signal(signal.SIGTERM)
        ended = self.process.wait(patience_s)
        require(ended in (0, 143), f'the arbitrator ended with {ended}')
