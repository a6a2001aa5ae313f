package io.moldau.broker.link.copy;

import io.moldau.metadata.link.Links;
import io.moldau.proto.link.VerifiedRange;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.zip.CRC32C;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/// Compares a range of a local log with the same range of the source's.
///
/// Copied batches have the same offsets and CRC. Batches differ where only one cluster has
/// compacted them, or where records were written back; the checksums of their records are compared
/// instead.
final class RangeComparison {
    /// @param isVisible false for a marker or an aborted record
    /// @param isFiller true for a marker that a reversed link wrote in place of an invisible offset
    private record Entry(long checksum, boolean isVisible, boolean isFiller) {}

    private final LocalBatches local;
    private final boolean isCompacted;
    private final long from;
    private final long to;
    private final TreeMap<Long, Entry> localEntries = new TreeMap<>();
    private final TreeMap<Long, Entry> sourceEntries = new TreeMap<>();

    private RangeComparison(LocalBatches local, boolean isCompacted, long from, long to) {
        this.local = local;
        this.isCompacted = isCompacted;
        this.from = from;
        this.to = to;
    }

    /// Compares the offsets from `from` to the end of the shorter read, and at most to `end`. A
    /// read without batches means that compaction has removed all offsets up to `end`.
    static VerifiedRange compare(
            LocalBatches local, ByteBuffer source, long from, long end, boolean isCompacted) {
        var localBatches = listOf(local.batches());
        var sourceBatches = listOf(MemoryRecords.readableRecords(source.duplicate()).batches());
        long to = Math.min(end, Math.min(endOf(localBatches, end), endOf(sourceBatches, end)));
        return new RangeComparison(local, isCompacted, from, to)
                .compare(localBatches, sourceBatches);
    }

    private static List<RecordBatch> listOf(Iterable<? extends RecordBatch> batches) {
        var list = new ArrayList<RecordBatch>();
        batches.forEach(list::add);
        return list;
    }

    private static long endOf(List<RecordBatch> batches, long ifEmpty) {
        return batches.isEmpty() ? ifEmpty : batches.getLast().nextOffset();
    }

    private VerifiedRange compare(List<RecordBatch> localBatches, List<RecordBatch> sourceBatches) {
        var result = VerifiedRange.newBuilder().setFromOffset(from).setToOffset(to);
        var unmatched = new TreeMap<Long, RecordBatch>();
        for (var batch : sourceBatches) {
            if (batch.baseOffset() < to) {
                if (!batch.isValid()) {
                    return differs(result, batch.baseOffset(), "the source's batch is corrupt");
                }
                unmatched.put(batch.baseOffset(), batch);
            }
        }
        for (var batch : localBatches) {
            if (batch.baseOffset() < to) {
                if (!batch.isValid()) {
                    return differs(result, batch.baseOffset(), "the local batch is corrupt");
                }
                result.setBytes(result.getBytes() + batch.sizeInBytes());
                var other = unmatched.get(batch.baseOffset());
                if (other != null && other.checksum() == batch.checksum()) {
                    unmatched.remove(batch.baseOffset());
                } else {
                    add(batch, local.isVisible(batch), localEntries);
                }
            }
        }
        unmatched.values().forEach(batch -> add(batch, !batch.isControlBatch(), sourceEntries));
        return compareEntries(result);
    }

    private VerifiedRange compareEntries(VerifiedRange.Builder result) {
        var offsets = new TreeSet<>(localEntries.keySet());
        offsets.addAll(sourceEntries.keySet());
        for (long offset : offsets) {
            var here = localEntries.get(offset);
            var there = sourceEntries.get(offset);
            if (there != null && there.isFiller() && (here == null || !here.isVisible())) {
                continue;
            }
            if (here != null && there != null) {
                if (there.isFiller() || here.checksum() != there.checksum()) {
                    return differs(result, offset, "the clusters have different records");
                }
            } else if (isCompacted) {
                result.setCompactedRecords(result.getCompactedRecords() + 1);
            } else {
                var holder = here == null ? "the source" : "this cluster";
                return differs(result, offset, "only %s has a record".formatted(holder));
            }
        }
        return result.build();
    }

    private VerifiedRange differs(VerifiedRange.Builder result, long offset, String difference) {
        return result.setToOffset(Math.max(from, offset)).setDifference(difference).build();
    }

    private void add(RecordBatch batch, boolean isVisible, Map<Long, Entry> entries) {
        boolean isFiller =
                batch.isControlBatch() && batch.producerId() == Links.REVERSE_PRODUCER_ID;
        // Each cluster assigns its own append time to a record that was written back.
        boolean hasOwnTime = batch.timestampType() == TimestampType.CREATE_TIME;
        for (var record : batch) {
            if (record.offset() >= from && record.offset() < to) {
                // After an import, each cluster ends the open transactions with markers of its own.
                long checksum =
                        batch.isControlBatch()
                                ? ControlRecordType.parseTypeId(record.key())
                                : checksumOf(record, hasOwnTime);
                entries.put(record.offset(), new Entry(checksum, isVisible, isFiller));
            }
        }
    }

    private static long checksumOf(Record record, boolean withTimestamp) {
        var crc = new CRC32C();
        crc.update(
                ByteBuffer.allocate(Long.BYTES).putLong(0, withTimestamp ? record.timestamp() : 0));
        update(crc, record.key());
        update(crc, record.value());
        for (var header : record.headers()) {
            update(crc, StandardCharsets.UTF_8.encode(header.key()));
            update(crc, header.value() == null ? null : ByteBuffer.wrap(header.value()));
        }
        return crc.getValue();
    }

    private static void update(CRC32C crc, @Nullable ByteBuffer field) {
        crc.update(
                ByteBuffer.allocate(Integer.BYTES)
                        .putInt(0, field == null ? -1 : field.remaining()));
        if (field != null) {
            crc.update(field.duplicate());
        }
    }
}
