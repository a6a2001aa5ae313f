package io.moldau.broker.app;

import static io.moldau.broker.app.DataFixture.admin;
import static io.moldau.broker.app.DataFixture.consume;
import static io.moldau.broker.app.DataFixture.copy;
import static io.moldau.broker.app.DataFixture.createTopic;
import static io.moldau.broker.app.DataFixture.delete;
import static io.moldau.broker.app.DataFixture.produce;
import static io.moldau.broker.app.DataFixture.records;
import static io.moldau.broker.app.DataFixture.remove;
import static io.moldau.broker.app.DataFixture.strays;
import static io.moldau.broker.app.DataFixture.value;
import static io.moldau.broker.app.TestNodes.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.moldau.metadata.PartitionImage;
import io.moldau.testing.LiveFiles;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Three real nodes, one of which restarts after the cluster or its own directories have changed.
class ReturningNodeTest {
    @TempDir Path root;
    private final List<Path> moreLogDirs = new ArrayList<>();
    private InProcessNodes nodes;

    @BeforeEach
    void startCluster() throws IOException {
        nodes = TestNodes.threeWithLogDirs(root, Map.of(), this::logDirs);
    }

    @AfterEach
    void stopCluster() {
        nodes.close();
    }

    private Path logs(int id) {
        return root.resolve("logs" + id);
    }

    private List<Path> logDirs(int id) {
        return Stream.concat(Stream.of(logs(id)), moreLogDirs.stream()).toList();
    }

    private Path metadata(int id) {
        return root.resolve("metadata" + id);
    }

    private PartitionImage partition(String topic) {
        return nodes.node(1).image().topic(topic).partitions().getFirst();
    }

    private void fill(String topic, Integer... replicas) throws Exception {
        createTopic(
                nodes.node(1),
                new NewTopic(topic, Map.of(0, List.of(replicas)))
                        .configs(Map.of("min.insync.replicas", "1")));
        produce(nodes.node(1), topic, 0, value("own", topic, 0));
        for (int id : replicas) {
            await().atMost(TIMEOUT).until(() -> records(logs(id)).contains(value("own", topic, 0)));
        }
    }

    @Test
    void deletesReplicasThatWereDeletedOrReassignedWhileItWasDown() throws Exception {
        fill("kept", 1, 3);
        fill("deleted", 1, 3);
        fill("moved", 1, 3);
        nodes.stop(3);
        delete(nodes.node(1), "deleted");
        createTopic(nodes.node(1), new NewTopic("deleted", Map.of(0, List.of(1, 3))));
        try (var admin = admin(nodes.node(1))) {
            var target = Optional.of(new NewPartitionReassignment(List.of(1, 2)));
            admin.alterPartitionReassignments(Map.of(new TopicPartition("moved", 0), target))
                    .all()
                    .get();
            await().atMost(TIMEOUT)
                    .until(() ->
                            admin.listPartitionReassignments().reassignments().get().isEmpty());
        }

        nodes.start(3);
        nodes.stop(3);

        assertThat(records(logs(3)))
                .contains(value("own", "kept", 0))
                .doesNotContain(value("own", "deleted", 0), value("own", "moved", 0));
        assertThat(strays(logs(3))).isEmpty();
    }

    @Test
    @Tag(Tier.FULL)
    void deletesATopicWhoseDeletionItLearnsFromASnapshot() throws Exception {
        fill("deleted", 1, 3);
        nodes.stop(3);
        delete(nodes.node(1), "deleted");
        commitOffsetsUntilTheLogIsPurged();
        assertThat(hasMetadataFile(3, "snapshot\\..*")).isFalse();

        nodes.start(3);
        nodes.stop(3);

        assertThat(hasMetadataFile(3, "snapshot\\..*")).isTrue();
        assertThat(records(logs(3))).doesNotContain(value("own", "deleted", 0));
        assertThat(strays(logs(3))).isEmpty();
    }

    private void commitOffsetsUntilTheLogIsPurged() throws Exception {
        int partitions = 50;
        createTopic(nodes.node(1), new NewTopic("filler", partitions, (short) 1));
        var offsets = new HashMap<TopicPartition, OffsetAndMetadata>();
        for (int i = 0; i < partitions; i++) {
            offsets.put(
                    new TopicPartition("filler", i), new OffsetAndMetadata(0, "x".repeat(4000)));
        }
        var firstSegment = "log_(inprogress_0|0-.*)";
        try (var admin = admin(nodes.node(1))) {
            await().atMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(1))
                    .ignoreExceptions()
                    .until(() -> {
                        admin.alterConsumerGroupOffsets("filler", offsets).all().get();
                        return !hasMetadataFile(1, firstSegment)
                                && !hasMetadataFile(2, firstSegment);
                    });
        }
    }

    private boolean hasMetadataFile(int id, String pattern) throws IOException {
        return LiveFiles.list(metadata(id)).stream()
                .anyMatch(path -> path.getFileName().toString().matches(pattern));
    }

    /// Creates `orders` on nodes 3 and 2. Both must have a record before it is acknowledged.
    private void createOrders() throws Exception {
        createTopic(
                nodes.node(1),
                new NewTopic("orders", Map.of(0, List.of(3, 2)))
                        .configs(Map.of("min.insync.replicas", "2")));
        produce(nodes.node(1), "orders", 0, "first");
    }

    /// Stops node 2 and then node 3, which leaves the quorum without a majority.
    private void stopWithNode3AsLastLeader() {
        nodes.stop(2);
        await().atMost(TIMEOUT).until(() -> partition("orders").isr().equals(List.of(3)));
        nodes.kill(3);
    }

    private void assertNode3IsNotElected() {
        nodes.start(3);
        await().atMost(TIMEOUT).until(() -> isUnfencedAsItself(3));
        assertThat(partition("orders").leader()).isEqualTo(PartitionImage.NO_LEADER);
        nodes.start(2);
        await().atMost(TIMEOUT).until(() -> partition("orders").isr().size() == 2);
    }

    private boolean isUnfencedAsItself(int id) {
        var node = nodes.node(1).image().node(id);
        return !node.fenced() && node.nodeEpoch() == nodes.node(id).image().node(id).nodeEpoch();
    }

    @Test
    void createsNothingInTheMountPointOfAnUnmountedDisk() throws Exception {
        nodes.stop(3);
        moreLogDirs.add(root.resolve("second-disk"));
        nodes.start(3);
        await().atMost(TIMEOUT).until(() -> isUnfencedAsItself(3));
        createOrders();
        assertThat(logs(3).resolve("orders-0")).exists();
        var disk = Files.move(logs(3), root.resolve("disk"));
        Files.createDirectory(logs(3));

        await().atMost(TIMEOUT).until(() -> partition("orders").isr().equals(List.of(2)));
        nodes.stop(3);

        assertThat(logs(3)).isEmptyDirectory();
        Files.delete(logs(3));
        Files.move(disk, logs(3));
        nodes.start(3);
        await().atMost(TIMEOUT).until(() -> partition("orders").isr().size() == 2);
        assertThat(consume(nodes.node(1), "orders", 0)).containsExactly("first");
    }

    @Test
    @Tag(Tier.FULL)
    void isNotElectedIfItsPartitionDirectoryHasDisappeared() throws Exception {
        createOrders();
        stopWithNode3AsLastLeader();

        remove(logs(3).resolve("orders-0"));

        assertNode3IsNotElected();
        assertThat(consume(nodes.node(1), "orders", 0)).containsExactly("first");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag(Tier.FULL)
    void leadsItsIntactReplicasAlthoughItHasLostAnother(boolean losesDisk) throws Exception {
        // given
        nodes.stop(3);
        moreLogDirs.add(root.resolve("second-disk"));
        nodes.start(3);
        await().atMost(TIMEOUT).until(() -> isUnfencedAsItself(3));
        createTopic(
                nodes.node(1),
                new NewTopic("orders", Map.of(0, List.of(3, 2), 1, List.of(3, 2)))
                        .configs(Map.of("min.insync.replicas", "2")));
        produce(nodes.node(1), "orders", 0, "first");
        produce(nodes.node(1), "orders", 1, "first");
        int lost = Files.exists(logs(3).resolve("orders-0")) ? 1 : 0;
        var lostLog = moreLogDirs.getFirst().resolve("orders-" + lost);
        assertThat(lostLog).exists();
        nodes.stop(2);
        await().atMost(TIMEOUT)
                .until(() ->
                        nodes.node(1).image().topic("orders").partitions().stream()
                                .allMatch(each -> each.isr().equals(List.of(3))));
        nodes.kill(3);

        // when
        remove(losesDisk ? lostLog.getParent() : lostLog);
        nodes.start(3);
        await().atMost(TIMEOUT).until(() -> isUnfencedAsItself(3));

        // then
        var image = nodes.node(1).image();
        assertThat(image.partition("orders", 1 - lost).leader()).isEqualTo(3);
        assertThat(image.partition("orders", lost).leader()).isEqualTo(PartitionImage.NO_LEADER);
    }

    @Test
    @Tag(Tier.FULL)
    void isRejectedIfAllOfItsDirectoriesAreFromAnEarlierStop() throws Exception {
        createOrders();
        nodes.stop(3);
        copy(logs(3), root.resolve("old-logs"));
        copy(metadata(3), root.resolve("old-metadata"));
        nodes.start(3);
        await().atMost(TIMEOUT).until(() -> partition("orders").isr().size() == 2);
        produce(nodes.node(1), "orders", 0, "second");
        nodes.stop(3);

        copy(root.resolve("old-logs"), logs(3));
        copy(root.resolve("old-metadata"), metadata(3));

        assertThatThrownBy(() -> nodes.start(3)).hasMessageContaining("has run with generation");
        remove(metadata(3).resolve("quorum"));
        Files.delete(logs(3).resolve("meta.properties"));
        nodes.start(3);
        await().atMost(TIMEOUT).until(() -> partition("orders").isr().size() == 2);
        assertThat(consume(nodes.node(1), "orders", 0)).containsExactly("first", "second");
    }

    @Test
    @Tag(Tier.FULL)
    void isRejectedIfAllOfItsDirectoriesAreFromEarlierInTheSameRun() throws Exception {
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> {
                    copy(logs(3), root.resolve("old-logs"));
                    copy(metadata(3), root.resolve("old-metadata"));
                });
        createOrders();
        nodes.stop(3);

        copy(root.resolve("old-logs"), logs(3));
        copy(root.resolve("old-metadata"), metadata(3));

        assertThatThrownBy(() -> nodes.start(3)).hasMessageContaining("its log ends before offset");
    }

    private void restartLastLeaderWithAnEmptyDisk() throws Exception {
        fill("orders", 3, 2);
        var checkpoint = logs(2).resolve("replication-offset-checkpoint");
        await().atMost(TIMEOUT)
                .until(() ->
                        Files.exists(checkpoint)
                                && Files.readString(checkpoint).contains("orders 0 1"));
        nodes.stop(2);
        nodes.stop(3);
        remove(logs(3));
        nodes.start(3);
        await().atMost(TIMEOUT).until(() -> isUnfencedAsItself(3));
        assertThat(partition("orders").leader()).isEqualTo(PartitionImage.NO_LEADER);
    }

    @Test
    @Tag(Tier.FULL)
    void anUncleanElectionPrefersTheFollowerToTheLastLeadersEmptyDisk() throws Exception {
        restartLastLeaderWithAnEmptyDisk();
        nodes.start(2);
        await().atMost(TIMEOUT).until(() -> isUnfencedAsItself(2));

        nodes.commands().run("partitions elect orders --unclean");

        await().atMost(TIMEOUT).until(() -> partition("orders").isr().size() == 2);
        assertThat(consume(nodes.node(1), "orders", 0)).containsExactly(value("own", "orders", 0));
        assertThat(strays(logs(2))).isEmpty();
    }

    @Test
    @Tag(Tier.FULL)
    void aFollowerKeepsItsRecordsAfterAnUncleanElectionOfTheEmptyDisk() throws Exception {
        restartLastLeaderWithAnEmptyDisk();

        try (var admin = admin(nodes.node(1))) {
            admin.electLeaders(ElectionType.UNCLEAN, Set.of(new TopicPartition("orders", 0)))
                    .all()
                    .get();
        }
        produce(nodes.node(1), "orders", 0, "after the loss");
        nodes.start(2);

        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> records(logs(2)).contains("after the loss"));
        assertThat(strays(logs(2))).containsExactly("orders-0");
        assertThat(records(logs(2))).contains(value("own", "orders", 0));
    }
}
