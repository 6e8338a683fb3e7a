package org.apache.hadoop.hdfs.qjournal.client;

import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.hdfs.qjournal.MiniJournalCluster;
import org.apache.hadoop.hdfs.qjournal.QJMTestUtil;
import org.apache.hadoop.hdfs.server.namenode.EditLogInputStream;
import org.apache.hadoop.hdfs.server.namenode.EditLogOutputStream;
import org.apache.hadoop.hdfs.server.namenode.NameNodeLayoutVersion;

/**
 * A JournalNode keeps edits that a recovery without it has dropped. While the log has not grown
 * past them, it shows them to whoever wants to begin writing, and that one ends itself.
 *
 * <p>Needs hadoop-hdfs and hadoop-common 3.4.1 with their test jars. The argument is a new folder.
 * With a second one, `cache`, edits are tailed in progress, and that JournalNode is only cut off.
 */
public final class LeftOverEdits {
  private static final int LAYOUT = NameNodeLayoutVersion.CURRENT_LAYOUT_VERSION;

  public static void main(String[] arguments) throws Exception {
    boolean hasCache = arguments.length > 1;
    Configuration conf = new Configuration();
    conf.setBoolean("dfs.ha.tail-edits.in-progress", hasCache);
    conf.setInt("ipc.client.connect.max.retries", 0);
    conf.setInt("ipc.client.connection.maxidletime", 200);
    MiniJournalCluster journals =
        new MiniJournalCluster.Builder(conf).baseDir(arguments[0]).numJournalNodes(3).build();
    journals.waitActive();
    QuorumJournalManager first = manager(conf, journals);
    first.format(QJMTestUtil.FAKE_NSINFO, false);
    first.recoverUnfinalizedSegments();
    EditLogOutputStream open = first.startLogSegment(1, LAYOUT);
    QJMTestUtil.writeTxns(open, 1, 3);
    Thread.sleep(1_000); // the third copy is not awaited
    sendToOne(conf, journals.getJournalNode(0).getBoundIpcAddress());
    String reached = journals.getQuorumJournalURI(QJMTestUtil.JID).toString();
    if (hasCache) {
      reached = reached.replaceFirst(":[0-9]+;", ":1;");
    } else {
      journals.getJournalNode(0).stopAndJoin(0);
    }
    System.out.println(
        "edits 4 to 6 are in journal 0 alone, which " + (hasCache ? "is cut off" : "dies"));

    QuorumJournalManager second =
        new QuorumJournalManager(conf, URI.create(reached), QJMTestUtil.FAKE_NSINFO);
    second.recoverUnfinalizedSegments();
    QJMTestUtil.writeTxns(second.startLogSegment(4, LAYOUT), 4, 1);
    Thread.sleep(1_000); // until its calls to the dead one have failed
    System.out.println("a second writer has recovered the log and written its own edit 4");

    if (!hasCache) {
      journals.restartJournalNode(0);
    }
    journals.getJournalNode(1).stopAndJoin(0);
    System.out.println("journal 0 is back, journal 1 is dead");
    promote(conf, journals);
    promote(conf, journals);
    String[] files =
        journals.getCurrentDir(0, QJMTestUtil.JID).list((in, name) -> name.startsWith("edits"));
    Arrays.sort(files);
    System.out.println("  journal 0: " + String.join(" ", files));

    journals.getJournalNode(0).stopAndJoin(0);
    journals.restartJournalNode(0);
    Thread.sleep(1_000); // until connections to its last life are forgotten
    System.out.println("journal 0 was restarted");
    promote(conf, journals);
    System.exit(0);
  }

  /** Recovery, and the question of `FSEditLog#openForWrite`: any answer but none is fatal. */
  private static void promote(Configuration conf, MiniJournalCluster journals) throws Exception {
    QuorumJournalManager next = manager(conf, journals);
    next.recoverUnfinalizedSegments();
    List<EditLogInputStream> found = new ArrayList<>();
    next.selectInputStreams(found, 5, true, false);
    System.out.println("  the next writer recovers; streams from edit 5 on: " + found.size());
    if (conf.getBoolean("dfs.ha.tail-edits.in-progress", false)) {
      found.forEach(stream -> System.out.println("    " + stream.getName()));
    }
  }

  /** As if the writer died before the others had them. */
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
    channel.sendEdits(1, 4, 3, QJMTestUtil.createTxnData(4, 3)).get();
  }

  private static QuorumJournalManager manager(Configuration conf, MiniJournalCluster journals)
      throws Exception {
    return new QuorumJournalManager(
        conf, journals.getQuorumJournalURI(QJMTestUtil.JID), QJMTestUtil.FAKE_NSINFO);
  }
}
