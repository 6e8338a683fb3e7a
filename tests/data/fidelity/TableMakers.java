import java.util.*;
import java.util.concurrent.locks.LockSupport;
import org.apache.hadoop.hive.metastore.*;
import org.apache.hadoop.hive.metastore.api.*;
import org.apache.hadoop.hive.metastore.client.builder.TableBuilder;
import org.apache.hadoop.hive.metastore.conf.MetastoreConf;

/**
 * The clients of database_series.py. For each line "URIS THREADS SECONDS", new sessions make a
 * table and read it back each 200 ms. They print "thread began made ended answer", then "end".
 */
class TableMakers {
  static final long PACE_NS = 200_000_000;

  static void work(int thread, IMetaStoreClient session, Table table, long untilNs) {
    long nextNs = System.nanoTime() + new Random().nextLong(PACE_NS);
    while (Math.max(nextNs, System.nanoTime()) < untilNs) {
      LockSupport.parkNanos(nextNs - System.nanoTime());
      long beganNs = System.nanoTime(), madeNs = 0;
      String answer = "ok";
      table.setTableName("t" + beganNs);
      try {
        session.createTable(table.deepCopy());
        madeNs = System.nanoTime();
        session.getTable(new GetTableRequest("default", table.getTableName()));
      } catch (Exception e) {
        answer = e.getClass().getSimpleName();
        System.err.println(beganNs + " " + e);
      }
      System.out.println(
          thread + " " + beganNs + " " + madeNs + " " + System.nanoTime() + " " + answer);
      nextNs = beganNs + PACE_NS;
    }
    session.close();
  }

  public static void main(String[] args) throws Exception {
    var conf = MetastoreConf.newMetastoreConf();
    var table = new TableBuilder().setTableName("t").addCol("a", "int").setType("EXTERNAL_TABLE")
        .addTableParam("EXTERNAL", "TRUE").build(conf);
    table.getSd().unsetSkewedInfo(); // as in a table made without the builder
    for (var in = new Scanner(System.in); in.hasNext(); System.out.println("end")) {
      conf.set("metastore.thrift.uris", in.next());
      var threads = new Thread[in.nextInt()];
      long untilNs = System.nanoTime() + in.nextLong() * 1_000_000_000;
      for (int n = 0; n < threads.length; n++) {
        int thread = n;
        var session = RetryingMetaStoreClient.getProxy(conf, false);
        threads[n] = new Thread(() -> work(thread, session, table.deepCopy(), untilNs));
        threads[n].start();
      }
      for (var thread : threads) thread.join();
    }
  }
}
