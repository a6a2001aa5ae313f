package io.moldau.broker.limits;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/// Measures decoded requests whose entries are expensive: each is a metadata command, or has a
/// response that is much larger than the entry.
final class RequestCost {
    private RequestCost() {}

    /// Returns the number of entries that count against `max.request.topics`.
    static long topics(ApiMessage request) {
        return switch (request) {
            case CreateTopicsRequestData create -> create.topics().size();
            case CreatePartitionsRequestData create -> create.topics().size();
            case DeleteTopicsRequestData delete ->
                    (long) delete.topics().size() + delete.topicNames().size();
            default -> 0;
        };
    }

    /// Returns the number of entries that count against `max.request.resources`.
    static long resources(ApiMessage request) {
        return switch (request) {
            case CreateAclsRequestData create -> create.creations().size();
            case DeleteAclsRequestData delete -> delete.filters().size();
            case AlterConfigsRequestData alter -> alter.resources().size();
            case IncrementalAlterConfigsRequestData alter -> alter.resources().size();
            case AlterClientQuotasRequestData alter -> alter.entries().size();
            case AlterUserScramCredentialsRequestData alter ->
                    (long) alter.upsertions().size() + alter.deletions().size();

            // Each group is a call to the leaders of its partitions.
            case DescribeShareGroupOffsetsRequestData describe -> describe.groups().size();
            case WriteTxnMarkersRequestData write ->
                    write.markers().stream()
                            .flatMap(marker -> marker.topics().stream())
                            .mapToLong(topic -> topic.partitionIndexes().size())
                            .sum();
            // Any name has a configuration, except for topics, which must exist.
            case DescribeConfigsRequestData describe ->
                    describe.resources().stream()
                            .filter(resource ->
                                    resource.resourceType() != ConfigResource.Type.TOPIC.id())
                            .count();
            default -> 0;
        };
    }

    /// Returns the number of entries that repeat an earlier one, where each repetition would repeat
    /// a whole description in the response.
    static long repetitions(ApiMessage request) {
        return switch (request) {
            case DescribeGroupsRequestData describe -> repetitions(describe.groups(), id -> id);
            case ConsumerGroupDescribeRequestData describe ->
                    repetitions(describe.groupIds(), id -> id);
            case StreamsGroupDescribeRequestData describe ->
                    repetitions(describe.groupIds(), id -> id);
            case ShareGroupDescribeRequestData describe ->
                    repetitions(describe.groupIds(), id -> id);
            case DescribeShareGroupOffsetsRequestData describe ->
                    repetitions(describe.groups(), group -> group.groupId());
            case OffsetFetchRequestData fetch -> repetitions(fetch);
            case DescribeTransactionsRequestData describe ->
                    repetitions(describe.transactionalIds(), id -> id);
            case DescribeConfigsRequestData describe ->
                    repetitions(describe.resources(), RequestCost::keyOf);
            case DescribeProducersRequestData describe ->
                    repeatedPartitions(
                            describe.topics(),
                            topic -> topic.name(),
                            topic -> topic.partitionIndexes());
            case DeleteAclsRequestData delete -> repetitions(delete.filters(), filter -> filter);
            default -> 0;
        };
    }

    /// Each offset may have `offset.metadata.max.bytes` of metadata.
    private static long repetitions(OffsetFetchRequestData fetch) {
        long repetitions =
                repetitions(fetch.groups(), group -> group.groupId())
                        + repeatedPartitions(
                                fetch.topics(),
                                topic -> topic.name(),
                                topic -> topic.partitionIndexes());
        for (var group : fetch.groups()) {
            repetitions +=
                    repeatedPartitions(
                            group.topics(),
                            topic -> List.of(topic.name(), topic.topicId()),
                            topic -> topic.partitionIndexes());
        }
        return repetitions;
    }

    private static <T> long repeatedPartitions(
            @Nullable Collection<T> topics,
            Function<T, Object> key,
            Function<T, List<Integer>> partitions) {
        if (topics == null || topics.isEmpty()) {
            return 0;
        }
        var seen = new HashMap<Object, Set<Integer>>();
        long repetitions = 0;
        for (var topic : topics) {
            var indexes = seen.computeIfAbsent(key.apply(topic), _ -> new HashSet<>());
            for (var index : partitions.apply(topic)) {
                repetitions += indexes.add(index) ? 0 : 1;
            }
        }
        return repetitions;
    }

    /// Returns the size of the topic names, counted once for each partition, in requests whose
    /// commands or error messages name the topic for each partition.
    static long topicNameBytes(ApiMessage request) {
        return switch (request) {
            case DescribeProducersRequestData describe ->
                    nameBytes(
                            describe.topics(),
                            topic -> topic.name(),
                            topic -> topic.partitionIndexes());
            case DescribeQuorumRequestData describe ->
                    nameBytes(
                            describe.topics(),
                            topic -> topic.topicName(),
                            topic -> topic.partitions());
            case AlterPartitionReassignmentsRequestData alter ->
                    nameBytes(alter.topics(), topic -> topic.name(), topic -> topic.partitions());
            case ElectLeadersRequestData elect when elect.topicPartitions() != null ->
                    nameBytes(
                            elect.topicPartitions(),
                            topic -> topic.topic(),
                            topic -> topic.partitions());
            default -> 0;
        };
    }

    private static <T> long nameBytes(
            Collection<T> topics, Function<T, String> name, Function<T, Collection<?>> partitions) {
        return topics.stream()
                .mapToLong(
                        topic -> (long) name.apply(topic).length() * partitions.apply(topic).size())
                .sum();
    }

    /// A node describes only itself, however its id is spelled.
    private static String keyOf(DescribeConfigsRequestData.DescribeConfigsResource resource) {
        var type = ConfigResource.Type.forId(resource.resourceType());
        return type == ConfigResource.Type.BROKER || type == ConfigResource.Type.BROKER_LOGGER
                ? type.name()
                : type + ":" + resource.resourceName();
    }

    private static <T> long repetitions(Collection<T> entries, Function<T, Object> key) {
        return entries.size() <= 1
                ? 0
                : entries.size() - entries.stream().map(key).distinct().count();
    }
}
