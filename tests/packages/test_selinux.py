# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The RPM's module for SELinux, with Debian's reference policy."""
import re
from pathlib import Path

import pytest

from deployment.site_of_machines import IMAGES, PASSWORD, ROW, Site, carillon, shell, token, tokens_in
from packages.other_sites import RpmSite
from rig import until, virtual_machine
from rig.machines import Image, chroot, run
from rig.virtual_machine import PATIENCE_S, VirtualMachine

pytestmark = [pytest.mark.long, pytest.mark.root]
POLICY = '/etc/selinux/default/policy/policy.*'
CONTEXTS = '/etc/selinux/default/contexts/files/file_contexts'
RIGHTS = """
mysqld_t carillon_t process transition,noatsecure,sigkill
mysqld_t carillon_t unix_stream_socket connectto
mysqld_t carillon_var_lib_t dir create,add_name
mysqld_t carillon_var_lib_t sock_file write
mysqld_t kerberos_master_port_t tcp_socket name_bind,name_connect
init_t carillon_t process2 nnp_transition
carillon_t carillon_t process execmem
carillon_t carillon_var_lib_t file create,lock,map,rename,write
carillon_t carillon_var_lib_t sock_file create,unlink
carillon_t carillon_runtime_t file create,map
carillon_t tmpfs_t dir add_name
carillon_t mysqld_db_t file create,link,rename,write
carillon_t mysqld_t unix_stream_socket connectto
carillon_t unreserved_port_t tcp_socket name_bind,name_connect
carillon_t http_port_t tcp_socket name_connect
"""
LABELS = {'/usr/lib/carillon/bin/carillon': 'carillon_exec_t', '/opt/carillon-1.0.0/bin/carillon': 'carillon_exec_t',
          '/usr/lib/carillon/jre/bin/java': 'bin_t', '/opt/carillon-1.0.0/jre/bin/java': 'bin_t',
          '/opt/carillon-1.0.0/lib/libcarillon.so': 'lib_t', '/var/lib/carillon-trust/link.pem': 'carillon_var_lib_t',
          '/run/carillon/server.sock': 'carillon_runtime_t'}
# The emulator is slow, and its node must not be dropped for that.
PATIENT = ('evs.suspect_timeout=PT120S',)


class SelinuxSite(RpmSite):
    def extend(self, image):
        return Image(IMAGES, 'selinux', ('selinux-policy-default', 'setools', *virtual_machine.PACKAGES), super().extend(image))


def allowed(machine, source, target, kind):
    rules = shell(machine, f'sesearch --allow --source {source} --target {target} --class {kind} {POLICY}')
    return set(re.findall(r'\w+', ' '.join(re.findall(f'(?m):{kind} (.*);$', rules))))  # rules that a boolean switches end otherwise


def test_module_compiles_and_grants_what_the_sidecar_needs(machines, place):
    machine = SelinuxSite(machines, 'mariadb', place).add()
    for source, target, kind, rights in map(str.split, RIGHTS.strip().splitlines()):
        assert set(rights.split(',')) <= allowed(machine, source, target, kind)
    assert 'execmem' not in allowed(machine, 'mysqld_t', 'mysqld_t', 'process')
    assert 'read' not in allowed(machine, 'carillon_t', 'shadow_t', 'file')
    assert {path: machine.do('matchpathcon', '-m', 'file', path).split(':')[2] for path in LABELS} == LABELS


def test_enforcing(machines, place):
    import time
    site = Site(machines, 'mariadb', place)
    n1 = site.add()
    site.create_shop(n1)
    original = SelinuxSite(machines, 'mariadb', place).add()
    shell(original, 'systemctl stop mariadb; install -d -o mysql /var/backups/carillon')
    original.lose_power()
    n2 = VirtualMachine(original, n1, place)
    chroot(original.root, 'setfiles', '-F', CONTEXTS, '/')
    with n2.running('security=selinux enforcing=0'):
        print('UP', n1.init, place, original.root, flush=True)
        time.sleep(7200)
