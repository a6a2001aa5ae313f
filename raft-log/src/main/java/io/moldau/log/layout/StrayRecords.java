package io.moldau.log.layout;

import io.moldau.env.Disk;
import io.moldau.log.segment.SegmentNames;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/// Reads the records of a [StrayLog] from its segment files, without changing them.
public final class StrayRecords {
    private final List<Path> segments;

    /// By producer id and the offset of each transaction marker: whether it commits.
    private final Map<Long, NavigableMap<Long, Boolean>> markers = new HashMap<>();

    private StrayRecords(Path directory) {
        segments =
                Disk.system().list(directory).stream()
                        .filter(name -> SegmentNames.parse(name, SegmentNames.LOG) >= 0)
                        .sorted()
                        .map(directory::resolve)
                        .toList();
    }

    /// Passes the records to `action` in offset order, except those of aborted and open
    /// transactions.
    ///
    /// @return the segments that were read only up to a corrupt or incomplete batch
    public static List<Path> forEach(StrayLog stray, Consumer<Record> action) throws IOException {
        var reader = new StrayRecords(stray.path());
        reader.scan(reader::noteMarker);
        return reader.scan(batch -> {
            if (!batch.isControlBatch() && reader.isCommitted(batch)) {
                batch.forEach(action);
            }
        });
    }

    private List<Path> scan(Consumer<RecordBatch> action) throws IOException {
        var corrupt = new ArrayList<Path>();
        for (var segment : segments) {
            if (!scan(segment, action)) {
                corrupt.add(segment);
            }
        }
        return corrupt;
    }

    /// Returns whether all of the segment was read.
    private static boolean scan(Path segment, Consumer<RecordBatch> action) throws IOException {
        var records = FileRecords.open(segment.toFile(), false);
        try (var channel = records.channel()) { // FileRecords.close would truncate the file.
            long bytes = 0;
            for (var batch : records.batches()) {
                batch.ensureValid();
                action.accept(batch);
                bytes += batch.sizeInBytes();
            }
            return bytes == channel.size();
        } catch (CorruptRecordException _) {
            return false;
        }
    }

    private void noteMarker(RecordBatch batch) {
        if (batch.isControlBatch()) {
            for (var marker : batch) {
                markers.computeIfAbsent(batch.producerId(), _ -> new TreeMap<>())
                        .put(
                                marker.offset(),
                                ControlRecordType.parse(marker.key()) == ControlRecordType.COMMIT);
            }
        }
    }

    private boolean isCommitted(RecordBatch batch) {
        if (!batch.isTransactional()) {
            return true;
        }
        var ofProducer = markers.get(batch.producerId());
        var marker = ofProducer == null ? null : ofProducer.ceilingEntry(batch.lastOffset());
        return marker != null && marker.getValue();
    }
}
