# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""UUID_SHORT() gives no value twice in a cluster whose servers have the same server_id."""
import pytest

pytestmark = pytest.mark.full


def draw(cluster):
    for node in cluster.nodes:
        cluster.drained(node)
    return [cluster.sql(node, 'select uuid_short()')[0][0] for node in cluster.nodes]


@pytest.mark.parametrize('servers', ['cluster', 'mysql_group'])
def test_each_node_has_its_own_first_byte_also_after_another_has_returned(request, servers):
    cluster = request.getfixturevalue(servers)
    before = draw(cluster)
    cluster.stop(1)
    cluster.start(1)
    cluster.await_healthy()
    after = draw(cluster)
    assert [sorted(value >> 56 for value in values) for values in (before, after)] == [[1, 2, 3]] * 2
    assert all(earlier < later for earlier, later in zip(sorted(before), sorted(after), strict=True))
