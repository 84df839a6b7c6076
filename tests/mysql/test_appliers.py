# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A MySQL node whose commits wait for the disk adds appliers, and leaves most connections to the clients."""
import pytest

from rig import until


@pytest.mark.full
@pytest.mark.mysql_settings(nodes=2, max_connections=80, wsrep_slave_threads=2)
def test_appliers_grow_to_an_eighth_of_the_connections(mysql_group):
    mysql_group.sysbench_prepare(1, 2000)
    mysql_group.sql(2, 'set global binlog_group_commit_sync_delay = 3000')  # a slow disk
    with mysql_group.sysbench_start('oltp_update_index', 32, 60, [1], 1, 2000) as load:
        try:
            until(lambda: mysql_group.status(2, 'wsrep_applier_thread_count') == '10', 'the second node has added appliers')
        finally:
            mysql_group.sysbench_kill(load)
    mysql_group.require_equal('sb')
    assert [mysql_group.status(node, 'wsrep_applier_thread_count') for node in mysql_group.nodes] == ['2', '10']
    mysql_group.stop(2)
