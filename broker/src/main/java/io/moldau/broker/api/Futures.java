package io.moldau.broker.api;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/// Answers that become complete part by part.
final class Futures {
    /// For what takes longer than the event loop, or the thread that applies metadata, should be
    /// kept from others.
    static final Executor ASIDE = Thread::startVirtualThread;

    /// The most entries of a request that [#offloadIfMany] handles on the calling thread.
    private static final int INLINE_ENTRIES_MAX = 32;

    private Futures() {}

    /// Runs work whose cost per entry grows with the cluster's metadata. With many entries it runs
    /// on another thread, so that the event loop keeps serving other connections.
    static <T> CompletableFuture<T> offloadIfMany(
            int entries, Supplier<CompletableFuture<T>> work) {
        return entries <= INLINE_ENTRIES_MAX
                ? work.get()
                : CompletableFuture.completedFuture(work).thenComposeAsync(Supplier::get, ASIDE);
    }

    /// All results, in the order of `futures`.
    static <T> CompletableFuture<List<T>> inOrder(List<CompletableFuture<T>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new))
                .thenApply(_ -> futures.stream().map(CompletableFuture::join).toList());
    }
}
