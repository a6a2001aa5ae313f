package io.moldau.broker.backup.verify;

import io.moldau.broker.backup.format.BackupException;
import io.moldau.broker.backup.format.BackupKeys;
import io.moldau.broker.backup.format.BackupStore;
import io.moldau.broker.objectstore.StoredObject;
import io.moldau.broker.tiering.format.SegmentKey;
import io.moldau.broker.tiering.format.SegmentReader;
import io.moldau.metadata.backup.Backups;
import io.moldau.metadata.tier.KeyPrefixes;
import io.moldau.proto.tiering.TieredLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads single objects of a cluster's backups, and compares them with their checksums. Blocks.
final class ObjectCheck {
    private static final Pattern SEGMENT =
            Pattern.compile("([^/]+)/(\\d{1,18})/(\\d{1,9})/([^/]+)");

    private interface Read {
        void run() throws IOException;
    }

    private final BackupStore store;
    private final Backups backups;
    private final SegmentReader segments;

    ObjectCheck(BackupStore store, Backups backups) {
        this.store = store;
        this.backups = backups;
        this.segments = store.segments();
    }

    /// Returns true for the pieces, and for the metadata and the tiered segments of the backups.
    boolean covers(StoredObject object) {
        return readOf(object, true) != null;
    }

    /// Returns false if the object is intact, or was deleted after it had been listed.
    boolean isCorrupt(StoredObject object) throws IOException {
        var read = readOf(object, false);
        try {
            if (read != null) {
                read.run();
            }
            return false;
        } catch (IOException e) {
            if (!BackupException.isPermanent(e)) {
                throw e;
            }
            return find(object.key()).isPresent();
        }
    }

    Optional<StoredObject> find(String key) throws IOException {
        return store.store().list(key, "", 1).objects().stream()
                .filter(object -> object.key().equals(key))
                .findFirst();
    }

    private @Nullable Read readOf(StoredObject object, boolean onlyPinned) {
        var keys = store.keys();
        var topics = KeyPrefixes.ofTopics(keys.clusterId());
        if (object.key().startsWith(topics)) {
            return readOfSegment(
                    object, SEGMENT.matcher(object.key().substring(topics.length())), onlyPinned);
        }
        if (object.key().startsWith(keys.of(BackupKeys.METADATA))) {
            var backup = backups.byNumber().get(BackupKeys.numberOf(object).orElse(0L));
            return backup == null ? null : () -> store.read(backup.getMetadata());
        }
        return BackupKeys.parsePiece(object)
                .<Read>map(piece ->
                        () ->
                                store.readVerified(
                                        object.key(),
                                        ByteBuffer.allocate(piece.getSizeBytes()),
                                        piece.getCrc()))
                .orElse(null);
    }

    private @Nullable Read readOfSegment(StoredObject object, Matcher parts, boolean onlyPinned) {
        var key = parts.matches() ? SegmentKey.parse(parts.group(4)).orElse(null) : null;
        if (key == null) {
            return null;
        }
        var log =
                TieredLog.newBuilder()
                        .setTopicId(parts.group(1))
                        .setGeneration(Long.parseLong(parts.group(2)))
                        .setPartition(Integer.parseInt(parts.group(3)))
                        .build();
        if (onlyPinned && !backups.pins(log, key.startOffset(), key.endOffset())) {
            return null;
        }
        return () -> {
            var segment = segments.describe(object);
            for (var chunk : segments.index(log, segment).getChunksList()) {
                segments.readChunk(log, segment, chunk, ByteBuffer.allocate(chunk.getSizeBytes()));
            }
        };
    }
}
