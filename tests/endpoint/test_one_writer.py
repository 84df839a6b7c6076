# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""While the writer changes, for whatever cause, no two clients hold one lock, and no client misses a commit that another was told of."""
import itertools
import os
import signal
import socket
import struct
import subprocess
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager
from pathlib import Path

import pymysql
import pytest

from rig import mysql, until
from rig.binlogs import follow_by_gtids
from rig.endpoints import HOST, drain
from rig.server_kind import IS_MYSQL, numbers

DEADLOCK, READ_ONLY, SESSION_ENDED, GONE = 1213, 1290, 1927, (2006, 2013)
CLIENTS, TURNS = 6, 60

pytestmark = [pytest.mark.full, pytest.mark.servers(ADDRESSES='own', EXTRA='--log-bin=binlog --log-slave-updates --server-id=1')]
schemas = itertools.count()


def sql(connection, *statements):
    """The first value that the last statement returns."""
    with connection.cursor() as cursor:
        for statement in statements:
            cursor.execute(statement)
        return (cursor.fetchone() or [None])[0]


def error_of(connection, *statements):
    with pytest.raises(pymysql.MySQLError) as caught:
        sql(connection, *statements)
    return caught.value.args[0]


class Shop:
    """A new schema, and a user who is not exempt from read_only."""

    def __init__(self, endpoints):
        self.endpoints, self.cluster, self.schema = endpoints, endpoints[0].cluster, f'shop{next(schemas)}'
        self.door, self.served = threading.Lock(), set()
        self.cluster.await_healthy()
        self.cluster.sql(1, f'create database {self.schema}', f'use {self.schema}', 'create table counter (id int primary key)',
                         'insert into counter values (1)', 'create table ticket (id int auto_increment primary key, number int)',
                         "create user if not exists clerk identified by 'secret'", f'grant all on {self.schema}.* to clerk',
                         'grant replication slave on *.* to clerk')
        for node in self.cluster.nodes:
            self.cluster.drained(node)
        self.writer = self.present_writer(endpoints[0])
        self.beside_writer = endpoints[self.writer - 1]
        self.others = [endpoint for endpoint in endpoints if endpoint.node != self.writer]

    @contextmanager
    def closed(self):
        """No client is being served."""
        with self.door:
            until(lambda: not self.served, 'all clients are served')
            yield

    @contextmanager
    def visit(self):
        with self.door:
            self.served.add(threading.get_ident())
        try:
            yield
        finally:
            self.served.remove(threading.get_ident())

    def connect(self, endpoint):
        return endpoint.connect(user='clerk', password='secret', database=self.schema)

    def present_writer(self, endpoint):
        with self.connect(endpoint) as client:
            return int(sql(client, 'select @@wsrep_node_name').removeprefix('n'))

    def tickets(self):
        node = self.others[0].node
        self.cluster.drained(node)
        return [row[0] for row in self.cluster.sql(node, f'select number from {self.schema}.ticket order by number')]


@pytest.fixture
def shop(shared_endpoints):
    return Shop(shared_endpoints)


@contextmanager
def drained(shop):
    drain(shop.cluster, shop.writer)
    try:
        yield
    finally:
        drain(shop.cluster, shop.writer, '--off')


@contextmanager
def setting(shop, name, value, nodes=None):
    for node in nodes or [shop.writer]:
        shop.cluster.sql(node, f'set global {name} = {value}')
    try:
        yield
    finally:
        for node in nodes or [shop.writer]:
            shop.cluster.sql(node, f'set global {name} = default')


@contextmanager
def read_only(shop):
    """Set between transactions: the server waits for a statement that waits for a row, and blocks the row's holder meanwhile."""
    with ExitStack() as stack:
        with shop.closed():
            stack.enter_context(setting(shop, 'read_only', 'on'))
        yield


def rejecting(shop):
    return setting(shop, 'wsrep_reject_queries', 'all')


@contextmanager
def killed(shop):
    shop.cluster.kill(shop.writer)
    try:
        yield
    finally:
        shop.cluster.settings[f'OPTS{shop.writer}'] = f'carillon.sidecar=unix:{shop.beside_writer.directory}/c.sock'
        shop.cluster.start(shop.writer)


@contextmanager
def stopped(process):
    os.kill(process, signal.SIGSTOP)
    try:
        until(lambda: all(') T ' in stat.read_text() for stat in Path(f'/proc/{process}/task').glob('*/stat')), 'all threads stop')
        yield
    finally:
        os.kill(process, signal.SIGCONT)


def server_hangs(shop):
    return stopped(shop.cluster.pid(shop.writer))


def endpoint_hangs(shop):
    return stopped(shop.beside_writer.pid())


def sidecar_hangs(shop):
    """The sidecar is the process at the other end of the endpoint's feed."""
    with socket.socket(socket.AF_UNIX) as feed:
        feed.connect(f'{shop.beside_writer.options["state"]}/endpoint.sock')
        return stopped(struct.unpack('3i', feed.getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED, 12))[0])


@contextmanager
def cut_off(shop):
    """The endpoints still reach each other, so the former writer is within reach of clients."""
    shop.cluster.cut(shop.writer)
    try:
        yield
    finally:
        shop.cluster.mend()


class TicketSales:
    """Clients of all endpoints take turns by a row lock, and each sells the next number. Certification sees no conflict in that."""

    def __init__(self, shop):
        self.shop, self.done = shop, threading.Event()
        self.sold, self.stale, self.errors, self.longest = [], [], [], 0

    def sell(self, endpoint):
        client = None
        while not self.done.is_set():
            try:
                client = client or self.shop.connect(endpoint)
                began, told = time.monotonic(), max(self.sold[-CLIENTS:], default=-1)
                seen = sql(client, 'select count(*) from ticket')
                if seen <= told:
                    self.stale.append((endpoint.node, seen, told))
                with self.shop.visit():
                    number = sql(client, 'begin', 'select id from counter for update', 'select count(*) from ticket')
                    sql(client, f'insert into ticket (number) values ({number})', 'commit')
                self.sold.append(number)
                self.longest = max(self.longest, time.monotonic() - began)
            except pymysql.MySQLError as error:
                self.errors.append(error.args)
                client = client if error.args[0] == DEADLOCK else None

    def await_more(self, what):
        aim = len(self.sold) + TURNS
        until(lambda: len(self.sold) >= aim, what, 60)

    @contextmanager
    def running(self):
        with ThreadPoolExecutor(CLIENTS) as threads:
            clients = [threads.submit(self.sell, self.shop.endpoints[nth % 3]) for nth in range(CLIENTS)]
            try:
                yield
            finally:
                self.done.set()
            for client in clients:
                client.result()


def long(*values):
    return pytest.param(*values, marks=pytest.mark.long)


# A client whose transaction is open when the term ends has lost its lock, and gets an error.
@pytest.mark.parametrize(('cause', 'errors'), [
    (drained, 0), (read_only, 0), (rejecting, CLIENTS), (killed, CLIENTS), long(server_hangs, CLIENTS), long(endpoint_hangs, CLIENTS),
    long(sidecar_hangs, CLIENTS), long(cut_off, 2 * CLIENTS)])
def test_row_lock_and_commits_hold_for_all_clients(shop, cause, errors):
    sales = TicketSales(shop)
    with sales.running():
        sales.await_more('tickets are sold at first')
        with cause(shop):
            until(lambda: shop.others[0].status()['writer'] not in ('', f'n{shop.writer}'), 'another writer is named', 60)
            until(lambda: shop.present_writer(shop.others[0]) != shop.writer, 'another writer begins')
            sales.await_more('tickets are sold at the next writer')
        shop.cluster.await_healthy()
        sales.await_more('tickets are sold when the former writer is back')
    print(f'{len(sales.sold)} tickets, the longest in {sales.longest * 1000:.0f} ms, errors: {sales.errors}')
    tickets = shop.tickets()
    assert tickets == list(range(len(tickets)))
    assert set(sales.sold) <= set(tickets) and len(set(sales.sold)) == len(sales.sold)
    assert sales.stale == []
    assert len(sales.errors) <= errors
    assert READ_ONLY not in [error[0] for error in sales.errors]


def test_open_transaction_is_replayed_and_lock_holder_ends(shop):
    with shop.connect(shop.others[0]) as buyer, shop.connect(shop.beside_writer) as holder, shop.connect(shop.others[1]) as rival:
        sql(buyer, 'begin', 'update counter set id = 1', 'insert into ticket values (1, 0)')
        assert sql(holder, "select get_lock('job', 0)") == 1
        with drained(shop):
            assert sql(rival, "select get_lock('job', 0)") == 1
            assert error_of(holder, 'insert into ticket values (2, 1)') in (SESSION_ENDED, *GONE)
            assert error_of(rival, 'select id from counter for update nowait') == (3572 if IS_MYSQL else 1205)
            sql(buyer, 'commit')
    assert shop.tickets() == [0]


@contextmanager
def handed_over(shop):
    """A client of the next writer. The command that drains waits until the former writer's clients have left."""
    with ThreadPoolExecutor(1) as thread:
        draining = thread.submit(drain, shop.cluster, shop.writer)
        try:
            until(lambda: shop.present_writer(shop.others[0]) != shop.writer, 'the next writer has begun')
            with shop.connect(shop.others[0]) as client:
                yield client
            draining.result()
        finally:
            drain(shop.cluster, shop.writer, '--off')


def test_transactions_that_only_read_finish_on_a_drained_writer(shop):
    """All rows change meanwhile, so no replay could give these results. The dump's large table is in the midst of its rows."""
    rows, program = 20_000, mysql.HOME / 'bin/mysqldump' if IS_MYSQL else 'mariadb-dump'
    shop.cluster.sql(shop.writer, f'use {shop.schema}', 'create table a_large (id int primary key, t varchar(1000))',
                     f"insert into a_large select seq, repeat('x', 1000) from {numbers(1, rows)}", 'insert into ticket values (1, 7)',
                     'create view tickets as select number from ticket')
    command = [program, '--no-defaults', f'-h{HOST}', f'-P{shop.others[0].port}', '-uroot', '--single-transaction', '--routines',
               '--events', '--skip-extended-insert', shop.schema]
    with (subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as dump, shop.connect(shop.others[1]) as report,
          shop.connect(shop.beside_writer) as declared, shop.connect(shop.others[1]) as buyer):
        assert any(line.startswith('INSERT') for line in dump.stdout)
        assert sql(report, 'set autocommit = 0', 'select number from ticket') == 7
        assert sql(declared, 'start transaction read only', 'select number from tickets') == 7
        assert sql(buyer, 'begin', 'select id from counter') == 1
        with handed_over(shop) as client:
            sql(client, 'update ticket set number = 8', 'delete from a_large where id % 1000 = 0')
            assert sql(buyer, 'insert into ticket values (2, 9)', 'select @@wsrep_node_name') != f'n{shop.writer}'
            sql(buyer, 'commit')
            assert (sql(report, 'select sum(number) from ticket'), sql(declared, 'select sum(number) from tickets')) == (7, 7)
            assert [sql(reader, 'commit', 'select sum(number) from ticket') for reader in (report, declared)] == [17, 17]
            inserts = [line for line in dump.stdout if line.startswith('INSERT')]
            assert (dump.wait(), len(inserts), inserts[-1]) == (0, rows + 1, 'INSERT INTO `ticket` VALUES (1,7);\n')


@pytest.mark.parametrize('reading', [('set transaction isolation level serializable', 'begin', 'select id from counter'),
                                     ('set session transaction isolation level serializable', 'begin', 'select id from counter'),
                                     ('begin', 'select count(*) from ticket', 'select id from counter lock in share mode')],
                         ids=['serializable', 'serializable-session', 'locking'])
@pytest.mark.long
def test_reader_learns_that_its_locks_are_lost(shop, reading):
    with shop.connect(shop.others[1]) as reader:
        sql(reader, *reading)
        with handed_over(shop) as client:
            assert sql(client, 'select id from counter for update nowait') == 1
            assert error_of(reader, 'commit') == DEADLOCK
            assert sql(reader, 'select @@wsrep_node_name') != f'n{shop.writer}'


@pytest.mark.parametrize('sign_of_life', [lambda holder: holder.ping(reconnect=False), lambda holder: sql(holder, 'select row_count()')],
                         ids=['ping', 'row-count'])
def test_lock_that_a_trigger_took_is_not_lost_in_silence(shop, sign_of_life):
    shop.cluster.sql(shop.writer, f'use {shop.schema}', "create trigger locking after insert on ticket for each row do get_lock('job', 0)")
    for node in shop.cluster.nodes:
        shop.cluster.drained(node)
    with shop.connect(shop.beside_writer) as holder, shop.connect(shop.others[0]) as rival, ThreadPoolExecutor(1) as thread:
        def has_holder_ended():
            is_free = sql(rival, "select is_free_lock('job')") == 1
            try:
                sign_of_life(holder)
            except pymysql.MySQLError as error:
                assert error.args[0] in (SESSION_ENDED, *GONE)
                return True
            assert not is_free, 'the holder got an answer after its lock was lost'
            return False

        sql(holder, 'insert into ticket values (1, 0)')
        # A session that rests would move by itself, so the holder stays active throughout the drain.
        watch = thread.submit(until, has_holder_ended, 'the holder learns of its loss')
        with drained(shop):
            watch.result()


@pytest.mark.long
def test_commit_that_waits_in_an_endpoint_that_hangs_is_fenced(shop):
    with shop.connect(shop.beside_writer) as late, ThreadPoolExecutor(1) as thread:
        assert sql(late, 'begin', 'select id from counter for update', 'select count(*) from ticket') == 0
        sql(late, 'insert into ticket (number) values (0)')
        with endpoint_hangs(shop):
            commit = thread.submit(error_of, late, 'commit')
            until(lambda: shop.others[0].status()['writer'] != f'n{shop.writer}', 'another writer is named')
            with shop.connect(shop.others[0]) as first:
                assert sql(first, 'begin', 'select id from counter for update', 'select count(*) from ticket') == 0
                sql(first, 'insert into ticket (number) values (0)', 'commit')
        assert commit.result() == DEADLOCK
    assert shop.tickets() == [0]


def test_next_writer_begins_when_it_has_applied_the_last_commit(shop):
    """Both other servers are kept from applying, since either may be the next writer."""
    blockers = [shop.cluster.connect(endpoint.node) for endpoint in shop.others]
    with shop.connect(shop.others[0]) as buyer, shop.connect(shop.others[1]) as reader, ThreadPoolExecutor(1) as thread:
        for blocker in blockers:
            sql(blocker, 'flush tables with read lock')
        sql(buyer, 'insert into ticket values (1, 0)')
        with rejecting(shop):
            count = thread.submit(sql, reader, 'select count(*) from ticket')
            until(lambda: shop.others[1].figure('waiting') == 1, 'the reader waits')
            for blocker in blockers:
                blocker.close()
            assert count.result() == 1


def test_clients_read_when_all_servers_are_read_only(shop):
    with shop.connect(shop.others[0]) as client, setting(shop, 'read_only', 'on', shop.cluster.nodes):
        assert error_of(client, 'insert into ticket values (1, 0)') == READ_ONLY
        assert sql(client, 'select count(*) from counter') == 1


def test_replica_does_not_keep_a_drain_waiting(shop):
    replica = shop.connect(shop.others[0])
    follow_by_gtids(replica, IS_MYSQL)
    assert replica._read_packet().is_ok_packet()
    with drained(shop), pytest.raises(pymysql.OperationalError):
        while True:
            replica._read_packet()
