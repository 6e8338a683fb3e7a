"""Stand-ins for a program's own network and disk. They work only in the simulator.

Messages and values are anything that JSON can hold.
"""

from collections.abc import Callable
from typing import Any

from . import _simulator


def serve(handler: Callable[[Any], object]) -> None:
    """Answers each request of a peer with `handler(message)`, on a new thread. Returns at once."""
    _simulator.require("serve").serve(handler)


def request(peer: str, message: object, *, timeout: float = 5.0) -> Any:
    """Sends a message to one of `about().peers`, and returns the result of its handler.

    Raises:
        ConnectionError: The peer is down or does not serve, or the connection broke.
        TimeoutError: No response came within `timeout` seconds. The handler may still run.
    """
    simulator = _simulator.require("request")
    if peer not in simulator.about()["peers"]:
        raise ValueError(f"{peer!r} is not a peer; see hadr.about().peers")
    return simulator.request(
        peer, _simulator.copied(message), _simulator.timeout_ms(timeout) / 1000
    )


def store(key: str, value: object) -> None:
    """Saves a value on this host's disk, and waits until it is durable. None removes the key.

    Raises:
        OSError: The disk is full or has failed.
    """
    simulator, value = _simulator.require("store"), _simulator.copied(value)
    if simulator.call("store", {"key": key, "value": value})["outcome"] != "saved":
        raise OSError(f"cannot store {key!r}: the simulated disk has failed or is full")
    simulator.about()["stored"][key] = value


def load(key: str, default: object = None) -> Any:
    """Returns the value that this process last stored, also before a restart."""
    value = _simulator.require("load").about()["stored"].get(key)
    return default if value is None else _simulator.copied(value)
