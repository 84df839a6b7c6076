# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""What triggers, routines and dynamic SQL leave in a session is kept, or the session gets an error.

A story runs in a database of its own, whose programs are defined at a server's own port just before. All stories share one drain and one
kill. No test here may drop a program: an endpoint that has missed it rightly doubts all sessions of that time.
"""
import asyncio
from typing import NamedTuple

import pytest

from endpoint.program_texts import INSERT, LOCK, ROLLED_BACK, SESSION_ENDED, ZONE, define, function, procedure, trigger
from rig.async_client import AsyncClient
from rig.endpoints import drain, writer
from rig.server_kind import IS_MYSQL, is_understood

# With its binary log, MySQL otherwise takes only functions that are declared as harmless.
pytestmark = [pytest.mark.full, pytest.mark.usefixtures('patient_endpoints'),
              pytest.mark.mysql_settings(log_bin_trust_function_creators='ON')]
HOLDS_LOCK = 'select is_used_lock(database()) is not null'
FAIL = "signal sqlstate '45000'"
ALWAYS, AFTER_DRAIN, NEVER = ('drain', 'kill'), ('drain',), ()


class Story(NamedTuple):
    """After the `statements`, of which those with an exclamation mark fail, the `question` gets the `answer` or error 1927."""
    definitions: tuple
    statements: tuple
    question: str
    answer: object
    survives: tuple


# The ways in which a statement reaches a body: the definitions, and the statement.
WAYS = {
    'procedure': lambda body: ((procedure(body),), 'call p()'),
    'failed-procedure': lambda body: ((procedure(f'{body}; {FAIL}'),), '!call p()'),
    'trigger': lambda body: ((trigger(body),), INSERT),
    'trigger-of-routine': lambda body: ((procedure(body, 'q'), trigger('call q()'), procedure(INSERT)), 'call p'),
    'view': lambda body: ((function(body), 'create view v as select f() as one'), 'select * from v'),
    'block': lambda body: ((), f'begin not atomic {body}; end'),
    'dynamic': lambda body: ((), f'execute immediate concat("", "{body}")'),
    'prepared': lambda body: ((procedure(f'set @s = concat("", "{body}"); prepare s from @s; execute s; drop prepare s'),), 'call p()'),
}
# What a body leaves: the body, the question, its answer, and the events that the session survives.
STATES = {
    'into': ('select 7 into @n', 'select @n', 7, AFTER_DRAIN),
    'system-variable': (ZONE, "select @@time_zone = '+01:00'", 1, AFTER_DRAIN),
    'temporary-table': ('create temporary table x select 7 as n', 'select n from x', 7, NEVER),
    'lock': (LOCK, HOLDS_LOCK, 1, NEVER),
}
STORIES = {f'{state}-by-{way}': Story(reach(body)[0], (reach(body)[1],), *rest)
           for state, (body, *rest) in STATES.items() for way, reach in WAYS.items()}

HARMLESS = {
    'locals': 'declare a, b int default 1; select 2 into a; set b = a + @outer',
    'cursor': 'declare a, done int default 0; declare c cursor for select 1; declare continue handler for not found set done = 1; open c;'
              ' l: loop fetch c into a; if done then leave l; end if; end loop; close c',
    'sql-mode': "set sql_mode = 'NO_ZERO_DATE'",
    'own-temporary-table': 'create temporary table x select 1 as n; drop temporary table x',
    'own-lock': "if get_lock('own', 9) then do release_lock('own'); end if",
}
STORIES |= {f'{name}-in-{way}': Story(WAYS[way](body)[0], ('set @outer = 7', WAYS[way](body)[1]), 'select @outer', 7, ALWAYS)
            for name, body in HARMLESS.items() for way in ('procedure', 'trigger', 'view')}
STORIES |= {
    'failed-call': Story((procedure(FAIL),), ('!call p()', '!call missing()'), 'select 7', 7, ALWAYS),
    'function': Story((function('do 1'),), ('select f()',), 'select f()', 1, ALWAYS),
    'routine-of-another-schema': Story((), ("select length(sys.format_bytes(1))",), 'select 7', 7, ALWAYS),
    'routine-of-another-mode': Story(("set sql_mode = 'ORACLE'", 'create procedure p as a int := 1; begin a := 2; end'), ('call p()',),
                                     'select 7', 7, ALWAYS),
    'literal-dynamic-sql': Story((procedure("prepare s from 'delete from t'; execute s; deallocate prepare s"),),
                                 ('call p()', f"execute immediate '{INSERT}'"), 'select count(*) from t', 1, ALWAYS),
    'built-dynamic-sql': Story((procedure("prepare s from concat('delete ', 'from t'); execute s; deallocate prepare s"),), ('call p()',),
                               'select 7', 7, AFTER_DRAIN),
    'literal-prepare': Story((procedure(f"prepare s from '{INSERT}'; execute s; deallocate prepare s"),), ('call p()',),
                             'select count(*) from t', 1, ALWAYS),
    'definition-without-call': Story((), (procedure(f'{LOCK}; set @n = 1'),), 'select 7', 7, ALWAYS),
    'trigger-not-fired': Story((trigger(LOCK), 'create table u (id int primary key)'), ('select * from t', 'insert into u values (1)'),
                               HOLDS_LOCK, 0, ALWAYS),
    'branch-not-taken': Story((procedure(f'if 0 then {LOCK}; create temporary table x (n int); end if'),), ('call p()',), HOLDS_LOCK, 0,
                              AFTER_DRAIN),
    'failure-before-drop': Story((procedure(f'create temporary table x select 7 as n; {FAIL}; drop temporary table x'),), ('!call p()',),
                                 'select n from x', 7, NEVER),
    'variable-set-back': Story((procedure("set @@time_zone = 'SYSTEM'"),), ("set time_zone = '+02:00'", 'call p()'),
                               "select @@time_zone = 'SYSTEM'", 1, AFTER_DRAIN),
    'clock-stopped-by-dynamic-sql': Story((), ("execute immediate concat('set @@timestamp', ' = 5')",), 'select unix_timestamp()', 5,
                                          AFTER_DRAIN),
    'seed-of-dynamic-sql': Story((), ("execute immediate concat('set @@rand_seed1 = 1, ', '@@rand_seed2 = 2')",),
                                 'select floor(rand() * 1073741823 + 0.5) = 5', 1, AFTER_DRAIN),
    'variable-of-a-default': Story(('create table u (id int primary key, n int default (@n := 7))',), ('insert into u (id) values (1)',),
                                   'select @n', 7, AFTER_DRAIN),
    'counting-trigger-in-transaction': Story((trigger('set @n = @n + 1'),), ('set @n = 0', 'begin', INSERT), 'select @n', 1, NEVER),
    'harmless-trigger-in-transaction': Story((trigger('set new.n = @n'),), ('set @n = 7', 'begin', INSERT), 'select n from t', 7, ALWAYS),
    'unreplicated-write': Story((), ('set wsrep_on = off', INSERT), 'select count(*) from t', 1, NEVER),
}
NUMBERED = ('create sequence s nocache', 'create table u (id int primary key default nextval(s))')
ASKS_DYNAMICALLY = "execute immediate concat('select last', 'val(s)')"
STORIES |= {
    'lastval-of-default': Story(NUMBERED, ('insert into u () values ()',), 'select lastval(s)', 1, NEVER),
    'lastval-of-view': Story((*NUMBERED, 'create view v as select nextval(s) as n'), ('select * from v',), 'select lastval(s)', 1, NEVER),
    'lastval-in-function': Story((*NUMBERED, 'create function f() returns int return lastval(s)'), ('insert into u () values ()',),
                                 'select f()', 1, NEVER),
    'lastval-drawn-again': Story(NUMBERED, ('insert into u () values ()',),
                                 'insert into u () values () / select lastval(s) in (select id from u where id > 1)', 1, ALWAYS),
    'lastval-in-default': Story((*NUMBERED, 'create table w (id int primary key, u int default lastval(s))'),
                                ('insert into u () values ()',), 'insert into w (id) values (1) / select u from w', 1, NEVER),
    'lastval-in-dynamic-sql': Story(NUMBERED, ('insert into u () values ()',), ASKS_DYNAMICALLY, 1, NEVER),
    'lastval-of-nextval-in-dynamic-sql': Story(NUMBERED, ('select nextval(s)',), ASKS_DYNAMICALLY, 1, NEVER),
    'dynamic-sql-without-a-draw': Story(NUMBERED, (INSERT,), ASKS_DYNAMICALLY, None, ALWAYS),
    'lastval-never-drawn': Story(NUMBERED, ('select * from u',), 'select lastval(s) is null', 1, ALWAYS),
}
STORIES = {name: story for name, story in STORIES.items() if is_understood(story)}


async def connected(endpoint, database):
    client = AsyncClient()
    assert not (await client.connect(endpoint.port, 'root', '', database)).error
    return client


async def ask(client, question):
    """The first value of the last statement, or the first error."""
    for statement in question.split(' / '):
        answer = await client.query(statement)
        if answer.error:
            return f'error {answer.error}'
    return answer.rows[0][0] if answer.rows else None


async def perform(endpoints, event):
    """Gives what each story's question was answered with after the event."""
    cluster, former = endpoints[0].cluster, writer(endpoints)
    node, clients = int(former[1:]), {}
    for number, (name, story) in enumerate(STORIES.items()):
        define(cluster, node, f'{event}{number}', *story.definitions)
        clients[name] = await connected(endpoints[number % 3], f'{event}{number}')
        for statement in story.statements:
            answer = await clients[name].query(statement.removeprefix('!'))
            assert bool(answer.error) == statement.startswith('!'), f'{name}: {statement}: {answer}'
    prepared = await connected(endpoints[0], f'{event}0')
    await prepared.must("set names latin1, sql_mode = 'PIPES_AS_CONCAT'")
    told = (await prepared.execute("select length('ä' || 'b'), char_length('ä')", [])).rows
    await prepared.must("set names utf8mb4, sql_mode = ''")
    opened = await connected(endpoints[0], f'{event}0')
    body = f'start transaction; insert into t values (9, 9); {FAIL}'
    for statement in (procedure(body, 'opens'), 'call opens()') if IS_MYSQL else (f'begin not atomic {body}; end',):
        await opened.query(statement)

    if event == 'drain':
        drain(cluster, node)
    else:
        cluster.kill(node)
    writer(endpoints, former)

    answers = {name: await ask(client, STORIES[name].question) for name, client in clients.items()}
    answers['prepared'] = (told, (await prepared.execute("select length('ä' || 'b'), char_length('ä')", [])).rows,
                           await ask(prepared, "select char_length('ä') + (1 || 1)"))
    answers['opened'] = await ask(opened, 'commit')
    for client in (prepared, opened, *clients.values()):
        client.close()
    if event == 'drain':
        drain(cluster, node, '--off')
    return answers


@pytest.fixture(scope='module', params=['drain', 'kill'])
def after(request, shared_endpoints):
    """The event and the answers. The kill comes last, since it leaves the cluster a node short."""
    return request.param, asyncio.run(perform(shared_endpoints, request.param))


@pytest.mark.parametrize('name', STORIES)
def test_session_keeps_its_state_or_gets_an_error(after, name):
    event, answers = after
    assert answers[name] == (STORIES[name].answer if event in STORIES[name].survives else f'error {SESSION_ENDED}')


def test_prepared_statement_keeps_its_sql_mode_and_character_set(after):
    assert after[1]['prepared'] == (((3, 2),), ((3, 2),), 2)


def test_transaction_that_a_failed_block_left_open_is_not_lost_in_silence(after):
    assert after[1]['opened'] == f'error {ROLLED_BACK}'
