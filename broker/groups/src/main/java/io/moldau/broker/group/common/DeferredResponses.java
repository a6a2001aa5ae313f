package io.moldau.broker.group.common;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;

/// Responses that are held until the member changes that they report are saved, so that they remain
/// valid after a coordinator failover.
public final class DeferredResponses {
    private List<Deferred<?>> responses = new ArrayList<>();

    private record Deferred<T>(BooleanSupplier isSaved, T response, CompletableFuture<T> future) {
        void complete() {
            future.complete(response);
        }
    }

    /// Completes with the response once `isSaved` is true, which is tested now and after each save.
    public <T> CompletableFuture<T> when(BooleanSupplier isSaved, T response) {
        if (isSaved.getAsBoolean()) {
            return CompletableFuture.completedFuture(response);
        }
        var deferred = new Deferred<>(isSaved, response, new CompletableFuture<T>());
        responses.add(deferred);
        return deferred.future();
    }

    void completeSaved() {
        var saved = responses.stream().filter(each -> each.isSaved().getAsBoolean()).toList();
        responses.removeAll(saved);
        saved.forEach(Deferred::complete);
    }

    public void completeAll() {
        take().responses.forEach(Deferred::complete);
    }

    /// Fails all responses with a retriable error, because the outcome of the save is unknown.
    public void failWithUnknownOutcome() {
        fail(new CoordinatorNotAvailableException("The group's state could not be saved."));
    }

    public void fail(RuntimeException cause) {
        take().responses.forEach(deferred -> deferred.future().completeExceptionally(cause));
    }

    /// Moves all responses to a new instance, for a caller that saves the changes in another way.
    public DeferredResponses take() {
        var taken = new DeferredResponses();
        taken.responses = responses;
        responses = new ArrayList<>();
        return taken;
    }
}
