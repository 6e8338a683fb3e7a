"""Controllers with a bug, chosen by the first argument.

overwrite:    every copy overwrites a znode and then writes.
create:       every copy creates a znode and then writes.
once:         the holder of the lock writes when it takes over, without a token.
forever:      whoever has once held the lock writes every second, without a token.
forgets-node: like `forever`, but it stops when its connection drops, and so never uses a lock
              whose `create` had no reply.
"""

import json
import sys

MODE = sys.argv[1]
CONNECT = {"zk-connect": {"timeout_ms": 6000}}
WAIT = {"arm": {"timer": "poll", "ms": 1000}}
SETUP, ATTEMPT = range(2)
REQUESTS = {
    "overwrite": {"set-data": {"path": "/status", "data": "eA=="}},
    "create": {"create": {"path": "/status/n-", "sequential": True}},
}
LOCK = {"create": {"path": "/leader", "ephemeral": True}}
is_leader = False


def respond(message):
    global is_leader
    match message:
        case {"input": "started"}:
            is_leader = False
            return ["reusable", CONNECT, WAIT]
        case {"input": "zk-state", "state": "expired"}:
            return [CONNECT]
        case {"input": "zk-state", "state": "connected"}:
            return [{"zk": {"id": SETUP, "request": {"create": {"path": "/status"}}}}]
        case {"input": "zk-state"} if MODE == "forgets-node":
            is_leader = False
        case {"input": "timer"} if is_leader:
            return [{"write": {"id": 0}}, WAIT]
        case {"input": "timer"}:
            return [{"zk": {"id": ATTEMPT, "request": REQUESTS.get(MODE, LOCK)}}, WAIT]
        case {"input": "zk-reply", "id": 1} if "error" not in message:
            is_leader = MODE in ("forever", "forgets-node")
            return [{"write": {"id": 0}}]
    return []


for line in sys.stdin:
    print(json.dumps(respond(json.loads(line))), flush=True)
