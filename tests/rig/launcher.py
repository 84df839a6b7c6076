# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Starts, stops and kills the nodes of a cluster on this machine. rig.mariadb and rig.mysql have what differs by server.

A node has the settings that users get (rig.recipe). The rig adds only what places it: paths, ports, and little memory. A test that needs
another setting names it and says why. These variables do that; the environment gives those that a test leaves out:

    RIG=directory, BASE=first port, NODES=3, WAIT=60 (seconds for a start)
    OPTS='gcs.fc_limit=128'   more options of the provider; OPTS1 are those of node 1 alone
    ADDRESSES=own             node N has the address 127.0.0.N for the other nodes
    HOSTS=10.0.0.%d           node N has that address for everybody
    NETNS=name%d              node N runs in that network namespace, which must exist

rig.mariadb lists more. Any other variable, such as TZ, goes into the environment of the servers.
"""
import os
import shutil
import signal
import subprocess
import sys
import threading
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any

import pymysql

from rig import processes
from rig.host import SERVER_USER, own_tmpdir
from rig.recipe import Settings
from rig.waiting import Failure, require, until

SHUTDOWN_S = 90
Command = list[str | Path]


class Launcher:
    """The id of a node's server is in its directory. So another object or program with the same `place` controls the same nodes."""
    START_S = 60
    GROUP_PORTS = 1000
    BOOTSTRAP: tuple[str, ...] = ('--wsrep-new-cluster',)

    def __init__(self, label: str, place: Path, base: int, settings: dict[str, str]) -> None:
        self.label, self.place, self.settings = label, place, settings
        self.base = base  # Node N listens for clients on this port plus N.
        self.nodes: Any = range(1, int(settings['NODES']) + 1)
        self.started: dict[int, subprocess.Popen[bytes]] = {}

    def setting(self, name: str, default: str = '') -> str:
        return self.settings.get(name, os.environ.get(name, '')) or default

    def directory(self, node: int) -> Path:
        return self.place / f'n{node}'

    def socket(self, node: int) -> str:
        return str(self.directory(node) / 's.sock')

    def log_file(self, node: int) -> str:
        return str(self.directory(node) / 'err.log')

    def address(self, node: int) -> str:
        return ('127.0.0.%d' if self.setting('ADDRESSES') == 'own' else self.setting('HOSTS', '127.0.0.1')).replace('%d', str(node))

    def client_address(self, node: int) -> str:
        return self.address(node) if self.setting('HOSTS') else '127.0.0.1'

    def port(self, node: int) -> int:
        """Where the node's sidecar listens for the others."""
        return self.base + self.GROUP_PORTS + 10 * node

    def http(self, node: int) -> tuple[str, int]:
        """Where load balancers ask for the node's health."""
        return self.address(node), self.port(node) + 7

    def places(self, node: int) -> Settings:
        """Where the server has its files and its port. It resolves no names, so that no test depends on the machine's DNS."""
        home = self.directory(node)
        return {'user': SERVER_USER, 'datadir': home / 'data', 'tmpdir': own_tmpdir(home), 'socket': self.socket(node),
                'pid_file': home / 'pid', 'log_error': self.log_file(node), 'port': self.base + node,
                'bind_address': self.client_address(node), 'skip_name_resolve': 'ON'}

    def group_places(self, node: int, *options: object, has_http: bool = True) -> Settings:
        """Where the node finds the others and listens for them, with more `options` of the provider."""
        host, port = self.address(node), self.port(node)
        options = (f'base_host={host};base_port={port};gmcast.listen_addr=tcp://{host}:{port}',
                   has_http and f'carillon.http={host}:{self.http(node)[1]}', *options, self.setting('OPTS'), self.setting(f'OPTS{node}'))
        return {'wsrep_cluster_address': 'gcomm://' + ','.join(f'{self.address(each)}:{self.port(each)}' for each in self.nodes),
                'wsrep_node_name': f'n{node}', 'wsrep_node_address': f'{host}:{port}',
                'wsrep_sst_receive_address': f'{self.client_address(node)}:{port + 5}',
                'wsrep_provider_options': ';'.join(str(each) for each in options if each)}

    def prepare(self) -> bool:
        """Makes what all nodes need before `up`. Tells whether they can join at the same time."""
        raise NotImplementedError

    def prepare_node(self, node: int) -> Command:
        """Gives the node its my.cnf and, if it has none, its data. Returns the command that starts its server."""
        raise NotImplementedError

    def is_up(self, node: int) -> bool:
        raise NotImplementedError

    def takes_sigterm(self, node: int) -> bool:
        return True

    def launch(self, node: int, *options: str) -> None:
        """Starts the server with these arguments, and does not wait for it."""
        # The other nodes can notice a kill, and choose another writer, before the killed process has exited.
        until(lambda: not self.is_running(node), f'{self.label}: the earlier server of n{node} has exited')
        if self.setting('RECOVER') != 'no':  # as the distribution's unit does: the script would hold the port of snapshots for minutes
            self.end_processes(signal.SIGKILL, self.session(node, 'wsrep_sst_'))
        self.directory(node).mkdir(parents=True, exist_ok=True)
        namespace = self.setting('NETNS').replace('%d', str(node))
        command = [*(('ip', 'netns', 'exec', namespace) if namespace else ()), *self.prepare_node(node), *options]
        environment = {**os.environ, **self.settings}
        environment['PATH'] += f':{self.place}/scripts'  # for snapshot methods of a test's own
        with open(self.directory(node) / 'out.log', 'ab') as out:
            server = subprocess.Popen(command, env=environment, stdin=subprocess.DEVNULL, stdout=out, stderr=out, start_new_session=True)
        self.started[node] = server
        (self.directory(node) / 'starting').write_text(f'{server.pid}\n', encoding='ascii')
        threading.Thread(target=server.wait, daemon=True).start()  # so that the server leaves no zombie, as under systemd

    def await_up(self, node: int, is_up: Callable[[], bool] | None = None) -> None:
        """Waits until the node is synced, or else until `is_up`. A Failure tells that its server has ended, or that the time is up."""
        def answers() -> bool:
            if not self.is_running(node):
                raise Failure(f'{self.label}: n{node} has ended, see {self.log_file(node)}:\n{self.last_words(node)}')
            with suppress(pymysql.OperationalError, pymysql.InternalError):  # it starts, or restarts with a snapshot
                return is_up() if is_up else self.is_up(node)
            return False
        until(answers, f'{self.label}: n{node} is up, see {self.log_file(node)}', int(self.setting('WAIT') or self.START_S), 0.05)

    def last_words(self, node: int) -> str:
        logs = (self.directory(node) / 'out.log', Path(self.log_file(node)))
        return ''.join(log.read_text(errors='replace') for log in logs if log.exists())[-1500:]

    def start(self, node: int, *options: str) -> None:
        self.launch(node, *options)
        self.await_up(node)

    def bootstrap(self, node: int) -> None:
        """Starts the node as the first of a cluster."""
        self.start(node, *self.BOOTSTRAP)

    def up(self) -> None:
        """Starts all nodes as a new cluster, and waits until they are synced."""
        join = self.launch if self.prepare() else self.start
        self.bootstrap(self.nodes[0])
        for node in self.nodes[1:]:
            join(node)
        for node in self.nodes[1:]:
            self.await_up(node)

    @contextmanager
    def running(self) -> Iterator[Any]:
        try:
            self.up()
            yield self
        finally:
            self.end()

    def last_pid(self, node: int) -> int:
        """The id of the server that was started last, or 0."""
        with suppress(FileNotFoundError):
            return int((self.directory(node) / 'starting').read_text(encoding='ascii') or 0)
        return 0

    def is_running(self, node: int) -> bool:
        """The id may be that of a stranger by now. A process has no command line just after its start and while it exits."""
        pid = self.last_pid(node)
        command = processes.read(pid, 'cmdline')
        return processes.is_running(pid) and processes.leads_session(pid) and (not command or f'{self.directory(node)}/' in command)

    def pid(self, node: int) -> int:
        """That of the server, which must run."""
        require(self.is_running(node), f'{self.label}: n{node} does not run, see {self.log_file(node)}')
        return self.last_pid(node)

    def pids(self, nodes: Sequence[int]) -> list[int]:
        return [self.last_pid(node) for node in nodes if self.is_running(node)]

    def children(self, node: int) -> list[int]:
        """The sidecar, where the server has started it, and the script of a snapshot."""
        return [child for pid in self.pids([node]) for child in processes.children(pid)]

    def session(self, node: int, program: str = '') -> list[int]:
        """The processes in the session of the node's last server, if one of them is that program and names the node's directory."""
        members = processes.pgrep('-s', str(self.last_pid(node))) if self.last_pid(node) else []
        commands = [processes.read(pid, 'cmdline') for pid in members]
        return members if any(program in command and f'{self.directory(node)}/' in command for command in commands) else []

    def sidecar(self, node: int) -> int | None:
        """The process id of the sidecar that the server has started."""
        return next((pid for pid in self.children(node) if '\0sidecar\0' in processes.read(pid, 'cmdline')), None)

    def processes(self) -> list[int]:
        """All servers that run, with their children."""
        return [pid for node in self.nodes for pid in (*self.pids([node]), *self.children(node))]

    def pause(self, node: int) -> None:
        os.kill(self.pid(node), signal.SIGSTOP)

    def resume(self, node: int) -> None:
        os.kill(self.pid(node), signal.SIGCONT)

    def freeze(self) -> None:
        processes.send(signal.SIGSTOP, self.processes())

    def thaw(self) -> None:
        processes.send(signal.SIGCONT, self.processes())

    def await_end(self, node: int, seconds: int = SHUTDOWN_S) -> int:
        """The exit status of the server that this object has started."""
        try:
            return self.started[node].wait(seconds)
        except subprocess.TimeoutExpired as late:
            raise Failure(f'{self.label}: n{node} still runs after {seconds} s, see {self.log_file(node)}') from late

    def end_processes(self, number: int, pids: Sequence[int]) -> None:
        processes.send(number, pids)
        until(lambda: not any(map(processes.is_running, pids)), f'{self.label}: the processes {pids} in {self.place} have ended',
              SHUTDOWN_S, 0.01)

    def stop(self, node: int) -> None:
        """Shuts the server down, if it runs. One that does not end in time is killed, which is a Failure."""
        pids = self.pids([node])
        try:
            self.end_processes(signal.SIGTERM if self.takes_sigterm(node) else signal.SIGKILL, pids)
        except Failure:
            self.end_processes(signal.SIGKILL, pids)
            raise

    def kill(self, *nodes: int) -> None:
        """Kills those of the servers that run, but not their sidecars, and waits until they have ended."""
        self.end_processes(signal.SIGKILL, self.pids(nodes))

    def down(self) -> None:
        """Stops all servers that run, the last one first. It only prints a Failure, so it suits a `finally`."""
        for node in reversed(self.nodes):
            try:
                if self.is_running(node):
                    self.stop(node)
            except Failure as failure:
                print(failure, file=sys.stderr)

    def end(self) -> None:
        """Kills all servers in `place`, with their sidecars and the scripts of their snapshots, so that nothing writes there any more."""
        nodes = [int(file.parent.name[1:]) for file in self.place.glob('n[0-9]*/starting')]
        others = [pid for node in nodes for pid in (*self.session(node), *self.children(node))]
        self.end_processes(signal.SIGKILL, self.pids(nodes) + others)

    def wipe(self) -> None:
        """Removes the files of all nodes."""
        if self.place.exists():
            shutil.rmtree(self.place)
