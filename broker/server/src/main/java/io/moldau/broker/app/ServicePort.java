package io.moldau.broker.app;

import io.moldau.broker.admin.ServiceLogin;
import io.moldau.broker.admin.auth.Authenticator;
import io.moldau.broker.admin.auth.LoginPolicy;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.app.exit.ExitReason;
import io.moldau.broker.app.exit.StartupException;
import io.moldau.broker.config.HttpEndpoint;
import io.moldau.broker.http.HttpLimits;
import io.moldau.broker.http.HttpMemory;
import io.moldau.broker.http.HttpServer;
import io.moldau.broker.http.HttpService;
import io.moldau.env.HostPort;
import io.moldau.metadata.MinimumLevel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Protects and binds an [HttpEndpoint].
@NullMarked
final class ServicePort {
    private static final long VERIFICATION_LIFETIME_MS = 60_000;

    private final NodeContext node;
    private final HttpEndpoint endpoint;
    private final SecuritySubsystem security;
    private final LoginPolicy policy;
    private final String name;
    private @Nullable HttpServer server;

    ServicePort(NodeContext node, HttpEndpoint endpoint, SecuritySubsystem security) {
        this.node = node;
        this.endpoint = endpoint;
        this.security = security;
        var service = endpoint.service();
        this.name = service.name().toLowerCase(Locale.ROOT);
        this.policy =
                new AdminLoginPolicy(
                        node,
                        security.authentication(),
                        endpoint.security(),
                        security.auditor(),
                        new LoginPolicy.Service(service.label(), service.prefix()),
                        endpoint.isInsecure(),
                        VERIFICATION_LIFETIME_MS);
    }

    ServiceLogin newLogin(AdminApi admin) {
        return new ServiceLogin(
                AdminEndpoint.allowedHosts(node.config(), endpoint.listen()),
                new Authenticator(policy, name, node.clock()),
                caller -> {
                    requireServing();
                    return admin.callOf(caller);
                });
    }

    private void requireServing() {
        MinimumLevel.problem(node.quorum().image())
                .ifPresent(problem -> {
                    throw ApiException.of(Errors.BROKER_NOT_AVAILABLE, problem);
                });
        if (node.isRestoring()) {
            throw ApiException.of(
                    Errors.BROKER_NOT_AVAILABLE, "The cluster is being restored from a backup.");
        }
    }

    /// See [HttpServer#drain]. The port must be open.
    void drain(Duration timeout) {
        Objects.requireNonNull(server).drain(timeout);
    }

    /// Binds the port, and returns the URL under which a client on this machine reaches it.
    ///
    /// @throws StartupException if the port cannot be bound, or must not be
    String open(HttpService service, HttpLimits limits, Supplier<HttpMemory> memory) {
        var listen = endpoint.listen();
        var address =
                listen.host().isEmpty()
                        ? new InetSocketAddress((InetAddress) null, listen.port())
                        : new InetSocketAddress(listen.host(), listen.port());
        var tlsListener = endpoint.security().tlsListener().map(security.authentication()::of);
        boolean isProtected = policy.isLoginRequired() && tlsListener.isPresent();
        var prefix = endpoint.service().prefix();
        if (!address.isUnresolved()
                && !address.getAddress().isLoopbackAddress()
                && !isProtected
                && !endpoint.isInsecure()) {
            throw new StartupException(
                    ExitReason.BAD_SETTING,
                    "%1$s.listen=%2$s would serve other machines without %3$s. Use 127.0.0.1, or a cluster with authentication and %1$s.tls=true. For development, as in a container, set %1$s.remote.insecure=true."
                            .formatted(
                                    prefix, listen, policy.isLoginRequired() ? "TLS" : "a login"));
        }
        var options =
                new HttpServer.Options(
                        name + "-http",
                        limits,
                        tlsListener.map(ListenerHttpTls::new),
                        task -> Thread.ofVirtual().name(name).start(task),
                        memory);
        try {
            server = node.components().add(HttpServer.open(address, options, service));
            var bound = server.address();
            var host = bound.getAddress().isAnyLocalAddress() ? "localhost" : listen.host();
            return (tlsListener.isPresent() ? "https://" : "http://")
                    + new HostPort(host, bound.getPort());
        } catch (IOException e) {
            throw new StartupException(
                    ExitReason.ADDRESS_IN_USE,
                    "The %s cannot listen on %s: %s. Free the port, or set %s.listen to another address."
                            .formatted(endpoint.service().label(), listen, e.getMessage(), prefix),
                    e);
        }
    }
}
