package io.moldau.chaos.harness;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Records the threads of this process that end with an exception, until it is closed. A run whose
/// client or probe has ended would otherwise pass with fewer checks.
@NullMarked
final class ThreadFailures implements AutoCloseable {
    private final Thread.@Nullable UncaughtExceptionHandler previous =
            Thread.getDefaultUncaughtExceptionHandler();
    private final BlockingQueue<String> problems = new LinkedBlockingQueue<>();

    ThreadFailures() {
        Thread.setDefaultUncaughtExceptionHandler(this::record);
    }

    private void record(Thread thread, Throwable failure) {
        var trace = new StringWriter();
        failure.printStackTrace(new PrintWriter(trace));
        problems.add(
                "the run's own thread %s failed, so its checks are missing: %s"
                        .formatted(thread.getName(), trace.toString().strip()));
    }

    /// Returns the failures since the last call.
    List<String> takeProblems() {
        var taken = new ArrayList<String>();
        problems.drainTo(taken);
        return taken;
    }

    @Override
    public void close() {
        Thread.setDefaultUncaughtExceptionHandler(previous);
    }
}
