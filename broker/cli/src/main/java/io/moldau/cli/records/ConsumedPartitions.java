package io.moldau.cli.records;

import io.moldau.broker.admin.model.OffsetTarget;
import io.moldau.broker.text.NameLists;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.CliSession;
import io.moldau.cli.common.LeaderNotices;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/// The partitions of `moldau consume`: where each one starts and, with a [ReadEnd], where it ends.
///
/// A partition without a leader does not hold up the others. Without `--exit`, it is read once it
/// has a leader. With `--exit`, it is skipped and the command fails at the end.
final class ConsumedPartitions {
    /// A leader that has just failed is still in the metadata. Together, the attempts last longer
    /// than the cluster needs to notice that.
    private static final int LOOKUP_ATTEMPTS = 4;

    private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(2);

    private final Consumer<?, ?> consumer;

    /// Resolves the start and the end. With `read_committed`, it would limit both to the first open
    /// transaction.
    private final Consumer<?, ?> lookups;

    private final CliSession session;
    private final List<TopicPartition> all;
    private final LeaderNotices notices;

    /// Those that have had no leader since the start.
    private final Set<TopicPartition> waiting = new HashSet<>();

    /// Null if the read has no end.
    private final @Nullable ReadEnd end;

    /// Null without an end, and while it is in the future.
    private @Nullable Map<TopicPartition, Long> ends;

    /// The partitions that have reached an end in the future, by a producer's clock.
    private final Map<TopicPartition, Long> earlyEnds = new HashMap<>();

    /// Null if a group assigns the partitions.
    private @Nullable OffsetTarget target;

    ConsumedPartitions(
            Consumer<?, ?> consumer,
            Consumer<?, ?> lookups,
            List<PartitionInfo> partitions,
            @Nullable ReadEnd end,
            CliSession session) {
        this.consumer = consumer;
        this.lookups = lookups;
        this.session = session;
        notices = new LeaderNotices(session, LeaderNotices.OTHERS_ARE_READ);
        all =
                partitions.stream()
                        .map(info -> new TopicPartition(info.topic(), info.partition()))
                        .toList();
        waiting.addAll(notices.check(partitions).partitions());
        this.end = end;
        resolveEnds();
    }

    private void resolveEnds() {
        if (ends != null || end == null || !end.isDue()) {
            return;
        }
        var readable = findEnds();
        ends = end.resolve(lookups, end.waits() ? lookups.endOffsets(readable.keySet()) : readable);
        if (end.waits()) {
            reportOpenTransactions();
        }
    }

    private void reportOpenTransactions() {
        var stable = new HashMap<>(consumer.endOffsets(started(all)));
        stable.entrySet().removeIf(each -> each.getValue() >= endOf(each.getKey()));
        if (!stable.isEmpty()) {
            session.err()
                    .println(
                            "moldau: Waiting for an open transaction in %s; 'moldau transactions list' shows it."
                                    .formatted(NameLists.summary(stable.keySet())));
        }
    }

    boolean hasEnds() {
        return ends != null;
    }

    private Map<TopicPartition, Long> findEnds() {
        for (int attempt = 1; attempt <= LOOKUP_ATTEMPTS; attempt++) {
            try {
                return consumer.endOffsets(started(all), LOOKUP_TIMEOUT);
            } catch (TimeoutException _) {
                // The failed attempt has refreshed the metadata.
                waiting.addAll(notices.check(consumer, all).partitions());
            }
        }
        return consumer.endOffsets(started(all));
    }

    private List<TopicPartition> started(Collection<TopicPartition> partitions) {
        return partitions.stream().filter(partition -> !waiting.contains(partition)).toList();
    }

    /// Assigns the partitions to the consumer, without a group.
    void assign(OffsetTarget start) {
        target = start;
        if (ends == null) {
            var _ = findEnds(); // Finds the partitions without a leader.
        }
        consumer.assign(ends == null ? all : started(all));
        if (ends == null && !waiting.isEmpty()) {
            // The pending reset makes the consumer refresh its metadata until there is a leader.
            consumer.pause(waiting);
            consumer.seekToBeginning(waiting);
        }
        seek(started(all), start);
    }

    /// Reports the partitions that have lost their leader, and starts those that have got one.
    void checkLeaders() {
        if (!notices.isDue()) {
            return;
        }
        var offline = notices.check(consumer, all);
        var returned = offline.without(waiting);
        if (ends == null && target != null && !returned.isEmpty()) {
            seek(returned, target);
            consumer.resume(returned);
            waiting.removeAll(returned);
        }
    }

    private void seek(Collection<TopicPartition> partitions, OffsetTarget position) {
        var starts = lookups.beginningOffsets(partitions);
        var logEnds = lookups.endOffsets(partitions);
        var times = new HashMap<TopicPartition, Long>();
        if (position instanceof OffsetTarget.Since(var timestampMs)) {
            partitions.forEach(partition -> times.put(partition, timestampMs));
        }
        var offsetsForTimes = lookups.offsetsForTimes(times);
        for (var partition : partitions) {
            long start = starts.get(partition);
            long end = logEnds.get(partition);
            long origin =
                    position instanceof OffsetTarget.Shift(var delta) && delta < 0 ? end : start;
            var found = offsetsForTimes.get(partition);
            consumer.seek(
                    partition,
                    position.resolve(start, end, origin, found == null ? null : found.offset()));
        }
    }

    /// Returns an offset below which [#isBeforeEnd] need not be called.
    long surelyBeforeEnd(TopicPartition partition) {
        return end == null ? Long.MAX_VALUE : ends == null ? 0 : endOf(partition);
    }

    /// Stops fetching a partition at its end, after which it may have any number of records.
    boolean isBeforeEnd(ConsumerRecord<?, ?> record) {
        if (end == null) {
            return true;
        }
        var partition = new TopicPartition(record.topic(), record.partition());
        if (ends == null && end.isReachedAt(record.timestamp())) {
            earlyEnds.putIfAbsent(partition, record.offset());
        }
        long endOffset =
                ends == null ? earlyEnds.getOrDefault(partition, Long.MAX_VALUE) : endOf(partition);
        if (record.offset() < endOffset) {
            return true;
        }
        consumer.pause(List.of(partition));
        return false;
    }

    /// With `--exit`, these are not read.
    Set<TopicPartition> withoutLeader() {
        return waiting;
    }

    long endOf(TopicPartition partition) {
        return ends.getOrDefault(partition, 0L);
    }

    /// Requires [#hasEnds].
    long remainingOffsets() {
        return started(consumer.assignment()).stream()
                .mapToLong(
                        partition -> Math.max(0, endOf(partition) - consumer.position(partition)))
                .sum();
    }

    boolean reachedEnd() {
        resolveEnds();
        // A group has not assigned any partitions at first.
        return ends != null
                && (waiting.containsAll(all)
                        || (!consumer.assignment().isEmpty() && remainingOffsets() == 0));
    }

    /// @throws CliException if a partition was skipped
    void requireComplete() {
        if (ends != null && !waiting.isEmpty()) {
            throw incomplete(waiting);
        }
    }

    static CliException incomplete(Collection<TopicPartition> skipped) {
        return CliException.failure(
                "The output lacks the records of %s, which had no leader."
                        .formatted(NameLists.summary(skipped)));
    }
}
