package io.moldau.broker.link.compare;

import io.moldau.proto.link.Subject;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/// The origin's offsets when a repeated comparison first read them. While clients run, a copy is
/// never equal to its origin, but it reaches these offsets.
final class Baseline {
    private record Key(Subject subject, String group, TopicPartition partition) {}

    private final Map<Key, Long> first = new HashMap<>();

    /// Returns true if `copy` is between the first and the current value of `origin`.
    ///
    /// @param group empty for an offset of a log
    boolean isReached(
            Subject subject, String group, TopicPartition partition, long origin, long copy) {
        long start = first.computeIfAbsent(new Key(subject, group, partition), _ -> origin);
        return Math.min(start, origin) <= copy && copy <= origin;
    }
}
