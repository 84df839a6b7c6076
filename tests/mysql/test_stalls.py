# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A MySQL node that has write sets and commits none says so and fails its health checks, unless it works or a backup has locked it."""
from collections.abc import Iterator

import pytest

from rig import until
from rig.mysql import Group
from rig.observers import get
from rig.stalls import await_health, await_stall, problems, require_overload_is_told_apart, require_patience, require_work_is_told_apart

pytestmark = [pytest.mark.full, pytest.mark.mysql_settings(nodes=2)]
INSTRUMENT = "update performance_schema.setup_instruments set enabled = '{}' where name = 'wait/lock/metadata/sql/mdl'"


@pytest.fixture
def group(shared_mysql_group: Group) -> Iterator[Group]:
    group = shared_mysql_group
    for node in group.nodes:
        group.sql(node, "set global wsrep_provider_options = 'carillon.stall_timeout=PT1S'")
        await_health(group, node)
    group.sql(1, 'drop database if exists d', 'create database d', 'create table d.t (id int primary key, v int)',
              'insert into d.t values (1, 0)')
    group.drained(2)
    yield group
    group.require_equal('d')
    await_health(group, 2)


def is_writer(group: Group, node: int) -> bool:
    return get(group.http(node), '/writer')[0] == 200


def test_writer_that_waits_for_an_invisible_lock_is_reported_and_replaced(group: Group) -> None:
    until(lambda: is_writer(group, 1) or is_writer(group, 2), 'there is a writer')
    writer, other = (1, 2) if is_writer(group, 1) else (2, 1)
    group.sql(writer, INSTRUMENT.format('NO'))
    try:
        with group.connect(writer) as session, session.cursor() as client:
            client.execute('lock tables d.t read')
            group.sql(other, 'update d.t set v = 1')
            await_stall(group, writer, 'Waiting for table metadata lock')
            until(lambda: is_writer(group, other), 'the other node is the writer')
    finally:
        group.sql(writer, INSTRUMENT.format('YES'))
    await_health(group, writer)


def test_global_read_lock_is_no_stall(group: Group) -> None:
    with group.connect(2) as session, session.cursor() as backup:
        backup.execute('flush tables with read lock')
        group.sql(1, 'update d.t set v = 1')
        require_patience(group, 2, 8)
        backup.execute('select v from d.t')
        assert backup.fetchall() == ((0,),)


def test_backup_lock_that_ddl_waits_for_is_named(group: Group) -> None:
    with group.connect(2) as session, session.cursor() as backup:
        backup.execute('lock instance for backup')
        group.sql(1, 'create table d.u (id int primary key)')
        until(lambda: problems(group, 2, 'locked', f'locked by connection {session.thread_id()}'), 'status names the lock', pause=0.2)
        require_patience(group, 2, 8)
        backup.execute('unlock instance')


def test_long_transaction_and_long_ddl_are_no_stall(group: Group) -> None:
    require_work_is_told_apart(group)


def test_overload_is_no_stall(group: Group) -> None:
    require_overload_is_told_apart(group)
