package io.moldau.broker.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.partition.PartitionsFixture;
import io.moldau.metadata.MetadataCommand;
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
class OutOfRangeTest {
    private static final int BEFORE_LEADER_EPOCHS = 8;

    @TempDir private Path folder;

    private final TestConnection connection = new TestConnection();
    private PartitionsFixture fixture;

    @BeforeEach
    void open() {
        fixture = new PartitionsFixture(folder);
        fixture.becomeKnown();
        fixture.register(PartitionsFixture.OTHER_NODE, 9093);
        fixture.decide(
                new MetadataCommand.CreateTopic(
                        "t",
                        Uuid.randomUuid(),
                        1,
                        (short) 2,
                        List.of(List.of(PartitionsFixture.NODE, PartitionsFixture.OTHER_NODE)),
                        Map.of(),
                        7));
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    @Test
    void aLeaderThatWasSucceededAndLearnsOfItOnlyNowSendsTheReaderAway() {
        var found =
                fetch(() -> {
                    var node = fixture.partitions().image().node(PartitionsFixture.NODE);
                    fixture.decide(
                            new MetadataCommand.FenceNode(
                                    PartitionsFixture.NODE,
                                    Objects.requireNonNull(node).nodeEpoch()));
                    return CompletableFuture.completedFuture(null);
                });

        assertThat(Errors.forCode(found.errorCode())).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void aLeaderThatIsCutOffSendsTheReaderAway() {
        var found =
                fetch(() -> CompletableFuture.failedFuture(new IllegalStateException("quorum unreachable")));

        assertThat(Errors.forCode(found.errorCode())).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void aLeaderThatWaitsInVainForTheQuorumSendsTheReaderAway() {
        var found = fetch(CompletableFuture::new);

        assertThat(Errors.forCode(found.errorCode())).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void aLeaderThatStillIsTheOneSaysThatTheOffsetIsOutOfRange() {
        var found = fetch(() -> CompletableFuture.completedFuture(null));

        assertThat(Errors.forCode(found.errorCode())).isEqualTo(Errors.OFFSET_OUT_OF_RANGE);
    }

    private PartitionData fetch(Supplier<CompletableFuture<?>> barrier) {
        var asked = new FetchPartition().setFetchOffset(99).setPartitionMaxBytes(1 << 20);
        var request =
                new FetchRequestData()
                        .setMaxBytes(1 << 20)
                        .setSessionEpoch(-1)
                        .setTopics(
                                List.of(
                                        new FetchTopic()
                                                .setTopic("t")
                                                .setPartitions(List.of(asked))));
        var answer =
                FetchHandlers.over(fixture, barrier)
                        .handle(connection.context(ApiKeys.FETCH, BEFORE_LEADER_EPOCHS), request);
        await().until(() -> answer.isDone() || connection.hasScheduled());
        connection.timePasses();
        return answer.orTimeout(10, TimeUnit.SECONDS)
                .join()
                .responses()
                .getFirst()
                .partitions()
                .getFirst();
    }
}
