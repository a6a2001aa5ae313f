package io.moldau.broker.jmx;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.disk.DataDir;
import io.moldau.broker.fetch.FetchSessionCache;
import io.moldau.broker.group.GroupCoordinator;
import io.moldau.broker.metrics.PartitionChangeCounters;
import io.moldau.broker.metrics.RemoteStats;
import io.moldau.broker.net.SocketServer;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.broker.quota.ClientQuotas;
import io.moldau.broker.share.ShareSessions;
import io.moldau.broker.share.ShareStats;
import io.moldau.env.Clock;
import io.moldau.quorum.MetadataQuorum;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The parts of a node that the MBeans read.
///
/// @param directories the log directories and the metadata directory
/// @param remoteStats null if the node has no object store
public record MonitoredNode(
        BrokerConfig config,
        Clock clock,
        MetadataQuorum quorum,
        PartitionChangeCounters changes,
        ReplicaManager replicas,
        List<DataDir> directories,
        FetchSessionCache fetchSessions,
        GroupCoordinator groups,
        ShareStats shareStats,
        ShareSessions shareSessions,
        SocketServer server,
        ClientQuotas quotas,
        @Nullable Supplier<RemoteStats> remoteStats) {
    int id() {
        return config.nodeId();
    }
}
