package io.moldau.quorum;

import static io.moldau.metadata.Images.id;
import static io.moldau.metadata.Images.node;
import static io.moldau.metadata.Images.topic;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.moldau.metadata.GroupImage;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.MetadataCommand.SaveGroup;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.Outcome.NodeRegistered;
import io.moldau.metadata.Outcome.Rejected;
import io.moldau.metadata.Outcome.TopicPlaced;
import io.moldau.metadata.PartitionCommit;
import io.moldau.metadata.TopicCommits;
import io.moldau.quorum.common.QuorumConfig;
import io.moldau.quorum.common.QuorumStartException;
import io.moldau.quorum.common.QuorumUnavailableException;
import io.moldau.testing.LiveFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MetadataQuorumTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir Path temp;
    private QuorumConfig config;

    @BeforeEach
    void config() {
        config = QuorumConfig.of(temp.resolve("quorum"), 1);
    }

    private static Outcome submitAndWait(MetadataQuorum quorum, MetadataCommand command)
            throws Exception {
        return quorum.submit(command).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private static MetadataCommand commit(int partition, long offset) {
        return new CommitOffsets(
                "g",
                offset,
                -1,
                List.of(
                        new TopicCommits(
                                id(1),
                                "t",
                                List.of(new PartitionCommit(partition, offset, -1, "")))),
                -1);
    }

    private static MetadataCommand group(String name, int bytes) {
        var member =
                new GroupImage.Member(
                        "m",
                        null,
                        "c",
                        "/127.0.0.1",
                        1,
                        1,
                        ByteString.copyFrom(new byte[bytes]),
                        ByteString.EMPTY);
        return new SaveGroup(
                new GroupImage(name, 1, "consumer", "range", "m", 0, List.of(member)), -1);
    }

    @Test
    void generatesAClusterIdAtTheFirstStartAndKeepsIt() {
        String generated;
        try (var quorum = MetadataQuorum.start(config)) {
            generated = quorum.image().clusterId();
            assertThat(generated).hasSize(22);
            assertThat(quorum.image().controllerId()).isEqualTo(1);
        }
        try (var quorum =
                MetadataQuorum.start(
                        config.withGroup(new QuorumConfig.Group.Standalone(generated)))) {
            assertThat(quorum.image().clusterId()).isEqualTo(generated);
        }
    }

    @Test
    void acceptsAnyStringAsClusterId() {
        try (var quorum =
                MetadataQuorum.start(
                        config.withGroup(new QuorumConfig.Group.Standalone("not a uuid")))) {
            assertThat(quorum.image().clusterId()).isEqualTo("not a uuid");
        }
    }

    @Test
    void rejectsDataOfAnotherCluster() {
        MetadataQuorum.start(config.withGroup(new QuorumConfig.Group.Standalone("first"))).close();

        assertThatThrownBy(() ->
                        MetadataQuorum.start(
                                config.withGroup(new QuorumConfig.Group.Standalone("second"))))
                .isInstanceOf(QuorumStartException.class)
                .hasMessageContaining("data of cluster first")
                .hasMessageContaining("cluster second");
    }

    @Test
    void rejectsDataOfAnotherNode() {
        MetadataQuorum.start(config).close();

        assertThatThrownBy(() -> MetadataQuorum.start(QuorumConfig.of(config.dir(), 2)))
                .isInstanceOf(QuorumStartException.class)
                .hasMessageContaining("data of node 1");
    }

    @Test
    void rejectsADirectoryInUse() {
        try (var quorum = MetadataQuorum.start(config)) {
            assertThatThrownBy(() -> MetadataQuorum.start(config))
                    .isInstanceOf(QuorumStartException.class)
                    .hasMessageContaining("in use by another process");
            assertThat(quorum.image().clusterId()).isNotEmpty();
        }
    }

    @Test
    void aCommandIsVisibleWhenItsFutureCompletes() throws Exception {
        try (var quorum = MetadataQuorum.start(config)) {
            assertThat(submitAndWait(quorum, node(1, 1, null))).isEqualTo(new NodeRegistered(1));
            var placed = submitAndWait(quorum, topic("t", 1, 3, 1));

            assertThat(placed).isEqualTo(new TopicPlaced(quorum.image().topic("t")));
            assertThat(submitAndWait(quorum, topic("t", 2, 3, 1)))
                    .isEqualTo(
                            new Rejected(Errors.TOPIC_ALREADY_EXISTS, "Topic 't' already exists."));
            submitAndWait(quorum, commit(2, 42));
            assertThat(quorum.offsets().get("g", "t", 2).offset()).isEqualTo(42);
        }
    }

    @Test
    void keepsAcknowledgedCommandsAcrossARestart() throws Exception {
        try (var quorum = MetadataQuorum.start(config)) {
            submitAndWait(quorum, node(1, 1, null));
            submitAndWait(quorum, topic("t", 1, 3, 1));
            submitAndWait(quorum, commit(0, 7));
        }
        try (var quorum = MetadataQuorum.start(config)) {
            assertThat(quorum.image().topic("t").partitions()).hasSize(3);
            assertThat(quorum.offsets().get("g", "t", 0).offset()).isEqualTo(7);
            assertThat(submitAndWait(quorum, node(1, 2, null))).isEqualTo(new NodeRegistered(2));
        }
    }

    @Test
    void appliesCommandsInSubmissionOrderAndBatchesThem() throws Exception {
        try (var quorum = MetadataQuorum.start(config)) {
            submitAndWait(quorum, node(1, 1, null));
            submitAndWait(quorum, topic("t", 1, 1, 1));
            long before = quorum.image().appliedIndex();
            var waiting = new ArrayList<CompletableFuture<Outcome>>();
            for (int offset = 1; offset <= 5000; offset++) {
                waiting.add(quorum.submit(commit(0, offset)));
            }
            CompletableFuture.allOf(waiting.toArray(CompletableFuture[]::new))
                    .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);

            assertThat(quorum.offsets().get("g", "t", 0).offset()).isEqualTo(5000);
            assertThat(quorum.image().appliedIndex() - before).isLessThan(2500);
        }
    }

    @Test
    void publishesEveryImageThatDiffersInOrder() throws Exception {
        try (var quorum = MetadataQuorum.start(config)) {
            var seen = new ConcurrentLinkedQueue<Integer>();
            quorum.onPublished((_, after) -> seen.add(after.topics().size()));
            submitAndWait(quorum, node(1, 1, null));
            submitAndWait(quorum, topic("t", 1, 1, 1));
            submitAndWait(quorum, commit(0, 1)); // Does not change the image.
            submitAndWait(quorum, topic("u", 2, 1, 1));

            assertThat(seen).containsExactly(0, 1, 2);
        }
    }

    @Test
    void takesSnapshotsAndKeepsItsLogSmall() throws Exception {
        try (var quorum =
                MetadataQuorum.start(
                        QuorumConfigs.withSnapshotsEvery(20, config.dir(), config.nodeId()))) {
            for (int i = 0; i < 40; i++) {
                submitAndWait(quorum, group("g" + i % 4, 500_000));
            }
            await().atMost(TIMEOUT)
                    .ignoreException(NoSuchFileException.class)
                    .untilAsserted(() -> {
                        assertThat(bytesOf("log_")).isLessThan(9_000_000);
                        assertThat(count("snapshot.")).isBetween(1L, 4L); // Includes the MD5 files.
                    });
        }
        try (var quorum = MetadataQuorum.start(config)) {
            assertThat(quorum.image().groupIds()).containsExactlyInAnyOrder("g0", "g1", "g2", "g3");
        }
    }

    @Test
    void appliesCommandsWhileASnapshotIsWritten() throws Exception {
        try (var quorum =
                MetadataQuorum.start(
                        QuorumConfigs.withSnapshotsEvery(20, config.dir(), config.nodeId()))) {
            submitAndWait(quorum, node(1, 1, null));
            submitAndWait(quorum, topic("t", 1, 1, 1));
            var offsets = List.of(new PartitionCommit(0, 5, -1, ""));
            submitAndWait(
                    quorum,
                    new CommitOffsets(
                            "g", 0, -1, List.of(new TopicCommits(id(1), "t", offsets)), -1));

            // The snapshot cannot read the group's offsets while they are being visited.
            quorum.offsets()
                    .forEach(
                            "g",
                            (_, _, _) -> {
                                for (int i = 2; i <= 50; i++) {
                                    assertThat(quorum.submit(topic("t" + i, i, 1, 1)))
                                            .succeedsWithin(TIMEOUT);
                                }
                            });

            await().atMost(TIMEOUT)
                    .until(() -> count("snapshot.") == 4); // Two, with their MD5 files.
        }
        try (var quorum = MetadataQuorum.start(config)) {
            assertThat(quorum.image().topics()).hasSize(50);
            assertThat(quorum.offsets().all("g")).hasSize(1);
        }
    }

    @Test
    void takesASnapshotEarlyWhenTheStateIsSmall() throws Exception {
        // given: a small state, and 1.5 MB of log in a few entries.
        try (var quorum = MetadataQuorum.start(config)) {
            for (int i = 0; i < 15; i++) {
                submitAndWait(quorum, group("g", 100_000));
            }

            // then
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(count("snapshot.")).isPositive());
        }
    }

    private long bytesOf(String prefix) throws IOException {
        long bytes = 0;
        for (var file : LiveFiles.list(config.dir())) {
            bytes += file.getFileName().toString().startsWith(prefix) ? Files.size(file) : 0;
        }
        return bytes;
    }

    private long count(String prefix) throws IOException {
        return LiveFiles.list(config.dir()).stream()
                .filter(file -> file.getFileName().toString().startsWith(prefix))
                .count();
    }

    @Test
    void acceptsALargeCommandAndRejectsOneThatIsTooLarge() throws Exception {
        try (var quorum = MetadataQuorum.start(config)) {
            assertThat(submitAndWait(quorum, group("large", 8_000_000)))
                    .isEqualTo(new Outcome.Done());
            var tooLarge = new MetadataCommand.SetClusterId("x".repeat(8 << 20));
            assertThat(submitAndWait(quorum, tooLarge))
                    .isInstanceOfSatisfying(
                            Rejected.class,
                            rejected ->
                                    assertThat(rejected.error())
                                            .isEqualTo(Errors.MESSAGE_TOO_LARGE));
            assertThat(quorum.image().groupIds()).containsExactly("large");
        }
    }

    @Test
    void reportsItsStatus() throws Exception {
        try (var quorum = MetadataQuorum.start(config)) {
            submitAndWait(quorum, node(1, 1, null));
            var status = quorum.status();

            assertThat(status.leaderId()).isEqualTo(1);
            assertThat(status.leaderEpoch()).isPositive();
            assertThat(status.highWatermark()).isPositive();
            assertThat(status.observers()).isEmpty();
            assertThat(status.voters())
                    .singleElement()
                    .satisfies(voter -> {
                        assertThat(voter.id()).isEqualTo(1);
                        assertThat(voter.logEndOffset()).isGreaterThan(status.highWatermark());
                    });
        }
    }

    @Test
    void failsCommandsOnceClosed() {
        var quorum = MetadataQuorum.start(config);
        quorum.close();

        assertThat(quorum.submit(node(1, 1, null)))
                .failsWithin(TIMEOUT)
                .withThrowableThat()
                .withCauseInstanceOf(QuorumUnavailableException.class);
    }

    @Test
    void reportsAFailureWhenItsLogCannotBeWritten() throws Exception {
        try (var quorum = MetadataQuorum.start(config)) {
            var failure = new CompletableFuture<String>();
            quorum.onFailure(failure::complete);
            Files.delete(CrashFiles.file(config.dir(), "log_inprogress"));

            // Write more than one segment, so that rolling the deleted open segment fails.
            var last = quorum.submit(group("g0", 1_900_000));
            for (int i = 1; i < 6; i++) {
                last = quorum.submit(group("g" + i, 1_900_000));
            }

            assertThat(failure).succeedsWithin(TIMEOUT).asString().contains("metadata");
            assertThat(last)
                    .failsWithin(TIMEOUT)
                    .withThrowableThat()
                    .withCauseInstanceOf(QuorumUnavailableException.class);
            assertThat(quorum.submit(node(1, 1, null))).failsWithin(TIMEOUT);
        }
    }
}
