# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Packages of this release of Debian that tests only unpack. They are kept for the next run."""
import re
import shutil
import subprocess
import tempfile
from pathlib import Path

from rig.host import shared_scratch


def downloaded(alone, with_dependencies):
    """The files of the first packages, and of what this machine lacks in order to have the second ones."""
    cache = Path(shared_scratch('applications')) / Path('/etc/debian_version').read_text().split('.')[0].strip().replace('/', '-')
    cache.mkdir(parents=True, exist_ok=True)
    plan = subprocess.run(['apt-get', '--simulate', '--no-install-recommends', 'install', *with_dependencies], stdout=subprocess.PIPE,
                          text=True, check=True).stdout
    packages = [*alone, *re.findall(r'(?m)^Inst ([^ :]+)', plan)]
    if missing := [package for package in packages if not any(cache.glob(f'{package}_*.deb'))]:
        with tempfile.TemporaryDirectory(dir=cache) as partial:
            subprocess.run(['apt-get', 'download', *missing], cwd=partial, check=True)
            for file in Path(partial).glob('*.deb'):
                shutil.move(file, cache)
    return [next(cache.glob(f'{package}_*.deb')) for package in packages]
