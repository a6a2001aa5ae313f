package io.moldau.chaos.timeline;

import java.util.List;

/// The controller, the partition leaders and the ISRs at one point in time.
///
/// @param nanos the time on the [RunClock]
/// @param controllerId the controller's node ID, or -1 if it is unknown
/// @param partitions the partitions of the workload topics
public record ClusterSample(long nanos, int controllerId, List<PartitionSample> partitions) {
    public ClusterSample {
        partitions = List.copyOf(partitions);
    }

    /// @param name the topic partition, such as `chaos-0-3`
    /// @param leaderId the leader's node ID, or -1 if there is no leader
    /// @param isr the node IDs of the in-sync replicas
    /// @param replicas the node IDs of the assigned replicas
    public record PartitionSample(
            String name, int leaderId, List<Integer> isr, List<Integer> replicas) {
        public PartitionSample {
            isr = List.copyOf(isr);
            replicas = List.copyOf(replicas);
        }
    }
}
