# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""An endpoint must not be safe by giving up: the transactions of object-relational mappers come through kills and drains."""
import asyncio
from collections import Counter, defaultdict

import pytest

import rig.endpoints
from rig.clusters import services

from endpoint.generator.faults import Faults
from endpoint.generator.tally import logged_causes
from endpoint.mappers import CLIENTS, SCHEMA, Django, Hibernate, Ledger

FAULTS = 10
# The share of errors depends on how much happens between two faults. A number of requests makes that the same on every machine.
REQUESTS_PER_FAULT = 3000
PATIENCE_SECONDS = 300


@pytest.fixture
def faults(place):
    with services(place, **rig.endpoints.options_of_servers(place)) as nodes, rig.endpoints.endpoints(nodes.cluster) as endpoints:
        nodes.cluster.sql(1, *SCHEMA)
        for node in nodes.cluster.nodes:
            nodes.cluster.drained(node)
        yield Faults(nodes, endpoints)


async def kill(faults, number):
    await faults.happen('kill', with_sidecar=number % 2 == 0)
    await faults.agreed_writer(faults.writer)
    await faults.repair()


async def drain(faults, _):
    await asyncio.to_thread(rig.endpoints.drain, faults.cluster, faults.writer)
    await asyncio.to_thread(rig.endpoints.drain, faults.cluster, faults.writer, '--off')


async def run_load(faults, fault):
    ledger, stop = Ledger(), asyncio.Event()

    async def await_requests(count):
        async with asyncio.timeout(PATIENCE_SECONDS):
            while ledger.requests.total() < count:
                await asyncio.sleep(0.05)
    async with asyncio.TaskGroup() as clients:
        for number in range(CLIENTS):
            clients.create_task((Django, Hibernate)[number % 2](number, faults.endpoints[number % 3].port, ledger).work(stop))
        for number in range(FAULTS):
            await await_requests(int((number + 0.5) * REQUESTS_PER_FAULT))
            await faults.find_writer()
            await fault(faults, number)
        await await_requests(FAULTS * REQUESTS_PER_FAULT)
        stop.set()
    return ledger


def check_tables(cluster, ledger):
    """The tables hold what was acknowledged, under the keys that were told, and nothing of a request that has failed."""
    cluster.require_equal('shop')
    purchases = {row[1]: row for row in cluster.sql(1, 'SELECT id, reference, customer, amount FROM shop.purchase')}
    lines = defaultdict(list)
    for row in cluster.sql(1, 'SELECT id, purchase, position FROM shop.line ORDER BY position'):
        lines[row[1]].append(row)
    stored = {reference: (row, lines[row[0]]) for reference, row in purchases.items() if reference not in ledger.uncertain}
    assert [(ledger.purchases.get(reference), stored.get(reference)) for reference in {*stored, *ledger.purchases}
            if stored.get(reference) != ledger.purchases.get(reference)] == []
    spent = Counter()
    for _, _, customer, amount in purchases.values():
        spent[customer] += amount
    assert dict(cluster.sql(1, 'SELECT id, spent FROM shop.customer WHERE spent > 0')) == spent


@pytest.mark.long
@pytest.mark.parametrize('fault, error_share_max', [(kill, 0.001), (drain, 0)], ids=['kills', 'drains'])
def test_mappers_hardly_notice(faults, fault, error_share_max):
    ledger = asyncio.run(run_load(faults, fault))
    print(f'{ledger.errors.total()} of {ledger.requests.total()} requests saw an error; {len(ledger.purchases)} purchases were committed')
    print(*(f'{count:8}  {error}' for error, count in ledger.errors.most_common()), logged_causes(faults.endpoints), sep='\n')
    check_tables(faults.cluster, ledger)
    # Django buys under FOR UPDATE, so a kill costs each of its clients at most one more error: that of the lost lock.
    lost_locks = sum(count for error, count in ledger.errors.items() if error.startswith('Django: error 1213'))
    assert lost_locks <= (FAULTS * CLIENTS // 2 if fault is kill else 0)
    assert ledger.errors.total() - lost_locks <= error_share_max * ledger.requests.total()
