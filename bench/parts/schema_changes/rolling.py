# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Runs `carillon alter` while clients of endpoints write to the very table that it changes."""
from collections.abc import Iterator
from contextlib import contextmanager

from parts.schema_changes import shop
from parts.schema_changes.trials import Trials
from parts.schema_changes.writers import Measurement, measure
from rig import alter, require
from rig.clusters import MEASURED, cluster_of_services
from rig.endpoints import Endpoint, endpoints, options_of_servers, writer
from rig.standstill import Standstills

STATEMENT = f'alter table {shop.DATABASE}.item add index by_url (url)'


class RollingTrials(Trials):
    """A writer of `item` at each endpoint. The command reaches all nodes, so it has no origin."""

    def __init__(self, running: list[Endpoint], standstills: Standstills) -> None:
        super().__init__(running[0].cluster, shop.ADD_INDEX, standstills)
        self.endpoints = running

    def measure(self, origin: int) -> Measurement:
        writer(self.endpoints)
        found = measure(self.cluster, [endpoint.connect() for endpoint in self.endpoints], 'item',
                        lambda: alter.run(self.cluster, STATEMENT), self.standstills)
        for node in self.cluster.nodes:
            require(self.cluster.sql(node, f"show index from {shop.DATABASE}.item where key_name = 'by_url'"), f'n{node} lacks the index')
        return found


@contextmanager
def rolling_trials(place: str, standstills: Standstills) -> Iterator[RollingTrials]:
    """On new nodes in `place`, each with an endpoint."""
    with cluster_of_services(place, **options_of_servers(place), **MEASURED) as cluster, endpoints(cluster) as running:
        yield RollingTrials(running, standstills)
