# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A base and a restore count only if their objects equal the catalog of the base's node."""
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from rig.backups import Site, restored_contents
from rig.contents import require_same
from rig.copies import OBJECTS, RELOAD, ToolTrap

pytestmark = pytest.mark.full
AGAIN = 'It is taken again'


@pytest.fixture(name='filled', scope='module')
def site_with_objects(shared_site: Site) -> Site:
    shared_site.await_restorable()
    shared_site.sql(1, *OBJECTS, *RELOAD)
    return shared_site


def require_restored(site: Site, data: Path) -> None:
    require_same(restored_contents(data), site.contents(), 'the restore')


@pytest.mark.mariadb  # the fault is that of mariadb-backup
def test_base_that_lacks_a_reloaded_database_is_taken_again(filled: Site) -> None:
    trap = ToolTrap(filled, 1)
    with filled.on_node(1, 'backup', 'now') as command:
        with trap.stopped_tool(command.process.pid):
            filled.sql(1, *RELOAD)
        assert f'it lacks catalog/item.frm, which is the first of 2 differences. {AGAIN}' in sorted_out(command.finish())
    require_restored(filled, filled.restore('--to', filled.await_restorable()))
    assert not (filled.home(1) / 'data/mysql/carillon_catalog.opt').exists()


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
