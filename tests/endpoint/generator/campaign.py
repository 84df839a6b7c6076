# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Runs programs in rounds and has each judged; and starts the servers that this needs."""
import asyncio
import itertools
import os
import resource
import shutil
import tempfile
from collections import defaultdict
from contextlib import contextmanager
from pathlib import Path

import rig.endpoints
from rig.clusters import services
from rig.host import fast_scratch
from rig.mysql_services import lone_mysql
from rig.plain_server import PlainServer
from rig.server_kind import IS_MYSQL

from endpoint.generator import schema
from endpoint.generator.faults import Faults, administrator
from endpoint.generator.judge import Judge
from endpoint.generator.rounds import Round, in_batches

SERVER_OPTIONS = ('--innodb-snapshot-isolation=ON', '--max-connections=4000', '--innodb-buffer-pool-size=128M',
                  '--innodb-file-per-table=OFF', '--innodb-stats-persistent=OFF', '--innodb-log-file-size=32M', '--open-files-limit=16000',
                  '--table-open-cache=8000', '--table-definition-cache=8000', '--thread-cache-size=1000', '--back-log=2000')
JUDGE_OPTIONS = ('--skip-networking', '--innodb-lock-wait-timeout=0', '--lock-wait-timeout=0')
MYSQL_SETTINGS = {'max_connections': 4000, 'innodb_file_per_table': 'OFF', 'innodb_stats_persistent': 'OFF', 'open_files_limit': 16000,
                  'table_open_cache': 8000, 'table_definition_cache': 8000, 'thread_cache_size': 1000, 'back_log': 2000,
                  'log_bin_trust_function_creators': 'ON'}  # the schema's functions write, which MySQL refuses with its binary log
# MySQL has no shorter timeouts.
MYSQL_JUDGE_SETTINGS = {'skip_networking': 'ON', 'innodb_lock_wait_timeout': 1, 'lock_wait_timeout': 1, 'performance_schema': 'OFF'}
# Flow control would stop the writer in the rounds in which the other servers lag.
PROVIDER_OPTIONS = 'gcs.fc_limit=100000'
# A thousand sessions log in anew at the same moment, on a machine that runs the whole cluster.
ENDPOINT_OPTIONS = {'hold': '30s'}
# A judge of MySQL mostly waits for lock timeouts.
JUDGES = 24 if IS_MYSQL else 4


@contextmanager
def judge_server(place):
    """The socket of the lone server."""
    if IS_MYSQL:
        with lone_mysql(place, **MYSQL_SETTINGS, **MYSQL_JUDGE_SETTINGS) as socket:
            yield socket
    else:
        with PlainServer(place, *SERVER_OPTIONS, *JUDGE_OPTIONS) as server:
            yield server.socket


@contextmanager
def servers(logs):
    """The Faults of three nodes with endpoints, and the lone server's socket. Their files are temporary; `logs` gets their logs."""
    _, most = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
    with tempfile.TemporaryDirectory(prefix='carillon-', dir=fast_scratch()) as place:
        needed = rig.endpoints.options_of_servers(place)
        settings = {**needed, 'EXTRA': ' '.join((needed['EXTRA'], *SERVER_OPTIONS)), 'OPTS': PROVIDER_OPTIONS, 'RECOVER': 'no'}
        try:
            with (judge_server(f'{place}/judge') as lone_server, services(place, MYSQL_SETTINGS, **settings) as nodes,
                  rig.endpoints.endpoints(nodes.cluster, **ENDPOINT_OPTIONS) as endpoints):
                yield Faults(nodes, endpoints), lone_server
        finally:
            os.makedirs(logs, exist_ok=True)
            for log in (*Path(place).glob('services/external/n?/*.log'), *Path(place).glob('judge/err.log')):
                shutil.copy(log, f'{logs}/{log.parent.name}-{log.name}')


class Campaign:
    """Up to `slots` programs share a round. The servers must be new."""

    def __init__(self, faults, lone_server, slots):
        self.faults, self.lone_server, self.slots = faults, lone_server, slots
        self.uses = itertools.count(1)

    async def create_schema(self):
        async def create(socket, sequence):
            client = await administrator(socket)
            for statement in schema.COMMON:
                await client.must(statement)
            client.close()
            await in_batches(socket, ['; '.join(schema.definitions(number, sequence)) for number in range(self.slots)])
        await asyncio.gather(create(self.faults.cluster.socket(1), schema.SEQUENCE_OF_CLUSTER),
                             create(self.lone_server, schema.SEQUENCE_OF_JUDGE))
        await self.faults.settle()

    def rounds(self, programs):
        """Programs with the same fault share rounds of equal size, and the faults take turns."""
        alike = defaultdict(list)
        for program in programs:
            alike[program.shared_fault].append(program)
        found = []
        for group in alike.values():
            count = -(-len(group) // self.slots)
            found += [((number + 0.5) / count, group[number::count]) for number in range(count)]
        return [batch for _, batch in sorted(found, key=lambda each: each[0])]

    async def run(self, programs, report=None):
        """The verdicts on all programs. `report` gets those of each round as soon as they are known."""
        verdicts = []

        async def judge(histories):
            found = await self.judge(histories)
            verdicts.extend(found)
            if report:
                report(found)
        judging = None
        for batch in self.rounds(programs):
            use = next(self.uses)
            histories = await Round(self.faults, batch, [schema.Slot.of(each, number, use) for number, each in enumerate(batch)]).play()
            if judging:
                await judging
            judging = asyncio.create_task(judge(histories))  # while the cluster is repaired, and plays the next round
            await self.faults.repair()
        if judging:
            await judging
        return verdicts

    async def judge(self, histories):
        verdicts, remaining = [], iter(histories)

        async def work():
            async with Judge(self.lone_server) as judge:
                for history in remaining:
                    verdicts.append(await judge.verdict(history))
        await asyncio.gather(*(work() for _ in range(JUDGES)))
        return verdicts
