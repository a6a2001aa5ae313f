package io.moldau.broker.app;

import io.moldau.broker.admin.resource.ProblemSource;
import io.moldau.broker.api.Actor;
import io.moldau.broker.api.EnvelopeHandler;
import io.moldau.broker.api.HandlerDependencies;
import io.moldau.broker.api.MetadataAccess;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.link.LinkManager;
import io.moldau.broker.link.LinkMetrics;
import io.moldau.broker.link.LinkService;
import io.moldau.broker.link.PairMetrics;
import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.failback.LogProbes;
import io.moldau.broker.link.state.PeerConnection;
import io.moldau.broker.metrics.MetricSource;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.proto.link.LinkRequest;
import java.util.List;

/// The cluster links.
final class LinkSubsystem implements Subsystem {
    private final NodeContext node;
    private final LinkManager manager;
    private final LinkService service;
    private final LogProbes probes;

    /// The links are inactive until [#start()].
    LinkSubsystem(NodeContext node, ReplicaManager replicaManager, MetadataAccess metadata) {
        this.node = node;
        var quorum = node.quorum();
        var settings = node.settings();
        this.probes = new LogProbes(replicaManager);
        this.manager =
                new LinkManager(
                        name ->
                                new LinkContext(
                                        name,
                                        node.nodeId(),
                                        quorum,
                                        metadata::submit,
                                        settings::current,
                                        node.clock(),
                                        node.writeGate()),
                        replicaManager,
                        probes,
                        quorum::controllerRole);
        this.service = new LinkService(replicaManager, probes);
    }

    @Override
    public void connect(PeerLink link) {
        probes.connect(link.server(), link.channels());
    }

    @Override
    public void start() {
        node.quorum().follow(node.components().add(manager)::start, manager);
    }

    @Override
    public List<EnvelopeHandler.Service<?>> envelopeServices(HandlerDependencies shared) {
        return List.of(
                new EnvelopeHandler.Service<>(
                        LinkRequest.class,
                        (client, request) ->
                                service.handle(
                                        contextOf(client, request, shared.metadata()),
                                        request,
                                        connectionOf(client))));
    }

    private PeerConnection connectionOf(RequestContext client) {
        var connection = client.connection();
        boolean usesTls =
                node.settings().current().listeners().stream()
                        .anyMatch(listener ->
                                listener.name().equals(client.listener()) && listener.usesTls());
        boolean isLoopback =
                connection.clientAddress().getAddress().isLoopbackAddress()
                        && connection.localAddress().getAddress().isLoopbackAddress();
        return new PeerConnection(client.basePrincipal().toString(), usesTls || isLoopback);
    }

    /// When a command returns, a client must find its effect on every node.
    private LinkContext contextOf(
            RequestContext client, LinkRequest request, MetadataAccess metadata) {
        var name = request.getLink();
        var auditor = client.connection().auditor();
        var actor = Actor.of(client);
        return new LinkContext(
                name,
                node.nodeId(),
                node.quorum(),
                (_, command) ->
                        request.hasDelete()
                                ? auditor.submitForLinkDeletion(actor, name, command, metadata)
                                : metadata.submitAndPropagate(command),
                node.settings()::current,
                node.clock(),
                node.writeGate());
    }

    @Override
    public List<MetricSource> metrics() {
        return List.of(
                new LinkMetrics(manager::stats),
                new PairMetrics(node.quorum()::image, node.clock()));
    }

    @Override
    public List<ProblemSource> problems() {
        return List.of(ProblemSource.failingLinks(node.clock()));
    }
}
