"""Runs greenlets one at a time, in the order in which they become ready.

A greenlet runs until it waits, and takes no simulated time. All timeouts share one timer of the
pipe protocol.
"""

import heapq
import itertools
import math
from collections import deque
from collections.abc import Callable
from typing import Any, NoReturn

from greenlet import getcurrent, greenlet

from .process import Json, process

_TIMER = "python"
_TIMER_MS_MAX = 2**32 - 1


class Timeout:
    def __init__(self, action: Callable[[], object]) -> None:
        self.action: Callable[[], object] | None = action

    def cancel(self) -> None:
        self.action = None


class Scheduler:
    def __init__(self) -> None:
        self._hub = getcurrent()
        self._ready: deque[Any] = deque()
        self._timeouts: list[tuple[int, int, Timeout]] = []
        self._armed_for_ms: int | None = None
        self._numbers = itertools.count(1)
        self._on_reply: dict[int, Callable[[Json], object]] = {}
        self.has_exited = False

    def spawn(self, function: Callable[[], None]) -> Any:
        process.on_use()
        task = greenlet(function, self._hub)
        self._ready.append(task)
        return task

    def resume(self, task: Any) -> None:
        self._ready.append(task)

    def suspend(self) -> None:
        process.on_use()
        self._hub.switch()

    def exit(self) -> NoReturn:
        """Ends the daemon at once, without unwinding any greenlet."""
        process.emit("exit")
        self.has_exited = True
        self._hub.switch()
        raise AssertionError("a greenlet ran after the exit")

    def call_later(self, seconds: float, action: Callable[[], object]) -> Timeout:
        """`action` must not wait. The delay is at least 1 ms, so that polling advances time."""
        timeout = Timeout(action)
        deadline_ms = process.now_ms + max(1, math.ceil(round(seconds * 1000, 6)))
        heapq.heappush(self._timeouts, (deadline_ms, next(self._numbers), timeout))
        return timeout

    def send(self, effect: str, fields: Json, on_reply: Callable[[Json], object]) -> None:
        """Emits an effect that has an `id`. `on_reply` must not wait."""
        number = next(self._numbers)
        self._on_reply[number] = on_reply
        process.emit({effect: {"id": number, **fields}})

    def on_reply(self, message: Json) -> None:
        self._on_reply.pop(message["id"])(message)

    def on_timer(self) -> None:
        self._armed_for_ms = None
        while self._timeouts and self._timeouts[0][0] <= process.now_ms:
            action = heapq.heappop(self._timeouts)[2].action
            if action is not None:
                action()

    def run_until_idle(self) -> None:
        while self._ready:
            self._ready.popleft().switch()
            if self.has_exited:
                return
        self._arm_timer()

    def _arm_timer(self) -> None:
        while self._timeouts and self._timeouts[0][2].action is None:
            heapq.heappop(self._timeouts)
        deadline_ms = self._timeouts[0][0] if self._timeouts else None
        if deadline_ms == self._armed_for_ms:
            return
        self._armed_for_ms = deadline_ms
        if deadline_ms is None:
            process.emit({"cancel": {"timer": _TIMER}})
        else:
            delay_ms = min(max(0, deadline_ms - process.now_ms), _TIMER_MS_MAX)
            process.emit({"arm": {"timer": _TIMER, "ms": delay_ms}})


scheduler = Scheduler()


class Waiter:
    """One wait of the current greenlet."""

    def __init__(self) -> None:
        self._task = getcurrent()
        self._is_woken: bool | None = None

    def wait(self, seconds: float | None = None) -> bool:
        """Returns False if the time has passed without a call of `wake`."""
        if seconds is None:
            scheduler.suspend()
        else:
            timeout = scheduler.call_later(seconds, lambda: self._end(is_woken=False))
            scheduler.suspend()
            timeout.cancel()
        return bool(self._is_woken)

    def wake(self) -> bool:
        """Returns False if the wait has already ended."""
        return self._end(is_woken=True)

    def _end(self, *, is_woken: bool) -> bool:
        if self._is_woken is not None:
            return False
        self._is_woken = is_woken
        scheduler.resume(self._task)
        return True


def call(effect: str, fields: Json) -> Json:
    """Emits an effect and waits for its response."""
    waiter = Waiter()
    response: Json = {}

    def on_reply(message: Json) -> None:
        response.update(message)
        waiter.wake()

    scheduler.send(effect, fields, on_reply)
    waiter.wait()
    return response
