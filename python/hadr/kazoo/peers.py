"""Requests between the copies of a program, each on a connection of its own."""

import itertools
import threading
from collections.abc import Callable
from typing import Any

from .._simulator import copied
from .process import Json, process
from .scheduler import Waiter

INPUTS = ("accepted", "connected", "message", "closed")
_PORT = 8000

_numbers = itertools.count(1)
_handler: Callable[[Any], object] | None = None
# Receives the inputs of a request, by the name of its connection.
_callers: dict[str, Callable[[Json], None]] = {}


def serve(handler: Callable[[Any], object]) -> None:
    global _handler
    if _handler is None:
        process.emit({"listen": {"port": _PORT}})
    _handler = handler


def request(peer: str, message: object, timeout: float) -> Any:
    connection, waiter = f"request-{next(_numbers)}", Waiter()
    inputs: list[Json] = []

    def deliver(received: Json) -> None:
        if received["input"] == "connected":
            process.emit({"send": {"conn": connection, "message": message}})
        else:
            inputs.append(received)
            waiter.wake()

    _callers[connection] = deliver
    process.emit({"connect": {"to": peer, "port": _PORT, "conn": connection}})
    waiter.wait(timeout)
    del _callers[connection]
    process.emit({"close": {"conn": connection}})
    if not inputs:
        raise TimeoutError(f"{peer} did not respond within {timeout:g} s")
    if inputs[0]["input"] == "closed":
        raise ConnectionError(f"the connection to {peer} failed")
    return inputs[0]["message"]


def _respond(handler: Callable[[Any], object], connection: str, message: object) -> None:
    process.emit({"send": {"conn": connection, "message": copied(handler(message))}})
    process.emit({"close": {"conn": connection}})


def on_input(received: Json) -> None:
    connection, kind = received["conn"], received["input"]
    if connection in _callers:
        _callers[connection](received)
    elif kind == "message" and _handler is not None:
        arguments = (_handler, connection, received["message"])
        threading.Thread(target=_respond, args=arguments, name="hadr.serve", daemon=True).start()
