# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A restore repeats what `carillon alter` has changed without replication."""
import pytest

from rig import alter
from rig.backups import restored_contents


@pytest.mark.full
@pytest.mark.site(nodes=2)
def test_later_ddl_finds_the_changed_table(site):
    site.await_restorable()
    site.sql(1, 'create database shop', 'create table shop.t (id int primary key, v int, index old (v))', 'insert shop.t values (1, 2)')
    alter.run(site.cluster, "alter table shop.t drop index old, add index by_v (v desc, id) comment 'it''s new', row_format=compact")
    site.sql(2, 'alter table shop.t rename index by_v to renamed')
    assert restored_contents(site.restore('--to', site.await_restorable()), 'shop') == site.contents('shop')
