# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Which write sets pass a long DDL statement, who waits for it, and what they see afterwards."""
from concurrent.futures import ThreadPoolExecutor

import pytest

from rig import LogTail, until
from schema_changes import shop
from schema_changes.shop import BEGINS, COLUMN, HELD, HELD_DDL, INDEX, Client, Sales, open_ddl

# Writes must pass even where DDL occupies the only applier.
pytestmark = pytest.mark.servers(THREADS='1')

KINDS = (INDEX, 'drop index by_name on item', COLUMN, 'optimize table item', 'alter table item engine = InnoDB',
         'set statement lock_wait_timeout = 50 for alter online table `item` /* rename */ add key (name), comment "partition"',
         'alter table item rename column colour to color')


@pytest.fixture
def nodes(shared_cluster):
    shop.create(shared_cluster)
    return shared_cluster


def await_held(cluster, node, count=1, state=HELD):
    until(lambda: len(shop.clients_in(cluster, node, state)) == count, f'n{node} holds {count} clients back')


def test_sales_pass_each_kind_of_statement_with_one_applier(nodes):
    with Sales(nodes) as sales:
        for number, statement in enumerate(KINDS):
            with open_ddl(nodes, statement, origin=number % 3 + 1):
                sales.go_on()
                nodes.sql(2, "insert into shop.note values ('no primary key')")
                assert len(nodes.sql(3, 'select * from shop.note')) == number + 1
    assert [shop.status(nodes, node, 'wsrep_applier_thread_count') for node in nodes.nodes] == ['1'] * 3


def test_short_statement_leaves_no_trace(nodes):
    for node in nodes.nodes:
        nodes.option(node, 'carillon.ddl.pass_after', 'PT1M')
        shop.stop_at(nodes, node, shop.RECORDED, shop.ENDED)
    log = LogTail(nodes, 1)
    assert Client(nodes, 1, INDEX).result() == 0
    for node in nodes.nodes:
        nodes.drained(node)
        shop.go_on(nodes, node)
        nodes.option(node, 'carillon.ddl.pass_after', 'PT0.2S')
    assert log.lines('DDL') == []


@pytest.mark.full
def test_writers_of_the_table_wait_until_all_nodes_have_ended(nodes):
    with Sales(nodes) as sales:
        ddl = shop.begin_open(nodes, COLUMN)
        old_rows = Client(nodes, 2, 'begin', 'update item set stock = 1 where id = 1', 'commit')
        retried = Client(nodes, 2, 'update item set stock = 2 where id = 2')
        fragments = Client(nodes, 3, 'set wsrep_trx_fragment_size = 1', "insert into note values ('fragment')")
        other_ddl = Client(nodes, 3, 'create table later (id int primary key)')
        await_held(nodes, 2, 2)
        await_held(nodes, 3)
        await_held(nodes, 3, state=HELD_DDL)
        sales.go_on()
        shop.go_on(nodes, 1)
        until(lambda: shop.clients_in(nodes, 1, shop.AWAITS_RELEASE), 'the client of the statement waits for the other nodes')
        new_rows = Client(nodes, 1, 'update item set colour = 3 where id = 3')
        await_held(nodes, 1)
        sales.go_on()

        def shown():
            return [(node['name'], node['state'], node['connection'] > 0, node['heldClients'])
                    for statement in shop.ddl_status(nodes, 3) for node in statement['nodes']]
        until(lambda: sorted(shown()) == [('n1', 'ended', True, 1), ('n2', 'passing', False, 2), ('n3', 'passing', False, 2)], 'the status')
        text = shop.carillon_status(nodes, 2)
        assert 'DDL       alter table item add column colour' in text
        assert 'writes to other tables pass; waiting: 2 writers' in text
        assert ddl.is_alive()
        shop.go_on(nodes, 2)
        shop.go_on(nodes, 3)
        assert [client.result() for client in (ddl, old_rows, retried, fragments, other_ddl, new_rows)] == [0, 1213, 0, 0, 0, 0]
    assert nodes.sql(3, 'select stock, colour from shop.item where id <= 3 order by id') == ((0, 7), (2, 7), (0, 3))
    assert shop.ddl_status(nodes, 1) == []


@pytest.mark.full
def test_kill_timeout_and_brute_force_end_the_wait(nodes):
    with open_ddl(nodes, INDEX):
        update = 'update item set stock = 1 where id = 1'
        for state, *statements in ((HELD, 'begin', update, 'commit'), (HELD, update), (HELD_DDL, 'create table later (id int)')):
            killed = Client(nodes, 2, *statements)
            await_held(nodes, 2, state=state)
            nodes.sql(2, f'kill query {shop.clients_in(nodes, 2, state)[0]}')
            assert killed.result() in (1213, 1317)

        for statement in ('update item set stock = 1 where id = 2', 'create table later (id int)'):
            impatient = Client(nodes, 2, 'set lock_wait_timeout = 1', statement)
            assert impatient.result() == 1213
            assert 'has waited lock_wait_timeout for a DDL statement' in impatient.message

        victim = Client(nodes, 2, 'begin', 'insert into sale values (1)', 'update item set stock = 1 where id = 3', 'commit')
        await_held(nodes, 2)
        nodes.sql(3, 'insert into shop.sale values (1)')
        assert victim.result() == 1213
    assert nodes.sql(1, "show tables from shop like 'later'") == ()
    assert nodes.sql(1, 'select sum(stock), (select count(*) from shop.sale) from shop.item') == ((0, 1),)
    shop.require_clean(nodes)


def test_transaction_that_fails_certification_stops_nobody(nodes):
    before_applying = 'apply_monitor_slave_enter_sync'
    with Sales(nodes) as sales, nodes.connect(2, database='shop') as late, late.cursor() as cursor:
        cursor.execute('begin')
        cursor.execute('update item set stock = 1 where id = 1')
        nodes.option(2, 'carillon.ddl.pass_after', 'PT0.001S')
        for node in (1, 3):
            shop.stop_at(nodes, node, BEGINS)
        shop.stop_at(nodes, 2, before_applying, BEGINS)
        ddl = Client(nodes, 1, INDEX)
        until(lambda: shop.is_open(nodes, 1), 'the statement is ordered')
        failures = shop.status(nodes, 2, 'wsrep_local_cert_failures')
        with ThreadPoolExecutor() as pool:
            commit = pool.submit(cursor.execute, 'commit')
            until(lambda: shop.status(nodes, 2, 'wsrep_local_cert_failures') != failures, 'the transaction has failed')
            shop.stop_at(nodes, 2, BEGINS)
            nodes.option(2, 'signal', before_applying)
            try:
                assert commit.exception(30).args[0] == 1213
                sales.go_on()
            finally:
                for node in nodes.nodes:
                    shop.go_on(nodes, node)
        assert ddl.result() == 0
    nodes.option(2, 'carillon.ddl.pass_after', 'PT0.2S')


@pytest.mark.full
def test_causal_read_after_the_answer_waits_for_a_node_that_hangs(nodes):
    log = LogTail(nodes, 1)
    with Sales(nodes) as sales:
        ddl = shop.begin_open(nodes, COLUMN)
        shop.go_on(nodes, 1)
        shop.go_on(nodes, 2)
        assert ddl.result() == 0
        until(lambda: log.lines('still runs on n3'), 'the log names the node')
        reader = Client(nodes, 3, 'select colour from item where id = 1')
        sales.go_on(1, 2)
        assert reader.is_alive()
        nodes.sql(1, 'update shop.item set colour = 1 where id = 2')
        until(lambda: any(node['stoppedAt'] > 0 for node in shop.ddl_status(nodes, 1)[0]['nodes']), 'n3 reports the write set that waits')
        sales.go_on(1, 2)
        shop.go_on(nodes, 3)
        assert (reader.result(), reader.rows) == (0, ((7,),))


def test_causal_read_waits_if_the_statement_was_short_on_its_origin(nodes):
    nodes.option(1, 'carillon.ddl.pass_after', 'PT1M')
    shop.stop_at(nodes, 3, BEGINS)
    nodes.sql(1, COLUMN, database='shop')
    nodes.option(1, 'carillon.ddl.pass_after', 'PT0.2S')
    until(lambda: shop.is_open(nodes, 3), 'the statement is open on n3')
    reader = Client(nodes, 3, 'select colour from item where id = 1')
    nodes.sql(3, shop.NOT_CAUSAL, 'insert into shop.sale values (1)')
    nodes.sql(1, 'insert into shop.sale values (2)')
    assert reader.is_alive()
    shop.go_on(nodes, 3)
    assert (reader.result(), reader.rows) == (0, ((7,),))
    shop.require_clean(nodes)


def test_streaming_transaction_of_the_table_is_rolled_back_while_sales_pass(nodes):
    with nodes.connect(2, database='shop') as streaming, streaming.cursor() as cursor, Sales(nodes) as sales:
        for statement in ('set wsrep_trx_fragment_size = 1', 'begin', 'update item set stock = 5 where id <= 3'):
            cursor.execute(statement)
        with open_ddl(nodes, COLUMN):
            sales.go_on()
        with pytest.raises(Exception, match='1213'):
            cursor.execute('commit')
    assert nodes.sql(1, 'select sum(stock) from shop.item') == ((0,),)


LOCAL = "set global wsrep_provider_options = 'carillon.local_tables=all'"
OBSTACLES = {
    'the statement renames a table': ('alter table item rename to thing',),
    'the statement changes partitions or a tablespace': ('alter table item partition by hash (id) partitions 2',),
    'the statement names another engine than InnoDB': (LOCAL, 'alter table note engine = Aria'),
    'the statement uses a sequence': ('create sequence ticket increment by 0', 'alter table note add n int default next value for ticket'),
    'a table of the statement is no InnoDB table': (LOCAL, 'create table plain (n int) engine = MyISAM',
                                                    'create index by_n on plain (n)'),
    'the statement changes a system table': ('alter table mysql.innodb_table_stats force',),
    'the statement runs under LOCK TABLES': ('lock tables item write, sale write', INDEX),
    'slave_run_triggers_for_rbr is on': ('set global slave_run_triggers_for_rbr = YES', INDEX),
    'wsrep_mode has BF_ABORT_MARIABACKUP': ('set global wsrep_mode = BF_ABORT_MARIABACKUP', INDEX),
}


@pytest.mark.parametrize('obstacle', OBSTACLES)
def test_statement_stays_closed_and_the_log_says_why(nodes, obstacle):
    *preparations, statement = OBSTACLES[obstacle]
    with nodes.connect(1, database='shop') as connection, connection.cursor() as cursor:
        for preparation in preparations:
            cursor.execute(preparation)
        log = LogTail(nodes, 1)
        shop.stop_at(nodes, 1, BEGINS)
        connection._execute_command(3, statement)  # sends it, and does not wait for the answer
        try:
            until(lambda: log.lines(f"stops all writers of this node until it ends, because {obstacle}. 'carillon alter'"), obstacle)
            assert not shop.is_open(nodes, 1)
        finally:
            shop.go_on(nodes, 1)
        connection._read_query_result()
        for restoration in ('unlock tables', 'set global slave_run_triggers_for_rbr = NO', 'set global wsrep_mode = default'):
            cursor.execute(restoration)


def test_reads_go_on_while_a_statement_stops_all_writers(nodes):
    nodes.sql(1, 'insert into shop.sale values (1)')
    for node in nodes.nodes:
        nodes.drained(node)
        shop.stop_at(nodes, node, BEGINS)
    ddl = Client(nodes, 1, 'rename table item to article')
    until(lambda: len(shop.ddl_status(nodes, 1)) == 1, 'the statement runs')
    writer = Client(nodes, 2, 'insert into sale values (2)')
    for node in nodes.nodes:
        assert nodes.sql(node, 'select count(*) from shop.sale') == ((1,),)
    shop.go_on(nodes, 1)
    shop.go_on(nodes, 2)
    assert (ddl.result(), writer.result()) == (0, 0)
    reader = Client(nodes, 3, 'select count(*) from sale')
    until(lambda: nodes.sql(3, "select 1 from information_schema.processlist where info like 'select count%'"), 'the reader waits')
    shop.go_on(nodes, 3)
    assert (reader.result(), reader.rows) == (0, ((2,),))


def test_option_turns_passing_off(nodes):
    nodes.option(1, 'carillon.ddl.passing', 'no')
    shop.stop_at(nodes, 1, BEGINS)
    ddl = Client(nodes, 1, INDEX)
    until(lambda: 'all writes wait because carillon.ddl.passing is off' in shop.carillon_status(nodes, 2), 'the status shows it')
    assert not shop.is_open(nodes, 1)
    shop.go_on(nodes, 1)
    nodes.option(1, 'carillon.ddl.passing', 'yes')
    assert ddl.result() == 0
