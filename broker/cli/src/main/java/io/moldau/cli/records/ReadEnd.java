package io.moldau.cli.records;

import io.moldau.broker.admin.model.OffsetTarget;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.OffsetArguments;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Where a read ends: `--exit` and `--until`. A time stands for the same offset as it does at the
/// start of a read, so adjacent periods neither omit nor repeat a record.
///
/// @param waits whether a time in the future, and the transactions before the end, are awaited
@NullMarked
record ReadEnd(OffsetTarget position, boolean waits) {
    static final ReadEnd CURRENT = new ReadEnd(new OffsetTarget.Latest(), false);

    /// Returns null if the read has no end.
    static @Nullable ReadEnd parse(
            @Nullable String until,
            boolean exitsAtEnd,
            OffsetTarget start,
            java.util.function.Consumer<String> notices) {
        if (until == null) {
            return exitsAtEnd ? CURRENT : null;
        }
        if (!until.matches("(?s)@.*|\\d{1,18}")) {
            throw CliException.usage(
                    "--until takes an offset or @TIME, such as @-10m or @2026-01-31T12:00:00Z.");
        }
        var position = OffsetArguments.parse(until, notices);
        if ((start instanceof OffsetTarget.Since(var fromMs)
                        && position instanceof OffsetTarget.Since(var toMs)
                        && toMs <= fromMs)
                || (start instanceof OffsetTarget.At(var from)
                        && position instanceof OffsetTarget.At(var to)
                        && to <= from)) {
            throw CliException.usage("--until must be after --offset; it is not included.");
        }
        return new ReadEnd(position, !exitsAtEnd);
    }

    /// Returns true if the end offsets can be looked up now.
    boolean isDue() {
        return !waits
                || !(position instanceof OffsetTarget.Since)
                || isReachedAt(System.currentTimeMillis());
    }

    boolean isReachedAt(long timestampMs) {
        return position instanceof OffsetTarget.Since(var endMs) && timestampMs >= endMs;
    }

    /// Returns the first offset of each partition that is not read.
    Map<TopicPartition, Long> resolve(Consumer<?, ?> consumer, Map<TopicPartition, Long> logEnds) {
        var times = new HashMap<TopicPartition, Long>();
        if (position instanceof OffsetTarget.Since(var timestampMs)) {
            logEnds.keySet().forEach(partition -> times.put(partition, timestampMs));
        }
        var atTime = consumer.offsetsForTimes(times);
        var ends = new HashMap<TopicPartition, Long>();
        logEnds.forEach((partition, logEnd) -> {
            var found = atTime.get(partition);
            ends.put(
                    partition,
                    position.resolve(0, logEnd, null, found == null ? null : found.offset()));
        });
        return ends;
    }
}
