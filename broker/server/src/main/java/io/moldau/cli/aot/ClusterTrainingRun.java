package io.moldau.cli.aot;

import io.moldau.broker.app.BrokerNode;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.SettingSources;
import io.moldau.env.Clock;
import io.moldau.env.FreePorts;
import java.io.IOException;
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

/// The part of [AotTraining] that needs three nodes. They run in one process, but exchange the same
/// messages as separate processes.
///
/// The controller is stopped twice under client load: by a simulated crash and by a clean shutdown.
/// A node first runs the failover code while clients are waiting for it, regardless of its uptime,
/// and loading and linking that code takes longer than the election. The same applies to the first
/// deletion.
final class ClusterTrainingRun {
    private static final int NODES = 3;
    private static final int TRANSACTIONS = 5;
    private static final String MAINTENANCE_INTERVAL_MS = "500";
    private static final Duration POLL_INTERVAL = Duration.ofMillis(2);

    private final Path directory;
    private final List<String> addresses = new ArrayList<>();
    private final List<BrokerNode> nodes = new ArrayList<>();

    private ClusterTrainingRun(Path directory) {
        this.directory = directory;
    }

    static void run(Path directory) throws IOException, ExecutionException, InterruptedException {
        var cluster = new ClusterTrainingRun(directory);
        cluster.bootstrap();
        cluster.createTopic("training");
        TrainingCommands.produceAndConsume(cluster.brokers(), 0);
        TrainingCommands.run("nodes list -b " + cluster.brokers());
        cluster.runTransactions("training");
        cluster.expireSegments("training");

        // With acks=1 the failed node may have unreplicated records, which it truncates after the
        // restart.
        var crashed = cluster.stopController("death", "1", BrokerNode::closeAbruptly);
        TrainingCommands.run("topics delete training -b " + cluster.brokers());
        cluster.nodes.add(BrokerNode.start(crashed.config(), Clock.system()));
        cluster.stopController("stop", "all", BrokerNode::close);
        cluster.nodes.forEach(BrokerNode::closeAbruptly);
    }

    private void bootstrap() {
        for (int i = 0; i < NODES; i++) {
            addresses.add("127.0.0.1:" + FreePorts.next());
        }
        var starting = IntStream.range(0, NODES).mapToObj(this::start).toList();
        starting.forEach(node -> nodes.add(node.join()));
    }

    private CompletableFuture<BrokerNode> start(int index) {
        var file =
                Map.of(
                        "log.dir",
                        directory.resolve("node-" + index).toString(),
                        "log.retention.check.interval.ms",
                        MAINTENANCE_INTERVAL_MS,
                        "log.flush.offset.checkpoint.interval.ms",
                        MAINTENANCE_INTERVAL_MS,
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
        var config = BrokerConfig.load(new SettingSources(file, Map.of(), overrides));
        return CompletableFuture.supplyAsync(
                () -> BrokerNode.start(config, Clock.system()),
                task -> Thread.ofPlatform().daemon().start(task));
    }

    private void createTopic(String topic) {
        TrainingCommands.run(
                "topics create %s --partitions %s --replication-factor %s -b %s"
                        .formatted(topic, NODES, NODES, brokers()));
    }

    /// Makes retention delete the topic's segments during the rest of the run.
    private void expireSegments(String topic) {
        TrainingCommands.run(
                "topics alter %s --config retention.ms=1 -b %s".formatted(topic, brokers()));
    }

    private void runTransactions(String topic) {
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
    private BrokerNode stopController(String topic, String acks, Consumer<BrokerNode> stop)
            throws ExecutionException, InterruptedException {
        createTopic(topic);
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

            var stopping = Thread.ofPlatform().daemon().start(() -> stop.accept(controller));
            while (!stopping.join(POLL_INTERVAL)) {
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
}
