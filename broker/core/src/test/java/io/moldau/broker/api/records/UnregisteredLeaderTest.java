package io.moldau.broker.api.records;

import static io.moldau.broker.api.HandlerFixture.call;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.partition.ReplicaManagerFixture;
import io.moldau.metadata.MetadataCommand;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The metadata still names a restarted node as the leader, but its log may have lost records that
/// its follower has.
class UnregisteredLeaderTest {
    private ReplicaManagerFixture fixture;

    @AfterEach
    void close() {
        fixture.close();
    }

    @BeforeEach
    void open(@TempDir Path directory) {
        fixture = new ReplicaManagerFixture(directory);
        fixture.register(ReplicaManagerFixture.OTHER_NODE, 9093);
        var replicas = List.of(ReplicaManagerFixture.NODE, ReplicaManagerFixture.OTHER_NODE);
        fixture.apply(
                new MetadataCommand.CreateTopic(
                        "t", Uuid.randomUuid(), -1, (short) -1, List.of(replicas), Map.of(), 0));
    }

    @Test
    void reportsNoEndOfAnEpoch() {
        var request = new OffsetForLeaderEpochRequestData();
        request.topics()
                .add(
                        new OffsetForLeaderTopic()
                                .setTopic("t")
                                .setPartitions(List.of(new OffsetForLeaderPartition())));

        var response = call(new OffsetForLeaderEpochHandler(fixture.replicaManager()), 4, request);

        assertThat(response.topics().find("t").partitions().getFirst().errorCode())
                .isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER.code());
    }

    @ParameterizedTest
    @ValueSource(longs = {-2, -1, 0})
    void listsNoOffset(long timestamp) {
        var topic =
                new ListOffsetsTopic()
                        .setName("t")
                        .setPartitions(List.of(new ListOffsetsPartition().setTimestamp(timestamp)));

        var response =
                call(
                        new ListOffsetsHandler(fixture.replicaManager()),
                        7,
                        new ListOffsetsRequestData().setReplicaId(-1).setTopics(List.of(topic)));

        assertThat(response.topics().getFirst().partitions().getFirst().errorCode())
                .isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER.code());
    }
}
