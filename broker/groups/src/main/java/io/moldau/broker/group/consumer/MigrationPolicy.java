package io.moldau.broker.group.consumer;

import java.util.Locale;

/// The directions in which a group with members may change its protocol
/// (`group.consumer.migration.policy`).
public enum MigrationPolicy {
    DISABLED,
    /// From a classic group to a consumer group.
    UPGRADE,
    /// From a consumer group to a classic group.
    DOWNGRADE,
    BIDIRECTIONAL;

    /// @param name case-insensitive, as in Kafka
    public static MigrationPolicy of(String name) {
        return valueOf(name.trim().toUpperCase(Locale.ROOT));
    }

    public boolean allowsUpgrade() {
        return this == UPGRADE || this == BIDIRECTIONAL;
    }

    public boolean allowsDowngrade() {
        return this == DOWNGRADE || this == BIDIRECTIONAL;
    }
}
