package io.moldau.broker.admin.cluster;

import io.moldau.broker.admin.model.UnavailableNode;
import io.moldau.broker.admin.operation.ClusterRequests;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.metadata.PartitionImage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.jspecify.annotations.Nullable;

/// The result of looking up one position in several partitions.
///
/// @param offsets omits the partitions whose leader did not return an offset; -1 if no record is at
///   or after a timestamp
public record LogOffsets(Map<TopicPartition, Long> offsets, List<UnavailableNode> unavailable) {
    private static final int LIST_OFFSETS_VERSION = 7;

    public static LogOffsets starts(ApiCall call, Collection<TopicPartition> partitions) {
        return at(call, partitions, ListOffsetsRequest.EARLIEST_TIMESTAMP);
    }

    /// Returns the high watermarks.
    public static LogOffsets ends(ApiCall call, Collection<TopicPartition> partitions) {
        return at(call, partitions, ListOffsetsRequest.LATEST_TIMESTAMP);
    }

    /// Returns the last stable offsets.
    public static LogOffsets stable(ApiCall call, Collection<TopicPartition> partitions) {
        return at(
                call,
                partitions,
                ListOffsetsRequest.LATEST_TIMESTAMP,
                IsolationLevel.READ_COMMITTED);
    }

    /// Returns the first records at or after a time that a user gave.
    public static LogOffsets since(
            ApiCall call, Collection<TopicPartition> partitions, @Nullable Long timestampMs) {
        if (ApiException.required(timestampMs, "timestampMs") < 0) {
            throw ApiException.invalid("'timestampMs' must not be negative.");
        }
        return at(call, partitions, timestampMs);
    }

    private static LogOffsets at(
            ApiCall call, Collection<TopicPartition> partitions, long timestamp) {
        return at(call, partitions, timestamp, IsolationLevel.READ_UNCOMMITTED);
    }

    /// Sends one ListOffsets request to each leader.
    private static LogOffsets at(
            ApiCall call,
            Collection<TopicPartition> partitions,
            long timestamp,
            IsolationLevel isolation) {
        var image = call.cluster().image();
        var byLeader = new HashMap<Integer, List<TopicPartition>>();
        for (var name : partitions) {
            var partition = image.partition(name.topic(), name.partition());
            int leader = partition == null ? PartitionImage.NO_LEADER : partition.leader();
            byLeader.computeIfAbsent(leader, _ -> new ArrayList<>()).add(name);
        }
        var results =
                NodeResults.collect(
                        byLeader.keySet(),
                        leader ->
                                call.sendAsync(
                                        leader,
                                        ClusterRequests.listOffsets(byLeader.get(leader), timestamp)
                                                .setIsolationLevel(isolation.id()),
                                        LIST_OFFSETS_VERSION,
                                        ListOffsetsResponseData.class));
        var offsets = new HashMap<TopicPartition, Long>();
        for (var topic : results.concat(ListOffsetsResponseData::topics)) {
            for (var partition : topic.partitions()) {
                if (partition.errorCode() == Errors.NONE.code()) {
                    offsets.put(
                            new TopicPartition(topic.name(), partition.partitionIndex()),
                            partition.offset());
                }
            }
        }
        return new LogOffsets(offsets, results.unavailable());
    }

    public @Nullable Long find(TopicPartition partition) {
        return offsets.get(partition);
    }

    /// @throws ApiException if the partition's leader did not return an offset
    public long get(TopicPartition partition) {
        var offset = find(partition);
        if (offset == null) {
            throw ApiException.of(
                    Errors.LEADER_NOT_AVAILABLE,
                    "The leader of %s is not available.".formatted(partition));
        }
        return offset;
    }
}
