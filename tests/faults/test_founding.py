# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""carillon.expect and carillon.min_voters with real servers."""
import os
import shutil
import subprocess
from pathlib import Path

import pymysql
import pytest

from rig import HERE, Cluster, mysql, until
from rig.host import worker_port
from rig.observers import get

PATIENCE_S = 120


@pytest.fixture
def empty_nodes(place):
    """Three MariaDB nodes with the same options, of which none has been started."""
    nodes = Cluster('carillon', RIG=place, BASE=str(worker_port(20500)), POOL='64M', WAIT=str(PATIENCE_S),
                    OPTS='carillon.expect=3;carillon.min_voters=2')
    subprocess.run([f'{HERE}/stage-dist', place], check=True)
    yield nodes
    nodes.end()


def await_unready(nodes, node, words):
    until(lambda: words in get(nodes.http(node), '/ready')[1], f'/ready of n{node} says "{words}"', PATIENCE_S)


@pytest.mark.full
def test_nodes_that_start_alike_begin_one_cluster_that_keeps_two_voters(empty_nodes):
    nodes = empty_nodes
    nodes.settings['SSL'] = '1'
    nodes.launch(2)
    nodes.launch(3)
    await_unready(nodes, 2, 'connected (now 2)')
    nodes.launch(1)
    nodes.await_healthy(PATIENCE_S)
    nodes.sql(3, 'create database shop', 'create table shop.t (id int primary key)', 'insert into shop.t values (1)')

    nodes.option(2, 'carillon.min_voters', 3)
    nodes.stop(3)
    await_unready(nodes, 2, 'Fewer members vote than carillon.min_voters')
    for statement in ('insert into shop.t values (2)', 'drop table shop.t'):
        with pytest.raises(pymysql.MySQLError):
            nodes.sql(2, statement)
    nodes.option(2, 'carillon.min_voters', 2)
    nodes.sql(2, 'insert into shop.t values (3)')

    # The last but one node stays a voter when it stops, so its log brings the cluster back when the last node loses everything.
    nodes.stop(2)
    await_unready(nodes, 1, 'waits for the voting members n2')
    nodes.stop(1)
    shutil.rmtree(os.path.dirname(nodes.socket(1)))
    for node in nodes.nodes:
        nodes.launch(node)
    nodes.await_healthy(PATIENCE_S)
    assert [nodes.sql(node, 'set wsrep_sync_wait = 1', 'select id from shop.t') for node in nodes.nodes] == [((1,), (3,))] * 3


@pytest.mark.long
def test_database_that_was_never_replicated_stops_the_founding(empty_nodes, place):
    nodes = empty_nodes
    with open(f'{place}/shop.sql', 'w', encoding='utf-8') as file:
        file.write('CREATE DATABASE shop;\n')
    Cluster('carillon', **{**nodes.settings, 'INITIAL': file.name}).launch(2)
    nodes.launch(1)
    nodes.launch(3)
    await_unready(nodes, 1, 'databases that were never replicated on n2')
    nodes.stop(2)
    nodes.bootstrap(2)
    nodes.await_healthy(PATIENCE_S)
    assert nodes.sql(1, "show databases like 'shop'") == (('shop',),)


@pytest.mark.long
def test_founder_that_is_killed_before_its_server_has_a_position_begins_again(empty_nodes):
    nodes = empty_nodes
    for node in nodes.nodes:
        nodes.launch(node)
    until(lambda: os.path.exists(nodes.log_file(1)) and 'Entered group' in nodes.log_since(1, 0), 'n1 founds', PATIENCE_S)
    nodes.kill(1)
    await_unready(nodes, 2, 'waits for the voting members n1')
    nodes.launch(1)
    nodes.await_healthy(PATIENCE_S)


@pytest.mark.long
def test_founder_advises_to_wait_for_its_joiners_and_not_to_lower_min_voters(empty_nodes, place):
    nodes = empty_nodes
    nodes.settings['OPTS2'] = nodes.settings['OPTS3'] = 'dbug=d,before_send_state_request'
    for node in nodes.nodes:
        nodes.launch(node)
    await_unready(nodes, 1, 'Fewer members vote than carillon.min_voters')
    status = subprocess.run([f'{place}/dist/bin/carillon', 'status', '--dir', f'{place}/n1/data.carillon'], stdout=subprocess.PIPE,
                            text=True, check=False).stdout
    assert 'Wait for the nodes that are joining.' in status
    assert 'carillon set' not in status


@pytest.mark.long
def test_mysql_nodes_that_start_alike_begin_one_cluster(place):
    mysql.install()
    mysql.stage()
    group = mysql.Group(Path(place), wsrep_provider_options='carillon.expect=3')
    try:
        for node in group.nodes:
            group.launch(node)
        for node in group.nodes:
            group.await_up(node)
        group.await_healthy(PATIENCE_S)
        group.sql(2, 'create database shop')
        group.require_same_gtids()
    finally:
        group.end()
