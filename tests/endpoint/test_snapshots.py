# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A replayed transaction shows nothing that was committed after its snapshot, and gets an error only where it would show that.

Each story has a database and a session of its own, and all stories of a fault share that one fault.
"""
import asyncio
import itertools
from dataclasses import dataclass

import pymysql
import pytest

from rig import until
from rig.async_client import IN_TRANSACTION, AsyncClient
from rig.endpoints import drain, writer
from rig.server_kind import IS_MYSQL, is_understood, numbers

# These tests are about replays, so an idle transaction that only reads is not left on a drained server.
pytestmark = [pytest.mark.full, pytest.mark.endpoint_options(idle_read_timeout='0')]
REFUSED = 1213
LOST_VALUE = 1644
FIX = 'select v from common.a'
BEGIN = ('begin', FIX)
HAS_LOCKED = ('begin', f'{FIX} lock in share mode')
CHANGE = ('update b set v = 11 where id = 1',)
ALL, FIRST, SECOND = 'select v from b order by id', 'select v from b where id = 1', 'select v from b where id = 2'
OLD, NEW = [10, 20], [11, 20]
COMMITTED = 'transaction isolation level read committed'
VIEW = ('create view inner_view as select * from b', 'create view outer_view as select * from inner_view')
FUNCTION = ('create function f() returns int reads sql data begin declare x int; select v into x from b where id = 1; return x; end',)
OTHER = ('create table other (id int primary key, b int)', 'insert into other values (1, 1)')
READING_TRIGGER = (*FUNCTION, *OTHER, 'create trigger t before insert on other for each row set new.b = f()')
ROWS = 20_000


@dataclass(frozen=True)
class Story:
    """Table b has the rows (id, parent, v) = (1, 1, 10) and (2, 2, 20). The client sends `before`, others commit, and the fault comes."""
    expected: object
    read: object = ALL
    others: tuple = CHANGE
    before: tuple = BEGIN
    setup: tuple = ()


def child(rule):
    return (f'create table `the-child` (id int primary key, b int, foreign key (b) references b (id) {rule})',
            'insert into `the-child` values (1, 1), (2, 2)')


EVERY_FAULT = {
    'the table has changed': Story(REFUSED),
    'the row has changed': Story(REFUSED, FIRST),
    'another row has changed': Story([20], SECOND),
    'another table has changed': Story(OLD, others=('update other set b = 2',), setup=OTHER),
    'read committed': Story(NEW, before=(f'set session {COMMITTED}', *BEGIN)),
    'a consistent snapshot': Story(REFUSED, before=('start transaction /*!40100 with consistent snapshot */',)),
    'autocommit off': Story(REFUSED, before=('set autocommit = 0', FIX)),
    'no snapshot yet': Story(NEW, before=('begin', 'select 1')),
    'only a locking read': Story(REFUSED, before=HAS_LOCKED),  # its lock is lost
}
KILL = {
    **EVERY_FAULT,
    'nothing has changed': Story(OLD, others=()),
    'a change before the snapshot': Story(NEW, others=(), setup=CHANGE),
    'a change that was rolled back': Story(OLD, others=('begin', *CHANGE, 'rollback')),
    'a failed first read': Story(REFUSED, before=('set autocommit = 0', '!select (select v from common.a union all select 2)')),
    'a chained transaction': Story(REFUSED, before=('begin', 'commit and chain', FIX)),
    'the next transaction': Story(NEW, ('commit', 'begin', ALL)),
    'read committed for once': Story(NEW, before=(f'set {COMMITTED}', *BEGIN)),
    'repeatable read for once': Story(REFUSED, before=(
        f'set session {COMMITTED}', 'set transaction isolation level repeatable read', *BEGIN)),
    'read committed from the next transaction on': Story(REFUSED, (f'set session {COMMITTED}', ALL)),
    'serializable': Story(REFUSED, before=(
        'do 1' if IS_MYSQL else 'set innodb_snapshot_isolation = off', 'set session transaction isolation level serializable', *BEGIN)),
    'a locking read': Story(NEW, f'{ALL} for update'),
    'a subquery of a locking read': Story(REFUSED, f'select ({FIRST}) from common.a for update'),
    'a write': Story([], 'update b set v = v + 1'),
    'a subquery': Story(REFUSED, f'select ({FIRST})'),
    'a subquery beside a lookup': Story(REFUSED, f'select ({FIRST}) from b where id = 2'),
    'a variable': Story(REFUSED, f'set @x = ({FIRST})'),
    'a checksum': Story(REFUSED, 'checksum table common.a, b'),
    'dynamic SQL': Story(REFUSED, "execute immediate concat('select v from ', 'b')"),
    'a view': Story(REFUSED, 'select v from outer_view', setup=VIEW),
    'a view that is newer than the replay': Story(REFUSED, ('?create view late as select * from b', 'select v from late')),
    'a view of an unchanged table': Story(OLD, 'select v from outer_view', ('update other set b = 2',), setup=VIEW + OTHER),
    'a function': Story(REFUSED, 'select f()', setup=FUNCTION),
    'a function of an unchanged table': Story([10], 'select f()', ('update other set b = 2',), setup=FUNCTION + OTHER),
    'a trigger': Story(REFUSED, 'insert into other values (2, 0)', setup=READING_TRIGGER),
    'a trigger within the replay': Story(REFUSED, 'commit', before=(*BEGIN, 'insert into other values (2, 0)'), setup=READING_TRIGGER),
    'a trigger within the replay, and another table': Story([], 'commit', ('update other set b = 2 where id = 1',),
                                                            (*BEGIN, 'insert into c values (2, 0)'), setup=(
        *OTHER, 'create table c like other', f'create trigger t before insert on c for each row set new.b = ({FIRST})')),
    'a prepared read of the row': Story(REFUSED, [('select v from b where id = ?', [1])]),
    'a prepared read of another row': Story([20], [('select v from b where id = ?', [2])]),
    'a prepared first read': Story(REFUSED, before=('begin', ('select v from common.a where id = ?', [1]))),
    'an inserted row': Story(REFUSED, 'select v from b where parent = 2', ('insert into b values (3, 2, 30)',)),
    'a row that has left': Story(REFUSED, 'select v from b where parent = 1', ('update b set parent = 3 where id = 1',)),
    'a row of another parent': Story([20], 'select v from b where parent = 2', ('insert into b values (3, 1, 30)',)),
    'a minimal row image': Story(REFUSED, 'select v from b where parent = 1', ('set binlog_row_image = minimal', *CHANGE)),
    'a join with another row': Story([20], 'select y.v from b x left join b y on y.parent = x.id where x.id = 2'),
    'a join with the row': Story(REFUSED, 'select y.v from b x join b y on y.v < x.v where x.id = 2'),
    'a savepoint of the others': Story([20], SECOND, ('begin', *CHANGE, 'savepoint s', 'insert into b values (3, 3, 3)', 'commit')),
    'columns that have moved since': Story(REFUSED, ('?alter table b modify v int after id', 'select v from b where parent = 1')),
    'a cascade': Story(REFUSED, 'select id from `the-child`', ('delete from b where id = 1',), setup=child('on delete cascade')),
    'a cascade beside a write': Story(REFUSED, 'select b from `the-child` where id = 1', setup=child('on delete set null'),
                                      others=('begin', 'insert into `the-child` values (3, 2)', 'delete from b where id = 1', 'commit')),
    'a cascade of two steps': Story(REFUSED, 'select c from grandchild', ('delete from b where id = 1',), setup=(
        *child('on delete cascade'), 'create table grandchild (c int, foreign key (c) references `the-child` (id) on delete cascade)',
        'insert into grandchild values (1)')),
    'a new child of the table': Story(OLD, others=('insert into `the-child` values (3, 1)',), setup=child('')),
    'a large write set': Story(REFUSED, SECOND, (f'insert into b select seq, 2, 0 from {numbers(3, ROWS)}',)),
    'a large write set elsewhere': Story(OLD, others=(f'insert into other select seq, 0 from {numbers(3, ROWS)}',), setup=OTHER),
    'a streaming transaction': Story(REFUSED, FIRST, setup=OTHER, others=(
        "set wsrep_trx_fragment_unit = 'statements', wsrep_trx_fragment_size = 1", 'begin', *CHANGE, 'update other set b = 2', 'commit')),
    'a truncation': Story(REFUSED, others=('truncate b',)),
    'a table that took the name': Story(REFUSED, 'select b from c', setup=OTHER, others=(
        'update other set b = 2', 'alter table other rename to c')),
    'tables that changed their names': Story(REFUSED, 'select id from b', ('rename table b to c, other to b',), setup=OTHER),
    'DDL of other tables': Story(OLD, setup=OTHER, others=(
        'alter table other add column v int', 'create table c (b int primary key)', 'create view w as select 1', 'drop table other',
        'create procedure p() select * from b')),
    # A limit: MariaDB's keys of this DDL name the table that it copies, and the sidecar counts each table that they name as changed.
    'a copy of the table': Story(OLD if IS_MYSQL else REFUSED, others=('create table c like b', 'create table d as select * from b')),
    'a table of that name elsewhere': Story(OLD, others=('create database elsewhere', 'create table elsewhere.b (id int primary key)',
                                                         'insert into elsewhere.b values (1)', 'drop database elsewhere')),
}
# Under READ COMMITTED the transaction has read the rows that the others then change.
HAS_READ = (f'set session {COMMITTED}', 'begin', ALL)
KILL.update({
    'committed reads': Story(NEW, before=HAS_READ),
    'committed reads that differ twice': Story(NEW, before=(*HAS_READ, FIX, ('select v from b where id = ?', [1]))),
    'committed reads for once': Story(NEW, before=(f'set {COMMITTED}', 'begin', ALL)),
    'committed reads without autocommit': Story(NEW, before=(f'set session {COMMITTED}', 'set autocommit = 0', ALL)),
    'committed reads, then a write': Story([11, 21], ('update b set v = 21 where id = 2', 'commit', ALL), before=HAS_READ),
    'committed reads, then their count': Story(LOST_VALUE, 'select found_rows()', ('delete from b where id = 1',), HAS_READ),
    'committed reads and a write': Story(REFUSED, before=(*HAS_READ, 'update b set v = 21 where id = 2')),
    'committed reads and a lock': Story(REFUSED, before=(*HAS_READ, f'{SECOND} for update')),
    'committed reads and a view': Story(REFUSED, before=(*HAS_READ, 'select v from outer_view'), setup=VIEW),
    'committed reads with a warning': Story(REFUSED, before=(*HAS_READ[:2], "select v + '1x' from b")),
    'repeatable reads': Story(REFUSED, FIX, before=('begin', ALL)),
    'repeatable reads for once': Story(REFUSED, FIX, before=(HAS_READ[0], 'set transaction isolation level repeatable read', 'begin', ALL)),
})
KILL = {name: story for name, story in KILL.items() if is_understood(story)}
READER = {
    'the table has changed': Story(REFUSED, before=('start transaction read only', FIX)),
    'another row has changed': Story([20], SECOND, before=('start transaction read only', FIX)),
}
story_numbers = itertools.count(1)


class Session:
    """A story under way. Of its statements, one behind `!` must fail, and one behind `?` is another client's."""

    def __init__(self, story, endpoint):
        self.story, self.endpoint, self.number, self.client = story, endpoint, next(story_numbers), AsyncClient()
        self.database = f'story{self.number}'

    async def other_client(self, *statements, creates=False):
        other = AsyncClient()
        await other.connect(self.endpoint.port, 'root')
        for statement in (*[f'create database {self.database}'] * creates, f'use {self.database}', *statements):
            await other.must(statement)
        other.close()

    async def send(self, statement):
        if not isinstance(statement, str):
            return await self.client.execute(*statement)
        if statement.startswith('?'):
            return await self.other_client(statement[1:])
        return await self.client.query(statement.removeprefix('!'))

    async def begin(self, writes):
        await self.other_client('create table b (id int primary key, parent int, v int)', 'insert into b values (1, 1, 10), (2, 2, 20)',
                                f'insert into common.own values ({self.number}, 0)', *self.story.setup, creates=True)
        await self.client.connect(self.endpoint.port, 'root', database=self.database)
        for statement in (*self.story.before, *[f'update common.own set v = v + 100 where id = {self.number}'] * writes):
            answer = await self.send(statement)
            assert bool(answer.error) == (statement[0] == '!'), f'{statement}: {answer}'

    async def read(self):
        """The first column of the last answer, or the first error, after which the session must go on; after 1213 without a transaction."""
        for statement in [self.story.read] if isinstance(self.story.read, str) else self.story.read:
            answer = await self.send(statement)
            if answer and answer.error:
                after = await self.client.query('do 1')
                goes_on = not after.error and bool(after.results[0].status & IN_TRANSACTION) == (answer.error == LOST_VALUE)
                return answer.error if goes_on else (answer, after)
        return [row[0] for row in answer.rows]


def outcomes(stories, endpoints, *faults, writes=False):
    """What each story's read gives after the faults."""
    async def run():
        sessions = {name: Session(story, endpoint) for (name, story), endpoint in zip(stories.items(), itertools.cycle(endpoints))}
        try:
            for session in sessions.values():
                await session.begin(writes)
            for session in sessions.values():
                await session.other_client(*session.story.others)
            for fault in faults:
                fault()
            return {name: await session.read() for name, session in sessions.items()}
        finally:
            for session in sessions.values():
                session.client.close()
    return asyncio.run(run())


def expected(stories):
    return {name: story.expected for name, story in stories.items()}


def present_writer(endpoints):
    with endpoints[0].connect() as client, client.cursor() as cursor:
        cursor.execute('select @@wsrep_node_name')
        return int(cursor.fetchone()[0].removeprefix('n'))


def restart(endpoints, node):
    cluster = endpoints[0].cluster
    cluster.settings[f'OPTS{node}'] = f'carillon.sidecar=unix:{endpoints[node - 1].directory}/c.sock'
    cluster.start(node)


@pytest.fixture(name='running', scope='module')
def endpoints_with_tables(shared_endpoints):
    cluster = shared_endpoints[0].cluster
    cluster.sql(1, 'create database common', 'use common', 'create table a (id int primary key, v int)', 'insert into a values (1, 1)',
                'create table own (id int primary key, v int)')
    for node in cluster.nodes:
        cluster.drained(node)
    return shared_endpoints


def conflict(running):
    """Another node changes the rows that the sessions have locked. A session hears of it with its next statement."""
    cluster, node = running[0].cluster, present_writer(running)
    cluster.drained(node % 3 + 1)
    cluster.sql(node % 3 + 1, 'update common.own set v = v + 1')
    cluster.drained(node)


def test_snapshot_holds_after_a_conflict(running):
    assert outcomes(EVERY_FAULT, running, lambda: conflict(running), writes=True) == expected(EVERY_FAULT)
    assert running[0].cluster.sql(present_writer(running), 'select count(*) from common.own where v >= 100') == ((0,),)


def test_isolation_level_of_the_server_counts(running):
    cluster, stories = running[0].cluster, {'read committed': Story(NEW)}
    try:
        for node in cluster.nodes:
            cluster.sql(node, f'set global {COMMITTED}')
        assert outcomes(stories, running, lambda: conflict(running), writes=True) == expected(stories)
    finally:
        for node in cluster.nodes:
            cluster.sql(node, 'set global transaction isolation level repeatable read')


def test_snapshot_holds_after_two_drains_in_a_row(running):
    def hand_over():
        node = present_writer(running)
        drain(running[0].cluster, node)
        writer(running, f'n{node}')
        drain(running[0].cluster, node, '--off')
    assert outcomes(EVERY_FAULT, running, hand_over, hand_over) == expected(EVERY_FAULT)


def begin_bulk_read(endpoint, table):
    """A client that has read the first row of a result which is larger than all buffers on its way."""
    client = endpoint.connect(database='common', cursorclass=pymysql.cursors.SSCursor)
    cursor = client.cursor()
    cursor.execute(f"select id, v, repeat('x', 2000) from {table} order by id")
    assert cursor.fetchone()[:2] == (1, 0)
    return cursor


def rest_of(cursor):
    """The values of the remaining rows, and whether they came to their end."""
    values = set()
    try:
        values.update(row[1] for row in cursor)
    except pymysql.OperationalError:
        return values, False
    cursor.connection.close()
    return values, True


def test_snapshot_holds_after_a_kill(running):
    cluster, node = running[0].cluster, present_writer(running)
    for table in ('quiet', 'busy'):
        cluster.sql(node, 'use common', f'create table {table} (id int primary key, v int) select seq id, 0 v from {numbers(1, ROWS)}')
    bulk = {}

    def kill():
        bulk.update({table: begin_bulk_read(running[node % 3], table) for table in ('quiet', 'busy')})
        cluster.sql(node, f'update common.busy set v = 1 where id = {ROWS}')
        cluster.kill(node)
    try:
        found = outcomes(KILL, running, kill)
        assert {table: rest_of(cursor) for table, cursor in bulk.items()} == {'quiet': ({0}, True), 'busy': ({0}, False)}
        assert found == expected(KILL)
    finally:
        restart(running, node)


def test_snapshot_holds_after_a_kill_of_the_reader(running):
    cluster = running[0].cluster
    cluster.await_healthy()
    reader = next(endpoint for endpoint in running if endpoint.node != present_writer(running))

    def kill():
        until(lambda: {each['name']: each['clients'] for each in reader.status()['members']}[f'n{reader.node}'] >= len(READER),
              'the sessions use the reader')
        cluster.kill(reader.node)
    assert outcomes(READER, [reader], kill) == expected(READER)
