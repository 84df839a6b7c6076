# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Nodes join, leave, hang and make backups while a DDL statement is open."""
import os
import signal
import subprocess
from concurrent.futures import ThreadPoolExecutor

import pytest

from rig import LogTail, alter, check, joiner, until
from schema_changes import shop
from schema_changes.shop import BEGINS, COLUMN, Client, Sales

pytestmark = [pytest.mark.long, pytest.mark.servers(ADDRESSES='own', WAIT='120')]


@pytest.fixture
def nodes(shared_cluster):
    shop.create(shared_cluster)
    return shared_cluster


def finish(cluster, ddl, *on):
    for node in on or cluster.nodes:
        shop.go_on(cluster, node)
    assert ddl.result() == 0


@pytest.mark.parametrize('method', ('rsync', 'mariabackup'))
def test_donor_waits_for_the_statement(nodes, method):
    joiner.prepare(nodes, 10)
    third = joiner.Joiner(nodes, 3)
    third.lose_everything()
    with Sales(nodes, may_fail=True) as sales:
        for node in (1, 2):
            shop.stop_at(nodes, node, BEGINS)
        ddl = Client(nodes, 1, COLUMN)
        until(lambda: shop.is_open(nodes, 1) and shop.is_open(nodes, 2), 'the statement is open')
        third.begin(method, 'n2')
        until(lambda: shop.status(nodes, 2, 'wsrep_local_state_comment') == 'Donor/Desynced', 'n2 is the donor', 90)
        sales.go_on(1, count=200)
        assert nodes.is_running(3) and not nodes.healthy(3)
        finish(nodes, ddl, 1, 2)
        third.await_up()
        assert 'colour' in shop.definition(nodes, 3)


def test_donor_is_a_node_that_has_ended_the_statement(nodes):
    third = joiner.Joiner(nodes, 3)
    for busy, free in ((1, 2), (2, 1)):
        third.lose_everything()
        shop.stop_at(nodes, busy, BEGINS)
        nodes.sql(free, 'alter table shop.item force')
        until(lambda busy=busy: shop.is_open(nodes, busy), 'the statement is open')
        third.start()
        assert shop.is_open(nodes, busy)
        shop.go_on(nodes, busy)
        shop.require_clean(nodes)


def test_backup_waits_for_the_statement_and_has_it(nodes, place):
    with Sales(nodes) as sales, ThreadPoolExecutor() as pool:
        ddl = shop.begin_open(nodes, COLUMN)
        command = ['mariadb-backup', '--no-defaults', '--backup', '--galera-info', '-uroot', '-S', nodes.socket(2),
                   f'--datadir={shop.data_directory(nodes, 2)}', f'--target-dir={place}/backup']
        backup = pool.submit(subprocess.run, command, check=True, capture_output=True)
        until(lambda: shop.status(nodes, 2, 'wsrep_local_state_comment') == 'Donor/Desynced', 'the backup asks for a pause', 60)
        sales.go_on(1, 3, count=100)
        assert not backup.done()
        finish(nodes, ddl)
        backup.result(120)
    with open(f'{place}/backup/shop/item.frm', 'rb') as definition:
        assert b'colour' in definition.read()


def test_check_waits_for_the_statement(nodes):
    ddl = shop.begin_open(nodes, COLUMN)
    shop.go_on(nodes, 1)
    report = check.run(nodes, '--timeout', '2')
    assert report['result'] == 'incomplete'
    assert 'still runs the DDL statement' in str(report)
    finish(nodes, ddl)
    shop.require_clean(nodes)


def test_alter_command_waits_for_the_statement(nodes):
    with shop.open_ddl(nodes, COLUMN):
        said = alter.run(nodes, '--timeout', '2', 'create index by_name on shop.item (name)', status=alter.STOPPED)
    assert 'still runs a long DDL statement' in said
    assert 'by_name' not in ''.join(shop.definition(nodes, node) for node in nodes.nodes)


@pytest.mark.parametrize('node', (1, 3))
def test_killed_sidecar_is_replaced_while_the_statement_stays_open(nodes, node):
    with Sales(nodes, may_fail=True) as sales:
        ddl = shop.begin_open(nodes, COLUMN)
        former = nodes.sidecar(node)
        os.kill(int(former), signal.SIGKILL)
        until(lambda: nodes.sidecar(node) not in (None, former), 'a new sidecar')
        sales.go_on(count=50)
        nodes.await_healthy()
        until(lambda: [one['state'] for one in shop.ddl_status(nodes, node)[0]['nodes']] == ['passing'] * 3, 'all have reported again')
        assert nodes.sql(2, 'set wsrep_sync_wait = 15', 'select 1') == ((1,),)
        finish(nodes, ddl)


def test_orderly_stop_waits_for_the_statement(nodes):
    shop.create(nodes, 200000)
    nodes.option(3, 'carillon.ddl.pass_after', 'PT0.01S')
    with Sales(nodes, may_fail=True) as sales:
        log = LogTail(nodes, 3)
        ddl = Client(nodes, 1, COLUMN)
        until(lambda: shop.is_open(nodes, 3), 'the statement is open')
        nodes.stop(3)
        assert ddl.result() == 0
        assert not shop.has_record(nodes, 3)
        with open(f'{shop.data_directory(nodes, 3)}/grastate.dat', encoding='utf-8') as state:
            assert 'seqno:   -1' not in state.read()
        shop.start(nodes, 3)
        sales.go_on()
    assert log.lines('runs again|wsrep_sst_') == []


@pytest.mark.parametrize('cut', (1, 3))
def test_partition(nodes, cut):
    others = [node for node in nodes.nodes if node != cut]
    with Sales(nodes, may_fail=True) as sales:
        ddl = shop.begin_open(nodes, COLUMN)
        nodes.cut(cut)
        try:
            until(lambda: shop.status(nodes, cut, 'wsrep_cluster_status') != 'Primary', f'n{cut} is cut off')
            sales.go_on(*others)
            for node in nodes.nodes:
                shop.go_on(nodes, node)
            # An origin that is cut off cannot know whether causal reads still pass the statement, so it must not answer.
            assert ddl.result() == (2013 if cut == 1 else 0)
            assert Client(nodes, 2, 'update item set colour = 1 where id = 1').result() == 0
        finally:
            nodes.mend()
        sales.go_on()


def test_stopped_server_holds_nobody_for_long(nodes):
    with Sales(nodes) as sales:
        ddl = shop.begin_open(nodes, COLUMN)
        nodes.pause(3)
        try:
            sales.go_on(1, 2)
            finish(nodes, ddl, 1, 2)
            assert Client(nodes, 2, 'update item set colour = 1 where id = 1').result() == 0
            sales.go_on(1, 2)
        finally:
            nodes.resume(3)
        shop.go_on(nodes, 3)


def test_second_statement_that_was_ordered_before_the_first_began_waits_its_turn(nodes):
    with Sales(nodes):
        before_applying = 'apply_monitor_slave_enter_sync'
        shop.stop_at(nodes, 2, before_applying, BEGINS)
        for node in (1, 3):
            shop.stop_at(nodes, node, BEGINS)
        first = Client(nodes, 1, COLUMN)
        until(lambda: shop.is_open(nodes, 1), 'the first statement is open')
        log = LogTail(nodes, 1)
        nodes.option(2, 'carillon.ddl.passing', 'no')
        second = Client(nodes, 2, 'alter table note add column n int')
        until(lambda: log.lines('may not pass DDL') or shop.clients_in(nodes, 2, shop.HELD_DDL), 'the second statement waits')
        assert '`n`' not in shop.definition(nodes, 1, 'note')
        shop.go_on(nodes, 2, before_applying)
        nodes.option(2, 'carillon.ddl.passing', 'yes')
        finish(nodes, first)
        assert second.result() == 0


def test_more_commits_pass_than_the_certification_window_has(nodes):
    with Sales(nodes), shop.open_ddl(nodes, COLUMN):
        old_rows = Client(nodes, 2, 'begin', 'update item set stock = 1 where id = 1', 'commit')
        writers = [Client(nodes, 1 + number % 3, *(f'insert into sale values ({number * 10000 + row})' for row in range(2500)))
                   for number in range(8)]
        assert [writer.result(300) for writer in writers] == [0] * len(writers)
    assert old_rows.result() == 1213


def test_watch_names_the_connection_whose_lock_an_open_statement_waits_for(nodes):
    log = LogTail(nodes, 2)
    with Sales(nodes) as sales, nodes.connect(2, database='shop') as locker, locker.cursor() as cursor:
        cursor.execute('lock tables item read')
        nodes.sql(1, COLUMN, database='shop')
        until(lambda: log.lines(f'To end it: KILL {locker.thread_id()}'), 'the log names the connection')
        until(lambda: f'it waits for a lock of connection {locker.thread_id()}' in shop.carillon_status(nodes, 1), 'the status names it')
        sales.go_on()
        cursor.execute('unlock tables')
