package org.apache.hadoop.hdfs.qjournal.client;

import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.hdfs.qjournal.MiniJournalCluster;
import org.apache.hadoop.hdfs.qjournal.QJMTestUtil;
import org.apache.hadoop.hdfs.server.namenode.EditLogFileInputStream;
import org.apache.hadoop.hdfs.server.namenode.EditLogInputStream;
import org.apache.hadoop.hdfs.server.namenode.EditLogOutputStream;
import org.apache.hadoop.hdfs.server.namenode.FSEditLogOp;
import org.apache.hadoop.hdfs.server.namenode.NameNodeAdapter;
import org.apache.hadoop.hdfs.server.namenode.NameNodeLayoutVersion;

/**
 * Journal 0 alone has an old writer's edit 4, and is down while the next writer recovers the log
 * and commits another edit 4. Back again, it learns from a heartbeat that 4 is committed. A standby
 * that asks for durable edits only is then given the old one.
 *
 * <p>Needs hadoop-hdfs and hadoop-common 3.4.1 with their test jars. The argument is a new folder.
 */
public final class StaleSegment {
  private static final int LAYOUT = NameNodeLayoutVersion.CURRENT_LAYOUT_VERSION;

  public static void main(String[] arguments) throws Exception {
    Configuration conf = new Configuration();
    conf.setBoolean("dfs.ha.tail-edits.in-progress", true);
    conf.setInt("ipc.client.connect.max.retries", 0); // a stopped journal fails at once
    conf.setInt("ipc.client.connection.maxidletime", 0); // no connection outlives a restart
    MiniJournalCluster journals =
        new MiniJournalCluster.Builder(conf).baseDir(arguments[0]).numJournalNodes(3).build();
    journals.waitActive();
    QuorumJournalManager writer = manager(conf, journals);
    writer.format(QJMTestUtil.FAKE_NSINFO, false);
    writer.recoverUnfinalizedSegments();
    EditLogOutputStream open = writer.startLogSegment(1, LAYOUT);
    write(open, "/old", 1, 2, 3);
    journals.getJournalNode(1).stopAndJoin(0);
    journals.getJournalNode(2).stopAndJoin(0);
    try {
      write(open, "/old", 4);
    } catch (IOException noQuorum) {
      System.out.println("the old writer's edit 4 is not acknowledged");
    }
    Thread.sleep(1_000);

    journals.getJournalNode(0).stopAndJoin(0);
    journals.restartJournalNode(1);
    journals.restartJournalNode(2);
    writer = manager(conf, journals);
    writer.recoverUnfinalizedSegments();
    open = writer.startLogSegment(4, LAYOUT);
    write(open, "/new", 4, 5);
    journals.restartJournalNode(0);
    write(open, "/new", 6); // journal 0 is out of sync, and gets a heartbeat instead
    show(journals);

    read(conf, journals, "control, all answer, 1 and 2 from their caches");
    journals.getJournalNode(1).stopAndJoin(0);
    read(conf, journals, "journal 1 is down");
    journals.restartJournalNode(1);
    read(conf, journals, "journal 1 is back, its cache empty");
    journals.getJournalNode(0).stopAndJoin(0);
    read(conf, journals, "control, the same with journal 0 down");
    System.exit(0);
  }

  private static void write(EditLogOutputStream open, String path, int... ids) throws Exception {
    for (int id : ids) {
      FSEditLogOp edit = NameNodeAdapter.createMkdirOp(path + id);
      edit.setTransactionId(id);
      open.write(edit);
      open.setReadyToFlush();
      open.flush();
    }
    Thread.sleep(1_500); // the third copy is not awaited, and heartbeats are a second apart
  }

  /** Twenty times, what a standby that has read up to 3 is given as durable. */
  private static void read(Configuration conf, MiniJournalCluster journals, String what)
      throws Exception {
    Map<String, Integer> outcomes = new TreeMap<>();
    try (QuorumJournalManager reader = manager(conf, journals)) {
      for (int attempt = 0; attempt < 20; attempt++) {
        List<EditLogInputStream> found = new ArrayList<>();
        reader.selectInputStreams(found, 4, true, true);
        List<List<String>> streams = new ArrayList<>();
        for (EditLogInputStream stream : found) {
          streams.add(paths(stream));
        }
        outcomes.merge(streams.toString(), 1, Integer::sum);
      }
    }
    System.out.println(what);
    outcomes.forEach((edits, times) -> System.out.println("  " + times + " of 20: " + edits));
  }

  private static List<String> paths(EditLogInputStream stream) throws IOException {
    List<String> paths = new ArrayList<>();
    try (stream) {
      for (FSEditLogOp edit = stream.readOp(); edit != null; edit = stream.readOp()) {
        paths.add(NameNodeAdapter.getMkdirOpPath(edit));
      }
    }
    return paths;
  }

  private static QuorumJournalManager manager(Configuration conf, MiniJournalCluster journals)
      throws Exception {
    return new QuorumJournalManager(
        conf, journals.getQuorumJournalURI(QJMTestUtil.JID), QJMTestUtil.FAKE_NSINFO);
  }

  private static void show(MiniJournalCluster journals) throws IOException {
    for (int journal = 0; journal < 3; journal++) {
      File current = journals.getCurrentDir(journal, QJMTestUtil.JID);
      File[] files = current.listFiles((parent, name) -> name.startsWith("edits_"));
      Arrays.sort(files);
      long committed =
          journals.getJournalNode(journal).getJournal(QJMTestUtil.JID)
              .getEditLogManifest(4, true).getCommittedTxnId();
      System.out.print("journal " + journal + ", committed " + committed + ":");
      for (File file : files) {
        String name = file.getName().replaceAll("(?<=[_-])0+", "");
        EditLogInputStream whole = new EditLogFileInputStream(file, 1, Long.MAX_VALUE, true);
        System.out.print(" " + name + " " + paths(whole));
      }
      System.out.println();
    }
  }
}
