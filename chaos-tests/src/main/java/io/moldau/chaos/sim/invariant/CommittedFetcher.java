package io.moldau.chaos.sim.invariant;

import io.moldau.log.PartitionLog;
import io.moldau.log.segment.AbortedTransaction;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashSet;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/// Reads a log as a `read_committed` consumer does: it skips the batches of each transaction that
/// the broker lists as aborted, up to the abort marker.
public final class CommittedFetcher {
    private static final int READ_BYTES = 100_000;

    private CommittedFetcher() {}

    /// Passes the visible records of one fetch to `action`, and returns the next fetch offset.
    public static long fetch(PartitionLog log, long from, long to, Consumer<Record> action) {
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
                batch.forEach(action);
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
