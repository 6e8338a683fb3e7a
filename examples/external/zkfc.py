"""A NameNode failover controller on hadr's pipe protocol, for builtin/fuzz/external-hdfs.toml.

Once a second it brings its NameNode into line with an ephemeral lock. Before a promotion it demotes
the other NameNode, or powers off its host if that does not answer.
"""

import json
import sys
from collections.abc import Generator
from typing import Any

Json = dict[str, Any]
# Yields an effect and receives the input that answers it.
Steps = Generator[Json, Json, None]

LOCK = "/active"
CONNECT: Json = {"zk-connect": {"timeout_ms": 6000}}
ANSWERS = ("timer", "zk-reply", "namenode-reply", "fenced")


def zookeeper(name: str, **fields: object) -> Json:
    return {"zk": {"id": 0, "request": {name: {"path": LOCK, **fields}}}}


def namenode(name: str, call: str, timeout_ms: int = 5000) -> Json:
    return {"namenode": {"id": 0, "to": name, "call": call, "timeout_ms": timeout_ms}}


class Controller:
    def __init__(self, about: Json) -> None:
        self.local: str = about["local_namenode"]
        self.others: list[str] = [name for name in about["namenodes"] if name != self.local]
        self.session: str | None = None
        self.steps = self.run()

    def run(self) -> Steps:
        while True:
            yield {"arm": {"timer": "poll", "ms": 1000}}
            state = (yield namenode(self.local, "get-service-status")).get("state")
            lock = yield zookeeper("exists")
            is_mine = "stat" in lock and lock["stat"]["ephemeral_owner"] == self.session
            if is_mine and state is None:
                yield zookeeper("delete")
            elif is_mine and state == "standby":
                yield from self.promote()
            elif lock.get("error") == "no-node" and state == "standby":
                yield zookeeper("create", ephemeral=True)
            elif not is_mine and state == "active":
                yield namenode(self.local, "transition-to-standby")

    def promote(self) -> Steps:
        for other in self.others:
            # An unanswered call may have reached a NameNode that is paused while still active.
            if (yield namenode(other, "transition-to-standby")).get("error") == "unknown":
                if (yield {"fence": {"id": 0, "target": other}})["outcome"] != "off":
                    return
        yield namenode(self.local, "transition-to-active", 60000)

    def on_input(self, message: Json) -> list[Json]:
        if message["input"] in ANSWERS:
            return [self.steps.send(message)]
        self.session = message["session"]
        return [CONNECT] if message["state"] == "expired" else []


def main() -> None:
    for line in sys.stdin:
        message = json.loads(line)
        effects: list[Json | str] = []
        if message["input"] == "started":
            controller = Controller(message["about"])
            effects = ["reusable", CONNECT, next(controller.steps)]
        elif message["input"] != "reset":
            effects.extend(controller.on_input(message))
        print(json.dumps(effects), flush=True)


if __name__ == "__main__":
    main()
