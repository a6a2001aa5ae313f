package io.moldau.broker.app;

import io.moldau.broker.access.AuthorizationDenial;
import io.moldau.broker.access.RecentDenials;
import io.moldau.broker.admin.NodeView;
import io.moldau.broker.config.ConfigService;
import io.moldau.broker.group.GroupCoordinator;
import io.moldau.broker.group.UpcomingOffsetExpiry;
import io.moldau.broker.group.common.GroupView;
import io.moldau.broker.group.history.RebalanceEvent;
import io.moldau.broker.metrics.DiskStats;
import io.moldau.broker.metrics.LogStats;
import io.moldau.broker.metrics.PartitionChangeCounters;
import io.moldau.broker.net.ConnectedClient;
import io.moldau.broker.net.SocketServer;
import io.moldau.broker.partition.GroupLag;
import io.moldau.broker.partition.GroupLagCalculator;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.PartitionReport;
import io.moldau.broker.partition.PartitionStats;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.broker.security.CertificateValidity;
import io.moldau.broker.security.CertificateWatcher;
import io.moldau.broker.shard.Shards;
import io.moldau.broker.telemetry.ClientTelemetry;
import io.moldau.broker.traffic.NodeTraffic;
import io.moldau.broker.traffic.RequestTimes;
import io.moldau.env.Clock;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.OffsetHistoryEntry;
import io.moldau.quorum.CommitTimes;
import io.moldau.quorum.MetadataQuorum;
import io.moldau.quorum.QuorumStatus;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The read-only view of this node that the admin endpoint uses.
///
/// @param fatalError completes with a message when the node must stop
record AdminNodeView(
        MetadataQuorum metadata,
        ReplicaManager replicaManager,
        Shards shards,
        ConfigService settings,
        DataDirectories directories,
        SocketServer socketServer,
        RecentDenials denialLog,
        PartitionChangeCounters changes,
        ClientTelemetry telemetry,
        GroupCoordinator groups,
        GroupLagCalculator lagCalculator,
        CertificateWatcher certificateWatch,
        PeerPortView peerPort,
        CompletableFuture<String> fatalError)
        implements NodeView {
    private static final long TIMEOUT_S = 10;

    @Override
    public int nodeId() {
        return replicaManager.nodeId();
    }

    @Override
    public ClusterImage image() {
        return metadata.image();
    }

    @Override
    public QuorumStatus quorum() {
        return metadata.status();
    }

    @Override
    public List<ConnectedClient> clients() {
        return socketServer.clients();
    }

    @Override
    public CommitTimes.Reading commitTimes() {
        return metadata.commitTimes();
    }

    @Override
    public NodeTraffic.Snapshot traffic() {
        return replicaManager.traffic().snapshot();
    }

    @Override
    public ClientTelemetry.Snapshot clientMetrics() {
        return telemetry.snapshot();
    }

    @Override
    public Map<String, String> clientMetricSummaries() {
        return telemetry.summaries();
    }

    @Override
    public RequestTimes requestTimes() {
        return socketServer.requestTimes();
    }

    @Override
    public double partitionThreadsBusyNanos() {
        return shards.busyNanos();
    }

    @Override
    public Map<String, Integer> connections() {
        return socketServer.connectionsByListener();
    }

    @Override
    public int connectionsMax() {
        return socketServer.connectionsMax();
    }

    @Override
    public List<CertificateValidity> certificates() {
        return Stream.concat(
                        certificateWatch.validities().stream(),
                        peerPort.listenerCertificate().stream())
                .toList();
    }

    @Override
    public boolean isPeerPortUnprotected() {
        return peerPort.isUnprotected();
    }

    @Override
    public String failure() {
        return fatalError.getNow("");
    }

    @Override
    public int minInsyncReplicas(String topic) {
        return settings.minInsyncReplicas(topic);
    }

    @Override
    public List<DiskStats> disks() {
        return directories.watched().stream().map(DiskStats::of).toList();
    }

    @Override
    public long offlineReplicas() {
        return replicaManager.all().stream().filter(Partition::isOffline).count();
    }

    @Override
    public long descriptorsUsed() {
        return FileDescriptors.used();
    }

    @Override
    public long descriptorsMax() {
        return FileDescriptors.limit();
    }

    @Override
    public int strayPartitions() {
        return replicaManager.logManager().strayCount();
    }

    @Override
    public long corruptionsDetected() {
        return replicaManager.logManager().corruptionsDetected();
    }

    @Override
    public long repairsStarted() {
        return replicaManager.logManager().repairsStarted();
    }

    @Override
    public LogStats logs() {
        return LogStats.of(replicaManager.logManager(), Clock.system().monotonicNanos());
    }

    @Override
    public List<AuthorizationDenial> denials() {
        return denialLog.latest();
    }

    @Override
    public List<PartitionStats> partitions() {
        return PartitionStats.of(replicaManager).orTimeout(TIMEOUT_S, TimeUnit.SECONDS).join();
    }

    @Override
    public List<GroupLag> lags() {
        return lagCalculator.read().orTimeout(TIMEOUT_S, TimeUnit.SECONDS).join();
    }

    @Override
    public List<UpcomingOffsetExpiry> expiringOffsets() {
        return groups.expiringOffsets().orTimeout(TIMEOUT_S, TimeUnit.SECONDS).join();
    }

    @Override
    public Map<String, Integer> groupMembers() {
        return groups.list().orTimeout(TIMEOUT_S, TimeUnit.SECONDS).join().stream()
                .collect(Collectors.toMap(GroupView::groupId, group -> group.members().size()));
    }

    @Override
    public List<RebalanceEvent> rebalanceHistory(String group) {
        return groups.rebalanceHistory(group).orTimeout(TIMEOUT_S, TimeUnit.SECONDS).join();
    }

    @Override
    public List<OffsetHistoryEntry> offsetHistory(String group) {
        return metadata.offsets().offsetHistory(group);
    }

    @Override
    public List<PartitionReport> segments(String topic) {
        long checkIntervalMs = settings.current().getLong("log.retention.check.interval.ms");
        return PartitionReport.of(replicaManager, topic, checkIntervalMs)
                .orTimeout(TIMEOUT_S, TimeUnit.SECONDS)
                .join();
    }
}
