package io.moldau.cli.common;

import io.moldau.cli.common.ListenerProbe.UnreachableException;
import io.moldau.env.FailureCauses;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.security.NoSuchAlgorithmException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.SaslHandshakeRequest;
import org.apache.kafka.common.requests.SaslHandshakeResponse;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.jspecify.annotations.Nullable;

/// Checks that a client's security settings match the listener before the client is created.
///
/// A listener closes the connection of a client with the wrong security protocol, and Kafka's
/// clients treat that as a broker that is down. With matching settings the check costs one request;
/// further connections are opened only to find the cause of a failure. A slow broker is not a
/// failure: the client has longer timeouts.
final class ConnectionCheck {
    private static final short METADATA_VERSION = 4;
    private static final int RETRIES_MAX = 12;
    private static final Duration RETRY_BACKOFF = Duration.ofMillis(250);
    private static final String NOT_RUNNING =
            "A node that is still starting gives the reason at /readyz on its admin endpoint. If none is running, start one with: moldau start";

    private final String bootstrap;
    private final Map<String, ?> settings;
    private final boolean usesTls;
    private final boolean usesSasl;

    ConnectionCheck(String bootstrap, Properties properties) {
        this.bootstrap = bootstrap;
        settings = AdminClientConfig.configDef().parse(properties);
        var protocol = SecurityProtocol.forName((String) settings.get("security.protocol"));
        usesTls = protocol == SecurityProtocol.SSL || protocol == SecurityProtocol.SASL_SSL;
        usesSasl =
                protocol == SecurityProtocol.SASL_PLAINTEXT
                        || protocol == SecurityProtocol.SASL_SSL;
    }

    /// @throws CliException the client cannot use any of the addresses
    void run(List<InetSocketAddress> addresses) {
        if (usesSasl) {
            SaslSettingsCheck.run(settings);
        }
        // A plug-in supplies SSLEngines, not sockets: only the TCP connection is checked.
        boolean connectOnly =
                usesTls
                        && (settings.get("ssl.engine.factory.class") != null
                                || settings.get("security.providers") != null);
        var tls = usesTls && !connectOnly ? sslContext() : null;
        findUsable(addresses, tls, connectOnly, RETRIES_MAX);
    }

    private void findUsable(
            List<InetSocketAddress> addresses,
            @Nullable SSLContext tls,
            boolean connectOnly,
            int retriesLeft) {
        boolean mayRetry = false;
        String unreachable = "";
        String mismatch = null;
        for (var address : addresses) {
            var probe = new ListenerProbe(address, tls);
            try {
                if (connectOnly) {
                    probe.connect().close();
                } else if (probe.send(usesSasl ? apiVersions() : metadata())
                        instanceof MetadataResponse cluster) {
                    requireReachableBroker(probe, cluster);
                }
                return;
            } catch (UnreachableException failed) {
                unreachable = failed.getMessage();
            } catch (SocketTimeoutException slow) {
                // A plaintext listener may read the TLS handshake as the start of a request and
                // wait.
                if (tls == null || !isPlaintext(address)) {
                    return;
                }
                mismatch = notTls(probe);
            } catch (IOException failed) {
                if (retriesLeft > 0 && respondsOnlyToApiVersions(probe)) {
                    mayRetry = true;
                } else {
                    mismatch = cause(probe, failed);
                }
            }
        }
        if (mayRetry) {
            LockSupport.parkNanos(RETRY_BACKOFF.toNanos());
            findUsable(addresses, tls, connectOnly, retriesLeft - 1);
            return;
        }
        throw CliException.failure(
                mismatch != null
                        ? mismatch
                        : "Cannot connect to a broker at %s (%s). %s"
                                .formatted(
                                        bootstrap,
                                        unreachable,
                                        NodeDiagnosis.of(addresses).orElse(NOT_RUNNING)));
    }

    /// A new node closes the connection after other requests until it has registered.
    private boolean respondsOnlyToApiVersions(ListenerProbe probe) {
        return !usesSasl
                && response(probe, apiVersions()).isPresent()
                && saslMechanisms(probe).isEmpty();
    }

    private SSLContext sslContext() {
        try (var factory = new DefaultSslEngineFactory()) {
            factory.configure(settings);
            return factory.sslContext();
        }
    }

    /// Clients use the bootstrap address only to learn the advertised ones.
    private static void requireReachableBroker(ListenerProbe bootstrap, MetadataResponse cluster) {
        var advertised = cluster.brokers().stream().map(ConnectionCheck::address).toList();
        if (advertised.isEmpty() || advertised.contains(bootstrap.address())) {
            return;
        }
        String failure = "";
        for (var address : advertised) {
            var probe = new ListenerProbe(address, null);
            try {
                probe.connect().close();
                return;
            } catch (IOException failed) {
                failure = "%s: %s".formatted(probe, failed.getMessage());
            }
        }
        throw CliException.failure(
                "The broker at %s responds, but no address that the cluster advertises is reachable from here (%s): check advertised.listeners."
                        .formatted(bootstrap, failure));
    }

    private static InetSocketAddress address(Node node) {
        return InetSocketAddress.createUnresolved(node.host(), node.port());
    }

    private String cause(ListenerProbe probe, IOException failure) {
        var mechanisms = usesSasl ? List.<String>of() : saslMechanisms(probe);
        if (!mechanisms.isEmpty()) {
            return "The listener at %s requires SASL authentication (%s): use --user NAME, or set security.protocol=%s and the credentials with --command-config."
                    .formatted(
                            probe,
                            String.join(", ", mechanisms),
                            usesTls ? "SASL_SSL" : "SASL_PLAINTEXT");
        }
        if (!usesTls && isTls(probe.address())) {
            return "The listener at %s requires TLS: use --trust FILE, or set security.protocol to SSL or SASL_SSL with --command-config."
                    .formatted(probe);
        }
        if (usesTls && isCertificateFailure(failure)) {
            return "The certificate of %s is not trusted (%s): name its certificate authority with --trust FILE or ssl.truststore.location."
                    .formatted(probe, FailureCauses.rootCause(failure).getMessage());
        }
        if (usesTls && isPlaintext(probe.address())) {
            return notTls(probe);
        }
        if (usesTls && (failure instanceof SSLException || isTls(probe.address()))) {
            return "The TLS handshake with %s failed (%s): if the listener requires a client certificate, set ssl.keystore.location to one that it trusts. A handshake also times out if the node or this machine is overloaded; then repeat the command."
                    .formatted(probe, failure.getMessage());
        }
        return "The server at %s did not respond to a Kafka request: it is not a listener for clients, it has reached a connection limit, or it refuses clients because a disk hangs or the cluster is starting or being restored, which its /readyz names."
                .formatted(probe);
    }

    private static String notTls(ListenerProbe probe) {
        return "The listener at %s does not use TLS: remove --trust, or set security.protocol to PLAINTEXT or SASL_PLAINTEXT."
                .formatted(probe);
    }

    /// A SASL listener rejects an unknown mechanism with the list of the enabled ones.
    private static List<String> saslMechanisms(ListenerProbe probe) {
        var handshake = new SaslHandshakeRequest(new SaslHandshakeRequestData(), (short) 1);
        return response(probe, handshake)
                .map(SaslHandshakeResponse.class::cast)
                .filter(response -> response.error() == Errors.UNSUPPORTED_SASL_MECHANISM)
                .map(SaslHandshakeResponse::enabledMechanisms)
                .orElse(List.of());
    }

    private static boolean isPlaintext(InetSocketAddress address) {
        return response(new ListenerProbe(address, null), apiVersions()).isPresent();
    }

    /// A certificate shows that the listener uses TLS, whether or not it is trusted.
    private static boolean isTls(InetSocketAddress address) {
        try {
            new ListenerProbe(address, SSLContext.getDefault()).send(apiVersions());
            return true;
        } catch (IOException | NoSuchAlgorithmException failure) {
            return isCertificateFailure(failure);
        }
    }

    private static boolean isCertificateFailure(@Nullable Throwable failure) {
        return FailureCauses.hasCause(failure, CertificateException.class);
    }

    private static Optional<AbstractResponse> response(
            ListenerProbe probe, AbstractRequest request) {
        try {
            return Optional.of(probe.send(request));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /// Every listener responds to this before authentication.
    private static AbstractRequest apiVersions() {
        return new ApiVersionsRequest.Builder().build((short) 0);
    }

    /// Requests no topics. A SASL listener closes the connection instead of responding.
    private static AbstractRequest metadata() {
        return new MetadataRequest(
                new MetadataRequestData().setTopics(List.of()), METADATA_VERSION);
    }
}
