# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Generated tables with all kinds of unique key and of cascade, and writes to them.

Each table has the column `id`, by which a write finds its row. The values of keys are few, and many are equal under some collation.
"""
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from typing import NamedTuple

from consistency.choices import Choices


class Kind(NamedTuple):
    """A type of column. One of `values` is a template of values that some collation or the server takes for equal."""
    type: str
    values: tuple[str, ...]
    # Whether the keys tell all values apart that the server does.
    is_exact: bool = True
    is_text: bool = False


TEXTS = ("'<a|A|ä>b<|| |  >'", "'<ss|ß>c<|| |\u00a0>'", "'<e|é|E>f<| |\u0001>'", "'gh<|x|y>'", "'<| >'")
EXACT_COLLATIONS = ('utf8mb4_general_ci', 'utf8mb4_unicode_ci', 'utf8mb4_bin', 'mariadb: utf8mb4_uca1400_ai_ci', 'utf8mb3_general_ci',
                    'latin1_swedish_ci', 'latin1_german2_ci', 'utf16_unicode_ci', 'utf16le_general_ci', 'ucs2_general_ci',
                    'utf32_general_ci')
OTHER_COLLATIONS = ('mariadb: utf8mb4_uca1400_as_cs', 'mariadb: utf8mb4_general_nopad_ci', 'mariadb: utf8mb4_unicode_nopad_ci',
                    'mariadb: utf8mb4_nopad_bin', 'mariadb: latin1_swedish_nopad_ci', 'mariadb: utf16_unicode_nopad_ci', 'utf32_bin',
                    'mariadb: latin2_czech_cs', 'mysql: utf8mb4_0900_ai_ci', 'mysql: utf8mb4_0900_as_cs', 'mysql: utf8mb4_0900_bin')
INTEGER = Kind('int', ('1', '2', '3', '-4', '5'))
UUID = Kind('uuid', tuple(f"'0000000{n}-0000-1000-8000-0000000000<a|A>0'" for n in range(5)))
OTHERS = (INTEGER, INTEGER, UUID, UUID,
          Kind('double', ('<0e0|-0e0>', '1.5', '2', '3', '4')),
          Kind('decimal(6, 2)', ('<0|-0.00>', '1.5', '-2', '3', '4')),
          Kind('datetime(3)', tuple(f"'2030-01-0{day} 00:00:00.5'" for day in range(1, 6))),
          Kind('binary(4)', ("'a<|\\0>'", "'a '", "'A'", "''", "'b'")),
          Kind('varbinary(4)', ("'a'", "'a\\0'", "'a '", "''", "'A'")),
          Kind('bit(9)', ('0', '1', '256', '3', '4')),
          Kind("enum('a', 'b', 'c', 'd', 'e')", ("'a'", "'b'", "'c'", "'d'", "'e'")))
ACTION = '<cascade|cascade|cascade|set null|restrict>'


def any_text(choices: Choices, types: str = '<varchar(20)|varchar(20)|char(6)>') -> Kind:
    collation = choices.choice(choices.fitting((*EXACT_COLLATIONS, *OTHER_COLLATIONS)))
    return Kind(f'{choices.one(types)} collate {choices.one(collation)}', TEXTS, collation in EXACT_COLLATIONS, is_text=True)


def any_kind(choices: Choices) -> Kind:
    others = [kind for kind in OTHERS if kind is not UUID or choices.server == 'mariadb']
    return any_text(choices) if choices.chance(0.6) else choices.choice(others)


@dataclass
class Scene:
    """Tables that no other scene touches. A write is a template, in which `{id}` is a new id and `{old}` one that rows may have."""
    choices: Choices
    tables: list[str] = field(default_factory=list)
    definitions: list[str] = field(default_factory=list)
    inserts: list[str] = field(default_factory=list)
    changes: list[str] = field(default_factory=list)
    # Whether two writes that one server runs side by side must both commit.
    is_exact: bool = True
    ids: int = 0

    def add_table(self, name: str, definition: str, columns: dict[str, Sequence[str]]) -> None:
        self.tables.append(name)
        self.definitions.append(self.choices.one(f'create table {name} {definition}'))
        values = {column: f'<{"|".join(each)}>' for column, each in columns.items()}
        self.inserts.append(f'insert into {name} (id, {", ".join(values)}) values ({{id}}, {", ".join(values.values())})')
        self.changes += [f'delete from {name} where id = {{old}}', f'update {name} set n = n + 1 where id = {{old}}',
                         *(f'update {name} set {column} = {value} where id = {{old}}' for column, value in values.items())]

    def filled(self, template: str) -> str:
        self.ids += '{id}' in template
        return self.choices.one(template).replace('{id}', str(self.ids)).replace('{old}', str(self.choices.randint(1, max(self.ids, 1))))

    def first_rows(self) -> list[str]:
        """Some of them fail."""
        return [self.filled(insert) for insert in self.inserts for _ in range(1 if len(self.tables) == 1 else 5)]

    def write(self) -> str:
        return self.filled(self.choices.choice(self.inserts if self.choices.chance(0.4) else self.changes))


def unique_key(choices: Choices, name: str) -> Scene:
    """One table, whose column `a` is unique in some way."""
    scene, kind = Scene(choices), any_kind(choices)
    columns: dict[str, Sequence[str]] = {}
    identity, options = 'id int primary key', choices.one(*[''] * 4, ' row_format = redundant', 'mariadb:  with system versioning')
    form = choices.one('plain', 'primary', 'pair', 'prefix', 'hash', 'mariadb: long', 'generated', 'mariadb: period', 'partitioned')
    if form in ('prefix', 'long', 'generated'):
        kind = any_text(choices, '<text|varchar(4000)>' if form == 'long' else '<varchar(20)|text>')
    if form == 'primary':
        identity, key = 'id int not null', 'primary key (a), unique (id)'
    elif form == 'pair':
        columns['b'], key = ('1', '2'), 'b int not null, unique <(a, b)|(b, a desc)|(b, a) using hash>'
    elif form == 'prefix':
        key = 'unique (a(<1|2|3>))<|| using hash>'
    elif form == 'generated':
        key = f'g varchar(9) {kind.type[kind.type.index("collate"):]} as (left(a, 3)) <virtual|stored>, unique (g)<|| using hash>'
    elif form == 'period':
        columns |= {'since': ("'2030-01-01'", "'2030-01-03'"), 'until': ("'2030-01-02'", "'2030-01-04'", "'2030-01-05'")}
        key = 'since date, until date, period for p (since, until), unique (a, p without overlaps)'
    elif form == 'partitioned':
        identity, key, options = 'id int not null', 'primary key (a), key (id)', ' partition by key (a) partitions 2'
    else:
        key = 'unique (a)' + (' using hash' if form == 'hash' else '')
    scene.is_exact = kind.is_exact and form != 'period'
    scene.add_table(name, f'({identity}, n int default 0, a {kind.type}, {key}) engine = innodb{options}', {'a': kind.values, **columns})
    return scene


def chain(choices: Choices, name: str, kinds: Callable[[Choices], Kind] = any_kind, shapes: Sequence[str] = ()) -> Scene:
    """Three tables, of which each refers to the column `a` of the one before."""
    scene, parent = Scene(choices), None
    for level in range(3):
        kind, table = kinds(choices), f'`{name}-{level}ä`' if name.endswith('1') else f'{name}_{level}'
        shape = choices.one(*shapes or ('primary', 'primary', 'unique', *(['mariadb: versioned'], [], ['keyless', 'keyless'])[level]))
        parts = ['id int not null', 'n int default 0', f'a {kind.type}']
        parts += {'unique': ['primary key (id)', 'unique (a)'], 'keyless': []}.get(shape, ['primary key (a)', 'unique (id)'])
        columns: dict[str, Sequence[str]] = {'a': kind.values}
        if parent:
            up_type = parent[1].type.replace('varchar(20)', choices.one('<varchar(20)|char(6)>'))
            if choices.server != 'mariadb' and 'utf16' in up_type:  # after a cascade MySQL reads such a CHAR with bytes of its memory
                up_type = parent[1].type
            parts += [f'up {up_type}', f'foreign key (up) references {parent[0]} (a) on delete {ACTION} on update {ACTION}']
            columns['up'] = parent[1].values
            if parent[1].is_text and 'char(6)' not in up_type and shape != 'keyless' and choices.chance(0.15):
                parts.append('unique (up(1))')
                scene.is_exact = False
        scene.add_table(table, f'({", ".join(parts)}) engine = innodb{" with system versioning" * (shape == "versioned")}', columns)
        if parent and choices.chance(0.3):
            unchecked = choices.one('mariadb: set statement foreign_key_checks = 0 for insert',
                                    'mysql: insert /*+ set_var(foreign_key_checks = 0) */')
            scene.changes.append(unchecked + scene.inserts[-1].removeprefix('insert'))
            scene.is_exact &= parent[1] is INTEGER and parent[2] == 'primary'
        # The server's own keys make all rows of a keyless table conflict that have one parent, and all cascades that reach the table.
        # A cascade conflicts with those writers of grandchildren whom InnoDB's keys might miss.
        scene.is_exact &= kind.is_exact and shape != 'keyless' and not (level == 1 and (kind.is_text or shape != 'primary'))
        scene.is_exact &= not (level == 1 and kind.type == 'double')
        parent = (table, kind, shape)
    return scene


def any_scene(choices: Choices, name: str) -> Scene:
    return (unique_key if choices.chance(0.55) else chain)(choices, name)


def plain_chain(choices: Choices, name: str) -> Scene:
    """The server's own keys find all its conflicts, but those of writes without checks of foreign keys."""
    return chain(choices, name, lambda _: INTEGER, ('primary',))
