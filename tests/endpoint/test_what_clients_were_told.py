# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Keys, counts and warnings stay true when a session moves or its transaction is replayed.

A story runs in a database of its own. It awaits `fault()` once, and all stories share that one drain or kill.
"""
import asyncio

import pytest

from rig import until
from rig.async_client import DEPRECATE_EOF, FOUND_ROWS, AsyncClient
from rig.clusters import services
from rig.endpoints import drain, options_of_servers, writer
from rig.endpoints import endpoints as running_endpoints
from rig.server_kind import IS_MYSQL, is_understood, numbers

CANNOT_ANSWER, ROLLED_BACK, SESSION_ENDED = 1644, 1213, 1927
ITEMS = 'create table item (id int auto_increment primary key, name varchar(9) unique, n int)'
STORIES = {}


def story(*variants, capabilities=0, needs=''):
    """`needs` is a statement without which the story cannot be told."""
    def register(function):
        for variant in (each for each in variants or [None] if is_understood((each, needs))):
            name = function.__name__ + ('' if variant is None else f'-{variant}')
            STORIES[name] = (function, () if variant is None else (variant,), capabilities)
    return register


class Stage:
    """What a story has: its session, a rival session at another endpoint, and the fault."""

    def __init__(self, event, capabilities, arrived, happened):
        self.event, self.arrived, self.happened = event, arrived, happened
        self.client, self.rival = AsyncClient(capabilities), AsyncClient()

    async def run(self, *statements):
        for statement in statements:
            answer = await self.client.must(statement)
        return answer

    async def value(self, query):
        return (await self.run(query)).rows[0][0]

    async def fault(self):
        self.arrived.set()
        await self.happened.wait()

    async def expect_unless_killed(self, query, rows):
        """Only the server knew the answer. After a kill the client is told so, and its session goes on."""
        answer = await self.client.query(query)
        assert (answer.error, answer.rows) == ((CANNOT_ANSWER, ()) if self.event == 'kill' else (0, rows))
        assert await self.value('select 7') == 7

    async def expect_unless_mysql(self, queries, rows, error=CANNOT_ANSWER):
        """No statement gives a session of MySQL a ROW_COUNT() above 0 again, so the first query is refused there."""
        first, *rest = queries.split('; ')
        answer = await self.client.query(first)
        if IS_MYSQL:
            assert answer.error == error
        else:
            assert not answer.error and (await self.run(*rest) if rest else answer).rows == rows

    async def table(self):
        return dict((await self.run('select id, name from item')).rows)


@story('select found_rows()', 'select found_rows() + 0 as total from dual')
async def found_rows(stage, question):
    await stage.run(f'select sql_calc_found_rows seq from {numbers(1, 12345)} limit 10')
    await stage.fault()
    await stage.expect_unless_killed(question, ((12345,),))


@story('do 1', 'select nothing', 'select * from missing', 'select from', 'nonsense', 'call counts(0)', 'call counts(1)',
       'insert into item (n) select 1', 'update item set n = 2', 'alter table item comment "a"')
async def found_rows_outlives_a_query_of_the_endpoint(stage, between):
    """No server reports SET @@name, so the endpoint asks for the value. Computed dynamic SQL would end a session that has lost a count."""
    await stage.run(ITEMS, 'create procedure counts(does int) if does then select 1 into @one; end if')
    await stage.client.query(between)
    for rows in (0, 1, 7, 200):
        told = []
        for scope in ('session ', '@@'):
            await stage.run(f'select seq from {numbers(1, 200)} where seq <= {rows}', f'set {scope}div_precision_increment = 5')
            await stage.client.query(between)
            told.append(await stage.value('select found_rows()'))
        assert told[0] == told[1]


@story(needs='begin not atomic end')
async def variable_of_a_block_is_no_setting(stage):
    await stage.run("set sql_mode = ''", "begin not atomic declare a, b char(9); set b = cast('abc' as char(1)); end")
    assert [row[1] for row in (await stage.run('show warnings')).rows] == [1292]


@story()
async def found_rows_in_a_replayed_transaction(stage):
    await stage.run('begin', f'select sql_calc_found_rows seq from {numbers(1, 50)} limit 10')
    await stage.fault()
    assert await stage.value('select found_rows()') == 50


@story(0, 1, 300)
async def row_count(stage, rows):
    await stage.run(ITEMS, f'insert into item (n) select seq from {numbers(1, 300)}', f'update item set n = -n where n <= {rows}')
    await stage.fault()
    assert (await stage.client.execute('select row_count()', [])).rows == ((rows,),)


@story('get diagnostics @n = row_count; select @n + 0', 'select row_count() + @@warning_count')
async def row_count_together_with_warnings(stage, questions):
    await stage.run(ITEMS, "insert into item (name) values ('a'), ('b')")
    await stage.fault()
    await stage.expect_unless_mysql(questions, ((2,),))


@story()
async def row_count_is_written(stage):
    await stage.run(ITEMS, "insert into item (name) values ('a'), ('b')")
    await stage.fault()
    await stage.run("insert into item (name, n) values ('count', row_count())")
    assert await stage.value("select n from item where name = 'count'") == 2


@story()
async def row_count_after_an_error(stage):
    await stage.client.query('select * from missing')
    await stage.fault()
    assert await stage.value('select row_count()') == -1


@story()
async def both_counts(stage):
    await stage.run(ITEMS, f'select sql_calc_found_rows seq from {numbers(1, 9)} limit 1',
                    "insert into item (name) values ('a'), ('b')")
    await stage.fault()
    await stage.expect_unless_killed('select found_rows(), row_count()', ((9, 2),))


async def warnings(stage):
    await stage.run(ITEMS, "insert ignore into item (name) values ('much too long'), ('also too long')")
    told = (await stage.run('show warnings')).rows
    await stage.fault()
    assert len(told) == 2
    await stage.expect_unless_killed('SHOW WARNINGS', told)
    # The error has replaced the warnings. In MySQL, any query does.
    assert await stage.value('select @@warning_count') == (0 if IS_MYSQL else 1 if stage.event == 'kill' else 2)
    assert (await stage.run('select * from item', 'show warnings')).rows == ()


STORIES['warnings'] = (warnings, (), 0)
STORIES['warnings-without-eof'] = (warnings, (), DEPRECATE_EOF)


@story()
async def no_warnings(stage):
    await stage.run(ITEMS, 'insert into item () values ()')
    await stage.fault()
    assert (await stage.run('show warnings')).rows == ()


@story("(name) values ('a')", "values (null, 'a', -1)", "(name) values ('a'), ('b') returning id", "set name = 'a'")
async def generated_key(stage, rest):
    answer = await stage.run(ITEMS, "insert into item values (100, 'first', 0)", f'insert into item {rest}')
    await stage.fault()
    assert await stage.value('select last_insert_id()') == (answer.results[0].insert_id or answer.rows[0][0])


@story('500', "'500'", '499.6', '250 * 2')
async def key_of_the_clients_choice(stage, chosen):
    generated = (await stage.run(ITEMS, 'insert into item () values ()')).results[0].insert_id
    await stage.run(f'insert into item (id) values ({chosen})')
    await stage.fault()
    await stage.expect_unless_killed('select last_insert_id()', ((generated,),))
    again = (await stage.run('insert into item (n) values (1 + 1)')).results[0].insert_id
    assert await stage.value('select last_insert_id()') == again


@story('500', '250 * 2')
async def replay_of_a_chosen_key_leaves_none_behind(stage, chosen):
    await stage.run(ITEMS, 'begin', f'insert into item (id) values ({chosen})', f'insert into item (id) values ({chosen} + 1)')
    await stage.fault()
    assert (await stage.run('commit', 'insert into item () values ()')).results[0].insert_id > 501
    assert len(await stage.table()) == 3


@story()
async def key_of_an_earlier_transaction(stage):
    parent = (await stage.run(ITEMS, "insert into item (name) values ('parent')")).results[0].insert_id
    await stage.run('begin', "insert into item (name, n) values ('child', last_insert_id())")
    await stage.fault()
    await stage.run('commit')
    assert await stage.value("select n from item where name = 'child'") == parent


@story(*range(12, 18))
async def keys_of_several_rows(stage, highest):
    step = await stage.value('select @@auto_increment_increment')
    await stage.run(ITEMS, f"insert into item values ({highest}, '-', 0)", 'begin')
    insert = 'insert into item (name) values (?), (?), (?)'
    firsts = [(await stage.run("insert into item (name) values ('a'), ('b'), ('c')")).results[0].insert_id,
              (await stage.client.execute(insert, 'def')).results[0].insert_id]
    await stage.fault()
    firsts += [(await stage.client.execute(insert, 'ghi')).results[0].insert_id,
               (await stage.run('commit', "insert into item (name) values ('j'), ('k'), ('l')")).results[0].insert_id]
    table = await stage.table()
    assert ''.join(table.get(first + nth * step, '?') for first in firsts for nth in range(3)) == 'abcdefghijkl'
    assert await stage.value('select @@auto_increment_increment') == step


@story()
async def keys_of_several_statements_in_one_text(stage):
    step = await stage.value('select @@auto_increment_increment')
    await stage.run(ITEMS)
    insert = "insert into item (name) values ('{}1'), ('{}2'); do 1"
    firsts = [(await stage.run(insert.format('a', 'a'))).results[0].insert_id]
    await stage.fault()
    answer = await stage.client.query(insert.format('b', 'b'))
    assert answer.error == 0
    firsts += [result.insert_id for result in answer.results[:1]]
    table = dict((await stage.rival.must('select id, name from item')).rows)
    assert [table.pop(first + nth * step) for first in firsts for nth in range(2)] == ['a1', 'a2', 'b1', 'b2']
    assert not table


@story('text', 'binary', needs='insert ... returning id')
async def returned_keys(stage, protocol):
    await stage.run(ITEMS, "insert into item values (100, 'first', 0)", 'begin', 'insert into item () values ()', 'rollback', 'begin')
    rows = []
    for values in ("('a')", "('b'), ('c')"):
        insert = f'insert into item (name) values {values} returning n, name, id'
        rows += (await (stage.client.query(insert) if protocol == 'text' else stage.client.execute(insert, []))).rows
    await stage.fault()
    await stage.run('commit')
    assert await stage.table() == {100: 'first', **{key: name for _, name, key in rows}}


@story(needs='insert ... returning id')
async def returned_key_after_a_query(stage):
    answer = await stage.run(ITEMS, 'begin', 'select 1 from item', "insert into item (name) values ('a') returning id")
    await stage.fault()
    await stage.run('commit')
    assert await stage.table() == {answer.rows[0][0]: 'a'}


UPSERTS = {'upsert': "insert into item (name) values ('mine') on duplicate key update id = last_insert_id(id)",
           'replace': "replace into item (name) values ('mine')" + ('' if IS_MYSQL else ' returning id'),
           'ignore': "insert ignore into item (name) values ('mine')"}


@story(*UPSERTS, capabilities=FOUND_ROWS)
async def upsert_whose_key_stays_free(stage, kind):
    answer = await stage.run(ITEMS, 'begin', UPSERTS[kind])
    await stage.fault()
    await stage.run('commit')
    assert await stage.table() == {answer.results[0].insert_id or answer.rows[0][0]: 'mine'}


@story(*UPSERTS, capabilities=FOUND_ROWS)
async def upsert_whose_key_is_taken(stage, kind):
    # The rival's insert waits for the row until the transaction is gone with its server. The sleep delays the replay.
    answer = await stage.run(ITEMS, 'begin', 'select sleep(1)', UPSERTS[kind])
    key = answer.results[0].insert_id or answer.rows[0][0]
    taken = asyncio.create_task(stage.rival.query(f"insert into item (id, name) values ({key}, 'theirs')"))
    await stage.fault()
    committed = await stage.client.query('commit')
    outcome = (committed.error, (await taken).error, await stage.table())
    assert outcome in ((ROLLED_BACK, 0, {key: 'theirs'}), (0, 1062, {key: 'mine'}))


@story()
async def trigger_does_not_take_the_forced_key(stage):
    await stage.run(ITEMS, 'create table tally (id int auto_increment primary key, name char(9) unique, n int)',
                    "insert into tally values (50, 'other', 0)",
                    'create trigger counted after insert on item for each row'
                    " insert into tally (name, n) values ('items', 1) on duplicate key update n = n + 1",
                    'begin', 'insert into item (id) values (50)')
    await stage.fault()
    assert (await stage.run('commit', 'select name, n from tally order by id')).rows == (('other', 0), ('items', 1))


@story()
async def procedure_reads_its_callers_count(stage):
    await stage.run(ITEMS, 'create procedure counted() select row_count()', "insert into item (name) values ('a'), ('b')")
    await stage.fault()
    await stage.expect_unless_mysql('call counted()', ((2,),), SESSION_ENDED)


@story()
async def connection_id(stage):
    told = await stage.value('select connection_id()')
    await stage.run(ITEMS, 'insert into item (n) values (connection_id())')
    await stage.fault()
    assert await stage.value('select connection_id()') == told
    assert (await stage.client.query('select id from item where n = connection_id()')).error == SESSION_ENDED


@story()
async def setting_at_the_beginning_of_a_transaction(stage):
    await stage.run(ITEMS, 'begin', 'set div_precision_increment = @@div_precision_increment + 1', 'insert into item () values ()')
    await stage.fault()
    assert await stage.value('select @@div_precision_increment') == 5


NAMES = ('utf8mb4', 'utf8mb4 collate utf8mb4_unicode_ci', "latin1, @@session.sql_mode = ''", 'utf8mb4, character_set_results = null',
         "utf8mb4, collation_connection = 'utf8mb4_bin'")


@story(*NAMES)
async def collation_of_set_names(stage, names):
    question = 'select @@collation_connection, @@character_set_results'
    told = await stage.run(f'set names {names}', 'begin', question)
    await stage.fault()
    assert (await stage.run(question)).rows == told.rows


@story()
async def savepoint_before_any_table(stage):
    await stage.run(ITEMS, 'set autocommit = 0', 'savepoint one', 'select 1', 'insert into item () values ()')
    await stage.fault()
    await stage.run('rollback to one', 'commit')
    assert await stage.table() == {}


async def perform(endpoints, event, happen):
    """Gives None for each story that has passed, and else its exception."""
    happened, stages, tasks = asyncio.Event(), [], []
    setup = AsyncClient()
    await setup.connect(endpoints[0].port, 'root')
    for number, (function, arguments, capabilities) in enumerate(STORIES.values()):
        await setup.must(f'create database {event}{number}')
        stages.append(stage := Stage(event, capabilities, asyncio.Event(), happened))
        for nth, client in enumerate((stage.client, stage.rival)):
            assert not (await client.connect(endpoints[(number + nth) % 3].port, 'root', '', f'{event}{number}')).error
    for stage, (function, arguments, _) in zip(stages, STORIES.values()):
        tasks.append(asyncio.create_task(function(stage, *arguments)))
        tasks[-1].add_done_callback(lambda _, stage=stage: stage.arrived.set())
    await asyncio.gather(*(stage.arrived.wait() for stage in stages))
    await asyncio.to_thread(happen)
    happened.set()
    outcomes = await asyncio.wait_for(asyncio.gather(*tasks, return_exceptions=True), 120)
    for client in (setup, *(client for stage in stages for client in (stage.client, stage.rival))):
        client.close()
    return dict(zip(STORIES, outcomes))


@pytest.fixture(scope='module')
def nodes(shared_place):
    """The sidecars, and the endpoints."""
    # The stories are about sessions that change their server, so an idle transaction that only reads is not left on a drained one.
    with (services(shared_place, **options_of_servers(shared_place)) as external,
          running_endpoints(external.cluster, idle_read_timeout='0') as running):
        yield external, running


@pytest.fixture(scope='module', params=['drain', 'kill'])
def outcomes(request, nodes):
    external, running = nodes
    cluster, former = external.cluster, writer(running)
    node = int(former[1:])

    def happen():
        if request.param == 'drain':
            drain(cluster, node)
        else:
            cluster.kill(node)
            external.end_sidecar(node)
            survivor = node % 3 + 1
            until(lambda: cluster.status(survivor, 'wsrep_cluster_size') == '2', 'the cluster has two members')

    yield asyncio.run(perform(running, request.param, happen))
    if request.param == 'drain':
        drain(cluster, node, '--off')


@pytest.mark.full
@pytest.mark.parametrize('name', STORIES)
def test_story_is_as_on_one_server(outcomes, name):
    if outcomes[name] is not None:
        raise outcomes[name]
