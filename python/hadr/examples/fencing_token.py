"""Safe: each write carries a fencing token, so the store rejects a deposed leader.

The token is the zxid that created the leader's lock node, which is higher for each successor.
"""

import os
import threading

from kazoo.client import KazooClient
from kazoo.exceptions import KazooException

import hadr
from hadr.examples import store


@hadr.protected(token="epoch")
def publish(epoch: int) -> bool:
    return store.write(epoch)


def lead(zk: KazooClient, node: str, interrupted: threading.Event) -> None:
    interrupted.clear()
    # The session may have expired since the lock was acquired. `Lock` can also adopt the node of
    # an earlier session, which is about to be deleted.
    stat, client_id = zk.exists(node), zk.client_id
    if stat and client_id and stat.owner_session_id == client_id[0]:
        print("leading")
        while not interrupted.is_set():
            publish(stat.czxid)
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
