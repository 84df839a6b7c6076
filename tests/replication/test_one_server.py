# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Fresh reads and locks between the nodes."""
import pytest

from replication.one_server import OneServer


@pytest.fixture
def nodes(shared_cluster):
    return shared_cluster


class TestMariaDb(OneServer):
    pass
