package io.moldau.metadata.decision;

import static io.moldau.metadata.Images.after;
import static io.moldau.metadata.Images.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.CommittedOffsetRows;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.Images;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.MetadataCommand.RegisterNode;
import io.moldau.metadata.OffsetAndMetadata;
import io.moldau.metadata.OffsetTable;
import io.moldau.metadata.PartitionCommit;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.TopicCommits;
import io.moldau.metadata.TopicImage;
import io.moldau.metadata.decision.ClusterRecovery.Copy;
import io.moldau.metadata.decision.ClusterRecovery.Risk;
import io.moldau.metadata.decision.OffsetRecovery.GroupOffset;
import io.moldau.metadata.share.ShareGroupImage;
import io.moldau.metadata.share.ShareGroupsImage;
import io.moldau.metadata.share.SharePartitionImage;
import io.moldau.metadata.share.SharePartitionImage.Range;
import io.moldau.metadata.share.SharePartitionImage.State;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterRecoveryTest {
    private static final Uuid NEW_DIRECTORY = id(77);

    /// Node 1 is an in-sync follower of partition 0, is out of sync in 1, and has no replica of 2.
    private static ClusterImage cluster(String topic) {
        var assignment = List.of(List.of(2, 1), List.of(2, 1), List.of(2, 3));
        var partitions =
                assignment.stream()
                        .map(replicas -> PartitionImage.created(2, replicas, replicas))
                        .toList();
        var image =
                new ImageEdit(Images.cluster(3))
                        .put(new TopicImage(id(1), topic, partitions))
                        .build();
        return after(Images.isr(id(1), 1, image, 2), image);
    }

    private static ClusterRecovery.Result recover(ClusterImage image, Integer... rejoining) {
        return ClusterRecovery.recover(image, 1, NEW_DIRECTORY, Set.of(rejoining), 0);
    }

    private static ClusterImage started(
            int nodeId, Uuid directory, boolean clean, ClusterImage image) {
        var registered =
                after(
                        new RegisterNode(
                                nodeId,
                                id(500 + nodeId),
                                directory,
                                List.of(),
                                null,
                                null,
                                FeatureLevel.NEWEST,
                                Long.MAX_VALUE,
                                clean),
                        image);
        return after(Images.unfence(nodeId, registered), registered);
    }

    private static List<Integer> leaders(String topic, ClusterImage image) {
        return image.topic(topic).partitions().stream().map(PartitionImage::leader).toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theSurvivorLeadsEveryPartitionThatItHas(boolean cleanShutdown) {
        var result = recover(cluster("t"));

        assertThat(result.risks())
                .containsExactly(
                        new Risk("t", 1, Copy.OUT_OF_SYNC, List.of(2, 1)),
                        new Risk("t", 2, Copy.NONE, List.of(2, 3)));
        assertThat(leaders("t", started(1, NEW_DIRECTORY, cleanShutdown, result.image())))
                .containsExactly(1, 1, -1);
    }

    @Test
    void aPartitionWaitsForTheRejoiningNodeThatWasInSync() {
        var result = recover(cluster("t"), 2);
        var withEmptyNode =
                started(3, id(33), false, started(1, NEW_DIRECTORY, true, result.image()));

        assertThat(result.risks()).isEmpty();
        assertThat(leaders("t", withEmptyNode)).containsExactly(1, -1, -1);
        assertThat(leaders("t", started(2, id(22), false, withEmptyNode))).containsExactly(1, 2, 2);
    }

    /// The group `g` has committed offset 10 in each partition, and the local logs end at 4.
    private static OffsetRecovery.Result recoverOffsets(ClusterImage image, Integer... rejoining) {
        var commits =
                IntStream.range(0, 3)
                        .mapToObj(index -> new PartitionCommit(index, 10, 0, ""))
                        .toList();
        var offsets = new OffsetTable();
        offsets.apply(
                new CommitOffsets("g", 0, -1, List.of(new TopicCommits(id(1), "t", commits)), -1),
                image);
        return OffsetRecovery.recover(
                recover(image, rejoining),
                offsets,
                1,
                Set.of(rejoining),
                (_, _, limit) -> OptionalLong.of(Math.min(limit, 4)));
    }

    private static GroupOffset offset(String group, int partition, long offset, long newOffset) {
        return new GroupOffset(group, new TopicPartition("t", partition), offset, newOffset);
    }

    @Test
    void anExpiredOffsetIsLoweredAndStaysExpired() {
        var image = cluster("t");
        var offsets = new OffsetTable();
        var expired = new OffsetAndMetadata(10, 0, "", 0, OffsetAndMetadata.EXPIRED, id(1));
        offsets.restore("g", "t", id(1), CommittedOffsetRows.of(0, expired));

        OffsetRecovery.recover(
                        recover(image), offsets, 1, Set.of(), (_, _, _) -> OptionalLong.of(4))
                .commits()
                .forEach(commit -> offsets.apply(commit, image));

        assertThat(offsets.expired().get("g", "t", 0).offset()).isEqualTo(4);
        assertThat(offsets.groups()).isEmpty();
    }

    @Test
    void offsetsAreLoweredToTheEndOfTheSurvivingLog() {
        var result = recoverOffsets(cluster("t"));

        assertThat(result.lowered())
                .containsExactly(
                        offset("g", 0, 10, 4), offset("g", 1, 10, 4), offset("g", 2, 10, 0));
        assertThat(result.unchecked()).isEmpty();
    }

    @Test
    void offsetsStayIfARejoiningNodeWasInSync() {
        var result = recoverOffsets(cluster("t"), 2);

        assertThat(result.lowered()).containsExactly(offset("g", 0, 10, 4));
        assertThat(result.unchecked()).isEmpty();
    }

    @Test
    void offsetsAreReportedIfOnlyAnOutOfSyncRejoiningNodeHasThePartition() {
        var image = after(Images.isr(id(1), 2, cluster("t"), 2), cluster("t"));

        assertThat(recoverOffsets(image, 3).unchecked()).containsExactly(offset("g", 2, 10, 10));
    }

    @Test
    void aShareGroupForgetsTheDeliveriesOfLostRecords() {
        var ranges =
                List.of(
                        new Range(1, State.AVAILABLE, 1),
                        new Range(5, State.FINISHED, 1),
                        new Range(1, State.AVAILABLE, 2));
        var group =
                ShareGroupImage.empty("s").with(id(1), 1, new SharePartitionImage(1, 0, 1, ranges));
        var image =
                new ImageEdit(cluster("t")).shareGroups(ShareGroupsImage.EMPTY.with(group)).build();

        var result = recoverOffsets(image);

        assertThat(result.lowered()).contains(offset("s", 1, 8, 4));
        assertThat(result.image().shareGroups().group("s").partitions(id(1)).get(1))
                .isEqualTo(
                        new SharePartitionImage(
                                1,
                                0,
                                1,
                                List.of(ranges.getFirst(), new Range(2, State.FINISHED, 1))));
    }

    @Test
    void everyGroupHasACoordinator() {
        var topic = Topic.GROUP_METADATA_TOPIC_NAME;

        var result = recover(cluster(topic));

        assertThat(leaders(topic, started(1, NEW_DIRECTORY, true, result.image()))).containsOnly(1);
    }

    @Test
    void epochsAndProducerIdsExceedThoseThatTheLostQuorumAssignedLater() {
        var copy =
                after(new MetadataCommand.InitProducerId("payments", 1_000, null, 0), cluster("t"));
        var lost = after(Images.fence(2, copy), copy);
        lost = started(2, id(1002), true, lost);
        lost = after(new MetadataCommand.AllocateProducerIds(2, Images.epoch(2, lost)), lost);

        var recovered = recover(copy).image();

        assertThat(recovered.partition("t", 0).leaderEpoch())
                .isGreaterThan(lost.partition("t", 0).leaderEpoch());
        assertThat(recovered.partition("t", 0).partitionEpoch())
                .isGreaterThan(lost.partition("t", 0).partitionEpoch());
        assertThat(Images.epoch(1, recovered)).isGreaterThan(Images.epoch(2, lost));
        assertThat(recovered.transactions().get("payments").producer().producerId())
                .isGreaterThan(lost.parts().nextProducerId())
                .isLessThan(recovered.parts().nextProducerId());
        assertThat(recovered.featureLevel()).isEqualTo(copy.featureLevel());
        assertThat(recovered.isNew()).as("an upgrade is not finalized early").isFalse();
    }
}
