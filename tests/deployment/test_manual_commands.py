# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Every command of the operators' pages works as the page says. manual.py explains the comments that say where a command runs.

`-k operate.md` chooses a page. DEBIAN=13 gives the machines that release instead of this machine's.
"""
import pytest

from deployment import manual
from rig.machines import DEBIAN

PARTS = [pytest.param(page, steps, id=f'{page}-{number}')
         for page in manual.PAGES for number, steps in enumerate(manual.parts_of(page), 1)]


@pytest.mark.parametrize('page', manual.PAGES)
def test_every_command_has_a_place_where_it_runs(page):
    assert not list(manual.unknown(page))


@pytest.mark.release
@pytest.mark.alone
@pytest.mark.root
@pytest.mark.usefixtures('machine_network')
@pytest.mark.parametrize(('page', 'steps'), PARTS)
def test_commands_work_on_machines(page, steps):
    manual.Page(page, DEBIAN).run(steps)


@pytest.mark.release
@pytest.mark.alone
def test_tutorial_works_in_the_checkout():
    page = manual.Page('tutorial.md', None)
    page.run(page.steps)
