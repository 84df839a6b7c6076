# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Fresh reads and locks between the nodes."""
import pytest

from replication.one_server import OneServer

QUERY_TIMEOUT = 3024


@pytest.fixture
def nodes(shared_mysql_group):
    return shared_mysql_group


class TestMySql(OneServer):
    def test_wait_for_a_named_lock_ends_at_the_statements_time_limit(self, scene):
        name = f"'{scene.database}'"
        scene.session(1, f'do get_lock({name}, 0)')
        assert scene.session(2).error(f'select /*+ max_execution_time(100) */ get_lock({name}, 60)') == QUERY_TIMEOUT
