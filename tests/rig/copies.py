# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""What the tests of compared bases and snapshots share."""
import os
import signal
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from rig import mysql, until, versions
from rig.backups import PATIENCE_S, Site, descendants
from rig.contents import rows

# mariadb-backup sends the new table of such a database, and then the removal of its directory.
RELOAD = ('drop database if exists catalog', 'create database catalog', 'create table catalog.item (id int primary key)',
          'insert into catalog.item values (1), (2), (3)')
OBJECTS = ('create database `odd\tname`', 'create table `odd\tname`.`ä.b` (id int primary key, t text, fulltext (t))',
           'create database kept', 'create table kept.p (id int primary key) partition by hash (id) partitions 2',
           'create view kept.v as select * from kept.p', 'create trigger kept.g before insert on kept.p for each row set @n = 1',
           'create procedure kept.r() select 1', 'create event kept.e on schedule every 1 day do do 0')


def use_last_release(site: Site, node: int) -> None:
    """From the node's next start on."""
    lib = Path(versions.released(), 'dist/lib')
    if not isinstance(site.cluster, mysql.Group):
        site.cluster.settings[f'EXTRA{node}'] = f'--wsrep-provider={lib}/libcarillon.so'
        return
    plugins = site.directory / 'released-plugins'
    subprocess.run(['cp', '-aT', mysql.plugin_dir(), plugins], check=True)
    subprocess.run(['ln', '-sf', lib / 'libcarillon_mysql.so', plugins], check=True)
    site.cluster.own[node] = {'plugin_dir': plugins}


def is_tool(pid: int) -> bool:
    with suppress(FileNotFoundError, ProcessLookupError):
        program, *words = Path(f'/proc/{pid}/cmdline').read_bytes().split(b'\0')
        return program.endswith(b'backup') and b'--backup' in words
    return False


class ToolTrap:
    """Takes the place of a running backup on a MariaDB node, so that the next mariadb-backup waits at its first stage."""

    def __init__(self, site: Site, node: int) -> None:
        self.site, self.node = site, node
        self.holder = site.cluster.connect(node)
        rows(self.holder, 'backup stage start')

    def waiting(self) -> tuple:
        return self.site.sql(self.node, "select id from information_schema.processlist where info = 'BACKUP STAGE START'")

    @contextmanager
    def stopped_tool(self, ancestor: int) -> Iterator[None]:
        """During the block the tool has begun its copy, and stands still as if it had much data to copy."""
        until(self.waiting, 'mariadb-backup waits for its first stage', PATIENCE_S, 0.1)
        tool, = filter(is_tool, descendants(ancestor))
        os.kill(tool, signal.SIGSTOP)
        try:
            rows(self.holder, 'backup stage end')
            self.holder.close()
            until(lambda: not self.waiting(), 'the copy has begun', PATIENCE_S, 0.1)
            yield
        finally:
            os.kill(tool, signal.SIGCONT)
