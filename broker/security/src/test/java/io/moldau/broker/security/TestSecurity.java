package io.moldau.broker.security;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.ListenerSpec;
import io.moldau.env.Clock;
import io.moldau.metadata.ClusterImage;
import java.util.Optional;

/// Creates the security of listeners for tests.
public final class TestSecurity {
    private TestSecurity() {}

    /// Returns the security of a new listener without delegation tokens.
    public static ListenerSecurity listener(
            ListenerSpec spec, BrokerConfig config, ScramUsers users, Clock clock) {
        return ListenerSecurity.of(
                spec, config, users, noTokens(), clock, ListenerSecurity.none(spec.name()));
    }

    /// Returns an instance with delegation tokens disabled.
    public static DelegationTokens noTokens() {
        return new DelegationTokens(Optional.empty(), ClusterImage::empty, Clock.system());
    }
}
