"""Unsafe: the leader checks its session before each write, but can be paused between the two."""

import os
import threading

from kazoo.client import KazooClient
from kazoo.exceptions import KazooException

import hadr
from hadr.examples import store


@hadr.protected
def publish() -> bool:
    return store.write()


def lead(zk: KazooClient, node: str, interrupted: threading.Event) -> None:
    interrupted.clear()
    # The session may have expired since the lock was acquired. `Lock` can also adopt the node of
    # an earlier session, which is about to be deleted.
    stat, client_id = zk.exists(node), zk.client_id
    if stat and client_id and stat.owner_session_id == client_id[0]:
        print("leading")
        while not interrupted.is_set():
            publish()
            interrupted.wait(1)


def main() -> None:
    zk = KazooClient(hosts=os.environ.get("ZOOKEEPER", "localhost:2181"), timeout=6)
    interrupted = threading.Event()
    zk.add_listener(lambda state: interrupted.set())
    zk.start_async().wait()
    lock = zk.Lock("/election")
    while True:
        try:
            with lock:
                lead(zk, f"{lock.path}/{lock.node}", interrupted)
        except KazooException as error:
            print(f"retrying after {error!r}")


if __name__ == "__main__":
    main()
