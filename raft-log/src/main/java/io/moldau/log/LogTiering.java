package io.moldau.log;

import io.moldau.log.clean.RetentionPolicy;
import io.moldau.log.producer.ProducerSnapshot;
import io.moldau.log.producer.ProducerTable;
import io.moldau.log.segment.HeaderCheck;
import io.moldau.log.segment.Segment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What tiered storage needs from a local log. Must be used on the partition's shard thread.
public record LogTiering(PartitionLog log) {
    /// As the current time, makes segments due whatever the topic's copy lag is.
    public static final long WITHOUT_LAG = Long.MAX_VALUE;

    /// The closed segments that are not in the object store yet.
    ///
    /// @param oldestTimestampMs the largest timestamp of the first one; -1 if there is none
    public record Backlog(int segments, long bytes, long oldestTimestampMs) {}

    /// Returns true if [#nextUpload] has records to return.
    public boolean isUploadDue(long offset, long stableOffset, long nowMs) {
        return dueSegment(Math.max(offset, log.logStartOffset()), stableOffset, nowMs) >= 0;
    }

    /// Returns the next records to upload from `offset` on, or null if none are due. A segment is
    /// due when it is closed, flushed and below the last stable offset, so that neither its records
    /// nor the outcomes of its transactions can change.
    public @Nullable UploadSource nextUpload(long offset, long stableOffset, long nowMs) {
        long from = Math.max(offset, log.logStartOffset());
        int index = dueSegment(from, stableOffset, nowMs);
        if (index < 0) {
            return null;
        }
        var segment = log.segments.get(index);
        long end = endOffset(index);
        int position = positionIn(segment, from);
        var aborted = log.transactions().aborted(Math.max(from, segment.baseOffset()), end);
        var epochs = log.epochs.rebuildIfCorrupt(log.segments).snapshot();
        long timestampMs = segment.largestTimestampMs();
        return new UploadSource(
                segment.slice(position, segment.sizeBytes() - position),
                Math.max(from, segment.baseOffset()),
                end,
                !log.cleaning().mayHaveGaps(),
                epochs,
                aborted,
                timestampMs,
                segment.headerCheck(end));
    }

    /// Returns true if more is due than one upload of `bytes` from one segment, given that any is.
    public boolean isMoreDueThan(long bytes, long offset, long stableOffset, long nowMs) {
        int index = dueSegment(offset, stableOffset, nowMs);
        return bytesFrom(index, offset) > bytes
                || isUploadDue(endOffset(index), stableOffset, nowMs);
    }

    /// Returns true if the segment of `offset` is closed, flushed and below the last stable offset.
    /// Reads nothing from it.
    public boolean isFinal(long offset, long stableOffset) {
        int index = firstIndex(offset);
        return index < log.segments.count() - 1
                && endOffset(index) <= Math.min(stableOffset, log.recoveryPoint());
    }

    public long activeStartOffset() {
        return log.segments.last().baseOffset();
    }

    public boolean areInOneSegment(long offset, long other) {
        int index = log.segments.floor(other);
        return index >= 0 && index == firstIndex(offset);
    }

    /// Returns the upload of intact batches that a [SalvageReader] has read from `offset` on.
    public UploadSource uploadOf(WholeBatches batches, long offset, long nowMs) {
        try {
            return new UploadSource(
                    batches.slice(),
                    offset,
                    batches.nextOffset(),
                    !log.cleaning().mayHaveGaps(),
                    log.epochs.rebuildIfCorrupt(log.segments).snapshot(),
                    log.transactions().aborted(offset, batches.nextOffset()),
                    nowMs,
                    HeaderCheck.NONE);
        } catch (RuntimeException e) {
            batches.slice().release();
            throw e;
        }
    }

    private int dueSegment(long from, long stableOffset, long nowMs) {
        long limit = Math.min(stableOffset, log.recoveryPoint());
        for (int i = firstIndex(from); i < log.segments.count() - 1 && endOffset(i) <= limit; i++) {
            if (bytesFrom(i, from) > 0) {
                return nowMs == WITHOUT_LAG || isDue(i, nowMs) ? i : -1;
            }
            log.scrubber().checkHeaders(i, log.segments.get(i).sizeBytes(), 0);
        }
        return -1;
    }

    private boolean isDue(int index, long nowMs) {
        long laterBytes = 0;
        for (int i = index + 1; i < log.segments.count(); i++) {
            laterBytes += log.segments.get(i).sizeBytes();
        }
        long ageMs = nowMs - log.segments.get(index).largestTimestampMs();
        return log.config().tiered().isUploadDue(ageMs, laterBytes, log.config().localRetention());
    }

    /// Returns the offset up to which the local retention would have deleted segments in the last
    /// maintenance.
    public long localExpiredEnd() {
        return log.maintenance.expiredEnd();
    }

    /// Returns the size of the batches from the one that contains `offset` on.
    public long bytesFrom(long offset) {
        long bytes = 0;
        for (int i = firstIndex(offset); i < log.segments.count(); i++) {
            bytes += bytesFrom(i, offset);
        }
        return bytes;
    }

    public Backlog backlog(long offset) {
        int count = 0;
        long bytes = 0;
        long timestampMs = -1;
        for (int i = firstIndex(offset); i < log.segments.count() - 1; i++) {
            int remaining = bytesFrom(i, offset);
            if (remaining > 0 && count++ == 0) {
                timestampMs = log.segments.get(i).largestTimestampMs();
            }
            bytes += remaining;
        }
        return new Backlog(count, bytes, timestampMs);
    }

    /// Returns the offset below which the topic's whole retention has expired the records, given
    /// that none from `offset` on are in the object store. Returns `offset` if it has expired none.
    public long expiredUpTo(long offset, long highWatermark, long nowMs) {
        int first = firstIndex(offset);
        var checks = log.maintenance.timeIndexChecks;
        int end =
                checks.findExpired(
                                first,
                                () -> countExpired(first, offset, nowMs),
                                log.logEndOffset(),
                                highWatermark)
                        .deletable();
        return end == first ? offset : Math.max(offset, endOffset(end - 1));
    }

    private int countExpired(int first, long offset, long nowMs) {
        var candidates = new ArrayList<RetentionPolicy.Candidate>();
        for (int i = first; i < log.segments.count(); i++) {
            candidates.add(
                    new RetentionPolicy.Candidate(
                            bytesFrom(i, offset), log.segments.get(i).largestTimestampMs()));
        }
        return log.config().retention().countExpired(candidates, nowMs);
    }

    /// Returns all that a [ProducerStateReader] reads, in one part.
    public ByteBuffer producerStateBelow(long offset, long nowMs) {
        return new ProducerStateReader(log, offset, nowMs).read(log, Integer.MAX_VALUE, nowMs);
    }

    /// Installs what a [ProducerStateReader] has read from another replica, if this log is empty
    /// and starts at `offset`.
    public void installProducerState(long offset, List<ByteBuffer> parts, long nowMs) {
        if (log.sizeBytes() == 0 && !log.segments.isEmpty() && log.logEndOffset() == offset) {
            var entries = new ProducerTable();

            if (parts.stream()
                    .allMatch(part ->
                            ProducerSnapshot.decode(
                                    part.slice(), entry -> entries.restore(entry, nowMs)))) {
                log.producers.install(offset, entries);
            }
        }
    }

    private int firstIndex(long offset) {
        return Math.max(0, log.segments.floor(offset));
    }

    private long endOffset(int index) {
        return log.segments.endOffset(index, log.logEndOffset());
    }

    private int bytesFrom(int index, long offset) {
        var segment = log.segments.get(index);
        return offset >= endOffset(index) ? 0 : segment.sizeBytes() - positionIn(segment, offset);
    }

    private static int positionIn(Segment segment, long offset) {
        return offset <= segment.baseOffset() ? 0 : segment.positionOf(offset);
    }
}
