package org.apache.hadoop.hdfs.qjournal.client;

import java.io.FileOutputStream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.hdfs.qjournal.MiniJournalCluster;
import org.apache.hadoop.hdfs.qjournal.QJMTestUtil;
import org.apache.hadoop.hdfs.server.namenode.EditLogOutputStream;
import org.apache.hadoop.hdfs.server.namenode.NameNodeLayoutVersion;

/**
 * JournalNodes restart while a segment is open, and the next writer recovers it. Which files are synced from then on?
 *
 * <p>Needs hadoop-hdfs and hadoop-common 3.4.1 with their test jars, and strace:
 *
 * <pre>strace -f -qq -y -e trace=fsync,fdatasync java … FOLDER 2>&1 | sed '1,/restarted/d' | grep -o 'edits[^>]*'</pre>
 */
public final class UnsyncedSegment {
  public static void main(String[] arguments) throws Exception {
    Configuration conf = new Configuration();
    String folder = arguments[0];
    MiniJournalCluster journals =
        new MiniJournalCluster.Builder(conf).baseDir(folder).numJournalNodes(3).build();
    journals.waitActive();
    QuorumJournalManager writer = manager(conf, journals);
    writer.format(QJMTestUtil.FAKE_NSINFO, false);
    writer.recoverUnfinalizedSegments();
    EditLogOutputStream open =
        writer.startLogSegment(1, NameNodeLayoutVersion.CURRENT_LAYOUT_VERSION);
    QJMTestUtil.writeTxns(open, 1, 3);

    for (int journal = 0; journal < 3; journal++) {
      journals.getJournalNode(journal).stopAndJoin(0);
      journals.restartJournalNode(journal);
    }
    try (FileOutputStream mark = new FileOutputStream(folder + "/restarted")) {
      mark.getFD().sync();
    }
    try {
      manager(conf, journals).recoverUnfinalizedSegments();
    } catch (QuorumException meetsTheOldConnections) {
      // the next one opens new ones
    }
    QuorumJournalManager next = manager(conf, journals);
    next.recoverUnfinalizedSegments();
    QJMTestUtil.writeSegment(journals, next, 4, 3, true);
    Thread.sleep(1_000);
    System.exit(0);
  }

  private static QuorumJournalManager manager(Configuration conf, MiniJournalCluster journals)
      throws Exception {
    return new QuorumJournalManager(
        conf, journals.getQuorumJournalURI(QJMTestUtil.JID), QJMTestUtil.FAKE_NSINFO);
  }
}
