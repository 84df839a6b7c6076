# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""What `carillon log` shows, and what `carillon undo` reverses or refuses, on a node without an archive."""
import re

import pymysql
import pytest

from rig import until
from rig.backups import NO_PLACE, PATIENCE_S
from rig.contents import rows
from rig.server_kind import IS_MYSQL, numbers

from backup.undo_cases import is_reversing

pytestmark = [pytest.mark.full, pytest.mark.site(place=NO_PLACE)]

PLAIN = 'create table t (id int primary key, n int); insert into t values (1, 1), (2, 2)'
FAMILY = f'{PLAIN}; create table c (id int primary key, p int, constraint up foreign key (p) references t (id) on delete cascade)'
WITH_CHILD = f'{FAMILY}; insert into c values (1, 1)'
DELETE = 'delete from t'
STREAM = 'set wsrep_trx_fragment_size = 1; begin'

# What comes before the mistake, the mistake, and what follows it.
UNDONE = {
    'changed-back': (PLAIN, 'update t set n = 0', 'update t set n = 7; update t set n = 0; analyze table t'),
    'copied-first': (PLAIN, DELETE, 'create database copies; create table copies.t like t; drop database copies'),
    'swapped-unique': (f'{PLAIN}; alter table t add unique (n)', 'update t set id = id + 1, n = n + 1 order by id desc', ''),
    'zero-as-id': ("create table t (h int invisible, id int primary key auto_increment); set sql_mode = 'NO_AUTO_VALUE_ON_ZERO'; "
                   'insert into t (h, id) values (5, 0)', DELETE, ''),
    'wide': (f'create table t ({"".join(f"c{i} int, " for i in range(300))} id int primary key); insert t (id) values (1)', DELETE, ''),
    'json-in-place': ('create table t (id int primary key, j json); insert into t values (1, \'{"a": "long text"}\')',
                      "update t set j = json_set(j, '$.a', 'b')", ''),
} | ({
    'generated-key': ('set sql_generate_invisible_primary_key = 1; create table t (n int, key ((n + 1))); insert into t values (1), (1)',
                      'update t set n = 2 limit 1', ''),
} if IS_MYSQL else {
    'streamed': (PLAIN, f'{STREAM}; update t set n = 0; delete from t where id = 1; commit', ''),
    'later-stream-rolled-back': (PLAIN, 'update t set n = 0', f'{STREAM}; {DELETE}; rollback'),
    'compressed': ("create table t (id uuid primary key, a text, b text compressed); insert t select uuid(), space(999), space(999)",
                   "set global log_bin_compress = 1; update t set a = 'a', b = 'b'; set global log_bin_compress = 0", ''),
})

# The same, and the reason of the refusal.
REFUSED = {
    'ddl': (PLAIN, 'truncate t', '', 'ddl'),
    'truncated': (PLAIN, DELETE, 'truncate t', 'later_ddl'),
    'exchanged': (f'{PLAIN}; create table p (id int primary key, n int) partition by hash (id); insert into p values (1, 5), (2, 5)',
                  'update t set n = 0', 'alter table p exchange partition p0 with table t', 'later_ddl'),
    'database-made-anew': (PLAIN, 'update t set n = 0',
                           'drop database shop; create database shop; create table shop.t (id int primary key, n int)', 'later_ddl'),
    'cascaded': (WITH_CHILD, DELETE, '', 'cascade'),
    'cascaded-by-dropped-key': (WITH_CHILD, DELETE, 'alter table c drop foreign key up', 'later_ddl'),
    'later-cascade': (FAMILY, 'insert into c values (1, 1)', DELETE, 'cascade'),
    'later-child': (FAMILY, 'insert into t values (9, 9)', 'insert into c values (1, 9)', 'cascade'),
    'equal-by-collation': ("create table t (id char(1) primary key); insert t values ('a')", DELETE, "insert t values ('A')", 'constraint'),
    'computed-in-a-time-zone': ('create table t (id int primary key, at timestamp, d date as (date(at)) stored); '
                                'insert into t (id, at) values (1, now())', DELETE, '', 'table'),
    'no-key': ('create table t (n int)', 'insert into t values (1)', '', 'table'),
} | ({} if IS_MYSQL else {
    'hashed-unique': ("create table t (id int primary key, n text unique); insert t values (1, 'a')", DELETE, "insert t values (2, 'a')",
                      'constraint'),
    'hashed-unique-updated': ("create table t (id int primary key, n text unique); insert t values (1, 'a')", "update t set n = 'b'",
                              "insert t values (2, 'a')", 'constraint'),
    'overlapping-period': ('create table t (id int, a date, b date, period for p (a, b), primary key (id, p without overlaps)); '
                           'insert t values (1, 20200101, 20220101)', DELETE, 'insert t values (1, 20210101, 20230101)', 'constraint'),
    'later-stream': (PLAIN, 'update t set n = 0', f'{STREAM}; update t set n = 5; commit', 'changed_rows'),
    'versioned': ('create table t (id int primary key) with system versioning', 'insert into t values (1)', '', 'table'),
    'sequence': ('create sequence t nocache', 'do nextval(t)', '', 'table'),
})


class Shop:
    def __init__(self, site):
        self.site = site
        site.sql(1, 'drop database if exists shop', 'create database shop')

    def run(self, script):
        """Returns the last seqno."""
        self.site.sql(1, *(script or 'do 0').split('; '), database='shop')
        return self.site.seqno()

    def log(self, *arguments):
        return self.site.on_node(1, 'log', *arguments)

    def undo(self, *arguments):
        return self.site.on_node(1, 'undo', '--yes', '--json', *arguments)

    def contents(self):
        return self.site.contents('shop')

    def table(self):
        return dict(self.site.sql(1, 'select id, n from shop.t'))


@pytest.fixture
def shop(shared_site):
    return Shop(shared_site)


@pytest.mark.parametrize('case', UNDONE)
def test_undone(shop, case):
    setup, mistake, later = UNDONE[case]
    shop.run(setup)
    before = shop.contents()
    seqno = shop.run(mistake)
    shop.run(later)
    assert shop.contents() != before
    assert shop.undo(seqno).json()['undoSeqno'] == shop.site.seqno()
    assert shop.contents() == before


@pytest.mark.parametrize('case', REFUSED)
def test_refused(shop, case):
    setup, mistake, later, reason = REFUSED[case]
    shop.run(setup)
    seqno = shop.run(mistake)
    if reason == 'ddl':  # MySQL ends the turn of DDL by a further seqno
        seqno = shop.log('--json', '--limit=1').json()['entries'][0]['seqno']
    shop.run(later)
    before = shop.contents()
    report = shop.undo(seqno).json(1)
    assert report['reason'] == reason, report
    assert report['restore'][0].startswith(f'carillon restore --before {seqno} --table shop.')
    assert shop.contents() == before


def test_changed_row_is_skipped_under_both_of_its_keys(shop):
    seqno = shop.run(f'{PLAIN}; update t set id = -id')
    later = shop.run('update t set n = 7 where id = -2')
    assert f'shop.t (id = -2), by seqno {later}' in shop.site.on_node(1, 'undo', seqno, '--yes').finish(1)
    assert shop.undo(seqno, '--skip-changed').json()['changedRows'] == [{'table': 'shop.t', 'key': 'id = -2', 'seqno': later}]
    assert shop.table() == {1: 1, -2: 7}


def test_several_are_undone_only_with_the_change_between_them(shop):
    shop.run(PLAIN)
    first, second, third = (shop.run('update t set n = n + 10') for _ in range(3))
    assert shop.undo(first, third).json(1)['reason'] == 'changed_rows'
    shop.undo(second, third, first).finish()
    assert shop.table() == {1: 1, 2: 2}


@pytest.mark.parametrize('beginning', ['begin'] if IS_MYSQL else ['begin', STREAM])
def test_update_that_commits_after_the_first_check_is_kept(shop, beginning):
    seqno = shop.run(f'{PLAIN}; update t set n = 0')
    with shop.site.cluster.connect(1) as rival:
        rows(rival, *beginning.split('; '), 'update shop.t set n = 7 where id = 1')
        with shop.undo(seqno) as undo:
            until(lambda: is_reversing(shop.site, 1), 'the undo writes', PATIENCE_S, 0.1)
            rows(rival, 'commit')
            assert 'while the undo ran' in undo.json(1)['message']
    assert shop.table() == {1: 7, 2: 0}


def test_idempotent_mode_overwrites_no_row(shop):
    variable = 'replica_exec_mode' if IS_MYSQL else 'slave_exec_mode'
    seqno = shop.run(f'{PLAIN}; alter table t add unique (n); {DELETE}')
    shop.run(f'insert into t values (3, 1); set global {variable} = IDEMPOTENT')
    try:
        assert shop.undo(seqno).json(1)['reason'] == ('constraint' if IS_MYSQL else 'setting')
    finally:
        shop.run(f'set global {variable} = STRICT')
    assert shop.table() == {3: 1}


def test_transaction_beyond_the_memory_is_refused_and_still_listed(shop, monkeypatch):
    seqno = shop.run(f'create table t (id int primary key, n blob); insert into t select seq, space(50000) from {numbers(1, 600)}')
    monkeypatch.setenv('CARILLON_JAVA_OPTS', '-Xms16m -Xmn4m -Xmx32m')
    assert shop.undo(seqno).json(1)['reason'] == 'too_large'
    assert 'shop.t: 600 inserted' in shop.log(seqno).finish()


def test_log_tells_who_has_changed_what(shop):
    shop.run(f'{PLAIN}; create user clerk@"%"; grant all on shop.* to clerk@"%"')
    (port,), = shop.site.sql(1, 'select @@port')
    with pymysql.connect(host='127.0.0.1', port=port, user='clerk', autocommit=True) as clerk:
        rows(clerk, 'update shop.t set n = 4711 where id = 2')
    seqno = shop.site.seqno()
    shop.run('create table other (id int primary key)')
    said = shop.log('--table=shop.`t`', '--since=1h', '--limit=1', '--rows').finish()
    assert re.search(rf'\n{seqno}  \S+Z  n1  connection {clerk.thread_id()}  clerk@% from 127.0.0.1\n    shop.t: 1 updated\n', said), said
    assert '@2=4711' in said
    assert shop.log('--until=1d', '--json').json()['entries'] == []
    shop.run('drop database shop')
    assert shop.log('--table=shop.t', '--limit=1', '--json').json()['entries'][0]['statements'] == ['drop database shop']


def test_log_shows_no_password_and_no_control_character(shop):
    first = shop.site.seqno()
    write = ("set binlog_rows_query_log_events = 1; update mysql.user set x509_subject = 'sesame'" if IS_MYSQL else
             "update mysql.global_priv set priv = json_set(priv, '$.x', 'sesame')")
    password = "'sesame'" if IS_MYSQL else "password('sesame')"
    last = shop.run(f"create user ali identified by 'sesame'; set password for ali = {password}; {write} where user = 'ali'; "
                    "create table `e\x1b\x9b` (id char(9) charset utf8mb4 primary key); insert into `e\x1b\x9b` values ('\x1b[2J\x9b')")
    for form in ('--rows', '--json'):
        said = shop.log(form, *range(first + 1, last + 1)).finish()
        assert re.search('(?i)create user .?ali', said) and '[2J' in said
        assert not re.search(r'sesame|\*[0-9A-F]{40}|\$A\$|[\x1b\x9b]', said), said


@pytest.mark.mariadb  # MySQL replicates only DDL that has succeeded
def test_log_of_one_seqno_says_that_its_ddl_has_failed(shop):
    seqno = shop.run('create table t (id int primary key, n int); insert into t values (1, 1), (2, 1)') + 1
    with pytest.raises(pymysql.IntegrityError):
        shop.run('alter table t add unique (n)')
    shop.run('delete from t')
    assert 'has failed with error 1062' in shop.log(seqno).finish()
