# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""test_upgrade.py builds its next version with a patch. It runs seldom, so this test tells when a change has outdated that patch."""
import subprocess

from rig import ROOT, versions


def test_patch_fits_the_checkout():
    applied = subprocess.run(['git', '-c', 'safe.directory=*', 'apply', '--check', versions.NEXT], cwd=ROOT, capture_output=True, text=True,
                             check=False)
    assert applied.returncode == 0, applied.stderr
