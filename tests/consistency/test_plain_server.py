# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""One plain server judges the cluster's answers to serial programs. `tests/run sql-programs --only serial` runs more of them."""
from contextlib import closing
from pathlib import Path

import pytest

from rig import ROOT

from consistency.grammar import generate
from consistency.lockstep import Lockstep
from consistency.nodes import Nodes
from consistency.program import Program, Step
from consistency.serial import serial

pytestmark = pytest.mark.full
TABLE = 'CREATE TABLE t (id INT PRIMARY KEY)'
# This is 1 on a node, and 0 on the plain server.
IS_NODE = '(@@socket NOT LIKE "%plain%")'


@pytest.fixture(scope='module', params=['mariadb', 'mysql'])
def lockstep(request):
    with Nodes(request.param, is_uneven=True) as nodes, closing(Lockstep(nodes)) as lockstep:
        yield lockstep


def run(lockstep, *statements):
    return lockstep.run(Program('one-session', tuple(Step('a', 2, sql) for sql in statements), is_serial=True))


@pytest.mark.parametrize('seed', range(2, 6))
def test_seeded_program_gets_the_answers_of_one_server(lockstep, seed):
    program, before = serial(generate(seed, lockstep.nodes.kind), seed, lockstep.nodes.kind), lockstep.counts.copy()
    verdict = lockstep.run(program)
    assert not verdict.finding, f'{verdict}\nsee {verdict.write(Path(ROOT, "target/sql-programs"))}'
    compared = lockstep.counts - before
    assert compared['results'] > 0.6 * len(program.steps) and compared['dumps'] == 3 and compared['rows'] > 0


@pytest.mark.parametrize('sql, kind', [
    (f'INSERT INTO t VALUES (1), ({IS_NODE})', 'error 1062 instead of 0'),
    (f'SELECT {IS_NODE}', 'other rows'),
    (f'INSERT INTO t SELECT 1 FROM DUAL WHERE {IS_NODE}', 'other affected rows'),
    (f'DO 1 / {IS_NODE}', 'other warnings'),
    (f'INSERT INTO t VALUES ({IS_NODE})', 'other dump'),
])
def test_judge_notices_a_difference_although_the_nodes_are_equal(lockstep, sql, kind):
    assert run(lockstep, TABLE, sql).finding.kind == kind


def test_judge_pins_the_clock_and_random_numbers(lockstep):
    assert not run(lockstep, 'CREATE TABLE t (id DOUBLE PRIMARY KEY, at DATETIME(6))', 'INSERT INTO t VALUES (RAND(), NOW(6))').finding


@pytest.mark.parametrize('change', ['COMMENT "x"', 'DISABLE', 'RENAME TO f'])
def test_event_has_the_status_that_it_has_on_one_server(lockstep, change):
    verdict = run(lockstep, "CREATE EVENT e ON SCHEDULE AT '2037-01-01 00:00:00' DO DO 1", f'ALTER EVENT e {change}')
    assert not verdict.finding, str(verdict)


def test_refused_statement_is_counted_and_kept_from_the_plain_server(lockstep):
    before = lockstep.refusals.total()
    verdict = run(lockstep, TABLE, 'ALTER TABLE t DISCARD TABLESPACE', 'INSERT INTO t VALUES (1)')
    assert not verdict.finding, str(verdict)
    assert lockstep.refusals.total() == before + 1
