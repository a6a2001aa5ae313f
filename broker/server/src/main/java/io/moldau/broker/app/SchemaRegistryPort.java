package io.moldau.broker.app;

import io.moldau.broker.admin.auth.Authenticator;
import io.moldau.broker.admin.auth.LoginPolicy;
import io.moldau.broker.admin.cluster.LocalRegistry;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.app.exit.ExitReason;
import io.moldau.broker.app.exit.StartupException;
import io.moldau.broker.config.RegistryEndpoint;
import io.moldau.broker.http.HttpMemory;
import io.moldau.broker.metrics.MetricSource;
import io.moldau.broker.registry.api.RegistryApi;
import io.moldau.broker.registry.api.RegistryServer;
import io.moldau.env.HostPort;
import io.moldau.env.MemoryUse;
import io.moldau.metadata.MinimumLevel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.NullMarked;

/// The built-in schema registry of this node. A node without it loads none of its classes.
@NullMarked
final class SchemaRegistryPort implements Subsystem {
    private static final long VERIFICATION_LIFETIME_MS = 60_000;

    private final NodeContext node;
    private final RegistryEndpoint endpoint;
    private final RegistryApi api;

    SchemaRegistryPort(NodeContext node, RegistryEndpoint endpoint) {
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

    /// Binds the port, and returns the URL under which a client on this machine reaches it.
    ///
    /// @throws StartupException if the port cannot be bound, or must not be
    String open(SecuritySubsystem security, AdminApi admin, Supplier<HttpMemory> memory) {
        var listen = endpoint.listen();
        var address =
                listen.host().isEmpty()
                        ? new InetSocketAddress((InetAddress) null, listen.port())
                        : new InetSocketAddress(listen.host(), listen.port());
        var policy =
                new AdminLoginPolicy(
                        node,
                        security.authentication(),
                        endpoint.security(),
                        security.auditor(),
                        new LoginPolicy.Service("schema registry", "schema.registry"),
                        endpoint.isInsecure(),
                        VERIFICATION_LIFETIME_MS);
        var tlsListener = endpoint.security().tlsListener().map(security.authentication()::of);
        boolean isProtected = policy.isLoginRequired() && tlsListener.isPresent();
        if (!address.isUnresolved()
                && !address.getAddress().isLoopbackAddress()
                && !isProtected
                && !endpoint.isInsecure()) {
            throw new StartupException(
                    ExitReason.BAD_SETTING,
                    "schema.registry.listen=%s would serve other machines without %s. Use 127.0.0.1, or a cluster with authentication and schema.registry.tls=true. For development, as in a container, set schema.registry.remote.insecure=true."
                            .formatted(listen, policy.isLoginRequired() ? "TLS" : "a login"));
        }
        var service =
                new RegistryServer(
                        api,
                        AdminEndpoint.allowedHosts(node.config(), listen),
                        new Authenticator(policy, "registry", node.clock()),
                        caller -> {
                            MinimumLevel.problem(node.quorum().image())
                                    .ifPresent(problem -> {
                                        throw ApiException.of(Errors.BROKER_NOT_AVAILABLE, problem);
                                    });
                            if (node.isRestoring()) {
                                throw ApiException.of(
                                        Errors.BROKER_NOT_AVAILABLE,
                                        "The cluster is being restored from a backup.");
                            }
                            return admin.callOf(caller);
                        });
        try {
            var server =
                    node.components()
                            .add(
                                    service.open(
                                            address,
                                            tlsListener.map(ListenerHttpTls::new),
                                            memory));
            var host =
                    server.address().getAddress().isAnyLocalAddress() ? "localhost" : listen.host();
            return (tlsListener.isPresent() ? "https://" : "http://")
                    + new HostPort(host, server.address().getPort());
        } catch (IOException e) {
            throw new StartupException(
                    ExitReason.ADDRESS_IN_USE,
                    "The schema registry cannot listen on %s: %s. Free the port, or set schema.registry.listen to another address."
                            .formatted(listen, e.getMessage()),
                    e);
        }
    }
}
