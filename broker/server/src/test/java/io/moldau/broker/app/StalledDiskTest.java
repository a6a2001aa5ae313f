package io.moldau.broker.app;

import static io.moldau.broker.app.DataFixture.consume;
import static io.moldau.broker.app.DataFixture.createAndFill;
import static io.moldau.broker.app.DataFixture.createTopic;
import static io.moldau.broker.app.DataFixture.produce;
import static io.moldau.broker.app.DataFixture.value;
import static io.moldau.broker.app.TestNodes.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.admin.model.SettingsModel.TopicSettingsPreviewRequest;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.disk.DataDir;
import io.moldau.broker.disk.DiskSpaceThresholds;
import io.moldau.broker.partition.PartitionStats;
import io.moldau.broker.storage.BlockedFileOperation;
import io.moldau.env.Disk;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.PartitionImage;
import io.moldau.testing.TestClients;
import java.io.PrintStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A hung disk is represented by its effect: the shard threads that write to it stay in a file
/// operation.
class StalledDiskTest {
    private static final String TOPIC = "orders";

    @TempDir Path root;

    /// Blocks the shards of the directory that holds a partition, until it is closed.
    private static final class HungDisk implements AutoCloseable {
        private final CompletableFuture<Void> released = new CompletableFuture<>();
        private final DataDir directory;

        HungDisk(BrokerNode node, int partition) {
            this(
                    node,
                    node.storage()
                            .replicaManager()
                            .logManager()
                            .directoryOf(new TopicPartition(TOPIC, partition)));
        }

        HungDisk(BrokerNode node, DataDir directory) {
            this.directory = directory;
            var replicas = node.storage().replicaManager();
            replicas.shardsOf(directory)
                    .forEach(shard ->
                            shard.execute(() -> BlockedFileOperation.during(released::join)));
        }

        @Override
        public void close() {
            released.complete(null);
        }
    }

    @Test
    void partitionOfAnotherDirectoryIsServed() throws Exception {
        try (var node = DataFixture.start(root.resolve("a"), root.resolve("b"))) {
            createAndFill(node, TOPIC, "before");

            try (var _ = new HungDisk(node, 0)) {
                produce(node, TOPIC, 1, "during");

                assertThat(consume(node, TOPIC, 1))
                        .containsExactly(value("before", TOPIC, 1), "during");
            }
        }
    }

    @Test
    void previewOfALowerRetentionCountsAPartitionOfABlockedShardAsAffected() throws Exception {
        try (var nodes = TestNodes.withApi(root, 1, Map.of())) {
            var api = nodes.api(1).withToken();
            api.createTopic(TOPIC, 1, 1, Map.of());
            var request = new TopicSettingsPreviewRequest(TOPIC, null, "retention.ms=7");
            assertThat(api.call(ApiRoutes.PREVIEW_TOPIC_CONFIGS, request).deletions()).isEmpty();
            produce(nodes.node(1), TOPIC, 0, "kept");
            var shard =
                    nodes.node(1)
                            .storage()
                            .replicaManager()
                            .leaderPartitionOrNull(new TopicPartition(TOPIC, 0))
                            .shard();

            shard.setBlocked(true);
            var deletions = api.call(ApiRoutes.PREVIEW_TOPIC_CONFIGS, request).deletions();
            shard.setBlocked(false);

            assertThat(deletions).singleElement().asString().contains("the amount is unknown");
        }
    }

    @Test
    void recreatedTopicKeepsItsRecordsWhileTheDeletionWaitsForADisk() throws Exception {
        try (var node = DataFixture.start(root.resolve("a"), root.resolve("b"))) {
            createAndFill(node, TOPIC, "old");

            try (var _ = new HungDisk(node, 0)) {
                DataFixture.delete(node, TOPIC);
                createTopic(node, new NewTopic(TOPIC, 2, (short) 1));
            }
            produce(node, TOPIC, 0, "new");

            assertThat(consume(node, TOPIC, 0)).containsExactly("new");
        }
    }

    @Test
    void recreatedTopicUsesAnotherDirectoryWhileTheOldOneHangs() throws Exception {
        try (var node = DataFixture.start(root.resolve("a"), root.resolve("b"))) {
            // given
            createAndFill(node, TOPIC, "old");
            Path oldLog;
            try (var disk = new HungDisk(node, 0)) {
                oldLog = disk.directory.root().resolve(TOPIC + "-0");
                await().atMost(TIMEOUT).until(() -> disk.directory.stalledMs() > 1_000);

                // when
                DataFixture.delete(node, TOPIC);
                createTopic(node, new NewTopic(TOPIC, 2, (short) 1));

                // then
                produce(node, TOPIC, 0, "during");
                assertThat(oldLog).exists();
            }
            await().atMost(TIMEOUT).until(() -> Files.notExists(oldLog));
            produce(node, TOPIC, 0, "after");
            assertThat(consume(node, TOPIC, 0)).containsExactly("during", "after");
        }
    }

    @Test
    void moveBetweenOtherDirectoriesDoesNotWaitForTheHungOne() throws Exception {
        var directories = logDirs(1, 3).toArray(Path[]::new);
        try (var node = DataFixture.start(Map.of("broker.stall.timeout.ms", "1000"), directories)) {
            createAndFill(node, TOPIC, "before");
            var logs = node.storage().replicaManager().logManager();
            var empty =
                    logs.directories().stream()
                            .filter(each -> logs.partitionsIn(each).isEmpty())
                            .findFirst()
                            .orElseThrow();
            var healthy = new TopicPartition(TOPIC, 1);

            try (var _ = new HungDisk(node, 0)) {
                node.storage().mover().move(new TopicPartition(TOPIC, 0), empty.root()).join();
                node.storage().mover().move(healthy, empty.root()).join();

                await().atMost(TIMEOUT).until(() -> empty.equals(logs.directoryOf(healthy)));
            }
        }
    }

    @Test
    void moveWaitsWhileItsTargetIsStalled() throws Exception {
        var settings = Map.of("broker.stall.timeout.ms", "20000");
        try (var node = DataFixture.start(settings, root.resolve("a"), root.resolve("b"))) {
            createAndFill(node, TOPIC, "before");
            var logs = node.storage().replicaManager().logManager();
            var moved = new TopicPartition(TOPIC, 1);
            var target = logs.directoryOf(new TopicPartition(TOPIC, 0));

            try (var _ = new HungDisk(node, target)) {
                await().atMost(TIMEOUT).until(() -> target.stalledMs() >= 600);
                node.storage().mover().move(moved, target.root()).join();

                await().atMost(TIMEOUT).until(() -> target.stalledMs() >= 2_000);
                assertThat(logs.directoryOf(moved)).isNotEqualTo(target);
            }
            await().atMost(TIMEOUT).until(() -> target.equals(logs.directoryOf(moved)));
        }
    }

    @Test
    void impairedNodeThatStillLeadsKeepsItsClientsDuringAShortStall() throws Exception {
        // given
        var settings = Map.of("broker.stall.timeout.ms", "1600");
        try (var nodes = TestNodes.threeWithLogDirs(root, settings, id -> logDirs(id, 1))) {
            nodes.allowOverdueRequests();
            var node = nodes.node(1);
            createTopic(node, new NewTopic(TOPIC, Map.of(0, List.of(1))));
            produce(node, TOPIC, 0, "before");
            var directory = node.storage().directories().getFirst();
            try (var _ = new HungDisk(node, directory)) {
                await().atMost(TIMEOUT).until(() -> !node.image().node(1).impairments().isEmpty());
                await().atMost(TIMEOUT).until(() -> !directory.isResponsive());
            }
            await().atMost(TIMEOUT).until(directory::isResponsive);

            // when
            try (var _ = new HungDisk(node, directory)) {
                await().atMost(TIMEOUT).until(() -> !directory.isResponsive());

                // then
                assertThat(directory.stalledMs()).isGreaterThanOrEqualTo(1_600);
            }
        }
    }

    @Test
    void singleNodeNamesItsStalledDirectory() throws Exception {
        var settings = Map.of("broker.stall.timeout.ms", "1000", "admin.listen", "127.0.0.1:0");
        try (var node = DataFixture.start(settings, root.resolve("a"));
                var http = HttpClient.newHttpClient()) {
            createAndFill(node, TOPIC, "before");

            try (var disk = new HungDisk(node, 0)) {
                for (var path : List.of("/readyz", "/api/v1/cluster")) {
                    var request =
                            HttpRequest.newBuilder(URI.create(node.adminUrl().orElseThrow() + path))
                                    .build();
                    await(path)
                            .atMost(TIMEOUT)
                            .untilAsserted(() ->
                                    assertThat(http.send(request, BodyHandlers.ofString()).body())
                                            .contains(
                                                    disk.directory
                                                            + " of node 1 has not responded"));
                }
            }
        }
    }

    @Test
    void stallIsStillMeasuredIfTheLogIsOnTheHungDisk() throws Exception {
        // given
        var original = System.err;
        try (var node = DataFixture.start(Map.of("broker.stall.timeout.ms", "1000"), root);
                var disk = new HungDisk(node, node.storage().directories().getFirst())) {
            // when
            System.setErr(
                    new PrintStream(original) {
                        @Override
                        public void write(byte[] line, int offset, int length) {
                            disk.released.join();
                        }
                    });

            // then
            await().atMost(TIMEOUT).until(() -> disk.directory.stalledMs() >= 4_000);
        } finally {
            System.setErr(original);
        }
    }

    /// The producer's own timeout is longer than the test's, so the node must end its request.
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void producerContinuesOnAnotherNode(int directories) throws Exception {
        // given
        var settings = Map.of("broker.stall.timeout.ms", "1000", "broker.recovery.time.ms", "1000");
        try (var nodes =
                        TestNodes.threeWithLogDirs(root, settings, id -> logDirs(id, directories));
                var producer = patientProducer(nodes.node(2))) {
            nodes.allowOverdueRequests();
            var replicas = List.of(1, 2, 3);
            createTopic(nodes.node(2), new NewTopic(TOPIC, Map.of(0, replicas, 1, replicas)));
            producer.send(new ProducerRecord<>(TOPIC, 0, null, "before")).get();

            // when
            try (var disk = new HungDisk(nodes.node(1), 0)) {
                producer.send(new ProducerRecord<>(TOPIC, 0, null, "during"))
                        .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);

                // then
                assertThat(partition(nodes.node(2), 0).isr()).doesNotContain(1);
                assertThat(partition(nodes.node(2), 1).isr().contains(1))
                        .isEqualTo(directories == 2);
                assertThat(nodes.node(2).image().node(1).describeImpairments())
                        .anyMatch(text -> text.contains(disk.directory.toString()));
                assertThat(PartitionStats.of(nodes.node(1).storage().replicaManager()))
                        .succeedsWithin(TIMEOUT);
            }
            await().atMost(TIMEOUT).until(() -> partition(nodes.node(2), 0).isr().contains(1));
            assertThat(consume(nodes.node(1), TOPIC, 0)).containsExactly("before", "during");
        }
    }

    @Test
    void replicaThatWasMovedAwayIsNotReportedWithItsFormerDirectory() throws Exception {
        try (var node = DataFixture.start(root.resolve("a"), root.resolve("b"))) {
            // given
            createAndFill(node, TOPIC, "before");
            var replicas = node.storage().replicaManager();
            var moved = new TopicPartition(TOPIC, 1);
            var source = replicas.logManager().directoryOf(moved);
            var target = replicas.logManager().directoryOf(new TopicPartition(TOPIC, 0));
            var formerShard = replicas.partition(moved).shard();
            node.storage().mover().move(moved, target.root()).get();
            await().atMost(TIMEOUT)
                    .until(() -> !replicas.partition(moved).shard().equals(formerShard));
            var broker = new LocalBroker(node::image, replicas, null, null, source.root());

            // when
            try (var _ = new HungDisk(node, source)) {
                var reported =
                        await().atMost(TIMEOUT)
                                .until(
                                        () ->
                                                broker.directories().stream()
                                                        .filter(report ->
                                                                report.path()
                                                                        .equals(
                                                                                source.root()
                                                                                        .toString()))
                                                        .toList(),
                                        reports -> !reports.isEmpty());

                // then
                assertThat(reported.getFirst().partitions())
                        .doesNotContain(new PartitionId(node.image().topic(TOPIC).id(), 1));
            }
        }
    }

    private List<Path> logDirs(int id, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> root.resolve("logs" + id + "-" + i))
                .toList();
    }

    private static KafkaProducer<String, String> patientProducer(BrokerNode bootstrap) {
        var settings =
                Map.<String, Object>of(
                        "bootstrap.servers",
                        "127.0.0.1:" + bootstrap.listeners().getFirst().port(),
                        "enable.metrics.push",
                        false,
                        "request.timeout.ms",
                        100_000);
        return TestClients.of(settings).producer();
    }

    private static PartitionImage partition(BrokerNode node, int index) {
        return node.image().partition(TOPIC, index);
    }

    @Test
    void shutdownClosesThePortsAndStopsWaitingForAStalledDisk() {
        var directory = DataDir.withoutLogs(root, Disk.system(), DiskSpaceThresholds.NONE, 0);
        var _ = directory.progress().begin();
        directory.progress().advance(0, 0);
        directory.progress().advance(60_000, 0);
        var diskResponds = new CompletableFuture<Void>();
        var arePortsClosed = new AtomicBoolean();

        boolean hasFinished =
                StalledShutdown.run(
                        diskResponds::join, List.of(directory), () -> arePortsClosed.set(true));
        diskResponds.complete(null);

        assertThat(hasFinished).isFalse();
        assertThat(arePortsClosed).isTrue();
    }
}
