# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A MySQL server with a keyring keeps the key of its sidecar's log there, without any option of Carillon's."""
import json
import shutil
import subprocess

import pytest

from rig import mysql, until
from rig.host import give_to_server

SECRET = 'a-private-row'
WARNING = "Carillon's log is not encrypted"


def keyring_file(group, node):
    return group.directory(node) / 'keyring/keys'


@pytest.fixture
def group(mysql_group, monkeypatch):
    """Stopped nodes that have a keyring from their next start on. MySQL looks for it beside its program, so that gets a home of its own."""
    for node in reversed(mysql_group.nodes):
        mysql_group.stop(node)
    program, home = (mysql.HOME / 'bin/mysqld').resolve(), mysql_group.place / 'home'
    (home / 'bin').mkdir(parents=True)
    shutil.copy(program, home / 'bin')
    for name in ('lib', 'share'):
        (home / name).symlink_to(program.parent.parent / name)
    shutil.copytree(mysql.PLACE / 'plugins', home / 'plugins', symlinks=True, ignore=shutil.ignore_patterns('component_keyring_file.so'))
    shutil.copy(mysql.HOME / 'lib/plugin/component_keyring_file.so', home / 'plugins')
    (home / 'bin/mysqld.my').write_text(json.dumps({'components': 'file://component_keyring_file'}))
    (home / 'plugins/component_keyring_file.cnf').write_text(json.dumps({'read_local_config': True}))
    for node in mysql_group.nodes:
        keys = keyring_file(mysql_group, node)
        keys.parent.mkdir()
        keys.touch()
        for path in (keys.parent, keys):
            give_to_server(path)
        configure_keyring(mysql_group, node, read_only=False)
    monkeypatch.setattr(mysql, 'HOME', home)
    mysql_group.common['plugin_dir'] = home / 'plugins'
    return mysql_group


def configure_keyring(group, node, read_only):
    """MySQL 8.4 stores a new key in spite of read_only, unless it cannot make its backup of the file."""
    keyring_file(group, node).parent.chmod(0o500 if read_only else 0o700)
    settings = {'path': str(keyring_file(group, node)), 'read_only': read_only}
    (group.directory(node) / 'data/component_keyring_file.cnf').write_text(json.dumps(settings))


def files_with_secret(group, node):
    return subprocess.run(['grep', '-Rla', '-D', 'skip', SECRET, group.directory(node) / 'data.carillon'], stdout=subprocess.PIPE,
                          text=True, check=False).stdout.split()


def write_secret(group, node):
    group.sql(node, 'create database d', "create table d.t (id int primary key, v longtext) encryption = 'Y'",
              f"insert into d.t values (1, '{SECRET}')")


def restart(group, node, options):
    group.stop(node)
    group.own[node] = {'wsrep_provider_options': options}
    group.start(node)


@pytest.mark.full
@pytest.mark.mysql_settings(nodes=1)
def test_log_is_encrypted_with_a_key_of_the_keyring(group):
    group.up()
    write_secret(group, 1)
    assert files_with_secret(group, 1) == []
    assert group.sql(1, "select key_id from performance_schema.keyring_keys where key_id like 'carillon%'") == (('carillon_log_1',),)
    assert WARNING not in group.log_since(1, 0)


@pytest.mark.long
@pytest.mark.mysql_settings(nodes=2)
def test_rotation_of_the_master_key_reaches_the_other_node(group):
    group.up()
    write_secret(group, 1)
    group.drained(2)
    keys = "select count(*) from performance_schema.keyring_keys where key_id like 'INNODB%'"
    before = group.value(2, keys)
    group.sql(1, 'alter instance rotate innodb master key')
    group.drained(2)
    assert group.value(2, keys) == before + 1


@pytest.mark.long
def test_node_catches_up_from_encrypted_logs_with_rotated_keys(group):
    group.up()
    write_secret(group, 1)
    group.stop(3)
    group.sql(1, f"insert into d.t values (2, repeat('{SECRET}', 3000000))")
    for node in (1, 2):
        restart(group, node, 'carillon.log.key_version=2')
        assert 'older segments with the key' in group.log_since(node, 0)
    group.sql(2, f"insert into d.t values (3, '{SECRET}')")
    group.start(3)
    assert group.require_equal('d') == 1 and group.value(3, 'select count(*) from d.t') == 3
    assert [(group.snapshots(node), files_with_secret(group, node)) for node in group.nodes] == [(0, [])] * 3


@pytest.mark.long
@pytest.mark.mysql_settings(nodes=1)
def test_server_warns_while_the_log_is_in_clear(group):
    configure_keyring(group, 1, read_only=True)
    group.up()
    until(lambda: WARNING in group.log_since(1, 0), 'n1 warns')
    assert 'The keyring cannot store the key carillon_log_1' in group.log_since(1, 0)
    group.stop(1)
    configure_keyring(group, 1, read_only=False)
    group.own[1] = {'wsrep_provider_options': 'carillon.log.encryption=no'}
    group.up()
    write_secret(group, 1)
    until(lambda: group.log_since(1, 0).count(WARNING) == 2, 'n1 warns again')
    assert files_with_secret(group, 1) != []
