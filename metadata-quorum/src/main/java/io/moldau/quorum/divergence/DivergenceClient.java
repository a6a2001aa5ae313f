package io.moldau.quorum.divergence;

import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import io.moldau.metadata.codec.StateChecksum;
import io.moldau.peer.UnaryCalls;
import io.moldau.proto.divergence.ChecksumRequest;
import io.moldau.proto.divergence.ChecksumResponse;
import io.moldau.proto.divergence.CompareRequest;
import io.moldau.proto.divergence.CompareResponse;
import io.moldau.proto.divergence.DivergenceGrpc;
import io.moldau.proto.divergence.DivergenceGrpc.DivergenceStub;
import io.moldau.proto.divergence.PositionRequest;
import io.moldau.proto.divergence.PositionResponse;
import java.util.Collection;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;

/// Calls several members at once. A result omits those that fail or do not respond in time.
///
/// @param channels returns the channel to a member
record DivergenceClient(String clusterId, Function<String, Channel> channels) {
    private static final long TIMEOUT_MS = 1_000;

    CompletableFuture<List<ChecksumResponse>> checksums(
            Collection<String> members, long index, long timeoutMs) {
        var request =
                ChecksumRequest.newBuilder()
                        .setClusterId(clusterId)
                        .setIndex(index)
                        .setVersion(StateChecksum.VERSION)
                        .build();
        return callAll(members, timeoutMs, (stub, response) -> stub.checksum(request, response));
    }

    CompletableFuture<List<CompareResponse>> compare(
            Collection<String> members, CompareRequest checksums) {
        var request = checksums.toBuilder().setClusterId(clusterId).build();
        return callAll(members, TIMEOUT_MS, (stub, response) -> stub.compare(request, response));
    }

    CompletableFuture<List<PositionResponse>> positions(Collection<String> members) {
        var request = PositionRequest.newBuilder().setClusterId(clusterId).build();
        return callAll(members, TIMEOUT_MS, (stub, response) -> stub.position(request, response));
    }

    private <T> CompletableFuture<List<T>> callAll(
            Collection<String> members,
            long timeoutMs,
            BiConsumer<DivergenceStub, StreamObserver<T>> method) {
        var calls = members.stream().map(member -> call(member, timeoutMs, method)).toList();
        return CompletableFuture.allOf(calls.toArray(CompletableFuture[]::new))
                .thenApply(_ -> calls.stream().flatMap(call -> call.join().stream()).toList());
    }

    private <T> CompletableFuture<Optional<T>> call(
            String member, long timeoutMs, BiConsumer<DivergenceStub, StreamObserver<T>> method) {
        try {
            var stub =
                    DivergenceGrpc.newStub(channels.apply(member))
                            .withDeadlineAfter(timeoutMs, TimeUnit.MILLISECONDS);
            return UnaryCalls.<T>call(response -> method.accept(stub, response))
                    .handle((response, _) -> Optional.ofNullable(response));
        } catch (NoSuchElementException | IllegalStateException unreachable) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
    }
}
