package io.moldau.broker.api.group;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The expired offsets in one OffsetFetch response.
///
/// Retention has often passed such an offset. The consumer would then get OFFSET_OUT_OF_RANGE and,
/// by default, skip the remaining records too. So it gets the log start offset instead.
@NullMarked
final class ExpiredPositions {
    private static final Logger LOGGER = LoggerFactory.getLogger(ExpiredPositions.class);

    private record Position(
            OffsetFetchResponseGroup group,
            TopicPartition name,
            OffsetFetchResponsePartitions result) {}

    private final List<Position> positions = new ArrayList<>();

    void add(
            OffsetFetchResponseGroup group,
            TopicPartition name,
            OffsetFetchResponsePartitions result) {
        if (result.committedOffset() >= 0) {
            positions.add(new Position(group, name, result));
        }
    }

    /// Changes the responses. A group for which a start is unknown gets an error that clients
    /// retry.
    CompletableFuture<?> raiseToLogStarts(LogStartLookup logStarts) {
        if (positions.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        var names = positions.stream().map(Position::name).collect(Collectors.toSet());
        return logStarts.of(names).thenAccept(this::raise);
    }

    private void raise(Map<TopicPartition, Long> starts) {
        for (var position : positions) {
            var start = starts.get(position.name());
            long offset = position.result().committedOffset();
            if (start == null) {
                position.group()
                        .setErrorCode(Errors.COORDINATOR_LOAD_IN_PROGRESS.code())
                        .setTopics(List.of());
            } else if (offset < start) {
                // With the old epoch, the consumer would assume a truncation and seek back.
                position.result().setCommittedOffset(start).setCommittedLeaderEpoch(-1);
                LOGGER.atDebug()
                        .addKeyValue("group", position.group().groupId())
                        .addKeyValue("partition", position.name())
                        .addKeyValue("offset", offset)
                        .log(
                                "returned the log start offset: the records at the expired offset are deleted");
            }
        }
    }
}
