# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A plugin of pytest that runs a file with the mark `isolated` in a second pytest, which has mounts and processes of its own.

Such tests may mount, enter another network and change their environment. No other file notices that, and all that they have started ends
with the second pytest. The first one only asks it for one test after the other, and reports the results as its own.
"""
import multiprocessing
import subprocess
import sys
from multiprocessing.connection import Connection

import pytest

from rig import machines


def pytest_addoption(parser):
    parser.addoption('--isolated-fd', type=int, help='only for tests/isolation.py: the socket on which another pytest asks for each test')


def pytest_configure(config):
    if config.getoption('isolated_fd', None):
        config.pluginmanager.register(Inside(Connection(config.getoption('isolated_fd'))))
    elif not config.getoption('setupplan'):  # that option runs nothing, and is to show the tests' own fixtures
        config.pluginmanager.register(Outside())


class Outside:
    def pytest_collection_modifyitems(self, items):
        for item in items:
            if item.get_closest_marker('isolated'):
                item.fixturenames = ['second_pytest']

    @pytest.hookimpl(tryfirst=True)
    def pytest_pyfunc_call(self, pyfuncitem):
        if not pyfuncitem.get_closest_marker('isolated'):
            return None
        inside = pyfuncitem.funcargs['second_pytest']
        inside.send(pyfuncitem.nodeid)
        if failures := inside.recv():
            pytest.fail('\n'.join(failures), pytrace=False)
        return True


class Inside:
    def __init__(self, outside):
        self.outside, self.failures = outside, []

    @pytest.hookimpl(trylast=True)
    def pytest_collection_modifyitems(self, items):
        found = {item.nodeid: item for item in items}
        items[:] = [found[test] for test in self.outside.recv()]

    def pytest_runtest_logstart(self, nodeid):
        try:
            assert self.outside.recv() == nodeid
        except EOFError:
            pytest.exit('the first pytest wants no more tests')
        self.failures = []

    def pytest_runtest_logreport(self, report):
        if not report.passed:
            self.failures.append(report.longreprtext)

    def pytest_runtest_logfinish(self):
        self.outside.send(self.failures)


@pytest.fixture(scope='module')
def isolating():
    """The words before the command of the second pytest. A file that needs other namespaces has its own fixture of this name."""
    return machines.ISOLATING


@pytest.fixture(scope='module')
def second_pytest(request, isolating):
    ours, its = multiprocessing.Pipe()
    command = [*isolating, sys.executable, '-u', '-m', 'pytest', '-qq', '-s', '--tb=short', f'--isolated-fd={its.fileno()}', request.path]
    with subprocess.Popen(command, pass_fds=[its.fileno()]), ours:
        its.close()
        ours.send([item.nodeid for item in request.session.items if item.path == request.path])
        yield ours
