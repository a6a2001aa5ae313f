package io.moldau.broker.app;

import io.moldau.broker.admin.DiagnosticPages;
import io.moldau.broker.admin.Route;
import io.moldau.broker.admin.model.ClusterModel.ClientUsage;
import io.moldau.broker.admin.report.ClientUsageReporter;
import io.moldau.broker.api.Auditor;
import io.moldau.broker.api.RequestRouter;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.definition.MetricsSettings;
import io.moldau.broker.config.definition.QuotaSettings;
import io.moldau.broker.metrics.ClientTelemetryMetrics;
import io.moldau.broker.metrics.ConnectionMetrics;
import io.moldau.broker.metrics.MetricSource;
import io.moldau.broker.metrics.OverloadMetrics;
import io.moldau.broker.metrics.RequestMetrics;
import io.moldau.broker.net.NetConfig;
import io.moldau.broker.net.OpenConnections;
import io.moldau.broker.net.SocketServer;
import io.moldau.broker.quota.ClientQuotas;
import io.moldau.broker.quota.QuotaWindows;
import io.moldau.broker.shard.Shards;
import io.moldau.broker.telemetry.ClientTelemetry;
import io.moldau.env.MemoryBudget;
import io.moldau.env.MemoryUse;
import io.moldau.metadata.ClusterImage;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The client listeners, with the quotas and the telemetry of their clients.
record NetworkSubsystem(
        int nodeId,
        SocketServer server,
        ClientTelemetry telemetry,
        ClientQuotas quotas,
        Supplier<List<ClientUsage>> clientUsage,
        MemoryBudget memory)
        implements Subsystem {
    private static final long COUNT_INTERVAL_MS = 5_000;

    /// Binds the listeners; see [SocketServer#startAccepting()].
    static NetworkSubsystem bind(
            NodeContext node,
            Shards shards,
            ClientSecurity security,
            RequestRouter router,
            ClientTelemetry telemetry,
            Auditor auditor) {
        var quotas = openQuotas(node);
        Supplier<NetConfig> current =
                () ->
                        NetConfigFactory.netConfig(
                                node.settings().current(), security.listeners(), node.memory());
        var config = current.get();
        var server =
                SocketServer.bind(
                        config,
                        shards.eventLoops(),
                        new OpenConnections(
                                config, node.memory(), shards.all().getFirst().workers()),
                        router,
                        quotas,
                        auditor);
        shards.countBusyTimeOf(server::separateBusyNanos);
        node.settings().onBrokerConfigChanged(_ -> server.setConnectionLimits(current.get()));
        server.setConnectionLimits(current.get()); // The settings may have changed meanwhile.
        node.quorum()
                .onPublished((before, after) -> {
                    if (mayRevokeCredentials(before, after)) {
                        server.disconnectRevokedClients();
                    }
                });
        shards.all()
                .getFirst()
                .repeat(() -> COUNT_INTERVAL_MS, () -> countConnections(node, server));
        return new NetworkSubsystem(
                node.nodeId(),
                node.components().add(server),
                telemetry,
                quotas,
                new HeaviestClients(node, server),
                node.memory());
    }

    @SuppressWarnings("ReferenceEquality") // Images share the parts that did not change.
    private static boolean mayRevokeCredentials(ClusterImage before, ClusterImage after) {
        return before.users() != after.users() || before.tokens() != after.tokens();
    }

    private static void countConnections(NodeContext node, SocketServer server) {
        long count =
                server.connectionsByListener().values().stream().mapToLong(Number::longValue).sum();
        node.memory()
                .account(MemoryUse.CONNECTIONS)
                .setUsedBytes(count * NetConfigFactory.CONNECTION_BYTES);
    }

    /// Creates the store of the metrics that clients push (KIP-714).
    static ClientTelemetry openTelemetry(NodeContext node) {
        var telemetry =
                new ClientTelemetry(
                        node.clock(),
                        node.settings().current().getInt(MetricsSettings.TELEMETRY_MAX_BYTES),
                        node.memory().account(MemoryUse.CLIENT_METRICS));
        node.quorum().follow(telemetry::start, telemetry);
        return telemetry;
    }

    private static ClientQuotas openQuotas(NodeContext node) {
        var quotas =
                new ClientQuotas(
                        node.clock(),
                        QuotaWindows.read(node.config()),
                        node.memory().account(MemoryUse.QUOTA_USAGE));
        applyConnectionCreationRates(quotas, node.settings().current());
        node.settings()
                .onBrokerConfigChanged(changed -> applyConnectionCreationRates(quotas, changed));
        node.quorum().follow(quotas::start, quotas);
        return quotas;
    }

    private static void applyConnectionCreationRates(ClientQuotas quotas, BrokerConfig settings) {
        quotas.setConnectionCreationRate(settings.getInt(QuotaSettings.CONNECTION_RATE));
        for (var listener : settings.listeners()) {
            quotas.setConnectionCreationRate(listener.name(), settings.connectionRateOf(listener));
        }
    }

    @Override
    public List<MetricSource> metrics() {
        return List.of(
                new RequestMetrics(server.requestTimes()),
                new ConnectionMetrics(server::connectionsByListener, server::connectionsMax),
                new OverloadMetrics(
                        memory, server::connectionsWaitingForMemory, server::overdueRequests),
                new ClientTelemetryMetrics(telemetry::snapshot));
    }

    @Override
    public List<Route> routes() {
        return List.of(
                DiagnosticPages.clients(nodeId, server::clients, telemetry::summaries),
                DiagnosticPages.clientUsage(nodeId, clientUsage));
    }

    /// Creates the reporter for the first request, so that a starting node does not load its
    /// classes.
    private static final class HeaviestClients implements Supplier<List<ClientUsage>> {
        private final NodeContext node;
        private final SocketServer server;
        private @Nullable ClientUsageReporter reporter;

        private HeaviestClients(NodeContext node, SocketServer server) {
            this.node = node;
            this.server = server;
        }

        @Override
        public synchronized List<ClientUsage> get() {
            if (reporter == null) {
                reporter =
                        new ClientUsageReporter(
                                node.nodeId(),
                                server::clients,
                                server::closedClients,
                                node.clock());
            }
            return reporter.heaviest();
        }
    }
}
