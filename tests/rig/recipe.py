# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The settings for replication that users get from `carillon init` and ./quickstart. Keys, tokens and sizes are not among them."""
import functools
import os
import re
import subprocess
from typing import Any

from rig.host import ROOT, SERVER_USER

Settings = dict[str, Any]


def recipe(server: str) -> Settings:
    """The lines of my.cnf that make a server, mariadb or mysql, a node of the distribution under test."""
    return dict(re.findall(r'(?m)^(\w+) += "?(.*?)"?$', option_file(os.environ.get('CARILLON_DIST', f'{ROOT}/dist'), server)))


@functools.cache
def option_file(dist: str, server: str) -> str:
    return subprocess.run([f'{dist}/bin/carillon', 'recipe', 'settings', server, '--replication', f'--system-user={SERVER_USER}'],
                          stdout=subprocess.PIPE, text=True, check=True).stdout


def lines(settings: Settings) -> str:
    """The text for an option file. A setting whose value is None is left out."""
    return ''.join(f'{name} = "{value}"\n' for name, value in settings.items() if value is not None)
