package io.moldau.chaos.workload;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;

/// The configuration of a workload.
///
/// @param bootstrap the value of `bootstrap.servers`
/// @param directory an existing directory for the histories
/// @param seed determines the choices of every client, but not the timing of responses
/// @param recordsPerSecond the maximum rate of all producers combined
/// @param topics the number of topics to produce to
/// @param partitions the number of partitions per topic
/// @param replicationFactor the replication factor of each topic
/// @param topicSettings the configuration of each topic, such as `min.insync.replicas`
/// @param security client settings for TLS and SASL; empty for plaintext
/// @param offsetsInTransactions whether a transaction also commits the offsets after its records
public record WorkloadConfig(
        String bootstrap,
        Path directory,
        long seed,
        int recordsPerSecond,
        int topics,
        int partitions,
        short replicationFactor,
        Map<String, String> topicSettings,
        Set<WorkloadKind> kinds,
        Map<String, String> security,
        boolean offsetsInTransactions) {
    public WorkloadConfig {
        topicSettings = Map.copyOf(topicSettings);
        kinds = Set.copyOf(kinds);
        security = Map.copyOf(security);
    }

    public WorkloadConfig withBootstrap(String other) {
        return new WorkloadConfig(
                other,
                directory,
                seed,
                recordsPerSecond,
                topics,
                partitions,
                replicationFactor,
                topicSettings,
                kinds,
                security,
                offsetsInTransactions);
    }

    /// Returns how long a `read_committed` consumer may stall, given the client settings. An
    /// abandoned transaction blocks the consumer until the transaction times out.
    public Duration stallAllowance() {
        return Duration.ofMillis(ClientSettings.FAILOVER_MS)
                .plusMillis(
                        kinds.contains(WorkloadKind.TXN)
                                ? ClientSettings.TRANSACTION_TIMEOUT_MS
                                : 0);
    }
}
