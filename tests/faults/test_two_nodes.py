# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Two servers and an arbitrator. Either server is killed, and the other one goes on; a backup is made by its word."""
import time

import pymysql
import pytest

from rig import require
from rig.arbitrator import Arbitrator

PATIENCE_S = 30


def until(cluster, node, size):
    """Waits until the node is synced in a primary view of so many members, and all have their votes."""
    end = time.monotonic() + PATIENCE_S
    wanted = {'wsrep_cluster_size': str(size), 'wsrep_cluster_status': 'Primary', 'wsrep_local_state_comment': 'Synced',
              'wsrep_cluster_weight': str(size)}
    found = None
    while found != wanted:
        require(time.monotonic() < end, f'n{node} is {found}, not {wanted}, after {PATIENCE_S} s')
        time.sleep(0.02)
        try:
            found = {name: cluster.status(node, name) for name in wanted}
        except pymysql.MySQLError as error:
            found = error


def lose(cluster, victim, other):
    """The victim is killed; the other one and the arbitrator go on, and take it back."""
    cluster.kill(victim)
    until(cluster, other, 2)
    cluster.sql(other, f'insert into two.t (n) values ({victim})')
    cluster.start(victim)
    until(cluster, victim, 3)
    cluster.require_equal('two')


@pytest.mark.full
@pytest.mark.servers(NODES='2')
def test_either_server_may_die_and_the_arbitrator_asks_for_a_backup(cluster):
    cluster.sql(1, 'create database two', 'create table two.t (id int primary key auto_increment, n int)')
    arbitrator = Arbitrator(cluster, 'garb', 3)
    backup = None
    try:
        until(cluster, 1, 3)
        lose(cluster, 2, 1)
        lose(cluster, 1, 2)
        backup = Arbitrator(cluster, 'backup', 4, '--sst', 'backup', '--donor', 'n2')
        require(backup.process.wait(PATIENCE_S) == 0, f'the backup failed, see {backup.place}/err.log')
        require((cluster.directory(2) / 'data/backup_sst_complete').exists(), 'n2 has made no backup')
        until(cluster, 2, 3)
        arbitrator.stop(PATIENCE_S)
        until(cluster, 1, 2)
    finally:
        for one in (arbitrator, backup):
            if one and one.process.poll() is None:
                one.process.kill()
                one.process.wait()
