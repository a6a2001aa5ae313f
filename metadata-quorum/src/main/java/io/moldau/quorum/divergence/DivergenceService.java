package io.moldau.quorum.divergence;

import io.grpc.stub.StreamObserver;
import io.moldau.metadata.codec.StateChecksum;
import io.moldau.peer.UnaryCalls;
import io.moldau.proto.divergence.ChecksumRequest;
import io.moldau.proto.divergence.ChecksumResponse;
import io.moldau.proto.divergence.CompareRequest;
import io.moldau.proto.divergence.CompareResponse;
import io.moldau.proto.divergence.DivergenceGrpc;
import io.moldau.proto.divergence.PositionRequest;
import io.moldau.proto.divergence.PositionResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/// Responds to the calls of a [DivergenceClient].
final class DivergenceService extends DivergenceGrpc.DivergenceImplBase {
    /// How long a member waits until it has applied the requested entry.
    static final long INDEX_WAIT_MS = 1_000;

    private final String clusterId;
    private final LocalMember local;
    private final DivergenceVerdicts verdicts;
    private final AtomicBoolean isCalculating = new AtomicBoolean();
    private volatile long stateBytes;

    DivergenceService(String clusterId, LocalMember local, DivergenceVerdicts verdicts) {
        this.clusterId = clusterId;
        this.local = local;
        this.verdicts = verdicts;
    }

    /// Returns the size of the state at the last checksum.
    long stateBytes() {
        return stateBytes;
    }

    /// Calculates at most one checksum at a time, on a thread of its own.
    CompletableFuture<ChecksumResponse> checksumAt(String self, long index) {
        var response =
                ChecksumResponse.newBuilder()
                        .setMember(self)
                        .setIsDegraded(verdicts.problem().isPresent());
        if (!isCalculating.compareAndSet(false, true)) {
            return CompletableFuture.completedFuture(response.build());
        }
        return CompletableFuture.supplyAsync(
                () -> {
                    calculate(index)
                            .ifPresent(checksum -> {
                                stateBytes = checksum.bytes();
                                response.putAllParts(checksum.parts());
                            });
                    return response.build();
                },
                task -> Thread.ofPlatform().name("quorum-checksum").daemon().start(task));
    }

    private Optional<StateChecksum> calculate(long index) {
        try {
            return local.checksumAt(index, INDEX_WAIT_MS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        } finally {
            isCalculating.set(false);
        }
    }

    @Override
    public void checksum(ChecksumRequest request, StreamObserver<ChecksumResponse> response) {
        serve(
                request.getClusterId(),
                response,
                view ->
                        request.getVersion() == StateChecksum.VERSION
                                ? checksumAt(view.self(), request.getIndex())
                                : unavailable("this node has another version of the checksum"));
    }

    @Override
    public void compare(CompareRequest request, StreamObserver<CompareResponse> response) {
        serve(
                request.getClusterId(),
                response,
                view -> {
                    verdicts.onChecksums(request, view);
                    return CompletableFuture.completedFuture(CompareResponse.getDefaultInstance());
                });
    }

    @Override
    public void position(PositionRequest request, StreamObserver<PositionResponse> response) {
        serve(
                request.getClusterId(),
                response,
                view ->
                        CompletableFuture.completedFuture(
                                PositionResponse.newBuilder()
                                        .setMember(view.self())
                                        .setLeader(view.leader())
                                        .addAllVoters(view.voters())
                                        .setAppliedTerm(view.appliedTerm())
                                        .build()));
    }

    private <T> void serve(
            String callerClusterId,
            StreamObserver<T> response,
            Function<LocalMember.View, CompletableFuture<T>> handler) {
        UnaryCalls.serve(
                callerClusterId,
                clusterId,
                response,
                () ->
                        local.view()
                                .map(handler)
                                .orElseGet(() -> unavailable("the quorum is not running")));
    }

    private static <T> CompletableFuture<T> unavailable(String reason) {
        return CompletableFuture.failedFuture(new IllegalStateException(reason));
    }
}
