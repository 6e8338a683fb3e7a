#!/usr/bin/env python3
"""Who follows a dead leader of a real Patroni, whose two copies have tags.

Usage: patroni_tags.py ZOOKEEPER:PORT > tests/data/patroni_tags.tsv
Not as root; `patroni` and PostgreSQL's programs must be on the PATH. About twenty minutes.
"""

import json
import os
import signal
import subprocess
import sys
import tempfile
import time
import urllib.request
from pathlib import Path

NEVER, NOSYNC = {"nofailover": True}, {"nosync": True}
FIRST, ZERO = {"failover_priority": 2}, {"failover_priority": 0}
# synchronous_mode, and the tags of db2 and db3. Each unequal pair is tried both ways round.
CASES = [
    (False, NEVER, {}),
    (False, FIRST, {}),
    (False, FIRST | NEVER, NOSYNC),
    (False, ZERO | {"nofailover": False}, NEVER),
    (False, NEVER, NEVER),
    (False, ZERO, ZERO),
    (True, NEVER, {}),
    (True, FIRST | NOSYNC, {}),
    (True, NEVER, NOSYNC),
    (True, NOSYNC, NOSYNC),
]
TTL_S = 20
# The primary logs its running transactions 15 s after its last write.
QUIET_S = 18


def is_a(role, number):
    try:
        urllib.request.urlopen(f"http://127.0.0.1:{18000 + number}/{role}", timeout=2).close()
        return True
    except OSError:
        return False


def within(span_s, found):
    end = time.monotonic() + span_s
    while not (what := found()) and time.monotonic() < end:
        time.sleep(1)
    return what


def start(folder, number, is_synchronous, tags):
    def at(base):
        return dict.fromkeys(["listen", "connect_address"], f"127.0.0.1:{base + number}")

    timers = {"ttl": TTL_S, "loop_wait": 4, "retry_timeout": 8}
    config = {
        "scope": folder.name,
        "name": f"db{number}",
        "restapi": at(18000),
        "zookeeper": {"hosts": [sys.argv[1]]},
        "bootstrap": {"dcs": timers | {"synchronous_mode": is_synchronous}},
        "postgresql": at(15000) | {
            "data_dir": f"{folder}/db{number}",
            "authentication": {who: {"username": who} for who in ["superuser", "replication"]},
            "basebackup": {"checkpoint": "fast"},
            "parameters": {"unix_socket_directories": str(folder)},
        },
        "tags": tags,
    }
    file = folder / f"db{number}.yml"
    file.write_text(json.dumps(config))
    return subprocess.Popen(["patroni", file], stdout=sys.stderr)


def successor(folder, is_synchronous, copies):
    members = []
    try:
        for number, tags in enumerate([{}, *copies], 1):
            members.append(start(folder, number, is_synchronous, tags))
            assert within(120, lambda: is_a("primary" if number == 1 else "replica", number))
        time.sleep(QUIET_S)
        members[0].kill()
        os.kill(int((folder / "db1/postmaster.pid").read_text().split()[0]), signal.SIGQUIT)
        leaders = within(3 * TTL_S, lambda: [f"db{n}" for n in (2, 3) if is_a("primary", n)])
        return " ".join(leaders) or "nobody"
    finally:
        for member in members:
            member.terminate()
            member.wait()


print("synchronous_mode\tdb2\tdb3\tsuccessor")
for is_synchronous, one, other in CASES:
    for copies in [(one, other), (other, one)][: 1 + (one != other)]:
        with tempfile.TemporaryDirectory() as folder:
            who = successor(Path(folder), is_synchronous, copies)
        print(*map(json.dumps, [is_synchronous, *copies]), who, sep="\t", flush=True)
