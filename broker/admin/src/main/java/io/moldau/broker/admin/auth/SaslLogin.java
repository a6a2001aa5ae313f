package io.moldau.broker.admin.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.security.SaslAuthenticator;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.scram.ScramExtensionsCallback;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramSaslClient;
import org.jspecify.annotations.Nullable;

/// Verifies credentials by acting as the client in a SASL exchange with a listener, within the
/// process. Blocks, because the listener may call plug-ins.
final class SaslLogin {
    /// RFC 6750. Other characters could add extensions to the SASL message.
    private static final Pattern TOKEN = Pattern.compile("[\\w.~+/-]+=*");

    private final LoginListener listener;
    private final HttpPeer peer;
    private @Nullable KafkaPrincipal principal;
    private long lifetimeMs;
    private @Nullable String proof;
    private String failure = "the listener has no mechanism for these credentials";

    /// @param lifetimeMs the lifetime of the SASL session; `Long.MAX_VALUE` if it does not expire
    /// @param proof the token, in Base64, with which a Kerberos client verifies this node
    record Authenticated(
            KafkaPrincipal principal, String listener, long lifetimeMs, @Nullable String proof) {}

    SaslLogin(LoginListener listener, HttpPeer peer) {
        this.listener = listener;
        this.peer = peer;
    }

    /// Returns the schemes for which the listener has a mechanism.
    List<AuthScheme> schemes() {
        var mechanisms = newAuthenticator().map(SaslAuthenticator::mechanisms).orElse(List.of());
        return Stream.of(AuthScheme.values())
                .filter(scheme -> scheme.isVerifiedBy(mechanisms))
                .toList();
    }

    /// @param isDelegationToken whether the user and the password are a token's id and HMAC
    Optional<Authenticated> verify(Credentials credentials, boolean isDelegationToken) {
        if (!isWellFormed(credentials)) {
            failure = "the credentials are incomplete or malformed";
            return Optional.empty();
        }
        for (var mechanism : credentials.scheme().mechanisms()) {
            start(mechanism)
                    .ifPresent(
                            server -> exchange(server, mechanism, credentials, isDelegationToken));
            if (principal != null) {
                return Optional.of(
                        new Authenticated(principal, listener.name(), lifetimeMs, proof));
            }
        }
        return Optional.empty();
    }

    private static boolean isWellFormed(Credentials credentials) {
        return credentials.scheme() == AuthScheme.BASIC
                ? !credentials.user().isEmpty() && !credentials.secret().isEmpty()
                : TOKEN.matcher(credentials.secret()).matches();
    }

    /// Returns why [#verify] failed, for the log.
    String failure() {
        return failure;
    }

    private Optional<SaslAuthenticator> newAuthenticator() {
        return listener.security()
                .newAuthenticator(
                        peer.address().getAddress(),
                        peer.local(),
                        verified -> principal = verified);
    }

    private Optional<SaslAuthenticator> start(String mechanism) {
        var server =
                newAuthenticator()
                        .filter(created ->
                                created.selectMechanismForHttp(mechanism) == Errors.NONE);
        if (server.isPresent() && peer.tls() != null && listener.providesTls()) {
            server.get().onTlsHandshake(peer.tls());
        }
        return server;
    }

    private void exchange(
            SaslAuthenticator server,
            String mechanism,
            Credentials credentials,
            boolean isDelegationToken) {
        var secret = credentials.secret();
        switch (credentials.scheme()) {
            case NEGOTIATE -> {
                var response = send(server, Credentials.decode(secret));
                proof = response == null ? null : Base64.getEncoder().encodeToString(response);
            }
            case BEARER -> send(server, ("n,,\1auth=Bearer " + secret + "\1\1").getBytes(UTF_8));
            case BASIC -> {
                if (ScramMechanism.isScram(mechanism)) {
                    sendScram(
                            server,
                            mechanism,
                            callbacks -> supply(callbacks, credentials, isDelegationToken));
                } else if (!isDelegationToken) { // A PLAIN handler may pass the HMAC on.
                    send(server, ("\0" + credentials.user() + "\0" + secret).getBytes(UTF_8));
                }
            }
        }
    }

    private void sendScram(
            SaslAuthenticator server, String mechanism, CallbackHandler credentials) {
        try {
            var client =
                    new ScramSaslClient(ScramMechanism.forMechanismName(mechanism), credentials);
            var challenge = send(server, client.evaluateChallenge(new byte[0]));
            if (challenge != null) {
                send(server, client.evaluateChallenge(challenge));
            }
        } catch (SaslException | NoSuchAlgorithmException failed) {
            failure = "the SCRAM exchange failed: " + failed.getMessage();
        }
    }

    private static void supply(
            Callback[] callbacks, Credentials credentials, boolean isDelegationToken) {
        for (var callback : callbacks) {
            if (callback instanceof NameCallback name) {
                name.setName(credentials.user());
            } else if (callback instanceof PasswordCallback secret) {
                secret.setPassword(credentials.secret().toCharArray());
            } else if (callback instanceof ScramExtensionsCallback scram && isDelegationToken) {
                scram.extensions(Map.of("tokenauth", "true"));
            }
        }
    }

    /// Returns the server's next token; null if there is none.
    private byte @Nullable [] send(SaslAuthenticator server, byte[] token) {
        return switch (server.authenticate(token, Runnable::run).join()) {
            case SaslAuthenticator.Result.Token(var bytes, var sessionMs) -> {
                lifetimeMs = server.hasPermanentSession() ? Long.MAX_VALUE : sessionMs;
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
