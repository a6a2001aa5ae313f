package io.moldau.chaos.differential;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData.CreatableRenewers;
import org.apache.kafka.common.message.DescribeDelegationTokenRequestData;
import org.apache.kafka.common.message.DescribeDelegationTokenRequestData.DescribeDelegationTokenOwner;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/// Requests about delegation tokens.
///
/// A period is either a number of whole hours, which [SequenceTimestamps] compares, or so short
/// that it has passed before the next request. These requests are therefore never mutated.
final class TokenSteps {
    private static final long HOUR_MS = TimeUnit.HOURS.toMillis(1);

    private final StepGenerator generator;

    TokenSteps(StepGenerator generator) {
        this.generator = generator;
    }

    /// The brokers' defaults are an expiry after 24 hours and a maximum lifetime of 168 hours.
    private long periodMs() {
        return generator.any(
                -1L,
                -1L,
                0L,
                1L,
                2 * HOUR_MS,
                5 * HOUR_MS,
                30 * HOUR_MS,
                1_000 * HOUR_MS,
                Long.MAX_VALUE);
    }

    private String principalType() {
        return generator.chance(0.95) ? "User" : "Group";
    }

    RequestStep create() {
        var owner = generator.chance(0.7) ? null : generator.any(UserSteps.USERS);
        var ownerType = principalType();
        var renewers = generator.any(List.<String>of(), List.of("bob"), UserSteps.USERS);
        var renewerType = principalType();
        long lifetimeMs = periodMs();
        return generator.exactStep(
                "admin",
                ApiKeys.CREATE_DELEGATION_TOKEN,
                (state, version) -> {
                    var request =
                            new CreateDelegationTokenRequestData().setMaxLifetimeMs(lifetimeMs);
                    if (version >= 3) {
                        request.setOwnerPrincipalType(owner == null ? null : ownerType)
                                .setOwnerPrincipalName(owner == null ? null : state.onWire(owner));
                    }
                    renewers.forEach(user ->
                            request.renewers()
                                    .add(
                                            new CreatableRenewers()
                                                    .setPrincipalType(renewerType)
                                                    .setPrincipalName(state.onWire(user))));
                    return request;
                });
    }

    RequestStep renew() {
        int age = generator.any(0, 0, 1);
        long periodMs = periodMs();
        return generator.exactStep(
                "admin",
                ApiKeys.RENEW_DELEGATION_TOKEN,
                (state, _) ->
                        new RenewDelegationTokenRequestData()
                                .setHmac(state.token(age).hmac().array())
                                .setRenewPeriodMs(periodMs));
    }

    RequestStep expire() {
        int age = generator.any(0, 0, 1);
        long periodMs = periodMs();
        return generator.exactStep(
                "admin",
                ApiKeys.EXPIRE_DELEGATION_TOKEN,
                (state, _) ->
                        new ExpireDelegationTokenRequestData()
                                .setHmac(state.token(age).hmac().array())
                                .setExpiryTimePeriodMs(periodMs));
    }

    RequestStep describe() {
        var owners = generator.any(null, null, List.<String>of(), List.of("ann"), List.of("bob"));
        return generator.exactStep(
                "admin",
                ApiKeys.DESCRIBE_DELEGATION_TOKEN,
                (state, _) ->
                        new DescribeDelegationTokenRequestData()
                                .setOwners(
                                        owners == null
                                                ? null
                                                : owners.stream()
                                                        .map(user ->
                                                                new DescribeDelegationTokenOwner()
                                                                        .setPrincipalType("User")
                                                                        .setPrincipalName(
                                                                                state.onWire(user)))
                                                        .toList()));
    }
}
