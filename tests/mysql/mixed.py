# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A cluster moves from MySQL to MariaDB and back while clients write. Each step continues where the one before has ended."""
from concurrent.futures import ThreadPoolExecutor
from itertools import product
from typing import Any

from rig import require, until
from rig.mysql_clients import DEADLOCK, REFUSED, Writers, error_of, fresh, outrun_verdicts, run
from rig.mysql_mixed import MixedGroup

MYSQL, MARIADB, SECOND_MARIADB, NEW_MYSQL = 2, 3, 4, 5
DURING_COMMIT = 1180
OWNERS = 16
REST = 0.03  # a node that catches up must be faster than the clients, on the same processors
# Types whose keys are the same on both, each with a value. {} tells the values of two rounds apart.
ALIKE = {'tinyint': '-{}', 'mediumint unsigned': '7000{}', 'bigint': '-5{}', 'decimal(20, 6)': '-12.{}', 'date': "'2026-12-1{}'",
         'datetime(3)': "'2026-12-26 10:00:0{}.5'", 'timestamp': "'2026-12-26 10:00:0{}'", 'time(6)': "'-10:00:0{}.25'", 'year': '202{}',
         'binary(4)': "x'AB0{}2000'", 'varbinary(300)': "x'00ff200{}20'", 'bit(11)': '102{}', "enum('a', 'b', 'c', 'd', 'e')": '{}'}
VALUES = {'tinyint unsigned': '255', 'float': '1.5', 'double': '-2e100', 'char(100)': "'ä😀'", 'varchar(300) charset latin1': "'ß\\\\'",
          'text': "repeat('é', 200)", 'longblob': "x'00ff27'", "set('a', 'b')": "'a,b'", 'point': 'point(1, 2)',
          'varchar(9) charset utf16': "'ä😀'", "enum('é', 'ü') charset latin1 default 'ü'": 'default',
          'int as (id + 1) stored': 'default', 'int as (id + 2) virtual': 'default', **{name: ALIKE[name].format(1) for name in ALIKE}}
TABLES = (
    'create table gate (n int primary key)', 'insert into gate values (0)',
    *(f'create table p{i} (id {name} primary key, v int)' for i, name in enumerate(ALIKE)),
    *(f'create table c{i} (id int primary key, p {name}, foreign key (p) references p{i} (id))' for i, name in enumerate(ALIKE)),
    *(f'create table u{i} (id int primary key, a int unique, b {name}, c int not null, unique (b, c))' for i, name in enumerate(ALIKE)),
    'create table top (id int primary key)', 'insert into top values (1), (2), (3), (4), (5), (6), (7), (8)',
    'create table middle (id int primary key, top int, v int, foreign key (top) references top (id) on delete cascade)',
    'insert into middle select id, id, 0 from top',
    'create table bottom (id int primary key, middle int, foreign key (middle) references middle (id))',
    'create table owner (id int primary key)', f'insert into owner values {", ".join(f"({row})" for row in range(OWNERS))}',
    'create table shelf (id int primary key, foreign key (id) references owner (id) on delete cascade)',
    'insert into shelf select id from owner',
    'create table item (id int primary key, foreign key (id) references shelf (id) on delete cascade)',
    'create table numbered (id int primary key, n int unique)', 'insert into numbered values (1, 11), (2, 12), (3, 13), (4, 14)',
    'create table by_number (id int primary key, n int, foreign key (n) references numbered (n))',
    'create table named (id varchar(9) collate utf8mb4_general_ci primary key)', 'create table heap (a int)',
    "create table `größe` (`ü` varchar(9) default 'ß')", 'insert into `größe` values ()',
    f'create table typed (id int primary key, {", ".join(f"c{i} {name}" for i, name in enumerate(VALUES))})',
    f'insert into typed values (0, {", ".join(VALUES.values())})',
    'create table counted (id int auto_increment primary key, v int)', 'create table seen (id int primary key)',
    'create trigger sees after insert on counted for each row insert into seen values (new.id)', 'insert into counted (v) values (0)',
    'create procedure count_one () insert into counted (v) values (1)')
NEVER_EQUAL = {'json': ('create table never (id int primary key, j json)', 'column j is JSON'),
               'collation': ('create table never (id int primary key, t char(1) collate {} unique)', 'unique column t has the collation')}


def pairs(first: int, second: int) -> list[tuple[bool, str, str]]:
    """Whether they conflict, and the statements; the two numbers are this round's alone."""
    found = [(True, f'delete from top where id = {first}', f'update middle set v = 1 where id = {first}'),
             (True, f'update middle set v = 1 where id = {second}', f'delete from top where id = {second}'),
             (True, f'delete from top where id = {first + 4}', f'insert into bottom values ({first}, {first + 4})'),
             (True, f'insert into bottom values ({second}, {second + 4})', f'delete from top where id = {second + 4}'),
             (True, f'delete from numbered where id = {first}', f'insert into by_number values ({first}, 1{first})'),
             (True, f'insert into by_number values ({second}, 1{second})', f'delete from numbered where id = {second}'),
             (True, f"insert into named values ('a{first}')", f"insert into named values ('Ä{first}')")]
    for i, value in enumerate(ALIKE.values()):
        one, other = value.format(first), value.format(second)
        found += [(True, f'insert into p{i} values ({one}, 0)', f'insert into p{i} values ({one}, 1)'),
                  (False, f'update p{i} set v = 2 where id = {one}', f'insert into p{i} values ({other}, 0)'),
                  (True, f'delete from p{i} where id = {one}', f'insert into c{i} values ({first}, {one})'),
                  (True, f'insert into c{i} values ({second}, {other})', f'delete from p{i} where id = {other}'),
                  (True, f'insert into u{i} values ({first}, null, {one}, 0)', f'insert into u{i} values ({second}, null, {one}, 0)')]
    return found


def conflicts(group: MixedGroup, early: int, first: str, late: int, second: str) -> bool:
    """Whether the second fails, which its node commits behind the first and without having applied it."""
    with group.connect(late, database='m') as client, group.connect(late, database='m') as holder:
        group.drained(early)
        group.drained(late)
        run(client, 'begin', second)
        # MariaDB's appliers wait for no client, but for a point of the provider.
        if late in group.mariadbs:
            group.option(late, 'dbug', 'd,apply_monitor_slave_enter_sync')
        else:
            run(holder, 'begin', 'update gate set n = n + 1')
        group.sql(early, 'begin', 'update gate set n = n + 1', first, 'commit', database='m')
        if late in group.mariadbs:
            error = commit_held(group, late, client)
        else:
            error = error_of(client.commit)
        require(error[0] in (0, DEADLOCK), f'{second}: {error}')
    return error[0] == DEADLOCK


def commit_held(group: MixedGroup, node: int, client: Any) -> tuple[int, str]:
    """Its commit waits for its place in the order, so the appliers go on as soon as it has been sent."""
    until(lambda: group.status(node, 'wsrep_debug_sync_waiters'), 'an applier is held', pause=0.002)
    sent = group.status(node, 'wsrep_replicated')
    with ThreadPoolExecutor(1) as pool:
        outcome = pool.submit(error_of, client.commit)
        until(lambda: outcome.done() or group.status(node, 'wsrep_replicated') != sent, 'the commit is certified', pause=0.002)
        group.option(node, 'dbug', '')
        group.option(node, 'signal', 'apply_monitor_slave_enter_sync')
        return outcome.result()


def require_refusal(group: MixedGroup, node: int, says: str, *statements: str) -> None:
    error = error_of(lambda: group.sql(node, *statements, database='m'))
    require(error[0] == (DURING_COMMIT if node in group.mariadbs else REFUSED) and says in error[1], f'n{node}: {statements}: {error}')


def require_copy_refused(group: MixedGroup, node: int, definition: str, says: str) -> None:
    group.sql(node, definition, database='m')
    refused = group.copy(node)
    require(refused.returncode == 1 and f'm.never: {says}' in refused.stdout, f'{definition}: {refused.stdout}')
    group.sql(node, 'drop table m.never')


def to_mariadb(group: MixedGroup) -> str:
    """A MariaDB gets a copy and joins while MySQL's clients write."""
    fresh(group, 'm', *TABLES)
    for definition, says in NEVER_EQUAL.values():
        require_copy_refused(group, 1, definition.format('utf8mb4_0900_ai_ci'), says)
    with Writers(group, 'w') as writers:
        writers.await_commits(group.nodes)
        group.bring(MARIADB, 1)
        writers.await_commits([1, 2])
    require(set(writers.errors) <= {DEADLOCK}, f'clients had errors: {writers.errors}')
    group.require_equal('m')
    return writers.judge()


def rows(group: MixedGroup) -> str:
    """Columns of all types, savepoints, triggers and large transactions pass both ways."""
    for node in (MYSQL, MARIADB):
        group.sql(node, 'set wsrep_sync_wait = 7',
                  *(f'insert into typed values ({node}{i}, {", ".join(VALUES.values())})' for i in range(2)),
                  f'update typed set c0 = 1, c5 = null where id = {node}0', f'delete from typed where id = {node}1',
                  'begin', 'savepoint a', 'call count_one()', 'savepoint b', 'call count_one()', 'rollback to b', 'savepoint c', 'commit',
                  'insert into counted (v) with recursive n (i) as (select 1 union all select i + 1 from n where i < 200) '
                  'select a.i from n a, n b', database='m')
    group.sql(MYSQL, 'flush tables', 'analyze table m.typed')
    return f'{group.require_equal("m")} tables are equal'


def refusals(group: MixedGroup) -> str:
    """Definitions, tables of the other kind's writers, and tables that are never equal."""
    for node, collation in ((MYSQL, 'utf8mb4_0900_ai_ci'), (MARIADB, 'utf8mb4_uca1400_ai_ci')):
        require_refusal(group, node, 'replicates rows only', 'create table more (id int primary key)')
        group.option(node, 'carillon.mixed_writer', 'no')
        require_refusal(group, node, 'm.named has one kind of writer, since unique column id is VARCHAR', "insert into named values ('x')")
        require_refusal(group, node, 'since it has no primary key', 'begin', 'insert into heap values (1)', 'commit')
        group.option(node, 'carillon.mixed_writer', 'yes')
        group.sql(node, f"insert into named values ('x{node}')", 'insert into heap values (1)', database='m')
        uuid = [('create table never (id int primary key, u uuid)', 'column u is UUID')] * (node == MARIADB)
        for definition, says in (*NEVER_EQUAL.values(), *uuid):
            group.sql(node, 'set wsrep_on = off', definition.format(collation), database='m')
            require_refusal(group, node, f'cannot be equal on MySQL and MariaDB, since {says}', 'insert into never (id) values (1)')
            group.sql(node, 'set wsrep_on = off', 'drop table m.never')
    require_refusal(group, MARIADB, 'replicates rows only', 'flush privileges')
    group.sql(MARIADB, 'flush local privileges', 'set global log_bin_compress = on, log_bin_compress_min_len = 10')
    require_refusal(group, MARIADB, 'log_bin_compress=OFF', 'update numbered set n = n + 100')
    group.sql(MARIADB, 'set global log_bin_compress = default, log_bin_compress_min_len = default')
    error = error_of(lambda: group.sql(MARIADB, 'set wsrep_trx_fragment_size = 1', 'insert into m.heap values (2)'))
    require(error[0] and 'apply no fragments' in group.log_since(MARIADB, 0), f'a transaction in fragments: {error}')
    group.require_equal('m')
    return 'each with its reason'


def keys(group: MixedGroup) -> str:
    """What conflicts within one kind does so between the two, in both orders."""
    count = 0
    for early, late, numbers in ((MARIADB, MYSQL, (1, 2)), (MYSQL, MARIADB, (3, 4))):
        for expected, first, second in pairs(*numbers):
            require(conflicts(group, early, first, late, second) == expected,
                    f'"{first}" on n{early} and "{second}" on n{late} {"do not " * expected}conflict')
            count += 1
    require(not conflicts(group, 1, "insert into named values ('b')", 2, "insert into named values ('c')"), 'two MySQLs conflict')
    group.require_equal('m')
    return f'{count} pairs'


def unchecked_children(group: MixedGroup) -> str:
    """A child that is written with foreign_key_checks off conflicts with the delete of its parent."""
    owners = iter(range(OWNERS))
    inserts = {MYSQL: 'insert /*+ set_var(foreign_key_checks = off) */ into item values ({})',
               MARIADB: 'set statement foreign_key_checks = 0 for insert into item values ({})'}
    for writer, deleter, table in product(inserts, inserts, ('shelf', 'owner')):
        insert, delete = inserts[writer].format, f'delete from {table} where id = {{}}'.format
        case = f'an insert on n{writer} and a delete from {table} on n{deleter}'
        row = next(owners)
        with group.connect(deleter, database='m') as client:
            group.drained(deleter)
            run(client, 'set session transaction isolation level read committed', 'begin', delete(row))
            group.sql(writer, insert(row), database='m')
            group.drained(deleter)
            require(error_of(client.commit)[0] == DEADLOCK, f'{case}: the delete has missed the child, and commits')
        if writer != deleter:
            first, second = next(owners), next(owners)
            require(conflicts(group, writer, insert(first), deleter, delete(first)), f'{case} do not conflict')
            require(conflicts(group, deleter, delete(second), writer, insert(second)), f'{case} do not conflict if the delete is first')
    group.require_equal('m')
    return f'{OWNERS} pairs'


def all_write(group: MixedGroup) -> str:
    """Both kinds write the same rows; a second MariaDB takes its snapshot from the first; a node of each kind is killed."""
    with Writers(group, 'w', begins=False, rest=REST) as writers:
        writers.await_commits(group.nodes)
        for _ in range(30):  # its clients look at the same tables anew, at the same time
            group.sql(MARIADB, 'flush local tables')
            writers.await_commits([MARIADB], 3)
        group.mariadbs.add(SECOND_MARIADB)
        group.add(SECOND_MARIADB)
        for node in (MYSQL, MARIADB):
            group.kill(node)
            writers.await_commits([1])
            group.start(node)
            writers.await_commits([node])
    return writers.judge()


def back_to_mysql(group: MixedGroup) -> str:
    """The MySQL nodes leave, definitions work again, and a new MySQL replaces the MariaDBs while clients write."""
    group.retire(1)
    group.retire(MYSQL)
    until(lambda: group.status(MARIADB, 'wsrep_cluster_size') == '2', 'MariaDB is alone')
    for definition, says in NEVER_EQUAL.values():
        require_copy_refused(group, MARIADB, definition.format('utf8mb4_uca1400_ai_ci'), says)
    with Writers(group, 'w', rest=REST) as writers:
        writers.await_commits(group.nodes)
        group.bring(NEW_MYSQL, MARIADB, lambda: outrun_verdicts(group, MARIADB))
        writers.await_commits([MARIADB])
    require(set(writers.errors) <= {DEADLOCK}, f'clients had errors: {writers.errors}')
    group.sql(NEW_MYSQL, 'call m.count_one()')
    group.require_equal('m')
    said = writers.judge()
    group.retire(MARIADB)
    group.retire(SECOND_MARIADB)
    until(lambda: group.status(NEW_MYSQL, 'wsrep_cluster_size') == '1', 'MySQL is alone')
    group.sql(NEW_MYSQL, 'alter table m.counted add j json')
    return said


STEPS = [to_mariadb, rows, refusals, keys, unchecked_children, all_write, back_to_mysql]
