package io.moldau.broker.api;

import static io.moldau.broker.api.AdminRig.call;
import static io.moldau.broker.api.AdminRig.error;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.partition.PartitionsFixture;
import io.moldau.log.LogConfig;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeleteRecordsHandlerTest {
    @TempDir private Path folder;
    private PartitionsFixture fixture;

    @BeforeEach
    void open() {
        fixture = new PartitionsFixture(folder);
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
    void onlyWhatIsCompactedAndNeverDeletedKeepsItsRecords(String policy, Errors expected) {
        // given
        fixture.createTopic("t", 1, LogConfig.defaults().with("cleanup.policy", policy));
        var topic =
                new DeleteRecordsTopic()
                        .setName("t")
                        .setPartitions(List.of(new DeleteRecordsPartition().setOffset(0)));
        var request = new DeleteRecordsRequestData().setTimeoutMs(1_000).setTopics(List.of(topic));

        // when
        var answer = call(new DeleteRecordsHandler(fixture.partitions()), 2, request);

        // then
        var partition = answer.topics().iterator().next().partitions().iterator().next();
        assertThat(error(partition.errorCode())).isEqualTo(expected);
    }
}
