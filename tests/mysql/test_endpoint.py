# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Logins through endpoints before stock MySQL, and what only MySQL has in a session.

`SERVER_KIND=mysql pytest-3 tests/endpoint` runs the tests that both kinds of server share.
"""
import itertools
import json
import socket
import ssl
import struct
import subprocess
from contextlib import closing, contextmanager

import pymysql
import pytest

from rig import mysql, passwords, until
from rig.attribute_client import AttributeClient
from rig.endpoints import HOST, drain, writer
from rig.host import SERVER_USER
from rig.raw_client import ERROR, UTF8, RawClient, packet, query
from rig.socket_client import COM_CHANGE_USER, SocketClient, final_answer, login_without_password

DENIED, BAD_HANDSHAKE, MUST_CHANGE_PASSWORD, SESSION_ENDED, INSECURE, GONE = 1045, 1043, 1820, 1927, 3159, (2006, 2013)
# For an unknown account, MySQL pretends a plugin of its choice, which may be the one that is switched off.
PLUGIN_NOT_LOADED = 1524
PASSWORD, ELSEWHERE, BALANCER = 'secret', '127.0.0.9', '127.0.0.7'

pytestmark = [pytest.mark.mysql_settings(plugin_load_add='mysql_clone.so;auth_socket.so'),
              pytest.mark.endpoint_options(proxy_networks=BALANCER)]
numbers = itertools.count()


def value(connection, *statements):
    with connection.cursor() as cursor:
        for statement in statements:
            cursor.execute(statement)
        return (cursor.fetchone() or [None])[0]


def error_of(action, *arguments, **options):
    with pytest.raises(pymysql.MySQLError) as caught:
        action(*arguments, **options)
    return caught.value.args[0]


def unverified():
    context = ssl.create_default_context()
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    return context


class Shop:
    """A new account with a schema of its own name, and an endpoint whose server is not the writer."""

    def __init__(self, endpoints):
        self.endpoints, self.cluster, self.user = endpoints, endpoints[0].cluster, f'app{next(numbers)}'
        with endpoints[0].connect() as client:
            self.writer = self.place(client)
        self.endpoint = endpoints[self.writer % 3]
        self.everywhere(f'create database {self.user}', f'create table {self.user}.t (id int primary key, n int)',
                        f"create user {self.user} identified by '{PASSWORD}'", f'grant all on {self.user}.* to {self.user}')

    def everywhere(self, *statements):
        self.cluster.sql(self.writer, *statements)
        for node in self.cluster.nodes:
            self.cluster.drained(node)

    def connect(self, **options):
        return self.endpoint.connect(**{'user': self.user, 'password': PASSWORD, 'database': self.user, **options})

    def place(self, client):
        return int(value(client, 'select @@wsrep_node_name')[1:])

    @contextmanager
    def elsewhere(self, client):
        """The session is at the server beside its endpoint, which has never seen its password."""
        def has_moved():
            value(client, 'commit', 'start transaction read only')
            return self.place(client) == self.endpoint.node
        until(has_moved, 'a read-only transaction runs beside the endpoint')
        yield
        value(client, 'commit')


@pytest.fixture
def shop(shared_mysql_endpoints):
    return Shop(shared_mysql_endpoints)


HEADER = f'PROXY TCP4 {ELSEWHERE} 127.0.0.1 1 1\r\n'.encode()


@pytest.mark.parametrize('system_user, name, first_line, expected', [
    (SERVER_USER, 'carillon-vouches', HEADER, 0),
    (SERVER_USER, 'carillon-relays', HEADER, DENIED),
    (SERVER_USER, 'carillon-relays', b'OWN\r\n', BAD_HANDSHAKE),
    (SERVER_USER, 'carillon-vouches', b'PROXY UNKNOWN\r\n', BAD_HANDSHAKE),
    (SERVER_USER, 'carillon-vouches', b'x' * 300, BAD_HANDSHAKE),
    (SERVER_USER, '', b'', DENIED),
    pytest.param('root', 'carillon-vouches', HEADER, DENIED, marks=[pytest.mark.full, pytest.mark.root]),
    pytest.param('nobody', 'carillon-vouches', HEADER, DENIED, marks=[pytest.mark.full, pytest.mark.root]),
    pytest.param('nobody', 'carillon-vouches', b'OWN\r\n', DENIED, marks=[pytest.mark.full, pytest.mark.root]),
    pytest.param('nobody', 'carillon-relays', HEADER, DENIED, marks=[pytest.mark.full, pytest.mark.root])])
def test_only_the_endpoint_gets_in_without_a_password_or_names_an_address(shop, system_user, name, first_line, expected):
    with SocketClient(shop.cluster.socket(1), system_user, name) as client:
        try:
            client.send(first_line)
        except BrokenPipeError:
            assert system_user != SERVER_USER  # the server has refused at once, and its error can still be read
        greeting = client.packet()
        if greeting[0] != ERROR:
            client.send(login_without_password(shop.user, passwords.CACHING_SHA2))
        assert (int.from_bytes(greeting[1:3], 'little') if greeting[0] == ERROR else final_answer(client)) == expected


@pytest.mark.parametrize('way', ['server', 'endpoint'])
def test_header_of_a_client_changes_no_address(shop, way):
    with RawClient((HOST, shop.endpoint.port if way == 'endpoint' else shop.cluster.base + 1)) as client:
        client.packet()
        client.send(HEADER + login_without_password('root', passwords.CACHING_SHA2))
        try:
            assert final_answer(client) != 0
        except ConnectionResetError:
            assert way == 'server'  # it has not read the rest


def test_change_of_user_needs_the_password_also_where_the_endpoint_has_vouched(shop):
    shop.everywhere(f"create user {shop.user}_admin identified by 'other'")
    with SocketClient(shop.cluster.socket(1), SERVER_USER, 'carillon-vouches') as client:
        client.send(HEADER)
        client.packet()
        client.send(login_without_password(shop.user, passwords.CACHING_SHA2))
        assert final_answer(client) == 0
        client.send(packet(bytes([COM_CHANGE_USER]) + f'{shop.user}_admin\0\0\0'.encode() + struct.pack('<H', UTF8) + b'other\0'))
        assert final_answer(client) == DENIED


def test_account_that_trusts_the_endpoints_process_is_refused(shop):
    shop.everywhere(f"create user {shop.user}_local identified with auth_socket as '{SERVER_USER}'")
    assert error_of(shop.endpoint.connect, user=f'{shop.user}_local') == DENIED
    assert error_of(shop.endpoint.connect, user=SERVER_USER) == DENIED
    said = php(shop, f"try {{ $link->change_user('{shop.user}_local', '', null); }} catch (Exception $error) {{ echo $error->getCode(); }}")
    assert said == str(DENIED)


def php(shop, program, flags='0'):
    done = subprocess.run(['php', '-r', f"""$link = mysqli_init();
        $link->real_connect('{HOST}', '{shop.user}', '{PASSWORD}', '{shop.user}', {shop.endpoint.port}, null, {flags}); {program}"""],
                          capture_output=True, text=True, timeout=60, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


@pytest.mark.parametrize('plugin', ['caching_sha2_password', 'sha256_password'])
@pytest.mark.parametrize('tls', [False, True], ids=['clear', 'tls'])
def test_session_logs_in_and_moves(shop, plugin, tls):
    shop.everywhere(f"alter user {shop.user} identified with {plugin} by '{PASSWORD}'")
    assert error_of(shop.connect, password='wrong', ssl=unverified() if tls else None) == DENIED
    for _ in ('the server is shown the password', 'the server has it in its cache'):
        with shop.connect(ssl=unverified() if tls else None) as client, shop.elsewhere(client):
            assert value(client, 'select current_user()') == f'{shop.user}@%'


@pytest.mark.parametrize('flags', ['0', 'MYSQLI_CLIENT_SSL | MYSQLI_CLIENT_SSL_DONT_VERIFY_SERVER_CERT'], ids=['clear', 'tls'])
def test_session_changes_its_user_and_moves(shop, flags):
    shop.everywhere(f"create user {shop.user}_next identified by 'other'")
    change = f"""$link->change_user('{shop.user}_next', 'other', null); $end = time() + 20;
        do {{
            $link->query('start transaction read only');
            $said = $link->query("select concat(current_user(), ' ', @@wsrep_node_name, ' ')")->fetch_row()[0];
            $link->commit();
        }} while (str_ends_with($said, ' n{shop.writer} ') && time() < $end);
        echo $said; $link->query('do 1');"""
    assert php(shop, change * 2, flags) == f'{shop.user}_next@% n{shop.endpoint.node} ' * 2


def test_mysqls_own_client_logs_in_with_and_without_tls(shop):
    for options in (['--ssl-mode=DISABLED', '--get-server-public-key'], ['--ssl-mode=REQUIRED']):
        shop.everywhere('flush privileges')  # empties the cache of passwords
        command = [mysql.HOME / 'bin/mysql', '--no-defaults', f'-h{HOST}', f'-P{shop.endpoint.port}', f'-u{shop.user}', *options]
        done = subprocess.run([*command, '-Ne', 'select user()'], env={'MYSQL_PWD': PASSWORD}, capture_output=True, text=True, timeout=60,
                              check=False)
        assert done.stdout == f'{shop.user}@{HOST}\n', done.stderr


def test_grants_go_by_the_clients_own_address(shop):
    shop.everywhere(f"create user {shop.user}@'{ELSEWHERE}' identified by 'from there'",
                    f'grant all on {shop.user}.* to {shop.user}@{ELSEWHERE}')
    assert error_of(shop.connect, password='from there') == DENIED
    assert error_of(shop.endpoint.connect, user='root', bind_address=ELSEWHERE) in (DENIED, PLUGIN_NOT_LOADED)
    with shop.connect(password='from there', bind_address=ELSEWHERE) as client, shop.elsewhere(client):
        assert value(client, "select concat(user(), ' ', current_user())") == f'{shop.user}@{ELSEWHERE} {shop.user}@{ELSEWHERE}'
        assert value(client, 'select host from performance_schema.processlist where id = connection_id()') == ELSEWHERE


def test_late_header_of_a_load_balancer_counts(shop):
    shop.everywhere(f"create user {shop.user}@'{ELSEWHERE}'")
    client = RawClient.__new__(RawClient)
    client.socket = socket.create_connection((HOST, shop.endpoint.port), 20, (BALANCER, 0))
    with client:
        client.packet()
        client.send(HEADER + login_without_password(shop.user, passwords.CACHING_SHA2))
        assert final_answer(client) == 0
        client.send(query('select current_user()'))
        assert [client.packet() for _ in range(4)][-1][1:] == f'{shop.user}@{ELSEWHERE}'.encode()


def test_secure_transport_is_required_of_the_client(shop):
    shop.cluster.sql(shop.writer, 'set global require_secure_transport = on')
    try:
        assert error_of(shop.connect) == INSECURE
        shop.connect(ssl=unverified()).close()
    finally:
        shop.cluster.sql(shop.writer, 'set global require_secure_transport = off')


def test_expired_password_can_be_changed(shop):
    shop.everywhere(f'alter user {shop.user} password expire')
    said = php(shop, """try { $link->query('select 1'); } catch (Exception $error) { echo $error->getCode(), ' '; }
        $link->query("set password = 'new'"); echo $link->query('select 7')->fetch_row()[0];""",
               'MYSQLI_CLIENT_CAN_HANDLE_EXPIRED_PASSWORDS')
    assert said == f'{MUST_CHANGE_PASSWORD} 7'


def test_roles_and_limits_hold_at_the_next_server(shop):
    role = f'{shop.user}_role'
    shop.everywhere(f'create role {role}, {role}2', f'grant {role}, {role}2 to {shop.user}', f'set default role {role} to {shop.user}',
                    f'alter user {shop.user} with max_user_connections 7')
    with shop.connect() as client:
        with shop.elsewhere(client):
            assert value(client, "select concat(current_role(), ' ', @@max_user_connections)") == f'`{role}`@`%` 7'
        value(client, 'set role all', 'insert into t values (1, 0)')
        with shop.elsewhere(client):
            assert value(client, 'select current_role()') == f'`{role}`@`%`,`{role}2`@`%`'


VALUES = ('1 + 1', 'cast(18446744073709551615 as unsigned)', '1.50 * 1', '1e0 / 3', "concat(_latin1 X'E4', '')", "unhex('00ff')",
          'nullif(1, 1)')


def test_computed_user_variables_move_with_their_types(shop):
    names = [f'@v{number}' for number in range(len(VALUES))]
    with shop.connect() as client, client.cursor() as cursor:
        def state():
            cursor.execute('select ' + ', '.join(f'{name}, collation({name})' for name in names))
            return cursor.fetchall(), [column[1] for column in cursor.description]
        value(client, 'set ' + ', '.join(f'{name} = {each}' for name, each in zip(names, VALUES)))
        before = state()
        with shop.elsewhere(client):
            assert state() == before


def test_string_with_a_quote_hides_no_statement_of_a_routine(shop):
    """MySQL's information schema shows this string without its escape."""
    shop.everywhere(f"create procedure {shop.user}.p(a enum('x)')) comment 'one\ntwo' begin do 'it''s'; select 7 into @n; do 'it''s'; end")
    with shop.connect() as client:
        value(client, 'call p(null)', 'delete from t')
        with shop.elsewhere(client):
            assert value(client, 'select @n') == 7


def test_connection_that_blocks_an_applier_goes_on(shop):
    """The plugin closes it after a second, which is no KILL of an operator's."""
    with shop.connect() as client:
        value(client, 'insert into t values (1, 0)', 'begin', 'update t set n = n + 1')
        shop.cluster.drained(shop.endpoint.node)
        shop.cluster.sql(shop.endpoint.node, f'update {shop.user}.t set n = 100')
        until(lambda: str(client.thread_id()) in shop.cluster.status(shop.writer, 'wsrep_local_closed_connections').split(','),
              'it is closed')
        assert value(client, 'commit', 'select n from t') == 101
        shop.cluster.sql(shop.writer, f'kill {value(client, "begin", "select connection_id()")}')
        assert error_of(value, client, 'select 1') in (SESSION_ENDED, *GONE)


WHO = "mysql_query_attribute_string('who')"


@pytest.fixture(scope='module')
def attribute_function(shared_mysql_endpoints):
    for node in shared_mysql_endpoints[0].cluster.nodes:
        shared_mysql_endpoints[0].cluster.sql(node, 'set wsrep_on = off', "install component 'file://component_query_attributes'")


@pytest.fixture
def clerk(shop, attribute_function):
    shop.everywhere(f"alter user {shop.user} identified by ''",
                    f'create table {shop.user}.audit (id int auto_increment primary key, n int, who varchar(20))')
    with AttributeClient((HOST, shop.endpoint.port), shop.user) as client:
        assert client.query(f'use {shop.user}') == 'ok'
        yield client


def test_mysqls_own_client_sends_its_query_attributes(shop, attribute_function):
    command = [mysql.HOME / 'bin/mysql', '--no-defaults', f'-h{HOST}', f'-P{shop.endpoint.port}', f'-u{shop.user}', '-N']
    done = subprocess.run(command, input=f'query_attributes a b who Ann\nselect {WHO};\nselect {WHO};\n', env={'MYSQL_PWD': PASSWORD},
                          capture_output=True, text=True, timeout=60, check=False)
    assert done.stdout == 'Ann\nNULL\n', done.stderr


def test_query_attributes_come_through_a_replay(shop, clerk):
    insert = clerk.prepare(f'insert into audit (n, who) values (?, {WHO})')
    without_parameters = clerk.prepare(f'insert into audit (n, who) values (3, {WHO})')
    said = [clerk.query('insert into t values (1, 0)'), clerk.query('begin', who='nobody'),
            clerk.query(f'insert into audit (n, who) values (1, {WHO})', number=7, nothing=None, who='Ann'),
            clerk.execute(insert, [2], {'nothing': None, 'who': 'Bob'}), clerk.execute(without_parameters, [], {'who': 'Cy'}),
            clerk.query(f'replace into audit (n, who) values (4, {WHO})', who='Di'),  # the replay has another text
            clerk.execute(insert, [5], {}), clerk.query('update t set n = n + 1')]
    replayed = shop.endpoint.figure('replayed') + shop.endpoint.figure('moved')
    shop.cluster.drained(shop.endpoint.node)
    shop.cluster.sql(shop.endpoint.node, f'update {shop.user}.t set n = 100')
    assert {*said, clerk.query('commit')} == {'ok'}
    assert shop.endpoint.figure('replayed') + shop.endpoint.figure('moved') > replayed
    assert clerk.query("select group_concat(n, ifnull(who, '-') order by id) from audit") == '1Ann,2Bob,3Cy,4Di,5-'


def test_query_attributes_come_through_a_move(shop, clerk):
    select = clerk.prepare(f"select concat(? + 1, ?, ifnull({WHO}, '-'))")
    assert clerk.execute(select, [1, 'a'], {'who': 'Ann'}) == '2aAnn'

    def has_moved():
        assert clerk.query('commit') == clerk.query('start transaction read only', who='nobody') == 'ok'
        return clerk.query(f'select concat(@@wsrep_node_name, {WHO})', who='Bob') == f'n{shop.endpoint.node}Bob'
    until(has_moved, 'a read-only transaction runs beside the endpoint')
    assert clerk.execute(select, [2, 'b'], {}, has_types=False) == '3b-'
    assert clerk.execute(select, [3, 'c'], {'who': 'Cy'}) == '4cCy'


@pytest.mark.full
def test_query_attributes_of_long_and_malformed_statements(clerk):
    assert clerk.query(f"select concat({WHO}, length('{'x' * 17_000_000}'))", who='Ann') == 'Ann17000000'
    assert clerk.query(f'select {WHO}', before='x' * 2_000_000, who='Bob') == 'Bob'
    assert clerk.query('kill query 999999', who='Ann') == 'error 1094'
    clerk.command(b'\3\5\1select 1')
    assert clerk.result(0) == 'error 1835'


@pytest.mark.full
def test_doctor_misses_the_account_of_the_endpoint(shop):
    def findings():
        directory = shop.cluster.directory(1)
        done = subprocess.run([shop.endpoint.program, 'doctor', '--json', '--server-config', directory / 'my.cnf', '--state',
                               directory / 'state', '--user=root', shop.cluster.socket(1)],
                              stdout=subprocess.PIPE, text=True, check=False)
        return [finding for finding in json.loads(done.stdout)['findings'] if finding['subject'] == 'accounts']
    shop.everywhere(f"drop user '{SERVER_USER}'@localhost")
    finding, = findings()
    shop.everywhere(*finding['type'].rstrip(';').split(';'))
    assert findings() == []


RETAIN, DISCARD = "alter user {0} identified by 'other' retain current password", 'alter user {0} discard old password'
HARMLESS = {'unchanged': 'do 1', 'retained': RETAIN, 'former discarded': DISCARD, 'limited': 'alter user {0} with max_user_connections 9'}
CHANGES = {**HARMLESS, 'locked': 'alter user {0} account lock', 'expired': 'alter user {0} password expire',
           'password': "alter user {0} identified by 'other'", 'same password': f"alter user {{0}} identified by '{PASSWORD}'",
           'discarded': f'{RETAIN}; {DISCARD}', 'replaced beside the former': "alter user {0} identified by 'other'",
           'dropped': 'drop user {0}', 'needs TLS': 'alter user {0} require ssl',
           'other host': "create user {0}@'127.0.0.1' identified by 'other'",
           'twin': "create user {0}@'127.0.0.1' identified with caching_sha2_password as 0x{1}"}


def test_session_moves_while_its_own_account_has_its_own_password(shop):
    users = {change: f'{shop.user}_{number}' for number, change in enumerate(CHANGES)}
    shop.everywhere(*(f"create user {user} identified by '{PASSWORD}' failed_login_attempts 1 password_lock_time 1"
                      for user in users.values()),
                    *(f"alter user {users[change]} identified by '{PASSWORD}' retain current password"
                      for change in ('former discarded', 'replaced beside the former')))
    (twins_hash,), = shop.cluster.sql(shop.writer, f"select hex(authentication_string) from mysql.user where user = '{users['twin']}'")
    clients = {change: shop.endpoint.connect(user=user, password=PASSWORD) for change, user in users.items()}
    shop.everywhere(*(statement.format(user, twins_hash) for change, user in users.items() for statement in CHANGES[change].split('; ')))
    drain(shop.cluster, shop.writer)
    try:
        writer(shop.endpoints, f'n{shop.writer}')
        for change in HARMLESS:
            with closing(clients.pop(change)) as client:
                assert shop.place(client) != shop.writer, change
        assert {change: error_of(shop.place, client) in (SESSION_ENDED, *GONE) for change, client in clients.items()} \
            == dict.fromkeys(clients, True)
        shop.endpoint.connect(user=users['password'], password='other').close()  # the attempt to move has not counted as a failed login
    finally:
        drain(shop.cluster, shop.writer, '--off')
