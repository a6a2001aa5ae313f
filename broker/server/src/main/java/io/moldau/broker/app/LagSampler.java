package io.moldau.broker.app;

import io.moldau.broker.admin.report.GroupReporter;
import io.moldau.broker.partition.GroupLagCalculator;
import io.moldau.broker.traffic.LagHistory;
import io.moldau.broker.traffic.TrafficHistory;
import io.moldau.metadata.GroupLag;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Fills the [LagHistory] from memory. A cluster without groups does no work. Thread-safe.
@NullMarked
final class LagSampler {
    private static final Logger LOGGER = LoggerFactory.getLogger(LagSampler.class);

    private final CoordinatorSubsystem coordinators;
    private final ShareSubsystem shareGroups;
    private final LagHistory history = new LagHistory();

    /// True while a sample waits for a busy shard.
    private final AtomicBoolean running = new AtomicBoolean();

    LagSampler(CoordinatorSubsystem coordinators, ShareSubsystem shareGroups) {
        this.coordinators = coordinators;
        this.shareGroups = shareGroups;
    }

    LagHistory history() {
        return history;
    }

    /// Starts a sample on another thread.
    void sample() {
        var quorum = coordinators.node().quorum();
        boolean hasShareGroups = !quorum.image().shareGroups().groups().isEmpty();
        if ((quorum.offsets().count() == 0 && !hasShareGroups) || running.getAndSet(true)) {
            return;
        }
        long atMs = TrafficHistory.nearestSampleMs(coordinators.node().clock().wallMs());
        var workers = coordinators.shard().workers();
        var _ =
                CompletableFuture.completedFuture(hasShareGroups)
                        .thenComposeAsync(this::estimate, workers)
                        .thenAcceptAsync(lags -> history.add(atMs, lags), workers)
                        .whenComplete((_, failure) -> {
                            running.set(false);
                            if (failure != null) {
                                LOGGER.atDebug().setCause(failure).log("sampling the lag failed");
                            }
                        });
    }

    private CompletableFuture<List<GroupLag>> estimate(boolean hasShareGroups) {
        var quorum = coordinators.node().quorum();
        var groups = new LinkedHashSet<>(history.watched());
        groups.addAll(quorum.offsets().groups());
        var committed =
                new GroupLagCalculator(coordinators.replicaManager(), quorum::offsets)
                        .estimate(groups, LagHistory.OFFSETS_MAX);
        return hasShareGroups
                ? committed.thenCombine(
                        shareGroups.requests().manager().describeAll(),
                        (lags, shared) ->
                                Stream.concat(
                                                lags.stream(),
                                                shared.stream().map(GroupReporter::shareLag))
                                        .toList())
                : committed;
    }
}
