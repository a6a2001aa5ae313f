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
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/// Reads the records of a [StrayLog] from its segment files, without changing them.
public final class StrayRecords {
    private final List<Path> segments;
    private final long fromOffset;

    /// The batch that is being visited, or at which the read has ended.
    private Place place = Place.FIRST;

    /// By producer id and the offset of each transaction marker between [#place] and [#markersEnd]:
    /// whether it commits. Of a producer's consecutive markers with the same result, only the last
    /// is kept.
    private Map<Long, NavigableMap<Long, Boolean>> markers = new HashMap<>();

    private Place markersEnd = place;

    /// The start of a batch.
    ///
    /// @param segment an index of [#segments]
    private record Place(int segment, int position) {
        static final Place FIRST = new Place(0, 0);

        boolean isAfter(Place other) {
            return segment == other.segment ? position > other.position : segment > other.segment;
        }
    }

    /// Remembers where a read has ended and which markers it has found, so that the next one
    /// repeats neither search. Thread-safe; concurrent reads only replace each other's place.
    public static final class Bookmark {
        /// @param segments those from the marked batch on; `markersEnd` refers to this list
        private record Mark(
                List<Path> segments,
                int position,
                long baseOffset,
                Map<Long, NavigableMap<Long, Boolean>> markers,
                Place markersEnd) {}

        /// A read removes the mark, because it changes the markers.
        private final AtomicReference<@Nullable Mark> mark = new AtomicReference<>();
    }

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
        return read(directory, fromOffset, new Bookmark(), visitor);
    }

    /// Like [#read(Path, long, Visitor)], for one of several pages.
    public static List<Path> read(
            Path directory, long fromOffset, Bookmark bookmark, Visitor visitor)
            throws IOException {
        long startOffset = StrayStartFile.read(Disk.system(), directory);
        long from = Math.max(fromOffset, startOffset);
        var reader = new StrayRecords(directory, from);
        reader.continueAt(bookmark.mark.getAndSet(null));
        return reader.visitBatches(
                DroppedOffsets.read(Disk.system(), directory),
                (batch, outcome) -> {
                    for (var record : batch) {
                        if (record.offset() >= from && !visitor.visit(record, outcome)) {
                            bookmark.mark.set(reader.markAt(batch));
                            return false;
                        }
                    }
                    return true;
                });
    }

    private Bookmark.Mark markAt(RecordBatch batch) {
        return new Bookmark.Mark(
                segments.subList(place.segment(), segments.size()),
                place.position(),
                batch.baseOffset(),
                markers,
                new Place(markersEnd.segment() - place.segment(), markersEnd.position()));
    }

    private void continueAt(Bookmark.@Nullable Mark mark) {
        if (mark != null && mark.baseOffset() <= fromOffset && segments.equals(mark.segments())) {
            place = new Place(0, mark.position());
            markers = mark.markers();
            markersEnd = mark.markersEnd();
        }
    }

    /// Like [#read], for the batches other than markers. The first one may have earlier or deleted
    /// records.
    public static List<Path> readBatches(
            Path directory, long fromOffset, DroppedOffsets dropped, BatchVisitor visitor)
            throws IOException {
        return new StrayRecords(directory, fromOffset).visitBatches(dropped, visitor);
    }

    private List<Path> visitBatches(DroppedOffsets dropped, BatchVisitor visitor)
            throws IOException {
        try {
            return scan(
                    place,
                    (at, batch) -> {
                        place = at;
                        return dropped.contains(batch.baseOffset()) || visit(batch, visitor);
                    });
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
                    .scan(
                            Place.FIRST,
                            (_, batch) -> {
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
    private List<Path> scan(Place start, BiPredicate<Place, RecordBatch> action)
            throws IOException {
        var corrupt = new ArrayList<Path>();
        for (int index = start.segment(); index < segments.size(); index++) {
            var segment = segments.get(index);
            var records = FileRecords.open(segment.toFile(), false);
            try (var channel = records.channel()) { // FileRecords.close would truncate the file.
                int position = index == start.segment() ? start.position() : 0;
                for (var batch : records.batchesFrom(position)) {
                    if (batch.lastOffset() >= fromOffset
                            && !action.test(new Place(index, position), batch)) {
                        return corrupt;
                    }
                    position += batch.sizeInBytes();
                }
                if (position != channel.size()) {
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
        BooleanSupplier isKnown = () -> ofProducer.ceilingKey(batch.lastOffset()) != null;
        if (!isKnown.getAsBoolean()) {
            readMarkersUntil(isKnown);
        }
        var marker = ofProducer.ceilingEntry(batch.lastOffset());
        if (marker == null) {
            return Outcome.OPEN;
        }
        return marker.getValue() ? Outcome.COMMITTED : Outcome.ABORTED;
    }

    /// Reads no further, so that a page does not cost a scan of the whole log.
    private void readMarkersUntil(BooleanSupplier isFound) {
        try {
            scan(
                    markersEnd.isAfter(place) ? markersEnd : place,
                    (at, batch) -> {
                        markersEnd = at;
                        if (batch.isControlBatch()) {
                            batch.ensureValid();
                            for (var marker : batch) {
                                addMarker(batch.producerId(), marker);
                            }
                        }
                        return !isFound.getAsBoolean();
                    });
            if (!isFound.getAsBoolean()) {
                markersEnd = new Place(segments.size(), 0);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void addMarker(long producerId, Record marker) {
        boolean commits = ControlRecordType.parse(marker.key()) == ControlRecordType.COMMIT;
        var ofProducer = markers.computeIfAbsent(producerId, _ -> new TreeMap<>());
        var previous = ofProducer.lowerEntry(marker.offset());
        if (previous != null && previous.getValue() == commits) {
            ofProducer.remove(previous.getKey());
        }
        ofProducer.put(marker.offset(), commits);
    }
}
