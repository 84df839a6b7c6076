# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Replays after a conflict, and reads at another server than the writer, respect what stored programs have done to a session."""
from contextlib import closing

import pymysql
import pytest

from endpoint.program_texts import INSERT, LOCK, ROLLED_BACK, ZONE, define, trigger
from rig import until
from rig.endpoints import writer
from rig.server_kind import ISOLATION

# With its binary log, MySQL otherwise takes only functions that are declared as harmless.
pytestmark = [pytest.mark.full, pytest.mark.usefixtures('patient_endpoints'),
              pytest.mark.mysql_settings(log_bin_trust_function_creators='ON')]

# The endpoint reads this setting back with a query of its own.
DISPLACED_COUNT = (' union all '.join(['select 1'] * 300), 'set @@collation_server = utf8mb4_unicode_ci')


def value(connection, *statements):
    with connection.cursor() as cursor:
        for statement in statements:
            cursor.execute(statement)
        return (cursor.fetchone() or [None])[0]


@pytest.fixture
def beside(shared_endpoints):
    """The cluster, the writer's number, and an endpoint whose own server is not the writer."""
    node = int(writer(shared_endpoints)[1:])
    return shared_endpoints[0].cluster, node, next(endpoint for endpoint in shared_endpoints if endpoint.node != node)


@pytest.mark.parametrize('database, body, before, is_replayed', [
    ('harmless', 'set new.n = @n', 'do 1', True),
    ('counting', 'set @n = @n + 1', 'do 1', False),
    ('counting_unreported', 'select @n + 1 into @n', 'do 1', False),
    ('locking', LOCK, 'do 1', False),
    ('seeded', 'set new.n = rand() * 1000', 'set rand_seed1 = 1, rand_seed2 = 2', False)])
def test_conflict_is_replayed_only_if_nothing_would_happen_twice(beside, database, body, before, is_replayed):
    cluster, node, other = beside
    define(cluster, node, database, 'insert into t values (5, 0)', trigger(body))
    with closing(other.connect(database=database)) as client:
        value(client, 'set @n = 0', before, 'begin', INSERT, 'update t set n = n + 1 where id = 5')
        cluster.drained(other.node)
        cluster.sql(other.node, f'update {database}.t set n = 100 where id = 5')
        if is_replayed:
            assert value(client, 'commit', 'select n from t where id = 5') == 101
        else:
            with pytest.raises(pymysql.MySQLError) as refused:
                value(client, 'commit')
            assert refused.value.args[0] == ROLLED_BACK
        assert value(client, 'select @n') == ('@n + 1' in body)


def read_elsewhere(client, node, question):
    """The answer in a read-only transaction at another server than the writer."""
    answers = []

    def has_moved():
        place = value(client, 'start transaction read only', 'select @@wsrep_node_name')
        answers.append(value(client, question))
        value(client, 'commit')
        return place != f'n{node}'
    until(has_moved, 'a read-only transaction runs beside the endpoint')
    return answers[-1]


def test_trigger_that_was_dropped_at_once_has_still_left_its_setting(beside):
    cluster, node, other = beside
    define(cluster, node, 'dropped')
    with closing(other.connect(database='dropped')) as client:
        cluster.sql(node, 'use dropped', trigger(ZONE))
        value(client, INSERT)
        cluster.sql(node, 'drop trigger dropped.g')
        assert read_elsewhere(client, node, 'select @@time_zone') == '+01:00'


def test_lock_of_a_function_holds_against_clients_of_the_port_for_reads(beside):
    cluster, node, other = beside
    with closing(other.connect()) as holder:
        define(cluster, node, 'excluding', "create function f() returns int return get_lock('job', 0)")
        assert value(holder, "select get_lock('job', 0)") == 1

        def is_refused():
            with closing(other.connect(database='excluding', port=other.port_reads)) as rival:
                return value(rival, 'select f()') == 0
        until(is_refused, 'the endpoint has read the new function, and runs it at the writer')


@pytest.mark.mariadb
def test_variables_of_a_package_keep_the_session_at_its_server(beside):
    cluster, node, other = beside
    define(cluster, node, 'packaged', 'set sql_mode = ORACLE', 'create package k as function f return int; end',
           'create package body k as n int := 0; function f return int as begin n := n + 1; return n; end; end')
    with closing(other.connect(database='packaged')) as client:
        assert value(client, 'select packaged.k.f()') == 1
        cluster.drained(other.node)
        assert value(client, 'start transaction read only', 'select packaged.k.f()') == 2
    cluster.sql(node, 'drop database packaged')


def test_session_keeps_the_defaults_of_its_login_at_another_server(beside):
    cluster, node, other = beside
    cluster.sql(node, "set global time_zone = '+03:00', global sql_mode = 'ANSI_QUOTES', global completion_type = CHAIN",
                'set global transaction isolation level read uncommitted')
    try:
        client = other.connect()
    finally:
        cluster.sql(node, 'set global time_zone = default, global sql_mode = default, global completion_type = default',
                    'set global transaction isolation level repeatable read')
    with closing(client):
        assert value(client, 'select @@warning_count') == 0

        def has_moved():
            value(client, 'commit and no chain', 'start transaction read only')
            return value(client, 'select @@wsrep_node_name') != f'n{node}'
        until(has_moved, 'a read-only transaction runs beside the endpoint')
        assert value(client, "select concat_ws(' ', @@time_zone, @@sql_mode, @@completion_type)") == '+03:00 ANSI_QUOTES CHAIN'
        assert value(client, f'select {ISOLATION}') == 'READ-UNCOMMITTED'


@pytest.mark.parametrize('database, between', [
    ('after_ddl', 'create table copy like t'), ('after_call', 'call nothing()'),
    ('after_subquery', 'delete from t where id = (select 7)'), ('after_key', 'insert into t select 7, last_insert_id()')])
def test_dynamic_sql_finds_a_large_count_that_the_endpoint_had_displaced(beside, database, between):
    cluster, node, other = beside
    define(cluster, node, database, 'create procedure nothing() begin end',
           'create procedure run(query text) begin set @query = query; prepare s from @query; execute s; deallocate prepare s; end')
    statements = [*DISPLACED_COUNT, between, "call run('select found_rows()')"]
    with closing(cluster.connect(node, database=database)) as direct, closing(other.connect(database=database)) as client:
        expected = value(direct, *statements)
        value(direct, 'drop table if exists copy', 'delete from t where id = 7')
        assert value(client, *statements) == expected


def test_putting_a_large_count_back_leaves_the_next_transaction_its_access_mode(beside):
    cluster, node, other = beside
    define(cluster, node, 'access_mode')
    with closing(other.connect(database='access_mode')) as client, pytest.raises(pymysql.MySQLError, match='READ ONLY transaction'):
        value(client, *DISPLACED_COUNT, 'set transaction read only', 'insert into t select 7, 7')
