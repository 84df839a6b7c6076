# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The logs of all nodes yield the same records, which say what the servers have done."""
import base64
import json
import socket
import subprocess
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pymysql
import pytest

from rig import ROOT, alter, until
from rig.backups import NO_PLACE, PATIENCE_S, running_site, write_key
from rig.server_kind import IS_MYSQL

pytestmark = pytest.mark.full


@pytest.fixture(scope='module')
def site(shared_place):
    """Three nodes with encrypted logs, and without an archive."""
    key = write_key(Path(shared_place, 'log.key'))
    with running_site(shared_place, NO_PLACE, 3, options=f'carillon.log.key_file={key}') as running:
        yield running


def reach(site, node):
    with socket.socket(socket.AF_UNIX) as admin, admin.makefile() as answer:
        admin.connect(f'{site.state(node)}/admin.sock')
        admin.sendall(b'log-reach\n')
        return json.load(answer)


def records_after(site, seqno, nodes=(1, 2, 3)):
    """The records after that seqno, which must be the same on all these nodes."""
    last = site.seqno(nodes[0])
    site.sql(nodes[0], f'create database after_{seqno}')  # Only the next seqno ends the records of the last one.
    jdk = subprocess.run([f'{ROOT}/build/java-home'], check=True, stdout=subprocess.PIPE, text=True).stdout.strip()
    printed = subprocess.run(
        [f'{jdk}/bin/java', '-XX:TieredStopAtLevel=1', '--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED',
         '-Dstdout.encoding=UTF-8', '-cp', f'{site.dist}/lib/*', Path(__file__).with_name('PrintRecords.java'),
         str(seqno + 1), str(last), *map(site.state, nodes)],
        stdout=subprocess.PIPE, text=True, check=True, timeout=PATIENCE_S).stdout
    logs = [list(map(json.loads, log.splitlines())) for log in printed.strip().split('\n\n')]
    assert logs == [logs[0]] * len(nodes)
    return logs[0]


def of_kind(kind, records):
    return [record for record in records if record['kind'] == kind]


def test_a_node_that_was_killed_has_the_records_of_the_others(site):
    site.sql(1, 'create database shop')
    site.sql(1, 'create table shop.t (id int primary key, v longblob)')
    before = site.seqno(3)  # an insert that has not seen the DDL would lose a conflict, and leave a further record
    site.sql(3, "insert into shop.t values (1, 'small')")
    site.kill(3)
    site.sql(2, "insert into shop.t values (2, repeat('large', 200000))")
    site.start(3)
    records = records_after(site, before)
    small, large = of_kind('WriteSet', records)
    assert b'small' in base64.b64decode(small['data']) and b'shop\0t' in base64.b64decode(large['names'])
    data = b''.join(base64.b64decode(record['data']) for record in [large, *of_kind('Part', records)])
    assert len(data) == large['dataLength'] and b'large' * 200000 in data
    assert len(of_kind('ViewChange', records)[-1]['view']['members']) == 3


def test_failed_ddl_and_unreplicated_changes_are_noted(site):
    site.sql(1, 'create database notes', 'create table notes.t (id int primary key, v int)')
    before = site.seqno(2)
    with site.cluster.connect(2) as connection, connection.cursor() as cursor:
        with pytest.raises(pymysql.MySQLError, match='1060'):
            cursor.execute('alter table notes.t add v int')
        cursor.execute('alter table notes.t add w int')
    alter.run(site.cluster, "alter table notes.t add index `by;v` (v), row_format=compact, comment 'für=alle'")
    records = records_after(site, before)
    # MySQL replicates only DDL that has succeeded.
    assert [(note['failedSeqno'], note['error']) for note in of_kind('FailedDdl', records)] == ([] if IS_MYSQL else [(before + 1, 1060)])
    assert [(note['database'], note['statement']) for note in of_kind('Altered', records)] == [
        ('notes', "ALTER TABLE `notes`.`t` ADD INDEX `by;v` (v), COMMENT='für=alle', ROW_FORMAT=compact")]


@pytest.mark.mariadb  # MySQL replicates only DDL that has succeeded
@pytest.mark.parametrize(('trigger', 'errors'), [('trigger', [1359]), ('trigger if not exists', [])])
def test_ddl_that_an_applier_runs_for_its_client_is_noted_if_it_fails(site, trigger, errors):
    """Both nodes create one trigger. The later client already locks its name, so it gives way, and an applier runs its statement."""
    cluster, point = site.cluster, 'apply_monitor_slave_enter_sync'
    statement = f'create {trigger} twice.g before insert on twice.t for each row set new.id = 1'
    site.sql(1, 'create database twice', 'create table twice.t (id int primary key)')
    cluster.drained(2)
    before = site.seqno(2)
    with cluster.connect(2) as connection, connection.cursor() as cursor, ThreadPoolExecutor() as threads:
        cursor.execute('set wsrep_sync_wait = 0, wsrep_retry_autocommit = 0')
        cluster.option(2, 'dbug', f'd,{point}')
        try:
            site.sql(1, statement)
            until(lambda: cluster.status(2, 'wsrep_debug_sync_waiters') == point, 'an applier of node 2 waits')
            sent = cluster.status(2, 'wsrep_replicated')
            later = threads.submit(cursor.execute, statement)
            until(lambda: cluster.status(2, 'wsrep_replicated') != sent, 'the later statement is ordered')
        finally:
            cluster.option(2, 'dbug', '')
            cluster.option(2, 'signal', point)
        with pytest.raises(pymysql.MySQLError, match='1213'):
            later.result(PATIENCE_S)
    cluster.drained(2)  # DROP TRIGGER locks the name early, too, and would have to give way to the applier.
    site.sql(2, 'drop trigger twice.g', 'drop database twice')  # The first waits for the applier, so the second comes after its note.
    notes = of_kind('FailedDdl', records_after(site, before, (2, 1, 3)))
    assert [(note['failedSeqno'], note['error']) for note in notes] == [(before + 2, error) for error in errors]


@pytest.mark.needs_mysql
def test_a_write_set_that_the_majority_cannot_apply_is_read_as_committed(site):
    """This test comes last, because n2 and n3 stop."""
    site.sql(1, 'create database uneven', 'create table uneven.t (id int primary key)')
    for node in (2, 3):
        before = site.seqno(node)
        site.sql(node, 'set wsrep_on = off', 'insert into uneven.t values (1)')
    site.sql(1, 'insert into uneven.t values (1)')
    until(lambda: all(site.cluster.status(node, 'wsrep_local_state_comment') == 'Inconsistent' for node in (2, 3)), 'n2 and n3 stop')
    site.sql(1, 'insert into uneven.t values (2)')
    write_sets = of_kind('WriteSet', records_after(site, before, (1,)))
    assert [(record['commits'], bool(record['data'])) for record in write_sets] == [(True, True), (True, True)]
