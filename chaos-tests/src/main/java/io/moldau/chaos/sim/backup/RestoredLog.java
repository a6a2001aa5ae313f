package io.moldau.chaos.sim.backup;

import static io.moldau.chaos.sim.world.InvariantViolation.require;

import io.moldau.broker.objectstore.ObjectStore;
import io.moldau.broker.tiering.format.SegmentReader;
import io.moldau.chaos.sim.disk.SimBatches;
import io.moldau.chaos.sim.invariant.CommittedFetcher;
import io.moldau.chaos.sim.invariant.CommittedRecords;
import io.moldau.chaos.sim.world.InvariantViolation;
import io.moldau.log.PartitionLog;
import io.moldau.log.batch.BatchLayout;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.tier.TieredLogs;
import io.moldau.proto.tiering.TieredLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongPredicate;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/// The batches of a restored replica: those in tiered storage, and then the local ones.
///
/// @param firstBatches the positions in `batches` at which an object or the local log starts
record RestoredLog(
        PartitionLog log, long startOffset, List<ByteBuffer> batches, BitSet firstBatches) {
    private static final int READ_BYTES = 100_000;

    /// @param image the latest one of the replica's cluster
    /// @param store the cluster's store, without faults
    static RestoredLog read(PartitionLog log, ClusterImage image, ObjectStore store) {
        var tier = image.tieredLogs().log(log.topicId(), log.partition().partition());
        var restored =
                new RestoredLog(
                        log,
                        TieredLogs.startOffset(tier, log.logStartOffset()),
                        new ArrayList<>(),
                        new BitSet());
        if (tier != null) {
            restored.addTiered(tier, new SegmentReader(store, image.clusterId(), 1 << 20));
        }
        restored.firstBatches.set(restored.batches.size());
        for (long offset = log.logStartOffset();
                offset < log.logEndOffset();
                offset = restored.endOffset()) {
            var read = Objects.requireNonNull(log.readWhole(offset, READ_BYTES));
            var bytes = ByteBuffer.allocate(read.sizeBytes());
            read.slice().readFully(bytes);
            read.slice().release();
            restored.add(bytes.flip(), Long.MAX_VALUE);
        }
        return restored;
    }

    private void addTiered(TieredLog tier, SegmentReader reader) {
        try {
            reader.visit(
                    tier,
                    _ -> true,
                    segment -> {
                        firstBatches.set(batches.size());
                        for (var chunk : reader.index(tier, segment).getChunksList()) {
                            var bytes = ByteBuffer.allocate(chunk.getSizeBytes());
                            reader.readChunk(tier, segment, chunk, bytes);
                            add(bytes, log.logStartOffset());
                        }
                        return false;
                    });
        } catch (IOException e) {
            throw new InvariantViolation(
                    "the restored %s cannot be read: %s"
                            .formatted(log.partition(), e.getMessage()));
        }
    }

    private void add(ByteBuffer bytes, long belowOffset) {
        for (int at = 0; at < bytes.limit(); at += (int) BatchLayout.sizeBytes(bytes, at)) {
            long last = BatchLayout.lastOffset(bytes, at);
            if (last >= startOffset && last < belowOffset) {
                batches.add(bytes.slice(at, (int) BatchLayout.sizeBytes(bytes, at)));
            }
        }
    }

    private long endOffset() {
        return BatchLayout.lastOffset(batches.getLast(), 0) + 1;
    }

    /// Checks that only markers follow the backup's records, and that no transaction is open.
    void checkShape(String subject, long sourceEnd) {
        long next = startOffset;
        for (var batch : batches) {
            long base = BatchLayout.baseOffset(batch, 0);
            require(
                    base >= next || next == startOffset,
                    "%s repeats the offsets below %s with a batch at %s",
                    subject,
                    next,
                    base);
            require(
                    base < sourceEnd || BatchLayout.isControl(batch, 0),
                    "%s has records at offset %s, after its end",
                    subject,
                    base);
            next = BatchLayout.lastOffset(batch, 0) + 1;
        }
        long stable = log.lastStableOffset(log.logEndOffset());
        require(
                next == log.logEndOffset() && stable == next,
                "%s ends at offset %s, but has batches up to %s and is stable up to %s",
                subject,
                log.logEndOffset(),
                next,
                stable);
    }

    /// Checks that a log without compaction lacks no offset. Only the start of an object or of the
    /// local log may follow a gap: one leader has uploaded records that the next had deleted.
    ///
    /// @param deletedBelow the offset below which such a gap must lie
    void checkContinuity(String subject, long deletedBelow) {
        long next = startOffset;
        for (int index = 0; index < batches.size(); index++) {
            long base = BatchLayout.baseOffset(batches.get(index), 0);
            boolean mayFollowGap = firstBatches.get(index) && base <= deletedBelow;
            require(
                    base <= next || mayFollowGap,
                    "%s continues offset %s with a batch at %s",
                    subject,
                    next,
                    base);
            next = BatchLayout.lastOffset(batches.get(index), 0) + 1;
        }
    }

    /// Checks the records of the data topic below `sourceEnd`.
    ///
    /// @param mayBeOmitted accepts the records that a restore may replace with an empty batch
    void checkRecords(
            String subject, long sourceEnd, CommittedRecords expected, LongPredicate mayBeOmitted) {
        for (var batch : batches) {
            long base = BatchLayout.baseOffset(batch, 0);
            long end = Math.min(sourceEnd, BatchLayout.lastOffset(batch, 0) + 1);
            if (SimBatches.count(batch, 0) == 0
                    && expected.allMatch(Math.max(base, startOffset), end, mayBeOmitted)) {
                continue;
            }
            // A backup removes the deleted records from the first batch.
            long first = BatchLayout.lastOffset(batch, 0) + 1 - SimBatches.count(batch, 0);
            require(
                    first <= Math.max(base, startOffset),
                    "%s lacks the records below offset %s",
                    subject,
                    first);
            for (long offset = Math.max(base, startOffset); offset < end; offset++) {
                expected.check(
                        subject,
                        offset,
                        SimBatches.record(batch, 0, (int) (offset - first)),
                        BatchLayout.leaderEpoch(batch, 0));
            }
        }
    }

    List<RecordBatch> localDataBatches() {
        return batches.stream()
                .<RecordBatch>map(bytes ->
                        MemoryRecords.readableRecords(bytes.duplicate()).batchIterator().next())
                .filter(batch ->
                        batch.lastOffset() >= log.logStartOffset() && !batch.isControlBatch())
                .toList();
    }

    /// Returns the offsets that a `read_committed` consumer receives from the local log.
    Set<Long> visibleLocalOffsets() {
        var visible = new HashSet<Long>();
        for (long at = log.logStartOffset(); at < log.logEndOffset(); ) {
            at =
                    CommittedFetcher.fetch(
                            log, at, log.logEndOffset(), record -> visible.add(record.offset()));
        }
        return visible;
    }
}
