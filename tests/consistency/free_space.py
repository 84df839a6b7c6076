# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Takes the free space of the nodes away and gives it back, again and again, while a program plays."""
import random
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager

from rig import Cluster, until
from rig.disk import MemoryDisk
from rig.observers import get

AMPLE_MB = 3000
# With these the logs shrink, or writes are refused, too.
SCARCE_MB = (120, 40, 20)


@contextmanager
def varying(disk: MemoryDisk, cluster: Cluster, seed: str) -> Iterator[None]:
    """Afterwards all nodes take writes."""
    chance, ended = random.Random(seed), threading.Event()

    def vary() -> None:
        while not ended.wait(chance.uniform(0.5, 3)):
            disk.leave_free(chance.choice(SCARCE_MB))
            ended.wait(chance.uniform(0.1, 0.6))
            disk.leave_free(AMPLE_MB)

    with ThreadPoolExecutor(1) as thread:
        varied = thread.submit(vary)
        try:
            yield
        finally:
            ended.set()
            varied.result()
    until(lambda: not any('carillon_writes_refused 1' in get(cluster.http(node), '/metrics', seconds=30)[1] for node in cluster.nodes),
          'no node refuses writes', 60)
