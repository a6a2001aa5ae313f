package io.moldau.chaos.history;

import java.util.List;

/// One step of an operation (Jepsen's "mop"). A key identifies a partition, and the values of a key
/// are unique.
public sealed interface Mop {
    /// A record to send, or a sent record whose offset is unknown: `[:send 1 7]`.
    record Send(long key, long value) implements Mop {}

    /// A sent record with its acknowledged offset: `[:send 1 [0 7]]`.
    record Sent(long key, long value, long offset) implements Mop {}

    /// A poll without a result: `[:poll]`.
    record Poll() implements Mop {}

    /// The records that a poll returned, in order: `[:poll {1 [[0 7] [1 8]]}]`.
    record Polled(List<Batch> batches) implements Mop {
        public Polled {
            batches = List.copyOf(batches);
        }
    }

    /// The polled records of one key.
    record Batch(long key, List<Found> records) {
        public Batch {
            records = List.copyOf(records);
        }
    }

    /// A record that a consumer received.
    record Found(long offset, long value) {}
}
