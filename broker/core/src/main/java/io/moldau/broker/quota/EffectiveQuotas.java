package io.moldau.broker.quota;

import io.moldau.env.RateLimit;
import org.jspecify.annotations.Nullable;

/// The rate limits that apply to one user and client id under one version of the quota
/// configuration. A limit is null if the client has no quota of that type.
record EffectiveQuotas(
        QuotaResolver resolver,
        String user,
        String clientId,
        @Nullable RateLimit producerByteRate,
        @Nullable RateLimit consumerByteRate,
        @Nullable RateLimit requestPercentage,
        @Nullable RateLimit mutationRate) {
    static final EffectiveQuotas NONE =
            new EffectiveQuotas(QuotaResolver.NONE, "", "", null, null, null, null);

    @SuppressWarnings("ReferenceEquality") // A quota change creates a new instance.
    boolean matches(QuotaResolver currentResolver, String requestUser, String requestClientId) {
        return resolver == currentResolver
                && clientId.equals(requestClientId)
                && user.equals(requestUser);
    }
}
