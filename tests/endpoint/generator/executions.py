# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The executions on one server that could explain a history.

An execution gives each event a moment and a variant. A statement takes effect between its start and its end. In a transaction it may also
take effect later, up to the transaction's end: a transaction that an endpoint replays with the same answers is one that began later. The
variants stand for what the client was not told, such as whether a statement ran before its session ended.
"""
import re
from typing import NamedTuple

from rig.async_client import AUTOCOMMIT, IN_TRANSACTION, Answer

from endpoint.generator.history import (DEADLOCK, DRAWS_TICKET, ENDS_SESSION, ENDS_TRANSACTION, GENERATES_KEY, LOCK_WAIT_TIMEOUT,
                                        ROLLS_BACK, Event)
from endpoint.generator.schema import TICKETS
from endpoint.generator.snapshots import witnesses

# How an event is played: as it was sent; not at all; or as it was sent, after which its changes of rows are rolled back.
RUN, SKIP, UNDO = 'run', 'skip', 'undo'
# The client knows that these take effect at once, so no replay may move them.
FIXED_IN_TIME = re.compile(r'GET_LOCK|RELEASE_|_lock\b|LOCK TABLES')
ASKS_KEY = re.compile(r'^SELECT (LAST_INSERT_ID\(\)|@@last_insert_id|@@identity)$')


class Variant(NamedTuple):
    mode: str
    # The key or ticket that the statement gets, 0 for one that nobody has seen.
    value: int = 0
    # A SKIP LOCKED has met locks of a transaction's first attempt, which the lone server does not play.
    met_locks: bool = False
    # The SET TRANSACTION of a transaction that is refused. After a deadlock MariaDB keeps it for the retry, which ROLLBACK does not.
    kept_characteristics: str = ''


class Choice(NamedTuple):
    moment: float
    variant: Variant


def unheard_rollbacks(history):
    """For each session that was in a transaction at the fault and has sent nothing since: the error that it might have heard next."""
    last_events = {event.session: event for event in history.events}.values()
    end = max((event.end for event in last_events), default=0) + 1
    return [Event(event.session, 'query', 'ROLLBACK', end, end + 1, Answer(error=DEADLOCK)) for event in last_events
            if event.start < history.fault_tick and event.answer.results and event.answer.results[-1].status & IN_TRANSACTION]


class Executions:
    """An execution is a tuple with one Choice for each event of the history."""

    def __init__(self, history):
        self.history, self.events = history, history.events + witnesses(history) + unheard_rollbacks(history)
        self.sessions = {name: [index for index, event in enumerate(self.events) if event.session == name]
                         for name in {event.session for event in self.events}}
        self.unexplained = self.unexplained_values()
        self.windows = {index: window for indexes in self.sessions.values() for index, window in self.windows_of(indexes)}
        self.variants = [self.variants_of(event) for event in self.events]

    def first(self):
        """Everything takes effect when it is answered, but the fault is the likeliest cause of a refusal after it."""
        def moment(index, event):
            earliest, fault = self.windows[index][0], self.history.fault_tick
            return fault if event.answer.error in ROLLS_BACK + ENDS_SESSION and earliest < fault < event.end else event.end
        return tuple(Choice(moment(index, event), self.variants[index][0]) for index, event in enumerate(self.events))

    def all_replayed(self):
        """The first execution, but all transactions that were open during a rival's write run after it."""
        rivalry = next((event.end for event in self.events if event.session == 'rival'), 0)
        return tuple(choice._replace(moment=rivalry + 0.3) if choice.moment < rivalry < self.windows[index][1] else choice
                     for index, choice in enumerate(self.first()))

    def order(self, execution):
        """The events' indexes with their variants, in the order in which they are played."""
        placed = []
        for indexes in self.sessions.values():
            moment = 0
            for index in indexes:
                choice = execution[index]
                is_unbound = choice.variant.mode == SKIP or self.may_confirm_rollback(self.events[index])
                moment = max(moment, choice.moment, 0 if is_unbound else self.events[index].start)
                placed.append((moment, index, choice.variant))
        return tuple((index, variant) for _, index, variant in sorted(placed))

    def neighbours(self, execution, tick):
        """The executions that differ in one choice; first those that move an event near `tick`."""
        def changed(index, **choice):
            return (*execution[:index], execution[index]._replace(**choice), *execution[index + 1:])
        for index, variants in enumerate(self.variants):
            yield from (changed(index, variant=variant) for variant in variants if variant != execution[index].variant)
        for index, event in sorted(enumerate(self.events), key=lambda each: abs(each[1].end - tick)):
            earliest, latest = self.windows[index]
            # A queued statement can have taken effect long before its answer was read.
            ticks = [each for other in reversed(self.history.events) if other.session != event.session
                     for each in ((other.end, other.start) if other.verb == 'queue' else (other.end,))]
            # Two moments after each event of another session let two events that move there take either order.
            moments = [each + offset for each in ticks for offset in (0.3, 0.6) if earliest < each < latest]
            if moments:
                yield from (changed(index, moment=moment) for moment in (earliest + 0.1, *moments))

    def windows_of(self, indexes):
        """The earliest and the latest moment of each event of one session."""
        is_open, is_manual, stays_open = False, False, []
        for event in (self.events[index] for index in indexes):
            if event.answer.error in ROLLS_BACK + ENDS_SESSION:
                is_open = False
            elif event.answer.results:
                # Without autocommit a failing statement can begin a transaction that no status shows.
                status = event.answer.results[-1].status
                is_manual = not status & AUTOCOMMIT
                is_open = bool(status & IN_TRANSACTION) or is_manual and is_open and not ENDS_TRANSACTION.search(event.sql)
            else:
                is_open |= is_manual
            stays_open.append(is_open)
        latest = 0
        for position in reversed(range(len(indexes))):
            event = self.events[indexes[position]]
            if not stays_open[position] or FIXED_IN_TIME.search(event.sql) or indexes[position] >= len(self.history.events):
                latest = event.end
            elif position == len(indexes) - 1:
                latest = max(other.end for other in self.events) + 1
            # A transaction or a session can have ended long before its client hears of it.
            is_noticed_late = event.answer.error in ROLLS_BACK + ENDS_SESSION and position > 0
            earliest = self.events[indexes[position - 1]].end if is_noticed_late else event.start
            if self.may_confirm_rollback(event) and position > 0:
                earliest = max(self.events[indexes[position - 1]].end, self.history.fault_tick)
            yield indexes[position], (earliest, latest)

    def may_confirm_rollback(self, event):
        """A ROLLBACK gets no error if the fault has rolled its transaction back already."""
        return event.sql == 'ROLLBACK' and not event.answer.error and self.history.fault_tick < event.start

    def variants_of(self, event):
        variants = self.outcomes_of(event)
        if event.answer.error in ROLLS_BACK and (characteristics := self.characteristics_at(event)):
            return variants + [variant._replace(kept_characteristics=characteristics) for variant in variants]
        return variants

    def characteristics_at(self, event):
        """The SET TRANSACTION that no COMMIT or ROLLBACK has ended before the event, if there is one."""
        for before in (self.events[index] for index in reversed(self.sessions[event.session]) if self.events[index].end < event.end):
            if before.answer.error:
                continue
            if before.sql.startswith('SET TRANSACTION'):
                return before.sql
            if before.verb == 'reset' or before.sql in ('COMMIT', 'ROLLBACK'):
                break
        return ''

    def outcomes_of(self, event):
        error = event.answer.error
        if error in ENDS_SESSION:
            modes = (RUN,) if 'was committed as' in event.answer.message else (SKIP, RUN, UNDO)
        elif error == LOCK_WAIT_TIMEOUT:
            modes = (RUN, SKIP, UNDO)
        elif error in ROLLS_BACK:
            modes = (SKIP, UNDO)
        else:
            modes = (SKIP,) if event.is_refused else (RUN,)
        if event.verb not in ('query', 'execute', 'queue') or ENDS_TRANSACTION.search(event.sql):
            return [Variant(mode) for mode in modes if mode != UNDO]
        if 'SKIP LOCKED' in event.sql and not error and self.may_have_met_first_attempt(event):
            return [Variant(RUN), Variant(RUN, met_locks=True)]
        return [Variant(mode, value) for mode in modes for value in ([0] if mode == SKIP else self.values_of(event))]

    def may_have_met_first_attempt(self, event):
        """Another session's transaction had begun before the event, and was still open at the fault."""
        return any(other.session != event.session and other.start < event.end
                   and other.start < self.history.fault_tick < self.windows[index][1] for index, other in enumerate(self.history.events))

    def values_of(self, event):
        if DRAWS_TICKET.search(event.sql):
            if event.answer.rows:
                return [event.told_value]
            stored = {row[1] for rows in self.history.contents for row in rows if f"'{row[0]}'" in event.sql}
            return sorted((value for value in self.unexplained if value in TICKETS), key=lambda value: value not in stored) + [0]
        if not GENERATES_KEY.search(event.sql):
            return [0]
        if not event.answer.error:
            return [event.told_value]
        asked_later = {other.told_value for other in self.events if other.session == event.session and other.start > event.end
                       and ASKS_KEY.search(other.sql)} - {other.told_value for other in self.events if GENERATES_KEY.search(other.sql)}
        return sorted([0] + [value for value in self.unexplained if value not in TICKETS], key=lambda value: value not in asked_later)

    def unexplained_values(self):
        """Keys and tickets that somebody has seen, though no statement that generates them has told them."""
        answered = [result.rows or [(result.insert_id,)] for event in self.events for result in event.answer.results]
        seen = {value for rows in (*self.history.contents, *answered) for row in rows for value in row if isinstance(value, int)}
        told = {event.told_value for event in self.events
                if DRAWS_TICKET.search(event.sql) and event.answer.rows and not self.is_rolled_back(event)}
        highest = int(self.history.slot.render('{high}'))
        return sorted(value for value in seen - told if value in TICKETS or highest < value < self.history.slot.keys.stop)

    def is_rolled_back(self, event):
        """Whether the event's transaction may not have committed. The next writer then knows nothing of the tickets that it drew."""
        if not event.answer.results[-1].status & IN_TRANSACTION:
            return False
        for later in (self.events[index] for index in self.sessions[event.session] if self.events[index].start > event.start):
            if later.is_refused or later.verb == 'reset' or later.sql.startswith('ROLLBACK'):
                return True
            if ENDS_TRANSACTION.search(later.sql):
                return False
        return True
