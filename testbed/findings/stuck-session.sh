#!/usr/bin/env bash
# A Hive 4.0.1 Metastore reaches MariaDB through a proxy, which resets all connections instead of passing on the n-th statement
# of an add_partitions, a create_table or a get_table. For every n a line: how that call ends, and later ones of its Thrift session.
# Usage: testbed/findings/stuck-session.sh WORK [VERSION...]
# WORK: a new folder. VERSION: of datanucleus-rdbms (default: Hive's own 5.2.10, then 5.2.13).
# Needs Maven, a JDK 17, and mariadbd on the path. Takes ten minutes a version.
set -euo pipefail
mkdir "$1" && cd "$1" && shift || exit
[ $# -gt 0 ] || set -- 5.2.10 5.2.13
trap 'jobs -pr | xargs -r kill; wait' EXIT

{
    echo '<project><modelVersion>4.0.0</modelVersion><groupId>x</groupId><artifactId>x</artifactId><version>1</version><dependencies>'
    printf '<dependency><groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version><exclusions>
        <exclusion><groupId>jdk.tools</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>' \
        org.apache.hive hive-standalone-metastore-server 4.0.1 com.mysql mysql-connector-j 8.0.33 \
        org.apache.hadoop hadoop-common 3.3.6 org.apache.hadoop hadoop-hdfs 3.3.6 \
        org.apache.hadoop hadoop-hdfs-client 3.3.6 org.apache.hadoop hadoop-mapreduce-client-core 3.3.6
    echo '</dependencies></project>'
} >pom.xml
mvn -B -q dependency:copy-dependencies -DoutputDirectory=jars -DexcludeArtifactIds=datanucleus-rdbms,slf4j-reload4j,slf4j-log4j12 >&2

cat >Sweep.java <<'END'
import java.io.*;
import java.net.*;
import java.util.*;
import java.util.concurrent.*;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.hive.metastore.*;
import org.apache.hadoop.hive.metastore.api.*;
import org.apache.hadoop.hive.metastore.client.builder.*;
import org.apache.hadoop.hive.metastore.conf.MetastoreConf;
class Sweep {
  static final Configuration conf = MetastoreConf.newMetastoreConf();
  static final Queue<Socket> sockets = new ConcurrentLinkedQueue<>();
  static final List<String> sent = new CopyOnWriteArrayList<>();
  static volatile List<String> cutAfter;
  static void spawn(Callable<?> body) {
    var thread = new Thread(new FutureTask<>(body));
    thread.setDaemon(true);
    thread.start();
  }
  // Pings, and what a new connection sends before its first transaction, are not counted.
  static Void relay(Socket from) throws IOException {
    try (from; var to = new Socket("127.0.0.1", 19201)) {
      for (var s : new Socket[] {from, to}) { s.setTcpNoDelay(true); s.setSoLinger(true, 0); }
      sockets.add(from);
      spawn(() -> to.getInputStream().transferTo(from.getOutputStream()));
      var in = new DataInputStream(from.getInputStream());
      for (boolean used = false;;) {
        int head = in.readInt();
        byte[] body = in.readNBytes(Integer.reverseBytes(head) & 0xffffff);
        if ((head & 255) == 0 && body[0] == 3) {
          String sql = new String(body, 1, body.length - 1).replace("`", "").replaceAll("^SELECT .*? FROM", "SELECT FROM");
          used |= sql.equals("SET autocommit=0");
          if (used) see(sql.replaceAll("(?s) (WHERE|VALUES|values).*|_\\d+", ""));
        }
        to.getOutputStream().write(java.nio.ByteBuffer.allocate(4 + body.length).putInt(head).put(body).array());
      }
    }
  }
  static synchronized void see(String sql) throws IOException {
    sent.add(sql);
    if (!sent.equals(cutAfter)) return;
    cutAfter = null;
    for (Socket s : sockets) s.close();
    throw new IOException("reset");
  }
  static final String CREATE = "create_table", GET = "get_table", ADD = "add_partitions";
  static String made;
  static Table parted;
  static String call(String name, IMetaStoreClient session) {
    try {
      var table = new TableBuilder().setTableName("t" + System.nanoTime()).addCol("a", "int")
          .setType("EXTERNAL_TABLE").addTableParam("EXTERNAL", "TRUE").build(conf);
      table.getSd().unsetSkewedInfo(); // as in a table made without the builder
      sent.clear();
      if (name == GET) session.getTable(new GetTableRequest("default", made));
      else if (name == ADD) session.add_partitions(Arrays.asList(new PartitionBuilder().inTable(parted).addValue(table.getTableName()).build(conf)), true, true);
      else { session.createTable(table); made = table.getTableName(); }
      return "ok";
    } catch (Exception e) { System.err.println(e); return e.getClass().getSimpleName(); }
  }
  // The session within a RetryingMetaStoreClient: only calls through the latter heed the lifetime.
  public static class Shared extends HiveMetaStoreClient implements IMetaStoreClient {
    static Shared last;
    public Shared(Configuration conf) throws Exception { super(conf); last = this; }
  }
  static void trial(String name, List<String> statements, int n) throws Exception {
    var retrying = RetryingMetaStoreClient.getProxy(conf, new Class<?>[] {Configuration.class}, new Object[] {conf}, Shared.class.getName());
    try (var session = Shared.last) {
      Thread.sleep(1200); // or the pool would lend the connections that it has just made without a check
      String struck = call(CREATE, session);
      if (!struck.equals("ok")) throw new Exception("before the fault: " + struck);
      cutAfter = statements.subList(0, n);
      for (int i = 0; i < 30 && cutAfter != null; i++) struck = call(name, session);
      if (cutAfter != null) throw new Exception("no statement " + n + " of " + statements + " in " + sent);
      Thread.sleep(600); // a pool checks a connection that has rested for 500 ms
      var later = new TreeSet<String>();
      for (int i = 0; i < 5; i++) later.add(call(CREATE, session));
      System.out.printf("%s\t%d\t%.40s\t%s\t%s\t%s\t%s%n", name, n, statements.get(n - 1), struck, String.join(",", later),
          call(GET, session), call(CREATE, retrying));
    }
  }
  public static void main(String[] args) throws Exception {
    var door = new ServerSocket(19202, 50, InetAddress.getLoopbackAddress());
    spawn(() -> { for (;;) { var s = door.accept(); spawn(() -> relay(s)); } });
    conf.set("metastore.thrift.uris", "thrift://127.0.0.1:19203");
    conf.set("metastore.connect.retries", "90");
    conf.set("metastore.client.socket.lifetime", "1s");
    try (var session = new HiveMetaStoreClient(conf)) {
      parted = new TableBuilder().setTableName("p" + System.nanoTime()).addCol("a", "int").addPartCol("b", "string")
          .setType("EXTERNAL_TABLE").addTableParam("EXTERNAL", "TRUE").create(session, conf);
    }
    for (String name : List.of(ADD, CREATE, GET)) {
      List<String> shortest = null; // some creates also reserve ids; those statements are left alone
      try (var session = new HiveMetaStoreClient(conf)) {
        for (int i = 0; i < 6; i++)
          if (call(name, session).equals("ok") && (shortest == null || sent.size() < shortest.size())) shortest = List.copyOf(sent);
      }
      for (int n = 1; n <= shortest.size() && args[0].equals("false"); n++) trial(name, shortest, n);
    }
  }
}
END

mkdir data
mariadbd --no-defaults --user="$(id -un)" --datadir="$PWD/data" --socket=socket --bind-address=127.0.0.1 --port=19201 \
    --skip-grant-tables --character-set-server=latin1 2>database.log &
until grep -qs 'ready for connections' database.log; do kill -0 $!; sleep 1; done

# Runs a Metastore with this version: to make the schema (true), or for the trials (false).
run() {
    hive=org.apache.hadoop.hive.metastore jdo=javax.jdo.option.Connection
    [ -d "$1" ] || mvn -B -q dependency:copy "-Dartifact=org.datanucleus:datanucleus-rdbms:$1" "-DoutputDirectory=$1" >&2
    echo "<configuration>$(printf '<property><name>%s</name><value>%s</value></property>' \
        ${jdo}URL 'jdbc:mysql://127.0.0.1:19202/hive?createDatabaseIfNotExist=true&amp;nullDatabaseMeansCurrent=true&amp;sslMode=DISABLED' \
        ${jdo}DriverName com.mysql.cj.jdbc.Driver datanucleus.schema.autoCreateAll "$2" metastore.schema.verification false \
        metastore.warehouse.dir "$PWD/warehouse" metastore.expression.proxy $hive.DefaultPartitionExpressionProxy \
        metastore.hmshandler.retry.attempts 3 metastore.hmshandler.retry.interval 600ms \
        metastore.task.threads.always $hive.events.EventCleanerTask)</configuration>" >metastore-site.xml
    javac -proc:none -cp 'jars/*' Sweep.java
    java=(java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx512m -cp ".:$1/*:jars/*")
    "${java[@]}" Sweep "$2" 2>>client.log &
    sweep=$!
    until (: <>/dev/tcp/127.0.0.1/19202) 2>/dev/null; do kill -0 $sweep; sleep 1; done
    "${java[@]}" -Dlog4j.configurationFile=log4j2.properties $hive.HiveMetaStore -p 19203 >"metastore-$1.log" 2>&1 &
    wait $sweep
    kill $!
    wait $! || true
}

printf '%s\n' appender.e.{type=Console,name=e,target=SYSTEM_ERR,layout.type=PatternLayout,'layout.pattern=%d %p %t %c{1} %m%n'} \
    rootLogger.{level=warn,appenderRef.e.ref=e} >log4j2.properties
run "$1" true
for version; do
    echo "# datanucleus-rdbms $version"
    printf '# call\tn\tstatement\tanswer\tfive creates\ta read\ta create behind socket.lifetime\n'
    run "$version" false
done
