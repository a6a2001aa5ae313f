package io.moldau.broker.api;

import io.moldau.broker.fetch.FetchSessions;
import io.moldau.broker.fetch.NearestReplica;
import io.moldau.broker.partition.PartitionsFixture;
import io.moldau.env.Clock;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.CommittedOffsets;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataState;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Creates fetch handlers for tests.
final class FetchHandlers {
    private static final int SESSIONS_MAX = 10;
    private static final int RESPONSE_BYTES_MAX = 1 << 20;

    private FetchHandlers() {}

    static FetchHandler over(PartitionsFixture fixture) {
        return over(fixture, () -> CompletableFuture.completedFuture(null));
    }

    /// @param barrier supplies the result of [MetadataAccess#barrier]
    static FetchHandler over(PartitionsFixture fixture, Supplier<CompletableFuture<?>> barrier) {
        return new FetchHandler(
                fixture.partitions(),
                new MetadataAccess(new Behind(fixture, barrier), Visibility.ofOneNode()),
                new FetchSessions(SESSIONS_MAX, Clock.system()),
                NodeAddresses.advertisedTo(PartitionsFixture.NODE),
                RESPONSE_BYTES_MAX,
                NearestReplica.SAME_RACK,
                ReadableTopics.ALL);
    }

    private record Behind(PartitionsFixture fixture, Supplier<CompletableFuture<?>> waiting)
            implements MetadataStore {
        @Override
        public CommittedOffsets offsets() {
            return new MetadataState().offsets();
        }

        @Override
        public ClusterImage image() {
            return fixture.partitions().image();
        }

        @Override
        public CompletableFuture<Outcome> submit(MetadataCommand command) {
            throw new UnsupportedOperationException("a fetch must not submit metadata commands");
        }

        @Override
        public CompletableFuture<?> barrier() {
            return waiting.get();
        }
    }
}
