# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""`carillon run` in namespaces that look like the image to it. test_container.py tests the image itself."""
import subprocess
from pathlib import Path

import pytest

from deployment.image_like import Container
from rig import ROOT

PASSWORD = 'it\'s "$HOME" \\ `id` ; ä'


@pytest.mark.parametrize('variables, words', [
    (['CARILLON_NODES=a,b,c'], 'cannot read /etc/carillon/tls/tls.crt'),
    (['CARILLON_NODES=a', 'CARILLON_TLS_DIR=none'], 'set CARILLON_EXPECT'),
    (['CARILLON_NODES=a?pc.bootstrap=1'], 'expected host names'),
    (['MARIADB_PASSWORD=a', 'MARIADB_PASSWORD_FILE=/etc/passwd'], 'both MARIADB_PASSWORD and MARIADB_PASSWORD_FILE'),
    (['MARIADB_MASTER_HOST=a'], 'no asynchronous replication'),
    (['CARILLON_STOP_WAIT=1m'], 'expected a number of seconds'),
    (['CARILLON_REPLICAS=all'], "CARILLON_REPLICAS is 'all'"),
    (['CARILLON_BACKUP=/a;pc.bootstrap=1'], 'has a semicolon'),
    (['CARILLON_BACKUP=s3://key:secret@bucket'], 'belong in the file that CARILLON_BACKUP_S3_FILE names'),
    (['CARILLON_RESTORE_UNTIL=1 hour ago'], "name the backup's place in CARILLON_RESTORE_FROM"),
    (['CARILLON_RESTORE_FROM=/a', 'CARILLON_RESTORE_UNTIL=1 hour ago', 'CARILLON_RESTORE_SEQNO=5'], 'remove one of them'),
])
@pytest.mark.root
@pytest.mark.full
def test_mistakes_are_named(place, variables, words):
    assert words in Container(place, 'mariadb').refusal(*variables)


@pytest.mark.parametrize('variable, words', [
    ('MARIADB_ROOT_PASSWORD_HASH_FILE=/etc/passwd', 'MYSQL_ROOT_PASSWORD_HASH is set, but this image does not support it'),
    ('MYSQL_DATABASE=shop', 'a new cluster needs one of MYSQL_ROOT_PASSWORD'),
    ('CARILLON_SERVER=mariadb', 'this is the image with mysql'),
])
@pytest.mark.root
@pytest.mark.full
def test_what_mysql_lacks_is_named(place, variable, words):
    assert words in Container(place, 'mysql').refusal(variable)


@pytest.mark.parametrize('server, file, words', [('mariadb', 'mysql.ibd', 'has the data of MySQL'),
                                                 ('mysql', 'mysql/user.frm', 'has the data of MariaDB'),
                                                 ('mariadb', 'user.frm', 'but the database mysql within one'),
                                                 ('mysql', 'general_log.CSM', 'but the database mysql within one'),
                                                 ('mysql', 'mysql.ibd', 'no directory mysql')])
@pytest.mark.root
@pytest.mark.full
def test_volume_that_the_server_cannot_open_stays_as_it_is(place, server, file, words):
    container = Container(place, server)
    (container.volume / file).parent.mkdir(exist_ok=True)
    (container.volume / file).write_text('data')
    assert words in container.refusal()
    assert [(each, each.read_text()) for each in container.volume.rglob('*') if each.is_file()] == [(container.volume / file, 'data')]


@pytest.mark.full
@pytest.mark.parametrize('server, options', [('mariadb', ()), ('mysql', ()),
                                             pytest.param('mysql', ('--wsrep-new-cluster',), marks=pytest.mark.release)])
@pytest.mark.root
def test_first_start_makes_the_accounts_and_a_new_container_runs_on_a_copy(place, server, options):
    container = Container(place, server)
    with container.running('MARIADB_RANDOM_ROOT_PASSWORD=yes', 'MARIADB_DATABASE=shop', 'MARIADB_USER=app', f'MARIADB_PASSWORD={PASSWORD}',
                           'MARIADB_INITDB_SKIP_TZINFO=yes', options=options) as inside:
        asked = inside(f'MYSQL_PWD={PASSWORD}', server, '--host=127.0.0.1', '--port=3307', '--user=app', 'shop', '-Ne',
                       "create table t (id int primary key); insert into t values (7); select * from t; show status like 'wsrep_ready'")
        assert asked.stdout == '7\nwsrep_ready\tON\n', asked.stderr
    assert PASSWORD not in container.log.read_text()
    assert not (container.volume / 'carillon_placeholder').exists()
    container.copy_volume()
    with container.running() as inside:
        assert write_and_read(inside, server) == '7\n8\n'
        assert server == 'mysql' or engine_of_memory_table(inside) == 'InnoDB\n'


def engine_of_memory_table(inside):
    return inside('setpriv', '--reuid=mysql', 'mariadb', '--user=mysql', 'shop', '-Ne',
                  'create table cache (id int) engine MEMORY; insert into cache values (1); '
                  "select engine from information_schema.tables where table_name = 'cache'").stdout


def write_and_read(inside, server):
    done = inside('setpriv', '--reuid=mysql', server, '--user=mysql', 'shop', '-Ne', 'insert into t values (8); select * from t')
    assert done.returncode == 0, done.stderr
    return done.stdout


@pytest.mark.parametrize('server, accounts, is_forced', [
    ('mariadb', '', True),
    pytest.param('mariadb', 'CREATE USER mysql@localhost IDENTIFIED VIA unix_socket;', False, marks=pytest.mark.release),
    pytest.param('mysql', '', True, marks=pytest.mark.release),
    pytest.param('mysql', '', False, marks=pytest.mark.release)])
@pytest.mark.root
@pytest.mark.full
def test_plain_volume_gets_the_socket_account(place, server, accounts, is_forced):
    container = Container(place, server)
    container.fill_as_plain_server(accounts)
    way = ({'first': ('never replicated', [f'{place}/dist/bin/carillon', 'bootstrap', '--force'])} if is_forced
           else {'options': ['--wsrep-new-cluster']})
    with container.running(**way) as inside:
        assert write_and_read(inside, server) == '7\n8\n'
        assert server == 'mysql' or engine_of_memory_table(inside) == 'InnoDB\n'


@pytest.mark.release
@pytest.mark.parametrize('server', ['mariadb', 'mysql'])
@pytest.mark.root
def test_account_with_a_password_stays_and_the_probe_names_the_remedy(place, server):
    container = Container(place, server)
    container.fill_as_plain_server("CREATE USER mysql@localhost IDENTIFIED BY 'own';")
    remedy = f'{place}/dist/bin/carillon run ready | sed -n "s/.*and run: //p" | {server} --user=root'
    with container.running(options=['--wsrep-new-cluster'], first=('the server refuses it', ['sh', '-c', remedy])) as inside:
        assert write_and_read(inside, server) == '7\n8\n'


@pytest.mark.root
@pytest.mark.full
def test_data_directory_below_the_mount_is_not_taken_for_an_empty_volume(place):
    container = Container(place, 'mariadb')
    (container.volume / 'data/mysql').mkdir(parents=True)
    (container.volume / 'data/ibdata1').touch()
    assert 'has one in /var/lib/mysql/data' in container.refusal()


@pytest.mark.root
@pytest.mark.full
def test_new_data_directory_does_not_hide_the_data_of_the_volume(place):
    container = Container(place, 'mariadb')
    (container.volume / 'ibdata1').touch()
    Path(place, 'etc/conf.d/own.cnf').write_text('[mariadb]\ndatadir = /var/lib/mysql/data\n', encoding='utf-8')
    assert 'the volume has data in /var/lib/mysql' in container.refusal()


@pytest.mark.root
@pytest.mark.full
def test_memory_limit_below_the_need_is_warned_of(place):
    container = Container(place, 'mariadb')
    Path(place, 'etc/conf.d/pool.cnf').write_text('[mariadb]\ninnodb-buffer-pool-size = 1g\n', encoding='utf-8')
    (container.volume / 'mysql.ibd').touch()  # so that no server starts
    assert 'to 3583 MB, but a node with a buffer pool of 1024 MB may need 3584 MB' in container.refusal(f'MEMORY_LIMIT={3583 << 20}')
    assert 'may need 4608 MB' in container.refusal(f'MEMORY_LIMIT={3584 << 20}', 'CARILLON_BACKUP=/backups')
    for enough in 3584 << 20, 'max', 9223372036854771712:
        assert 'WARNING' not in container.refusal(f'MEMORY_LIMIT={enough}')


@pytest.mark.root
@pytest.mark.full
def test_first_process_of_a_container_stops_while_it_reads_its_settings(place):
    container = Container(place, 'mariadb')
    (container.volume / 'mysql.ibd').touch()  # so that a lost signal ends in a refusal
    tool = Path(place, 'my_print_defaults')
    tool.write_text('#!/bin/sh\nkill -TERM 1\n', encoding='ascii')
    tool.chmod(0o755)
    container.path = f'{place}:{container.path}'
    assert subprocess.run(['unshare', '--pid', '--fork', '--mount-proc', *container.command()], check=False, timeout=300).returncode == 143


def test_secrets_are_private_and_made_once(tmp_path):
    def make():
        subprocess.run([f'{ROOT}/dist/bin/carillon', 'run', 'secrets', tmp_path], check=True)
        return {file.name: (file.stat().st_mode & 0o777, file.read_bytes()) for file in tmp_path.iterdir()}
    first = make()
    assert {name: mode for name, (mode, _) in first.items()} == dict.fromkeys(
        ('ca.crt', 'tls.crt', 'tls.key', 'password', 'root-password', 'http-token', 'backup-key'), 0o600)
    assert make() == first
