# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A replayed transaction may take its locks and make its changes later, but it must keep the snapshot that it has fixed.

So the lone server also runs a witness of each such transaction. The witness is a further session that takes its snapshot when the client
did, and repeats the client's plain reads of tables that the transaction has not changed. No execution may move a witness.
"""
import re
from dataclasses import replace

from rig.async_client import AUTOCOMMIT, IN_TRANSACTION, Answer, Result

from endpoint.generator.history import ENDS_TRANSACTION

PLAIN_READ = re.compile(r'SELECT (?:n|id|\*|COUNT\(\*\)) FROM (account|item|booking)\b(?!.*(FOR UPDATE|LOCK IN|;))')
USES_NO_TABLE = re.compile(r'BEGIN$|START TRANSACTION|DO 1$|SAVEPOINT|$')
# The witness has the default settings, and would be in the way of a table lock.
RULES_OUT_WITNESS = re.compile(r'READ COMMITTED|SERIALIZABLE|sql_select_limit|LOCK TABLES')
SNAPSHOT = 'START TRANSACTION WITH CONSISTENT SNAPSHOT'


def transactions(events):
    """The answered statements of each transaction of one session."""
    found = [[]]
    for event in events:
        is_closed = event.answer.results and not event.answer.results[-1].status & IN_TRANSACTION
        # SET autocommit = 1 commits only if autocommit was off, which the status shows.
        if event.is_refused or is_closed or ENDS_TRANSACTION.search(event.sql) and not event.sql.startswith('SET'):
            # What follows a refusal may be the rest of a transaction whose snapshot is not known.
            found.append([event] if event.is_refused or event.sql == SNAPSHOT else [])
        elif event.verb != 'prepare':
            found[-1].append(event)
    return found


def witnessed_reads(transaction):
    """The statement that has fixed the snapshot, and the later reads that show it."""
    statements = [event for event in transaction if event.is_refused or event.sql == SNAPSHOT or not USES_NO_TABLE.match(event.sql)]
    if not statements or statements[0].answer.error or not (statements[0].sql == SNAPSHOT or PLAIN_READ.match(statements[0].sql)):
        return []
    found, others = statements[:1], ''
    for event in statements[1:]:
        read = PLAIN_READ.match(event.sql)
        if not read:
            others += event.sql.replace('deposit', 'account')
        elif read[1] not in others and not event.answer.error:
            found.append(event)
    return found


def witnesses(history):
    """The events of all witnesses."""
    if RULES_OUT_WITNESS.search(str(history.program)):
        return []
    found = []
    for session in history.program.sessions:
        for transaction in transactions(event for event in history.events if event.session == session.name):
            reads = witnessed_reads(transaction)
            if len(reads) > 1:
                name, status = f'snapshot_{reads[0].start}_of_{session.name}', IN_TRANSACTION | AUTOCOMMIT
                found.append(replace(reads[0], session=name, verb='query', sql=SNAPSHOT, answer=Answer((Result(None, 0, 0, 0, status),))))
                found += [replace(read, session=name, answer=Answer((read.answer.results[0]._replace(status=status),)))
                          for read in reads[1:]]
    return found
