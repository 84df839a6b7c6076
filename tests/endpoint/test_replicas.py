# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A replica behind an endpoint gets every row, or an error."""
import pymysql
import pytest

from rig import endpoints as rig_endpoints
from rig import until
from rig.binlogs import follow_by_file, follow_by_gtids

pytestmark = [pytest.mark.full, pytest.mark.servers(EXTRA='--log-bin=binlog --log-slave-updates', START_FROM='copies')]
CANNOT_READ_BINARY_LOG = 1236


@pytest.fixture(scope='module')
def endpoint(shared_endpoints):
    cluster = shared_endpoints[0].cluster
    cluster.sql(1, "create user replica identified by 'secret'", 'grant replication slave on *.* to replica')
    for node in cluster.nodes:
        cluster.drained(node)
    return shared_endpoints[0]


def refusal(endpoint, follow):
    with endpoint.connect(user='replica', password='secret', database=None) as replica, pytest.raises(pymysql.MySQLError) as refused:
        follow(replica)
        replica._read_packet()
    assert refused.value.args[0] == CANNOT_READ_BINARY_LOG
    return refused.value.args[1]


def test_file_positions_serve_only_a_reader_that_ends_with_the_log(endpoint):
    assert 'Use GTIDs' in refusal(endpoint, follow_by_file)
    with endpoint.connect(user='replica', password='secret', database=None) as reader:
        follow_by_file(reader, ends_with_log=True)
        assert reader._read_packet().is_ok_packet()


@pytest.mark.mariadb
def test_gtids_that_each_node_numbers_for_itself_are_refused(endpoint):
    for node in endpoint.cluster.nodes:
        endpoint.cluster.sql(node, 'set global wsrep_gtid_mode = off')
    try:
        assert 'wsrep_gtid_mode' in refusal(endpoint, lambda replica: follow_by_gtids(replica, False))
    finally:
        for node in endpoint.cluster.nodes:
            endpoint.cluster.sql(node, 'set global wsrep_gtid_mode = on')


@pytest.mark.mariadb
def test_replica_has_all_rows_after_the_writer_has_changed(endpoint, shared_endpoints, lone_server):
    cluster = endpoint.cluster
    first = int(rig_endpoints.writer(shared_endpoints)[1:])
    cluster.sql(first, 'create database shop', 'create table shop.t (id int primary key)')
    cluster.sql(first, 'set wsrep_on = off', *(f'create or replace table shop.own{number} (id int)' for number in range(5)))
    position = cluster.sql(first, 'select @@gtid_binlog_pos')[0][0]
    lone_server.sql('set global server_id = 9', 'create database shop', 'create table shop.t (id int primary key)',
                    f"set global gtid_slave_pos = '{position}'",
                    f"change master to master_host = '{rig_endpoints.HOST}', master_port = {endpoint.port}, master_user = 'replica', "
                    "master_password = 'secret', master_use_gtid = slave_pos", 'start slave')
    cluster.sql(first, *(f'insert into shop.t values ({number})' for number in range(10)))
    until(lambda: lone_server.sql('select count(*) from shop.t') == ((10,),), 'the replica has the first rows')
    lone_server.sql('stop slave')
    rig_endpoints.drain(cluster, first)
    second = int(rig_endpoints.writer(shared_endpoints, f'n{first}')[1:])
    cluster.sql(second, *(f'insert into shop.t values ({number})' for number in range(10, 30)))
    lone_server.sql('start slave')
    until(lambda: lone_server.sql('select count(*) from shop.t') == ((30,),), 'the replica has all rows')
