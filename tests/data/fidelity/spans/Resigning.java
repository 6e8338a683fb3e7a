package org.apache.zookeeper.server.quorum;

/** A stock server that, if it leads, gives its role up at SIGHUP and goes on. */
public class Resigning extends QuorumPeerMain {
    public static void main(String[] config) {
        Resigning server = new Resigning();
        sun.misc.Signal.handle(new sun.misc.Signal("HUP"), signal -> {
            Leader leader = server.quorumPeer.leader;
            if (leader != null) leader.shutdown("asked to");
        });
        try {
            server.initializeAndRun(config);
        } catch (Exception fatal) {
            throw new IllegalStateException(fatal);
        }
    }
}
