# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Node 3 loses its data and gets it back by the server's snapshot methods, while node 1 writes.

Each method with a donor chosen by the group and with one asked for; and from the log what it missed while it was down.
"""
import pytest

from rig import require
from rig.joiner import Joiner, Writer, prepare

pytestmark = [pytest.mark.long, pytest.mark.default_timeouts]
JOINER = 3


@pytest.fixture(scope='module')
def cluster(shared_cluster):
    prepare(shared_cluster)
    return shared_cluster


def require_whole(cluster):
    cluster.await_healthy()
    require(cluster.sql(JOINER, 'set session wsrep_sync_wait = 15', 'select count(*) from snap.big')[0][0] == 2000, 'rows are missing')
    cluster.require_equal('snap')


@pytest.mark.parametrize('method', ['rsync', 'mysqldump', 'mariabackup'])
def test_snapshot(cluster, method):
    joiner = Joiner(cluster, JOINER)
    for donor in (None, 'n1', 'n2'):
        joiner.lose_everything()
        before = cluster.snapshots(JOINER)
        with Writer(cluster):
            joiner.start(method, donor)
            cluster.await_healthy()
        require(cluster.snapshots(JOINER) == before + 1, 'it took no snapshot')
        donors = joiner.donors()
        require(len(donors) == 1 and donor in (None, donors[0]), f'{donors} gave it, {donor or "anybody"} was asked for')
        require_whole(cluster)


def test_from_log(cluster):
    joiner = Joiner(cluster, JOINER)
    before = cluster.snapshots(JOINER)
    cluster.stop(JOINER)
    with Writer(cluster):
        cluster.sql(2, 'update snap.big set v = reverse(v)', 'create or replace table snap.missed (id int primary key)',
                    'insert into snap.missed values (1)')
        joiner.start()
        cluster.await_healthy()
    require(cluster.snapshots(JOINER) == before, 'it took a snapshot')
    require('Receiving IST' in joiner.said(), 'it does not say that the log brings what it missed')
    require_whole(cluster)
