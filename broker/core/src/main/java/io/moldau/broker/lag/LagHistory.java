package io.moldau.broker.lag;

import io.moldau.broker.lag.value.GroupLag;
import io.moldau.broker.traffic.TrafficHistory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SequencedSet;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The offset lag of groups on the partitions that this node leads: by topic for an hour, and by
/// partition for [#WINDOW_MS]. It needs at most 8 MB. Thread-safe.
///
/// Samples have the times of the [TrafficHistory], so that those of different nodes can be added.
@NullMarked
public final class LagHistory {
    /// Longer than the default commit intervals of consumers (5 s), Kafka Streams (30 s) and Kafka
    /// Connect (60 s).
    public static final long WINDOW_MS = 70_000;

    public static final int OFFSETS_MAX = 10_000;

    /// The number of pairs of a group and a topic.
    static final int TOPICS_MAX = 1_000;

    private static final int WATCHED_MAX = 16;
    private static final int ADVANCES_MIN = 3;
    private static final long INTERVAL_MS = TrafficHistory.INTERVAL_MS;
    private static final int SAMPLES_MAX = TrafficHistory.SAMPLES_MAX;
    private static final int WINDOW_SAMPLES = (int) (WINDOW_MS / INTERVAL_MS) + 1;

    /// The offsets of a group on one partition at an earlier time.
    public record Offsets(long atMs, long committed, long end) {}

    /// The latest samples of a partition, and the series of advances that ends in them.
    private static final class Recent {
        final Deque<Offsets> samples = new ArrayDeque<>(WINDOW_SAMPLES);
        int advances;
        long advancedAtMs;

        void add(Offsets sample) {
            // One record is the step of a skip.
            if (!samples.isEmpty() && sample.committed() > samples.getLast().committed() + 1) {
                advances = isAdvancing(sample.atMs()) ? Math.min(advances + 1, ADVANCES_MIN) : 1;
                advancedAtMs = sample.atMs();
            }
            if (samples.size() == WINDOW_SAMPLES) {
                samples.removeFirst();
            }
            samples.add(sample);
        }

        boolean isAdvancing(long nowMs) {
            return nowMs - advancedAtMs <= WINDOW_MS + INTERVAL_MS;
        }
    }

    /// @param partitions the number of partitions that `records` covers
    public record Sample(long atMs, long records, int partitions) {}

    private record Key(String group, String topic) implements Comparable<Key> {
        /// Keeps lookups fast despite the hash collisions of numbered names.
        @Override
        public int compareTo(Key other) {
            return group.equals(other.group)
                    ? topic.compareTo(other.topic)
                    : group.compareTo(other.group);
        }
    }

    /// The arrays are indexed by the number of the interval.
    private static final class Series {
        final float[] records = new float[SAMPLES_MAX];
        final int[] partitions = new int[SAMPLES_MAX];
        Map<Integer, Recent> recent = Map.of();
        long lastMs;
    }

    /// Least recently sampled first.
    private final SequencedMap<Key, Series> series = new LinkedHashMap<>();

    private final SequencedSet<String> watched = new LinkedHashSet<>();

    /// Lets a group precede the others if not all of them fit.
    public synchronized void watch(String group) {
        watched.addFirst(group);
        if (watched.size() > WATCHED_MAX) {
            watched.removeLast();
        }
    }

    /// Returns the groups that the next sample should begin with.
    public synchronized List<String> watched() {
        return List.copyOf(watched);
    }

    /// @param atMs a multiple of [TrafficHistory#INTERVAL_MS]
    public synchronized void add(long atMs, List<GroupLag> lags) {
        var byTopic = new LinkedHashMap<Key, List<GroupLag>>();
        lags.stream()
                .sorted(Comparator.comparing(lag -> !watched.contains(lag.group())))
                .limit(OFFSETS_MAX)
                .forEach(lag ->
                        byTopic.computeIfAbsent(
                                        new Key(lag.group(), lag.partition().topic()),
                                        _ -> new ArrayList<>())
                                .add(lag));
        byTopic.entrySet().stream()
                .limit(TOPICS_MAX)
                .forEach(topic -> add(atMs, topic.getKey(), topic.getValue()));
        // A later sample exists if the wall clock was set back.
        series.values()
                .removeIf(each ->
                        each.lastMs > atMs || each.lastMs <= atMs - SAMPLES_MAX * INTERVAL_MS);
        series.values().stream()
                .filter(each -> each.lastMs < atMs)
                .forEach(each -> each.recent = Map.of());
        while (series.size() > TOPICS_MAX) {
            series.pollFirstEntry();
        }
    }

    private void add(long atMs, Key key, List<GroupLag> lags) {
        var known = series.get(key);
        var topic = known == null || known.lastMs > atMs ? new Series() : known;
        series.putLast(key, topic);
        long firstSkippedMs =
                Math.max(topic.lastMs + INTERVAL_MS, atMs - SAMPLES_MAX * INTERVAL_MS);
        for (long ms = firstSkippedMs; ms < atMs; ms += INTERVAL_MS) {
            topic.partitions[indexOf(ms)] = 0;
        }
        topic.records[indexOf(atMs)] = (float) lags.stream().mapToLong(GroupLag::records).sum();
        topic.partitions[indexOf(atMs)] = lags.size();
        topic.lastMs = atMs;
        var recent = HashMap.<Integer, Recent>newHashMap(lags.size());
        for (var lag : lags) {
            var offsets = topic.recent.get(lag.partition().partition());
            // Earlier samples say nothing about a group that was reset to a lower offset.
            if (offsets == null || lag.committed() < offsets.samples.getLast().committed()) {
                offsets = new Recent();
            }
            offsets.add(new Offsets(atMs, lag.committed(), lag.end()));
            recent.put(lag.partition().partition(), offsets);
        }
        topic.recent = recent;
    }

    private static int indexOf(long atMs) {
        return Math.floorMod(atMs / INTERVAL_MS, SAMPLES_MAX);
    }

    /// Returns the offsets of about [#WINDOW_MS] ago; null if they are unknown.
    public synchronized @Nullable Offsets earlier(
            String group, TopicPartition partition, long nowMs) {
        var recent = recent(group, partition);
        if (recent != null) {
            for (var sample : recent.samples.reversed()) {
                if (nowMs - sample.atMs() >= WINDOW_MS) {
                    return nowMs - sample.atMs() < 3 * WINDOW_MS ? sample : null;
                }
            }
        }
        return null;
    }

    /// Returns true if the offset keeps advancing. Fewer advances may be resets, which look like
    /// the commits of a consumer outside the group.
    public synchronized boolean advancesRepeatedly(
            String group, TopicPartition partition, long nowMs) {
        var recent = recent(group, partition);
        return recent != null && recent.advances == ADVANCES_MIN && recent.isAdvancing(nowMs);
    }

    private @Nullable Recent recent(String group, TopicPartition partition) {
        var topic = series.get(new Key(group, partition.topic()));
        return topic == null ? null : topic.recent.get(partition.partition());
    }

    /// Returns the samples of a group on a topic, oldest first.
    public synchronized List<Sample> samples(String group, String topicName) {
        var topic = series.get(new Key(group, topicName));
        var samples = new ArrayList<Sample>();
        for (int age = SAMPLES_MAX - 1; topic != null && age >= 0; age--) {
            long atMs = topic.lastMs - age * INTERVAL_MS;
            int index = indexOf(atMs);
            if (topic.partitions[index] > 0) {
                samples.add(new Sample(atMs, (long) topic.records[index], topic.partitions[index]));
            }
        }
        return samples;
    }
}
