# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Clients with TLS, clients that compress, and HAProxy's checks, at an endpoint whose configuration says nothing of TLS.

The servers have no certificate of their own, unless they make one as MariaDB 11.4 does. Debian's packages: php-cli, php-mysql, haproxy.
"""
import csv
import hashlib
import socket
import ssl
import struct
import subprocess
from contextlib import suppress

import pymysql
import pytest

from rig import until
from rig.endpoints import HOST, Endpoint
from rig.host import give_to_server
from rig.raw_client import CAPABILITIES, LOGIN, OK, TLS, UTF8, RawClient, packet, tls_request

# A single handshake that fails blocks its client's address. Servers block only where they look up names, and never 127.0.0.1.
# With RES_OPTIONS the server asks no DNS server for the balancer's name: one that does not answer would delay each greeting by 10 s.
# One compressed statement is longer than a packet of the protocol.
pytestmark = [pytest.mark.mariadb,
              pytest.mark.servers(NODES='1', SSL='1', RES_OPTIONS='attempts:0',
                                  EXTRA='--skip-name-resolve=OFF --max-allowed-packet=64M '
                                  '--max-connect-errors=1 --performance-schema=ON --plugin-load-add=auth_ed25519')]
PASSWORD = 'secret'
BALANCER = '127.0.0.7'


@pytest.fixture(scope='module')
def endpoint(shared_cluster):
    shared_cluster.sql(1, 'create database shop', 'create table shop.notes (id int primary key, note longtext)',
                       f"create user app identified by '{PASSWORD}'", 'grant all on shop.* to app',
                       f"create user curve identified via ed25519 using password('{PASSWORD}')", 'create user probe')
    with Endpoint(shared_cluster, 1, ssl_cert='', ssl_key='', proxy_networks=BALANCER) as running:
        yield running


def run(*command):
    done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True, timeout=60, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout.strip()


def mariadb(endpoint, *arguments):
    """By a name, since clients of MariaDB 11.4 verify no certificate at 127.0.0.1."""
    return run('mariadb', '--no-defaults', '--protocol=tcp', '-hlocalhost', f'-P{endpoint.port}', '-N', *arguments)


def unverified():
    context = ssl.create_default_context()
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    return context


@pytest.mark.parametrize('user, password', [('app', PASSWORD), ('curve', PASSWORD), ('probe', '')])
def test_command_line_client_connects_with_tls_by_default(endpoint, user, password):
    assert 'Cipher in use is TLS_' in mariadb(endpoint, f'-u{user}', *([f'-p{password}'] if password else []), '-e', 'status')


@pytest.mark.parametrize('tls', [False, True])
def test_driver_chooses_whether_it_uses_tls(endpoint, tls):
    with endpoint.connect(user='app', password=PASSWORD, ssl=unverified() if tls else None) as connection, connection.cursor() as cursor:
        cursor.execute('select current_user()')
        assert cursor.fetchall() == (('app@%',),)


def test_self_signed_certificate_is_proven_by_the_password(endpoint):
    assert_proof_of_certificate(endpoint)


@pytest.mark.full
def test_certificate_of_a_private_ca_is_proven_by_the_password(cluster, place):
    """The image and the chart make such a certificate, and most clients are not given its CA."""
    for name, signer in (('ca', ()), ('leaf', ('-CA', f'{place}/ca.crt', '-CAkey', f'{place}/ca.key'))):
        run('openssl', 'req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-subj', f'/CN={name}', *signer,
            '-keyout', f'{place}/{name}.key', '-out', f'{place}/{name}.crt')
    give_to_server(f'{place}/leaf.key')
    cluster.sql(1, f"create user app identified by '{PASSWORD}'")
    with Endpoint(cluster, 1, ssl_cert=f'{place}/leaf.crt', ssl_key=f'{place}/leaf.key') as endpoint:
        assert_proof_of_certificate(endpoint)


def assert_proof_of_certificate(endpoint):
    with RawClient((HOST, endpoint.port)) as client:
        greeting = client.packet().split(b'\0', 1)[1]
        scramble = greeting[4:12] + greeting[31:43]
        client.send(tls_request())
        client.socket = unverified().wrap_socket(client.socket)
        once = hashlib.sha1(PASSWORD.encode()).digest()
        stored = hashlib.sha1(once).digest()
        answer = bytes(one ^ other for one, other in zip(once, hashlib.sha1(scramble + stored).digest()))
        client.send(packet(struct.pack(LOGIN, CAPABILITIES | TLS, 1 << 24, UTF8) + b'app\0\x14' + answer + b'mysql_native_password\0', 2))
        fingerprint = hashlib.sha256(client.socket.getpeercert(True)).digest()
        said = client.packet()
    assert said[0] == OK
    assert said[8:] == b'\x01' + hashlib.sha256(stored + scramble + fingerprint).hexdigest().upper().encode()


@pytest.mark.parametrize('tls', ['--ssl', '--skip-ssl'])
def test_command_line_client_loads_a_file_with_compression(endpoint, tmp_path, tls):
    rows = tmp_path / 'rows'
    rows.write_text(''.join(f'{number}\t{hashlib.sha256(bytes(number % 99)).hexdigest()}\n' for number in range(30000)))
    said = mariadb(endpoint, '-uapp', f'-p{PASSWORD}', tls, '--compress', '--local-infile', '--delimiter=//', 'shop', '-e',
                   f"delete from notes; select 1; load data local infile '{rows}' into table notes; select * from notes order by id //")
    assert said == '1\n' + rows.read_text().strip()


@pytest.mark.full
@pytest.mark.parametrize('flags', ['MYSQLI_CLIENT_COMPRESS', 'MYSQLI_CLIENT_COMPRESS | MYSQLI_CLIENT_SSL_DONT_VERIFY_SERVER_CERT '
                                   '| MYSQLI_CLIENT_SSL'], ids=['clear', 'tls'])
def test_php_works_with_compression(endpoint, flags):
    """PHP compresses whether that was offered or not."""
    program = f"""
        $link = mysqli_init();
        $link->real_connect('{HOST}', 'app', '{PASSWORD}', 'shop', {endpoint.port}, null, {flags});
        foreach ([1, 60, 70000, 17000000] as $length) {{
            $text = substr(str_repeat(bin2hex(random_bytes(40000)), 213), 0, $length);
            echo $link->query("select '$text' as text")->fetch_row()[0] === $text ? 'same ' : 'differs ';
        }}
        echo count($link->execute_query('select seq from seq_1_to_50000 where seq > ?', [10])->fetch_all()), ' ';
        try {{ $link->query('select nothing'); }} catch (mysqli_sql_exception $error) {{ echo $error->getCode(), ' '; }}
        $link->change_user('probe', '', null);
        echo $link->query('select current_user()')->fetch_row()[0];"""
    assert run('php', '-d', 'memory_limit=512M', '-d', 'mysqlnd.net_read_timeout=30', '-r', program) == \
        'same same same same 49990 1054 probe@%'


def haproxy_checks(control):
    """The result of the last check of each backend's server."""
    with suppress(FileNotFoundError, ConnectionRefusedError), socket.socket(socket.AF_UNIX) as asking:
        asking.connect(control)
        asking.sendall(b'show stat\n')
        with asking.makefile() as answer:
            return {row['# pxname']: row['check_status'].lstrip('* ') for row in csv.DictReader(answer) if row['svname'] == 'endpoint'}
    return {}


def test_client_gets_the_guards_refusal_and_keeps_its_session(endpoint):
    """The number 1180 otherwise means an unknown outcome, for which the endpoint suspects its server."""
    with endpoint.connect(user='app', password=PASSWORD, database='shop') as connection, connection.cursor() as cursor:
        for statement in ('create table stock (id int primary key)', 'insert into stock values (1)', 'create temporary table own (a int)'):
            cursor.execute(statement)
        with pytest.raises(pymysql.MySQLError, match=r'1180, .Carillon refuses this: '):
            cursor.execute('alter table stock add author int default connection_id()')
        cursor.execute('select * from stock union all select * from own')
        assert cursor.fetchall() == ((1,),)


def test_haproxy_checks_pass_and_block_no_host(endpoint, place):
    forms = {'anonymous': '', 'user': 'user probe', 'pre41': 'user probe pre-41', 'post41': 'user probe post-41',
             'denied': 'user app', 'denied41': 'user app pre-41'}
    backends = {f'{name}-{header}': f"""
        backend {name}-{header}
            option mysql-check {form}
            server endpoint {HOST}:{endpoint.port} source {BALANCER} check inter 300 {header.replace('plain', '')}"""
                for name, form in forms.items() for header in ('plain', 'send-proxy', 'send-proxy-v2')}
    with open(f'{place}/haproxy.cfg', 'w', encoding='utf-8') as file:
        file.write(f"""
        global
            stats socket {place}/control
        defaults
            mode tcp
            timeout connect 10s
            timeout check 10s
            timeout server 10s{''.join(backends.values())}\n""")
    expected = {name: 'L7STS' if name.startswith('denied') else 'L7OK' for name in backends}
    cluster = endpoint.cluster
    before = int(cluster.status(1, 'Connections'))
    with subprocess.Popen(['haproxy', '-db', '-q', '-f', f'{place}/haproxy.cfg']) as haproxy:
        try:
            until(lambda: 'INI' not in (haproxy_checks(f'{place}/control') or {'': 'INI'}).values(), 'HAProxy has checked')
            until(lambda: int(cluster.status(1, 'Connections')) > before + 6 * len(backends), 'HAProxy has checked again', pause=0.2)
            assert haproxy_checks(f'{place}/control') == expected
        finally:
            haproxy.terminate()
    assert cluster.sql(1, 'select ip, sum_connect_errors from performance_schema.host_cache') == ((BALANCER, 0),)
    endpoint.connect(user='app', password=PASSWORD, bind_address=BALANCER).close()


@pytest.mark.full
def test_tls_can_be_turned_off(endpoint):
    endpoint.stop()
    try:
        with Endpoint(endpoint.cluster, 1, ssl='off', ssl_cert='', ssl_key='') as clear, clear.connect() as connection:
            assert not connection.server_capabilities & pymysql.constants.CLIENT.SSL
    finally:
        endpoint.__enter__()
