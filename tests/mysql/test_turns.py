# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A client of MySQL that keeps a lock while its DDL waits for a turn makes no node hang."""
from collections.abc import Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from typing import Any

import pytest

from rig import until
from rig.mysql import Group
from rig.mysql_clients import LOST, error_of, fresh, run

pytestmark = [pytest.mark.full, pytest.mark.mysql_settings(nodes=2)]
PATIENCE = 20


class Clients:
    def __init__(self, group: Group, pool: ThreadPoolExecutor) -> None:
        self.group, self.pool = group, pool
        self.holder = group.connect(1, database='d')

    def start(self, connection: Any, *statements: str) -> Future[int]:
        return self.pool.submit(lambda: error_of(lambda: run(connection, *statements))[0])

    def define(self, node: int, statement: str) -> Future[int]:
        """Returns when n1 has heard of the statement's turn."""
        before = int(self.group.status(1, 'wsrep_last_committed'))
        answer = self.start(self.group.connect(node, database='d'), statement)
        until(lambda: int(self.group.status(1, 'wsrep_last_committed')) > before, 'the turn is ordered')
        return answer


@pytest.fixture
def clients(shared_mysql_group: Group) -> Iterator[Clients]:
    group = shared_mysql_group
    fresh(group, 'd', 'create table t (id int primary key)', 'create table u (id int primary key)')
    with ThreadPoolExecutor(4) as pool:
        clients = Clients(group, pool)
        try:
            yield clients
        finally:
            error_of(lambda: group.sql(1, f'kill {clients.holder.thread_id()}'))  # it may be gone already
    group.require_equal('d')


def test_holder_gives_way_to_ddl_of_another_node(clients: Clients) -> None:
    run(clients.holder, 'lock tables t write')
    other = clients.define(2, 'alter table t add a int')
    assert clients.start(clients.holder, 'alter table t disable keys').result(PATIENCE) in LOST
    assert other.result(PATIENCE) == 0


@pytest.mark.parametrize('lock, unlock', [('lock tables t write', 'unlock tables'), ('lock instance for backup', 'unlock instance'),
                                          ('handler t open', 'do 0'), ('begin; select * from t', 'do 0')])
def test_holder_passes_the_turns_that_wait_for_it(clients: Clients, lock: str, unlock: str) -> None:
    """The first turn waits for the holder's lock, the second one for the first, and the holder's is the third."""
    run(clients.holder, *lock.split('; '))
    own = clients.define(1, 'alter table t add a int')
    other = clients.define(2, 'alter table u add a int')
    assert clients.start(clients.holder, 'alter table t disable keys', 'alter table t add b int', unlock).result(PATIENCE) == 0
    assert (own.result(PATIENCE), other.result(PATIENCE)) == (0, 0)
    assert clients.group.sql(2, 'select a, b from d.t') == ()
