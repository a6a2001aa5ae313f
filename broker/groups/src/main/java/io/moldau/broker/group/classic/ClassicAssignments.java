package io.moldau.broker.group.classic;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.moldau.broker.group.history.MovedPartitions;
import io.moldau.metadata.GroupImage;
import io.moldau.metadata.PartitionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerProtocolAssignment;
import org.apache.kafka.common.message.ConsumerProtocolAssignment.TopicPartition;
import org.apache.kafka.common.protocol.MessageUtil;
import org.jspecify.annotations.Nullable;

/// Reads and writes the assignments of consumers that use the classic protocol. The group leader
/// may send arbitrary bytes; a malformed assignment is treated as empty.
public final class ClassicAssignments {

    private ClassicAssignments() {}

    /// Returns the partitions whose owner has changed or that no longer have one. A static member
    /// is identified by its instance id, because its member id changes when it restarts.
    static MovedPartitions movedPartitions(GroupImage before, GroupImage after) {
        var newOwners = owners(after);
        var moved = new ArrayList<String>();
        owners(before)
                .forEach((partition, owner) -> {
                    if (!owner.equals(newOwners.get(partition))) {
                        moved.add(partition);
                    }
                });
        return MovedPartitions.of(moved);
    }

    private static Map<String, String> owners(GroupImage group) {
        var owners = new HashMap<String, String>();
        if (group.protocolType().equals(ClassicSubscriptions.CONSUMER)) {
            for (var member : group.members()) {
                var owner = member.instanceId() == null ? member.memberId() : member.instanceId();
                partitions(member.assignment()).forEach(partition -> owners.put(partition, owner));
            }
        }
        return owners;
    }

    private static List<String> partitions(ByteString assignment) {
        var partitions = new ArrayList<String>();
        read(assignment)
                .forEach(topic ->
                        topic.partitions().forEach(p -> partitions.add(topic.topic() + "-" + p)));
        return partitions;
    }

    /// Returns the assigned partitions by topic.
    public static Collection<TopicPartition> read(ByteString assignment) {
        return parse(assignment)
                .<Collection<TopicPartition>>map(ConsumerProtocolAssignment::assignedPartitions)
                .orElse(List.of());
    }

    /// Returns empty if the bytes are not a valid `ConsumerProtocolAssignment`.
    public static Optional<ConsumerProtocolAssignment> parse(ByteString assignment) {
        return ClassicSubscriptions.readVersioned(assignment, new ConsumerProtocolAssignment());
    }

    /// Serializes an assignment in a version that the member supports. Deleted topics are omitted.
    ///
    /// @param metadata the subscription from the member's JoinGroup request, which determines the
    ///   version
    public static ByteString write(
            Set<PartitionId> partitions,
            ByteString metadata,
            Function<Uuid, @Nullable String> topicNames) {
        var data = new ConsumerProtocolAssignment();
        for (var partition : partitions) {
            var name = topicNames.apply(partition.topicId());
            if (name != null) {
                var topic = data.assignedPartitions().find(name);
                if (topic == null) {
                    topic = new TopicPartition().setTopic(name);
                    data.assignedPartitions().add(topic);
                }
                topic.partitions().add(partition.partition());
            }
        }
        data.assignedPartitions().forEach(topic -> topic.partitions().sort(null));
        short subscriptionVersion = metadata.asReadOnlyByteBuffer().getShort();
        short version =
                (short)
                        Math.min(
                                subscriptionVersion,
                                ConsumerProtocolAssignment.HIGHEST_SUPPORTED_VERSION);
        return UnsafeByteOperations.unsafeWrap(
                MessageUtil.toVersionPrefixedByteBuffer(version, data));
    }
}
