# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""`carillon demo`, which exits with an error unless its accounts add up."""
import re

import pytest

from rig import ROOT
from rig.machines import run


@pytest.mark.long
@pytest.mark.alone
def test_three_processes_replicate_and_the_accounts_add_up():
    said = run(f'{ROOT}/dist/bin/carillon', 'demo', '--embedded', '--seconds', '2')
    assert re.search(r'processes replicate a store, after [\d.]+ s', said)
