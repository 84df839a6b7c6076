# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The plugin isolation.py, through which every result of the tests of packages, images and Pacemaker passes."""
import os
import re
import subprocess
import sys

import pytest

from rig import ROOT

ISOLATED = '''
import os, pytest
pytestmark = pytest.mark.isolated

@pytest.fixture(scope='module')
def ends_badly():
    yield
    raise OSError('the fixture cannot end')

def test_passes():
    os.environ['CHANGED'] = 'yes'
    assert os.getppid() == 1

def test_fails():
    assert 'CHANGED' not in os.environ

def test_skips():
    pytest.skip()

def test_ends(ends_badly):
    pass
'''
DYING = '''
import os, pytest
pytestmark = pytest.mark.isolated

def test_dies():
    os._exit(0)

def test_never_runs():
    pass
'''
PLAIN = '''
import os

def test_notices_nothing():
    assert 'CHANGED' not in os.environ and os.getppid() != 1
'''


@pytest.mark.full
@pytest.mark.root
def test_only_what_has_passed_inside_passes(tmp_path):
    files = {'pytest.ini': '[pytest]\nmarkers = isolated\n', 'conftest.py': "pytest_plugins = ['isolation']\n",
             'test_a.py': ISOLATED, 'test_b.py': DYING, 'test_c.py': PLAIN}
    for name, text in files.items():
        (tmp_path / name).write_text(text, encoding='utf-8')
    said = subprocess.run([sys.executable, '-m', 'pytest', '-v'], cwd=tmp_path, env={**os.environ, 'PYTHONPATH': f'{ROOT}/tests'},
                          stdout=subprocess.PIPE, text=True, check=False, timeout=120).stdout
    assert re.findall(r'::test_(\w+) PASSED', said) == ['passes', 'notices_nothing']
    assert re.findall(r'::test_(\w+) FAILED', said) == ['fails', 'skips', 'ends', 'dies', 'never_runs']
    assert 'the fixture cannot end' in said
