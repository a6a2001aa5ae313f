package io.moldau.broker.admin.resource;

import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.operation.ClusterRequests;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.group.common.GroupView;
import io.moldau.metadata.CommittedOffsets;
import io.moldau.metadata.CoordinatorPartition;
import io.moldau.metadata.PartitionImage;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// Reads groups of all types from this node's metadata.
final class StoredGroups {
    static final String CONSUMER = "consumer";
    static final String SHARE = "share";
    static final String STREAMS = "streams";

    private StoredGroups() {}

    static Set<String> ids(ApiCall call) {
        var image = call.image();
        var ids = new HashSet<>(call.cluster().offsets().groups());
        ids.addAll(image.groupIds());
        ids.addAll(image.consumerGroups().keySet());
        ids.addAll(image.streamsGroups().keySet());
        ids.addAll(image.shareGroups().groups().keySet());
        return ids;
    }

    static boolean exists(ApiCall call, String id) {
        return call.image().hasGroup(id) || call.cluster().offsets().contains(id);
    }

    static ApiException notFound(String id) {
        return ApiException.of(Errors.GROUP_ID_NOT_FOUND, "There is no group %s.".formatted(id));
    }

    static String type(ApiCall call, String id) {
        var image = call.image();
        if (image.consumerGroup(id) != null) {
            return CONSUMER;
        }
        if (image.streamsGroup(id) != null) {
            return STREAMS;
        }
        return image.shareGroups().group(id) != null ? SHARE : GroupView.CLASSIC;
    }

    /// Returns false for a share group, and for the classic groups of Connect and similar programs.
    static boolean isMadeOfConsumers(ApiCall call, String id) {
        var type = type(call, id);
        var classic = call.image().group(id);
        return type.equals(GroupView.CLASSIC)
                ? classic != null && classic.protocolType().equals(CONSUMER)
                : !type.equals(SHARE);
    }

    static @Nullable Integer coordinator(ApiCall call, String id) {
        return CoordinatorPartition.of(id, call.image())
                .map(CoordinatorPartition::node)
                .filter(node -> node != PartitionImage.NO_LEADER)
                .orElse(null);
    }

    static int requireCoordinator(ApiCall call, String id) {
        var coordinator = coordinator(call, id);
        if (coordinator == null) {
            throw exists(call, id)
                    ? ApiException.of(Errors.COORDINATOR_NOT_AVAILABLE, null)
                    : notFound(id);
        }
        return coordinator;
    }

    /// Returns the number of the group's offsets in each topic.
    static Map<String, Integer> partitionCounts(ApiCall call, String id) {
        var counts = new HashMap<String, Integer>();
        visit(call, id, (topic, _, _) -> counts.merge(topic, 1, Integer::sum));
        return counts;
    }

    /// Returns the committed offsets, or the start offsets of a share group, in the topics that the
    /// user may describe. A share partition without a start offset has -1.
    static Map<TopicPartition, Long> offsets(ApiCall call, String id) {
        var topics = call.describable(ResourceType.TOPIC, partitionCounts(call, id).keySet());
        var offsets = new HashMap<TopicPartition, Long>();
        visit(
                call,
                id,
                (topic, partition, offset) ->
                        offsets.put(new TopicPartition(topic, partition), offset));
        offsets.keySet().removeIf(partition -> !topics.contains(partition.topic()));
        return offsets;
    }

    /// Returns a text that changes with the group's [#offsets].
    static String offsetsDigest(ApiCall call, String id) {
        var sorted = new TreeMap<TopicPartition, Long>(ClusterRequests.BY_NAME);
        sorted.putAll(offsets(call, id));
        return UUID.nameUUIDFromBytes(sorted.toString().getBytes(StandardCharsets.UTF_8))
                .toString();
    }

    private static void visit(ApiCall call, String id, CommittedOffsets.OffsetVisitor visitor) {
        var share = call.image().shareGroups().group(id);
        if (share == null) {
            call.cluster().offsets().forEach(id, visitor);
            return;
        }
        share.topics()
                .forEach((topicId, partitions) -> {
                    var topic = call.image().topicName(topicId);
                    if (topic != null) {
                        partitions.forEach(
                                (index, state) -> visitor.visit(topic, index, state.startOffset()));
                    }
                });
    }
}
