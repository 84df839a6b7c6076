# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""bench/compare writes its pages only after an hour. These tests give it made-up figures, so that a fault shows sooner."""
import shutil
import subprocess
from pathlib import Path
from xml.etree import ElementTree

import pytest

from parts.comparison import pages, plan
from parts.comparison.failures import EVENTS
from parts.comparison.results import Results
from rig import ROOT, Failure


def figures(side):
    tps = {'galera': 1000, plan.TUNED: 1300}.get(side, 2600)
    return {'tps': tps, 'servers_us': 300, 'sidecars_us': 50, 'memory': 120, 'p99': 16000 / tps, 'rate': 500, 'appliers': 16}


@pytest.fixture
def results():
    def medians(setup=plan.PLAIN):
        return {side: figures(side) for side in (*setup.sides, plan.TUNED)}
    return Results(conditions={'machine': 'made up'}, backlog=medians(), paced={cell: medians() for cell in plan.PACED_CELLS},
                   cells={(setup.name, cell): medians(setup) for setup in (*plan.SETUPS, plan.COLD) for cell in setup.cells},
                   pauses={side: dict.fromkeys(EVENTS, 77) for side in plan.PLAIN.sides}, comebacks={'galera': 8, 'carillon': 3})


@pytest.fixture
def checkout(tmp_path):
    (tmp_path / 'docs').mkdir()
    for page in pages.PAGES:
        shutil.copy(Path(ROOT, page), tmp_path / page)
    return tmp_path


def test_pages_get_the_figures_and_keep_their_text(results, checkout):
    pages.write(results, checkout)
    assert '| 7 nodes | all nodes | 1,000 | 1,300 (16) | 2,600 | 2.60 | 2.00 |\n' in (checkout / 'docs/performance.md').read_text()
    assert '| a killed node is synced again after | 8.0 s | 3.0 s |\n' in (checkout / 'README.md').read_text()
    for page in pages.PAGES:
        assert pages.MARKED.sub('', (checkout / page).read_text()) == pages.MARKED.sub('', Path(ROOT, page).read_text())
    assert [text.text for text in ElementTree.parse(checkout / pages.CHART).iter()].count('2.00') == 18


def test_every_marked_table_is_made(results):
    marks = [mark[2] for page in pages.PAGES for mark in pages.MARKED.finditer(Path(ROOT, page).read_text())]
    assert sorted(marks) == sorted(pages.tables(results))


def test_single_client_has_one_row(results):
    for text in pages.tables(results)['clients'], Path(ROOT, 'docs/performance.md').read_text():
        assert text.count('\n| 1 | ') == 1


def test_page_that_lacks_a_mark_is_not_written(results, checkout):
    (checkout / 'README.md').write_text('no marks\n')
    with pytest.raises(Failure, match='headlines'):
        pages.write(results, checkout)
    assert (checkout / 'docs/performance.md').read_text() == Path(ROOT, 'docs/performance.md').read_text()


@pytest.mark.parametrize(('option', 'value'), [
    ('--load', 'some'), ('--threads', '8,x'), ('--threads', '0'), ('--rounds', '0'), ('--seconds', '-1'), ('--workloads', 'oltp_none'),
    ('--isolation', 'maybe'), ('--sides', 'other'), ('--json', '/nonexistent/figures.json')])
def test_bad_argument_is_refused_before_a_server_starts(option, value):
    run = subprocess.run([f'{ROOT}/bench/compare', option, value], capture_output=True, text=True, timeout=60, check=False)
    assert run.returncode == 2
    assert option in run.stderr.splitlines()[-1]


def test_limit_that_is_missed_is_named(results):
    assert not list(results.misses())
    results.of(plan.FORCED, plan.FORCED.cells[1])['carillon']['tps'] = 1450
    assert list(results.misses()) == ["forced commits, oltp_update_index, 32 threads on all: 1.45 times Galera's throughput, limit 1.5"]
