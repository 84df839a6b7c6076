# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The statements and errors that the tests of stored programs share."""
ROLLED_BACK, SESSION_ENDED = 1213, 1927
TABLE = 'create table t (id int primary key, n int)'
INSERT = 'insert into t values (1, 0)'
LOCK = 'do get_lock(database(), 0)'
ZONE = "set @@time_zone = '+01:00'"


def procedure(body, name='p'):
    return f'create procedure {name}() begin {body}; end'


def function(body):
    return f'create function f() returns int begin {body}; return 1; end'


def trigger(body):
    return f'create trigger g before insert on t for each row begin {body}; end'


def define(cluster, node, database, *definitions):
    cluster.sql(node, f'create database {database}', f'use {database}', TABLE, *definitions)
