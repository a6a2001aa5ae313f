package io.moldau.chaos.workload;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;

/// What the clients of a run begin with.
///
/// @param bootstrap addresses as clients take them
/// @param folder where the histories are written; exists
/// @param seed decides what every client does, though not when the cluster answers
/// @param recordsPerSecond of all producers together, at most
/// @param topics how many topics with records
/// @param partitions of each
/// @param replicationFactor of each
/// @param topicSettings of each, such as `min.insync.replicas`
/// @param security client settings for TLS and SASL; empty for plaintext
public record WorkloadPlan(
        String bootstrap,
        Path folder,
        long seed,
        int recordsPerSecond,
        int topics,
        int partitions,
        short replicationFactor,
        Map<String, String> topicSettings,
        Set<WorkloadKind> kinds,
        Map<String, String> security) {
    public WorkloadPlan {
        topicSettings = Map.copyOf(topicSettings);
        kinds = Set.copyOf(kinds);
        security = Map.copyOf(security);
    }

    /// How long a `read_committed` consumer may stall by the settings of the clients: an abandoned
    /// transaction blocks it until it times out.
    public Duration stallAllowance() {
        return Duration.ofMillis(ClientSettings.FAILOVER_MS)
                .plusMillis(
                        kinds.contains(WorkloadKind.TXN)
                                ? ClientSettings.TRANSACTION_TIMEOUT_MS
                                : 0);
    }
}
