package io.moldau.metadata.codec;

import io.moldau.env.HostPort;
import io.moldau.metadata.GroupImage;
import io.moldau.metadata.NodeEndpoint;
import io.moldau.metadata.OffsetAndMetadata;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.ProducerEpoch;
import io.moldau.metadata.TopicImage;
import io.moldau.metadata.TopicPartitions;
import io.moldau.proto.metadata.Address;
import io.moldau.proto.metadata.Configs;
import io.moldau.proto.metadata.Endpoint;
import io.moldau.proto.metadata.Group;
import io.moldau.proto.metadata.GroupOffsets;
import io.moldau.proto.metadata.KeyValue;
import io.moldau.proto.metadata.Partition;
import io.moldau.proto.metadata.Producer;
import io.moldau.proto.metadata.ReplicaRemoval;
import io.moldau.proto.metadata.Replicas;
import io.moldau.proto.metadata.Topic;
import io.moldau.proto.metadata.TopicIdPartitions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;

/// Converts the values that both commands and snapshots contain to and from their protobuf
/// messages.
public final class ProtoValues {
    private ProtoValues() {}

    /// Sets an optional field, unless `value` is null.
    static <T> void setIfPresent(@Nullable T value, Consumer<T> setter) {
        if (value != null) {
            setter.accept(value);
        }
    }

    /// Returns the failure for a value that this version cannot decode.
    static IllegalArgumentException unknown(String what) {
        return new IllegalArgumentException(
                "unknown %s: it was written by a newer version of Moldau".formatted(what));
    }

    public static io.moldau.proto.metadata.Uuid toProto(Uuid id) {
        return io.moldau.proto.metadata.Uuid.newBuilder()
                .setHigh(id.getMostSignificantBits())
                .setLow(id.getLeastSignificantBits())
                .build();
    }

    public static Uuid fromProto(io.moldau.proto.metadata.Uuid id) {
        return new Uuid(id.getHigh(), id.getLow());
    }

    static Address toProto(HostPort address) {
        return Address.newBuilder().setHost(address.host()).setPort(address.port()).build();
    }

    static HostPort fromProto(Address address) {
        return new HostPort(address.getHost(), address.getPort());
    }

    static Endpoint toProto(NodeEndpoint endpoint) {
        return Endpoint.newBuilder()
                .setListener(endpoint.listener())
                .setHost(endpoint.host())
                .setPort(endpoint.port())
                .setSecurityProtocol(endpoint.securityProtocol().id)
                .build();
    }

    static List<NodeEndpoint> endpoints(List<Endpoint> endpoints) {
        var list = new ArrayList<NodeEndpoint>(endpoints.size());
        for (var endpoint : endpoints) {
            list.add(
                    new NodeEndpoint(
                            endpoint.getListener(),
                            endpoint.getHost(),
                            endpoint.getPort(),
                            SecurityProtocol.forId((short) endpoint.getSecurityProtocol())));
        }
        return List.copyOf(list);
    }

    static Iterable<Replicas> toReplicas(List<List<Integer>> assignment) {
        return assignment.stream()
                .map(nodes -> Replicas.newBuilder().addAllNodes(nodes).build())
                .toList();
    }

    static List<List<Integer>> assignment(List<Replicas> replicas) {
        return List.copyOf(
                replicas.stream().map(nodes -> List.copyOf(nodes.getNodesList())).toList());
    }

    /// Sorts by key, so that equal maps are encoded as equal bytes.
    static Iterable<KeyValue> toKeyValues(Map<String, String> map) {
        var list = new ArrayList<KeyValue>(map.size());
        new TreeMap<>(map)
                .forEach((key, value) ->
                        list.add(KeyValue.newBuilder().setKey(key).setValue(value).build()));
        return list;
    }

    static Map<String, String> map(List<KeyValue> entries) {
        var map = new HashMap<String, String>();
        for (var entry : entries) {
            map.put(entry.getKey(), entry.getValue());
        }
        return Map.copyOf(map);
    }

    static ConfigResource resource(int type, String name) {
        return new ConfigResource(ConfigResource.Type.forId((byte) type), name);
    }

    static Partition toProto(PartitionImage partition) {
        var proto =
                Partition.newBuilder()
                        .setLeader(partition.leader())
                        .setLeaderEpoch(partition.leaderEpoch())
                        .setPartitionEpoch(partition.partitionEpoch())
                        .addAllReplicas(partition.replicas())
                        .addAllElr(partition.elr())
                        .addAllLastKnownElr(partition.lastKnownElr())
                        .addAllAddingReplicas(partition.addingReplicas())
                        .addAllRemovingReplicas(partition.removingReplicas());
        if (!partition.removals().isEmpty()) {
            new TreeMap<>(partition.removals())
                    .forEach((id, epoch) ->
                            proto.addRemovalsBuilder().setNodeId(id).setLeaderEpoch(epoch));
        }
        if (partition.comparison() != null) {
            proto.setComparison(ComparisonCodec.encode(partition.comparison()));
        }
        if (partition.possibleLoss() != null) {
            proto.setPossibleLoss(ComparisonCodec.encode(partition.possibleLoss()));
        }
        return partition.isr().equals(partition.replicas())
                ? proto.setAllInSync(true).build()
                : proto.addAllIsr(partition.isr()).build();
    }

    static PartitionImage fromProto(Partition proto) {
        var replicas = List.copyOf(proto.getReplicasList());
        return new PartitionImage(
                proto.getLeader(),
                proto.getLeaderEpoch(),
                proto.getPartitionEpoch(),
                replicas,
                proto.getAllInSync() ? replicas : List.copyOf(proto.getIsrList()),
                List.copyOf(proto.getElrList()),
                List.copyOf(proto.getLastKnownElrList()),
                List.copyOf(proto.getAddingReplicasList()),
                List.copyOf(proto.getRemovingReplicasList()),
                proto.hasComparison() ? ComparisonCodec.decode(proto.getComparison()) : null,
                proto.hasPossibleLoss() ? ComparisonCodec.decode(proto.getPossibleLoss()) : null,
                proto.getRemovalsCount() == 0
                        ? Map.of()
                        : proto.getRemovalsList().stream()
                                .collect(
                                        Collectors.toUnmodifiableMap(
                                                ReplicaRemoval::getNodeId,
                                                ReplicaRemoval::getLeaderEpoch)));
    }

    static Topic toProto(TopicImage topic) {
        var proto = Topic.newBuilder().setId(toProto(topic.id())).setName(topic.name());
        for (var partition : topic.partitions()) {
            proto.addPartitions(toProto(partition));
        }
        return proto.build();
    }

    static TopicImage fromProto(Topic proto) {
        var partitions = new ArrayList<PartitionImage>(proto.getPartitionsCount());
        proto.getPartitionsList().forEach(partition -> partitions.add(fromProto(partition)));
        return new TopicImage(fromProto(proto.getId()), proto.getName(), List.copyOf(partitions));
    }

    static Group toProto(GroupImage group) {
        var proto =
                Group.newBuilder()
                        .setGroupId(group.groupId())
                        .setGeneration(group.generation())
                        .setProtocolType(group.protocolType())
                        .setStateTimestampMs(group.stateTimestampMs());
        setIfPresent(group.protocolName(), proto::setProtocolName);
        setIfPresent(group.leaderId(), proto::setLeaderId);
        for (var member : group.members()) {
            proto.addMembers(toProto(member));
        }
        return proto.build();
    }

    private static Group.Member toProto(GroupImage.Member member) {
        var proto =
                Group.Member.newBuilder()
                        .setMemberId(member.memberId())
                        .setClientId(member.clientId())
                        .setClientHost(member.clientHost())
                        .setSessionTimeoutMs(member.sessionTimeoutMs())
                        .setRebalanceTimeoutMs(member.rebalanceTimeoutMs())
                        .setSubscription(member.subscription())
                        .setAssignment(member.assignment());
        setIfPresent(member.instanceId(), proto::setInstanceId);
        return proto.build();
    }

    static GroupImage fromProto(Group group) {
        var members = new ArrayList<GroupImage.Member>(group.getMembersCount());
        for (var member : group.getMembersList()) {
            members.add(
                    new GroupImage.Member(
                            member.getMemberId(),
                            member.hasInstanceId() ? member.getInstanceId() : null,
                            member.getClientId(),
                            member.getClientHost(),
                            member.getSessionTimeoutMs(),
                            member.getRebalanceTimeoutMs(),
                            member.getSubscription(),
                            member.getAssignment()));
        }
        return new GroupImage(
                group.getGroupId(),
                group.getGeneration(),
                group.getProtocolType(),
                group.hasProtocolName() ? group.getProtocolName() : null,
                group.hasLeaderId() ? group.getLeaderId() : null,
                group.getStateTimestampMs(),
                List.copyOf(members));
    }

    /// Sorts by topic ID and partition, so that equal sets are encoded as equal bytes.
    static List<TopicIdPartitions> byTopic(Collection<PartitionId> partitions) {
        Map<Uuid, TopicIdPartitions.Builder> byTopic = new LinkedHashMap<>();
        partitions.stream()
                .sorted(
                        Comparator.comparing(PartitionId::topicId)
                                .thenComparingInt(PartitionId::partition))
                .forEach(partition ->
                        byTopic.computeIfAbsent(
                                        partition.topicId(),
                                        id ->
                                                TopicIdPartitions.newBuilder()
                                                        .setTopicId(toProto(id)))
                                .addPartitions(partition.partition()));
        return byTopic.values().stream().map(TopicIdPartitions.Builder::build).toList();
    }

    static List<PartitionId> partitions(List<TopicIdPartitions> topics) {
        var partitions = new ArrayList<PartitionId>();
        for (var topic : topics) {
            var id = fromProto(topic.getTopicId());
            topic.getPartitionsList().forEach(index -> partitions.add(new PartitionId(id, index)));
        }
        return List.copyOf(partitions);
    }

    static Producer toProto(ProducerEpoch producer) {
        return Producer.newBuilder()
                .setId(producer.producerId())
                .setEpoch(producer.epoch())
                .build();
    }

    static ProducerEpoch fromProto(Producer proto) {
        return new ProducerEpoch(proto.getId(), (short) proto.getEpoch());
    }

    static List<TopicPartitions> topicPartitions(
            List<io.moldau.proto.metadata.TopicPartitions> topics) {
        return topics.stream()
                .map(topic ->
                        new TopicPartitions(
                                topic.getTopic(), List.copyOf(topic.getPartitionsList())))
                .toList();
    }

    static Configs toProto(ConfigResource resource, Map<String, String> overrides) {
        return Configs.newBuilder()
                .setResourceType(resource.type().id())
                .setResourceName(resource.name())
                .addAllEntries(toKeyValues(overrides))
                .build();
    }

    static void addOffset(GroupOffsets.Builder rows, int partition, OffsetAndMetadata offset) {
        rows.addPartitions(partition)
                .addOffsets(offset.offset())
                .addLeaderEpochs(offset.leaderEpoch())
                .addMetadata(offset.metadata())
                .addCommitTimestampsMs(offset.commitTimestampMs())
                .addExpireTimestampsMs(offset.expireTimestampMs());
    }

    static OffsetAndMetadata offset(GroupOffsets rows, int row, Uuid topicId) {
        return new OffsetAndMetadata(
                rows.getOffsets(row),
                rows.getLeaderEpochs(row),
                rows.getMetadata(row),
                rows.getCommitTimestampsMs(row),
                rows.getExpireTimestampsMs(row),
                topicId);
    }
}
