package io.moldau.broker.lag;

import io.moldau.broker.lag.value.GroupLag;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.broker.share.SharePartitionManager;
import io.moldau.broker.traffic.TrafficHistory;
import io.moldau.metadata.MetadataStore;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Fills the [LagHistory] with offset lags. A cluster without groups does no work. Thread-safe.
@NullMarked
public final class LagSampler {
    private static final Logger LOGGER = LoggerFactory.getLogger(LagSampler.class);

    private final MetadataStore metadata;
    private final ReplicaManager replicaManager;
    private final SharePartitionManager sharePartitions;
    private final Executor workers;
    private final LagHistory history = new LagHistory();

    /// True while a sample waits for a busy shard.
    private final AtomicBoolean running = new AtomicBoolean();

    public LagSampler(
            MetadataStore metadata,
            ReplicaManager replicaManager,
            SharePartitionManager sharePartitions,
            Executor workers) {
        this.metadata = metadata;
        this.replicaManager = replicaManager;
        this.sharePartitions = sharePartitions;
        this.workers = workers;
    }

    public LagHistory history() {
        return history;
    }

    /// Starts a sample on another thread.
    public void sample() {
        boolean hasShareGroups = !metadata.image().shareGroups().groups().isEmpty();
        if ((metadata.offsets().count() == 0 && !hasShareGroups) || running.getAndSet(true)) {
            return;
        }
        long atMs = TrafficHistory.nearestSampleMs(replicaManager.clock().wallMs());
        var _ =
                CompletableFuture.completedFuture(hasShareGroups)
                        .thenComposeAsync(this::measure, workers)
                        .thenAcceptAsync(lags -> history.add(atMs, lags), workers)
                        .whenComplete((_, failure) -> {
                            running.set(false);
                            if (failure != null) {
                                LOGGER.atDebug().setCause(failure).log("sampling the lag failed");
                            }
                        });
    }

    private CompletableFuture<List<GroupLag>> measure(boolean hasShareGroups) {
        var groups = new LinkedHashSet<>(history.watched());
        groups.addAll(metadata.offsets().groups());
        var committed =
                new GroupLagCalculator(replicaManager, metadata::offsets, List::of)
                        .offsetLags(groups, LagHistory.OFFSETS_MAX);
        return hasShareGroups
                ? committed.thenCombine(
                        sharePartitions.describeAll(),
                        (lags, shared) ->
                                Stream.concat(lags.stream(), shared.stream().map(GroupLag::ofShare))
                                        .toList())
                : committed;
    }
}
