package io.moldau.broker.jmx;

import io.moldau.broker.partition.Partition;
import io.moldau.log.PartitionLog;
import io.moldau.log.ProducerView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
    static Map<Partition, LogState> read(Collection<Partition> partitions) {
        var reads = new ArrayList<CompletableFuture<Map<Partition, LogState>>>();
        for (var shard :
                partitions.stream().collect(Collectors.groupingBy(Partition::shard)).entrySet()) {
            var read =
                    shard.getKey()
                            .query(
                                    () -> readOnShard(shard.getValue()),
                                    Map.<Partition, LogState>of());
            reads.add(read.completeOnTimeout(Map.of(), Cached.READ_TIMEOUT_S, TimeUnit.SECONDS));
        }
        var states = new HashMap<Partition, LogState>();
        reads.forEach(read -> states.putAll(read.join()));
        return states;
    }

    private static Map<Partition, LogState> readOnShard(List<Partition> partitions) {
        var states = new HashMap<Partition, LogState>();
        for (var partition : partitions) {
            var log = partition.openLog();
            if (log != null) {
                states.put(partition, of(partition, log));
            }
        }
        return states;
    }

    private static LogState of(Partition partition, PartitionLog log) {
        long highWatermark = partition.highWatermark();
        var transactions = log.transactions();
        return new LogState(
                log.logStartOffset(),
                log.logEndOffset(),
                log.sizeBytes(),
                log.segmentCount(),
                partition.replica().followerLag(),
                transactions.isLoaded()
                        ? highWatermark - log.lastStableOffset(highWatermark)
                        : null,
                transactions.open().stream()
                        .mapToLong(ProducerView::lastTimestampMs)
                        .min()
                        .orElse(Long.MAX_VALUE));
    }
}
