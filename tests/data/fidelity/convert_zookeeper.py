#!/usr/bin/env python3
"""Turns records of the test bed's ZooKeeper experiments into measurements that `hadr validate` reads.

    python3 tests/data/fidelity/convert_zookeeper.py zookeeper.jsonl tests/data/fidelity

Writes one file for each experiment and ensemble, zk3-leader-kill.jsonl say, with facts and figures
only: seconds after the fault.
"""
import json
import pathlib
import sys

NAMES = {
    "1": "leader-kill",
    "2": "leader-poweroff",
    "4": "follower-kill",
    "5": "leader-cut",
    "6": "majority-kill",
    "7": "owner-kill",
    "8": "owner-stop",
    "12empty": "first-start",
}
GAP_MIN = 0.2  # the test bed records no shorter gaps
SERVICES = {"W": "zk-write", "R": "zk-read"}
# Servers' own lines, and the events of `hadr list events` that stand for them.
LINES = {
    "zk/looking": "QuorumPeer: LOOKING",
    "zk/serves": "leading - broadcast",
    "zk/expired": "Expiring session",
}
# Which moments an experiment is about. Five servers log more lines than a record keeps.
ELECTION = ["zk/looking", "zk/chosen", "zk/serves"]
MOMENTS = {
    "zk3-leader-kill": ELECTION,
    "zk5-leader-kill": ["zk/looking", "zk/chosen"],
    "zk3-leader-poweroff": ELECTION,
    "zk3-follower-kill": ["zk/chosen"],
    "zk3-leader-cut": [*ELECTION, "zk/expired", "zk-client/expired"],
    "zk3-majority-kill": ["zk/chosen", "zk/serves"],
    "zk3-first-start": ["zk/chosen", "zk/serves"],
}


def moments(run, names):
    """The first line of each kind; nodes of dead owners one by one."""
    found = {}
    for name in names:
        if name == "zk/chosen":
            times = [at for at, *_ in run["elections"]]
        elif name == "zk-client/expired":
            times = [at for at, _, state, _ in run["events"] if state == "Expired"]
        else:
            times = [at for at, _, _, text in run["timeline"] if at > 0 and LINES[name] in text]
        found[name] = min(times, default="never")
    gone = sorted(owner["delay"] for owner in run.get("expiry", []))
    for number, delay in enumerate(gone, 1):
        found["zk-client/ephemeral-gone" + (f"#{number}" if number > 1 else "")] = delay
    return found


def silences(run):
    """Of each client; of all writers together."""
    first = run.get("first_ok_per_client")
    clients = {service: [] for service in SERVICES.values()}
    for name, client in run["clients"].items():
        silence = first[name] if first else client["longest"]
        clients[SERVICES[client["kind"]]].append(round(silence, 3))
    gaps = [round(end - start, 3) for start, end in run["service_write_gaps"]]
    return run["first_write"] if first else max(gaps, default=0), clients


def outcomes(run):
    found = {"recovered": not run.get("verify_error")}
    if "leader_before" in run:
        found["moved"] = run["leader_after"] != run["leader_before"]
        found["lost"] = bool(run["lost_acked"])
    return found


def main(source, folder):
    files = {}
    for line in open(source):
        run = json.loads(line)
        tick = "" if run["tick"] == 2000 else f"-tick{run['tick']}"
        name = f"zk{run['n']}{tick}-{NAMES[run['experiment']]}"
        outage, clients = silences(run)
        told = {"outage_s": outage}
        if "expiry" not in run:  # it was about the owners
            told["clients_s"] = clients
        files.setdefault(name, []).append({
            **told,
            "resolution_s": GAP_MIN,
            "moments": moments(run, MOMENTS.get(name, [])),
            "outcomes": outcomes(run),
        })
    for name, lines in files.items():
        path = pathlib.Path(folder) / f"{name}.jsonl"
        path.write_text("".join(json.dumps(line) + "\n" for line in lines))


if __name__ == "__main__":
    main(*sys.argv[1:])
