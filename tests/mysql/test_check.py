# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""`carillon check` on MySQL nodes."""
import pytest

from replication.check_scenarios import CheckScenarios

pytestmark = pytest.mark.full


class TestCheck(CheckScenarios):
    @pytest.fixture
    def nodes(self, shared_mysql_group):
        return shared_mysql_group

    @staticmethod
    def stop(nodes, node):
        nodes.stop(node)

    @staticmethod
    def start(nodes, node):
        nodes.start(node)
