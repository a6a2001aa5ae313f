package io.moldau.broker.partition.append;

import io.moldau.env.Clock;
import io.moldau.metadata.ProducerEpoch;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Makes a producer that has no batch in the log start with its oldest rejected batch. The log lets
/// such a producer start with any sequence, and if a later batch came first, the retry of the
/// rejected one would be out of order for ever. Confined to the partition's shard thread.
@NullMarked
public final class FirstBatchCheck {
    /// A producer that has not retried within the longest default `delivery.timeout.ms` has left.
    static final long RETRY_NANOS_MAX = TimeUnit.MINUTES.toNanos(5);

    /// Beyond this many producers, the oldest entry is dropped and its producer may start anywhere.
    static final int PRODUCERS_MAX = 64;

    private final Clock clock;

    /// By producer id. Null while there are none, as in most partitions.
    private @Nullable SequencedMap<Long, Rejections> rejections;

    private long rejectedNanos;

    /// @param oldest the lowest rejected sequence
    /// @param last the sequence that was rejected last
    /// @param isVersion2 whether the producer has used transaction version 2, in which every epoch
    ///   starts at 0
    private record Rejections(short epoch, int oldest, int last, boolean isVersion2) {
        Rejections then(Rejections next) {
            if (next.epoch < epoch) {
                return this;
            }
            int lowest = next.epoch > epoch ? next.oldest : Math.min(oldest, next.oldest);
            return new Rejections(next.epoch, lowest, next.last, isVersion2);
        }
    }

    public FirstBatchCheck(Clock clock) {
        this.clock = clock;
    }

    /// Takes over the state of a partition that has changed its shard.
    public void inherit(FirstBatchCheck predecessor) {
        rejections = predecessor.rejections;
        rejectedNanos = predecessor.rejectedNanos;
    }

    /// Notes a batch that no later one may overtake.
    ///
    /// @param sequence may be negative if it is from a corrupt batch
    public void onRejected(ProducerEpoch producer, int sequence, boolean isVersion2) {
        if (rejections == null) {
            rejections = new LinkedHashMap<>();
        }
        int valid = Math.max(0, sequence);
        rejections.merge(
                producer.producerId(),
                new Rejections(producer.epoch(), valid, valid, isVersion2),
                Rejections::then);
        if (rejections.size() > PRODUCERS_MAX) {
            rejections.pollFirstEntry();
        }
        rejectedNanos = clock.monotonicNanos();
    }

    /// Ends the check of a producer whose oldest batch has been appended or has failed for good.
    void forget(ProducerEpoch producer) {
        if (rejections != null) {
            rejections.remove(producer.producerId());
            rejections = rejections.isEmpty() ? null : rejections;
        }
    }

    /// Returns false if no producer is expected to retry.
    boolean awaitsRetries() {
        if (rejections != null && clock.monotonicNanos() - rejectedNanos > RETRY_NANOS_MAX) {
            rejections = null;
        }
        return rejections != null;
    }

    /// Returns true if the batch would overtake a rejected one.
    boolean overtakes(ProducerEpoch producer, int sequence) {
        var known = rejectionsOf(producer);
        if (known == null) {
            return false;
        }
        return known.isVersion2()
                ? sequence != 0
                : known.epoch() == producer.epoch() && sequence > known.oldest();
    }

    /// Returns true if the producer must first retry, to show that this batch is its oldest. The
    /// batch then counts as rejected.
    ///
    /// Unlike a transactional producer, an idempotent one has no abort after which it starts anew,
    /// so it must get past a rejected batch that it never sends again, such as that of a late
    /// request. Clients retry their oldest batch first, so a sequence that does not rise begins a
    /// new attempt, which replaces what is known. Two attempts must begin with the same batch.
    ///
    /// @param isLogEmpty if true, an earlier batch may have been rejected before this node led the
    ///   partition, or acknowledged by a deleted topic of the same name
    boolean requiresRetry(ProducerEpoch producer, int sequence, boolean isLogEmpty) {
        if (sequence <= 0) {
            return false;
        }
        var known = rejectionsOf(producer);
        if (known == null || known.epoch() != producer.epoch()) {
            // Without room, the producers would drop each other's entries and never start.
            if (!isLogEmpty || (rejections != null && rejections.size() >= PRODUCERS_MAX)) {
                return false;
            }
        } else if (sequence == known.oldest()) {
            return false;
        } else if (sequence <= known.last()) {
            forget(producer);
        }
        onRejected(producer, sequence, false);
        return true;
    }

    private @Nullable Rejections rejectionsOf(ProducerEpoch producer) {
        return rejections == null ? null : rejections.get(producer.producerId());
    }
}
