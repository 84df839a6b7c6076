# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Clusters in which no write set may pass a DDL statement."""
import pytest

from rig import LogTail, until
from schema_changes import shop
from schema_changes.shop import BEGINS, Client, Sales

pytestmark = pytest.mark.long

GTIDS = '--log-bin=binlog --log-slave-updates --wsrep-gtid-mode=ON --wsrep-gtid-domain-id=7 --gtid-strict-mode=ON --server-id=1'


def run_closed(cluster, statement, obstacle, nodes):
    logs = [LogTail(cluster, node) for node in nodes]
    for node in nodes:
        shop.stop_at(cluster, node, BEGINS)
    ddl = Client(cluster, nodes[0], statement)
    for log in logs:
        until(lambda log=log: log.lines(f"because {obstacle}.*'carillon alter'"), f'n{log.node} says why nothing passes')
        assert not shop.is_open(cluster, log.node)
    for node in nodes:
        shop.go_on(cluster, node)
    assert ddl.result() == 0
    assert [len(log.lines('DDL')) for log in logs] == [1] * len(logs)


@pytest.mark.servers(EXTRA=GTIDS)
def test_replica_changes_between_nodes_with_gtid_mode(cluster, lone_server):
    shop.create(cluster)
    cluster.sql(1, "create user replica@'127.0.0.1'", "grant replication slave on *.* to replica@'127.0.0.1'")
    lone_server.sql('set global server_id = 2', 'set global gtid_strict_mode = ON', "set global replicate_wild_do_table = 'shop.%'",
                    "set global gtid_slave_pos = '7-1-1'")

    def replicate_from(node):
        port = cluster.base + node
        lone_server.sql('stop slave', f"change master to master_host = '127.0.0.1', master_port = {port}, master_user = 'replica', "
                        'master_ssl = 0, master_use_gtid = slave_pos, do_domain_ids = (7)', 'start slave')
        cluster.drained(node)
        position = cluster.sql(node, 'select @@gtid_binlog_pos')[0][0]
        of_cluster = next(part for part in position.split(',') if part.startswith('7-'))
        assert lone_server.sql(f"select master_gtid_wait('{of_cluster}', 60)") == ((0,),)
    lone_server.sql('create database shop')
    with Sales(cluster) as sales:
        for node, statement in enumerate((shop.INDEX, shop.COLUMN, 'optimize table item'), 1):
            run_closed(cluster, statement, 'the server has both a binary log and wsrep_gtid_mode', list(cluster.nodes))
            sales.go_on()
            replicate_from(node)
    replicate_from(1)
    assert lone_server.sql('checksum table shop.item, shop.sale') == cluster.sql(1, 'checksum table shop.item, shop.sale')


def order_in_binary_log(cluster, node):
    """The Xids of transactions, which are their seqnos, and the DDL between them."""
    cluster.drained(node)
    events = cluster.sql(node, f"show binlog events in '{cluster.sql(node, 'show master status')[0][0]}'")
    return [event[-1] for event in events if event[2] == 'Xid' or event[2] == 'Query' and 'item' in event[-1]]


@pytest.mark.servers(EXTRA='--log-bin=binlog --log-slave-updates --wsrep-gtid-mode=OFF')
def test_binary_logs_have_the_statement_at_one_place_unless_passing_is_chosen(cluster):
    shop.create(cluster)
    for node in cluster.nodes:
        cluster.sql(node, 'flush no_write_to_binlog binary logs')
    with Sales(cluster) as sales:
        sales.go_on()
        run_closed(cluster, shop.COLUMN, 'log_slave_updates is on', list(cluster.nodes))
        sales.go_on()
    first, *others = (order_in_binary_log(cluster, node) for node in cluster.nodes)
    assert any('colour' in event for event in first[1:-1]) and others == [first] * 2
    for node in cluster.nodes:
        cluster.option(node, 'carillon.ddl.pass_with_binlog', 'yes')
    with Sales(cluster) as sales, shop.open_ddl(cluster, shop.INDEX):
        sales.go_on()
