package io.moldau.broker.security;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.moldau.env.Clock;
import io.moldau.env.FailureCauses;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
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
public final class SaslAuthenticator {
    /// The authentication state, which determines the APIs that are accepted in addition to
    /// ApiVersions.
    private sealed interface State {
        boolean accepts(ApiKeys key, long nowNanos);

        /// The client has not selected a mechanism yet.
        record Initial() implements State {
            @Override
            public boolean accepts(ApiKeys key, long nowNanos) {
                return key == ApiKeys.SASL_HANDSHAKE || key == ApiKeys.SASL_AUTHENTICATE;
            }
        }

        /// The SASL exchange is in progress.
        ///
        /// @param rawTokens whether the tokens are sent without a SaslAuthenticate request, as
        ///   after SaslHandshake v0
        record Authenticating(SaslExchange exchange, boolean rawTokens) implements State {
            @Override
            public boolean accepts(ApiKeys key, long nowNanos) {
                return key == ApiKeys.SASL_AUTHENTICATE;
            }
        }

        /// @param expiryNanos the time by which the client must re-authenticate; empty if the
        ///   session does not expire
        record Authenticated(KafkaPrincipal principal, String mechanism, Optional<Long> expiryNanos)
                implements State {
            @Override
            public boolean accepts(ApiKeys key, long nowNanos) {
                return key == ApiKeys.SASL_HANDSHAKE
                        || expiryNanos.isEmpty()
                        || nowNanos - expiryNanos.get() < 0;
            }
        }

        record Failed() implements State {
            @Override
            public boolean accepts(ApiKeys key, long nowNanos) {
                return false;
            }
        }
    }

    /// The result of evaluating a SASL token.
    public sealed interface Result {
        /// @param bytes the token for the client; null if the mechanism has none to send
        /// @param sessionMs the session lifetime; 0 if the session does not expire or the exchange
        ///   is not complete
        @SuppressWarnings("ArrayRecordComponent") // Tokens are never compared.
        record Token(byte @Nullable [] bytes, long sessionMs) implements Result {}

        /// Authentication failed, and the connection must be closed.
        ///
        /// @param message the error message for the client
        /// @param reason the cause for the log, which may contain details that the client must not
        ///   see
        record Rejected(Errors error, String message, String reason) implements Result {}
    }

    /// The credential of the last successful exchange.
    private record Credential(
            String mechanism, Predicate<ServerMechanism> validity, Optional<Long> expiryMs) {}

    private static final String NO_EXCHANGE_MESSAGE =
            "No SASL exchange is in progress: send SaslHandshake first.";

    private final Supplier<ListenerSasl> listener;
    private final InetAddress local;
    private final BiFunction<SaslServer, Optional<SSLSession>, AuthenticationContext> contexts;
    private final Consumer<KafkaPrincipal> onAuthenticated;
    private final Clock clock;
    private Optional<SSLSession> session = Optional.empty();
    private State state = new State.Initial();
    private String lastMechanism = "";
    private String claimedUser = "";
    private volatile @Nullable Credential credential;

    /// @param listener supplies the current SASL configuration, so that re-authentication fails for
    ///   credentials that have been removed
    SaslAuthenticator(
            Supplier<ListenerSasl> listener,
            InetAddress local,
            BiFunction<SaslServer, Optional<SSLSession>, AuthenticationContext> contexts,
            Consumer<KafkaPrincipal> onAuthenticated,
            Clock clock) {
        this.listener = listener;
        this.local = local;
        this.contexts = contexts;
        this.onAuthenticated = onAuthenticated;
        this.clock = clock;
    }

    /// The TLS handshake is complete. A principal builder may use the client's certificate.
    public void onTlsHandshake(SSLSession established) {
        session = Optional.of(established);
    }

    /// Returns true if a request with this API key is accepted in the current state.
    public boolean accepts(ApiKeys key) {
        return (key == ApiKeys.API_VERSIONS && !(state instanceof State.Failed))
                || state.accepts(key, clock.monotonicNanos());
    }

    /// Returns true if the next frame is a raw SASL token without a request header, as older
    /// clients send it.
    public boolean expectsRawToken() {
        return state instanceof State.Authenticating authenticating && authenticating.rawTokens();
    }

    public boolean hasFailed() {
        return state instanceof State.Failed;
    }

    public boolean isAuthenticated() {
        return state instanceof State.Authenticated;
    }

    /// Returns true if the client has authenticated with a credential or a mechanism that has since
    /// been removed or changed, or with a delegation token that has expired. Thread-safe.
    public boolean isRevoked() {
        var used = credential;
        return used != null
                && listener.get().mechanism(used.mechanism()).filter(used.validity()).isEmpty();
    }

    /// Returns true if the client's credential has expired. It may still re-authenticate with
    /// another one. Thread-safe.
    public boolean hasExpiredCredential() {
        var used = credential;
        return used != null && used.expiryMs().filter(ms -> ms < clock.wallMs()).isPresent();
    }

    /// Returns true if the client has a session that never expires, and therefore cannot
    /// re-authenticate.
    public boolean hasPermanentSession() {
        return state instanceof State.Authenticated authenticated
                && authenticated.expiryNanos().isEmpty();
    }

    /// Fails the exchange in progress, because the client has sent a request that is not part of
    /// it.
    ///
    /// @return true if there was one; the connection must then be closed
    public boolean abortExchange() {
        if (!(state instanceof State.Authenticating)) {
            return false;
        }
        state = new State.Failed();
        return true;
    }

    /// Returns the mechanism that evaluated the last token; empty if there was none.
    public String lastMechanism() {
        return lastMechanism;
    }

    /// Returns the unverified user name of the last exchange; empty if it had none.
    public String claimedUser() {
        return claimedUser;
    }

    public List<String> mechanisms() {
        return listener.get().names();
    }

    public int failedAuthenticationDelayMs() {
        return listener.get().failedAuthenticationDelayMs();
    }

    /// Starts an exchange with the mechanism of a SaslHandshake request.
    ///
    /// @param rawTokens whether the tokens will be sent without a SaslAuthenticate request
    /// @return NONE, or an error after which the connection must be closed
    public Errors selectMechanism(String mechanism, boolean rawTokens) {
        return select(mechanism, rawTokens, false);
    }

    /// Starts an exchange for the credentials of an HTTP request. GSSAPI then takes the single
    /// token of the `Negotiate` scheme.
    public Errors selectMechanismForHttp(String mechanism) {
        return select(mechanism, false, true);
    }

    private Errors select(String mechanism, boolean rawTokens, boolean isHttp) {
        var previous =
                state instanceof State.Authenticated authenticated
                        ? Optional.of(authenticated)
                        : Optional.<State.Authenticated>empty();
        boolean isSameMechanism =
                previous.isEmpty() || previous.get().mechanism().equals(mechanism);
        var sasl = listener.get();
        var serverMechanism = sasl.mechanism(mechanism);
        if (!isSameMechanism || serverMechanism.isEmpty()) {
            state = new State.Failed();
            return Errors.UNSUPPORTED_SASL_MECHANISM;
        }
        var exchange =
                new SaslExchange(
                        serverMechanism.get(),
                        sasl.principals(),
                        local,
                        isHttp,
                        server -> contexts.apply(server, session),
                        previous.map(State.Authenticated::principal));
        state = new State.Authenticating(exchange, rawTokens);
        return Errors.NONE;
    }

    /// Evaluates a token without blocking. The next request must wait for the result, which
    /// completes on `eventLoop` and never fails.
    public CompletableFuture<Result> authenticate(byte[] token, Executor eventLoop) {
        if (!(state instanceof State.Authenticating(var exchange, _))) {
            state = state instanceof State.Authenticated ? state : new State.Failed();
            return CompletableFuture.completedFuture(
                    new Result.Rejected(
                            Errors.ILLEGAL_SASL_STATE, NO_EXCHANGE_MESSAGE, NO_EXCHANGE_MESSAGE));
        }
        var evaluated = exchange.evaluate(token);
        lastMechanism = exchange.mechanism();
        claimedUser = exchange.claimedUser();
        return evaluated.handleAsync(
                (step, failure) ->
                        failure == null
                                ? onStep(exchange.mechanism(), step)
                                : onFailure(exchange.mechanism(), FailureCauses.unwrap(failure)),
                evaluated.isDone() ? Runnable::run : eventLoop);
    }

    private Result onStep(String mechanism, SaslExchange.Step step) {
        if (step.principal().isEmpty()) {
            return new Result.Token(step.challenge(), 0);
        }
        var sessionMs = sessionMs(mechanism, step.expiryMs());
        state =
                new State.Authenticated(
                        step.principal().get(),
                        mechanism,
                        sessionMs.map(ms -> clock.monotonicNanos() + MILLISECONDS.toNanos(ms)));
        credential = new Credential(mechanism, step.validity(), step.expiryMs());
        onAuthenticated.accept(step.principal().get());
        return new Result.Token(step.challenge(), sessionMs.orElse(0L));
    }

    /// As in Kafka, only a [SaslAuthenticationException] has a message that is meant for the
    /// client.
    private Result onFailure(String mechanism, Throwable failure) {
        state = new State.Failed();
        var details = FailureCauses.describe(failure);
        if (failure instanceof SaslAuthenticationException) {
            return new Result.Rejected(
                    Errors.SASL_AUTHENTICATION_FAILED, failure.getMessage(), details);
        }
        var message =
                "Authentication failed due to invalid credentials with SASL mechanism " + mechanism;
        // The message about a malformed token may quote it, including a password.
        boolean mayQuoteToken =
                failure instanceof SaslException
                        && failure.getCause() == null
                        && !(failure instanceof TokenAuthenticationException)
                        && !mechanism.equals(MechanismNames.GSSAPI);
        return new Result.Rejected(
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
        long remainingMs = Math.max(0, expiryMs.get() - clock.wallMs());
        return Optional.of(reauthMs > 0 ? Math.min(reauthMs, remainingMs) : remainingMs);
    }
}
