import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.io.ByteArrayInputStream;
import java.util.*;
import java.util.concurrent.TimeUnit;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.hdfs.*;
import org.apache.hadoop.hdfs.protocol.ClientProtocol;
import org.apache.hadoop.hdfs.server.common.Util;
import org.apache.hadoop.hdfs.server.namenode.NameNode;
import org.apache.hadoop.hdfs.tools.DFSZKFailoverController;
import org.apache.zookeeper.client.ConnectStringParser;
import org.apache.zookeeper.common.PathUtils;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig;

/**
 * Gives each row of lines.tsv to the code by which daemons and clients read their files, and writes
 * into its first column "read", or what was thrown. No daemon is started.
 *
 * <p>With hadoop-hdfs, hadoop-hdfs-client and hadoop-common 3.4.1, which bring ZooKeeper 3.8.4:
 * java -cp 'lib/*' Parsers.java lines.tsv
 */
public final class Parsers {
  public static void main(String[] arguments) throws Exception {
    Path table = Path.of(arguments[0]), folder = Files.createTempDirectory("parsers");
    Files.writeString(folder.resolve("myid"), "1");
    String hosts = "10.0.0.1 h1 h2 j1 j2 j3 z1 z2 z3 " + Files.readString(Path.of("/etc/hostname"));
    System.setProperty("jdk.net.hosts.file", "" + Files.writeString(folder.resolve("hosts"), hosts));
    List<String> rows = Files.readAllLines(table);
    String sound = rows.get(1).split("\t", 2)[1];
    for (int nth = 1; nth < rows.size(); nth++) {
      String changes = rows.get(nth).split("\t", 2)[1], outcome = "read";
      try {
        read((sound + "\t" + changes).replace("\"\"", "").split("\t"), folder);
      } catch (Exception thrown) {
        outcome = thrown.getClass().getSimpleName();
      }
      rows.set(nth, outcome + "\t" + changes);
    }
    Files.write(table, rows);
  }

  private static void read(String[] lines, Path folder) throws Exception {
    Map<String, String> keys = new TreeMap<>();
    for (String line : lines) {
      if (line.startsWith("!")) keys.remove(line.substring(1));
      else keys.put(line.split(" = ", 2)[0], line.split(" = ", 2)[1]);
    }
    keys.replace("zoo.dataDir", folder.toString());
    Properties zoo = new Properties();
    StringBuilder site = new StringBuilder("<configuration>");
    keys.forEach((key, value) -> {
      if (key.startsWith("zoo.")) zoo.put(key.substring(4), value);
      else site.append("<property><name>" + key + "</name><value>" + value + "</value></property>");
    });
    QuorumPeerConfig.setStandaloneEnabled(true); // both outlive a row
    QuorumPeerConfig.setReconfigEnabled(false);
    System.clearProperty("zookeeper.multiAddress.enabled");
    new QuorumPeerConfig().parseProperties(zoo);

    Configuration conf = new HdfsConfiguration();
    conf.addResource(new ByteArrayInputStream((site + "</configuration>").getBytes()));
    URI defaultFs = new URI(conf.get("fs.defaultFS"));
    NameNodeProxiesClient.createFailoverProxyProvider(conf, defaultFs, ClientProtocol.class, true, null);
    for (var namenode : DFSUtilClient.getHaNnRpcAddresses(conf).get("ns1").entrySet()) {
      asDaemons(new Configuration(conf), namenode.getKey(), namenode.getValue());
    }
  }

  /** A NameNode and its controller. */
  private static void asDaemons(Configuration conf, String id, InetSocketAddress called) throws Exception {
    NameNode.initializeGenericKeys(conf, "ns1", id);
    if (!DFSUtilClient.getNNAddress(conf).equals(called)) throw new java.net.BindException();
    if (conf.get("dfs.namenode.servicerpc-address") != null) NameNode.getServiceAddress(conf, false);
    Util.getAddressesList(new URI(conf.getTrimmed("dfs.namenode.shared.edits.dir")), conf);
    conf.getTimeDuration("dfs.ha.tail-edits.period", 60, TimeUnit.SECONDS);

    var suffixed = DFSZKFailoverController.class.getSuperclass().getDeclaredField("ZKFC_CONF_KEYS");
    suffixed.setAccessible(true);
    DFSUtil.setGenericConf(conf, "ns1", id, (String[]) suffixed.get(null));
    conf.getInt("ha.zookeeper.session-timeout.ms", 0);
    PathUtils.validatePath(conf.get("ha.zookeeper.parent-znode").replaceAll("/$", "") + "/ns1");
    var servers = new ConnectStringParser(conf.get("ha.zookeeper.quorum")).getServerAddresses();
    java.net.InetAddress.getByName(servers.get(0).getHostString());
  }
}
