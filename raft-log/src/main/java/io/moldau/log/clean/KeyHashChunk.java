package io.moldau.log.clean;

import io.moldau.log.batch.RecordReader;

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

    /// Reads the next chunk from `records`, which reads from `bytes`. Returns false if no records
    /// remain.
    ///
    /// @throws io.moldau.log.batch.MalformedBatchException if a record is malformed
    boolean read(RecordReader records, byte[] bytes) {
        count = 0;
        while (count < RECORDS_MAX && !records.atEnd()) {
            records.next();
            offsetDeltas[count] = records.offsetDelta();
            keys[count] = records.hasKey();
            values[count] = records.hasValue();
            if (records.hasKey()) {
                lows[count] = hash.low(bytes, records.keyAt(), records.keyLength());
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
