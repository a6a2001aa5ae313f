package io.moldau.broker.backup.format;

import io.moldau.broker.tiering.format.ChunkBuffers;
import io.moldau.broker.tiering.format.SegmentReader;
import io.moldau.metadata.TopicImage;
import io.moldau.metadata.tier.KeyPrefixes;
import io.moldau.proto.backup.LogBackup;
import io.moldau.proto.tiering.RemoteSegment;
import io.moldau.proto.tiering.TieredLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/// Checks the objects that have a backup's records. Blocks.
public final class BackupCheck {
    private static final int BUFFER_BYTES = 8 << 20;

    private final StoredBackup backup;
    private final BackupStore store;
    private final SegmentReader segments;
    private final ChunkBuffers buffers = new ChunkBuffers(BUFFER_BYTES);

    public BackupCheck(StoredBackup backup) {
        this.backup = backup;
        this.store = backup.store();
        this.segments = store.segments();
    }

    /// Returns a message for each object of the topic that is missing or has the wrong size. Only
    /// lists objects.
    public List<String> findMissing(TopicImage topic) throws IOException {
        var problems = new ArrayList<String>();
        var sizes = store.sizes(store.keys().pieces(topic.id().toString()));
        for (var log : backup.logsOf(topic)) {
            for (var piece : log.getPiecesList()) {
                var key = store.keys().piece(log, piece);
                var size = sizes.get(key);
                if (size == null || size != piece.getSizeBytes()) {
                    var damage =
                            size == null
                                    ? BackupException.missing(key)
                                    : BackupException.damaged(
                                            key,
                                            "has %s bytes instead of %s"
                                                    .formatted(size, piece.getSizeBytes()));
                    problems.add(describe(topic, log, damage));
                }
            }
            long covered = log.hasTier() ? listedEnd(log.getTier()) : 0;
            if (covered < log.getTier().getEndOffset()) {
                var key =
                        KeyPrefixes.ofLog(store.keys().clusterId(), log.getTier())
                                + String.format(Locale.ROOT, "%020d-*.segment", covered);
                problems.add(describe(topic, log, BackupException.missing(key)));
            }
        }
        return problems;
    }

    /// Returns the offset up to which the listed segments continue each other.
    private long listedEnd(TieredLog tier) throws IOException {
        var reached = new TreeSet<>(List.of(tier.getOldest().getStartOffset()));
        segments.list(
                tier,
                (key, _) -> {
                    if (reached.contains(key.startOffset())
                            && key.endOffset() <= tier.getEndOffset()) {
                        reached.add(key.endOffset());
                    }
                    return key.startOffset() >= tier.getEndOffset();
                });
        return reached.last();
    }

    /// Reads all records of the topic, and returns a message for each object that is missing or
    /// differs from its checksum.
    ///
    /// @param progress receives the size of each part that was checked
    public List<String> findDamage(TopicImage topic, LongConsumer progress) throws IOException {
        var problems = new ArrayList<String>();
        for (var log : backup.logsOf(topic)) {
            Consumer<IOException> onDamage = damage -> problems.add(describe(topic, log, damage));
            if (log.hasTier()) {
                check(
                        onDamage,
                        () ->
                                segments.visit(
                                        log.getTier(),
                                        _ -> true,
                                        segment -> {
                                            check(onDamage, () -> read(log.getTier(), segment));
                                            progress.accept(segment.getRecordsBytes());
                                            return false;
                                        }));
            }
            for (var piece : log.getPiecesList()) {
                check(
                        onDamage,
                        () ->
                                withBuffer(
                                        piece.getSizeBytes(),
                                        bytes -> store.read(log, piece, bytes)));
                progress.accept(piece.getSizeBytes());
            }
        }
        return problems.stream().distinct().toList();
    }

    private void read(TieredLog tier, RemoteSegment segment) throws IOException {
        for (var chunk : segments.index(tier, segment).getChunksList()) {
            withBuffer(
                    chunk.getSizeBytes(), bytes -> segments.readChunk(tier, segment, chunk, bytes));
        }
    }

    private interface Read {
        void into(ByteBuffer bytes) throws IOException;
    }

    private interface Step {
        void run() throws IOException;
    }

    private void withBuffer(int sizeBytes, Read read) throws IOException {
        var bytes = buffers.acquire(sizeBytes);
        try {
            read.into(bytes);
        } finally {
            buffers.release(bytes);
        }
    }

    private static void check(Consumer<IOException> onDamage, Step step) throws IOException {
        try {
            step.run();
        } catch (IOException e) {
            if (!BackupException.isPermanent(e)) {
                throw e;
            }
            onDamage.accept(e);
        }
    }

    private static String describe(TopicImage topic, LogBackup log, IOException damage) {
        return "%s-%s: %s"
                .formatted(topic.name(), log.getPartition(), BackupException.describe(damage));
    }
}
