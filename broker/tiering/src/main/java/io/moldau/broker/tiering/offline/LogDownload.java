package io.moldau.broker.tiering.offline;

import io.moldau.broker.objectstore.ObjectStore;
import io.moldau.broker.tiering.format.SegmentHistory;
import io.moldau.broker.tiering.format.SegmentReader;
import io.moldau.env.Disk;
import io.moldau.log.layout.CheckpointFile;
import io.moldau.log.segment.AbortedTransaction;
import io.moldau.log.segment.SegmentNames;
import io.moldau.log.segment.TransactionIndex;
import io.moldau.proto.tiering.Chunk;
import io.moldau.proto.tiering.RemoteSegment;
import io.moldau.proto.tiering.TieredLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.LongConsumer;

/// Writes the remote records of a partition into a directory in Kafka's format: one segment per
/// object, its aborted transactions and the leader epochs. Kafka and Moldau rebuild the other
/// indexes.
public final class LogDownload {
    private static final String EPOCHS_FILE = "leader-epoch-checkpoint";
    private static final int LENGTH_AT = 8;
    private static final int LENGTH_END = 12;
    private static final int LAST_OFFSET_DELTA_AT = 23;

    private final SegmentReader reader;
    private final TieredLog log;
    private final Path directory;
    private final LongConsumer progress;
    private ByteBuffer buffer = ByteBuffer.allocate(0);
    private long writtenBytes;

    private LogDownload(
            SegmentReader reader, TieredLog log, Path directory, LongConsumer progress) {
        this.reader = reader;
        this.log = log;
        this.directory = directory;
        this.progress = progress;
    }

    /// Verifies every chunk, syncs the files, and returns the size of the records. After a failure,
    /// the caller must discard the directory.
    ///
    /// @param log the result of [StoredLog#discover]
    /// @param directory an empty directory
    /// @param progress receives the bytes written so far
    public static long run(
            ObjectStore store,
            StoredLog stored,
            TieredLog log,
            Path directory,
            LongConsumer progress)
            throws IOException {
        var download = new LogDownload(stored.reader(store), log, directory, progress);
        download.reader.visit(
                log,
                _ -> true,
                segment -> {
                    download.write(segment);
                    return false;
                });
        if (log.hasNewest()) {
            download.writeEpochs();
        }
        return download.writtenBytes;
    }

    private void write(RemoteSegment segment) throws IOException {
        var index = reader.index(log, segment);
        var chunks =
                index.getChunksList().stream()
                        .filter(chunk -> chunk.getEndOffset() > log.getStartOffset())
                        .iterator();
        var batches = read(segment, chunks.next());
        long baseOffset = batches.getLong(batches.position());
        try (var file = create(SegmentNames.of(baseOffset, SegmentNames.LOG))) {
            writeRecords(file, batches);
            while (chunks.hasNext()) {
                writeRecords(file, read(segment, chunks.next()));
            }
            file.force(true);
        }
        // An entry belongs to the segment of its marker. The last one gets those of later markers.
        boolean isLast = segment.getEndOffset() == log.getEndOffset();
        var aborted =
                index.getAbortedList().stream()
                        .filter(range ->
                                range.getLastOffset() >= baseOffset
                                        && (isLast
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

    /// Returns the chunk without the batches below the log's start offset, which were deleted.
    private ByteBuffer read(RemoteSegment segment, Chunk chunk) throws IOException {
        if (buffer.capacity() < chunk.getSizeBytes()) {
            buffer = ByteBuffer.allocate(chunk.getSizeBytes());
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

    private void writeEpochs() throws IOException {
        var lines =
                SegmentHistory.epochsFrom(reader.index(log, log.getNewest()), log.getStartOffset())
                        .stream()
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
