# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Tables that foreign keys and triggers tie to a DDL statement. An applier that locked one of its tables would crash the server."""
import pymysql
import pytest

from rig import LogTail, check, until
from schema_changes import shop
from schema_changes.shop import HELD, Client, Sales

CASCADE = 'on delete cascade on update cascade'
ROWS = 5000
LOCK_WAIT_TIMEOUT, DEADLOCK = 1205, 1213
SCHEMA = (
    'create table region (id int primary key, n int)',
    f'create table `störe-1` (id int primary key, n int, region int, foreign key (region) references region (id) {CASCADE})',
    f'create table shelf (id int primary key, n int, store int, foreign key (store) references `störe-1` (id) {CASCADE})',
    'create table label (id int primary key, n int, shelf int, foreign key (shelf) references shelf (id))',
    'create table price (id int primary key, n int, shelf int)',
    'create table log (n int)',
    'create table maker (id int primary key, n int)',
    f'create table brand (id int primary key, n int, maker int, foreign key (maker) references maker (id) {CASCADE})',
    'create trigger reads_price before update on brand for each row set new.n = (select n from price where id = 1)',
    'create trigger logs_brand after delete on brand for each row insert into log values (old.id)',
    *(f'insert into {table} select seq, 0 from seq_1_to_{ROWS}' for table in ('region', 'maker')),
    *(f'insert into {table} select seq, 0, seq from seq_1_to_{ROWS}' for table in ('`störe-1`', 'shelf', 'brand')),
    *(f'insert into {table} select seq, 0, seq from seq_1_to_{ROWS // 2}' for table in ('label', 'price')),
    f'insert into log select seq from seq_1_to_{ROWS}',
)
TABLES = ('region', '`störe-1`', 'shelf', 'label', 'price', 'log', 'maker', 'brand')
# `maker` cascades into a table with triggers, so its appliers may lock any table.
HELD_BY = {'label': {'region', '`störe-1`', 'shelf', 'label', 'maker'}, 'price': {'price', 'maker'},
           'region': {'region', '`störe-1`', 'shelf', 'maker'}}
# `sign` is another child of the parent of `label`, and a trigger of `visit` could write to `label`.
NEIGHBOURS = (
    f'create table sign (id int primary key, n int, shelf int, foreign key (shelf) references shelf (id) {CASCADE})',
    'create table visit (id int primary key)',
    'create trigger rarely after insert on visit for each row if new.id < 0 then insert into label (id) values (new.id); end if',
)


def create(cluster, *more):
    shop.create(cluster, 10)
    cluster.sql(1, *SCHEMA, *more, database='shop')
    for node in cluster.nodes:
        cluster.drained(node)


@pytest.mark.long
def test_only_writers_of_tied_tables_are_held_back(shared_cluster):
    create(shared_cluster)
    for changed, held in HELD_BY.items():
        with shop.open_ddl(shared_cluster, f'alter table {changed} force, algorithm = copy, lock = shared'):
            writers = {table: Client(shared_cluster, 2, f'update {table} set n = n + 1 where {"n" if table == "log" else "id"} = 2')
                       for table in TABLES}
            until(lambda writers=writers: sum(one.is_alive() for one in writers.values()) == len(shop.clients_in(shared_cluster, 2, HELD)),
                  'each writer is held back or has committed')
            waiting = {table for table, writer in writers.items() if writer.is_alive()}
        assert [writer.result() for writer in writers.values()] == [0] * len(TABLES), changed
        assert waiting == held, changed


@pytest.mark.full
def test_write_that_names_a_tied_table_is_held_back(shared_cluster):
    create(shared_cluster, *NEIGHBOURS, 'insert into sign values (1, 0, 1), (2, 0, 2)')
    with_trigger = 'insert into visit values (1)'
    held = {'insert into sign values (3, 0, 3)', 'update sign set shelf = 4 where id = 1', with_trigger}
    passing = {'insert into sign values (4, 0, null)', 'insert into sale values (1)'}
    with shop.open_ddl(shared_cluster, 'alter table label force'):
        writers = {statement: Client(shared_cluster, 2, statement) for statement in held | passing}
        until(lambda: sum(one.is_alive() for one in writers.values()) == len(shop.clients_in(shared_cluster, 2, HELD)),
              'each writer is held back or has committed')
        waiting = {statement for statement, writer in writers.items() if writer.is_alive()}
    assert writers.pop(with_trigger).result() in (0, DEADLOCK)  # it has the table's metadata lock, which the statement needs
    assert [writer.result() for writer in writers.values()] == [0] * len(writers)
    assert waiting == held


@pytest.mark.long
def test_row_of_a_new_parent_is_not_deleted_behind_the_foreign_key(shared_cluster):
    create(shared_cluster)
    statement = f'alter table price add foreign key (id) references item (id) {CASCADE}'
    with shop.open_ddl(shared_cluster, ('set foreign_key_checks = 0', statement)):
        deleter = Client(shared_cluster, 2, 'begin', 'delete from item where id = 1', 'commit')
        until(lambda: shop.clients_in(shared_cluster, 2, HELD), 'the transaction is held back')
    assert deleter.result() == 1213
    shop.require_clean(shared_cluster)


def error_of(client, *statements):
    try:
        for statement in statements:
            client.query(statement)
    except pymysql.MySQLError as error:
        assert error.args[0] in (LOCK_WAIT_TIMEOUT, DEADLOCK)
        return error.args[0]
    return 0


@pytest.mark.full
@pytest.mark.parametrize('table', ('`störe-1`', 'region'))
def test_delete_during_a_new_foreign_key_cannot_commit_after_it(shared_cluster, table):
    create(shared_cluster)
    statement = f'alter table price add foreign key (id) references `störe-1` (id) {CASCADE}'
    shared_cluster.sql(2, 'delete from shop.label')
    with shared_cluster.connect(2, database='shop') as client:
        with shop.open_ddl(shared_cluster, ('set foreign_key_checks = 0', statement)):
            assert error_of(client, 'begin', f'delete from {table} where id = 1') == 0
        assert error_of(client, 'commit') == DEADLOCK
        assert error_of(client, 'begin', f'delete from {table} where id = 1', 'commit') == 0
    shop.require_clean(shared_cluster)


@pytest.mark.full
@pytest.mark.parametrize('table', ('`störe-1`', pytest.param('region', marks=pytest.mark.long)))
def test_delete_before_a_new_foreign_key_cannot_commit_after_it(shared_cluster, table):
    """Without checks the statement locks no row of the parent. The other nodes would cascade the delete, and its own node has not."""
    create(shared_cluster)
    shared_cluster.sql(2, 'delete from shop.label')
    key = f'foreign key (id) references `störe-1` (id) {CASCADE}'
    for row, (origin, *statements) in enumerate((
            (1, f'alter table price add {key}'), (2, f'alter table brand add {key}'),
            (1, f'create or replace table late (id int primary key, {key})', 'insert into late values (3)')), 1):
        with shared_cluster.connect(2, database='shop') as client, shared_cluster.connect(2, database='shop') as bystander:
            assert error_of(client, 'begin', f'delete from {table} where id = {row}') == 0
            assert error_of(bystander, 'begin', f'insert into sale values ({row})') == 0
            shared_cluster.sql(origin, 'set foreign_key_checks = 0', *statements, database='shop')
            shared_cluster.drained(2)
            assert error_of(client, 'commit') == DEADLOCK, statements
            assert error_of(bystander, f'delete from {table} where id = {row}', 'commit') == 0
    shop.require_clean(shared_cluster)


@pytest.mark.full
@pytest.mark.parametrize('node, table', ((1, '`störe-1`'), (2, '`störe-1`'), (2, 'region')))
def test_delete_cascades_although_the_child_is_being_replaced(shared_cluster, node, table):
    """InnoDB forgets the child's keys for a moment. The client finds that moment as the first one without the child's lock."""
    create(shared_cluster)
    shared_cluster.sql(1, 'drop table shop.label')
    with shared_cluster.connect(node, database='shop') as client:
        client.query('set lock_wait_timeout = 0')
        for row in range(1, 6):
            alter, has_met_lock = Client(shared_cluster, 1, 'alter table shelf force, algorithm = copy'), False
            while (error := error_of(client, 'rollback', 'begin', f'delete from {table} where id = {row}')) or (
                    not has_met_lock and alter.is_alive()):
                has_met_lock |= error == LOCK_WAIT_TIMEOUT
            assert alter.result() == 0
            shared_cluster.drained(node)
            children = 1 if error_of(client, 'commit') else 0
            assert shared_cluster.sql(node, f'select count(*) from shop.shelf where store = {row}') == ((children,),)
    shop.require_clean(shared_cluster)


def change_a_row(choices):
    row = choices.randrange(ROWS // 2 + 1, ROWS)
    return [choices.choice((
        *(f'update {table} set n = n + 1 where id = {row}' for table in ('region', '`störe-1`', 'shelf', 'maker', 'brand')),
        *(f'update {table} set id = -id where id in ({row}, -{row})' for table in ('region', 'maker')),
        *(f'delete from {table} where id = {row}' for table in ('region', 'maker', 'brand')),
        *(f'update {table} set n = n + 1 where id = {row // 2}' for table in ('label', 'price')),
        f'insert into log values ({row})', f'delete from log where n = {row}',
        # While a copy replaces the parent, InnoDB may find no parent row.
        *(f'insert ignore into sign values ({row % 50}, 0, {shelf})' for shelf in (row // 2, 'null')),
        f'update sign set n = n + 1 where id = {row % 50}', f'delete from sign where id = {row % 50}',
        f'replace into visit values ({row})'))]


@pytest.mark.long
@pytest.mark.parametrize('holds_back', (True, False))
def test_statements_on_each_table_under_load(shared_cluster, holds_back):
    """A node that does not pass holds nobody back at first, so the other nodes' appliers get what they must not apply yet."""
    cluster = shared_cluster
    create(cluster, *NEIGHBOURS)
    logs = [LogTail(cluster, node) for node in cluster.nodes]
    for node in cluster.nodes:
        cluster.option(node, 'carillon.ddl.pass_after', 'PT0.002S')
        cluster.option(node, 'carillon.ddl.passing', 'yes' if holds_back or node > 1 else 'no')
    statements = [f'alter table {table} {change}' for table in TABLES
                  for change in ('force, algorithm = copy', 'add index by_n (n)', 'force', 'drop index by_n')]
    statements += [f'alter table price add constraint on_shelf foreign key (shelf) references shelf (id) {CASCADE}',
                   'alter table price drop foreign key on_shelf', 'optimize table shelf, brand']
    with Sales(cluster), check.writing(cluster, 'shop', change_a_row, pause=0.002):
        for number, statement in enumerate(statements * 3):
            assert Client(cluster, number % 3 + 1, statement).result() == 0, statement
    assert len(logs[2].lines('write sets of other tables pass it')) >= len(TABLES)
    assert [log.lines('BF-BF') for log in logs] == [[]] * 3
    for node in cluster.nodes:
        cluster.option(node, 'carillon.ddl.pass_after', 'PT0.2S')
        cluster.option(node, 'carillon.ddl.passing', 'yes')
