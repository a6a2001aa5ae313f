package io.moldau.broker.api;

import io.moldau.broker.config.BrokerConfig;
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

/// What the requests about delegation tokens have in common.
///
/// @param settings the broker's settings in force
public record TokenRequests(
        MetadataAccess metadata,
        DelegationTokens tokens,
        Supplier<BrokerConfig> settings,
        Clock clock) {
    /// Nobody in particular has no tokens, and no token begets another.
    public static boolean mayAsk(KafkaPrincipal client) {
        return !client.equals(KafkaPrincipal.ANONYMOUS) && !client.tokenAuthenticated();
    }

    /// Why nothing can be asked; [Errors#NONE] if it can.
    Errors refusal(KafkaPrincipal client) {
        if (!mayAsk(client)) {
            return Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED;
        }
        return tokens.areServed() ? Errors.NONE : Errors.DELEGATION_TOKEN_AUTH_DISABLED;
    }

    /// The period for which a token is renewed: `delegation.token.expiry.time.ms` at most.
    ///
    /// @param requestedMs zero or less for the maximum
    long renewedForMs(long requestedMs) {
        long maxMs = settings.get().getLong("delegation.token.expiry.time.ms");
        return requestedMs > 0 ? Math.min(requestedMs, maxMs) : maxMs;
    }

    /// When something ends that begins now, as late as there are times.
    static long after(long nowMs, long periodMs) {
        return periodMs > Long.MAX_VALUE - nowMs ? Long.MAX_VALUE : nowMs + periodMs;
    }

    /// Has a token hold for so long from now on, as far as it can.
    ///
    /// @return until when, or why not
    CompletableFuture<Expiry> expireAfter(TokenImage token, long periodMs) {
        long expiryMs = Math.min(token.maxTimestampMs(), after(clock.wallMs(), periodMs));
        return submit(new MetadataCommand.SetTokenExpiry(token.id(), expiryMs))
                .thenApply(error -> new Expiry(error, expiryMs));
    }

    /// Answered when every node knows it.
    CompletableFuture<Errors> submit(MetadataCommand command) {
        return metadata.submitForAll(command)
                .thenApply(outcome ->
                        outcome instanceof Outcome.Refused(var error, _) ? error : Errors.NONE);
    }

    /// @param timestampMs until when the token holds, if there is no error
    record Expiry(Errors error, long timestampMs) {
        static CompletableFuture<Expiry> refused(Errors error) {
            return CompletableFuture.completedFuture(new Expiry(error, 0));
        }
    }

    /// Changes how long the token with this key holds, if the client may ask for that at all.
    CompletableFuture<Expiry> change(
            KafkaPrincipal client,
            byte[] key,
            Function<TokenImage, CompletableFuture<Expiry>> change) {
        var refusal = refusal(client);
        if (refusal != Errors.NONE) {
            return Expiry.refused(refusal);
        }
        var token = tokens.withKey(key);
        return token == null
                ? Expiry.refused(Errors.DELEGATION_TOKEN_NOT_FOUND)
                : change.apply(token);
    }
}
