package io.moldau.broker.app;

import static io.moldau.broker.app.DataFixture.createTopic;
import static io.moldau.broker.app.DataFixture.produce;
import static io.moldau.broker.app.DataFixture.records;
import static io.moldau.broker.app.DataFixture.strays;
import static io.moldau.broker.app.TestNodes.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.cli.CommandResult;
import io.moldau.metadata.PartitionImage;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Three real nodes with a cached topic lose power together, and each loses another part of its
/// log. Node 1 leads.
class PowerCutTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final int RECORDS = 20;

    @TempDir Path root;
    private InProcessNodes nodes;

    private Path logs(int id) {
        return root.resolve("logs" + id);
    }

    private void writeRecords(long recoveryTimeoutMs) throws Exception {
        nodes =
                TestNodes.threeWithLogDirs(
                        root,
                        Map.of("unclean.recovery.timeout.ms", Long.toString(recoveryTimeoutMs)),
                        id -> List.of(logs(id)));
        await().atMost(TIMEOUT).until(() -> nodes.areReady(3));
        createTopic(
                nodes.node(1),
                new NewTopic("orders", Map.of(0, List.of(1, 2, 3)))
                        .configs(Map.of("write.caching", "true")));
        send(values(0, RECORDS));
    }

    private void send(List<String> values) throws Exception {
        try (var producer = nodes.clients().producer()) {
            for (var value : values) {
                producer.send(new ProducerRecord<>("orders", value)).get();
            }
        }
    }

    @AfterEach
    void stopCluster() {
        nodes.close();
    }

    private static List<String> values(int from, int to) {
        return IntStream.range(from, to).mapToObj(number -> "record-" + (100 + number)).toList();
    }

    /// Killing a node in this process flushes its logs, so this removes the traces of that.
    ///
    /// @param keptRecords for each node
    private void cutPower(int... keptRecords) throws IOException {
        IntStream.of(3, 2, 1).forEach(nodes::kill); // The leader outlasts the quorum.
        for (int id = 1; id <= 3; id++) {
            Files.delete(root.resolve("metadata" + id).resolve("boot.id"));
            try (var files =
                    Files.newDirectoryStream(logs(id), "{.kafka_cleanshutdown,recovery-point-*}")) {
                for (var file : files) {
                    Files.delete(file);
                }
            }
            try (var segment =
                    FileChannel.open(
                            logs(id).resolve("orders-0/00000000000000000000.log"),
                            StandardOpenOption.WRITE)) {
                segment.truncate(segment.size() / RECORDS * keptRecords[id - 1]);
            }
        }
    }

    private void start(int... ids) {
        CompletableFuture.allOf(
                        IntStream.of(ids)
                                .mapToObj(id ->
                                        CompletableFuture.runAsync(
                                                () -> nodes.start(id), Thread::startVirtualThread))
                                .toArray(CompletableFuture<?>[]::new))
                .join();
    }

    private PartitionImage partition() {
        return nodes.node(2).image().partition("orders", 0);
    }

    private void awaitIsrOf(int size) {
        await().atMost(TIMEOUT)
                .until(() ->
                        partition().possibleLoss() != null && partition().isr().size() == size);
    }

    @Test
    void theOnlyCompleteLogWinsAndTheClusterWarns() throws Exception {
        writeRecords(600_000);
        cutPower(10, RECORDS, 0);

        start(1, 2, 3);

        awaitIsrOf(3);
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(nodes.clients().readValues("orders", 0))
                                .isEqualTo(values(0, RECORDS)));
        assertThat(nodes.commands().output("cluster", "health", "--strict", "--wait", "60"))
                .contains("The cluster is healthy.", "lost-records", "orders-0 from offset");
        assertThat(strays(logs(1), logs(2), logs(3))).isEmpty();
    }

    @Test
    @Tag(Tier.FULL)
    void aLateReplicaKeepsWhatTheOthersHaveLostUntilTheRecordsAreDeleted() throws Exception {
        // given
        writeRecords(1_000);
        cutPower(10, 12, RECORDS);
        start(1, 2);
        awaitIsrOf(2);
        produce(nodes.node(1), "orders", 0, "after the cut");

        // when
        start(3);
        awaitIsrOf(3);

        // then
        assertThat(nodes.clients().readValues("orders", 0))
                .hasSize(13)
                .endsWith("record-111", "after the cut");
        var lines = nodes.commands().run("strays export orders");
        assertThat(lines)
                .zipSatisfy(
                        values(12, RECORDS),
                        (line, value) -> assertThat(line).contains("\"value\":\"" + value + "\""));
        assertThat(lines.getFirst()).contains("\"offset\":12");
        try (var admin = nodes.clients().admin()) {
            admin.deleteRecords(Map.of(ORDERS, RecordsToDelete.beforeOffset(-1))).all().get();
        }
        assertThat(nodes.commands().run("strays export orders")).isEmpty();
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> !records(logs(3)).contains("record-119"));
    }

    @Test
    @Tag(Tier.FULL)
    void groupsWhoseOffsetsAreBeyondTheLogSkipNoNewRecord() throws Exception {
        // given
        writeRecords(600_000);
        var epochs =
                Map.of(
                        "with-epoch",
                        Optional.of(partition().leaderEpoch()),
                        "without-epoch",
                        Optional.<Integer>empty());
        epochs.forEach((group, epoch) -> {
            try (var consumer = consumerOf(group)) {
                consumer.commitSync(Map.of(ORDERS, new OffsetAndMetadata(RECORDS, epoch, "")));
            }
        });

        // when
        cutPower(10, 12, 11);
        start(1, 2, 3);
        awaitIsrOf(3);
        var added = values(100, 110);
        send(added);

        // then
        for (var group : epochs.keySet()) {
            var received = new ArrayList<String>();
            try (var consumer = consumerOf(group)) {
                await().atMost(TIMEOUT)
                        .pollInSameThread()
                        .until(() -> {
                            consumer.poll(Duration.ofMillis(100))
                                    .forEach(record -> received.add(record.value()));
                            return received.contains(added.getLast());
                        });
            }
            assertThat(received).as(group).isEqualTo(added);
        }
    }

    private KafkaConsumer<String, String> consumerOf(String group) {
        var consumer =
                nodes.clients()
                        .with(Map.of("group.id", group, "enable.auto.commit", "false"))
                        .consumer();
        consumer.assign(List.of(ORDERS));
        return consumer;
    }

    @Test
    @Tag(Tier.FULL)
    void aLogThatIsSetAsideAsAWholeCanBeExported() throws Exception {
        writeRecords(1_000);
        cutPower(0, 0, RECORDS);
        Files.writeString(logs(3).resolve("replication-offset-checkpoint"), "0\n1\norders 0 20\n");
        start(1, 2);
        awaitIsrOf(2);

        start(3);
        awaitIsrOf(3);

        assertThat(nodes.commands().run("strays export orders")).hasSize(RECORDS);
        try (var admin = nodes.clients().admin()) {
            produce(nodes.node(1), "orders", 0, "after the cut");
            admin.deleteRecords(Map.of(ORDERS, RecordsToDelete.beforeOffset(-1))).all().get();
        }
        assertThat(nodes.commands().run("strays export orders")).isEmpty();
        assertThat(strays(logs(3)))
                .singleElement()
                .satisfies(stray ->
                        await().atMost(TIMEOUT)
                                .until(() ->
                                        !Files.exists(
                                                logs(3).resolve(stray)
                                                        .resolve("truncated-records"))));
        assertThat(records(logs(3))).contains("record-119");
    }

    @ParameterizedTest
    @Tag(Tier.FULL)
    @ValueSource(booleans = {false, true})
    void aSecondCutDuringTheWaitChangesNothing(boolean haveReported) throws Exception {
        // given
        writeRecords(5_000);
        cutPower(15, 10, RECORDS);
        start(1, 2);
        if (haveReported) {
            await().atMost(TIMEOUT)
                    .until(() ->
                            partition().isComparingLogs()
                                    && partition().comparison().reports().size() == 2);
        }

        // when
        for (int id = 2; id >= 1; id--) {
            nodes.kill(id);
            Files.delete(root.resolve("metadata" + id).resolve("boot.id"));
            Files.deleteIfExists(logs(id).resolve(".kafka_cleanshutdown"));
        }
        start(1, 2);

        // then
        awaitIsrOf(2);
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(nodes.clients().readValues("orders", 0))
                                .isEqualTo(values(0, 15)));
    }

    @Test
    @Tag(Tier.FULL)
    void withoutTheFormerLeaderAnOperatorElectsTheBestLog() throws Exception {
        writeRecords(0);
        cutPower(RECORDS, 10, 15);
        start(2, 3);
        await().atMost(TIMEOUT)
                .until(() ->
                        partition().isComparingLogs()
                                && partition().comparison().reports().size() == 2);
        assertThat(partition().comparison().formerLeadership().leader()).isEqualTo(1);
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(
                                        CommandResult.of(
                                                        "cluster health -b "
                                                                + nodes.commands().bootstrap())
                                                .text())
                                .contains("If one cannot return"));

        try (var admin = nodes.clients().admin()) {
            admin.electLeaders(ElectionType.UNCLEAN, Set.of(ORDERS)).all().get();
        }

        assertThat(partition().leader()).isEqualTo(3);
        awaitIsrOf(2);
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(nodes.clients().readValues("orders", 0))
                                .isEqualTo(values(0, 15)));
    }
}
