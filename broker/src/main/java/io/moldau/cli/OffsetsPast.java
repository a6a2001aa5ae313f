package io.moldau.cli;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// The offset history of a group. The Kafka protocol does not expose it, so it is read from the
/// first reachable admin endpoint. Every node has the same history.
///
/// @param places the committed offsets of each partition, by commit time
record OffsetsPast(SortedMap<Long, SortedMap<TopicPartition, Long>> places) {
    /// The prefix that selects a history entry on the command line: `was@TIME`.
    static final String WAS = "was@";

    private static final Comparator<TopicPartition> BY_NAME =
            Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition);

    private static final List<String> NUMBERS = List.of("node", "atMs", "partition", "offset");

    static OffsetsPast of(Admin admin, String group) throws Exception {
        var path = "/past?group=" + URLEncoder.encode(group, StandardCharsets.UTF_8);
        @Nullable CliException last = null;
        for (var node : admin.describeCluster().nodes().get()) {
            try {
                return of(TabbedPage.rows(OperatorPorts.lines(admin, node, path), NUMBERS));
            } catch (CliException cannotBeAsked) {
                last = cannotBeAsked;
            }
        }
        throw last == null ? CliException.failure("No node of the cluster is alive.") : last;
    }

    private static OffsetsPast of(List<Map<String, Object>> rows) {
        var places = new TreeMap<Long, SortedMap<TopicPartition, Long>>();
        for (var row : rows) {
            places.computeIfAbsent((Long) row.get("atMs"), _ -> new TreeMap<>(BY_NAME))
                    .put(
                            new TopicPartition(
                                    (String) row.get("topic"),
                                    Math.toIntExact((Long) row.get("partition"))),
                            (Long) row.get("offset"));
        }
        return new OffsetsPast(places);
    }

    /// Returns the value of `reset-offsets --to` that selects this entry.
    static String name(long atMs) {
        return WAS + Instant.ofEpochMilli(atMs);
    }

    /// Returns the latest entry at or before the timestamp.
    ///
    /// @param selected empty for all partitions
    Map<TopicPartition, Long> at(long timestampMs, Collection<TopicPartition> selected) {
        var before = places.headMap(timestampMs + 1);
        if (before.isEmpty()) {
            throw CliException.failure(
                    places.isEmpty()
                            ? "There is no offset history for this group."
                            : "The group's offset history does not reach back to that time; the oldest entry is %s."
                                    .formatted(name(places.firstKey())));
        }
        var place = new TreeMap<>(before.get(before.lastKey()));
        if (!selected.isEmpty()) {
            place.keySet().retainAll(selected);
        }
        return place;
    }
}
