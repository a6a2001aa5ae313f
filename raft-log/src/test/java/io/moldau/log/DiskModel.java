package io.moldau.log;

import io.moldau.log.batch.BatchLayout;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/// A reference model of a log: a list of batches with their exact bytes.
final class DiskModel {
    /// @param bytes the batch with its offset and epoch assigned
    /// @param timestamps the record timestamps, in offset order
    /// @param producer the producer id, or -1 if there is none
    @SuppressWarnings("ArrayRecordComponent") // Never compared as a whole.
    record Batch(
            long base,
            long last,
            int epoch,
            byte[] bytes,
            long[] timestamps,
            long producer,
            int sequence) {}

    final List<Batch> batches = new ArrayList<>();

    long start;
    long end;

    /// The flushed offset. Records below it must survive every permitted disk fault.
    long durableEnd;

    /// The checkpointed log start offset. A crash must not lower the log start offset below it.
    long durableStart;

    void add(Batch batch) {
        batches.add(batch);
        end = batch.last() + 1;
    }

    /// Overwrites the leader epoch of a batch.
    void setEpoch(int index, int epoch) {
        var batch = batches.get(index);
        var bytes = batch.bytes().clone();
        BatchLayout.putOffsetAndEpoch(ByteBuffer.wrap(bytes), 0, batch.base(), epoch);
        batches.set(
                index,
                new Batch(
                        batch.base(),
                        batch.last(),
                        epoch,
                        bytes,
                        batch.timestamps(),
                        batch.producer(),
                        batch.sequence()));
    }

    void truncateTo(long offset) {
        batches.removeIf(batch -> batch.last() >= offset);
        end = offset;
        durableEnd = Math.min(durableEnd, offset);
    }

    void restartAt(long offset) {
        batches.clear();
        start = offset;
        end = offset;
        durableEnd = 0;
        durableStart = 0;
    }

    /// Like [#restartAt], but also covers a log that was truncated to `offset` and starts there.
    void emptyAt(long offset) {
        truncateTo(offset);
        start = offset;
        durableEnd = 0;
        durableStart = 0;
    }

    /// Returns true if `offset` is a valid log end offset: a batch boundary or the log start
    /// offset.
    boolean isBoundary(long offset) {
        return offset == end
                || offset == start
                || batches.stream()
                        .anyMatch(batch -> batch.base() == offset || batch.last() + 1 == offset);
    }

    /// Returns a batch boundary about `percent` of the way from the start to the end.
    long boundary(int percent) {
        long wanted = start + (end - start) * percent / 100;
        long found = start;
        for (var batch : batches) {
            if (batch.base() >= start && batch.base() <= wanted) {
                found = batch.base();
            }
        }
        return percent >= 100 ? end : found;
    }

    /// Returns the batches that have a record at or after `offset`.
    List<Batch> from(long offset) {
        return batches.stream().filter(batch -> batch.last() >= offset).toList();
    }

    /// Returns the last sequence number of each producer that has a batch at or after `offset`.
    Map<Long, Integer> sequences(long offset) {
        var last = new HashMap<Long, Integer>();
        for (var batch : batches) {
            if (batch.producer() >= 0 && batch.last() >= offset) {
                last.put(batch.producer(), batch.sequence() + (int) (batch.last() - batch.base()));
            }
        }
        return last;
    }

    /// Returns the offset of the first record whose timestamp is at least `timestamp`.
    OptionalLong firstNotBefore(long timestamp) {
        for (var batch : from(start)) {
            for (int i = 0; i < batch.timestamps().length; i++) {
                if (batch.timestamps()[i] >= timestamp && batch.base() + i >= start) {
                    return OptionalLong.of(batch.base() + i);
                }
            }
        }
        return OptionalLong.empty();
    }

    /// Returns the offset of the first record with the largest timestamp.
    OptionalLong latest() {
        long largest = -1;
        long offset = -1;
        for (var batch : from(start)) {
            for (int i = 0; i < batch.timestamps().length; i++) {
                if (batch.timestamps()[i] > largest && batch.base() + i >= start) {
                    largest = batch.timestamps()[i];
                    offset = batch.base() + i;
                }
            }
        }
        return offset < 0 ? OptionalLong.empty() : OptionalLong.of(offset);
    }

    /// Returns the end offset of `epoch`: the first batch of a later epoch, or the log end offset.
    long endOf(int epoch) {
        return batches.stream()
                .filter(batch -> batch.epoch() > epoch)
                .mapToLong(Batch::base)
                .findFirst()
                .orElse(end);
    }
}
