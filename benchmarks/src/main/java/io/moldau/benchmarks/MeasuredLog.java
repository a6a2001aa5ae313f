package io.moldau.benchmarks;

import java.nio.ByteBuffer;
import java.nio.file.Path;

/// The partition log operations that are measured for both implementations.
interface MeasuredLog extends AutoCloseable {
    /// Opens or creates the partition in the directory `root`. An existing log must have been
    /// closed cleanly.
    static MeasuredLog open(LogImplementation implementation, Path root) {
        return switch (implementation) {
            case MOLDAU -> MoldauLog.open(root);
            case KAFKA -> KafkaLog.open(root);
        };
    }

    /// Copies a batch to the kind of memory in which each broker passes it to its log: the direct
    /// buffer of the socket read for Moldau, the heap for Kafka.
    static ByteBuffer copyFor(LogImplementation implementation, ByteBuffer batch) {
        return switch (implementation) {
            case MOLDAU -> BenchmarkBatches.directCopy(batch);
            case KAFKA -> BenchmarkBatches.heapCopy(batch);
        };
    }

    /// Appends as the leader, including validation.
    void append(ByteBuffer batch, long nowMs);

    /// Finds the file slice that starts at an offset and has at least one batch. Returns its size
    /// in bytes.
    ///
    /// @param target receives as much of the slice as fits; null to skip the copy
    int read(long offset, int maxBytes, ByteBuffer target);

    /// Returns the first record whose timestamp is at least `timestampMs`.
    Object offsetForTimestamp(long timestampMs);

    @Override
    void close();
}
