package io.moldau.benchmarks.features;

import io.moldau.benchmarks.compare.BrokerType;
import io.moldau.benchmarks.compare.Options;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.NullMarked;

/// The time from the start of a test's JVM until a cluster with its topics has stored a record.
@NullMarked
final class TestKitCases {
    private static final int PARTITIONS = 3;

    private TestKitCases() {}

    static Suite suite() {
        return new Suite(
                "testkit",
                List.of(
                        new Case(
                                "test kit: start and first record",
                                "topics",
                                1,
                                10,
                                TestKitCases::runTest,
                                Peer.tool("a Kafka process", TestKitCases::runKafka))));
    }

    private static void runTest(Trial trial) throws Exception {
        var kit = Options.inCheckout("deploy/testkit/target/classes").toAbsolutePath();
        if (!Files.isDirectory(kit)) {
            throw new IOException(kit + " is missing; run ./mvnw package -DskipTests -DskipITs");
        }
        trial.time(
                trial.fixture()
                        .java(
                                "-Dmoldau.testkit.executable=" + trial.fixture().executable(),
                                "-cp",
                                System.getProperty("java.class.path") + File.pathSeparator + kit,
                                FirstRecord.class.getName(),
                                Integer.toString(trial.size())));
    }

    /// The clients run in this JVM, which favors Kafka.
    private static void runKafka(Trial trial) throws Exception {
        try (var cluster = trial.fixture().newCluster(BrokerType.KAFKA, 1, Map.of())) {
            var topics =
                    IntStream.range(0, trial.size())
                            .mapToObj(i -> new NewTopic("topic-" + i, PARTITIONS, (short) 1))
                            .toList();
            trial.time(() -> {
                cluster.startEmpty();
                try (var admin =
                        Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
                    admin.createTopics(topics).all().get();
                }
                FirstRecord.send(cluster.bootstrapServers());
            });
        }
    }

    /// A test. It calls the kit by reflection, because the kit is built after this module.
    public static final class FirstRecord {
        private FirstRecord() {}

        public static void main(String[] args) throws Exception {
            var type = Class.forName("io.moldau.testkit.MoldauCluster");
            var builder = type.getMethod("builder").invoke(null);
            var addTopic = builder.getClass().getMethod("topic", String.class, int.class);
            for (int i = 0; i < Integer.parseInt(args[0]); i++) {
                addTopic.invoke(builder, "topic-" + i, PARTITIONS);
            }
            try (var cluster =
                    (AutoCloseable) builder.getClass().getMethod("start").invoke(builder)) {
                send((String) type.getMethod("bootstrapServers").invoke(cluster));
            }
        }

        private static void send(String bootstrap) throws Exception {
            var settings = Map.<String, Object>of("bootstrap.servers", bootstrap);
            try (var producer =
                    new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
                producer.send(new ProducerRecord<>("topic-0", "tea")).get();
            }
        }
    }
}
