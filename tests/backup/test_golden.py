# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The days for which backups exist, each under load. That of the wrong DELETE is among the tests of `carillon undo`."""
import os
import subprocess
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager, suppress
from datetime import UTC, datetime
from pathlib import Path

import pymysql
import pytest

from rig import check, observers, until
from rig.backups import BASE, NO_PLACE, PATIENCE_S, offers, plain_server, restored_contents, running_site
from rig.contents import rows
from rig.disk import Disk
from rig.processes import is_running
from rig.s3 import Fault

from backup.bank import banking, deposits, require_restores, take_note

pytestmark = pytest.mark.long
ORDERS = ('create database shop', 'create table shop.orders (id int primary key, item varchar(40), price decimal(8, 2), key (item))',
          f"insert into shop.orders select n, concat('item ', n % 97), n / 7 from {check.numbers(10000)}")
RAISE_PRICE = ('create procedure shop.raise_price(chosen int, times int) while times > 0 do '
               'update shop.orders set price = price + 1 where id = chosen; set times = times - 1; end while')
LOST_SECONDS_MAX = 10
ARCHIVER_MB_MAX = 200
RESTORE_MB_MAX = 400


def seqno_of(site, statement):
    entries = site.on_node(1, 'log', '--database=shop', '--json').json()['entries']
    seqno, = (entry['seqno'] for entry in entries if statement in ' '.join(entry['statements']).lower())
    return seqno


def assert_undisturbed(bank):
    """Clients may lose conflicts, and get no other error."""
    errors = Counter(error.args[0] for error in bank.errors)
    assert set(errors) <= {1020, 1213}, errors


@pytest.mark.site(nodes=3)
def test_dropped_table_returns_while_other_tables_take_writes(site):
    with banking(site) as bank:
        site.sql(1, *ORDERS, 'update shop.orders set price = price + 1 where id % 3 = 0')
        before = site.contents('shop', node=2)
        site.sql(2, 'drop table shop.orders')
        site.cluster.drained(1)
        drop = site.await_restorable(seqno_of(site, 'drop table'))
        commits = len(bank.acknowledged)
        site.on_node(1, 'restore', '--before', drop, '--table=shop.orders', '--into=rescued').finish()
        assert len(bank.acknowledged) > commits
        site.sql(1, 'rename table rescued.orders to shop.orders')
    assert_undisturbed(bank)
    for node in site.nodes:
        assert site.contents('shop', node=node) == before
        with site.cluster.connect(node) as connection:
            assert deposits(connection) >= set(bank.acknowledged)


@pytest.mark.site(nodes=3)
def test_place_and_key_alone_restore_a_site_that_has_vanished(site, store):
    with banking(site) as bank:
        bank.await_commits(80)
        midway = int(time.time())
        bank.await_commits(120)
        vanished = time.time()
        site.lose(*site.nodes)
    with plain_server(site.restore('--until', datetime.fromtimestamp(midway, UTC).isoformat())) as connection:
        assert bank.acknowledged_before(midway - LOST_SECONDS_MAX) <= deposits(connection) <= bank.sent_before(midway)

    former = site.timeline()['branch']
    site.found_on(site.restore())
    site.start(2)
    with site.cluster.connect(2) as connection:
        assert bank.acknowledged_before(vanished - LOST_SECONDS_MAX) - deposits(connection) == set()
    branch = site.await_new_branch(former)
    assert branch.split('.')[0] != former.split('.')[0], 'the restored cluster must have a new history'
    site.sql(2, *ORDERS)
    note = take_note(site)
    site.await_restorable(note.seqno, branch=branch)
    require_restores(site, note, '--branch', branch)


def commit_many(site, node, count, clients=20):
    calls = count // clients // 100
    with ThreadPoolExecutor(clients) as pool:
        list(pool.map(lambda client: site.sql(node, *[f'call shop.raise_price({client}, 100)'] * calls), range(clients)))


@pytest.mark.site(nodes=3)
def test_no_gap_although_the_store_is_away_and_the_archivers_node_dies(site, store):
    with banking(site):
        site.sql(1, *ORDERS, RAISE_PRICE)
        first = site.await_restorable()
        base, = site.timeline()['bases']
        with store.faulty(Fault.FAIL):
            commit_many(site, 1, 50000)
            dead, _ = site.archiver()
            site.lose(dead)
            survivor = min(set(site.nodes) - {dead})
            commit_many(site, survivor, 50000)
            note = take_note(site, survivor)
        assert note.seqno > first + 100000 and store.requests[Fault.FAIL] > 0
        site.await_restorable(note.seqno)
    site.lose(*set(site.nodes) - {dead})
    assert len(site.timeline()['spans']) == 1
    require_restores(site, note, '--base', base['id'])


@contextmanager
def logs_on_small_disks(site, megabytes):
    with ExitStack() as disks:
        try:
            for node in site.nodes:
                site.stop(node)
                former = site.state(node).rename(site.home(node) / 'former')
                disks.callback(Disk(site.cluster, node, megabytes, site.state(node).name).close)
                subprocess.run(['cp', '-aT', former, site.state(node)], check=True)
                site.start(node)
            yield
        finally:
            site.kill(*site.nodes)


def await_applied(site):
    """A backlog fills a small disk with or without a backup."""
    seqno = site.seqno()
    until(lambda: all(int(site.cluster.status(node, 'wsrep_last_committed')) >= seqno for node in site.nodes),
          f'all nodes have applied {seqno}', PATIENCE_S, 0.2)


def write_megabytes(site, bank, count):
    """The old and the new row have a megabyte together. A node looks at its disk once a second, so the bank's clients set the pace."""
    for _ in range(count // 20):
        await_applied(site)
        site.sql(1, *['update bank.scan set image = repeat(random_bytes(8), 65536)'] * 20)
        bank.await_commits(1)


@pytest.mark.root
@pytest.mark.site(nodes=3)
def test_commits_continue_while_the_store_hangs_until_the_disks_are_almost_full(site, store):
    disk_mb = 1000
    prometheus = observers.Prometheus(str(site.directory), [site.cluster.http(node) for node in site.nodes], [])
    with logs_on_small_disks(site, disk_mb), banking(site) as bank, prometheus.running():
        site.sql(1, 'create table bank.scan (id int primary key, image longblob)', "insert into bank.scan values (1, '')")
        site.sql(1, *ORDERS, RAISE_PRICE)
        before = take_note(site)
        site.await_restorable(before.seqno)
        with store.faulty(Fault.HANG):
            write_megabytes(site, bank, 100)
            purged = site.seqno()
            write_megabytes(site, bank, disk_mb // 2)
            commit_many(site, 1, 40000)  # with or without a backup, a log keeps its last 32,768 write sets
            write_megabytes(site, bank, disk_mb // 2)
            until(lambda: 'CarillonBackupStopped' in prometheus.firing(), 'an alert fires', PATIENCE_S, 1)
            bank.await_commits()
        until(lambda: len(site.timeline()['spans']) == 2, 'a base follows the gap', PATIENCE_S, 2)
        after = take_note(site)
        site.await_restorable(after.seqno)
        assert_undisturbed(bank)
    assert not offers(site.timeline(), purged)
    assert str(purged) in site.start_restore(site.new_data_directory(), '--to', purged).refusal()
    require_restores(site, before)
    require_restores(site, after)


@pytest.mark.site(nodes=3)
def test_both_branches_of_a_forced_bootstrap_restore_beside_a_trial_cluster(site, place):
    with banking(site) as bank:
        fork = site.seqno(3)
        site.kill(3)
        site.sql(1, *ORDERS, *['update shop.orders set price = price + 1 where id = 1'] * 500)
        abandoned = take_note(site)
        site.await_restorable(abandoned.seqno)
        old = site.timeline()['branch']
        site.lose(1, 2)
        site.force_bootstrap(3)
        bank.await_commits()
        reused = take_note(site, 3)
        assert fork < reused.seqno < abandoned.seqno
        new = site.await_new_branch(old)

        with running_site(place, NO_PLACE, base=BASE + 400) as trial:
            trial.lose(1)
            trial.configure(site.place)
            trial.found_on(site.restore('--branch', old))
            trial.await_base()
            tried = site.await_new_branch(new)
            trial.sql(1, 'drop database bank')
            of_trial, latest = take_note(trial), take_note(site, 3)
            trial.await_restorable(of_trial.seqno, branch=tried)
            site.await_restorable(latest.seqno, branch=new)
    site.lose(3)
    said = site.start_restore(site.new_data_directory(), '--to', reused.seqno).refusal()
    assert '--branch' in said and old in said and new in said
    for note, branch in ((abandoned, old), (reused, new), (latest, new), (of_trial, tried)):
        require_restores(site, note, '--branch', branch)


@pytest.mark.site(nodes=2)
def test_delayed_standby_is_finished_before_a_drop_database(site, store):
    data, port, delay_s = site.new_data_directory(), BASE + 50, PATIENCE_S // 5

    def on_standby(statement):
        with pymysql.connect(host='127.0.0.1', port=port, user='app', password='app', autocommit=True) as connection:
            return rows(connection, statement)

    def has_orders():
        assert standby.process.poll() is None, standby.said()
        with suppress(pymysql.MySQLError):  # the standby starts, or has not reached the account yet
            return on_standby('select count(*) from shop.orders') == ((10000,),)
    with banking(site) as bank, site.start_restore(data, '--follow', f'--delay={delay_s}s', f'--port={port}', '--',
                                                   '--bind-address=127.0.0.1') as standby:
        created = time.time()
        site.sql(1, *ORDERS, "create user app@'127.0.0.1' identified by 'app'", "grant all on shop.* to app@'127.0.0.1'")
        until(has_orders, 'the standby has the orders', PATIENCE_S, 1)
        assert time.time() - created >= delay_s
        with pytest.raises(pymysql.OperationalError, match='read.only'):
            on_standby('delete from shop.orders')

        site.sql(1, 'update shop.orders set price = 0 where id < 100')
        before, sent = site.contents('shop'), time.time()
        site.sql(1, 'drop database shop')
        answered = time.time()
        drop = seqno_of(site, 'drop database')
        until(lambda: site.is_worth_listing(drop), 'the archive has the mistake', PATIENCE_S, 0.2)
        site.lose(*site.nodes)
        site.carillon('restore', '--finish', '--before', drop, f'--datadir={data}').finish()
        standby.finish()
    site.found_on(data)
    site.start(2)
    assert site.contents('shop', node=2) == before
    with site.cluster.connect(2) as connection:
        assert bank.acknowledged_before(sent) <= deposits(connection) <= bank.sent_before(answered)
    site.sql(2, 'delete from shop.orders where id = 1')


def peak_megabytes(site, find_process, work):
    """The most memory that the process has while `work` runs. An archiver that needs minutes for one seqno gets a successor."""
    peak, pid = 0, find_process()
    with ThreadPoolExecutor(1) as pool:
        done = pool.submit(work)
        while not done.done():
            pid = pid if is_running(pid) else find_process()
            with suppress(FileNotFoundError, ProcessLookupError):  # a command has just exited
                peak = max(peak, site.cluster.anonymous_memory(pid))
            time.sleep(0.1)
        done.result()
    return peak


def test_write_set_of_two_gigabytes_is_archived_and_restored_in_little_memory(site):
    seconds = 6 * PATIENCE_S
    with banking(site), site.cluster.connect(1, read_timeout=seconds) as client:
        rows(client, 'use bank', 'create table noise (id int primary key, bytes longblob)', 'create table large like noise',
             *(f"insert into noise values ({key}, x'{os.urandom(10 ** 6).hex()}')" for key in range(20)))
        base, = site.timeline()['bases']

        def write():  # equal rows are 20 MB apart, so they cannot be compressed
            rows(client, f'insert into large select n, (select bytes from noise where id = n % 20) '
                         f'from (select n from {check.numbers(10000)} order by n limit 2000) chosen')
            site.await_restorable(seconds=seconds)
        assert 0 < peak_megabytes(site, lambda: site.archiver()[1], write) < ARCHIVER_MB_MAX
        assert 'OutOfMemory' not in (log := site.cluster.log_since(1, 0)) and "the archiver's process has exited" not in log
        note = take_note(site)
        site.await_restorable(note.seqno)
    site.lose(1)
    sizes = [file.stat().st_size for file in Path(site.place.address).rglob('*')]
    assert sum(sizes) > 2 * 10 ** 9 and max(sizes) < 9 << 20

    data = site.new_data_directory()
    with site.start_restore(data, '--to', note.seqno, '--base', base['id']) as restore:
        assert 0 < peak_megabytes(site, lambda: restore.process.pid, lambda: restore.finish(seconds=seconds)) < RESTORE_MB_MAX
    assert restored_contents(data) == note.contents
