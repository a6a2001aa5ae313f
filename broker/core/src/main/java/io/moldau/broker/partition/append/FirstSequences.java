package io.moldau.broker.partition.append;

import io.moldau.metadata.ProducerEpoch;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// The highest sequence with which producers may start in a partition whose log has none of their
/// batches. If a later batch were appended ahead of a rejected one, the retry of that one would be
/// out of order. Confined to the partition's shard thread.
final class FirstSequences {
    /// Beyond this many producers, the oldest entry is dropped and its producer may start anywhere.
    private static final int PRODUCERS_MAX = 64;

    /// Null until the first entry, because most partitions never have one.
    private @Nullable SequencedMap<Long, Limit> limits;

    /// @param isVersion2 whether the producer has used transaction version 2, in which every epoch
    ///   starts at 0
    private record Limit(short epoch, int sequence, boolean isVersion2) {
        Limit then(Limit next) {
            boolean replaces =
                    next.epoch > epoch || (next.epoch == epoch && next.sequence < sequence);
            return replaces ? new Limit(next.epoch, next.sequence, isVersion2) : this;
        }
    }

    boolean allows(ProducerEpoch producer, int sequence) {
        var limit = limits == null ? null : limits.get(producer.producerId());
        if (limit == null) {
            return true;
        }
        return limit.isVersion2()
                ? sequence == 0
                : limit.epoch() != producer.epoch() || sequence <= limit.sequence();
    }

    /// @param sequence may be negative if it is from a corrupt batch
    void limit(ProducerEpoch producer, int sequence, boolean isVersion2) {
        if (limits == null) {
            limits = new LinkedHashMap<>();
        }
        limits.merge(
                producer.producerId(),
                new Limit(producer.epoch(), Math.max(0, sequence), isVersion2),
                Limit::then);
        if (limits.size() > PRODUCERS_MAX) {
            limits.pollFirstEntry();
        }
    }

    void remove(ProducerEpoch producer) {
        if (limits != null) {
            limits.remove(producer.producerId());
        }
    }
}
