# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Which transactions of two MySQL nodes conflict: all that must, and no others."""
import random

from rig import require
from rig.mysql import Group
from rig.mysql_clients import DEADLOCK, error_of, fresh, run

TABLES = (
    'create table parent (id varchar(9) primary key, v int)', "insert into parent values ('a', 0), ('b', 0), ('c', 0)",
    'create table child (id int primary key, parent char(5), foreign key (parent) references parent (id) on delete cascade)',
    "insert into child values (1, 'b')",
    'create table spaced (id varchar(2) primary key)', "insert into spaced values ('a\u00a0')",
    'create table child_of_spaced (id varchar(2) primary key, foreign key (id) references spaced (id))',
    'create table top (id int primary key)', 'insert into top values (1)',
    'create table middle (id int primary key, top int, foreign key (top) references top (id) on delete cascade)',
    'insert into middle values (1, 1)', 'create table bottom (id int primary key, middle int, foreign key (middle) references middle (id))',
    'create table u (id int primary key, n int unique, p varchar(20), r double unique, unique (p(2)))',
    'create table computed (id int primary key, a int, twice int as (a * 2) unique)', 'insert into computed (id, a) values (1, 1)',
    'create table expressed (id int primary key, a int, unique ((abs(a))))',
    'create table heap (a int)', 'insert into heap values (1)')
PAIRS = (
    (False, "insert into child values (2, 'a')", "insert into child values (3, 'A')"),
    (False, 'insert into child values (4, null)', 'insert into child values (5, null)'),
    (False, "update parent set v = 1 where id = 'a'", "insert into child values (6, 'a')"),
    (False, "delete from parent where id = 'b'", "insert into child values (7, 'a')"),
    (True, "delete from parent where id = 'c'", "insert into child values (8, 'C')"),
    (True, 'update child set id = 9 where id = 2', "delete from parent where id = 'a'"),
    (True, 'delete from spaced', "insert into child_of_spaced values ('a ')"),
    (True, 'delete from top', 'insert into bottom values (1, 1)'),
    (False, 'insert into u (id) values (1)', 'insert into u (id) values (2)'),
    (True, 'update u set n = 1 where id = 1', 'update u set n = 1 where id = 2'),
    (True, "insert into u (id, p) values (3, 'äbc')", "insert into u (id, p) values (4, 'ABx')"),
    (False, "insert into u (id, p) values (5, 'ac')", "insert into u (id, p) values (6, 'ad')"),
    (True, 'insert into u (id, r) values (7, 0e0)', 'insert into u (id, r) values (8, -0e0)'),
    (True, 'update computed set a = 2', 'insert into computed (id, a) values (2, 2)'),
    (False, 'insert into computed (id, a) values (3, 3)', 'insert into computed (id, a) values (4, 4)'),
    (True, 'insert into expressed values (1, 1)', 'insert into expressed values (2, -1)'),
    (False, 'insert into heap values (2)', 'insert into heap values (2)'),
    (True, 'delete from heap where a = 1', 'update heap set a = 3 where a = 1'))
COLLATIONS = ('utf8mb4_0900_ai_ci', 'utf8mb4_0900_as_cs', 'utf8mb4_0900_bin', 'utf8mb4_general_ci', 'utf8mb4_unicode_ci', 'utf8mb4_bin',
              'utf8mb3_general_ci', 'latin1_swedish_ci', 'latin1_german2_ci', 'utf16_unicode_ci', 'ucs2_general_ci', 'binary',
              'utf32_bin', 'utf32_unicode_ci')
ALIKE = (('a', 'A', 'ä', 'ae'), ('ss', 'ß', 's'), ('e', 'é', 'E'), ('', ' ', '\u00a0', '\u00a0 ', '\x01'))


def conflicts(group: Group, first: str, second: str) -> bool:
    """Whether the second fails, which node 2 commits behind the first and without having seen it."""
    with group.connect(2, database='k') as late, group.connect(2, database='k') as holder:
        group.drained(1)
        group.drained(2)
        # The appliers of node 2 wait for this lock. So the verdict decides, and not who is in whose way.
        run(late, 'begin', second)
        run(holder, 'begin', 'update gate set n = n + 1')
        group.sql(1, 'begin', 'update gate set n = n + 1', first, 'commit', database='k')
        error = error_of(late.commit)
        require(error[0] in (0, DEADLOCK), f'{second}: {error}')
    return error[0] == DEADLOCK


def keys(group: Group) -> str:
    """Unique keys, parents and cascades."""
    fresh(group, 'k', 'create table gate (n int primary key)', 'insert into gate values (0)', *TABLES)
    for expected, first, second in PAIRS:
        require(conflicts(group, first, second) == expected, f'"{first}" and "{second}" {"do not " * expected}conflict')
    group.require_equal('k')
    return f'{len(PAIRS)} pairs'


def collations(group: Group) -> str:
    """Two texts are one key exactly where the server takes them for equal."""
    chance, counts = random.Random(1), [0, 0]
    fresh(group, 'k', 'create table gate (n int primary key)', 'insert into gate values (0)',
          *(f'create table t{i} (v varchar(20) collate `{name}` primary key)' for i, name in enumerate(COLLATIONS)))
    for i, name in enumerate(COLLATIONS):
        for number in range(20):
            parts = [chance.choice(ALIKE[:-1]), ALIKE[-1]]
            first, second = (str(number) + ''.join(chance.choice(part) for part in parts) for _ in range(2))
            with group.connect(1, database='k') as asker:
                run(asker, 'begin', f"insert into t{i} values ('{first}')")
                is_equal = error_of(lambda: run(asker, f"insert into t{i} values ('{second}')"))[0] != 0
            found = conflicts(group, f"insert into t{i} values ('{first}')", f"insert into t{i} values ('{second}')")
            needless = name == 'utf8mb4_0900_bin' and first.rstrip(' ') == second.rstrip(' ')  # its hash leaves out trailing blanks
            require(found == (is_equal or needless), f'{name}: {first!r} and {second!r} are {"" if is_equal else "not "}equal')
            counts[is_equal] += 1
    group.require_equal('k')
    return f'{counts[1]} equal pairs, {counts[0]} others'
