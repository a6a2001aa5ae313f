package io.moldau.broker.api.streams;

import io.moldau.metadata.Outcome;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/// Decides whether this node serves the streams protocol.
///
/// @param isEnabled whether `group.coordinator.rebalance.protocols` includes `streams`
record StreamsProtocolGate(boolean isEnabled) {
    static final String DISABLED =
            "The streams protocol is disabled by group.coordinator.rebalance.protocols.";

    /// Returns the rejection of a request that changes a group, or empty if it may proceed.
    Optional<Outcome.Rejected> rejection() {
        return isEnabled
                ? Optional.empty()
                : Optional.of(new Outcome.Rejected(Errors.UNSUPPORTED_VERSION, DISABLED));
    }
}
