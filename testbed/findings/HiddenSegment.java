package org.apache.hadoop.hdfs.qjournal.client;

import java.io.File;
import java.util.Arrays;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.hdfs.qjournal.MiniJournalCluster;
import org.apache.hadoop.hdfs.qjournal.QJMTestUtil;
import org.apache.hadoop.hdfs.server.namenode.EditLogOutputStream;
import org.apache.hadoop.hdfs.server.namenode.NameNodeLayoutVersion;

/**
 * Two of three JournalNodes restart while a segment is open; then the writer purges old edits, as
 * it does after each checkpoint. The open segment is hidden on both, and no writer follows.
 *
 * <p>Needs hadoop-hdfs and hadoop-common 3.4.1 with their test jars. The argument is a new folder.
 */
public final class HiddenSegment {
  public static void main(String[] arguments) throws Exception {
    Configuration conf = new Configuration();
    String folder = arguments[0];
    MiniJournalCluster journals =
        new MiniJournalCluster.Builder(conf).baseDir(folder).numJournalNodes(3).build();
    journals.waitActive();
    QuorumJournalManager writer = manager(conf, journals);
    writer.format(QJMTestUtil.FAKE_NSINFO, false);
    writer.recoverUnfinalizedSegments();
    QJMTestUtil.writeSegment(journals, writer, 1, 3, true);
    EditLogOutputStream open =
        writer.startLogSegment(4, NameNodeLayoutVersion.CURRENT_LAYOUT_VERSION);
    QJMTestUtil.writeTxns(open, 4, 3);
    Thread.sleep(1_000); // the third copy is not awaited
    show(folder, "edits 4 to 6 are acknowledged");

    for (int journal : new int[] {0, 1}) {
      journals.getJournalNode(journal).stopAndJoin(0);
      journals.restartJournalNode(journal);
    }
    writer.purgeLogsOlderThan(0); // meets the old connections, and opens new ones
    Thread.sleep(1_000);
    writer.purgeLogsOlderThan(0); // nothing is old enough
    Thread.sleep(1_000);
    show(folder, "journals 0 and 1 were restarted, the writer has purged");

    try {
      manager(conf, journals).recoverUnfinalizedSegments();
      System.out.println("the next writer has recovered the log");
    } catch (AssertionError error) {
      System.out.println("the next writer: " + error.getMessage().replaceAll("\\s+", " "));
    }
    System.exit(0);
  }

  private static QuorumJournalManager manager(Configuration conf, MiniJournalCluster journals)
      throws Exception {
    return new QuorumJournalManager(
        conf, journals.getQuorumJournalURI(QJMTestUtil.JID), QJMTestUtil.FAKE_NSINFO);
  }

  private static void show(String folder, String what) {
    System.out.println(what);
    for (int journal = 0; journal < 3; journal++) {
      File current = new File(folder, "journalnode-" + journal + "/" + QJMTestUtil.JID + "/current");
      String[] files = current.list((parent, name) -> name.startsWith("edits"));
      Arrays.sort(files);
      System.out.println("  journal " + journal + ": " + String.join(" ", files));
    }
  }
}
