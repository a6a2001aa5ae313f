package io.moldau.broker.app;

import io.moldau.broker.admin.cluster.LocalRegistry;
import io.moldau.broker.config.HttpEndpoint;
import io.moldau.broker.http.HttpMemory;
import io.moldau.broker.metrics.MetricSource;
import io.moldau.broker.registry.api.RegistryApi;
import io.moldau.broker.registry.api.RegistryServer;
import io.moldau.env.MemoryUse;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/// The built-in schema registry of this node. A node without it loads none of its classes.
@NullMarked
final class SchemaRegistryPort implements Subsystem {
    private final NodeContext node;
    private final HttpEndpoint endpoint;
    private final RegistryApi api;

    SchemaRegistryPort(NodeContext node, HttpEndpoint endpoint) {
        this.node = node;
        this.endpoint = endpoint;
        this.api =
                new RegistryApi(
                        node.limitedStore(),
                        node.memory().account(MemoryUse.SCHEMA_PARSING),
                        node.clock());
    }

    LocalRegistry api() {
        return api;
    }

    @Override
    public List<MetricSource> metrics() {
        return List.of(api.newMetrics());
    }

    /// See [ServicePort#open].
    String open(SecuritySubsystem security, AdminApi admin, Supplier<HttpMemory> memory) {
        var port = new ServicePort(node, endpoint, security);
        return port.open(
                new RegistryServer(api, port.newLogin(admin)), RegistryServer.LIMITS, memory);
    }
}
