"""Uses each call that 3b570256 added to the role `external`, and appends the exchange to argv[1]."""

import json
import sys
from collections.abc import Iterator
from typing import Any

# An effect, and the input to wait for.
Step = tuple[Any, str]


def zk(name: str, **fields: Any) -> Step:
    call = {"id": 1, "users": [7], "call": f"probe {name}", "request": {name: fields}}
    return {"zk": call}, "zk-reply"


def wait(ms: int) -> Step:
    return {"arm": {"timer": "wait", "ms": ms}}, "timer"


def steps() -> Iterator[Step]:
    yield wait(5000)
    yield {"zk-connect": {"timeout_ms": 6000}}, "zk-state"
    yield zk("create", path="/private", acl={"users": [7], "readable": True})
    yield zk("create", path="/box", container=True)
    yield zk("add-watch", path="/private")
    yield zk("add-watch", path="/box", recursive=True)
    yield zk("set-data", path="/private", data="AA==")
    yield zk("create", path="/box/", sequential=True, ephemeral=True)
    yield zk("remove-watches", path="/private", kind="persistent")
    yield zk("remove-watches", path="/box", kind="persistent-recursive")
    yield {"write": {"id": 2}}, "written"
    # probe.toml now isolates this host, so the second client never gets a session.
    yield wait(20000)
    options = {"report_timeout": True, "timeout_before_session": True}
    yield {"zk-connect": {"client": 1, "timeout_ms": 6000, **options}}, "zk-timeout"


def main() -> None:
    script, awaited = steps(), "started"
    for line in sys.stdin:
        message = json.loads(line)
        effects = []
        if message["input"] == awaited:
            effect, awaited = next(script, ({"log": {"text": "done"}}, ""))
            effects.append(effect)
        with open(sys.argv[1], "a") as transcript:
            print(json.dumps({"input": message, "effects": effects}), file=transcript)
        print(json.dumps(effects), flush=True)


if __name__ == "__main__":
    main()
