package io.moldau.broker.api.cluster;

import java.util.Optional;
import org.apache.kafka.common.Uuid;

/// Interprets the cluster id and the directory id of AddRaftVoter and RemoveRaftVoter requests.
final class VoterRequestIds {
    private VoterRequestIds() {}

    /// Returns an error message if the request is for another cluster.
    static Optional<String> clusterIdMismatch(String requested, String actual) {
        return requested == null || requested.equals(actual)
                ? Optional.empty()
                : Optional.of(
                        "The cluster id is %s, but the request is for cluster %s."
                                .formatted(actual, requested));
    }

    /// Returns empty for the zero id, which matches any directory of the node.
    static Optional<Uuid> directoryId(Uuid requested) {
        return requested.equals(Uuid.ZERO_UUID) ? Optional.empty() : Optional.of(requested);
    }
}
