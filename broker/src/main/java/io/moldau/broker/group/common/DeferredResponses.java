package io.moldau.broker.group.common;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;

/// Responses that are held until the member changes that they report are saved, so that they remain
/// valid after a coordinator failover.
public final class DeferredResponses {
    private List<Deferred<?>> responses = new ArrayList<>();

    /// @param memberIds the members whose addition, change or removal must be saved first
    private record Deferred<T>(
            Collection<String> memberIds, T response, CompletableFuture<T> future) {
        void complete() {
            future.complete(response);
        }
    }

    public <T> CompletableFuture<T> add(Collection<String> memberIds, T response) {
        var deferred = new Deferred<>(memberIds, response, new CompletableFuture<T>());
        responses.add(deferred);
        return deferred.future();
    }

    /// Completes the responses whose members are all saved.
    public void completeSaved(Predicate<String> isSaved) {
        var saved =
                responses.stream()
                        .filter(deferred -> deferred.memberIds().stream().allMatch(isSaved))
                        .toList();
        responses.removeAll(saved);
        saved.forEach(Deferred::complete);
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
