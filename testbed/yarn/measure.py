"""Measures the failover of a real ResourceManager pair, for `hadr validate`.

Needs root, iproute2, iptables, Maven and Java 17. Each daemon runs in its own network namespace,
without a route out. In this folder:

    mvn -q dependency:build-classpath -Dmdep.outputFile=cp.txt
    python3 measure.py 5 rm-kill rm-pause rm-cut-from-zk rm-zk-quorum-kill

Each trial appends one line to EXPERIMENT.jsonl.
"""

import json
import random
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from contextlib import ExitStack
from datetime import datetime
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
from namespaces import Network, exit_on_sigterm

ZKS, RMS, NMS = ["zk1", "zk2", "zk3"], ["rm1", "rm2"], ["nm1", "nm2"]
ADDRESSES = {
    host: f"10.82.0.{n}" for n, host in enumerate([*ZKS, *RMS, *NMS, "client"], 1)
}
SERVER = "org.apache.hadoop.yarn.server"
SETTINGS = {
    "hadoop.zk.address": ",".join(f"{host}:2181" for host in ZKS),
    "yarn.resourcemanager.ha.enabled": "true",
    "yarn.resourcemanager.cluster-id": "testbed",
    "yarn.resourcemanager.ha.rm-ids": "rm1,rm2",
    "yarn.resourcemanager.hostname.rm1": "rm1",
    "yarn.resourcemanager.hostname.rm2": "rm2",
    "yarn.resourcemanager.recovery.enabled": "true",
    "yarn.resourcemanager.store.class": f"{SERVER}.resourcemanager.recovery.ZKRMStateStore",
    "yarn.resourcemanager.connect.retry-interval.ms": "1000",
    "yarn.resourcemanager.max-completed-applications": "50",
    "yarn.nodemanager.container-monitor.enabled": "false",
    "yarn.nodemanager.disk-health-checker.max-disk-utilization-per-disk-percentage": "100",
    "yarn.scheduler.capacity.maximum-am-resource-percent": "1",
    "yarn.scheduler.capacity.root.queues": "default",
    "yarn.scheduler.capacity.root.default.capacity": "100",
}
LOG4J = """log4j.rootLogger=INFO,out
log4j.appender.out=org.apache.log4j.ConsoleAppender
log4j.appender.out.layout=org.apache.log4j.PatternLayout
log4j.appender.out.layout.ConversionPattern=%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %c{1}: %m%n
"""
# The log message that corresponds to each of hadr's events.
EVENTS = {
    "rm/won": (RMS, "Checking for any old active"),
    "rm/active": (RMS, "Transitioned to active state"),
    "nm/resynced": (NMS, "Registered with ResourceManager"),
    "am/resynced": (["master"], "hence resyncing"),
}
SAFE_TO_AUDIT_S = 35


def run(command: str) -> str:
    return subprocess.check_output(command.split(), text=True)


def wait_for(condition: Callable[[], object]) -> None:
    deadline = time.time() + 150
    while not condition():
        if time.time() > deadline:
            raise TimeoutError("the cluster did not recover; see its logs")
        time.sleep(1)


class Cluster:
    def __init__(self, cleanup: ExitStack) -> None:
        self.folder = Path(tempfile.mkdtemp(prefix="cluster-", dir=".")).resolve()
        network = Network("yarn", cleanup)
        self.hosts = {
            name: network.add_host(name, address) for name, address in ADDRESSES.items()
        }
        self.daemons: dict[str, subprocess.Popen[bytes]] = {}
        self.offsets: dict[str, int] = {}
        self.lines: dict[str, list[str]] = {}

    def configure(self) -> None:
        folder, jars = self.folder, Path("cp.txt").read_text().strip()
        row = "<property><name>{}</name><value>{}</value></property>"
        rows = "".join(row.format(*setting) for setting in SETTINGS.items())
        for name in ["core-site", "yarn-site", "capacity-scheduler"]:
            (folder / f"{name}.xml").write_text(
                f"<configuration>{rows}</configuration>"
            )
        (folder / "log4j.properties").write_text(LOG4J)
        hosts = {**ADDRESSES, "localhost": "127.0.0.1"}
        (folder / "hosts").write_text(
            "".join(f"{ip} {host}\n" for host, ip in hosts.items())
        )
        (folder / "options").write_text(
            "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx256m"
            f" --add-opens=java.base/java.lang=ALL-UNNAMED -Djdk.net.hosts.file={folder}/hosts"
            f" -cp {folder}:{jars}"
        )
        run(
            f"javac -proc:none -cp {jars} -d {folder} {Path(__file__).parent}/Workload.java"
        )
        servers = "".join(f"server.{host[-1]}={host}:2888:3888\n" for host in ZKS)
        for host in ZKS:
            (folder / host).mkdir()
            (folder / host / "myid").write_text(host[-1])
            (folder / f"{host}.cfg").write_text(
                "tickTime=2000\ninitLimit=10\nsyncLimit=5\nclientPort=2181\n"
                f"admin.enableServer=false\ndataDir={folder / host}\n{servers}"
            )

    def start(self, host: str) -> None:
        folder = self.folder
        program = {
            "zk": f"org.apache.zookeeper.server.quorum.QuorumPeerMain {folder}/{host}.cfg",
            "rm": f"{SERVER}.resourcemanager.ResourceManager",
            "nm": f"{SERVER}.nodemanager.NodeManager",
            "cl": f"Workload 'java @{folder}/options Workload >>{folder}/master.log 2>&1'",
        }[host[:2]]
        paths = f"-Dhadoop.tmp.dir={folder / host} -Dyarn.log.dir={folder / host}"
        script = f"exec java @{folder}/options {paths} {program}"
        command = self.hosts[host].command("sh", "-c", script, set_hostname=True)
        with (folder / f"{host}.log").open("ab") as log:
            self.daemons[host] = subprocess.Popen(command, stdout=log, stderr=log)

    def launch(self) -> None:
        self.configure()
        for host in ZKS + RMS:
            self.start(host)
        wait_for(lambda: self.times(*EVENTS["rm/active"]))
        for host in [*NMS, "client"]:
            self.start(host)
        wait_for(lambda: self.times(["master"], "container started"))

    def times(self, hosts: list[str], text: str, since: float = 0) -> list[float]:
        """When the hosts logged a message, in seconds after `since`."""
        for host in hosts:
            with (self.folder / f"{host}.log").open("a+") as log:
                log.seek(self.offsets.get(host, 0))
                self.lines.setdefault(host, []).extend(log.read().splitlines())
                self.offsets[host] = log.tell()
        found = (line for host in hosts for line in self.lines[host] if text in line)
        stamps = (datetime.fromisoformat(line.split()[0]).timestamp() for line in found)
        return sorted(round(stamp - since, 3) for stamp in stamps if stamp >= since)

    def active(self) -> str:
        return max(
            RMS, key=lambda host: self.times([host], EVENTS["rm/active"][1])[-1:]
        )

    def inject(self, experiment: str, active: str) -> None:
        """Returns when the fault has ended."""
        if experiment == "rm-pause":
            self.daemons[active].send_signal(signal.SIGSTOP)
            time.sleep(20)
            self.daemons[active].send_signal(signal.SIGCONT)
        elif experiment == "rm-cut-from-zk":
            peers = [self.hosts[host] for host in ZKS]
            self.hosts[active].partition(peers)
            time.sleep(25)
            self.hosts[active].heal(peers)
        else:
            victims = {"rm-kill": [active], "rm-zk-quorum-kill": random.sample(ZKS, 2)}[
                experiment
            ]
            for host in victims:
                self.daemons[host].kill()
            time.sleep(20)
            for host in victims:
                self.daemons[host].wait()
                self.start(host)

    def outage(self, client: str, onset: float) -> float:
        """Waits for a client to recover, and returns its longest gap between acknowledgements."""
        now = time.time()
        wait_for(lambda: len(self.times(["client"], f"accepted {client}", now)) >= 4)
        acks = self.times(["client"], f"accepted {client}", onset - 3)
        return round(max(acks[n] - acks[n - 1] for n in range(1, len(acks))), 3)

    def trial(self, experiment: str) -> None:
        if experiment == "rm-kill":
            self.outage("default", time.time())
        time.sleep(random.uniform(1, 4))
        before, onset = self.active(), time.time()
        self.inject(experiment, before)
        outage = self.outage("tuned", onset)
        if experiment == "rm-kill":
            save("rm-kill-default-client", {"outage_s": self.outage("default", onset)})
        time.sleep(max(0, onset + SAFE_TO_AUDIT_S - time.time()))
        events = dict(EVENTS)
        if experiment != "rm-kill":
            events["rm/standby"] = ([before], "Transitioning to standby state")
        moments = {
            name: [*self.times(*event, onset), "never"][0]
            for name, event in events.items()
        }
        lost = self.times(["client", "master"], " LOST ", onset)
        lost += self.times(["master"], "master started", onset)
        outcomes = {
            "recovered": True,
            "moved": self.active() != before,
            "lost": bool(lost),
        }
        for role, hosts in [("resourcemanager", RMS), ("nodemanager", NMS)]:
            outcomes[f"exited/{role}"] = any(
                self.daemons[it].poll() is not None for it in hosts
            )
        save(experiment, {"outage_s": outage, "moments": moments, "outcomes": outcomes})


def save(experiment: str, result: dict[str, object]) -> None:
    with Path(f"{experiment}.jsonl").open("a") as file:
        print(json.dumps(result), file=file)


def main() -> None:
    exit_on_sigterm()
    with ExitStack() as cleanup:
        cluster = Cluster(cleanup)
        cluster.launch()
        for experiment in sys.argv[2:]:
            for _ in range(int(sys.argv[1])):
                cluster.trial(experiment)


if __name__ == "__main__":
    main()
