package org.apache.hadoop.ha;

import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;

/**
 * The standby's elector loses its connection to ZooKeeper, and the active gives up the lock before
 * it is back. It then asks for the lock twice, wins, meets its own lock, and demotes its node.
 *
 * <p>Needs hadoop-common 3.4.1 and what it needs. The argument is a new folder.
 */
public final class TwiceJoined {
  private static final int SERVER = 21810;
  private static final int DOOR = 21811;
  private static final long BEGAN = System.nanoTime();

  public static void main(String[] arguments) throws Exception {
    File folder = new File(arguments[0]);
    ServerCnxnFactory port = ServerCnxnFactory.createFactory(SERVER, 60);
    port.startup(new ZooKeeperServer(folder, folder, 2_000));
    Door door = new Door();

    ActiveStandbyElector first = elector("nn1", SERVER);
    first.ensureParentZNode();
    first.joinElection("nn1".getBytes());
    Thread.sleep(1_000);
    ActiveStandbyElector second = elector("nn2", DOOR);
    second.joinElection("nn2".getBytes());
    Thread.sleep(1_000);

    say("nn2's controller loses its connection to ZooKeeper");
    door.shut();
    first.quitElection(false);
    say("nn1's controller has left the election");
    Thread.sleep(500);
    door.open();
    Thread.sleep(4_000);
    System.exit(0);
  }

  private static ActiveStandbyElector elector(String node, int port) throws Exception {
    ActiveStandbyElector.ActiveStandbyElectorCallback told =
        new ActiveStandbyElector.ActiveStandbyElectorCallback() {
          @Override
          public void becomeActive() {
            say(node + " is told to be active");
          }

          @Override
          public void becomeStandby() {
            say(node + " is told to be standby");
          }

          @Override
          public void enterNeutralMode() {}

          @Override
          public void notifyFatalError(String why) {
            say(node + ": " + why);
          }

          @Override
          public void fenceOldActive(byte[] old) {
            say(node + "'s controller fences " + new String(old));
          }
        };
    return new ActiveStandbyElector(
        "127.0.0.1:" + port, 10_000, "/hadoop-ha/ns1", Ids.OPEN_ACL_UNSAFE, List.of(), told, 3, null);
  }

  private static void say(String what) {
    System.out.printf("%6.3f s  %s%n", (System.nanoTime() - BEGAN) / 1e9, what);
  }

  /** Passes connections on to the server; when shut, all break and none is accepted. */
  private static final class Door {
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private ServerSocket listener;

    Door() throws IOException {
      open();
    }

    void open() throws IOException {
      ServerSocket mine = new ServerSocket();
      mine.setReuseAddress(true);
      mine.bind(new InetSocketAddress("127.0.0.1", DOOR));
      listener = mine;
      thread(
          () -> {
            while (true) {
              Socket client = mine.accept();
              Socket server = new Socket("127.0.0.1", SERVER);
              sockets.addAll(List.of(client, server));
              thread(() -> client.getInputStream().transferTo(server.getOutputStream()));
              thread(() -> server.getInputStream().transferTo(client.getOutputStream()));
            }
          });
    }

    void shut() throws IOException {
      listener.close();
      for (Socket socket : sockets) {
        socket.close();
      }
      sockets.clear();
    }

    private interface Work {
      void run() throws IOException;
    }

    private static void thread(Work work) {
      Thread thread =
          new Thread(
              () -> {
                try {
                  work.run();
                } catch (IOException closed) {
                  // the door was shut
                }
              });
      thread.setDaemon(true);
      thread.start();
    }
  }
}
