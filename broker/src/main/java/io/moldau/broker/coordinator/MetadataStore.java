package io.moldau.broker.coordinator;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.CommittedOffsets;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.Outcome;
import io.moldau.quorum.MetadataQuorum;
import java.util.concurrent.CompletableFuture;

/// Where groups, their offsets and transactions are durable, as far as coordinators need to know.
public interface MetadataStore {
    ClusterImage image();

    CommittedOffsets offsets();

    /// Completes once what can be read here is as new as anything that was acknowledged to anyone
    /// before the call.
    CompletableFuture<?> barrier();

    /// Completes once the command is durable and its effect can be read here; commands of one
    /// caller are applied in the order in which they were submitted.
    CompletableFuture<Outcome> submit(MetadataCommand command);

    /// The metadata quorum.
    static MetadataStore of(MetadataQuorum quorum) {
        return new MetadataStore() {
            @Override
            public ClusterImage image() {
                return quorum.image();
            }

            @Override
            public CommittedOffsets offsets() {
                return quorum.offsets();
            }

            @Override
            public CompletableFuture<?> barrier() {
                // A node without others has decided all that there is.
                return quorum.image().nodes().size() <= 1
                        ? CompletableFuture.completedFuture(null)
                        : quorum.readBarrier();
            }

            @Override
            public CompletableFuture<Outcome> submit(MetadataCommand command) {
                return quorum.submit(command);
            }
        };
    }
}
