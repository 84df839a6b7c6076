# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Checks and waits, which fail with a message."""
import time
from collections.abc import Callable


class Failure(Exception):
    """A check did not hold."""


def require(condition: object, message: object) -> None:
    if not condition:
        raise Failure(message)


def until(condition: Callable[[], object], what: str, seconds: float = 30, pause: float = 0.02) -> None:
    """Waits until the condition holds, looking every `pause` seconds."""
    end = time.monotonic() + seconds
    while not condition():
        require(time.monotonic() < end, f'{what}: not so after {seconds} s')
        time.sleep(pause)
