# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Clients of a shop that send what Django and Hibernate send, and remember what they were told. None of them retries a request."""
import asyncio
import itertools
import random
from collections import Counter

from rig.async_client import FOUND_ROWS, SESSION_TRACK, AsyncClient
from rig.server_kind import IS_MYSQL, numbers

from endpoint.generator.history import ENDS_SESSION
from endpoint.generator.schema import PASSWORD, USER
from endpoint.generator.tally import without_numbers

CLIENTS, CUSTOMERS_OF_A_CLIENT = 24, 50
SCHEMA = (
    f"CREATE USER {USER}@'%' IDENTIFIED BY '{PASSWORD}'", 'CREATE DATABASE shop', f"GRANT ALL ON shop.* TO {USER}@'%'", 'USE shop',
    'CREATE TABLE customer (id INT PRIMARY KEY, spent INT NOT NULL, version INT NOT NULL)',
    f'INSERT INTO customer SELECT seq, 0, 0 FROM {numbers(0, CLIENTS * CUSTOMERS_OF_A_CLIENT)}',
    'CREATE TABLE purchase (id BIGINT AUTO_INCREMENT PRIMARY KEY, reference VARCHAR(30) NOT NULL UNIQUE, customer INT NOT NULL, '
    'amount INT NOT NULL, created DATETIME(6) NOT NULL, FOREIGN KEY (customer) REFERENCES customer (id))',
    'CREATE TABLE line (id BIGINT AUTO_INCREMENT PRIMARY KEY, purchase BIGINT NOT NULL, position INT NOT NULL, '
    'FOREIGN KEY (purchase) REFERENCES purchase (id))',
    'CREATE TABLE profile (id BIGINT AUTO_INCREMENT PRIMARY KEY, customer INT NOT NULL UNIQUE)',
)
CREATED = '2026-01-01 12:00:00'
LINES = 3
READ_SHARE = 0.5
# The application works between two statements and between two requests, so a fault meets both open transactions and idle sessions.
STATEMENT_GAP_SECONDS, REQUEST_GAP_SECONDS = 0.002, 0.02


class RequestFailed(Exception):
    def __init__(self, sql, answer):
        super().__init__(f'error {answer.error} at "{without_numbers(sql)[:50]}": {without_numbers(answer.message)}')
        self.answer = answer


class Ledger:
    """What all clients were told."""

    def __init__(self):
        self.requests, self.errors = Counter(), Counter()
        # The rows of `purchase` and of `line` for each reference whose COMMIT was acknowledged.
        self.purchases = {}
        # The references whose session has ended during their COMMIT.
        self.uncertain = set()


class Mapper:
    """One connection. Clients share all tables but no customer, so that a lone server would give them no error."""
    capabilities = FOUND_ROWS

    def __init__(self, number, port, ledger):
        self.number, self.port, self.ledger = number, port, ledger
        self.random, self.references = random.Random(number), itertools.count()
        self.connection = AsyncClient()

    async def work(self, stop):
        name = type(self).__name__
        while not stop.is_set():
            customer = self.number * CUSTOMERS_OF_A_CLIENT + self.random.randrange(CUSTOMERS_OF_A_CLIENT)
            self.ledger.requests[name] += 1
            try:
                await self.serve(customer)
            except RequestFailed as failure:
                self.ledger.errors[f'{name}: {failure}'] += 1
                self.connection.close()
            await asyncio.sleep(self.random.uniform(0, 2 * REQUEST_GAP_SECONDS))
        self.connection.close()

    async def serve(self, customer):
        if not self.connection.is_open:
            self.connection = AsyncClient(self.capabilities)
            answer = await self.connection.connect(self.port, USER, PASSWORD, 'shop')
            if answer.error:
                raise RequestFailed('the login', answer)
            await self.set_up()
        if self.random.random() < READ_SHARE:
            await self.show(customer)
        else:
            await self.buy(customer, f'{self.number}-{next(self.references)}', self.random.randint(1, 99))

    async def send(self, sql, *values):
        """With `values`, as a prepared statement. The first result."""
        await asyncio.sleep(STATEMENT_GAP_SECONDS)
        answer = await (self.connection.execute(sql, values) if values else self.connection.query(sql))
        if answer.error:
            raise RequestFailed(sql, answer)
        return answer.results[0]

    async def commit(self, purchase, line_keys):
        try:
            await self.send('COMMIT')
        except RequestFailed as failure:
            if failure.answer.error in ENDS_SESSION:
                self.ledger.uncertain.add(purchase[1])
            raise
        self.ledger.purchases[purchase[1]] = purchase, [(key, purchase[0], position) for position, key in enumerate(line_keys)]


class Django(Mapper):
    """The text protocol in READ COMMITTED. An atomic block turns autocommit off, and a block within it is a savepoint."""

    async def set_up(self):
        await self.send('SET NAMES utf8mb4')
        await self.send('SET autocommit=1')
        await self.send('SELECT VERSION(), @@sql_mode, @@default_storage_engine, @@sql_auto_is_null, @@lower_case_table_names')
        await self.send('SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED')

    async def serve(self, customer):
        await super().serve(customer)
        if self.random.random() < 0.05:  # CONN_MAX_AGE is over
            self.connection.close()

    async def show(self, customer):
        await self.send(f'SELECT id, spent FROM customer WHERE id = {customer} LIMIT 21')
        await self.send(f'SELECT id, reference, amount FROM purchase WHERE customer = {customer} ORDER BY id DESC LIMIT 5')

    async def insert(self, table, columns, rows):
        """The keys. MySQL has no RETURNING, so Django saves each row by itself where it needs them."""
        statement = f'INSERT INTO {table} ({columns}) VALUES '
        if IS_MYSQL:
            return [(await self.send(statement + row)).insert_id for row in rows]
        return [key for key, in (await self.send(f'{statement}{", ".join(rows)} RETURNING {table}.id')).rows]

    async def buy(self, customer, reference, amount):
        await self.send('SET autocommit=0')
        await self.send(f'SELECT id, spent FROM customer WHERE id = {customer} LIMIT 21 FOR UPDATE')
        if not (await self.send(f'SELECT id FROM profile WHERE customer = {customer} LIMIT 21')).rows:  # get_or_create()
            await self.send('SAVEPOINT `s1_x1`')
            await self.insert('profile', 'customer', [f'({customer})'])
            await self.send('RELEASE SAVEPOINT `s1_x1`')
        key, = await self.insert('purchase', 'reference, customer, amount, created',
                                 [f"('{reference}', {customer}, {amount}, '{CREATED}')"])
        await self.send('SAVEPOINT `s1_x2`')
        rows = [f'({key}, {position})' for position in range(self.random.choice((1, LINES)))]
        lines = await self.insert('line', 'purchase, position', rows)
        if self.random.random() < 0.1:  # the inner block raises an exception
            await self.send('ROLLBACK TO SAVEPOINT `s1_x2`')
            lines = ()
        await self.send('RELEASE SAVEPOINT `s1_x2`')
        await self.send(f'UPDATE customer SET spent = (spent + {amount}) WHERE id = {customer}')
        await self.commit((key, reference, customer, amount), lines)
        await self.send('SET autocommit=1')


class Hibernate(Mapper):
    """Prepared statements in REPEATABLE READ on a pooled connection without autocommit, as Connector/J sends them."""
    capabilities = FOUND_ROWS | SESSION_TRACK
    increment = 1

    async def set_up(self):
        (self.increment, _), = (await self.send('SELECT @@session.auto_increment_increment AS auto_increment_increment, @@sql_mode')).rows
        await self.send('SET NAMES utf8mb4')
        await self.send('SET autocommit=0')

    async def show(self, customer):
        await self.send('SELECT c.id, c.spent, c.version FROM customer c WHERE c.id = ?', customer)
        await self.send('SELECT p.id, p.reference, p.amount FROM purchase p WHERE p.customer = ? ORDER BY p.id DESC LIMIT 5', customer)
        await self.send('COMMIT')

    async def buy(self, customer, reference, amount):
        (spent, version), = (await self.send('SELECT c.spent, c.version FROM customer c WHERE c.id = ?', customer)).rows
        key = (await self.send('INSERT INTO purchase (reference, customer, amount, created) VALUES (?, ?, ?, ?)',
                               reference, customer, amount, CREATED)).insert_id
        if self.random.random() < 0.5:
            lines = [(await self.send('INSERT INTO line (purchase, position) VALUES (?, ?)', key, position)).insert_id
                     for position in range(LINES)]
        else:  # the driver rewrites a batch to one statement, and computes the keys from the first
            first = (await self.send('INSERT INTO line (purchase, position) VALUES ' + ', '.join(['(?, ?)'] * LINES),
                                     *(value for position in range(LINES) for value in (key, position)))).insert_id
            lines = [first + position * self.increment for position in range(LINES)]
        changed = await self.send('UPDATE customer SET spent = ?, version = ? WHERE id = ? AND version = ?',
                                  spent + amount, version + 1, customer, version)
        assert changed.affected == 1, f'nobody else changes customer {customer}, yet version {version} is stale'
        await self.commit((key, reference, customer, amount), lines)
