package io.moldau.cli.records;

import io.moldau.cli.common.ExitStatus;
import io.moldau.cli.text.Words;
import java.io.PrintStream;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.consumer.Consumer;

/// On SIGINT or SIGTERM, lets a consumer commit and leave its group before the process exits.
///
/// Must be closed after the consumer.
public final class ConsumerShutdown implements AutoCloseable {
    private static final long TIMEOUT_MS = 3000;

    private final CountDownLatch closed = new CountDownLatch(1);
    private Thread hook;
    private volatile boolean requested;
    private volatile boolean hasFailed;
    private volatile Runnable report = () -> {};

    public void watch(Consumer<?, ?> consumer) {
        watch(consumer::wakeup);
    }

    /// @param wakeup interrupts the consumer's poll
    void watch(Runnable wakeup) {
        hook = new Thread(() -> Runtime.getRuntime().halt(onSignal(wakeup)), "stop-on-signal");
        Runtime.getRuntime().addShutdownHook(hook);
    }

    public boolean isRequested() {
        return requested;
    }

    /// Lets a signal report the records that were printed and that the group has not passed. The
    /// consumer's thread cannot, because it may be blocked in a write to a full pipe.
    public void reportRepeats(PrintStream err, LongSupplier uncommitted) {
        report =
                () -> {
                    long records = uncommitted.getAsLong();
                    if (records > 0) {
                        err.println(
                                "moldau: Stopped before the last printed records were committed, so the next run may repeat up to %s."
                                        .formatted(Words.count(records, "record")));
                    }
                };
    }

    /// Makes the exit status after a signal a failure.
    void onFailure() {
        hasFailed = true;
    }

    /// Returns the exit status.
    int onSignal(Runnable wakeup) {
        requested = true;
        wakeup.run();
        boolean inTime = false;
        try {
            // After the timeout, the group removes the member when its session expires.
            inTime = closed.await(TIMEOUT_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        report.run();
        return inTime && !hasFailed ? ExitStatus.OK : ExitStatus.FAILURE;
    }

    @Override
    public void close() {
        closed.countDown();
        try {
            if (hook != null) {
                Runtime.getRuntime().removeShutdownHook(hook);
            }
        } catch (IllegalStateException _) {
            // The hook is running and ends the process.
        }
    }
}
