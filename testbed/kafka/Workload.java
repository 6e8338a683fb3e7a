import java.time.Duration;
import java.util.*;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.serialization.*;

/** Kafka clients with default settings. Answers each line of standard input with one line. */
public class Workload {
    static final String TOPIC = "data";
    static Map<String, Object> config;
    static Producer<Long, Long> producer;
    static Admin creator;
    static final List<Loop> loops = new ArrayList<>();

    interface Call { void run(long id) throws Exception; }

    /** A closed loop that records its longest time without an acknowledgement. */
    static class Loop extends Thread {
        final Call call;
        final long paceMs;
        final List<Long> acknowledged = new ArrayList<>();
        volatile long lastMs, gapMs;
        volatile boolean stopped;

        Loop(long paceMs, Call call) {
            this.paceMs = paceMs;
            this.call = call;
            start();
        }

        boolean isServed() { return System.currentTimeMillis() - 900 < lastMs; }

        public void run() {
            for (long id = System.currentTimeMillis(); !stopped; id++) {
                try {
                    long began = System.currentTimeMillis();
                    call.run(id);
                    long now = System.currentTimeMillis();
                    if (lastMs != 0) gapMs = Math.max(gapMs, now - lastMs);
                    lastMs = now;
                    acknowledged.add(id);
                    Thread.sleep(Math.max(0, began + paceMs - now));
                } catch (Exception error) {
                    error.printStackTrace();
                }
            }
        }
    }

    /** Waits for full ISRs and preferred leaders, and returns the controller. */
    static int settle(boolean kraft, int idle) throws Exception {
        try (Admin admin = Admin.create(config)) {
            while (admin.describeCluster().nodes().get().size() < 3) Thread.sleep(500);
            var sizes = idle == 0 ? Map.of(TOPIC, 3) : Map.of(TOPIC, 3, "idle", idle);
            var names = admin.listTopics().names().get();
            for (var name : sizes.keySet()) {
                if (names.remove(name)) continue;
                admin.createTopics(List.of(new NewTopic(name, sizes.get(name), (short) 3)));
            }
            admin.deleteTopics(names);
            for (int good = 0; good < 2; Thread.sleep(idle == 0 ? 500 : 2000)) {
                try {
                    var topics = admin.describeTopics(sizes.keySet()).allTopicNames().get();
                    var all = new ArrayList<TopicPartitionInfo>();
                    topics.values().forEach(topic -> all.addAll(topic.partitions()));
                    if (all.stream().anyMatch(p -> p.isr().size() < 3)) good = 0;
                    else if (all.stream().allMatch(p -> p.replicas().get(0).equals(p.leader())))
                        good++;
                    else admin.electLeaders(ElectionType.PREFERRED, null).partitions().get();
                } catch (ExecutionException error) {
                    error.printStackTrace();
                }
            }
            return kraft ? admin.describeMetadataQuorum().quorumInfo().get().leaderId()
                         : admin.describeCluster().controller().get().id();
        }
    }

    /** New topics are placed on `broker`; 0 means no admin client. */
    static String start(String acks, int broker) throws Exception {
        var settings = new HashMap<>(config);
        settings.put("acks", acks);
        producer = new KafkaProducer<>(settings, new LongSerializer(), new LongSerializer());
        creator = Admin.create(config);
        loops.clear();
        loops.add(new Loop(100, id ->
            producer.send(new ProducerRecord<>(TOPIC, (int) (id % 3), id, id)).get()));
        if (broker != 0) loops.add(new Loop(500, id -> {
            try {
                var topic = new NewTopic("t" + id, Map.of(0, List.of(broker)));
                creator.createTopics(List.of(topic)).all().get();
            } catch (ExecutionException error) {
                if (!(error.getCause() instanceof TopicExistsException)) throw error;
            }
        }));
        for (Loop loop : loops) while (loop.acknowledged.size() < 4) Thread.sleep(100);
        for (Loop loop : loops) loop.gapMs = 0;
        return "null";
    }

    /** Waits until all loops are served again. Returns their gaps; -1 if one has not ended. */
    static List<Long> watch(int seconds) throws Exception {
        long end = System.currentTimeMillis() + 1000L * seconds;
        for (int good = 0; good < 4 && System.currentTimeMillis() < end; Thread.sleep(500))
            good = loops.stream().allMatch(Loop::isServed) ? good + 1 : 0;
        for (Loop loop : loops) loop.stopped = true;
        return loops.stream().map(loop -> loop.isServed() ? loop.gapMs : -1).toList();
    }

    /** Returns the number of acknowledged records that are missing. */
    static int audit() throws Exception {
        for (Loop loop : loops) loop.join();
        producer.close(Duration.ZERO);
        creator.close(Duration.ZERO);
        var missing = new HashSet<>(loops.get(0).acknowledged);
        var numbers = new LongDeserializer();
        try (var consumer = new KafkaConsumer<>(config, numbers, numbers)) {
            var all = List.of(0, 1, 2).stream().map(p -> new TopicPartition(TOPIC, p)).toList();
            consumer.assign(all);
            consumer.seekToBeginning(all);
            var ends = consumer.endOffsets(all);
            while (all.stream().anyMatch(p -> consumer.position(p) < ends.get(p)))
                consumer.poll(Duration.ofMillis(200)).forEach(r -> missing.remove(r.value()));
        }
        return missing.size();
    }

    public static void main(String[] args) throws Exception {
        config = Map.of("bootstrap.servers", args[0]);
        for (var in = new Scanner(System.in); in.hasNext(); ) {
            Object answer = switch (in.next()) {
                case "settle" -> settle(in.nextBoolean(), in.nextInt());
                case "start" -> start(in.next(), in.nextInt());
                case "watch" -> watch(in.nextInt());
                default -> audit();
            };
            System.out.println(answer);
        }
    }
}
