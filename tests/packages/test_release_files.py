# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The files that `build/release make` has left in the directory CARILLON_RELEASE."""
import hashlib
import json
from pathlib import Path

import pytest

from rig import ROOT, images, machines, release, require
from rig.machines import run


def digests(home, pattern):
    return {str(file.relative_to(home)): hashlib.sha256(file.read_bytes()).hexdigest() for file in home.glob(pattern) if file.is_file()}


def unpack_packages(work):
    for directory in 'rpm', 'tar':
        (work / directory).mkdir()
    run('dpkg-deb', '--extract', machines.package(), f'{work}/deb')
    run('sh', '-c', 'rpm2archive - <"$0" | tar -xz -C "$1"', str(release.rpm()), f'{work}/rpm')
    run('tar', '-xf', str(release.tar()), '--strip-components=1', '-C', f'{work}/tar')
    return work / 'deb/usr/lib/carillon', work / 'rpm/usr/lib/carillon', work / 'tar'


@pytest.mark.release
@pytest.mark.root
def test_files_have_checksums_hold_one_build_of_this_commit_and_list_what_they_ship(place):
    require(release.DIRECTORY, 'set CARILLON_RELEASE to the directory that build/release has filled')
    files, work = Path(release.DIRECTORY), Path(place)
    checked = run('sha256sum', '--check', '--strict', 'SHA256SUMS', cwd=files)
    require(len(checked.splitlines()) == len(list(files.iterdir())) - 1, 'a file has no checksum')
    version = run(f'{ROOT}/build/version')
    said = f'carillon {version} (commit {run("git", "-C", ROOT, "rev-parse", "--short=12", "HEAD")})'
    homes = unpack_packages(work)
    for home in homes:
        require(run(f'{home}/bin/carillon', '--version') == said, f'{home} is not {said}')
        require(digests(home, '[bjl]*/**/*') == digests(homes[0], '[bjl]*/**/*'), f'{home} has other programs than the .deb')
    for server in 'mariadb', 'mysql':
        images.unpack(images.of_server(server), work / server)
        require(run(f'{work}/{server}/usr/bin/carillon', '--version') == said, f'the image with {server} is not {said}')
    components = json.loads(release.only(files, '*.cdx.json').read_bytes())['components']
    listed = {digest['content'] for each in components for digest in each.get('hashes', [])}
    missing = [name for name, digest in digests(homes[0], 'lib/*.jar').items() if digest not in listed]
    require(not missing, f'the list of dependencies lacks {missing}')
    require(f'  tag: {version}\n' in run('tar', '-xOf', str(release.chart()), 'carillon/values.yaml'), 'the chart names another image')
    site = run('tar', '-tf', str(release.only(files, '*-manual.tar.gz')))
    require(all(f'/{page.stem}' in site for page in Path(ROOT, 'docs').rglob('*.md')), "the manual's site lacks a page")
