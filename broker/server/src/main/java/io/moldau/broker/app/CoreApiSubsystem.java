package io.moldau.broker.app;

import io.moldau.broker.api.EnvelopeHandler;
import io.moldau.broker.api.HandlerDependencies;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.api.cluster.ClusterHandlers;
import io.moldau.broker.api.cluster.PageRequestHandler;
import io.moldau.broker.api.cluster.QuorumVoterChanges;
import io.moldau.broker.api.config.ConfigHandlers;
import io.moldau.broker.api.records.RecordHandlers;
import io.moldau.broker.api.topic.TopicHandlers;
import io.moldau.broker.config.LogDirSettings;
import io.moldau.broker.metrics.MetricSource;
import io.moldau.broker.metrics.ValidationMetrics;
import io.moldau.broker.records.validation.RegistryChecks;
import io.moldau.broker.telemetry.ClientTelemetry;
import io.moldau.broker.trash.TrashPeers;
import io.moldau.broker.validation.RecordValidation;
import io.moldau.proto.admin.PageRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// The requests that involve several subsystems: records, topics, configs, the cluster and the
/// diagnostic pages.
record CoreApiSubsystem(
        NodeContext node,
        ClusterMembership membership,
        StorageSubsystem storage,
        TrashPeers trash,
        CoordinatorSubsystem coordinators,
        ClientSecurity authentication,
        ClientTelemetry telemetry,
        AdminEndpoint admin)
        implements Subsystem, Supplier<RecordValidation> {
    /// Creates the validation of produced records. A lambda would load its class at the start.
    @Override
    public RecordValidation get() {
        var checks = new RegistryChecks(node.config().hasAuthorizer());
        return new RecordValidation(
                node.quorum()::image, node.quorum()::barrier, checks::newCheck, node.clock());
    }

    @Override
    public List<MetricSource> metrics() {
        return List.of(
                new ValidationMetrics(storage.replicaManager().validation().invalidProducers()));
    }

    @Override
    public void connect(PeerLink link) {
        trash.connect(link.server(), link.channels()::to);
    }

    @Override
    public List<RequestHandler<?, ?>> handlers(
            HandlerDependencies shared, AuthorizationSetup access) {
        var replicas = storage.replicaManager();
        replicas.setValidation(this);
        var handlers = new ArrayList<>(TopicHandlers.create(shared, trash));
        handlers.addAll(
                RecordHandlers.create(
                        shared,
                        replicas,
                        storage.fetchSessions(),
                        coordinators.transactions(),
                        access.readableTopics()));
        handlers.addAll(
                ConfigHandlers.create(
                        shared,
                        config ->
                                LogDirSettings.validationError(config)
                                        .or(() -> authentication.validationError(config)),
                        authentication.certificates()::validities));
        handlers.addAll(
                ClusterHandlers.create(
                        shared,
                        membership.quorum()::describe,
                        new QuorumVoterChanges(
                                membership.quorum(),
                                membership.self(),
                                membership::membershipService),
                        replicas,
                        storage.mover(),
                        telemetry));
        return handlers;
    }

    @Override
    public List<EnvelopeHandler.Service<?>> envelopeServices(HandlerDependencies shared) {
        var pages = new PageRequestHandler(admin::readPage);
        return List.of(new EnvelopeHandler.Service<>(PageRequest.class, pages::handle));
    }
}
