package io.moldau.metadata.share.command;

import io.moldau.metadata.MetadataCommand.AlterShareOffsets;
import io.moldau.metadata.MetadataCommand.ChangeShareGroup;
import io.moldau.metadata.MetadataCommand.SaveSharePartitions;
import io.moldau.metadata.MetadataCommand.ShareCommand;
import io.moldau.metadata.share.ShareGroupChange;
import io.moldau.metadata.share.ShareGroupImage;
import io.moldau.metadata.share.SharePartitionImage;
import io.moldau.metadata.share.SharePartitionImage.Range;
import io.moldau.metadata.share.SharePartitionImage.State;
import io.moldau.metadata.share.SharePartitionKey;
import io.moldau.metadata.share.SharePartitionUpdate;
import io.moldau.metadata.share.ShareStartOffset;
import io.moldau.proto.metadata.Command;
import io.moldau.proto.share.AlterOffsets;
import io.moldau.proto.share.ChangeGroup;
import io.moldau.proto.share.Group;
import io.moldau.proto.share.Member;
import io.moldau.proto.share.PartitionState;
import io.moldau.proto.share.RangeState;
import io.moldau.proto.share.SavePartitions;
import io.moldau.proto.share.TopicId;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/// Converts share groups and their commands to and from their protobuf messages.
public final class ShareGroupCodec {
    private ShareGroupCodec() {}

    public static void encode(ShareCommand command, Command.Builder proto) {
        switch (command) {
            case ChangeShareGroup(var change, var coordinatorEpoch) ->
                    proto.getChangeShareGroupBuilder()
                            .setGroup(change.groupId())
                            .setEpoch(change.epoch())
                            .addAllChanged(
                                    change.changed().stream().map(ShareGroupCodec::encode).toList())
                            .addAllRemoved(change.removed())
                            .addAllTopics(
                                    change.topics().stream().map(ShareGroupCodec::encode).toList())
                            .setCoordinatorEpoch(coordinatorEpoch);
            case AlterShareOffsets alter -> proto.setAlterShareOffsets(encode(alter));
            case SaveSharePartitions save -> proto.setSaveSharePartitions(encode(save));
        }
    }

    public static ChangeShareGroup decode(ChangeGroup proto) {
        var change =
                new ShareGroupChange(
                        proto.getGroup(),
                        proto.getEpoch(),
                        proto.getChangedList().stream().map(ShareGroupCodec::decode).toList(),
                        List.copyOf(proto.getRemovedList()),
                        proto.getTopicsList().stream().map(ShareGroupCodec::decode).toList());
        return new ChangeShareGroup(change, proto.getCoordinatorEpoch());
    }

    private static AlterOffsets encode(AlterShareOffsets alter) {
        var proto =
                AlterOffsets.newBuilder()
                        .setGroup(alter.group())
                        .setCoordinatorEpoch(alter.coordinatorEpoch());
        for (var start : alter.offsets()) {
            proto.addOffsetsBuilder()
                    .setTopicId(encode(start.topicId()))
                    .setPartition(start.partition())
                    .setOffset(start.offset());
        }
        alter.deletedTopics().forEach(topicId -> proto.addDeletedTopics(encode(topicId)));
        return proto.build();
    }

    public static AlterShareOffsets decode(AlterOffsets proto) {
        var offsets = new ArrayList<ShareStartOffset>(proto.getOffsetsCount());
        for (var start : proto.getOffsetsList()) {
            offsets.add(
                    new ShareStartOffset(
                            decode(start.getTopicId()), start.getPartition(), start.getOffset()));
        }
        return new AlterShareOffsets(
                proto.getGroup(),
                offsets,
                proto.getDeletedTopicsList().stream().map(ShareGroupCodec::decode).toList(),
                proto.getCoordinatorEpoch());
    }

    private static SavePartitions encode(SaveSharePartitions save) {
        var proto = SavePartitions.newBuilder();
        for (var update : save.updates()) {
            var key = update.key();
            proto.addUpdates(
                    SavePartitions.Update.newBuilder()
                            .setGroup(key.groupId())
                            .setState(encode(key.topicId(), key.partition(), update.state())));
        }
        return proto.build();
    }

    public static SaveSharePartitions decode(SavePartitions proto) {
        var updates = new ArrayList<SharePartitionUpdate>(proto.getUpdatesCount());
        for (var update : proto.getUpdatesList()) {
            var state = update.getState();
            var key =
                    new SharePartitionKey(
                            update.getGroup(), decode(state.getTopicId()), state.getPartition());
            updates.add(new SharePartitionUpdate(key, decode(state)));
        }
        return new SaveSharePartitions(updates);
    }

    /// Sorts the members and partitions, so that equal groups are encoded as equal bytes.
    public static Group encode(ShareGroupImage group) {
        var proto = Group.newBuilder().setGroup(group.groupId()).setEpoch(group.epoch());
        new TreeMap<>(group.members()).values().forEach(member -> proto.addMembers(encode(member)));
        for (var topic : new TreeMap<>(group.topics()).entrySet()) {
            new TreeMap<>(topic.getValue())
                    .forEach((index, state) ->
                            proto.addPartitions(encode(topic.getKey(), index, state)));
        }
        return proto.build();
    }

    public static ShareGroupImage decode(Group proto) {
        var members = proto.getMembersList().stream().map(ShareGroupCodec::decode).toList();
        var groupId = proto.getGroup();
        var change = new ShareGroupChange(groupId, proto.getEpoch(), members, List.of(), List.of());
        var group = ShareGroupImage.empty(groupId).withMembers(change);
        for (var state : proto.getPartitionsList()) {
            group = group.with(decode(state.getTopicId()), state.getPartition(), decode(state));
        }
        return group;
    }

    private static Member encode(ShareGroupImage.Member member) {
        var proto =
                Member.newBuilder()
                        .setMemberId(member.memberId())
                        .setClientId(member.clientId())
                        .setClientHost(member.clientHost())
                        .addAllTopics(member.topics());
        if (member.rackId() != null) {
            proto.setRackId(member.rackId());
        }
        return proto.build();
    }

    private static ShareGroupImage.Member decode(Member proto) {
        return new ShareGroupImage.Member(
                proto.getMemberId(),
                proto.hasRackId() ? proto.getRackId() : null,
                proto.getClientId(),
                proto.getClientHost(),
                List.copyOf(proto.getTopicsList()));
    }

    private static PartitionState encode(Uuid topicId, int partition, SharePartitionImage state) {
        var proto =
                PartitionState.newBuilder()
                        .setTopicId(encode(topicId))
                        .setPartition(partition)
                        .setStateEpoch(state.stateEpoch())
                        .setLeaderEpoch(state.leaderEpoch())
                        .setStartOffset(state.startOffset());
        for (var range : state.ranges()) {
            proto.addLengths(range.length())
                    .addStates(encode(range.state()))
                    .addDeliveryCounts(range.deliveryCount());
        }
        return proto.build();
    }

    private static SharePartitionImage decode(PartitionState proto) {
        var ranges = new Range[proto.getLengthsCount()];
        for (int i = 0; i < ranges.length; i++) {
            ranges[i] =
                    new Range(
                            proto.getLengths(i),
                            decode(proto.getStates(i)),
                            proto.getDeliveryCounts(i));
        }
        return new SharePartitionImage(
                proto.getStateEpoch(),
                proto.getLeaderEpoch(),
                proto.getStartOffset(),
                List.of(ranges));
    }

    private static RangeState encode(State state) {
        return switch (state) {
            case AVAILABLE -> RangeState.AVAILABLE;
            case FINISHED -> RangeState.FINISHED;
            case REJECTED -> RangeState.REJECTED;
            case EXHAUSTED -> RangeState.EXHAUSTED;
        };
    }

    private static State decode(RangeState state) {
        return switch (state) {
            case AVAILABLE -> State.AVAILABLE;
            case FINISHED -> State.FINISHED;
            case REJECTED -> State.REJECTED;
            case EXHAUSTED -> State.EXHAUSTED;
            case UNRECOGNIZED ->
                    throw new IllegalArgumentException(
                            "unknown record state: it was written by a newer version of Moldau");
        };
    }

    private static TopicId encode(Uuid id) {
        return TopicId.newBuilder()
                .setHigh(id.getMostSignificantBits())
                .setLow(id.getLeastSignificantBits())
                .build();
    }

    private static Uuid decode(TopicId id) {
        return new Uuid(id.getHigh(), id.getLow());
    }
}
