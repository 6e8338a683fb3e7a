"""A kazoo controller with a bug: a leader that has lost its session goes on publishing."""

import time

from kazoo.client import KazooClient

import hadr


@hadr.protected
def publish() -> bool:
    return True


def lead() -> None:
    hadr.store("terms", hadr.load("terms", 0) + 1)
    while True:
        publish()
        time.sleep(1)


zk = KazooClient(hosts="zk1.example.com:2181")
zk.start()
zk.Election("/routes").run(lead)
