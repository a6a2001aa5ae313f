package io.moldau.benchmarks.compare;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;

/// The entry point of `benchmarks/large-state`. Measures the collection pauses and the commit
/// latency of nodes that hold a large state.
///
/// It creates topics of 500 partitions with one record each, groups that commit all partitions of
/// one topic, and transactional IDs. It then runs a producer, commits of the groups and
/// InitProducerId requests at fixed rates.
///
/// | Option | Default |
/// |---|---|
/// | `nodes` | 3 |
/// | `topics`, `groups`, `transactional.ids` | 20, 10,000, 100,000 |
/// | `record.rate`, `commit.rate`, `init.rate` | 2,000, 200, 100 per second |
/// | `warmup`, `seconds` | 30, 60 |
/// | `scrape.interval` | 0; otherwise the seconds between scrapes of one node after the other |
/// | `format` | `table`; with `json`, the progress goes to standard error |
/// | `moldau`, `dir` | The executable and the directory of this checkout |
/// | `port` | 17000, the first of the nodes' ports |
/// | `jvm` | None; an option to add to `MOLDAU_JVM_OPTS` |
/// | `keep` | `false`; with `true`, the next run reuses the state |
public final class LargeStateLoad {
    private static final int PARTITIONS = 500;

    private static final short METADATA_VERSION = 12;

    /// Created last, so the state is complete if it exists.
    private static final String COMPLETE_TOPIC = "large-complete";

    private final LoadOptions options;
    private final Cluster cluster;
    private final Clients clients;
    private final boolean printsJson;
    private final int topics;
    private final int groups;
    private final int transactionalIds;

    private LargeStateLoad(LoadOptions options, Cluster cluster, Clients clients) {
        this.clients = clients;
        this.options = options;
        this.cluster = cluster;
        this.printsJson = options.text("format", "table").equals("json");
        this.topics = options.number("topics", 20);
        this.groups = options.number("groups", 10_000);
        this.transactionalIds = options.number("transactional.ids", 100_000);
    }

    public static void main(String[] args) throws Exception {
        var options = LoadOptions.of(args);
        var clusterOptions = options.ofCluster();
        // By default the expiry check runs only every ten minutes.
        clusterOptions.brokerSettings.put("offsets.retention.check.interval.ms", "45000");
        int replicas = Math.min(3, clusterOptions.nodes);
        clusterOptions.brokerSettings.put(
                "min.insync.replicas", Integer.toString(Math.max(1, replicas - 1)));
        var home = clusterOptions.directory.resolve("large-state");
        long startMs = System.currentTimeMillis();
        try (var cluster = new Cluster(BrokerType.MOLDAU, clusterOptions, home);
                var clients = new Clients(cluster.bootstrapServers(), clusterOptions)) {
            cluster.start();
            clients.awaitAllNodes();
            var load = new LargeStateLoad(options, cluster, clients);
            load.print("start", (System.currentTimeMillis() - startMs) / 1e3, "s");
            if (!clients.admin().listTopics().names().get().contains(COMPLETE_TOPIC)) {
                load.createState();
            }
            load.awaitInSync();
            var metrics = load.measure();
            if (load.printsJson) {
                var result = Map.of("nodes", cluster.size(), "metrics", metrics);
                System.out.println(
                        new ObjectMapper().writeValueAsString(Map.of("results", List.of(result))));
            }
        }
    }

    private void createState() throws Exception {
        Thread.sleep(Duration.ofSeconds(5));
        print("RSS of the empty nodes, MiB", residentMib());
        long startMs = System.currentTimeMillis();
        var names = IntStream.range(0, topics).mapToObj(LargeStateLoad::topic).toList();
        for (var name : names) {
            createTopic(name, PARTITIONS);
            writeToAllPartitions(name);
        }
        print("partitions created after", (System.currentTimeMillis() - startMs) / 1e3, "s");
        print(
                "first commits",
                new RequestLoop(cluster, 16, RequestLoop.UNLIMITED, groups, this::commit).await());
        print(
                "first InitProducerId requests",
                new RequestLoop(
                                cluster,
                                128,
                                RequestLoop.UNLIMITED,
                                transactionalIds,
                                this::initProducerId)
                        .await());
        createTopic(COMPLETE_TOPIC, 1);
        print("state created after", (System.currentTimeMillis() - startMs) / 1e3, "s");
        print("collection pauses meanwhile", PauseLog.summary(cluster, startMs));
    }

    private static String topic(long number) {
        return "large-" + number;
    }

    private void createTopic(String name, int partitions)
            throws ExecutionException, InterruptedException {
        var topic = new NewTopic(name, partitions, (short) Math.min(3, cluster.size()));
        clients.admin().createTopics(List.of(topic)).all().get();
    }

    private void writeToAllPartitions(String topic)
            throws ExecutionException, InterruptedException {
        try (var producer = clients.producer(Map.of())) {
            var sends = new ArrayList<Future<?>>();
            for (int partition = 0; partition < PARTITIONS; partition++) {
                sends.add(
                        producer.send(new ProducerRecord<>(topic, partition, null, new byte[100])));
            }
            for (var send : sends) {
                send.get();
            }
        }
    }

    private void commit(CoordinatorClient client, long number) throws IOException {
        long group = number % groups;
        client.commit("group-" + group, topic(group % topics), PARTITIONS, 1_000_000 + number);
    }

    private void initProducerId(CoordinatorClient client, long number) throws IOException {
        client.initProducerId("transactional-id-" + number % transactionalIds);
    }

    /// After a restart, the replicas first recover and rejoin the ISR.
    private void awaitInSync() throws Exception {
        Clients.await(
                "all replicas to be in sync",
                Duration.ofSeconds(1),
                () -> partitions().noneMatch(LargeStateLoad::isUnderReplicated));
    }

    private static boolean isUnderReplicated(MetadataResponsePartition partition) {
        return partition.isrNodes().size() < partition.replicaNodes().size();
    }

    private Map<String, Number> measure() throws Exception {
        var producer = new SteadyProducer(clients, topic(0), options.number("record.rate", 2_000));
        var commits =
                new RequestLoop(
                        cluster,
                        8,
                        options.number("commit.rate", 200),
                        Long.MAX_VALUE,
                        this::commit);
        var inits =
                new RequestLoop(
                        cluster,
                        4,
                        options.number("init.rate", 100),
                        Long.MAX_VALUE,
                        this::initProducerId);
        runFor(options.number("warmup", 30));

        producer.beginMeasurement();
        commits.beginMeasurement();
        inits.beginMeasurement();
        long leaderEpochs = leaderEpochSum();
        long startMs = System.currentTimeMillis();
        double startCpuSeconds = cluster.cpuSeconds();
        runFor(options.number("seconds", 60));

        print(
                "CPU of all nodes",
                (cluster.cpuSeconds() - startCpuSeconds)
                        * 1000
                        / (System.currentTimeMillis() - startMs),
                "cores");
        var metrics = new LinkedHashMap<String, Number>();
        report("commits", "commit", commits.stop(), startMs, metrics);
        report("InitProducerId requests", "init", inits.stop(), startMs, metrics);
        report("records", "record", producer.stop(), startMs, metrics);
        var pauses = PauseLog.summary(cluster, startMs);
        print("collection pauses", pauses);
        long leaderChanges = leaderEpochSum() - leaderEpochs;
        print("leader changes", leaderChanges);
        print("RSS, MiB", residentMib());
        double liveHeapMib = cluster.liveHeapMib(1);
        print("live heap of node 1", liveHeapMib, "MiB");
        metrics.put("pause_mean_ms", pauses.meanMs());
        metrics.put("pause_max_ms", pauses.maxMs());
        metrics.put("leader_changes", leaderChanges);
        metrics.put("live_heap_mib", liveHeapMib);
        metrics.put("partitions", topics * PARTITIONS);
        metrics.put("offsets", (long) groups * PARTITIONS);
        metrics.put("transactional_ids", transactionalIds);
        return metrics;
    }

    private void report(
            String name,
            String prefix,
            Latencies latencies,
            long startMs,
            Map<String, Number> metrics) {
        print(name, latencies);
        metrics.put(
                prefix + "s_per_s",
                latencies.count() * 1e3 / (System.currentTimeMillis() - startMs));
        if (latencies.count() == 0) {
            return;
        }
        metrics.put(prefix + "_p50_ms", latencies.percentileMs(500));
        metrics.put(prefix + "_p99_ms", latencies.percentileMs(990));
        metrics.put(prefix + "_max_ms", latencies.percentileMs(1000));
    }

    private void runFor(int seconds) throws IOException, InterruptedException {
        int interval = options.number("scrape.interval", 0);
        long startNanos = System.nanoTime();
        for (int second = 0; interval > 0 && second < seconds; second += interval) {
            sleepUntil(startNanos, second);
            var admin = cluster.adminUri(1 + second / interval % cluster.size());
            try (var in = admin.resolve("/metrics").toURL().openStream()) {
                in.transferTo(OutputStream.nullOutputStream());
            }
        }
        sleepUntil(startNanos, seconds);
    }

    private static void sleepUntil(long startNanos, int second) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(
                startNanos + TimeUnit.SECONDS.toNanos(second) - System.nanoTime());
    }

    /// Fencing a node increases the leader epochs of its partitions.
    private long leaderEpochSum() throws IOException {
        return partitions().mapToLong(MetadataResponsePartition::leaderEpoch).sum();
    }

    private Stream<MetadataResponsePartition> partitions() throws IOException {
        try (var connection = cluster.connect(1)) {
            var request =
                    new EncodedRequest(new MetadataRequestData().setTopics(null), METADATA_VERSION);
            return ((MetadataResponseData) connection.callAllowingErrors(request).data())
                    .topics().stream().flatMap(topic -> topic.partitions().stream());
        }
    }

    private List<Long> residentMib() {
        return cluster.stats().stream().map(node -> node.residentBytes() >> 20).toList();
    }

    private void print(String name, double value, String unit) {
        print(name, String.format(Locale.ROOT, "%.2f %s", value, unit));
    }

    private void print(String name, Object value) {
        (printsJson ? System.err : System.out).printf(Locale.ROOT, "%-32s %s%n", name, value);
    }
}
