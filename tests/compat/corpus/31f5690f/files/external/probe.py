"""Uses each call that 31f5690f added to the role `external`, and appends the exchange to argv[1]."""

import json
import sys
from collections.abc import Iterator
from typing import Any

# An effect, and the input to wait for.
Step = tuple[Any, str | None]


def zk(name: str, client: int = 0, **fields: Any) -> Step:
    return {"zk": {"id": 1, "client": client, "request": {name: fields}}}, "zk-reply"


def wait(ms: int) -> Step:
    return {"arm": {"timer": "wait", "ms": ms}}, "timer"


def first_life() -> Iterator[Step]:
    yield {"warning": {"text": "probing"}}, None
    yield wait(5000)
    options = {"read_timeout_ms": 3000, "report_timeout": True, "report_unreachable": True}
    yield {"zk-connect": {"timeout_ms": 6000, "containers": True, **options}}, "zk-state"
    yield zk("create", path="/box", container=True, stat=True)
    yield zk("create", path="/box/n-", data=None, sequential=True, ephemeral=True)
    yield zk("get-data", path="/zookeeper/config")
    for kind in ("data", "children", "any"):
        yield zk("get-children" if kind == "children" else "get-data", path="/box", watch=True)
        yield zk("remove-watches", path="/box", kind=kind)
    yield zk("remove-watches", path="/box", kind="any")
    yield {"write": {"id": 2, "local": True}}, "written"
    yield {"store": {"id": 3, "key": "removed", "value": None}}, "stored"
    yield {"store": {"id": 3, "key": "epoch", "value": {"number": 1}}}, "stored"
    yield {"zk-disconnect": {}}, "zk-state"
    # probe.toml now isolates this host, and fills its disk.
    yield {"log": {"text": "waiting for the partition"}}, "zk-timeout"
    yield wait(20000)
    yield {"store": {"id": 3, "key": "epoch", "value": {"number": 2}}}, "stored"
    yield {"zk-abandon": {}}, "zk-state"
    yield wait(30000)
    yield "exit", None


def main() -> None:
    script: Iterator[Step] = iter(())
    awaited: str | None = None
    for line in sys.stdin:
        message = json.loads(line)
        effects: list[Any] = []
        if message["input"] == "started":
            effects = ["inspectable"]
            if not message["about"]["stored"]:
                script, awaited = first_life(), "started"
        elif message["input"] == "inspect":
            effects = [{"log": {"text": f"waiting for {awaited}"}}]
        if message["input"] == awaited:
            for effect, awaited in script:
                effects.append(effect)
                if awaited:
                    break
        with open(sys.argv[1], "a") as transcript:
            print(json.dumps({"input": message, "effects": effects}), file=transcript)
        print(json.dumps(effects), flush=True)


if __name__ == "__main__":
    main()
