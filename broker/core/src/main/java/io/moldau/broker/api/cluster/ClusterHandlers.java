package io.moldau.broker.api.cluster;

import io.moldau.broker.api.HandlerDependencies;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.broker.storage.LogDirMover;
import io.moldau.broker.telemetry.ClientTelemetry;
import io.moldau.quorum.QuorumStatus;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Lists the handlers for cluster and quorum membership, feature levels, log directories and client
/// telemetry.
public final class ClusterHandlers {
    private ClusterHandlers() {}

    public static List<RequestHandler<?, ?>> create(
            HandlerDependencies node,
            Supplier<CompletableFuture<QuorumStatus>> quorumStatus,
            VoterChanges voters,
            ReplicaManager replicaManager,
            LogDirMover mover,
            ClientTelemetry telemetry) {
        var metadata = node.metadata();
        return List.of(
                new DescribeClusterHandler(metadata, node.addresses()),
                new GetTelemetrySubscriptionsHandler(telemetry),
                new PushTelemetryHandler(telemetry, replicaManager.workers()),
                new DescribeLogDirsHandler(LogDirs.of(replicaManager, mover::moves)),
                new AlterReplicaLogDirsHandler(metadata, mover::move),
                new DescribeQuorumHandler(metadata, quorumStatus, node.addresses()),
                new AddRaftVoterHandler(metadata, voters),
                new RemoveRaftVoterHandler(metadata, voters),
                new UnregisterBrokerHandler(metadata, voters),
                new UpdateFeaturesHandler(metadata));
    }

    /// Returns the ApiVersions handler, which advertises itself and `others`.
    public static RequestHandler<?, ?> apiVersions(
            HandlerDependencies node, List<RequestHandler<?, ?>> others) {
        return new ApiVersionsHandler(
                others,
                () -> ClusterFeatures.of(node.store().image()),
                () -> node.store().image().clusterId(),
                node.nodeId());
    }
}
