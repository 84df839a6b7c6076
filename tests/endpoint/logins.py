# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Who gets in through endpoints, and whom a KILL hits: with real servers, before and after the sessions move."""
import argparse
import hashlib
import ssl
import struct
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from functools import partial

import pymysql

from endpoint.clients import services
from endpoint.sessions import error_of, node_of, value
from rig import Cluster, require, until
from rig.endpoints import HOST, Endpoint, drain, writer
from rig.raw_client import CAPABILITIES, LOGIN, OK, TLS, UTF8, RawClient, packet, tls_request

ACCESS_DENIED, NOT_OWNER, INTERRUPTED, NO_PASSWORD, INSECURE_TRANSPORT = 1045, 1095, 1317, 1698, 3159
PASSWORD = 'secret'
SLEEPS = 'select sleep(30) from seq_1_to_2'


def trust(endpoint: Endpoint) -> ssl.SSLContext:
    return ssl.create_default_context(cafile=endpoint.options['ssl_cert'])


def connect(endpoint: Endpoint, user: str, tls: bool = False) -> pymysql.Connection:
    return endpoint.connect(user=user, password=PASSWORD, ssl=trust(endpoint) if tls else None)


def refusal(login: Callable[[], pymysql.Connection]) -> int:
    """The number of the error; 0: the client got in."""
    try:
        login().close()
    except pymysql.MySQLError as error:
        return error.args[0]
    return 0


def require_ssl(_: Cluster, endpoint: Endpoint) -> None:
    """an account with REQUIRE SSL takes clients with TLS, and no others"""
    got = [refusal(partial(connect, endpoint, 'careful', tls)) for tls in (True, False)]
    require(got == [0, ACCESS_DENIED], f'REQUIRE SSL: clients with and without TLS get {got}')


def secure_transport(cluster: Cluster, endpoint: Endpoint) -> None:
    """require_secure_transport judges the client's connection"""
    for setting, expected in (('on', [0, INSECURE_TRANSPORT]), ('off', [0, 0])):
        for node in cluster.nodes:
            cluster.sql(node, f'set global require_secure_transport = {setting}')
        got = [refusal(partial(connect, endpoint, 'plain', tls)) for tls in (True, False)]
        require(got == expected, f'require_secure_transport = {setting}: clients with and without TLS get {got}')


def unix_socket(_: Cluster, endpoint: Endpoint) -> None:
    """no account that authenticates by unix_socket can be had"""
    for user in ('mysql', "'mysql'", 'mysql ', 'daemon'):
        for tls in (True, False):
            got = refusal(partial(connect, endpoint, user, tls))
            require(got in (ACCESS_DENIED, NO_PASSWORD), f'user "{user}" gets {got or "in"}')


def certificate_proof(_: Cluster, endpoint: Endpoint) -> None:
    """a self-signed certificate is proven by the hash of the password"""
    with RawClient((HOST, endpoint.port)) as client:
        greeting = client.packet().split(b'\0', 1)[1]
        scramble = greeting[4:12] + greeting[31:43]
        client.send(tls_request())
        encrypted = trust(endpoint).wrap_socket(client.socket, server_hostname=HOST)
        client.socket = encrypted
        once = hashlib.sha1(PASSWORD.encode()).digest()
        stored = hashlib.sha1(once).digest()
        answer = bytes(one ^ other for one, other in zip(once, hashlib.sha1(scramble + stored).digest()))
        client.send(packet(struct.pack(LOGIN, CAPABILITIES | TLS, 1 << 24, UTF8) + b'plain\0\x14' + answer + b'mysql_native_password\0', 2))
        fingerprint = hashlib.sha256(encrypted.getpeercert(True) or b'').digest()
        proof = b'\x41\x01' + hashlib.sha256(stored + scramble + fingerprint).hexdigest().upper().encode()
        said = client.packet()
        require(said[0] == OK and said[7:] == proof, f'the login is answered with {said!r}')


def cancel(cluster: Cluster, victim: pymysql.Connection, killer: pymysql.Connection) -> None:
    """As drivers do it: by the number of the greeting."""
    node = node_of(victim)
    with ThreadPoolExecutor(1) as beside:
        ended = beside.submit(error_of, victim, SLEEPS)
        until(lambda: cluster.sql(node, f"select 1 from information_schema.processlist where info = '{SLEEPS}'"), 'the victim runs')
        value(killer, f'kill query {victim.thread_id()}')
        require(ended.result() == INTERRUPTED, f'the cancelled statement gets error {ended.result()}')


def after_a_move(cluster: Cluster, running: list[Endpoint]) -> None:
    """sessions with TLS move, and KILL QUERY finds them from every endpoint"""
    first = int(writer(running).removeprefix('n'))
    for _ in range(200):  # so that no connection at another server has the victim's number
        cluster.connect(first).close()
    with connect(running[0], 'careful', True) as victim:
        value(victim, 'use bank')
        drain(cluster, first)
        until(lambda: node_of(victim) != first, 'the session with TLS moves')
        for endpoint in running:
            with connect(endpoint, 'careful', True) as killer, connect(endpoint, 'plain') as stranger:
                cancel(cluster, victim, killer)
                value(killer, 'start transaction read only')  # at its endpoint's own server
                cancel(cluster, victim, killer)
                got = error_of(stranger, f'kill {victim.thread_id()}')
                require(got == NOT_OWNER, f"the KILL of another user's session gets error {got}")


def logins(place: str, _: argparse.Namespace) -> None:
    with services(place) as (cluster, running):
        cluster.sql(1, f"create user careful@localhost identified by '{PASSWORD}' require ssl", 'grant all on bank.* to careful@localhost',
                    f"create user plain@localhost identified by '{PASSWORD}'", 'create user daemon@localhost identified via unix_socket')
        for node in cluster.nodes:
            cluster.drained(node)
        for check in (require_ssl, secure_transport, unix_socket, certificate_proof):
            for endpoint in running:
                check(cluster, endpoint)
            print(f'ok      {check.__doc__}', flush=True)
        after_a_move(cluster, running)
        print(f'ok      {after_a_move.__doc__}', flush=True)
