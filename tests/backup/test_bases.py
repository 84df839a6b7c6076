# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""`carillon backup now`: what a base holds, what it waits for, and what a killed one leaves."""
import itertools
import os
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path

import pytest

from rig import until
from rig.backups import (PATIENCE_S, Command, descendants, new_place, plain_server, restored_contents, running_site, server_directory,
                         write_key)
from rig.contents import rows
from rig.host import give_to_server
from rig.processes import is_running
from rig.server_kind import IS_MYSQL

pytestmark = pytest.mark.full
WRITERS = 6


@pytest.fixture(name='archiving', scope='module')
def site_with_first_base(shared_site):
    shared_site.await_restorable()
    return shared_site


@contextmanager
def inserting(site):
    """Clients on all nodes. Each commit adds one row, so a commit that is applied twice fails, and a lost one shows."""
    done = threading.Event()

    def insert(writer):
        with site.cluster.connect(1 + writer % len(site.nodes)) as connection:
            keys = itertools.count(1 + writer, WRITERS)  # generated ones can conflict, and a conflict has a seqno without a row
            while not done.wait(0.02):
                rows(connection, f'insert into shop.t values ({next(keys)}, {writer})')
    with ThreadPoolExecutor(WRITERS) as pool:
        writers = [pool.submit(insert, writer) for writer in range(WRITERS)]
        try:
            yield
        finally:
            done.set()
    for writer in writers:
        writer.result()


@pytest.mark.parametrize('_', [pytest.param('batches', marks=pytest.mark.site(nodes=2)), pytest.param(
    'binary log', marks=[pytest.mark.site(log_bin='bin', log_slave_updates='ON'), pytest.mark.mariadb])])
def test_base_under_load_has_its_exact_position(site, _):
    site.sql(1, 'create database shop', 'create table shop.t (id int primary key auto_increment, writer int)')
    empty_at = site.await_restorable()
    with inserting(site):
        base = site.on_node(1, 'backup', 'now', '--json').json()
    target = base['consistentSeqno']
    assert empty_at < base['seqno'] <= target
    data = site.restore('--base', base['id'], '--to', target)
    assert restored_contents(data)['rows of shop.t'].startswith(f'{target - empty_at} rows')
    assert not list(data.glob('*.galera.cache'))


@contextmanager
def stuck_base(site):
    """A base that has its locks on MariaDB, or is in the middle of its clone on MySQL. A shell stands for its archiver."""
    trap = site.home(1) / 'data/sys/trap.frm'
    if IS_MYSQL:
        site.sql(1, 'set global clone_max_data_bandwidth = 1')
    else:
        os.mkfifo(trap)
        give_to_server(trap)
    try:
        with Command(['sh', '-c', '"$0" backup now --quiet --dir "$1"; exit', f'{site.dist}/bin/carillon', str(site.state(1))],
                     site.directory / 'stuck') as command:
            until(lambda: is_copying(site), 'the base is under way', PATIENCE_S, 0.1)
            yield command
    finally:
        trap.unlink(missing_ok=True)
        if IS_MYSQL:
            site.sql(1, 'set global clone_max_data_bandwidth = 0')


def is_copying(site):
    return bool(list(site.state(1).glob('carillon-clone-*/data'))) or site.cluster.status(1, 'wsrep_local_state_comment') != 'Synced'


def test_second_base_waits_and_a_killed_one_leaves_nothing(archiving):
    with stuck_base(archiving) as first:
        with archiving.on_node(1, 'backup', 'now') as second:
            until(lambda: 'another base of this node' in second.said(), 'the second base waits', PATIENCE_S)
        tools = descendants(first.process.pid)
        first.process.kill()
        until(lambda: not any(map(is_running, tools)), 'the tools have exited')
        until(lambda: not is_copying(archiving), 'the node is synced, and has no clone', PATIENCE_S, 0.1)
    assert not archiving.sql(1, "select id from information_schema.processlist where info like 'CLONE%'")
    archiving.sql(1, 'create database written_afterwards')


def test_base_waits_for_carillon_alter(archiving):
    def lease(former, milliseconds, flags):
        archiving.cluster.option(1, 'carillon.hold', f'lease {former} 7 {milliseconds} {flags} 0 1 x61 x62')
    lease(0, 60000, 3)
    with archiving.on_node(1, 'backup', 'now') as command:
        until(lambda: 'carillon alter is changing a.b' in command.said(), 'the base waits', PATIENCE_S)
        lease(7, 0, 2)
        assert 'carillon alter was interrupted' in command.refusal().splitlines()[-1]
    lease(7, 0, 0)


@pytest.mark.mariadb  # a clone cannot have such tables
def test_table_outside_of_the_data_directory_is_restored_within_it(archiving):
    outside = server_directory(archiving.directory / 'outside')
    archiving.sql(1, 'create database far', f"create table far.t (id int primary key) data directory = '{outside}'",
                  'insert into far.t values (1)')
    assert archiving.on_node(1, 'backup', 'now', '--quiet').finish() == ''
    archiving.sql(1, 'insert into far.t values (2)')
    data = archiving.restore('--to', archiving.await_restorable())
    assert (data / 'far/t.ibd').exists()
    assert restored_contents(data, 'far')['rows of far.t'] == archiving.contents('far')['rows of far.t']


@pytest.mark.mariadb  # the key plugin is MariaDB's
def test_encrypted_tables_are_restored_with_their_key_file(place):
    keys = Path(place, 'table.keys')
    keys.write_text(f'1;{"5a" * 32}\n', encoding='ascii')
    settings = {'plugin_load_add': 'file_key_management', 'file_key_management_filename': keys, 'innodb_encrypt_log': 'ON'}
    with running_site(place, new_place(place), **settings) as site:
        site.sql(1, 'create database shop', 'create table shop.t (id int primary key) encrypted=yes', 'insert into shop.t values (1)')
        site.on_node(1, 'backup', 'now').finish()
        site.sql(1, 'insert into shop.t values (2)')
        data = site.restore('--to', site.await_restorable())
    with plain_server(data, *(f'--{name}={value}' for name, value in settings.items())) as connection:
        assert rows(connection, 'select id from shop.t') == ((1,), (2,))


def test_encrypted_log_allows_no_base_in_clear(place):
    log_key = write_key(Path(place, 'log.key'))
    with running_site(place, new_place(place)._replace(key_file=None), options=f'carillon.log.key_file={log_key}') as site:
        assert 'Set carillon.backup.key_file' in site.on_node(1, 'backup', 'now').refusal()


def test_base_says_at_once_why_its_place_cannot_be_written(place):
    closed = new_place(place)
    os.chmod(closed.address, 0o500)
    with running_site(place, closed, 1) as site:
        assert 'permission denied' in site.on_node(1, 'backup', 'now').refusal()


def test_status_reports_bases_whose_key_was_overwritten(site):
    site.await_restorable()
    write_key(site.directory / 'other.key').replace(site.place.key_file)
    until(lambda: 'Add that key to the key file' in site.on_node(1, 'status', '--json').finish(), 'the status names the key', PATIENCE_S, 2)


def test_forget_removes_a_branch_only_if_all_its_words_agree(site):
    branch = site.on_node(1, 'backup', 'now', '--json').json()['branch']
    site.await_restorable()
    site.kill(*site.nodes)
    forget = ('backup', 'forget', branch, *site.place.arguments())
    assert 'only once' in site.carillon(*forget, '--yes', '--force', '--branch=0').finish(2)
    assert 'add --force' in site.carillon(*forget, '--yes').refusal()
    assert 'Nothing was removed' in site.carillon(*forget, '--force').finish()
    assert site.timeline()['spans']
    site.carillon(*forget, '--yes', '--force').finish()
    assert not [path for path in Path(site.place.address, branch).rglob('*') if path.is_file()]
