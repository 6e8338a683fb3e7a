import org.apache.zookeeper.*;

/** Three sessions of 10 s, each writing a node of its own every 20 ms; prints each acknowledgement. */
public class PairWriters {
    public static void main(String[] servers) {
        for (String path : new String[] {"/a", "/b", "/c"}) new Thread(() -> write(servers[0], path)).start();
    }

    static void write(String servers, String path) {
        while (true) {
            try (ZooKeeper zk = new ZooKeeper(servers, 10_000, event -> {})) {
                for (; zk.getState().isAlive(); Thread.sleep(20)) {
                    try {
                        try {
                            zk.setData(path, new byte[8], -1);
                            System.out.println("ack " + path + " " + System.currentTimeMillis());
                        } catch (KeeperException.NoNodeException first) {
                            zk.create(path, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
                        }
                    } catch (KeeperException lost) {
                        // The next round tries again, with a new session if this one has expired.
                    }
                }
            } catch (Exception fatal) {
                throw new IllegalStateException(fatal);
            }
        }
    }
}
