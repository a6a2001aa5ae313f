package io.moldau.broker.logging;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/// Writes lines on its own thread, so that a hung disk or a full pipe does not stop the threads
/// that log. Thread-safe.
///
/// A caller waits for its line, so that the process can halt right after it. Once such a wait has
/// timed out, no caller waits until all queued lines are written.
final class LogWriter {
    private final Consumer<byte[]> stream;
    private final LongFunction<byte[]> droppedNotice;
    private final long waitNanosMax;
    private final long queuedBytesMax;

    /// The first line stays in the queue while it is being written.
    private final Queue<byte[]> queue = new ArrayDeque<>();

    private long queuedBytes;
    private long writtenLines;
    private long droppedLines;
    private boolean isBehind;

    /// @param droppedNotice returns the line that reports a number of dropped lines
    LogWriter(
            Consumer<byte[]> stream,
            LongFunction<byte[]> droppedNotice,
            long waitMsMax,
            long queuedBytesMax) {
        this.stream = stream;
        this.droppedNotice = droppedNotice;
        this.waitNanosMax = TimeUnit.MILLISECONDS.toNanos(waitMsMax);
        this.queuedBytesMax = queuedBytesMax;
    }

    /// Starts the thread, which runs until it is interrupted.
    Thread start() {
        return Thread.ofPlatform().name("log-writer").daemon(true).start(this::run);
    }

    synchronized void write(byte[] line) {
        if (queuedBytes >= queuedBytesMax) {
            droppedLines++;
            return;
        }
        enqueue(line);
        notifyAll();
        long position = writtenLines + queue.size();
        long deadlineNanos = System.nanoTime() + waitNanosMax;
        boolean wasInterrupted = false;
        while (writtenLines < position && !isBehind) {
            long remainingNanos = deadlineNanos - System.nanoTime();
            isBehind = remainingNanos <= 0;
            try {
                TimeUnit.NANOSECONDS.timedWait(this, remainingNanos);
            } catch (InterruptedException _) {
                wasInterrupted = true;
            }
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void enqueue(byte[] line) {
        queue.add(line);
        queuedBytes += line.length;
    }

    private void run() {
        try {
            while (true) {
                stream.accept(awaitLine());
                onWritten();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized byte[] awaitLine() throws InterruptedException {
        while (queue.isEmpty()) {
            wait();
        }
        return queue.element();
    }

    private synchronized void onWritten() {
        queuedBytes -= queue.remove().length;
        writtenLines++;
        if (droppedLines > 0 && queuedBytes <= queuedBytesMax / 2) {
            enqueue(droppedNotice.apply(droppedLines));
            droppedLines = 0;
        }
        isBehind &= !queue.isEmpty();
        notifyAll();
    }
}
