package org.apache.hadoop.hdfs.qjournal.client;

import java.io.File;
import java.io.FileOutputStream;
import java.io.RandomAccessFile;
import java.util.Arrays;
import java.util.List;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.hdfs.qjournal.MiniJournalCluster;
import org.apache.hadoop.hdfs.qjournal.QJMTestUtil;
import org.apache.hadoop.hdfs.server.namenode.FileJournalManager;
import org.apache.hadoop.hdfs.server.namenode.FileJournalManager.EditLogFile;
import org.apache.hadoop.hdfs.server.namenode.NameNodeLayoutVersion;

/**
 * A JournalNode that lags finalizes a segment which it has not synced. The program then takes from
 * that file what a power loss may take, and another JournalNode fetches it.
 *
 * <p>Needs hadoop-hdfs and hadoop-common 3.4.1 with their test jars. The argument is a new folder.
 * What is synced between the two marks shows under strace:
 *
 * <pre>strace -f -qq -y -e trace=fsync,fdatasync java … FOLDER 2>&1 | sed -n '/lags/,/finalized/p'</pre>
 */
public final class UnsyncedFinalize {
  private static final int[] PORTS = {28_485, 28_486, 28_487};
  private static final int LAYOUT = NameNodeLayoutVersion.CURRENT_LAYOUT_VERSION;
  private static final int HEADER_BYTES = 8;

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
    QuorumJournalManager writer =
        new QuorumJournalManager(
            conf, journals.getQuorumJournalURI(QJMTestUtil.JID), QJMTestUtil.FAKE_NSINFO);
    writer.format(QJMTestUtil.FAKE_NSINFO, false);
    writer.recoverUnfinalizedSegments();
    List<AsyncLogger> loggers = writer.getLoggerSetForTests().getLoggersForTests();
    byte[] first = QJMTestUtil.createTxnData(1, 3);
    byte[] second = QJMTestUtil.createTxnData(4, 3);
    for (AsyncLogger logger : loggers) {
      logger.startLogSegment(1, LAYOUT).get();
      logger.sendEdits(1, 1, 3, first).get();
    }
    loggers.get(1).sendEdits(1, 4, 3, second).get();
    loggers.get(2).sendEdits(1, 4, 3, second).get();
    loggers.forEach(logger -> logger.setCommittedTxId(6));

    mark(folder, "lags");
    loggers.get(0).sendEdits(1, 4, 3, second).get();
    loggers.get(0).finalizeLogSegment(1, 6).get();
    mark(folder, "finalized");

    File named = new File(current(folder, 0), "edits_0000000000000000001-0000000000000000006");
    try (RandomAccessFile file = new RandomAccessFile(named, "rw")) {
      file.setLength(HEADER_BYTES + first.length);
    }
    journals.getJournalNode(1).stopAndJoin(0);
    loggers.get(2).startLogSegment(7, LAYOUT).get(); // tells it what is committed
    show(folder, "journal 0 has lost what it had not synced");
    Thread.sleep(10_000);
    show(folder, "ten seconds later");
    System.exit(0);
  }

  private static void mark(String folder, String name) throws Exception {
    try (FileOutputStream mark = new FileOutputStream(new File(folder, name))) {
      mark.getFD().sync();
    }
  }

  private static File current(String folder, int journal) {
    return new File(folder, "journalnode-" + journal + "/" + QJMTestUtil.JID + "/current");
  }

  private static void show(String folder, String what) throws Exception {
    System.out.println(what);
    for (int journal : Arrays.asList(0, 2)) {
      for (EditLogFile log : FileJournalManager.matchEditLogs(current(folder, journal))) {
        if (log.getFirstTxId() == 1) {
          log.scanLog(Long.MAX_VALUE, false);
          String name = log.getFile().getName();
          System.out.println("  journal " + journal + ": " + name + " ends at " + log.getLastTxId());
        }
      }
    }
  }
}
