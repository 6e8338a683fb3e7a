package demo;

import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.retry.RetryForever;

/** The program of the stored Java finding. It checks its latch, and can be paused before it acts. */
public class Controller {
  static boolean publish() {
    return true;
  }

  public static void main(String[] args) throws Exception {
    CuratorFramework zk =
        CuratorFrameworkFactory.newClient("zk1.example.com:2181", 6000, 3000, new RetryForever(1000));
    zk.start();
    LeaderLatch latch = new LeaderLatch(zk, "/routes");
    latch.start();
    while (true) {
      latch.await();
      publish();
      Thread.sleep(1000);
    }
  }
}
