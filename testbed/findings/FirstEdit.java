package org.apache.hadoop.hdfs.qjournal.client;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.hdfs.qjournal.MiniJournalCluster;
import org.apache.hadoop.hdfs.qjournal.QJMTestUtil;
import org.apache.hadoop.hdfs.server.namenode.EditLogInputStream;
import org.apache.hadoop.hdfs.server.namenode.NameNodeLayoutVersion;

/**
 * A writer dies when one journal of three has the first edit of a new segment. A standby that asks
 * for durable edits only is given it, since a segment ends at its first edit at the earliest.
 *
 * <p>Needs hadoop-hdfs and hadoop-common 3.4.1 with their test jars. The argument is a new folder.
 */
public final class FirstEdit {
  public static void main(String[] arguments) throws Exception {
    Configuration conf = new Configuration();
    conf.setBoolean("dfs.ha.tail-edits.in-progress", true);
    MiniJournalCluster journals =
        new MiniJournalCluster.Builder(conf).baseDir(arguments[0]).numJournalNodes(3).build();
    journals.waitActive();
    QuorumJournalManager writer = manager(conf, journals);
    writer.format(QJMTestUtil.FAKE_NSINFO, false);
    writer.recoverUnfinalizedSegments();
    QJMTestUtil.writeSegment(journals, writer, 1, 3, true);
    Thread.sleep(1_000); // the third copy is not awaited
    sendToOne(conf, journals.getJournalNode(0).getBoundIpcAddress());
    System.out.println("edits 1 to 3 are in all journals, edit 4 is in journal 0 alone");

    journals.getJournalNode(1).stopAndJoin(0);
    for (int journal : new int[] {0, 2}) { // their caches of new edits are empty then
      journals.getJournalNode(journal).stopAndJoin(0);
      journals.restartJournalNode(journal);
    }
    List<EditLogInputStream> found = new ArrayList<>();
    manager(conf, journals).selectInputStreams(found, 4, true, true);
    for (EditLogInputStream stream : found) {
      System.out.printf(
          "durable, says a reader: %d to %d%n", stream.getFirstTxId(), stream.getLastTxId());
    }
    System.exit(0);
  }

  /** As if the writer died before the others had it. */
  private static void sendToOne(Configuration conf, InetSocketAddress journal) throws Exception {
    IPCLoggerChannel channel =
        new IPCLoggerChannel(conf, QJMTestUtil.FAKE_NSINFO, QJMTestUtil.JID, journal);
    channel.setEpoch(1);
    channel.setCommittedTxId(3);
    for (int request = 0; request < 20; request++) {
      try {
        channel.purgeLogsOlderThan(0).get();
      } catch (ExecutionException tooOld) {
        // its requests are numbered from 0 and refused until they go on where the writer was
      }
    }
    channel.startLogSegment(4, NameNodeLayoutVersion.CURRENT_LAYOUT_VERSION).get();
    channel.sendEdits(4, 4, 1, QJMTestUtil.createTxnData(4, 1)).get();
  }

  private static QuorumJournalManager manager(Configuration conf, MiniJournalCluster journals)
      throws Exception {
    return new QuorumJournalManager(
        conf, journals.getQuorumJournalURI(QJMTestUtil.JID), QJMTestUtil.FAKE_NSINFO);
  }
}
