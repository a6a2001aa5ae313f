package io.moldau.broker.app;

import io.moldau.broker.access.Denial;
import io.moldau.broker.access.Denials;
import io.moldau.broker.config.ConfigService;
import io.moldau.broker.console.NodeView;
import io.moldau.broker.group.Expiry;
import io.moldau.broker.group.GroupCoordinator;
import io.moldau.broker.group.GroupView;
import io.moldau.broker.group.story.Episode;
import io.moldau.broker.metrics.ClusterChanges;
import io.moldau.broker.metrics.DiskFigures;
import io.moldau.broker.metrics.LogFigures;
import io.moldau.broker.net.ConnectedClient;
import io.moldau.broker.net.Endpoint;
import io.moldau.broker.partition.GroupLag;
import io.moldau.broker.partition.GroupLags;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.PartitionFigures;
import io.moldau.broker.partition.PartitionReport;
import io.moldau.broker.partition.Partitions;
import io.moldau.broker.security.CertificateTerm;
import io.moldau.broker.security.CertificateWatch;
import io.moldau.broker.shard.Shards;
import io.moldau.broker.telemetry.ClientTelemetry;
import io.moldau.broker.traffic.RequestTimes;
import io.moldau.broker.traffic.Traffic;
import io.moldau.env.Clock;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.PastOffsets;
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
/// @param mustStop completes with a message when the node must stop
record OperatorView(
        MetadataQuorum metadata,
        Partitions partitionsHere,
        Shards shards,
        ConfigService settings,
        DataDirectories directories,
        Endpoint endpoint,
        Denials denied,
        ClusterChanges changes,
        ClientTelemetry telemetry,
        GroupCoordinator groups,
        GroupLags groupLags,
        CertificateWatch shownCertificates,
        PeerPortView peerPort,
        CompletableFuture<String> mustStop)
        implements NodeView {
    private static final long TIMEOUT_S = 10;

    @Override
    public int nodeId() {
        return partitionsHere.nodeId();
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
        return endpoint.clients();
    }

    @Override
    public CommitTimes.Reading commitTimes() {
        return metadata.commitTimes();
    }

    @Override
    public Traffic.Reading traffic() {
        return partitionsHere.traffic().read();
    }

    @Override
    public ClientTelemetry.Reading pushed() {
        return telemetry.read();
    }

    @Override
    public Map<String, String> pushedSummaries() {
        return telemetry.summaries();
    }

    @Override
    public RequestTimes requestTimes() {
        return endpoint.requestTimes();
    }

    @Override
    public double partitionThreadsBusyNanos() {
        return shards.busyNanos();
    }

    @Override
    public Map<String, Integer> connections() {
        return endpoint.connectionsByListener();
    }

    @Override
    public int connectionsMax() {
        return endpoint.connectionsMax();
    }

    @Override
    public List<CertificateTerm> certificates() {
        return Stream.concat(
                        shownCertificates.terms().stream(), peerPort.listenerCertificate().stream())
                .toList();
    }

    @Override
    public boolean isPeerPortUnprotected() {
        return peerPort.isUnprotected();
    }

    @Override
    public String failure() {
        return mustStop.getNow("");
    }

    @Override
    public int minInsyncReplicas(String topic) {
        return settings.minInsyncReplicas(topic);
    }

    @Override
    public List<DiskFigures> disks() {
        return directories.watched().stream().map(DiskFigures::of).toList();
    }

    @Override
    public long offlineReplicas() {
        return partitionsHere.all().stream().filter(Partition::isOffline).count();
    }

    @Override
    public long descriptorsUsed() {
        return Descriptors.used();
    }

    @Override
    public long descriptorsMax() {
        return Descriptors.limit();
    }

    @Override
    public int strayPartitions() {
        return partitionsHere.store().strayCount();
    }

    @Override
    public long damagesFound() {
        return partitionsHere.store().damagesFound();
    }

    @Override
    public long repairsBegun() {
        return partitionsHere.store().repairsBegun();
    }

    @Override
    public LogFigures logs() {
        return LogFigures.of(partitionsHere.store(), Clock.system().monotonicNanos());
    }

    @Override
    public List<Denial> denials() {
        return denied.latest();
    }

    @Override
    public List<PartitionFigures> partitions() {
        return PartitionFigures.of(partitionsHere).orTimeout(TIMEOUT_S, TimeUnit.SECONDS).join();
    }

    @Override
    public List<GroupLag> lags() {
        return groupLags.read().orTimeout(TIMEOUT_S, TimeUnit.SECONDS).join();
    }

    @Override
    public List<Expiry> expiring() {
        return groups.expiring().orTimeout(TIMEOUT_S, TimeUnit.SECONDS).join();
    }

    @Override
    public Map<String, Integer> groupMembers() {
        return groups.list().orTimeout(TIMEOUT_S, TimeUnit.SECONDS).join().stream()
                .collect(Collectors.toMap(GroupView::groupId, group -> group.members().size()));
    }

    @Override
    public List<Episode> storyOf(String group) {
        return groups.storyOf(group).orTimeout(TIMEOUT_S, TimeUnit.SECONDS).join();
    }

    @Override
    public List<PastOffsets> pastOf(String group) {
        return metadata.offsets().past(group);
    }

    @Override
    public List<PartitionReport> segments(String topic) {
        long checkEveryMs = settings.current().getLong("log.retention.check.interval.ms");
        return PartitionReport.of(partitionsHere, topic, checkEveryMs)
                .orTimeout(TIMEOUT_S, TimeUnit.SECONDS)
                .join();
    }
}
