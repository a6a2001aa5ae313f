package io.moldau.log;

import io.moldau.log.producer.ProducerTable;
import io.moldau.log.segment.Segment;
import org.jspecify.annotations.NullMarked;

/// What a log directory needs of a log in order to copy, move or stage its files. The caller must
/// have the exclusive use of the log.
@NullMarked
public record LogFiles(PartitionLog log) {
    public int segmentCount() {
        return log.segments.count();
    }

    public Segment segment(int index) {
        return log.segments.get(index);
    }

    public long endOffsetOf(int index) {
        return log.segments.endOffset(index, log.logEndOffset());
    }

    /// Writes all that is only in memory, so that a copy of the files needs no recovery.
    public void writeAll() {
        log.checkWritable();
        if (!log.segments.isEmpty()) {
            log.appender.writePendingAborts();
            log.segments.last().seal();
            log.producers.snapshot(log.logEndOffset(), log.segments);
        }
        log.epochs.store();
        log.deferredOps().runPending();
    }

    /// Takes the state that the log from which this one was copied had in memory.
    public void inherit(PartitionLog original) {
        log.updateHighWatermark(original.highWatermark);
        log.producers.inherit(original.producers);
    }

    /// Begins a segment for which no producer is known.
    public void forgetProducers() {
        if (!log.segments.isEmpty()) {
            log.roll();
            log.producers.install(log.logEndOffset(), new ProducerTable());
        }
    }
}
