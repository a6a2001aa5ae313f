package io.moldau.metadata;

import com.google.protobuf.ByteString;
import io.moldau.metadata.MetadataCommand.ChangeConsumerGroup;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/// A group of KIP-848 as its coordinator last saved it: what a new coordinator starts from.
///
/// Who is to have which partition in the end is not kept. It is worked out again from who has what.
///
/// @param epoch grows whenever members, subscriptions or topics change
/// @param stateTimestampMs when the group last got its first member or lost its last one; offset
///   expiry starts from it
/// @param members by their id
public record ConsumerGroupImage(
        String groupId, int epoch, long stateTimestampMs, PMap<String, Member> members) {

    /// @param instanceId `group.instance.id` of a static member, or `null`
    /// @param topics subscribed by name
    /// @param topicRegex subscribed by a regular expression, or `null`
    /// @param assignor the one that the member asks for, or `null`
    /// @param epoch the group's epoch that the member has come to; below 0 for a static member that
    ///   is away for a while
    /// @param previousEpoch the one before: an answer may have been lost
    /// @param partitions those that nobody else may have, be it that the member is asked to let go
    ///   of them
    /// @param classic what a member has that speaks the classic protocol; `null` for all others
    /// @param assignmentEpochs the member epoch in which each of `partitions` was assigned
    ///   (KIP-1251); empty if an older node wrote the member
    public record Member(
            String memberId,
            @Nullable String instanceId,
            @Nullable String rackId,
            String clientId,
            String clientHost,
            int rebalanceTimeoutMs,
            List<String> topics,
            @Nullable String topicRegex,
            @Nullable String assignor,
            int epoch,
            int previousEpoch,
            Set<PartitionId> partitions,
            @Nullable Classic classic,
            Map<PartitionId, Integer> assignmentEpochs) {}

    /// What a member says of itself in JoinGroup.
    public record Classic(int sessionTimeoutMs, List<Protocol> protocols) {}

    /// One way to assign that a member offers, with what the assignor needs to know of it.
    public record Protocol(String name, ByteString metadata) {}

    static ConsumerGroupImage empty(String groupId) {
        return new ConsumerGroupImage(groupId, 0, 0, HashTreePMap.empty());
    }

    ConsumerGroupImage with(ChangeConsumerGroup change) {
        var changed =
                change.isWhole()
                        ? HashTreePMap.<String, Member>empty()
                        : members.minusAll(change.removed());
        for (var member : change.changed()) {
            changed = changed.plus(member.memberId(), member);
        }
        return new ConsumerGroupImage(groupId, change.epoch(), change.stateTimestampMs(), changed);
    }
}
