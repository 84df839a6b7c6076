# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Runs `carillon alter` on a cluster of MariaDB or MySQL."""
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager

from rig import ROOT, Cluster, Failure, require

DONE, REFUSED, STOPPED = 0, 1, 3


class Run:
    """
    A running command, as root unless `arguments` have --user, and with all nodes named unless they have an address. `said` has what was
    read of its output.
    """

    def __init__(self, cluster: Cluster, *arguments: str) -> None:
        user = [] if '--user' in arguments else ['--user=root']
        sockets = [] if arguments[-1].startswith('127.0.0.1:') else [cluster.socket(node) for node in cluster.nodes]
        # A shell's background job ignores SIGINT, and so would the command that such a test run starts.
        self.process = subprocess.Popen(
            ['env', '--default-signal=INT', f'{ROOT}/dist/bin/carillon', 'alter', '--defaults-file=/dev/null', *user, *arguments, *sockets],
            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, bufsize=0)
        self.said = ''

    def await_line(self, part: str) -> str:
        """Returns the next line that has `part`. The pipe is not buffered, so `finish` gets all that follows."""
        for line in map(bytes.decode, self.process.stdout or ()):
            self.said += line
            if part in line:
                return line
        raise Failure(f'carillon alter has ended without saying "{part}":\n{self.said}')

    def finish(self, status: int = DONE, seconds: int = 3600) -> str:
        """Requires that exit status, and returns all that the command has said."""
        self.said += self.process.communicate(timeout=seconds)[0].decode()
        require(self.process.returncode == status, f'carillon alter has exited with {self.process.returncode}, not {status}:\n{self.said}')
        return self.said


@contextmanager
def running(cluster: Cluster, *arguments: str) -> Iterator[Run]:
    """The command is killed if it outlasts the block."""
    started = Run(cluster, *arguments)
    with started.process:
        try:
            yield started
        finally:
            started.process.kill()


def run(cluster: Cluster, *arguments: str, status: int = DONE) -> str:
    """Runs the command with options and a statement to its end, and returns what it has said."""
    with running(cluster, *arguments) as started:
        return started.finish(status)
