package io.moldau.broker.app;

import io.moldau.broker.admin.resource.ProblemSource;
import io.moldau.broker.api.EnvelopeHandler;
import io.moldau.broker.api.Futures;
import io.moldau.broker.api.HandlerDependencies;
import io.moldau.broker.api.cluster.BalancerRequestHandler;
import io.moldau.broker.balancer.BalancerService;
import io.moldau.broker.balancer.LocalLoad;
import io.moldau.broker.balancer.LogDirBalancer;
import io.moldau.broker.config.definition.BalancerSettingDefinitions;
import io.moldau.broker.metrics.BalancerMetrics;
import io.moldau.broker.metrics.MetricSource;
import io.moldau.proto.balancer.BalancerRequest;
import java.util.List;
import java.util.function.IntSupplier;

/// The balancer, which is active on the controller, this node's reports to it, and the balancing of
/// this node's log directories.
record BalancerSubsystem(BalancerService service, LogDirBalancer logDirs) implements Subsystem {
    /// Creates the parts. They are inactive until [#start()].
    static BalancerSubsystem open(NodeContext node, StorageSubsystem storage) {
        var load = new LocalLoad(storage.replicaManager(), storage.mover(), Futures.DISK_EXECUTOR);
        IntSupplier diskLimit =
                () -> node.settings().current().getInt(BalancerSettingDefinitions.DISK_LIMIT);
        storage.replicaManager()
                .logManager()
                .setRanking(load.ranking(node.quorum()::image, diskLimit));
        var service =
                new BalancerService(node.nodeId(), node.quorum(), node.settings()::current, load);
        var logDirs =
                new LogDirBalancer(
                        storage.replicaManager(), load, storage.mover(), node.settings()::current);
        return new BalancerSubsystem(
                node.components().add(service), node.components().add(logDirs));
    }

    @Override
    public void start() {
        service.start();
        logDirs.start();
    }

    @Override
    public void connect(PeerLink link) {
        service.connect(link.server(), link.channels()::to);
    }

    @Override
    public List<EnvelopeHandler.Service<?>> envelopeServices(HandlerDependencies shared) {
        var handler = new BalancerRequestHandler(service, shared.metadata());
        return List.of(
                new EnvelopeHandler.Service<>(
                        BalancerRequest.class, (_, request) -> handler.handle(request)));
    }

    @Override
    public List<MetricSource> metrics() {
        return List.of(new BalancerMetrics(() -> Subsystem.await(service.stats())));
    }

    @Override
    public List<ProblemSource> problems() {
        return List.of(ProblemSource.blockedRestores());
    }
}
