# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""What operators do to stock MySQL nodes: they set options, stop a server that waits, replace containers, and restore copies."""
import shutil
import subprocess

import pytest

from rig import ROOT, until

pytestmark = pytest.mark.long


@pytest.fixture
def group(mysql_group):
    mysql_group.sql(1, 'create database d', 'create table d.t (id int primary key auto_increment)', *['insert into d.t values ()'] * 10)
    return mysql_group


def rows(group):
    for node in group.nodes:
        group.drained(node)
    return {group.value(node, 'select count(*) from d.t') for node in group.nodes}


def start_together(group, *nodes):
    for node in nodes:
        group.launch(node)
    for node in nodes:
        group.await_up(node)


def test_set_is_shown_and_containers_come_back(group):
    done = subprocess.run([f'{ROOT}/dist/bin/carillon', 'set', '--dir', group.directory(2) / 'data.carillon', 'carillon.mixed_writer=no'],
                          capture_output=True, text=True, check=True)
    assert done.stderr == ''
    assert 'carillon.mixed_writer = no;' in group.value(2, 'select @@wsrep_provider_options')
    group.kill(*group.nodes)
    for node in group.nodes:
        shutil.rmtree(group.directory(node) / 'data.carillon')
    start_together(group, *group.nodes)
    assert rows(group) == {10}


def test_copies_on_all_nodes_undo_a_delete(group):
    for node in reversed(group.nodes):
        group.stop(node)
    for node in group.nodes:
        subprocess.run(['cp', '-a', group.directory(node) / 'data', group.directory(node) / 'copy'], check=True)
    group.up()
    group.sql(1, 'delete from d.t')
    for node in reversed(group.nodes):
        group.stop(node)
    for node in group.nodes:
        shutil.rmtree(group.directory(node) / 'data')
        (group.directory(node) / 'copy').rename(group.directory(node) / 'data')
    position = group.log_position(2)
    group.launch(2)
    until(lambda: 'The data directory was restored' in group.log_since(2, position), 'n2 waits for a group', 90)
    group.started[2].terminate()
    assert group.await_end(2, 20) == 0
    group.up()
    group.sql(2, 'insert into d.t values ()')
    assert rows(group) == {11}
