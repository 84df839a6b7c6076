# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Endpoints beside the nodes of a cluster, as their unit runs them, and the cluster as they need it."""
import json
import os
import re
import socket
import subprocess
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from types import TracebackType

import pymysql

from rig import TICKS, Cluster, Failure, require, until
from rig.host import AS_SERVER_USER, SERVER_USER
from rig.mysql import PLACE, Servers
from rig.plain_server import certificate

HOST = '127.0.0.1'
# Share of a processor below which an endpoint's optimising compiler is done; longest wait for that in seconds.
COMPILED, COMPILING_SECONDS = 0.02, 180
# The account by which an endpoint logs in at its server; Debian's installation makes it.
ACCOUNT = f"'{SERVER_USER}'@localhost"
OWN_ACCOUNT = (f'create user if not exists {ACCOUNT} identified via unix_socket', f'grant all on *.* to {ACCOUNT} with grant option')
# As docs/endpoint.md has it.
OWN_ACCOUNT_IN_MYSQL = (f'create user if not exists {ACCOUNT} identified by random password password expire never',
                        f'grant connection_admin on *.* to {ACCOUNT}')


def options_of_servers(place: str, connections: int = 1000) -> dict[str, str]:
    """Variables of rig.mariadb: the servers speak TLS, and take the crowds and the large packets that tests send through endpoints."""
    os.makedirs(place, exist_ok=True)
    os.chmod(place, 0o755)
    cert, key = certificate(place)
    return {'SSL': '1', 'EXTRA': f'--max-connections={connections} --max-allowed-packet=64M --ssl-cert={cert} --ssl-key={key}'}


def program(cluster: Cluster) -> str:
    """`carillon` beside the provider of the cluster."""
    home = PLACE if isinstance(cluster, Servers) else os.path.dirname(os.path.dirname(cluster.socket(1)))
    provider = cluster.provider if os.path.isabs(cluster.provider) else f'{home}/dist/lib/libcarillon.so'
    return os.path.join(os.path.dirname(os.path.dirname(provider)), 'bin', 'carillon')


def state_directory(cluster: Cluster, node: int) -> str:
    """Of the node's sidecar: one that is run as a service has its own place."""
    directory = os.path.dirname(cluster.socket(node))
    return f'{directory}/state' if os.path.isdir(f'{directory}/state') else f'{directory}/data.carillon'


class Endpoint:
    """
    The process beside the server of `node`; `options` are those of endpoint.conf. With `moving`, sessions change servers before each
    statement outside of a transaction, which no client may notice.
    """

    def __init__(self, cluster: Cluster, node: int, moving: bool = False, **options: str) -> None:
        self.cluster, self.directory = cluster, os.path.dirname(cluster.socket(node))
        self.program, tls = program(cluster), f'{os.path.dirname(self.directory)}/tls'
        base = cluster.base
        self.node, self.port, self.port_reads, peers = node, base + 60 + node, base + 70 + node, base + 80 + node
        cert, key = certificate(self.directory)
        self.options = {
            'listen': f'{HOST}:{self.port}', 'listen_reads': f'{HOST}:{self.port_reads}', 'server': cluster.socket(node),
            'state': state_directory(cluster, node), 'ssl_cert': cert, 'ssl_key': key, 'peers': f'{HOST}:{peers}',
            'advertise': f'{HOST}:{peers}', 'peer_cert': f'{tls}/cert.pem', 'peer_key': f'{tls}/key.pem', 'peer_ca': f'{tls}/cert.pem',
            **options}
        self.environment = {'CARILLON_JAVA_OPTS': '-Dcarillon.endpoint.moves_always=true'} if moving else {}
        self.configuration, self.log = f'{self.directory}/endpoint.conf', f'{self.directory}/endpoint.log'
        self.process: subprocess.Popen[bytes] | None = None
        self.refusal = 'nothing'
        self.has_own_session = True  # Linux shares out the processors by session, as by unit

    def command(self, *arguments: str) -> list[str]:
        return [*AS_SERVER_USER, self.program, 'endpoint', *arguments, '--config', self.configuration]

    def launch(self) -> None:
        self.cluster.sql(self.node, *(OWN_ACCOUNT_IN_MYSQL if isinstance(self.cluster, Servers) else OWN_ACCOUNT))
        with open(self.configuration, 'w', encoding='utf-8') as file:
            file.writelines(f'{name} = {value}\n' for name, value in self.options.items())
        with open(self.log, 'w', encoding='utf-8') as log:
            self.process = subprocess.Popen(self.command(), env={**os.environ, **self.environment}, stdin=subprocess.DEVNULL, stdout=log,
                                            stderr=log, start_new_session=self.has_own_session)

    def __enter__(self) -> 'Endpoint':
        self.launch()
        return self.await_clients()

    def await_clients(self) -> 'Endpoint':
        try:
            until(self.takes_clients, f'the endpoint of n{self.node} takes clients', 120, 0.1)
        except BaseException:
            self.stop()
            print(f'        the last client was told: {self.refusal}; see {self.log}', flush=True)
            raise
        return self

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None) -> None:
        self.stop()

    def stop(self) -> None:
        if self.process:
            self.process.terminate()
            self.process.wait()

    def require_alive(self) -> None:
        if not self.process or self.process.poll() is not None:
            raise Failure(f'the endpoint of n{self.node} does not run: {self.said()[-1000:]}')

    def takes_clients(self) -> bool:
        self.require_alive()
        try:
            self.connect(connect_timeout=5).close()
        except pymysql.OperationalError as error:
            self.refusal = str(error)
            return False
        return True

    def connect(self, **options: object) -> pymysql.Connection:
        return pymysql.connect(**{'host': HOST, 'port': self.port, 'user': 'root', 'autocommit': True, 'read_timeout': 60, **options})

    def said(self) -> str:
        with open(self.log, encoding='utf-8', errors='replace') as file:
            return file.read()

    def status(self) -> dict:
        """As `carillon endpoint status --json` prints it; the exit status says no more than the document."""
        run = subprocess.run(self.command('status', '--json'), stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
        require(run.stdout.startswith('{'), f'the endpoint of n{self.node} tells no status: {run.stdout.strip()}')
        return json.loads(run.stdout)

    def polled_status(self) -> dict:
        """The same document from the admin socket, without the second that the command takes to start."""
        with socket.socket(socket.AF_UNIX) as admin:
            admin.settimeout(30)
            admin.connect(f'{self.options["state"]}/endpoint-admin.sock')
            admin.sendall(b'status\n')
            with admin.makefile('rb') as answer:
                return json.load(answer)

    def figure(self, name: str) -> int:
        return self.polled_status()['figures'][name]

    def pid(self) -> int:
        self.require_alive()
        return self.process.pid if self.process else 0

    def compiler_seconds(self) -> float:
        """Processor time of the optimising compiler so far."""
        total = 0
        for thread in os.scandir(f'/proc/{self.pid()}/task'):
            with suppress(FileNotFoundError, ProcessLookupError), open(f'{thread.path}/stat', encoding='utf-8') as file:  # threads end
                name, rest = file.read().rsplit(')', 1)
                total += sum(map(int, rest.split()[11:13])) if 'C2 Compiler' in name else 0
        return total / TICKS

    def memory(self) -> int:
        """Resident memory in KiB."""
        with open(f'/proc/{self.pid()}/status', encoding='utf-8') as file:
            found = re.search(r'VmRSS:\s+(\d+)', file.read())
        return int(found[1]) if found else 0


def warm_up(running: list[Endpoint], load: Callable[[], object]) -> None:
    """Repeats `load` until the endpoints' code is compiled, as it is for all of their lives but the first minute."""
    began = time.monotonic()
    while True:
        since, before = time.monotonic(), [endpoint.compiler_seconds() for endpoint in running]
        load()
        now = time.monotonic()
        if all(endpoint.compiler_seconds() - used < COMPILED * (now - since) for endpoint, used in zip(running, before)):
            print(f'        the code is compiled after {now - began:.0f} s of load', flush=True)
            return
        require(now - began < COMPILING_SECONDS, f'an endpoint still compiles after {COMPILING_SECONDS} s of load')


@contextmanager
def endpoints(cluster: Cluster, **options: str) -> Iterator[list[Endpoint]]:
    """One beside each node, all with these options."""
    running = [Endpoint(cluster, node, False, **options) for node in cluster.nodes]
    with ExitStack() as stopping:
        for endpoint in running:
            stopping.callback(endpoint.stop)
            endpoint.launch()
        for endpoint in running:
            endpoint.await_clients()
        if isinstance(cluster, Servers):  # on a busy machine, making the key can take longer than a login may
            until(lambda: all('The RSA key' in endpoint.said() for endpoint in running), 'the endpoints have their RSA keys', 180, 0.1)
        yield running


def writer(running: list[Endpoint], former: str = '') -> str:
    """The node where all write, as soon as every endpoint says the same, and another one than `former`."""
    names: set[str] = set()

    def is_agreed() -> bool:
        names.clear()
        names.update(endpoint.polled_status()['writer'] for endpoint in running)
        return len(names) == 1 and not names & {'', former}
    until(is_agreed, f'the endpoints agree on a writer{f" other than {former}" if former else ""}')
    return names.pop()


def drain(cluster: Cluster, node: int, *options: str) -> None:
    other = next(other for other in cluster.nodes if other != node)
    run = subprocess.run([*AS_SERVER_USER, program(cluster), 'drain', *options, f'n{node}', '--dir', state_directory(cluster, other)],
                         stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    require(run.returncode == 0, f'carillon drain {" ".join(options)} n{node}: {run.stdout.strip()}')
