# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Machines that get Carillon from the RPM or the tar. They are Debian, whose server is moved to RHEL's paths for the RPM."""
import shutil
import subprocess

from deployment.site_of_machines import IMAGES, Site, shell
from rig import ROOT, machines, release

LIKE_RHEL = """
rm -r /etc/mysql
touch /etc/system-release
mkdir /etc/my.cnf.d
printf '[client]\\nsocket = /var/lib/mysql/mysql.sock\\n!includedir /etc/my.cnf.d\\n' >/etc/my.cnf
install -d -o mysql /var/log/$unit
printf '%s\\n' [mysqld] datadir=/var/lib/mysql socket=/var/lib/mysql/mysql.sock log-error=/var/log/$unit/$unit.log \\
    pid-file=/run/$unit/$unit.pid $more >/etc/my.cnf.d/server.cnf
systemctl daemon-reload
systemctl start $unit
"""
OF_SERVER = {
    'mariadb': """
        unit=mariadb more=
        systemctl stop mariadb
        mv /usr/sbin/mariadbd /usr/libexec
        sed -i 's,/usr/sbin/mariadbd,/usr/libexec/mariadbd,; s,^ExecStartPost.*debian-start,RuntimeDirectory=mariadb,' \\
            /usr/lib/systemd/system/mariadb.service /usr/bin/galera_recovery""",
    'mysql': """
        unit=mysqld more="$(grep basedir /etc/mysql/my.cnf | tr -d ' ') plugin_dir=/usr/lib64/mysql/plugin mysqlx=OFF"
        systemctl disable --now mysql
        mv /usr/lib/mysql /usr/lib64
        mv /usr/sbin/mysqld /usr/libexec
        sed s,/usr/sbin,/usr/libexec, /usr/lib/systemd/system/mysql.service >/usr/lib/systemd/system/mysqld.service
        rm /usr/lib/systemd/system/mysql.service"""}


class RpmSite(Site):
    """Debian's rpm knows nothing of what is installed, hence --nodeps."""

    @property
    def unit(self):
        return 'mysqld' if self.server == 'mysql' else 'mariadb'

    def extend(self, image):
        return machines.Image(IMAGES, f'rpm-{self.server}', ('rpm',), image)

    def install(self, machine):
        shell(machine, OF_SERVER[self.server] + LIKE_RHEL)
        shutil.copy(release.rpm(), machine.path('/srv/carillon.rpm'))
        assert 'scriptlet failed' not in shell(machine, 'rpm --install --nodeps /srv/carillon.rpm && rpm --verify --nodeps carillon')

    def upgrade(self, machine):
        subprocess.run([f'{ROOT}/build/package-rpm', machine.path('/srv/next'), '2'], check=True)
        return shell(machine, 'rpm --upgrade --nodeps /srv/next/*.rpm')

    def remove(self, machine):
        assert 'scriptlet failed' not in shell(machine, 'rpm --erase carillon')


class TarSite(Site):
    @property
    def unit(self):
        return self.server

    def install(self, machine):
        shutil.copy(release.tar(), machine.path('/srv/carillon.tar.gz'))
        shell(machine, 'tar -xf /srv/carillon.tar.gz -C /opt && /opt/carillon-*/install')

    def upgrade(self, machine):
        return shell(machine, 'cp -a /opt/carillon-* /opt/carillon-9.0.0 && /opt/carillon-9.0.0/install')

    def remove(self, machine):
        shell(machine, '/usr/lib/carillon/install --remove')
