package io.moldau.broker.tiering.offline;

import io.moldau.broker.objectstore.ObjectStore;
import io.moldau.broker.tiering.format.LostAborts;
import io.moldau.broker.tiering.format.ObjectDamage;
import io.moldau.broker.tiering.format.SegmentHistory;
import io.moldau.broker.tiering.format.SegmentReader;
import io.moldau.env.Disk;
import io.moldau.log.layout.CheckpointFile;
import io.moldau.log.segment.AbortedTransaction;
import io.moldau.log.segment.SegmentNames;
import io.moldau.log.segment.TransactionIndex;
import io.moldau.proto.tiering.AbortedRange;
import io.moldau.proto.tiering.Chunk;
import io.moldau.proto.tiering.RemoteSegment;
import io.moldau.proto.tiering.SegmentIndex;
import io.moldau.proto.tiering.TieredLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.ListIterator;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Writes the remote records of a partition into a directory in Kafka's format: one segment per
/// object, its aborted transactions and the leader epochs. Kafka and Moldau rebuild the other
/// indexes.
public final class LogDownload {
    private static final String EPOCHS_FILE = "leader-epoch-checkpoint";
    private static final int LENGTH_AT = 8;
    private static final int LENGTH_END = 12;
    private static final int LAST_OFFSET_DELTA_AT = 23;

    /// @param sizeBytes the size of the written records
    /// @param missing the offsets that were skipped
    public record Result(
            long startOffset, long endOffset, long sizeBytes, List<OffsetRange> missing) {}

    private final SegmentReader reader;
    private final TieredLog log;
    private final Path directory;
    private final LongConsumer progress;
    private final boolean skipsDamage;
    private final MissingOffsets missing;
    private ByteBuffer buffer = ByteBuffer.allocate(0);
    private long writtenBytes;

    private LogDownload(
            SegmentReader reader,
            TieredLog log,
            Path directory,
            LongConsumer progress,
            boolean skipsDamage) {
        this.reader = reader;
        this.log = log;
        this.directory = directory;
        this.progress = progress;
        this.skipsDamage = skipsDamage;
        this.missing = new MissingOffsets(log.getStartOffset());
    }

    /// Verifies every chunk, and syncs the files. After a failure, the caller must discard the
    /// directory.
    ///
    /// @param log the result of [StoredLog#discover]
    /// @param directory an empty directory
    /// @param progress receives the bytes written so far
    public static Result run(
            ObjectStore store,
            StoredLog stored,
            TieredLog log,
            Path directory,
            LongConsumer progress)
            throws IOException {
        var download = new LogDownload(stored.reader(store), log, directory, progress, false);
        var segments = new ArrayList<RemoteSegment>();
        download.reader.visit(
                log,
                _ -> true,
                segment -> {
                    segments.add(segment);
                    return false;
                });
        download.write(segments);
        if (log.hasNewest()) {
            download.writeEpochs(log.getNewest());
        }
        return download.result();
    }

    /// Like [#run], but omits corrupt chunks and the objects that are missing or have no intact
    /// index. Any other failure of the store still ends the download.
    public static Result skippingDamage(
            ObjectStore store, StoredLog stored, Path directory, LongConsumer progress)
            throws IOException {
        var reader = stored.reader(store);
        var readable = ReadableSegments.find(reader, stored.id());
        var download = new LogDownload(reader, readable.log(), directory, progress, true);
        var segments = readable.segments();
        download.write(segments);
        if (!segments.isEmpty()) {
            download.writeEpochs(segments.getLast());
        }
        return download.result();
    }

    private Result result() {
        return new Result(
                log.getStartOffset(),
                log.getEndOffset(),
                writtenBytes,
                missing.upTo(log.getEndOffset()));
    }

    private void write(List<RemoteSegment> segments) throws IOException {
        for (int i = 0; i < segments.size(); i++) {
            write(segments.get(i), segments.subList(i + 1, segments.size()));
        }
    }

    /// A transaction whose marker follows all segments stays open, and no commit covers it.
    private boolean isEndedBy(List<RemoteSegment> later, AbortedRange aborted) throws IOException {
        for (var segment : later) {
            if (aborted.getLastOffset() < segment.getEndOffset()) {
                return LostAborts.hasMarker(reader.index(log, segment), aborted);
            }
        }
        return later.isEmpty()
                || reader.index(log, later.getLast()).getAbortedList().contains(aborted);
    }

    private void write(RemoteSegment segment, List<RemoteSegment> later) throws IOException {
        var index = reader.index(log, segment);
        var lostAborts = LostAborts.of(segment, index, aborted -> isEndedBy(later, aborted));
        var chunks = index.getChunksList().listIterator();
        var batches = readNext(segment, index, chunks);
        if (batches == null) {
            return;
        }
        long baseOffset = batches.getLong(batches.position());
        try (var file = create(SegmentNames.of(baseOffset, SegmentNames.LOG))) {
            for (; batches != null; batches = readNext(segment, index, chunks)) {
                writeRecords(file, lostAborts.omitFrom(batches));
            }
            file.force(true);
        }
        // An entry belongs to the segment of its marker. The last one gets those of later markers.
        var aborted =
                index.getAbortedList().stream()
                        .filter(range ->
                                range.getLastOffset() >= baseOffset
                                        && (later.isEmpty()
                                                || range.getLastOffset() < segment.getEndOffset()))
                        .map(range ->
                                new AbortedTransaction(
                                        range.getProducerId(),
                                        range.getFirstOffset(),
                                        range.getLastOffset(),
                                        range.getLastStableOffset()))
                        .toList();
        if (!aborted.isEmpty()) {
            writeFile(
                    SegmentNames.of(baseOffset, SegmentNames.TRANSACTION_INDEX),
                    TransactionIndex.encode(aborted));
        }
    }

    /// Returns the batches of the next chunk that is to be written, or null at the segment's end.
    private @Nullable ByteBuffer readNext(
            RemoteSegment segment, SegmentIndex index, ListIterator<Chunk> chunks)
            throws IOException {
        while (chunks.hasNext()) {
            long startOffset =
                    chunks.hasPrevious()
                            ? index.getChunks(chunks.previousIndex()).getEndOffset()
                            : segment.getStartOffset();
            var chunk = chunks.next();
            try {
                if (chunk.getEndOffset() > log.getStartOffset()) {
                    var batches = read(segment, chunk);
                    missing.onFound(startOffset, chunk.getEndOffset());
                    return batches;
                }
            } catch (IOException e) {
                if (!skipsDamage || !ObjectDamage.isCauseOf(e)) {
                    throw e;
                }
            }
        }
        return null;
    }

    /// Returns the chunk without the batches below the log's start offset, which were deleted.
    private ByteBuffer read(RemoteSegment segment, Chunk chunk) throws IOException {
        if (buffer.capacity() < chunk.getSizeBytes()) {
            buffer = ByteBuffer.allocateDirect(chunk.getSizeBytes());
        }
        reader.readChunk(log, segment, chunk, buffer.clear().limit(chunk.getSizeBytes()));
        int at = 0;
        while (buffer.getLong(at) + buffer.getInt(at + LAST_OFFSET_DELTA_AT)
                < log.getStartOffset()) {
            at += LENGTH_END + buffer.getInt(at + LENGTH_AT);
        }
        return buffer.position(at);
    }

    private void writeRecords(FileChannel file, ByteBuffer batches) throws IOException {
        writtenBytes += batches.remaining();
        writeFully(file, batches);
        progress.accept(writtenBytes);
    }

    private void writeEpochs(RemoteSegment newest) throws IOException {
        var lines =
                SegmentHistory.epochsFrom(reader.index(log, newest), log.getStartOffset()).stream()
                        .map(epoch ->
                                epoch.getEpoch()
                                        + " "
                                        + Math.max(epoch.getStartOffset(), log.getStartOffset()))
                        .toList();
        CheckpointFile.write(Disk.system(), directory.resolve(EPOCHS_FILE), lines, true);
    }

    private void writeFile(String name, ByteBuffer content) throws IOException {
        try (var file = create(name)) {
            writeFully(file, content);
            file.force(true);
        }
    }

    private FileChannel create(String name) throws IOException {
        return FileChannel.open(
                directory.resolve(name), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    }

    private static void writeFully(FileChannel file, ByteBuffer content) throws IOException {
        while (content.hasRemaining()) {
            file.write(content);
        }
    }
}
