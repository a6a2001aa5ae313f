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
final class BatchingAppender implements EntryAppender {
    /// The maximum number of entries in flight, used only if many bytes are waiting.
    private static final int IN_FLIGHT_ENTRIES_MAX = 4;

    private static final int PIPELINING_THRESHOLD_BYTES = 128 * 1024;
    private static final int MAX_BYTES = 900 * 1024;

    /// Submitters have timed out their appends by then.
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long TICK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// The appender does not linger if the previous entry took less than this.
    private static final long SLOW_ENTRY_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private static final long LINGER_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(2);

    private record Waiting(ByteString content, CompletableFuture<Long> index) {}

    private record Sent(CompletableFuture<Long> result, long startNanos) {}

    private final EntryAppender log;
    private final LongSupplier commitIndex;
    private final Runnable onIdle;
    private final AtomicInteger sending = new AtomicInteger();

    // Guarded by this object's lock.
    private final Queue<Waiting> waiting = new ArrayDeque<>();
    private long waitingBytes;
    private int inFlight;
    private boolean commitMarkerDue;
    private boolean tickScheduled;
    private final Set<Sent> entries = new HashSet<>();
    private int lastCount;
    private long lastNanos;
    private boolean lingering;
    private long round;

    /// @param log appends to this node's own log
    /// @param commitIndex returns the commit index
    /// @param onIdle runs when an entry has been applied and no other entry is in flight
    BatchingAppender(EntryAppender log, LongSupplier commitIndex, Runnable onIdle) {
        this.log = log;
        this.commitIndex = commitIndex;
        this.onIdle = onIdle;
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
            for (var group = next(); group != null; group = next()) {
                send(group);
            }
            seen = sending.addAndGet(-seen);
        } while (seen > 0);
    }

    private synchronized @Nullable List<Waiting> next() {
        int allowed = waitingBytes >= PIPELINING_THRESHOLD_BYTES ? IN_FLIGHT_ENTRIES_MAX : 1;
        if (waiting.isEmpty() || inFlight >= allowed || shouldLinger()) {
            return null;
        }
        var group = new ArrayList<Waiting>();
        int bytes = 0;
        for (var first = waiting.peek(); first != null; first = waiting.peek()) {
            bytes += first.content().size() + SubmissionBatch.LENGTH_BYTES;
            if (!group.isEmpty() && bytes > MAX_BYTES) {
                break;
            }
            group.add(first);
            waiting.remove();
            waitingBytes -= first.content().size();
        }
        inFlight++;
        lastCount = group.size();
        lingering = false;
        round++;
        return group;
    }

    private boolean shouldLinger() {
        if (lingering) {
            return waiting.size() < lastCount && waitingBytes < PIPELINING_THRESHOLD_BYTES;
        }
        if (waiting.size() >= lastCount || lastNanos < SLOW_ENTRY_NANOS) {
            return false;
        }
        lingering = true;
        long lingerRound = round;
        long nanos = Math.min(lastNanos / 4, LINGER_NANOS_MAX);
        schedule("quorum-patience", nanos, () -> onLingerExpired(lingerRound));
        return true;
    }

    private void onLingerExpired(long lingerRound) {
        synchronized (this) {
            if (round != lingerRound) {
                return; // The batches have already been sent.
            }
            lingering = false;
            lastCount = 0;
        }
        sendAll();
    }

    private void send(List<Waiting> group) {
        var batches = group.stream().map(Waiting::content).toList();
        var entry = Message.valueOf(SubmissionBatch.entry(commitIndex.getAsLong(), batches));
        long startNanos = System.nanoTime();
        var result = log.append(entry);
        var sent = new Sent(result, startNanos);
        synchronized (this) {
            entries.add(sent);
            scheduleTick();
        }
        var _ =
                result.whenComplete((index, failure) -> {
                    recordCompletion(sent);
                    completeBatches(group, index, failure);
                });
    }

    private synchronized void recordCompletion(Sent sent) {
        entries.remove(sent);
        inFlight--;
        check(inFlight >= 0, "a log entry completed twice");
        lastNanos = System.nanoTime() - sent.startNanos();
    }

    private void completeBatches(
            List<Waiting> group, @Nullable Long index, @Nullable Throwable failure) {
        synchronized (this) {
            commitMarkerDue = failure == null && !group.isEmpty();
        }
        for (var each : group) {
            if (failure == null) {
                each.index().complete(index);
            } else {
                each.index().completeExceptionally(failure);
            }
        }
        sendAll();
        if (failure == null && isIdle()) {
            onIdle.run();
        }
    }

    private synchronized boolean isIdle() {
        return inFlight == 0;
    }

    /// Schedules at most one timer per second, regardless of the number of entries.
    private synchronized void scheduleTick() {
        if (!tickScheduled) {
            tickScheduled = true;
            schedule("quorum-tick", TICK_NANOS, this::tick);
        }
    }

    private void tick() {
        var expired = new ArrayList<Sent>();
        boolean idleNow;
        synchronized (this) {
            tickScheduled = false;
            long now = System.nanoTime();
            for (var sent : entries) {
                if (now - sent.startNanos() > TIMEOUT_NANOS) {
                    expired.add(sent);
                }
            }
            idleNow = inFlight == 0;
            if (!idleNow) {
                scheduleTick();
            }
        }
        expired.forEach(sent ->
                sent.result()
                        .completeExceptionally(
                                new QuorumUnavailableException(
                                        "timed out waiting for a majority to acknowledge the"
                                                + " entry")));
        if (idleNow) {
            appendCommitMarker();
        }
    }

    /// Appends a commit marker, unless an entry is in flight: that entry will request its own
    /// marker.
    private void appendCommitMarker() {
        synchronized (this) {
            if (!commitMarkerDue || inFlight > 0) {
                return;
            }
            commitMarkerDue = false;
            inFlight++;
        }
        send(List.of());
    }

    private static void schedule(String name, long nanos, Runnable task) {
        CompletableFuture.delayedExecutor(
                        nanos,
                        TimeUnit.NANOSECONDS,
                        due -> Thread.ofVirtual().name(name).start(due))
                .execute(task);
    }
}
