# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""What the scrub must notice, and `carillon repair` must do, with either kind of server. A subclass supplies `nodes` and `restart`."""
import time
import urllib.request
from contextlib import contextmanager
from functools import partial

import pytest

from consistency.planted_differences import errors_of_repair
from rig import check, repair, until
from rig.check import on_one_node, writing
from tiers import SEED

ROWS = 1000
OTHER_SESSIONS = "select id from information_schema.processlist where user in ('root', 'mysql') and command = 'Sleep'"


def increment(choices):
    """Clients write the rows with even ids."""
    return [f'update stock set amount = amount + 1 where id = {2 * choices.randrange(ROWS // 2)}']


def total(nodes, node):
    nodes.drained(node)
    return nodes.sql(node, 'select sum(amount) from shop.stock where id % 2 = 0')[0][0]


def differences(nodes, node=1):
    return repair.overview(nodes, node)['scrub']['differences']


def metrics(nodes, node):
    with urllib.request.urlopen('http://%s:%d/metrics' % nodes.http(node), timeout=30) as answer:
        return answer.read().decode()


@contextmanager
def no_lost_write(nodes, writers=(1, 2, 3)):
    """A commit whose connection breaks has an unknown outcome, so the sum may be higher by these."""
    before = total(nodes, 1)
    with writing(nodes, 'shop', increment, writers, 0.02) as clients:
        yield
    acknowledged = sum(client.commits for client in clients)
    sums = {total(nodes, node) - before for node in nodes.nodes}
    assert len(sums) == 1 and acknowledged <= sums.pop() <= acknowledged + sum(client.broken for client in clients)


class RepairScenarios:
    @pytest.fixture(autouse=True)
    def sql(self, nodes):
        """Runs statements on n1, in a database `shop` that exists for one test, and has the table `stock`."""
        def run(*statements):
            return nodes.sql(1, *statements, database='shop')
        nodes.sql(1, 'create database shop charset utf8mb4')
        run('create table stock (id int primary key, amount int, name varchar(20))',
            f"insert into stock select n, 0, concat('item ', n) from {check.numbers(ROWS)}")
        yield run
        nodes.sql(1, 'drop database shop')

    def test_scrub_names_a_difference_until_it_is_repaired(self, nodes):
        on_one_node(nodes, 3, "update shop.stock set name = 'it''s odd' where id = 417", 'delete from shop.stock where id = 5')
        with repair.scrubbing(nodes, 'PT10S'):
            until(lambda: all(differences(nodes, node) == ['shop.stock'] for node in nodes.nodes), 'all nodes know the difference', 90)
            problem = repair.overview(nodes, 2)['problems'][0]
            assert (problem['level'], problem['code'], problem['node'], problem['text'], problem['command']) == (
                'error', 'different', 'n3', 'The rows of shop.stock differ on n3 from the other nodes.', 'carillon repair')
            assert 'carillon_difference{kind="rows",name="shop.stock"} 1' in metrics(nodes, 2)
            last_equal = repair.overview(nodes)['scrub']['equalMs']

            outcome = repair.run(nodes, 'repair', '--yes', node=2)
            assert outcome.status == 0 and 'REWRITE   shop.stock on n3: 1 row there, 2 rows on n1' in outcome.said, outcome.said
            assert "VALUES (417, 0, _binary'it''s odd');" in repair.saved(outcome)
            assert nodes.sql(3, 'select name from shop.stock where id in (5, 417) order by id') == (('item 5',), ('item 417',))
            until(lambda: repair.overview(nodes, 3)['scrub']['equalMs'] > last_equal, 'the scrub has found the nodes equal', 90)
            found = repair.overview(nodes, 3)
            problems = [each for each in found['problems'] if each['code'] != 'scrub-overdue']  # so short a period needs a fast machine
            assert (problems, found['scrub']['differences'], found['scrub']['equalNodes']) == ([], [], ['n1', 'n2', 'n3'])

    @pytest.mark.full
    def test_ddl_and_unreplicated_writes_are_compared_without_a_round(self, nodes, sql):
        sql('create table edited (id int primary key)')
        began_ms = time.time() * 1000
        with repair.scrubbing(nodes, 'PT3M'):
            assert repair.run(nodes, 'check').status == 0  # which counts as a round
            until(lambda: repair.overview(nodes, 2)['scrub']['equalMs'] >= began_ms, 'the other nodes know the result')
            until(lambda: 'next round' in repair.overview(nodes)['scrub']['sentence'], 'the scrub has nothing to do', 90)
            on_one_node(nodes, 2, 'create view shop.odd as select 1', 'insert into shop.edited values (1)')
            sql('create view plain as select 1')
            until(lambda: sorted(differences(nodes)) == ['shop.edited', 'shop.odd'], 'both differences are known', 60)
            on_one_node(nodes, 2, 'delete from shop.edited', 'drop view shop.odd')
            sql('drop view plain')
            until(lambda: not differences(nodes), 'both differences are gone', 60)

    @pytest.mark.long
    def test_round_continues_within_a_table_after_a_pause(self, nodes, sql):
        sql('create table large (id int primary key, v int)', f'insert into large select n, 0 from {check.numbers(100000)}')

        def rows_read():
            return int(nodes.status(2, 'Handler_read_next'))
        began_ms, before = time.time() * 1000, rows_read()
        with repair.scrubbing(nodes, 'PT1S', load=3):
            until(lambda: rows_read() > before + 40000, 'the round is within the table', 300)
            with nodes.connect(3) as backup:
                backup.cursor().execute('flush tables with read lock')
                until(lambda: "until n3 is synced" in repair.overview(nodes)['scrub']['sentence'], 'the scrub pauses', 60)
                until(lambda: nodes.sql(2, f'select count(*) from ({OTHER_SESSIONS}) s') == ((0,),), 'its sessions have ended', 90)
            paused_at = rows_read()
            for node in nodes.nodes:
                repair.ask(nodes, node, 'set carillon.scrub.period=PT1M')
            until(lambda: repair.overview(nodes)['scrub']['equalMs'] >= began_ms, 'the round has ended', 300)
            assert rows_read() - paused_at < 90000

    @pytest.mark.full
    def test_nothing_is_repaired_unasked(self, nodes):
        on_one_node(nodes, 2, 'update shop.stock set amount = 9 where id = 1')
        on_one_node(nodes, 3, 'update shop.stock set amount = 8 where id = 1', 'update shop.stock set amount = 7 where id = 3')
        before = [repair.dump(nodes, node, 'shop') for node in nodes.nodes]
        for options, status, words in (((), 1, 'only with --yes'), (('--dry-run', '--yes'), 1, 'UNDECIDED'),
                                       (('--yes', '--from', 'n9'), 3, 'the nodes are n1, n2, n3'),
                                       (('--yes', '--save-to', nodes.socket(1)), 3, 'cannot be written (it exists)')):
            outcome = repair.run(nodes, 'repair', *options)
            assert outcome.status == status and words in outcome.said, outcome.said
        assert [repair.dump(nodes, node, 'shop') for node in nodes.nodes] == before

        outcome = repair.run(nodes, 'repair', '--yes', '--from', 'n3', '--table', 'shop.stock')
        assert outcome.status == 0 and 'VALUES (1, 9,' in repair.saved(outcome), outcome.said
        assert [repair.dump(nodes, node, 'shop') for node in nodes.nodes] == [before[2]] * 3

    @pytest.mark.full
    def test_rows_are_repaired_between_rows_that_clients_write(self, nodes):
        on_one_node(nodes, 3, 'delete from shop.stock where id % 20 = 1', 'update shop.stock set amount = -5 where id % 2 and id > 300')
        with no_lost_write(nodes):
            outcome = repair.run(nodes, 'repair', '--yes')
        assert outcome.status == 0 and repair.saved(outcome).count(', -5, ') >= 315, outcome.said
        assert (repair.differences_of_dumps(nodes, 'shop'), [nodes.healthy(node) for node in nodes.nodes]) == ([], [True] * 3)

    @pytest.mark.full
    def test_keys_and_generated_columns_do_not_stand_in_the_way(self, nodes, sql):
        sql('create table seat (id int auto_increment primary key, guest int unique, s int as (guest * 2) stored, v int as (guest + 1))',
            "set sql_mode = 'NO_AUTO_VALUE_ON_ZERO'", f'insert into seat (id, guest) select n, n from {check.numbers(100)}',
            'create table part (id int primary key, stock int, foreign key (stock) references stock (id) on delete cascade)',
            'insert into part values (1, 7)')
        on_one_node(nodes, 2, 'update seat set guest = -1 where id = 0', 'update seat set guest = 0 where id = 90',
                    'update seat set guest = 90 where id = 0', 'update stock set amount = 1 where id = 7', database='shop')
        outcome = repair.run(nodes, 'repair', '--yes')
        assert outcome.status == 0 and repair.saved(outcome), outcome.said
        assert (repair.differences_of_dumps(nodes, 'shop'), nodes.sql(2, 'select * from shop.part')) == ([], ((1, 7),))

    @pytest.mark.full
    def test_snapshot_comes_from_the_chosen_node_after_the_rows_are_saved(self, nodes, sql):
        sql('create trigger counts before insert on stock for each row set new.amount = new.amount + 1')
        on_one_node(nodes, 1, "update shop.stock set name = 'right' where id = 1")
        on_one_node(nodes, 3, 'create table shop.own (id int primary key)', 'insert into shop.own values (42)')
        for options, words in ((('--from', 'n1', '--rows-only'), '--rows-only forbids'), ((), 'by that of n2'),
                               (('--from', 'n1', '--database', 'shop'), 'without --database')):
            outcome = repair.run(nodes, 'repair', '--dry-run', *options)
            assert outcome.status == 1 and words in outcome.said, outcome.said
        with no_lost_write(nodes, [1]):
            outcome = repair.run(nodes, 'repair', '--yes', '--from', 'n1', node=3, restart=partial(self.restart, nodes))
        assert outcome.status == 0 and 'because the table has a trigger' in outcome.said, outcome.said
        kept = repair.saved(outcome)
        assert "VALUES (1, 0, _binary'item 1');" in kept and 'INSERT INTO `shop`.`own` (`id`) VALUES (42);' in kept
        assert repair.differences_of_dumps(nodes, 'shop') == []
        assert nodes.sql(3, 'select name from shop.stock where id = 1') == (('right',),)

    @pytest.mark.parametrize(('seed', 'each', 'with_snapshot'), [
        pytest.param(1, 20, False, marks=pytest.mark.full),
        *(pytest.param(SEED, 100, with_snapshot, marks=pytest.mark.soak) for with_snapshot in (False, True))])
    def test_planted_differences_are_repaired_while_clients_write(self, nodes, seed, each, with_snapshot):
        restart = partial(self.restart, nodes) if with_snapshot else None
        with no_lost_write(nodes, [1, 2] if with_snapshot else [1, 2, 3]):
            assert errors_of_repair(nodes, seed, each, restart) == []
