package io.moldau.broker.api;

import java.util.Optional;
import org.apache.kafka.common.Uuid;

/// Interprets the cluster id and the directory id of AddRaftVoter and RemoveRaftVoter requests.
final class OtherCluster {
    private OtherCluster() {}

    /// Returns an error message if the request is for another cluster.
    static Optional<String> refusal(String asked, String ours) {
        return asked == null || asked.equals(ours)
                ? Optional.empty()
                : Optional.of("The cluster id is %s, but the request is for cluster %s.".formatted(ours, asked));
    }

    /// Returns empty for the zero id, which matches any directory of the node.
    static Optional<Uuid> directory(Uuid asked) {
        return asked.equals(Uuid.ZERO_UUID) ? Optional.empty() : Optional.of(asked);
    }
}
