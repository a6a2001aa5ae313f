package io.moldau.broker.partition.append;

import io.moldau.broker.shard.Shard;
import io.moldau.env.Clock;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// Requests that wait for a partition to reach an offset, the counterpart of Kafka's purgatory. A
/// produce waits until its records are committed or flushed, and DeleteRecords waits for the low
/// watermark.
///
/// Entries are queued in offset order, so advancing the offset examines only the head of the queue.
/// Confined to the partition's shard thread.
///
/// @param <R> the type of the result
public final class DelayedAcks<R> {
    /// How often a request that is past its timeout checks whether it now waits for a follower.
    private static final long RECHECK_NANOS = 100_000_000;

    private final Shard shard;
    private final Clock clock;
    private final R timeoutResult;
    private final LongPredicate awaitsOnlyOwnStep;

    /// Allocated by the first request, which a follower never receives.
    private @Nullable ArrayDeque<Entry<R>> queue;

    private long timerDeadlineNanos = Long.MAX_VALUE;

    private record Entry<R>(
            long endOffset, long addedNanos, long deadlineNanos, R result, Consumer<R> callback) {}

    /// @param timeoutResult the result for requests that time out
    /// @param awaitsOnlyOwnStep whether no follower keeps the partition from reaching an offset;
    ///   see [#OWN_STEP_TIMEOUT_MS_MIN]
    public DelayedAcks(Shard shard, Clock clock, R timeoutResult, LongPredicate awaitsOnlyOwnStep) {
        this.awaitsOnlyOwnStep = awaitsOnlyOwnStep;
        this.shard = shard;
        this.clock = clock;
        this.timeoutResult = timeoutResult;
    }

    public boolean isEmpty() {
        return queue == null || queue.isEmpty();
    }

    /// The timeout value for requests that wait indefinitely.
    static final int NO_TIMEOUT = Integer.MAX_VALUE;

    /// The least time for a step that waits for no follower, such as a write to the leader's disk.
    /// Kafka takes such steps before a request's timeout starts, or not at all, so they must
    /// succeed even with a timeout of 0.
    public static final int OWN_STEP_TIMEOUT_MS_MIN = 5_000;

    /// Passes `result` to `callback` once the partition reaches `endOffset`.
    public void add(long endOffset, int timeoutMs, R result, Consumer<R> callback) {
        shard.checkThread();
        long now = clock.monotonicNanos();
        long deadline = timeoutMs == NO_TIMEOUT ? Long.MAX_VALUE : now + timeoutMs * 1_000_000L;
        insert(new Entry<>(endOffset, now, deadline, result, callback));
        setTimer(deadline);
    }

    /// Only the retry of an earlier batch has a lower offset than the last entry.
    private void insert(Entry<R> entry) {
        if (queue == null) {
            queue = new ArrayDeque<>(0);
        }
        if (queue.isEmpty() || queue.getLast().endOffset <= entry.endOffset) {
            queue.add(entry);
            return;
        }
        var later = new ArrayDeque<Entry<R>>();
        while (!queue.isEmpty() && queue.getLast().endOffset > entry.endOffset) {
            later.addFirst(queue.removeLast());
        }
        queue.add(entry);
        queue.addAll(later);
    }

    /// Completes the requests at the head of the queue that wait for `offset` or less.
    public void advance(long offset) {
        if (queue == null) {
            return;
        }

        var first = queue.peek();
        while (first != null && first.endOffset <= offset) {
            queue.poll();
            first.callback.accept(first.result);
            first = queue.peek();
        }
    }

    /// Fails all waiting requests with `errorResult`.
    public void failAll(R errorResult) {
        shard.checkThread();
        if (queue == null) {
            return;
        }

        var failed = List.copyOf(queue);
        queue.clear();
        failed.forEach(entry -> entry.callback.accept(errorResult));
    }

    /// Sets the single timer that all entries share. Producers mostly use the same timeout, so the
    /// oldest entry usually expires first.
    private void setTimer(long deadlineNanos) {
        if (deadlineNanos < timerDeadlineNanos) {
            timerDeadlineNanos = deadlineNanos;
            long delayNanos = Math.max(0, deadlineNanos - clock.monotonicNanos());
            shard.schedule(delayNanos / 1_000_000 + 1, () -> onTimer(deadlineNanos));
        }
    }

    private void onTimer(long firedDeadlineNanos) {
        if (timerDeadlineNanos == firedDeadlineNanos) {
            timerDeadlineNanos = Long.MAX_VALUE;
        }
        long now = clock.monotonicNanos();
        var expired = queue.stream().filter(entry -> nextCheckNanos(entry, now) <= now).toList();
        if (!expired.isEmpty()) {
            queue.removeAll(expired);
            expired.forEach(entry -> entry.callback.accept(timeoutResult));
        }
        queue.stream()
                .mapToLong(entry -> nextCheckNanos(entry, now))
                .min()
                .ifPresent(this::setTimer);
    }

    /// Returns when the entry may expire next, which is not after `now` if it has expired.
    private long nextCheckNanos(Entry<R> entry, long now) {
        boolean isExtended =
                entry.deadlineNanos <= now
                        && now - entry.addedNanos < OWN_STEP_TIMEOUT_MS_MIN * 1_000_000L
                        && awaitsOnlyOwnStep.test(entry.endOffset);
        return isExtended ? now + RECHECK_NANOS : entry.deadlineNanos;
    }
}
