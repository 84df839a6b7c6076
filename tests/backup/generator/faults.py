# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The actions of operators, and the faults. Each begins and ends with three synced nodes, and comes at most once in a history."""
import os
import random
import signal
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress

from rig import until
from rig.backups import PATIENCE_S, descendants, kill_with_descendants, write_key
from rig.clocks import move_clock
from rig.s3 import Fault

from backup.generator.history import History

KEEP_S = 60
CLOCK_AHEAD_S = 120


def base(history: History) -> None:
    history.site.on_node(history.any_node(), 'backup', 'now').finish()


def killed_base(history: History) -> None:
    with history.site.on_node(history.any_node(), 'backup', 'now'):
        history.last(1, 10)


def set_everywhere(history: History, *options: str) -> None:
    for node in history.site.nodes:
        history.site.on_node(node, 'set', *options).finish()


def retention(history: History) -> None:
    """The cluster takes a base by itself, and then removes old ones."""
    def bases() -> set[str]:
        return {each['id'] for each in history.site.timeline()['bases']}
    history.site.await_base()
    base(history)  # two bases always stay
    former = bases()
    history.keep_s = KEEP_S
    set_everywhere(history, f'carillon.backup.keep={KEEP_S}s', f'carillon.backup.every={KEEP_S}s')
    until(lambda: bases() - former, 'the cluster takes the base that is due', 3 * PATIENCE_S, 5)
    until(lambda: former - bases(), 'a base expires', 3 * PATIENCE_S, 5)
    set_everywhere(history, 'carillon.backup.every=1d')
    history.tally['expired bases'] += len(former - bases())


def new_key(history: History) -> None:
    write_key(history.site.place.key_file)


def killed_node(history: History) -> None:
    """Mostly that of the archiver, and sometimes with its disk."""
    site, other = history.site, history.any_node()
    node = site.archiver()[0] if history.choices.random() < 0.7 else other
    history.choices.choice((site.kill, site.kill, site.stop, site.lose))(node)
    history.bank.await_commits(history.choices.randint(5, 30))
    site.start(node)


def killed_archivers(history: History) -> None:
    for _ in range(history.choices.randint(1, 3)):
        kill_with_descendants(history.site.archiver()[1])
        history.last(1, 7)


@contextmanager
def paused(processes: list[int]) -> Iterator[None]:
    def send(number: int) -> None:
        for pid in processes:
            with suppress(ProcessLookupError):  # a sidecar replaces an archiver that is silent
                os.kill(pid, number)
    send(signal.SIGSTOP)
    try:
        yield
    finally:
        send(signal.SIGCONT)


def paused_archiver(history: History) -> None:
    with paused([history.site.archiver()[1]]):
        history.last(5, 45)


def paused_node(history: History) -> None:
    """After a long pause its archiver wakes up beside a successor."""
    server = history.site.pid(history.site.archiver()[0])
    with paused([server, *descendants(server)]):
        history.last(5, 40)


def outage(history: History) -> None:
    site = history.site
    site.kill(*site.nodes)
    for node in site.nodes:
        site.launch(node)
    site.await_synced(*site.nodes)


def forced_bootstrap(history: History) -> None:
    """Two nodes go on without the third, and are lost. The third continues alone, and uses their seqnos again."""
    site, (behind, *lost) = history.site, history.shuffled_nodes()
    site.kill(behind)
    history.bank.await_commits(history.choices.randint(10, 40))
    point = history.note(lost[0])
    site.await_restorable(point.seqno)
    point.abandoned_branch = site.timeline()['branch']
    site.lose(*lost)
    last = site.timeline()['lastSeqno']
    site.force_bootstrap(behind)
    history.bank.await_commits()
    history.note(behind)
    for node in lost:
        site.start(node)
    until(lambda: site.seqno(behind) > last, 'the new branch has used all seqnos of the old one', PATIENCE_S, 1)


def moved_clock(history: History) -> None:
    """For a while, on the archiver's node. S3 refuses the requests of a clock that is wrong by 15 minutes."""
    state = history.site.state(history.site.archiver()[0])
    step_s = history.choices.choice((-600, -20, 20, CLOCK_AHEAD_S))
    history.clock_moved_at, history.clock_behind_s = time.time(), max(0, -step_s)
    move_clock(state, step_s)
    history.last(3, 12)
    move_clock(state, 0)


def bad_store(choices: random.Random) -> Callable[[], Fault]:
    """Chooses how the store treats requests for the length of an action."""
    faults = choices.choice(([Fault.FAIL], [Fault.HANG], [Fault.LOSE_ANSWER], [Fault.NONE, Fault.DELAY, Fault.FAIL, Fault.LOSE_ANSWER]))
    own = random.Random(choices.random())
    return lambda: own.choice(faults)
