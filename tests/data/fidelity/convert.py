#!/usr/bin/env python3
"""Turns the test bed's records (one JSON object a run) into measurements that `hadr validate` reads.

    python3 tests/data/fidelity/convert.py hdfs.jsonl tests/data/fidelity [PREFIX]

Writes one file for each experiment, [PREFIX]NAME.jsonl, with facts and figures only: seconds after the
fault; and census.tsv: calls that each kind of daemon served in two minutes without a fault, run by run.
"""
import json
import pathlib
import sys

# The daemons' own lines, and the events of `hadr list events` that stand for them. The first one after
# the fault counts.
MOMENTS = {
    "zk/expired": "ZooKeeperServer Expiring session",
    "zkfc/health": "HealthMonitor Entering state SERVICE_NOT_RESPONDING",
    "elector/quit": "ActiveStandbyElector Yielding from election",
    "elector/won": "ActiveStandbyElector Checking for any old active",
    "elector/breadcrumb": "ActiveStandbyElector Writing znode",
    "zkfc/should-fence": "ZKFailoverController Should fence",
    "nn/transition-to-standby": "FSNamesystem Stopping services started for active state",
    "nn/transition-to-active": "FSNamesystem Stopping services started for standby state",
    "qjm/recovered": "FSNamesystem Catching up to latest edits",
    "zkfc/promoted": "to active state",
    "nn/terminating": "ExitUtil Exiting with status",
}
FENCED = ("to standby state without fencing", "Fencing successful by method")
SILENCE_MIN = 0.5  # the test bed records no shorter gaps
GOOD_FOR = 5  # seconds: who was acknowledged so shortly before the end had recovered
KILLED = {
    "nn_kill": {"nn"}, "nn_host_poweroff": {"nn", "zkfc"}, "nn_host_unplug": {"nn", "zkfc"},
    "zkfc_kill": {"zkfc"}, "jn_and_nn_kill": {"nn"}, "zk_leader_and_nn_kill": {"nn"},
}
CALLS = [
    "Journal", "StartLogSegment", "FinalizeLogSegment",
    "Mkdirs", "StandbyException", "RollEditLog", "MonitorHealth", "GetServiceStatus",
]
ROLES = {"nn": "namenode", "zkfc": "zkfc"}


def confirms(lines, host):
    """Who finds its own breadcrumb had the lock before: it wins nothing."""
    said = [text for _, who, _, _, text in lines if who == host]
    return any("has our own data" in text for text in said[:3])


def moments(run):
    found = {}
    for line, (at, host, daemon, _level, text) in enumerate(run["timeline"]):
        names = [name for name, line in MOMENTS.items() if line in text]
        if daemon == "zkfc":
            names = [name for name in names if name != "nn/terminating"]  # every daemon ends so
        names += ["zkfc/fenced"] if any(line in text for line in FENCED) else []
        for name in names:
            if at >= 0 and not (name == "elector/won" and confirms(run["timeline"][line:], host)):
                found.setdefault(name, at)
    return found


def recovered(run):
    return run.get("recovered", run["end"] - run["last_ack"] < GOOD_FOR)


def outcomes(run):
    """Daemons that are dead although nobody killed them ended themselves."""
    dead = {role for host in run["alive_after"].values() for role, lives in host.items() if not lives}
    killed = KILLED.get(run["experiment"], set())
    found = {
        "recovered": recovered(run),
        "moved": run["active_after"] != run["active_before"],
        "lost": bool(run["lost_acked"]),
    }
    return found | {f"exited/{ROLES[role]}": role in dead - killed for role in sorted(ROLES)}


def census(calm):
    """Rows of daemon and method with a count for each run; of three JournalNodes the median.

    Of ZooKeeper what its clients sent to all servers, without the question for that number.
    """
    rows = {}
    for number, run in enumerate(calm):
        before, after = run["census_before"], run["census_after"]
        served = {
            host: {call: after[host][call] - before[host].get(call, 0) for call in CALLS if call in after[host]}
            for host in after
        }
        daemons = {"active": [run["active_before"]], "journal": [host for host in after if host[:2] == "jn"]}
        daemons["standby"] = [host for host in after if host[:2] == "nn" and host not in daemons["active"]]
        for daemon, hosts in daemons.items():
            for call in CALLS:
                counts = sorted(served[host].get(call, 0) for host in hosts)
                rows.setdefault((daemon, call), [0] * len(calm))[number] = counts[len(counts) // 2]
        packets = [int(after[host]["zk_packets_received"]) - int(before[host]["zk_packets_received"]) - 1
                   for host in after if host[:2] == "zk"]
        rows.setdefault(("zookeeper", "packets_received"), [0] * len(calm))[number] = sum(packets)
    return {row: counts for row, counts in rows.items() if any(counts)}


def main(source, folder, prefix=""):
    runs = {}
    for line in open(source):
        run = json.loads(line)
        if "timeline" in run:  # else the test bed itself failed
            runs.setdefault(run["experiment"], []).append(run)
    for experiment, all_runs in runs.items():
        told = [moments(run) for run in all_runs]
        names = sorted(set().union(*told))  # what no run shows was not looked for
        lines = []
        for run, seen in zip(all_runs, told):
            lines.append({
                "outage_s": run["longest_gap"] if recovered(run) else "never",
                "resolution_s": SILENCE_MIN,
                "moments": {name: seen.get(name, "never") for name in names},
                "outcomes": outcomes(run),
            })
        path = pathlib.Path(folder) / f"{prefix}{experiment.replace('_', '-')}.jsonl"
        path.write_text("".join(json.dumps(line) + "\n" for line in lines))
    if "calm" in runs:
        table = ["\t".join([*row, *map(str, counts)]) for row, counts in census(runs["calm"]).items()]
        (pathlib.Path(folder) / "census.tsv").write_text("\n".join(table) + "\n")


if __name__ == "__main__":
    main(*sys.argv[1:])
