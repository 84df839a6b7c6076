# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""At every port of every endpoint, a read is fresh, and no client gets a lock that another one holds."""
import itertools
from concurrent.futures import ThreadPoolExecutor

import pymysql
import pytest

from endpoint.sessions import error_of, node_of, value
from rig import until
from rig.endpoints import drain, writer
from rig.server_kind import IS_MYSQL, numbers

DEADLOCK, TIMEOUT = 1213, 1205
LOCKED = 3572 if IS_MYSQL else TIMEOUT
SHARE = 'for share' if IS_MYSQL else 'lock in share mode'
# Far below the time for which a server that lags keeps a read waiting.
PATIENCE_SECONDS = 10

schemas = itertools.count()


class Office:
    """A new schema with one job, and an endpoint whose server is not the writer."""

    def __init__(self, endpoints):
        self.endpoints, self.cluster, self.schema = endpoints, endpoints[0].cluster, f'office{next(schemas)}'
        self.writer = int(writer(endpoints).removeprefix('n'))
        self.other = endpoints[self.writer % 3]
        self.cluster.sql(self.writer, f'create database {self.schema}', f'use {self.schema}',
                         'create table job (id int primary key, n int)', 'insert into job values (1, 0)')
        for node in self.cluster.nodes:
            self.cluster.drained(node)

    def client(self):
        return self.endpoints[self.writer - 1].connect(database=self.schema, read_timeout=PATIENCE_SECONDS)

    def reader(self):
        """A client of the port for reads, which the server beside its endpoint has answered."""
        client = self.other.connect(database=self.schema, port=self.other.port_reads, read_timeout=PATIENCE_SECONDS)
        until(lambda: node_of(client) == self.other.node, 'the server beside the endpoint answers')
        return client


@pytest.fixture
def office(shared_endpoints):
    return Office(shared_endpoints)


def test_port_for_reads_lends_no_lock(office):
    with office.client() as holder, office.reader() as rival:
        value(holder, 'begin', 'select id from job for update')
        assert value(rival, 'begin', 'select id from job') == 1
        assert error_of(rival, 'select id from job for update nowait') == LOCKED
        assert value(rival, 'rollback', 'start transaction read only', 'select id from job') == 1
        assert error_of(rival, f'select id from job {SHARE} nowait') == LOCKED


def test_deadlock_behind_the_columns_of_a_result_reaches_the_client(office):
    """The endpoint keeps the columns' definitions back while it may still replay. The driver checks the numbers of the packets."""
    with office.client() as heavy, office.client() as light, ThreadPoolExecutor(1) as pool:
        value(heavy, 'insert into job values (2, 0)', 'begin', 'update job set n = 1 where id = 2', 'insert into job values (3, 0), (4, 0)')
        value(light, 'begin', 'select id from job where id = 1 for update')
        waiting = pool.submit(value, heavy, 'update job set n = 1 where id = 1')
        until(lambda: office.cluster.status(office.writer, 'innodb_row_lock_current_waits') != '0', 'the update waits')
        assert error_of(light, 'select id from job where id >= 2 for update') == DEADLOCK
        waiting.result()
        assert value(light, 'select n from job where id = 1') == 0


def test_writer_answers_at_once_for_a_server_that_is_locked(office):
    """After these two settings, the endpoint asks the locked server for the session's variables."""
    with office.client() as client, office.reader() as reader:
        value(reader, 'set @computed = 6 * 7', 'set global max_connect_errors = @@global.max_connect_errors')
        with office.cluster.connect(office.other.node) as backup:
            value(backup, 'flush tables with read lock')
            value(client, 'update job set n = 1')
            assert value(reader, 'select n from job') == 1
            assert (node_of(reader), value(reader, 'select @computed')) == (office.writer, 42)
            assert value(reader, 'select @@wsrep_sync_wait') == 7
        until(lambda: node_of(reader) == office.other.node, 'reads come back')
        assert value(reader, 'select @@wsrep_sync_wait') == 7


@pytest.mark.full
def test_wait_that_a_procedure_has_set_moves_with_its_session(office):
    with office.client() as client:
        value(client, 'create procedure waits() set @@wsrep_sync_wait = 3', 'create procedure place() select @@wsrep_node_name')
    with office.reader() as reader:
        until(lambda: value(reader, 'call place()') == f'n{office.other.node}', 'the endpoint knows the procedures')
        assert value(reader, 'call waits()', 'select @@wsrep_sync_wait from job for update') == 3


@pytest.mark.full
def test_reads_see_what_another_endpoint_has_committed(office):
    with office.client() as client, office.reader() as of_port, office.other.connect(database=office.schema) as declared:
        value(client, 'create table ballast (id int primary key, n int)', f'insert into ballast select seq, 0 from {numbers(1, 5000)}')
        for number, (reader, begin) in enumerate(5 * [(of_port, 'do 0'), (declared, 'start transaction read only')]):
            value(client, 'begin', 'update ballast set n = n + 1', f'update job set n = {number}', 'commit')
            assert value(reader, begin, 'select n from job') == number
            value(reader, 'commit')


@pytest.mark.full
@pytest.mark.parametrize('statements', [
    ('update job set n = 2',),
    ('lock tables job write',),
    ('set session transaction isolation level serializable', 'begin', 'select id from job'),
    ('set transaction isolation level serializable', 'start transaction read only', 'select id from job'),
    ('begin', "prepare s from 'select id from job for update'", 'execute s'),
    ('begin', 'call takes()'),
    ('begin', 'select taken()'),
    ('begin', 'select id from locking'),
], ids=lambda statements: statements[0 if 'serializable' in statements[0] else -1])
def test_other_ways_to_a_lock_wait_for_its_holder(office, statements):
    with office.other.connect(database=office.schema) as client:
        value(client, 'create function taken() returns int reads sql data return (select id from job for update)',
              'create view locking as select taken() as id', 'create procedure takes() select id from job for update')
    with office.client() as holder, office.reader() as rival:
        # The endpoint learns of a view a moment after its definition.
        until(lambda: value(rival, 'select @@wsrep_node_name from locking') == f'n{office.writer}', 'the view is known')
        until(lambda: node_of(rival) == office.other.node, 'reads come back')
        value(holder, 'begin', 'select id from job for update')
        value(rival, 'set innodb_lock_wait_timeout = 1, lock_wait_timeout = 1', *statements[:-1])
        assert error_of(rival, statements[-1]) == TIMEOUT


@pytest.mark.full
def test_worker_learns_that_a_drain_has_given_its_job_to_another(office):
    take = 'select id from job for update skip locked'
    with office.client() as first, office.other.connect(database=office.schema) as second, ThreadPoolExecutor(1) as thread:
        assert value(first, 'begin', take) == 1
        draining = thread.submit(drain, office.cluster, office.writer)
        try:
            until(lambda: value(second, take) == 1, 'the second worker gets the job')
            with pytest.raises(pymysql.OperationalError) as caught:
                first.commit()
            assert caught.value.args[0] == DEADLOCK
            draining.result()
        finally:
            drain(office.cluster, office.writer, '--off')
