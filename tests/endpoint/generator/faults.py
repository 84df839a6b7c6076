# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The cluster as a round sees it: where clients connect, the kill or the drain of the writer, and the repair afterwards."""
import asyncio
import json
import os
import signal
import time

from rig import require
from rig.async_client import AsyncClient
from rig.endpoints import state_directory
from rig.server_kind import CATCH_UP, IS_MYSQL

from endpoint.generator.schema import PASSWORD, USER

WRITER_SECONDS = 60


async def administrator(socket):
    """A session of root that, unlike those of programs, waits for locks."""
    client = AsyncClient()
    answer = await client.connect(socket, 'root')
    require(not answer.error, f'root cannot log in at {socket}: {answer.message}')
    await client.must('SET innodb_lock_wait_timeout = 60, lock_wait_timeout = 60')
    return client


class Faults:
    """`endpoints` are three of rig.endpoints.Endpoint beside the `nodes`, a rig.external.External."""

    def __init__(self, nodes, endpoints):
        self.nodes, self.endpoints, self.cluster = nodes, endpoints, nodes.cluster
        self.first_port = self.cluster.base
        # The node that is the writer before the fault, and the process of its server.
        self.writer, self.pid = 0, 0
        self.fault = None
        self.brakes = []
        self.settling = None

    @property
    def others(self):
        return [node for node in self.cluster.nodes if node != self.writer]

    def address(self, session):
        node = (self.writer - 1 + session.endpoint) % len(self.endpoints) + 1
        return self.first_port + node if session.direct else self.endpoints[node - 1].port

    async def forbid_lock_waits(self):
        """
        A statement that meets a lock is to fail at once, so that the steps of a program cannot block each other unless it says so. This is
        no option of the servers, since appliers must wait. They take the values that they find at their first write set, so a server
        must have applied some before this call.
        """
        for node in self.cluster.nodes:
            client = await administrator(self.cluster.socket(node))
            await client.must('SET GLOBAL innodb_lock_wait_timeout = 0, GLOBAL lock_wait_timeout = 0')
            client.close()

    async def find_writer(self):
        self.writer = await self.agreed_writer()
        self.pid = self.cluster.pid(self.writer)

    async def agreed_writer(self, former=0):
        """Waits until new sessions of all endpoints reach the same server, and another one than `former`."""
        deadline = time.monotonic() + WRITER_SECONDS
        while True:
            said = set(await asyncio.gather(*map(self.server_behind, self.endpoints)))
            if len(said) == 1 and not said & {0, former}:
                return said.pop()
            require(time.monotonic() < deadline, f'after {WRITER_SECONDS} s endpoints lead to the nodes {said}; the writer was {former}')
            await asyncio.sleep(0.05)

    @staticmethod
    async def server_behind(endpoint):
        """The number of the node, or 0 if the endpoint refuses."""
        endpoint.require_alive()
        client = AsyncClient()
        answer = await client.connect(endpoint.port, USER, PASSWORD)
        if not answer.error:
            answer = await client.query('SELECT @@wsrep_node_name')
        client.close()
        return 0 if answer.error else int(answer.rows[0][0][1:])

    async def settle(self):
        """Waits until every server has applied all that was committed before the call. Callers of the same moment share one wait."""
        if not self.settling:
            self.settling = asyncio.create_task(self.settle_all())
        await self.settling

    async def settle_all(self):
        self.settling = None
        for node in self.cluster.nodes:
            client = await administrator(self.cluster.socket(node))
            await client.must(CATCH_UP)
            client.close()

    async def brake(self):
        """The appliers of all servers but the writer wait for a table lock until `release`, so that these lag without using processors."""
        self.brakes = [await administrator(self.cluster.socket(node)) for node in self.others]
        for client in self.brakes:
            # MySQL's appliers end a session that locks one table, but wait for a backup.
            await client.must('FLUSH TABLES WITH READ LOCK' if IS_MYSQL else 'FLUSH TABLES common.brake WITH READ LOCK')
        client = await administrator(self.cluster.socket(self.writer))
        await client.must('INSERT INTO common.brake VALUES ()')
        client.close()

    def release(self):
        while self.brakes:
            self.brakes.pop().close()

    async def happen(self, fault, with_sidecar=False):
        self.fault = fault
        if fault == 'kill':
            os.kill(self.pid, signal.SIGKILL)
            if with_sidecar:
                self.nodes.sidecars[self.writer].kill()
                await asyncio.to_thread(self.nodes.sidecars[self.writer].wait)
        elif fault == 'drain':
            await self.ask_sidecar(f'drain on n{self.writer}')

    async def repair(self):
        fault, self.fault = self.fault, None
        if fault == 'kill':
            if self.nodes.sidecars[self.writer].poll() is not None:
                self.nodes.sidecar(self.writer)
            await asyncio.to_thread(self.cluster.start, self.writer)
            await asyncio.to_thread(self.cluster.await_healthy)
        elif fault == 'drain':
            await self.ask_sidecar(f'drain off n{self.writer}')

    async def ask_sidecar(self, request):
        """What `carillon drain` asks. The command itself takes too long to start to meet a statement that is under way."""
        reader, writer = await asyncio.open_unix_connection(f'{state_directory(self.cluster, self.others[0])}/admin.sock')
        writer.write(f'{request}\n'.encode())
        answer = json.loads(await reader.read())
        writer.close()
        require('error' not in answer, f'the sidecar refuses "{request}": {answer}')
