package io.moldau.broker.admin.records;

import io.moldau.broker.admin.route.ApiException;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// A record for the [BatchProducer], which sets either its position or its failure.
@NullMarked
public final class OutgoingRecord {
    private final SimpleRecord content;
    private final @Nullable Integer selectedPartition;

    private int partition = -1;
    private long offset = -1;
    private long timestampMs;
    private @Nullable ApiException failure;
    private boolean isRejected;

    /// @param selectedPartition null for the partition of the key
    public OutgoingRecord(SimpleRecord content, @Nullable Integer selectedPartition) {
        this.content = content;
        this.selectedPartition = selectedPartition;
        this.timestampMs = content.timestamp();
    }

    public SimpleRecord content() {
        return content;
    }

    public @Nullable Integer selectedPartition() {
        return selectedPartition;
    }

    /// @param logAppendTimeMs negative unless the topic replaces timestamps
    void onStored(int storedPartition, long storedOffset, long logAppendTimeMs) {
        partition = storedPartition;
        offset = storedOffset;
        if (logAppendTimeMs >= 0) {
            timestampMs = logAppendTimeMs;
        }
    }

    void onFailed(ApiException cause) {
        failure = cause;
    }

    void onRejected(ApiException cause) {
        failure = cause;
        isRejected = true;
    }

    /// Whether the failure is about this record, as opposed to its batch or partition.
    public boolean isRejected() {
        return isRejected;
    }

    public int partition() {
        return partition;
    }

    public long offset() {
        return offset;
    }

    public long timestampMs() {
        return timestampMs;
    }

    /// Returns null if the record is stored.
    public @Nullable ApiException failure() {
        return failure;
    }
}
