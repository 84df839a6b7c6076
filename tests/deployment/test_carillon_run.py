# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""`carillon run` in namespaces that look like the image to it. tests/deployment/container tests the image itself."""
import signal
import subprocess
from contextlib import contextmanager
from pathlib import Path

import pytest

from rig import HERE, ROOT, mysql, until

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


class Container:
    """The image with this `server`, and a volume."""

    def __init__(self, place, server):
        self.place, self.server, self.volume, self.log = place, server, Path(place, 'volume'), Path(place, 'run.log')
        subprocess.run([f'{HERE}/stage-dist', place], check=True)
        for directory in 'etc/conf.d', 'volume':
            Path(place, directory).mkdir(parents=True)
        settings = Path(ROOT, f'packaging/container/{server}.cnf').read_text(encoding='utf-8')
        self.path = '/usr/sbin:/usr/bin'
        if server == 'mysql':
            mysql.install()
            mysql.stage()
            self.path = f'{mysql.HOME}/bin:/usr/bin'  # without MariaDB's server
            settings += f'[mysqld]\nplugin_dir = {mysql.plugin_dir()}\ninnodb_redo_log_capacity = 8M\n'
        else:
            settings += '[mariadb]\ninnodb_log_file_size = 8M\n'
        Path(place, 'etc/my.cnf').write_text(settings.replace('/usr/lib/carillon/', f'{place}/dist/lib/'), encoding='utf-8')

    def command(self, *variables):
        return ['unshare', '--mount', '--net', 'env', f'PATH={self.path}', *variables, 'sh', '-ec', LIKE_THE_IMAGE, '-', self.place]

    def refusal(self, *variables):
        done = subprocess.run(self.command(*variables), capture_output=True, text=True, check=False, timeout=300)
        assert done.returncode == 1, done.stderr
        return done.stderr

    @contextmanager
    def running(self, *variables, options=()):
        """A function that runs a command in the ready container."""
        with self.log.open('w') as output:
            node = subprocess.Popen([*self.command(*variables), *options], stdout=output, stderr=output)

        def inside(*command):
            return subprocess.run(['nsenter', f'--target={node.pid}', '--mount', '--net', 'env', f'PATH={self.path}', *command],
                                  capture_output=True, text=True, check=False)

        def is_ready():
            assert node.poll() is None, self.log.read_text()
            return inside(f'{self.place}/dist/bin/carillon', 'run', 'ready').returncode == 0
        try:
            until(is_ready, 'the node is ready', 300, 0.3)
            yield inside
        finally:
            node.send_signal(signal.SIGTERM)
            status = node.wait()
        assert status == 0


@pytest.mark.parametrize('variables, words', [
    (['CARILLON_NODES=a,b,c'], 'cannot read /etc/carillon/tls/tls.crt'),
    (['CARILLON_NODES=a', 'CARILLON_TLS_DIR=none'], 'set CARILLON_EXPECT'),
    (['CARILLON_NODES=a?pc.bootstrap=1'], 'expected host names'),
    (['MARIADB_PASSWORD=a', 'MARIADB_PASSWORD_FILE=/etc/passwd'], 'both MARIADB_PASSWORD and MARIADB_PASSWORD_FILE'),
    (['MARIADB_MASTER_HOST=a'], 'no asynchronous replication'),
])
def test_mistakes_are_named(place, variables, words):
    assert words in Container(place, 'mariadb').refusal(*variables)


@pytest.mark.parametrize('variable, words', [
    ('MARIADB_ROOT_PASSWORD_HASH_FILE=/etc/passwd', 'MYSQL_ROOT_PASSWORD_HASH is set, but this image does not support it'),
    ('MYSQL_DATABASE=shop', 'a new cluster needs one of MYSQL_ROOT_PASSWORD'),
    ('CARILLON_SERVER=mariadb', 'this is the image with mysql'),
])
def test_what_mysql_lacks_is_named(place, variable, words):
    assert words in Container(place, 'mysql').refusal(variable)


@pytest.mark.parametrize('server, file, words', [('mariadb', 'mysql.ibd', 'has the data of MySQL'),
                                                 ('mysql', 'mysql/user.frm', 'has the data of MariaDB'),
                                                 ('mysql', 'mysql.ibd', 'no directory mysql')])
def test_volume_that_the_server_cannot_open_stays_as_it_is(place, server, file, words):
    container = Container(place, server)
    (container.volume / file).parent.mkdir(exist_ok=True)
    (container.volume / file).write_text('data')
    assert words in container.refusal()
    assert [(each, each.read_text()) for each in container.volume.rglob('*') if each.is_file()] == [(container.volume / file, 'data')]


@pytest.mark.parametrize('server, options', [('mariadb', ()), ('mysql', ()),
                                             pytest.param('mysql', ('--wsrep-new-cluster',), marks=pytest.mark.long)])
def test_first_start_makes_the_accounts_and_sigterm_stops_the_node(place, server, options):
    container = Container(place, server)
    with container.running('MARIADB_RANDOM_ROOT_PASSWORD=yes', 'MARIADB_DATABASE=shop', 'MARIADB_USER=app', f'MARIADB_PASSWORD={PASSWORD}',
                           'MARIADB_INITDB_SKIP_TZINFO=yes', options=options) as inside:
        asked = inside(f'MYSQL_PWD={PASSWORD}', server, '--host=127.0.0.1', '--port=3307', '--user=app', 'shop', '-Ne',
                       "create table t (id int primary key); insert into t values (7); select * from t; show status like 'wsrep_ready'")
        assert asked.stdout == '7\nwsrep_ready\tON\n', asked.stderr
    assert PASSWORD not in container.log.read_text()
    assert not (container.volume / 'carillon_placeholder').exists()


def test_secrets_are_private_and_made_once(tmp_path):
    def make():
        subprocess.run([f'{ROOT}/dist/bin/carillon', 'run', 'secrets', tmp_path], check=True)
        return {file.name: (file.stat().st_mode & 0o777, file.read_bytes()) for file in tmp_path.iterdir()}
    first = make()
    assert {name: mode for name, (mode, _) in first.items()} == dict.fromkeys(
        ('ca.crt', 'tls.crt', 'tls.key', 'password', 'root-password', 'http-token'), 0o600)
    assert make() == first
