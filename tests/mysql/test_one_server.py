# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Fresh reads and locks between the nodes."""
import pytest

from replication.one_server import DEADLOCK, OneServer
from rig import until

QUERY_TIMEOUT = 3024


@pytest.fixture
def nodes(shared_mysql_group):
    return shared_mysql_group


class TestMySql(OneServer):
    def test_lock_tables_that_waits_ahead_of_an_applier_gets_a_deadlock(self, scene):
        scene.admin[1]('create table t (id int primary key)')
        reader, waiter = scene.session(2, 'begin', 'select * from t'), scene.session(2)
        error = scene.pool.submit(waiter.error, '/* from a mapper */ lock\ntables t write')
        until(lambda: scene.admin[2]("select 1 from performance_schema.metadata_locks where lock_status = 'PENDING'"), 'it waits')
        scene.admin[1]('insert into t values (1)')
        assert error.result() == DEADLOCK
        assert waiter('select * from t') == ((1,),)
        reader('commit')

    def test_wait_for_a_named_lock_ends_at_the_statements_time_limit(self, scene):
        name = f"'{scene.database}'"
        scene.session(1, f'do get_lock({name}, 0)')
        assert scene.session(2).error(f'select /*+ max_execution_time(100) */ get_lock({name}, 60)') == QUERY_TIMEOUT
