# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Write sets that do not depend on one another are applied beside one another."""
import time

import pytest

from rig import Cluster, require

APPLIERS = 4
LOAD_SECONDS = 10
# The tests count what so many appliers do.
pytestmark = pytest.mark.servers(THREADS=str(APPLIERS))


def await_value(cluster, node, query, wanted, seconds=20):
    end = time.monotonic() + seconds
    while (found := cluster.sql(node, 'set session wsrep_sync_wait = 0', query)[0][0]) != wanted:
        require(time.monotonic() < end, f'{query}: {found} instead of {wanted} after {seconds} s')
        time.sleep(0.2)  # INNODB_TRX is a copy that is not made anew for whoever looks again within 100 ms


def test_blocked(cluster):
    """An applier that waits for a row lock does not keep the others from applying what comes later."""
    cluster.sql(1, 'create database par', 'create table par.t (id int primary key, v int)',
                'insert into par.t values (1, 0), (2, 0), (3, 0), (4, 0)')
    cluster.drained(3)
    # The later appliers would give way after 40 ms, too soon to be seen. They wait while a sync point is on, even one that nobody passes.
    cluster.option(3, 'dbug', 'd,before_send_state_request')
    holder = cluster.connect(3)
    try:
        with holder.cursor() as cursor:
            # Not replicated, so nothing that an applier may abort.
            cursor.execute('set session wsrep_on = off')
            cursor.execute('begin')
            cursor.execute('select * from par.t where id = 1 for update')
            for row in range(1, APPLIERS + 1):
                cluster.sql(1, f'update par.t set v = v + 1 where id = {row}')
            await_value(cluster, 3, "select count(*) from information_schema.innodb_trx where trx_state = 'LOCK WAIT'", 1)
            await_value(cluster, 3, 'select count(*) from information_schema.innodb_trx where trx_rows_modified > 0', APPLIERS - 1)
            committed = cluster.sql(3, 'set session wsrep_sync_wait = 0', 'select sum(v) from par.t')[0][0]
            require(committed == 0, f'{committed} of them are committed before the one that waits')
            cursor.execute('rollback')
    finally:
        holder.close()
    await_value(cluster, 3, 'select sum(v) from par.t', APPLIERS)
    cluster.require_equal('par')


def mean_distance(cluster):
    cluster.sysbench_prepare()
    for node in cluster.nodes:
        cluster.sql(node, 'flush status')
    cluster.sysbench('oltp_update_index', 16, LOAD_SECONDS)
    return sum(float(cluster.status(node, 'wsrep_cert_deps_distance')) for node in cluster.nodes) / len(cluster.nodes)


def alone(cluster, other):
    """The distance at `cluster` while the other one stands, which goes on afterwards whatever happens."""
    try:
        other.freeze()
        return mean_distance(cluster)
    finally:
        other.thaw()


@pytest.mark.long
@pytest.mark.alone
def test_distance(cluster, place):
    """wsrep_cert_deps_distance under one load is within 20 % of Galera's."""
    galera = Cluster('galera', RIG=place, START_FROM='nothing')
    try:
        galera.up()
        theirs = alone(galera, cluster)
        cluster.await_healthy(60, steady=1)
        ours = alone(cluster, galera)
    finally:
        galera.end()
    require(0.8 <= ours / theirs <= 1.2, f'{ours:.1f}, Galera {theirs:.1f}: {ours / theirs:.2f}')
