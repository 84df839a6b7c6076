# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Sessions whose accounts have MariaDB's other passwords move, since the provider lets an endpoint vouch for them, and nobody else."""
import json
import re
import subprocess
from contextlib import ExitStack
from pathlib import Path

import pytest

from rig import until
from rig.endpoints import HOST, drain, writer
from rig.host import packaged
from rig.raw_client import ERROR, OK, packet
from rig.socket_client import COM_CHANGE_USER, SocketClient, final_answer, login_without_password

DENIED = 1045
PASSWORD = 'secret'
# MariaDB 11.6 has brought parsec, and later versions caching_sha2_password.
LIBRARIES = {'ed25519': 'auth_ed25519', 'parsec': 'auth_parsec', 'caching_sha2_password': 'auth_mysql_sha2'}
PLUGINS = [plugin for plugin, library in LIBRARIES.items() if Path(packaged(f'/usr/lib/mysql/plugin/{library}.so')).exists()]

pytestmark = [pytest.mark.mariadb, pytest.mark.long, pytest.mark.servers(EXTRA='--plugin-maturity=unknown')]


class CommandLineClient:
    """MariaDB's own client, since Debian's PyMySQL knows none of these passwords."""

    def __init__(self, endpoint, user):
        self.process = subprocess.Popen(['mariadb', '--no-defaults', f'-h{HOST}', f'-P{endpoint.port}', f'-u{user}', f'-p{PASSWORD}', '-Nn',
                                         '--skip-reconnect'], stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                                        text=True)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.process.communicate(timeout=60)

    def node(self):
        """The name of its server, or 'ended'."""
        print('select @@wsrep_node_name;', file=self.process.stdin, flush=True)
        said = next(line for line in self.process.stdout if re.match(r'n\d$|ERROR', line))
        return 'ended' if re.match(r'ERROR (1927|2006|2013)', said) else said.strip()


def everywhere(cluster, *statements):
    cluster.sql(1, *statements)
    for node in cluster.nodes:
        cluster.drained(node)


@pytest.fixture(scope='module')
def running(shared_endpoints):
    """The plugins are installed while the servers run."""
    # MariaDB closes a connection with TLS after it has installed caching_sha2_password without key files, so that plugin comes last.
    everywhere(shared_endpoints[0].cluster, *(f"install soname '{LIBRARIES[plugin]}'" for plugin in PLUGINS))
    everywhere(shared_endpoints[0].cluster, f"create user curve identified via ed25519 using password('{PASSWORD}')",
               "create user boss identified via ed25519 using password('other')")
    for node in shared_endpoints[0].cluster.nodes:
        until(lambda: first_answer(shared_endpoints[0].cluster, node, 'mysql', 'carillon-vouches') == OK, f'the provider of n{node} knows')
    return shared_endpoints


def log_in(client, user):
    client.send(b'PROXY TCP4 127.0.0.9 127.0.0.1 1 1\r\n')
    client.packet()
    client.send(login_without_password(user, b'mysql_native_password'))


def first_answer(cluster, node, system_user, name):
    with SocketClient(cluster.socket(node), system_user, name) as client:
        log_in(client, 'curve')
        return ERROR if final_answer(client) else OK


@pytest.mark.parametrize('system_user, name', [('mysql', ''), ('mysql', 'carillon-relays'), ('root', 'carillon-vouches'),
                                               ('nobody', 'carillon-vouches')])
def test_only_the_endpoint_gets_in_without_a_password(running, system_user, name):
    assert first_answer(running[0].cluster, 1, system_user, name) == ERROR


def test_change_of_user_needs_the_password_also_where_the_endpoint_has_vouched(running):
    with SocketClient(running[0].cluster.socket(1), 'mysql', 'carillon-vouches') as client:
        log_in(client, 'curve')
        assert final_answer(client) == 0
        client.send(packet(bytes([COM_CHANGE_USER]) + b'boss\0\0\0\x21\0mysql_native_password\0'))
        assert final_answer(client) == DENIED


CHANGES = {'unchanged': 'do 1', 'locked': 'alter user {0} account lock', 'expired': 'alter user {0} password expire',
           'password': "alter user {0} identified via {1} using password('other')", 'dropped': 'drop user {0}',
           'other host': "create user {0}@'127.0.0.1' identified via {1} using password('other')"}


@pytest.mark.parametrize('plugin', PLUGINS)
def test_session_moves_unless_its_account_has_changed(running, plugin):
    cluster, former = running[0].cluster, writer(running)
    users = {change: f'{plugin}_{number}' for number, change in enumerate(CHANGES)}
    everywhere(cluster, *(f"create user {user} identified via {plugin} using password('{PASSWORD}')" for user in users.values()))
    with ExitStack() as stack:
        clients = {change: stack.enter_context(CommandLineClient(running[number % 3], user))
                   for number, (change, user) in enumerate(users.items())}
        assert {client.node() for client in clients.values()} == {former}
        everywhere(cluster, *(CHANGES[change].format(user, plugin) for change, user in users.items()))
        drain(cluster, int(former[1:]))
        stack.callback(drain, cluster, int(former[1:]), '--off')
        present = writer(running, former)
        assert {change: client.node() for change, client in clients.items()} == {**dict.fromkeys(CHANGES, 'ended'), 'unchanged': present}


OLD, NEW, OWN = (f"ed25519 using password('{password}')" for password in ('old', 'new', PASSWORD))
NATIVE = f"mysql_native_password using password('{PASSWORD}')"
# The account's passwords at the login, the statement after it, and whether the session moves.
STORIES = {'added': (OWN, f'alter user {{0}} identified via {NEW} or {OWN}', True),
           'first removed': (f'{OLD} or {OWN}', f'alter user {{0}} identified via {OWN}', True),
           'second removed': (f'{OWN} or {OLD}', f'alter user {{0}} identified via {OWN}', True),
           'own removed': (f'{OLD} or {OWN}', f'alter user {{0}} identified via {OLD}', False),
           'limited': (OWN, 'alter user {0} with max_user_connections 9', True),
           'native added': (NATIVE, f'alter user {{0}} identified via {NEW} or {NATIVE}', True),
           'twin': (OWN, f"create user {{0}}@'127.0.0.1' identified via {OWN}", False),
           'native twin': (NATIVE, f"create user {{0}}@'127.0.0.1' identified via {NATIVE}", False)}


def test_session_moves_while_its_own_account_has_its_own_password(running):
    cluster, former = running[0].cluster, writer(running)
    users = {story: f'story_{number}' for number, story in enumerate(STORIES)}
    everywhere(cluster, *(f'create user {user} identified via {STORIES[story][0]}' for story, user in users.items()))
    with ExitStack() as stack:
        clients = {story: stack.enter_context(CommandLineClient(running[0], user)) for story, user in users.items()}
        assert {client.node() for client in clients.values()} == {former}
        everywhere(cluster, *(STORIES[story][1].format(user) for story, user in users.items()))
        drain(cluster, int(former[1:]))
        stack.callback(drain, cluster, int(former[1:]), '--off')
        present = writer(running, former)
        assert {story: client.node() for story, client in clients.items()} \
            == {story: present if moves else 'ended' for story, (_, _, moves) in STORIES.items()}


SETTERS = ['do 1', "alter user {0} identified via {1} using password('{2}')", "set password for {0} = password('{2}')",
           "grant usage on *.* to {0} identified via {1} using password('{2}')",
           "create or replace user {0} identified via unix_socket or {1} using password('{2}')"]


@pytest.mark.parametrize('plugin', PLUGINS)
def test_session_moves_whichever_statement_has_set_its_password(running, plugin):
    """Each node draws its own salt. There are several users for each statement, since some salts hold quotes or backslashes."""
    cluster, former = running[0].cluster, writer(running)
    setters = {f'set_{plugin}_{number}': setter for number, setter in enumerate(SETTERS * 6)}
    everywhere(cluster, *(f"create user {user} identified via {plugin} using password('{PASSWORD}')" for user in setters),
               *(setter.format(user, plugin, PASSWORD) for user, setter in setters.items()))
    with ExitStack() as stack:
        clients = {user: stack.enter_context(CommandLineClient(running[0], user)) for user in setters}
        assert {client.node() for client in clients.values()} == {former}
        drain(cluster, int(former[1:]))
        stack.callback(drain, cluster, int(former[1:]), '--off')
        present = writer(running, former)
        assert {user: client.node() for user, client in clients.items()} == dict.fromkeys(setters, present)


def test_account_that_cannot_move_is_named_once_in_the_log_and_by_the_doctor(running):
    endpoint, cluster = running[0], running[0].cluster
    # This plugin of the package mariadb-test asks its client as PAM does.
    everywhere(cluster, "install soname 'dialog_examples'", f"create user asked identified via three_attempts using '{PASSWORD}'")
    for _ in range(2):
        with CommandLineClient(endpoint, 'asked') as client:
            assert client.node() in ('n1', 'n2', 'n3')
    assert endpoint.said().count("Sessions of user 'asked' end with their server") == 1
    done = subprocess.run([endpoint.program, 'doctor', '--json', '--state', endpoint.options['state'], cluster.socket(1)],
                          stdout=subprocess.PIPE, text=True, check=False)
    assert [finding['text'].split(': ')[1] for finding in json.loads(done.stdout)['findings'] if finding['subject'] == 'accounts'] \
        == ['`asked`@`%` (three_attempts).']


def test_session_survives_a_killed_server(running):
    with CommandLineClient(running[0], 'curve') as client:
        former = client.node()
        running[0].cluster.kill(int(former[1:]))
        assert client.node() in {'n1', 'n2', 'n3'} - {former}
