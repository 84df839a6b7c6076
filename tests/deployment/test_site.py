# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""build/site fails on each kind of mistake. These tests give it the real configuration with a manual of one page."""
import subprocess

import pytest

from rig import ROOT


def build(place, pages):
    (place / 'docs').mkdir()
    for name, text in pages.items():
        (place / 'docs' / name).write_text(text)
    (place / 'mkdocs.yml').write_text(f'INHERIT: {ROOT}/mkdocs.yml\nhooks: [{ROOT}/build/site_hooks.py]\nextra_css: []\nnav: [index.md]\n')
    return subprocess.run([f'{ROOT}/build/site', '--config-file', place / 'mkdocs.yml'], capture_output=True, text=True, check=False)


def test_search_finds_commands_but_not_the_steps_of_tests(tmp_path):
    done = build(tmp_path, {'index.md': '# Bells\n\n[Up](#bells)\n\n<!-- n1: hidden-step -->\n<!-- n1: -->\n    carillon status\n'})
    assert done.returncode == 0, done.stderr
    assert '<code>carillon status' in (tmp_path / 'target/site/index.html').read_text()
    index = (tmp_path / 'target/site/search/search_index.json').read_text()
    assert 'carillon status' in index and 'hidden-step' not in index


def test_block_within_a_numbered_step_keeps_the_numbering(tmp_path):
    assert build(tmp_path, {'index.md': '1. Run:\n\n       carillon ring\n\n2. Read.\n'}).returncode == 0
    html = (tmp_path / 'target/site/index.html').read_text()
    assert html.count('<ol>') == 1 and '<code>carillon ring' in html


@pytest.mark.parametrize(('pages', 'message'), [
    ({'index.md': '[a](gone.md)'}, 'links to gone.md, which is no file'),
    ({'index.md': '[a](#gone)'}, 'has no such heading'),
    ({'index.md': '![a](https://example.invalid/a.png)'}, 'from another host'),
    ({'index.md': 'a', 'new.md': 'b'}, 'new.md is missing from the navigation')])
def test_mistake_fails_the_build(tmp_path, pages, message):
    done = build(tmp_path, pages)
    assert done.returncode != 0
    assert message in done.stderr
