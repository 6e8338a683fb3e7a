"""Measures failovers of a real Elasticsearch cluster, for `hadr validate`.

Each JVM gets a network namespace without a route out, and the APM agent's cloud detection is off.
Needs root, iproute2, iptables and Java 17. In this folder, which must be world-readable:

    mvn -q dependency:unpack -DoutputDirectory=. \
        -Dartifact=org.elasticsearch.distribution.integ-test-zip:elasticsearch:8.15.3:zip
    mvn -q dependency:copy-dependencies -DoutputDirectory=lib
    javac -cp 'lib/*' Workload.java
    python3 measure.py master kill pause cut

Each trial appends a line to es-TARGET-FAULT.jsonl. With pause-quiet, no client updates the cluster
state.
"""

import argparse
import json
import os
import random
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from contextlib import ExitStack, suppress
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
from namespaces import Network, exit_on_sigterm

HOME = Path("elasticsearch-8.15.3").resolve()
DATA_NODES = [1, 2]
CLIENT = 9
NOBODY = 65534
WATCHED_S = 120
JVM = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData -Xms256m -Xmx256m"
NO_APM = "-Delastic.apm.enabled=false -Delastic.apm.cloud_provider=NONE"
NO_TELEMETRY = [
    "-Etelemetry.agent.cloud_provider=NONE",
    "-Etelemetry.metrics.enabled=false",
    "-Etelemetry.tracing.enabled=false",
    "-Expack.security.enabled=false",
]
MOMENTS = {
    "es/master-lost": "restarting discovery",
    "es/elected": "coordinator becoming LEADER",
    "es/node-failed": "marking node as faulty",
}
LOG4J = """appender.out.type=Console
appender.out.name=out
appender.out.layout.type=PatternLayout
appender.out.layout.pattern=%d{UNIX_MILLIS} [%node_name] %c{1} %m%ex{0}%n
rootLogger.level=info
rootLogger.appenderRef.out.ref=out
logger.coordination.name=org.elasticsearch.cluster.coordination
logger.coordination.level=debug
"""


def address(node: int) -> str:
    """Loopback addresses select development mode, which needs no raised system limits."""
    return f"127.9.0.{node}"


def kill(process: subprocess.Popen[str]) -> None:
    """Kills a launcher and the server that it has started."""
    if process.returncode is None:
        with suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)
        process.wait()


class Cluster:
    """Two data nodes, dedicated masters and the clients."""

    def __init__(self, masters: list[int], cleanup: ExitStack) -> None:
        self.masters, self.cleanup = masters, cleanup
        self.folder = Path(tempfile.mkdtemp(prefix="cluster-", dir=".")).resolve()
        self.folder.chmod(0o755)
        self.servers: dict[int, subprocess.Popen[str]] = {}
        (self.folder / "hosts").write_text(f"127.0.0.1 localhost {os.uname().nodename}")
        network = Network("elastic", cleanup)
        self.hosts = {
            node: network.add_host(f"node{node}", address(node))
            for node in [*masters, *DATA_NODES, CLIENT]
        }
        for node in masters + DATA_NODES:
            self.configure(node)
            self.start(node)
        hosts = [f"{address(node)}:9200" for node in DATA_NODES]
        self.client = self.spawn(
            CLIENT, ["java", *JVM.split(), "-cp", ".:lib/*", "Workload", *hosts]
        )

    def configure(self, node: int) -> None:
        folder = self.folder / str(node)
        (folder / "config").mkdir(parents=True)
        settings = {
            "node.name": str(node),
            "node.roles": ["data", "ingest"] if node in DATA_NODES else ["master"],
            "network.host": address(node),
            "discovery.seed_hosts": [address(master) for master in self.masters],
            "cluster.initial_master_nodes": [str(master) for master in self.masters],
            "path.data": f"{folder}/data",
            "path.logs": f"{folder}/logs",
            "node.store.allow_mmap": False,
            "cluster.routing.allocation.disk.threshold_enabled": False,
        }
        options = JVM.split()
        options += [
            f"-Djdk.net.hosts.file={self.folder}/hosts",
            f"-Djava.io.tmpdir={folder}",
        ]
        (folder / "config/elasticsearch.yml").write_text(json.dumps(settings, indent=1))
        (folder / "config/jvm.options").write_text("\n".join(options))
        (folder / "config/log4j2.properties").write_text(LOG4J)
        for path in [folder, folder / "config"]:
            os.chown(path, NOBODY, NOBODY)

    def spawn(self, node: int, command: list[str]) -> subprocess.Popen[str]:
        user = f"setpriv --reuid={NOBODY} --regid={NOBODY} --clear-groups"
        environment = {
            "PATH": os.environ["PATH"],
            "ES_JAVA_HOME": str(Path(shutil.which("java") or "").resolve().parents[1]),
            "ES_JAVA_OPTS": NO_APM,
            "CLI_JAVA_OPTS": f"-XX:TieredStopAtLevel=1 -Djdk.net.hosts.file={self.folder}/hosts",
            "ES_PATH_CONF": f"{self.folder}/{node}/config",
            "ES_TMPDIR": f"{self.folder}/{node}",
        }
        with (self.folder / f"{node}.log").open("a") as log:
            process = subprocess.Popen(
                self.hosts[node].command(*user.split(), *command),
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE if node == CLIENT else log,
                stderr=log,
                env=environment,
                text=True,
                process_group=0,
            )
        self.cleanup.callback(kill, process)
        return process

    def start(self, node: int) -> None:
        self.servers[node] = self.spawn(
            node, [f"{HOME}/bin/elasticsearch", *NO_TELEMETRY]
        )

    def ask(self, command: str) -> str:
        assert self.client.stdout is not None
        print(command, file=self.client.stdin, flush=True)
        return str(self.client.stdout.readline())

    def settle(self) -> dict[str, int]:
        master, primary = self.ask(f"settle {len(self.servers)}").split()
        return {"master": int(master), "primary": int(primary)}

    def set_fault(self, fault: str, victim: int, is_on: bool) -> None:
        if fault.startswith("pause"):
            os.killpg(
                self.servers[victim].pid, signal.SIGSTOP if is_on else signal.SIGCONT
            )
        elif fault == "cut":
            peers = [self.hosts[node] for node in self.servers if node != victim]
            if is_on:
                self.hosts[victim].partition(peers)
            else:
                self.hosts[victim].heal(peers)
        elif is_on:
            kill(self.servers[victim])
        else:
            self.start(victim)

    def logged(self, text: str, since: float) -> float | None:
        """The time from `since` to the first log line with the text."""
        logs = "".join(
            (self.folder / f"{node}.log").read_text() for node in self.servers
        )
        stamps = [line[:13] for line in logs.splitlines() if text in line]
        times = [int(stamp) / 1000 - since for stamp in stamps if stamp.isdigit()]
        return min((round(at, 3) for at in times if at > 0), default=None)

    def trial(self, target: str, fault: str) -> dict[str, object]:
        victim = self.settle()[target]
        self.ask(f"start {fault != 'pause-quiet'}")
        time.sleep(random.uniform(0, 1))
        onset = time.time()
        self.set_fault(fault, victim, True)
        removal = f"ClusterApplierService removed {{{{{victim}}}"
        while self.logged(removal, onset) is None and time.time() < onset + WATCHED_S:
            time.sleep(1)
        gaps = [[gap / 1000] for gap in json.loads(self.ask("stop"))]
        texts = {**MOMENTS, "es/node-left": removal}
        moments = {
            name: self.logged(text, onset) or "never" for name, text in texts.items()
        }
        print(f"{fault} of {victim} at {onset:.3f}: {gaps} {moments}", flush=True)
        self.set_fault(fault, victim, False)
        self.settle()
        return {
            "clients_s": dict(
                zip(["es-index", "es-search", "es-admin"], gaps, strict=False)
            ),
            "moments": moments,
            "outcomes": {"lost": int(self.ask("audit")) > 0},
        }


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("target", choices=["master", "primary"])
    parser.add_argument(
        "faults", nargs="+", choices=["kill", "pause", "pause-quiet", "cut"]
    )
    parser.add_argument("--trials", type=int, default=5)
    args = parser.parse_args()
    exit_on_sigterm()
    with ExitStack() as cleanup:
        cluster = Cluster([3, 4, 5] if args.target == "master" else [3], cleanup)
        for fault in args.faults:
            for _ in range(args.trials):
                line = json.dumps(cluster.trial(args.target, fault))
                with Path(f"es-{args.target}-{fault}.jsonl").open("a") as out:
                    print(line, file=out)


if __name__ == "__main__":
    main()
