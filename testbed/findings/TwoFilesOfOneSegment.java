package org.apache.hadoop.hdfs.qjournal.client;

import java.io.File;
import java.io.IOException;
import java.util.Arrays;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.hdfs.qjournal.MiniJournalCluster;
import org.apache.hadoop.hdfs.qjournal.QJMTestUtil;
import org.apache.hadoop.hdfs.server.namenode.EditLogOutputStream;
import org.apache.hadoop.hdfs.server.namenode.NameNodeLayoutVersion;

/**
 * A JournalNode that missed the end of a segment fetches the whole of it from another one, and keeps
 * its own half. While that is the last segment, it takes part in no recovery: one more JournalNode
 * that dies, and no NameNode can become active.
 *
 * <p>Needs hadoop-hdfs and hadoop-common 3.4.1 with their test jars. The argument is a new folder.
 */
public final class TwoFilesOfOneSegment {
  private static final int[] PORTS = {28_485, 28_486, 28_487};

  public static void main(String[] arguments) throws Exception {
    Configuration conf = new Configuration();
    String all = "localhost:" + PORTS[0] + ";localhost:" + PORTS[1] + ";localhost:" + PORTS[2];
    conf.set("dfs.namenode.shared.edits.dir", "qjournal://" + all + "/" + QJMTestUtil.JID);
    conf.set("dfs.journalnode.sync.interval", "3000"); // two minutes in stock
    String folder = arguments[0];
    MiniJournalCluster journals =
        new MiniJournalCluster.Builder(conf)
            .baseDir(folder)
            .numJournalNodes(3)
            .setRpcPorts(PORTS)
            .build();
    journals.waitActive();
    QuorumJournalManager writer = manager(conf, journals);
    writer.format(QJMTestUtil.FAKE_NSINFO, false);
    writer.recoverUnfinalizedSegments();
    EditLogOutputStream open =
        writer.startLogSegment(1, NameNodeLayoutVersion.CURRENT_LAYOUT_VERSION);
    QJMTestUtil.writeTxns(open, 1, 3);
    Thread.sleep(1_000); // the third copy is not awaited

    journals.getJournalNode(2).stopAndJoin(0);
    journals.restartJournalNode(2);
    QJMTestUtil.writeTxns(open, 4, 3);
    open.close();
    writer.finalizeLogSegment(1, 6);
    show(folder, "journal 2 was restarted, edits 4 to 6 were written and the segment ended");
    Thread.sleep(10_000);
    show(folder, "ten seconds later");

    journals.getJournalNode(1).stopAndJoin(0);
    System.out.println("journal 1 is dead");
    for (int attempt = 0; attempt < 2; attempt++) {
      try {
        manager(conf, journals).recoverUnfinalizedSegments();
        System.out.println("the next writer has recovered the log");
      } catch (IOException error) {
        Arrays.stream(error.getMessage().split("\n"))
            .filter(line -> line.contains("log segment"))
            .forEach(line -> System.out.println("the next writer: " + line.replace(folder, "…")));
      }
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
