# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A base and a restore count only if their objects equal the catalog of the base's node."""
import os
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from rig import until, versions
from rig.backups import PATIENCE_S, Site, looks_complete, restored_contents
from rig.contents import require_same, rows
from rig.copies import OBJECTS, RELOAD, ToolTrap, use_last_release
from rig.host import give_to_server
from rig.server_kind import IS_MYSQL

pytestmark = pytest.mark.full
AGAIN = 'It is taken again'


@pytest.fixture(name='filled', scope='module')
def site_with_objects(shared_site: Site) -> Site:
    shared_site.await_restorable()
    shared_site.sql(1, *OBJECTS, *RELOAD)
    return shared_site


def require_restored(site: Site, data: Path) -> None:
    require_same(restored_contents(data), site.contents(), 'the restore')
    assert not list(data.rglob('carillon?catalog*'))


@pytest.mark.mariadb  # the fault is that of mariadb-backup
def test_base_that_lacks_a_reloaded_database_is_taken_again(filled: Site) -> None:
    trap = ToolTrap(filled, 1)
    with filled.on_node(1, 'backup', 'now') as command:
        with trap.stopped_tool(command.process.pid):
            filled.sql(1, *RELOAD)
        assert f'it lacks catalog/item.frm, which is the first of 2 differences. {AGAIN}' in sorted_out(command.finish())
    require_restored(filled, filled.restore('--to', filled.await_restorable()))
    assert not (filled.home(1) / 'data/mysql/carillon_catalog.opt').exists()


@pytest.mark.mariadb  # the fault is that of mariadb-backup
def test_base_during_which_local_tables_are_swapped_is_taken_again(filled: Site) -> None:
    filled.sql(1, "set global wsrep_provider_options = 'carillon.local_tables=kept.x, kept.y'",
               *(f'create table kept.{name} (id int) engine = MyISAM' for name in 'xy'))
    trap = ToolTrap(filled, 1)
    with filled.on_node(1, 'backup', 'now') as command:
        with trap.stopped_tool(command.process.pid):
            filled.sql(1, 'rename table kept.x to kept.z, kept.y to kept.x, kept.z to kept.y')
        assert f'it lacks a sure copy of kept/x, which was renamed meanwhile. {AGAIN}' in command.finish()
    filled.sql(1, 'drop table kept.x, kept.y', "set global wsrep_provider_options = 'carillon.local_tables=none'")


def sorted_out(said: str) -> str:
    """The catalog has the order of the directory."""
    return said.replace('item.ibd', 'item.frm')


@pytest.mark.needs_mysql
def test_clone_with_ddl_at_its_end_is_taken_again(filled: Site) -> None:
    done = threading.Event()

    def reload() -> None:
        while not done.is_set():
            filled.sql(1, *RELOAD)
    with ThreadPoolExecutor() as pool:
        reloading = pool.submit(reload)
        try:
            assert f'DDL has run at its end. {AGAIN}' in filled.on_node(1, 'backup', 'now').finish()
        finally:
            done.set()
        reloading.result()
    require_restored(filled, filled.restore('--to', filled.await_restorable()))


def test_unpacked_base_that_differs_is_unpacked_again(filled: Site) -> None:
    assert AGAIN not in filled.on_node(1, 'backup', 'now').finish()
    data = filled.new_data_directory()
    filled.start_restore(data, '--', '--no-such-option').refusal()
    if IS_MYSQL:
        with open(data / 'carillon.catalog-1', 'a', encoding='ascii') as catalog:
            catalog.write('the table or view kept.lost\t1\n')
    else:
        (data / 'kept/v.frm').unlink()
    assert 'differs from the catalog of its node: it lacks' in filled.start_restore(data, '--', '--max-connections=20').finish()
    require_restored(filled, data)


@pytest.mark.mariadb  # a named pipe stops mariadb-backup between the catalog and the routines
def test_restore_passes_over_a_base_whose_routines_differ(filled: Site) -> None:
    trap = filled.home(1) / 'data/sys/trap.frm'
    os.mkfifo(trap)
    give_to_server(trap)
    with filled.on_node(1, 'backup', 'now', '--json', '--quiet') as command, filled.cluster.connect(1) as connection:
        until((filled.home(1) / 'data/mysql/carillon_catalog.opt').exists, 'the node has stored its catalog', PATIENCE_S)
        rows(connection, 'set wsrep_on = off', "update mysql.proc set body = 'select 2' where db = 'kept'")
        trap.write_bytes(b'')
        base = command.json()
    trap.unlink()
    data = filled.new_data_directory()
    assert f'add --accept {base["seqno"]}' in filled.start_restore(data, '--base', base['id']).refusal()
    assert not looks_complete(data)
    assert 'it differs in the stored routines. Beginning again from the base before it' in filled.start_restore(data).finish()
    require_restored(filled, data)
    require_restored(filled, filled.restore('--base', base['id'], '--accept', base['seqno']))


@pytest.mark.long
def test_bases_of_the_last_release_restore_and_the_reverse(site: Site) -> None:
    own, released = site.dist, Path(versions.released(), 'dist')
    site.sql(1, *OBJECTS, *RELOAD)
    new = site.on_node(1, 'backup', 'now', '--json').json()
    site.dist = released
    old = site.on_node(1, 'backup', 'now', '--json').json()
    require_same(restored_contents(site.restore('--base', new['id'])), site.contents(), 'the restore by the last release')
    site.dist = own
    data = site.new_data_directory()
    assert 'This base has no catalog' in site.start_restore(data, '--base', old['id']).finish()
    require_restored(site, data)
    site.stop(1)
    use_last_release(site, 1)
    site.start(1, bootstrap=True)
    assert 'the base is not compared' in site.on_node(1, 'backup', 'now').finish()
