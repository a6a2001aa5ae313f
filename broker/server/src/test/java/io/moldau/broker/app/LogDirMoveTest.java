package io.moldau.broker.app;

import static io.moldau.broker.app.DataFixture.consume;
import static io.moldau.broker.app.DataFixture.createTopic;
import static io.moldau.broker.app.DataFixture.produce;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.moldau.env.Clock;
import io.moldau.env.Disk;
import io.moldau.env.FreePorts;
import io.moldau.metadata.CordonedLogDirs;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeReplicaLogDirsResult.ReplicaLogDirInfo;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.LogDirNotFoundException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// AlterReplicaLogDirs and `cordoned.log.dirs` on a node with two directories.
class LogDirMoveTest {
    private static final String TOPIC = "orders";
    private static final TopicPartitionReplica REPLICA = new TopicPartitionReplica(TOPIC, 0, 1);
    private static final String THROTTLE = "replica.alter.log.dirs.io.max.bytes.per.second";
    private static final String CORDONED = "cordoned.log.dirs";

    @TempDir Path root;
    private Path first;
    private Path second;
    private BrokerNode node;
    private Admin admin;

    @BeforeEach
    void start() {
        first = root.resolve("first");
        second = root.resolve("second");
        node = DataFixture.start(first, second);
        admin = DataFixture.admin(node);
    }

    @AfterEach
    void stop() {
        admin.close();
        node.close();
    }

    private void createInFirst(Map<String, String> configs) throws Exception {
        assertThatThrownBy(() -> move(first))
                .hasCauseInstanceOf(UnknownTopicOrPartitionException.class);
        createTopic(node, new NewTopic(TOPIC, 1, (short) 1).configs(configs));
        awaitIn(first);
    }

    private void move(Path directory) throws Exception {
        admin.alterReplicaLogDirs(Map.of(REPLICA, directory.toString())).all().get();
    }

    private ReplicaLogDirInfo location() throws Exception {
        return admin.describeReplicaLogDirs(List.of(REPLICA)).all().get().get(REPLICA);
    }

    private static void eventually(Callable<Boolean> condition) {
        await().pollInterval(Duration.ofMillis(10)).atMost(Duration.ofSeconds(60)).until(condition);
    }

    private void awaitIn(Path directory) {
        eventually(() -> directory.toString().equals(location().getCurrentReplicaLogDir()));
    }

    private void set(String name, Object value) throws Exception {
        var change =
                new AlterConfigOp(
                        new ConfigEntry(name, value.toString()), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(
                        Map.of(
                                new ConfigResource(ConfigResource.Type.BROKER, "1"),
                                List.of(change)))
                .all()
                .get();
    }

    private KafkaProducer<String, String> producer(Map<String, Object> more) {
        var settings = new HashMap<>(more);
        settings.put("bootstrap.servers", "127.0.0.1:" + node.listeners().getFirst().port());
        return TestClients.of(settings).producer();
    }

    private static boolean hasFuture(Path directory) {
        return Disk.system().list(directory).stream().anyMatch(name -> name.endsWith("-future"));
    }

    @Test
    void recordsThatAwaitAFlushAreAcknowledgedAcrossMoves() throws Exception {
        createInFirst(Map.of("flush.messages", "1"));
        var sent = new ArrayList<String>();
        var sends = new ArrayList<Future<RecordMetadata>>();

        try (var producer = producer(Map.of("linger.ms", 0, "batch.size", 100))) {
            for (var directory : List.of(second, first, second)) {
                for (int i = 0; i < 40; i++) {
                    sent.add("value-" + sent.size());
                    sends.add(producer.send(new ProducerRecord<>(TOPIC, sent.getLast())));
                }
                move(directory);
                awaitIn(directory);
            }
            for (var send : sends) {
                send.get(20, TimeUnit.SECONDS);
            }
        }

        assertThat(consume(node, TOPIC, 0)).isEqualTo(sent);
        assertThat(first.resolve("orders-0")).doesNotExist();
        eventually(() -> isOnAShardOfItsDirectory(node));
    }

    @Test
    @Tag(Tier.FULL)
    void theLeaderAndTheFollowerOfACompactedTopicMoveWithoutAnElection() throws Exception {
        stop();
        var settings = new HashMap<>(Map.of("log.cleaner.backoff.ms", "20"));
        settings.put("cluster.listen", "127.0.0.1:" + FreePorts.next());
        node = DataFixture.start(settings, first, second);
        admin = DataFixture.admin(node);
        settings.put("cluster.join", settings.remove("cluster.listen"));
        try (var follower =
                        DataFixture.start(settings, root.resolve("third"), root.resolve("fourth"));
                var producer = producer(Map.of())) {
            eventually(() -> admin.describeCluster().nodes().get().size() == 2);
            createTopic(
                    node,
                    new NewTopic(TOPIC, Map.of(0, List.of(1, 2)))
                            .configs(
                                    Map.of(
                                            "cleanup.policy",
                                            "compact",
                                            "segment.bytes",
                                            "1048576",
                                            "min.insync.replicas",
                                            "2",
                                            "min.cleanable.dirty.ratio",
                                            "0.01")));
            var sends = new ArrayList<Future<RecordMetadata>>();

            for (int round = 0; round < 4; round++) {
                var targets =
                        Map.of(
                                REPLICA,
                                node.dataDirs().get(round % 2).toString(),
                                new TopicPartitionReplica(TOPIC, 0, 2),
                                follower.dataDirs().get(round % 2).toString());
                for (int key = 0; key < 300; key++) {
                    sends.add(
                            producer.send(
                                    new ProducerRecord<>(
                                            TOPIC, "key-" + key, round + "x".repeat(5_000))));
                }
                sends.get(sends.size() - 250).get();
                admin.alterReplicaLogDirs(targets).all().get();
                eventually(() ->
                        targets.values().stream()
                                .allMatch(path -> Files.exists(Path.of(path, "orders-0"))));
            }

            for (int i = 0; i < sends.size(); i++) {
                assertThat(sends.get(i).get(60, TimeUnit.SECONDS).offset()).isEqualTo(i);
            }
            assertThat(consume(node, TOPIC, 0))
                    .filteredOn(value -> value.startsWith("3"))
                    .hasSize(300);
            eventually(() -> isOnAShardOfItsDirectory(node) && isOnAShardOfItsDirectory(follower));
            var latest =
                    admin.listOffsets(Map.of(new TopicPartition(TOPIC, 0), OffsetSpec.latest()))
                            .all()
                            .get();
            assertThat(latest.values())
                    .singleElement()
                    .satisfies(end -> assertThat(end.leaderEpoch()).contains(0));
        }
    }

    @Test
    @Tag(Tier.FULL)
    void abortedAndOpenTransactionsKeepTheirOutcome() throws Exception {
        createInFirst(Map.of());
        try (var producer = producer(Map.of("transactional.id", "billing"))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(TOPIC, "aborted")).get();
            producer.abortTransaction();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(TOPIC, "before")).get();

            move(second);
            awaitIn(second);

            producer.send(new ProducerRecord<>(TOPIC, "after")).get();
            producer.commitTransaction();
        }
        eventually(
                () -> consume(node, TOPIC, 0, "read_committed").equals(List.of("before", "after")));
    }

    @Test
    @Tag(Tier.FULL)
    void aThrottledMoveIsVisibleAndContinuesAfterARestart() throws Exception {
        createInFirst(Map.of());
        produce(node, TOPIC, 0, "x".repeat(1_000));
        set(THROTTLE, 1);
        move(second);

        stop();
        start();

        assertThat(location().getCurrentReplicaLogDir()).isEqualTo(first.toString());
        assertThat(location().getFutureReplicaLogDir()).isEqualTo(second.toString());
        set(THROTTLE, 1_000_000);
        awaitIn(second);
        assertThat(consume(node, TOPIC, 0)).containsExactly("x".repeat(1_000));
    }

    @Test
    @Tag(Tier.FULL)
    void aRequestForTheCurrentDirectoryOrADeletionEndsAMove() throws Exception {
        createInFirst(Map.of());
        produce(node, TOPIC, 0, "x".repeat(1_000));
        set(THROTTLE, 1);
        move(second);
        assertThat(hasFuture(second)).isTrue();

        move(first);

        assertThat(location().getFutureReplicaLogDir()).isNull();
        assertThat(hasFuture(second)).isFalse();
        move(second);
        DataFixture.delete(node, TOPIC);
        eventually(() -> !hasFuture(second));
        assertThat(DataFixture.strays(first, second)).isEmpty();
    }

    @Test
    void aCordonedDirectoryReceivesNoReplicas() throws Exception {
        set(CORDONED, second);

        createTopic(node, new NewTopic(TOPIC, 4, (short) 1));

        eventually(() ->
                IntStream.range(0, 4).allMatch(i -> Files.exists(first.resolve(TOPIC + "-" + i))));
        assertThatThrownBy(() -> move(second))
                .hasCauseInstanceOf(InvalidReplicaAssignmentException.class);
        assertThatThrownBy(() -> move(root)).hasCauseInstanceOf(LogDirNotFoundException.class);
        var directories = admin.describeLogDirs(List.of(1)).allDescriptions().get().get(1);
        assertThat(directories.get(first.toString()).isCordoned()).isFalse();
        assertThat(directories.get(second.toString()).isCordoned()).isTrue();
        assertThatThrownBy(() -> set(CORDONED, root))
                .hasMessageContaining("which is not in log.dirs");
    }

    @Test
    @Tag(Tier.FULL)
    void aNodeWithOnlyCordonedDirectoriesReceivesNoPartitions() throws Exception {
        set(CORDONED, first + "," + second);

        assertThatThrownBy(() -> createTopic(node, new NewTopic(TOPIC, 1, (short) 1)))
                .hasCauseInstanceOf(InvalidReplicationFactorException.class);

        set(CORDONED, first);
        createTopic(node, new NewTopic(TOPIC, 1, (short) 1));
        awaitIn(second);
    }

    private void moveAndWait(Path directory) throws Exception {
        move(directory);
        awaitIn(directory);
        eventually(() -> isOnAShardOfItsDirectory(node));
    }

    private static boolean isOnAShardOfItsDirectory(BrokerNode host) {
        var replicas = host.storage().replicaManager();
        var name = new TopicPartition(TOPIC, 0);
        return replicas.shardsOf(replicas.logManager().directoryOf(name))
                .contains(replicas.partition(name).shard());
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "all"})
    @Tag(Tier.FULL)
    void aProducerWithoutRetriesLosesAndReordersNothingWhileTheShardChanges(String acks)
            throws Exception {
        createInFirst(Map.of());
        var moving = new AtomicBoolean(true);
        var sent = new ArrayList<String>();
        try (var producer =
                producer(
                        Map.of(
                                "acks",
                                acks,
                                "enable.idempotence",
                                false,
                                "retries",
                                0,
                                "linger.ms",
                                0,
                                "batch.size",
                                100))) {
            var sender =
                    CompletableFuture.runAsync(
                            () -> {
                                while (moving.get()) {
                                    sent.add("value-" + sent.size());
                                    var _ =
                                            producer.send(
                                                    new ProducerRecord<>(TOPIC, sent.getLast()));
                                    if (sent.size() % 20 == 0) {
                                        producer.flush();
                                    }
                                }
                            },
                            Thread::startVirtualThread);
            try {
                for (var directory : List.of(second, first, second, first)) {
                    moveAndWait(directory);
                }
            } finally {
                moving.set(false);
                sender.get();
            }
        }

        eventually(() -> consume(node, TOPIC, 0).equals(sent));
    }

    @Test
    @Tag(Tier.FULL)
    void aShareConsumerKeepsItsRecordsWhileTheShardChanges() throws Exception {
        // given
        createInFirst(Map.of());
        produce(node, TOPIC, 0, "job");
        var reset =
                new AlterConfigOp(
                        new ConfigEntry("share.auto.offset.reset", "earliest"),
                        AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(
                        Map.of(
                                new ConfigResource(ConfigResource.Type.GROUP, "workers"),
                                List.of(reset)))
                .all()
                .get();
        Map<String, Object> settings =
                Map.of(
                        "bootstrap.servers",
                        "127.0.0.1:" + node.listeners().getFirst().port(),
                        "group.id",
                        "workers");
        try (var consumer = TestClients.of(settings).shareConsumer()) {
            consumer.subscribe(List.of(TOPIC));
            await().pollInSameThread()
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> !consumer.poll(Duration.ofMillis(500)).isEmpty());

            // when
            moveAndWait(second);

            // then
            assertThat(consumer.commitSync().values()).containsExactly(Optional.empty());
        }
    }

    @Test
    @Tag(Tier.FULL)
    void uploadsContinueOnTheNewShard() throws Exception {
        // given
        stop();
        node =
                DataFixture.start(
                        Map.of(
                                "remote.storage.url",
                                Files.createDirectory(root.resolve("store")).toUri().toString(),
                                "remote.log.manager.task.interval.ms",
                                "100"),
                        first,
                        second);
        admin = DataFixture.admin(node);
        createInFirst(Map.of("remote.storage.enable", "true", "segment.bytes", "1048576"));
        var topicId = node.image().topic(TOPIC).id();

        // when
        for (var directory : List.of(second, first, second)) {
            for (int i = 0; i < 3; i++) {
                produce(node, TOPIC, 0, "x".repeat(600_000));
            }
            moveAndWait(directory);
        }
        produce(node, TOPIC, 0, "x".repeat(600_000));

        // then
        eventually(() -> node.image().tieredLogs().log(topicId, 0).getEndOffset() == 9);
        assertThat(consume(node, TOPIC, 0)).hasSize(10);
    }

    @Test
    void theClusterKnowsANodesCordonedDirectoriesBeforeItServesClients() throws Exception {
        var wasCordoned = new AtomicBoolean();
        var options =
                new StartOptions(
                        () -> {},
                        true,
                        (router, image) -> {
                            wasCordoned.set(CordonedLogDirs.coverNode(image.get(), 1));
                            return router;
                        });
        stop();
        var settings = DataFixture.settings(Map.of(CORDONED, "*"), first, second);

        node = InProcessNodes.startNode(settings, List.of(), Clock.system(), options);

        assertThat(wasCordoned).isTrue();
    }

    @Test
    void aNewNodeWithOnlyCordonedDirectoriesRejectsItsFirstTopic() throws Exception {
        try (var cordoned = DataFixture.start(Map.of(CORDONED, "*"), root.resolve("new"))) {
            assertThat(CordonedLogDirs.coverNode(cordoned.image(), 1)).isTrue();
            assertThatThrownBy(() -> createTopic(cordoned, new NewTopic(TOPIC, 1, (short) 1)))
                    .hasCauseInstanceOf(InvalidReplicationFactorException.class);
        }
    }
}
