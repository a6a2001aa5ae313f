package io.moldau.benchmarks.compare;

import java.util.Locale;

/// The workloads, in their default order. docs/internals/benchmark-methods.md describes each.
public enum Workload {
    PRODUCE,
    PRODUCE_SMALL,
    PRODUCE_LARGE_BATCHES,
    PRODUCE_GZIP,
    PRODUCE_LZ4,
    PRODUCE_ZSTD,
    PRODUCE_SNAPPY,
    PRODUCE_MANY,
    PRODUCE_FLUSHED,
    PRODUCE_UNSYNCED,
    CONSUME,
    CONSUME_SMALL,
    LATENCY,
    LATENCY_UNBATCHED,
    COLD_READ,
    COMMITS,
    COMMITS_SMALL,
    COMMITS_SYNCED,
    TRANSACTIONS,
    TRANSACTIONS_MANY,
    COMPACTION,
    STREAMS,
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
    PUBSUB_LATENCY,
    BESIDE_NOTHING,
    BESIDE_GZIP,
    BESIDE_ZSTD,
    BESIDE_LZ4,
    BESIDE_SNAPPY,
    BESIDE_ZSTD_SMALL,
    BESIDE_LZ4_SMALL,
    BESIDE_PRODUCERS,
    BESIDE_FAN_OUT,
    BESIDE_HANDSHAKES,
    BESIDE_REPLAY,
    BESIDE_PAUSED,
    BESIDE_SLOW_UPLOADS,
    BESIDE_METADATA,
    BESIDE_REBALANCES;

    /// Returns false if the workload measures a single event instead of a continuous load.
    boolean hasSteadyState() {
        return switch (this) {
            case PRODUCE,
                    PRODUCE_LARGE_BATCHES,
                    PRODUCE_SMALL,
                    PRODUCE_GZIP,
                    PRODUCE_LZ4,
                    PRODUCE_ZSTD,
                    PRODUCE_SNAPPY,
                    PRODUCE_MANY,
                    PRODUCE_FLUSHED,
                    PRODUCE_UNSYNCED,
                    CONSUME,
                    CONSUME_SMALL,
                    LATENCY,
                    LATENCY_UNBATCHED,
                    COLD_READ,
                    COMMITS,
                    COMMITS_SMALL,
                    COMMITS_SYNCED,
                    TRANSACTIONS,
                    TRANSACTIONS_MANY,
                    COMPACTION,
                    STREAMS,
                    SHARE,
                    SHARE_SINGLE,
                    PUBSUB,
                    PUBSUB_LATENCY,
                    BESIDE_NOTHING,
                    BESIDE_GZIP,
                    BESIDE_ZSTD,
                    BESIDE_LZ4,
                    BESIDE_SNAPPY,
                    BESIDE_ZSTD_SMALL,
                    BESIDE_LZ4_SMALL,
                    BESIDE_PRODUCERS,
                    BESIDE_FAN_OUT,
                    BESIDE_HANDSHAKES,
                    BESIDE_REPLAY,
                    BESIDE_PAUSED,
                    BESIDE_SLOW_UPLOADS,
                    BESIDE_METADATA,
                    BESIDE_REBALANCES ->
                    true;
            case PARTITIONS,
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

    /// Returns true if the workload measures a quiet producer beside a heavy load. Its cluster has
    /// a TLS listener and a short retention, which would change the results of other workloads.
    boolean isBesideLoad() {
        return name().startsWith("BESIDE_");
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
