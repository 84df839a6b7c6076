# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""`carillon alter` on MariaDB nodes that write a binary log, without endpoints."""
import os
import shutil
from concurrent.futures import ThreadPoolExecutor

import pymysql
import pytest

from replication.alter_scenarios import (ADD, AlterScenarios, blocked, create_child, create_shop, indexed_nodes, inserting, is_altering,
                                         require_clean)
from rig import Cluster, alter, disk, until

pytestmark = pytest.mark.servers(EXTRA='--log-bin=binlog --log-slave-updates')


class TestAlter(AlterScenarios):
    steps = (('draining', 1), ('changing', 1), ('catching up', 1), ('done', 1), ('changing', 3), ('done', 3), ('Replicating', 1))
    administrator = 'super, binlog admin'
    writer_despite_read_only = 'READ_ONLY ADMIN'

    @pytest.fixture
    def nodes(self, shared_cluster):
        return shared_cluster

    @staticmethod
    def kill(nodes, node):
        nodes.kill(node)

    @staticmethod
    def start(nodes, node):
        nodes.start(node)

    @staticmethod
    def table_id(nodes, node):
        return nodes.sql(node, "select table_id from information_schema.innodb_sys_tables where name = 'shop/t'")[0][0]

    @staticmethod
    def replace_by_snapshot(nodes, node, donor):
        nodes.stop(node)
        place = os.path.dirname(nodes.socket(node))
        for name in ('data', 'data.carillon'):
            shutil.rmtree(f'{place}/{name}')
        os.remove(f'{place}/started')
        Cluster(nodes.provider, **{**nodes.settings, 'EXTRA': f'{nodes.settings["EXTRA"]} --wsrep-sst-donor=n{donor}'}).start(node)
        nodes.await_healthy()

    def resume_without_n2(self, nodes):
        snapshots = nodes.snapshots(2)
        assert 'An absent node makes the change when it returns' in alter.run(nodes, ADD)
        nodes.start(2)
        nodes.await_healthy()
        assert nodes.snapshots(2) == snapshots

    @pytest.mark.long
    def test_replicas_get_one_statement_that_costs_the_nodes_nothing(self, nodes):
        for node in nodes.nodes:
            nodes.sql(node, 'flush no_write_to_binlog binary logs')
        tables = [self.table_id(nodes, node) for node in nodes.nodes]
        alter.run(nodes, f"{ADD}, COMMENT 'new'")
        for node in nodes.nodes:
            events = nodes.sql(node, f"show binlog events in '{nodes.sql(node, 'show master status')[0][0]}'")
            assert [event[-1] for event in events if event[2] == 'Query'] == [
                "ALTER TABLE `shop`.`t` ADD INDEX IF NOT EXISTS `by_b` (b), COMMENT='new'"]
        assert [self.table_id(nodes, node) for node in nodes.nodes] == tables

    @pytest.mark.long
    def test_a_replica_gets_the_index(self, nodes, lone_server):
        nodes.sql(1, "create user replica@'127.0.0.1'", "grant replication slave on *.* to replica@'127.0.0.1'")
        lone_server.sql('set global server_id = 99', 'create database shop charset utf8mb4',
                        'create table shop.t (id int primary key, a int, b int)')
        file, position, *_ = nodes.sql(1, 'show master status')[0]
        lone_server.sql(f"change master to master_host = '127.0.0.1', master_port = {nodes.base + 1}, master_user = 'replica', "
                        f"master_ssl = 0, master_use_gtid = no, master_log_file = '{file}', master_log_pos = {position}", 'start slave')
        with inserting(nodes, [nodes.connect(2)]):
            alter.run(nodes, ADD)
        file, position, *_ = nodes.sql(1, 'show master status')[0]
        assert lone_server.sql(f"select master_pos_wait('{file}', {position}, 60) >= 0") == ((1,),)
        inserted = 'select id from shop.t force index (by_b) where id >= 10000000 order by id'
        assert lone_server.sql(inserted) == nodes.sql(1, inserted)

    @pytest.mark.long
    def test_one_address_finds_all_nodes(self, nodes):
        nodes.sql(1, "create user finder@'127.0.0.1'", "grant all on *.* to finder@'127.0.0.1'")
        nodes.drained(2)
        addresses = {node: f'127.0.0.1:{nodes.base + node}' for node in nodes.nodes}
        command = ('--user', 'finder', ADD, addresses[2])
        assert 'set wsrep_node_incoming_address' in alter.run(nodes, *command, status=alter.REFUSED)  # they share a host
        for node, address in addresses.items():
            nodes.stop(node)
            extra = f'{nodes.settings["EXTRA"]} --wsrep-node-incoming-address={address}'
            Cluster(nodes.provider, **{**nodes.settings, 'EXTRA': extra}).start(node)
            nodes.await_healthy()
        said = alter.run(nodes, *command)
        assert 'shop.t is changed on n1, n2, n3.' in said and indexed_nodes(nodes) == [1, 2, 3]

    @pytest.mark.long
    def test_a_commit_that_waits_for_the_paused_node_gives_way_and_succeeds(self, nodes):
        with nodes.connect(2) as connection, connection.cursor() as cursor:
            cursor.execute('begin')
            cursor.execute('update shop.t set b = -1 where id = 1')
            with alter.running(nodes, ADD) as run:
                until(lambda: is_altering(nodes, 2), 'the statement waits on n2', 60)
                cursor.execute('commit')
                assert 'retrying' not in run.finish()
        assert nodes.sql(2, 'select id from shop.t force index (by_b) where b = -1') == ((1,),)

    @pytest.mark.long
    @pytest.mark.parametrize('reads_parent', [False, True])
    def test_an_open_transaction_on_a_child_is_rolled_back(self, nodes, reads_parent):
        """One that reads the parent waits for the statement, which needs the child to commit."""
        create_child(nodes)
        with nodes.connect(2) as connection, connection.cursor() as cursor, alter.running(nodes, ADD) as run:
            cursor.execute('begin')
            cursor.execute('insert into shop.child values (1, 1, 1)')
            with blocked(nodes, 2):
                until(lambda: is_altering(nodes, 2), 'the statement waits on n2', 60)
            if not reads_parent:
                run.await_line('n2: changed')
            with pytest.raises(pymysql.MySQLError, match='1213'):
                cursor.execute('select count(*) from shop.t' if reads_parent else 'commit')
            assert 'retrying' not in run.finish()
        assert nodes.sql(2, 'select * from shop.child') == ()

    @pytest.mark.long
    def test_a_streaming_transaction_of_another_node_on_a_child_is_kept(self, nodes):
        create_child(nodes)
        with nodes.connect(1) as connection:
            for statement in ('set wsrep_trx_fragment_size = 1', 'begin', 'insert into shop.child values (1, 1, 1)'):
                connection.query(statement)
            with alter.running(nodes, ADD) as run:
                run.await_line('retrying')
                connection.commit()
                run.finish()
        for node in nodes.nodes:
            nodes.drained(node)
            assert nodes.sql(node, 'select * from shop.child') == ((1, 1, 1),)

    @pytest.mark.long
    def test_a_commit_gives_way_if_a_reader_of_the_table_waits_for_its_row(self, nodes):
        nodes.sql(2, 'create table shop.counter (id int primary key, n int)', 'insert into shop.counter values (1, 0)')
        count = 'update shop.counter set n = n + 1'
        with nodes.connect(2) as first, nodes.connect(2) as second, ThreadPoolExecutor() as pool:
            for connection, statement in ((first, count), (second, 'do (select 1 from shop.t limit 1)')):
                connection.query('begin')
                connection.query(statement)
            waiting = pool.submit(lambda: (second.query(count), second.rollback()))
            with alter.running(nodes, ADD) as run:
                until(lambda: is_altering(nodes, 2), 'the statement waits on n2', 60)
                first.commit()
                assert 'retrying' not in run.finish()
            waiting.result()
        assert nodes.sql(2, 'select n from shop.counter') == ((1,),)

    @pytest.mark.long
    def test_the_index_of_a_foreign_key_keeps_its_number(self, nodes):
        nodes.sql(1, 'create table shop.child (id int primary key, a int, b int, key early (b), foreign key (a) references shop.t (id))')
        assert 'would get another number' in alter.run(nodes, 'DROP INDEX early ON shop.child', status=alter.REFUSED)

    @pytest.mark.long
    def test_no_node_is_changed_while_another_is_not_synced(self, nodes):
        nodes.sql(3, 'set global wsrep_desync = on')
        try:
            assert 'n3 is Donor/Desynced, not Synced' in alter.run(nodes, '--timeout=2', ADD, status=alter.STOPPED)
        finally:
            nodes.sql(3, 'set global wsrep_desync = off')
        assert indexed_nodes(nodes) == []


@pytest.mark.long
def test_a_log_whose_disk_fills_up_stops_the_statement(place):
    nodes = Cluster('carillon', RIG=f'{place}/rig')
    log_disk = disk.Disk(nodes, 2, 1000, 'data.carillon')
    try:
        nodes.up()
        create_shop(nodes, 1000)
        with inserting(nodes, [nodes.connect(1)]), blocked(nodes, 2), alter.running(nodes, ADD) as run:
            until(lambda: is_altering(nodes, 2), 'the statement waits on n2', 60)
            log_disk.fill_up_to(free_megabytes=80)
            assert 'the disk of the log is almost full' in run.finish(alter.STOPPED)
            assert not is_altering(nodes, 2)
        log_disk.make_room()
        alter.run(nodes, ADD)
        assert indexed_nodes(nodes) == [1, 2, 3]
        require_clean(nodes)
    finally:
        nodes.down()
        log_disk.close()
