package io.moldau.broker.group;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;

/// Responses that are held until the member changes that they report are saved, so that they remain
/// valid after a coordinator failover.
final class UntoldAnswers {
    private List<Untold<?>> all = new ArrayList<>();

    /// @param about the members whose addition, change or removal must be saved first
    private record Untold<T>(Collection<String> about, T answer, CompletableFuture<T> told) {
        void complete() {
            told.complete(answer);
        }
    }

    <T> CompletableFuture<T> add(Collection<String> about, T answer) {
        var untold = new Untold<>(about, answer, new CompletableFuture<T>());
        all.add(untold);
        return untold.told();
    }

    /// Completes the responses whose members are all saved.
    void tell(Predicate<String> isSaved) {
        var saved = all.stream().filter(one -> one.about().stream().allMatch(isSaved)).toList();
        all.removeAll(saved);
        saved.forEach(Untold::complete);
    }

    /// Fails all responses with a retriable error, because the outcome of the save is unknown.
    void failUnknown() {
        fail(new CoordinatorNotAvailableException("The group's state could not be saved."));
    }

    void fail(RuntimeException why) {
        take().all.forEach(one -> one.told().completeExceptionally(why));
    }

    /// Moves all responses to a new instance, for a caller that saves the changes in another way.
    UntoldAnswers take() {
        var taken = new UntoldAnswers();
        taken.all = all;
        all = new ArrayList<>();
        return taken;
    }
}
