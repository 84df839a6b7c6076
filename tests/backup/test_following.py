# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""`carillon restore --follow`, and restores in which a write set ends unlike in the cluster."""
import shutil
from pathlib import Path

import pymysql
import pytest

from rig import until
from rig.backups import BASE, PATIENCE_S, plain_server, restored_contents
from rig.contents import rows
from rig.restores import MARKER, await_line, await_ready, kept_state

pytestmark = pytest.mark.long

UNREPLICATED = 'set wsrep_on = off'


@pytest.fixture(name='shop')
def open_shop(site):
    site.await_restorable()
    site.sql(1, 'create database shop', 'create table shop.t (id int primary key)', 'insert into shop.t values (1)')
    return site


def connect(data):
    return pymysql.connect(unix_socket=f'{kept_state(data)["runtime"]}/server.sock', user='root', autocommit=True, read_timeout=PATIENCE_S)


def await_seqno(standby, data, seqno):
    await_line(standby, 'The standby follows')
    until(lambda: standby.process.poll() is not None or kept_state(data)['position'] >= seqno, 'the standby catches up', PATIENCE_S, 0.3)
    assert standby.process.poll() is None, standby.said()


def test_standby_outlasts_a_restart_an_absent_store_and_a_kill(shop):
    data, link = shop.new_data_directory(), shop.directory / 'link'
    link.symlink_to(shop.place.address)
    place = shop.place._replace(address=str(link))
    with shop.start_restore(data, '--follow', '--port', BASE + 90, place=place) as standby:
        await_seqno(standby, data, shop.seqno())
        for statement in ('insert into shop.t values (9)', 'drop table shop.t'):
            with connect(data) as client, pytest.raises(pymysql.Error):
                rows(client, statement)
        link.unlink()
        await_line(standby, 'cannot be read')
        shop.stop(1)
        shop.start(1, bootstrap=True)
        await_ready(shop)
        with pytest.raises(pymysql.Error):
            shop.sql(1, 'create database shop')
        shop.sql(1, 'insert into shop.t values (2)')
        link.symlink_to(shop.place.address)
        await_seqno(standby, data, shop.seqno())
        with connect(data) as client:
            assert rows(client, 'select count(*) from shop.t')[0][0] == 2
        assert 'Unpacking' not in standby.said().partition('The standby follows')[2]
        standby.process.kill()
    with shop.start_restore(data, '--follow', '--delay', '1h') as standby:
        await_line(standby, 'The standby follows')
        shop.sql(1, 'insert into shop.t values (3)')
        wanted, target = shop.contents('shop'), shop.seqno()
        shop.sql(1, 'drop database shop')
        shop.await_restorable()
        assert 'already at' in shop.start_restore(data, '--finish', '--to', target - 3).refusal()
        assert standby.process.poll() is None
        shop.start_restore(data, '--finish', '--to', target).finish()
        assert 'Beginning again' not in standby.finish()
    assert restored_contents(data, 'shop') == wanted


def test_standby_stops_at_a_gap_and_finishes_without_the_archive(shop):
    data, archive = shop.new_data_directory(), Path(shop.place.address)
    with shop.start_restore(data, '--follow', '--delay', '2s') as standby:
        await_seqno(standby, data, shop.seqno())
        standby.process.terminate()
        standby.wait()
    wanted, before = shop.contents('shop'), set(archive.glob('*/log/**/*'))
    shop.sql(1, 'insert into shop.t values (2)')
    shop.await_restorable()
    lost = set(filter(Path.is_file, archive.glob('*/log/**/*'))) - before
    shop.sql(1, 'insert into shop.t values (3)')
    shop.await_restorable()
    shop.kill(1)
    for piece in lost:
        piece.unlink()
    assert 'gap' in shop.start_restore(data, '--follow').finish(status=3)
    shutil.rmtree(archive)
    shop.start_restore(data, '--finish', '--as-is').finish()
    assert restored_contents(data, 'shop') == wanted


def test_failed_write_set_stops_the_restore_until_it_is_skipped(shop):
    shop.sql(1, UNREPLICATED, 'create table shop.local (id int primary key)')
    shop.sql(1, 'insert into shop.local values (1)')
    failing = shop.seqno()
    shop.sql(1, 'insert into shop.t values (2)')
    shop.await_restorable()
    data = shop.new_data_directory()
    for _ in range(2):
        assert f'--skip {failing}' in shop.start_restore(data).refusal()
        assert (data / MARKER).exists()
    assert shop.start_restore(data, '--skip', failing, '--json').json()['skipped'] == [failing]
    with plain_server(data) as server:
        assert rows(server, 'select count(*) from shop.t')[0][0] == 2


@pytest.mark.mariadb  # MySQL replicates only DDL that has succeeded
def test_ddl_that_ends_differently_needs_a_decision(shop):
    shop.sql(1, UNREPLICATED, 'create table shop.local (id int primary key)')
    shop.sql(1, 'alter table shop.local add n int')
    fails = shop.seqno()
    with pytest.raises(pymysql.Error):
        shop.sql(1, 'create table shop.local (id int primary key)')
    shop.sql(1, 'insert into shop.t values (2)')
    shop.await_restorable()
    data = shop.new_data_directory()
    assert f'seqno {fails} has failed' in shop.start_restore(data).refusal()
    said = shop.start_restore(data, '--accept', fails, '--to', fails + 1).refusal()
    assert f'seqno {fails + 1} has succeeded' in said and 'Beginning again' not in said
    shop.start_restore(data, '--skip', fails + 1).finish()
    with plain_server(data) as server:
        assert len(rows(server, 'show tables from shop')) == 1


@pytest.mark.mariadb  # DDL of MySQL commits together with its position
def test_kill_within_ddl_begins_again(shop):
    data = shop.new_data_directory()
    with shop.start_restore(data, '--follow') as standby:
        await_seqno(standby, data, shop.seqno())
        until(lambda: kept_state(data)['phase'] == 'APPLYING', 'the earlier DDL is on the disk', PATIENCE_S)
        with connect(data) as client:
            rows(client, 'flush tables with read lock')
            shop.sql(1, 'alter table shop.t add n int')
            until(lambda: kept_state(data)['phase'] == 'CHANGING', 'the DDL has begun', PATIENCE_S)
            standby.kill()
    assert 'within DDL' in shop.start_restore(data, '--finish', '--as-is').refusal()
    assert 'Beginning again' in shop.start_restore(data, '--finish').finish()
    assert restored_contents(data, 'shop') == shop.contents('shop')
