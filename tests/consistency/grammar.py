# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Makes a program from a seed: tables with some rows, and then scenes in which the clients of three nodes meet."""
from consistency import family, ledger, statements
from consistency.choices import Choices
from consistency.key_scenes import chain, unique_key
from consistency.kin import Kin
from consistency.names import OddNames
from consistency.nodes import LOCAL_TABLE
from consistency.program import SETTLE, Program, Step
from consistency.tables import NAMES, Tables

NODES = (1, 2, 3)
SCENES = 14
# For MariaDB, where write sets pass DDL: so many further scenes have writers beside DDL on tables with many rows.
FAMILY_SCENES = 8
# So often all nodes commit at once to tables with unusual unique keys and cascades.
KEY_RACES = 5
SHARE_WITH_LOCAL_TABLE = 0.3
OPENING = ('CREATE DATABASE other', 'CREATE TABLE ledger (id INT PRIMARY KEY)', 'CREATE TABLE ledger_copy (id INT PRIMARY KEY)',
           'CREATE USER app@localhost', 'GRANT ALL ON test.* TO app@localhost WITH GRANT OPTION',
           'GRANT CREATE ROUTINE ON other.* TO app@localhost')
# While a client holds this lock, its node applies no DDL, and so nothing after it. MySQL's own clients can still commit.
HOLD_BACK = {'mysql': ('LOCK INSTANCE FOR BACKUP', 'UNLOCK INSTANCE'), 'mariadb': ('FLUSH TABLES WITH READ LOCK', 'UNLOCK TABLES')}


class Author:
    def __init__(self, seed: int, server: str) -> None:
        self.choices = Choices(seed, server)
        self.tables = Tables(self.choices)
        self.family = family.Family(self.choices)
        self.kin = Kin(self.choices)
        self.names = OddNames(self.choices)
        self.steps: list[Step] = []
        self.entries = 0

    def add(self, node: int, *sql: str, client: str = 'a', is_concurrent: bool = False) -> None:
        self.steps += [Step(client, node, self.names.rewrite(each), is_concurrent) for each in sql]

    def filled(self, templates: tuple[str, ...]) -> str:
        return self.choices.one(*templates).replace('{t}', self.tables.any().name).replace('{u}', self.tables.any().name)

    def entry(self) -> str:
        self.entries += 1
        return f'INSERT INTO ledger (id) VALUES ({self.entries})'

    def write(self) -> str:
        if self.choices.chance(0.2):
            return self.entry()
        return self.filled(statements.INDIRECT_WRITES) if self.choices.chance(0.1) else self.tables.write()

    def transaction(self) -> list[str]:
        body = [self.write() for _ in range(self.choices.randint(2, 3))]
        if self.choices.chance(0.25):
            body[1:2] = ['SAVEPOINT s', body[1], 'ROLLBACK TO SAVEPOINT s']
        if self.choices.chance(0.2):
            body.insert(1, self.choices.one(*statements.SETTINGS_OF_EXPRESSIONS))
        return ['BEGIN', *body, self.choices.one('<COMMIT|COMMIT|COMMIT|COMMIT|ROLLBACK>')]

    def definition(self) -> list[str]:
        kinds = {'alter': 6, 'replace': 2, 'other': 6, 'account': 2, 'ledger': 1, 'ledger trigger': 1}
        kind, = self.choices.choices(list(kinds), list(kinds.values()))
        if kind == 'replace':
            return self.tables.replace()
        if kind == 'alter':
            return [self.tables.alter()]
        return [self.filled({'other': statements.DEFINITIONS, 'account': statements.ACCOUNTS, 'ledger': statements.LEDGER_DEFINITIONS,
                             'ledger trigger': (ledger.TRIGGER,)}[kind])]

    def shuffled_nodes(self) -> list[int]:
        return self.choices.sample(NODES, len(NODES))

    def global_settings(self) -> None:
        varies_zones = self.choices.chance(0.3)
        for node in NODES:
            settings = [self.choices.one(*statements.GLOBAL_SETTINGS) for _ in range(self.choices.randint(0, 2))]
            settings += [self.choices.one(statements.GLOBAL_TIME_ZONE)] if varies_zones else []
            self.add(node, *(f'SET GLOBAL {each}' for each in settings), client='operator')
        self.steps.append(SETTLE)

    def opening(self) -> None:
        self.global_settings()
        self.add(1, *OPENING)
        self.steps.append(SETTLE)
        for node in NODES:
            self.add(node, *(self.choices.one(*statements.SETTINGS) for _ in range(self.choices.randint(0, 2))))
        for name in self.choices.sample(NAMES, self.choices.randint(2, 3)):
            node = self.choices.choice(NODES)
            self.add(node, self.tables.create(name))
            self.add(node, self.tables.insert(self.tables.existing[name], 6, 'INSERT IGNORE'), 'COMMIT')
            self.steps.append(SETTLE)

    def one_client(self) -> None:
        node, client = self.choices.choice(NODES), self.choices.choice(('a', 'a', 'a', 'app'))
        if self.choices.chance(0.5):
            self.add(node, self.choices.one(*statements.SETTINGS), client=client)
        if self.choices.chance(0.6):
            self.add(node, *self.definition(), client=client)
        self.add(node, self.write(), self.write(), 'COMMIT', client=client)

    def accounts(self) -> None:
        for _ in range(3):
            self.add(self.choices.choice(NODES), self.filled(statements.ACCOUNTS), is_concurrent=self.choices.chance(0.4))

    def interleaved_transactions(self) -> None:
        """The statements of two or three transactions take turns, and the commits come at once. DDL may come in between."""
        transactions = {node: self.transaction() for node in self.shuffled_nodes()[:self.choices.randint(2, 3)]}
        while unfinished := [node for node, rest in transactions.items() if len(rest) > 1]:
            node = self.choices.choice(unfinished)
            self.add(node, transactions[node].pop(0))
        if self.choices.chance(0.25):
            self.add(self.choices.choice(NODES), *self.definition(), client='b')
        for position, (node, (ending,)) in enumerate(transactions.items()):
            self.add(node, ending, is_concurrent=position > 0)

    def race(self) -> None:
        """All nodes write at once, and up to two of them run DDL meanwhile."""
        self.add(1, self.write())
        for node in self.shuffled_nodes()[:self.choices.randint(0, 2)]:
            self.add(node, *self.definition(), client='b', is_concurrent=True)
        for node in self.shuffled_nodes():
            self.add(node, *(self.write() for _ in range(4)), 'COMMIT', is_concurrent=True)

    def cascades(self) -> None:
        """Each node writes to parents and children, first alone, and then beside the others."""
        for node in self.shuffled_nodes():
            self.add(node, self.kin.refill(), self.kin.write(), self.kin.write(), 'COMMIT', client='kin')
        for node in self.shuffled_nodes():
            self.add(node, self.kin.write(), self.kin.write(), 'COMMIT', client='kin', is_concurrent=True)

    def races_for_keys(self) -> None:
        """Only certification keeps these transactions apart, since all are open until all commit."""
        scenes = [unique_key(self.choices, 'unique1'), unique_key(self.choices, 'unique2'), chain(self.choices, 'chain')]
        for scene in scenes:
            self.add(1, *scene.definitions, *scene.first_rows(), 'COMMIT', client='keys')
        for _ in range(KEY_RACES):
            self.steps.append(SETTLE)
            for node in NODES:
                self.add(node, 'BEGIN', *(scene.write() for scene in self.choices.sample(scenes, 2)), client='keys')
            for position, node in enumerate(self.shuffled_nodes()):
                self.add(node, 'COMMIT', client='keys', is_concurrent=position > 0)

    def local_table(self) -> None:
        """One client mixes a table of another engine into its transactions. The table ends empty, so that the nodes are equal again."""
        def local(templates: tuple[str, ...]) -> str:
            return self.filled(templates).replace('{l}', LOCAL_TABLE)
        node, engine = self.choices.choice(NODES), self.choices.one(*statements.OTHER_ENGINES)
        self.steps.append(SETTLE)
        self.add(node, f'CREATE TABLE {LOCAL_TABLE} (id INT PRIMARY KEY, n INT) ENGINE = {engine}', client='local')
        for _ in range(2):
            body = [local(statements.LOCAL_WRITES), local(statements.LOCAL_WRITES), self.write()]
            self.add(node, 'BEGIN', *self.choices.sample(body, len(body)), self.choices.one('<COMMIT|COMMIT|ROLLBACK>'), client='local')
            self.add(self.choices.choice(NODES), local(statements.LOCAL_DEFINITIONS), client='migration')
            self.steps.append(SETTLE)
        self.add(node, f'TRUNCATE TABLE {LOCAL_TABLE}', client='local')

    def lagging_node(self) -> None:
        """A node takes writes before it has applied DDL that another node has acknowledged."""
        origin, lagging, _ = self.shuffled_nodes()
        hold, release = HOLD_BACK[self.choices.server]
        undoing = []
        if self.choices.server == 'mysql' and self.choices.chance(0.15):
            schema = self.choices.one('<test|test|other>')
            definition, undoing = [f'ALTER SCHEMA {schema} READ ONLY = 1'], [f'ALTER SCHEMA {schema} READ ONLY = 0']
        else:
            definition = [ledger.TRIGGER] if self.choices.chance(0.15) else self.definition()
        self.steps.append(SETTLE)
        self.add(lagging, hold, client='backup')
        self.add(origin, *definition, client='b')
        self.add(lagging, self.entry(), client='late')
        self.add(lagging, *(self.tables.write() for _ in range(2)), 'COMMIT', is_concurrent=True)
        self.add(lagging, release, client='backup')
        self.add(origin, *undoing, client='b')

    def writers_beside_ddl(self) -> None:
        """Each client writes to one table, so a client that the DDL holds back keeps no other table from being written."""
        self.steps.append(SETTLE)
        writes = {(self.choices.choice(NODES), table): [self.family.write(table) for _ in range(self.choices.randint(4, 8))]
                  for table in self.choices.sample(family.TABLES, 5)}
        early = [writer for writer in writes if self.choices.chance(0.25)]
        for node, table in early:  # these transactions have rows from before the DDL, and commit while it runs
            self.add(node, 'BEGIN', writes[node, table].pop(), client=table)
        for position, node in enumerate(self.shuffled_nodes()[:self.choices.choice((1, 1, 2))]):
            self.add(node, self.family.definition(), client='migration', is_concurrent=position > 0)
        for node, table in early:
            writes[node, table].insert(self.choices.randint(0, len(writes[node, table])), 'COMMIT')
        for (node, table), sql in writes.items():
            self.add(node, *sql, client=table, is_concurrent=True)
        self.add(self.choices.choice(NODES), *(self.entry() for _ in range(6)), client='clerk', is_concurrent=True)


def generate(seed: int, server: str) -> Program:
    """`server` is mysql, mysql9 or mariadb."""
    author = Author(seed, server)
    author.opening()
    scenes = {author.one_client: 5, author.accounts: 1, author.interleaved_transactions: 3, author.race: 3, author.lagging_node: 2}
    if server == 'mysql9':
        author.add(1, *author.kin.create(), 'COMMIT', client='migration')
        author.steps.append(SETTLE)
        scenes[author.cascades] = 5
    for scene in author.choices.choices(list(scenes), list(scenes.values()), k=SCENES):
        scene()
    if server == 'mariadb':
        author.add(1, *author.family.create(), client='migration')
        for _ in range(FAMILY_SCENES):
            author.writers_beside_ddl()
    author.races_for_keys()
    if author.choices.chance(SHARE_WITH_LOCAL_TABLE):
        author.local_table()
    return Program(f'{server}-seed-{seed}', tuple(author.steps))
