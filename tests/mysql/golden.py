# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""What a group of stock MySQL servers must do above all. Each check finds three synced nodes, and leaves them so."""
import os
import signal
import subprocess
import time
import urllib.error
import urllib.request

from rig import require, until
from rig.mysql import PLACE, Group, Servers
from rig.mysql_clients import DEADLOCK, LOST, Writers, error_of, fresh, run

# As ProxySQL 2.7 asks a MySQL 8 server, and what mysqld_exporter turns into its Galera metrics.
MONITORED_STATUS = ('wsrep_local_state', 'wsrep_local_recv_queue', 'wsrep_cluster_status')
MONITORED_VARIABLES = ('read_only', 'wsrep_desync', 'wsrep_reject_queries', 'wsrep_sst_donor_rejects_queries')
EXPORTED = ('wsrep_local_state_uuid', 'wsrep_cluster_state_uuid', 'wsrep_provider_version', 'wsrep_evs_repl_latency', 'wsrep_ready',
            'wsrep_cluster_size', 'wsrep_flow_control_paused', 'wsrep_local_bf_aborts', 'wsrep_local_cert_failures')


def joined(group: Group) -> str:
    """Two nodes have joined by a clone, and all write."""
    require([group.snapshots(node) > 0 for node in group.nodes] == [False, True, True], 'nodes 2 and 3 have not cloned node 1')
    fresh(group, 'g', 'create table t (id int auto_increment primary key, node int)')
    for node in group.nodes:
        group.drained(node)
        group.sql(node, f'insert into g.t (node) values ({node}), ({node})')
    group.require_equal('g')
    require(group.value(3, 'select count(*) from g.t') == 6, 'rows are missing')
    group.require_same_gtids()
    for node in group.nodes:
        require(not group.sql(node, "select user from mysql.user where user like 'carillon%'"), f'n{node} has the account of a donation')
    shown = subprocess.run([PLACE / 'dist/bin/carillon', 'status', '--dir', group.directory(1) / 'data.carillon'], stdout=subprocess.PIPE,
                           text=True, check=False).stdout
    product = f'MySQL {group.value(1, "select version()").partition("-")[0]}'
    require(shown.count(product) == 3, f'carillon status does not show {product} three times:\n{shown}')
    return product


def conflict(group: Group) -> str:
    """Of two that write one row one gets 1213, and keeps its session."""
    fresh(group, 'g', 'create table t (id int primary key, v int)', 'insert into t values (1, 0)')
    with group.connect(1, database='g') as first, group.connect(2, database='g') as second:
        run(second, 'set @kept = 7', 'create temporary table own (id int)', 'insert into own values (1)', 'begin', 'update t set v = 2')
        run(first, 'update t set v = 1')
        require(error_of(lambda: run(second, 'commit'))[0] == DEADLOCK, 'the second commit got no 1213')
        group.drained(2)  # the session itself waits at most a second for the winner
        require(run(second, 'select @kept, (select count(*) from own), (select v from t)') == ((7, 1, 1),), 'the session is not as it was')
    group.require_equal('g')
    group.require_same_gtids()
    return ''


def killed(group: Group) -> str:
    """A server is killed under load, and returns by the log."""
    snapshots = group.snapshots(3)
    with Writers(group, 'g') as writers:
        writers.await_commits(group.nodes)
        group.kill(3)
        writers.await_commits((1, 2))
        group.start(3)
        writers.await_commits(group.nodes)
    require(group.snapshots(3) == snapshots, 'it took a snapshot')
    return writers.judge()


def all_killed(group: Group) -> str:
    """All are killed under load, and find each other."""
    with Writers(group, 'g') as writers:
        writers.await_commits(group.nodes)
        group.kill(*group.nodes)
        for node in group.nodes:
            group.launch(node)
        for node in group.nodes:
            group.await_up(node)
        writers.await_commits(group.nodes)
    return writers.judge()


def sidecar_killed(group: Group) -> str:
    """Clients wait for the next sidecar, and get no error."""
    with Writers(group, 'g', nodes=[2]) as writers:
        writers.await_commits([2])
        sidecar = group.children(2)[0]
        os.kill(sidecar, signal.SIGKILL)
        until(lambda: group.children(2) not in ([], [sidecar]), 'another sidecar runs')
        writers.await_commits([2])
    require(not writers.errors, f'clients got errors: {dict(writers.errors)}')
    return writers.judge()


def in_the_way(group: Group) -> str:
    """A client that sleeps on a lock is disconnected; one that goes on gets 1213, and keeps its connection."""
    fresh(group, 'g', 'create table t (id int primary key, v int)', 'insert into t values (1, 0), (2, 0)')
    waits = []
    for holds, writes in (('update t set v = 9 where id = 1', 'update t set v = v + 1 where id = 1'),
                          ('insert into t values (3, 9)', 'insert into t values (3, 0)'),
                          ('select * from t', 'alter table t add w int'), ('lock tables t read', 'delete from t where id = 3')):
        sleeper = group.connect(2, database='g')
        run(sleeper, 'begin', holds)
        group.sql(1, writes, database='g')
        began = time.monotonic()
        group.drained(2)
        waits.append(time.monotonic() - began)
        require(error_of(sleeper.commit)[0] in LOST, f'the client is still connected after "{holds}"')
    with group.connect(2, database='g') as busy:
        run(busy, 'begin', 'update t set v = 9 where id = 1')
        group.sql(1, 'update g.t set v = 5 where id = 1')
        errors: list[int] = []

        def has_failed() -> bool:
            errors.append(error_of(lambda: run(busy, 'update t set v = v + 1 where id = 2'))[0])
            return errors[-1] != 0
        until(has_failed, 'the client in the way gets an error')
        require(errors[-1] == DEADLOCK, f'the client in the way got {errors[-1]}')
        require(run(busy, 'set wsrep_sync_wait = 1', 'commit', 'select v from t') == ((5,), (0,)), 'its transaction was not rolled back')
    group.require_equal('g')
    return f'applied after at most {max(waits):.1f} s'


def altered(group: Group) -> str:
    """ALTER TABLE on each node in turn, while all write to the table: it never fails."""
    with Writers(group, 'g') as writers:
        for i in range(6):
            writers.await_commits(group.nodes, 20)
            group.sql(i % 3 + 1, f'alter table g.shared add c{i} int default {i} first' + ', algorithm = copy' * (i % 2))
        writers.await_commits(group.nodes, 20)
    require(set(writers.errors) <= {DEADLOCK}, f'writers got other errors than 1213: {dict(writers.errors)}')
    return writers.judge()


def replica(group: Group) -> str:
    """An asynchronous replica changes from one node to another, and misses nothing."""
    alone = Servers('replica', 1, group.base + 50, server_id=99)
    group.sql(1, 'drop user if exists feed', "create user feed identified by 'feed'", 'grant replication slave on *.* to feed')
    with alone.running():
        with Writers(group, 'g') as writers:
            # From the present on: the binary log of a node that has joined by a clone begins there.
            # Before 8.0.32 a dump's GTIDs are those of its rows only with --source-data.
            dump = group.client('mysqldump', 1, '--single-transaction', '--source-data=2', '--databases', 'g')
            require(dump.returncode == 0 and alone.client('mysql', 1, given=dump.stdout).returncode == 0, f'no dump: {dump.stderr!r}')
            for node in (1, 2, 3):
                group.drained(node)
                alone.sql(1, 'stop replica', f"change replication source to source_host = '127.0.0.1', source_port = {group.base + node}, "
                          "source_user = 'feed', source_password = 'feed', source_auto_position = 1, get_source_public_key = 1",
                          'start replica')
                writers.await_commits(group.nodes, 50)
        result = writers.judge()
        executed = group.value(3, 'select @@gtid_executed')
        require(alone.value(1, f"select wait_for_executed_gtid_set('{executed}', 60)") == 0, f'{alone.sql(1, "show replica status")}')
        require(alone.fingerprint(1, 'g') == group.fingerprint(1, 'g'), 'the replica has other rows')
    return result


def monitors(group: Group) -> str:
    """What ProxySQL, mysqld_exporter and load balancers read is there."""
    def asked() -> tuple[object, ...]:
        status = (f"(select variable_value from performance_schema.global_status where variable_name = '{name.upper()}')"
                  for name in MONITORED_STATUS)
        return tuple(group.sql(2, f'select {", ".join(status)}, {", ".join(f"@@{name}" for name in MONITORED_VARIABLES)}')[0])
    group.drained(2)
    until(lambda: group.status(2, 'wsrep_local_recv_queue') == '0', 'the receive queue is empty')
    read = asked()
    require(read == ('4', '0', 'Primary', 0, 0, 'NONE', 0), f'ProxySQL would read {read}')
    status, variables = dict(group.sql(2, 'show global status')), dict(group.sql(2, 'show global variables'))
    require(all(status.get(name) for name in EXPORTED), f'status lacks {[name for name in EXPORTED if not status.get(name)]}')
    require('gcache.size = ' in variables['wsrep_provider_options'] and variables['wsrep_cluster_name'], 'variables are missing')
    group.sql(2, "set global wsrep_provider_options = 'gcs.fc_limit=77'", 'set global wsrep_desync = ON')
    require('gcs.fc_limit = 77' in group.value(2, 'select @@wsrep_provider_options'), 'the option is not shown')
    until(lambda: asked()[0] == '2', 'the node is desynced')
    group.sql(2, 'set global wsrep_desync = 0')
    until(lambda: asked()[0] == '4', 'the node is synced')

    def takes_clients() -> bool:
        try:
            return bool(urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f'http://127.0.0.1:{group.port(2) + 7}').read())
        except urllib.error.HTTPError:
            return False
    until(takes_clients, 'the load balancer is told to send clients')
    group.sql(2, 'set global wsrep_reject_queries = ALL')
    until(lambda: not takes_clients(), 'the load balancer is told to send none')
    require(asked()[5] == 'ALL' and error_of(lambda: group.drained(2))[0] == 1047, 'a node that rejects queries takes one')
    group.sql(2, 'set global wsrep_reject_queries = NONE')
    return ''


def sysbench(group: Group) -> str:
    """oltp_write_only with 16 threads on all nodes leaves them equal."""
    group.sysbench_prepare(2, 1000)
    result = group.sysbench('oltp_write_only', 16, 4, tables=2, size=1000)
    group.require_equal('sb')
    group.require_same_gtids()
    return f'{result["transactions"]:.0f} transactions, {result["errors"]:.0f} conflicts'


def restarted(group: Group) -> str:
    """All are stopped in order, and the last one begins again: nobody needs a snapshot."""
    snapshots = [group.snapshots(node) for node in group.nodes]
    with Writers(group, 'g') as writers:
        for node in reversed(group.nodes):
            writers.await_commits(range(1, node + 1), 30)
            group.stop(node)
        group.up()
        writers.await_commits(group.nodes, 30)
    require([group.snapshots(node) for node in group.nodes] == snapshots, 'a node took a snapshot')
    return writers.judge()


def isolation(group: Group) -> str:
    """With wsrep_snapshot_isolation nobody overwrites what was committed since its transaction began, on the same node either."""
    with Group('isolation', 1, group.base + 50, wsrep_snapshot_isolation='ON').running() as alone:
        fresh(alone, 'g', 'create table t (id int primary key, v int)', 'insert into t values (1, 0)')
        for begins, error in (('begin', DEADLOCK), ('set autocommit = 0', DEADLOCK),
                              ('start transaction with consistent snapshot', DEADLOCK),
                              ("set autocommit = 0, transaction_isolation = 'READ-COMMITTED'", 0)):
            with alone.connect(1, database='g') as late:
                for _ in range(2):
                    run(late, begins, 'select v from t')
                    alone.sql(1, 'update g.t set v = v + 1')
                    found = error_of(lambda: run(late, 'select v from t', 'update t set v = v + 1', 'commit'))[0]
                    require(found == error, f'after "{begins}" the late writer got {found}')
                    run(late, begins, 'select v from t', 'update t set v = v + 1', 'commit')
    return ''


def stopped_behind(group: Group) -> str:
    """A server whose appliers wait for a backup's lock shuts down, and returns by the log."""
    fresh(group, 'g', 'create table t (id int primary key)')
    snapshots, backup = group.snapshots(3), group.connect(3)
    run(backup, 'flush tables with read lock')
    group.sql(1, *(f'insert into g.t values ({i})' for i in range(20)), 'alter table g.t add v int')
    until(lambda: int(group.status(3, 'wsrep_local_recv_queue')) > 0, 'node 3 falls behind')
    group.stop(3)
    group.start(3)
    require(group.snapshots(3) == snapshots, 'it took a snapshot')
    group.require_equal('g')
    group.require_same_gtids()
    return ''
