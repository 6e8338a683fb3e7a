"""Measures two ZooKeeper servers with an oracle (scenarios/fidelity/zk2-NAME.toml) into zk2-NAME.jsonl.

Needs a built testbed/hdfs (testbed/README.md), and in that folder
`javac -cp $(cat cp.txt) -d classes ../../tests/data/fidelity/PairWriters.java`.
Arguments: NAME, how many runs. Each run has new servers; several names can run side by side.
"""
import datetime, json, random, re, shutil, sys, time
from pathlib import Path
sys.path.append(str(Path(__file__).resolve().parents[3] / "testbed/hdfs"))
from testbed import WORK, Cluster, wait_port

GAP_MIN = 0.2
LINES = {"zk/looking": "QuorumPeer: LOOKING", "zk/chosen": "ELECTION TOOK", "zk/serves": "leading - broadcast"}
# What the files of follower and leader say, and the fault.
EXPERIMENTS = {
    "follower-kill": ("01", lambda follower, leader: follower.kill("zk")),
    "follower-poweroff": ("01", lambda follower, leader: follower.isolate() or follower.kill("zk")),
    "leader-kill": ("10", lambda follower, leader: leader.kill("zk")),
    "cut": ("11", lambda follower, leader: follower.block(leader)),
}


def log(host, role):
    return open(f"{host.dir}/{role}.log").read()


def first(cluster, words, since):
    lines = [line for host in cluster.zks for line in log(host, "zk").splitlines() if words in line]
    times = [datetime.datetime.strptime(line[:23], "%Y-%m-%d %H:%M:%S,%f").timestamp() for line in lines]
    return min((round(at - since, 3) for at in times if since < at), default="never")


def silence(acks, since, until):
    acks = sorted(acks) + [until]
    longest = max(b - a for a, b in zip(acks, acks[1:]) if since < b)
    return round(longest, 3) if GAP_MIN <= longest else 0


def run(cluster, answers, inject):
    for host in cluster.zks:  # they meet without the oracle's help, so that the second one leads
        open(f"{host.dir}/oracle", "w").write("0")
        open(f"{cluster.conf}/{host.name}/zoo.cfg", "a").write(f"oraclePath={host.dir}/oracle\n")
        cluster.zk(host), wait_port(host.ip, 2181)
    while "following - broadcast" not in log(cluster.zks[0], "zk"):
        time.sleep(0.2)
    for host, answer in zip(cluster.zks, answers):
        open(f"{host.dir}/oracle", "w").write(answer)
    cluster.cli.start("load", "PairWriters", [",".join(f"{host.ip}:2181" for host in cluster.zks)])
    time.sleep(random.uniform(8, 12))
    since = time.time()
    inject(*cluster.zks)
    time.sleep(24)
    cluster.cli.kill("load")
    until, text = time.time(), log(cluster.cli, "load")
    acks = [[int(ms) / 1000 for ms in re.findall(rf"ack /{node} (\d+)\n", text)] for node in "abc"]
    return {
        "outage_s": silence(sum(acks, []), since, until),
        "clients_s": {"zk-write": [silence(own, since, until) for own in acks]},
        "resolution_s": GAP_MIN,
        "moments": {note: first(cluster, words, since) for note, words in LINES.items()},
        "outcomes": {"recovered": all(until - 2 < own[-1] for own in acks)},
    }


name, runs = sys.argv[1], int(sys.argv[2])
for nth in range(runs):
    number = 20 + 30 * list(EXPERIMENTS).index(name) + nth  # links of a cut cluster linger
    shutil.rmtree(f"{WORK}/c{number}", ignore_errors=True)
    cluster = Cluster(number, nzk=2, njn=0)
    cluster.unnet(), cluster.net(), cluster.write_conf()
    try:
        print(json.dumps(run(cluster, *EXPERIMENTS[name])), file=open(f"zk2-{name}.jsonl", "a"))
    finally:
        cluster.down(), cluster.unnet()
