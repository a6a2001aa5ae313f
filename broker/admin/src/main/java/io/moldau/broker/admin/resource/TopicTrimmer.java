package io.moldau.broker.admin.resource;

import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.cluster.LogOffsets;
import io.moldau.broker.admin.cluster.NodeResults;
import io.moldau.broker.admin.model.OffsetTarget;
import io.moldau.broker.admin.model.TopicModel.PartitionTrim;
import io.moldau.broker.admin.model.TopicModel.Trim;
import io.moldau.broker.admin.model.TopicModel.TrimRequest;
import io.moldau.broker.admin.model.TopicModel.TrimTarget;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.env.Clock;
import io.moldau.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.protocol.Errors;

/// Computes new log start offsets for a topic, and deletes the records before them.
record TopicTrimmer(Supplier<BrokerConfig> settings, Clock clock) {
    private static final int TIMEOUT_MS = 20_000;

    Trim trim(ApiCall call, TrimRequest request) {
        var topic = call.topic(request.topic());
        requireDeletable(call, topic);
        var plan = plan(call, topic, request);
        if (request.execute()) {
            delete(
                    call,
                    topic.name(),
                    plan.stream()
                            .filter(each -> each.newStartOffset() > each.startOffset())
                            .toList());
        }
        return new Trim(request.execute(), plan);
    }

    /// DeleteRecords rejects these topics without a message, and the preview must do so too.
    private void requireDeletable(ApiCall call, TopicImage topic) {
        if (topic.internal()) {
            throw ApiException.of(
                    Errors.INVALID_TOPIC_EXCEPTION,
                    "The records of an internal topic cannot be deleted.");
        }
        var overrides =
                call.image().configs(new ConfigResource(ConfigResource.Type.TOPIC, topic.name()));
        var policy = settings.get().topicValue(TopicConfigResource.CLEANUP_POLICY, overrides);
        if (policy.contains("compact") && !policy.contains("delete")) {
            throw ApiException.of(
                    Errors.POLICY_VIOLATION,
                    "Topic %s is only compacted, so its records cannot be deleted. Set cleanup.policy=compact,delete first."
                            .formatted(topic.name()));
        }
    }

    private List<PartitionTrim> plan(ApiCall call, TopicImage topic, TrimRequest request) {
        var partitions = call.partitions(topic.name());
        if (request.partition() != null) {
            call.leader(topic.name(), request.partition());
            partitions = List.of(new TopicPartition(topic.name(), request.partition()));
        }
        var byTime =
                request.before() == TrimTarget.TIME
                        ? LogOffsets.since(call, partitions, request.timestampMs())
                        : null;
        var target = targetOf(request, partitions.size());
        var starts = LogOffsets.starts(call, partitions);
        var ends = LogOffsets.ends(call, partitions);
        var plan = new ArrayList<PartitionTrim>();
        for (var partition : partitions) {
            long start = starts.get(partition);
            long end = Math.max(start, ends.get(partition));
            if (target instanceof OffsetTarget.At(var offset) && offset > end) {
                throw ApiException.invalid(
                        "%s ends at offset %s, before %s.".formatted(partition, end, offset));
            }
            var atTime = byTime == null ? null : (Long) byTime.get(partition);
            plan.add(
                    new PartitionTrim(
                            partition.partition(),
                            start,
                            target.resolve(start, end, null, atTime),
                            end));
        }
        return plan;
    }

    /// Rejects what is probably a mistake that would delete too much, as `moldau topics trim` does.
    private OffsetTarget targetOf(TrimRequest request, int partitions) {
        return switch (request.before()) {
            case END -> new OffsetTarget.Latest();
            case TIME -> {
                if (request.timestampMs() > clock.wallMs()) {
                    throw ApiException.invalid(
                            "The time is in the future. Select an earlier time, or all records.");
                }
                yield new OffsetTarget.Since(request.timestampMs());
            }
            case OFFSET -> {
                if (ApiException.required(request.offset(), "offset") < 0) {
                    throw ApiException.invalid("'offset' must not be negative.");
                }
                if (partitions > 1) {
                    throw ApiException.invalid(
                            "Each partition has its own offsets. Select one partition, or a time.");
                }
                yield new OffsetTarget.At(request.offset());
            }
        };
    }

    private static void delete(ApiCall call, String topic, List<PartitionTrim> changes) {
        var byLeader =
                changes.stream()
                        .collect(
                                Collectors.groupingBy(
                                        each -> call.leader(topic, each.partition())));
        var results =
                NodeResults.collect(
                        byLeader.keySet(),
                        leader ->
                                call.sendAsync(
                                        leader,
                                        request(topic, byLeader.get(leader)),
                                        2,
                                        DeleteRecordsResponseData.class));
        int confirmed = 0;
        ApiException failure = null;
        for (var node : results.unavailable()) {
            failure = ApiException.of(Errors.BROKER_NOT_AVAILABLE, node.reason());
        }
        for (var response : results.byNode().values()) {
            for (var result : response.topics().find(topic).partitions()) {
                if (result.errorCode() == Errors.NONE.code()) {
                    confirmed++;
                } else {
                    failure = ApiException.of(Errors.forCode(result.errorCode()), null);
                }
            }
        }
        if (failure != null) {
            throw new ApiException(
                    failure.status(),
                    failure.error().code(),
                    "%s of %s partitions have confirmed the deletion. %s"
                            .formatted(confirmed, changes.size(), failure.getMessage()));
        }
    }

    private static DeleteRecordsRequestData request(String topic, List<PartitionTrim> changes) {
        var partitions =
                changes.stream()
                        .map(each ->
                                new DeleteRecordsPartition()
                                        .setPartitionIndex(each.partition())
                                        .setOffset(each.newStartOffset()))
                        .toList();
        return new DeleteRecordsRequestData()
                .setTimeoutMs(TIMEOUT_MS)
                .setTopics(
                        List.of(new DeleteRecordsTopic().setName(topic).setPartitions(partitions)));
    }
}
