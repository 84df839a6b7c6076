# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""100 rows, 32 threads over all nodes, nothing but conflicts: afterwards all nodes hold the same, and nobody has left."""
import os

import pytest

from rig import require

pytestmark = [pytest.mark.full, pytest.mark.default_timeouts]
ROWS, THREADS = 100, 32
SECONDS = 2 if os.environ.get('VERIFY_TIER') == 'default' else 10


@pytest.mark.parametrize('workload', ['oltp_write_only', 'oltp_read_write'])
def test_nodes_stay_equal_and_together(shared_cluster, workload):
    cluster = shared_cluster
    cluster.sysbench_prepare(tables=1, size=ROWS)
    view = cluster.status(1, 'wsrep_cluster_conf_id')
    run = cluster.sysbench(workload, THREADS, SECONDS, tables=1, size=ROWS)
    cluster.await_healthy(5)
    require(cluster.status(1, 'wsrep_cluster_conf_id') == view, 'the view changed meanwhile: somebody had left')
    cluster.require_equal('sb')
    conflicts = sum(int(cluster.status(node, name)) for node in cluster.nodes
                    for name in ('wsrep_local_cert_failures', 'wsrep_local_bf_aborts'))
    print(f'{run["transactions"]:.0f} commits, {run["errors"]:.0f} retries, {conflicts} conflicts so far')
