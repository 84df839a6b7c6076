# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The image under a Docker daemon of its own, as docs/containers.md uses it. With SERVER_KIND=mysql it is the image with MySQL.

It needs micromamba. The logs stay in /var/tmp/carillon-bench/container.
"""
import bz2
import gzip
import json
import os
import shutil
import subprocess
from contextlib import closing, contextmanager, nullcontext
from pathlib import Path

import pymysql
import pytest

from rig import ROOT, docker, ledger, machines, observers, pages, require, until
from rig.ledger import Ledger
from rig.machines import run
from rig.server_kind import IS_MYSQL, KIND

PLACE = Path(os.environ.get('RIG', '/var/tmp/carillon-bench/container'))
COMPOSE_FILE = f'{ROOT}/packaging/container/compose.yaml'
IMAGE, SERVER = ('carillon-mysql', 'mysqld') if IS_MYSQL else ('carillon', 'mariadbd')
# The page's blocks of commands for this server.
BUILDS, CLUSTER = ('The image with MySQL', 'A cluster of MySQL') if IS_MYSQL else ('Build the image', 'Three nodes and an endpoint')
BACKUPS = 'A dump of MySQL' if IS_MYSQL else 'A dump of MariaDB'
PATIENCE_S = 600
IMAGE_USER = 999
ODD_PASSWORD, ODD_DATABASE = 'it\'s "$HOME" \\ `id` ; ä', 'shop_ä`1'

pytestmark = [pytest.mark.release, pytest.mark.alone, pytest.mark.root, pytest.mark.isolated]


def install():
    PLACE.mkdir(parents=True, exist_ok=True)
    os.makedirs('/run/containerd', exist_ok=True)
    observers.install('docker.io', 'mmdebstrap', 'mariadb-client')
    if not (PLACE / 'tools/bin/docker-compose').exists():
        run('micromamba', 'create', '-q', '-y', '-p', str(PLACE / 'tools'), '-c', 'conda-forge', 'docker-compose=5.5')
    if IS_MYSQL and not (PLACE / 'mysql-8.4/bin/mysqld').exists():
        run(f'{ROOT}/build/install-mysql', str(PLACE / 'mysql-8.4'), '8.4.2')
    plugin = PLACE / 'client/cli-plugins/docker-compose'
    plugin.parent.mkdir(parents=True, exist_ok=True)
    plugin.unlink(missing_ok=True)
    plugin.symlink_to(PLACE / 'tools/bin/docker-compose')
    os.environ.update(DOCKER_HOST=f'unix://{PLACE}/docker.sock', DOCKER_CONFIG=str(PLACE / 'client'), DOCKER_BUILDKIT='0',
                      CARILLON_IMAGE=IMAGE, PATH=f'/usr/sbin:/usr/bin:{os.environ["PATH"]}')


@pytest.fixture(name='images', scope='module')
def built_images():
    """The page's two ways to build. The Dockerfile gets a base image that is made from Debian's packages."""
    install()
    with docker.daemon(PLACE, *docker.WITHOUT_NETWORK):
        base = machines.Image(str(PLACE), 'base', (), release='sid' if IS_MYSQL else 13)
        base.make()
        run('sh', '-c', 'tar -C "$0" -c . | docker import - "debian:$1-slim"', base.layer, str(base.release))
        # The first image keeps a name, so that the two can be compared. The daemon has no network of its own for the build.
        pages.run_blocks(pages.text_of('containers.md', BUILDS), ROOT, 'docker() { if [ "$1" = build ]; then '
                         'command docker "$@" --network=host -t from-dockerfile; else command docker "$@"; fi; }\n')
        return json.loads(run('docker', 'inspect', 'from-dockerfile', IMAGE))


@pytest.fixture(name='daemon')
def daemon_with_the_images(images):
    """Only their build needs the machine's network, for apt."""
    machines.isolate_network()
    with docker.daemon(PLACE):
        yield


def test_both_builds_give_the_same_settings(images):
    for name in 'Env', 'User', 'Volumes', 'ExposedPorts', 'Healthcheck', 'Entrypoint', 'Cmd':
        require(images[0]['Config'][name] == images[1]['Config'][name], f'the two images differ in {name}')
    print(f'        the images have {images[0]["Size"] // 10 ** 6} and {images[1]["Size"] // 10 ** 6} MB', flush=True)


def health(name):
    state = json.loads(run('docker', 'inspect', name))[0]['State']
    return state['Health']['Status'] if state['Running'] else f'exited with {state["ExitCode"]}'


def await_health(name, wanted):
    until(lambda: health(name) not in ('starting', 'unhealthy'), f'{name} has started', PATIENCE_S, 1)
    require(health(name) == wanted, f'{name} is not {wanted}, but {health(name)}:\n{run("docker", "logs", "--tail=30", name)}')


def refused(words, *arguments, image='from-dockerfile'):
    done = subprocess.run(['docker', 'run', '--rm', *arguments, image], capture_output=True, text=True, check=False, timeout=PATIENCE_S)
    require(done.returncode == 1 and words in done.stderr, f'{arguments} are not refused with "{words}": {done.stderr[-1000:]}')


def test_variables(daemon):
    """One node with the variables and first-start scripts of the server's own image, also with mistakes."""
    refused('cannot read /etc/carillon/tls/tls.crt', '--env=CARILLON_NODES=a,b,c')
    refused('set CARILLON_EXPECT', '--env=CARILLON_NODES=a', '--env=CARILLON_TLS_DIR=none')
    refused('mount a tmpfs', '--read-only')
    refused('a new cluster needs one of', '--user=1234')
    refused('both MARIADB_PASSWORD and MARIADB_PASSWORD_FILE', '--env=MARIADB_PASSWORD=a', '--env=MARIADB_PASSWORD_FILE=/etc/hostname')
    refused(f'this is the image with {KIND}', f'--env=CARILLON_SERVER={"mariadb" if IS_MYSQL else "mysql"}')
    for image in 'from-dockerfile', IMAGE:  # without any mount, a node gets as far as its first start
        refused(f'a new cluster needs one of {KIND.upper()}_ROOT_PASSWORD', image=image)
    scripts = PLACE / 'scripts'
    shutil.rmtree(scripts, ignore_errors=True)
    scripts.mkdir()
    (scripts / '1.sql.gz').write_bytes(gzip.compress(b'create table steps (name char(9) primary key); insert into steps values ("gz");'))
    (scripts / '2.sh').write_text(f'{KIND} -uroot -p"$MYSQL_ROOT_PASSWORD" "$MARIADB_DATABASE" -e \'insert into steps values ("sh")\'\n'
                                  'docker_process_sql <<<\'insert into steps values ("function")\'\n', encoding='utf-8')
    (scripts / '2.sql.bz2').write_bytes(bz2.compress(b'insert into steps values ("bz2");'))
    (scripts / '3.sql').write_text('a mistake;', encoding='utf-8')
    (scripts / 'password').write_bytes(ODD_PASSWORD.encode() + b'\r\n')
    run('docker', 'run', '--detach', '--name=single', '--hostname=single', '--user=root', '--publish=127.0.0.1:3316:3307',
        f'--volume={scripts}:/docker-entrypoint-initdb.d:ro', f'--env=MYSQL_ROOT_PASSWORD={ODD_PASSWORD}', '--env=MARIADB_USER=o\'neil',
        f'--env=MARIADB_DATABASE={ODD_DATABASE}', '--env=MARIADB_PASSWORD_FILE=/docker-entrypoint-initdb.d/password',
        'from-dockerfile', '--max-connections=77', '--default-time-zone=Asia/Tokyo', '--wsrep-provider-options=gcs.fc_limit=99')
    try:
        await_health('single', 'exited with 1')
        if IS_MYSQL:
            (scripts / '3.sql').write_text('create table old (id int) engine MyISAM;', encoding='utf-8')
            run('docker', 'start', 'single')
            await_health('single', 'exited with 1')
            require('.old (MyISAM)' in run('docker', 'logs', 'single'), 'a table that no other node would get is not named')
        (scripts / '3.sql').write_text('insert into steps values ("sql");', encoding='utf-8')
        for _ in 'first start', 'restart':
            run('docker', 'start', 'single')
            await_health('single', 'healthy')
            check_first_data()
            run('docker', 'stop', '--time=120', 'single')
            await_health('single', 'exited with 0')
        require(ODD_PASSWORD not in run('docker', 'logs', 'single'), 'the log has a password')
    finally:
        run('docker', 'rm', '--force', '--volumes', 'single')


def check_first_data():
    for user in 'root', "o'neil":
        with closing(pymysql.connect(host='127.0.0.1', port=3316, user=user, password=ODD_PASSWORD.encode(),
                                     database=ODD_DATABASE)) as connection, connection.cursor() as cursor:
            cursor.execute("select group_concat(name order by name), @@max_connections, locate('fc_limit = 99', @@wsrep_provider_options)"
                           " and locate('durability = disk', @@wsrep_provider_options),"
                           " hour(convert_tz('2026-01-01', 'UTC', 'Asia/Tokyo')) from steps")
            found = cursor.fetchone()
            require(found == ('bz2,function,gz,sh,sql', 77, 1, 9), f'{user} finds {found}')
    environment = run('docker', 'exec', '--user=mysql', 'single', 'sh', '-c', f'cat /proc/$(pidof -s {SERVER})/environ')
    require('PASSWORD' not in environment, 'the server has inherited a password')


def make_volume_of_plain_mysql(volume):
    """As MySQL's own image leaves it, without the account mysql@localhost."""
    server = (str(PLACE / 'mysql-8.4/bin/mysqld'), '--no-defaults', '--user=root', f'--datadir={volume}')
    run(*server, '--initialize-insecure')
    script = volume.with_name('prepare.sql')
    script.write_text('CREATE DATABASE app;\nCREATE TABLE app.bells (id INT PRIMARY KEY);\nINSERT INTO app.bells VALUES (1);\n'
                      'SHUTDOWN;\n', encoding='utf-8')
    run('timeout', str(PATIENCE_S), *server, f'--init-file={script}', '--skip-networking', '--mysqlx=OFF', f'--socket={volume}.sock')
    (volume / 'mysql.sock').symlink_to('/var/run/mysqld/mysqld.sock')


@contextmanager
def node_on(volume, *options):
    """Gives a function that runs statements in the node."""
    run('docker', 'run', '--detach', '--name=single', '--hostname=single', '--user=root', f'--volume={volume}:/var/lib/mysql',
        f'--volume={volume.with_name("backups")}:/backups', IMAGE, *options)
    try:
        await_health('single', 'healthy')
        yield lambda statements: run('docker', 'exec', '--user=mysql', 'single', 'mysql', '-Ne', statements)
        run('docker', 'stop', '--time=120', 'single')
        await_health('single', 'exited with 0')
    finally:
        run('docker', 'rm', '--force', 'single')


@pytest.mark.needs_mysql
def test_volumes(daemon):
    """A node on the volume of a plain MySQL 8.4, and another node on a physical backup of the first."""
    place = PLACE / 'volumes'
    shutil.rmtree(place, ignore_errors=True)
    (place / 'backups').mkdir(parents=True)
    os.chown(place / 'backups', IMAGE_USER, IMAGE_USER)
    make_volume_of_plain_mysql(place / 'data')
    with node_on(place / 'data', '--wsrep-new-cluster') as sql:
        sql('INSERT INTO app.bells VALUES (2)')
    with node_on(place / 'data') as sql:
        sql("CLONE LOCAL DATA DIRECTORY = '/backups/clone'; INSERT INTO app.bells VALUES (3)")
    (place / 'backups/clone').rename(place / 'restored')
    with node_on(place / 'restored', '--wsrep-new-cluster') as sql:
        rows = sql('INSERT INTO app.bells VALUES (4); SELECT GROUP_CONCAT(id ORDER BY id) FROM app.bells')
        require(rows == '1,2,4', f'the node on the backup has the rows {rows}')
    shutil.rmtree(place)


def docker_compose(*arguments):
    return run('docker', 'compose', '--file', COMPOSE_FILE, *arguments)


def await_nodes():
    for node in 'n1', 'n2', 'n3':
        until(lambda: subprocess.run(['docker', 'exec', f'carillon-{node}-1', 'carillon', 'run', 'ready'], capture_output=True,
                                     check=False).returncode == 0, f'{node} is ready', PATIENCE_S, 1)


def require_backups_restore():
    """The page has left a dump, and with MariaDB a physical backup, of a table with one row."""
    in_node = ('docker', 'compose', '--file', COMPOSE_FILE, 'exec', '-T')
    docker_compose('exec', '-T', 'n1', KIND, '-e', 'DROP DATABASE app')
    run('sh', '-c', 'gunzip </tmp/app.sql.gz | "$@"', '-', *in_node, 'n1', KIND)
    rows = docker_compose('exec', '-T', 'n2', KIND, '-Ne', 'SET wsrep_sync_wait = 1; SELECT id FROM app.bells')
    require(rows == '1', f'the restored table has the rows {rows!r} on another node')
    Path('/tmp/app.sql.gz').unlink()
    if not IS_MYSQL:
        run('sh', '-c', '"$@" </tmp/n1.xbstream', '-', *in_node, 'n3', 'sh', '-ec',
            'mkdir /tmp/b; cd /tmp/b; mbstream -x; mariadb-backup --prepare --target-dir=.; test -s app/bells.ibd; rm -r /tmp/b')
        Path('/tmp/n1.xbstream').unlink()


def require_encrypted_snapshot(node):
    log = docker_compose('logs', node)
    require('makes its first data' not in log, f'{node} has begun another cluster')
    if IS_MYSQL:
        verifies = docker_compose('exec', '-T', node, 'mysql', '-Ne', 'SELECT @@clone_ssl_ca')
        require('Cloning the donor' in log and verifies.endswith('/ca.crt'), f'{node} has not taken an encrypted snapshot')
    else:
        require('Decrypting with cert=' in log, f'{node} has not taken an encrypted snapshot')
        require('Evaluating timeout' not in log, 'a node waits only for a limited time for its snapshot, though scripts may take longer')


@contextmanager
def sessions_with_parsec():
    """Of two sessions, only the one whose password stays outlasts the block. Only the image has a MariaDB that knows parsec."""
    def everywhere(statements):
        docker_compose('exec', '-T', 'n1', 'mariadb', '-e', statements)
        for node in 'n2', 'n3':
            docker_compose('exec', '-T', node, 'mariadb', '-e', 'SET wsrep_sync_wait = 1; SELECT 1')

    def log_in(user):
        return subprocess.Popen(['timeout', str(3 * PATIENCE_S), 'docker', 'exec', '-i', 'carillon-endpoint-1', 'mariadb', '-h127.0.0.1',
                                 '-P3307', '-Nn', f'-u{user}', '-psecret', '--skip-reconnect'], stdin=subprocess.PIPE,
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)

    def require_answer(client, *beginnings):
        print('SELECT CURRENT_USER();', file=client.stdin, flush=True)
        said = next((line for line in client.stdout if '@' in line or 'ERROR' in line), 'nothing')
        require(said.startswith(beginnings), f'a session with parsec gets {said} in place of {beginnings}')

    # Each node draws a salt of its own for these passwords.
    everywhere("INSTALL SONAME 'auth_parsec'; CREATE USER kept IDENTIFIED VIA parsec USING PASSWORD('secret'), "
               "changed IDENTIFIED VIA parsec USING PASSWORD('secret')")
    with log_in('kept') as kept, log_in('changed') as changed:
        require_answer(kept, 'kept@%')
        require_answer(changed, 'changed@%')
        everywhere("ALTER USER changed IDENTIFIED VIA parsec USING PASSWORD('other')")
        yield
        require_answer(kept, 'kept@%')
        require_answer(changed, 'ERROR 1927', 'ERROR 2006', 'ERROR 2013')


def test_compose(daemon):
    """The page's cluster, with a client that writes while nodes restart, are killed, and lose their volume."""
    try:
        pages.run_blocks(pages.text_of('containers.md', CLUSTER) + pages.text_of('containers.md', BACKUPS), ROOT)
        require(b'CREATE TABLE `bells`' in gzip.decompress(Path('/tmp/app.sql.gz').read_bytes()), "the page's backup lacks its table")
        require_backups_restore()
        require(docker_compose('exec', '-T', 'n1', 'healthcheck.sh', '--connect') == 'The node is ready.', 'healthcheck.sh has failed')
        advice = subprocess.run(['docker', 'exec', 'carillon-n1-1', 'carillon', 'doctor'], capture_output=True, text=True, check=False)
        require('No mistake was found' in advice.stdout, f'the doctor says: {advice.stdout}{advice.stderr}')
        password = docker_compose('exec', '-T', 'endpoint', 'cat', '/etc/carillon/secrets/password')

        def connect():
            return pymysql.connect(host='127.0.0.1', user='app', password=password, database='app', autocommit=True, read_timeout=120)
        await_nodes()
        with closing(connect()) as connection:
            connection.cursor().execute(ledger.TABLE)
        with Ledger(connect) as client:
            with nullcontext() if IS_MYSQL else sessions_with_parsec():
                for node in 'n1', 'n2', 'n3':
                    client.await_commits()
                    docker_compose('restart', node)
                    await_nodes()
            require(not client.errors, f'restarts have given the client errors: {client.errors}')
            docker_compose('kill', 'n1', 'n2', 'n3')
            docker_compose('rm', '--force', 'n1')
            run('docker', 'volume', 'rm', 'carillon_n1')
            docker_compose('up', '--detach')
            await_nodes()
            client.await_commits()
        with closing(connect()) as connection:
            require(not ledger.missing(connection, client.acknowledged), 'acknowledged rows are missing')
        require_encrypted_snapshot('n1')
        print(f'        {client.summary()}', flush=True)
    finally:
        (PLACE / 'compose.log').write_text(docker_compose('logs'), encoding='utf-8')
        docker_compose('down', '--volumes', '--timeout=1')
