# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Each way to begin a cluster on each kind of volume, and what happens when a second cluster meets the data of the first."""
import shutil
import subprocess
from pathlib import Path

import pytest

from rig import HERE, Cluster, mysql, mysql_groups, until
from rig.host import worker_port
from rig.observers import get, overview

PATIENCE_S = 180
SHOP = ('create database shop', 'create table shop.t (id int primary key)', 'insert into shop.t values (1)')
MYSQL = pytest.param('mysql', marks=pytest.mark.long)


class Nodes:
    """Two nodes of either server, of which none has been started."""

    def __init__(self, place, server):
        self.place, self.is_mysql = Path(place), server == 'mysql'
        subprocess.run([f'{HERE}/stage-dist', place], check=True)
        if self.is_mysql:
            mysql_groups.prepare()
            self.rig = mysql.Group(self.place, 2)
        else:
            self.rig = Cluster('carillon', RIG=place, BASE=str(worker_port(20500)), POOL='64M', NODES='2', RECOVER='no',
                               START_FROM='nothing', REDO='8M', WAIT=str(PATIENCE_S))

    def data(self, node):
        return self.place / f'n{node}/data'

    def launch(self, node, *options):
        self.rig.launch(node, *options)

    def stop(self, node):
        self.rig.stop(node)

    def await_answer(self, node, status, words=''):
        def answers():
            code, text = get(self.rig.http(node), '/ready')
            return code == status and words in text
        until(answers, f'/ready of n{node} answers {status} "{words}"', PATIENCE_S, 0.2)

    def carillon(self, node, *arguments):
        return subprocess.run([self.place / 'dist/bin/carillon', *arguments, '--dir', f'{self.data(node)}.carillon'],
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)

    def obey(self, node, *arguments):
        done = self.carillon(node, *arguments)
        assert done.returncode == 0, done.stdout
        return done.stdout

    def begin(self, node):
        self.launch(node, '--wsrep-new-cluster')
        self.await_answer(node, 200)

    def fill(self, node, volume):
        """Leaves a stopped node with the table shop.t on that kind of volume."""
        if volume == 'plain':
            self.launch(node, '--wsrep-cluster-address=' if self.is_mysql else '--wsrep-on=OFF')
            until(Path(self.rig.socket(node)).exists, 'the plain server listens', PATIENCE_S)
        else:
            self.begin(node)
        self.rig.sql(node, *SHOP)
        self.stop(node)
        if volume == 'copy':
            shutil.rmtree(f'{self.data(node)}.carillon')
            for file in self.data(node).glob('carillon.*.galera.cache'):
                file.unlink()

    def rows(self, node):
        self.await_answer(node, 200)
        return self.rig.sql(node, 'set wsrep_sync_wait = 1', 'select id from shop.t')


@pytest.fixture(params=['mariadb', MYSQL])
def nodes(place, request):
    pair = Nodes(place, request.param)
    yield pair
    pair.rig.end()


def begin_empty_cluster_beside(nodes, volume):
    nodes.fill(2, volume)
    nodes.begin(1)
    nodes.launch(2)
    nodes.await_answer(2, 503, "To replace it with the data of n1, run 'carillon discard-data' here")
    assert (nodes.data(2) / 'shop/t.ibd').exists()


@pytest.mark.full
def test_node_keeps_its_data_from_an_empty_cluster_which_then_takes_that_data(nodes):
    begin_empty_cluster_beside(nodes, 'copy')
    problems = ' '.join(problem['text'] for problem in overview(nodes.rig.http(2))['problems'])
    for said in (nodes.carillon(2, 'status').stdout, problems, nodes.rig.log_since(2, 0)):
        for words in ('has the database shop at seqno', 'n1 is in cluster', 'began without databases', 'bootstrap --force', 'discard-data'):
            assert words in ' '.join(said.split())
    nodes.await_answer(1, 503, 'this node has no databases')
    assert [get(nodes.rig.http(1), path)[0] for path in ('/', '/writer', '/live')] == [503, 503, 200]

    assert 'is not primary' in nodes.carillon(1, 'discard-data').stdout
    nodes.obey(2, 'bootstrap', '--force')
    assert nodes.rows(2) == ((1,),)
    nodes.await_answer(1, 503, "To keep the data of n2, run 'carillon discard-data' here")
    assert 'restart its server' in nodes.obey(1, 'discard-data')
    nodes.stop(1)
    nodes.launch(1)
    assert nodes.rows(1) == ((1,),)
    assert 'keeps its data' in nodes.carillon(1, 'discard-data').stdout


@pytest.mark.parametrize('volume', [pytest.param('plain', marks=pytest.mark.full), pytest.param('copy', marks=pytest.mark.long)])
def test_server_keeps_its_data_from_a_cluster_that_has_begun_with_other_data(nodes, volume):
    nodes.fill(2, volume)
    nodes.fill(1, 'plain')
    nodes.begin(1)
    nodes.rig.sql(1, 'insert into shop.t values (2)')
    nodes.launch(2)
    nodes.await_answer(2, 503, "To replace it with the data of n1, run 'carillon discard-data' here")
    assert not nodes.rig.snapshots(2)
    nodes.obey(2, 'discard-data')
    assert nodes.rows(2) == ((1,), (2,))


@pytest.mark.long
@pytest.mark.parametrize('volume', ['plain', 'copy'])
def test_one_command_gives_the_data_up(nodes, volume):
    begin_empty_cluster_beside(nodes, volume)
    assert 'replaces that data' in nodes.obey(2, 'discard-data')
    for node in (2, 1):
        nodes.await_answer(node, 200)
    assert nodes.rig.sql(2, "show databases like 'shop'") == ()
    assert not (nodes.data(2) / 'carillon-discard.galera.cache').exists()


@pytest.mark.long
@pytest.mark.parametrize('volume', ['plain', 'copy'])
def test_forced_bootstrap_is_refused_on_the_empty_node_and_works_on_the_one_with_data(nodes, volume):
    nodes.fill(2, volume)
    for node in (1, 2):
        nodes.launch(node)
    nodes.await_answer(1, 503, 'waits')
    until(lambda: '"name":"n2"' in nodes.carillon(1, 'ring', '--json').stdout.replace(' ', ''), 'the nodes have a ring', PATIENCE_S, 0.5)
    refusal = nodes.carillon(1, 'bootstrap', '--force')
    assert refusal.returncode != 0 and "Run 'carillon bootstrap --force' on n2" in refusal.stdout
    nodes.obey(2, 'bootstrap', '--force')
    assert [nodes.rows(2), nodes.rows(1)] == [((1,),)] * 2


@pytest.mark.long
def test_forced_bootstrap_works_on_an_empty_volume(nodes):
    nodes.launch(1)
    nodes.await_answer(1, 503, 'waits')
    nodes.obey(1, 'bootstrap', '--force')
    nodes.await_answer(1, 200)
    nodes.rig.sql(1, *SHOP)


@pytest.mark.long
@pytest.mark.parametrize('volume', ['plain', 'member', 'copy'])
def test_new_cluster_begins_from_each_volume(nodes, volume):
    nodes.fill(1, volume)
    nodes.begin(1)
    assert nodes.rows(1) == ((1,),)
