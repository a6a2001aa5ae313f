package io.moldau.metadata.share;

import io.moldau.metadata.share.SharePartitionImage.Range;
import io.moldau.metadata.share.SharePartitionImage.State;
import io.moldau.proto.link.ShareGroupCopy;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.NullMarked;

/// Converts the state of share groups to and from the form in which a standby copies it. That has
/// no members and no epochs, which belong to one cluster.
@NullMarked
public final class ShareGroupCopies {
    private ShareGroupCopies() {}

    public static ShareGroupCopy of(ShareGroupImage group) {
        var copy = ShareGroupCopy.newBuilder().setGroup(group.groupId());
        group.topics()
                .forEach((topicId, partitions) ->
                        partitions.forEach(
                                (index, state) -> copy.addPartitions(of(topicId, index, state))));
        return copy.build();
    }

    private static ShareGroupCopy.Partition of(Uuid topicId, int index, SharePartitionImage state) {
        var copy =
                ShareGroupCopy.Partition.newBuilder()
                        .setTopicId(topicId.toString())
                        .setPartition(index)
                        .setStartOffset(state.startOffset());
        for (var range : state.ranges()) {
            copy.addRangesBuilder()
                    .setLength(range.length())
                    .setState(copyOf(range.state()))
                    .setDeliveryCount(range.deliveryCount());
        }
        return copy.build();
    }

    public static SharePartitionImage stateOf(ShareGroupCopy.Partition copy, long stateEpoch) {
        var ranges =
                copy.getRangesList().stream()
                        .map(range ->
                                new Range(
                                        range.getLength(),
                                        stateOf(range.getState()),
                                        range.getDeliveryCount()))
                        .toList();
        return new SharePartitionImage(
                stateEpoch, SharePartitionImage.NO_LEADER_EPOCH, copy.getStartOffset(), ranges);
    }

    private static ShareGroupCopy.State copyOf(State state) {
        return switch (state) {
            case AVAILABLE -> ShareGroupCopy.State.AVAILABLE;
            case FINISHED -> ShareGroupCopy.State.FINISHED;
            case REJECTED -> ShareGroupCopy.State.REJECTED;
            case EXHAUSTED -> ShareGroupCopy.State.EXHAUSTED;
        };
    }

    private static State stateOf(ShareGroupCopy.State state) {
        return switch (state) {
            case AVAILABLE, UNRECOGNIZED -> State.AVAILABLE;
            case FINISHED -> State.FINISHED;
            case REJECTED -> State.REJECTED;
            case EXHAUSTED -> State.EXHAUSTED;
        };
    }
}
