# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A snapshot counts only if its objects equal the catalog of its donor."""
import os
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pymysql
import pytest

from rig import until
from rig.backups import NO_PLACE, PATIENCE_S, Site, running_site
from rig.contents import require_same, rows
from rig.copies import OBJECTS, RELOAD, ToolTrap, use_last_release
from rig.host import give_to_server
from schema_changes import shop

pytestmark = pytest.mark.full
EQUAL = 'The snapshot equals the catalog of its donor'


@pytest.fixture(name='pair')
def donor_and_lost_joiner(place: str) -> Iterator[Site]:
    with running_site(place, NO_PLACE, 2) as site:
        site.sql(1, *OBJECTS, *RELOAD)
        lose_joiner(site)
        yield site


def lose_joiner(site: Site) -> None:
    site.stop(2)
    site.lose(2)
    Path(site.cluster.log_file(2)).write_bytes(b'')


def said(site: Site, node: int) -> str:
    return str(site.cluster.log_since(node, 0))


def require_equal_joiner(site: Site) -> None:
    until(lambda: site.cluster.healthy(2), 'the joiner is synced', PATIENCE_S, 0.2)
    require_same(site.contents(node=2), site.contents(node=1), 'the joiner')


@pytest.mark.mariadb  # the fault is that of mariadb-backup
def test_snapshot_that_lacks_a_reloaded_database_is_taken_again_while_ddl_waits(pair: Site) -> None:
    (pair.home(1) / 'data/empty').mkdir()
    trap = ToolTrap(pair, 1)
    pair.launch(2)
    with trap.stopped_tool(pair.pid(1)):
        pair.sql(1, *RELOAD)
    with ToolTrap(pair, 1).stopped_tool(pair.pid(1)), ThreadPoolExecutor() as pool:
        assert 'it lacks catalog/item.frm' in said(pair, 2)
        pair.sql(1, 'insert into catalog.item values (4)')
        assert 'DDL waits while' in str(pool.submit(pair.sql, 1, 'set lock_wait_timeout = 1', RELOAD[0]).exception())
    require_equal_joiner(pair)
    assert EQUAL in said(pair, 2)
    pair.sql(1, *RELOAD)


@pytest.mark.mariadb  # a named pipe stops mariadb-backup while it copies definitions
def test_no_ddl_comes_between_the_definitions_of_a_snapshot_and_its_position(pair: Site) -> None:
    trap = pair.home(1) / 'data/sys/trap.frm'
    os.mkfifo(trap)
    give_to_server(trap)
    with pair.cluster.connect(1) as locker:
        rows(locker, 'lock tables catalog.item read')  # with it a client passes the gate
        pair.launch(2)
        until((pair.home(1) / 'data/mysql/carillon_catalog.opt').exists, 'the donor has stored its catalog', PATIENCE_S)
        with pytest.raises(pymysql.MySQLError, match='DDL waits while'):
            pair.sql(1, 'set lock_wait_timeout = 1', "alter table kept.p comment 'waits'")
        rows(locker, 'flush query cache', 'unlock tables')
    trap.write_bytes(b'')
    until(lambda: 'DDL has run while the definitions were copied' in said(pair, 1), 'the donor fails the snapshot', pause=0.2)
    trap.unlink()
    require_equal_joiner(pair)


@pytest.mark.mariadb  # only mariadb-backup waits so
def test_snapshot_that_waits_for_ddl_can_be_killed_and_is_taken_again(pair: Site) -> None:
    waiting = "select id from information_schema.processlist where state = 'Waiting for DDL to end before a snapshot'"
    trap = ToolTrap(pair, 1)
    pair.launch(2)
    with ThreadPoolExecutor() as pool:
        with trap.stopped_tool(pair.pid(1)):
            shop.stop_at(pair.cluster, 1, shop.BEGINS)
            ddl = pool.submit(pair.sql, 1, 'create table catalog.late (id int primary key)')
            until(lambda: shop.waits_at(pair.cluster, 1, shop.BEGINS), 'the DDL has begun')
        try:
            until(lambda: pair.sql(1, waiting), 'the tool waits for the DDL', PATIENCE_S)
            pair.sql(1, f'kill query {pair.sql(1, waiting)[0][0]}')
            until(lambda: "The snapshot's connection was killed" in said(pair, 1), 'the donor fails the snapshot')
        finally:
            shop.go_on(pair.cluster, 1)
        ddl.result()
    require_equal_joiner(pair)


@pytest.mark.mariadb  # the option is one of mariadb-backup
def test_joiner_gives_up_if_each_snapshot_lacks_a_table_and_another_method_then_serves(pair: Site) -> None:
    with open(pair.home(1) / 'my.cnf', 'a', encoding='ascii') as options:
        options.write('[mariabackup]\ntables-exclude=catalog.item\n')
    pair.launch(2)
    until(lambda: 'differs from its donor again' in said(pair, 2), 'the joiner gives up', PATIENCE_S, 0.5)
    until(lambda: not pair.cluster.is_running(2), 'the joiner has exited', PATIENCE_S)
    pair.cluster.settings['EXTRA2'] = '--wsrep-sst-method=rsync'
    pair.start(2)
    require_equal_joiner(pair)
    assert EQUAL in said(pair, 2)


@pytest.mark.needs_mysql
def test_clone_that_lacks_a_table_is_taken_again(pair: Site) -> None:
    damage = pair.directory / 'damage.sql'
    damage.write_text('set sql_log_bin = 0;\ndrop table if exists catalog.item;\n', encoding='ascii')
    pair.cluster.launch(2, f'--init-file={damage}')
    until(lambda: 'catalog.item' in said(pair, 2), 'the joiner finds it', PATIENCE_S, 0.05)
    damage.write_text('', encoding='ascii')
    require_equal_joiner(pair)
    assert pair.cluster.snapshots(2) == 2
    assert EQUAL in said(pair, 2)


@pytest.mark.long
def test_joiner_and_donor_of_the_last_release_still_serve(pair: Site) -> None:
    use_last_release(pair, 2)
    pair.start(2)
    require_equal_joiner(pair)
    with pair.cluster.connect(2) as connection:
        rows(connection, 'drop database catalog')  # which the catalog that this node has got still lists
    pair.stop(1)
    pair.lose(1)
    pair.start(1)
    require_same(pair.contents(node=1), pair.contents(node=2), 'the joiner')
    assert 'The snapshot has no catalog of its donor' in said(pair, 1)


@pytest.mark.needs_mysql
@pytest.mark.site(nodes=2, place=NO_PLACE)
def test_clone_ends_although_a_commit_is_ordered_behind_the_ddl_that_waits(site: Site) -> None:
    site.sql(1, *RELOAD)
    site.cluster.drained(2)
    with site.cluster.connect(2) as client, ThreadPoolExecutor() as pool:
        rows(client, 'begin', 'insert into catalog.item values (4)')
        site.cluster.option(2, 'carillon.hold', 'base-without-ddl 60000')
        site.sql(1, 'create database later')
        commit = pool.submit(rows, client, 'commit')
        until(lambda: commit.done() or site.sql(2, "select 1 from information_schema.processlist where info = 'commit'"), 'it commits')
        pool.submit(site.sql, 2, f"clone local data directory = '{site.home(2)}/clone'").result(40)
        commit.result()


@pytest.mark.mariadb
@pytest.mark.site(nodes=2, place=NO_PLACE)
def test_ddl_at_the_gate_keeps_no_backup_waiting(site: Site) -> None:
    """Some of these have their locks before they come to the gate, and must also pass the DDL of the other node that waits there."""
    site.sql(1, *RELOAD, 'create trigger catalog.old before update on catalog.item for each row set @n = 1')
    site.cluster.drained(2)
    statements = ('create trigger g before insert on item for each row set @n = 1', 'drop trigger old', 'create table copy like item',
                  'create view v as select * from item', 'truncate item', 'create sequence s increment 0',
                  'alter sequence s increment 0')
    at_gate = "select 1 from information_schema.processlist where state like 'Waiting for a base%'"
    with site.cluster.connect(2) as client, site.cluster.connect(2) as tool, ThreadPoolExecutor() as pool:
        rows(client, 'use catalog', 'set wsrep_sync_wait = 0')  # or it would wait before it takes a lock
        rows(tool, 'set lock_wait_timeout = 10')
        for number, statement in enumerate(statements):
            site.cluster.option(2, 'carillon.hold', 'base-without-ddl 60000')
            site.sql(1, f'create database stops_the_feed_{number}')
            running = pool.submit(rows, client, statement)
            until(lambda running=running: running.done() or site.sql(2, at_gate), f'{statement} has passed or waits')
            try:
                rows(tool, 'backup stage start', 'backup stage block_commit', 'backup stage end')
            finally:
                site.cluster.option(2, 'carillon.hold', 'base 0')
            running.result()
