# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The commands that the documentation names exist, and find their modules."""
import re
import subprocess
from pathlib import Path

import pytest

from rig import ROOT

PAGES = [Path(ROOT, 'README.md'), *Path(ROOT, 'docs').rglob('*.md')]
NAMED = sorted({named for page in PAGES
                for named in re.findall(r'(?<![\w-])(?:bench/|tests/run )[a-z][\w./-]*\w', page.read_text(encoding='utf-8'))})
PROGRAMS = [path for pattern in ('bench/*', 'tests/*/*') for path in Path(ROOT).glob(pattern) if path.is_file() and not path.suffix]
IN_PYTHON = sorted(path.name for path in PROGRAMS if b'python' in path.read_bytes().split(b'\n')[0])


def test_documented_paths_exist():
    assert len(NAMED) > 20
    assert [named for named in NAMED if not any(Path(ROOT).glob(named.replace('tests/run ', 'tests/*/')))] == []


@pytest.mark.full
def test_python_commands_explain_themselves():
    assert len(IN_PYTHON) > 30
    for name in IN_PYTHON:
        command = [f'{ROOT}/bench/{name}'] if Path(ROOT, 'bench', name).exists() else [f'{ROOT}/tests/run', name]
        done = subprocess.run([*command, '-h'], cwd='/', capture_output=True, text=True, check=False)
        assert done.returncode == 0 and done.stdout.startswith('usage: '), f'{name}: {done.stderr}'
