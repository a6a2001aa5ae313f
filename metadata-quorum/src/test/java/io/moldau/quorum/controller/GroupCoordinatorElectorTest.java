package io.moldau.quorum.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.Images;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.MetadataCommand.LeaveIsr;
import io.moldau.metadata.PartitionImage;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.internals.Topic;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Node 2 leads both topics, and node 3 is a follower.
class GroupCoordinatorElectorTest extends ControllerFixture {
    private static final String OFFSETS = Topic.GROUP_METADATA_TOPIC_NAME;

    @BeforeEach
    void createTopics() {
        elected(Images.cluster(3));
        var replicas = List.of(List.of(2, 3));
        apply(new CreateTopic(OFFSETS, Images.id(1), -1, (short) -1, replicas, Map.of(), 0));
        apply(new CreateTopic("orders", Images.id(2), -1, (short) -1, replicas, Map.of(), 0));
    }

    @Test
    void aLaggingFollowerTakesOverTheGroupsImmediately() {
        apply(Images.isr(Images.id(1), 0, image, 2));
        apply(Images.isr(Images.id(2), 0, image, 2));
        apply(Images.fence(2, image));

        advance(100, open(1), open(3));

        assertThat(leader(OFFSETS)).isEqualTo(3);
        assertThat(leader("orders")).isEqualTo(PartitionImage.NO_LEADER);
    }

    @Test
    void aFollowerWithACorruptLogTakesOverTheGroupsImmediately() {
        int leaderEpoch = image.partition(OFFSETS, 0).leaderEpoch();
        apply(new LeaveIsr(3, Images.epoch(3, image), Images.id(1), 0, leaderEpoch, true));
        apply(Images.fence(2, image));

        advance(100, open(1), open(3));

        assertThat(leader(OFFSETS)).isEqualTo(3);
    }

    @Test
    void afterAllReplicasWereDownTheLastLeaderHasASessionTimeoutToReturn() {
        apply(Images.fence(3, image));
        apply(Images.fence(2, image));
        long first = open(1);
        advance(100, first);
        apply(Images.unfence(3, image));
        long third = open(3);

        advance(SETTINGS.sessionTimeoutMs() - 100, first, third);
        assertThat(leader(OFFSETS)).isEqualTo(PartitionImage.NO_LEADER);

        advance(100, first, third);
        assertThat(leader(OFFSETS)).isEqualTo(3);
    }

    private int leader(String topic) {
        return image.partition(topic, 0).leader();
    }
}
