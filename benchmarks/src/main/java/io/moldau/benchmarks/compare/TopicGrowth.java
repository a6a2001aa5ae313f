package io.moldau.benchmarks.compare;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.function.ObjDoubleConsumer;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.errors.TopicExistsException;
import org.jspecify.annotations.NullMarked;

/// Adds topics of one partition to three nodes, each of which has a replica. Measures their
/// creation, writes to all of them, the idle nodes, and the failure and the restart of a node.
@NullMarked
final class TopicGrowth implements GrowthRunner.Growth {
    private static final int NODES = GrowthOptions.INITIAL_NODES;
    private static final int TOPICS_PER_CREATE = 500;
    private static final int TOPICS_PER_DESCRIBE = 2000;
    private static final int SAMPLED_TOPICS = 200;
    private static final Map<String, String> SETTING = Map.of("retention.ms", "86400000");

    private final Options options;
    private final Cluster cluster;
    private final Clients clients;
    private final List<String> topics = new ArrayList<>();
    private final Map<Integer, Double> emptyHeapMib = new HashMap<>();
    private double firstTopicsSeconds;

    TopicGrowth(Options options, Cluster cluster, Clients clients) {
        this.options = options;
        this.cluster = cluster;
        this.clients = clients;
    }

    @Override
    public void growTo(int size, ObjDoubleConsumer<String> metrics) throws Exception {
        int oneByOne = options.growth.oneByOne;
        if (topics.isEmpty()) {
            for (int id = 1; id <= NODES; id++) {
                emptyHeapMib.put(id, cluster.liveHeapMib(id));
            }
            clients.awaitAllNodes();
            createOneByOne(options.growth.warmupTopics());
            firstTopicsSeconds = createOneByOne(oneByOne);
        }
        metrics.accept("first_topics_s", firstTopicsSeconds);
        awaitInSync();
        createInBatches(size - oneByOne, metrics);
        double lastTopicsSeconds = createOneByOne(oneByOne);

        metrics.accept("last_topics_s", lastTopicsSeconds);
        metrics.accept("last_to_first_topics", lastTopicsSeconds / firstTopicsSeconds);
        awaitInSync();
        try (var writers = new TopicWriters(clients, topics)) {
            long lookupNs = System.nanoTime();
            writers.fetchMetadata();
            metrics.accept("metadata_s", Measurement.secondsSince(lookupNs));
            measureWrite("first_write", writers, metrics);
            GrowthSteps.measureIdle(options, cluster, NODES, metrics);
            measureWrite("next_write", writers, metrics);
            int controller = clients.admin().describeMetadataQuorum().quorumInfo().get().leaderId();
            int killed = controller % NODES + 1;
            cluster.kill(killed);
            metrics.accept("write_after_kill_s", writers.writeAll());
            metrics.accept("back_in_sync_s", restart());
            metrics.accept("write_after_rejoin_s", writers.writeAll());
            long startNs = System.nanoTime();
            cluster.stop(killed % NODES + 1);
            metrics.accept("stop_s", Measurement.secondsSince(startNs));
            metrics.accept("restart_s", restart());
            // Last, because the full collection may pause the node for longer than its session
            // lasts.
            double addedMib =
                    cluster.liveHeapMib(controller)
                            - emptyHeapMib.getOrDefault(controller, Double.NaN);
            metrics.accept("heap_bytes_per_partition", addedMib * (1 << 20) / size);
        }
    }

    private NewTopic nextTopic() {
        topics.add("t" + topics.size());
        return clients.newTopic(topics.getLast(), 1);
    }

    /// The client repeats a request that has timed out, and may then find its own topics.
    private void create(List<NewTopic> batch) throws Exception {
        for (var created : clients.admin().createTopics(batch).values().values()) {
            try {
                created.get();
            } catch (ExecutionException e) {
                if (!(e.getCause() instanceof TopicExistsException)) {
                    throw e;
                }
            }
        }
    }

    /// Returns the seconds that it took.
    private double createOneByOne(int count) throws Exception {
        long startNs = System.nanoTime();
        for (int i = 0; i < count; i++) {
            create(List.of(nextTopic().configs(SETTING)));
        }
        return Measurement.secondsSince(startNs);
    }

    private void createInBatches(int size, ObjDoubleConsumer<String> metrics) throws Exception {
        int count = size - topics.size();
        if (count == 0) {
            return;
        }
        double cpuSeconds = cluster.cpuSeconds();
        long startNs = System.nanoTime();
        while (topics.size() < size) {
            var batch =
                    IntStream.range(0, Math.min(TOPICS_PER_CREATE, size - topics.size()))
                            .mapToObj(_ -> nextTopic())
                            .toList();
            create(batch);
        }
        awaitInSync();
        double seconds = Measurement.secondsSince(startNs);
        metrics.accept("create_s", seconds);
        metrics.accept("create_ms_per_topic", seconds * 1000 / count);
        metrics.accept(
                "create_cpu_ms_per_topic", (cluster.cpuSeconds() - cpuSeconds) * 1000 / count);
    }

    private void measureWrite(String name, TopicWriters writers, ObjDoubleConsumer<String> metrics)
            throws Exception {
        double cpuSeconds = cluster.cpuSeconds();
        metrics.accept(name + "_s", writers.writeAll());
        metrics.accept(
                name + "_cpu_us_per_topic",
                (cluster.cpuSeconds() - cpuSeconds) * 1e6 / topics.size());
    }

    /// Starts the stopped node, and returns the seconds until all replicas are in sync.
    private double restart() throws Exception {
        long startNs = System.nanoTime();
        cluster.start();
        awaitInSync();
        return Measurement.secondsSince(startNs);
    }

    /// Polls a sample of the topics, and describes the others only once the sample is in sync.
    private void awaitInSync() throws Exception {
        var shuffled = new ArrayList<>(topics);
        Collections.shuffle(shuffled);
        for (int from = 0, step = SAMPLED_TOPICS;
                from < shuffled.size();
                from += step, step = TOPICS_PER_DESCRIBE) {
            var some = shuffled.subList(from, Math.min(shuffled.size(), from + step));
            Clients.await(
                    "all replicas to be in sync",
                    GrowthSteps.POLL_INTERVAL,
                    () ->
                            clients
                                    .admin()
                                    .describeTopics(some)
                                    .allTopicNames()
                                    .get()
                                    .values()
                                    .stream()
                                    .allMatch(topic ->
                                            topic.partitions().getFirst().isr().size() == NODES));
        }
    }
}
