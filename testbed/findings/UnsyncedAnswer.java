import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;

/**
 * Makes a directory, and makes it again a little later as a client does whose connection was lost. Or removes it,
 * and repeats the call when no answer comes.
 */
public final class UnsyncedAnswer {
  public static void main(String[] arguments) throws Exception {
    Configuration conf = new Configuration();
    Path path = new Path("/made");
    if (arguments[0].equals("look")) {
      System.out.println("/made is " + (FileSystem.get(conf).exists(path) ? "there" : "gone"));
      return;
    }
    if (arguments[0].equals("remove")) {
      conf.setInt("ipc.client.rpc-timeout.ms", 3_000);
      conf.setBoolean("dfs.client.retry.policy.enabled", true);
      System.out.println("delete, asked again after 3 s: " + FileSystem.get(conf).delete(path, true));
      return;
    }
    for (String call : new String[] {"first", "second"}) {
      Thread caller = new Thread(() -> {
        long since = System.nanoTime();
        try (FileSystem own = FileSystem.newInstance(conf)) {
          boolean done = own.mkdirs(path);
          long ms = (System.nanoTime() - since) / 1_000_000;
          System.out.println("the " + call + " mkdirs: " + done + ", after " + ms + " ms");
        } catch (Exception error) {
          System.out.println("the " + call + " mkdirs: " + error.getClass().getSimpleName());
        }
      });
      caller.setDaemon(true);
      caller.start();
      Thread.sleep(4_000);
    }
    System.exit(0);
  }
}
