# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""HAProxy in TCP mode before a server: what an endpoint is measured by, and the only way out of a network of its own."""
import contextlib
import os
import socket
import subprocess
from types import TracebackType

from rig import Failure, require, until

CONFIGURATION = """\
global
    maxconn 4000
    stats socket %s level admin
defaults
    mode tcp
    timeout connect 5s
    timeout client 1h
    timeout server 1h
listen server
    bind 127.0.0.1:%d%s
    server only %s
"""


class Relay:
    """Listens on 127.0.0.1:`port`, in `network` if one is named, and passes everything on to `server`, which is HOST:PORT here."""

    def __init__(self, place: str, port: int, server: str, network: str = '') -> None:
        self.port, self.pid = port, 0
        self.file = os.path.join(place, f'haproxy-{port}')
        with open(f'{self.file}.cfg', 'w', encoding='utf-8') as file:
            file.write(CONFIGURATION % (f'{self.file}.sock', port, f' namespace {network}' if network else '', server))

    def __enter__(self) -> 'Relay':
        with contextlib.suppress(FileNotFoundError):
            os.remove(f'{self.file}.sock')
        with open(f'{self.file}.log', 'w', encoding='utf-8') as log:
            # In the foreground it stays in the session of this process, where Linux shares out the processors as for a direct connection.
            self.process = subprocess.Popen(['haproxy', '-db', '-f', f'{self.file}.cfg'], stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        self.pid = self.process.pid
        try:
            until(self.listens, f'HAProxy listens, see {self.file}.log', 30)
        except BaseException:
            self.stop()
            raise
        return self

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None) -> None:
        self.stop()

    def stop(self) -> None:
        self.process.terminate()
        self.process.wait()

    def listens(self) -> bool:
        """It opens its own socket together with the port."""
        require(self.process.poll() is None, f'HAProxy ended, see {self.file}.log')
        with socket.socket(socket.AF_UNIX) as connection:
            return connection.connect_ex(f'{self.file}.sock') == 0


class LonelyNetwork:
    """
    A network where only loopback exists. Foreign suites connect to addresses all over the world, to see that nobody answers; here nobody
    hears of it.
    """

    def __init__(self, name: str) -> None:
        self.name = name

    def __enter__(self) -> 'LonelyNetwork':
        self.ip('netns', 'add', self.name)
        self.ip('-n', self.name, 'link', 'set', 'lo', 'up')
        return self

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None) -> None:
        self.ip('netns', 'delete', self.name)

    def command(self, *command: str) -> list[str]:
        """Runs there."""
        return ['ip', 'netns', 'exec', self.name, *command]

    @staticmethod
    def ip(*arguments: str) -> None:
        done = subprocess.run(['ip', *arguments], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
        if done.returncode:
            raise Failure(f'ip {" ".join(arguments)}: {done.stdout.strip()}')
