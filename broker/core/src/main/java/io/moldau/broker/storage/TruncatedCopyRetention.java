package io.moldau.broker.storage;

import io.moldau.broker.disk.DataDir;
import io.moldau.broker.replica.LogRemoval;
import io.moldau.log.layout.TruncatedRecords;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.tier.TieredLogs;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Decides how long this node keeps its [TruncatedRecords]. A copy goes when it expires, with its
/// topic, with the deletion of the records before it, and with the replica, without which the node
/// would not learn of such a deletion. As for a log, [LogRemovals] decides whether the metadata
/// proves a removal. Thread-safe.
@NullMarked
public final class TruncatedCopyRetention {
    private final Supplier<List<DataDir>> directories;
    private final Function<TopicPartition, @Nullable DataDir> directoryOf;
    private volatile int nodeId;
    private volatile @Nullable ClusterImage image;

    TruncatedCopyRetention(
            Supplier<List<DataDir>> directories,
            Function<TopicPartition, @Nullable DataDir> directoryOf) {
        this.directories = directories;
        this.directoryOf = directoryOf;
    }

    void start(int ownId, ClusterImage first) {
        nodeId = ownId;
        image = first;
    }

    void onMetadata(ClusterImage next) {
        image = next;
    }

    /// Returns the current copies of a topic in the directories that are online.
    public List<TruncatedRecords> of(Uuid topicId, long nowMs) {
        var copies = new ArrayList<TruncatedRecords>();
        for (var directory : directories.get()) {
            var logs = directory.logs();
            if (logs != null && directory.isOnline()) {
                copies.addAll(logs.truncatedCopies().all());
            }
        }
        copies.removeIf(copy ->
                !copy.topicId().equals(topicId) || !hasReplica(copy) || isObsolete(copy, nowMs));
        return copies;
    }

    private boolean hasReplica(TruncatedRecords copy) {
        var current = image;
        var partition = current == null ? null : partitionOf(copy, current);
        return partition != null && partition.replicas().contains(nodeId);
    }

    private static @Nullable PartitionImage partitionOf(TruncatedRecords copy, ClusterImage image) {
        return image.partition(new PartitionId(copy.topicId(), copy.partition()));
    }

    boolean isObsolete(TruncatedRecords copy, long nowMs) {
        var current = image;
        if (current == null) {
            return false;
        }
        if (nowMs >= copy.expiresAtMs()) {
            return true;
        }
        if (current.topic(copy.topicId()) == null) {
            return LogRemovals.ofMissingTopic(copy.topicId(), current) instanceof LogRemoval.Delete;
        }
        var partition = partitionOf(copy, current);
        if (partition == null) {
            return false;
        }
        return partition.replicas().contains(nodeId)
                ? startOffsetOf(copy) >= copy.obsoleteFrom()
                : LogRemovals.mayDelete(nodeId, copy.leaderEpoch(), partition, current);
    }

    /// Returns the offset below which the records of the copy's partition are deleted.
    public long startOffsetOf(TruncatedRecords copy) {
        var current = image;
        var topic = current == null ? null : current.topic(copy.topicId());
        if (current == null || topic == null) {
            return 0;
        }
        var name = new TopicPartition(topic.name(), copy.partition());
        var directory = directoryOf.apply(name);
        var logs = directory == null ? null : directory.logs();
        return TieredLogs.startOffset(
                current.tieredLogs().log(topic.id(), copy.partition()),
                logs == null ? 0 : logs.startOffset(name));
    }
}
