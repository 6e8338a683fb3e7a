"""Measures failovers of a real Kafka cluster, for `hadr validate`.

Each JVM gets a network namespace without a route out. Needs root, iproute2, iptables and Java 17.
In this folder:

    mvn -q dependency:build-classpath -Dmdep.outputFile=cp.txt
    javac -cp "$(cat cp.txt)" Workload.java
    python3 measure.py kraft controller-kill leader-pause leader-cut-acks1

Each trial appends a line to kafka-MODE-EXPERIMENT.jsonl.
"""

import argparse
import json
import os
import random
import signal
import subprocess
import sys
import tempfile
import time
from contextlib import ExitStack
from datetime import datetime
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
from namespaces import Network, exit_on_sigterm

BROKERS = [1, 2, 3]
CLIENT = 9
WATCHED_S = 62
MOMENTS = {
    "kafka/controller-elected": [
        "successfully elected as the",
        "Completed transition to Leader",
    ],
    "kafka/controller-ready": [
        "Ready to serve as the new",
        "Becoming the active controller",
    ],
    "kafka/broker-failed": ["because its session has timed out"],
}
LOG4J = """log4j.rootLogger=ERROR, err
log4j.appender.err=org.apache.log4j.ConsoleAppender
log4j.appender.err.target=System.err
log4j.appender.err.layout=org.apache.log4j.PatternLayout
log4j.appender.err.layout.ConversionPattern=%d{yyyy-MM-dd HH:mm:ss.SSS} %m%n
log4j.logger.kafka.controller.KafkaController=INFO
log4j.logger.kafka.server.NodeToControllerRequestThread=INFO
log4j.logger.org.apache.kafka.controller=INFO
log4j.logger.org.apache.kafka.raft=INFO
"""


class Cluster:
    """Three brokers, three KRaft controllers or one ZooKeeper server, and the clients."""

    def __init__(self, kraft: bool, idle: int, cleanup: ExitStack) -> None:
        self.kraft, self.idle, self.cleanup = kraft, idle, cleanup
        self.folder = Path(tempfile.mkdtemp(prefix="cluster-", dir=".")).resolve()
        self.quorum = [4, 5, 6] if kraft else [4]
        self.servers: dict[int, subprocess.Popen[str]] = {}
        (self.folder / "log4j.properties").write_text(LOG4J)
        network = Network("kafka", cleanup)
        self.hosts = {
            node: network.add_host(f"node{node}", f"10.9.0.{node}")
            for node in [*self.quorum, *BROKERS, CLIENT]
        }
        self.write_hosts_file()
        for node in self.quorum + BROKERS:
            self.configure(node)
            self.start(node)
        self.client = self.java(
            CLIENT, "Workload", ",".join(f"10.9.0.{n}:9092" for n in BROKERS)
        )
        self.settle()

    def write_hosts_file(self) -> None:
        hosts = [f"10.9.0.{node} node{node}" for node in range(1, CLIENT + 1)]
        (self.folder / "hosts").write_text(
            "\n".join([*hosts, f"127.0.0.1 {os.uname().nodename}"])
        )

    def java(self, node: int, *arguments: str) -> subprocess.Popen[str]:
        command = self.hosts[node].command("java", "-Xms128m", "-Xmx400m")
        command += ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData"]
        command += [f"-Djdk.net.hosts.file={self.folder}/hosts"]
        command += [
            "-cp",
            f".:{self.folder}:{Path('cp.txt').read_text().strip()}",
            *arguments,
        ]
        with (self.folder / f"{node}.log").open("a") as log:
            pipe = subprocess.PIPE
            process = subprocess.Popen(
                command, stdin=pipe, stdout=pipe, stderr=log, text=True
            )
        self.cleanup.callback(process.wait)
        self.cleanup.callback(process.kill)
        return process

    def configure(self, node: int) -> None:
        data, file = self.folder / str(node), self.folder / f"{node}.properties"
        is_broker = node in BROKERS
        lines = [
            f"broker.id={node}",
            f"log.dirs={data}",
            f"listeners={'PLAINTEXT' if is_broker else 'CONTROLLER'}://10.9.0.{node}:9092",
            "min.insync.replicas=2",
            "auto.leader.rebalance.enable=false",
            "log.cleaner.enable=false",
            "log.index.size.max.bytes=65536",
        ]
        if self.kraft:
            voters = ",".join(f"{n}@10.9.0.{n}:9092" for n in self.quorum)
            lines += [
                f"controller.quorum.voters={voters}",
                "controller.listener.names=CONTROLLER",
            ]
            lines += [f"process.roles={'broker' if is_broker else 'controller'}"]
        elif is_broker:
            lines += ["zookeeper.connect=10.9.0.4:2181"]
        else:
            lines = [f"dataDir={data}", "tickTime=2000", "admin.enableServer=false"]
            lines += ["clientPortAddress=10.9.0.4", "clientPort=2181"]
        file.write_text("\n".join(lines))
        if self.kraft:
            arguments = ["format", "-t", "aGFkci1rYWZrYS10ZXN0cw", "-c", str(file)]
            if self.java(node, "kafka.tools.StorageTool", *arguments).wait() != 0:
                sys.exit(f"formatting failed; see {self.folder}")

    def start(self, node: int) -> None:
        is_kafka = self.kraft or node in BROKERS
        main = (
            "kafka.Kafka"
            if is_kafka
            else "org.apache.zookeeper.server.ZooKeeperServerMain"
        )
        self.servers[node] = self.java(node, main, f"{self.folder}/{node}.properties")

    def ask(self, command: str) -> str:
        assert self.client.stdout is not None
        print(command, file=self.client.stdin, flush=True)
        return str(self.client.stdout.readline())

    def settle(self) -> None:
        self.controller = int(self.ask(f"settle {self.kraft} {self.idle}"))

    def set_fault(self, kind: str, victim: int, is_on: bool) -> None:
        if kind == "pause":
            self.servers[victim].send_signal(
                signal.SIGSTOP if is_on else signal.SIGCONT
            )
        elif kind == "cut":
            others = self.quorum + (BROKERS if victim in BROKERS else [])
            peers = [self.hosts[node] for node in others if node != victim]
            if is_on:
                self.hosts[victim].partition(peers)
            else:
                self.hosts[victim].heal(peers)
        elif is_on:
            self.servers[victim].kill()
        else:
            self.start(victim)

    def logged(self, nodes: list[int], texts: list[str], since: float) -> float | None:
        """The time from `since` to the first log line with one of the texts."""
        logs = "".join((self.folder / f"{node}.log").read_text() for node in nodes)
        lines = [
            line for line in logs.splitlines() if any(text in line for text in texts)
        ]
        times = [
            datetime.fromisoformat(line[:23]).timestamp() - since for line in lines
        ]
        return min((round(at, 3) for at in times if at > 0), default=None)

    def trial(self, experiment: str) -> dict[str, object]:
        target, kind, *weak = experiment.split("-")
        is_controller = target == "controller"
        victim = self.controller if is_controller else random.choice(BROKERS)
        self.ask(
            f"start {1 if weak else 'all'} {victim % 3 + 1 if is_controller else 0}"
        )
        time.sleep(random.uniform(0, 2))
        onset = time.time()
        self.set_fault(kind, victim, True)
        time.sleep(15 if weak else 4)
        gaps_ms = json.loads(self.ask(f"watch {WATCHED_S}"))
        gaps = [["never" if gap < 0 else gap / 1000] for gap in gaps_ms]
        names = [name for name in MOMENTS if ("controller" in name) == is_controller]
        moments = {
            name: self.logged(list(self.servers), MOMENTS[name], onset)
            for name in names
        }
        healed = time.time()
        self.set_fault(kind, victim, False)
        rejoined = [
            "Completed transition to Follower",
            "Completed transition to Leader",
        ]
        while victim in self.quorum and self.logged([victim], rejoined, healed) is None:
            time.sleep(1)
        time.sleep(2)
        self.settle()
        lost = int(self.ask("audit"))
        print(
            f"{experiment} of {victim} at {onset:.3f}: {gaps} {moments} lost {lost}",
            flush=True,
        )
        return {
            "clients_s": dict(
                zip(["kafka-produce", "kafka-admin"], gaps, strict=False)
            ),
            "resolution_s": 1,
            "watched_s": round(healed - onset),
            "moments": {name: at or "never" for name, at in moments.items()},
            "outcomes": {"lost": lost > 0},
        }


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("mode", choices=["zk", "kraft"])
    faults = ["kill", "pause", "cut", "cut-acks1"]
    names = [
        f"{target}-{fault}" for target in ["controller", "leader"] for fault in faults
    ]
    parser.add_argument("experiments", nargs="+", choices=names)
    parser.add_argument("--trials", type=int, default=5)
    parser.add_argument(
        "--idle", type=int, default=0, help="number of further partitions"
    )
    args = parser.parse_args()
    exit_on_sigterm()
    with ExitStack() as cleanup:
        cluster = Cluster(args.mode == "kraft", args.idle, cleanup)
        suffix = f"-{args.idle}" if args.idle else ""
        for experiment in args.experiments:
            for _ in range(args.trials):
                line = json.dumps(cluster.trial(experiment))
                with Path(f"kafka-{args.mode}-{experiment}{suffix}.jsonl").open(
                    "a"
                ) as out:
                    print(line, file=out)


if __name__ == "__main__":
    main()
