package io.moldau.peer;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Adapts gRPC calls that have one request and one response to futures.
public final class UnaryCalls {
    private UnaryCalls() {}

    /// @param method starts the call with the given observer
    public static <T> CompletableFuture<T> call(Consumer<StreamObserver<T>> method) {
        var response = new CompletableFuture<T>();
        method.accept(
                new StreamObserver<>() {
                    @Override
                    public void onNext(T value) {
                        response.complete(value);
                    }

                    @Override
                    public void onError(Throwable failure) {
                        response.completeExceptionally(failure);
                    }

                    @Override
                    public void onCompleted() {
                        if (!response.isDone()) {
                            response.completeExceptionally(
                                    new IllegalStateException("the node sent no response"));
                        }
                    }
                });
        return response;
    }

    /// Responds with the result of `handler`, unless the caller belongs to another cluster.
    public static <T> void serve(
            String callerClusterId,
            String ownClusterId,
            StreamObserver<T> observer,
            Supplier<CompletableFuture<T>> handler) {
        if (!callerClusterId.equals(ownClusterId)) {
            observer.onError(
                    Status.PERMISSION_DENIED
                            .withDescription(
                                    "cluster id mismatch: this node belongs to cluster "
                                            + ownClusterId)
                            .asRuntimeException());
            return;
        }
        var _ =
                start(handler)
                        .whenComplete((response, failure) -> {
                            if (failure == null) {
                                observer.onNext(response);
                                observer.onCompleted();
                            } else {
                                observer.onError(
                                        Status.UNAVAILABLE.withCause(failure).asRuntimeException());
                            }
                        });
    }

    /// Returns a failed future if the handler's executor has stopped, as it does during shutdown.
    private static <T> CompletableFuture<T> start(Supplier<CompletableFuture<T>> handler) {
        try {
            return handler.get();
        } catch (RejectedExecutionException stopped) {
            return CompletableFuture.failedFuture(stopped);
        }
    }
}
