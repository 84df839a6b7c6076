# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The files under test. They are those in the directory that CARILLON_RELEASE names, or else they are made of this checkout's build."""
import functools
import os
import subprocess
from pathlib import Path

from rig import ROOT, require

DIRECTORY = os.environ.get('CARILLON_RELEASE', '')
TARGET = Path(ROOT, 'target')


def only(directory: str | Path, pattern: str) -> Path:
    found = list(Path(directory).glob(pattern))
    require(len(found) == 1, f'{directory} has {len(found)} files {pattern}, and not one')
    return found[0]


@functools.cache
def packed(command: str, pattern: str) -> Path:
    if not DIRECTORY:
        for former in TARGET.glob(pattern):
            former.unlink()
        subprocess.run([f'{ROOT}/build/{command}'], check=True)
    return only(DIRECTORY or TARGET, pattern)


def rpm() -> Path:
    subprocess.run([f'{ROOT}/build/install-packages', 'rpm'], check=True)
    return packed('package-rpm', 'carillon-*.rpm')


def tar() -> Path:
    return packed('package-tar', 'carillon-*-linux-*.tar.gz')


def chart() -> Path:
    return only(DIRECTORY, 'carillon-*.tgz') if DIRECTORY else Path(ROOT, 'packaging/kubernetes/carillon')
