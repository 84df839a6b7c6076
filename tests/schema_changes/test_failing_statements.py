# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A DDL statement fails after write sets have passed it. A node on which it has failed waits for the origin's outcome."""
import os
import signal

import pytest

from rig import LogTail, until
from schema_changes import shop
from schema_changes.shop import Sales

pytestmark = pytest.mark.long

DUPLICATE_ENTRY = 1062
FAILS = 'alter table item add unique (stock)'
VOTES_FORGOTTEN_AFTER = 1024  # write sets


def ignore_apply_errors(cluster, value):
    for node in cluster.nodes:
        cluster.sql(node, f'set global wsrep_ignore_apply_errors = {value}')


def new_view(cluster, node):
    view = shop.status(cluster, 1, 'wsrep_cluster_conf_id')
    os.kill(cluster.sidecar(node), signal.SIGKILL)
    until(lambda: shop.status(cluster, 1, 'wsrep_cluster_conf_id') != view, 'a new view')
    cluster.await_healthy()


@pytest.mark.parametrize('ignored', (0, 7))
@pytest.mark.parametrize('order', ((1, 2, 3), (3, 2, 1)))
def test_all_nodes_stay_if_it_fails_on_one_after_the_other(shared_cluster, ignored, order):
    cluster = shared_cluster
    shop.create(cluster)
    ignore_apply_errors(cluster, ignored)
    with Sales(cluster, may_fail=True) as sales:
        ddl = shop.begin_open(cluster, FAILS)
        sales.go_on(count=VOTES_FORGOTTEN_AFTER // 2)
        for node in order:
            log = LogTail(cluster, node)
            shop.go_on(cluster, node)
            until(lambda node=node, log=log: log.lines('Duplicate entry') or not shop.is_open(cluster, node), f'it has failed on n{node}')
            if node == order[0]:
                new_view(cluster, node)
                new_view(cluster, 2)
            sales.go_on()
        assert ddl.result() == DUPLICATE_ENTRY


@pytest.mark.parametrize('ignored', (0, 7))
def test_only_the_node_on_which_it_fails_leaves(cluster, ignored):
    shop.create(cluster)
    ignore_apply_errors(cluster, ignored)
    cluster.sql(3, 'set wsrep_on = off', shop.INDEX, database='shop')
    log = LogTail(cluster, 3)
    with Sales(cluster, may_fail=True) as sales:
        ddl = shop.begin_open(cluster, shop.INDEX)
        shop.go_on(cluster, 3)
        until(lambda: log.lines('Duplicate key name'), 'the statement has failed on n3')
        new_view(cluster, 2)
        assert log.lines('Inconsistency detected') == []
        for node in (2, 1):
            sales.go_on(1, 2)
            shop.go_on(cluster, node)
        assert ddl.result() == 0
        until(lambda: log.lines('Inconsistency detected.*has failed here with error 1061'), 'n3 has compared its outcome')
        sales.go_on(1, 2)
        cluster.stop(3)
        shop.start(cluster, 3)
