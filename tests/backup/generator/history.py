# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""What the judge remembers of a cluster's life. It comes from the servers and their clients, never from the archive."""
import random
import time
from collections import Counter
from dataclasses import dataclass

import pymysql

from rig.backups import Site
from rig.contents import Contents, read_contents, rows
from rig.s3 import Store

from backup.bank import Bank, take_note

# Its rows differ between the nodes on purpose.
UNEVEN_TABLE = 'shop.obstacle'
OTHER_OBJECTS = {
    'routines': "select routine_schema, routine_name, routine_type, hex(routine_definition), sql_mode, definer "
                "from information_schema.routines where routine_schema in ('test', 'other')",
    'events': 'select event_schema, event_name, hex(event_definition), definer from information_schema.events',
    'databases': "select * from information_schema.schemata where schema_name in ('test', 'other', 'third')",
    'accounts': 'select user, host, plugin, hex(authentication_string), select_priv, super_priv from mysql.user',
    'grants on databases': 'select * from mysql.db',
    'grants on tables': 'select host, db, user, table_name, table_priv, column_priv from mysql.tables_priv'}


def read_everything(connection: pymysql.Connection) -> Contents:
    found = read_contents(connection)
    found.pop(f'rows of {UNEVEN_TABLE}', None)
    return found | {name: sorted(map(str, rows(connection, query))) for name, query in OTHER_OBJECTS.items()}


@dataclass
class Point:
    seqno: int
    contents: Contents
    time: float
    # The branch that a forced bootstrap has left, if the point is only there.
    abandoned_branch: str = ''


class History:
    def __init__(self, seed: int, site: Site, store: Store, bank: Bank, tally: Counter[str]) -> None:
        self.site, self.store, self.bank, self.tally = site, store, bank, tally
        self.choices = random.Random(seed)
        self.points: list[Point] = []
        # Retention may remove points that are older.
        self.keep_s = float('inf')
        # Clocks have been right until this time.
        self.clock_moved_at = float('inf')
        self.clock_behind_s = 0
        # The seqnos before and after DDL that needs an unreplicated table, and so must fail in a restore.
        self.unrepeatable: tuple[int, int] | None = None

    def any_node(self) -> int:
        return self.choices.choice(self.site.nodes)

    def shuffled_nodes(self) -> list[int]:
        return self.choices.sample(self.site.nodes, len(self.site.nodes))

    def last(self, least: float, most: float) -> None:
        """Lets a fault last for some seconds."""
        time.sleep(self.choices.uniform(least, most))

    def drain(self) -> None:
        for node in self.site.nodes:
            self.site.cluster.drained(node)

    def note(self, node: int = 0) -> Point:
        now = time.time()
        point = Point(*take_note(self.site, node or self.any_node(), read_everything), now)
        say(f'noted {point.seqno}')
        self.points.append(point)
        return point


def say(text: str) -> None:
    print(f'        {time.strftime("%H:%M:%S")} {text}', flush=True)
