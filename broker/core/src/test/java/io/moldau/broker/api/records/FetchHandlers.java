package io.moldau.broker.api.records;

import io.moldau.broker.api.MetadataAccess;
import io.moldau.broker.api.MetadataPropagation;
import io.moldau.broker.api.NodeAddresses;
import io.moldau.broker.api.ReadableTopics;
import io.moldau.broker.fetch.FetchSessionCache;
import io.moldau.broker.fetch.ReadReplicaSelector;
import io.moldau.broker.partition.ReplicaManagerFixture;
import io.moldau.env.Clock;
import io.moldau.env.MemoryAccount;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.CommittedOffsets;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.Role;
import io.moldau.metadata.machine.MetadataState;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Creates fetch handlers for tests.
final class FetchHandlers {
    private static final int SESSIONS_MAX = 10;
    private static final int RESPONSE_BYTES_MAX = 1 << 20;

    private FetchHandlers() {}

    static FetchHandler over(ReplicaManagerFixture fixture) {
        return over(fixture, () -> CompletableFuture.completedFuture(null));
    }

    /// @param barrier supplies the result of [MetadataAccess#barrier]
    static FetchHandler over(
            ReplicaManagerFixture fixture, Supplier<CompletableFuture<?>> barrier) {
        return over(fixture, barrier, ReadableTopics.ALL);
    }

    static FetchHandler over(
            ReplicaManagerFixture fixture,
            Supplier<CompletableFuture<?>> barrier,
            ReadableTopics readable) {
        return new FetchHandler(
                fixture.replicaManager(),
                new MetadataAccess(
                        new StubMetadataStore(fixture, barrier), MetadataPropagation.singleNode()),
                new FetchSessionCache(
                        SESSIONS_MAX, Integer.MAX_VALUE, MemoryAccount.unlimited(), Clock.system()),
                NodeAddresses.advertised(ReplicaManagerFixture.NODE),
                RESPONSE_BYTES_MAX,
                ReadReplicaSelector.SAME_RACK,
                readable);
    }

    private record StubMetadataStore(
            ReplicaManagerFixture fixture, Supplier<CompletableFuture<?>> barrierSupplier)
            implements MetadataStore {
        @Override
        public CommittedOffsets offsets() {
            return new MetadataState().offsets();
        }

        @Override
        public ClusterImage image() {
            return fixture.replicaManager().image();
        }

        @Override
        public CompletableFuture<Outcome> submit(Role role, MetadataCommand command) {
            throw new UnsupportedOperationException("a fetch must not submit metadata commands");
        }

        @Override
        public CompletableFuture<?> barrier() {
            return barrierSupplier.get();
        }
    }
}
