package io.moldau.log.clean;

import io.moldau.log.batch.BatchPayload;

/// The key hashes, offset deltas and tombstone flags of a chunk of consecutive records in a batch.
///
/// All keys of a chunk are hashed before the first lookup, so that [OffsetMap#prefetch] can
/// prefetch their slots in parallel. Not thread-safe.
final class KeyHashChunk {
    private static final int RECORDS_MAX = 256;

    private final KeyHash hash;
    private final int[] offsetDeltas = new int[RECORDS_MAX];
    private final boolean[] keys = new boolean[RECORDS_MAX];
    private final boolean[] values = new boolean[RECORDS_MAX];
    private final long[] lows = new long[RECORDS_MAX];
    private final long[] highs = new long[RECORDS_MAX];
    private int count;

    KeyHashChunk(KeyHash hash) {
        this.hash = hash;
    }

    /// Reads the next chunk. Returns false if no records remain.
    ///
    /// @param hashesKeys false if the caller needs no hashes
    /// @throws io.moldau.log.batch.MalformedBatchException if a record is malformed
    boolean read(BatchPayload payload, boolean hashesKeys) {
        count = 0;
        var records = payload.records();
        while (count < RECORDS_MAX && payload.next()) {
            offsetDeltas[count] = records.offsetDelta();
            keys[count] = records.hasKey();
            values[count] = records.hasValue();
            if (hashesKeys && records.hasKey()) {
                lows[count] = hash.low(payload.bytes(), records.keyAt(), records.keyLength());
                highs[count] = hash.high();
            }
            count++;
        }
        return count > 0;
    }

    int count() {
        return count;
    }

    int offsetDelta(int index) {
        return offsetDeltas[index];
    }

    boolean hasKey(int index) {
        return keys[index];
    }

    /// Returns false for a tombstone.
    boolean hasValue(int index) {
        return values[index];
    }

    /// Returns the first half of the key's hash; [#high] returns the second. Undefined for a record
    /// without a key.
    long low(int index) {
        return lows[index];
    }

    long high(int index) {
        return highs[index];
    }
}
