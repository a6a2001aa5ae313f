package io.moldau.broker.tiering.format;

import com.google.protobuf.InvalidProtocolBufferException;
import io.moldau.broker.objectstore.ObjectStore;
import io.moldau.broker.objectstore.StoreException;
import io.moldau.broker.objectstore.StoredObject;
import io.moldau.env.RepetitionLimiter;
import io.moldau.metadata.tier.KeyPrefixes;
import io.moldau.proto.tiering.Chunk;
import io.moldau.proto.tiering.RemoteSegment;
import io.moldau.proto.tiering.SegmentIndex;
import io.moldau.proto.tiering.SegmentRange;
import io.moldau.proto.tiering.TieredLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds and reads the segments of one cluster. Every byte is compared with a checksum that the
/// metadata or an already verified index has, or, where that index is lost, the object's own
/// trailer. Blocks. Thread-safe.
public final class SegmentReader {
    private static final Logger LOGGER = LoggerFactory.getLogger(SegmentReader.class);

    /// A larger index is allocated only once its object has proved to be that long.
    private static final int TRUSTED_INDEX_BYTES_MAX = 1 << 20;

    /// Receives segments in order, and returns true to stop.
    public interface SegmentVisitor {
        boolean visit(RemoteSegment segment) throws IOException;
    }

    /// Receives listed segments in the order of their keys, and returns true to stop.
    public interface KeyVisitor {
        boolean visit(SegmentKey key, StoredObject object) throws IOException;
    }

    private final ObjectStore store;
    private final String clusterId;
    private final IndexCache indexes;
    private final ObjectDamage damage;

    /// Creates a reader whose messages name topics by their IDs.
    public SegmentReader(ObjectStore store, String clusterId, long indexCacheBytes) {
        this(store, clusterId, indexCacheBytes, UnaryOperator.identity());
    }

    /// @param topicNames returns the name that messages use for a topic ID
    public SegmentReader(
            ObjectStore store,
            String clusterId,
            long indexCacheBytes,
            UnaryOperator<String> topicNames) {
        this(store, clusterId, indexCacheBytes, new ObjectDamage(topicNames, null));
    }

    private SegmentReader(
            ObjectStore store, String clusterId, long indexCacheBytes, ObjectDamage damage) {
        this.damage = damage;
        this.store = store;
        this.clusterId = clusterId;
        this.indexes = new IndexCache(indexCacheBytes);
    }

    /// Creates a reader of segments that no topic needs to have, such as those of a backup.
    ///
    /// @param remedy ends each message about a corrupt or missing segment
    public static SegmentReader withRemedy(
            ObjectStore store, String clusterId, long indexCacheBytes, String remedy) {
        return new SegmentReader(
                store,
                clusterId,
                indexCacheBytes,
                new ObjectDamage(UnaryOperator.identity(), remedy));
    }

    public ObjectStore store() {
        return store;
    }

    public String keyOf(TieredLog log, RemoteSegment segment) {
        return KeyPrefixes.ofLog(clusterId, log) + SegmentKey.of(segment).name();
    }

    void remember(String key, SegmentIndex index) {
        indexes.put(key, index);
    }

    public SegmentIndex index(TieredLog log, RemoteSegment segment) throws IOException {
        var key = keyOf(log, segment);
        if (SegmentHistory.isGap(segment)) {
            throw damage.gap(key);
        }
        var index = indexes.get(key);
        if (index == null
                || index.getSegment().getRecordsBytes() != segment.getRecordsBytes()
                || index.getSerializedSize() != segment.getIndexBytes()) {
            index =
                    readIndex(
                            key,
                            segment.getRecordsBytes(),
                            new Trailer(segment.getIndexBytes(), segment.getIndexCrc()));
            indexes.put(key, index);
        }
        return index;
    }

    /// Returns null if the object is missing or its index is corrupt.
    @Nullable SegmentIndex indexIfIntact(TieredLog log, RemoteSegment segment) throws IOException {
        return ObjectDamage.nullIfDamaged(() -> index(log, segment));
    }

    /// Like [#describe], but returns null if the object is missing or its index is corrupt.
    public @Nullable RemoteSegment describeIfIntact(StoredObject object) throws IOException {
        return ObjectDamage.nullIfDamaged(() -> describe(object));
    }

    /// Returns false if `segment` was written in parallel with a predecessor that does not exist.
    /// It may then be an abandoned upload, whose index does not lead to the committed segments.
    public boolean hasPredecessors(
            TieredLog log, RemoteSegment segment, Predicate<SegmentKey> exists) throws IOException {
        var index = index(log, segment);
        for (int left = index.getPendingPredecessors();
                left > 0 && index != null && index.getEarlierCount() > 0;
                left--) {
            var previous = index.getEarlierList().getLast().getLast();
            if (!exists.test(SegmentKey.of(previous))) {
                return false;
            }
            index = left > 1 ? indexIfIntact(log, previous) : null;
        }
        return true;
    }

    /// Returns the segment that a listed object contains.
    public RemoteSegment describe(StoredObject object) throws IOException {
        if (object.sizeBytes() < Trailer.BYTES) {
            throw damage.corrupt(object.key(), "it is too short");
        }
        var bytes = ByteBuffer.allocate(Trailer.BYTES);
        long trailerAt = object.sizeBytes() - Trailer.BYTES;
        read(object.key(), trailerAt, bytes);
        var trailer = Trailer.read(bytes, object.key(), object.sizeBytes(), damage);
        var index = readIndex(object.key(), trailerAt - trailer.indexBytes(), trailer);

        indexes.put(object.key(), index);
        return trailer.addTo(index.getSegment());
    }

    private SegmentIndex readIndex(String key, long position, Trailer trailer) throws IOException {
        if (trailer.indexBytes() > TRUSTED_INDEX_BYTES_MAX) {
            read(key, position + trailer.indexBytes() - 1, ByteBuffer.allocate(1));
        }
        var bytes = ByteBuffer.allocate(trailer.indexBytes());
        readVerified(key, position, bytes, trailer.indexCrc());
        var index = parseIndex(key, bytes);
        if (!key.endsWith("/" + SegmentKey.of(index.getSegment()).name())) {
            throw damage.corrupt(key, "it has the content of another key");
        }
        if (!IndexCheck.isWellFormed(trailer.addTo(index.getSegment()))
                || !IndexCheck.describesRecords(index, position)
                || !IndexCheck.leadsBackwards(index)) {
            throw damage.corrupt(key, "its index has impossible offsets or sizes");
        }
        return index;
    }

    private SegmentIndex parseIndex(String key, ByteBuffer bytes) throws CorruptObjectException {
        try {
            return SegmentIndex.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw damage.corrupt(key, "its index is invalid: " + e.getMessage());
        }
    }

    /// Reads a chunk into `target`, whose limit must be the chunk's size. Its position is then 0.
    public void readChunk(TieredLog log, RemoteSegment segment, Chunk chunk, ByteBuffer target)
            throws IOException {
        readVerified(keyOf(log, segment), chunk.getPosition(), target, chunk.getCrc());
    }

    public static int objectBytes(RemoteSegment segment) {
        return segment.getRecordsBytes() + segment.getIndexBytes() + Trailer.BYTES;
    }

    /// Reads a whole object into `target`, whose limit must be its [size][#objectBytes].
    public void readObject(TieredLog log, RemoteSegment segment, ByteBuffer target)
            throws IOException {
        for (var chunk : index(log, segment).getChunksList()) {
            readChunk(log, segment, chunk, target.slice(chunk.getPosition(), chunk.getSizeBytes()));
        }
        int indexAt = segment.getRecordsBytes();
        readVerified(
                keyOf(log, segment),
                indexAt,
                target.slice(indexAt, segment.getIndexBytes()),
                segment.getIndexCrc());
        new Trailer(segment.getIndexBytes(), segment.getIndexCrc())
                .writeTo(target.slice(indexAt + segment.getIndexBytes(), Trailer.BYTES));
    }

    /// Reads twice before it reports corruption, because the transfer may have been at fault.
    private void readVerified(String key, long position, ByteBuffer target, int crc)
            throws IOException {
        for (int attempt = 0; attempt < 2; attempt++) {
            read(key, position, target.rewind());
            if (ChunkBuffers.crcOf(target.rewind()) == crc) {
                return;
            }
        }
        throw damage.corrupt(
                key,
                "the %s bytes at position %s do not match their checksum"
                        .formatted(target.limit(), position));
    }

    private void read(String key, long position, ByteBuffer target) throws IOException {
        try {
            store.read(key, position, target);
        } catch (StoreException e) {
            throw switch (e.kind()) {
                case OUT_OF_RANGE -> damage.corrupt(key, "it is shorter than it was uploaded");
                case NOT_FOUND -> damage.missing(key, e);
                case UNAVAILABLE, DENIED, MISCONFIGURED -> e;
            };
        }
    }

    /// Returns the segment that contains `offset`, which must be within the log. If indexes are
    /// lost, it is found by listing, and may be a [gap][SegmentHistory#isGap].
    public RemoteSegment segmentAt(TieredLog log, long offset) throws IOException {
        var oldest = log.getOldest();
        return offset < oldest.getEndOffset() && !SegmentHistory.isGap(oldest)
                ? oldest
                : find(
                        log,
                        offset,
                        range -> indexOrSubstitute(log, range, gap -> contains(gap, offset)));
    }

    /// Like [#segmentAt], but proves that the segment was committed: fails if an index is lost.
    public RemoteSegment committedAt(TieredLog log, long offset) throws IOException {
        return find(log, offset, range -> index(log, range.getLast()));
    }

    private interface IndexSource {
        SegmentIndex ofLast(SegmentRange range) throws IOException;
    }

    private RemoteSegment find(TieredLog log, long offset, IndexSource source) throws IOException {
        var range = SegmentHistory.rangeOf(log);
        while (offset < range.getLast().getStartOffset()) {
            var key = keyOf(log, range.getLast());
            range =
                    source.ofLast(range).getEarlierList().stream()
                            .filter(part -> part.getLast().getEndOffset() > offset)
                            .findFirst()
                            .orElseThrow(() ->
                                    damage.corrupt(
                                            key, "its index does not lead to offset " + offset));
        }
        return range.getLast();
    }

    private static boolean contains(RemoteSegment segment, long offset) {
        return offset >= segment.getStartOffset() && offset < segment.getEndOffset();
    }

    /// Returns an index with the leader epochs of a log that has segments, even if the newest one
    /// is lost.
    public SegmentIndex epochs(TieredLog log) throws IOException {
        return indexOrSubstitute(log, SegmentHistory.rangeOf(log), _ -> false);
    }

    /// @param isNeeded true for a gap that must be listed again, because its objects may be back
    private SegmentIndex indexOrSubstitute(
            TieredLog log, SegmentRange range, Predicate<RemoteSegment> isNeeded)
            throws IOException {
        var index = indexIfIntact(log, range.getLast());
        if (index != null) {
            return index;
        }
        var key = keyOf(log, range.getLast());
        var cacheKey = key + " from " + range.getStartOffset();
        index = indexes.get(cacheKey);
        if (index == null
                || index.getEarlierList().stream()
                        .map(SegmentRange::getLast)
                        .filter(SegmentHistory::isGap)
                        .anyMatch(isNeeded)) {
            RepetitionLimiter.atWarn(
                            LOGGER,
                            "an object is missing or corrupt; listing the objects before it",
                            key)
                    .addKeyValue("key", key)
                    .log();
            index = SubstituteIndex.of(this, log, range);
            indexes.put(cacheKey, index);
        }
        return index;
    }

    /// Returns the log's first segment that matches, or null; see [#visit].
    public @Nullable RemoteSegment first(TieredLog log, Predicate<SegmentRange> mayMatch)
            throws IOException {
        var found = new RemoteSegment[1];
        visit(
                log,
                mayMatch,
                segment -> {
                    found[0] = segment;
                    return true;
                });
        return found[0];
    }

    /// Visits the log's segments that match, in order. A lost object is visited too, or a
    /// [gap][SegmentHistory#isGap] in its place, so no offset is omitted.
    ///
    /// @param mayMatch must be true for a range if it is true for any single segment in it
    public void visit(TieredLog log, Predicate<SegmentRange> mayMatch, SegmentVisitor visitor)
            throws IOException {
        if (log.hasNewest()) {
            var _ = visit(log, SegmentHistory.rangeOf(log), mayMatch, visitor);
        }
    }

    private boolean visit(
            TieredLog log,
            SegmentRange range,
            Predicate<SegmentRange> mayMatch,
            SegmentVisitor visitor)
            throws IOException {
        var last = range.getLast();
        if (last.getEndOffset() <= log.getStartOffset() || !mayMatch.test(range)) {
            return false;
        }
        if (last.getStartOffset() > Math.max(range.getStartOffset(), log.getStartOffset())) {
            for (var part : indexOrSubstitute(log, range, _ -> true).getEarlierList()) {
                if (part.getLast().getEndOffset() > range.getStartOffset()
                        && visit(log, part, mayMatch, visitor)) {
                    return true;
                }
            }
        }
        return mayMatch.test(SegmentHistory.rangeOf(last)) && visitor.visit(last);
    }

    /// Lists the segments under the log's prefix, whether they were committed or not.
    public void list(TieredLog log, KeyVisitor visitor) throws IOException {
        var prefix = KeyPrefixes.ofLog(clusterId, log);
        store.visitUntil(
                prefix,
                object -> {
                    var key = SegmentKey.parse(object.key().substring(prefix.length()));
                    return key.isPresent() && visitor.visit(key.get(), object);
                });
    }
}
