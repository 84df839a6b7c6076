# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Some seeds of the generator, and every program that has ever failed. `tests/run endpoint-programs` runs more, and shrinks findings."""
import asyncio
from pathlib import Path

import pytest

from rig import ROOT
from rig.server_kind import is_understood

from endpoint.generator.campaign import Campaign, servers
from endpoint.generator.grammar import generate
from endpoint.generator.program import parse
from endpoint.generator.tally import Tally

KEPT = [program for file in sorted(Path(__file__).with_name('programs').glob('*.txt'))
        if is_understood(program := parse(file.name, file.read_text()))]
SEEDED = [generate(seed) for seed in range(1, 451)]
# Consecutive slots differ in their highest key, and six values of it cover all ways in which two servers' keys can meet.
COPIES = 6
# So many programs may see an error. Many use what no other server can take over, so these bounds only notice an endpoint that gives up.
REFUSED_SHARES_MAX = {'kill': 0.65, 'drain': 0.35, 'conflict': 0.3}


@pytest.fixture(scope='module')
def verdicts():
    """All programs run together, so that they share their faults."""
    async def run(campaign):
        await campaign.create_schema()
        return await campaign.run(SEEDED + [program for program in KEPT for _ in range(COPIES)])
    with servers(f'{ROOT}/target/endpoint-programs/logs') as (faults, lone_server):
        return asyncio.run(run(Campaign(faults, lone_server, slots=200)))


def findings(verdicts):
    return '\n'.join(f'{each.history.program.name}: {each}\n{each.history}\n' for each in verdicts if each.difference)


@pytest.mark.full
def test_seeded_programs_fit_a_lone_server(verdicts):
    seeded = [each for each in verdicts if each.history.program.name.startswith('seed ')]
    assert len(seeded) == len(SEEDED)
    assert not (found := findings(seeded)), found


@pytest.mark.full
@pytest.mark.parametrize('program', KEPT, ids=lambda program: program.name)
def test_kept_program_fits_a_lone_server(verdicts, program):
    copies = [each for each in verdicts if each.history.program is program]
    assert len(copies) == COPIES
    assert not (found := findings(copies)), found


@pytest.mark.full
def test_endpoints_do_not_give_up(verdicts):
    tally = Tally()
    tally.add(each for each in verdicts if each.history.program.name.startswith('seed '))
    assert all(tally.refused_share(fault) <= most for fault, most in REFUSED_SHARES_MAX.items()), str(tally)


def test_programs_are_read_as_they_are_written():
    assert [parse(program.name, str(program)) for program in SEEDED] == SEEDED
