package io.moldau.chaos.sim.group;

import com.google.protobuf.ByteString;
import io.moldau.broker.group.classic.GroupEvent.Protocol;
import io.moldau.broker.group.classic.GroupResponse.JoinedMember;
import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.world.Scenario;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.PartitionId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.apache.kafka.common.message.ConsumerProtocolAssignment;
import org.apache.kafka.common.message.ConsumerProtocolSubscription;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;

/// A cooperative round-robin assignor for classic protocol members. It encodes subscriptions and
/// assignments in Kafka's consumer protocol format.
record SimCooperativeAssignor(SimCluster cluster) {
    /// The subscribed topics. There are two so that more partitions move. Offsets are committed
    /// only for the first.
    static final List<String> TOPICS = List.of(Scenario.TOPIC, Scenario.OFFSETS_TOPIC);

    private static final short VERSION = 1;

    private ClusterImage image() {
        return cluster.latestImage();
    }

    Protocol subscription(Set<PartitionId> owned) {
        var data = new ConsumerProtocolSubscription().setTopics(TOPICS);
        byTopic(
                owned,
                (topic, numbers) ->
                        data.ownedPartitions()
                                .add(
                                        new ConsumerProtocolSubscription.TopicPartition()
                                                .setTopic(topic)
                                                .setPartitions(numbers)));
        var bytes = MessageUtil.toVersionPrefixedByteBuffer(VERSION, data);
        return new Protocol("range", ByteString.copyFrom(bytes));
    }

    private void byTopic(Set<PartitionId> partitions, BiConsumer<String, List<Integer>> action) {
        for (var topic : TOPICS) {
            var id = image().topic(topic).id();
            var numbers =
                    partitions.stream()
                            .filter(partition -> partition.topicId().equals(id))
                            .map(PartitionId::partition)
                            .sorted()
                            .toList();
            if (!numbers.isEmpty()) {
                action.accept(topic, numbers);
            }
        }
    }

    Set<PartitionId> decodeAssignment(ByteString assignment) {
        return decodeAssignment(assignment, image());
    }

    static Set<PartitionId> decodeAssignment(ByteString assignment, ClusterImage image) {
        var partitions = new HashSet<PartitionId>();
        if (!assignment.isEmpty()) {
            var buffer = assignment.asReadOnlyByteBuffer();
            short version = buffer.getShort();
            new ConsumerProtocolAssignment(new ByteBufferAccessor(buffer), version)
                    .assignedPartitions()
                    .forEach(topic -> add(topic.topic(), topic.partitions(), image, partitions));
        }
        return partitions;
    }

    private static void add(
            String topic, List<Integer> numbers, ClusterImage image, Set<PartitionId> partitions) {
        var id = image.topic(topic).id();
        numbers.forEach(number -> partitions.add(new PartitionId(id, number)));
    }

    /// Assigns all partitions. A partition that another member still owns stays unassigned in this
    /// generation.
    Map<String, ByteString> assign(List<JoinedMember> members) {
        var currentOwners = new HashMap<PartitionId, String>();
        for (var member : members) {
            owned(member).forEach(partition -> currentOwners.put(partition, member.memberId()));
        }
        var ids = members.stream().map(JoinedMember::memberId).sorted().toList();
        var assignments = new HashMap<String, Set<PartitionId>>();
        ids.forEach(id -> assignments.put(id, new HashSet<>()));
        int next = 0;
        for (var topic : TOPICS) {
            var topicImage = image().topic(topic);
            for (int number = 0; number < topicImage.partitions().size(); number++) {
                var partition = new PartitionId(topicImage.id(), number);
                var id = ids.get(next++ % ids.size());
                if (currentOwners.getOrDefault(partition, id).equals(id)) {
                    assignments.get(id).add(partition);
                }
            }
        }
        var encoded = new HashMap<String, ByteString>();
        assignments.forEach((id, assigned) -> encoded.put(id, encodeAssignment(assigned)));
        return encoded;
    }

    private Set<PartitionId> owned(JoinedMember member) {
        var buffer = member.metadata().asReadOnlyByteBuffer();
        short version = buffer.getShort();
        var partitions = new HashSet<PartitionId>();
        new ConsumerProtocolSubscription(new ByteBufferAccessor(buffer), version)
                .ownedPartitions()
                .forEach(topic -> add(topic.topic(), topic.partitions(), image(), partitions));
        return partitions;
    }

    private ByteString encodeAssignment(Set<PartitionId> assigned) {
        var data = new ConsumerProtocolAssignment();
        byTopic(
                assigned,
                (topic, numbers) ->
                        data.assignedPartitions()
                                .add(
                                        new ConsumerProtocolAssignment.TopicPartition()
                                                .setTopic(topic)
                                                .setPartitions(numbers)));
        return ByteString.copyFrom(MessageUtil.toVersionPrefixedByteBuffer(VERSION, data));
    }
}
