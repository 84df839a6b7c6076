# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A new history begins from a failed server, where the sidecars run as services, and so can outlive their servers."""
import pytest

from replication.failed_write_sets import await_choices
from rig import until
from rig.clusters import services
from rig.failures import Nodes


@pytest.mark.long
def test_data_is_chosen_only_when_the_other_sidecars_have_stopped(place):
    with services(str(place), POOL='32M', HTTP='yes') as external:
        nodes = Nodes(external.cluster, state='state')
        nodes.create()
        nodes.fail_on(2, 3)
        nodes.await_stopped(2, 3)
        await_choices(nodes, 2)
        nodes.stop(3)
        nodes.kill(1)
        assert 'n1, n3, and their sidecars' in nodes.carillon(2, 'bootstrap', '--force').stderr
        for node in (3, 1):
            external.end_sidecar(node)
        until(lambda: 'use --force' in nodes.carillon(2, 'bootstrap').stderr, 'n2 is alone')
        assert 'A new history begins' in nodes.carillon(2, 'bootstrap', '--force').stdout
        until(lambda: nodes.problems(2, 'data-chosen'), 'the status of n2 says what a restart now does')
        assert nodes.problems(2, 'inconsistent', 'keep-commits') == []
        nodes.restart(2)
        assert '.binlog' in nodes.problems(2, 'loss')[0]['text']
        for node in (1, 3):
            external.sidecar(node)
            nodes.start(node)
        nodes.require_everywhere(((2, 'old'),))
