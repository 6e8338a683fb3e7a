"""Many failovers of a semi-synchronous MariaDB under two Metastores of Hive 4.0.1.

Usage: database_series.py WORK RUNS [EXPERIMENT...]. WORK is a new folder; it gets a file for each
experiment, in the format of `hadr validate`, and calls.jsonl with every call. A run takes 10 to 15 s.
Needs root, Maven, a JDK 17, mariadb-server, iproute2, arping and PyMySQL.
"""
import atexit, json, os, socket, statistics, subprocess, sys, time
from pathlib import Path

import pymysql

# Seconds from the kill: the dead primary's host gives the address up, the other one takes it, the
# load ends. And whether that host's cable is pulled before the kill.
EXPERIMENTS = {"db-moved-160ms": (0.1, 0.16, 5, False), "db-moved-800ms": (0.6, 0.8, 5, False),
               "db-power-loss": (1.0, 1.2, 7, True)}
BEFORE_S, RESOLUTION_S = 3, 0.5
JARS = ["org.apache.hive:hive-standalone-metastore-server:4.0.1",
        "com.mysql:mysql-connector-j:8.0.33"]
JARS += [f"org.apache.hadoop:hadoop-{part}:3.3.6"
         for part in ("common", "hdfs", "hdfs-client", "mapreduce-client-core")]
HIVE, JDO = "org.apache.hadoop.hive.metastore.", "javax.jdo.option.Connection"
NET, ADDRESS, PORTS = "10.78.0.", "10.78.0.100", (19301, 19302)
CLIENTS = Path(__file__).resolve().with_name("TableMakers.java")


def sh(command):
    subprocess.run(command, shell=True, check=True, stdout=subprocess.DEVNULL)


def start(command, **pipes):
    with open("daemons.log", "a") as log:
        pipes = {"stdout": log, "stderr": log, **pipes}
        process = subprocess.Popen(command.split(), text=True, **pipes)
    atexit.register(process.kill)
    return process


def java(main, **pipes):
    return start(f"java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx1g -cp .:jars/* {main}",
                 **pipes)


def await_port(process, *address):
    while process.poll() is None:
        with socket.socket() as probe:
            if probe.connect_ex(address) == 0:
                return
        time.sleep(0.05)
    sys.exit(f"nothing came up at {address}: see daemons.log")


class Database:
    def __init__(self, number):
        self.number, self.name, self.host = number, f"series-db{number}", f"{NET}{number}"
        name = self.name
        sh(f"ip netns add {name}")
        atexit.register(sh, f"ip link del {name}; ip netns del {name}")
        sh(f"ip link add {name} up master series type veth peer eth0 netns {name}")
        sh(f"ip -n {name} addr add {self.host}/24 dev eth0 && ip -n {name} link set eth0 up")
        sh(f"mariadb-install-db --no-defaults --user=root --datadir=$PWD/{name}")
        self.start()

    def start(self):
        # A former primary may have a last transaction that its successor lacks: errors are skipped.
        self.process = start(
            f"ip netns exec {self.name} mariadbd --no-defaults --user=root --socket=socket "
            f"--datadir={Path.cwd()}/{self.name} --server-id={self.number} --skip-grant-tables "
            "--skip-name-resolve --character-set-server=latin1 --log-bin=log --sync-binlog=1 "
            "--binlog-format=row --skip-slave-start --slave-skip-errors=all "
            "--rpl-semi-sync-slave-enabled --innodb-log-file-size=8M")
        await_port(self.process, self.host, 3306)
        self.cursor = pymysql.connect(host=self.host, autocommit=True).cursor()

    def ask(self, statement):
        self.cursor.execute(statement)
        return self.cursor.fetchone()

    def position(self):
        return self.ask("SHOW MASTER STATUS")[:2]

    def follow(self, primary, position):
        self.ask(f"CHANGE MASTER TO MASTER_HOST='{primary.host}', MASTER_USER='root', "
                 "MASTER_LOG_FILE='%s', MASTER_LOG_POS=%d" % position)
        primary.ask("SET GLOBAL rpl_semi_sync_master_enabled=1")
        self.ask("START SLAVE")
        assert self.ask("SELECT MASTER_POS_WAIT('%s', %d, 30)" % primary.position())[0] >= 0

    def take_address(self):
        sh(f"ip -n {self.name} addr add {ADDRESS}/32 dev eth0")
        start(f"ip netns exec {self.name} arping -q -U -c1 -I eth0 {ADDRESS}")


def metastore(port, makes_schema):
    keys = {
        JDO + "URL": f"jdbc:mysql://{ADDRESS}/hive?createDatabaseIfNotExist=true&amp;"
                     "nullDatabaseMeansCurrent=true&amp;sslMode=DISABLED",
        JDO + "DriverName": "com.mysql.cj.jdbc.Driver",
        "datanucleus.schema.autoCreateAll": str(makes_schema).lower(),
        "metastore.schema.verification": "false",
        "metastore.warehouse.dir": Path("warehouse").resolve(),
        "metastore.expression.proxy": HIVE + "DefaultPartitionExpressionProxy",
        "metastore.task.threads.always": HIVE + "events.EventCleanerTask"}
    rows = (f"<property><name>{k}</name><value>{v}</value></property>" for k, v in keys.items())
    Path("metastore-site.xml").write_text(f"<configuration>{''.join(rows)}</configuration>")
    process = java(f"{HIVE}HiveMetaStore -p {port}")
    await_port(process, "127.0.0.1", port)
    return process


def load(ports, threads, seconds):
    uris = ",".join(f"thrift://127.0.0.1:{port}" for port in ports)
    print(uris, threads, seconds, file=clients.stdin, flush=True)


def calls(since=0):
    """Of the last load: thread, seconds when it began, had its table and ended, the answer."""
    lines = (line.split() for line in iter(clients.stdout.readline, "end\n"))
    return [(int(line[0]), *(round(int(ns) / 1e9 - since, 4) for ns in line[1:4]), line[4])
            for line in lines]


def silence(made):
    served = sorted(ended for *_, ended, answer in made if answer == "ok")
    if served[-1] < 1:
        return "never"
    longest = max(b - a for a, b in zip(served, served[1:]) if b > 0)
    return round(longest, 3) if longest >= RESOLUTION_S else 0


def fail_over(name, primary, replica):
    *moves_s, behind_s, is_silent = EXPERIMENTS[name]
    load(PORTS, 3, BEFORE_S + behind_s)
    time.sleep(BEFORE_S)
    if is_silent:
        sh(f"ip link set {primary.name} nomaster")
    killed = time.monotonic()
    primary.process.kill()
    leaves, takes = (killed + seconds for seconds in moves_s)
    time.sleep(max(0, leaves - time.monotonic()))
    sh(f"ip -n {primary.name} addr del {ADDRESS}/32 dev eth0")
    left = time.monotonic()
    position = replica.position()
    time.sleep(max(0, takes - time.monotonic()))
    replica.take_address()
    note = {"left_s": round(left - killed, 3), "taken_s": round(time.monotonic() - killed, 3)}
    if is_silent:  # who still waits would do so for hours; a host that boots has no old sockets
        time.sleep(killed + behind_s + 0.5 - time.monotonic())
        sh(f"ss -tK dst {ADDRESS} && ss -N {primary.name} -taK")
        sh(f"ip link set {primary.name} master series")
    made = [call for call in calls(killed) if not is_silent or call[3] < behind_s]
    replica.ask("STOP SLAVE")  # it was writable all along, and its source is dead
    primary.start()
    primary.follow(replica, position)
    creates = [had - began for _, began, had, ended, answer in made if ended < 0 and answer == "ok"]
    note["create_ms"] = round(1000 * statistics.median(creates), 1)
    note["failed"] = sorted({call[4] for call in made} - {"ok"})
    each = [silence([call for call in made if call[0] == thread]) for thread in range(3)]
    line = {"outage_s": silence(made), "clients_s": {"hms-ddl": each},
            "resolution_s": RESOLUTION_S, "watched_s": behind_s, "note": note}
    for file, value in (name, line), ("calls", [name, made]):
        with open(f"{file}.jsonl", "a") as out:
            print(json.dumps(value), file=out)


os.mkdir(sys.argv[1]), os.chdir(sys.argv[1])
NEED = ("<dependency><groupId>{}</groupId><artifactId>{}</artifactId><version>{}</version>"
        "<exclusions><exclusion><groupId>jdk.tools</groupId><artifactId>*</artifactId></exclusion>"
        "</exclusions></dependency>")
needs = "".join(NEED.format(*jar.split(":")) for jar in JARS)
Path("pom.xml").write_text(
    "<project><modelVersion>4.0.0</modelVersion><groupId>a</groupId><artifactId>a</artifactId>"
    f"<version>1</version><dependencies>{needs}</dependencies></project>")
sh("mvn -B -q dependency:copy-dependencies -DoutputDirectory=jars "
   "-DexcludeArtifactIds=slf4j-reload4j,slf4j-log4j12")
sh(f"javac -proc:none -cp 'jars/*' -d . {CLIENTS}")
Path("log4j2.properties").write_text(
    "appender.e.type=Console\nappender.e.name=e\nappender.e.target=SYSTEM_ERR\n"
    "rootLogger.level=warn\nrootLogger.appenderRef.e.ref=e\n")
os.environ["JAVA_TOOL_OPTIONS"] = "-Dlog4j.configurationFile=log4j2.properties"
# Without an address of its own a bridge takes a port's, and forgets its neighbours with that port.
sh("ip link add series up address 02:00:00:00:00:01 type bridge")
sh(f"ip addr add {NET}254/24 dev series")
atexit.register(sh, "ip link del series")
pair = [Database(1), Database(2)]
pair[1].follow(pair[0], pair[0].position())
pair[0].take_address()
first = metastore(PORTS[0], True)
clients = java("TableMakers", stdin=subprocess.PIPE, stdout=subprocess.PIPE)
load(PORTS[:1], 1, 10), calls()
first.kill(), first.wait()
for port in PORTS:
    metastore(port, False)
    load([port], 3, 15), calls()
for _ in range(int(sys.argv[2])):
    for name in sys.argv[3:] or EXPERIMENTS:
        for port in PORTS:  # no pool begins with the dead connections of the run before
            load([port], 3, 1), calls()
        fail_over(name, *pair)
        pair.reverse()
