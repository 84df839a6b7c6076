# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A backup's lock on the writer stops the clients of endpoints only for seconds, or status and metrics say that writes wait."""
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager

import pytest

from endpoint.test_one_writer import Shop, long, setting, sql
from rig import until
from rig.observers import get, overview
from rig.server_kind import IS_MYSQL

pytestmark = [pytest.mark.full, pytest.mark.servers(ADDRESSES='own', HTTP='yes')]
READ_LOCK = 'flush tables with read lock'
EXPORT = 'flush tables ticket for export'
LOCKS = [READ_LOCK] if IS_MYSQL else [
    READ_LOCK, 'backup stage start; backup stage block_ddl', long('backup stage start; backup stage block_commit'), EXPORT]


@pytest.fixture
def shop(shared_endpoints):
    return Shop(shared_endpoints)


@contextmanager
def locked(shop, node, statements=READ_LOCK):
    with shop.cluster.connect(node) as backup:
        sql(backup, f'use {shop.schema}', *statements.split(';'))
        yield
        backup.ping(reconnect=False)  # the backup has kept its connection, and so its lock


@contextmanager
def buyers(shop):
    """Each endpoint has a client with autocommit and one with transactions. None gets an error, and each write counts once."""
    done, counts, waits = threading.Event(), [0] * 2 * len(shop.endpoints), []

    def buy(nth):
        insert = f'insert into ticket (number) values ({nth})'
        with shop.connect(shop.endpoints[nth // 2]) as client:
            while not done.is_set():
                began = time.monotonic()
                sql(client, *(['begin', insert, 'commit'] if nth % 2 else [insert]))
                waits.append(time.monotonic() - began)
                counts[nth] += 1

    def await_writes():
        before = list(counts)
        until(lambda: all(client.done() or now > then + 2 for client, now, then in zip(clients, counts, before)), 'all clients write')

    with ThreadPoolExecutor(len(counts)) as pool:
        clients = [pool.submit(buy, nth) for nth in range(len(counts))]
        try:
            await_writes()
            yield await_writes
        finally:
            done.set()
    for client in clients:
        client.result()
    print(f'the longest of {len(waits)} writes took {max(waits):.1f} s')
    shop.cluster.await_healthy()
    assert len(shop.tickets()) == sum(counts)


def await_status(shop, sentence, problem):
    def is_shown():
        seen = overview(addresses[shop.others[0].node])
        return seen['sentence'].startswith(sentence) and any(problem in one['text'] for one in seen['problems'])

    addresses = {node: shop.cluster.http(node) for node in shop.cluster.nodes}
    until(is_shown, f'status says "{sentence}" and "{problem}"', pause=0.2)
    metric = f'carillon_cluster_takes_writes {int("takes writes" in sentence)}'
    until(lambda: all(metric in get(address, '/metrics')[1] for address in addresses.values()), f'all nodes have {metric}', pause=0.2)


@pytest.mark.parametrize('statements', LOCKS)
def test_writer_moves_and_no_client_gets_an_error(shop, statements):
    with buyers(shop) as await_writes, locked(shop, shop.writer, statements):
        await_writes()
        assert shop.present_writer(shop.beside_writer) != shop.writer
        await_status(shop, 'The cluster takes writes', f'n{shop.writer} is locked by connection')


@pytest.mark.needs_mysql
def test_writer_moves_when_ddl_waits_for_its_locked_instance(shop):
    with buyers(shop) as await_writes, locked(shop, shop.writer, 'lock instance for backup'):
        await_writes()
        assert shop.present_writer(shop.beside_writer) == shop.writer
        shop.cluster.sql(shop.others[0].node, f'create table {shop.schema}.later (id int primary key)')
        until(lambda: shop.present_writer(shop.others[0]) != shop.writer, 'another writer begins', pause=0.2)
        await_writes()
        await_status(shop, 'The cluster takes writes', f'n{shop.writer} is locked by connection')


def test_short_locks_leave_the_writer_where_it_is(shop):
    with buyers(shop) as await_writes:
        for _ in range(4):
            with locked(shop, shop.writer, f'{READ_LOCK}; do sleep(0.6)'):
                pass
            await_writes()
    assert shop.present_writer(shop.others[0]) == shop.writer


@pytest.mark.parametrize('statement', [READ_LOCK, long(EXPORT)])
def test_lock_through_an_endpoint_keeps_the_writer(shop, statement):
    shop.cluster.sql(shop.writer, 'grant reload on *.* to clerk')
    with buyers(shop) as await_writes, shop.connect(shop.others[0]) as backup:
        sql(backup, statement)
        await_status(shop, f'Writes wait for a lock on n{shop.writer}', 'the lock came through an endpoint')
        sql(backup, 'unlock tables')
        await_writes()
    assert shop.present_writer(shop.others[0]) == shop.writer


@pytest.mark.long
def test_lock_that_appliers_would_break_keeps_the_writer(shop):
    with buyers(shop), locked(shop, shop.writer, EXPORT if IS_MYSQL else f'set wsrep_on = off; {READ_LOCK}'):
        await_status(shop, f'Writes wait for a lock on n{shop.writer}', 'writes of another node would break')
    assert shop.present_writer(shop.others[0]) == shop.writer


@pytest.mark.long
def test_read_lock_that_waits_for_a_long_write_moves_the_writer(shop):
    with shop.cluster.connect(shop.writer) as backup, buyers(shop) as await_writes, ThreadPoolExecutor(1) as thread:
        with locked(shop, shop.writer, 'lock tables counter write'):
            lock = thread.submit(sql, backup, READ_LOCK, 'unlock tables')
            until(lambda: shop.present_writer(shop.others[0]) != shop.writer, 'another writer begins', pause=0.2)
            await_writes()
        lock.result()


@pytest.mark.long
def test_writes_wait_until_one_server_is_neither_locked_nor_read_only(shop):
    first, second = (endpoint.node for endpoint in shop.others)
    with buyers(shop) as await_writes, locked(shop, first), ExitStack() as later:
        with setting(shop, 'read_only', 'on', [second]):
            await_status(shop, 'The cluster takes writes', f'n{first} is locked')
            later.enter_context(locked(shop, shop.writer))
            await_status(shop, f'Writes wait for a lock on n{shop.writer}', 'No other server can become the writer')
        await_writes()
        assert shop.present_writer(shop.others[0]) == second
