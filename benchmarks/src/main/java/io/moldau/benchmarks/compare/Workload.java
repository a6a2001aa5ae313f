package io.moldau.benchmarks.compare;

import java.util.Locale;
import java.util.Map;

/// The workloads, in their default order. docs/benchmarks.md describes each.
enum Workload {
    PRODUCE,
    PRODUCE_SMALL,
    CONSUME,
    LATENCY,
    COMMITS,
    COMMITS_SMALL,
    TRANSACTIONS,
    PARTITIONS,
    FAILOVER,
    FAILOVER_CONTROLLER,
    STARTUP;

    boolean supports(int nodes) {
        return nodes >= 3 || (this != FAILOVER && this != FAILOVER_CONTROLLER);
    }

    /// Runs the workload and returns its metrics. On success, all nodes are running afterwards.
    Map<String, Double> run(Options options, Cluster cluster) throws Exception {
        var metrics = new Measurement(cluster);
        try (var clients = new Clients(cluster.bootstrapServers(), options)) {
            var records = new RecordWorkloads(options, clients, metrics);
            var commits = new CommitWorkloads(options, clients, metrics);
            var availability = new AvailabilityWorkloads(options, cluster, clients, metrics);
            switch (this) {
                case PRODUCE -> records.produce(options.records, 1000);
                case PRODUCE_SMALL -> records.produce(options.records * 4, 100);
                case CONSUME -> records.consume();
                case LATENCY -> records.latency();
                case COMMITS ->
                        commits.offsets(
                                /* groups= */ 20, /* partitionCount= */ 50, /* threads= */ 8);
                case COMMITS_SMALL ->
                        commits.offsets(
                                /* groups= */ 64, /* partitionCount= */ 1, /* threads= */ 64);
                case TRANSACTIONS -> commits.transactions();
                case PARTITIONS -> availability.partitions();
                case FAILOVER -> availability.failover(/* killController= */ false);
                case FAILOVER_CONTROLLER -> availability.failover(/* killController= */ true);
                case STARTUP -> availability.startup();
            }
        }
        return metrics.values();
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
