# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Runs carillon-jepsen from a copy of the distribution, since the servers' user may not be able to read this checkout."""
import re
import subprocess

from rig import HERE, mysql
from rig.server_kind import IS_MYSQL


def stage(place: str) -> str:
    """The directory of a new copy."""
    subprocess.run([f'{HERE}/stage-dist', place], check=True)
    return f'{place}/dist'


def servers(dist: str) -> list[str]:
    """The options for servers of the kind that SERVER_KIND names."""
    if IS_MYSQL:
        mysql.install()
        return ['--mysql', str(mysql.HOME)]
    return ['--provider', f'{dist}/lib/libcarillon.so']


def run(dist: str, *options: str, schedule: str = '') -> subprocess.CompletedProcess[str]:
    return subprocess.run([f'{dist}/bin/carillon-jepsen', 'run', *options, *(['--schedule', '/dev/stdin'] if schedule else [])],
                          input=schedule, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)


def anomalies(done: subprocess.CompletedProcess[str]) -> set[str]:
    return set(re.findall(r'^  ([A-Za-z0-9-]+): ', done.stdout, re.M))
