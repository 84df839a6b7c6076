# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""An event runs once, on the writer. These tests take the fixture `servers`, a cluster of MariaDB or of MySQL whose schedulers are on."""
import itertools
import shutil
import signal

import pytest

from replication.generated_keys import settle
from rig import until
from rig.endpoints import drain

TICKS = 'create table ticks (id int auto_increment primary key, event char(9), node char(2), second bigint)'
EVERY_SECOND = 'on schedule every 1 second'
SCHEDULERS = "select count(*) from information_schema.processlist where user = 'event_scheduler'"
EVENTS = ('select event_name, status, definer, event_definition, character_set_client, collation_connection, event_comment '
          'from information_schema.events where event_schema = database() order by 1')


def tick(event):
    return f"insert into ticks (event, node, second) values ('{event}', @@wsrep_node_name, unix_timestamp())"


def ask(servers, node, *statements):
    servers.drained(node)
    return servers.sql(node, 'use ev', *statements)


def begin(servers, *statements, node=1):
    servers.sql(node, 'drop database if exists ev', 'create database ev character set utf8mb4', 'use ev', TICKS, *statements)


def runners(servers, node, runs=3, event='clock'):
    """The nodes of the next runs."""
    newest = ask(servers, node, 'select ifnull(max(id), 0) from ticks')[0][0]
    query = f"select node from ticks where event = '{event}' and id > {newest}"
    until(lambda: len(ask(servers, node, query)) >= runs, f'the event has run {runs} times', 60, 0.2)
    return sorted({int(name[1]) for name, in ask(servers, node, query)})


def writer(servers, node, former=0):
    found = []
    until(lambda: found.append(runners(servers, node, 2)) or found[-1] != [former] and len(found[-1]) == 1, 'one node runs the event', 60)
    return found[-1][0]


def another(servers, *nodes):
    return next(node for node in servers.nodes if node not in nodes)


def require_turns(servers, node, turns):
    """Each node has ended its runs before the next one began."""
    rows = ask(servers, node, "select node, second from ticks where event = 'clock' order by second")
    assert [int(name[1]) for name, _ in itertools.groupby(name for name, _ in rows)] == turns
    assert all(before[1] < after[1] for before, after in zip(rows, rows[1:]) if before[0] != after[0])


def test_event_has_its_status_on_all_nodes_and_runs_on_one(servers):
    begin(servers, f'create event clock {EVERY_SECOND} do {tick("clock")}', f'create event idle {EVERY_SECOND} disable do {tick("idle")}',
          'set names latin1', f"create event latin {EVERY_SECOND} do insert into ticks (event) values ('é')".encode('latin1'), node=3)
    ask(servers, 2, "alter event idle comment 'still off'")
    first, *others = (ask(servers, node, EVENTS) for node in servers.nodes)
    assert [row[:2] for row in first] == [('clock', 'ENABLED'), ('idle', 'DISABLED'), ('latin', 'ENABLED')]
    assert others == [first, first]
    assert len(runners(servers, 1)) == 1
    assert ask(servers, 1, 'select distinct event from ticks order by 1') == (('clock',), ('é',))
    assert [ask(servers, node, 'select @@event_scheduler') for node in servers.nodes] == [(('ON',),)] * 3


@pytest.mark.full
def test_event_follows_the_writer_and_no_completed_one_runs_again(servers):
    begin(servers, f'create event clock {EVERY_SECOND} do {tick("clock")}', "create user if not exists owner", 'grant all on ev.* to owner')
    first = writer(servers, 1)
    second = another(servers, first)
    ask(servers, second, f'create event dropped on schedule at now() + interval 1 second do {tick("dropped")}', 'set names latin1',
        f'create definer = owner event `képt` on schedule at now() + interval 1 second on completion preserve '
        f'do {tick("képt")}'.encode('latin1'))
    before = ask(servers, second, EVENTS)[-1]
    until(lambda: len(ask(servers, second, EVENTS)) == 2, 'the event that has run is dropped')
    until(lambda: ask(servers, second, "select 1 from ticks where event = 'képt'"), 'the other event has run')
    assert [ask(servers, node, EVENTS)[-1] for node in servers.nodes] == [(before[0], 'DISABLED', *before[2:])] * 3

    drain(servers, first)
    second = writer(servers, first, first)
    drain(servers, first, '--off')
    servers.kill(second)
    until(lambda: servers.status(first, 'wsrep_cluster_size') == '2', 'the others have noticed the death')
    third = writer(servers, first, second)
    servers.start(second)
    assert runners(servers, second) == [third]
    require_turns(servers, second, [first, second, third])
    assert ask(servers, second, "select event from ticks where event <> 'clock' order by 1") == (('dropped',), ('képt',))


@pytest.mark.full
def test_event_that_has_ended_is_disabled_on_all_nodes(servers):
    begin(servers, f'create event brief {EVERY_SECOND} starts now() + interval 1 second ends now() + interval 5 second '
                   f'on completion preserve do {tick("brief")}')
    until(lambda: [ask(servers, node, EVENTS)[0][1] for node in servers.nodes] == ['DISABLED'] * 3, 'all nodes have disabled the event')


@pytest.mark.full
def test_events_whose_last_run_nobody_has_made_keep_no_other_from_running(servers):
    begin(servers, 'create event daily on schedule every 1 day do do 0', f'create event clock {EVERY_SECOND} do {tick("clock")}')
    first = writer(servers, 1)
    ask(servers, first, 'set global event_scheduler = off')
    until(lambda: ask(servers, first, SCHEDULERS) == ((0,),), 'the scheduler has stopped')
    begun = 'starts now() + interval 2 second ends now() + interval'
    schedules = {'hour_1': f"every '1:30' hour_minute {begun} 89 minute", 'hour_2': f"every '1:30' hour_minute {begun} 91 minute",
                 'month_1': f'every 1 quarter {begun} 80 day', 'month_2': f'every 1 quarter {begun} 100 day',
                 'second_1': f'every 1 second {begun} 3 second'}
    ask(servers, first, "set time_zone = '+13:00'",
        *(f'create event {name}{end} on schedule {schedule} on completion {completion} do {tick(name)}'
          for name, schedule in schedules.items() for end, completion in (('_kept', 'preserve'), ('', 'not preserve'))))
    (created,), = ask(servers, first, 'select unix_timestamp()')
    until(lambda: ask(servers, first, 'select unix_timestamp()')[0][0] > created + 3, 'the first runs were due')
    ask(servers, first, 'set global event_scheduler = on')
    assert runners(servers, first) == [first]
    enabled = ['clock', 'daily', 'hour_2', 'hour_2_kept', 'month_2', 'month_2_kept']
    expected = dict.fromkeys(enabled, 'ENABLED') | dict.fromkeys(['hour_1_kept', 'month_1_kept', 'second_1_kept'], 'DISABLED')
    assert [dict(row[:2] for row in ask(servers, node, EVENTS)) for node in servers.nodes] == [expected] * 3
    assert ask(servers, first, 'select distinct event from ticks') == (('clock',),)


@pytest.mark.full
def test_return_of_a_killed_writer_repeats_no_run(servers):
    begin(servers, f'create event clock {EVERY_SECOND} do {tick("clock")}')
    first = writer(servers, 1)
    other = another(servers, first)
    ask(servers, first, f'create event daily on schedule every 1 day do {tick("daily")}')
    until(lambda: ask(servers, other, "select 1 from ticks where event = 'daily'"), 'the event has run')
    assert runners(servers, other) == [first]
    servers.kill(first)
    until(lambda: servers.status(other, 'wsrep_cluster_size') == '2', 'the others have noticed the death')
    second = writer(servers, other, first)
    servers.start(first)
    assert runners(servers, first) == [second]
    assert servers.status(first, 'wsrep_replicated') == '0'

    servers.stop(first)
    (servers.directory(first) / 'data.carillon/shared-events').unlink()
    servers.start(first)
    until(lambda: int(servers.status(first, 'wsrep_replicated')) >= 2, 'the node has told the others of its events')
    assert runners(servers, first) == [second]
    assert ask(servers, first, "select count(*) from ticks where event = 'daily'") == ((1,),)


@pytest.mark.full
def test_server_that_stood_still_makes_up_for_no_run(servers):
    begin(servers, f'create event clock {EVERY_SECOND} do {tick("clock")}')
    first = writer(servers, 1)
    other = another(servers, first)
    servers.signal(first, signal.SIGSTOP)
    try:
        second = writer(servers, other, first)
    finally:
        servers.signal(first, signal.SIGCONT)
    servers.await_healthy()
    assert runners(servers, first) == [second]
    require_turns(servers, first, [first, second])


@pytest.mark.full
def test_node_with_a_snapshot_can_run_the_events(servers):
    begin(servers, f'create event clock {EVERY_SECOND} do {tick("clock")}', f'create event idle {EVERY_SECOND} disable do {tick("idle")}')
    first = writer(servers, 1)
    joiner = another(servers, first, 1)
    servers.stop(joiner)
    shutil.rmtree(servers.directory(joiner) / 'data')
    servers.start(joiner, '--server-id=77')
    assert ask(servers, joiner, EVENTS) == ask(servers, first, EVENTS)
    assert runners(servers, joiner) == [first]
    others = [another(servers, first, joiner), first]
    for node in others:
        drain(servers, node)
    assert writer(servers, joiner, first) == joiner
    for node in others:
        drain(servers, node, '--off')


@pytest.mark.full
def test_scheduler_is_turned_off_and_on_at_the_writer(servers):
    begin(servers, f'create event clock {EVERY_SECOND} do {tick("clock")}')
    first = writer(servers, 1)
    ask(servers, first, 'set global event_scheduler = off')
    until(lambda: all(ask(servers, node, SCHEDULERS) == ((0,),) for node in servers.nodes), 'no scheduler runs')
    assert ask(servers, first, 'select @@event_scheduler') == (('OFF',),)
    for node in servers.nodes:
        ask(servers, node, 'set global event_scheduler = on')
    assert runners(servers, first) == [first]


@pytest.mark.full
def test_writer_runs_the_events_if_only_another_node_has_the_scheduler_on(servers):
    begin(servers, f'create event clock {EVERY_SECOND} do {tick("clock")}')
    first = writer(servers, 1)
    silent = another(servers, first)
    servers.stop(silent)
    servers.start(silent, '--event-scheduler=OFF')
    others = [another(servers, first, silent), first]
    for node in others:
        drain(servers, node)
    assert writer(servers, silent, first) == silent
    for node in others:
        drain(servers, node, '--off')
    servers.stop(silent)
    servers.start(silent)


@pytest.mark.full
def test_event_runs_where_it_was_enabled_while_a_member_has_no_scheduler(servers):
    begin(servers, f'create event clock {EVERY_SECOND} do {tick("clock")}')
    servers.stop(2)
    servers.start(2, '--event-scheduler=DISABLED')
    enabled = "select count(*) from information_schema.events where event_schema = 'ev' and status = 'ENABLED'"
    until(lambda: sum(ask(servers, node, enabled)[0][0] for node in (1, 3)) == 1, 'the event is enabled on one node')
    writer(servers, 1)
    for node in 1, 3:
        ask(servers, node, f'create event of_{node} {EVERY_SECOND} do {tick(f"of_{node}")}')
        assert runners(servers, 1, event=f'of_{node}') == [node]
    servers.stop(2)
    servers.start(2)
    until(lambda: all(ask(servers, node, enabled) == ((3,),) for node in servers.nodes), 'the events are enabled on all nodes')


@pytest.mark.full
def test_restart_in_order_sends_no_statement(servers):
    begin(servers, 'create event rare on schedule every 1 day starts now() + interval 1 day do do 0')
    servers.stop(2)
    servers.start(2)
    for node in 1, 3:
        drain(servers, node)
    until(lambda: ask(servers, 2, SCHEDULERS) == ((1,),), 'the restarted node runs the events')
    for node in 1, 3:
        drain(servers, node, '--off')
    assert servers.status(2, 'wsrep_replicated') == '0'


def require_one_runner_beside(servers, start_released):
    """Node 2 runs the last release for a while, which runs each event that is enabled there."""
    begin(servers, f'create event clock {EVERY_SECOND} do {tick("clock")}')
    servers.stop(2)
    start_released(2)
    servers.await_healthy()
    enabled = "select count(*) from information_schema.events where event_schema = 'ev' and status = 'ENABLED'"
    until(lambda: sum(ask(servers, node, enabled)[0][0] for node in servers.nodes) == 1, 'the event is enabled on one node')
    writer(servers, 1)
    ask(servers, 2, f'create event old {EVERY_SECOND} do {tick("old")}')
    ask(servers, 3, f'create event new {EVERY_SECOND} do {tick("new")}', f'create event idle {EVERY_SECOND} disable do {tick("idle")}')
    assert (runners(servers, 1, event='old'), runners(servers, 1, event='new')) == ([2], [3])

    servers.stop(2)
    servers.start(2)
    until(lambda: all(ask(servers, node, enabled) == ((3,),) for node in servers.nodes), 'the events are enabled on all nodes')
    settle(servers)
    now = writer(servers, 1)
    assert (runners(servers, 1, event='old'), runners(servers, 1, event='new')) == ([now], [now])
    assert ask(servers, 1, "select 1 from ticks where event = 'idle'") == ()
