# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Chooses which execution the judge plays next. It changes one choice at a time, and follows the changes that have explained more."""
import heapq
import itertools
import math


class Search:
    def __init__(self, executions):
        self.executions = executions
        self.tiebreak = itertools.count()
        # Each entry has the number of changes that have explained nothing, the negated progress, and executions that are yet to be tried.
        self.queue = [(0, 0, next(self.tiebreak), iter([executions.first(), executions.all_replayed()]))]
        # An order that begins like one of these differs at its end, so it need not be played.
        self.wrong_beginnings = set()
        self.most_progress = 0
        self.present = None

    def next_order(self):
        """None when nothing is left to try."""
        while self.queue:
            futile, progress, _, candidates = self.queue[0]
            for execution in candidates:
                order = self.executions.order(execution)
                if self.wrong_beginnings.isdisjoint(beginnings(order)):
                    self.present = futile, -progress, execution, order
                    return order
            heapq.heappop(self.queue)
        return None

    def differs_at(self, position):
        """Notes where the last order differs. Tells whether it has explained more than all before it."""
        futile, former_progress, execution, order = self.present
        self.wrong_beginnings.add(beginnings(order[:position + 1])[-1])
        # All that the clients were told before this tick is explained. Merely putting off a wrong answer is no progress.
        progress = min((self.executions.events[index].end for index, _ in order[position:]), default=math.inf)
        futile += progress <= former_progress
        heapq.heappush(self.queue, (futile, -progress, next(self.tiebreak), self.executions.neighbours(execution, progress)))
        is_best, self.most_progress = progress > self.most_progress, max(progress, self.most_progress)
        return is_best


def beginnings(order):
    """A hash of each beginning of the order, from the empty one to the whole."""
    return list(itertools.accumulate(order, lambda before, step: hash((before, step)), initial=0))
