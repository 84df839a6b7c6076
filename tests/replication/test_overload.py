# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""More load than the appliers can take, and very large transactions."""
import time

import pytest

from rig import binlogs, until

SLOW_DISK = {'PRELOAD': 'slow-disk', 'DISK_US': '2000', 'EXTRA': f'{binlogs.LOGGING} --sync-binlog=1', 'START_FROM': 'copies',
             'OPTS': 'carillon.apply.logged_batches=no'}
# The manual states these: the lag with 32 clients, and the memory for the two million keys of a full index.
MOST_LAG, MOST_SIDECAR_MB = 1400 + 32, 200 + 2 * 120


def number(cluster, node, name):
    return int(cluster.status(node, name))


@pytest.mark.full
@pytest.mark.servers(**SLOW_DISK, THREADS='default', EXTRA3='--wsrep-slave-threads=1')
def test_appliers_are_added_unless_one_was_chosen(cluster):
    cluster.sysbench_prepare(1, 2000)
    with cluster.sysbench_start('oltp_update_index', 32, 60, [1], 1, 2000) as load:
        try:
            until(lambda: number(cluster, 2, 'wsrep_applier_thread_count') >= 16, 'the second node has added appliers')
            assert number(cluster, 3, 'wsrep_applier_thread_count') == 1
            cluster.sql(2, 'set global wsrep_slave_threads = 1')
            until(lambda: number(cluster, 2, 'wsrep_applier_thread_count') == 1, 'the added appliers have exited')
        finally:
            load.kill()


@pytest.mark.long
@pytest.mark.alone
@pytest.mark.servers(**SLOW_DISK | {'OPTS': 'carillon.apply.logged_batches=no;carillon.apply.more_threads=no', 'THREADS': '4'})
def test_synced_nodes_stay_near_for_five_minutes_of_overload(cluster):
    cluster.sysbench_prepare()
    load, lags = cluster.sysbench_start('oltp_update_index', 32, 300, [1]), []
    while load.poll() is None:
        last = number(cluster, 1, 'wsrep_last_committed')
        lags += [last - number(cluster, node, 'wsrep_last_committed') for node in (2, 3)
                 if cluster.status(node, 'wsrep_local_state_comment') == 'Synced']
        time.sleep(0.1)  # between two samples
    print(f'{cluster.sysbench_result(load)}; the largest of {len(lags)} lags is {max(lags)}')
    assert max(lags) <= MOST_LAG
    assert float(cluster.status(1, 'wsrep_flow_control_paused')) > 0.1, 'that was no overload'
    cluster.await_healthy(300)
    cluster.require_equal('sb')


@pytest.mark.long
@pytest.mark.alone
@pytest.mark.servers(POOL='1G', REDO='1G', START_FROM='copies')
def test_fifty_updates_of_500000_rows_change_no_view(cluster):
    """The origins take turns, so that the index holds two references for each row."""
    cluster.sql(1, 'create database big', 'create table big.t (id int primary key, k int, c char(180))',
                *(f"insert into big.t select seq, 0, repeat('c', 180) from big.seq_{first}_to_{first + 9999}"
                  for first in range(0, 500_000, 10_000)))
    view, sidecars, most_mb = cluster.status(1, 'wsrep_cluster_conf_id'), cluster.sidecars(), 0
    for turn in range(50):
        cluster.sql(1 + turn % 3, 'set wsrep_sync_wait = 15', 'update big.t set k = k + 1')
        most_mb = max(most_mb, *map(cluster.anonymous_memory, sidecars))
        assert cluster.status(1, 'wsrep_cluster_conf_id') == view, f'in turn {turn}'
    print(f'The largest sidecar had {most_mb:.0f} MB')
    assert most_mb <= MOST_SIDECAR_MB
    cluster.require_equal('big')
