# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The bugs of tests/run planted-backup-bugs."""
from typing import NamedTuple

BACKUP = 'programs/cli/src/main/java/io/carillon/backup'


class Bug(NamedTuple):
    # Each has a source file, what stands there, and what stands there instead.
    changes: tuple[tuple[str, str, str], ...]
    # The generator's action that meets the bug, and a pattern for the finding that is expected.
    action: str
    finding: str
    server: str = 'mariadb'


BUGS = {
    'views-are-not-restored': Bug(((f'{BACKUP}/restore/FeedEngine.java',
                                    'server.onView(withSelf(change.view(), change.view().stateId()), ViewUse.CHANGE)',
                                    'server.onSkip(fed)'),),
                                  'orphaned_streaming', r'carillon restore .* (exits|still runs)|rows of shop\.item'),
    'names-have-no-branch': Bug(((f'{BACKUP}/feed/FeedRecord.java', 'forks = List.copyOf(forks);', 'forks = List.of();'),),
                                'forced_bootstrap', r'rows of bank\.'),
    'restore-ignores-failed-ddl': Bug(((f'{BACKUP}/restore/ServerLaunch.java', 'ignore-apply-errors=2', 'ignore-apply-errors=7'),),
                                      'unrepeatable_ddl', r'definition of shop\.revealed: None'),
    'undo-follows-no-row': Bug(((f'{BACKUP}/undo/UndoLedger.java', 'Math.max(row.differsSince, row.spoiledAt)', '0'),),
                               'undo', r'wrong undo: .* had changed since'),
    'undo-checks-only-once': Bug(((f'{BACKUP}/undo/Undo.java', 'proof.checkUpTo(locked);', ''),),
                                 'undo', r'wrong undo: .* had changed since'),
    'undo-ignores-cascades': Bug(((f'{BACKUP}/undo/UndoProof.java', '!endangered.isEmpty()', 'false'),), 'undo', r'wrong undo'),
}
