# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Runs inside Django's own suite. It leaves out the tests that may use no database, and reports the others in JUnit's form."""
import itertools
import os
import unittest
import xml.etree.ElementTree as ElementTree

from django.db.backends.mysql.base import DatabaseWrapper
from django.test.runner import DiscoverRunner

from suites.django_settings import PORTS


class Result(unittest.TextTestResult):
    """Also remembers what has passed. A test whose class could not be set up has neither passed nor failed."""

    def startTestRun(self):
        self.passed = set()

    def addSuccess(self, test):
        super().addSuccess(test)
        self.passed.add(test.id())


def last_exception(trace):
    lines = trace.rpartition('Traceback (most recent call last):\n')[2].splitlines()
    return next((line for line in lines if line and not line.startswith(' ')), '')


def take_ports_in_turn():
    """Django's tests look at the name of the backend, so its own class is changed instead of deriving another one."""
    connect, ports = DatabaseWrapper.get_new_connection, itertools.cycle(PORTS)
    DatabaseWrapper.get_new_connection = lambda self, parameters: connect(self, {**parameters, 'port': next(ports)})


class Runner(DiscoverRunner):
    def setup_test_environment(self, **options):
        super().setup_test_environment(**options)
        if len(PORTS) > 1:
            take_ports_in_turn()

    def build_suite(self, *arguments, **options):
        # Django's classes refuse queries unless they name a database. Plain classes of unittest do not.
        return self.test_suite(test for test in super().build_suite(*arguments, **options) if getattr(test, 'databases', True))

    def get_resultclass(self):
        return Result

    def run_suite(self, suite, **options):
        names = [test.id() for test in suite]
        result = super().run_suite(suite, **options)
        failed = {getattr(test, 'test_case', test).id(): last_exception(trace) for test, trace in result.errors + result.failures}
        skipped = {getattr(test, 'test_case', test).id() for test, _ in result.skipped + result.expectedFailures}
        report = ElementTree.Element('testsuite')
        for name in names:
            holder, _, method = name.rpartition('.')
            case = ElementTree.SubElement(report, 'testcase', classname=holder, name=method)
            if name in failed or f'setUpClass ({holder})' in failed:
                ElementTree.SubElement(case, 'failure', message=ascii(failed.get(name, failed.get(f'setUpClass ({holder})')))[1:-1])
            elif name in skipped or name not in result.passed:
                ElementTree.SubElement(case, 'skipped')
        ElementTree.ElementTree(report).write(os.environ['SUITE_REPORT'])
        return result
