package io.moldau.broker.admin.records;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.jspecify.annotations.NullMarked;

/// A producer id, with its epoch and next sequence number in each partition. One request uses it at
/// a time, and has at most one batch in flight for each partition.
@NullMarked
final class ProducerIdentity {
    private static final int PARTITIONS_MAX = 1_024;

    /// A request raises an epoch by less than the rest of its range.
    private static final int EPOCH_MAX = Short.MAX_VALUE - 100;

    private record Key(Uuid topicId, int partition) {}

    /// The position of the producer in one partition.
    final class Sequence {
        private short epoch = firstEpoch;
        private int next;

        short epoch() {
            return epoch;
        }

        int next() {
            return next;
        }

        void advance(int records) {
            next = DefaultRecordBatch.incrementSequence(next, records);
        }

        /// Starts a new epoch (KIP-360), so that the next batch is not taken for a repetition of
        /// one whose result is unknown. Once it is stored, the partition rejects that batch.
        void restart() {
            epoch++;
            next = 0;
            lastEpoch = (short) Math.max(lastEpoch, epoch);
        }
    }

    private final long id;
    private Map<Key, Sequence> sequences = new HashMap<>();

    /// No partition that is missing in [#sequences] has a batch of this epoch or a later one.
    private short firstEpoch;

    private short lastEpoch;

    ProducerIdentity(long id) {
        this.id = id;
    }

    long id() {
        return id;
    }

    Sequence in(Uuid topicId, int partition) {
        return sequences.computeIfAbsent(new Key(topicId, partition), _ -> new Sequence());
    }

    /// Bounds the memory between two requests.
    ///
    /// @return false if the id has no epochs left
    boolean prepareForReuse(boolean keepsSequences) {
        if (!keepsSequences || sequences.size() > PARTITIONS_MAX) {
            sequences = new HashMap<>();
            firstEpoch = ++lastEpoch;
        }
        return lastEpoch < EPOCH_MAX;
    }
}
