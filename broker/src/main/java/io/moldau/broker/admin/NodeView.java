package io.moldau.broker.admin;

import io.moldau.broker.access.AuthorizationDenial;
import io.moldau.broker.group.history.RebalanceEvent;
import io.moldau.broker.metrics.NodeStats;
import io.moldau.broker.net.ConnectedClient;
import io.moldau.broker.partition.PartitionReport;
import io.moldau.metadata.OffsetHistoryEntry;
import java.util.List;
import java.util.Map;

/// The node state that the admin endpoint reads. All methods are thread-safe.
public interface NodeView extends NodeStats {
    /// Returns the client connections.
    List<ConnectedClient> clients();

    /// Returns a summary of the metrics that each client has pushed, by address and port.
    Map<String, String> clientMetricSummaries();

    /// Returns the fatal error that requires the node to stop, or an empty string.
    String failure();

    /// Returns the `min.insync.replicas` of a topic.
    int minInsyncReplicas(String topic);

    /// Returns the recent authorization failures, newest first.
    List<AuthorizationDenial> denials();

    /// Returns the rebalances of a group while this node was its coordinator, oldest first.
    List<RebalanceEvent> rebalanceHistory(String group);

    /// Returns the offset history of a group, oldest first.
    List<OffsetHistoryEntry> offsetHistory(String group);

    /// Returns the retention and compaction state of a topic's local segments. Blocks like
    /// [#partitions].
    List<PartitionReport> segments(String topic);
}
