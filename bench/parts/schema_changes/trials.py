# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Runs one kind of DDL on one cluster beside writers, on a table that is large enough."""
import math

from parts.schema_changes import shop
from parts.schema_changes.shop import Kind
from parts.schema_changes.writers import Measurement, measure
from rig import Cluster, Failure, check, require
from rig.standstill import Standstills

# A table that was too small grows by this much more than seems necessary, since durations vary.
MARGIN = 1.25
GROWTH_MAX = 20
ATTEMPTS = 5


class Trials:
    """An ordinary statement, with a writer of another table on each node."""

    def __init__(self, cluster: Cluster, kind: Kind, standstills: Standstills) -> None:
        self.cluster, self.kind, self.standstills = cluster, kind, standstills
        self.rows = 0

    def resize(self, rows: int) -> None:
        shop.create(self.cluster, rows, self.kind)
        self.rows = rows

    def measure(self, origin: int) -> Measurement:
        def send() -> None:
            self.cluster.sql(origin, self.kind.statement, database=shop.DATABASE)
        return measure(self.cluster, [self.cluster.connect(node) for node in self.cluster.nodes], 'sale', send, self.standstills)

    def run(self, seconds: float, origin: int = 1) -> Measurement:
        """The first run that lasts so long; the table grows until one does."""
        for _ in range(ATTEMPTS):
            found = self.measure(origin)
            if found.seconds >= seconds:
                shop.run_everywhere(self.cluster, self.kind.undoing)
                return found
            self.resize(math.ceil(self.rows * min(MARGIN * seconds / found.seconds, GROWTH_MAX) / 1000) * 1000)
        raise Failure(f'{self.kind.name} does not last {seconds} s, although the table has grown {ATTEMPTS} times')

    def require_clean(self) -> None:
        self.cluster.await_healthy()
        report = check.run(self.cluster)
        require(report['result'] == 'equal', f'carillon check: {report}')
