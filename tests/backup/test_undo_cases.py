# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The generator for undo by itself. UNDO_SEED and UNDO_CASES choose another run; with -s it prints the outcomes."""
import os
import random

import pytest

from rig.backups import NO_PLACE

from backup.undo_cases import UndoCases


@pytest.mark.long
@pytest.mark.site(nodes=2, place=NO_PLACE)
def test_no_undo_is_wrong_and_two_thirds_of_the_common_cases_are_undone(site):
    cases = UndoCases(site, random.Random(int(os.environ.get('UNDO_SEED', 1))))
    cases.prepare()
    try:
        for _ in range(int(os.environ.get('UNDO_CASES', 300))):
            cases.play()
    finally:
        print('', *(f'{count:5} {kind}: {outcome}' for (kind, outcome), count in sorted(cases.outcomes.items())), sep='\n')
    common = sum(count for (kind, _), count in cases.outcomes.items() if kind == 'common')
    assert 3 * cases.outcomes['common', 'undone'] >= 2 * common
