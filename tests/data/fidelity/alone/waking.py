"""Why does a NameNode that was frozen step down slowly? One cluster alone on two cores, as `jn5-`.

Needs a built testbed/hdfs (testbed/README.md); writes waking.jsonl. In `apart_freeze_6s` the NameNode that
wakes has a core to itself, as on a host of its own; `zkfc_stop_8s` deposes one that never stood.
"""
import signal
import subprocess
import sys
import time
from pathlib import Path
sys.path.append(str(Path(__file__).resolve().parents[4] / "testbed/hdfs"))
import testbed


def pin(process, cores):
    subprocess.run(["taskset", "-apc", cores, str(process.pid)], capture_output=True)


def freeze(is_apart):
    def experiment(cluster):
        active = cluster.active()
        everybody = [one for host in cluster.hosts.values() for one in host.procs.values()]
        wakes = time.time() + 6
        for role in ("nn", "zkfc"):
            active.sig(role, signal.SIGSTOP)
        for one in everybody if is_apart else []:
            pin(one, "1" if one is active.procs["nn"] else "0")
        time.sleep(wakes - time.time())
        for role in ("zkfc", "nn"):
            active.sig(role, signal.SIGCONT)
        time.sleep(6)
        for one in everybody:
            pin(one, "0,1")
        return 0
    return experiment


def stop_controller(cluster):
    active = cluster.active()
    active.sig("zkfc", signal.SIGSTOP)
    time.sleep(8)
    active.sig("zkfc", signal.SIGCONT)
    return 4


EXPERIMENTS = {"freeze_6s": freeze(False), "apart_freeze_6s": freeze(True), "zkfc_stop_8s": stop_controller}
testbed.EXP.update(EXPERIMENTS)
flags = "--runs 6 --jn 5 --tick 1000 --set ha.zookeeper.session-timeout.ms=5000 --out waking.jsonl"
sys.argv[1:] = [*EXPERIMENTS, *flags.split()]
testbed.main()
