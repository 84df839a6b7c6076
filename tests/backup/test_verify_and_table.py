# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The commands that work with scratch servers: `carillon backup verify`, and `carillon restore --table`."""
from pathlib import Path

import pytest

from rig.backups import server_directory, write_key
from rig.server_kind import numbers

pytestmark = [pytest.mark.full, pytest.mark.site(max_allowed_packet='2M')]
TABLE = "`odd.na``me'`"
VALUES = 'id, parent, f * 1e0, hex(bits), kind + 0, hex(latin), sha2(big, 256), unix_timestamp(at), day, doc, twice, hidden, hex(spot)'


def in_scratch(site, *arguments):
    return site.on_node(1, *arguments, f'--scratch-dir={server_directory(site.directory / "scratch")}')


def test_verify_passes_a_good_backup_and_no_other(site):
    def verify(status):
        result = in_scratch(site, 'backup', 'verify', '--json').json(status)
        assert not list((site.directory / 'scratch').iterdir())
        return result
    site.await_restorable()
    site.sql(1, 'create database shop', 'create table shop.t (id int primary key)', 'insert into shop.t values (1), (2)',
             "create user clerk identified by 'bell'", 'create view shop.v as select * from shop.t')
    site.await_restorable()
    alone = verify(0)
    assert not alone['compared'] and 'its 2 rows were read' in alone['summary']

    site.on_node(1, 'backup', 'now').finish()
    assert verify(0)['compared']

    site.sql(1, 'set wsrep_on = off', 'insert into shop.t values (3)')
    base = site.on_node(1, 'backup', 'now', '--json').json()
    assert 'differ, first in shop.t' in verify(1)['error']
    assert 'shop.t' in site.listing()['timelines'][-1]['verification']['error']

    for first_object in Path(site.place.address, base['branch']).glob('data/*/00000000'):
        first_object.write_bytes(first_object.read_bytes()[:-1])
    assert '00000000' in verify(1)['error']


def test_table_returns_with_its_exact_values(site):
    site.await_restorable()
    site.sql(1, 'create database shop collate utf8mb4_bin', 'use shop', 'create table parents (id int primary key)',
             'insert into parents values (1)',
             f"""create table {TABLE} (id int primary key auto_increment, parent int, f float default 1.2345678, bits bit(9),
                 kind enum('2', '1'), latin varchar(9) charset latin1, big longblob, at timestamp(6) null, day date, doc json,
                 twice int as (parent * 2) stored, hidden int invisible, spot point, key (parent), check (parent > 0),
                 foreign key (parent) references parents (id))""",
             f'create trigger marks before insert on {TABLE} for each row set new.hidden = new.hidden + 1',
             f'insert into {TABLE} (id, parent) select seq, 1 from {numbers(1, 2500)}', "set sql_mode = 'NO_AUTO_VALUE_ON_ZERO'",
             f"""insert into {TABLE} (id, f, bits, kind, latin, big, at, day, doc, hidden, spot) values (0, 1.2345678, 300, '1', x'e45c27',
                 repeat(x'00ff', 800000), '2026-10-25 02:30:00.5', '0000-00-00', '{{"a": "X''ab''"}}', 7, point(1, 2))""")
    expected = site.sql(1, f'select {VALUES} from shop.{TABLE} order by id')
    before = site.await_restorable()
    site.sql(1, f'drop table shop.{TABLE}')
    arguments = ('restore', '--to', before, '--table', f'shop.{TABLE}', '--into', 'rescued')

    in_scratch(site, *arguments, '--dry-run').finish()
    assert not site.sql(1, "show databases like 'rescued'")
    said = in_scratch(site, *arguments).finish()
    assert '2,501 rows' in said and 'FOREIGN KEY (`parent`)' in said and 'trigger marks' in said and '`f` is 1.234567' in said
    assert site.sql(1, f'select {VALUES} from rescued.{TABLE} order by id') == expected
    assert len(site.sql(1, 'show tables from rescued')) == 1
    assert site.sql(1, 'use rescued', 'select @@collation_database') == (('utf8mb4_bin',),)

    refusal = in_scratch(site, *arguments).refusal()
    assert 'never overwrites' in refusal and 'Unpacking' not in refusal


@pytest.mark.mariadb  # the limit that stops the copy is MariaDB's
def test_stopped_copy_does_not_look_complete(site):
    site.await_restorable()
    site.sql(1, 'create database shop', 'use shop', 'create table t (id int primary key, big longblob)',
             "insert into t select seq, repeat('x', if(seq = 1500, 500000, 1)) from seq_1_to_1500", 'set global wsrep_max_ws_size = 200000')
    arguments = ('restore', '--to', site.await_restorable(), '--table', 'shop.t', '--into', 'rescued')
    assert 'the copy has stopped' in in_scratch(site, *arguments).refusal()
    (left,), = site.sql(1, 'show tables from rescued')
    assert left.startswith('carillon_incomplete_')

    site.sql(1, 'set global wsrep_max_ws_size = default')
    assert in_scratch(site, *arguments, '--json').json()['rows'] == 1500
    assert site.sql(1, 'show tables from rescued') == (('t',),)


@pytest.mark.mariadb  # a clone has no such table
@pytest.mark.site(options='carillon.strict_mode=off')
def test_table_that_points_at_live_rows_is_not_copied(site):
    site.await_restorable()
    site.sql(1, 'create database shop', 'use shop', 'create table part (id int) engine=MyISAM',
             'create table whole (id int) engine=MERGE union=(part) insert_method=last')
    said = in_scratch(site, 'restore', '--to', site.await_restorable(), '--table=shop.whole', '--into=rescued').refusal()
    assert 'may keep its rows elsewhere' in said and not site.sql(1, "show databases like 'rescued'")


def test_backup_of_the_former_cluster_does_not_pass_for_that_of_a_restored_one(site):
    site.await_restorable()
    site.lose(1)
    Path(site.place.address).chmod(0o555)
    site.found_on(site.restore())
    assert "has nothing of this cluster's branch" in in_scratch(site, 'backup', 'verify').finish(3)
    Path(site.place.address).chmod(0o755)


def test_verify_without_the_key_of_one_base_gives_no_verdict(site):
    site.await_restorable()
    keys = write_key(Path(site.place.key_file))
    site.on_node(1, 'backup', 'now').finish()
    site.await_restorable()
    last_key = write_key(site.directory / 'last.key')
    last_key.write_text(keys.read_text().split()[-1])
    assert 'Add that key' in in_scratch(site, 'backup', 'verify', *site.place._replace(key_file=str(last_key)).arguments()).refusal()
    assert not site.timeline().get('verification')
