# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Cascades that MySQL 9.7 logs in a way that an applier cannot simply follow. Each must leave all nodes with the same, right rows."""
from typing import NamedTuple

from rig import require
from rig.mysql import Group
from rig.mysql_clients import fresh

CASCADES = 'on delete cascade on update cascade'
FAMILY = ('create table parent (id int primary key, n int)', 'insert into parent values (1, 0), (2, 0), (3, 0)',
          f'create table child (id int primary key, parent int, n int, foreign key (parent) references parent (id) {CASCADES})',
          'insert into child values (1, 1, 0), (2, 1, 0), (3, 2, 0), (4, 3, 0)')
TREE = ('create table child (id int primary key, parent int, foreign key (parent) references child (id) on delete {})',
        'insert into child values (1, null), (2, null), (3, 2), (4, 3), (5, 4), (6, null)')
WIDE = ('create table parent (id int primary key)', 'insert into parent values (1), (2), (3)', 'set cte_max_recursion_depth = 9000',
        f'create table child (id int primary key, parent int, filler text, foreign key (parent) references parent (id) {CASCADES})',
        'insert into child with recursive n (i) as (select 1 union all select i + 1 from n where i < 6000) '
        "select i, i % 3 + 1, repeat('x', 1000) from n")


class Case(NamedTuple):
    tables: tuple[str, ...]
    statements: tuple[str, ...]
    # How many rows of `child` have each parent afterwards.
    children: dict[int | None, int]


CASES = {
    'several parents': Case(FAMILY, ('update parent set id = id + 10', 'delete from parent where id < 13'), {13: 1}),
    'in pieces': Case(WIDE, ('update parent set id = id + 10', 'delete from parent where id < 13'), {13: 2000}),
    'child without a key': Case((*FAMILY, 'alter table child drop primary key', 'insert into child select * from child'),
                                ('update parent set id = id + 10', 'delete from parent where id < 13'), {13: 2}),
    'parent and child at once': Case(FAMILY, ('delete parent, child from parent join child on parent = parent.id where parent.id < 3',),
                                     {3: 1}),
    'tree behind a leaf': Case((TREE[0].format('cascade'), TREE[1]), ('delete from child where id in (1, 2)',), {None: 1}),
    'tree that sets null': Case((TREE[0].format('set null'), TREE[1]), ('delete from child where id in (1, 2, 4)',), {None: 3}),
    'behind a checked row': Case((*FAMILY, 'create trigger moves before update on parent for each row update child set parent = 3 '
                                           'where id = 3'), ('update parent set id = 11 where id = 1',), {3: 2, 11: 2}),
    'orphan with a new key': Case((*FAMILY, 'set foreign_key_checks = 0', 'delete from parent where id = 3'),
                                  ('update child set id = 9, n = 1 where id = 4',), {1: 2, 2: 1, 3: 1}),
}


def play(group: Group, node: int, name: str) -> None:
    case = CASES[name]
    fresh(group, 'c', *case.tables)
    group.sql(node, *case.statements, database='c')
    group.require_equal('c')
    found = dict(group.sql(node, 'select parent, count(*) from c.child group by parent'))
    require(found == case.children, f'{name}: the parents have {found} children')
