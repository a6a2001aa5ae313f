package io.moldau.chaos.fuzz;

import io.moldau.broker.backup.format.BackupCatalog;
import io.moldau.broker.backup.format.BackupKeys;
import io.moldau.broker.objectstore.ObjectContent;
import io.moldau.broker.objectstore.ObjectPage;
import io.moldau.broker.objectstore.ObjectStore;
import io.moldau.broker.objectstore.StoredObject;
import io.moldau.broker.tiering.format.ChunkBuffers;
import io.moldau.broker.tiering.format.SegmentKey;
import io.moldau.broker.tiering.format.SegmentReader;
import io.moldau.chaos.fuzz.ParserFuzzTarget.Sample;
import io.moldau.metadata.tier.KeyPrefixes;
import io.moldau.proto.backup.Backup;
import io.moldau.proto.backup.ObjectRef;
import io.moldau.proto.tiering.Chunk;
import io.moldau.proto.tiering.RemoteSegment;
import io.moldau.proto.tiering.SegmentIndex;
import io.moldau.proto.tiering.TieredLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The objects that a command reads without a cluster's metadata: the index of a tiered segment and
/// the manifest of a backup. A mutated one gets a valid checksum.
final class StoredObjectSamples {
    private static final String CLUSTER = "fuzzed";
    private static final BackupKeys KEYS = new BackupKeys(CLUSTER);
    private static final int RECORDS_BYTES = 100;
    private static final RemoteSegment SEGMENT =
            RemoteSegment.newBuilder()
                    .setStartOffset(5)
                    .setEndOffset(9)
                    .setUploadEpoch(1)
                    .setNonce(7)
                    .setRecordsBytes(RECORDS_BYTES)
                    .build();
    private static final Backup BACKUP =
            Backup.newBuilder()
                    .setNumber(1)
                    .setClusterId(CLUSTER)
                    .setBegunMs(1_769_860_800_000L)
                    .setMetadata(ObjectRef.newBuilder().setKey(BackupKeys.METADATA + "1"))
                    .build();

    private StoredObjectSamples() {}

    static List<Sample> all() {
        var index =
                SegmentIndex.newBuilder()
                        .setSegment(SEGMENT)
                        .setTopic("orders")
                        .addChunks(Chunk.newBuilder().setEndOffset(9).setSizeBytes(RECORDS_BYTES))
                        .build()
                        .toByteArray();
        return List.of(
                Sample.of("segment", segmentWith(index), StoredObjectSamples::describe),
                Sample.of("segment index", index, input -> describe(segmentWith(input))),
                Sample.of("manifest", BACKUP.toByteArray(), StoredObjectSamples::readManifest));
    }

    private static byte[] segmentWith(byte[] index) {
        return ByteBuffer.allocate(RECORDS_BYTES + index.length + 2 * Long.BYTES)
                .position(RECORDS_BYTES)
                .put(index)
                .putInt(index.length)
                .putInt(ChunkBuffers.crcOf(ByteBuffer.wrap(index)))
                .put("MOLDAUT1".getBytes(StandardCharsets.US_ASCII))
                .array();
    }

    private static void describe(byte[] segment) throws IOException {
        var key =
                KeyPrefixes.ofLog(CLUSTER, TieredLog.newBuilder().setTopicId("orders").build())
                        + SegmentKey.of(SEGMENT).name();
        var _ =
                new SegmentReader(new FixedStore(Map.of(key, segment)), CLUSTER, 0)
                        .describe(new StoredObject(key, segment.length, 0));
    }

    private static void readManifest(byte[] content) throws IOException {
        var manifest =
                ByteBuffer.allocate(content.length + Integer.BYTES)
                        .put(content)
                        .putInt(ChunkBuffers.crcOf(ByteBuffer.wrap(content)))
                        .array();
        var store =
                new FixedStore(
                        Map.of(
                                KEYS.manifest(BackupKeys.idOf(BACKUP)),
                                manifest,
                                KEYS.of(BACKUP.getMetadata().getKey()),
                                new byte[1]));
        List<BackupCatalog.Entry> entries;
        try {
            entries = BackupCatalog.list(store, CLUSTER);
        } catch (IOException failure) {
            throw new IllegalStateException(
                    "one damaged manifest prevents the listing of all backups", failure);
        }
        var _ = entries.getFirst().require();
    }

    private record FixedStore(Map<String, byte[]> objects) implements ObjectStore {
        @Override
        public void read(String key, long position, ByteBuffer target) {
            target.put(objects.get(key), Math.toIntExact(position), target.remaining());
        }

        @Override
        public ObjectPage list(String prefix, String afterKey, int limit) {
            return new ObjectPage(
                    new TreeMap<>(objects)
                            .tailMap(afterKey, false).entrySet().stream()
                                    .filter(object -> object.getKey().startsWith(prefix))
                                    .map(object ->
                                            new StoredObject(
                                                    object.getKey(), object.getValue().length, 0))
                                    .toList(),
                    false);
        }

        @Override
        public void put(String key, ObjectContent content) {
            throw new IllegalStateException("a reader has written " + key);
        }

        @Override
        public void delete(String key) {
            throw new IllegalStateException("a reader has deleted " + key);
        }

        @Override
        public void close() {}
    }
}
