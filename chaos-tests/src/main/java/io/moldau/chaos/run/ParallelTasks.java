package io.moldau.chaos.run;

import java.util.ArrayList;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/// Runs a task for several nodes concurrently, because a starting node may need another node to
/// start too.
public final class ParallelTasks {
    private ParallelTasks() {}

    /// Returns after all tasks have completed.
    ///
    /// @throws RuntimeException the exception of the first failed task, after all tasks have
    ///   completed
    public static void forEach(Collection<Integer> ids, Consumer<Integer> task) {
        var failures = new ArrayList<RuntimeException>();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var tasks =
                    ids.stream()
                            .map(id -> CompletableFuture.runAsync(() -> task.accept(id), threads))
                            .toList();
            for (var future : tasks) {
                try {
                    future.join();
                } catch (CompletionException e) {
                    failures.add(e.getCause() instanceof RuntimeException cause ? cause : e);
                }
            }
        }
        if (!failures.isEmpty()) {
            throw failures.getFirst();
        }
    }
}
