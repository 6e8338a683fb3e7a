import java.net.ServerSocket;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;

/**
 * How long a real client stays with a first NameNode whose port is closed: the second is a socket that looks at the clock.
 * Usage: java -cp 'JARS/*' RetryingClient.java [KEY=VALUE...]; JARS has hadoop-client-api, hadoop-client-runtime and slf4j.
 */
public final class RetryingClient {
  public static void main(String[] arguments) throws Exception {
    ServerSocket second = new ServerSocket(0);
    Configuration config = new Configuration();
    config.set("fs.defaultFS", "hdfs://ns");
    config.set("dfs.nameservices", "ns");
    config.set("dfs.ha.namenodes.ns", "a,b");
    config.set("dfs.namenode.rpc-address.ns.a", "127.0.0.1:1");
    config.set("dfs.namenode.rpc-address.ns.b", "127.0.0.1:" + second.getLocalPort());
    config.set("dfs.client.failover.random.order", "false");
    config.set(
        "dfs.client.failover.proxy.provider.ns",
        "org.apache.hadoop.hdfs.server.namenode.ha.ConfiguredFailoverProxyProvider");
    for (String argument : arguments) {
      config.set(argument.split("=")[0], argument.split("=")[1]);
    }
    FileSystem files = FileSystem.get(config);
    long began = System.nanoTime();
    new Thread(new java.util.concurrent.FutureTask<>(() -> files.exists(new Path("/")))).start();
    second.accept();
    System.out.printf("the second NameNode is called after %.1f s%n", (System.nanoTime() - began) / 1e9);
    Runtime.getRuntime().halt(0);
  }
}
