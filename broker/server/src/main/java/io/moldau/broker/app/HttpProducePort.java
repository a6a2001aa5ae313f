package io.moldau.broker.app;

import io.moldau.broker.admin.rest.RestLimits;
import io.moldau.broker.admin.rest.RestServer;
import io.moldau.broker.admin.rest.RestStats;
import io.moldau.broker.config.HttpEndpoint;
import io.moldau.broker.config.definition.HttpProduceSettings;
import io.moldau.broker.http.HttpMemory;
import io.moldau.broker.metrics.MetricSource;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/// The port on which clients produce over HTTP. A node without it loads none of its classes.
@NullMarked
final class HttpProducePort implements Subsystem {
    private static final Duration DRAIN_TIMEOUT = Duration.ofMillis(2_500);

    private final NodeContext node;
    private final HttpEndpoint endpoint;
    private final RestStats stats = new RestStats();

    HttpProducePort(NodeContext node, HttpEndpoint endpoint) {
        this.node = node;
        this.endpoint = endpoint;
    }

    @Override
    public List<MetricSource> metrics() {
        return List.of(stats.newMetrics());
    }

    /// See [ServicePort#open].
    String open(
            SecuritySubsystem security,
            AdminApi admin,
            NetworkSubsystem network,
            Supplier<HttpMemory> memory) {
        var port = new ServicePort(node, endpoint, security);
        var server =
                new RestServer(
                        port.newLogin(admin),
                        admin.newCodecs(),
                        stats,
                        network.server()::connectionsMaxOf,
                        node.clock(),
                        node.config().getInt(HttpProduceSettings.MAX_BODY_BYTES));
        var url = port.open(server, RestLimits.HTTP, memory);
        node.components().<AutoCloseable>add(() -> drain(server, port));
        return url;
    }

    /// Lets the clients of the running requests learn which records are stored.
    private static void drain(RestServer server, ServicePort port) {
        server.stop();
        port.drain(DRAIN_TIMEOUT);
        server.endRetries();
        port.drain(DRAIN_TIMEOUT);
    }
}
