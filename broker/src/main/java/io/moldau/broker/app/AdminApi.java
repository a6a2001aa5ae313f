package io.moldau.broker.app;

import com.sun.net.httpserver.HttpHandler;
import io.moldau.broker.access.AuthorizationRequest;
import io.moldau.broker.access.AuthorizationResult;
import io.moldau.broker.admin.auth.Authenticator;
import io.moldau.broker.admin.cluster.AdminNodesService;
import io.moldau.broker.admin.cluster.LocalNode;
import io.moldau.broker.admin.cluster.LocalRequests;
import io.moldau.broker.admin.cluster.NodeClient;
import io.moldau.broker.admin.cluster.NodeQueries;
import io.moldau.broker.admin.cluster.NodeQueries.MetricsReport;
import io.moldau.broker.admin.report.GroupReporter;
import io.moldau.broker.admin.report.NodeReporter;
import io.moldau.broker.admin.report.TopicReporter;
import io.moldau.broker.admin.resource.ApiDispatcher;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.api.RequestRouter;
import io.moldau.broker.config.AdminSecurity;
import io.moldau.broker.config.Authorizers;
import io.moldau.broker.partition.GroupLagCalculator;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The admin API of this node, and its service for the APIs of other nodes. The parts are created
/// by the first request, so that an unused API costs neither startup time nor memory.
final class AdminApi {
    private final NodeContext node;
    private final ClusterMembership membership;
    private final CoordinatorSubsystem coordinators;
    private final ShareSubsystem shareGroups;
    private final SecuritySubsystem security;
    private final NetworkSubsystem network;
    private final RequestRouter router;
    private final Monitoring monitoring;
    private final LocalHealth health;
    private @Nullable LocalNode localNode;
    private @Nullable HttpHandler dispatcher;

    AdminApi(
            ClusterMembership membership,
            CoordinatorSubsystem coordinators,
            ShareSubsystem shareGroups,
            SecuritySubsystem security,
            NetworkSubsystem network,
            RequestRouter router,
            Monitoring monitoring,
            LocalHealth health) {
        this.health = health;
        this.node = coordinators.node();
        this.membership = membership;
        this.coordinators = coordinators;
        this.shareGroups = shareGroups;
        this.security = security;
        this.network = network;
        this.router = router;
        this.monitoring = monitoring;
    }

    /// Serves the calls of other nodes.
    void connect(ClusterMembership.PeerLink link) {
        link.server()
                .serve(new AdminNodesService(node.quorum()::image, this::localNode).bindService());
    }

    synchronized HttpHandler dispatcher() {
        if (dispatcher == null) {
            var quorum = node.quorum();
            var policy =
                    new AdminLoginPolicy(
                            node,
                            security.authentication(),
                            AdminSecurity.of(node.config()).loginListener());
            var nodeName =
                    Integer.toHexString(quorum.image().clusterId().hashCode())
                            + "-"
                            + node.nodeId();
            var cluster =
                    new NodeClient(
                            localNode(),
                            quorum,
                            address -> membership.link().map(link -> link.channels().to(address)));
            dispatcher =
                    new ApiDispatcher(
                            new Authenticator(policy, nodeName, node.clock()),
                            cluster,
                            quorum::status,
                            node.settings()::current,
                            this::explain,
                            node.clock());
        }
        return dispatcher;
    }

    private AuthorizationResult explain(AuthorizationRequest request) {
        return security.authorization()
                .builtIn()
                .orElseThrow(() ->
                        ApiException.of(
                                Errors.SECURITY_DISABLED,
                                node.config().find(Authorizers.SETTING).isPresent()
                                        ? "This node uses an authorizer plug-in, whose decisions cannot be predicted from ACLs."
                                        : "This node has no authorizer, so it allows all operations."))
                .authorize(request);
    }

    private synchronized LocalNode localNode() {
        if (localNode == null) {
            // No disk can block a coordinator thread.
            var loop = coordinators.eventLoop();
            var created =
                    new LocalNode(
                            node.nodeId(),
                            new LocalRequests(
                                    router,
                                    network.quotas(),
                                    loop,
                                    security.authorization()::permissionsOf));
            serveNodeQueries(created);
            serveTopicQueries(created);
            serveGroupQueries(created);
            localNode = created;
        }
        return localNode;
    }

    private void serveNodeQueries(LocalNode local) {
        var reporter =
                new NodeReporter(coordinators.replicaManager(), network.server(), node.clock());
        local.serve(
                NodeQueries.NODE, _ -> reporter.report(security.certificates(), health.stall()));
        local.serve(NodeQueries.CLIENTS, _ -> reporter.clients(network.telemetry().summaries()));
        local.serve(NodeQueries.DENIALS, _ -> reporter.denials(security.authorization().denials()));
        var metrics = monitoring.newMetrics();
        local.serve(
                NodeQueries.METRICS,
                _ -> {
                    synchronized (metrics) {
                        var scrape = metrics.scrape(null);
                        return MetricsReport.of(scrape.body(), scrape.length());
                    }
                });
    }

    private void serveTopicQueries(LocalNode local) {
        var reporter = new TopicReporter(coordinators.replicaManager(), node.clock());
        local.serve(NodeQueries.TOPICS, _ -> reporter.topics());
        local.serve(NodeQueries.SIZES, request -> reporter.sizes(request.topics()));
        local.serve(
                NodeQueries.SEGMENTS,
                request ->
                        reporter.segments(
                                request.topic(),
                                node.settings()
                                        .current()
                                        .getLong("log.retention.check.interval.ms")));
    }

    private void serveGroupQueries(LocalNode local) {
        var lags =
                GroupLagCalculator.interactive(
                        coordinators.replicaManager(), node.quorum().offsets());
        var reporter =
                new GroupReporter(
                        node.nodeId(),
                        coordinators.groups(),
                        lags,
                        shareGroups.requests().manager());
        local.serve(NodeQueries.GROUPS, _ -> reporter.groups());
        local.serve(NodeQueries.OFFSETS, request -> reporter.offsets(request.group()));
        local.serve(NodeQueries.REBALANCES, request -> reporter.rebalances(request.group()));
        local.serve(NodeQueries.EXPIRY, request -> reporter.expiry(request.group()));
    }
}
