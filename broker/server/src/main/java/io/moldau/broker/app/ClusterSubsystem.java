package io.moldau.broker.app;

import io.moldau.broker.admin.DiagnosticPages;
import io.moldau.broker.admin.HealthRoutes;
import io.moldau.broker.admin.Route;
import io.moldau.broker.admin.check.ClusterCheck;
import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.model.Finding;
import io.moldau.broker.admin.model.ProblemKind;
import io.moldau.broker.admin.resource.ProblemSource;
import io.moldau.broker.metrics.ClusterMetrics;
import io.moldau.broker.metrics.MetricSource;
import io.moldau.broker.metrics.PartitionChangeCounters;
import io.moldau.broker.metrics.QuorumMetrics;
import io.moldau.broker.metrics.StallMetrics;
import io.moldau.metadata.MinimumLevel;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// Reports the state of the cluster and of the metadata quorum, and this node's health within them.
record ClusterSubsystem(
        NodeContext node,
        PartitionChangeCounters changes,
        StorageSubsystem storage,
        Supplier<String> clusterProblem)
        implements Subsystem {

    static ClusterSubsystem start(
            NodeContext node, StorageSubsystem storage, Supplier<String> clusterProblem) {
        var changes = new PartitionChangeCounters(node.nodeId());
        node.quorum().onPublished(changes);
        return new ClusterSubsystem(node, changes, storage, clusterProblem);
    }

    @Override
    public List<MetricSource> metrics() {
        var quorum = node.quorum();
        return List.of(
                new ClusterMetrics(node.nodeId(), quorum::image, quorum::status, changes),
                new QuorumMetrics(
                        node.nodeId(), quorum::image, quorum::status, quorum::commitTimes),
                new StallMetrics(
                        node.nodeId(),
                        storage.directories(),
                        quorum::stalledMs,
                        storage.watchdog()::overload,
                        quorum::image));
    }

    @Override
    public List<ProblemSource> problems() {
        return List.of(
                (_, problems) ->
                        node.quorum()
                                .divergence()
                                .ifPresent(text ->
                                        problems.add(ProblemKind.METADATA_DIVERGED, null, text)),
                (_, problems) ->
                        MinimumLevel.problem(node.quorum().image())
                                .ifPresent(text ->
                                        problems.add(ProblemKind.BELOW_MINIMUM_LEVEL, null, text)));
    }

    @Override
    public List<Route> routes() {
        var routes = new ArrayList<>(health().routes());
        routes.add(DiagnosticPages.checks(node.nodeId(), this::check));
        return routes;
    }

    private List<Finding> check(ApiCall call) {
        return new ClusterCheck(
                        call, node.quorum().status(), node.settings().current(), node.clock())
                .run();
    }

    HealthRoutes health() {
        var health =
                new LocalHealth(
                        node, storage.directories(), storage.watchdog(), storage.producerMemory());
        return new HealthRoutes(
                node.nodeId(),
                node.quorum()::image,
                node.quorum()::status,
                () -> node.failure().getNow(""),
                () ->
                        node.isRestoring()
                                ? "The cluster is being restored from a backup."
                                : storage.logStats().recovery(),
                node.settings()::minInsyncReplicas,
                clusterProblem,
                health::problem,
                health::warnings);
    }
}
