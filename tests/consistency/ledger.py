# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""What clients were told about their rows in the table `ledger`. Equal nodes can all be wrong, so the judge also compares them with this.

Programs insert each id into the ledger once, and never delete a row of it. The trigger `ledger_copies`, once it is created, stays and
copies each new row to `ledger_copy`.
"""
import re
from collections import defaultdict

ENTRY = re.compile(r'INSERT INTO ledger \(id\) VALUES \((\d+)\)')
TRIGGER = 'CREATE TRIGGER ledger_copies AFTER INSERT ON ledger FOR EACH ROW INSERT INTO ledger_copy (id) VALUES (NEW.id)'
# The errors that promise that the statement has left no row: a conflict, a lock wait, a read-only schema.
REJECTIONS = (1213, 1205, 3989)


class Ledger:
    def __init__(self) -> None:
        self.acknowledged: set[int] = set()
        self.rejected: set[int] = set()
        # The entries that were sent after the trigger had been acknowledged.
        self.after_trigger: set[int] = set()
        self.has_trigger = False
        self.uncommitted: dict[object, set[int]] = defaultdict(set)

    def sending(self, sql: str) -> None:
        if self.has_trigger and (entry := ENTRY.fullmatch(sql)):
            self.after_trigger.add(int(entry[1]))

    def succeeded(self, session: object, sql: str, is_in_transaction: bool) -> None:
        if entry := ENTRY.fullmatch(sql):
            self.uncommitted[session].add(int(entry[1]))
        elif sql == TRIGGER:
            self.has_trigger = True
        elif sql.startswith('ROLLBACK'):
            self.uncommitted[session].clear()
        if not is_in_transaction:
            self.acknowledged.update(self.uncommitted.pop(session, ()))

    def failed(self, session: object, sql: str, error: int) -> None:
        """An error may have rolled the transaction back, or have come after an implicit commit. So its earlier entries are not judged."""
        self.uncommitted[session].clear()
        if error in REJECTIONS and (entry := ENTRY.fullmatch(sql)):
            self.rejected.add(int(entry[1]))
