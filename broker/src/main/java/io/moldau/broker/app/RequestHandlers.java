package io.moldau.broker.app;

import io.moldau.broker.api.HandlerDependencies;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.api.RequestRouter;
import io.moldau.broker.api.cluster.BalancerRequestHandler;
import io.moldau.broker.api.cluster.ClusterHandlers;
import io.moldau.broker.api.cluster.PageRequestHandler;
import io.moldau.broker.api.config.ConfigHandlers;
import io.moldau.broker.api.group.GroupHandlers;
import io.moldau.broker.api.records.RecordHandlers;
import io.moldau.broker.api.security.SecurityHandlers;
import io.moldau.broker.api.streams.StreamsHandlers;
import io.moldau.broker.api.topic.TopicHandlers;
import io.moldau.broker.api.txn.TransactionHandlers;
import io.moldau.broker.config.LogDirSettings;
import io.moldau.broker.group.StreamsGroupCoordinator;
import io.moldau.broker.limits.RequestAdmission;
import io.moldau.broker.storage.LogDirMover;
import io.moldau.broker.telemetry.ClientTelemetry;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/// Combines the handlers that the `broker.api` packages list, and wraps them in admission control
/// and authorization.
final class RequestHandlers {
    private RequestHandlers() {}

    static RequestRouter router(
            HandlerDependencies shared,
            CoordinatorSubsystem coordinators,
            ShareSubsystem shareGroups,
            SecuritySubsystem security,
            ClusterMembership membership,
            LogDirMover mover,
            ClientTelemetry telemetry,
            LinkSubsystem links,
            BalancerSubsystem balancer,
            PageRequestHandler.Pages pages) {
        var replicaManager = coordinators.replicaManager();
        var groups = coordinators.groups();
        var transactions = coordinators.transactions();
        var authentication = security.authentication();
        var authorization = security.authorization();

        var handlers = new ArrayList<RequestHandler<?, ?>>();
        handlers.addAll(
                RecordHandlers.create(
                        shared, replicaManager, transactions, authorization.readableTopics()));
        handlers.addAll(GroupHandlers.create(shared, groups, authorization::topicAuthorizer));
        handlers.addAll(shareGroups.handlers(shared));
        handlers.addAll(TransactionHandlers.create(shared, transactions, groups, replicaManager));
        handlers.addAll(TopicHandlers.create(shared));
        handlers.addAll(
                ConfigHandlers.create(
                        shared,
                        config ->
                                LogDirSettings.validationError(config)
                                        .or(() -> authentication.validationError(config)),
                        authentication.certificates()::validities));
        handlers.addAll(
                SecurityHandlers.create(shared, authentication.tokens(), authorization.acls()));
        handlers.addAll(
                ClusterHandlers.create(
                        shared,
                        membership.quorum()::describe,
                        new QuorumVoterChanges(membership),
                        replicaManager,
                        mover,
                        telemetry));
        handlers.add(
                new PageRequestHandler(
                        pages,
                        new BalancerRequestHandler(
                                balancer.service(), shared.metadata(), links.handler())));
        var admission =
                new RequestAdmission(
                        shared.store(), groups::usage, shared.settings(), shared.clock());
        var createTopics = createTopics(authorization.wrap(admission.wrap(handlers)));
        handlers.addAll(
                StreamsHandlers.create(
                        shared,
                        new StreamsGroupCoordinator(groups),
                        createTopics,
                        admission::admitTopology));
        handlers.add(ClusterHandlers.apiVersions(shared, handlers));
        return new RequestRouter(authorization.wrap(admission.wrap(handlers)));
    }

    @SuppressWarnings("unchecked") // The handler of an API key uses that API's message classes.
    private static RequestHandler<CreateTopicsRequestData, CreateTopicsResponseData> createTopics(
            List<RequestHandler<?, ?>> handlers) {
        return (RequestHandler<CreateTopicsRequestData, CreateTopicsResponseData>)
                new RequestRouter(handlers).handler(ApiKeys.CREATE_TOPICS.id).orElseThrow();
    }
}
