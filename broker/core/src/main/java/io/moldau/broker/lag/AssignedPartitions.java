package io.moldau.broker.lag;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ConsumerGroupImage;
import io.moldau.metadata.GroupImage;
import io.moldau.metadata.streams.StreamsGroupImage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.types.SchemaException;
import org.jspecify.annotations.NullMarked;

/// Reads the assignments of the groups that commit offsets from the metadata, which the leaders of
/// the partitions have too.
@NullMarked
public final class AssignedPartitions {
    private AssignedPartitions() {}

    /// @param host the IP address
    record Client(String id, String host) {
        /// @param host in Kafka's notation, with a slash before the address
        static Client ofMember(String id, String host) {
            return new Client(id, host.substring(host.indexOf('/') + 1));
        }
    }

    /// Is true for any share group, whose members the metadata does not have.
    public static boolean mayHaveMembers(ClusterImage image, String group) {
        var consumer = image.consumerGroup(group);
        var streams = image.streamsGroup(group);
        var classic = image.group(group);
        var share = image.shareGroups().group(group);
        return share != null
                || (consumer != null && !consumer.members().isEmpty())
                || (streams != null && !streams.members().isEmpty())
                || (classic != null && !classic.members().isEmpty());
    }

    /// Returns the time of the group's last rebalance, or of its last change of state if no
    /// rebalance is recorded.
    public static long assignedAtMs(ClusterImage image, String group) {
        for (var rebalance : image.rebalances().of(group).reversed()) {
            if (rebalance.getReasonsList().stream()
                    .noneMatch(reason -> reason.getKind().equals("COORDINATOR"))) {
                return rebalance.getAtMs();
            }
        }
        var consumer = image.consumerGroup(group);
        var streams = image.streamsGroup(group);
        var classic = image.group(group);
        if (consumer != null) {
            return consumer.stateTimestampMs();
        }
        if (streams != null) {
            return streams.header().stateTimestampMs();
        }
        return classic == null ? Long.MAX_VALUE : classic.stateTimestampMs();
    }

    /// Returns the owner of each assigned partition.
    static Map<TopicPartition, Client> of(ClusterImage image, String group) {
        var owners = new HashMap<TopicPartition, Client>();
        var consumer = image.consumerGroup(group);
        var streams = image.streamsGroup(group);
        var classic = image.group(group);
        if (consumer != null) {
            add(image, consumer, owners);
        } else if (streams != null) {
            add(streams, owners);
        } else if (classic != null
                && classic.protocolType().equals(ConsumerProtocol.PROTOCOL_TYPE)) {
            for (var member : classic.members()) {
                var client = Client.ofMember(member.clientId(), member.clientHost());
                partitionsOf(member).forEach(partition -> owners.put(partition, client));
            }
        }
        return owners;
    }

    private static void add(
            ClusterImage image, ConsumerGroupImage group, Map<TopicPartition, Client> owners) {
        for (var member : group.members().values()) {
            var client = Client.ofMember(member.clientId(), member.clientHost());
            for (var partition : member.partitions()) {
                var topic = image.topicName(partition.topicId());
                if (topic != null) {
                    owners.put(new TopicPartition(topic, partition.partition()), client);
                }
            }
        }
    }

    private static void add(StreamsGroupImage group, Map<TopicPartition, Client> owners) {
        var inputs = new HashMap<String, List<String>>();
        group.topology().subtopologies().forEach(part -> inputs.put(part.id(), part.inputTopics()));
        for (var member : group.members().values()) {
            var client =
                    Client.ofMember(member.metadata().clientId(), member.metadata().clientHost());
            for (var task : member.assigned().active()) {
                for (var topic : inputs.getOrDefault(task.subtopology(), List.of())) {
                    owners.put(new TopicPartition(topic, task.partition()), client);
                }
            }
        }
    }

    /// The group leader chose the bytes.
    private static List<TopicPartition> partitionsOf(GroupImage.Member member) {
        try {
            return ConsumerProtocol.deserializeAssignment(
                            member.assignment().asReadOnlyByteBuffer())
                    .partitions();
        } catch (SchemaException _) {
            return List.of();
        }
    }
}
