package io.moldau.quorum;

import static io.moldau.env.Invariant.check;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/// Group commit on the quorum leader. Batches that arrive while an entry is being replicated are
/// combined into the next entry, regardless of the node that sent them. Whatever its size, an entry
/// costs every node a write, a sync and about a dozen thread switches.
///
/// Callers that receive their responses together send their next requests at slightly different
/// times. If entries are slow, the next entry therefore lingers briefly until as many batches are
/// waiting as the previous entry contained. Only one entry is in flight unless many bytes are
/// waiting.
///
/// Shortly after the last entry, an empty entry (a commit marker) records that all earlier entries
/// are committed.
///
/// This class has no thread. The thread that appends a batch or completes an entry sends what is
/// ready, one thread at a time, which preserves the order.
final class GatheredLog implements Route {
    /// The maximum number of entries in flight, used only if many bytes are waiting.
    private static final int DEPTH = 4;

    private static final int MUCH_BYTES = 128 * 1024;
    private static final int MAX_BYTES = 900 * 1024;

    /// Submitters have timed out their appends by then.
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long TICK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// The appender does not linger if the previous entry took less than this.
    private static final long LONG_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private static final long PATIENCE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(2);

    private record Waiting(ByteString content, CompletableFuture<Long> index) {}

    private record Sent(CompletableFuture<Long> end, long beganNanos) {}

    private final Route log;
    private final LongSupplier committed;
    private final Runnable idle;
    private final AtomicInteger sending = new AtomicInteger();

    // Guarded by this object's lock.
    private final Queue<Waiting> waiting = new ArrayDeque<>();
    private long waitingBytes;
    private int underWay;
    private boolean noteDue;
    private boolean tickScheduled;
    private final Set<Sent> entries = new HashSet<>();
    private int lastCount;
    private long lastNanos;
    private boolean patient;
    private long round;

    /// @param log appends to this node's own log
    /// @param committed returns the commit index
    /// @param idle runs when an entry has been applied and no other entry is in flight
    GatheredLog(Route log, LongSupplier committed, Runnable idle) {
        this.log = log;
        this.committed = committed;
        this.idle = idle;
    }

    @Override
    public CompletableFuture<Long> append(Message entry) {
        var content = entry.getContent();
        var index = new CompletableFuture<Long>();
        synchronized (this) {
            waiting.add(new Waiting(content, index));
            waitingBytes += content.size();
        }
        sendAll();
        return index;
    }

    private void sendAll() {
        int seen = sending.incrementAndGet();
        if (seen > 1) {
            return; // The thread that is sending will run another pass.
        }
        do {
            for (var together = next(); together != null; together = next()) {
                send(together);
            }
            seen = sending.addAndGet(-seen);
        } while (seen > 0);
    }

    private synchronized @Nullable List<Waiting> next() {
        int allowed = waitingBytes >= MUCH_BYTES ? DEPTH : 1;
        if (waiting.isEmpty() || underWay >= allowed || awaitsMore()) {
            return null;
        }
        var together = new ArrayList<Waiting>();
        int bytes = 0;
        for (var first = waiting.peek(); first != null; first = waiting.peek()) {
            bytes += first.content().size() + Batch.LENGTH_BYTES;
            if (!together.isEmpty() && bytes > MAX_BYTES) {
                break;
            }
            together.add(first);
            waiting.remove();
            waitingBytes -= first.content().size();
        }
        underWay++;
        lastCount = together.size();
        patient = false;
        round++;
        return together;
    }

    private boolean awaitsMore() {
        if (patient) {
            return waiting.size() < lastCount && waitingBytes < MUCH_BYTES;
        }
        if (waiting.size() >= lastCount || lastNanos < LONG_NANOS) {
            return false;
        }
        patient = true;
        long waitingFor = round;
        long nanos = Math.min(lastNanos / 4, PATIENCE_NANOS_MAX);
        later("quorum-patience", nanos, () -> sendWhatIsThere(waitingFor));
        return true;
    }

    private void sendWhatIsThere(long waitedFor) {
        synchronized (this) {
            if (round != waitedFor) {
                return; // The batches have already been sent.
            }
            patient = false;
            lastCount = 0;
        }
        sendAll();
    }

    private void send(List<Waiting> together) {
        var batches = together.stream().map(Waiting::content).toList();
        var entry = Message.valueOf(Batch.entry(committed.getAsLong(), batches));
        long beganNanos = System.nanoTime();
        var end = log.append(entry);
        var sent = new Sent(end, beganNanos);
        synchronized (this) {
            entries.add(sent);
            tickLater();
        }
        var _ =
                end.whenComplete((index, failure) -> {
                    took(sent);
                    ended(together, index, failure);
                });
    }

    private synchronized void took(Sent sent) {
        entries.remove(sent);
        underWay--;
        check(underWay >= 0, "a log entry completed twice");
        lastNanos = System.nanoTime() - sent.beganNanos();
    }

    private void ended(List<Waiting> together, @Nullable Long index, @Nullable Throwable failure) {
        synchronized (this) {
            noteDue = failure == null && !together.isEmpty();
        }
        for (var each : together) {
            if (failure == null) {
                each.index().complete(index);
            } else {
                each.index().completeExceptionally(failure);
            }
        }
        sendAll();
        if (failure == null && isIdle()) {
            idle.run();
        }
    }

    private synchronized boolean isIdle() {
        return underWay == 0;
    }

    /// Schedules at most one timer per second, regardless of the number of entries.
    private synchronized void tickLater() {
        if (!tickScheduled) {
            tickScheduled = true;
            later("quorum-tick", TICK_NANOS, this::tick);
        }
    }

    private void tick() {
        var late = new ArrayList<Sent>();
        boolean idleNow;
        synchronized (this) {
            tickScheduled = false;
            long now = System.nanoTime();
            for (var sent : entries) {
                if (now - sent.beganNanos() > TIMEOUT_NANOS) {
                    late.add(sent);
                }
            }
            idleNow = underWay == 0;
            if (!idleNow) {
                tickLater();
            }
        }
        late.forEach(sent ->
                sent.end()
                        .completeExceptionally(
                                new QuorumUnavailableException("timed out waiting for a majority to acknowledge the entry")));
        if (idleNow) {
            note();
        }
    }

    /// Appends a commit marker, unless an entry is in flight: that entry will request its own
    /// marker.
    private void note() {
        synchronized (this) {
            if (!noteDue || underWay > 0) {
                return;
            }
            noteDue = false;
            underWay++;
        }
        send(List.of());
    }

    private static void later(String name, long nanos, Runnable task) {
        CompletableFuture.delayedExecutor(
                        nanos,
                        TimeUnit.NANOSECONDS,
                        due -> Thread.ofVirtual().name(name).start(due))
                .execute(task);
    }
}
