package io.moldau.broker.backup.create;

import io.moldau.broker.backup.format.BackupStore;
import io.moldau.broker.objectstore.ObjectStores;
import io.moldau.broker.objectstore.StoreConfig;
import io.moldau.broker.objectstore.StoreStats;
import io.moldau.broker.tiering.format.ChunkBuffers;
import io.moldau.env.Clock;
import io.moldau.log.AppendMode;
import io.moldau.log.LogConfig;
import io.moldau.log.LogCut;
import io.moldau.log.PartitionLog;
import io.moldau.log.TestLogs;
import io.moldau.log.batch.BatchLayout;
import io.moldau.log.batch.TestBatches;
import io.moldau.log.clean.IoThrottler;
import io.moldau.log.clean.LogCleaner;
import io.moldau.log.directory.LogDirectory;
import io.moldau.proto.backup.LogBackup;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Real logs, and a store in a directory to which they are uploaded.
public final class BackupFixture implements AutoCloseable {
    public static final Uuid TOPIC_ID = new Uuid(7, 11);
    public static final int PIECE_BYTES = 8_000;
    public static final int EPOCH = 3;

    public final BackupStore store;
    private final Path root;
    private final List<LogDirectory> directories = new ArrayList<>();
    private long number;
    long uploadedBytes;

    public BackupFixture(Path root) throws IOException {
        this.root = root;
        var url = "file://" + Files.createDirectory(root.resolve("store"));
        store =
                new BackupStore(
                        ObjectStores.open(
                                StoreConfig.of(Map.of(StoreConfig.URL, url), Map.of()),
                                new StoreStats()),
                        "east");
    }

    public LogDirectory directory(String name) {
        directories.add(LogDirectory.open(root.resolve(name), Clock.system(), 16));
        return directories.getLast();
    }

    /// Opens an empty log in a directory of its own.
    public PartitionLog log(LogConfig config) {
        return directory("node" + directories.size())
                .openLog(
                        new TopicPartition("orders", 0),
                        TOPIC_ID,
                        config.with("file.delete.delay.ms", "0"));
    }

    /// Deletes the files of the segments that the logs have removed.
    void sweep() {
        directories.forEach(LogDirectory::sweepAll);
    }

    /// Appends batches of one record, whose timestamp is its offset plus 1,000.
    public static void append(PartitionLog log, int count, int keys) {
        for (int i = 0; i < count; i++) {
            long offset = log.logEndOffset();
            append(
                    log,
                    TestBatches.batch().record(1_000 + offset, "k" + offset % keys, "v" + offset));
        }
    }

    public static void append(PartitionLog log, TestBatches batch) {
        log.append(
                batch.at(log.logEndOffset(), EPOCH).build(),
                AppendMode.REPLICA,
                EPOCH,
                Clock.system().wallMs());
    }

    public LogBackup upload(PartitionLog log, @Nullable LogBackup base) throws IOException {
        return upload(log, base, 0);
    }

    public LogBackup upload(PartitionLog log, @Nullable LogBackup base, int partition)
            throws IOException {
        return upload(LogCut.of(log, log.logStartOffset()), partition, base, number);
    }

    LogBackup upload(LogCut cut, @Nullable LogBackup base, long settledNumber) throws IOException {
        return upload(cut, 0, base, settledNumber);
    }

    /// Uploads and releases the cut, as the next attempt.
    private LogBackup upload(
            LogCut cut, int partition, @Nullable LogBackup base, long settledNumber)
            throws IOException {
        var description =
                LogBackup.newBuilder()
                        .setTopicId(TOPIC_ID.toString())
                        .setPartition(partition)
                        .setStartOffset(cut.startOffset())
                        .setEndOffset(cut.endOffset())
                        .build();
        var upload =
                new LogUpload(
                        new LogUpload.Shared(
                                store,
                                new ChunkBuffers(PIECE_BYTES),
                                ++number,
                                settledNumber,
                                Set.of()),
                        cut,
                        description,
                        base);
        try {
            uploadedBytes = 0;
            while (!upload.isDone()) {
                uploadedBytes += upload.step();
            }
            return upload.result();
        } finally {
            cut.release();
        }
    }

    /// Returns the stored records as `offset=value`.
    List<String> values(LogBackup log) throws IOException {
        var values = new ArrayList<String>();
        for (var piece : log.getPiecesList()) {
            var bytes = ByteBuffer.allocate(piece.getSizeBytes());
            store.read(log, piece, bytes);
            values.addAll(TestBatches.values(bytes));
        }
        return values;
    }

    /// Returns the records of a log as `offset=value`.
    public static List<String> values(PartitionLog log) {
        var values = new ArrayList<String>();
        for (long offset = log.logStartOffset(); offset < log.logEndOffset(); ) {
            var read = log.readWhole(offset, 1);
            var bytes = ByteBuffer.allocate(read.sizeBytes());
            read.slice().readFully(bytes);
            read.slice().release();
            values.addAll(TestBatches.values(bytes.flip()));
            offset = BatchLayout.lastOffset(bytes, 0) + 1;
        }
        return values;
    }

    /// Compacts all but a new, empty segment.
    public static void compact(PartitionLog log) {
        log.roll();
        TestLogs.flush(log);
        var cleaning = log.cleaning();
        var job = cleaning.begin(Clock.system().wallMs(), log.logEndOffset(), Long.MAX_VALUE);
        var cleaner =
                new LogCleaner(
                        job,
                        new LogCleaner.Memory(1 << 16, 4096, 0.9),
                        1,
                        IoThrottler.UNLIMITED,
                        (group, cleaned) -> cleaning.replace(job, group, cleaned));
        cleaning.finish(job, cleaner.clean().cleanedUpTo());
    }

    public static LogConfig compacted() {
        return LogConfig.defaults()
                .with("cleanup.policy", "compact")
                .with("min.cleanable.dirty.ratio", "0");
    }

    @Override
    public void close() {
        directories.forEach(LogDirectory::abandon);
        store.store().close();
    }
}
