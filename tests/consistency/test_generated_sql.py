# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Some seeds of the generator, and every program that has ever failed. `tests/run sql-programs` runs more, and shrinks findings."""
from pathlib import Path

import pytest

from rig import ROOT

from consistency import campaign, judge
from consistency.grammar import generate
from consistency.nodes import Nodes
from consistency.program import Program, Step, read

HERE = Path(__file__).parent
FINDINGS = Path(ROOT, 'target/sql-programs')
# Many statements are meant to fail. This bound only notices nodes, or a grammar, with which hardly anything succeeds.
SUCCESSES_MIN = 0.6


def one_session(*statements):
    return Program('one-session', tuple(Step('a', 1, sql) for sql in statements))


def require_no_finding(verdict):
    assert not verdict.finding, f'{verdict}\nsee {verdict.write(FINDINGS)}'


def run_seeds(nodes, seeds):
    tally = campaign.Tally()
    nodes.prepare()
    for seed in seeds:
        verdict = campaign.run(nodes, generate(seed, nodes.kind))
        require_no_finding(verdict)
        tally.add(verdict)
    assert tally.share_of_successes > SUCCESSES_MIN, str(tally)
    return tally


@pytest.mark.full
class TestMysql:
    @pytest.fixture(scope='class')
    def nodes(self):
        with Nodes('mysql', is_uneven=True) as nodes:
            yield nodes

    def test_seeded_programs_leave_the_nodes_equal(self, nodes):
        run_seeds(nodes, range(1, 21))

    @pytest.mark.parametrize('file', sorted(HERE.glob('programs/*.txt')), ids=lambda file: file.stem)
    def test_kept_program_leaves_the_nodes_equal(self, nodes, file):
        require_no_finding(campaign.run(nodes, read(file)))

    def test_judge_notices_an_acknowledged_row_that_is_gone(self, nodes):
        program = one_session('CREATE TABLE ledger (id INT PRIMARY KEY)', 'INSERT INTO ledger (id) VALUES (1)', 'DELETE FROM ledger')
        assert campaign.run(nodes, program).finding.kind == 'row lost'

    @pytest.mark.parametrize('ending', ['COMMIT', 'DROP TABLE t'])
    def test_judge_notices_a_change_on_one_node(self, nodes, ending):
        program = one_session('CREATE TABLE t (id INT PRIMARY KEY, n INT)', 'INSERT INTO t VALUES (1, 1)', 'SET wsrep_on = OFF',
                              'UPDATE t SET n = 2', 'SET wsrep_on = ON', ending)
        assert campaign.run(nodes, program).finding.kind == 'nodes differ'

    def test_judge_notices_in_the_dumps_what_the_check_has_missed(self, nodes, monkeypatch):
        monkeypatch.setattr(judge, 'require_clean_check', lambda _: None)
        program = one_session('CREATE TABLE t (id INT PRIMARY KEY)', 'SET wsrep_on = OFF', 'INSERT INTO t VALUES (1)')
        assert campaign.run(nodes, program).finding.kind == 'dumps differ'


class TestMariadb:
    @pytest.fixture(scope='class')
    def nodes(self):
        with Nodes('mariadb', is_uneven=True) as nodes:
            yield nodes

    @pytest.mark.full
    @pytest.mark.parametrize('file', sorted(HERE.glob('mariadb-faults/*.txt')), ids=lambda file: file.stem)
    def test_guard_prevents_the_fault_of_the_server(self, nodes, file):
        require_no_finding(campaign.run(nodes, read(file)))

    @pytest.mark.long
    def test_seeded_programs_leave_the_nodes_equal(self, nodes):
        assert run_seeds(nodes, range(1, 21)).ddl['passed'] > 0


@pytest.mark.long
def test_known_faults_of_mariadb_need_no_carillon():
    """A fault that MariaDB has mended fails this test. The guard may then lose a rule, once no supported release has the fault."""
    files = sorted(HERE.glob('mariadb-faults/*.txt'))
    with Nodes('galera') as nodes:
        assert files and [file.stem for file in files if not campaign.run(nodes, read(file)).finding] == []
