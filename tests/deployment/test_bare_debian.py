# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The README's two commands on a Debian that has nothing, made by debootstrap. Debian 12 gets this machine's micromamba, for Java.

It tests the last commit, not the files of the checkout. It needs the repositories of Debian and Maven, and uses this machine's ports. The
roots stay in /var/tmp/carillon-bench/bare; the logs of ./verify are in srv/carillon/target/verify there.
"""
import os
import re
import shutil

import pytest

from rig import ROOT, machines, require
from rig.bare_root import CHECKOUT, BareRoot

PLACE = os.environ.get('RIG', '/var/tmp/carillon-bench/bare')
HAS_NO_JAVA = 12
BUILD_TOOLS = 'gcc libc6-dev maven git python3 perl nodejs netbase openssl'

pytestmark = [pytest.mark.release, pytest.mark.alone, pytest.mark.root, pytest.mark.isolated]


@pytest.fixture(name='commit', scope='module')
def last_commit():
    return machines.run('git', '-C', ROOT, 'rev-parse', 'HEAD')


@pytest.fixture(name='checkouts', scope='module')
def checkouts_of_quickstart():
    """Those of this run, by Debian's release. A root that an earlier run has left may hold the package of another commit."""
    return {}


def with_checkout(name, release, commit):
    root = BareRoot(PLACE, f'{name}-{release}', release)
    root.inside(machines.POLICY).unlink(missing_ok=True)  # packages may start their services, as on a real machine
    root.check_out(commit)
    if release == HAS_NO_JAVA:
        root.add_micromamba()
    return root


def with_user(name, release, commit):
    """An ordinary user without sudo, on a Debian that has the build's tools and no MariaDB."""
    root = BareRoot(PLACE, f'{name}-{release}', release)
    root.check_out(commit)
    if release == HAS_NO_JAVA:
        root.add_micromamba()
    else:
        root.do('build/install-java')
    root.do(f'build/install-packages {BUILD_TOOLS} && rm -rf /var/lib/apt/lists/*')
    root.become_user()
    return root


def require_no_service(root):
    enabled = [str(link) for pattern in ('systemd/system/*.wants/*', 'rc?.d/S*') for link in root.inside('/etc').glob(pattern)
               if re.search('mariadb|haproxy|rsync', link.name)]
    require(not enabled, f'these services would start with the machine: {enabled}')
    require(not root.inside('/run/mysqld/mysqld.pid').exists(), "the package's own server was started")
    require(not root.inside(machines.POLICY).exists(), f'{machines.POLICY} was left behind')


@pytest.mark.parametrize('release', machines.RELEASES)
def test_ordinary_user_follows_the_tutorial(release, commit):
    root = with_user('tutorial', release, commit)
    root.do('build/install-packages python3-pymysql python3-pytest && . build/environment.sh'
            ' && python3 -m pytest -q tests/deployment/test_manual_commands.py -k in_the_checkout')


def test_quickstart_without_micromamba_says_where_java_is(commit):
    root = BareRoot(PLACE, 'no-java', HAS_NO_JAVA)
    root.check_out(commit)
    status, said = root.shell('./quickstart')
    require(status == 1 and said.startswith('Carillon needs a JDK 25') and 'temurin-25-jdk' in said and 'micromamba' in said,
            'the output is not the one message that says where to get a JDK')
    require(not root.inside('/usr/bin/gcc').exists(), 'packages were installed for a build that cannot succeed')


@pytest.mark.parametrize('release', machines.RELEASES)
def test_quickstart_installs_all_and_its_mariadb_line_works_as_typed(release, commit, checkouts):
    root = with_checkout('quickstart', release, commit)
    checkouts[release] = root.inside(CHECKOUT)
    try:
        line = re.search(r'Connect +(mariadb .*?) +\(password: (\S+)\)', root.do('./quickstart'))
        require(line, './quickstart prints no mariadb line')
        root.converse(line[1], ('Enter password: ', root.inside(line[2]).read_text()),
                      ('[quickstart]> ', "select concat(count(*), ' visits') from visits;"), ('12 visits', 'exit'))
        require_no_service(root)
    finally:
        root.shell('./quickstart stop')


@pytest.mark.parametrize('release', machines.RELEASES, ids='on-{}'.format)
@pytest.mark.parametrize('built_on', machines.RELEASES, ids='from-{}'.format)
def test_package_of_quickstart_runs(built_on, release, checkouts):
    require(built_on in checkouts, f'./quickstart has not run on Debian {built_on}')
    packages = list(checkouts[built_on].glob('target/carillon_*.deb'))
    require(len(packages) == 1, f'./quickstart has left no package on Debian {built_on}')
    root = BareRoot(PLACE, f'package-{built_on}-on-{release}', release)
    shutil.copy(packages[0], root.inside('/srv/carillon.deb'))
    root.do('apt-get update -qq && apt-get install -y -qq /srv/carillon.deb')
    # With AOTMode=on the JVM exits if it cannot use the cache.
    root.do('CARILLON_JAVA_OPTS=-XX:AOTMode=on carillon self-test && carillon endpoint --help >/dev/null')
    said = root.do(r'cd /usr/lib/carillon && find . -type f \( -name "*.so" -o -path "./jre/*" -executable \) -print0 | '
                   'LD_LIBRARY_PATH=jre/lib/server xargs -0 ldd -r 2>&1 | grep -E "libc.so|not found|undefined symbol" | '
                   'sed "s/ (0x.*//" | sort -u')
    require('libc.so' in said and 'not found' not in said and 'undefined symbol' not in said, 'a library or a symbol is missing')


def test_verify_passes_on_debian_13(commit):
    root = with_checkout('verify', 13, commit)
    root.do('./verify')
    require_no_service(root)


def test_verify_passes_for_an_ordinary_user_on_debian_12(commit):
    with_user('user', 12, commit).do('./verify')
