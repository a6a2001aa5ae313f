package io.moldau.cli.admin;

import static io.moldau.cli.common.OffsetLookups.BY_NAME;

import io.moldau.cli.common.OffsetArguments;
import io.moldau.cli.endpoint.Diagnostics;
import java.time.Instant;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;

/// The offset history of a group. The Kafka protocol does not expose it, so it is read from the
/// admin API. Every node has the same history.
///
/// @param entries the committed offsets of each partition, by commit time
record GroupOffsetHistory(SortedMap<Long, SortedMap<TopicPartition, Long>> entries) {
    /// The prefix that selects a history entry on the command line: `history@TIME`.
    private static final String TARGET_PREFIX = "history@";

    static GroupOffsetHistory of(Diagnostics diagnostics, String group) throws Exception {
        var entries = new TreeMap<Long, SortedMap<TopicPartition, Long>>();
        for (var snapshot : diagnostics.offsetHistory(group)) {
            var offsets = entries.computeIfAbsent(snapshot.atMs(), _ -> new TreeMap<>(BY_NAME));
            for (var each : snapshot.offsets()) {
                offsets.put(new TopicPartition(each.topic(), each.partition()), each.offset());
            }
        }
        return new GroupOffsetHistory(entries);
    }

    /// Returns the value of `reset-offsets --to` that selects this entry.
    static String resetTarget(long atMs) {
        return TARGET_PREFIX + Instant.ofEpochMilli(atMs);
    }

    /// Returns the timestamp in a value of `reset-offsets --to`, or empty if the value does not
    /// select a history entry.
    static OptionalLong timestampOf(String resetTarget, Consumer<String> notices) {
        return resetTarget.startsWith(TARGET_PREFIX)
                ? OptionalLong.of(
                        OffsetArguments.timestamp(
                                resetTarget.substring(TARGET_PREFIX.length()), notices))
                : OptionalLong.empty();
    }
}
