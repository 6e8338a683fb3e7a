"""Maps ZooKeeper sessions to the numbered clients of the pipe protocol."""

from collections.abc import Callable

from .process import Json, process, unsupported
from .scheduler import scheduler

_CLIENTS_MAX = 16

# A client keeps the timeout of its first session.
_timeouts_ms: dict[int, int] = {}
_open: dict[int, "Session"] = {}


class Session:
    """One session. `deliver` receives its states and watch events, and must not wait."""

    def __init__(self, timeout_ms: int, deliver: Callable[[Json], None]) -> None:
        for client in range(_CLIENTS_MAX):
            if client not in _open and _timeouts_ms.setdefault(client, timeout_ms) == timeout_ms:
                break
        else:
            unsupported(f"more than {_CLIENTS_MAX} started clients or different timeouts")
        self._client = client
        self._deliver = deliver
        self._is_closing = False
        _open[client] = self
        process.emit({"zk-connect": {"client": client, "timeout_ms": timeout_ms}})

    def send(self, request: Json | str, on_reply: Callable[[Json], None]) -> None:
        scheduler.send("zk", {"client": self._client, "request": request}, on_reply)

    def close(self) -> None:
        """Does nothing if the session has ended."""
        if _open.get(self._client) is self and not self._is_closing:
            self._is_closing = True
            process.emit({"zk-close": {"client": self._client}})

    def on_input(self, message: Json) -> None:
        state = message.get("state")
        # `closed` follows even if the session expires first.
        if state == "closed" or (state == "expired" and not self._is_closing):
            del _open[self._client]
        self._deliver(message)


def on_input(message: Json) -> None:
    _open[message["client"]].on_input(message)
