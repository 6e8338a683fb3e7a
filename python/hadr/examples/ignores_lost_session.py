"""Unsafe: `Election.run` does not interrupt a leader whose session has expired."""

import os
import time

from kazoo.client import KazooClient

import hadr
from hadr.examples import store


@hadr.protected
def publish() -> bool:
    return store.write()


def lead() -> None:
    print("leading")
    while True:
        publish()
        time.sleep(1)


def main() -> None:
    zk = KazooClient(hosts=os.environ.get("ZOOKEEPER", "localhost:2181"), timeout=6)
    zk.start_async().wait()
    zk.Election("/election").run(lead)


if __name__ == "__main__":
    main()
