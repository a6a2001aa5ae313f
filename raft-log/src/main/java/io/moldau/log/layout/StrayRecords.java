package io.moldau.log.layout;

import io.moldau.env.Disk;
import io.moldau.log.segment.SegmentNames;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/// Reads the records of a [StrayLog] from its segment files, without changing them.
public final class StrayRecords {
    private final List<Path> segments;
    private final long fromOffset;

    /// By producer id and the offset of each transaction marker in the first `markerSegments`:
    /// whether it commits.
    private final Map<Long, NavigableMap<Long, Boolean>> markers = new HashMap<>();

    private int markerSegments;

    /// The outcome of a record's transaction, as far as the directory has it.
    public enum Outcome {
        NO_TRANSACTION,
        COMMITTED,
        ABORTED,
        OPEN
    }

    @FunctionalInterface
    public interface Visitor {
        /// Returns false to end the read.
        boolean visit(Record record, Outcome outcome);
    }

    @FunctionalInterface
    public interface BatchVisitor {
        /// Returns false to end the read.
        boolean visit(RecordBatch batch, Outcome outcome);
    }

    private StrayRecords(Path directory, long fromOffset) {
        this.fromOffset = fromOffset;
        var names =
                Disk.system().list(directory).stream()
                        .filter(name -> baseOffsetOf(name) >= 0)
                        .sorted()
                        .toList();
        long earlier = names.stream().filter(name -> baseOffsetOf(name) <= fromOffset).count();
        segments = names.stream().skip(Math.max(0, earlier - 1)).map(directory::resolve).toList();
    }

    private static long baseOffsetOf(String name) {
        return SegmentNames.parse(name, SegmentNames.LOG);
    }

    /// What [#forEach] has left out, besides aborted and deleted records.
    ///
    /// @param openRecords the number of records whose transaction has no marker in the directory
    /// @param corruptSegments those that were read only up to a corrupt or incomplete batch
    public record Skipped(long openRecords, List<Path> corruptSegments) {}

    /// Passes the records to `action` in offset order, except those of aborted and open
    /// transactions.
    public static Skipped forEach(StrayLog stray, Consumer<Record> action) throws IOException {
        long[] open = {0};
        var corrupt =
                read(
                        stray.path(),
                        TruncatedRecords.read(Disk.system(), stray.path())
                                .map(TruncatedRecords::firstOffset)
                                .orElse(0L),
                        (record, outcome) -> {
                            switch (outcome) {
                                case NO_TRANSACTION, COMMITTED -> action.accept(record);
                                case OPEN -> open[0]++;
                                case ABORTED -> {}
                            }
                            return true;
                        });
        return new Skipped(open[0], corrupt);
    }

    /// Visits all records from an offset on, except those that were deleted before the log was set
    /// aside.
    ///
    /// @return the segments that were read only up to a corrupt or incomplete batch
    public static List<Path> read(Path directory, long fromOffset, Visitor visitor)
            throws IOException {
        long startOffset = StrayStartFile.read(Disk.system(), directory);
        long from = Math.max(fromOffset, startOffset);
        return readBatches(
                directory,
                from,
                DroppedOffsets.read(Disk.system(), directory),
                (batch, outcome) -> {
                    for (var record : batch) {
                        if (record.offset() >= from && !visitor.visit(record, outcome)) {
                            return false;
                        }
                    }
                    return true;
                });
    }

    /// Like [#read], for the batches other than markers. The first one may have earlier or deleted
    /// records.
    public static List<Path> readBatches(
            Path directory, long fromOffset, DroppedOffsets dropped, BatchVisitor visitor)
            throws IOException {
        var reader = new StrayRecords(directory, fromOffset);
        try {
            return reader.scan(
                    batch -> dropped.contains(batch.baseOffset()) || reader.visit(batch, visitor));
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /// Returns true if a batch other than a marker is not dropped, or cannot be read.
    public static boolean hasBatchesBesides(Path directory, DroppedOffsets dropped)
            throws IOException {
        boolean[] isFound = {false};
        var corrupt =
                readBatches(
                        directory,
                        0,
                        dropped,
                        (_, _) -> {
                            isFound[0] = true;
                            return false;
                        });
        return isFound[0] || !corrupt.isEmpty();
    }

    /// @param end exclusive
    public record Offsets(long start, long end) {}

    /// Returns the offsets of the records that were not deleted. Reads the batch headers of the
    /// last segment.
    public static Offsets offsetsOf(Path directory) {
        var bases =
                Disk.system().list(directory).stream()
                        .mapToLong(StrayRecords::baseOffsetOf)
                        .filter(base -> base >= 0)
                        .summaryStatistics();
        if (bases.getCount() == 0) {
            return new Offsets(0, 0);
        }
        long[] end = {bases.getMax()};
        try {
            new StrayRecords(directory, bases.getMax())
                    .scan(batch -> {
                        end[0] = batch.nextOffset();
                        return true;
                    });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        long start = StrayStartFile.read(Disk.system(), directory);
        return new Offsets(Math.max(bases.getMin(), start), end[0]);
    }

    private boolean visit(RecordBatch batch, BatchVisitor visitor) {
        batch.ensureValid();
        return batch.isControlBatch() || visitor.visit(batch, outcomeOf(batch));
    }

    /// @param action returns false to end the scan
    private List<Path> scan(Predicate<RecordBatch> action) throws IOException {
        return scan(segments, action);
    }

    private List<Path> scan(List<Path> files, Predicate<RecordBatch> action) throws IOException {
        var corrupt = new ArrayList<Path>();
        for (var segment : files) {
            var records = FileRecords.open(segment.toFile(), false);
            try (var channel = records.channel()) { // FileRecords.close would truncate the file.
                long bytes = 0;
                for (var batch : records.batches()) {
                    if (batch.lastOffset() >= fromOffset && !action.test(batch)) {
                        return corrupt;
                    }
                    bytes += batch.sizeInBytes();
                }
                if (bytes != channel.size()) {
                    corrupt.add(segment);
                }
            } catch (CorruptRecordException _) {
                corrupt.add(segment);
            }
        }
        return corrupt;
    }

    private Outcome outcomeOf(RecordBatch batch) {
        if (!batch.isTransactional()) {
            return Outcome.NO_TRANSACTION;
        }
        var ofProducer = markers.computeIfAbsent(batch.producerId(), _ -> new TreeMap<>());
        while (ofProducer.ceilingEntry(batch.lastOffset()) == null
                && markerSegments < segments.size()) {
            readMarkers();
        }
        var marker = ofProducer.ceilingEntry(batch.lastOffset());
        if (marker == null) {
            return Outcome.OPEN;
        }
        return marker.getValue() ? Outcome.COMMITTED : Outcome.ABORTED;
    }

    /// Reads those of the next segment, so that a page does not cost a scan of the whole log.
    private void readMarkers() {
        var segment = segments.get(markerSegments++);
        try {
            scan(
                    List.of(segment),
                    batch -> {
                        if (batch.isControlBatch()) {
                            batch.ensureValid();
                            for (var marker : batch) {
                                markers.computeIfAbsent(batch.producerId(), _ -> new TreeMap<>())
                                        .put(
                                                marker.offset(),
                                                ControlRecordType.parse(marker.key())
                                                        == ControlRecordType.COMMIT);
                            }
                        }
                        return true;
                    });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
