"""Measures one cluster of the third series (scenarios/fidelity/NAME/base.toml) into NAME.jsonl.

Needs a built testbed/hdfs (testbed/README.md). Run with the cluster's name as argument, and behind it perhaps some experiments.
"""
import sys
from pathlib import Path
sys.path.append(str(Path(__file__).resolve().parents[3] / "testbed/hdfs"))
import testbed

CLUSTERS = {
    # experiments, and for how many seconds each is watched where that is not the test bed's own span
    "hasty": ({"nn_stop": 60, "nn_host_poweroff": 60, "nn_cut_from_jn": None}, 2000, [
        "ha.health-monitor.rpc-timeout.ms=10000",
        "ha.failover-controller.graceful-fence.rpc-timeout.ms=2000",
        "ipc.client.rpc-timeout.ms=15000",
        "ipc.client.connect.timeout=4000",
        "dfs.qjournal.write-txns.timeout.ms=8000",
    ]),
    "hedged": ({"nn_kill": None, "graceful": None, "nn_host_poweroff": None}, 2000, [
        "dfs.client.failover.proxy.provider.ns1=org.apache.hadoop.hdfs.server.namenode.ha.RequestHedgingProxyProvider",
        "dfs.ha.tail-edits.in-progress=true",
        "dfs.ha.tail-edits.period=1s",
    ]),
    "patient": ({"nn_kill": 35, "zkfc_kill": 55, "freeze_20s": None, "jn_majority_stop": None}, 3000, [
        "ha.zookeeper.session-timeout.ms=30000",
        "ha.health-monitor.check-interval.ms=3000",
        "ipc.client.connect.retry.interval=3000",
        "dfs.qjournal.write-txns.timeout.ms=60000",
        "dfs.client.failover.sleep.base.millis=2000",
        "dfs.client.failover.sleep.max.millis=6000",
    ]),
}


def watched_for(inject, seconds):
    def experiment(cluster):
        stock = inject(cluster)
        return seconds or stock
    return experiment


name = sys.argv[1]
experiments, tick_ms, lines = CLUSTERS[name]
for experiment, seconds in experiments.items():
    testbed.EXP[experiment] = watched_for(testbed.EXP[experiment], seconds)
number = 2 + list(CLUSTERS).index(name)
flags = f"--runs 6 --cluster {number} --tick {tick_ms} --out {name}.jsonl".split()
sys.argv[1:] = [*(sys.argv[2:] or experiments), *flags, *(f"--set={line}" for line in lines)]
testbed.main()
