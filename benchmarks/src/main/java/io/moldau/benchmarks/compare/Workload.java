package io.moldau.benchmarks.compare;

import java.util.Locale;

/// The workloads, in their default order. docs/benchmarks.md describes each.
enum Workload {
    PRODUCE,
    PRODUCE_SMALL,
    PRODUCE_LARGE_BATCHES,
    CONSUME,
    LATENCY,
    LATENCY_UNBATCHED,
    COLD_READ,
    COMMITS,
    COMMITS_SMALL,
    TRANSACTIONS,
    SHARE,
    SHARE_SINGLE,
    PARTITIONS,
    FAILOVER,
    FAILOVER_CONTROLLER,
    FAILOVER_COMMITS,
    STARTUP,
    IDLE,
    PRODUCE_AFTER_START,
    COMMITS_AFTER_START,
    TRANSACTIONS_AFTER_START,
    SCALE_OUT,
    PUBSUB,
    PUBSUB_LATENCY;

    /// Returns false if the workload measures a single event instead of a continuous load.
    boolean hasSteadyState() {
        return switch (this) {
            case PRODUCE,
                    PRODUCE_LARGE_BATCHES,
                    PRODUCE_SMALL,
                    CONSUME,
                    LATENCY,
                    LATENCY_UNBATCHED,
                    COMMITS,
                    COMMITS_SMALL,
                    TRANSACTIONS,
                    SHARE,
                    SHARE_SINGLE,
                    PUBSUB,
                    PUBSUB_LATENCY ->
                    true;
            case COLD_READ,
                    PARTITIONS,
                    FAILOVER,
                    FAILOVER_CONTROLLER,
                    FAILOVER_COMMITS,
                    STARTUP,
                    IDLE,
                    PRODUCE_AFTER_START,
                    COMMITS_AFTER_START,
                    TRANSACTIONS_AFTER_START,
                    SCALE_OUT ->
                    false;
        };
    }

    /// Returns true if the workload measures a warm cluster, and then the same load after a
    /// restart.
    boolean isAfterStart() {
        return this == PRODUCE_AFTER_START
                || this == COMMITS_AFTER_START
                || this == TRANSACTIONS_AFTER_START;
    }

    boolean supports(int nodes) {
        return nodes >= 3
                || (this != FAILOVER
                        && this != FAILOVER_CONTROLLER
                        && this != FAILOVER_COMMITS
                        && this != SCALE_OUT);
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
