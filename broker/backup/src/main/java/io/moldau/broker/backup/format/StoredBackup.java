package io.moldau.broker.backup.format;

import io.moldau.broker.objectstore.ObjectStore;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.OffsetCapture;
import io.moldau.metadata.TopicImage;
import io.moldau.metadata.codec.SnapshotCodec;
import io.moldau.metadata.machine.MetadataState;
import io.moldau.proto.backup.Backup;
import io.moldau.proto.backup.LogBackup;
import io.moldau.proto.backup.Piece;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/// A backup with its decrypted metadata and the descriptions of its partitions.
///
/// @param logs by topic ID and partition index
public record StoredBackup(
        BackupStore store,
        Backup manifest,
        MetadataState metadata,
        SortedMap<String, SortedMap<Integer, LogBackup>> logs) {
    /// Returns the snapshot that [#read] expects, before its encryption.
    public static byte[] snapshotOf(ClusterImage image, OffsetCapture offsets) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var out = new BufferedOutputStream(new GZIPOutputStream(bytes))) {
            SnapshotCodec.write(image, offsets, out);
        }
        return bytes.toByteArray();
    }

    /// Reads no records. Blocks.
    public static StoredBackup read(ObjectStore objects, Backup manifest, KeyRing keys)
            throws IOException {
        var damage = new ArrayList<BackupException>();
        var backup = read(objects, manifest, keys, damage);
        if (!damage.isEmpty()) {
            throw damage.getFirst();
        }
        return backup;
    }

    /// Like [#read], but the partitions whose description is lost are gaps.
    public static StoredBackup readWithGaps(ObjectStore objects, Backup manifest, KeyRing keys)
            throws IOException {
        var damage = new ArrayList<BackupException>();
        var backup = read(objects, manifest, keys, damage);
        if (!damage.isEmpty()) {
            var names = Set.copyOf(manifest.getRequest().getTopicsList());
            for (var topic : backup.metadata.image().topics()) {
                if (!topic.internal() && (names.isEmpty() || names.contains(topic.name()))) {
                    var logs =
                            backup.logs.computeIfAbsent(
                                    topic.id().toString(), _ -> new TreeMap<>());
                    for (int i = 0; i < topic.partitions().size(); i++) {
                        logs.putIfAbsent(i, Gaps.omitted(topic, i, damage.getFirst().getMessage()));
                    }
                }
            }
        }
        return backup;
    }

    private static StoredBackup read(
            ObjectStore objects, Backup manifest, KeyRing keys, List<BackupException> damage)
            throws IOException {
        if (manifest.getFeatureLevel() > FeatureLevel.NEWEST) {
            throw new BackupException(
                    "The backup %s has feature level %s, but this version of Moldau supports %s. Use a newer version."
                            .formatted(
                                    BackupKeys.idOf(manifest),
                                    manifest.getFeatureLevel(),
                                    FeatureLevel.NEWEST));
        }
        var store = new BackupStore(objects, manifest.getClusterId());
        byte[] snapshot = keys.decrypt(manifest, store.read(manifest.getMetadata()));
        var metadata = new MetadataState();
        try (var in =
                new BufferedInputStream(new GZIPInputStream(new ByteArrayInputStream(snapshot)))) {
            SnapshotCodec.read(metadata, in);
        }
        var logs = new TreeMap<String, SortedMap<Integer, LogBackup>>();
        for (var log : store.readIntactLogs(manifest, damage::add)) {
            logs.computeIfAbsent(log.getTopicId(), _ -> new TreeMap<>())
                    .put(log.getPartition(), log);
        }
        return new StoredBackup(store, manifest, metadata, logs);
    }

    public String id() {
        return BackupKeys.idOf(manifest);
    }

    /// Returns the topics whose records the backup has, sorted by name.
    public List<TopicImage> topics() {
        return metadata.image().topics().stream()
                .filter(topic -> logs.containsKey(topic.id().toString()))
                .sorted(Comparator.comparing(TopicImage::name))
                .toList();
    }

    /// Returns the partitions of one of [#topics()], in order.
    public List<LogBackup> logsOf(TopicImage topic) {
        return List.copyOf(logs.get(topic.id().toString()).values());
    }

    /// Returns the size of the records in a partition's pieces.
    public static long sizeBytes(LogBackup log) {
        return log.getPiecesList().stream().mapToLong(Piece::getSizeBytes).sum();
    }
}
