# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Applications reconnect while a MySQL node starts, so the plugin's observers run while the plugin still sets the server up."""
import threading
from contextlib import contextmanager, suppress

import pymysql
import pytest

pytestmark = pytest.mark.mysql_settings(nodes=1)

# One client for each. The first ones run although the node is not ready.
STATEMENTS = ('rollback', 'commit', 'unlock tables', 'unlock instance', 'rollback and chain', 'commit and chain', 'rollback to s', 'do 1',
              'begin', 'select * from mysql.db for update', 'lock tables mysql.db read', "do get_lock('a', 0)", "do is_free_lock('a')",
              'do release_all_locks()', 'use mysql', 'show status')
VARIABLE = 'replication_optimize_for_static_plugin_config'


@contextmanager
def reconnecting_clients(group):
    ends = threading.Event()

    def reconnect(statement):
        while not ends.wait(0.001):
            # The server refuses connections at first, and then statements.
            with suppress(pymysql.OperationalError), group.connect(1, read_timeout=10) as connection:
                connection.query(statement)

    threads = [threading.Thread(target=reconnect, args=[statement], daemon=True) for statement in STATEMENTS]
    for thread in threads:
        thread.start()
    try:
        yield
    finally:
        ends.set()
        for thread in threads:
            thread.join()


@pytest.mark.full
@pytest.mark.parametrize('starts', [1, pytest.param(20, marks=pytest.mark.long)])
def test_node_optimizes_the_locks_of_its_observers_without_set_global(mysql_group, starts):
    """SET GLOBAL of that variable deadlocks with a client's first call of an observer, but only rarely. So the test also looks for it."""
    for _ in range(starts):
        mysql_group.kill(1)
        with reconnecting_clients(mysql_group):
            mysql_group.start(1)
        assert mysql_group.value(1, f'select @@{VARIABLE}') == 1
        source = mysql_group.value(1, f"select variable_source from performance_schema.variables_info where variable_name = '{VARIABLE}'")
        assert source == 'COMPILED'
