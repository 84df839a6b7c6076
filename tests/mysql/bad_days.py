# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A MySQL server that cannot be a node says why once, ends with status 1, and disturbs nobody. Node 3 is that server."""
import re
import shutil
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from rig import require, until
from rig.mysql import SMALLEST_REDO_LOG, Group, Servers, initialize
from rig.mysql_clients import DEADLOCK, NOT_READY, Writers, error_of, fresh, outrun_verdicts

ALONE = '--wsrep-cluster-address='


@contextmanager
def without_third(group: Group) -> Iterator[None]:
    """The others write meanwhile. Node 3 has no data at first, and joins anew at the end."""
    with Writers(group, 'g', nodes=(1, 2)) as writers:
        group.stop(3)
        wipe(group)
        yield
        wipe(group)
        group.start(3)
        writers.await_commits((1, 2), 20)
    require(set(writers.errors) <= {DEADLOCK}, f'the clients of other nodes got errors: {dict(writers.errors)}')
    writers.judge()


def wipe(group: Group) -> None:
    for name in ('data', 'data.carillon'):
        shutil.rmtree(group.directory(3) / name, ignore_errors=True)


def require_refused(group: Group, reason: str, *options: str, errors_max: int = 1) -> None:
    position = group.log_position(3)
    group.launch(3, *options)
    status = group.await_end(3, 120)
    errors = [line for line in group.log_since(3, position).splitlines()
              if '[ERROR] [MY-000000] [WSREP]' in line and 'for the reason above' not in line]
    require(status == 1 and 1 <= len(errors) <= errors_max and all(reason in error for error in errors),
            f'{options or reason}: status {status}, errors {errors}')
    until(lambda: [group.status(node, 'wsrep_cluster_size') for node in (1, 2)] == ['2', '2'], 'the others are two')
    until(lambda: not any(group.sql(node, "select 1 from mysql.user where user like 'carillon%'") for node in (1, 2)),
          'the donor has removed its account')


def start_alone(group: Group) -> None:
    group.launch(3, ALONE)
    group.await_up(3, is_up=lambda: group.value(3, 'select @@wsrep_on') == 0)


def wrong_settings(group: Group) -> str:
    """No clone plugin, no GTIDs, statements in the binary log, a filter, an address that is none."""
    group.stop(3)
    for reason, *options in (('lacks the clone plugin', '--clone=OFF'), ('gtid_mode is not ON', '--gtid-mode=OFF'),
                             ('binlog_format is not ROW', '--binlog-format=MIXED'), ('binlog-ignore-db', '--binlog-ignore-db=g'),
                             ('is no address', '--wsrep-sst-receive-address=a:b')):
        require_refused(group, reason, *options)
    group.start(3)
    return ''


def foreign_gtids(group: Group) -> str:
    """A node that has written outside of its cluster keeps that data, until the operator gives it up."""
    fresh(group, 'g', 'create table t (id int primary key)')
    group.stop(3)
    start_alone(group)
    group.sql(3, 'insert into g.t values (1)')
    group.stop(3)
    require_refused(group, 'transactions that the cluster lacks')
    start_alone(group)
    require(group.value(3, 'select count(*) from g.t') == 1, 'its data is gone')
    group.sql(3, 'reset master' if group.value(3, 'select version()').startswith('8.0') else 'reset binary logs and gtids')
    group.stop(3)
    group.start(3)
    group.require_equal('g')
    group.require_same_gtids()
    return ''


def bad_joiners(group: Group) -> str:
    """Another page size, and a full disk."""
    data = group.directory(3) / 'data'
    with without_third(group):
        initialize(data, '--innodb-page-size=8K')
        require_refused(group, 'innodb_page_size', '--innodb-page-size=8K')
        wipe(group)
        group.sql(1, 'create table g.ballast (id int primary key, v longblob)',
                  *(f"insert into g.ballast values ({i}, repeat('x', 10000000))" for i in range(6)))
        data.mkdir()
        subprocess.run(['mount', '-t', 'tmpfs', '-o', 'size=130M', 'small', data], check=True)
        try:
            # The sidecar's log is on the same disk. If the log fills it first, the server also says that it could not join.
            require_refused(group, 'space', *SMALLEST_REDO_LOG, errors_max=2)
        finally:
            group.kill(3)
            subprocess.run(['umount', '--lazy', data], check=True)
        group.sql(1, 'drop table g.ballast')
    return ''


def wrong_account(group: Group) -> str:
    """The donor names another server as its own, which does not know the account."""
    with Servers('stranger', 1, group.base + 50).running() as stranger:
        stranger.sql(1, 'create user somebody')
        group.stop(1)
        group.start(1, f'--wsrep-node-incoming-address=127.0.0.1:{stranger.base + 1}')
        with without_third(group):
            require_refused(group, 'Check wsrep_node_incoming_address on the donor', '--wsrep-sst-donor=n1')
            group.own[3] = {'wsrep_sst_donor': 'n2'}
    del group.own[3]
    group.stop(1)
    group.start(1)
    return ''


def lost_power(group: Group) -> str:
    """After a loss of power with relaxed durability the GTIDs are no position. The first donor dies, and the other one steps in."""
    group.stop(3)
    group.start(3, '--innodb-flush-log-at-trx-commit=2')
    fresh(group, 'g', 'create table t (id int primary key)', 'insert into t values (1)',
          "create event e on schedule every 1 hour starts '2037-01-01' do select 1")
    group.kill(3)
    state = group.directory(3) / 'data/carillon.state'
    state.write_text(re.sub(r'boot: \w', 'boot: z', state.read_text(encoding='utf-8')), encoding='utf-8')
    snapshots = group.snapshots(3)
    group.launch(3, '--wsrep-sst-donor=n2,', '--clone-max-data-bandwidth=20')
    until(lambda: group.snapshots(3) > snapshots, 'node 3 clones', 90)
    group.kill(2)
    group.start(2)
    group.await_up(3)
    require(group.snapshots(3) == snapshots + 2, f'node 3 began {group.snapshots(3) - snapshots} snapshots')
    enabled = [group.value(node, "select count(*) from information_schema.events where status = 'ENABLED'") for node in group.nodes]
    require(enabled == [1, 1, 1], f'the event is enabled so often on the nodes: {enabled}')
    group.require_equal('g')
    group.require_same_gtids()
    return ''


def slow_restart(group: Group) -> str:
    """However much is written while a joiner restarts with its snapshot, it needs no second one."""
    fresh(group, 'w', 'create table shared (id int primary key, n int not null)')
    group.kill(3)
    shutil.rmtree(group.directory(3))
    group.launch(3)
    until(lambda: Path(group.log_file(3)).exists() and 'The snapshot is complete' in group.log_since(3, 0), 'node 3 has cloned', 120)
    group.pause(3)
    outrun_verdicts(group, 1)
    group.resume(3)
    group.await_up(3)
    require(group.snapshots(3) == 1, f'node 3 began {group.snapshots(3)} snapshots')
    group.require_equal('w')
    return ''


def diverged(group: Group) -> str:
    """A node that cannot apply a write set leaves, takes no clients, and has a snapshot after its next start."""
    fresh(group, 'g', 'create table t (id int primary key)', 'insert into t values (1)')
    group.sql(3, 'set wsrep_on = off', 'delete from g.t')
    group.sql(1, 'update g.t set id = 2')
    until(lambda: group.status(3, 'wsrep_cluster_status') == 'Disconnected', 'node 3 has left')
    require(error_of(lambda: group.sql(3, 'select * from g.t'))[0] == NOT_READY, 'node 3 takes clients')
    group.stop(3)
    group.start(3)
    group.require_equal('g')
    group.require_same_gtids()
    return ''


def failed_flush(group: Group) -> str:
    """A node that cannot carry out another one's FLUSH stays a node."""
    position, log = group.log_position(3), Path(group.log_file(3))
    log.chmod(0o440)
    try:
        group.sql(1, 'flush error logs')
        group.drained(3)
    finally:
        log.chmod(0o640)
    require('is left out' in group.log_since(3, position), 'the statement has not failed')
    group.require_same_gtids()
    return ''
