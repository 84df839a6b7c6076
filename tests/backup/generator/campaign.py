# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Makes a list of actions from a seed, lets a new cluster live through them, and calls the judge."""
import json
import os
import random
import shutil
import subprocess
import traceback
from collections import Counter
from collections.abc import Sequence
from pathlib import Path

import pymysql

from rig import HERE, Failure, clocks, observers, until
from rig.backups import PATIENCE_S, new_place, running_site, server_directory, write_key
from rig.host import scratch
from rig.s3 import Fault, running_store
from rig.server_kind import IS_MYSQL, KIND

from backup.bank import banking
from backup.generator import changes, faults
from backup.generator.history import History, say
from backup.generator.judge import Judge
from consistency.judge import Finding

PLACE = Path(scratch('tests'), 'histories')
OF_THIS_SERVER = ((changes.write_set_that_most_fail_at,) if IS_MYSQL
                  else (changes.streaming, changes.orphaned_streaming, changes.passed_ddl))
ACTIONS = {action.__name__: action for action in (
    changes.program, changes.undo, faults.base, changes.large_write_set, changes.failed_ddl, changes.rolling_change, *OF_THIS_SERVER,
    changes.unrepeatable_ddl, faults.killed_base, faults.retention, faults.new_key, faults.killed_node, faults.killed_archivers,
    faults.paused_archiver, faults.paused_node, faults.outage, faults.forced_bootstrap, faults.moved_clock)}
IN_EACH_HISTORY = ('program', 'undo', 'base')
NEED_THE_STORE = ('base', 'streaming', 'retention', 'forced_bootstrap', 'undo')
# So many seeds in a row have all actions between them.
ROUND = 3


def actions_of(seed: int) -> list[str]:
    others = [name for name in ACTIONS if name not in IN_EACH_HISTORY]
    random.Random((seed - 1) // ROUND).shuffle(others)
    chosen = [*IN_EACH_HISTORY, *others[seed % ROUND::ROUND]]
    random.Random(seed).shuffle(chosen)
    return sorted(chosen, key='unrepeatable_ddl'.__eq__)  # no restore passes it, so it comes last


def prepare() -> None:
    """The rig takes its distribution from a copy, in which clocks can be moved."""
    dist = server_directory(PLACE) / 'dist'
    subprocess.run([f'{HERE}/stage-dist', PLACE], check=True)
    clocks.make_movable(dist)
    os.environ['CARILLON_DIST'] = str(dist)


def await_lasting_archiver(history: History) -> None:
    """The writer hands the work on soon after the first base. An action that began meanwhile could end before the next archiver reads."""
    def is_off_the_writer() -> bool:
        overview = json.loads(observers.get(history.site.http_addresses[0], '/api/status')[1])['overview']
        return any(member['name'] == overview['backup']['archiver'] and not member['writer'] for member in overview['members'])
    until(is_off_the_writer, 'another node than the writer archives', PATIENCE_S, 0.5)
    history.bank.await_commits()
    history.site.await_restorable()


def live(history: History, actions: Sequence[str], is_calm: bool) -> None:
    """In a calm history only the actions disturb the archiver. It does not read the log while it is handed on or waits for the store."""
    site, choices = history.site, history.choices
    site.sql(1, *changes.SCHEMA)
    if is_calm:
        await_lasting_archiver(history)
    for name in actions:
        history.drain()
        if name == 'unrepeatable_ddl' or choices.random() < 0.2:
            history.note()
        has_bad_store = name not in NEED_THE_STORE and choices.random() < 0.3 and not is_calm
        say(f'{name} with a bad store' if has_bad_store else name)
        with history.store.faulty(faults.bad_store(choices) if has_bad_store else Fault.NONE):
            ACTIONS[name](history)
            until(lambda: all(map(site.cluster.healthy, site.nodes)), 'all nodes are synced', PATIENCE_S, 0.5)
            history.bank.await_commits()
        history.tally[f'action {name}'] += 1
    site.await_restorable(history.note().seqno)


def run(seed: int, actions: Sequence[str], tally: Counter[str], is_calm: bool) -> str:
    """Returns the finding, or an empty text. After a finding the files of the nodes, the store and the commands stay."""
    directory = PLACE / f'{KIND}-{seed}'
    shutil.rmtree(directory, ignore_errors=True)
    server_directory(directory)
    options = ['pc.wait_prim_timeout=PT5M', 'carillon.scrub=no']  # some actions make nodes differ on purpose
    if not IS_MYSQL:
        options += ['carillon.local_tables=none', 'carillon.ddl.pass_after=PT0.002S']
    if seed % 2:
        options.append(f'carillon.log.key_file={write_key(directory / "log.key")}')
    try:
        with running_store(directory) as store:
            # No event writes while the judge compares. Generated functions do not declare what they do, which a binary log would require.
            with running_site(directory, new_place(directory, store), nodes=3, options=';'.join(options), character_set_server='utf8mb4',
                              event_scheduler='OFF', log_bin_trust_function_creators='ON') as site, banking(site) as bank:
                history = History(seed, site, store, bank, tally)
                live(history, actions, is_calm)
            Judge(history).judge()
    except (Failure, Finding, AssertionError, pymysql.MySQLError) as finding:
        traceback.print_tb(finding.__traceback__)
        return f'{finding}\n        see {directory}'
    shutil.rmtree(directory)
    return ''
