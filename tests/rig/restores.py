# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Watches a running `carillon restore`."""
import json
from pathlib import Path
from typing import Any

import pymysql

from rig import require, until
from rig.backups import PATIENCE_S, Command, Site

MARKER = 'carillon.restore'


def await_line(command: Command, words: str) -> None:
    def has_said() -> bool:
        require(command.process.poll() is None or words in command.said(), f'{command.name} has exited:\n{command.said()}')
        return words in command.said()
    until(has_said, f'the restore says "{words}"', PATIENCE_S, 0.01)


def await_ready(site: Site) -> None:
    def is_ready() -> bool:
        try:
            return bool(site.cluster.status(1, 'wsrep_ready') == 'ON')
        except pymysql.Error:
            return False
    until(is_ready, 'the first node is ready', PATIENCE_S, 0.3)


def kept_state(data: Path) -> Any:
    return json.loads((data / f'{MARKER}.json').read_bytes())
