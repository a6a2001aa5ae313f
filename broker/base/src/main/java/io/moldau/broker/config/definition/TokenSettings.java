package io.moldau.broker.config.definition;

import static io.moldau.broker.config.definition.Setting.ofLong;
import static io.moldau.broker.config.definition.Setting.password;

import java.util.List;
import org.apache.kafka.common.config.ConfigDef.Range;

/// Defines the settings for delegation tokens (KIP-48), which authenticate a client as the token's
/// owner for a limited time.
public final class TokenSettings {
    public static final Setting SECRET_KEY =
            password(
                    "delegation.token.secret.key",
                    "The secret from which the HMACs of delegation tokens are derived; it"
                            + " must be the same on every node. Tokens are disabled if it is"
                            + " not set, and changing it invalidates all existing tokens.");
    public static final Setting MAX_LIFETIME_MS =
            ofLong(
                            "delegation.token.max.lifetime.ms",
                            604_800_000,
                            "The maximum lifetime of a delegation token, including all"
                                    + " renewals.")
                    .withValidator(Range.atLeast(1));
    public static final Setting EXPIRY_TIME_MS =
            ofLong(
                            "delegation.token.expiry.time.ms",
                            86_400_000,
                            "How long a delegation token is valid after it is created or"
                                    + " renewed.")
                    .withValidator(Range.atLeast(1));
    public static final Setting EXPIRY_CHECK_INTERVAL_MS =
            ofLong(
                            "delegation.token.expiry.check.interval.ms",
                            3_600_000,
                            "The interval at which expired delegation tokens are removed.")
                    .withValidator(Range.atLeast(1));

    public static final List<Setting> ALL =
            List.of(SECRET_KEY, MAX_LIFETIME_MS, EXPIRY_TIME_MS, EXPIRY_CHECK_INTERVAL_MS);

    private TokenSettings() {}
}
