package io.moldau.broker.security;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.moldau.env.Clock;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.AuthenticationContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/// The SASL state of one connection. The client selects a mechanism and authenticates, and its
/// requests are then accepted until the session expires and it must re-authenticate.
///
/// Runs on the connection's event loop.
///
/// Source: KIP-43, KIP-152 (SaslAuthenticate requests), KIP-368 (re-authentication).
public final class SaslLogin {
    /// The authentication state, which determines the APIs that are accepted in addition to
    /// ApiVersions.
    private sealed interface State {
        boolean admits(ApiKeys key, long nowNanos);

        /// The client has not selected a mechanism yet.
        record Stranger() implements State {
            @Override
            public boolean admits(ApiKeys key, long nowNanos) {
                return key == ApiKeys.SASL_HANDSHAKE || key == ApiKeys.SASL_AUTHENTICATE;
            }
        }

        /// The SASL exchange is in progress.
        ///
        /// @param bare whether the tokens are sent without a SaslAuthenticate request, as after
        ///     SaslHandshake v0
        record Proving(SaslExchange exchange, boolean bare) implements State {
            @Override
            public boolean admits(ApiKeys key, long nowNanos) {
                return key == ApiKeys.SASL_AUTHENTICATE;
            }
        }

        /// @param endNanos the time by which the client must re-authenticate; empty if the session
        ///     does not expire
        record Known(KafkaPrincipal principal, String mechanism, Optional<Long> endNanos)
                implements State {
            @Override
            public boolean admits(ApiKeys key, long nowNanos) {
                return key == ApiKeys.SASL_HANDSHAKE
                        || endNanos.isEmpty()
                        || nowNanos - endNanos.get() < 0;
            }
        }

        record TurnedAway() implements State {
            @Override
            public boolean admits(ApiKeys key, long nowNanos) {
                return false;
            }
        }
    }

    /// The result of evaluating a SASL token.
    public sealed interface Reply {
        /// @param bytes the token for the client; null if the mechanism has none to send
        /// @param sessionMs the session lifetime; 0 if the session does not expire or the exchange
        ///     is not complete
        @SuppressWarnings("ArrayRecordComponent") // Tokens are never compared.
        record Token(byte @Nullable [] bytes, long sessionMs) implements Reply {}

        /// Authentication failed, and the connection must be closed.
        ///
        /// @param message the error message for the client
        /// @param reason the cause for the log, which may contain details that the client must not
        ///     see
        record Refused(Errors error, String message, String reason) implements Reply {}
    }

    private static final String NOT_BEGUN =
            "No SASL exchange is in progress: send SaslHandshake first.";

    private final Supplier<ListenerSasl> listener;
    private final InetAddress local;
    private final BiFunction<SaslServer, Optional<SSLSession>, AuthenticationContext> contexts;
    private final Consumer<KafkaPrincipal> onKnown;
    private final Clock clock;
    private Optional<SSLSession> session = Optional.empty();
    private State state = new State.Stranger();

    /// @param listener supplies the current SASL configuration, so that re-authentication fails for
    ///     credentials that have been removed
    SaslLogin(
            Supplier<ListenerSasl> listener,
            InetAddress local,
            BiFunction<SaslServer, Optional<SSLSession>, AuthenticationContext> contexts,
            Consumer<KafkaPrincipal> onKnown,
            Clock clock) {
        this.listener = listener;
        this.local = local;
        this.contexts = contexts;
        this.onKnown = onKnown;
        this.clock = clock;
    }

    /// The TLS handshake is complete. A principal builder may use the client's certificate.
    public void onHandshake(SSLSession established) {
        session = Optional.of(established);
    }

    /// Returns true if a request with this API key is accepted in the current state.
    public boolean admits(ApiKeys key) {
        return key == ApiKeys.API_VERSIONS || state.admits(key, clock.monotonicNanos());
    }

    /// Returns true if the next frame is a raw SASL token without a request header, as older
    /// clients send it.
    public boolean expectsBareToken() {
        return state instanceof State.Proving proving && proving.bare();
    }

    public List<String> mechanisms() {
        return listener.get().names();
    }

    public int refusalDelayMs() {
        return listener.get().refusalDelayMs();
    }

    /// Starts an exchange with the mechanism of a SaslHandshake request.
    ///
    /// @param bare whether the tokens will be sent without a SaslAuthenticate request
    /// @return NONE, or an error after which the connection must be closed
    public Errors choose(String mechanism, boolean bare) {
        var before =
                state instanceof State.Known known
                        ? Optional.of(known)
                        : Optional.<State.Known>empty();
        boolean same = before.isEmpty() || before.get().mechanism().equals(mechanism);
        var sasl = listener.get();
        var offered = sasl.mechanism(mechanism);
        if (!same || offered.isEmpty()) {
            state = new State.TurnedAway();
            return Errors.UNSUPPORTED_SASL_MECHANISM;
        }
        var exchange =
                new SaslExchange(
                        offered.get(),
                        sasl.principals(),
                        local,
                        server -> contexts.apply(server, session),
                        before.map(State.Known::principal));
        state = new State.Proving(exchange, bare);
        return Errors.NONE;
    }

    /// Evaluates a token without blocking. The next request must wait for the result, which
    /// completes on `eventLoop` and never fails.
    public CompletableFuture<Reply> prove(byte[] token, Executor eventLoop) {
        if (!(state instanceof State.Proving(var exchange, _))) {
            state = state instanceof State.Known ? state : new State.TurnedAway();
            return CompletableFuture.completedFuture(
                    new Reply.Refused(Errors.ILLEGAL_SASL_STATE, NOT_BEGUN, NOT_BEGUN));
        }
        var evaluated = exchange.evaluate(token);
        return evaluated.handleAsync(
                (step, failure) ->
                        failure == null
                                ? onStep(exchange.mechanism(), step)
                                : onFailure(exchange.mechanism(), Reason.unwrap(failure)),
                evaluated.isDone() ? Runnable::run : eventLoop);
    }

    private Reply onStep(String mechanism, SaslExchange.Step step) {
        if (step.principal().isEmpty()) {
            return new Reply.Token(step.challenge(), 0);
        }
        var sessionMs = sessionMs(mechanism, step.expiryMs());
        state =
                new State.Known(
                        step.principal().get(),
                        mechanism,
                        sessionMs.map(ms -> clock.monotonicNanos() + MILLISECONDS.toNanos(ms)));
        onKnown.accept(step.principal().get());
        return new Reply.Token(step.challenge(), sessionMs.orElse(0L));
    }

    /// As in Kafka, only a [SaslAuthenticationException] has a message that is meant for the
    /// client.
    private Reply onFailure(String mechanism, Throwable failure) {
        state = new State.TurnedAway();
        var details = Reason.describe(failure);
        if (failure instanceof SaslAuthenticationException) {
            return new Reply.Refused(
                    Errors.SASL_AUTHENTICATION_FAILED, failure.getMessage(), details);
        }
        var message =
                "Authentication failed due to invalid credentials with SASL mechanism " + mechanism;
        // The message about a malformed token may quote it, including a password.
        boolean mayQuoteToken =
                failure instanceof SaslException
                        && failure.getCause() == null
                        && !(failure instanceof TokenRefusal)
                        && !mechanism.equals(Kerberos.MECHANISM);
        return new Reply.Refused(
                Errors.SASL_AUTHENTICATION_FAILED,
                message,
                mayQuoteToken ? message : message + ": " + details);
    }

    /// The shorter of the listener's limit and the remaining lifetime of the client's credential.
    private Optional<Long> sessionMs(String mechanism, Optional<Long> expiryMs) {
        long reauthMs = listener.get().reauthMs(mechanism);
        if (expiryMs.isEmpty()) {
            return reauthMs > 0 ? Optional.of(reauthMs) : Optional.empty();
        }
        long leftMs = Math.max(0, expiryMs.get() - clock.wallMs());
        return Optional.of(reauthMs > 0 ? Math.min(reauthMs, leftMs) : leftMs);
    }
}
