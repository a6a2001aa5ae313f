package io.moldau.broker.app;

import io.moldau.broker.acl.AuthorizationRequest;
import io.moldau.broker.acl.AuthorizationResult;
import io.moldau.broker.admin.DiagnosticPages;
import io.moldau.broker.admin.HttpApi;
import io.moldau.broker.admin.RouteDispatcher;
import io.moldau.broker.admin.RouteSecurity;
import io.moldau.broker.admin.auth.Authenticator;
import io.moldau.broker.admin.auth.HttpPeer;
import io.moldau.broker.admin.auth.LoginPolicy;
import io.moldau.broker.admin.cluster.AdminNodesService;
import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.cluster.Caller;
import io.moldau.broker.admin.cluster.LocalNode;
import io.moldau.broker.admin.cluster.LocalRegistry;
import io.moldau.broker.admin.cluster.LocalRequests;
import io.moldau.broker.admin.cluster.NodeClient;
import io.moldau.broker.admin.cluster.NodeQueries;
import io.moldau.broker.admin.cluster.NodeQueries.ClientUsageReport;
import io.moldau.broker.admin.cluster.NodeQueries.GroupsReport;
import io.moldau.broker.admin.cluster.NodeQueries.MetricsReport;
import io.moldau.broker.admin.cluster.ReportCache;
import io.moldau.broker.admin.records.LocalStrays;
import io.moldau.broker.admin.records.RecordCodecs;
import io.moldau.broker.admin.report.GroupProgressReporter;
import io.moldau.broker.admin.report.GroupReporter;
import io.moldau.broker.admin.report.NodeReporter;
import io.moldau.broker.admin.report.TieringReporter;
import io.moldau.broker.admin.report.TopicReporter;
import io.moldau.broker.admin.resource.ApiDispatcher;
import io.moldau.broker.admin.resource.ListenerApi;
import io.moldau.broker.admin.resource.PageAccess;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.api.RequestRouter;
import io.moldau.broker.config.AdminSecurity;
import io.moldau.broker.config.definition.ClusterSettings;
import io.moldau.broker.config.definition.LogSettings;
import io.moldau.broker.config.definition.NetworkSettings;
import io.moldau.broker.config.definition.SchemaRegistrySettings;
import io.moldau.broker.internode.PeerProtectionPlan;
import io.moldau.broker.lag.GroupLagCalculator;
import io.moldau.broker.lag.LagSampler;
import io.moldau.broker.metrics.RemoteStats;
import io.moldau.broker.traffic.TrafficHistory;
import io.moldau.proto.admin.AdminNodesGrpc;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The admin API of this node, and its service for the APIs of other nodes. The parts are created
/// by the first request, so that an unused API costs neither startup time nor memory. Only the
/// traffic and the lag are recorded from the start, so that the first request has the last hour.
final class AdminApi implements RouteSecurity {
    /// Short, because without a controller the metadata also lists the dead nodes as running.
    private static final Duration RECONNECT_TIMEOUT = Duration.ofMillis(500);

    /// A scraper sends its password with every request. A change of the password ends this time.
    private static final long SCRAPE_VERIFICATION_LIFETIME_MS = 60_000;

    private final NodeContext node;
    private final ClusterMembership membership;
    private final CoordinatorSubsystem coordinators;
    private final ShareSubsystem shareGroups;
    private final SecuritySubsystem security;
    private final NetworkSubsystem network;
    private final RequestRouter router;
    private final Monitoring monitoring;
    private final LocalHealth health;
    private final @Nullable Supplier<RemoteStats> remoteStats;
    private final @Nullable BackupSubsystem backups;
    private final @Nullable LocalRegistry registry;
    private final TrafficHistory history;
    private final LagSampler lagSampler;
    private @Nullable LocalNode localNode;
    private @Nullable ApiDispatcher dispatcher;
    private @Nullable Authenticator authenticator;
    private @Nullable NodeClient cluster;
    private @Nullable ReportCache<GroupsReport> groups;

    /// A lock of its own, so that a probe does not wait while the API is created.
    private final Object routesLock = new Object();

    private @Nullable RouteDispatcher routes;
    private @Nullable Authenticator scrapeAuthenticator;

    AdminApi(
            ClusterMembership membership,
            CoordinatorSubsystem coordinators,
            ShareSubsystem shareGroups,
            SecuritySubsystem security,
            NetworkSubsystem network,
            RequestRouter router,
            Monitoring monitoring,
            LocalHealth health,
            @Nullable Supplier<RemoteStats> remoteStats,
            @Nullable BackupSubsystem backups,
            @Nullable LocalRegistry registry) {
        this.registry = registry;
        this.backups = backups;
        this.remoteStats = remoteStats;
        this.health = health;
        this.node = coordinators.node();
        this.membership = membership;
        this.coordinators = coordinators;
        this.shareGroups = shareGroups;
        this.security = security;
        this.network = network;
        this.router = router;
        this.monitoring = monitoring;
        this.history =
                new TrafficHistory(
                        coordinators.replicaManager().traffic(),
                        network.server().requestTimes(),
                        node.clock());
        this.lagSampler =
                new LagSampler(
                        node.quorum(),
                        coordinators.replicaManager(),
                        shareGroups.requests().manager(),
                        coordinators.shard().workers());
        coordinators.shard().repeat(history::delayMs, this::sample);
    }

    private void sample() {
        history.sample();
        lagSampler.sample();
    }

    /// Serves the calls of other nodes.
    void connect(PeerLink link) {
        link.server()
                .serve(
                        AdminNodesGrpc.SERVICE_NAME,
                        () ->
                                new AdminNodesService(node.quorum()::image, this::localNode)
                                        .bindService());
    }

    RecordCodecs newCodecs() {
        return new RecordCodecs(node.config(), registry);
    }

    HttpApi httpApi() {
        return dispatcher();
    }

    ListenerApi listenerApi() {
        return new ListenerApi(
                dispatcher(),
                checksPermissions()
                        || node.config().getBoolean(NetworkSettings.ADMIN_REMOTE_INSECURE),
                node.config().getBoolean(SchemaRegistrySettings.REMOTE_INSECURE),
                () ->
                        PageAccess.of(
                                hasAuthorizer(),
                                protectsDiagnostics(),
                                node.config().cluster().admin(),
                                PeerProtectionPlan::isLoopback));
    }

    private synchronized ApiDispatcher dispatcher() {
        if (dispatcher == null) {
            dispatcher =
                    new ApiDispatcher(
                            authenticator(),
                            cluster(),
                            node.quorum()::status,
                            monitoring.problems(node.clock()),
                            node.settings()::current,
                            this::explain,
                            node::isRestoring,
                            registry,
                            node.clock());
        }
        return dispatcher;
    }

    /// Returns the routes outside the API, which share its login and permissions.
    RouteDispatcher routes() {
        synchronized (routesLock) {
            if (routes == null) {
                var all = new ArrayList<>(monitoring.routes());
                all.add(
                        DiagnosticPages.problems(
                                node.nodeId(),
                                call ->
                                        monitoring
                                                .problems(node.clock())
                                                .find(call, node.quorum().status(), groups())));
                routes = new RouteDispatcher(node.nodeId(), all, this);
            }
            return routes;
        }
    }

    @Override
    public boolean protectsDiagnostics() {
        return AdminSecurity.isLoginRequired(node.settings().current(), node.quorum().image());
    }

    @Override
    public boolean hasAuthorizer() {
        return AdminSecurity.hasAuthorizer(node.config(), node.quorum().image());
    }

    @Override
    public boolean checksPermissions() {
        return node.config().hasAuthorizer();
    }

    @Override
    public boolean protectsMetrics() {
        return node.config().getBoolean(ClusterSettings.ADMIN_METRICS_LOGIN_REQUIRED);
    }

    @Override
    public Caller authenticate(HttpPeer peer) {
        authenticator().checkConnection(peer);
        return authenticator().authenticate(peer, false);
    }

    @Override
    public Optional<Caller> authenticateScraper(HttpPeer peer) {
        return scrapeAuthenticator().authenticateIfOffered(peer);
    }

    @Override
    public ApiCall callOf(Caller caller) {
        return new ApiCall(caller, cluster(), node.quorum().image());
    }

    private synchronized Authenticator authenticator() {
        if (authenticator == null) {
            authenticator = newAuthenticator(0);
        }
        return authenticator;
    }

    private Authenticator scrapeAuthenticator() {
        synchronized (routesLock) {
            if (scrapeAuthenticator == null) {
                scrapeAuthenticator = newAuthenticator(SCRAPE_VERIFICATION_LIFETIME_MS);
            }
            return scrapeAuthenticator;
        }
    }

    private Authenticator newAuthenticator(long verificationLifetimeMs) {
        var policy =
                new AdminLoginPolicy(
                        node,
                        security.authentication(),
                        AdminSecurity.of(node.config()),
                        security.auditor(),
                        LoginPolicy.Service.ADMIN_API,
                        node.config().getBoolean(NetworkSettings.ADMIN_REMOTE_INSECURE),
                        verificationLifetimeMs);
        var nodeName =
                Integer.toHexString(node.quorum().image().clusterId().hashCode())
                        + "-"
                        + node.nodeId();
        return new Authenticator(policy, nodeName, node.clock());
    }

    private synchronized NodeClient cluster() {
        if (cluster == null) {
            cluster =
                    new NodeClient(
                            localNode(),
                            node.quorum(),
                            address ->
                                    membership
                                            .link()
                                            .map(link ->
                                                    link.channels()
                                                            .toRunningNode(
                                                                    address, RECONNECT_TIMEOUT)));
        }
        return cluster;
    }

    private synchronized ReportCache<GroupsReport> groups() {
        if (groups == null) {
            groups = new ReportCache<>(cluster(), NodeQueries.GROUPS, node.clock());
        }
        return groups;
    }

    private AuthorizationResult explain(AuthorizationRequest request) {
        return security.authorization()
                .builtIn()
                .orElseThrow(() ->
                        ApiException.of(
                                Errors.SECURITY_DISABLED,
                                checksPermissions()
                                        ? "This node uses an authorizer plug-in, whose decisions cannot be predicted from ACLs."
                                        : "This node has no authorizer, so it allows all operations."))
                .authorize(request);
    }

    private synchronized LocalNode localNode() {
        if (localNode == null) {
            // No disk can block a coordinator thread.
            var loop = coordinators.shard().eventLoop();
            var created =
                    new LocalNode(
                            node.nodeId(),
                            new LocalRequests(
                                    router,
                                    network.quotas(),
                                    loop,
                                    coordinators.shard().workers(),
                                    security.authorization()::permissionsOf,
                                    security.auditor(),
                                    node.memory().copiedBatchBytesMax()));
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
        var tiering = new TieringReporter(node.nodeId(), remoteStats);
        local.serve(NodeQueries.TIERS, request -> tiering.tiers(request.topic()));
        local.serve(
                NodeQueries.NODE,
                _ ->
                        reporter.report(
                                security.certificates(),
                                health.stall(),
                                health.overload(),
                                health.limits(),
                                security.auditor().isFailing(),
                                tiering.store(),
                                backups == null ? null : backups.problem()));
        local.serve(NodeQueries.TRAFFIC, _ -> NodeReporter.recentTraffic(history));
        local.serve(NodeQueries.CLIENTS, _ -> reporter.clients(network.telemetry().summaries()));
        local.serve(
                NodeQueries.CLIENT_USAGE, _ -> new ClientUsageReport(network.clientUsage().get()));
        local.serve(NodeQueries.INVALID_PRODUCERS, _ -> reporter.invalidProducers());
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
        var strays = new LocalStrays(coordinators.replicaManager(), node.clock());
        local.serve(NodeQueries.STRAYS, request -> strays.list(request.topic()));
        local.serve(NodeQueries.STRAY_RECORDS, strays::read);
        local.serve(NodeQueries.DISCARD_SAVED, request -> strays.discardSaved(request.topic()));
        local.serve(NodeQueries.TOPICS, _ -> reporter.topics());
        local.serve(NodeQueries.SIZES, request -> reporter.sizes(request.topics()));
        local.serve(
                NodeQueries.SEGMENTS,
                request ->
                        reporter.segments(
                                request.topic(),
                                node.settings()
                                        .current()
                                        .getLong(LogSettings.RETENTION_CHECK_INTERVAL_MS)));
    }

    private void serveGroupQueries(LocalNode local) {
        var lags =
                GroupLagCalculator.interactive(
                        coordinators.replicaManager(),
                        node.quorum()::offsets,
                        network.server()::fetchingClients);
        var reporter =
                new GroupReporter(
                        coordinators.groups(),
                        coordinators.rebalances(),
                        lags,
                        lagSampler.history(),
                        shareGroups.requests().manager(),
                        node.quorum()::image,
                        node.clock());
        local.serve(NodeQueries.GROUPS, _ -> reporter.groups());
        local.serve(NodeQueries.OFFSETS, request -> reporter.offsets(request.group()));
        local.serve(NodeQueries.REBALANCES, request -> reporter.rebalances(request.group()));
        var progress =
                new GroupProgressReporter(
                        lagSampler.history(), network.server(), node.quorum()::image, node.clock());
        local.serve(NodeQueries.PROGRESS, progress::report);
        local.serve(NodeQueries.EXPIRY, request -> reporter.expiry(request.group()));
    }
}
