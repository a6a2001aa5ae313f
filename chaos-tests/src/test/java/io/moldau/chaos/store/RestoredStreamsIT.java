package io.moldau.chaos.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.link.RegroupingStreamsApp;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.CliInvocation;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A Kafka Streams application with exactly-once semantics, a repartition topic and a state store
/// continues on a cluster that is restored from a backup.
@Tag(Tier.FULL)
class RestoredStreamsIT {
    private static final int NODES = 3;
    private static final int PARTITIONS = 3;
    private static final int KEYS = 20;
    private static final String SHORT_SESSIONS = "group.min.session.timeout.ms=1000";
    private static final String REPARTITION = "counting-counts-repartition";

    private final Path home =
            AcceptanceSupport.cleanDirectory(
                    AcceptanceSupport.workDirectory().resolve("restored-streams"));
    private final AtomicInteger sent = new AtomicInteger();
    private Process application;

    @AfterEach
    void killApplication() {
        if (application != null) {
            application.destroyForcibly().onExit().join();
        }
    }

    @Test
    void theTotalsAreExactAfterTheClusterAndTheLocalStateAreLost() throws Exception {
        // given
        var url = Files.createDirectories(home.resolve("store")).toUri().toString();
        var key = Files.writeString(home.resolve("backup.key"), UUID.randomUUID() + "\n");
        int sentBeforeBackup;
        try (var original =
                AcceptanceSupport.startCluster(
                        "restored-streams-original",
                        NODES,
                        SHORT_SESSIONS,
                        "default.replication.factor=3",
                        "remote.storage.url=" + url,
                        "backup.key.file=" + key)) {
            sentBeforeBackup = backUpWhileTheApplicationRuns(original.bootstrap());
            killApplication();
            original.kill();
            original.deleteData();
        }
        AcceptanceSupport.cleanDirectory(home.resolve("state"));

        try (var restored =
                AcceptanceSupport.cluster("restored-streams-restored", NODES, SHORT_SESSIONS)) {
            // when
            restored.restore("--from", url, "--key-file", key.toString());
            var bootstrap = restored.bootstrap();
            var present =
                    read(bootstrap, "in").stream()
                            .map(record -> Integer.valueOf(record.value()))
                            .collect(Collectors.toSet());
            int restoredCounts = read(bootstrap, "out").size();
            startApplication(bootstrap);
            try (var producer = newProducer(bootstrap)) {
                IntStream.range(sentBeforeBackup, sent.get())
                        .filter(number -> !present.contains(number))
                        .forEach(number -> send(producer, number));
            }

            // then
            System.out.printf(
                    "%s records, %s before the backup; restored %s records and %s counts%n",
                    sent, sentBeforeBackup, present.size(), restoredCounts);
            assertThat(present.size()).isBetween(sentBeforeBackup, sent.get() - 1);
            assertThat(restoredCounts).isPositive();
            assertExactCounts(bootstrap);
            killApplication();
        }
    }

    /// Returns when the application has purged all records that the backup has of the repartition
    /// topic, with the number of input records that were acknowledged before the backup.
    private int backUpWhileTheApplicationRuns(String bootstrap) throws Exception {
        TestClients.of(bootstrap).createTopic(new NewTopic("in", PARTITIONS, (short) NODES));
        TestClients.of(bootstrap).createTopic(new NewTopic("out", PARTITIONS, (short) NODES));
        startApplication(bootstrap);
        try (var producer = newProducer(bootstrap);
                var admin = TestClients.of(bootstrap).admin();
                var timer = Executors.newSingleThreadScheduledExecutor()) {
            var _ =
                    timer.scheduleAtFixedRate(
                            () -> send(producer, sent.getAndIncrement()),
                            0,
                            5,
                            TimeUnit.MILLISECONDS);
            eventually()
                    .ignoreExceptions()
                    .until(() -> repartitionOffsets(admin, OffsetSpec.earliest()).getMin() > 0);
            int sentBeforeBackup = sent.get() - 1;
            producer.flush();

            var backup = CliInvocation.run("backup", "create", "--bootstrap-server", bootstrap);
            assertThat(backup.exitStatus()).as(backup.output()).isZero();

            long ends = repartitionOffsets(admin, OffsetSpec.latest()).getSum();
            eventually()
                    .until(() -> repartitionOffsets(admin, OffsetSpec.earliest()).getSum() > ends);

            return sentBeforeBackup;
        }
    }

    private static LongSummaryStatistics repartitionOffsets(Admin admin, OffsetSpec spec)
            throws Exception {
        var request =
                partitionsOf(REPARTITION).stream()
                        .collect(Collectors.toMap(partition -> partition, _ -> spec));
        return admin.listOffsets(request).all().get().values().stream()
                .mapToLong(result -> result.offset())
                .summaryStatistics();
    }

    /// The counts of each key must be 1, 2, 3 and so on, up to the number of its records.
    private void assertExactCounts(String bootstrap) {
        eventually()
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> read(bootstrap, "out").size() >= sent.get());
        var totals = new TreeMap<String, Long>();
        for (var record : read(bootstrap, "out")) {
            assertThat(Long.parseLong(record.value()))
                    .as(record.key())
                    .isEqualTo(totals.merge(record.key(), 1L, Long::sum));
        }
        assertThat(totals)
                .isEqualTo(
                        IntStream.range(0, sent.get())
                                .boxed()
                                .collect(
                                        Collectors.groupingBy(
                                                number -> "of " + keyOf(number),
                                                Collectors.counting())));
    }

    private void startApplication(String bootstrap) throws IOException {
        var command = new ArrayList<>(AcceptanceSupport.java("256m"));
        command.addAll(
                List.of(
                        "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
                        "-Dpurge.interval.ms=200",
                        "-cp",
                        AcceptanceSupport.classPath(
                                RegroupingStreamsApp.class,
                                AcceptanceSupport.client("kafka-streams-4.4.0")),
                        RegroupingStreamsApp.class.getName(),
                        bootstrap,
                        home.resolve("state").toString()));
        application =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(Redirect.appendTo(home.resolve("streams.log").toFile()))
                        .start();
    }

    private static KafkaProducer<String, String> newProducer(String bootstrap) {
        return TestClients.of(bootstrap).producer();
    }

    private static void send(KafkaProducer<String, String> producer, int number) {
        var _ = producer.send(new ProducerRecord<>("in", keyOf(number), Integer.toString(number)));
    }

    private static String keyOf(int number) {
        return "key-" + number % KEYS;
    }

    private static List<ConsumerRecord<String, String>> read(String bootstrap, String topic) {
        return TestClients.of(bootstrap).readCommitted().read(topic);
    }

    private static List<TopicPartition> partitionsOf(String topic) {
        return IntStream.range(0, PARTITIONS)
                .mapToObj(index -> new TopicPartition(topic, index))
                .toList();
    }

    private static ConditionFactory eventually() {
        return await().atMost(Duration.ofMinutes(3));
    }
}
