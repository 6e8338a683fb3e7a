"""Replaces kazoo's `ConnectionHandler` (kazoo 2.11, protocol/connection.py).

`KazooClient` itself fails requests, resets watches and calls listeners, from `_session_callback`.
This class reports the states as the original does, on a thread of its own. hadr's model of the Java
client sends the heartbeats and reconnects. It also restores watches, which kazoo does not: such an
event finds no watcher here.
"""

import time
from collections import deque
from typing import Any, NoReturn

import kazoo.client
import kazoo.protocol.connection
from kazoo.protocol.serialization import CloseInstance, Transaction
from kazoo.protocol.states import Callback, EventType, KeeperState, WatchedEvent

from . import wire
from .ordered_set import OrderedSet
from .patching import replace
from .process import Json, process, unsupported
from .scheduler import Waiter, scheduler
from .sessions import Session

_EVENT_TYPES = {
    "created": EventType.CREATED,
    "deleted": EventType.DELETED,
    "data-changed": EventType.CHANGED,
    "children-changed": EventType.CHILD,
}
_LAST_ZXID = wire.Unknown("`last_zxid`; use the `czxid` or `mzxid` of a node")

_REAL_MEMBERS = set(vars(kazoo.protocol.connection.ConnectionHandler))


class _Socket:
    """Patroni closes kazoo's socket to make it reconnect."""

    def __init__(self, session: Session | None) -> None:
        self._session = session

    def close(self) -> None:
        if self._session is not None:
            self._session.disconnect()

    def __getattr__(self, name: str) -> NoReturn:
        unsupported("`command`, `server_version` and kazoo's socket", wire.SKIP_ADVICE)


class Connection:
    def __init__(
        self, client: Any, retry_sleeper: Any, logger: Any = None, sasl_options: Any = None
    ) -> None:
        if sasl_options or client.auth_data:
            unsupported("authentication", wire.SKIP_ADVICE)
        if client._session_id is not None:
            unsupported("resuming a session with `client_id`")
        # The simulator would never call such a method, so the program would not run as written.
        for name in sorted(_REAL_MEMBERS - set(vars(Connection))):
            if hasattr(type(self), name):
                unsupported(
                    f"{type(self).__name__}.{name}, which replaces a part of kazoo's connection",
                    "use kazoo's own ConnectionHandler if hadr.is_simulated()",
                )
        self.client = client
        self.logger = logger
        self.retry_sleeper = retry_sleeper
        # The rounds of attempts on all servers that have failed, and when the first did.
        self._failed_rounds = 0
        self._failing_since = 0.0
        self._thread: Any = None
        self._is_running = False
        self._idle: Waiter | None = None
        self._session: Session | None = None
        self._inbox: deque[Json] = deque()
        self._timeout_ms = client._session_timeout
        # `KazooClient` writes a byte to this after it has queued a request.
        self._write_sock: Connection | None = None

    @property
    def _socket(self) -> _Socket:
        return _Socket(self._session)

    def _connect(self, host: str, hostip: str, port: int) -> tuple[float, float]:
        """Returns kazoo's read and connect timeouts, in ms. Programs wrap it to change them."""
        timeout_ms = self.client._session_timeout
        return timeout_ms * 2 / 3, timeout_ms / len(self.client.hosts)

    def _read_timeout_ms(self) -> int | None:
        """None for the default, which depends on the timeout that the server grants."""
        host, port = self.client.hosts[0]
        chosen, _ = self._connect(host, host, port)
        default, _ = Connection._connect(self, host, host, port)
        return None if chosen == default else round(chosen)

    def _has_retry_limit(self) -> bool:
        return (self.retry_sleeper.max_tries or -1) > 0 or self.retry_sleeper.deadline is not None

    def _has_given_up(self) -> bool:
        """Follows `KazooRetry`, for which one try is an attempt on each server."""
        retry = self.retry_sleeper
        if self._failed_rounds == 0:
            return False
        is_late = (
            retry.deadline is not None and retry.deadline <= time.monotonic() - self._failing_since
        )
        return bool(is_late or self._failed_rounds == retry.max_tries)

    def start(self) -> None:
        if self._thread is not None:
            raise RuntimeError("Unable to start, connection routine already active.")
        self._write_sock, self._is_running = self, True
        self._thread = self.client.handler.spawn(self._run)

    def stop(self, timeout: float | None = None) -> bool:
        if self._thread is not None:
            self._thread.join()
            self._thread = None
        return True

    def close(self) -> None:
        if self._is_running:
            raise RuntimeError("Cannot close connection until it is stopped")
        self._write_sock = None

    def send(self, wake_up_byte: bytes) -> None:
        request, _ = self.client._queue[-1]
        if request is not CloseInstance:
            # On the caller's thread, an unsupported request is reported with the caller's line.
            wire.encode(request)
        self._wake()

    def _wake(self) -> None:
        if self._idle is not None:
            self._idle.wake()

    def _run(self) -> None:
        client = self.client
        self._failed_rounds = 0
        while not client._stopped.is_set():
            self._set_state(KeeperState.CONNECTING)
            self._run_session()
            if self._has_given_up():
                self.logger.warning(
                    "Failed connecting to Zookeeper within the connection retry policy."
                )
                break
            # kazoo tries its next host at once, but sleeps after the last one. Meanwhile, requests
            # fail instead of waiting.
            if not client._stopped.is_set() and process.entropy.randrange(len(client.hosts)) == 0:
                time.sleep(self.retry_sleeper.delay)
        self._is_running = False
        self._set_state(KeeperState.CLOSED)

    def _run_session(self) -> None:
        """Returns when the session has expired, or the client has stopped or given up."""
        client = self.client
        inbox = self._inbox = deque()

        def deliver(message: Json) -> None:
            inbox.append(message)
            self._wake()

        session = self._session = Session(
            deliver,
            timeout_ms=client._session_timeout,
            read_timeout_ms=self._read_timeout_ms(),
            report_unreachable=self._has_retry_limit(),
        )
        while client._state != KeeperState.EXPIRED_SESSION:
            is_connected = client._state == KeeperState.CONNECTED
            if self._inbox:
                message = self._inbox.popleft()
                if message.get("state") == "closed":
                    break
                self._on_message(message)
                if self._has_given_up():
                    session.abandon()
                    break
            elif client._stopped.is_set() and not is_connected:
                break
            elif is_connected and client._queue:
                self._send_next(session)
            else:
                self._idle = Waiter()
                self._idle.wait()
        session.close()
        self._session = None

    def _send_next(self, session: Session) -> None:
        request, result = self.client._queue.popleft()
        if request is CloseInstance:
            session.close()
        else:
            entry = (request, result, None)
            self.client._pending.append(entry)
            self._send(session, wire.encode(request), {"entry": entry})

    def _send(self, session: Session, request: Json | str, context: Json) -> None:
        inbox = self._inbox

        def on_reply(reply: Json) -> None:
            inbox.append(context | reply)
            self._wake()

        session.send(request, on_reply)

    def _on_message(self, message: Json) -> None:
        if message["input"] == "zk-reply":
            self._on_reply(message)
        elif message["input"] == "zk-unreachable":
            if self._failed_rounds == 0:
                self._failing_since = time.monotonic()
            self._failed_rounds += 1
        elif message["input"] == "zk-watch":
            self._on_watch(message["path"], message["event"])
        elif message["state"] == "connected":
            self.client._session_id = wire.session_id(message["session"])
            self.client.last_zxid = _LAST_ZXID
            self._timeout_ms = message["timeout_ms"]
            self._failed_rounds = 0
            self._set_state(KeeperState.CONNECTED)
        elif message["state"] == "disconnected":
            self.logger.warning("Connection dropped")
            self._set_state(KeeperState.CONNECTING)
        else:
            self.logger.warning("Session has expired")
            self._set_state(KeeperState.EXPIRED_SESSION)

    def _set_state(self, state: str) -> None:
        """Runs the listeners, which may wait."""
        timeout = scheduler.call_later(self._timeout_ms / 1000, self._on_blocked_listener)
        self.client._session_callback(state)
        timeout.cancel()

    def _on_blocked_listener(self) -> None:
        """kazoo sends heartbeats from the listeners' thread, so the session would have expired."""
        if self._session is not None:
            process.log("hadr.kazoo: a state listener has blocked for the session timeout")
            self._session.close()
            states = ["disconnected", "expired"]
            self._inbox = deque({"input": "zk-state", "state": state} for state in states)

    def _on_reply(self, reply: Json) -> None:
        client, entry = self.client, reply["entry"]
        request, result, _ = entry
        # A change of state fails all pending requests. One always follows these two errors.
        is_lost = reply.get("error") in ("connection-loss", "session-expired")
        if is_lost or not client._pending or client._pending[0] is not entry:
            return

        client._pending.popleft()
        value = wire.decode(request, reply)
        if isinstance(value, Exception):
            result.set_exception(value)
            return
        is_transaction = isinstance(request, Transaction)
        result.set(Transaction.unchroot(client, value) if is_transaction else value)
        watcher = getattr(request, "watcher", None)
        if watcher and not client._stopped.is_set():
            is_child_watch = wire.kind(request).startswith("GetChildren")
            watchers = client._child_watchers if is_child_watch else client._data_watchers
            watchers[request.path].add(watcher)

    def _on_watch(self, path: str, event: str) -> None:
        client = self.client
        watchers: list[Any] = []
        if event != "children-changed":
            watchers += client._data_watchers.pop(path, [])
        if event in ("children-changed", "deleted"):
            watchers += client._child_watchers.pop(path, [])
        if not client._stopped.is_set():
            watched = WatchedEvent(_EVENT_TYPES[event], client._state, client.unchroot(path))
            for watcher in watchers:
                client.handler.dispatch_callback(Callback("watch", watcher, (watched,)))


def install() -> None:
    # The client keeps listeners and watchers in sets, which order functions by their addresses.
    replace(kazoo.client, ConnectionHandler=Connection, set=OrderedSet)
    # A subclass that the program defines must not open a real socket either.
    replace(kazoo.protocol.connection, ConnectionHandler=Connection)
