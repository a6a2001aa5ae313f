package io.moldau.broker.offsetstopic;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ConsumerGroupImage;
import io.moldau.metadata.GroupImage;
import io.moldau.metadata.OffsetAndMetadata;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.message.ConsumerProtocolAssignment;
import org.apache.kafka.common.message.ConsumerProtocolSubscription;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.coordinator.group.generated.GroupMetadataValue;
import org.apache.kafka.coordinator.group.generated.GroupMetadataValue.MemberMetadata;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;

/// Encodes the values of `__consumer_offsets`. Equal metadata gives equal bytes on every node.
///
/// The versions are the last without flexible fields, which many monitors cannot decode.
final class RecordValues {
    private static final short OFFSET_VERSION = 3;
    private static final short OFFSET_WITH_EXPIRY_VERSION = 1;
    private static final short GROUP_VERSION = 3;
    private static final short CONSUMER_PROTOCOL_VERSION = 0;
    private static final String CONSUMER = "consumer";

    private RecordValues() {}

    static ByteBuffer ofOffset(OffsetAndMetadata offset) {
        var value =
                new OffsetCommitValue()
                        .setOffset(offset.offset())
                        .setMetadata(offset.metadata())
                        .setCommitTimestamp(offset.commitTimestampMs());
        return offset.expireTimestampMs() < 0
                ? encode(value.setLeaderEpoch(offset.leaderEpoch()), OFFSET_VERSION)
                : encode(
                        value.setExpireTimestamp(offset.expireTimestampMs()),
                        OFFSET_WITH_EXPIRY_VERSION);
    }

    /// Describes any group as a classic one, because monitors decode no other record. A group that
    /// only has offsets gets a record too, so that its deletion has a tombstone.
    ///
    /// @param bytesMax the size above which the members are omitted
    static ByteBuffer ofGroup(String id, ClusterImage image, int bytesMax) {
        var classic = image.group(id);
        var consumer = image.consumerGroup(id);
        var value = new GroupMetadataValue().setProtocol(null).setLeader(null);
        if (classic != null) {
            value.setProtocolType(classic.protocolType())
                    .setGeneration(classic.generation())
                    .setProtocol(classic.protocolName())
                    .setLeader(classic.leaderId())
                    .setCurrentStateTimestamp(classic.stateTimestampMs())
                    .setMembers(
                            classic.members().stream().map(RecordValues::classicMember).toList());
        } else if (consumer != null) {
            value.setProtocolType(CONSUMER)
                    .setGeneration(consumer.epoch())
                    .setCurrentStateTimestamp(consumer.stateTimestampMs())
                    .setMembers(
                            consumer.members().values().stream()
                                    .map(member -> consumerMember(member, image))
                                    .sorted(Comparator.comparing(MemberMetadata::memberId))
                                    .toList());
        }
        var bytes = encode(value, GROUP_VERSION);
        return bytes.remaining() <= bytesMax
                ? bytes
                : encode(value.setMembers(List.of()), GROUP_VERSION);
    }

    private static MemberMetadata classicMember(GroupImage.Member member) {
        return new MemberMetadata()
                .setMemberId(member.memberId())
                .setGroupInstanceId(member.instanceId())
                .setClientId(member.clientId())
                .setClientHost(member.clientHost())
                .setRebalanceTimeout(member.rebalanceTimeoutMs())
                .setSessionTimeout(member.sessionTimeoutMs())
                .setSubscription(member.subscription().toByteArray())
                .setAssignment(member.assignment().toByteArray());
    }

    private static MemberMetadata consumerMember(
            ConsumerGroupImage.Member member, ClusterImage image) {
        var subscription = new ConsumerProtocolSubscription().setTopics(member.topics());
        return new MemberMetadata()
                .setMemberId(member.memberId())
                .setGroupInstanceId(member.instanceId())
                .setClientId(member.clientId())
                .setClientHost(member.clientHost())
                .setRebalanceTimeout(member.rebalanceTimeoutMs())
                .setSessionTimeout(
                        member.classic() == null ? -1 : member.classic().sessionTimeoutMs())
                .setSubscription(Utils.toArray(encode(subscription, CONSUMER_PROTOCOL_VERSION)))
                .setAssignment(
                        Utils.toArray(
                                encode(assignment(member, image), CONSUMER_PROTOCOL_VERSION)));
    }

    private static ConsumerProtocolAssignment assignment(
            ConsumerGroupImage.Member member, ClusterImage image) {
        var byTopic = new TreeMap<String, Set<Integer>>();
        for (var partition : member.partitions()) {
            var topic = image.topicName(partition.topicId());
            if (topic != null) {
                byTopic.computeIfAbsent(topic, _ -> new TreeSet<>()).add(partition.partition());
            }
        }
        var assignment = new ConsumerProtocolAssignment();
        byTopic.forEach((topic, partitions) ->
                assignment
                        .assignedPartitions()
                        .add(
                                new ConsumerProtocolAssignment.TopicPartition()
                                        .setTopic(topic)
                                        .setPartitions(List.copyOf(partitions))));
        return assignment;
    }

    private static ByteBuffer encode(Message message, short version) {
        return encode(version, message, version);
    }

    /// @param prefix the type of a key, or the version of a value
    /// @throws IllegalArgumentException if a string is too long for the format
    static ByteBuffer encode(short prefix, Message message, short version) {
        try {
            return MessageUtil.toVersionPrefixedByteBuffer(version, message).putShort(0, prefix);
        } catch (RuntimeException e) { // The generated classes throw no specific type.
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }
}
