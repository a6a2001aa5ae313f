package io.moldau.broker.security;

import static org.apache.kafka.common.security.authenticator.SaslInternalConfigs.CREDENTIAL_LIFETIME_MS_SASL_NEGOTIATED_PROPERTY_KEY;

import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.NoSuchAlgorithmException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.security.auth.AuthenticationContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/// One SASL authentication, from the first token to the principal.
///
/// It contains all calls of plug-ins and changes no state of the connection, so a call that returns
/// after its time limit has no effect. One token is evaluated at a time.
final class SaslExchange {
    /// @param challenge the bytes for the client; null if there are none
    /// @param principal empty while more tokens are needed
    /// @param expiryMs when the client's credential expires, in milliseconds since the epoch
    /// @param validity see [ServerMechanism#validityOf]
    @SuppressWarnings("ArrayRecordComponent") // Steps are never compared.
    record Step(
            byte @Nullable [] challenge,
            Optional<KafkaPrincipal> principal,
            Optional<Long> expiryMs,
            Predicate<ServerMechanism> validity) {}

    private static final int USER_BYTES_MAX = 1_024;

    private final ServerMechanism mechanism;
    private final ListenerPrincipalBuilder principals;
    private final InetAddress local;
    private final boolean isHttp;
    private final Function<SaslServer, AuthenticationContext> contexts;
    private final Optional<KafkaPrincipal> previous;
    private @Nullable SaslServer server;
    private @Nullable String claimedUser;

    /// @param previous the principal of the connection, if this is a re-authentication
    SaslExchange(
            ServerMechanism mechanism,
            ListenerPrincipalBuilder principals,
            InetAddress local,
            boolean isHttp,
            Function<SaslServer, AuthenticationContext> contexts,
            Optional<KafkaPrincipal> previous) {
        this.mechanism = mechanism;
        this.principals = principals;
        this.local = local;
        this.isHttp = isHttp;
        this.contexts = contexts;
        this.previous = previous;
    }

    String mechanism() {
        return mechanism.name();
    }

    String claimedUser() {
        return claimedUser == null ? "" : claimedUser;
    }

    /// Reads the first token of PLAIN (RFC 4616) or SCRAM (RFC 5802).
    private String userOf(byte[] token) {
        var text =
                new String(
                        token, 0, Math.min(token.length, USER_BYTES_MAX), StandardCharsets.UTF_8);
        if (mechanism().equals("PLAIN")) {
            var fields = text.split("\0", 3);
            return fields.length == 3 ? fields[1] : "";
        }
        var fields = text.split(",", 4);
        return fields.length == 4 && fields[2].startsWith("n=")
                ? fields[2].substring(2).replace("=2C", ",").replace("=3D", "=")
                : "";
    }

    /// Never blocks. If nothing that may block is involved, the result is already complete.
    CompletableFuture<Step> evaluate(byte[] token) {
        if (claimedUser == null) {
            claimedUser = userOf(token);
        }
        var executor = mechanism.executor().or(principals::executor);
        if (executor.isPresent()) {
            return executor.get().call(() -> step(token));
        }
        try {
            return CompletableFuture.completedFuture(step(token));
        } catch (SaslException | NoSuchAlgorithmException | RuntimeException failure) {
            return CompletableFuture.failedFuture(failure);
        }
    }

    private Step step(byte[] token) throws SaslException, NoSuchAlgorithmException {
        if (server == null) {
            server = mechanism.createServer(local, isHttp);
        }
        boolean continues = false;
        try {
            var challenge = server.evaluateResponse(token);
            continues = !server.isComplete();
            return continues
                    ? new Step(challenge, Optional.empty(), Optional.empty(), _ -> false)
                    : lastStep(server, challenge);
        } finally {
            if (!continues) {
                server.dispose();
            }
        }
    }

    private Step lastStep(SaslServer completed, byte @Nullable [] challenge) {
        var principal = principals.build(contexts.apply(completed));
        if (previous.isPresent() && !previous.get().equals(principal)) {
            throw new SaslAuthenticationException(
                    "Cannot change the principal from %s to %s during re-authentication."
                            .formatted(previous.get(), principal));
        }
        var expiryMs =
                completed.getNegotiatedProperty(
                        CREDENTIAL_LIFETIME_MS_SASL_NEGOTIATED_PROPERTY_KEY);
        return new Step(
                challenge,
                Optional.of(principal),
                Optional.ofNullable((Long) expiryMs),
                mechanism.validityOf(completed));
    }
}
