package io.moldau.broker.admin.cluster;

import io.moldau.broker.admin.model.Empty;
import io.moldau.env.Clock;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Keeps each node's latest result of a query whose cost grows with the cluster. Concurrent users
/// share one query, and a slow node does not delay a list for which it has a recent result. Nothing
/// is queried in the background. Thread-safe.
public final class ReportCache<R> {
    private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long USABLE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /// How long a request waits for a new result if it has a usable one.
    private static final long REFRESH_WAIT_MS = 50;

    private final NodeClient cluster;
    private final NodeQuery<Empty, R> query;
    private final Clock clock;
    private final Map<Integer, NodeEntry> entries = new ConcurrentHashMap<>();

    public ReportCache(NodeClient cluster, NodeQuery<Empty, R> query, Clock clock) {
        this.cluster = cluster;
        this.query = query;
        this.clock = clock;
    }

    /// Returns the results of all nodes.
    public NodeResults<R> get() {
        var nodeIds = cluster.image().nodes().keySet();
        entries.keySet().retainAll(nodeIds);
        return NodeResults.collect(
                nodeIds, id -> entries.computeIfAbsent(id, NodeEntry::new).get());
    }

    private final class NodeEntry {
        private final int nodeId;
        private @Nullable R latest;
        private long latestNanos;
        private @Nullable CompletableFuture<R> refresh;

        NodeEntry(int nodeId) {
            this.nodeId = nodeId;
        }

        synchronized CompletableFuture<R> get() {
            var previous = latest;
            long ageNanos =
                    previous == null ? Long.MAX_VALUE : clock.monotonicNanos() - latestNanos;
            if (ageNanos < FRESH_NANOS) {
                return CompletableFuture.completedFuture(previous);
            }
            if (refresh == null || refresh.isDone()) {
                refresh =
                        cluster.query(nodeId, query, new Empty())
                                .whenComplete((result, _) -> store(result));
            }
            return ageNanos < USABLE_NANOS
                    ? refresh.copy()
                            .completeOnTimeout(previous, REFRESH_WAIT_MS, TimeUnit.MILLISECONDS)
                    : refresh;
        }

        /// @param result null if the query failed
        private synchronized void store(@Nullable R result) {
            latest = result;
            latestNanos = clock.monotonicNanos();
        }
    }
}
