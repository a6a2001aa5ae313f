package io.moldau.broker.admin.records;

import org.apache.kafka.common.TopicPartition;

/// The offsets of a partition from `from` up to `to`, which is exclusive.
record OffsetSpan(TopicPartition partition, long from, long to) {
    /// Omits the offsets below `offset`.
    OffsetSpan startingAt(long offset) {
        return new OffsetSpan(partition, Math.max(from, offset), to);
    }

    long size() {
        return Math.max(0, to - from);
    }
}
