# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A restore replays DDL with the session that the statement had on its origin."""
import pytest

from rig.backups import restored_contents


@pytest.mark.full
def test_ddl_is_replayed_with_the_variables_of_its_session(site):
    """With the collation that an applier of MariaDB 11.8 chooses by itself, the conversion would fail on the foreign key."""
    site.await_restorable()
    site.sql(1, 'create database shop', 'use shop', 'create table volumes (id varchar(36) primary key, at date) charset utf8mb3',
             'create table snapshots (id int primary key, disk varchar(36), foreign key (disk) references volumes (id)) charset utf8mb3',
             "insert into volumes values ('first', '2024-01-06')", 'set foreign_key_checks = 0, default_week_format = 1',
             'alter table volumes convert to character set utf8mb3', 'alter table volumes add week int default (week(at))')
    assert site.sql(1, 'select week from shop.volumes') == ((1,),)
    assert restored_contents(site.restore('--to', site.await_restorable()), 'shop') == site.contents('shop')
