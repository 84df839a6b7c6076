# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A MySQL node gets its snapshot whatever the servers are set to, and a clone that is refused costs no data."""
import shutil

import pytest

pytestmark = pytest.mark.long

STRICT = ("install component 'file://component_validate_password'",
          "set persist validate_password.policy = 'STRONG', validate_password.length = 60, validate_password.special_char_count = 9",
          "set persist require_secure_transport = on, password_history = 3, authentication_policy = 'sha256_password,,'")


def forget_position(group, node):
    """The node keeps its data, and needs a snapshot."""
    group.stop(node)
    (group.directory(node) / 'data/grastate.dat').unlink()


def lose_disk(group, node):
    group.stop(node)
    shutil.rmtree(group.directory(node) / 'data')


@pytest.mark.mysql_settings(nodes=2)
def test_donor_with_strict_logins_gives_a_clone(mysql_group):
    mysql_group.sql(1, 'create database d', 'set wsrep_on = off', *STRICT, 'set global offline_mode = on')
    lose_disk(mysql_group, 2)
    mysql_group.start(2)
    assert mysql_group.sql(2, "show databases like 'd'") == (('d',),)
    for node in mysql_group.nodes:
        assert mysql_group.sql(node, "select user from mysql.user where user like 'carillon%'") == ()


@pytest.mark.mysql_settings(nodes=2)
def test_read_only_schema_stays_so(mysql_group):
    group = mysql_group
    group.sql(1, 'create database `a``b`', 'create table `a``b`.t (id int primary key)', 'insert into `a``b`.t values (1)',
              'create event `a``b`.first on schedule every 1 day do do 0', 'alter schema `a``b` read only = 1')
    group.drained(2)
    forget_position(group, 2)
    group.start(2)
    assert group.snapshots(2) > 0
    assert 'READ ONLY = 1' in group.sql(2, 'show create schema `a``b`')[0][1]
    events = 'select event_name, status, last_altered, definer from information_schema.events'
    assert group.sql(2, events) == group.sql(1, events)


def test_refused_clone_is_tried_with_another_donor_and_leaves_the_data_fit_to_begin_a_cluster(mysql_group):
    group = mysql_group
    group.sql(1, 'create database d', 'create table d.t (id int primary key)', 'insert into d.t values (1)', 'alter schema d read only = 1')
    group.drained(3)
    # The clone plugin refuses a donor with another default character set.
    group.sql(1, 'set global character_set_server = latin1')
    forget_position(group, 3)
    group.start(3, '--wsrep-sst-donor=n1,')
    assert 'Asking for a donor again' in group.log_since(3, 0)
    assert group.snapshots(3) == 2

    group.sql(2, 'set global character_set_server = latin1')
    forget_position(group, 3)
    group.launch(3)
    assert group.await_end(3) == 1
    assert "It has not changed this server's data" in group.log_since(3, 0)
    group.stop(1)
    group.stop(2)
    for node in (1, 2):
        (group.directory(node) / 'data/grastate.dat').unlink()
        group.launch(node)
    group.start(3, '--wsrep-new-cluster')
    for node in group.nodes:
        group.await_up(node)
        assert group.sql(node, 'select * from d.t') == ((1,),)
    assert 'READ ONLY = 1' in group.sql(3, 'show create schema d')[0][1]
