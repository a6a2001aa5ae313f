package io.moldau.broker.api.records;

import static io.moldau.broker.api.HandlerFixture.call;
import static io.moldau.broker.api.HandlerFixture.error;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.partition.ReplicaManagerFixture;
import io.moldau.log.LogConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeleteRecordsHandlerTest {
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

    /// Matches Kafka 4.3.1.
    @ParameterizedTest
    @CsvSource({
        "delete, NONE",
        "'', NONE",
        "'compact,delete', NONE",
        "compact, POLICY_VIOLATION",
    })
    void rejectsDeletionOnlyForCompactOnlyTopics(String policy, Errors expected) {
        // given
        fixture.createTopic("t", 1, LogConfig.defaults().with("cleanup.policy", policy));
        var topic =
                new DeleteRecordsTopic()
                        .setName("t")
                        .setPartitions(List.of(new DeleteRecordsPartition().setOffset(0)));
        var request = new DeleteRecordsRequestData().setTimeoutMs(1_000).setTopics(List.of(topic));

        // when
        var response = call(new DeleteRecordsHandler(fixture.replicaManager(), null), 2, request);

        // then
        var partition = response.topics().iterator().next().partitions().iterator().next();
        assertThat(error(partition.errorCode())).isEqualTo(expected);
    }

    @Test
    void deletesNothingIfANodeWithBackupsCannotCatchUpWithTheMetadata() {
        fixture.createTopic("t", 1, LogConfig.defaults());
        var topic =
                new DeleteRecordsTopic()
                        .setName("t")
                        .setPartitions(List.of(new DeleteRecordsPartition().setOffset(0)));
        var request = new DeleteRecordsRequestData().setTimeoutMs(1_000).setTopics(List.of(topic));
        var handler =
                new DeleteRecordsHandler(
                        fixture.replicaManager(),
                        () ->
                                CompletableFuture.failedFuture(
                                        new IllegalStateException("no quorum")));

        var partition =
                call(handler, 2, request).topics().iterator().next().partitions().iterator().next();

        assertThat(error(partition.errorCode())).isEqualTo(Errors.REQUEST_TIMED_OUT);
    }
}
