package io.moldau.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.api.TestConnection;
import io.moldau.broker.partition.ReplicaManagerFixture;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.AlterReassignments;
import io.moldau.metadata.MetadataCommand.Reassignment;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A consumer that sends no leader epoch fetches beyond this node's log end offset.
class OffsetOutOfRangeVerifierTest {
    private static final int BEFORE_LEADER_EPOCHS = 8;

    @TempDir private Path directory;

    private final TestConnection connection = new TestConnection();
    private ReplicaManagerFixture fixture;

    @BeforeEach
    void open() {
        fixture = new ReplicaManagerFixture(directory);
        fixture.markRegistered();
        fixture.register(ReplicaManagerFixture.OTHER_NODE, 9093);
        fixture.apply(
                new MetadataCommand.CreateTopic(
                        "t",
                        Uuid.randomUuid(),
                        1,
                        (short) 2,
                        List.of(
                                List.of(
                                        ReplicaManagerFixture.NODE,
                                        ReplicaManagerFixture.OTHER_NODE)),
                        Map.of(),
                        7));
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    @Test
    void aLeaderThatLearnsOfItsReplacementReturnsNotLeader() {
        var fetched =
                fetch(() -> {
                    var node = fixture.replicaManager().image().node(ReplicaManagerFixture.NODE);
                    fixture.apply(
                            new MetadataCommand.FenceNode(
                                    ReplicaManagerFixture.NODE,
                                    Objects.requireNonNull(node).nodeEpoch()));
                    return CompletableFuture.completedFuture(null);
                });

        assertThat(Errors.forCode(fetched.errorCode())).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void aLeaderThatLearnsThatItsReplicaWasRemovedReturnsNotLeader() {
        var move = new Reassignment("t", 0, List.of(ReplicaManagerFixture.OTHER_NODE));

        var fetched =
                fetch(() -> {
                    fixture.apply(new AlterReassignments(List.of(move), true));
                    return CompletableFuture.completedFuture(null);
                });

        assertThat(Errors.forCode(fetched.errorCode())).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void aLeaderThatCannotReachTheQuorumReturnsNotLeader() {
        var fetched =
                fetch(() ->
                        CompletableFuture.failedFuture(
                                new IllegalStateException("quorum unreachable")));

        assertThat(Errors.forCode(fetched.errorCode())).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void aLeaderThatTimesOutOnTheQuorumReturnsNotLeader() {
        var fetched = fetch(CompletableFuture::new);

        assertThat(Errors.forCode(fetched.errorCode())).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void aConfirmedLeaderReturnsOffsetOutOfRange() {
        var fetched = fetch(() -> CompletableFuture.completedFuture(null));

        assertThat(Errors.forCode(fetched.errorCode())).isEqualTo(Errors.OFFSET_OUT_OF_RANGE);
    }

    private PartitionData fetch(Supplier<CompletableFuture<?>> barrier) {
        var requested = new FetchPartition().setFetchOffset(99).setPartitionMaxBytes(1 << 20);
        var request =
                new FetchRequestData()
                        .setMaxBytes(1 << 20)
                        .setSessionEpoch(-1)
                        .setTopics(
                                List.of(
                                        new FetchTopic()
                                                .setTopic("t")
                                                .setPartitions(List.of(requested))));
        var response =
                FetchHandlers.over(fixture, barrier)
                        .handle(connection.context(ApiKeys.FETCH, BEFORE_LEADER_EPOCHS), request);
        await().until(() -> response.isDone() || connection.hasScheduled());
        connection.runScheduledTasks();
        return response.orTimeout(10, TimeUnit.SECONDS)
                .join()
                .responses()
                .getFirst()
                .partitions()
                .getFirst();
    }
}
