# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Each row of containers.md, "What the image takes", on the real image. With SERVER_KIND=mysql it is the image with MySQL."""
import bz2
import gzip
import hashlib
import lzma
import re
import shutil
import subprocess

import pytest

from packages.real_image import PATIENCE_S, SCRIPTS, Container, Image
from rig import pages, until
from rig.server_kind import IS_MYSQL, KIND

TESTED_ROWS = set()
ODD = 'it\'s "$HOME" \\ `id` ;\nä'
QUICK = ('MARIADB_INITDB_SKIP_TZINFO=1', 'MARIADB_DATABASE=shop')
USUAL = (*QUICK, 'MARIADB_ROOT_PASSWORD=first')
TABLE = 'CREATE TABLE t (id INT PRIMARY KEY AUTO_INCREMENT, name TEXT);'
STEPS = 'SELECT GROUP_CONCAT(name ORDER BY id) FROM shop.t'
PROGRAM = 'mysqld' if IS_MYSQL else 'mariadbd'


def rows(*subjects):
    TESTED_ROWS.update(subjects)
    return lambda test: pytest.mark.release(pytest.mark.root(test))


@pytest.fixture(name='image', scope='module')
def unpacked_image(shared_place):
    return Image(shared_place, KIND)


@pytest.fixture(name='box')
def new_container(image, place):
    box = Container(image, f'{place}/db')
    yield box
    shutil.rmtree(box.volume)


def insert(name):
    return f'INSERT INTO t (name) VALUES ("{name}");'


def hash_of(password):
    return '*' + hashlib.sha1(hashlib.sha1(password.encode()).digest()).hexdigest().upper()


def test_each_row_of_the_page_has_a_test():
    subjects = re.findall(r'(?m)^\| ([^*|]+) \|', pages.text_of('containers.md', 'What the image takes'))
    assert {subject.replace('`', '') for subject in subjects[1:]} == TESTED_ROWS


@rows('MARIADB_ROOT_PASSWORD', 'MARIADB_ROOT_HOST', 'MARIADB_DATABASE', 'MARIADB_USER', 'MARIADB_USER_HOST', 'MARIADB_PASSWORD', 'TZ',
      'MYSQL_ for MARIADB_', 'the ending _FILE', 'other variables', 'MARIADB_MYSQL_LOCALHOST_USER', 'MARIADB_HEALTHCHECK_GRANTS')
def test_variables_make_the_accounts_or_are_named(box):
    box.write('/secret', ODD + '\r\n')
    named = ('MARIADB_PASWORD', 'MYSQL_HOST', 'MARIADB_HEALTHCHECK_GRANTS', 'MARIADB_MYSQL_LOCALHOST_USER',
             'MARIADB_MYSQL_LOCALHOST_GRANTS')
    with box.ready([f'MYSQL_ROOT_PASSWORD={ODD}', 'MYSQL_ROOT_HOST=192.%', 'MYSQL_DATABASE=other', 'MARIADB_DATABASE=a_b',
                    "MYSQL_USER=o'x", 'MARIADB_USER_HOST=192.0.0.0/255.0.0.0', 'MARIADB_PASSWORD_FILE=/secret', 'TZ=Asia/Tokyo',
                    'MARIADB_INITDB_SKIP_TZINFO=', *(f'{name}=private' for name in named)]):
        assert box.log_in('root', ODD, 'CREATE DATABASE axb; SELECT CURRENT_USER()') == 'root@192.%'
        assert box.log_in("o'x", ODD, "SELECT CURRENT_USER(); SHOW DATABASES LIKE 'a%'") == "o'x@192.0.0.0/255.0.0.0\na_b"
        assert box.sql("SELECT @@system_time_zone, HOUR(CONVERT_TZ('2026-01-01', 'UTC', 'Asia/Tokyo'))") == 'JST\t9'
        assert box.sql("SELECT COUNT(*) FROM mysql.user WHERE User IN ('', 'healthcheck'); SHOW DATABASES LIKE 'test'") == '0'
        assert IS_MYSQL or 'GRANT PROXY' in box.log_in('root', ODD, 'SHOW GRANTS')
        assert '_PASSWORD' not in box.do('sh', '-c', f'cat /proc/$(pidof -s {PROGRAM})/environ')
    assert set(re.findall(r'WARNING: (M\w+)', box.log())) == set(named)
    assert '=private' not in box.log() and '`id`' not in box.log()


@rows('MARIADB_ROOT_PASSWORD_HASH', 'MARIADB_PASSWORD_HASH', 'MYSQL_ONETIME_PASSWORD')
def test_hashes_of_passwords(box):
    hashes = f'MARIADB_ROOT_PASSWORD_HASH={hash_of("first")}', f'MARIADB_PASSWORD_HASH={hash_of("second")}'
    if IS_MYSQL:
        for variable in *hashes, 'MYSQL_ONETIME_PASSWORD=1':
            assert re.search('_.*(?==)', variable)[0] + ' is set, but' in box.refusal([variable])
        return
    assert 'both give root its password' in box.refusal([*USUAL, hashes[0]])
    assert 'both MARIADB_PASSWORD and' in box.refusal([*USUAL, hashes[1], 'MARIADB_PASSWORD=second'])
    with box.ready([*QUICK, *hashes, 'MARIADB_USER=app']):
        assert (box.log_in('root', 'first'), box.log_in('app', 'second')) == ('root@%', 'app@%')
        assert box.do(KIND, '-uroot', '-pfirst', '-Ne', 'SELECT CURRENT_USER()') == 'root@localhost'


@rows('MARIADB_RANDOM_ROOT_PASSWORD', 'MARIADB_INITDB_SKIP_TZINFO', 'root')
def test_random_password_passes_a_policy_on_a_volume_of_root(box):
    box.add_scripts({'keep.sh': 'echo "$MYSQL_ROOT_PASSWORD" >/tmp/password'})
    shutil.chown(box.volume, 0, 0)
    box.volume.chmod(0o755)
    assert 'start the container as root' in box.refusal(USUAL)
    box.user = '0:0'
    policy = ['--plugin-load-add=validate_password.so'] if IS_MYSQL else ['--plugin-load-add=simple_password_check', '--old-mode=']
    with box.ready([*QUICK, 'MYSQL_RANDOM_ROOT_PASSWORD=1'], policy):
        password = box.do('cat', '/tmp/password')
        assert box.log_in('root', password, 'SELECT COUNT(*) FROM mysql.time_zone') == '0'
        assert box.do('ps', '-o', 'uid=', '-C', PROGRAM) == '999'
    assert password not in box.log()


@rows('MARIADB_ALLOW_EMPTY_ROOT_PASSWORD', 'options of the server', 'option files', 'other paths', 'any user id', 'LD_PRELOAD',
      'a binary log')
def test_lines_of_ordinary_compose_files(box):
    box.user, box.entrypoint = '33:33', ['docker-entrypoint.sh']  # the image has another name for that id
    box.write(f'/etc/mysql/{KIND}.conf.d/own.cnf', '[mysqld]\nuser = mysql\nmax_connections = 77\nsocket = /var/lib/mysql/mysql.sock\n')
    with box.ready([*QUICK, 'MYSQL_ALLOW_EMPTY_PASSWORD=yes', 'MYSQL_PASSWORD=unused', 'LD_PRELOAD=libjemalloc.so.2'],
                   ['mysqld', '--init-connect=SET NAMES utf8mb4', '--datadir', '/var/lib/mysql/data', '--log-bin=changes', '--user=mysql',
                    '--port=3316', '--slow-query-log', '--slow-query-log-file=/var/log/mysql/own/slow.log']):
        assert box.log_in('root', '', 'SELECT @@max_connections, @@init_connect, @@datadir, @@socket').split('\t') == [
            '77', 'SET NAMES utf8mb4', '/var/lib/mysql/data/', '/var/lib/mysql/mysql.sock']
        assert 'shop' not in box.sql('SHOW BINLOG EVENTS')
        assert 'takes writes' in box.do('carillon', 'status')
        box.do('sh', '-c', f'grep jemalloc /proc/$(pidof -s {PROGRAM})/maps && test -s /var/log/mysql/own/slow.log')
        box.do('LD_PRELOAD=libtcmalloc_minimal.so.4', 'grep', 'tcmalloc', '/proc/self/maps')
    assert '_PASSWORD has no effect without' in box.log()


@rows('MARIADB_REPLICATION_USER', "Galera's settings")
@pytest.mark.parametrize('variables, arguments, words', [
    (['MARIADB_ALLOW_EMPTY_ROOT_PASSWORD=', 'MYSQL_ALLOW_EMPTY_PASSWORD=No'], [], 'a new cluster needs one of'),
    ([*USUAL, 'MARIADB_USER=app'], [], '_USER is set, so set'),
    ([*USUAL, 'MARIADB_USER=root', 'MARIADB_PASSWORD=second'], [], '_USER is root'),
    ([*USUAL, 'MARIADB_DATABASE=carillon'], [], '_DATABASE is carillon'),
    (['MARIADB_REPLICATION_USER_FILE=/etc/hosts'], [], 'MARIADB_REPLICATION_USER is set'),
    (['MARIADB_MASTER_HOST=source'], [], 'MARIADB_MASTER_HOST is set'),
    (['MYSQL_PASSWORD_FILE=/missing'], [], 'MYSQL_PASSWORD_FILE names /missing'),
    (['MYSQL_USER_FILE=/etc/hosts', 'MYSQL_USER=app'], [], 'both MYSQL_USER and MYSQL_USER_FILE'),
    (USUAL, ['--max-conections=7'], "unknown variable 'max-conections=7'"),
    ([], ['--defaults-file=/etc/own.cnf'], '--defaults-file would hide'),
    ([], ['--socket=@db'], 'abstract socket'),
    pytest.param([], ['--wsrep-provider=/usr/lib/libgalera_smm.so'], 'and not Carillon', marks=pytest.mark.mariadb),
    pytest.param(['CARILLON_TLS_DIR=none', 'CARILLON_NODE_ADDRESS=127.0.0.1'],
                 ['--wsrep-cluster-address=gcomm://127.0.0.1,127.0.0.2', '--wsrep-sst-method=rsync'], 'is rsync',
                 marks=pytest.mark.mariadb)])
def test_refusal_names_the_variable_or_option(box, variables, arguments, words):
    assert words in box.refusal(variables, arguments)


@rows('--version', 'other commands', 'option files')
def test_commands_that_start_no_node(box):
    assert ' Ver ' in box.output(arguments=['--version'])
    assert 'libcarillon' in box.output(arguments=['--print-defaults'])
    assert 'dump' in box.output(arguments=['mysqldump' if IS_MYSQL else 'mariadb-dump', '--version'])
    assert not list(box.volume.iterdir())
    assert '--max-connections' in box.output(arguments=['--verbose', '--help'])
    box.write('/etc/mysql/conf.d/private.cnf', '[mysqld]\n', 0o600)
    assert 'private.cnf is no file that user 999 can read' in box.refusal(USUAL)
    box.write('/etc/mysql/my.cnf', '[mysqld]\nmax_connections = 77\n')
    assert "hides the image's /etc/mysql/my.cnf" in box.refusal(USUAL)


@rows('SQL', 'shell scripts', 'functions for scripts', 'other files')
def test_all_kinds_of_script_run_in_order(box):
    zstd = subprocess.check_output(['chroot', box.image.root, 'zstd'], input=insert('zst').encode())
    box.add_scripts({
        'a.sql': f'\ufeff{TABLE}\r\nINSERT INTO t (name) VALUES (@@time_zone);',
        'b.sql.bz2': bz2.compress(insert('bz2').encode()), 'c.sql.gz': gzip.compress(insert('gz').encode()),
        'd.sql.xz': lzma.compress(insert('xz').encode()), 'e.sql.zst': zstd, 'data.txt': 'file', 'more/own.sql': insert('nested'),
        'f own.sh': f"""cd /tmp; IFS=; set -u; trap : EXIT; shared=kept; "${{mysql[@]}}" <<<'{insert("array")}'""",
        'g.sh': f"""file_env OWN; mysql_note noted; mysql_warn <<<warned; docker_process_init_files {SCRIPTS}/more/*
            docker_process_sql <<<"INSERT INTO t (name) VALUES ('$shared'), ('$OWN'), ('$(docker_sql_escape_string_literal "'")')" """,
        'h.sh': f"#!/bin/bash\n. /usr/local/bin/docker-entrypoint.sh; docker_setup_env; docker_process_sql <<<'{insert('run')}'; exit 0",
        'z.sh': f"""{KIND} -uroot -p"$MYSQL_ROOT_PASSWORD" "$MARIADB_DATABASE" -e '{insert("client")}'; exit 0"""})
    with box.ready([*USUAL, f'OWN_FILE={SCRIPTS}/data.txt'], ['--autocommit=0', '--default-time-zone=+09:00']):
        assert box.sql(STEPS) == "+09:00,bz2,gz,xz,zst,array,nested,kept,file,',run,client"
    assert all(words in box.log() for words in ('] noted', 'WARNING: warned', 'data.txt is ignored', 'more is ignored'))


@rows('a script that fails', 'a script that ends early', 'tables of other engines', 'a physical backup')
def test_unfinished_first_start_says_why_and_leaves_nothing(box):
    box.write('/ibdata1', '')
    backup = subprocess.check_output(['tar', '-cz', '-C', box.path('/'), 'ibdata1'])
    for scripts, words in [
            ({'b.sh': 'set +e', 'c.sql': 'a mistake;'}, 'c.sql has failed'),
            ({'b.sh': 'set +o pipefail', 'c.sql.gz': gzip.compress(insert('cut').encode())[:-4]}, 'c.sql.gz has failed'),
            ({'b.sql': f'source {SCRIPTS}/c.dump\n', 'c.dump': 'a mistake;\nDO 1;\n'}, 'b.sql has failed'),
            ({'b.sh': 'false; true'}, 'b.sh has failed'),
            ({'b.sh': 'true\r\n'}, 'line ends of Windows'),
            ({'b.sql/within': ''}, 'b.sql is a directory'),
            ({'b.sh': 'docker_temp_server_start'}, 'docker_temp_server_start is refused'),
            ({'b.sh': 'exit 0', 'c.sql': insert('skipped')}, "b.sh is sourced, so its 'exit'"),
            ({'b.sh': '#!/bin/sh\nsleep 600 &'}, 'left a process in the background'),
            ({'b.sql': f"XA START 'x'; {insert('open')} XA END 'x'; XA PREPARE 'x';"}, 'prepared XA transaction'),
            ({'b.sql': "DROP USER mysql@localhost; CREATE USER mysql@localhost IDENTIFIED BY 'own';"}, 'changed the account mysql@'),
            ({'b.sql': 'CREATE TABLE old (id INT) ENGINE MyISAM;'}, 'shop.old (MyISAM)'),
            ({'b.tar.gz': backup, 'c.sh': 'true'}, 'b.tar.gz is an archive')]:
        box.add_scripts({'a.sql': TABLE, **scripts})
        assert words in box.refusal(USUAL)
        assert not (box.volume / 'shop').exists()
        shutil.rmtree(box.path(SCRIPTS))
    box.add_scripts({'a.sql': TABLE + insert('whole') + ('' if IS_MYSQL else 'CREATE TABLE old (id INT) ENGINE MyISAM;')})
    with box.ready([*USUAL, *([] if IS_MYSQL else ['CARILLON_OPTIONS=carillon.local_tables=shop.old'])]):
        assert box.sql(STEPS) == 'whole'


@rows('a dump of all databases')
def test_dump_that_replaces_the_accounts(box):
    dump = f'{"mysqldump --set-gtid-purged=OFF" if IS_MYSQL else "mariadb-dump"} -uroot -pfirst --all-databases --flush-privileges'
    box.add_scripts({'a.sql': f"{TABLE} {insert('dumped')} DROP USER mysql@localhost; ALTER USER root@'%' IDENTIFIED BY 'former';",
                     'b.sh': f'{dump} >/tmp/all.sql; mysql_error "the dump is made"'})
    assert 'the dump is made' in box.refusal(USUAL)
    shutil.rmtree(box.path(SCRIPTS))
    box.add_scripts({'all.sql': box.path('/tmp/all.sql').read_bytes()})
    with box.ready(USUAL):
        assert box.log_in('root', 'former', STEPS) == box.sql(STEPS) == 'dumped'


@rows('encrypted tables')
@pytest.mark.mariadb
def test_script_creates_an_encrypted_table(box):
    box.write('/keys', f'1;{"a7" * 32}\n')
    box.add_scripts({'a.sql': TABLE + insert('private')})
    with box.ready(USUAL, ['--plugin-load-add=file_key_management', '--file-key-management-filename=/keys', '--innodb-encrypt-log',
                           '--innodb-encrypt-tables=ON']):
        assert box.sql(STEPS) == 'private'
    assert b'private' not in (box.volume / 'shop/t.ibd').read_bytes()


@rows('MARIADB_AUTO_UPGRADE', 'MARIADB_DISABLE_UPGRADE_BACKUP')
@pytest.mark.mariadb
def test_upgrade_dumps_the_system_tables_first(box):
    record, dump = box.volume / 'mariadb_upgrade_info', 'system_mysql_backup_10.6.sql.zst'
    with box.ready(USUAL):
        record.write_text('10.6.20-MariaDB')
    with box.ready(['MARIADB_AUTO_UPGRADE=0']):
        until(lambda: 'MARIADB_AUTO_UPGRADE is 0' in box.log(), 'the log warns', PATIENCE_S)
    for variable in 'MARIADB_DISABLE_UPGRADE_BACKUP=1', 'MARIADB_AUTO_UPGRADE=1':
        assert not (box.volume / dump).exists()
        record.write_text('10.6.20-MariaDB')
        with box.ready([variable]):
            until(lambda: record.read_text().startswith('11.'), 'mariadb-upgrade has finished', PATIENCE_S, 0.5)
    assert 'REPLACE INTO `global_priv`' in box.output(arguments=['zstd', '-dc', f'/var/lib/mysql/{dump}'])


@rows('healthcheck.sh')
def test_probe_follows_the_ports_and_gives_the_true_reason(box):
    with box.ready([*USUAL, 'CARILLON_OPTIONS=carillon.http = 127.0.0.2:9300', 'CARILLON_ENDPOINT_OPTIONS=--http=:9301']):
        refused = box.run('healthcheck.sh', '--replication_io', '--replication')
        assert refused.returncode == 1 and '--replication_io is not supported' in refused.stdout
    with box.started(arguments=['--port=3307']):
        box.await_probe('endpoint has exited')
    with box.started(['CARILLON_OPTIONS=carillon.http=none']):
        box.await_probe('no sidecar listens at carillon.http=none')
    if not IS_MYSQL:
        with box.started(arguments=['--wsrep-on=OFF']):
            box.await_probe('turns replication off')
