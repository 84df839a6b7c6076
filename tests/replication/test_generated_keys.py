# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Generated keys on MariaDB nodes."""
from concurrent.futures import ThreadPoolExecutor

import pytest

from replication.generated_keys import (  # noqa: F401
    CONFLICT,
    KEYS,
    error_of,
    new_database,
    require_offsets_only_beside,
    run,
    test_another_unique_key_is_no_conflict,
    test_column_that_is_not_unique_gets_no_key_twice,
    test_inserts_of_several_rows_on_all_nodes_lose_none,
    test_key_that_an_update_takes_meanwhile_is_a_conflict,
    test_key_that_another_node_takes_meanwhile_is_a_conflict,
    test_keys_count_on_by_one_on_each_node,
    test_single_inserts_on_all_nodes_seldom_conflict,
    test_the_control_of_galera_changes_no_step,
    test_the_step_stays_when_a_node_leaves_and_returns,
)
from rig import Cluster, until, versions

pytestmark = pytest.mark.full


@pytest.fixture
def servers(shared_cluster):
    return shared_cluster


def test_deadlock_at_the_counter_is_a_conflict(servers):
    database = new_database(servers, f'create table t {KEYS}', 'create table s (id int primary key)',
                            'insert into s select seq from seq_1_to_50')
    with ThreadPoolExecutor(1) as pool, servers.connect(1, database=database) as light, servers.connect(1, database=database) as heavy:
        run(light, 'set transaction isolation level read uncommitted', 'begin', 'select id from s where id = 50 for update')
        outcome = pool.submit(error_of, heavy, 'insert into t (n) select id from s')
        until(lambda: run(light, 'select 1 from t where n = 49'), 'the other insert has the counter')
        assert (error_of(light, 'insert into t (n) values (0)'), outcome.result()) == (CONFLICT, 0)


def test_used_up_keys_are_no_conflict(servers):
    database = new_database(servers, f'create table t (id serial) auto_increment = {2 ** 64 - 1}')
    with servers.connect(1, database=database) as client:
        assert error_of(client, 'insert into t () values ()') == 1467


@pytest.mark.long
def test_nodes_have_their_own_offsets_only_beside_the_last_release(servers):
    provider = f'{versions.released()}/dist/lib/libcarillon.so'
    require_offsets_only_beside(servers, Cluster(provider, **{**servers.settings, 'PROVIDER': provider}).start)
