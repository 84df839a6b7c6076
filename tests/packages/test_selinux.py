# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The RPM's module for SELinux, with Debian's reference policy."""
import re
from pathlib import Path

import pytest

from deployment.site_of_machines import IMAGES, PASSWORD, Site, await_synced, carillon, shell, tokens_in
from packages.other_sites import RpmSite
from rig import until, virtual_machine
from rig.machines import Image, chroot
from rig.virtual_machine import PATIENCE_S, VirtualMachine

pytestmark = [pytest.mark.release, pytest.mark.root]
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
PATIENT = ('--options', 'evs.suspect_timeout=PT120S;carillon.ring.holder_timeout=PT120S;carillon.sidecar_grace=PT120S;carillon.scrub=no')
# Debian's policy lacks the labels of RHEL's paths. The emptied node must take a snapshot.
BEFORE_EMULATION = f"""
systemctl disable --now carillon-endpoint mariadb
find /var/lib/mysql /var/lib/carillon /var/log/mariadb -mindepth 1 -delete
install -d -o mysql /var/backups/carillon
sed -i 's,carillon.trust=,carillon.backup=/var/backups/carillon; &,; /^pid-file/d' /etc/my.cnf.d/*.cnf
echo '/usr/libexec/mariadbd -- system_u:object_r:mysqld_exec_t:s0' >{CONTEXTS}.local
rm -f /.autorelabel
mkdir /etc/systemd/system/service.d && cd $_
printf '[Service]\\nTimeoutStartSec=1800\\nEnvironment=CARILLON_JAVA_OPTS=-XX:TieredStopAtLevel=1\\n' >slow.conf
"""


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


def eventually(machine, script):
    until(lambda: machine.shell(script).returncode == 0, f'{script} succeeds on {machine.name}', PATIENCE_S, 10)


def domains(machine, program):
    return {label.split(':')[2] for label in machine.do('ps', '-o', 'label=', '-C', program).split()}


def use_all_parts(site, n1, n2):
    assert n2.do('getenforce') == 'Enforcing'
    shell(n2, 'systemctl start mariadb')
    assert (domains(n2, 'mariadbd'), domains(n2, 'java')) == ({'mysqld_t'}, {'carillon_t'})
    eventually(n2, "grep -q 'SST succeeded' /var/log/mariadb/*.log && find /var/backups/carillon -type f -path '*/bases/2*' | grep -q .")

    shell(n2, 'kill -KILL $(pidof mariadbd); systemctl stop mariadb')
    eventually(n2, '! pidof java')
    shell(n2, """sed -i 's,carillon.backup=[^;]*,carillon.sidecar=unix:/run/carillon/server.sock,' /etc/my.cnf.d/zz-carillon.cnf
        mv /var/lib/carillon/* /var/lib/carillon/server
        for unit in carillon mariadb carillon-endpoint; do systemctl start $unit; done""")
    eventually(n1, f"mariadb -h{n2.address} -P3307 -uapp -p'{PASSWORD}' -e 'REPLACE INTO shop.t (id) VALUES (2)'")
    assert domains(n2, 'java') == {'carillon_t'}

    shell(n1, 'systemctl stop mariadb; find /var/lib/mysql -mindepth 1 -delete; systemctl start mariadb')
    await_synced(n1, 2)
    assert site.rows(n1) == 2


def test_enforced_policy_allows_snapshots_a_base_and_the_services(machines, place):
    with Site(machines, 'mariadb', place) as site:
        n1, original = site.add(), SelinuxSite(machines, 'mariadb', place).add()
        site.create_shop(n1)
        carillon(original, 'join', tokens_in(carillon(n1, 'init', 'shop', *PATIENT))[0], *PATIENT)
        shell(original, BEFORE_EMULATION)
        original.lose_power()
        n2 = VirtualMachine(original, n1, place)
        chroot(original.root, 'setfiles', '-F', CONTEXTS, '/')
        with n2.running('security=selinux enforcing=1 sysctl.kernel.printk_ratelimit=0'):
            try:
                use_all_parts(site, n1, n2)
            finally:
                log = n2.shell('dmesg; journalctl --boot; cat /var/log/mariadb/*.log').stdout
                Path(place, 'virtual.log').write_text(log, encoding='utf-8')
        assert re.findall(r'avc: +denied.*carillon_.*', log) == []
