# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A real S3 server on loopback, conda-forge's SeaweedFS, behind a relay that delays, fails or hangs when a test says so."""
import enum
import fcntl
import http.client
import json
import shutil
import socket
import ssl
import subprocess
import sys
import threading
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing, contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

from rig import require, until
from rig.host import give_to_server, shared_scratch, worker_port
from rig.plain_server import certificate

VERSION = '4.18'
HOST, PORT = '127.0.0.1', worker_port(28300)
BUCKET, ACCESS_KEY, SECRET_KEY = 'backups', 'rig', 'secret-of-the-rig'
PARTS = ('master', 'volume', 'filer', 's3')
DELAY_S = 2
UNAVAILABLE = b'<Error><Code>ServiceUnavailable</Code><Message>The test has turned the store off</Message></Error>'


def program() -> Path:
    """SeaweedFS, which is installed at the first call."""
    home = Path(shared_scratch('bench'), f'seaweedfs-{VERSION}')
    home.parent.mkdir(exist_ok=True)
    with open(f'{home}.lock', 'wb') as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not (home / 'installed').exists():
            require(shutil.which('micromamba'), 'the S3 server comes from conda-forge, which needs micromamba on the PATH')
            shutil.rmtree(home, ignore_errors=True)
            subprocess.run(['micromamba', 'create', '--yes', '--quiet', f'--prefix={home}', '--override-channels', '--channel=conda-forge',
                            f'seaweedfs={VERSION}'], stdin=subprocess.DEVNULL, check=True)
            (home / 'installed').touch()
    return home / 'bin/weed'


def free_ports() -> dict[str, int]:
    """By SeaweedFS's options. It names sockets in /tmp after its ports, so fixed ones would collide even between network namespaces."""
    with ExitStack() as held:
        ports = {f'{part}.{option}': held.enter_context(socket.create_server((HOST, 0))).getsockname()[1]
                 for part in PARTS for option in ('port', 'port.grpc')}
    return ports


class Fault(enum.Enum):
    NONE = 'passes the request on'
    DELAY = 'passes the request on after two seconds'
    FAIL = 'answers with status 503'
    HANG = 'does not answer until the fault is changed, and then closes the connection'
    LOSE_ANSWER = 'passes the request on, and closes the connection without an answer'


class RelayedRequest(BaseHTTPRequestHandler):
    protocol_version = 'HTTP/1.1'
    disable_nagle_algorithm = True
    server: 'Store'

    def relay(self) -> None:
        length = int(self.headers.get('Content-Length', 0))
        body = self.rfile.read(length)
        fault, changed = self.server.next_fault()
        if fault in (Fault.DELAY, Fault.HANG):
            changed.wait(DELAY_S if fault is Fault.DELAY else None)
        if fault is Fault.HANG or len(body) < length:
            self.close_connection = True
        elif fault is Fault.FAIL:
            self.answer(503, {}, UNAVAILABLE)
        else:
            # The signature covers the header Host, so it stays that of the relay.
            answer = request(self.server.ports['s3.port'], self.command, self.path, body, dict(self.headers))
            if fault is Fault.LOSE_ANSWER:
                self.close_connection = True
            else:
                self.answer(*answer)

    do_GET = do_PUT = do_POST = do_HEAD = do_DELETE = relay

    def answer(self, status: int, headers: dict[str, str], body: bytes) -> None:
        self.send_response_only(status)
        for name, value in {'Content-Length': str(len(body)), **headers}.items():
            if name != 'Transfer-Encoding':
                self.send_header(name, value)
        self.end_headers()
        if self.command != 'HEAD':
            self.wfile.write(body)


def request(port: int, method: str, path: str, body: bytes = b'',
            headers: dict[str, str] | None = None) -> tuple[int, dict[str, str], bytes]:
    with closing(http.client.HTTPConnection(HOST, port, timeout=120)) as connection:
        connection.request(method, path, body or None, headers or {})
        answer = connection.getresponse()
        return answer.status, dict(answer.headers), answer.read()


class Store(ThreadingHTTPServer):
    """The relay, which is all that clients know. `names`, `get`, `put` and `delete` reach the bucket's objects behind it."""
    request_queue_size = 64

    def __init__(self, directory: Path, host: str, port: int, has_tls: bool) -> None:
        super().__init__((host, port), RelayedRequest)
        self.directory = directory
        self.ports = free_ports()
        self.settings = {'endpoint': f'{"https" if has_tls else "http"}://{host}:{port}', 'region': 'us-east-1', 'access_key': ACCESS_KEY,
                         'secret_key': SECRET_KEY, 'path_style': 'yes'}
        self.requests: Counter[Fault] = Counter()
        self.rule: tuple[Callable[[], Fault], threading.Event] = lambda: Fault.NONE, threading.Event()
        if has_tls:
            self.settings['ca_file'], key = certificate(str(directory))
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(self.settings['ca_file'], key)
            self.socket = context.wrap_socket(self.socket, server_side=True, do_handshake_on_connect=False)

    def handle_error(self, request: Any, client_address: Any) -> None:
        """Tests kill clients, and let them refuse the certificate."""
        if not isinstance(sys.exc_info()[1], (ConnectionError, ssl.SSLError)):
            super().handle_error(request, client_address)

    def set_fault(self, fault: Fault | Callable[[], Fault]) -> None:
        """Holds for each request from now on. A function chooses anew for each request."""
        changed = self.rule[1]
        self.rule = lambda: fault if isinstance(fault, Fault) else fault(), threading.Event()
        changed.set()

    def next_fault(self) -> tuple[Fault, threading.Event]:
        choose, changed = self.rule
        fault = choose()
        self.requests[fault] += 1
        return fault, changed

    @contextmanager
    def faulty(self, fault: Fault | Callable[[], Fault]) -> Iterator[None]:
        self.set_fault(fault)
        try:
            yield
        finally:
            self.set_fault(Fault.NONE)

    def s3_file(self, name: str = 's3.conf', **changes: str) -> Path:
        """Writes a file for carillon.backup.s3_file. An empty value leaves its line out."""
        path = self.directory / name
        path.write_text(''.join(f'{key} = {value}\n' for key, value in {**self.settings, **changes}.items() if value))
        path.chmod(0o600)
        give_to_server(path)
        return path

    def ask_filer(self, method: str, name: str, body: bytes = b'') -> bytes:
        status, _, answer = request(self.ports['filer.port'], method, f'/buckets/{BUCKET}/{name}', body, {'Accept': 'application/json'})
        if status == 404:
            raise FileNotFoundError(name)
        require(status < 300, f'SeaweedFS answers {method} {name} with {status}: {answer!r}')
        return answer

    def names(self, folder: str) -> list[str]:
        found = []
        for entry in json.loads(self.ask_filer('GET', f'{folder}/?limit=100000'))['Entries'] or ():
            name, is_folder = entry['FullPath'].removeprefix(f'/buckets/{BUCKET}/'), entry['Mode'] >> 31
            found += self.names(name) if is_folder else [name]
        return found

    def get(self, name: str) -> bytes:
        return self.ask_filer('GET', name)

    def put(self, name: str, content: bytes) -> None:
        self.ask_filer('PUT', name, content)

    def delete(self, name: str) -> None:
        self.ask_filer('DELETE', name)


def start_seaweed(directory: Path, ports: dict[str, int]) -> subprocess.Popen[bytes]:
    # Without the action Admin, a client cannot make a bucket by writing to it.
    identity = {'name': 'rig', 'credentials': [{'accessKey': ACCESS_KEY, 'secretKey': SECRET_KEY}], 'actions': ['Read', 'Write', 'List']}
    (directory / 'identities.json').write_text(json.dumps({'identities': [identity]}))
    listeners = [f'-{option}={port}' for option, port in ports.items()]
    with open(directory / 'weed.log', 'ab') as log:
        return subprocess.Popen(
            [str(program()), '-logtostderr', 'server', '-dir=.', f'-ip={HOST}', f'-ip.bind={HOST}', '-master.telemetry=false', *listeners,
             '-master.electionTimeout=1s', '-master.volumeSizeLimitMB=1024', '-volume.max=50', '-filer.localSocket=filer.sock', '-s3',
             '-s3.config=identities.json', '-s3.port.iceberg=0', '-s3.localSocket=s3.sock'],
            cwd=directory, env={'HOME': str(directory), 'AWS_EC2_METADATA_DISABLED': 'true'}, stdin=subprocess.DEVNULL, stdout=log,
            stderr=log)


@contextmanager
def running_store(place: str | Path, port: int = PORT, has_tls: bool = False, host: str = HOST) -> Iterator[Store]:
    """A store with the empty bucket BUCKET. Only its relay listens at `host`, for clients in the test's own network."""
    directory = Path(place, 'store')
    directory.mkdir(parents=True)
    with Store(directory, host, port, has_tls) as store, start_seaweed(directory, store.ports) as seaweed:
        def answers() -> bool:
            require(seaweed.poll() is None, f'SeaweedFS has ended, see {directory}/weed.log')
            try:
                return request(store.ports['s3.port'], 'GET', '/status')[0] == 200
            except ConnectionRefusedError:
                return False
        threading.Thread(target=store.serve_forever, daemon=True).start()
        try:
            until(answers, f'SeaweedFS answers, see {directory}/weed.log', 180, 0.2)
            store.put('first', b'The first object makes the bucket and its volumes.')
            store.delete('first')
            yield store
        finally:
            store.set_fault(Fault.FAIL)
            store.shutdown()
            seaweed.kill()
            for part in PARTS:
                Path(f'/tmp/seaweedfs-{part}-grpc-{store.ports[f"{part}.port.grpc"]}.sock').unlink(missing_ok=True)
