package io.moldau.broker.api.security;

import io.moldau.broker.api.MetadataAccess;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.definition.TokenSettings;
import io.moldau.broker.security.DelegationTokens;
import io.moldau.env.Clock;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.TokenImage;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/// The logic that the delegation token handlers share.
///
/// @param settings the current broker configuration
public record DelegationTokenOperations(
        MetadataAccess metadata,
        DelegationTokens tokens,
        Supplier<BrokerConfig> settings,
        Clock clock) {
    /// Returns false for an anonymous client and for a client that authenticated with a delegation
    /// token.
    public static boolean allowsTokenRequests(KafkaPrincipal client) {
        return !client.equals(KafkaPrincipal.ANONYMOUS) && !client.tokenAuthenticated();
    }

    /// Returns the error for a client that may not send token requests, otherwise [Errors#NONE].
    Errors validateClient(KafkaPrincipal client) {
        if (!allowsTokenRequests(client)) {
            return Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED;
        }
        return tokens.isEnabled() ? Errors.NONE : Errors.DELEGATION_TOKEN_AUTH_DISABLED;
    }

    /// The period for which a token is renewed: `delegation.token.expiry.time.ms` at most.
    ///
    /// @param requestedMs zero or less for the maximum
    long renewPeriodMs(long requestedMs) {
        long maxMs = settings.get().getLong(TokenSettings.EXPIRY_TIME_MS);
        return requestedMs > 0 ? Math.min(requestedMs, maxMs) : maxMs;
    }

    /// Returns `nowMs` plus `periodMs`, saturating at `Long.MAX_VALUE`.
    static long saturatedAdd(long nowMs, long periodMs) {
        return periodMs > Long.MAX_VALUE - nowMs ? Long.MAX_VALUE : nowMs + periodMs;
    }

    /// Sets the token to expire after `periodMs`, but no later than its maximum timestamp.
    ///
    /// @return the new expiry time, or the error
    CompletableFuture<Expiry> expireAfter(TokenImage token, long periodMs) {
        long expiryMs = Math.min(token.maxTimestampMs(), saturatedAdd(clock.wallMs(), periodMs));
        return submit(new MetadataCommand.SetTokenExpiry(token.id(), expiryMs))
                .thenApply(error -> new Expiry(error, expiryMs));
    }

    /// Completes when every live node has applied the command.
    CompletableFuture<Errors> submit(MetadataCommand command) {
        return metadata.submitAndPropagate(command)
                .thenApply(outcome ->
                        outcome instanceof Outcome.Rejected(var error, _) ? error : Errors.NONE);
    }

    /// @param timestampMs the token's expiry time, if there is no error
    record Expiry(Errors error, long timestampMs) {
        static CompletableFuture<Expiry> rejected(Errors error) {
            // Kafka's broker and controller use different placeholders.
            long timestampMs = error == Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED ? -1 : 0;
            return CompletableFuture.completedFuture(new Expiry(error, timestampMs));
        }
    }

    /// Changes the expiry of the token with this HMAC, if the client may send token requests.
    CompletableFuture<Expiry> changeExpiry(
            KafkaPrincipal client,
            byte[] hmac,
            Function<TokenImage, CompletableFuture<Expiry>> change) {
        var rejection = validateClient(client);
        if (rejection != Errors.NONE) {
            return Expiry.rejected(rejection);
        }
        var token = tokens.findByHmac(hmac);
        return token == null
                ? Expiry.rejected(Errors.DELEGATION_TOKEN_NOT_FOUND)
                : change.apply(token);
    }
}
