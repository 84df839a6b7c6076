# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A plugin of pytest that chooses the tests of a tier of ./verify, and counts their results for it."""
import os

import pytest

from rig.host import has_root_powers
from rig.server_kind import IS_MYSQL

# The marks of the tests that each tier runs. Without VERIFY_TIER, pytest runs all tests that it is given.
RUNS = {'default': {'default'}, 'full': {'default', 'full'}, 'long': {'long'}, 'release': {'release'}, 'soak': {'soak'}}
# The first seed of the tests that have the mark soak.
SEED = int(os.environ.get('VERIFY_SEED', 21))
NEEDS_ROOT = 'it needs root'


def is_chosen(item):
    if item.get_closest_marker('mariadb' if IS_MYSQL else 'needs_mysql'):
        return False
    mark = next(filter(item.get_closest_marker, ('soak', 'release', 'long', 'full')), 'default')
    return 'VERIFY_TIER' not in os.environ or mark in RUNS[os.environ['VERIFY_TIER']]


def pytest_collection_modifyitems(config, items):
    config.hook.pytest_deselected(items=[item for item in items if not is_chosen(item)])
    items[:] = filter(is_chosen, items)
    for item in items:
        if item.get_closest_marker('root') and not has_root_powers():
            item.add_marker(pytest.mark.skip(reason=NEEDS_ROOT))


@pytest.hookimpl(hookwrapper=True, tryfirst=True)
def pytest_runtest_makereport():
    fail_if_skipped((yield).get_result())


@pytest.hookimpl(hookwrapper=True, tryfirst=True)
def pytest_make_collect_report():
    fail_if_skipped((yield).get_result())


def fail_if_skipped(report):
    """A test that skips itself, or is expected to fail, has shown nothing."""
    if report.skipped and NEEDS_ROOT not in str(report.longrepr):
        report.outcome, report.longrepr = 'failed', f'A skipped test counts as failed: {report.longrepr}'
        vars(report).pop('wasxfail', None)


def pytest_terminal_summary(terminalreporter):
    """The lines that ./verify reads."""
    def tests(*outcomes):
        return {report.nodeid for outcome in outcomes for report in terminalreporter.stats.get(outcome, [])}
    failed, skipped = tests('failed', 'error'), tests('skipped')
    for test in sorted(skipped):
        terminalreporter.write_line(f'SKIPPED {test}: {NEEDS_ROOT}')
    terminalreporter.write_line(f'{len(tests("passed") - failed)} passed, {len(failed)} failed, {len(skipped)} skipped')
