"""The lease server once more, in Python.

hadr starts it and sends a line of JSON for each input; it answers with what is to be done.

It has a bug that `hadr fuzz` finds: it tells a client that a write is stored as soon as it has
asked the keeper to store it.
"""

import json
import sys

PORT = 7100
STANDBY = {"resource": "lease", "role": "standby", "term": 0}


def send(conn, message):
    return {"send": {"conn": conn, "message": message}}


def arm(timer, ms):
    return {"arm": {"timer": timer, "ms": ms}}


class Server:
    """Serves while it holds the lease."""

    def __init__(self, about):
        self.keeper, self.span = about["keeper"], about["span_ms"]
        self.connected, self.token = False, None
        self.callers = {}  # whom to answer when the keeper has looked

    def started(self, _now, _told):
        return [{"listen": {"port": PORT}}, {"claimed": STANDBY}, *self.connect()]

    def connect(self):
        connect = {"to": self.keeper, "port": PORT, "conn": "keeper"}
        return [{"connect": connect}, arm("ask", self.span // 3)]

    def timer(self, now, told):
        if told["timer"] == "expiry":
            return self.step_down()
        if not self.connected:
            return self.connect()
        return [send("keeper", {"lease": {"asked": now}}), arm("ask", self.span // 3)]

    def connected_to(self, _now, _told):
        self.connected = True
        return []

    def closed(self, _now, told):
        if told["conn"] == "keeper":
            self.connected = False
        return []

    def step_down(self):
        if self.token is None:
            return []
        token, self.token = self.token, None
        lost = {"resource": "lease", "role": "active", "term": token}
        return [{"lost": lost}, {"claimed": STANDBY}]

    def granted(self, now, asked, token, entries):
        left = asked + self.span - now
        if left <= 0:
            return []  # a cut held the answer back
        done = [arm("expiry", left)]
        if self.token != token:
            self.token = token
            if entries:
                done.append({"restored": {"resource": "lease", "position": entries - 1}})
            done.append({"lost": STANDBY})
            done.append({"claimed": {"resource": "lease", "role": "active", "term": token}})
            done.append({"term-begun": {"resource": "lease", "term": token}})
        return done

    def message(self, now, told):
        conn, said = told["conn"], told["message"]
        word, fields = next(iter(said.items())) if isinstance(said, dict) else (said, {})
        op = fields.get("op")
        if word == "granted":
            return self.granted(now, **fields)
        if word in ("write", "read") and (self.token is None or not self.connected):
            return [send(conn, {"not-mine": {"op": op}})]
        if word == "write":
            store = {"store": {"token": self.token, "op": op}}
            done = {"done": {"op": op, "found": True}}
            return [send("keeper", store), send(conn, done)]  # the bug: it is not stored yet
        if word == "read":
            self.callers[op] = conn
            return [send("keeper", said)]
        if word == "done" and op in self.callers:
            return [send(self.callers.pop(op), said)]
        if word == "fenced":
            return self.step_down()
        return []


def main():
    """An input, what is to be done, and so on."""
    server = None
    for line in sys.stdin:
        told = json.loads(line)
        if told["input"] == "started":
            server = Server(told["about"])
        heard = {"connected": "connected_to", "accepted": None}.get(told["input"], told["input"])
        done = getattr(server, heard)(told["now_ms"], told) if heard else []
        print(json.dumps(done), flush=True)


if __name__ == "__main__":
    main()
