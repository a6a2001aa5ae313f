package io.moldau.chaos.history;

import java.util.List;

/// One step of an operation (Jepsen's "mop"). A key identifies a partition, and the values of a key
/// are unique.
public sealed interface MicroOp {
    /// A record to send, or a sent record whose offset is unknown: `[:send 1 7]`.
    record Send(long key, long value) implements MicroOp {}

    /// A sent record with its acknowledged offset: `[:send 1 [0 7]]`.
    record Sent(long key, long value, long offset) implements MicroOp {}

    /// A poll without a result: `[:poll]`.
    record Poll() implements MicroOp {}

    /// The records that a poll returned, in order: `[:poll {1 [[0 7] [1 8]]}]`.
    record Polled(List<Batch> batches) implements MicroOp {
        public Polled {
            batches = List.copyOf(batches);
        }
    }

    /// The polled records of one key.
    record Batch(long key, List<PolledRecord> records) {
        public Batch {
            records = List.copyOf(records);
        }
    }

    /// A record that a consumer received.
    record PolledRecord(long offset, long value) {}
}
