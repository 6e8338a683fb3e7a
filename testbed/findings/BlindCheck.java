package org.apache.hadoop.hdfs.qjournal.client;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.hdfs.qjournal.MiniJournalCluster;
import org.apache.hadoop.hdfs.qjournal.QJMTestUtil;
import org.apache.hadoop.hdfs.server.namenode.EditLogInputStream;
import org.apache.hadoop.hdfs.server.namenode.EditLogOutputStream;
import org.apache.hadoop.hdfs.server.namenode.NameNodeLayoutVersion;

/**
 * Before a NameNode begins to write, it asks the journals whether there is an edit that it has not
 * read. With in-progress tailing they look into their caches, where what a recovery brought is not.
 *
 * <p>Needs hadoop-hdfs and hadoop-common 3.4.1 with their test jars. The argument is a new folder.
 */
public final class BlindCheck {
  public static void main(String[] arguments) throws Exception {
    Configuration conf = new Configuration();
    conf.setBoolean("dfs.ha.tail-edits.in-progress", true);
    MiniJournalCluster journals =
        new MiniJournalCluster.Builder(conf).baseDir(arguments[0]).numJournalNodes(3).build();
    journals.waitActive();
    QuorumJournalManager writer = manager(conf, journals);
    writer.format(QJMTestUtil.FAKE_NSINFO, false);
    writer.recoverUnfinalizedSegments();
    EditLogOutputStream open =
        writer.startLogSegment(1, NameNodeLayoutVersion.CURRENT_LAYOUT_VERSION);
    QJMTestUtil.writeTxns(open, 1, 3);
    Thread.sleep(1_000); // the third copy is not awaited
    sendToOne(conf, journals.getJournalNode(0).getBoundIpcAddress());
    System.out.println("edits 1 to 3 are in all journals, edit 4 is in journal 0");

    QuorumJournalManager next = manager(conf, journals);
    next.recoverUnfinalizedSegments();
    System.out.println("the next writer has recovered the log, edit 4 included");
    journals.getJournalNode(0).stopAndJoin(0);
    System.out.println("journal 0 is dead");
    for (boolean inProgress : new boolean[] {true, false}) {
      List<EditLogInputStream> found = new ArrayList<>();
      next.selectInputStreams(found, 4, inProgress, false);
      System.out.printf("from edit 4 on, in progress %b: %s%n", inProgress, found);
    }
    System.exit(0);
  }

  /** As if the writer died before the others had it. */
  private static void sendToOne(Configuration conf, InetSocketAddress journal) throws Exception {
    IPCLoggerChannel channel =
        new IPCLoggerChannel(conf, QJMTestUtil.FAKE_NSINFO, QJMTestUtil.JID, journal);
    channel.setEpoch(1);
    for (int request = 0; request < 20; request++) {
      try {
        channel.purgeLogsOlderThan(0).get();
      } catch (ExecutionException tooOld) {
        // its requests are numbered from 0 and refused until they go on where the writer was
      }
    }
    channel.sendEdits(1, 4, 1, QJMTestUtil.createTxnData(4, 1)).get();
  }

  private static QuorumJournalManager manager(Configuration conf, MiniJournalCluster journals)
      throws Exception {
    return new QuorumJournalManager(
        conf, journals.getQuorumJournalURI(QJMTestUtil.JID), QJMTestUtil.FAKE_NSINFO);
  }
}
