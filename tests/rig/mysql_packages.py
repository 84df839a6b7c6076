# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Debian machines on which `apt-get install mysql-server` works, although Debian has no MySQL.

The servers are conda-forge's builds in /opt. A small package for each version links one of them to the places where Oracle's and Ubuntu's
packages have theirs, and behaves as those do: it makes a data directory where there is none, and restarts the service.
"""
import hashlib
import os
import shutil
from pathlib import Path

from rig import ROOT, machines
from rig.machines import Image, Machine

# A first version, a patch of it, and the next series.
VERSIONS = ('8.0.32', '8.0.33', '8.4.2')
TOOLS = ('mysql', 'mysqldump', 'mysqlbinlog', 'my_print_defaults')
REPOSITORIES = '/srv/mysql'
# As MySQL's own packages run it: the server asks for a restart by status 16, and status 1 is final.
UNIT = """[Service]
Type=notify
User=mysql
ExecStart=/usr/sbin/mysqld
Environment=MYSQLD_PARENT_PID=1
Restart=on-failure
RestartPreventExitStatus=1
RestartForceExitStatus=16
TimeoutSec=0
RuntimeDirectory=mysqld
[Install]
WantedBy=multi-user.target
"""
MY_CNF = """[client]
socket = /run/mysqld/mysqld.sock
[mysqld]
basedir = {home}
plugin_dir = /usr/lib/mysql/plugin
datadir = /var/lib/mysql
socket = /run/mysqld/mysqld.sock
bind_address = 127.0.0.1
mysqlx = OFF
!includedir /etc/mysql/mysql.conf.d/
"""
POSTINST = """#!/bin/sh -e
getent passwd mysql >/dev/null || adduser --quiet --system --group --no-create-home mysql
install -d -o mysql -g mysql -m 750 /var/lib/mysql /var/lib/mysql-files /var/lib/mysql-keyring
[ -d /var/lib/mysql/mysql ] || mysqld --initialize-insecure --user=mysql
systemctl daemon-reload
systemctl enable mysql
systemctl restart mysql
"""


class MysqlImage(Image):
    """A Debian with a repository for each of VERSIONS, of which apt knows none until `release` is called."""

    def __init__(self, place: str, release_of_debian: int | None) -> None:
        super().__init__(place, 'mysql-servers', ('openssl', 'procps', 'haproxy', 'socat'),
                         machines.server(place, release_of_debian).beneath)

    def make(self) -> None:
        super().make()
        for version in VERSIONS:
            machines.run(f'{ROOT}/build/install-mysql', f'{self.layer}/opt/mysql-{version}', version)
            make_repository(Path(self.layer), version)


def make_repository(root: Path, version: str) -> None:
    home = Path(f'/opt/mysql-{version}')
    repository = Path(f'{root}{REPOSITORIES}/{version}')
    shutil.rmtree(repository, ignore_errors=True)
    stage = repository / 'stage'
    control = f'Package: mysql-server\nVersion: {version}\nArchitecture: all\nMaintainer: bench\nDescription: links to {home}\n'
    files = {'DEBIAN/control': control, 'DEBIAN/postinst': POSTINST, 'etc/mysql/my.cnf': MY_CNF.format(home=home),
             'etc/mysql/mysql.conf.d/mysqld.cnf': '[mysqld]\n', 'usr/lib/systemd/system/mysql.service': UNIT}
    plugins = [plugin.name for plugin in Path(f'{root}{home}').glob('lib/plugin/*.so')]
    links = {'usr/sbin/mysqld': 'bin/mysqld', **{f'usr/bin/{name}': f'bin/{name}' for name in TOOLS},
             **{f'usr/lib/mysql/plugin/{name}': f'lib/plugin/{name}' for name in plugins}}
    for name in (*files, *links):
        (stage / name).parent.mkdir(parents=True, exist_ok=True)
    for name, text in files.items():
        (stage / name).write_text(text, encoding='utf-8')
    for name, target in links.items():
        (stage / name).symlink_to(home / target)
    os.chmod(stage / 'DEBIAN/postinst', 0o755)
    machines.run('dpkg-deb', '--build', str(stage), f'{repository}/mysql-server.deb')
    content = (repository / 'mysql-server.deb').read_bytes()
    (repository / 'Packages').write_text(f'{control}Filename: ./mysql-server.deb\nSize: {len(content)}\n'
                                         f'SHA256: {hashlib.sha256(content).hexdigest()}\n', encoding='utf-8')


def release(machine: Machine, version: str) -> None:
    """From now on the machine's only source of packages has that version."""
    machine.write('/etc/apt/sources.list', f'deb [trusted=yes] file:{REPOSITORIES}/{version} ./\n')
