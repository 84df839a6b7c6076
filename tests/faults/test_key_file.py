# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""MariaDB nodes whose logs are encrypted with the keys of a file: the warning without one, a lost key, and saved write sets."""
import secrets
import shutil
import subprocess
from pathlib import Path

import pytest

from rig import Failure, until
from rig.host import give_to_server

pytestmark = pytest.mark.long
SECRET = 'a-private-row'
WARNING = "Carillon's log is not encrypted"


def home(cluster, node):
    return Path(cluster.socket(node)).parent


def write_key(path, prefix=''):
    path.write_text(f'{prefix}{secrets.token_hex(32)}\n')
    path.chmod(0o600)
    give_to_server(path)
    return path


def restart(cluster, node, **settings):
    cluster.stop(node)
    cluster.settings.update(settings)
    cluster.start(node)


def files_with_secret(cluster, node):
    return subprocess.run(['grep', '-Rla', '-D', 'skip', SECRET, home(cluster, node) / 'data.carillon'], stdout=subprocess.PIPE, text=True,
                          check=False).stdout.split()


@pytest.mark.servers(WAIT='180')
def test_warning_key_and_loss_of_the_key(cluster):
    place = home(cluster, 1)
    assert WARNING not in cluster.log_since(1, 0)
    table_keys = write_key(place / 'table.keys', prefix='1;')
    restart(cluster, 1, EXTRA=f'--plugin-load-add=file_key_management --file-key-management-filename={table_keys}')
    until(lambda: WARNING in cluster.log_since(1, 0), 'n1 warns')

    restart(cluster, 1, OPTS1=f'carillon.log.key_file={write_key(place / "log.key")}')
    cluster.sql(2, 'create database d', 'create table d.t (id int primary key, v longtext)', f"insert into d.t values (1, '{SECRET}')")
    cluster.sql(1, 'set wsrep_sync_wait = 15', f"insert into d.t select seq, repeat('{SECRET}', 100) from d.seq_2_to_40000")
    cluster.sql(2, 'set wsrep_sync_wait = 15', "update d.t set v = concat(v, '!')")
    assert cluster.require_equal('d') == 1
    assert files_with_secret(cluster, 1) == [] and files_with_secret(cluster, 2) != []
    assert cluster.log_since(1, 0).count(WARNING) == 1

    write_key(place / 'log.key')
    with pytest.raises(Failure):
        restart(cluster, 1)
    assert f'If the key is lost, remove {place}/data.carillon/log' in cluster.log_since(1, 0)
    cluster.sql(2, 'delete from d.t where id > 10')
    shutil.rmtree(place / 'data.carillon/log')
    cluster.start(1)
    assert cluster.require_equal('d') == 1 and cluster.sql(1, 'select count(*) from d.t') == ((10,),)


@pytest.mark.servers(NODES='1')
def test_saved_write_sets_are_encrypted_and_can_be_read(cluster):
    place = home(cluster, 1)
    key = write_key(place / 'log.key')
    cluster.sql(1, 'create database d', 'create table d.t (id int primary key, v text)')
    cluster.stop(1)
    subprocess.run(['cp', '-a', place / 'data', place / 'backup'], check=True)
    cluster.settings['OPTS1'] = f'carillon.log.key_file={key}'
    cluster.bootstrap(1)
    cluster.sql(1, 'set wsrep_trx_fragment_size = 1', 'begin', f"insert into d.t values (1, '{SECRET}')", 'commit')
    cluster.stop(1)
    shutil.rmtree(place / 'data')
    (place / 'backup').rename(place / 'data')
    cluster.bootstrap(1)

    (saved,) = place.glob('data.carillon/saved/*.binlog.encrypted')
    assert files_with_secret(cluster, 1) == []
    for source in (['--dir', place / 'data.carillon'], ['--key-file', key]):
        binlog = subprocess.check_output([f'{cluster.settings["RIG"]}/dist/bin/carillon', 'decrypt', *source, saved])
        assert f"@2='{SECRET}'".encode() in subprocess.check_output(['mariadb-binlog', '--no-defaults', '-v', '-'], input=binlog)
