package io.moldau.broker.group.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.group.MemoryGroupStore;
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

class NearMembersTest {
    private static final Uuid TOPIC = new Uuid(7, 7);

    private final MemoryGroupStore store =
            new MemoryGroupStore().withNode(2, "east").withNode(3, "west");
    private final ConsumerGroupSettings settings = ConsumerGroupSettings.defaults();
    private final ConsumerGroup group =
            ConsumerGroup.movedOver(
                    new ConsumerGroupImage("g", 0, 0, HashTreePMap.empty()), settings, 0);

    private Answer joins(String id, String rack, long nowMs) {
        var beat =
                new Heartbeat(
                        id,
                        Heartbeat.JOINING,
                        Optional.empty(),
                        Optional.of(rack),
                        60_000,
                        Optional.of(List.of("t")),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.of(Set.of()),
                        "client",
                        "/127.0.0.1");
        return group.heartbeat(beat, null, Topics.of(store.image()), settings, nowMs);
    }

    @Test
    void aMemberIsGivenWhatHasAReplicaInItsRack() {
        // given
        var replicas = List.of(List.of(2), List.of(3), List.of(2), List.of(3));
        store.apply(new CreateTopic("t", TOPIC, -1, (short) -1, replicas, Map.of(), 1));
        joins("anne", "west", 0);

        // when
        joins("bert", "east", 10_000);

        // then
        var shares = group.view().members();
        assertThat(shares.getFirst().target())
                .containsExactlyInAnyOrder(new PartitionId(TOPIC, 1), new PartitionId(TOPIC, 3));
        assertThat(shares.getLast().target())
                .containsExactlyInAnyOrder(new PartitionId(TOPIC, 0), new PartitionId(TOPIC, 2));
    }
}
