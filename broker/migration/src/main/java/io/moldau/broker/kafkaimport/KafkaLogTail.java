package io.moldau.broker.kafkaimport;

import io.moldau.log.producer.ProducerSnapshot;
import io.moldau.log.segment.SegmentNames;
import io.moldau.metadata.ImportedLogs;
import io.moldau.metadata.ImportedLogs.Unended;
import io.moldau.metadata.LogEnd;
import io.moldau.metadata.ProducerEpoch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/// Finds where one of Kafka's logs will end after its recovery, and which transactions are open
/// there. Reads the batches after the last flushed producer snapshot, which are none after a clean
/// shutdown.
final class KafkaLogTail {
    private record Open(short epoch, long firstOffset) {}

    private final KafkaPartition partition;
    private final List<Long> baseOffsets;
    private final Map<Long, Open> openByProducer = new TreeMap<>();
    private long endOffset;
    private int lastEpoch = -1;
    private KafkaLogFiles.@Nullable InvalidBatch tornTail;

    private KafkaLogTail(KafkaPartition partition) {
        this.partition = partition;
        this.baseOffsets = partition.baseOffsets();
    }

    /// @param isCompacted whether the topic may be compacted now
    static KafkaLogTail read(KafkaPartition partition, boolean isCompacted) throws IOException {
        var tail = new KafkaLogTail(partition);
        if (!tail.baseOffsets.isEmpty()) {
            tail.readSnapshot();
            if (!tail.isClosedAtSnapshot()) {
                tail.readSegments(isCompacted);
            }
        }
        return tail;
    }

    private Path segment(int index) {
        return KafkaLogFiles.segment(partition.path(), baseOffsets.get(index));
    }

    /// Returns the index of the segment that contains the offset; 0 if it precedes them all.
    private int indexOf(long offset) {
        int found = Collections.binarySearch(baseOffsets, offset);
        return found >= 0 ? found : Math.max(0, -found - 2);
    }

    private void readSnapshot() throws IOException {
        for (var name : partition.names().reversed()) {
            long offset = SegmentNames.parse(name, SegmentNames.SNAPSHOT);
            if (offset < baseOffsets.getFirst()
                    || offset > Math.max(baseOffsets.getFirst(), partition.recoveryPoint())) {
                continue;
            }
            var producers =
                    ProducerSnapshot.openTransactions(
                            ByteBuffer.wrap(Files.readAllBytes(partition.path().resolve(name))));
            if (producers.isPresent()) {
                for (var producer : producers.get()) {
                    openByProducer.put(
                            producer.producerId(),
                            new Open(producer.producerEpoch(), producer.currentTxnStartOffset()));
                }
                endOffset = offset;
                return;
            }
        }
    }

    private boolean isClosedAtSnapshot() throws IOException {
        return partition.directory().clean()
                && endOffset > baseOffsets.getLast()
                && endOffset == partition.recoveryPoint()
                && !KafkaLogFiles.isPreallocated(segment(baseOffsets.size() - 1));
    }

    /// Like recovery, it ends at an invalid batch or a gap in the unflushed part of the log.
    private void readSegments(boolean isCompacted) throws IOException {
        int first = indexOf(endOffset);
        for (int i = first; i < baseOffsets.size(); i++) {
            long base = baseOffsets.get(i);
            if (i > first
                    && !isCompacted
                    && base > Math.max(endOffset, partition.recoveryPoint())) {
                return;
            }
            // Counted from the segment, because the snapshot may lie beyond a corrupt batch.
            var validEnd = new AtomicLong(base);
            var invalid =
                    KafkaLogFiles.scan(
                            segment(i),
                            batch -> {
                                validEnd.set(batch.nextOffset());
                                replay(batch);
                            });
            endOffset = Math.max(endOffset, base);
            if (invalid != null && validEnd.get() >= partition.recoveryPoint()) {
                tornTail = i == baseOffsets.size() - 1 ? invalid : null;
                return;
            }
        }
    }

    private void replay(RecordBatch batch) {
        if (batch.nextOffset() <= endOffset) {
            return;
        }
        endOffset = batch.nextOffset();
        lastEpoch = batch.partitionLeaderEpoch();
        if (batch.isControlBatch()) {
            openByProducer.remove(batch.producerId());
        } else if (batch.isTransactional()) {
            openByProducer.merge(
                    batch.producerId(),
                    new Open(batch.producerEpoch(), batch.baseOffset()),
                    (earlier, later) -> new Open(later.epoch(), earlier.firstOffset()));
        }
    }

    /// Returns the start of the part of the active segment that recovery would truncate; null if
    /// there is none.
    KafkaLogFiles.@Nullable InvalidBatch tornTail() {
        return tornTail;
    }

    ImportedLogs.Log describe() throws IOException {
        var end =
                new LogEnd(
                        lastEpoch >= 0 ? lastEpoch : partition.epochBefore(endOffset), endOffset);
        return new ImportedLogs.Log(end, unended());
    }

    /// Looks for each producer's previous marker in the segment in which its transaction starts,
    /// and in the one before.
    private List<Unended> unended() throws IOException {
        var markersBySegment = new HashMap<Integer, Map<Long, Long>>();
        var unended = new ArrayList<Unended>();
        for (var open : openByProducer.entrySet()) {
            int last = indexOf(open.getValue().firstOffset());
            int first = Math.max(0, last - 1);
            Long markerMs = null;
            for (int i = last; i >= first && markerMs == null; i--) {
                if (!markersBySegment.containsKey(i)) {
                    markersBySegment.put(i, lastMarkers(i));
                }
                markerMs = markersBySegment.get(i).get(open.getKey());
            }
            if (markerMs == null) {
                var cleaned = partition.directory().cleanedUpTo();
                boolean hasReadAll =
                        baseOffsets.get(first) == 0 && !cleaned.containsKey(partition.partition());
                markerMs = hasReadAll ? Unended.NO_MARKER : Unended.UNKNOWN;
            }
            unended.add(
                    new Unended(
                            new ProducerEpoch(open.getKey(), open.getValue().epoch()), markerMs));
        }
        return unended;
    }

    /// Returns the timestamp of the last marker in a segment, for each producer with an open
    /// transaction.
    private Map<Long, Long> lastMarkers(int index) throws IOException {
        var markers = new HashMap<Long, Long>();
        var _ =
                KafkaLogFiles.scan(
                        segment(index),
                        batch -> {
                            if (batch.isControlBatch()
                                    && openByProducer.containsKey(batch.producerId())) {
                                markers.put(batch.producerId(), batch.maxTimestamp());
                            }
                        });
        return markers;
    }
}
