package io.moldau.broker.jmx;

import io.moldau.broker.partition.Partition;
import io.moldau.log.PartitionLog;
import io.moldau.log.producer.ProducerView;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.PartitionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// What the MBeans report about an open log.
///
/// @param stableOffsetLag null until the log has loaded its producers, which would read the disk
/// @param oldestTransactionMs the earliest last write of the open transactions, or `Long.MAX_VALUE`
record LogState(
        long startOffset,
        long endOffset,
        long sizeBytes,
        int segments,
        long followerLag,
        @Nullable Long stableOffsetLag,
        long oldestTransactionMs) {

    /// Reads the open logs with one query per shard. Omits those of a shard that does not respond.
    ///
    /// Loads the logs of the partitions in transactions, because their lag must be visible after a
    /// restart, even if no client uses them.
    static Map<Partition, LogState> read(Collection<Partition> partitions, ClusterImage image) {
        var inTransactions = inTransactions(image);
        var reads = new ArrayList<CompletableFuture<Map<Partition, LogState>>>();
        for (var shard :
                partitions.stream().collect(Collectors.groupingBy(Partition::shard)).entrySet()) {
            var read =
                    shard.getKey()
                            .query(
                                    () -> readOnShard(shard.getValue(), inTransactions, image),
                                    Map.<Partition, LogState>of());
            reads.add(read.completeOnTimeout(Map.of(), Cached.READ_TIMEOUT_S, TimeUnit.SECONDS));
        }
        var states = new HashMap<Partition, LogState>();
        reads.forEach(read -> states.putAll(read.join()));
        return states;
    }

    private static Set<PartitionId> inTransactions(ClusterImage image) {
        var ids = new HashSet<PartitionId>();
        for (var transaction : image.transactions().active()) {
            var open = transaction.openOrExpected(transaction.changedAtMs());
            if (open != null) {
                ids.addAll(open.partitions());
            }
        }
        image.transactions().decided().forEach(decided -> ids.addAll(decided.pendingMarkers()));
        return ids;
    }

    private static Map<Partition, LogState> readOnShard(
            List<Partition> partitions, Set<PartitionId> inTransactions, ClusterImage image) {
        var states = new HashMap<Partition, LogState>();
        for (var partition : partitions) {
            var id = new PartitionId(partition.topicId(), partition.name().partition());
            if (inTransactions.contains(id)
                    && partition.replica().isLeader()
                    && !partition.awaitsRecovery()) {
                var _ =
                        partition.query(
                                opened -> opened.lastStableOffset(partition.highWatermark()), 0L);
            }
            var log = partition.openLog();
            if (log != null) {
                states.put(partition, of(partition, log, image));
            }
        }
        return states;
    }

    private static LogState of(Partition partition, PartitionLog log, ClusterImage image) {
        long highWatermark = partition.highWatermark();
        var transactions = log.transactions();
        return new LogState(
                partition.tier().startOffset(log),
                log.logEndOffset(),
                log.sizeBytes(),
                log.segmentCount(),
                partition.replica().isLeader()
                        ? lagOfFollowers(partition, log, image)
                        : partition.replica().followerLag(),
                transactions.isLoaded()
                        ? highWatermark - log.lastStableOffset(highWatermark)
                        : null,
                transactions.open().stream()
                        .mapToLong(ProducerView::lastTimestampMs)
                        .min()
                        .orElse(Long.MAX_VALUE));
    }

    /// A follower learns of its lag only from the leader's records, so the leader reports it too. A
    /// stopped node has no lag in Kafka, so while one is fenced, only the in-sync replicas count.
    private static long lagOfFollowers(Partition partition, PartitionLog log, ClusterImage image) {
        var leadership = partition.leadership();
        long replicated = partition.highWatermark();
        if (leadership.isUnderReplicated()
                && leadership.replicas().stream()
                        .map(image::node)
                        .allMatch(node -> node != null && !node.fenced())) {
            long acknowledged = partition.replicatedEndOffset();
            // A follower that has not connected in this epoch lacks at least the epoch's records.
            long known =
                    acknowledged > 0
                            ? acknowledged
                            : log.endOffsetFor(log.latestEpoch() - 1).endOffset();
            replicated = Math.min(replicated, Math.max(known, log.logStartOffset()));
        }
        return leadership.replicas().size() > 1 ? log.logEndOffset() - replicated : 0;
    }
}
