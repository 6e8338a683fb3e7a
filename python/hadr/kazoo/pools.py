"""Lets `multiprocessing.pool.ThreadPool` run on the simulated threads.

Its only real resource is the pipe on which it wakes its own supervising thread.
"""

import queue
from typing import Any

from .patching import replace


def install() -> None:
    """Must follow `threads.install`, which replaces `queue.Queue`'s locks and `Thread`."""
    from multiprocessing.pool import Pool, ThreadPool

    class Context:
        SimpleQueue = queue.Queue

    def initialize(
        self: ThreadPool, processes: int | None = None, initializer: Any = None, initargs: Any = ()
    ) -> None:
        context: Any = Context()
        Pool.__init__(self, processes, initializer, initargs, context=context)

    wait_on_pipe = Pool._wait_for_updates  # type: ignore[attr-defined]

    def wait_for_updates(sentinels: list[Any], changes: Any, timeout: float | None = None) -> None:
        if isinstance(changes, queue.Queue):
            changes.get()
        else:
            wait_on_pipe(sentinels, changes, timeout)

    replace(ThreadPool, __init__=initialize, _get_sentinels=lambda self: [])
    replace(Pool, _wait_for_updates=staticmethod(wait_for_updates))
