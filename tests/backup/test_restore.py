# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""`carillon restore` on the archive of one history with awkward write sets."""
import os
import shutil
import signal
import subprocess
import time
from types import SimpleNamespace

import pymysql
import pytest

from rig import Failure, until
from rig.backups import PATIENCE_S, plain_server, restored_contents, server_directory, server_program, write_key
from rig.contents import read_contents, rows
from rig.host import SERVER_USER
from rig.restores import MARKER, await_line, await_ready, kept_state
from rig.server_kind import IS_MYSQL

pytestmark = pytest.mark.site(nodes=2)

FAILING_DDL = ('alter table shop.t add unique (n)', 'create table shop.t (id int primary key)', 'drop table shop.missing, shop.doomed',
               'drop database missing', 'drop user nobody', 'create database shop', 'drop view shop.missing', 'truncate shop.missing')


@pytest.fixture(scope='module', name='history')
def make_history(shared_site):
    site = shared_site
    site.await_restorable()
    for statement in ('create database shop', 'create table shop.t (id int primary key, n int, b longblob)',
                      'create table shop.doomed (id int primary key)', 'insert into shop.t (id, n) values (1, 7), (2, 7)'):
        site.sql(1, statement)
    early = SimpleNamespace(contents=site.contents('shop'), seqno=site.await_restorable(), time=time.time())
    for statement in FAILING_DDL:
        with pytest.raises(pymysql.Error):
            site.sql(1, statement)
    site.sql(1, 'insert into shop.t values (3, 3, repeat(0x61, 3000000))')
    site.sql(1, 'create table shop.copy (primary key (id)) select * from shop.t')
    site.sql(1, 'create event shop.nightly on schedule every 1 day disable on slave do select 1',
             'create event shop.daily on schedule every 1 day do select 1')
    site.carillon('alter', '--user=root', 'alter table shop.t add index by_n (n)', *map(site.cluster.socket, site.nodes)).finish()
    with site.cluster.connect(1) as streaming:
        for statement in ('do 0' if IS_MYSQL else 'set wsrep_trx_fragment_size = 1', 'begin', 'insert into shop.t (id) values (4)'):
            rows(streaming, statement)
        within = SimpleNamespace(contents=site.contents('shop'), seqno=site.seqno())
        rows(streaming, 'commit')
    site.sql(1, 'alter table shop.t drop index by_n')
    end = SimpleNamespace(contents=site.contents('shop'), seqno=site.await_restorable())
    site.sql(1, 'create database later')
    site.await_restorable()
    site.kill(*site.nodes)
    return SimpleNamespace(site=site, early=early, within=within, end=end)


def copy_of_place(site):
    copy = site.new_data_directory() / 'place'
    shutil.copytree(site.place.address, copy)
    return site.place._replace(address=str(copy)), copy


@pytest.mark.full
def test_restore_leaves_only_the_clusters_data(history):
    data = history.site.new_data_directory()
    (data / 'lost+found').mkdir(0o700)
    assert not history.site.start_restore(data, '--dry-run', '--json').json()['isComplete']
    assert os.listdir(data) == ['lost+found']
    assert history.site.start_restore(data, '--json').json()['idleEvents'] == ['shop.nightly']
    assert not [name for name in os.listdir(data) if name.startswith(('carillon', 'grastate'))]
    assert 'never overwrites' in history.site.start_restore(data).refusal()
    with plain_server(data) as server:
        assert read_contents(server, ['shop']) == history.end.contents
        assert not rows(server, "select user from mysql.user where user like 'carillon%'")


@pytest.mark.full
def test_wrong_key_and_missing_piece_are_found_first(history):
    site, data = history.site, history.site.new_data_directory()
    assert 'key' in site.start_restore(data, place=site.place._replace(key_file=write_key(site.directory / 'other.key'))).refusal()
    place, copy = copy_of_place(site)
    sorted(path for path in copy.glob('*/log/**/*') if path.is_file())[-2].unlink()
    assert 'cannot be restored' in site.start_restore(data, place=place).refusal()
    assert not os.listdir(data)


@pytest.mark.long
@pytest.mark.parametrize('folder', ['log', 'data'])
def test_damaged_or_foreign_object_leaves_an_unfinished_restore(history, folder):
    site, data = history.site, history.site.new_data_directory()
    place, copy = copy_of_place(site)
    first, *_, last = sorted(path for path in copy.glob(f'*/{folder}/**/*') if path.is_file())
    sound = last.read_bytes()
    for wrong in (sound[:-1] + bytes([sound[-1] ^ 1]), first.read_bytes()):
        last.write_bytes(wrong)
        assert last.name in site.start_restore(data, place=place).refusal()
        assert (data / MARKER).exists()
    last.write_bytes(sound)
    assert ('Beginning again' in site.start_restore(data, place=place).finish()) == (folder == 'data')
    assert restored_contents(data, 'shop') == history.end.contents


@pytest.mark.long
def test_killed_restore_continues_to_its_first_time(history):
    site, data = history.site, history.site.new_data_directory()
    target = ('--until', f'{int(time.time() - history.early.time)} seconds ago')
    meant = set()
    for line in ('Unpacking', 'Starting', 'Applying'):
        with site.start_restore(data, *target) as restore:
            await_line(restore, line)
            restore.process.send_signal(signal.SIGSTOP)
            assert line != 'Applying' or 'another carillon restore' in site.start_restore(data, *target).refusal()
            restore.process.kill()
        meant.add(kept_state(data)['targetMs'])
    assert len(meant) == 1
    site.start_restore(data).finish()
    assert restored_contents(data, 'shop') == history.end.contents


@pytest.mark.long
def test_earlier_target_begins_again(history):
    site, data = history.site, history.site.new_data_directory()
    with site.start_restore(data) as restore:
        await_line(restore, 'Stopping the server')
    assert 'Beginning again' in site.start_restore(data, '--before', history.early.seqno + 1).finish()
    assert restored_contents(data, 'shop') == history.early.contents


@pytest.mark.long
@pytest.mark.root
def test_full_disk_is_named_and_survived(history):
    site, disk = history.site, history.site.new_data_directory()
    subprocess.run(['mount', '-t', 'tmpfs', '-o', 'size=20M', 'tmpfs', disk], check=True)
    try:
        assert 'Make room' in site.start_restore(disk / 'data').refusal()
        subprocess.run(['mount', '-o', 'remount,size=600M', disk], check=True)
        with site.start_restore(disk / 'data') as restore:
            await_line(restore, 'Applying')
            restore.process.send_signal(signal.SIGSTOP)
            subprocess.run(['cp', '/dev/zero', disk / 'filler'], stderr=subprocess.DEVNULL, check=False)
            restore.process.send_signal(signal.SIGCONT)
            assert 'room' in restore.refusal()
        (disk / 'filler').unlink()
        site.start_restore(disk / 'data').finish()
        assert restored_contents(disk / 'data', 'shop') == history.end.contents
    finally:
        subprocess.run(['umount', '--lazy', disk], check=True)


@pytest.mark.long
@pytest.mark.root
def test_servers_user_restores_by_my_cnf_and_touches_nothing_else(history):
    site, home = history.site, history.site.new_data_directory()
    others = ''.join(f'{name} = {server_directory(home / "node")}/{name}\n' for name in ('socket', 'log_error', 'log_bin', 'pid_file'))
    (home / 'my.cnf').write_text(f'[mysqld]\ndatadir = {home}/data\ninnodb_buffer_pool_size = 64M\nskip_name_resolve\n{others}')
    subprocess.run([site.dist / 'bin/carillon', 'restore', *site.place.arguments(), f'--server-program={server_program()}', '--',
                    f'--defaults-file={home}/my.cnf'], user=SERVER_USER, cwd=home, env={'PATH': os.environ['PATH']}, check=True,
                   timeout=PATIENCE_S)
    assert not os.listdir(home / 'node')
    assert restored_contents(home / 'data', 'shop') == history.end.contents


@pytest.mark.long
def test_only_finished_data_founds_a_cluster_beside_the_former_state(history):
    """It comes last, since the new cluster archives into the same place."""
    site, data = history.site, history.site.home(1) / 'data'
    former = site.listing()['timelines'][0]['branch']
    shutil.rmtree(data)
    with site.start_restore(data, '--to', history.within.seqno) as restore:
        await_line(restore, 'Applying')
        restore.process.terminate()
        restore.wait()
    with pytest.raises(Failure):
        site.start(1, bootstrap=True)
    until(lambda: 'unfinished restore' in site.cluster.log_since(1, 0) and not site.pid(1), 'the node has refused to start', PATIENCE_S)
    assert 'Beginning again' not in site.start_restore(data, '--to', history.within.seqno).finish()
    site.start(1, bootstrap=True)
    await_ready(site)
    assert site.contents('shop') == history.within.contents
    site.sql(1, 'insert into shop.t (id) values (4)')
    assert IS_MYSQL or not site.sql(1, 'select 1 from mysql.wsrep_streaming_log')
    founded = site.cluster.status(1, 'wsrep_cluster_state_uuid')
    assert founded not in former
    until(lambda: any(founded in each['branch'] and each['spans'] for each in site.listing()['timelines']), 'it has a base', PATIENCE_S, 2)
