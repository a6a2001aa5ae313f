package io.moldau.broker.admin.records;

import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.model.PositionModel.Decoding;
import io.moldau.broker.admin.model.PositionModel.GroupPosition;
import io.moldau.broker.admin.model.PositionModel.GroupPositions;
import io.moldau.broker.admin.model.PositionModel.PositionsRequest;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.records.codec.RecordView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Finds the records at which a group does not advance. It reads them as the user. Thread-safe.
@NullMarked
public record PositionFinder(ReadLimiter limiter, RecordCodecs codecs) {
    private static final int SHOWN_MAX = 5;
    private static final int PARTITIONS_MAX = 100;
    private static final long SCAN_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    /// Where a group stands in a partition.
    ///
    /// @param committed null if the group has no offset
    /// @param offset the first one that the group has not read, which need not have a record
    /// @param end the offset before which its consumer can read
    /// @param readCommitted null if the consumer's isolation level is unknown
    /// @param isStuck whether to show the next record even if all records decode
    public record Start(
            TopicPartition partition,
            @Nullable Long committed,
            long logStart,
            long offset,
            long end,
            @Nullable Boolean readCommitted,
            boolean isStuck) {}

    /// @param starts the most likely places of a cause first
    public GroupPositions find(ApiCall call, PositionsRequest request, List<Start> starts) {
        return starts.isEmpty()
                ? new GroupPositions(request.group(), List.of(), 0)
                : limiter.run(call, () -> scan(call, request, starts));
    }

    private GroupPositions scan(ApiCall call, PositionsRequest request, List<Start> starts) {
        var readable =
                call.permitted(
                        AclOperation.READ,
                        ResourceType.TOPIC,
                        starts.stream().map(each -> each.partition().topic()).toList());
        var decoders = new HashMap<String, RecordView.Decoders>();
        var failing = new ArrayList<GroupPosition>();
        var others = new ArrayList<GroupPosition>();
        var denied = new HashSet<String>();
        long endNanos = System.nanoTime() + SCAN_NANOS_MAX;
        int count = Math.min(starts.size(), PARTITIONS_MAX);
        for (int i = 0; i < count && failing.size() < SHOWN_MAX; i++) {
            long leftNanos = endNanos - System.nanoTime();
            if (leftNanos <= -SCAN_NANOS_MAX) {
                break;
            }
            var start = starts.get(i);
            var topic = start.partition().topic();
            var messages =
                    new PositionMessages(request.group(), call.topic(topic).id().toString(), start);
            var position =
                    readable.contains(topic)
                            ? read(
                                    new PositionScan(
                                            call,
                                            start,
                                            decoders.computeIfAbsent(
                                                    topic, _ -> decoders(call, topic, request))),
                                    messages,
                                    System.nanoTime() + leftNanos / (count - i))
                            : messages.unread(
                                    "You need READ on the topic to see and check its records.");
            if (hasUndecodable(position)) {
                failing.add(position);
            } else if (start.isStuck() || (!readable.contains(topic) && denied.add(topic))) {
                others.add(position);
            }
        }
        var shown = new ArrayList<>(failing);
        // One record blocks all partitions of its member, so the others are no further clue.
        others.stream().limit(failing.isEmpty() ? SHOWN_MAX : 0).forEach(shown::add);
        return new GroupPositions(request.group(), shown, starts.size() - shown.size());
    }

    private RecordView.Decoders decoders(ApiCall call, String topic, PositionsRequest request) {
        return codecs.decoders(call, topic, request.keyFormat(), request.valueFormat(), true);
    }

    private static GroupPosition read(
            PositionScan scan, PositionMessages messages, long deadlineNanos) {
        try {
            scan.run(deadlineNanos);
            return messages.of(scan);
        } catch (ApiException failure) {
            return messages.unread("The record cannot be read. " + failure.getMessage());
        }
    }

    private static boolean hasUndecodable(GroupPosition position) {
        return position.undecodable() != null
                || (position.next() != null && position.next().decoding() == Decoding.FAILS);
    }
}
