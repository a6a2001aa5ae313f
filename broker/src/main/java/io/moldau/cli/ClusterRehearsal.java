package io.moldau.cli;

import io.moldau.broker.app.BrokerNode;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.Sources;
import io.moldau.env.Clock;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/// The part of [Training] that needs three nodes. They run in one process, but exchange the same
/// messages as separate processes.
///
/// The controller is stopped twice under client load: by a simulated crash and by a clean shutdown.
/// A node first runs the failover code while clients are waiting for it, regardless of its uptime,
/// and loading and linking that code takes longer than the election. The same applies to the first
/// deletion.
final class ClusterRehearsal {
    private static final int NODES = 3;
    private static final int TRANSACTIONS = 5;
    private static final String UPKEEP_EVERY_MS = "500";
    private static final Duration POLL = Duration.ofMillis(2);

    private final Path folder;
    private final List<String> addresses = new ArrayList<>();
    private final List<BrokerNode> nodes = new ArrayList<>();

    private ClusterRehearsal(Path folder) {
        this.folder = folder;
    }

    static void play(Path folder) throws IOException, ExecutionException, InterruptedException {
        var cluster = new ClusterRehearsal(folder);
        cluster.found();
        cluster.create("training");
        RehearsedLines.produceAndConsume(cluster.brokers(), 0);
        RehearsedLines.run("nodes list -b " + cluster.brokers());
        cluster.transact("training");
        cluster.expire("training");

        // With acks=1 the failed node may have unreplicated records, which it truncates after the
        // restart.
        var dead = cluster.loseController("death", "1", BrokerNode::vanish);
        RehearsedLines.run("topics delete training -b " + cluster.brokers());
        cluster.nodes.add(BrokerNode.start(dead.config(), Clock.system()));
        cluster.loseController("stop", "all", BrokerNode::close);
        cluster.nodes.forEach(BrokerNode::vanish);
    }

    private void found() throws IOException {
        for (int i = 0; i < NODES; i++) {
            addresses.add("127.0.0.1:" + freePort());
        }
        var starting = IntStream.range(0, NODES).mapToObj(this::start).toList();
        starting.forEach(node -> nodes.add(node.join()));
    }

    private CompletableFuture<BrokerNode> start(int index) {
        var file =
                Map.of(
                        "log.dir",
                        folder.resolve("node-" + index).toString(),
                        "log.retention.check.interval.ms",
                        UPKEEP_EVERY_MS,
                        "log.flush.offset.checkpoint.interval.ms",
                        UPKEEP_EVERY_MS,
                        "log.segment.delete.delay.ms",
                        "0");
        var overrides =
                Map.of(
                        "listeners",
                        "PLAINTEXT://127.0.0.1:0",
                        "admin.listen",
                        "none",
                        "cluster.listen",
                        addresses.get(index),
                        "cluster.join",
                        String.join(",", addresses));
        var config = BrokerConfig.load(new Sources(file, Map.of(), overrides));
        return CompletableFuture.supplyAsync(
                () -> BrokerNode.start(config, Clock.system()),
                task -> Thread.ofPlatform().daemon().start(task));
    }

    private void create(String topic) {
        RehearsedLines.run(
                "topics create %s --partitions %s --replication-factor %s -b %s"
                        .formatted(topic, NODES, NODES, brokers()));
    }

    /// Makes retention delete the topic's segments during the rest of the run.
    private void expire(String topic) {
        RehearsedLines.run(
                "topics alter %s --config retention.ms=1 -b %s".formatted(topic, brokers()));
    }

    private void transact(String topic) {
        try (var producer = producer("transactional.id", "training")) {
            producer.initTransactions();
            for (int i = 0; i < TRANSACTIONS; i++) {
                producer.beginTransaction();
                sendToAll(producer, topic);
                producer.commitTransaction();
            }
        }
    }

    /// Stops the controller under load, and returns it once all sent records are acknowledged.
    private BrokerNode loseController(String topic, String acks, Consumer<BrokerNode> end)
            throws ExecutionException, InterruptedException {
        create(topic);
        var controller = controller();
        try (var producer = producer("acks", acks);
                var consumer =
                        new KafkaConsumer<>(
                                Map.<String, Object>of("bootstrap.servers", brokers()),
                                new StringDeserializer(),
                                new StringDeserializer())) {
            consumer.assign(
                    IntStream.range(0, NODES).mapToObj(i -> new TopicPartition(topic, i)).toList());
            consumer.assignment().forEach(consumer::position);
            sendToAll(producer, topic);
            producer.flush();

            var ending = Thread.ofPlatform().daemon().start(() -> end.accept(controller));
            while (!ending.join(POLL)) {
                sendToAll(producer, topic);
                consumer.poll(Duration.ZERO);
            }
            producer.flush();
        }
        nodes.remove(controller);
        return controller;
    }

    private BrokerNode controller() throws ExecutionException, InterruptedException {
        try (var admin = Admin.create(Map.of("bootstrap.servers", brokers()))) {
            int id = admin.describeMetadataQuorum().quorumInfo().get().leaderId();
            return nodes.stream()
                    .filter(node -> node.nodeId() == id)
                    .findAny()
                    .orElseGet(nodes::getFirst);
        }
    }

    private KafkaProducer<String, String> producer(String setting, String value) {
        return new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", brokers(), setting, value),
                new StringSerializer(),
                new StringSerializer());
    }

    private static void sendToAll(KafkaProducer<String, String> producer, String topic) {
        for (int partition = 0; partition < NODES; partition++) {
            var _ = producer.send(new ProducerRecord<>(topic, partition, "key", "value"));
        }
    }

    private String brokers() {
        return nodes.stream()
                .map(node -> "127.0.0.1:" + node.listeners().getFirst().port())
                .collect(Collectors.joining(","));
    }

    static int freePort() throws IOException {
        try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }
}
