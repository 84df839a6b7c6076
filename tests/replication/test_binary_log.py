# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The binary logs of all nodes have the same transactions, each once, also with batches and after crashes."""
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path

import pymysql
import pytest

from rig import LogTail, binlogs, until
from rig.plain_server import PlainServer

from replication.batch_load import (MISSING_ROW, OPTIONS, POSITION_WRITTEN, UPDATES, await_applier_at,
                                    change_second_node_only, commits_for_updates, create_shop, second_server_stopped, status,
                                    update_rows_at_once, write_generated_run)

STRICT = f'{binlogs.CLUSTER_GTIDS} --gtid-strict-mode'
# With two appliers, only a batch makes a write to the log that is long enough to be torn.
pytestmark = pytest.mark.servers(OPTS=f'{OPTIONS};carillon.apply.more_threads=no', OPTS3='carillon.apply.logged_batches=no',
                                 EXTRA=f'{STRICT} --sync-binlog=1', THREADS='2', PRELOAD='torn-binlog', START_FROM='copies')


def last_seqno(cluster):
    return int(cluster.status(1, 'wsrep_last_committed'))


def logged_commits(cluster):
    return commits_for_updates(cluster, 'Binlog_commits')


def await_batches(cluster):
    """The second node first proves that it may batch these updates, and measures their pace."""
    until(lambda: logged_commits(cluster) < UPDATES // 4, 'the second node applies batches')


def restart_killed(cluster, node):
    until(lambda: not cluster.is_running(node), 'the server has exited')
    snapshots = cluster.snapshots(node)
    cluster.start(node)
    cluster.await_healthy()
    assert cluster.snapshots(node) == snapshots


def tear_batch(cluster, thousandths):
    await_batches(cluster)
    order = Path(cluster.socket(2)).with_name('tear')
    with second_server_stopped(cluster):
        order.write_text(str(thousandths))
        cluster.sql(1, *(f'update shop.item set n = n + 1 where id = {row}' for row in range(UPDATES)))
    restart_killed(cluster, 2)
    update_rows_at_once(cluster)


def follow(replica, cluster, node):
    port = cluster.sql(node, 'select @@port')[0][0]
    replica.sql('stop slave', f"change master to master_host = '127.0.0.1', master_port = {port}, master_user = 'root', master_ssl = 0, "
                'master_connect_retry = 1, master_use_gtid = slave_pos', 'start slave')


@contextmanager
def strict_replica(cluster, place):
    """It has all that the cluster writes from now on."""
    with PlainServer(place, '--server-id=99', '--gtid-strict-mode', *binlogs.LOGGING.split()) as replica:
        replica.sql(f"set global gtid_slave_pos = '{cluster.sql(1, 'select @@gtid_binlog_pos')[0][0]}'")
        yield replica


def require_replicated(replica, cluster, table):
    cluster.drained(1)
    position = cluster.sql(1, 'select @@gtid_binlog_pos')[0][0]
    assert replica.sql(f"select master_gtid_wait('{position}', 60)") == ((0,),), replica.sql('show slave status')
    assert replica.sql(f'checksum table {table}') == cluster.sql(1, f'checksum table {table}')


def test_members_of_a_torn_batch_are_logged_once(shared_cluster):
    first, log = last_seqno(shared_cluster), LogTail(shared_cluster, 2)
    create_shop(shared_cluster)
    tear_batch(shared_cluster, 777)
    assert log.lines('They are not logged again')
    assert binlogs.require_equal(shared_cluster, first) > UPDATES
    shared_cluster.require_equal('shop')


@pytest.mark.full
def test_gtids_stay_equal_after_transactions_with_sql_log_bin_off(shared_cluster):
    create_shop(shared_cluster)
    first, update = last_seqno(shared_cluster), 'update shop.item set n = n + 1 where id = 1'
    shared_cluster.sql(1, 'set sql_log_bin = 0', update, 'begin', update, 'commit', 'set sql_log_bin = 1', update)
    assert binlogs.require_equal(shared_cluster, first + 2) == 1


@pytest.mark.full
@pytest.mark.parametrize(('flush', 'sql_log_bin', 'value'),
                         [(1, 0, '77'), (2, 0, '77'), (1, 1, '(select max(77) from mysql.global_priv)')])
def test_commit_without_an_xid_survives_a_kill_in_the_next_commit(shared_cluster, flush, sql_log_bin, value):
    """The server would commit both as one group, and is killed when the binary log has the second one."""
    cluster = shared_cluster
    create_shop(cluster)
    cluster.drained(2)
    first = last_seqno(cluster)
    cluster.sql(2, 'set global binlog_commit_wait_count = 2, global binlog_commit_wait_usec = 2000000',
                f'set global innodb_flush_log_at_trx_commit = {flush}, global innodb_flush_log_at_timeout = 600')
    Path(cluster.socket(2)).with_name('tear').write_text('1000')
    with ThreadPoolExecutor() as pool:
        pool.submit(cluster.sql, 2, f'set sql_log_bin = {sql_log_bin}', f'update shop.item set n = {value} where id = 1')
        until(lambda: last_seqno(cluster) > first, 'the first transaction is ordered')
        with pytest.raises(pymysql.OperationalError, match='Lost connection'):
            cluster.sql(2, 'update shop.item set n = n + 1 where id > 10')
    restart_killed(cluster, 2)
    assert cluster.sql(2, 'select n from shop.item where id = 1') == ((77,),)
    cluster.require_equal('shop')


@pytest.mark.full
def test_ordinary_commits_share_a_group_commit(shared_cluster):
    create_shop(shared_cluster)
    before = int(shared_cluster.status(1, 'Binlog_group_commits'))
    shared_cluster.sql(1, 'set global binlog_commit_wait_count = 2, global binlog_commit_wait_usec = 10000000')
    with ThreadPoolExecutor() as pool, shared_cluster.connect(1) as first, shared_cluster.connect(1) as second:
        for row, session in enumerate((first, second), 1):
            session.begin()
            session.cursor().execute(f'update shop.item set n = 5 where id = {row}')
        list(pool.map(lambda session: session.commit(), (first, second)))
    shared_cluster.sql(1, 'set global binlog_commit_wait_count = 0')
    assert int(shared_cluster.status(1, 'Binlog_group_commits')) == before + 1


@pytest.mark.full
def test_option_turns_batches_off(shared_cluster):
    create_shop(shared_cluster)
    await_batches(shared_cluster)
    shared_cluster.option(2, 'carillon.apply.logged_batches', 'no')
    assert logged_commits(shared_cluster) == UPDATES
    shared_cluster.option(2, 'carillon.apply.logged_batches', 'yes')


@pytest.mark.full
def test_node_whose_events_differ_logs_its_own(shared_cluster):
    create_shop(shared_cluster)
    await_batches(shared_cluster)
    shared_cluster.sql(2, 'set global binlog_row_metadata = FULL')
    assert [logged_commits(shared_cluster) for _ in range(2)] == [UPDATES, UPDATES]
    shared_cluster.sql(2, 'set global binlog_row_metadata = DEFAULT')
    await_batches(shared_cluster)


@pytest.mark.full
def test_batches_that_exceed_the_cache_and_lack_checksums(shared_cluster):
    first = last_seqno(shared_cluster)
    create_shop(shared_cluster)
    shared_cluster.sql(1, 'alter table shop.item add note text')
    for checksum in ('NONE', 'CRC32'):
        shared_cluster.sql(2, f'set global binlog_checksum = {checksum}')
        await_batches(shared_cluster)
        before = int(status(shared_cluster, 'Binlog_cache_disk_use'))
        with second_server_stopped(shared_cluster):
            shared_cluster.sql(1, *(f"update shop.item set note = repeat('{checksum}', 2000) where id = {row}" for row in range(UPDATES)))
        binlogs.require_equal(shared_cluster, first)
        assert int(status(shared_cluster, 'Binlog_cache_disk_use')) > before
        shared_cluster.sql(1, 'update shop.item set note = null')


@pytest.mark.full
def test_generated_runs_are_logged_as_without_batches(shared_cluster):
    first = last_seqno(shared_cluster)
    create_shop(shared_cluster)
    for seed in range(6):
        write_generated_run(shared_cluster, seed)
    shared_cluster.require_equal('shop')
    assert binlogs.transactions(shared_cluster, 2, first) == binlogs.transactions(shared_cluster, 3, first)


@pytest.mark.full
def test_strict_replica_ends_equal_after_a_kill_at_each_step(cluster, place):
    """The batch is prepared; a part of its first member is logged; all but the last XID is logged; all is logged; it is committed."""
    with strict_replica(cluster, place) as replica:
        create_shop(cluster)
        for thousandths in (0, 10, 999, 1000):
            cluster.settings['RECOVER'] = 'no' if thousandths % 2 else 'yes'
            follow(replica, cluster, 3)
            require_replicated(replica, cluster, 'shop.item')
            replica.sql('stop slave')
            tear_batch(cluster, thousandths)
            follow(replica, cluster, 2)
            require_replicated(replica, cluster, 'shop.item')
        await_batches(cluster)
        cluster.kill(2)
        restart_killed(cluster, 2)
        update_rows_at_once(cluster)
        require_replicated(replica, cluster, 'shop.item')
    binlogs.require_equal(cluster)
    cluster.require_equal('shop')


@pytest.mark.full
@pytest.mark.servers(EXTRA='--log-bin=binlog --gtid-domain-id=3 --wsrep-gtid-mode=OFF', EXTRA1='--server-id=11', EXTRA2='--server-id=12',
                     EXTRA3='--server-id=13')
def test_without_wsrep_gtid_mode_each_member_has_the_id_of_its_origin(cluster):
    """Appliers also log without log_slave_updates."""
    create_shop(cluster)
    tear_batch(cluster, 500)
    await_batches(cluster)
    with second_server_stopped(cluster):
        for row in range(UPDATES):
            cluster.sql(1 if row % 10 < 5 else 3, f'update shop.item set n = n + 1 where id = {row}')
    assert binlogs.require_equal(cluster) > UPDATES


@pytest.mark.full
def test_members_of_a_failed_batch_are_logged_once(cluster):
    create_shop(cluster)
    await_batches(cluster)
    first, row = last_seqno(cluster), cluster.sql(1, f'select id, n from shop.item where id = {MISSING_ROW}')[0]
    change_second_node_only(cluster, f'set statement sql_log_bin = 0 for delete from shop.item where id = {MISSING_ROW}')
    cluster.option(2, 'dbug', f'd,{POSITION_WRITTEN}')
    update_rows_at_once(cluster)
    await_applier_at(cluster, POSITION_WRITTEN)
    change_second_node_only(cluster, f'set statement sql_log_bin = 0 for insert into shop.item (id, n) values {row}')
    cluster.option(2, 'signal', POSITION_WRITTEN)
    assert binlogs.require_equal(cluster, first) == UPDATES


@pytest.mark.full
@pytest.mark.servers(OPTS='', EXTRA=f'{STRICT} --max-binlog-size=1M', FLUSH='0', THREADS='8')
def test_kills_under_load_without_forced_commits(cluster):
    """InnoDB loses up to a second, which the binary log has. The first node is an origin, and the second one applies batches."""
    cluster.sysbench_prepare(1, 2000)
    first = last_seqno(cluster)
    for victim in (1, 2, 3):
        before = last_seqno(cluster)
        with cluster.sysbench_start('oltp_update_index', 16, 60, [1], 1, 2000) as load:
            try:
                until(lambda enough=before + 3000: last_seqno(cluster) > enough, 'the load has run', 60)
                cluster.kill(victim)
            finally:
                load.kill()
        restart_killed(cluster, victim)
    cluster.sql(1, 'update sb.sbtest1 set k = k + 1 where id = 1')
    binlogs.require_equal(cluster, first)
    cluster.require_equal('sb')
    assert any('They are not logged again' in cluster.log_since(node, 0) for node in cluster.nodes)


@pytest.mark.full
def test_node_says_that_its_encrypted_log_may_have_transactions_twice(cluster):
    keys = Path(cluster.socket(2)).with_name('keys')
    keys.write_text(f'1;{"ab" * 32}\n')
    cluster.settings |= {'EXTRA2': f'--plugin-load-add=file_key_management --file-key-management-filename={keys} --encrypt-binlog '
                                   '--skip-gtid-strict-mode', 'FLUSH': '0', 'RECOVER': 'no'}
    cluster.stop(2)
    cluster.start(2)
    create_shop(cluster)
    assert [logged_commits(cluster) for _ in range(2)] == [UPDATES, UPDATES]
    log = LogTail(cluster, 2)
    cluster.kill(2)
    cluster.sql(1, 'update shop.item set n = 0')
    restart_killed(cluster, 2)
    assert log.lines("ERROR.*Replicas must not follow this node's binary log")


def test_fragments_after_statements_without_effect_leave_the_log_readable(shared_cluster):
    shared_cluster.sql(1, 'create database unlogged', 'create table unlogged.t (id int primary key)')
    first = last_seqno(shared_cluster)
    for row in range(0, 40, 2):
        shared_cluster.sql(1, 'alter sequence if exists unlogged.missing cache 9',
                           "set wsrep_trx_fragment_unit = 'rows', wsrep_trx_fragment_size = 1",
                           f'insert into unlogged.t values ({row}), ({row + 1})')
    shared_cluster.require_equal('unlogged')
    assert binlogs.transactions(shared_cluster, 2, first) == binlogs.transactions(shared_cluster, 3, first)
