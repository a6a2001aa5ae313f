package io.moldau.broker.api.streams;

import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/// Decides whether this node serves the streams protocol.
///
/// @param isEnabled whether `group.coordinator.rebalance.protocols` includes `streams`
record StreamsProtocolGate(MetadataStore store, boolean isEnabled) {
    static final String DISABLED =
            "The streams protocol is disabled by group.coordinator.rebalance.protocols.";

    /// Returns the rejection of a request that changes a group, or empty if it may proceed.
    Optional<Outcome.Rejected> rejection() {
        var image = store.image();
        if (!isEnabled) {
            return Optional.of(new Outcome.Rejected(Errors.UNSUPPORTED_VERSION, DISABLED));
        }
        if (image.supports(FeatureLevel.STREAMS_GROUPS)) {
            return Optional.empty();
        }
        return Optional.of(
                image.isAboutToReach(FeatureLevel.STREAMS_GROUPS)
                        ? new Outcome.Rejected(
                                Errors.COORDINATOR_LOAD_IN_PROGRESS, "The cluster is starting.")
                        : new Outcome.Rejected(
                                Errors.UNSUPPORTED_VERSION,
                                "The streams protocol is not available until the cluster upgrade is"
                                        + " finalized: see 'moldau cluster upgrade finalize'."));
    }
}
