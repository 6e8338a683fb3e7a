import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.reflect.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hdfs.DistributedFileSystem;
import org.apache.hadoop.hdfs.HdfsConfiguration;
import org.apache.hadoop.hdfs.server.namenode.ha.ObserverReadProxyProvider;
import org.apache.hadoop.hdfs.tools.DFSHAAdmin;
import org.apache.hadoop.io.retry.RetryInvocationHandler;
import org.apache.hadoop.util.ToolRunner;

/**
 * The clients of observers.py. Each connection to port 7000 is a new FileSystem: its first line
 * has settings, and every other one a command, which is answered by one line.
 */
public final class ObserverClient {
  public static void main(String[] arguments) throws IOException {
    Configuration files = new HdfsConfiguration();
    files.size(); // reads them, once
    try (ServerSocket server = new ServerSocket(7000)) {
      while (true) {
        Socket socket = server.accept();
        new Thread(() -> serve(socket, new Configuration(files))).start();
      }
    }
  }

  private static void serve(Socket socket, Configuration conf) {
    try (socket) {
      BufferedReader in = new BufferedReader(new InputStreamReader(socket.getInputStream()));
      PrintStream out = new PrintStream(socket.getOutputStream(), true);
      String settings = in.readLine();
      if (settings == null) {
        return;
      }
      for (String setting : settings.split(" ")) {
        conf.set(setting.split("=")[0], setting.split("=")[1]);
      }
      try (FileSystem fs = FileSystem.newInstance(conf)) {
        for (String line; (line = in.readLine()) != null; ) {
          out.println(answer((DistributedFileSystem) fs, line.split(" ")));
        }
      }
    } catch (IOException failure) {
      failure.printStackTrace();
    }
  }

  private static Object answer(DistributedFileSystem fs, String[] words) {
    try {
      switch (words[0]) {
        case "write":
          return fs.mkdirs(new Path(words[1])) ? "acknowledged" : "refused";
        case "read":
          return fs.exists(new Path(words[1])) ? "found" : "missed";
        case "roll":
          return fs.rollEdits();
        case "seen":
          var handler = Proxy.getInvocationHandler(fs.getClient().getNamenode());
          var provider = ((RetryInvocationHandler<?>) handler).getProxyProvider();
          var context = ((ObserverReadProxyProvider<?>) provider).getAlignmentContext();
          return context.getLastSeenStateId();
        default:
          return ToolRunner.run(fs.getConf(), new DFSHAAdmin(), words);
      }
    } catch (Exception failure) {
      return failure.getClass().getSimpleName();
    }
  }
}
