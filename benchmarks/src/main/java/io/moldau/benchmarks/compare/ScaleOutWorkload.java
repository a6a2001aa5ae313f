package io.moldau.benchmarks.compare;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;

/// Adds two nodes to three that hold topics of uneven size, under a steady producer. Moldau's
/// balancer moves the replicas. Kafka gets a reassignment of two fifths of them, with the same
/// throttle.
final class ScaleOutWorkload {

    private static final int RECORD_BYTES = 1000;
    private static final int RECORDS_PER_SECOND = 2000;
    private static final int LIVE_PARTITIONS = 10;
    private static final long THROTTLE = 24L << 20;
    private static final int IDLE_SECONDS = 4;
    private static final long POLL_MS = 200;

    /// @param percent the topic's part of the records
    private record Shape(int partitions, int percent) {}

    private static final List<Shape> SHAPES =
            List.of(
                    new Shape(12, 50),
                    new Shape(8, 25),
                    new Shape(10, 15),
                    new Shape(6, 7),
                    new Shape(14, 3));

    private final Options options;
    private final Cluster cluster;
    private final Clients clients;
    private final Measurement metrics;
    private final List<String> topics = new ArrayList<>();
    private final List<Integer> nodes;

    /// Each partition once for each replica that was added to it.
    private final List<TopicPartition> copies = new ArrayList<>();

    private Map<TopicPartition, TopicPartitionInfo> partitions = Map.of();

    ScaleOutWorkload(Options options, Cluster cluster, Clients clients, Measurement metrics) {
        this.options = options;
        this.cluster = cluster;
        this.clients = clients;
        this.metrics = metrics;
        this.nodes =
                IntStream.rangeClosed(1, options.nodes + Options.SCALE_OUT_NODES).boxed().toList();
    }

    /// Replaces the cluster's data at the end.
    void run() throws Exception {
        fill();
        var live = clients.createTopic(LIVE_PARTITIONS);
        topics.add(live);
        clients.recordCount(Clients.partitions(live, LIVE_PARTITIONS));
        throttle();
        partitions = describe();
        try (var load =
                new FixedRateLoad(
                        clients,
                        Clients.partitions(live, LIVE_PARTITIONS),
                        RECORDS_PER_SECOND,
                        options.warmupSeconds + 2 * Clients.TIMEOUT_S,
                        RECORD_BYTES,
                        Map.of())) {
            Thread.sleep(options.warmupSeconds * 500L);
            long idleFromNs = System.nanoTime();
            Thread.sleep(options.warmupSeconds * 500L);
            long idleToNs = System.nanoTime();
            cluster.addNodes(Options.SCALE_OUT_NODES);
            Clients.await(
                    "the new nodes",
                    () -> clients.admin().describeCluster().nodes().get().size() == nodes.size());
            metrics.begin();
            if (cluster.type() == BrokerType.KAFKA) {
                // Like the balancer, wait for the new nodes' start to end.
                Thread.sleep(options.warmupSeconds * 500L);
                reassign();
            }
            Clients.await("the first move", this::isMoving);
            metrics.putElapsed("first_move");
            long fromNs = System.nanoTime();
            long toNs = awaitLastMove();
            load.finish();

            metrics.put(
                    "ack_before_p99_ms",
                    load.acknowledgementLatencies(idleFromNs, idleToNs).percentileMs(990));
            metrics.putPercentiles("ack", load.acknowledgementLatencies(fromNs, toNs));
            report((toNs - fromNs) / 1e9);
        }
        metrics.putJitShareSinceStart();
        cluster.killAll();
        cluster.startEmpty();
    }

    private void fill() throws Exception {
        var sender = new RecordSender(clients, RECORD_BYTES);
        for (var shape : SHAPES) {
            var topic = clients.createTopic(shape.partitions());
            topics.add(topic);
            clients.recordCount(Clients.partitions(topic, shape.partitions()));
            sender.send(topic, options.records / 20 * shape.percent());
        }
        // Writing back these records would otherwise delay the producer.
        new ProcessBuilder("sync").inheritIO().start().waitFor();
    }

    private void throttle() throws Exception {
        var changes = new HashMap<ConfigResource, Collection<AlterConfigOp>>();
        if (cluster.type().isMoldau()) {
            changes.put(
                    new ConfigResource(ConfigResource.Type.BROKER, ""),
                    set("balancer.throttle.bytes.per.second", Long.toString(THROTTLE)));
        } else {
            for (int id = 1; id <= options.nodes; id++) {
                changes.put(
                        new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(id)),
                        set("leader.replication.throttled.rate", Long.toString(THROTTLE)));
            }
            topics.forEach(topic ->
                    changes.put(
                            new ConfigResource(ConfigResource.Type.TOPIC, topic),
                            set("leader.replication.throttled.replicas", "*")));
        }
        clients.admin().incrementalAlterConfigs(changes).all().get();
    }

    private static List<AlterConfigOp> set(String name, String value) {
        return List.of(new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET));
    }

    /// Moves two of every five replicas of each topic, one to each new node.
    private void reassign() throws Exception {
        var targets = new HashMap<TopicPartition, Optional<NewPartitionReassignment>>();
        int position = 0;
        for (var topic : topics) {
            for (int i = 0; partitions.containsKey(new TopicPartition(topic, i)); i++) {
                var name = new TopicPartition(topic, i);
                var replicas = new ArrayList<>(replicasOf(partitions.get(name)));
                for (int index = 0; index < replicas.size(); index++) {
                    int node = nodes.get(position++ % nodes.size());
                    if (node > options.nodes) {
                        replicas.set(index, node);
                    }
                }
                targets.put(name, Optional.of(new NewPartitionReassignment(replicas)));
            }
        }
        clients.admin().alterPartitionReassignments(targets).all().get();
    }

    /// Returns the time at which a move was last seen.
    private long awaitLastMove() throws Exception {
        long[] lastNs = {System.nanoTime()};
        Clients.await(
                "the last move",
                () -> {
                    Thread.sleep(POLL_MS);
                    if (isMoving()) {
                        lastNs[0] = System.nanoTime();
                    }
                    return Measurement.secondsSince(lastNs[0]) > IDLE_SECONDS;
                });
        return lastNs[0];
    }

    /// Also records the replicas that were added since the last call.
    private boolean isMoving() throws Exception {
        var before = partitions;
        partitions = describe();
        boolean isMoving = false;
        for (var entry : partitions.entrySet()) {
            var replicas = replicasOf(entry.getValue());
            var earlier = replicasOf(before.get(entry.getKey()));
            replicas.stream()
                    .filter(id -> !earlier.contains(id))
                    .forEach(_ -> copies.add(entry.getKey()));
            isMoving |= replicas.size() > options.nodes || !replicas.equals(earlier);
        }
        return isMoving;
    }

    private Map<TopicPartition, TopicPartitionInfo> describe() throws Exception {
        var all = new HashMap<TopicPartition, TopicPartitionInfo>();
        for (var topic : clients.admin().describeTopics(topics).allTopicNames().get().values()) {
            topic.partitions()
                    .forEach(info ->
                            all.put(new TopicPartition(topic.name(), info.partition()), info));
        }
        return all;
    }

    private static List<Integer> replicasOf(TopicPartitionInfo partition) {
        return partition.replicas().stream().map(Node::id).toList();
    }

    private void report(double seconds) throws Exception {
        var sizes = new HashMap<TopicPartition, Long>();
        var bytes = new HashMap<Integer, Long>();
        var leaders = new HashMap<Integer, Long>();
        for (var node : clients.admin().describeLogDirs(nodes).allDescriptions().get().entrySet()) {
            for (var directory : node.getValue().values()) {
                directory
                        .replicaInfos()
                        .forEach((name, replica) -> {
                            sizes.merge(name, replica.size(), Math::max);
                            bytes.merge(node.getKey(), replica.size(), Long::sum);
                        });
            }
        }
        partitions.values().forEach(info -> leaders.merge(info.leader().id(), 1L, Long::sum));
        double moved = copies.stream().mapToLong(sizes::get).sum();
        double total = bytes.values().stream().mapToLong(Long::longValue).sum();
        metrics.put("moves_s", seconds);
        metrics.put("moves_per_throttled_time", seconds / (moved / (THROTTLE * options.nodes)));
        metrics.put("stored_mb", total / 1e6);
        metrics.put("moved_mb_per_s", moved / 1e6 / seconds);
        metrics.put(
                "moved_per_necessary", moved / (total * Options.SCALE_OUT_NODES / nodes.size()));
        metrics.put("bytes_deviation_percent", deviationPercent(bytes));
        metrics.put("leaders_deviation_percent", deviationPercent(leaders));
    }

    /// Returns the largest deviation of a node from the mean.
    private double deviationPercent(Map<Integer, Long> values) {
        var all = nodes.stream().mapToLong(id -> values.getOrDefault(id, 0L)).summaryStatistics();
        return 100
                * Math.max(all.getMax() - all.getAverage(), all.getAverage() - all.getMin())
                / all.getAverage();
    }
}
