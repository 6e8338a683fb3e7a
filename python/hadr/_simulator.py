"""Connects the public functions to `hadr.kazoo`, without importing it in production."""

import json
from collections.abc import Callable
from typing import Any, NamedTuple

Json = dict[str, Any]


class Simulator(NamedTuple):
    about: Callable[[], Json]
    emit: Callable[[Json], None]
    # Emits the named effect and waits for its response.
    call: Callable[[str, Json], Json]
    serve: Callable[[Callable[[Any], object]], None]
    # Takes the peer, the message and the timeout in seconds.
    request: Callable[[str, object, float], Any]


current: Simulator | None = None


def is_simulated() -> bool:
    """Whether this program runs under `python -m hadr.kazoo`."""
    return current is not None


def require(function: str) -> Simulator:
    if current is None:
        raise RuntimeError(f"hadr.{function} works only under `python -m hadr.kazoo`")
    return current


def timeout_ms(seconds: float) -> int:
    if seconds <= 0:
        raise ValueError("timeout must be positive")
    return max(1, round(seconds * 1000))


def copied(value: object) -> Any:
    """The value as the other side of the pipe sees it. Raises at the caller if it is not JSON."""
    return json.loads(json.dumps(value, allow_nan=False))


def role_change(effect: str, role: str) -> Json:
    # Terms must not decrease, and a restarted program cannot know its last one.
    return {effect: {"resource": "leadership", "role": role, "term": 0}}
