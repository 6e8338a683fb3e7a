package org.apache.zookeeper.server.quorum;

import java.io.File;
import java.io.IOException;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;

/**
 * A ZooKeeper server whose disk stands still while a file named {@code stall} lies in its folder, and that loses its
 * connection to the leader when one named {@code cut} does. Arguments: the configuration, the folder.
 */
public final class StallingServer {
  private static File folder;

  public static void main(String[] arguments) throws Exception {
    folder = new File(arguments[1]);
    QuorumPeerConfig config = new QuorumPeerConfig();
    config.parse(arguments[0]);
    Peer peer = new Peer(new StallingDisk());
    Thread cutter = new Thread(peer::cut);
    cutter.setDaemon(true);
    cutter.start();
    QuorumPeerMain server =
        new QuorumPeerMain() {
          @Override
          protected QuorumPeer getQuorumPeer() {
            return peer;
          }
        };
    server.runFromConfig(config);
  }

  private static final class Peer extends QuorumPeer {
    private final FileTxnSnapLog disk;

    Peer(FileTxnSnapLog disk) throws IOException {
      this.disk = disk;
    }

    @Override
    public void setTxnFactory(FileTxnSnapLog given) {
      super.setTxnFactory(disk);
    }

    void cut() {
      while (true) {
        try {
          Thread.sleep(20);
          if (new File(folder, "cut").delete()) {
            follower.sock.close();
          }
        } catch (IOException | InterruptedException error) {
          throw new IllegalStateException(error);
        }
      }
    }
  }

  private static final class StallingDisk extends FileTxnSnapLog {
    StallingDisk() throws IOException {
      super(folder, folder);
    }

    @Override
    public void commit() throws IOException {
      await();
      super.commit();
    }

    @Override
    public File save(DataTree tree, ConcurrentHashMap<Long, Integer> sessions, boolean sync) throws IOException {
      await();
      return super.save(tree, sessions, sync);
    }

    private static void await() throws IOException {
      while (new File(folder, "stall").exists()) {
        try {
          Thread.sleep(20);
        } catch (InterruptedException error) {
          throw new IOException(error);
        }
      }
    }
  }
}
