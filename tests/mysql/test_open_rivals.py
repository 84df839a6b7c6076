# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A write set wins against a MySQL client's open transaction also where InnoDB does not show it that transaction's lock."""
from contextlib import closing

import pytest

from replication.test_open_rivals import CASCADE, INSERT, TABLES
from rig.mysql import Group
from rig.mysql_clients import DEADLOCK, LOST, error_of, fresh, run

pytestmark = [pytest.mark.full, pytest.mark.mysql_settings(nodes=2)]


@pytest.mark.parametrize('write', [INSERT, 'update parent set id = 23 where id = 2'])
def test_open_cascade_into_a_unique_virtual_column_gives_way(shared_mysql_group: Group, write: str) -> None:
    group = shared_mysql_group
    fresh(group, 'd', *TABLES)
    with closing(group.connect(2, database='d')) as rival, closing(group.connect(2, database='d')) as other:
        run(rival, 'begin', CASCADE)
        run(other, 'begin', 'insert into apart values (1)')
        group.sql(1, write, database='d')
        group.drained(2)
        assert error_of(lambda: run(rival, 'commit'))[0] in (DEADLOCK, *LOST)
        run(other, 'commit')
    group.require_equal('d')
