# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Makes servers of either kind fail at a commit, and does what `carillon status` then tells an operator."""
import json
import subprocess
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from rig import ROOT, require, until
from rig.mysql import Servers
from rig.observers import overview

Rows = tuple[tuple[Any, ...], ...]
OLD_ROWS: Rows = ((1, 'old'), (2, 'old'))


@dataclass
class Nodes:
    """`cluster` is a Cluster of MariaDB or a Group of MySQL, with the table d.t."""
    cluster: Any
    state: str = 'data.carillon'  # the sidecar's directory, beside the server's socket

    @property
    def is_mysql(self) -> bool:
        return isinstance(self.cluster, Servers)

    def create(self) -> None:
        self.cluster.sql(1, 'drop database if exists d', 'create database d', 'create table d.t (id int primary key, v varchar(20))',
                         "insert into d.t values (1, 'old'), (2, 'old')")
        for node in self.cluster.nodes:
            self.cluster.drained(node)

    def locally(self, node: int, *statements: str) -> Rows:
        """This also works on a server that has stopped serving clients."""
        rows: Rows = self.cluster.sql(node, 'set wsrep_on = off', *statements)
        return rows

    def stop(self, node: int) -> None:
        self.cluster.stop(node)

    def launch(self, node: int) -> None:
        self.cluster.launch(node)

    def kill(self, node: int) -> None:
        self.cluster.kill(node)

    def start(self, node: int) -> None:
        self.cluster.start(node)

    def restart(self, node: int) -> None:
        self.stop(node)
        self.start(node)

    def carillon(self, node: int, *arguments: str) -> subprocess.CompletedProcess[str]:
        state = Path(self.cluster.socket(node)).parent / self.state
        return subprocess.run([f'{ROOT}/dist/bin/carillon', *arguments, '--dir', state], capture_output=True, text=True, check=False)

    def status(self, node: int) -> Any:
        return json.loads(self.carillon(node, 'status', '--json').stdout)

    def problems(self, node: int, *codes: str) -> list[Any]:
        return [problem for problem in overview(self.cluster.http(node))['problems'] if problem['code'] in codes]

    def await_stopped(self, *nodes: int) -> None:
        until(lambda: all(self.cluster.status(node, 'wsrep_local_state_comment') == 'Inconsistent' for node in nodes),
              f'the servers {nodes} have stopped')

    def await_size(self, node: int, size: int) -> None:
        until(lambda: self.cluster.status(node, 'wsrep_cluster_size') == str(size), f'n{node} is one of {size} members')

    def fail_on(self, *nodes: int) -> None:
        """n1 acknowledges a commit that these nodes cannot apply."""
        for node in nodes:
            self.locally(node, 'delete from d.t where id = 1')
        self.cluster.sql(1, 'begin', "insert into d.t values (3, 'new')", "update d.t set v = 'new' where id = 1", 'commit')

    def require_everywhere(self, rows: Rows) -> None:
        self.cluster.await_healthy()
        for node in self.cluster.nodes:
            self.cluster.drained(node)
            found = self.cluster.sql(node, 'select * from d.t order by id')
            require(found == rows, f'n{node} has {found}, and not {rows}')
