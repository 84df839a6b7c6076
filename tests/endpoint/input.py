# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Clients that an endpoint must bear: each gets a clear message or a clean end, the memory stays bounded, and nobody else notices."""
import argparse
import contextlib
import random
import socket
import ssl
import threading
import time
from collections.abc import Callable

import pymysql

from rig import Cluster, collect, require, until
from rig.endpoints import HOST, Endpoint, options_of_servers
from rig.plain_server import certificate
from rig.raw_client import ERROR, OK, RawClient, login, packet, query, tls_request

GARBAGE, SCANS, WRONG_PASSWORDS, SILENT = 2000, 5000, 1000, 20
# Growth of the endpoint's resident memory over all of it, and the longest answer that the other client may see.
MOST_GROWTH_MIB, MOST_PAUSE_MS = 64, 500
ACCESS_DENIED = 1045
COMMAND_TYPES, CHANGE_USER = 256, b'\x11'
GUEST = 'guest'


class Bystander(threading.Thread):
    """A client that does nothing wrong, all the while."""

    def __init__(self, endpoint: Endpoint) -> None:
        super().__init__(daemon=True)
        self.connection, self.done = endpoint.connect(), threading.Event()
        self.answers, self.longest, self.error = 0, 0.0, ''

    def run(self) -> None:
        try:
            with self.connection.cursor() as cursor:
                while not self.done.is_set():
                    began = time.monotonic()
                    cursor.execute('select %s', self.answers)
                    if cursor.fetchone()[0] != self.answers:
                        self.error = f'answer {self.answers} is that to another question'
                        return
                    self.answers += 1
                    self.longest = max(self.longest, time.monotonic() - began)
        except (pymysql.MySQLError, OSError) as error:
            self.error = str(error)

    def require_undisturbed(self, what: str) -> None:
        """Goes on after it, too."""
        aim = self.answers + 10
        until(lambda: self.error or self.answers >= aim, f'{what}: the other client goes on')
        require(not self.error, f'{what}: the other client got: {self.error}')
        require(self.longest * 1000 < MOST_PAUSE_MS, f'{what}: the other client waited {self.longest * 1000:.0f} ms')
        self.longest = 0


def garbage(endpoint: Endpoint) -> str:
    """In place of a login: random bytes, or a login with some bits changed."""
    chance = random.Random(1)
    errors = 0
    for _ in range(GARBAGE):
        with RawClient((HOST, endpoint.port)) as client:
            client.packet()
            data = bytearray(login('nobody'))
            if chance.random() < 0.5:
                data = bytearray(packet(chance.randbytes(chance.choice((0, 1, 4, 32, 33, 300, 5000))), 1))
            else:
                for _ in range(chance.randrange(1, 6)):
                    data[chance.randrange(4, len(data))] ^= 1 << chance.randrange(8)
            try:
                client.send(bytes(data))
                client.socket.shutdown(socket.SHUT_WR)  # or it might wait for the rest of something
                errors += client.answer() == ERROR
            except ConnectionError:
                pass  # a clean end, as it deserves
    return f'{GARBAGE} logins, {errors} answered with an error, the others with the end'


def logged_in(endpoint: Endpoint, user: str = 'root') -> RawClient:
    client = RawClient((HOST, endpoint.port))
    client.packet()
    client.send(login(user))
    require(client.answer() == OK, 'no login')
    return client


def garbage_commands(endpoint: Endpoint) -> str:
    """Behind the login of a user without privileges: each type of command with random bytes, and then a packet out of order."""
    chance = random.Random(3)
    for kind in range(COMMAND_TYPES):
        with logged_in(endpoint, GUEST) as client:
            client.send(packet(bytes([kind]) + chance.randbytes(chance.choice((0, 3, 9, 200)))) + query('do 1'))
            if client.answer() >= 0:
                with contextlib.suppress(ConnectionError):  # the first answer may have been its last
                    client.send(packet(b'x', 77))
            client.read_to_end()
    return f'{COMMAND_TYPES} types, each answered or ended'


def floods(endpoint: Endpoint) -> str:
    """Commands without end, of which no answer is read: some that the server answers, and some that the endpoint refuses."""
    for command in (query(f"select '{'x' * 1000}'"), packet(CHANGE_USER + b'mysql\0\0\0')):
        with logged_in(endpoint) as client:
            client.socket.settimeout(2)
            try:
                for _ in range(MOST_GROWTH_MIB):
                    client.send(command * ((1 << 20) // len(command)))
            except (TimeoutError, ConnectionError):
                continue  # held back or ended, which is the aim
            require(False, f'the endpoint takes {MOST_GROWTH_MIB} MiB of commands from a client that does not read')
    return 'held back or ended'


def halves(endpoint: Endpoint) -> str:
    """A login and a query come in two pieces, cut at every border between bytes; and then only the first piece ever comes."""
    whole = login()
    for border in range(1, len(whole)):
        with RawClient((HOST, endpoint.port)) as client:
            client.packet()
            client.send(whole[:border])
            client.send(whole[border:])
            require(client.answer() == OK, f'a login that was cut after byte {border} is refused')
        with RawClient((HOST, endpoint.port)) as client:
            client.packet()
            client.send(whole[:border])
    text = query('do 1')
    with RawClient((HOST, endpoint.port)) as client:
        client.packet()
        client.send(whole)
        require(client.answer() == OK, 'no login')
        for border in range(1, len(text)):
            client.send(text[:border])
            client.send(text[border:])
            require(client.answer() == OK, f'a query that was cut after byte {border} fails')
    return f'{2 * len(whole) + len(text)} borders'


def scans(endpoint: Endpoint) -> str:
    """Connections that say nothing and end; then some that stay, until the endpoint has enough of them."""
    for _ in range(SCANS):
        RawClient((HOST, endpoint.port)).socket.close()
    silent = [RawClient((HOST, endpoint.port), 30) for _ in range(SILENT)]
    began = time.monotonic()
    for client in silent:
        with client:
            client.read_to_end()
    return f'{SCANS} connections; {SILENT} that stayed silent were ended after {time.monotonic() - began:.0f} s'


def never_reads(endpoint: Endpoint) -> str:
    """Asks for a gigabyte, and takes none of it."""
    before = endpoint.memory()
    with logged_in(endpoint) as client:
        client.send(query("select repeat('x', 1000000) from mysql.seq_1_to_1000"))
        require(client.answer() == 1, 'no result')
        most, end = 0, time.monotonic() + 5
        while time.monotonic() < end:  # the span in which it could fill up
            most = max(most, endpoint.memory() - before)
            time.sleep(0.05)
    require(most < MOST_GROWTH_MIB << 10, f'the endpoint keeps {most >> 10} MiB for a client that does not read')
    return f'{most >> 10} MiB more at most'


def wrong_passwords(endpoint: Endpoint) -> str:
    for number in range(WRONG_PASSWORDS):
        try:
            endpoint.connect(user=('root', 'nobody')[number % 2], password='wrong').close()
        except pymysql.OperationalError as error:
            require(error.args[0] == ACCESS_DENIED, f'a wrong password is answered with {error.args}')
        else:
            require(False, 'a wrong password is taken')
    return f'{WRONG_PASSWORDS} refused'


def system_user(endpoint: Endpoint) -> str:
    """Servers take mysql@localhost from the endpoint's own system user without a password; so nobody else may come by that name."""
    try:
        endpoint.connect(user='mysql').close()
    except pymysql.OperationalError as error:
        return f'refused: {error.args[1]}'
    require(False, 'a client logged in as mysql without a password')
    return ''


def certificates(endpoint: Endpoint) -> str:
    """A client that expects another certificate; and one that asks for TLS and speaks none."""
    other, _ = certificate(f'{endpoint.directory}/other')
    try:
        endpoint.connect(ssl=ssl.create_default_context(cafile=other)).close()
    except pymysql.OperationalError as error:
        said = str(error.args[1])
        require('CERTIFICATE_VERIFY_FAILED' in said, f'expected a certificate that does not fit, got: {said}')
    else:
        require(False, 'a certificate of another authority was taken')
    with RawClient((HOST, endpoint.port)) as client:
        client.packet()
        client.send(tls_request() + b'no TLS at all, but long enough for a record')
        client.read_to_end()
    return 'both ended'


def strangers_among_peers(endpoint: Endpoint) -> str:
    """The port for other endpoints wants a certificate of the members' authority."""
    host, port = endpoint.options['peers'].split(':')
    context = ssl.create_default_context()
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    context.load_cert_chain(*certificate(f'{endpoint.directory}/other'))
    with RawClient((host, int(port))) as client:
        try:
            with context.wrap_socket(client.socket) as stream:
                stream.sendall(b'x' * 1000)
                require(stream.recv(1) == b'', 'a stranger was answered')
        except (ssl.SSLError, ConnectionError):
            pass  # refused, which is the aim
    with RawClient((host, int(port))) as client:
        client.send(random.Random(2).randbytes(1000))
        client.read_to_end()
    return 'refused'


CHECKS: list[Callable[[Endpoint], str]] = [
    system_user, wrong_passwords, halves, garbage, garbage_commands, scans, never_reads, floods, certificates, strangers_among_peers]


def bad_input(place: str, _options: argparse.Namespace) -> None:
    cluster = Cluster('carillon', 'input', NODES='1', RIG=f'{place}/input', **options_of_servers(place))
    cluster.wipe()
    try:
        cluster.up()
        # Root cannot be locked out by wrong passwords, and the host not by broken logins.
        cluster.sql(1, 'set global max_connect_errors = 1000000', 'set global max_password_errors = 1000000')
        cluster.sql(1, f'create user {GUEST}@localhost')
        with Endpoint(cluster, 1) as endpoint:
            bystander = Bystander(endpoint)
            bystander.start()
            for _ in range(WRONG_PASSWORDS):  # fills the young generation, as in a process that has run for a while
                endpoint.connect().close()
            collect(endpoint.pid())
            before = endpoint.memory()
            for check in CHECKS:
                what = check.__name__.replace('_', ' ')
                said = check(endpoint)
                endpoint.require_alive()
                bystander.require_undisturbed(what)
                print(f'ok      {what}: {said}', flush=True)
            bystander.done.set()
            bystander.join()
            collect(endpoint.pid())
            grown = endpoint.memory() - before >> 10
            require(grown < MOST_GROWTH_MIB, f'the endpoint has {grown} MiB more than before')
            print(f'ok      memory: {grown} MiB more than before', flush=True)
    finally:
        cluster.down()
