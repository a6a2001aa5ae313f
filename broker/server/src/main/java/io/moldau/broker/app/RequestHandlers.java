package io.moldau.broker.app;

import io.moldau.broker.api.EnvelopeHandler;
import io.moldau.broker.api.HandlerDependencies;
import io.moldau.broker.api.PairHandler;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.api.RequestRouter;
import io.moldau.broker.api.cluster.ClusterHandlers;
import io.moldau.broker.api.streams.StreamsHandlers;
import io.moldau.broker.group.GroupCoordinator;
import io.moldau.broker.group.StreamsGroupCoordinator;
import io.moldau.broker.limits.MetadataMemory;
import io.moldau.broker.limits.RequestAdmission;
import io.moldau.broker.pair.WriteGate;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/// Combines the handlers of the subsystems, and wraps them in admission control, the audit log and
/// authorization.
final class RequestHandlers {
    private RequestHandlers() {}

    static RequestRouter router(
            List<Subsystem> subsystems,
            HandlerDependencies shared,
            AuthorizationSetup authorization,
            AuditSubsystem audit,
            GroupCoordinator groups,
            MetadataMemory memory,
            WriteGate gate) {
        var handlers = new ArrayList<RequestHandler<?, ?>>();
        var envelopeServices = new ArrayList<EnvelopeHandler.Service<?>>();
        for (var subsystem : subsystems) {
            handlers.addAll(subsystem.handlers(shared, authorization));
            envelopeServices.addAll(subsystem.envelopeServices(shared));
        }
        handlers.add(new EnvelopeHandler(envelopeServices));

        var admission =
                new RequestAdmission(
                        shared.store(), groups::usage, shared.settings(), memory, shared.clock());
        Supplier<List<RequestHandler<?, ?>>> wrapped =
                () -> authorization.wrap(audit.wrap(admission.wrap(handlers), envelopeServices));
        // A streams group creates its internal topics with the client's permissions and limits.
        var createTopics = createTopics(wrapped.get());
        handlers.addAll(
                StreamsHandlers.create(
                        shared,
                        new StreamsGroupCoordinator(groups),
                        createTopics,
                        admission::admitTopology));
        handlers.add(ClusterHandlers.apiVersions(shared, handlers));
        return new RequestRouter(PairHandler.wrap(wrapped.get(), shared.store()::image, gate));
    }

    @SuppressWarnings("unchecked") // The handler of an API key uses that API's message classes.
    private static RequestHandler<CreateTopicsRequestData, CreateTopicsResponseData> createTopics(
            List<RequestHandler<?, ?>> handlers) {
        return (RequestHandler<CreateTopicsRequestData, CreateTopicsResponseData>)
                new RequestRouter(handlers).handler(ApiKeys.CREATE_TOPICS.id).orElseThrow();
    }
}
