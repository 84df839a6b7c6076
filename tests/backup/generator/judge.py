# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Restores what was noted, after the cluster has ended. It knows the archive only by `carillon backup list` and `carillon restore`."""
import shutil
import subprocess
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

from rig import require
from rig.backups import Command, looks_complete, offers, plain_server
from rig.contents import require_same

from backup.bank import deposits
from backup.generator.faults import CLOCK_AHEAD_S
from backup.generator.history import History, Point, read_everything, say


class Judge:
    def __init__(self, history: History) -> None:
        self.history, self.site, self.choices, self.tally = history, history.site, history.choices, history.tally
        self.ended = time.time()
        self.timeline = self.site.timeline()
        self.restore_s = 0.0

    def judge(self) -> None:
        require(len(self.timeline['spans']) == 1, f'the archive has a gap: {self.timeline["spans"]}')
        restorable = []
        for point in self.history.points:
            for base in self.bases_of(point):
                if self.passes_unrepeatable_ddl(point, base):
                    self.require_exact_or_refused(point, base, 'DDL that fails')
                else:
                    self.require_exact(point, base)
                    restorable.append((point, base))
        if restorable:
            point, base = self.choices.choice(restorable)
            with self.damaged_object(base) as damage:
                self.require_exact_or_refused(point, base, damage)
        self.require_nothing_later_than_a_time()

    def bases_of(self, point: Point) -> list[Any]:
        timeline = self.site.timeline(point.abandoned_branch) if point.abandoned_branch else self.timeline
        if not offers(timeline, point.seqno):
            latest_clock = self.ended + (CLOCK_AHEAD_S if self.history.clock_moved_at < self.ended else 0)
            require(point.time < latest_clock - self.history.keep_s, f'the archive does not offer {point.seqno}: {timeline}')
            self.tally['expired points'] += 1
            return []
        bases = [base for base in timeline['bases'] if base['consistentSeqno'] <= point.seqno]
        require(bases, f'the archive offers {point.seqno} without a base: {timeline}')
        return bases

    def passes_unrepeatable_ddl(self, point: Point, base: Any) -> bool:
        before, after = self.history.unrepeatable or (0, 0)
        return not point.abandoned_branch and base['seqno'] < after and before < point.seqno

    def start_restore(self, data: Path, point: Point, base: Any) -> Command:
        return self.site.start_restore(data, '--to', point.seqno, '--base', base['id'],
                                       '--branch', point.abandoned_branch or self.timeline['branch'])

    def compare(self, data: Path, point: Point, base: Any) -> None:
        with plain_server(data) as connection:
            require_same(read_everything(connection), point.contents, f'the restore from {base["seqno"]} to {point.seqno} in {data}')
        shutil.rmtree(data)

    def require_exact(self, point: Point, base: Any) -> None:
        """Some restores are killed on their way, and run again."""
        say(f'restore from {base["seqno"]} to {point.seqno}')
        data, began = self.site.new_data_directory(), time.monotonic()
        is_killed, share = self.choices.random() < 0.35, self.choices.random()
        if is_killed and self.restore_s:
            with self.start_restore(data, point, base) as first, suppress(subprocess.TimeoutExpired):
                first.process.wait(share * self.restore_s)
            require(first.process.returncode <= 0, f'{first.name} has failed:\n{first.said()}')
            if not looks_complete(data):
                self.tally['restores that continued after a kill'] += 1
                self.start_restore(data, point, base).finish()
        else:
            self.start_restore(data, point, base).finish()
            self.restore_s = time.monotonic() - began
        self.compare(data, point, base)
        self.tally['exact restores'] += 1

    def require_exact_or_refused(self, point: Point, base: Any, excuse: str) -> None:
        say(f'restore from {base["seqno"]} to {point.seqno} with {excuse}')
        data = self.site.new_data_directory()
        restore = self.start_restore(data, point, base)
        if restore.wait() == 0:
            self.compare(data, point, base)
            self.tally[f'exact restores in spite of {excuse}'] += 1
        else:
            say(restore.refusal().splitlines()[-1])
            require(not looks_complete(data), f'{restore.name} has failed, and {data} looks complete')
            self.tally[f'refusals for {excuse}'] += 1

    @contextmanager
    def damaged_object(self, base: Any) -> Iterator[str]:
        store, folder = self.history.store, self.site.place.address.rpartition('/')[2]
        part = self.choices.choice(('/log/', '/log/', base['id']))
        name, other = self.choices.sample([name for name in store.names(folder) if part in name], 2)
        content = store.get(name)
        at = self.choices.randrange(len(content))
        damages = {'a changed object': content[:at] + bytes([content[at] ^ 1]) + content[at + 1:], 'a cut object': content[:at],
                   'a foreign object': store.get(other), 'a missing object': None}
        damage, replacement = self.choices.choice(list(damages.items()))
        say(f'{name} becomes {damage}')
        if replacement is None:
            store.delete(name)
        else:
            store.put(name, replacement)
        yield damage
        store.put(name, content)

    def require_nothing_later_than_a_time(self) -> None:
        span, = self.timeline['spans']
        first, last = (datetime.fromisoformat(span[end]).timestamp() for end in ('from', 'to'))
        # A slow clock gives later commits the time of the last mark before it was moved, or makes the times that it repeats ambiguous.
        last = min(last, self.history.clock_moved_at - 60 - self.history.clock_behind_s, self.history.points[-1].time)
        if first + 1 < last and not self.history.unrepeatable:
            moment = int(self.choices.uniform(first + 1, last))
            text = datetime.fromtimestamp(moment, UTC).isoformat()
            say(f'restore until {text}')
            with plain_server(self.site.restore('--until', text, '--branch', self.timeline['branch'])) as connection:
                later = deposits(connection) - self.history.bank.sent_before(moment)
            require(not later, f'the restore until {text} has {len(later)} deposits that were sent later')
            self.tally['restores to a time'] += 1
