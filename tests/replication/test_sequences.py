# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""MariaDB's sequences give each value once, on any node. With one writer they answer as a plain server does."""
import itertools
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager

import pymysql
import pytest

from rig import backups, binlogs, until, versions

# n1 has no binary log, so both of the server's ways to collect a write set are tried.
pytestmark = [pytest.mark.full, pytest.mark.servers(EXTRA='--wsrep-gtid-mode=ON --wsrep-gtid-domain-id=7 --server-id=1',
                                                    EXTRA2=binlogs.CLUSTER_GTIDS, EXTRA3=binlogs.CLUSTER_GTIDS)]
NEXT, LAST, ROW = 'select nextval(s)', 'select lastval(s)', 'select * from s'
NUMBERED = 'create table t (id bigint primary key default nextval(s), n int)'
INSERT, IDS = 'insert into t (n) values (1), (2), (3)', 'select id from t order by id'
TRIGGER = ('create table audit (id bigint primary key)', 'create trigger noted after insert on t for each row insert audit values (new.id)')
RESERVING = "select id from information_schema.processlist where state = 'Reserving values of a sequence'"
KINDS = ('', 'nocache', 'cache 7 increment by -3', 'increment by 0')
AS_ALONE = {
    'plain': ('create sequence s', 'show create sequence s', LAST, NEXT, NEXT, LAST, ROW),
    'several caches': ('create sequence s cache 3 increment by 5', 'select nextval(s) from seq_1_to_10', ROW),
    'descending': ('create sequence s increment by -2 cache 2', 'select next value for s from seq_1_to_5', ROW, 'do setval(s, -99)', NEXT),
    'restart': ('create sequence s nocache', NEXT, 'alter sequence s restart with 500', NEXT, 'show create sequence s',
                'alter sequence s restart', NEXT, ROW),
    'altered': ('create sequence s', NEXT, 'alter sequence s increment by 10', NEXT, 'alter sequence s cache 5', NEXT, ROW,
                'alter sequence s cache -1', 'alter sequence if exists missing cache 9'),
    'setval': ('create sequence s', 'select setval(s, 1, 0)', NEXT, 'select setval(s, 500)', LAST, NEXT, 'select setval(s, 3)', NEXT, ROW,
               'select setval(s, 5000)', ROW, NEXT, 'select setval(s, 9000, 0)', NEXT, ROW),
    'runs out': ('create sequence s maxvalue 3', *[NEXT] * 4, LAST, NEXT, ROW, 'alter sequence s maxvalue 4', NEXT),
    'cycle': ('create sequence s minvalue -1 maxvalue 3 cache 2 cycle', 'select nextval(s) from seq_1_to_12', 'select setval(s, 1, 1, 7)',
              NEXT, NEXT, ROW),
    'largest': ('create sequence s start with 9223372036854775804', *[NEXT] * 4),
    'rollback': ('create sequence s nocache', NUMBERED, 'begin', INSERT, 'rollback', INSERT, IDS, ROW),
    'default and trigger': ('create sequence s cache 2', NUMBERED, *TRIGGER, INSERT, INSERT, IDS, LAST, ROW),
    'other DDL keeps the cache': ('create sequence s', NUMBERED, INSERT, 'alter table t add c int', 'create index i on t (n)',
                                  'create view v as select nextval(s) as n', INSERT, 'select * from v', IDS),
    'made anew': ('create sequence s', NEXT, 'create or replace sequence s start with 7 cache 9', LAST, NEXT,
                  'create sequence if not exists s', 'rename table s to `r é`', 'select nextval(`r é`)', 'create table s like `r é`', NEXT),
    'programs': ('create procedure p() create sequence s cache 4', 'call p()',
                 'create function f() returns int reads sql data return nextval(s)', 'select f() from seq_1_to_6',
                 "prepare again from 'alter sequence s cache 6 restart'", 'execute again', 'execute again', 'select f()', ROW),
    'temporary': ('create temporary sequence s', NEXT, NEXT, 'alter sequence s cache 5', 'select setval(s, 2000)', NEXT, ROW),
    'locked tables': ('create sequence s cache 2', NUMBERED, 'lock tables t write', INSERT, INSERT, 'unlock tables', IDS),
    'copied': ('create sequence s cache 2', 'create table t (primary key (id)) select nextval(s) as id from seq_1_to_5', IDS),
    'read only': ('create sequence s', 'start transaction read only', NEXT, 'commit', NEXT),
    # MariaDB 10.11 has no types for sequences, and refuses these two.
    'small type': ('create sequence s as tinyint increment by -50 cache 2', *[NEXT] * 4, ROW),
    'unsigned': ('create sequence s as bigint unsigned start with 9223372036854775806 cache 2', *[NEXT] * 5, ROW),
    'row format': ('create sequence s cache 2 row_format = dynamic', 'select nextval(s) from seq_1_to_5', ROW),
}
names = (f'numbers{number}' for number in itertools.count())


class Client:
    def __init__(self, connection):
        self.connection = connection

    def __call__(self, *statements):
        with self.connection.cursor() as cursor:
            for statement in statements:
                cursor.execute(statement)
            return cursor.fetchall()

    def value(self, *statements):
        return self(*statements)[0][0]

    def outcome(self, statement):
        try:
            return self(statement)
        except pymysql.MySQLError as error:
            return error.args[0]


@pytest.fixture(name='database')
def new_database(shared_cluster):
    name = next(names)
    shared_cluster.sql(1, f'create database {name}')
    catch_up(shared_cluster)
    return name


@pytest.fixture(name='connect')
def clients_of_nodes(shared_cluster, database):
    clients = []

    def connect(node):
        clients.append(Client(shared_cluster.connect(node, database=database, init_command='set wsrep_sync_wait = 7')))
        return clients[-1]
    yield connect
    for client in clients:
        client.connection.close()
    assert all(shared_cluster.healthy(node) for node in shared_cluster.nodes)


def catch_up(cluster):
    for node in cluster.nodes:
        cluster.drained(node)


def log_positions(cluster):
    """The last GTIDs of the cluster's domain in the binary logs, and those of each node's own domain."""
    catch_up(cluster)
    gtids = [set(cluster.sql(node, 'select @@gtid_binlog_pos')[0][0].split(',')) for node in (2, 3)]
    common = {gtid for each in gtids for gtid in each if gtid.startswith('7-')}
    return common, [each - common for each in gtids]


def at_once(*works):
    with ThreadPoolExecutor(len(works)) as pool:
        return [running.result() for running in [pool.submit(work) for work in works]]


@contextmanager
def paused(cluster, node):
    """The node applies nothing, and takes no lock for that."""
    cluster.option(node, 'dbug', 'd,apply_monitor_slave_enter_sync')
    try:
        yield
    finally:
        cluster.option(node, 'dbug', '')
        cluster.option(node, 'signal', 'apply_monitor_slave_enter_sync')


@pytest.mark.parametrize('node', [1, 2])
@pytest.mark.parametrize('name', AS_ALONE)
def test_one_writer_answers_as_a_plain_server(shared_cluster, shared_lone_server, database, connect, name, node):
    with pymysql.connect(unix_socket=shared_lone_server.socket, user='root', autocommit=True) as connection:
        alone, writer = Client(connection), connect(node)
        alone(f'create database {database}', f'use {database}')
        assert [(each, writer.outcome(each)) for each in AS_ALONE[name]] == [(each, alone.outcome(each)) for each in AS_ALONE[name]]
    assert len({connect(each).outcome(ROW) for each in shared_cluster.nodes}) == 1


@pytest.mark.parametrize('kind', KINDS)
def test_clients_of_all_nodes_get_each_value_once(shared_cluster, connect, kind):
    connect(1)(f'create sequence s {kind}')
    clients = [connect(node) for node in [*shared_cluster.nodes] * 2]
    drawn = at_once(*(lambda client=client: [client.value(NEXT) for _ in range(150)] for client in clients))
    values = list(itertools.chain(*drawn))
    assert len(set(values)) == len(values)
    assert all(own == sorted(own, key=abs) for own in drawn)
    if kind == 'nocache':
        assert max(values) < 1.1 * len(values)  # only a client that stalls after its reservation loses a value


@pytest.mark.parametrize('kind', KINDS)
def test_inserts_on_all_nodes_never_conflict(shared_cluster, database, connect, kind):
    connect(1)(f'create sequence s {kind}', NUMBERED, *TRIGGER)
    clients = [connect(node) for node in [*shared_cluster.nodes] * 2]
    at_once(*(lambda client=client: client(*('begin', INSERT, 'commit') * 20) for client in clients))
    assert connect(1).value('select count(*) from audit') == 360
    shared_cluster.require_equal(database)


def test_nodes_that_draw_in_turn_waste_only_the_first_cache(shared_cluster, connect):
    connect(1)('create sequence s')
    clients = [connect(node) for node in shared_cluster.nodes]
    assert [client.value(NEXT) for client in clients * 3] == [1, *range(1001, 1009)]


def test_a_short_sequence_gives_all_its_values_on_any_node(shared_cluster, connect):
    connect(1)('create sequence s maxvalue 6 cycle')
    clients = [connect(node) for node in shared_cluster.nodes]
    assert [client.value(NEXT) for client in clients * 3] == [1, 2, 3, 4, 5, 6, 1, 2, 3]


def test_a_cache_costs_one_write_set(shared_cluster, connect):
    client = connect(1)
    client('create sequence s cache 100')
    before = int(shared_cluster.status(1, 'wsrep_last_committed'))
    assert [client.value(NEXT) for _ in range(300)] == list(range(1, 301))
    assert int(shared_cluster.status(1, 'wsrep_last_committed')) == before + 3


def test_a_rollback_gives_no_value_back(connect):
    first = connect(1)
    first('create sequence s nocache')
    assert (first.value('begin', NEXT), first('rollback'), connect(2).value(NEXT)) == (1, (), 2)


@pytest.mark.parametrize('statement', ['do setval(s, 500)', 'do setval(s, 1000)', 'do setval(s, 7000)', 'alter sequence s restart 1001'])
def test_no_node_keeps_a_cache_that_another_has_passed(connect, statement):
    first = connect(1)
    assert first.value('create sequence s', NEXT) == 1
    connect(2)(statement)
    assert first.value(NEXT) == (7001 if '7000' in statement else 1001)


@pytest.mark.parametrize('value', ['default', 'ifnull(lastval(s), 7)', '(select increment from s)'])
def test_the_statement_that_opens_a_sequence_is_replicated(connect, value):
    connect(1)('create sequence s', NUMBERED, 'flush local tables s, t', f'insert into t values ({value}, 5)')
    assert connect(2)('select n from t') == ((5,),)


def test_a_session_without_replication_leaves_no_cache(connect):
    connect(1)('create sequence s')
    assert [connect(1).value('set wsrep_on = 0', NEXT), connect(1).value(NEXT), connect(2).value(NEXT)] == [1, 2, 1002]


def test_a_statement_of_all_nodes_draws_equal_values(shared_cluster, database, connect):
    client = connect(1)
    client('create sequence s', 'create table t (n int primary key)', 'insert into t values (1), (2)', NEXT)
    _, own_before = log_positions(shared_cluster)
    shared_cluster.option(1, 'carillon.strict_mode', 'permissive')
    try:
        client('alter table t add id bigint default nextval(s)')
    finally:
        shared_cluster.option(1, 'carillon.strict_mode', 'enforcing')
    shared_cluster.require_equal(database)
    assert (client(IDS), connect(2).value(NEXT), connect(3).value(NEXT)) == (((1001,), (1002,)), 1003, 1004)
    assert log_positions(shared_cluster)[1] == own_before


def test_a_row_cannot_be_written_on_one_node(connect):
    client = connect(1)
    assert client.value('create sequence s', NEXT) == 1
    with pytest.raises(pymysql.MySQLError, match='Use ALTER SEQUENCE or SETVAL'):
        client('insert into s select 1, 1, 100, 1, 1, 0, 0, 0')
    assert client.value(NEXT) == 2


def test_streaming_transactions_draw_beside_each_other(shared_cluster, database, connect):
    connect(1)('create sequence s nocache', NUMBERED)
    clients = [connect(node) for node in (1, 1, 2, 2)]
    stream = "set wsrep_trx_fragment_unit = 'rows', wsrep_trx_fragment_size = 2"
    at_once(*(lambda client=client: client(stream, *('begin', INSERT, 'commit') * 15) for client in clients))
    assert connect(3).value('select count(*) from t') == 180
    shared_cluster.require_equal(database)


@pytest.mark.parametrize('other', [('alter sequence s nocache',), ('alter table t force',), ('flush tables s',),
                                   ('flush tables with read lock', 'unlock tables'), ('update t set n = n + 1 where id = 1',)])
def test_nothing_hangs_beside_clients_that_reserve(shared_cluster, database, connect, other):
    def repeat(client, statements):
        return [client.outcome(statement) for statement in statements * 8]
    connect(1)('create sequence s nocache', NUMBERED, INSERT)
    work = ('begin', 'update t set n = n + 1 where id = 1', NEXT, INSERT, 'commit')
    outcomes = at_once(*(lambda client=connect(node), statements=statements: repeat(client, statements)
                         for node, statements in ((1, work), (1, (NEXT, INSERT) * 3), (1, other), (2, other))))
    assert {each for each in itertools.chain(*outcomes) if isinstance(each, int)} <= {1213, 1317}
    values = [each for each in outcomes[0] + outcomes[1] if each and isinstance(each, tuple)]
    assert values and len(set(values)) == len(values)
    shared_cluster.require_equal(database)


def test_a_client_that_waits_can_be_killed_and_times_out(shared_cluster, connect):
    client, killer = connect(1), connect(1)
    client('create sequence s nocache', 'set wsrep_sync_wait = 0')
    killer('set wsrep_sync_wait = 0')
    with paused(shared_cluster, 1), ThreadPoolExecutor() as pool:
        waiting = pool.submit(client.outcome, NEXT)
        until(lambda: shared_cluster.status(1, 'wsrep_debug_sync_waiters'), 'the reservation has reached an applier')
        killer(f'kill query {killer.value(RESERVING)}')
        assert (waiting.result(), client.value(LAST)) == (1317, None)
        assert client.outcome(f'set statement lock_wait_timeout = 1 for {NEXT}') == 1205
    assert (client.value(NEXT), connect(2).value(NEXT)) == (2, 3)


def test_the_binary_logs_agree(shared_cluster, connect):
    connect(1)('create sequence s cache 2', NUMBERED, *TRIGGER)
    before = int(shared_cluster.status(1, 'wsrep_last_committed'))
    _, own_before = log_positions(shared_cluster)
    for node in shared_cluster.nodes:
        connect(node)(INSERT, NEXT, 'do setval(s, 1)', 'begin', INSERT, 'rollback', f'insert into audit values (-{node})')
    common, own = log_positions(shared_cluster)
    assert (len(common), own) == (1, own_before)
    logged = binlogs.transactions(shared_cluster, 2, before)
    assert logged == binlogs.transactions(shared_cluster, 3, before)
    assert [each.statements[0].split()[2] for each in logged] == [b't', b'audit'] * 3


def test_a_node_that_dies_has_told_the_others_of_its_values(cluster):
    both = 'select nextval(d.cached), nextval(d.s)'
    cluster.sql(1, 'create database d', 'create sequence d.cached', 'create sequence d.s nocache')
    with cluster.connect(1) as connection:
        assert Client(connection)('begin', both) == ((1, 1),)
        cluster.kill(1)
    until(lambda: cluster.status(2, 'wsrep_cluster_size') == '2' and cluster.status(2, 'wsrep_ready') == 'ON', 'n2 goes on')
    assert cluster.sql(2, both) == ((1001, 2),)
    cluster.start(1)
    assert cluster.sql(1, both) == ((1002, 3),)


def test_a_restored_sequence_repeats_no_value(place):
    with backups.running_site(place, backups.new_place(place)) as site:
        site.await_base()
        site.cluster.sql(1, 'create database d', 'use d', 'create sequence s cache 2', 'create sequence ticket', NUMBERED, *TRIGGER, INSERT,
                         'begin', 'do nextval(ticket)', 'rollback')
        site.await_restorable()
        with backups.plain_server(site.restore()) as restored:
            assert Client(restored)('select max(id), nextval(d.s), nextval(d.ticket) from d.t') == ((3, 5, 1001),)


@pytest.mark.long
def test_a_node_of_the_last_release_applies_reservations_and_gets_no_statement_that_it_would_refuse(cluster):
    def restart_third_node(options):
        cluster.stop(3)
        cluster.settings['EXTRA3'] = f'{binlogs.CLUSTER_GTIDS} {options}'
        cluster.start(3)
        cluster.await_healthy()

    with cluster.connect(1) as connection:
        client = Client(connection)
        client('create database d', 'use d', 'create sequence s nocache', 'create sequence cached')
        restart_third_node(f'--wsrep-provider={versions.released()}/dist/lib/libcarillon.so')
        until(lambda: client.outcome('alter sequence cached cache 50') == 1235, 'n1 has heard of the older node')
        assert client.outcome('create sequence plain') == 1235
        values = [client.value('begin', NEXT), client.value('rollback', 'select nextval(cached)')]
        values += cluster.sql(3, 'set wsrep_sync_wait = 7', 'select nextval(s), nextval(cached)', database='d')[0]
        assert (values[:3], values[3] > 50, client.value('set wsrep_sync_wait = 7', NEXT)) == ([1, 1, 2], True, 3)
        restart_third_node('')
        until(lambda: client.outcome('create sequence plain') == (), 'n1 has heard of the upgrade')
    catch_up(cluster)
    assert cluster.sql(3, 'select nextval(d.plain)') == ((1,),)
