# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The shortest way through archive, log, undo and restore."""
from rig.backups import restored_contents


def test_wrong_delete_is_undone_and_the_state_before_it_is_restored(site):
    site.await_base()
    site.sql(1, 'create database shop', 'create table shop.orders (id int primary key, item text)',
             "insert into shop.orders values (1, 'bell'), (2, 'rope'), (3, null)")
    before = site.contents()
    site.sql(1, 'delete from shop.orders')

    mistake = site.on_node(1, 'log', '--table=shop.orders', '--json').json()['entries'][-1]
    assert mistake['tables'] == [{'table': 'shop.orders', 'inserted': 0, 'updated': 0, 'deleted': 3}]
    site.on_node(1, 'undo', mistake['seqno'], '--yes').finish()
    assert site.contents() == before

    site.sql(1, 'drop table shop.orders')
    site.await_restorable()
    site.lose(1)
    assert restored_contents(site.restore('--before', mistake['seqno'])) == before
