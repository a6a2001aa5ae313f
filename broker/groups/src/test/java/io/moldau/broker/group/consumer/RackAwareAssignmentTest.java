package io.moldau.broker.group.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.group.InMemoryMetadataStore;
import io.moldau.metadata.ConsumerGroupImage;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.PartitionId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.pcollections.HashTreePMap;

class RackAwareAssignmentTest {
    private static final Uuid TOPIC = new Uuid(7, 7);

    private final InMemoryMetadataStore store =
            new InMemoryMetadataStore().withNode(2, "east").withNode(3, "west");
    private final ConsumerGroupSettings settings = ConsumerGroupSettings.defaults();
    private final ConsumerGroup group =
            ConsumerGroup.newOrUpgraded(
                    new ConsumerGroupImage("g", 0, 0, HashTreePMap.empty()), settings, 0);

    private ConsumerHeartbeatResult joins(String id, String rack, long nowMs) {
        var heartbeat =
                new ConsumerHeartbeat(
                        id,
                        ConsumerHeartbeat.JOINING,
                        Optional.empty(),
                        Optional.of(rack),
                        60_000,
                        Optional.of(List.of("t")),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.of(Set.of()),
                        "client",
                        "/127.0.0.1",
                        Optional.empty());
        return group.heartbeat(heartbeat, null, TopicsSnapshot.of(store.image()), settings, nowMs);
    }

    @Test
    void aMemberIsAssignedThePartitionsWithAReplicaInItsRack() {
        // given
        var replicas = List.of(List.of(2), List.of(3), List.of(2), List.of(3));
        store.apply(new CreateTopic("t", TOPIC, -1, (short) -1, replicas, Map.of(), 1));
        joins("anne", "west", 0);

        // when
        joins("bert", "east", 10_000);

        // then
        var members = group.view().members();
        assertThat(members.getFirst().target())
                .containsExactlyInAnyOrder(new PartitionId(TOPIC, 1), new PartitionId(TOPIC, 3));
        assertThat(members.getLast().target())
                .containsExactlyInAnyOrder(new PartitionId(TOPIC, 0), new PartitionId(TOPIC, 2));
    }
}
