# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""MariaDB's appliers commit runs of write sets as one transaction, and the nodes stay equal, also if such a batch fails."""
import pytest

from rig import LogTail, until

from replication.batch_load import (COMMITS_WITHOUT_BATCHES, FAILED, MEMBER_RETRIED, MISSING_ROW, OPTIONS, POSITION_WRITTEN, UPDATES,
                                    change_second_node_only, commits_for_updates, create_shop, fail_a_batch, second_server_stopped, status,
                                    update_rows_at_once, write_generated_run)

pytestmark = pytest.mark.servers(OPTS=OPTIONS, OPTS3='carillon.apply.batches=no')


def require_equal_with_gtids(cluster):
    """The third node is the reference, and not the origin, which also counts some commits that no applier counts."""
    cluster.require_equal('shop')
    # A node tells its count of commits only with a commit of its own.
    second, third = (int(cluster.sql(node, 'set wsrep_sync_wait = 15', 'update shop.item set n = n + 1 order by id limit 1',
                                     'select convert(wsrep_last_written_gtid(), char)')[0][0].split('-')[-1]) for node in (2, 3))
    assert second + 1 == third


def test_run_of_updates_needs_fewer_commits_unless_the_option_is_off(shared_cluster):
    create_shop(shared_cluster)
    assert commits_for_updates(shared_cluster) < COMMITS_WITHOUT_BATCHES
    for option in ('carillon.apply.batches', 'carillon.apply.runs'):
        shared_cluster.option(2, option, 'no')
        assert commits_for_updates(shared_cluster) == COMMITS_WITHOUT_BATCHES
        shared_cluster.option(2, option, 'yes')
    require_equal_with_gtids(shared_cluster)


def test_batch_runs_no_trigger_again(shared_cluster):
    create_shop(shared_cluster)
    shared_cluster.sql(1, *(f'insert into shop.counted values ({row}, 0)' for row in range(UPDATES)))
    # A table that is still open remembers that the origin has run its triggers.
    shared_cluster.sql(2, 'set wsrep_sync_wait = 15', 'select 1', 'flush local tables', 'set global slave_run_triggers_for_rbr = YES')
    with second_server_stopped(shared_cluster):
        shared_cluster.sql(1, *(f'update shop.{table} set n = 5 where id = {row}' for row in range(UPDATES)
                                for table in ('item', 'counted')))
    assert shared_cluster.sql(2, 'set wsrep_sync_wait = 15', 'select distinct n from shop.counted') == ((6,),)
    shared_cluster.sql(2, 'set global slave_run_triggers_for_rbr = NO')


@pytest.mark.servers(THREADS='1', NODES='2')  # with several appliers MariaDB gives two versions the same time, also without batches
@pytest.mark.full
def test_batch_keeps_each_version_that_a_cascade_makes(cluster):
    create_shop(cluster)
    cluster.sql(1, 'insert into shop.item (id) values (1000)', 'insert into shop.versions values (1, 1000)')
    with second_server_stopped(cluster):
        cluster.sql(1, *['update shop.item set id = id + 1 where id >= 1000'] * UPDATES)
    counts = [cluster.sql(node, 'set wsrep_sync_wait = 15', 'select count(*) from shop.versions for system_time all')[0][0]
              for node in cluster.nodes]
    assert counts == [1 + UPDATES] * len(counts)


def test_appliers_exit_as_asked_although_one_run_gets_all_requests(shared_cluster):
    create_shop(shared_cluster)
    shared_cluster.option(2, 'carillon.apply.batches', 'no')
    # A node whose commits wait for the disk would add appliers.
    shared_cluster.sql(2, 'set global innodb_flush_log_at_trx_commit = 0', 'set global wsrep_slave_threads = 8',
                       'set global wsrep_slave_threads = 2')

    def has_two_appliers():
        update_rows_at_once(shared_cluster)
        return status(shared_cluster, 'wsrep_applier_thread_count') == '2'
    until(has_two_appliers, 'six appliers have exited')
    shared_cluster.sql(2, 'set global innodb_flush_log_at_trx_commit = default')
    shared_cluster.option(2, 'carillon.apply.batches', 'yes')


@pytest.mark.full
def test_nodes_are_equal_after_generated_runs(shared_cluster):
    create_shop(shared_cluster)
    for seed in range(12):
        write_generated_run(shared_cluster, seed)
        shared_cluster.require_equal('shop')
    assert 'as one batch' not in shared_cluster.log_since(2, 0)
    require_equal_with_gtids(shared_cluster)


@pytest.mark.full
def test_vote_after_a_failed_batch_is_on_the_member_that_fails(cluster):
    log = LogTail(cluster, 2)
    fail_a_batch(cluster)
    failing = int(cluster.status(1, 'wsrep_last_committed')) - UPDATES + 1 + MISSING_ROW
    until(lambda: log.lines('Inconsistency detected'), 'the node is outvoted')
    assert log.lines('have failed as one batch')
    assert [line for line in log.lines('was not applied as elsewhere') if f'Write set {failing} ' not in line] == []
    cluster.stop(2)
    cluster.start(2)
    cluster.await_healthy()
    cluster.require_equal('shop')


@pytest.mark.full
def test_members_of_a_failed_batch_are_applied_once(cluster):
    fail_a_batch(cluster, POSITION_WRITTEN)
    change_second_node_only(cluster, f'insert into shop.item (id) values ({MISSING_ROW})')
    cluster.option(2, 'signal', POSITION_WRITTEN)
    assert cluster.sql(2, 'set wsrep_sync_wait = 15', 'select sum(n) from shop.item') == ((UPDATES,),)
    cluster.require_equal('shop')
    snapshots = cluster.snapshots(2)
    cluster.stop(2)
    cluster.start(2)
    cluster.await_healthy()
    assert cluster.snapshots(2) == snapshots


@pytest.mark.parametrize('point, recovery', [(FAILED, 'by the starter'), (POSITION_WRITTEN, 'by the starter'),
                                             (POSITION_WRITTEN, 'by the provider'), (MEMBER_RETRIED, 'by the provider')])
@pytest.mark.full
@pytest.mark.servers(FLUSH='0')  # so the killed server loses its last commits
def test_node_that_is_killed_within_a_failed_batch_loses_nothing(cluster, point, recovery):
    cluster.settings['RECOVER'] = 'yes' if recovery == 'by the starter' else 'no'
    fail_a_batch(cluster, point)
    # No log of the group has this insert, so it must outlive the kill by itself. FLUSH ENGINE LOGS does nothing while the setting is 0.
    change_second_node_only(cluster, 'set global innodb_flush_log_at_trx_commit = 1')
    change_second_node_only(cluster, f'insert into shop.item (id) values ({MISSING_ROW})')
    cluster.kill(2)
    until(lambda: not cluster.is_running(2), 'the server has exited')
    cluster.start(2)
    cluster.await_healthy()
    assert cluster.sql(2, 'set wsrep_sync_wait = 15', 'select sum(n) from shop.item') == ((UPDATES,),)
    cluster.require_equal('shop')
