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

/// The part of the [Training] that takes three nodes, all in one process: what they say to each
/// other is the same as between three.
///
/// Their controller goes twice while clients are at work, without a word and in order. A node runs
/// that code for the first time when its clients wait for it, however long it has lived, and
/// loading and linking it takes longer than the election. The same holds for its first deletion.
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
        cluster.create("rehearsal");
        RehearsedLines.produceAndConsume(cluster.brokers(), 0);
        RehearsedLines.run("nodes list -b " + cluster.brokers());
        cluster.transact("rehearsal");
        cluster.expire("rehearsal");

        // What it alone has taken last, it must cut off when it is back.
        var dead = cluster.loseController("death", "1", BrokerNode::vanish);
        RehearsedLines.run("topics delete rehearsal -b " + cluster.brokers());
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

    /// Its segments go while the play goes on.
    private void expire(String topic) {
        RehearsedLines.run(
                "topics alter %s --config retention.ms=1 -b %s".formatted(topic, brokers()));
    }

    private void transact(String topic) {
        try (var producer = producer("transactional.id", "rehearsal")) {
            producer.initTransactions();
            for (int i = 0; i < TRANSACTIONS; i++) {
                producer.beginTransaction();
                sendToAll(producer, topic);
                producer.commitTransaction();
            }
        }
    }

    /// Returns the node that was the controller, once the others have taken all its records.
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
