# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Undo on several nodes: under load, from the archive, and with a node that dies."""
import os
import shutil
import signal

import pytest

from rig import until
from rig.backups import NO_PLACE, PATIENCE_S, descendants
from rig.contents import rows
from rig.server_kind import numbers

from backup.bank import banking
from backup.undo_cases import is_reversing


def fill_orders(site, thousands):
    site.sql(1, 'create database shop', 'create table shop.orders (id int primary key, note char(128))',
             *(f'insert into shop.orders select seq, sha2(seq, 512) from {numbers(1000 * n + 1, 1000 * n + 1000)}'
               for n in range(thousands)), database='mysql')
    return site.contents('shop')


@pytest.mark.full
@pytest.mark.site(nodes=2)
def test_user_finds_and_undoes_the_delete_of_100000_rows_but_only_once(site):
    with banking(site) as bank:
        whole = fill_orders(site, 100)
        site.sql(1, 'delete from shop.orders')
        bank.await_commits()
        emptied = site.contents('shop', node=2)
        found, = site.on_node(2, 'log', '--table=shop.orders', '--since=1h', '--min-rows=5000', '--json').json()['entries']
        assert (found['node'], found['account'], found['tables'][0]['deleted']) == ('n1', 'root@localhost', 100_000)
        assert 'shop.orders: 100000 inserted' in site.on_node(2, 'undo', found['seqno']).finish()
        assert site.contents('shop') == emptied

        assert 'Undone.' in site.on_node(2, 'undo', found['seqno'], '--yes').finish()
        assert 'undone already' in site.on_node(1, 'undo', found['seqno'], '--yes').finish(1)
        bank.await_commits()
        assert [site.contents('shop', node=node) for node in site.nodes] == [whole, whole]


@pytest.mark.full
@pytest.mark.site(nodes=2, place=NO_PLACE)
def test_child_that_is_older_than_its_parent_stays_on_all_nodes(site):
    site.sql(1, 'create database shop', 'use shop', 'create table parent (id int primary key)',
             'create table child (id int primary key, foreign key (id) references parent (id) on delete cascade)',
             'set foreign_key_checks = 0', 'insert into child values (1)')
    before = site.contents('shop')
    site.sql(1, 'begin', 'insert into shop.parent values (1), (2)', 'insert into shop.child values (2)', 'commit')
    site.on_node(1, 'undo', site.seqno(), '--yes').finish()
    assert [site.contents('shop', node=node) for node in site.nodes] == [before, before]


@pytest.mark.long
@pytest.mark.site(place=NO_PLACE)
def test_update_of_a_million_rows_is_undone(site):
    whole = fill_orders(site, 1000)
    site.sql(1, 'update shop.orders set note = reverse(note)')
    site.on_node(1, 'undo', site.seqno(), '--yes').finish(seconds=4 * PATIENCE_S)
    assert site.contents('shop') == whole


@pytest.mark.long
@pytest.mark.site(nodes=2)
def test_archive_has_what_the_log_of_a_new_node_lacks(site):
    site.await_base()
    site.stop(2)
    whole = fill_orders(site, 1)
    site.sql(1, 'delete from shop.orders')
    seqno = site.await_restorable()
    # A new node fetches the write sets of the last 16,384 seqnos.
    site.sql(1, 'create database filler', 'create table filler.t (id int primary key)',
             *(f'insert into filler.t values ({n})' for n in range(17_000)))
    shutil.rmtree(site.state(2))
    shutil.rmtree(site.home(2) / 'data')
    site.start(2)
    site.await_restorable()

    site.on_node(2, 'set', 'carillon.backup=').finish()
    assert site.on_node(2, 'undo', seqno, '--json').json(1)['reason'] == 'gap'
    site.on_node(2, 'set', f'carillon.backup={site.place.address}').finish()
    assert 'shop.orders: 1000 deleted' in site.on_node(2, 'log', '--table=shop.orders').finish()
    site.on_node(2, 'undo', seqno, '--yes').finish()
    assert site.contents('shop') == whole

    site.kill(*site.nodes)
    assert 'shop.orders: 1000 deleted' in site.carillon('log', '--table=shop.orders', *site.place.arguments()).finish()


@pytest.mark.long
@pytest.mark.site(nodes=2, place=NO_PLACE)
def test_commit_without_an_answer_is_reported_as_unknown(site):
    fill_orders(site, 1)
    site.sql(1, "update shop.orders set note = ''")
    with site.cluster.connect(1) as blocker:
        rows(blocker, 'begin', 'select * from shop.orders where id = 1 for update')
        with site.on_node(1, 'undo', site.seqno(), '--yes') as undo:
            until(lambda: is_reversing(site, 1), 'the undo writes', PATIENCE_S, 0.1)
            for sidecar in descendants(site.pid(2)):
                os.kill(sidecar, signal.SIGSTOP)
            rows(blocker, 'rollback')
            until(lambda: any(row[7] == 'COMMIT' for row in rows(blocker, 'show processlist')), 'the undo commits', PATIENCE_S, 0.1)
            site.kill(1)
            assert 'not known whether the undo has committed' in undo.finish(4)
