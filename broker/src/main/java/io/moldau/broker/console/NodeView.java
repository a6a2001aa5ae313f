package io.moldau.broker.console;

import io.moldau.broker.access.Denial;
import io.moldau.broker.group.story.Episode;
import io.moldau.broker.metrics.NodeFigures;
import io.moldau.broker.net.ConnectedClient;
import io.moldau.broker.partition.PartitionReport;
import io.moldau.metadata.PastOffsets;
import java.util.List;
import java.util.Map;

/// The node state that the admin endpoint reads. All methods are thread-safe.
public interface NodeView extends NodeFigures {
    /// Returns the client connections.
    List<ConnectedClient> clients();

    /// Returns a summary of the metrics that each client has pushed, by address and port.
    Map<String, String> pushedSummaries();

    /// Returns the fatal error that requires the node to stop, or an empty string.
    String failure();

    /// Returns the `min.insync.replicas` of a topic.
    int minInsyncReplicas(String topic);

    /// Returns the recent authorization failures, newest first.
    List<Denial> denials();

    /// Returns the rebalances of a group while this node was its coordinator, oldest first.
    List<Episode> storyOf(String group);

    /// Returns the offset history of a group, oldest first.
    List<PastOffsets> pastOf(String group);

    /// Returns the retention and compaction state of a topic's local segments. Blocks like
    /// [#partitions].
    List<PartitionReport> segments(String topic);
}
