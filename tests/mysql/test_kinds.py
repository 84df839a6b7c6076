# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The plugin knows every kind of statement that the server has, and orders DDL against the writers of all that it touches."""
import re
import subprocess
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from pymysql.constants import CR

from rig import ROOT, until
from rig.mysql_clients import DEADLOCK, Writers, error_of, fresh, run

pytestmark = pytest.mark.full

TABLES = ('create table t (id int primary key)', 'create table copy like t')
COPIES = 'create trigger copies after insert on t for each row insert into copy values (new.id)'


def test_table_of_kinds_is_complete(shared_mysql_group):
    source = Path(ROOT, 'mysql-plugin-bridge/native/mysql/statements/kinds.c').read_text(encoding='utf-8')
    known = ' '.join(re.findall(r'"([a-z_ ]+)"', source.split('COMMANDS[] =')[1].split('};')[0])).split()
    instruments = shared_mysql_group.sql(1, "select name from performance_schema.setup_instruments where name like 'statement/sql/%'")
    names = {name.rsplit('/', 1)[1] for (name,) in instruments} - {'error'}
    assert len(names) > 150 and names - set(known) == set()
    assert len(known) == len(set(known))


@pytest.mark.parametrize('before, ddl, copied', [((), COPIES, 1), ((COPIES,), 'drop trigger copies', 0)])
def test_write_behind_ddl_on_a_trigger_sees_it_or_is_aborted(shared_mysql_group, before, ddl, copied):
    group = shared_mysql_group
    fresh(group, 'd', *TABLES, *before)
    with group.connect(2, database='d') as backup, group.connect(2, database='d') as writer, ThreadPoolExecutor() as pool:
        run(backup, 'lock instance for backup')  # n2 applies no DDL meanwhile
        group.sql(1, ddl, database='d')
        run(writer, 'set wsrep_sync_wait = 0', 'begin', 'insert into t values (1)')
        commit = pool.submit(error_of, lambda: run(writer, 'commit'))
        committing = f"select 1 from performance_schema.processlist where id = {writer.thread_id()} and info = 'commit'"
        until(lambda: commit.done() or group.sql(2, committing), 'the commit has begun')
        run(backup, 'unlock instance')
        assert commit.result()[0] == DEADLOCK
        group.drained(2)
        run(writer, 'insert into t values (1)')
    group.require_equal('d')
    assert group.value(3, 'select count(*) from d.copy') == copied


def test_ddl_on_a_whole_database_does_not_lose_to_writers(shared_mysql_group):
    group = shared_mysql_group
    with Writers(group, 'w', nodes=(2, 3), rest=0.01) as writers:
        for _ in range(3):
            writers.await_commits((2, 3), 5)
            group.sql(1, 'alter schema read only = 1', 'alter schema w read only = 0', 'create or replace view v as select 1',
                      'create procedure p() do 1', 'drop procedure p', database='w')
    writers.judge()


def test_ddl_on_accounts_does_not_hang_beside_writers_of_its_node(shared_mysql_group):
    group = shared_mysql_group
    with Writers(group, 'w', nodes=(1,)) as writers, group.connect(1, read_timeout=30) as connection:
        writers.await_commits((1,), 5)
        run(connection, *['create user passing', 'drop user passing'] * 20)
    writers.judge()


def test_client_with_an_open_table_holds_up_no_applier_after_a_flush(shared_mysql_group):
    group = shared_mysql_group
    fresh(group, 'd', *TABLES, 'insert into t values (1)')
    group.drained(2)
    with group.connect(2, database='d') as reader, ThreadPoolExecutor() as pool:
        reading = pool.submit(error_of, lambda: run(reader, 'select sleep(50) from t'))
        sleeps = f"select 1 from performance_schema.processlist where id = {reader.thread_id()} and state = 'User sleep'"
        until(lambda: group.sql(2, sleeps), 'the reader has the table open')
        group.sql(1, 'flush tables', 'insert into d.copy values (1)')
        until(lambda: group.sql(2, 'select 1 from d.copy'), 'the applier has left out the flush', 20)
        assert not reading.done()
        group.sql(1, 'insert into d.t values (2)')
        assert reading.result(20)[0] == CR.CR_SERVER_LOST
    group.require_equal('d')


@pytest.mark.long
def test_online_schema_change_loses_no_row(shared_mysql_group):
    group = shared_mysql_group
    subprocess.run([f'{ROOT}/build/install-packages', 'percona-toolkit'], check=True)
    with Writers(group, 'w', nodes=(2, 3), rest=0.01) as writers:
        for i in range(3):
            writers.await_commits((2, 3), 5)
            subprocess.run(['pt-online-schema-change', '--no-version-check', '--recursion-method=none', '--execute', '--chunk-size=200',
                            f'--alter=add key k{i} (id)', f'F=/dev/null,S={group.socket(1)},u=root,D=w,t=ledger'], check=True)
    writers.judge()
