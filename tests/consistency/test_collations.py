# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The keys of texts come from the server's own functions, which trust their callers. So each collation gets some texts."""
import pytest

pytestmark = pytest.mark.full

KEYS_PER_TABLE = 50
TEXTS = ('', 'a', 'ef ', 'g\u00a0', 'h\u0001 ', 'äß€', '日本', '😀 ')


@pytest.mark.parametrize('fixture', ['shared_cluster', 'shared_mysql_group'])
def test_unique_key_of_every_collation_is_replicated(request, fixture):
    nodes = request.getfixturevalue(fixture)
    names = [row[0] for row in nodes.sql(1, 'show collation') if row[1] not in (None, 'binary')]
    assert 'utf32_bin' in names
    nodes.sql(1, 'create database texts')
    for first in range(0, len(names), KEYS_PER_TABLE):
        chosen, table = names[first:first + KEYS_PER_TABLE], f'texts.t{first}'
        columns = ', '.join(f'c{number} varchar(4) collate {name} unique' for number, name in enumerate(chosen))
        nodes.sql(1, f'create table {table} (id int primary key, {columns})')
        for text in TEXTS:  # IGNORE replaces what a character set lacks
            values = ', '.join([f"_utf8mb4 x'{text.encode().hex()}'"] * len(chosen))
            nodes.sql(1, f'delete from {table}', f'insert ignore into {table} values (1, {values})')
        nodes.drained(2)
        assert nodes.sql(2, f'select count(*) from {table}') == ((1,),)
    nodes.require_equal('texts')
