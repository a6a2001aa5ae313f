package io.moldau.broker.quota;

import org.jspecify.annotations.Nullable;

/// The rate limits that apply to one user and client id under one version of the quota
/// configuration. A limit is null if the client has no quota of that type.
record Allowance(
        QuotaRules rules,
        String user,
        String clientId,
        @Nullable RateLimit produced,
        @Nullable RateLimit consumed,
        @Nullable RateLimit threadTime,
        @Nullable RateLimit mutations) {
    static final Allowance NONE = new Allowance(QuotaRules.NONE, "", "", null, null, null, null);

    @SuppressWarnings("ReferenceEquality") // A quota change creates a new instance.
    boolean isFor(QuotaRules now, String asking, String calledId) {
        return rules == now && clientId.equals(calledId) && user.equals(asking);
    }
}
