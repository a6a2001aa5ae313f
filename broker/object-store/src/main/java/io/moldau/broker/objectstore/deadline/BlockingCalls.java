package io.moldau.broker.objectstore.deadline;

import io.moldau.env.Clock;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// Runs each call on another thread, so that its caller can abandon it when it makes no progress.
/// Thread-safe.
///
/// An abandoned call keeps its thread until the system returns. While [#ABANDONED_MAX] do, further
/// calls fail at once, so there are at most that many threads besides one for each caller.
public final class BlockingCalls implements AutoCloseable {
    public static final int ABANDONED_MAX = 16;
    private static final long CLOSE_TIMEOUT_MS = 5_000;

    public interface Action<T> {
        T run(Call call) throws IOException;
    }

    public interface Step {
        void run() throws IOException;
    }

    /// A call made no progress for the timeout, or earlier calls still make none.
    public static final class StalledException extends IOException {
        private static final long serialVersionUID = 1;

        private StalledException(String message) {
            super(message);
        }
    }

    private final long timeoutMs;
    private final ExecutorService threads;
    private final Map<Call, CompletableFuture<?>> awaited = new ConcurrentHashMap<>();
    private final AtomicInteger abandoned = new AtomicInteger();

    public BlockingCalls(String threadName, long timeoutMs) {
        this.timeoutMs = timeoutMs;
        this.threads =
                Executors.newCachedThreadPool(
                        Thread.ofPlatform().name(threadName + "-", 0).daemon(true).factory());
    }

    /// @throws IOException that of the action, a [StalledException], or an `InterruptedIOException`
    ///   after an interrupt or [#close]
    public <T> T run(Action<T> action) throws IOException {
        if (abandoned.get() >= ABANDONED_MAX) {
            throw new StalledException(
                    "%s earlier calls have not returned".formatted(ABANDONED_MAX));
        }
        var call = new Call();
        var result = new CompletableFuture<T>();
        awaited.put(call, result);
        try {
            threads.execute(() -> call.execute(action, result));
            return await(call, result);
        } catch (RejectedExecutionException closed) {
            throw closedException();
        } finally {
            awaited.remove(call);
            call.abandon();
        }
    }

    private <T> T await(Call call, CompletableFuture<T> result) throws IOException {
        while (true) {
            try {
                return result.get(call.dueMs - Clock.system().monotonicMs(), TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                if (call.isOverdue()) {
                    throw new StalledException(
                            "there was no progress for %s ms".formatted(timeoutMs));
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("the thread was interrupted");
            } catch (ExecutionException e) {
                switch (e.getCause()) {
                    case IOException failure -> throw failure;
                    case Error failure -> throw failure;
                    default -> throw (RuntimeException) e.getCause();
                }
            }
        }
    }

    /// Fails the calls in progress, and lets them clean up unless a call is known to hang.
    @Override
    public void close() {
        boolean hangs = abandoned.get() >= ABANDONED_MAX;
        threads.shutdown();
        awaited.values().forEach(result -> result.completeExceptionally(closedException()));
        try {
            var _ =
                    threads.awaitTermination(
                            hangs ? 0 : Math.min(timeoutMs, CLOSE_TIMEOUT_MS),
                            TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static IOException closedException() {
        return new InterruptedIOException("the store is closed");
    }

    /// One call, as its action sees it. Each method throws if the caller has abandoned it.
    public final class Call {
        private volatile long dueMs = Clock.system().monotonicMs() + timeoutMs;
        private @Nullable Thread thread;
        private boolean isAbandoned;
        private boolean isInterruptible;

        private Call() {}

        /// Restarts the timeout.
        public void progress() throws IOException {
            allow(1);
        }

        /// Gives the next step a multiple of the timeout.
        public synchronized void allow(long timeouts) throws IOException {
            if (isAbandoned) {
                throw new InterruptedIOException("the call was abandoned");
            }
            dueMs = Clock.system().monotonicMs() + timeouts * timeoutMs;
        }

        /// Runs a step that uses an object of the caller, which does not return meanwhile.
        public synchronized void withCaller(Step step) throws IOException {
            progress();
            step.run();
            progress();
        }

        /// Lets the caller interrupt the action when it abandons it. Not for an action that uses a
        /// file channel: the interrupt would wait for the channel's hung call.
        public synchronized void allowInterrupt() {
            isInterruptible = true;
        }

        /// Waits for a step of [#withCaller], whose time does not count.
        private synchronized boolean isOverdue() {
            return Clock.system().monotonicMs() >= dueMs;
        }

        private <T> void execute(Action<T> action, CompletableFuture<T> result) {
            synchronized (this) {
                if (isAbandoned) {
                    return;
                }
                thread = Thread.currentThread();
            }
            try {
                T value;
                try {
                    value = action.run(this);
                } finally {
                    end();
                }
                result.complete(value);
            } catch (IOException | RuntimeException | Error e) {
                result.completeExceptionally(e);
            }
        }

        private synchronized void end() {
            thread = null;
            if (isAbandoned) {
                abandoned.decrementAndGet();
            }
        }

        private synchronized void abandon() {
            isAbandoned = true;
            if (thread != null) {
                abandoned.incrementAndGet();
                if (isInterruptible) {
                    thread.interrupt();
                }
            }
        }
    }
}
