package io.moldau.broker.tiering.offline;

import io.moldau.broker.objectstore.ObjectStore;
import io.moldau.broker.tiering.format.LogDiscovery;
import io.moldau.broker.tiering.format.ObjectDamage;
import io.moldau.broker.tiering.format.SegmentReader;
import io.moldau.proto.tiering.TieredLog;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A partition that has objects in a store, or should have some.
///
/// @param topic the topic's name; null if no object is readable
/// @param id only the topic ID, the generation and the partition
/// @param claimed null unless the newest claim lists the partition
public record StoredLog(
        String clusterId, @Nullable String topic, TieredLog id, @Nullable ClaimedOffsets claimed) {
    private static final long INDEX_CACHE_BYTES = 8L << 20;

    SegmentReader reader(ObjectStore store) {
        return new SegmentReader(
                store, clusterId, INDEX_CACHE_BYTES, topicId -> topic == null ? topicId : topic);
    }

    /// Returns the offsets and segments that the objects show.
    public TieredLog discover(ObjectStore store) throws IOException {
        return LogDiscovery.discover(reader(store), id);
    }

    /// Returns the offsets of `log` that no key in the store covers. Reads no object.
    public List<OffsetRange> unlisted(ObjectStore store, TieredLog log) throws IOException {
        var missing = new MissingOffsets(log.getStartOffset());
        reader(store)
                .list(
                        id,
                        (key, _) -> {
                            missing.onFound(
                                    Math.min(key.startOffset(), log.getEndOffset()),
                                    key.endOffset());
                            return false;
                        });
        return missing.upTo(log.getEndOffset());
    }

    /// Returns the oldest and newest offsets that the cluster had in the store, and no object has.
    ///
    /// @param found the first and the end offset of the objects
    public List<ClaimedOffsets.Missing> missingEnds(ObjectStore store, OffsetRange found)
            throws IOException {
        if (claimed == null) {
            return List.of();
        }
        Long deletedUpTo = null;
        if (found.startOffset() > claimed.range().startOffset()) {
            deletedUpTo =
                    ObjectDamage.nullIfDamaged(() -> {
                        var log = discover(store);
                        return log.hasNewest()
                                ? reader(store).index(log, log.getNewest()).getLogStartOffset()
                                : 0;
                    });
        }
        return claimed.outside(
                found, Objects.requireNonNullElse(deletedUpTo, 0L), System.currentTimeMillis());
    }

    /// Returns the name of the partition's directory in a log directory. The name comes from the
    /// store, so it is used only if it is a valid topic name.
    public String directoryName() {
        return (topic != null && topic.matches("[\\w.-]{1,249}") ? topic : id.getTopicId())
                + "-"
                + id.getPartition();
    }
}
