package io.moldau.broker.tiering.owner;

import io.moldau.broker.objectstore.StoreException;
import io.moldau.broker.tiering.format.SegmentKey;
import io.moldau.metadata.backup.Backups;
import io.moldau.metadata.tier.KeyPrefixes;
import io.moldau.metadata.tier.TieredLogs;
import io.moldau.proto.backup.Backup;
import io.moldau.proto.tiering.RemoteSegment;
import io.moldau.proto.tiering.TieredLog;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;

/// The last check of each key that is written or deleted, against the current metadata. It is
/// independent of the rules that select the keys, so that a bug in one of them loses no records.
/// Keys also come from the store's listings, so a violation fails the operation and does not stop
/// the node.
record KeyChecks(String clusterId, TieredLogs logs, Backups backups) {
    private static final Pattern MANIFEST_OR_METADATA =
            Pattern.compile("[^/]+/backups/(?:manifests/\\w+-|metadata/)(\\d{1,18})");

    void checkWrite(String key) throws StoreException {
        if (!key.startsWith(KeyPrefixes.ofCluster(clusterId))) {
            throw refusal(key, "is not under this cluster's prefix");
        }
    }

    void checkDeletion(String key) throws StoreException {
        checkWrite(key);
        var id = KeyPrefixes.logOf(key);
        if (id.isPresent()) {
            checkSegment(key, id.get());
        }
        // A deletion of a backup's objects begins with these.
        var parts = MANIFEST_OR_METADATA.matcher(key);
        var backup = parts.matches() ? backups.byNumber().get(Long.valueOf(parts.group(1))) : null;
        if (backup != null && isKept(backup)) {
            throw refusal(key, "belongs to a backup that was not deleted");
        }
    }

    /// A deletion that ignores a log's offsets reaches its oldest or its newest segment first.
    private void checkSegment(String key, TieredLog id) throws StoreException {
        var log = logs.log(Uuid.fromString(id.getTopicId()), id.getPartition());
        if (log != null
                && log.hasOldest()
                && (key.equals(keyOf(log, log.getOldest()))
                        || key.equals(keyOf(log, log.getNewest())))) {
            throw refusal(
                    key,
                    "has records of a partition that starts at offset " + log.getStartOffset());
        }
        // Above the start offset, an abandoned upload can have the offsets of a needed segment.
        boolean isDropped = log == null || log.getGeneration() != id.getGeneration();
        long startOffset = isDropped ? Long.MAX_VALUE : log.getStartOffset();
        var segment = SegmentKey.parse(key.substring(key.lastIndexOf('/') + 1)).orElse(null);
        if (segment == null || segment.endOffset() > startOffset) {
            return;
        }
        for (var backup : backups.byNumber().values()) {
            if (isKept(backup)
                    && Backups.pins(backup, id, segment.startOffset(), segment.endOffset())) {
                throw refusal(key, "has records of the backup with number " + backup.getNumber());
            }
        }
    }

    private static boolean isKept(Backup backup) {
        return backup.getState() != Backup.State.DELETING;
    }

    private String keyOf(TieredLog log, RemoteSegment segment) {
        return KeyPrefixes.ofLog(clusterId, log) + SegmentKey.of(segment).name();
    }

    private static StoreException refusal(String key, String reason) {
        return new StoreException(
                StoreException.Kind.UNAVAILABLE,
                "The object %s %s, so it was not changed. Report this as a bug if it recurs"
                        .formatted(key, reason));
    }
}
