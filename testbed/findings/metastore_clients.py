"""Seconds per create_table of a Hive 4.0.1 Metastore while one of two NameNodes is silent.

Needs Maven and a JDK 11 or later. Arguments: the cases to run after the control (default: all).
"""
import os, socket, subprocess, sys, tempfile, time
from pathlib import Path

JARS = [f"org.apache.hadoop:hadoop-{part}:3.4.1"
        for part in ("common", "hdfs", "hdfs-client", "mapreduce-client-core")]
JARS += ["org.apache.hive:hive-standalone-metastore-server:4.0.1",
         "com.fasterxml.jackson.core:jackson-core:2.12.7",
         "org.apache.derby:derby:10.14.2.0", "io.dropwizard.metrics:metrics-core:4.2.25"]
SILENT, NAMENODE, METASTORE = 19101, 19102, 19103
HDFS, HIVE = "org.apache.hadoop.hdfs.server.namenode.", "org.apache.hadoop.hive.metastore."
PROVIDER = "dfs.client.failover.proxy.provider.ns1"
FIXED = {"dfs.client.failover.random.order": "false"}  # Hadoop 3.4.1 shuffles by default.
CASES = {  # What each case adds to metastore-site.xml. The control also makes the schema.
    "control": {**FIXED, "dfs.ha.namenodes.ns1": "nn2,nn1"},
    "stock": {},
    "fixed": FIXED,
    "no-setugi": {**FIXED, "metastore.execute.setugi": "false"},
    "hedging": {**FIXED, PROVIDER: HDFS + "ha.RequestHedgingProxyProvider"}}
HDFS_SITE = {
    "dfs.nameservices": "ns1", "dfs.ha.namenodes.ns1": "nn1,nn2",
    "dfs.namenode.rpc-address.ns1.nn1": f"127.0.0.1:{SILENT}",
    "dfs.namenode.rpc-address.ns1.nn2": f"127.0.0.1:{NAMENODE}",
    PROVIDER: HDFS + "ha.ConfiguredFailoverProxyProvider"}
METASTORE_SITE = {
    "metastore.warehouse.dir": "hdfs://ns1/warehouse", "metastore.schema.verification": "false",
    "datanucleus.schema.autoCreateAll": "true",
    "metastore.expression.proxy": HIVE + "DefaultPartitionExpressionProxy",
    "metastore.task.threads.always": HIVE + "events.EventCleanerTask"}
CLIENT = """import org.apache.hadoop.hive.metastore.HiveMetaStoreClient;
import org.apache.hadoop.hive.metastore.client.builder.TableBuilder;
import org.apache.hadoop.hive.metastore.conf.MetastoreConf;
class Client { public static void main(String[] args) throws Exception {
  var conf = MetastoreConf.newMetastoreConf();
  conf.set("metastore.thrift.uris", "thrift://127.0.0.1:" + args[0]);
  var client = new HiveMetaStoreClient(conf);
  for (int i = 0; i < 8; i++) {
    var table = new TableBuilder().setTableName("t" + System.nanoTime()).addCol("a", "int")
        .setType("EXTERNAL_TABLE").addTableParam("EXTERNAL", "TRUE").build(conf);
    long began = System.nanoTime();
    client.createTable(table);
    System.out.printf(" %.2f", (System.nanoTime() - began) / 1e9);
  }
  client.close();
}}"""


def write(path, text):
    Path(path).parent.mkdir(parents=True, exist_ok=True)
    Path(path).write_text(text)


def site(path, keys):
    rows = (f"<property><name>{k}</name><value>{v}</value></property>" for k, v in keys.items())
    write(path, f"<configuration>{''.join(rows)}</configuration>")


def java(log, conf, *args, stdout=None):
    with open(f"{log}.log", "a") as file:
        command = ["java", "-Xmx512m", "-XX:TieredStopAtLevel=1", "-cp", f"{conf}:.:{classpath}"]
        return subprocess.Popen(command + list(args), stdout=stdout or file, stderr=file)


def wait_port(process, port):
    while process.poll() is None:
        with socket.socket() as probe:
            if probe.connect_ex(("127.0.0.1", port)) == 0:
                return
        time.sleep(0.5)
    sys.exit(f"nothing came up on port {port}")


os.chdir(tempfile.mkdtemp(prefix="metastore-"))
print("logs in", os.getcwd())
NEED = "<dependency><groupId>{}</groupId><artifactId>{}</artifactId><version>{}</version>"
needs = "".join(NEED.format(*jar.split(":")) + "</dependency>" for jar in JARS)
write("pom.xml", "<project><modelVersion>4.0.0</modelVersion><groupId>a</groupId><artifactId>a"
      f"</artifactId><version>1</version><dependencies>{needs}</dependencies></project>")
subprocess.run(["mvn", "-q", "dependency:build-classpath", "-Dmdep.outputFile=cp"], check=True)
classpath = ":".join(j for j in Path("cp").read_text().split(":") if "hadoop-client-api" not in j)
write("Client.java", CLIENT)
write("log4j.properties", "log4j.rootLogger=INFO,e\nlog4j.appender.e.target=System.err\n"
      "log4j.appender.e=org.apache.log4j.ConsoleAppender\n"
      "log4j.appender.e.layout=org.apache.log4j.TTCCLayout\n")
write("nn/webapps/hdfs/WEB-INF/web.xml", "<web-app/>")
site("nn/core-site.xml", {"fs.defaultFS": f"hdfs://127.0.0.1:{NAMENODE}",
                          "hadoop.tmp.dir": os.path.abspath("nn")})
site("nn/hdfs-site.xml", {"dfs.namenode.http-address": "127.0.0.1:0"})
site("hms/core-site.xml", {"fs.defaultFS": "hdfs://ns1"})
site("hms/hdfs-site.xml", HDFS_SITE)

hole = socket.create_server(("127.0.0.1", SILENT), backlog=0)
plug = socket.create_connection(("127.0.0.1", SILENT))  # The queue is full: Linux drops SYNs.
java("namenode", "nn", HDFS + "NameNode", "-format").wait()
namenode = java("namenode", "nn", HDFS + "NameNode")
try:
    wait_port(namenode, NAMENODE)
    for case in ["control", *sys.argv[1:]] if sys.argv[1:] else CASES:
        site("hms/metastore-site.xml", {**METASTORE_SITE, **CASES[case]})
        server = java(case, "hms", HIVE + "HiveMetaStore", "-p", str(METASTORE))
        try:
            wait_port(server, METASTORE)
            client = java("client", "none", "Client.java", str(METASTORE), stdout=subprocess.PIPE)
            print(f"{case}:{client.communicate()[0].decode()}", flush=True)
        finally:
            server.terminate(), server.wait()
finally:
    namenode.kill()
