# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""build/install-packages as an ordinary user, with the real apt and a repository of two small packages in a directory."""
import hashlib
import os
import shutil
import subprocess
import tempfile
from pathlib import Path

import pytest

from rig import ROOT

NOBODY = 65534


def add_package(home, name, fields):
    control = f'Package: {name}\nVersion: 1\nArchitecture: all\nMaintainer: nobody\nDescription: a test\n{fields}'
    (home / name / 'DEBIAN').mkdir(mode=0o755)
    (home / name / 'DEBIAN/control').write_text(control)
    archive = home / f'{name}.deb'
    subprocess.run(['dpkg-deb', '--root-owner-group', '--build', home / name, archive], check=True, capture_output=True)
    content = archive.read_bytes()
    with open(home / 'Packages', 'a', encoding='utf-8') as index:
        index.write(f'{control}Filename: ./{archive.name}\nSize: {len(content)}\nSHA256: {hashlib.sha256(content).hexdigest()}\n\n')


@pytest.fixture
def home():
    """The program of the package bell is an absolute link to a file of the package rope."""
    with tempfile.TemporaryDirectory() as name:
        home = Path(name)
        for directory in ('build', 'bell/usr/bin', 'rope/lib', 'empty'):
            (home / directory).mkdir(parents=True)
        for script in ('install-packages', 'unpack-packages', 'packages.sh', 'environment.sh'):
            shutil.copy(f'{ROOT}/build/{script}', home / 'build')
        (home / 'build/packages.txt').write_text('bell bell-rpm cache ring-bell\ntower tower-rpm system climb-tower\nshell - cache sh\n')
        (home / 'rope/lib/rope').write_text('#!/bin/sh\necho ding\n')
        (home / 'rope/lib/rope').chmod(0o755)
        (home / 'bell/usr/bin/ring-bell').symlink_to('/lib/rope')
        add_package(home, 'rope', '')
        add_package(home, 'bell', 'Depends: rope\n')
        (home / 'sources.list').write_text(f'deb [trusted=yes] copy:{home} ./\n')
        (home / 'apt.conf').write_text(f'Dir::Etc::SourceList "{home}/sources.list";\nDir::Etc::SourceParts "{home}/empty";\n')
        if os.geteuid() == 0:
            subprocess.run(['chown', '-R', str(NOBODY), home], check=True)
        yield home


def as_user(home, script):
    return subprocess.run(['bash', '-c', script], cwd=home, user=os.geteuid() or NOBODY, stdin=subprocess.DEVNULL, capture_output=True,
                          env={'PATH': '/usr/bin', 'HOME': str(home), 'APT_CONFIG': f'{home}/apt.conf'}, text=True, check=False)


def test_package_and_its_dependency_run_from_the_cache(home):
    script = 'build/install-packages bell && . build/environment.sh && ring-bell'
    first = as_user(home, script)
    assert first.stdout == 'ding\n', first.stderr
    second = as_user(home, script)
    assert (second.stdout, second.stderr) == ('ding\n', '')


def test_program_counts_without_its_package(home):
    assert as_user(home, 'build/install-packages shell').returncode == 0
    assert not (home / '.cache').exists()


def test_one_line_names_all_that_is_missing(home):
    done = as_user(home, 'build/install-packages bell shell tower')
    assert done.returncode == 1
    assert 'apt-get install --no-install-recommends bell tower\n' in done.stderr


def test_system_without_apt_gets_the_line_for_dnf(home):
    done = as_user(home, 'ln -s /usr/bin/{dirname,grep,uname} empty && ln -s /usr/bin/false empty/dnf && '
                         'PATH=$PWD/empty build/install-packages bell tower')
    assert done.returncode == 1
    assert 'dnf install bell-rpm tower-rpm\n' in done.stderr


def test_failed_download_leaves_nothing_that_counts_as_present(home):
    assert as_user(home, 'mv rope.deb away && build/install-packages bell').returncode == 1
    assert as_user(home, 'mv away rope.deb && build/install-packages bell && . build/environment.sh && ring-bell').stdout == 'ding\n'
