# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A group of MySQL nodes whose sidecars outlive their servers, with the commands that the tests of endpoints give a cluster of MariaDB."""
import shutil
import subprocess
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path

from rig import mysql, until
from rig.external import External
from rig.host import give_to_server
from rig.mysql import Settings
from rig.mysql_groups import CopiedGroup, saved_data
from rig.plain_server import certificate

# The tests' clients come from this address as root, whom a new MariaDB server knows there, too.
ROOT_BY_ADDRESS = ("create user root@'127.0.0.1'", "grant all on *.* to root@'127.0.0.1' with grant option")


class ServedGroup(CopiedGroup):
    """With ADDRESSES=own among its `settings`, node N has the address 127.0.0.N for the group."""

    def address(self, node: int) -> str:
        return f'127.0.0.{node}' if self.settings.get('ADDRESSES') == 'own' else '127.0.0.1'

    def replication(self, node: int) -> Settings:
        own, (cert, key) = self.address(node), certificate(str(self.place))
        return {**super().replication(node), 'wsrep_node_address': f'{own}:{self.port(node)}',
                'wsrep_cluster_address': 'gcomm://' + ','.join(f'{self.address(each)}:{self.port(each)}' for each in self.nodes),
                'wsrep_node_incoming_address': f'127.0.0.1:{self.base + node}', 'ssl_cert': cert, 'ssl_key': key,
                'wsrep_provider_options': f'base_host={own};base_port={self.port(node)};gmcast.listen_addr=tcp://{own}:{self.port(node)};'
                                          f'carillon.http={own}:{self.port(node) + 7};carillon.sidecar=unix:{self.directory(node)}/c.sock'}

    def http(self, node: int) -> tuple[str, int]:
        return self.address(node), self.port(node) + 7

    def launch(self, node: int, *options: str) -> None:
        # The other nodes can notice a kill, and choose another writer, before the killed process has exited.
        until(lambda: node not in self.started or not self.is_running(node), f'the earlier server of n{node} has exited', 30)
        super().launch(node, *options)

    def processes(self) -> list[int]:
        return [server.pid for server in self.started.values()]


class MysqlServices(External):
    """As External, for `count` nodes of MySQL in `place`."""

    def __init__(self, place: Path, count: int, base: int, settings: Settings) -> None:
        data = saved_data()
        self.group = self.cluster = ServedGroup(place, count, base, settings)
        self.group.provider = f'{mysql.PLACE}/dist/lib/libcarillon_mysql.so'
        self.sidecars: dict[int, subprocess.Popen[bytes]] = {}
        shutil.rmtree(place, ignore_errors=True)
        for node in self.group.nodes:
            self.group.directory(node).mkdir(parents=True)
            give_to_server(self.group.directory(node))
            subprocess.run(['cp', '-a', data, self.group.directory(node) / 'data'], check=True)
        self.installed = str(place / 'installed')
        self.install(str(mysql.PLACE / 'dist'))

    def up(self) -> None:
        for node in self.group.nodes:
            self.sidecar(node)
        self.group.up()
        self.group.await_healthy()
        self.group.sql(1, *ROOT_BY_ADDRESS)

    def close(self) -> None:
        self.group.kill(*self.group.started)
        for sidecar in self.sidecars.values():
            sidecar.kill()
            sidecar.wait()


@contextmanager
def lone_mysql(place: str, **settings: object) -> Iterator[str]:
    """The socket of a server without replication."""
    mysql.install()
    server = mysql.Servers('lone', 1, mysql.BASE + 700, plugin_dir=mysql.HOME / 'lib/plugin', **settings)
    server.place = Path(place)
    with server.running():
        yield server.socket(1)


@contextmanager
def mysql_services(place: str, settings: Mapping[str, object], base: int = mysql.BASE, addresses: str = '',
                   count: int = 3) -> Iterator[MysqlServices]:
    """New nodes in `place`, all synced. `settings` go into the my.cnf of all."""
    nodes = MysqlServices(Path(place, 'services', 'external'), count, base, {'log_bin_trust_function_creators': 'ON', **settings})
    nodes.group.settings['ADDRESSES'] = addresses
    try:
        nodes.up()
        yield nodes
    finally:
        nodes.close()
