# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Applications of Debian install and run their migrations through an endpoint, and their dumps equal those of one plain server.

Each runs as an account that has only its database. The packages are only unpacked, and installers/ has what is done with them.
"""
import difflib
import os
import re
import shutil
import subprocess
from pathlib import Path

import pymysql
import pytest

import rig.check
from rig import mysql
from rig.endpoints import HOST
from rig.plain_server import PlainServer
from rig.server_kind import IS_MYSQL

from deployment.debian_packages import downloaded

HERE = Path(__file__).with_name('installers')
PASSWORD = 'a-long-secret-for-tests'
WITH_DEPENDENCIES = ('kea-admin', 'roundcube-core', 'roundcube-mysql', 'cacti', 'postfixadmin', 'redmine', 'redmine-mysql', 'php-cli',
                     'php-mysql', 'libcrypt-eksblowfish-perl', 'libdata-entropy-perl', 'libdate-manip-perl', 'libdbd-mysql-perl',
                     'libjson-maybexs-perl', 'libnumber-bytes-human-perl', 'libsys-mmap-perl', 'libwww-perl')
# Its updates need only the modules of Perl above, and no codecs.
ALONE = ('zoneminder',)
# One MySQL has a binary log, so it needs this for an ordinary account's triggers, too.
IN_MYSQL = {'log_bin_trust_function_creators': 'ON'}
# What may differ between two dumps.
MASKS = {
    'a time after those that the installers name': r"'20(?!08|20)\d\d-\d\d-\d\d \d\d:\d\d:\d\d(\.\d+)?'",
    'the counter, which on each node also counts the keys that its own statements have reserved': r' AUTO_INCREMENT=\d+',
    'the engine, since all tables become InnoDB': r'(?<=\) ENGINE=)(InnoDB|MyISAM|MEMORY)',
    "Cacti's time and random marks": r"(?<='install_updated',)'[\d.]+'|(?<=_crc',)'[\da-f]{40}'",
    "Redmine's random salt, and the hash with it": r"(?<=\(1,'admin',)'[\da-f]{40}'|(?<='User','all',)'[\da-f]{32}'",
}

pytestmark = [pytest.mark.release, pytest.mark.root, pytest.mark.mysql_settings(**IN_MYSQL)]


def run(*command, **options):
    done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=3600, check=False, **options)
    assert done.returncode == 0, done.stdout[-3000:] + done.stderr[-3000:]
    return done.stdout


@pytest.fixture(scope='module')
def tree(tmp_path_factory):
    """The files of the packages, and of those that they need and this machine lacks."""
    unpacked = tmp_path_factory.mktemp('tree')
    for package in downloaded(ALONE, WITH_DEPENDENCIES):
        run('dpkg-deb', '--extract', package, unpacked)
    yield unpacked
    shutil.rmtree(unpacked)


@pytest.fixture(scope='module')
def plain(shared_place):
    """The socket and the port of one server with the nodes' isolation."""
    if IS_MYSQL:
        with mysql.Servers(Path(shared_place), 1, mysql.BASE + 900, gtid_mode=None, enforce_gtid_consistency=None,
                           **IN_MYSQL).running() as server:
            yield server.socket(1), server.base + 1
    else:
        with PlainServer(shared_place, '--innodb-snapshot-isolation=ON') as server:
            yield server.socket, server.port


def install(name, tree, scratch, socket, port):
    """The root of the server at `socket` makes the account, and the installer connects to `port`."""
    with pymysql.connect(unix_socket=socket, user='root') as root, root.cursor() as cursor:
        for statement in (f'create database {name}', f"create user {name} identified by '{PASSWORD}'",
                          f'grant all on {name}.* to {name}'):
            cursor.execute(statement)
    run('unshare', '--mount', HERE / 'with-packages', tree, scratch, HERE / name,
        env={**os.environ, 'NAME': name, 'MYSQL_PWD': PASSWORD, 'MYSQL_HOST': HOST, 'MYSQL_TCP_PORT': str(port)})


def dump(name, socket):
    program = [mysql.HOME / 'bin/mysqldump', '--no-defaults', '--set-gtid-purged=OFF'] if IS_MYSQL else ['mariadb-dump', '--no-defaults']
    text = run(*program, '--user=root', f'--socket={socket}', '--routines', '--events', '--hex-blob', '--order-by-primary',
               '--skip-extended-insert', '--skip-comments', name)
    return re.sub('|'.join(MASKS.values()), '', text).splitlines()


# Cacti's schema takes MySQL 8.4.2 for an old version, and fails on one server.
@pytest.mark.parametrize(('name', 'tables_min'), [('roundcube', 15), ('postfixadmin', 10), ('kea', 50), ('zoneminder', 35), ('redmine', 50),
                                                  pytest.param('cacti', 100, marks=pytest.mark.mariadb)])
def test_dump_equals_that_of_one_server(shared_endpoints, plain, tree, tmp_path, name, tables_min):
    cluster = shared_endpoints[0].cluster
    install(name, tree, tmp_path, *plain)
    install(name, tree, tmp_path, cluster.socket(1), shared_endpoints[1].port)
    expected = dump(name, plain[0])
    assert sum(line.startswith('CREATE TABLE') for line in expected) >= tables_min
    for node in cluster.nodes:
        cluster.drained(node)
        assert '\n'.join(difflib.unified_diff(expected, dump(name, cluster.socket(node)), 'one server', f'n{node}', lineterm='')) == ''
    assert cluster.sql(1, f"select distinct engine from information_schema.tables where table_schema = '{name}' "
                          "and table_type = 'BASE TABLE'") == (('InnoDB',),)
    assert rig.check.run(cluster, '--database', name)['result'] == 'equal'
