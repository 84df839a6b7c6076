# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The package adds its AppArmor rules to the profile of MySQL. No kernel enforces them here."""
import os
import shutil

import pytest

from rig.machines import package

RULES = '/etc/apparmor.d/local/usr.sbin.mysqld'


def install_profile(machine):
    machine.do('mkdir', '-p', '/srv/profile/DEBIAN', '/srv/profile/etc/apparmor.d')
    machine.write('/srv/profile/etc/apparmor.d/usr.sbin.mysqld', '')
    machine.write('/srv/profile/DEBIAN/control', 'Package: profile\nVersion: 1\nArchitecture: all\nMaintainer: bench\nDescription: one\n')
    machine.do('dpkg-deb', '--build', '/srv/profile', '/srv/profile.deb')
    machine.do('dpkg', '--install', '/srv/profile.deb')


def install_carillon(machine):
    shutil.copy(package(), machine.path('/root'))
    machine.do('dpkg', '--install', os.path.basename(package()))


@pytest.mark.release
@pytest.mark.parametrize('steps', [(install_profile, install_carillon), (install_carillon, install_profile)], ids=['before', 'after'])
def test_profile_of_mysql_has_the_rules_once_until_a_purge(machines, steps):
    machine = machines()
    for step in steps:
        step(machine)
    machine.do('dpkg-reconfigure', 'carillon')
    assert machine.read(RULES).count('include if exists <abstractions/carillon>') == 1
    machine.do('dpkg', '--purge', 'carillon')
    assert machine.read(RULES) == ''
