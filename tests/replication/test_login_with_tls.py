# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The commands that speak SQL verify a server's certificate, and show their own, when the server's client would with the same options."""
import json
import subprocess

import pytest

from rig import ROOT
from rig.host import give_to_server
from rig.plain_server import PlainServer

pytestmark = pytest.mark.full
# The server is no node, which the check learns only after its login.
AFTER_THE_LOGIN = 'not a ready node'


def certify(place, name, signer=None, *extensions):
    signing = ['-CA', f'{signer}.pem', '-CAkey', f'{signer}.key', '-addext', 'basicConstraints=CA:FALSE'] if signer else []
    subprocess.run(['openssl', 'req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-subj', f'/CN={name}',
                    '-keyout', f'{name}.key', '-out', f'{name}.pem', *signing, *extensions], cwd=place, check=True, capture_output=True)
    give_to_server(f'{place}/{name}.key')


@pytest.fixture(scope='module')
def server(shared_place):
    for authority in ('ca', 'other'):
        certify(shared_place, authority)
    certify(shared_place, 'server', 'ca', '-addext', 'subjectAltName=DNS:localhost')
    certify(shared_place, 'client', 'ca')
    subprocess.run('mkdir hashed && cp ca.pem hashed && openssl rehash hashed', shell=True, cwd=shared_place, check=True)
    files = {'ca': 'ca.pem', 'cert': 'server.pem', 'key': 'server.key'}
    with PlainServer(f'{shared_place}/server', *(f'--ssl-{option}={shared_place}/{file}' for option, file in files.items())) as running:
        subprocess.run(['mariadb', '--no-defaults', '-uroot', '-S', running.socket, '-e',
                        "create user anybody@'127.0.0.1', certified@'127.0.0.1'; alter user certified@'127.0.0.1' require x509"],
                       check=True)
        yield running


@pytest.mark.parametrize(('host', 'lines', 'outcome'), [
    ('127.0.0.1', '', AFTER_THE_LOGIN),
    ('localhost', 'ssl-verify-server-cert;ssl-ca=ca.pem', AFTER_THE_LOGIN),
    ('localhost', 'ssl-verify-server-cert;ssl-capath=hashed', AFTER_THE_LOGIN),
    ('localhost', 'ssl-verify-server-cert', 'certificat'),
    ('localhost', 'ssl-verify-server-cert;ssl-ca=other.pem', 'certificat'),
    ('127.0.0.1', 'ssl-verify-server-cert;ssl-ca=ca.pem', 'verification failed'),
    ('127.0.0.1', 'ssl-ca=ca.pem', AFTER_THE_LOGIN),
    ('127.0.0.1', 'user=certified', 'Access denied'),
    ('127.0.0.1', 'user=certified;ssl-cert=client.pem;ssl-key=client.key', AFTER_THE_LOGIN)])
def test_option_file_decides(shared_place, server, host, lines, outcome):
    done = subprocess.run([f'{ROOT}/dist/bin/carillon', 'check', '--json', '--defaults-file=/dev/stdin', f'{host}:{server.port}'],
                          input=f'[client];user=anybody;{lines}'.replace(';', '\n'), cwd=shared_place, capture_output=True, text=True,
                          check=False)
    assert done.returncode == 3 and outcome in json.loads(done.stdout)['unchecked'][0]['reason'], done
