package io.moldau.broker.tiering.owner;

import io.moldau.broker.objectstore.StoreException;
import io.moldau.broker.tiering.format.SegmentKey;
import io.moldau.metadata.tier.KeyPrefixes;
import io.moldau.metadata.tier.TieredLogs;
import io.moldau.proto.tiering.RemoteSegment;
import io.moldau.proto.tiering.TieredLog;
import org.apache.kafka.common.Uuid;

/// The last check of each key that is written or deleted, against the current metadata. It is
/// independent of the rules that select the keys, so that a bug in one of them loses no records.
/// Keys also come from the store's listings, so a violation fails the operation and does not stop
/// the node.
record KeyChecks(String clusterId, TieredLogs logs) {

    void checkWrite(String key) throws StoreException {
        if (!key.startsWith(KeyPrefixes.ofCluster(clusterId))) {
            throw refusal(key, "is not under this cluster's prefix");
        }
    }

    /// A deletion that ignores a log's offsets reaches its oldest or its newest segment first.
    void checkDeletion(String key) throws StoreException {
        checkWrite(key);
        var log =
                KeyPrefixes.logOf(key)
                        .map(id -> logs.log(Uuid.fromString(id.getTopicId()), id.getPartition()))
                        .orElse(null);
        if (log != null
                && log.hasOldest()
                && (key.equals(keyOf(log, log.getOldest()))
                        || key.equals(keyOf(log, log.getNewest())))) {
            throw refusal(
                    key,
                    "has records of a partition that starts at offset " + log.getStartOffset());
        }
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
