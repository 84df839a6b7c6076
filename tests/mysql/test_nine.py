# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""What MySQL 9.7 has, or does otherwise than 8.4: vectors, cascades outside of InnoDB, libraries and duality views."""
import json
import subprocess

import pymysql
import pytest

from mysql import cascades
from rig import ROOT, check
from rig.mysql_clients import DEADLOCK, LOST, REFUSED, error_of, fresh, run

pytestmark = [pytest.mark.long, pytest.mark.mysql_settings(series=('9.7', '9.7', '9.7'))]


def checked(group):
    for node in group.nodes:
        group.drained(node)
    return subprocess.run(check.command(group), capture_output=True, text=True, check=False)


def test_vectors_are_replicated_certified_and_checked(shared_mysql_group):
    group = shared_mysql_group
    largest = "to_vector(concat('[', repeat('0.25,', 16382), '1]'))"
    fresh(group, 'd', 'create table t (v vector(16383), id int primary key, u int unique)', 'create table heap (v vector(2))',
          f"insert into t values ({largest}, 1, 1), (null, 2, 2), (to_vector('[1, 2]'), 3, 3)",
          "insert into heap values (to_vector('[1, 2]')), (to_vector('[1, 3]'))")
    group.sql(2, "update t set v = to_vector('[4]') where id = 2", 'delete from heap limit 1', database='d')
    with group.connect(3, database='d') as late:  # the keys lie behind the vector in the row
        run(late, 'begin', f'insert into t values ({largest}, 4, 9)')
        group.sql(1, "insert into d.t values (to_vector('[5]'), 5, 9)")
        assert error_of(lambda: run(late, 'commit'))[0] in (DEADLOCK, *LOST)
    group.require_equal('d')
    assert group.sql(3, 'select id, vector_dim(v) from d.t order by id') == ((1, 16383), (2, 1), (3, 2), (5, 1))
    assert checked(group).returncode == 0
    group.sql(3, 'set wsrep_on = off', "update d.t set v = to_vector('[1, 2.0000002]') where id = 3")
    assert 'DIFFERENT' in checked(group).stdout
    group.sql(1, 'drop database d')


@pytest.mark.parametrize('case', cascades.CASES)
def test_logged_cascade(shared_mysql_group, case):
    cascades.play(shared_mysql_group, 1, case)


@pytest.mark.parametrize('write', ('insert into d.child values (9, 4, 0)', 'update d.child set parent = 4 where id = 1'))
def test_client_cannot_delete_a_parent_that_an_applied_row_has_just_got(shared_mysql_group, write):
    group = shared_mysql_group
    fresh(group, 'd', *cascades.FAMILY, 'insert into parent values (4, 0)')
    with group.connect(2, database='d') as late:
        run(late, 'set transaction isolation level read committed', 'begin', 'delete from parent where id = 4')
        group.sql(1, write)
        group.drained(2)
        assert error_of(lambda: run(late, 'commit'))[0] in (DEADLOCK, *LOST)
    group.require_equal('d')
    assert group.value(3, 'select count(*) from d.parent where id = 4') == 1


def test_trigger_of_a_cascade_fires_once(shared_mysql_group):
    group = shared_mysql_group
    fresh(group, 'd', *cascades.FAMILY, 'create table journal (id int primary key auto_increment, child int)',
          'create trigger notes after delete on child for each row insert into journal (child) values (old.id)')
    group.sql(2, 'set enable_cascade_triggers = on', 'delete from d.parent where id = 1')
    group.require_equal('d')
    assert group.sql(3, 'select child from d.journal order by 1') == ((1,), (2,))


def test_session_with_its_own_division_may_not_open_a_child_by_its_parent(shared_mysql_group):
    group = shared_mysql_group
    fresh(group, 'c')  # the cascades leave tables of the same names there, which the refusal could name instead
    fresh(group, 'd', *cascades.FAMILY, 'alter table child add third double as (n / 3) stored')
    number, message = error_of(lambda: group.sql(1, 'set div_precision_increment = 0', 'delete from d.parent'))
    assert number == REFUSED and 'd.parent has or uses' in message


def test_library_and_its_creators_privileges_reach_all_nodes(shared_mysql_group):
    group = shared_mysql_group
    fresh(group, 'd', 'create user author@localhost', 'grant create routine on d.* to author@localhost')
    with pymysql.connect(unix_socket=group.socket(2), user='author') as author:
        run(author, "create library d.l language javascript as $$ export const a = \"it's\" $$", "alter library d.l comment 'b'")
    assert checked(group).returncode == 0
    assert 'ON LIBRARY `d`.`l`' in str(group.sql(3, 'show grants for author@localhost'))
    group.sql(3, 'set wsrep_on = off', "alter library d.l comment 'c'")
    assert 'DIFFERENT' in checked(group).stdout
    group.sql(1, 'revoke execute on library d.l from author@localhost', 'drop library d.l', 'drop user author@localhost')
    assert checked(group).returncode == 0


def test_duality_view_takes_writes_on_every_node(shared_mysql_group):
    group = shared_mysql_group
    fresh(group, 'd', 'create table t (id int primary key, n int)',
          "create json duality view v as select json_duality_object(with (insert, update, delete) '_id': id, 'n': n) from t")
    group.sql(2, """insert into d.v values ('{"_id": 1, "n": 1}')""", """insert into d.v values ('{"_id": 2, "n": 2}')""")
    group.drained(3)
    group.sql(3, "update d.v set data = json_set(data, '$.n', 5) where data->'$._id' = 1", "delete from d.v where data->'$._id' = 2")
    group.require_equal('d')
    assert group.sql(1, 'select * from d.t') == ((1, 5),)


def test_masking_policy_is_refused(shared_mysql_group):
    number, message = error_of(lambda: shared_mysql_group.sql(1, 'drop masking policy if exists m'))
    assert number == REFUSED and 'masking policies' in message


def test_doctor_knows_the_series(shared_mysql_group):
    group = shared_mysql_group
    done = subprocess.run([f'{ROOT}/dist/bin/carillon', 'doctor', '--json', f'--server-config={group.directory(1)}/my.cnf', '--user=root',
                           '--defaults-file=/dev/null', *map(group.socket, group.nodes)], capture_output=True, text=True, check=False)
    report = json.loads(done.stdout)
    assert report['unchecked'] == []
    assert [finding['text'] for finding in report['findings'] if finding['level'] == 'error' or 'series' in finding['text']] == []
