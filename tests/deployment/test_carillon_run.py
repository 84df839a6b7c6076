# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""`carillon run` in namespaces that look like the image to it. tests/deployment/container tests the image itself."""
import signal
import subprocess
from pathlib import Path

import pytest

from rig import HERE, ROOT, until

PASSWORD = 'it\'s "$HOME" \\ `id` ; ä'
LIKE_THE_IMAGE = '''
place=$1 && shift
mount --bind "$place/etc" /etc/mysql
mount -t tmpfs tmpfs /run
mount -t tmpfs tmpfs /var/lib
mkdir /run/mysqld /var/lib/mysql
mount --bind "$place/volume" /var/lib/mysql
ln -s /run/mysqld/carillon /var/lib/carillon
ip link set lo up
exec "$place/dist/bin/carillon" run "$@"
'''


@pytest.fixture(scope='module', name='container')
def container_command(shared_place):
    subprocess.run([f'{HERE}/stage-dist', shared_place], check=True)
    for directory in 'etc/conf.d', 'volume':
        Path(shared_place, directory).mkdir(parents=True)
    settings = Path(ROOT, 'packaging/container/my.cnf').read_text(encoding='utf-8')
    Path(shared_place, 'etc/my.cnf').write_text(settings.replace('/usr/lib/carillon/', f'{shared_place}/dist/lib/'), encoding='utf-8')
    return lambda *variables: ['unshare', '--mount', '--net', 'env', *variables, 'sh', '-ec', LIKE_THE_IMAGE, '-', shared_place]


@pytest.mark.parametrize('variables, words', [
    (['CARILLON_NODES=a,b,c'], 'cannot read /etc/carillon/tls/tls.crt'),
    (['CARILLON_NODES=a', 'CARILLON_TLS_DIR=none'], 'set CARILLON_EXPECT'),
    (['CARILLON_NODES=a?pc.bootstrap=1'], 'expected host names'),
    (['MARIADB_PASSWORD=a', 'MARIADB_PASSWORD_FILE=/etc/passwd'], 'both MARIADB_PASSWORD and MARIADB_PASSWORD_FILE'),
    (['MARIADB_MASTER_HOST=a'], 'no asynchronous replication'),
])
def test_mistakes_are_named(container, variables, words):
    done = subprocess.run(container(*variables), capture_output=True, text=True, check=False, timeout=60)
    assert done.returncode == 1 and words in done.stderr, done.stderr


def test_first_start_makes_the_accounts_and_sigterm_stops_the_node(container, shared_place):
    log = Path(shared_place, 'run.log')
    with log.open('w') as output:
        node = subprocess.Popen([*container('MARIADB_RANDOM_ROOT_PASSWORD=yes', 'MARIADB_DATABASE=shop', 'MARIADB_USER=app',
                                            f'MARIADB_PASSWORD={PASSWORD}', 'MARIADB_INITDB_SKIP_TZINFO=yes'),
                                 '--innodb-log-file-size=8M'], stdout=output, stderr=output)

    def inside(*command):
        return subprocess.run(['nsenter', f'--target={node.pid}', '--mount', '--net', *command], capture_output=True, text=True,
                              check=False)

    def is_ready():
        assert node.poll() is None, log.read_text()
        return inside(f'{shared_place}/dist/bin/carillon', 'run', 'ready').returncode == 0
    try:
        until(is_ready, 'the node is ready', 300, 0.3)
        asked = inside('env', f'MYSQL_PWD={PASSWORD}', 'mariadb', '--host=127.0.0.1', '--port=3307', '--user=app', 'shop', '-Ne',
                       'create table t (id int primary key); insert into t values (7) returning id, @@wsrep_on')
        assert asked.stdout == '7\t1\n', asked.stderr
    finally:
        node.send_signal(signal.SIGTERM)
        status = node.wait()
    assert status == 0
    assert PASSWORD not in log.read_text()


def test_secrets_are_private_and_made_once(tmp_path):
    def make():
        subprocess.run([f'{ROOT}/dist/bin/carillon', 'run', 'secrets', tmp_path], check=True)
        return {file.name: (file.stat().st_mode & 0o777, file.read_bytes()) for file in tmp_path.iterdir()}
    first = make()
    assert {name: mode for name, (mode, _) in first.items()} == dict.fromkeys(
        ('ca.crt', 'tls.crt', 'tls.key', 'password', 'root-password', 'http-token'), 0o600)
    assert make() == first
