package io.moldau.broker.audit;

import io.moldau.env.Clock;
import io.moldau.env.RepetitionLimiter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Writes lines on its own thread. Unlike the writer of the node's log, it never makes a caller
/// wait, and it repeats a failed write. Thread-safe.
final class AuditWriter {
    private static final Logger LOGGER = LoggerFactory.getLogger(AuditWriter.class);
    private static final int BATCH_BYTES = 256 << 10;
    private static final long STALL_NANOS = Duration.ofSeconds(10).toNanos();

    private final RepetitionLimiter drops = new RepetitionLimiter(Clock.system());
    private final AuditDestination destination;
    private final LongFunction<byte[]> droppedNotice;
    private final long queuedBytesMax;
    private final long tickMs;
    private final Thread thread;

    /// A line stays in the queue until it is completely written.
    private final Queue<byte[]> queue = new ArrayDeque<>();

    private long queuedBytes;
    private long droppedLines;
    private long unreportedDrops;
    private boolean isClosed;
    private long waitingSinceNanos;

    /// Not null during an outage. Each has its own, so that its first failure is always logged.
    private volatile @Nullable RepetitionLimiter outage;

    /// @param tickMs the delay before a retry, and the longest idle time between calls of `onTick`
    AuditWriter(
            AuditDestination destination,
            LongFunction<byte[]> droppedNotice,
            long queuedBytesMax,
            long tickMs,
            Runnable onTick) {
        this.destination = destination;
        this.droppedNotice = droppedNotice;
        this.queuedBytesMax = queuedBytesMax;
        this.tickMs = tickMs;
        this.thread =
                Thread.ofPlatform().name("audit-log").daemon(true).unstarted(() -> run(onTick));
    }

    void start() {
        thread.start();
    }

    synchronized void write(byte[] line) {
        if (!isClosed && queuedBytes < queuedBytesMax) {
            enqueue(line);
            return;
        }
        droppedLines++;
        if (unreportedDrops++ == 0) {
            // The writer's thread may hang, and the node's log may be on the same disk.
            Thread.startVirtualThread(() ->
                    drops.event(
                                    LOGGER,
                                    Level.ERROR,
                                    "dropping audit log lines: they cannot be written in time; check the disk of audit.log.file",
                                    destination)
                            .log());
        }
    }

    synchronized long queuedLines() {
        return queue.size();
    }

    synchronized long droppedLines() {
        return droppedLines;
    }

    /// Returns true if the last write failed or the current one hangs.
    synchronized boolean isFailing() {
        return outage != null
                || (!queue.isEmpty() && System.nanoTime() - waitingSinceNanos >= STALL_NANOS);
    }

    private synchronized void enqueue(byte[] line) {
        if (queue.isEmpty()) {
            waitingSinceNanos = System.nanoTime();
        }
        queue.add(line);
        queuedBytes += line.length;
        notifyAll();
    }

    private void run(Runnable onTick) {
        try {
            while (awaitWork()) {
                onTick.run();
                var batch = nextBatch();
                if (batch.hasRemaining() && !append(batch)) {
                    Thread.sleep(tickMs);
                }
            }
            destination.close();
        } catch (IOException failure) {
            LOGGER.atWarn().addKeyValue("reason", failure).log("failed to close the audit log");
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Returns false when the writer is closed and all lines are written.
    @SuppressWarnings("WaitNotInLoop") // An early return is an additional tick.
    private synchronized boolean awaitWork() throws InterruptedException {
        if (queue.isEmpty() && !isClosed) {
            wait(tickMs);
        }
        return !queue.isEmpty() || !isClosed;
    }

    private synchronized ByteBuffer nextBatch() {
        var batch = ByteBuffer.allocate((int) Math.min(queuedBytes, BATCH_BYTES));
        for (var line : queue) {
            if (line.length > batch.remaining()) {
                break;
            }
            batch.put(line);
        }
        return batch.flip();
    }

    private boolean append(ByteBuffer batch) {
        try {
            destination.append(batch);
            if (isFailing()) {
                outage = null;
                LOGGER.info("the audit log is being written again");
            }
            return true;
        } catch (IOException failure) {
            if (!batch.hasRemaining()) {
                // The sync failed, which is how NFS reports a full disk. Any line may be lost.
                batch.rewind();
            }
            if (outage == null) {
                outage = new RepetitionLimiter(Clock.system());
            }
            outage.event(
                            LOGGER,
                            Level.ERROR,
                            "failed to write the audit log; retrying. Check the disk and the permissions of audit.log.file",
                            destination)
                    .addKeyValue("reason", failure)
                    .log();
            return false;
        } finally {
            onWritten(batch.position());
        }
    }

    private synchronized void onWritten(int bytes) {
        waitingSinceNanos = System.nanoTime();
        int remaining = bytes;
        while (!queue.isEmpty() && queue.element().length <= remaining) {
            int length = queue.remove().length;
            remaining -= length;
            queuedBytes -= length;
        }
        if (unreportedDrops > 0 && queuedBytes < queuedBytesMax) {
            enqueue(droppedNotice.apply(unreportedDrops));
            unreportedDrops = 0;
        }
    }

    /// Waits for the queued lines, and reports in the node's log how many remain.
    void close(Duration timeout) {
        synchronized (this) {
            isClosed = true;
            notifyAll();
        }
        try {
            if (thread.join(timeout)) {
                return;
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        LOGGER.atError()
                .addKeyValue("count", queuedLines())
                .addKeyValue("dropped", droppedLines())
                .log(
                        "audit log lines were not written before the shutdown; check the disk of audit.log.file");
        // An interrupt closes the thread's channel, which waits for a write that hangs.
        Thread.ofPlatform().name("audit-log-stop").daemon(true).start(thread::interrupt);
    }
}
