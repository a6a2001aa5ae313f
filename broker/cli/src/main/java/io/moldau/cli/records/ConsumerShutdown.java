package io.moldau.cli.records;

import io.moldau.cli.common.ExitStatus;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.Consumer;

/// On SIGINT or SIGTERM, lets a consumer commit and leave its group before the process exits.
///
/// Must be closed after the consumer.
public final class ConsumerShutdown implements AutoCloseable {
    private static final long TIMEOUT_MS = 3000;

    private final CountDownLatch closed = new CountDownLatch(1);
    private Thread hook;
    private volatile boolean requested;

    public void watch(Consumer<?, ?> consumer) {
        watch(consumer::wakeup);
    }

    /// @param wakeup interrupts the consumer's poll
    void watch(Runnable wakeup) {
        hook = new Thread(() -> onSignal(wakeup), "stop-on-signal");
        Runtime.getRuntime().addShutdownHook(hook);
    }

    public boolean isRequested() {
        return requested;
    }

    private void onSignal(Runnable wakeup) {
        requested = true;
        wakeup.run();
        try {
            // After the timeout, the group removes the member when its session expires.
            boolean inTime = closed.await(TIMEOUT_MS, TimeUnit.MILLISECONDS);
            Runtime.getRuntime().halt(inTime ? ExitStatus.OK : ExitStatus.FAILURE);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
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
