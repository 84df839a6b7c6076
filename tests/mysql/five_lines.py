# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Three servers with an address each, and of Carillon nothing in my.cnf but the lines that docs/by-hand.md shows."""
import re
from pathlib import Path

from rig import ROOT, machines, require
from rig.mysql import Group, Settings


def documented_lines() -> Settings:
    block = Path(ROOT, 'docs/by-hand.md').read_text(encoding='utf-8').split('    [mysqld]\n')[1].split('\n\n')[0]
    lines: Settings = dict(re.findall(r'(\w+) *= *"?([^"\n]*)', block))
    require('wsrep_cluster_address' in lines, f'docs/by-hand.md shows the lines {lines}')
    return lines


class Apart(Group):
    """Each node has a network namespace with one of the page's addresses, so all ports are the default ones."""

    def up(self) -> None:
        machines.network()
        for node in self.nodes:
            machines.add_card(f'n{node}', f'10.0.0.{node}')
        self.settings['NETNS'] = 'n%d'
        super().up()

    def server_settings(self, node: int) -> Settings:
        ours = super().server_settings(node)
        files = ('user', 'datadir', 'tmpdir', 'socket', 'pid_file', 'log_error', 'secure_file_priv', 'plugin_dir')
        return {**{name: ours[name] for name in files}, 'mysqlx_socket': self.directory(node) / 'x.sock', **documented_lines()}
