package io.moldau.broker.admin.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.admin.model.SessionModel.LoginRequest;
import io.moldau.broker.security.ListenerSecurity;
import io.moldau.broker.security.SaslAuthenticator;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramSaslClient;
import org.jspecify.annotations.Nullable;

/// Verifies credentials by acting as the client in a SASL exchange with a listener, within the
/// process. Blocks, because the listener may call plug-ins.
final class SaslLogin {
    /// RFC 6750. Other characters could add extensions to the SASL message.
    private static final Pattern TOKEN = Pattern.compile("[\\w.~+/-]+=*");

    private final ListenerSecurity listener;
    private final HttpPeer peer;
    private @Nullable KafkaPrincipal principal;
    private long lifetimeMs;
    private String failure = "the listener has no mechanism for these credentials";

    /// @param lifetimeMs the lifetime of the SASL session; 0 if it does not expire
    record Authenticated(KafkaPrincipal principal, long lifetimeMs) {}

    SaslLogin(ListenerSecurity listener, HttpPeer peer) {
        this.listener = listener;
        this.peer = peer;
    }

    /// Returns the schemes for which the listener has a mechanism.
    List<AuthScheme> schemes() {
        var mechanisms = newAuthenticator().map(SaslAuthenticator::mechanisms).orElse(List.of());
        return Stream.of(AuthScheme.values()).filter(scheme -> scheme.isVerifiedBy(mechanisms)).toList();
    }

    Optional<Authenticated> verify(LoginRequest credentials) {
        var token = credentials.token();
        var user = Objects.requireNonNullElse(credentials.user(), "");
        var password = Objects.requireNonNullElse(credentials.password(), "");
        if (token != null && TOKEN.matcher(token).matches()) {
            start(AuthScheme.BEARER.mechanisms().getFirst())
                    .ifPresent(server ->
                            send(server, ("n,,\1auth=Bearer " + token + "\1\1").getBytes(UTF_8)));
        } else if (token == null && !user.isEmpty() && !password.isEmpty()) {
            for (var mechanism : AuthScheme.BASIC.mechanisms()) {
                if (principal == null) {
                    start(mechanism)
                            .ifPresent(server -> sendPassword(server, mechanism, user, password));
                }
            }
        } else {
            failure = "the credentials are incomplete or malformed";
        }
        return Optional.ofNullable(principal)
                .map(verified -> new Authenticated(verified, lifetimeMs));
    }

    /// Returns why [#verify] failed, for the log.
    String failure() {
        return failure;
    }

    private Optional<SaslAuthenticator> newAuthenticator() {
        return listener.newAuthenticator(
                peer.address().getAddress(), peer.local(), verified -> principal = verified);
    }

    private Optional<SaslAuthenticator> start(String mechanism) {
        var server =
                newAuthenticator()
                        .filter(created ->
                                created.selectMechanism(mechanism, false) == Errors.NONE);
        if (server.isPresent() && peer.tls() != null && listener.tls().isPresent()) {
            server.get().onTlsHandshake(peer.tls());
        }
        return server;
    }

    private void sendPassword(
            SaslAuthenticator server, String mechanism, String user, String password) {
        if (!ScramMechanism.isScram(mechanism)) {
            send(server, ("\0" + user + "\0" + password).getBytes(UTF_8));
            return;
        }
        try {
            var client =
                    new ScramSaslClient(
                            ScramMechanism.forMechanismName(mechanism),
                            callbacks -> supply(callbacks, user, password));
            var challenge = send(server, client.evaluateChallenge(new byte[0]));
            if (challenge != null) {
                send(server, client.evaluateChallenge(challenge));
            }
        } catch (SaslException | NoSuchAlgorithmException failed) {
            failure = "the SCRAM exchange failed: " + failed.getMessage();
        }
    }

    private static void supply(Callback[] callbacks, String user, String password) {
        for (var callback : callbacks) {
            if (callback instanceof NameCallback name) {
                name.setName(user);
            } else if (callback instanceof PasswordCallback secret) {
                secret.setPassword(password.toCharArray());
            }
        }
    }

    /// Returns the server's next token; null if there is none.
    private byte @Nullable [] send(SaslAuthenticator server, byte[] token) {
        return switch (server.authenticate(token, Runnable::run).join()) {
            case SaslAuthenticator.Result.Token(var bytes, var sessionMs) -> {
                lifetimeMs = sessionMs;
                failure = "the token was rejected"; // OAUTHBEARER reports a failure in a token.
                yield bytes;
            }
            case SaslAuthenticator.Result.Rejected(_, _, var reason) -> {
                failure = reason;
                yield null;
            }
        };
    }
}
