"""Measures failovers of a real HBase cluster on HDFS, for `hadr validate`.

Each JVM gets a network namespace without a route out. Needs root, iproute2, iptables and Java 17.
In this folder:

    mvn -q dependency:build-classpath -Dmdep.outputFile=cp.txt
    javac -cp "$(cat cp.txt)" Workload.java
    python3 measure.py master-kill server-pause server-cut meta-kill

Each trial appends a line to hbase-EXPERIMENT.jsonl.
"""

import argparse
import json
import random
import re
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

ZOOKEEPER, NAMENODE, CLIENT = 1, 2, 10
DATANODES, MASTERS, SERVERS = [3, 4, 5], [6, 7], [8, 9]
HDFS, HBASE = "org.apache.hadoop.hdfs.server", "org.apache.hadoop.hbase"
COMMANDS = {
    ZOOKEEPER: "org.apache.zookeeper.server.ZooKeeperServerMain 2181 zk 2000",
    NAMENODE: f"{HDFS}.namenode.NameNode",
    **dict.fromkeys(DATANODES, f"{HDFS}.datanode.DataNode"),
    **dict.fromkeys(MASTERS, f"{HBASE}.master.HMaster start"),
    **dict.fromkeys(SERVERS, f"{HBASE}.regionserver.HRegionServer start"),
    CLIENT: "Workload",
}
SETTINGS = {
    "fs.defaultFS": "hdfs://node2:8020",
    "hadoop.tmp.dir": "${user.dir}/${node}",
    "hbase.tmp.dir": "${user.dir}/${node}",
    "hbase.rootdir": "hdfs://node2:8020/hbase",
    "hbase.cluster.distributed": "true",
    "hbase.zookeeper.quorum": "node1",
    "hbase.master.info.port": "-1",
    "hbase.regionserver.info.port": "-1",
    "zookeeper.session.timeout": "10000",
    "hbase.rpc.timeout": "25000",
}
OPENED = [
    "java.lang",
    "java.lang.reflect",
    "java.nio",
    "sun.nio.ch",
    "jdk.internal.misc",
]
LOG4J = """log4j.rootLogger=INFO, log
log4j.appender.log=org.apache.log4j.ConsoleAppender
log4j.appender.log.target=System.err
log4j.appender.log.layout=org.apache.log4j.PatternLayout
log4j.appender.log.layout.ConversionPattern=%d{ISO8601} %c{1} %m%n
log4j.logger.org.apache.zookeeper=ERROR
"""
ABORT = r"(HMaster|HRegionServer) \*+ ABORTING"
TARGETS = ["master", "meta", "server"]
SERVICES = ["hbase-write", "hbase-read", "hbase-admin"]
MASTER_MOMENTS = {
    "hbase/master-elected": "Registered as active master",
    "hbase/master-initialized": "Master has completed initialization",
}
SERVER_MOMENTS = {
    "hbase/server-expired": "Processing expiration of",
    "hbase/server-recovered": r"Finished pid=\d+, state=SUCCESS.*ServerCrashProcedure",
}


class Cluster:
    def __init__(self, cleanup: ExitStack) -> None:
        self.cleanup = cleanup
        self.folder = Path(tempfile.mkdtemp(prefix="cluster-", dir=".")).resolve()
        self.jvms: dict[int, subprocess.Popen[str]] = {}
        self.configure()
        network = Network("hbase", cleanup)
        self.hosts = {
            node: network.add_host(f"node{node}", f"10.9.0.{node}") for node in COMMANDS
        }
        self.start(NAMENODE, "-format")
        if self.jvms[NAMENODE].wait() != 0:
            sys.exit(f"formatting failed; see {self.folder}")
        for node in [ZOOKEEPER, NAMENODE, *DATANODES]:
            self.start(node)
        for node in DATANODES:
            self.await_line([node], "Successfully sent block report", 0)
        for node in MASTERS + SERVERS:
            self.start(node)
        self.await_line(MASTERS, MASTER_MOMENTS["hbase/master-initialized"], 0)
        self.start(CLIENT)

    def configure(self) -> None:
        xml = "".join(
            f"<property><name>{name}</name><value>{value}</value></property>"
            for name, value in SETTINGS.items()
        )
        for file in ["core-site.xml", "hbase-site.xml"]:
            (self.folder / file).write_text(f"<configuration>{xml}</configuration>")
        for name in ["hdfs", "datanode", "static"]:
            (self.folder / "webapps" / name).mkdir(parents=True)
        (self.folder / "log4j.properties").write_text(LOG4J)
        hosts = "".join(f"10.9.0.{node} node{node}\n" for node in COMMANDS)
        (self.folder / "hosts").write_text(f"{hosts}127.0.0.1 localhost\n")

    def start(self, node: int, *arguments: str) -> None:
        command = self.hosts[node].command("java", set_hostname=True)
        command += ["-Xms128m", "-Xmx400m", "-XX:-UsePerfData", "-Xverify:none"]
        command += ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", f"-Dnode={node}"]
        command += ["-Djdk.net.hosts.file=hosts", "-Djava.net.preferIPv4Stack=true"]
        command += ["-Dzookeeper.admin.enableServer=false"]
        command += [f"--add-opens=java.base/{name}=ALL-UNNAMED" for name in OPENED]
        command += ["-cp", f".:..:{Path('cp.txt').read_text().strip()}"]
        with (self.folder / f"{node}.log").open("a") as log:
            self.jvms[node] = jvm = subprocess.Popen(
                [*command, *COMMANDS[node].split(), *arguments],
                cwd=self.folder,
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE if node == CLIENT else log,
                stderr=log,
                text=True,
            )
        self.cleanup.callback(jvm.wait)
        self.cleanup.callback(jvm.kill)

    def ask(self, command: str) -> str:
        client = self.jvms[CLIENT]
        assert client.stdout is not None
        print(command, file=client.stdin, flush=True)
        return str(client.stdout.readline())

    def await_line(self, nodes: list[int], pattern: str, since: float) -> float:
        """The time from `since` to the first matching log line."""
        wanted = re.compile(pattern)
        for _ in range(120):
            logs = "".join((self.folder / f"{n}.log").read_text() for n in nodes)
            for match in wanted.finditer(logs):
                start = logs.rfind("\n", 0, match.start()) + 1
                at = datetime.fromisoformat(logs[start : start + 23]).timestamp()
                if since < at:
                    return round(at - since, 3)
            time.sleep(1)
        sys.exit(f"nothing logged {pattern}; see {self.folder}")

    def trial(self, experiment: str) -> dict[str, object]:
        target, kind = experiment.split("-")
        host = self.ask("start").split()[TARGETS.index(target)]
        victim = int(host.removeprefix("node"))
        jvm = self.jvms[victim]
        # A cut separates a daemon from ZooKeeper and HBase, but not from HDFS or the clients.
        others = [ZOOKEEPER, *MASTERS, *SERVERS]
        peers = [self.hosts[node] for node in others if node != victim]
        time.sleep(random.uniform(0, 3))
        onset = time.time()
        if kind == "cut":
            self.hosts[victim].partition(peers)
        else:
            jvm.send_signal(signal.SIGKILL if kind == "kill" else signal.SIGSTOP)
        lines = MASTER_MOMENTS if target == "master" else SERVER_MOMENTS
        moments = {name: self.await_line(MASTERS, lines[name], onset) for name in lines}
        gaps_ms = json.loads(self.ask(f"watch {round(onset * 1000)}"))
        gaps = [["never" if gap < 0 else gap / 1000] for gap in gaps_ms]
        watched = time.time() - onset
        if kind == "cut":
            self.hosts[victim].heal(peers)
        if kind != "kill":
            jvm.send_signal(signal.SIGCONT)
            print("aborted after", self.await_line([victim], ABORT, onset))
        jvm.kill()
        jvm.wait()
        self.start(victim)
        lost = int(self.ask("audit"))
        print(experiment, host, time.ctime(onset), gaps, moments, lost, flush=True)
        return {
            "clients_s": dict(zip(SERVICES, gaps, strict=True)),
            "resolution_s": 2,
            "watched_s": round(watched) + 1,  # A gap starts before the fault.
            "moments": moments,
            "outcomes": {"lost": lost > 0},
        }


def main() -> None:
    names = [f"{who}-{kind}" for who in TARGETS for kind in ["kill", "pause", "cut"]]
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("experiments", nargs="+", choices=names)
    parser.add_argument("--trials", type=int, default=5)
    args = parser.parse_args()
    exit_on_sigterm()
    with ExitStack() as cleanup:
        cluster = Cluster(cleanup)
        for experiment in args.experiments * args.trials:
            result = cluster.trial(experiment)
            with Path(f"hbase-{experiment}.jsonl").open("a") as out:
                print(json.dumps(result), file=out)


if __name__ == "__main__":
    main()
