"""Measures the spans of ZooKeeper's JVMs apart from all experiments, and prints them as keys of a scenario.

Needs a quiet machine, a built testbed/hdfs (testbed/README.md), and in that folder
`javac -cp $(cat cp.txt) -d classes ../../tests/data/fidelity/{spans/*,PairWriters}.java`:

    python3 measure.py ROUNDS GRACEFUL.jsonl >scenarios/fidelity/spans/base.toml

In a round three new servers start one by one, then their clients; three times the leader resigns. Nothing is killed or cut.
A shutdown is that of a follower, since a leader that resigns does its own in another thread.
GRACEFUL.jsonl is the test bed's `graceful` on this machine: all spans are scaled by how much longer `haadmin` took on the
machine of the experiments.
"""
import json, random, re, shutil, signal, statistics, sys, time
from pathlib import Path
sys.path.append(str(Path(__file__).resolve().parents[4] / "testbed/hdfs"))
import testbed

HAADMIN_THERE_S = 1.609  # median of `nn/transition-to-standby` in ../graceful.jsonl
RESIGNATIONS = 3
EXEC = "exec"  # stands before the first line of each log
# A span lies between the line that begins it and the next that ends it, unless a line in between calls it off.
SPANS = {
    "hadr.server.start": (EXEC, "New election", None),
    "hadr.server.shutdown": ("Exception when following", "New election", "unserved"),
    "hadr.server.shutdown-unserved": ("unserved", "New election", None),
    "hadr.server.bind": ("Peer state changed: leading$", "LEADING - LEADER ELECTION TOOK", None),
    "hadr.server.connect": ("Peer state changed: following$", "Successfully connected|Unexpected exception, tries=0", None),
    "hadr.server.startup": ("Have quorum of supporters", "Peer state changed: leading - broadcast", None),
    "hadr.client.jvm-start": (EXEC, "Opening socket connection", None),
}
VOTE = re.compile(r"Notification: .* n\.sid:(\d), n\.state:LOOKING, n\.leader:\1,")


def lines(host, role, began):
    """Microseconds and texts; a follower that fails before it has served gets a line of its own."""
    found, serves = [(began, EXEC)], False
    for at, text in re.findall(r"^(\d{16}) (.*)", open(f"{host.dir}/{role}.log").read(), re.M):
        found.append((int(at), text))
        if text.startswith("Exception when following") and not serves:
            found.append((int(at), "unserved"))
        serves = text.endswith(" - broadcast") or serves and not text.startswith("New election")
    return found


def spans(log, begins, ends, calls_off):
    since = None
    for at, text in log:
        if re.match(begins, text):
            since = at
        elif calls_off and re.match(calls_off, text):
            since = None
        elif since and re.match(ends, text):
            yield at - since
            since = None


def hops(logs):
    """From a server's first vote to the line of each other one that reads it; its very first has to dial."""
    for sid, log in enumerate(logs, 1):
        for sent in [at for at, text in log if text.startswith("New election")][1:]:
            for other in logs[: sid - 1] + logs[sid:]:
                heard = (at for at, text in other if sent < at and (vote := VOTE.match(text)) and vote[1] == str(sid))
                took = next(heard, float("inf")) - sent
                if took < 200_000:  # else it is one that was sent again
                    yield took


def one_round():
    shutil.rmtree(f"{testbed.WORK}/c7", ignore_errors=True)
    cluster, began = testbed.Cluster(7, njn=0), {}

    def start(host, role, main, argument, settle_s):
        began[host] = time.time_ns() // 1_000
        host.start(role, main, [argument], heap=128)
        time.sleep(settle_s)

    cluster.unnet(), cluster.net(), cluster.write_conf()
    try:
        for host in random.sample(cluster.zks, 3):
            start(host, "zk", "org.apache.zookeeper.server.quorum.Resigning", f"{cluster.conf}/{host.name}/zoo.cfg", 1.5)
        start(cluster.cli, "load", "PairWriters", ",".join(f"{host.ip}:2181" for host in cluster.zks), 3)
        for _ in range(RESIGNATIONS):
            cluster.zk_leader().sig("zk", signal.SIGHUP)
            time.sleep(random.uniform(3, 4))
        return [lines(host, "zk", began[host]) for host in cluster.zks], lines(cluster.cli, "load", began[cluster.cli])
    finally:
        cluster.down(), cluster.unnet()


def haadmin_s(file):
    timelines = [json.loads(line)["timeline"] for line in open(file)]
    steps_down = "Stopping services started for active state"
    return statistics.median(next(line[0] for line in timeline if steps_down in line[4]) for timeline in timelines)


testbed.LOG4J = testbed.LOG4J.split("org.apache.log4j.PatternLayout")[0] + "Micros\n"
rounds, here_s = int(sys.argv[1]), haadmin_s(sys.argv[2])
samples = {key: [] for key in [*SPANS, "hadr.server.hop"]}
for _ in range(rounds):
    servers, client = one_round()
    samples["hadr.server.hop"] += hops(servers)
    for key, ends in SPANS.items():
        for log in servers if ".server." in key else [client]:
            samples[key] += spans(log, *ends)

scale = HAADMIN_THERE_S / here_s
print(f"# Written by tests/data/fidelity/spans/measure.py, of {rounds} rounds. `haadmin` took {here_s:.3f} s on that")
print(f"# machine and {HAADMIN_THERE_S} s on the test bed, so each span is {scale:.2f} times what was seen.\n\n[config.zookeeper]")
for key, sample in sorted(samples.items()):
    least, mean = min(sample), statistics.mean(sample)
    line = f'{key} = "{least * scale / 1e3:.2f}ms + exp({(mean - least) * scale / 1e3:.2f}ms)"'
    print(f"{line:58}# {len(sample)} seen, median {statistics.median(sample) / 1e3:.1f} ms")
