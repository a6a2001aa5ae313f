package io.moldau.quorum.submit;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.LinkedHashMap;

/// The sequence number of each submitter's last applied batch. This is part of the replicated state
/// and identical on every node.
///
/// A submitter resends a batch whose outcome it does not know, for example after a leader failure,
/// so the log may contain the batch twice. Batches are numbered from 1 and only the next number is
/// applied. Each batch is therefore applied exactly once and in submission order, as with Kafka's
/// idempotent producer.
public final class AppliedBatches {
    /// Each process start creates a new submitter. The one that has been idle for the longest time
    /// is evicted, and continues under a new id if it still runs.
    private static final int MAX_SUBMITTERS = 1000;

    /// Ordered by the last applied batch, not by access: reads differ between nodes, and eviction
    /// must be deterministic.
    private final LinkedHashMap<Long, Long> applied = new LinkedHashMap<>();

    /// Records a committed batch if it is the submitter's next one.
    ///
    /// @return false if the batch must be skipped: it is a duplicate, or an earlier batch is
    ///   missing and the submitter will resend both
    public boolean tryAdvance(long submitter, long sequence) {
        if (sequence != lastSequence(submitter) + 1) {
            return false;
        }
        applied.putLast(submitter, sequence);
        if (applied.size() > MAX_SUBMITTERS) {
            applied.pollFirstEntry();
        }
        return true;
    }

    /// Returns false if an unknown submitter has certainly never had a batch applied.
    boolean mayHaveEvicted() {
        return applied.size() == MAX_SUBMITTERS;
    }

    public AppliedBatches copy() {
        var copy = new AppliedBatches();
        copy.applied.putAll(applied);
        return copy;
    }

    long lastSequence(long submitter) {
        return applied.getOrDefault(submitter, 0L);
    }

    /// ```
    /// count 4 | (submitter 8 | sequence 8) * count
    /// ```
    public void write(DataOutputStream out) throws IOException {
        out.writeInt(applied.size());
        for (var entry : applied.entrySet()) {
            out.writeLong(entry.getKey());
            out.writeLong(entry.getValue());
        }
    }

    public static AppliedBatches read(DataInputStream in) throws IOException {
        int count = in.readInt();
        if (count < 0 || count > MAX_SUBMITTERS) {
            throw new IOException("invalid submitter count %s".formatted(count));
        }
        var batches = new AppliedBatches();
        for (int i = 0; i < count; i++) {
            long submitter = in.readLong();
            batches.applied.put(submitter, in.readLong());
        }
        return batches;
    }
}
