"""Records what kazoo's client and recipes observe around one fault, on a real or simulated server.

    observe.py SUBJECT HOSTS OUTPUT

Each subject prepares, prints "ready", and waits until its client has been disconnected and has
reconnected. A second client has a session timeout that outlasts the fault.
"""

import json
import sys
import threading
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from kazoo.client import KazooClient

SETTLE_S = 2.0


def outcome(function: Callable[..., object], *args: object, **kwargs: object) -> object:
    try:
        return function(*args, **kwargs)
    except Exception as error:  # noqa: BLE001
        return type(error).__name__


def describe(stat: Any) -> object:
    return stat and {
        "version": stat.version,
        "cversion": stat.cversion,
        "children": stat.numChildren,
        "ephemeral": stat.ephemeralOwner != 0,
    }


class Experiment:
    def __init__(self, hosts: str, chroot: str) -> None:
        self.observed: dict[str, list[object]] = {}
        self._hosts = f"{hosts}{chroot}"
        root = KazooClient(hosts, timeout=40)
        root.start()
        root.ensure_path(chroot)
        root.stop()
        self.other = self.connect(timeout=40)
        self.zk = self.connect(timeout=4, listener=lambda state: self.note("states", state))

    def connect(self, timeout: float, listener: Callable[[str], None] | None = None) -> Any:
        client = KazooClient(
            self._hosts, timeout, connection_retry={"max_tries": -1, "max_delay": 0.5}
        )
        if listener:
            client.add_listener(listener)
        client.start()
        return client

    def note(self, topic: str, value: object) -> None:
        """Order is recorded only within a topic, because real threads race."""
        self.observed.setdefault(topic, []).append(value)

    def await_fault(self, while_suspended: Callable[[], None] = lambda: None) -> None:
        changed = threading.Event()
        self.zk.add_listener(lambda state: changed.set())
        session = self.zk.client_id[0]
        time.sleep(SETTLE_S)
        print("ready", flush=True)
        changed.wait()
        time.sleep(0.1)
        while_suspended()
        while not self.zk.connected:
            time.sleep(0.1)
        self.other.retry(self.other.sync, "/")
        time.sleep(SETTLE_S)
        self.note("same session", self.zk.client_id[0] == session)


def lock(run: Experiment) -> None:
    first, second = run.zk.Lock("/lock", "first"), run.other.Lock("/lock", "second")
    run.note("acquire", first.acquire())
    run.note("acquire", second.acquire(blocking=False))
    run.note("acquire", outcome(second.acquire, timeout=0.5))
    waiting = threading.Thread(target=second.acquire)
    waiting.start()

    def note_holders() -> None:
        run.note("is_acquired", [first.is_acquired, second.is_acquired])
        run.note("contenders", first.contenders())

    time.sleep(SETTLE_S)
    note_holders()
    run.await_fault()
    note_holders()
    run.note("release", first.release())
    waiting.join()
    note_holders()
    run.note("sequence", second.node[-10:])


def election(run: Experiment) -> None:
    resign = threading.Event()

    def lead(name: str) -> None:
        run.note("events", f"{name} leads")
        if name == "first":
            resign.wait()
        run.note("events", f"{name} returns")

    threads = []
    for name, client in [("first", run.zk), ("second", run.other)]:
        candidate = client.Election("/election", name)
        threads.append(threading.Thread(target=candidate.run, args=[lead, name]))
        threads[-1].start()
        time.sleep(SETTLE_S)
    run.note("contenders", candidate.contenders())
    run.await_fault()
    run.note("contenders", candidate.contenders())
    run.note("events", "first resigns")
    resign.set()
    for thread in threads:
        thread.join()
    run.note("contenders", candidate.contenders())


def counter(run: Experiment) -> None:
    def add(client: Any, times: int) -> None:
        shared = client.Counter("/counter")
        for _ in range(times):
            shared += 1

    threads = [threading.Thread(target=add, args=[client, 10]) for client in (run.zk, run.other)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    run.note("values", run.zk.Counter("/counter").value)
    run.await_fault(lambda: run.note("while suspended", outcome(add, run.zk, 1)))
    add(run.zk, 1)
    run.note("values", run.other.Counter("/counter").value)


def data_watch(run: Experiment) -> None:
    def on_data(data: bytes | None, stat: Any, event: Any) -> None:
        run.note("calls", [data and data.decode(), describe(stat), event and event.type])

    def step(change: Callable[..., object], *args: object) -> None:
        change("/node", *args)
        time.sleep(SETTLE_S)

    run.zk.DataWatch("/node", on_data)
    step(lambda path: run.zk.create(path, b"mine", ephemeral=True))
    step(run.other.set, b"changed")
    run.await_fault()
    step(lambda path: outcome(run.other.delete, path))
    step(run.other.create, b"theirs")
    step(run.other.set, b"again")


def children_watch(run: Experiment) -> None:
    def on_children(children: list[str], event: Any) -> None:
        run.note("calls", [children, event and event.type])

    run.zk.create("/group")
    run.zk.ChildrenWatch("/group", on_children, send_event=True)
    run.zk.create("/group/mine", ephemeral=True)
    time.sleep(SETTLE_S)
    run.other.create("/group/theirs")
    run.await_fault()
    run.other.create("/group/later")
    time.sleep(SETTLE_S)
    run.other.delete("/group/theirs")
    time.sleep(SETTLE_S)


def requests(run: Experiment) -> None:
    """Results and errors of single calls and of transactions."""
    zk = run.zk

    def call(function: Callable[..., object], *args: object, **kwargs: object) -> None:
        run.note(function.__name__, outcome(function, *args, **kwargs))

    def commit(version: int) -> None:
        transaction = zk.transaction()
        transaction.create("/a/t", b"1")
        transaction.check("/a", version)
        transaction.set_data("/a/t", b"22")
        transaction.delete("/a/b")
        for result in transaction.commit():
            if isinstance(result, Exception):
                result = type(result).__name__
            run.note("transaction", describe(result) if isinstance(result, tuple) else result)

    call(zk.create, "/a/b")
    call(zk.create, "/a/b", b"\x00\xff", makepath=True)
    call(zk.create, "/a/b")
    call(zk.create, "/a/s-", sequence=True)
    path, stat = zk.create("/a/e-", b"abc", ephemeral=True, sequence=True, include_data=True)
    run.note("include_data", [path, describe(stat), stat.dataLength, stat == zk.get(path)[1]])
    run.note("owner", stat.owner_session_id == zk.client_id[0])
    call(zk.create, f"{path}/child")
    run.note("get", [zk.get("/a/b")[0].hex(), zk.get("/a")[0].hex()])
    call(zk.get, "/missing")
    call(zk.exists, "/missing")
    call(zk.get_children, "/missing")
    call(zk.set, "/a", b"x", version=7)
    run.note("set", describe(zk.set("/a", b"x", version=0)))
    call(zk.delete, "/a")
    call(zk.delete, "/a/b", version=7)
    call(zk.sync, "/a")
    commit(version=0)
    commit(version=1)
    children, stat = zk.get_children("/a", include_data=True)
    run.note("children", [children, describe(stat)])
    run.await_fault()
    run.note("children", [zk.get_children("/a"), describe(zk.exists("/a"))])
    call(zk.create, "/a/s-", sequence=True)


def session(run: Experiment) -> None:
    """Watches and requests across a disconnection, and the life cycle of a client."""
    zk = run.zk

    def watch(event: Any) -> None:
        run.note("watch", [event.type, event.state, event.path])

    def slow_watch(event: Any) -> None:
        run.note("callbacks", f"begin {event.path}")
        time.sleep(0.3)
        run.note("callbacks", f"end {event.path}")

    for path in ["/x", "/y"]:
        zk.exists(path, slow_watch)
    zk.exists("/x", watch)
    zk.exists("/later", watch)
    for path in ["/x", "/y"]:
        run.other.create(path)
    run.await_fault(lambda: run.note("while suspended", outcome(zk.get_children, "/x")))
    run.other.create("/later")
    time.sleep(SETTLE_S)

    zk.create("/mine", ephemeral=True)
    zk.stop()
    run.note("stopped", [zk.client_state, outcome(zk.exists, "/"), run.other.exists("/mine")])
    zk.start()
    zk.restart()
    run.note("restarted", [zk.client_state, describe(zk.exists("/x"))])

    def blocking_listener(state: str) -> None:
        run.note("blocked listener", state)
        if run.observed["blocked listener"] == ["CONNECTED"]:
            time.sleep(10)

    # With a chroot, `start` sends a request.
    run.note("blocked start", outcome(run.connect, timeout=4, listener=blocking_listener))
    time.sleep(6)


SUBJECTS = {
    subject.__name__: subject
    for subject in [lock, election, counter, data_watch, children_watch, requests, session]
}

if __name__ == "__main__":
    subject, hosts, output = sys.argv[1:]
    experiment = Experiment(hosts, f"/{Path(output).stem}")
    SUBJECTS[subject](experiment)
    Path(output).write_text(json.dumps(experiment.observed))
