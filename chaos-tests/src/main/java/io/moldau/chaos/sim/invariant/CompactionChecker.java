package io.moldau.chaos.sim.invariant;

import static io.moldau.chaos.sim.world.InvariantViolation.require;

import io.moldau.log.PartitionLog;
import io.moldau.log.segment.AbortedTransaction;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/// Checks that every replica of the compacted topic gives a `read_committed` consumer the right
/// last value of each key, and no record that was aborted or never committed.
///
/// The expected records are read from each part of the log before any replica has compacted it.
public final class CompactionChecker {
    private static final int READ_BYTES = 100_000;

    /// @param value null for a tombstone
    private record Entry(long offset, long key, @Nullable Long value) {}

    /// The records below [#historyEnd] that a consumer receives if nothing is compacted.
    private final List<Entry> history = new ArrayList<>();

    private final Set<Entry> committed = new HashSet<>();
    private long historyEnd;

    /// Records the history up to the replica's last stable offset. Returns false if the log is
    /// unreadable, in which case it must not be compacted.
    public boolean extendHistory(PartitionLog log, long stableEnd) {
        var entries =
                stableEnd > historyEnd ? tryRead(log, historyEnd, stableEnd) : List.<Entry>of();
        if (entries == null) {
            return false;
        }
        history.addAll(entries);
        committed.addAll(entries);
        historyEnd = Math.max(historyEnd, stableEnd);
        return true;
    }

    /// Checks a replica that has the whole history. One that lacks its end may also lack the values
    /// that were replaced there. Returns false if nothing was checked.
    public boolean check(int nodeId, PartitionLog log, long stableEnd) {
        boolean isComplete = stableEnd >= historyEnd && extendHistory(log, stableEnd);
        var entries = isComplete ? tryRead(log, 0, stableEnd) : null;
        if (entries == null) {
            return false;
        }
        for (var entry : entries) {
            require(
                    committed.contains(entry),
                    "node %s shows %s of the compacted topic, which was aborted or never committed",
                    nodeId,
                    entry);
        }
        var expected = lastValues(history);
        var found = lastValues(entries);
        for (var entry : found.values()) {
            require(
                    entry.equals(expected.get(entry.key())),
                    "node %s shows %s of the compacted topic, which was deleted or replaced",
                    nodeId,
                    entry);
        }
        for (var entry : expected.values()) {
            require(
                    found.containsKey(entry.key()),
                    "node %s lacks %s of the compacted topic",
                    nodeId,
                    entry);
        }
        return true;
    }

    private static Map<Long, Entry> lastValues(List<Entry> entries) {
        var table = new TreeMap<Long, Entry>();
        entries.forEach(entry ->
                table.compute(entry.key(), (_, _) -> entry.value() == null ? null : entry));
        return table;
    }

    /// Returns null if the records are corrupt.
    private static @Nullable List<Entry> tryRead(PartitionLog log, long from, long to) {
        try {
            var entries = new ArrayList<Entry>();
            for (long offset = from; offset < to; ) {
                long next = readOnce(log, offset, to, entries);
                if (next <= offset) {
                    return null;
                }
                offset = next;
            }
            return entries;
        } catch (UncheckedIOException | KafkaException _) {
            return null;
        }
    }

    /// Filters one fetch as Kafka's consumer does, and returns the next fetch offset.
    private static long readOnce(PartitionLog log, long from, long to, List<Entry> entries) {
        var read = log.read(from, to, READ_BYTES, true);
        if (read.slice() == null) {
            return to;
        }
        var bytes = ByteBuffer.allocate(read.slice().length());
        try {
            read.slice().readFully(bytes);
        } finally {
            read.slice().release();
        }
        var aborted =
                new PriorityQueue<>(Comparator.comparingLong(AbortedTransaction::firstOffset));
        aborted.addAll(log.transactions().abortedIn(read, to));
        var abortedProducers = new HashSet<Long>();
        long next = from;
        for (var batch : MemoryRecords.readableRecords(bytes.flip()).batches()) {
            batch.ensureValid();
            while (!aborted.isEmpty() && aborted.peek().firstOffset() <= batch.lastOffset()) {
                abortedProducers.add(aborted.poll().producerId());
            }
            if (batch.isControlBatch()) {
                if (isAbortMarker(batch)) {
                    abortedProducers.remove(batch.producerId());
                }
            } else if (!batch.isTransactional() || !abortedProducers.contains(batch.producerId())) {
                for (var record : batch) {
                    entries.add(
                            new Entry(
                                    record.offset(),
                                    record.key().getLong(),
                                    record.hasValue() ? record.value().getLong() : null));
                }
            }
            next = batch.nextOffset();
        }
        return next;
    }

    private static boolean isAbortMarker(RecordBatch batch) {
        var records = batch.iterator();
        return records.hasNext()
                && ControlRecordType.parse(records.next().key()) == ControlRecordType.ABORT;
    }
}
