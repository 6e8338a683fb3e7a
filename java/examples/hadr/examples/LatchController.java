package hadr.examples;

import hadr.Hadr;
import java.util.List;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderLatchListener;

/**
 * Writes with a fencing token while it holds a {@code LeaderLatch}. Curator 5.6.0 can take the node
 * of an expired session for its own, and then leads beside its successor (CURATOR-696).
 *
 * <p>With the argument {@code container}, the latch's parent is a container node, as by default.
 * ZooKeeper deletes it when all sessions have expired, and the tokens then start again from 0.
 * Before Curator 5.8.0, no latch contends again after that (CURATOR-724).
 */
public final class LatchController {
  private LatchController() {}

  public static void main(String[] arguments) throws Exception {
    var builder = Clients.builder();
    if (!List.of(arguments).contains("container")) {
      builder.dontUseContainerParents();
    }
    try (var latch = new LeaderLatch(Clients.start(builder), Clients.ELECTION)) {
      latch.addListener(new LeaderLatchListener() {
        @Override
        public void isLeader() {
          Hadr.setLeading(true);
        }

        @Override
        public void notLeader() {
          Hadr.setLeading(false);
        }
      });
      latch.start();
      while (true) {
        latch.await();
        Store.write(Clients.sequenceOf(latch.getLastPathIsLeader()));
        Thread.sleep(1_000);
      }
    }
  }
}
