# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Generated keys on MariaDB nodes."""
import pytest

from replication.generated_keys import (  # noqa: F401
    require_offsets_only_beside,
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
from rig import Cluster, versions

pytestmark = pytest.mark.full


@pytest.fixture
def servers(shared_cluster):
    return shared_cluster


@pytest.mark.long
def test_nodes_have_their_own_offsets_only_beside_the_last_release(servers):
    provider = f'{versions.released()}/dist/lib/libcarillon.so'
    require_offsets_only_beside(servers, Cluster(provider, **{**servers.settings, 'PROVIDER': provider}).start)
