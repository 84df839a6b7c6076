# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The failures that bench/stall and bench/outage measure, without limits of time: all nodes come back, are equal, and have lost nothing."""
import os
import subprocess

import pytest

from parts.stall_events import EVENTS, HOLDER_EVENTS, OTHER_EVENTS
from rig import ROOT

# Only a node with an address of its own can be cut off. Without forced commits a killed server needs its log.
pytestmark = [pytest.mark.default_timeouts, pytest.mark.servers(ADDRESSES='own', FLUSH='0')]
OF_THE_DEFAULT_TIER = ('kill-server', 'pause')
WITH_IPTABLES = ('cut', 'holder-cut', 'minority')


def exit_status(cluster, command, *arguments):
    return subprocess.run([f'{ROOT}/bench/{command}', '--running', *arguments], env=os.environ | cluster.settings, check=False).returncode


def marked(event):
    tier = [] if event in OF_THE_DEFAULT_TIER else [pytest.mark.full]
    return pytest.param(event, marks=tier + ([pytest.mark.root] if event in WITH_IPTABLES else []))


@pytest.mark.parametrize('event', [marked(event) for event in (*EVENTS, *HOLDER_EVENTS, 'minority', *OTHER_EVENTS)])
def test_stall(shared_cluster, event):
    assert exit_status(shared_cluster, 'stall', '--survive', event) == 0


@pytest.mark.parametrize('start', ['unit', pytest.param('plain', marks=pytest.mark.full)])
def test_outage(shared_cluster, start):
    assert exit_status(shared_cluster, 'outage', '--rounds', '1', '--start', start) == 0
