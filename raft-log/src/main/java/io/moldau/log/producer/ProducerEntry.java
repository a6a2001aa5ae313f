package io.moldau.log.producer;

import java.util.Arrays;

/// The state of one idempotent producer: its epoch and its last ten batches.
public final class ProducerEntry {
    /// The number of batches that a client can have in flight, any of which it may retry. The limit
    /// is five per node, but after a leader change the client may send five to the new leader
    /// before it learns that it must retry the five sent to the old one. With only five retained,
    /// as in Kafka, the first retry would be rejected as out of order forever.
    static final int BATCHES_MAX = 10;

    private static final int BATCH_LONGS = 3;

    public final long producerId;
    public short epoch;
    public int coordinatorEpoch = -1;
    public long currentTxnFirstOffset = -1;
    public long lastSeenMs;

    /// The timestamp of the last batch or marker; -1 if there is none.
    public long lastTimestampMs = -1;

    /// True if only a marker is known for this epoch. Batches may have preceded it, so any sequence
    /// number is accepted next.
    public boolean acceptsAnySequence;

    private int count;
    private int newest = -1;

    /// A ring of batches, each as its last offset, its timestamp, and its last sequence number with
    /// its offset delta. It has room for one batch until there is a second.
    private long[] batches = new long[BATCH_LONGS];

    ProducerEntry(long producerId, short epoch) {
        this.producerId = producerId;
        this.epoch = epoch;
    }

    public boolean isInTransaction() {
        return currentTxnFirstOffset >= 0;
    }

    public int count() {
        return count;
    }

    /// Returns the array index of a batch. `age` is the number of newer batches; 0 is the latest.
    private int slot(int age) {
        return Math.floorMod(newest - age, BATCHES_MAX) * BATCH_LONGS;
    }

    int lastSequence(int age) {
        return (int) (batches[slot(age) + 2] >> Integer.SIZE);
    }

    int firstSequence(int age) {
        return decrement(lastSequence(age), offsetDelta(age));
    }

    public int offsetDelta(int age) {
        return (int) batches[slot(age) + 2];
    }

    public long lastOffset(int age) {
        return batches[slot(age)];
    }

    public long timestamp(int age) {
        return batches[slot(age) + 1];
    }

    /// Returns the last sequence number of the latest batch, or -1 if no batch is retained.
    public int lastSequence() {
        return count == 0 ? -1 : lastSequence(0);
    }

    public void add(int lastSequence, long lastOffset, int offsetDelta, long timestampMs) {
        acceptsAnySequence = false;
        newest = (newest + 1) % BATCHES_MAX;
        count = Math.min(count + 1, BATCHES_MAX);
        int at = slot(0);
        if (at == batches.length) {
            batches = Arrays.copyOf(batches, BATCHES_MAX * BATCH_LONGS);
        }
        batches[at] = lastOffset;
        batches[at + 1] = timestampMs;
        batches[at + 2] =
                ((long) lastSequence << Integer.SIZE) | Integer.toUnsignedLong(offsetDelta);
        lastTimestampMs = timestampMs;
    }

    /// Returns this entry or a copy, with only the batches below `offset` and without an open
    /// transaction.
    public ProducerEntry below(long offset) {
        if (currentTxnFirstOffset < 0 && (count == 0 || lastOffset(0) < offset)) {
            return this;
        }
        var copy = new ProducerEntry(producerId, epoch);
        for (int age = count - 1; age >= 0 && lastOffset(age) < offset; age--) {
            copy.add(lastSequence(age), lastOffset(age), offsetDelta(age), timestamp(age));
        }
        copy.coordinatorEpoch = coordinatorEpoch;
        copy.acceptsAnySequence = acceptsAnySequence;
        return copy;
    }

    /// Discards the batches below `offset`. Returns true if there were any.
    public boolean dropBelow(long offset) {
        int before = count;
        while (count > 0 && lastOffset(count - 1) < offset) {
            count--;
        }
        return count < before;
    }

    /// Moves to a new producer epoch and discards the retained batches.
    public void toEpoch(short newEpoch) {
        epoch = newEpoch;
        acceptsAnySequence = false;
        count = 0;
        newest = -1;
    }

    /// Returns the age of the retained batch with exactly these sequence numbers, or -1 if there is
    /// none.
    public int find(int firstSequence, int lastSequence) {
        for (int age = 0; age < count; age++) {
            if (lastSequence(age) == lastSequence && firstSequence(age) == firstSequence) {
                return age;
            }
        }
        return -1;
    }

    /// Adds to a sequence number, wrapping from [Integer#MAX_VALUE] to 0.
    public static int increment(int sequence, int by) {
        return sequence > Integer.MAX_VALUE - by
                ? by - (Integer.MAX_VALUE - sequence) - 1
                : sequence + by;
    }

    private static int decrement(int sequence, int by) {
        return sequence < by ? Integer.MAX_VALUE - (by - sequence) + 1 : sequence - by;
    }

    public ProducerView view() {
        return new ProducerView(
                producerId,
                epoch,
                lastSequence(),
                lastTimestampMs,
                coordinatorEpoch,
                currentTxnFirstOffset);
    }
}
