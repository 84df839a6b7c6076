# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A group of MySQL nodes whose sidecars outlive their servers, for the tests of endpoints."""
import subprocess
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path

from rig import mysql
from rig.external import External
from rig.mysql import Group, Settings
from rig.mysql_groups import copy_data
from rig.plain_server import certificate

# The tests' clients come from this address as root, whom a new MariaDB server knows there, too.
ROOT_BY_ADDRESS = ("create user root@'127.0.0.1'", "grant all on *.* to root@'127.0.0.1' with grant option")


class ServedGroup(Group):
    """Its servers speak TLS to endpoints, and start no sidecars."""

    def replication(self, node: int) -> Settings:
        cert, key = certificate(str(self.place))
        return {**super().replication(node), 'wsrep_node_incoming_address': f'127.0.0.1:{self.base + node}', 'ssl_cert': cert,
                'ssl_key': key}


class MysqlServices(External):
    """As External, for `count` nodes of MySQL in `place`."""

    def __init__(self, place: Path, count: int, base: int, settings: Settings) -> None:
        self.cluster = ServedGroup(place, count, base, **settings)
        self.cluster.provider = f'{mysql.PLACE}/dist/lib/libcarillon_mysql.so'
        self.sidecars: dict[int, subprocess.Popen[bytes]] = {}
        self.options = {}
        self.cluster.wipe()
        copy_data(self.cluster)
        self.installed = str(place / 'installed')
        self.install(str(mysql.PLACE / 'dist'))

    def up(self) -> None:
        super().up()
        self.cluster.sql(1, *ROOT_BY_ADDRESS)


@contextmanager
def lone_mysql(place: str, **settings: object) -> Iterator[str]:
    """The socket of a server without replication."""
    mysql.install()
    server = mysql.Servers(Path(place), 1, mysql.BASE + 700, plugin_dir=mysql.HOME / 'lib/plugin', **settings)
    with server.running():
        yield server.socket(1)


@contextmanager
def mysql_services(place: str, settings: Mapping[str, object], base: int = mysql.BASE, addresses: str = '',
                   count: int = 3) -> Iterator[MysqlServices]:
    """New nodes in `place`, all synced. `settings` go into the my.cnf of all."""
    nodes = MysqlServices(Path(place, 'services', 'external'), count, base, dict(settings))
    nodes.cluster.settings['ADDRESSES'] = addresses
    try:
        nodes.up()
        yield nodes
    finally:
        nodes.close()
