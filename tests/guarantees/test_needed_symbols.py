# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Carillon needs nothing that a server exports only by chance, and loses when it is built with link-time optimisation."""
import re
import subprocess
from pathlib import Path

from rig import ROOT
from rig.host import mariadb_basedir

# A compiler makes the table of every class weak. It stays if a virtual function of the class has a body in a source file, as these have.
TABLES_THAT_STAY = {'Xid_log_event', 'Gtid_log_event', 'Query_log_event', 'Execute_load_query_log_event', 'Time_zone_system',
                    'Wsrep_applier_service', 'Deadlock_detection_visitor', 'ha_maria', 'Field_long', 'Field_longlong', 'Item_func_get_lock',
                    'Item_func_release_lock', 'Item_func_release_all_locks', 'Item_func_is_free_lock', 'Item_func_is_used_lock'}


def test_no_needed_name_is_a_weak_symbol():
    rows = re.findall(r'^SYMBOL\((.*?)\)$', Path(ROOT, 'mysql-plugin-bridge/native/base/needs.def').read_text(), re.MULTILINE | re.DOTALL)
    needed = {name for row in rows for names in re.findall(r'"(.*?)"', row) for name in names.split()}
    listing = subprocess.check_output(['nm', '--dynamic', '--defined-only', Path(mariadb_basedir(), 'sbin/mariadbd')], text=True)
    kinds = {name.split('@')[0]: kind for _, kind, name in map(str.split, listing.splitlines())}
    assert len(needed & kinds.keys()) > 150 and 'W' in kinds.values()
    weak = {name for name in needed if kinds.get(name) in ('W', 'V', 'u')}
    assert weak <= {f'_ZTV{len(name)}{name}' for name in TABLES_THAT_STAY}
