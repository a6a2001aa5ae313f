package io.moldau.cli.records;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.WakeupException;
import org.jspecify.annotations.Nullable;

/// Tracks and commits the offsets of the records that were printed, as opposed to fetched.
///
/// The position is also committed if there was nothing to print. Otherwise the next consumer would
/// start at a later log end offset, and a trailing transaction marker would count as lag forever.
public final class PrintedOffsetTracker implements ConsumerRebalanceListener {
    /// @param outputEnd the size of the output in bytes, up to and including this record
    /// @param isRecord false for a position that has advanced without a record
    private record Printed(
            TopicPartition partition, OffsetAndMetadata next, long outputEnd, boolean isRecord) {}

    private static final long COMMIT_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Consumer<?, ?> consumer;
    private final Queue<Printed> uncommitted = new ArrayDeque<>();

    /// The latest tracked offset of each partition, committed or not.
    private final Map<TopicPartition, Long> tracked = new HashMap<>();

    /// The offset of the first record in each partition that was fetched but not printed.
    private final Map<TopicPartition, Long> withheld = new HashMap<>();

    /// Includes the records of revoked partitions, which their next owner repeats.
    private final AtomicLong uncommittedRecords = new AtomicLong();

    private long nextCommitNanos = System.nanoTime();

    /// The argument of a [#commitSoon] that has not been followed by a commit.
    private @Nullable LongSupplier deferred;

    public PrintedOffsetTracker(Consumer<?, ?> consumer) {
        this.consumer = consumer;
    }

    public void onPrinted(ConsumerRecord<?, ?> record, long outputEnd) {
        track(
                partitionOf(record),
                new OffsetAndMetadata(record.offset() + 1, record.leaderEpoch(), ""),
                outputEnd,
                true);
        uncommittedRecords.incrementAndGet();
    }

    /// May be called by any thread.
    public long uncommittedRecords() {
        return uncommittedRecords.get();
    }

    public void onWithheld(ConsumerRecord<?, ?> record) {
        withheld.putIfAbsent(partitionOf(record), record.offset());
    }

    /// Called when every fetched record has been printed or withheld, and the output has
    /// `outputEnd` bytes.
    public void onCaughtUp(long outputEnd) {
        for (var partition : consumer.assignment()) {
            positionOf(partition)
                    .filter(position -> !position.equals(tracked.get(partition)))
                    .ifPresent(position ->
                            track(partition, new OffsetAndMetadata(position), outputEnd, false));
        }
    }

    private Optional<Long> positionOf(TopicPartition partition) {
        if (withheld.containsKey(partition)) {
            return Optional.of(withheld.get(partition));
        }
        try {
            return Optional.of(consumer.position(partition, Duration.ZERO));
        } catch (TimeoutException notKnownYet) {
            return Optional.empty();
        }
    }

    private void track(
            TopicPartition partition, OffsetAndMetadata next, long outputEnd, boolean isRecord) {
        tracked.put(partition, next.offset());
        uncommitted.add(new Printed(partition, next, outputEnd, isRecord));
    }

    private static TopicPartition partitionOf(ConsumerRecord<?, ?> record) {
        return new TopicPartition(record.topic(), record.partition());
    }

    /// Like [#commit], but shortly after a commit it leaves the records to a later call, or to the
    /// revocation of their partitions. A commit and the sync of a file take much longer than a
    /// poll.
    public void commitSoon(LongSupplier bytes) {
        if (System.nanoTime() - nextCommitNanos < 0) {
            deferred = bytes;
        } else {
            commit(bytes.getAsLong());
            nextCommitNanos = System.nanoTime() + COMMIT_INTERVAL_NANOS;
        }
    }

    /// Commits the records that end within the first `bytes` of the output.
    public void commit(long bytes) {
        deferred = null;
        var offsets = new HashMap<TopicPartition, OffsetAndMetadata>();
        long records = 0;
        for (var printed : uncommitted) {
            if (printed.outputEnd > bytes) {
                break;
            }
            offsets.put(printed.partition, printed.next);
            records += printed.isRecord ? 1 : 0;
        }
        if (!offsets.isEmpty()) {
            WakeupException wakeup = null;
            try {
                consumer.commitSync(offsets);
            } catch (WakeupException e) {
                // The wakeup happens only once, so the retry completes.
                consumer.commitSync(offsets);
                wakeup = e;
            }
            uncommitted.removeIf(printed -> printed.outputEnd <= bytes);
            uncommittedRecords.addAndGet(-records);
            if (wakeup != null) {
                throw wakeup;
            }
        }
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {}

    /// The new owner of the partitions resumes from the committed offsets.
    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        try {
            if (deferred != null) {
                commit(deferred.getAsLong());
            }
        } finally {
            onPartitionsLost(partitions);
        }
    }

    @Override
    public void onPartitionsLost(Collection<TopicPartition> partitions) {
        uncommitted.removeIf(printed -> partitions.contains(printed.partition));
        partitions.forEach(tracked::remove);
        partitions.forEach(withheld::remove);
    }
}
