package io.moldau.broker.api.records;

import static io.moldau.broker.api.HandlerFixture.call;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.partition.ReplicaManagerFixture;
import io.moldau.broker.partition.append.AppendOptions;
import io.moldau.log.AppendResult;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class ListOffsetsHandlerTest {
    private static final int FIRST_WITH_EPOCHS = 4;

    @TempDir private Path directory;
    private ReplicaManagerFixture fixture;

    @BeforeEach
    void open() {
        fixture = new ReplicaManagerFixture(directory);
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    /// librdkafka uses v2, which has no leader epoch field.
    @ParameterizedTest
    @MethodSource("versions")
    void returnsTheLatestOffsetAtEveryVersion(int version) {
        // given
        fixture.createTopic("t", 1);
        append("t", ReplicaManagerFixture.batch("a"));
        var request =
                new ListOffsetsRequestData()
                        .setReplicaId(-1)
                        .setTopics(
                                List.of(
                                        new ListOffsetsTopic()
                                                .setName("t")
                                                .setPartitions(List.of(latest()))));

        // when
        var response = call(new ListOffsetsHandler(fixture.replicaManager()), version, request);

        // then
        var partition = response.topics().getFirst().partitions().getFirst();
        assertThat(partition.errorCode()).isZero();
        assertThat(partition.offset()).isEqualTo(1);
        if (version < FIRST_WITH_EPOCHS) {
            assertThat(partition.leaderEpoch()).isEqualTo(-1);
        }
    }

    @ParameterizedTest
    @CsvSource({"-3, 6", "-4, 7", "-5, 8", "-6, 10", "-7, 11"})
    void rejectsASpecialTimestampThatTheVersionDoesNotSupport(long timestamp, int version) {
        // given
        fixture.createTopic("t", 1);
        var query = latest().setTimestamp(timestamp);
        var request =
                new ListOffsetsRequestData()
                        .setReplicaId(-1)
                        .setTopics(
                                List.of(
                                        new ListOffsetsTopic()
                                                .setName("t")
                                                .setPartitions(List.of(query))));

        // when
        var response = call(new ListOffsetsHandler(fixture.replicaManager()), version, request);

        // then
        assertThat(response.topics().getFirst().partitions().getFirst().errorCode())
                .isEqualTo(Errors.UNSUPPORTED_VERSION.code());
    }

    static IntStream versions() {
        return IntStream.rangeClosed(
                ApiKeys.LIST_OFFSETS.oldestVersion(), ApiKeys.LIST_OFFSETS.latestVersion());
    }

    private void append(String topic, ByteBuffer batch) {
        var partition = fixture.partition(topic, 0);
        var appended = new CompletableFuture<AppendResult>();
        partition
                .shard()
                .execute(() ->
                        partition.append(
                                batch, new AppendOptions(true, 10_000, false), appended::complete));
        assertThat(appended.orTimeout(10, TimeUnit.SECONDS).join())
                .isInstanceOf(AppendResult.Appended.class);
    }

    private static ListOffsetsPartition latest() {
        return new ListOffsetsPartition()
                .setPartitionIndex(0)
                .setTimestamp(ListOffsetsRequest.LATEST_TIMESTAMP);
    }
}
