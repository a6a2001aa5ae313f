package io.moldau.quorum;

import static io.moldau.env.Invariant.check;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.CommandCodec;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.Outcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Submits this node's commands to the leader's log in order. Commands that wait at the same time
/// form one batch, and some are combined into one command ([JointSubmissions]).
///
/// A few batches are in flight at a time ([#window]), so the next one fills while the disk syncs.
/// If one fails, the submitter waits for all in-flight batches and then resends them in order to
/// the current leader; [AppliedBatches] discards duplicates. The submitter learns the outcome of a
/// batch and its commands when this node applies it.
///
/// This class has no thread. The thread that submits a command or completes a batch sends what is
/// ready, one thread at a time ([#pump()]), which preserves the order.
final class Submitter {
    /// The maximum number of batches in flight.
    private static final int DEPTH = 4;

    private static final int MAX_COMMANDS = 1000;
    private static final int MAX_BATCH_BYTES = 900 * 1024;

    /// Leaves space in the entry for Ratis's fields and the batch header.
    static final int MAX_COMMAND_BYTES = RatisSettings.MAX_ENTRY_BYTES - 64 * 1024;

    static final int MAX_LARGE_COMMAND_BYTES = RatisSettings.MAX_LARGE_ENTRY_BYTES - 64 * 1024;

    private static final long PATIENCE_MS = 10_000;
    private static final long APPEND_TIMEOUT_MS = 5_000;
    private static final long RETRY_MS = 20;
    private static final long TICK_MS = 250;

    /// Completes the future of an append whose response is no longer needed, because this node has
    /// seen the batch in the log.
    private static final long DECIDED = -1;

    private final long id = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
    private final Supplier<@Nullable Route> routes;
    private final IntSupplier featureLevel;
    private final Queue<Submission> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicInteger pumping = new AtomicInteger();
    private final AtomicBoolean ticking = new AtomicBoolean();
    private final CommitTimes commitTimes = new CommitTimes();
    private volatile @Nullable String stopped;

    // Guarded by this object's lock.
    private final Deque<Batch> window = new ArrayDeque<>();
    private long lastSequence;
    private int underWay;
    private boolean broken;
    private long resumeNanos = System.nanoTime();

    /// @param routes returns the appender for the leader's log, or `null` while there is no leader
    /// @param featureLevel returns the finalized feature level
    Submitter(Supplier<@Nullable Route> routes, IntSupplier featureLevel) {
        this.routes = routes;
        this.featureLevel = featureLevel;
    }

    CompletableFuture<Outcome> submit(MetadataCommand asked) {
        var command = CommandCodec.formOf(asked, featureLevel.getAsInt());
        var encoded = CommandCodec.encode(command);
        int maxBytes =
                featureLevel.getAsInt() >= ClusterImage.LARGE_COMMANDS_LEVEL
                        ? MAX_LARGE_COMMAND_BYTES
                        : MAX_COMMAND_BYTES;
        if (encoded.getSerializedSize() > maxBytes) {
            return CompletableFuture.completedFuture(
                    new Outcome.Refused(
                            Errors.MESSAGE_TOO_LARGE,
                            "The change has %s bytes, more than the metadata log's limit of %s."
                                    .formatted(encoded.getSerializedSize(), maxBytes)));
        }
        return enqueue(new Submission(command, encoded, new CompletableFuture<>(), deadline()));
    }

    /// Completes once this node has applied everything that any node acknowledged before this call.
    /// It appends a batch of its own and waits until that is applied.
    CompletableFuture<Outcome> barrier() {
        return enqueue(new Submission(null, null, new CompletableFuture<>(), deadline()));
    }

    CommitTimes commitTimes() {
        return commitTimes;
    }

    private static long deadline() {
        return System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(PATIENCE_MS);
    }

    private CompletableFuture<Outcome> enqueue(Submission submission) {
        waiting.add(submission);
        pump();
        return submission.future();
    }

    /// Fails all queued, in-flight and future submissions.
    void stop(String reason) {
        stopped = reason;
        List<Batch> left;
        synchronized (this) {
            left = List.copyOf(window);
            left.forEach(this::settled);
            window.clear();
        }
        left.forEach(batch -> batch.fail(new QuorumUnavailableException(reason)));
        pump();
    }

    /// Sends all batches that are ready. Must also be called when the leader may have changed.
    void pump() {
        int seen = pumping.incrementAndGet();
        if (seen > 1) {
            return; // The thread that is pumping will run another pass.
        }
        do {
            sendAll();
            seen = pumping.addAndGet(-seen);
        } while (seen > 0);
    }

    private void sendAll() {
        if (stopped != null) {
            failWaiting();
            return;
        }
        var route = routes.get();
        if (route != null) {
            for (var batch = next(); batch != null; batch = next()) {
                send(batch, route);
            }
        }
        keepTicking();
    }

    private void failWaiting() {
        for (var next = waiting.poll(); next != null; next = waiting.poll()) {
            next.fail(new QuorumUnavailableException(String.valueOf(stopped)));
        }
    }

    private synchronized @Nullable Batch next() {
        if (broken) {
            if (underWay > 0 || System.nanoTime() < resumeNanos) {
                return null;
            }
            broken = false;
            window.forEach(Batch::unsent);
        }
        var batch = unsent();
        if (batch == null && window.size() < DEPTH && !waiting.isEmpty()) {
            batch = new Batch(id, ++lastSequence, take());
            check(
                    window.isEmpty() || window.getLast().sequence() == lastSequence - 1,
                    "batch %s does not follow the previous batch",
                    lastSequence);
            window.add(batch);
        }
        if (batch != null) {
            batch.sent(System.nanoTime());
            underWay++;
        }
        return batch;
    }

    private @Nullable Batch unsent() {
        for (var batch : window) {
            if (!batch.isSent()) {
                return batch;
            }
        }
        return null;
    }

    private List<Submission> take() {
        var taken = new ArrayList<Submission>();
        int bytes = 0;
        for (var next = waiting.peek(); next != null; next = waiting.peek()) {
            bytes += next.bytes();
            if (!taken.isEmpty() && (bytes > MAX_BATCH_BYTES || taken.size() == MAX_COMMANDS)) {
                break;
            }
            taken.add(next);
            waiting.remove();
        }
        return CommandCodec.takesJointChanges(featureLevel.getAsInt())
                ? JointSubmissions.of(taken)
                : taken;
    }

    private void send(Batch batch, Route route) {
        var answer = route.append(batch);
        boolean decided;
        synchronized (this) {
            decided = !batch.isUnderWay();
            batch.answeredBy(answer);
        }
        if (decided) {
            answer.complete(DECIDED); // The batch was applied before the append call returned.
        }
        var _ =
                answer.whenComplete((_, failure) -> {
                    if (failure != null) {
                        failed(batch, answer);
                    }
                });
    }

    /// Handles an append with an unknown outcome, unless the batch has since been applied or
    /// resent.
    private void failed(Batch batch, CompletableFuture<Long> answer) {
        synchronized (this) {
            if (!batch.isAnsweredBy(answer) || !settled(batch)) {
                return;
            }
            breakOff();
        }
        pump();
    }

    /// @return false if the batch was not in flight
    private boolean settled(Batch batch) {
        if (!batch.isUnderWay()) {
            return false;
        }
        batch.settled();
        underWay--;
        check(underWay >= 0, "batch %s completed twice", batch.sequence());
        return true;
    }

    private void breakOff() {
        broken = true;
        resumeNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(RETRY_MS);
        later(RETRY_MS, this::pump);
    }

    /// Returns the batch that this node is applying, if this node submitted it and it has not timed
    /// out.
    synchronized @Nullable Batch own(long submitter, long sequence) {
        var batch = inWindow(submitter, sequence);
        return batch == null || batch.isAbandoned() ? null : batch;
    }

    private @Nullable Batch inWindow(long submitter, long sequence) {
        if (submitter != id) {
            return null;
        }
        for (var batch : window) {
            if (batch.sequence() == sequence) {
                return batch;
            }
        }
        return null;
    }

    /// Called when this node has applied an entry that contains this batch.
    ///
    /// @param taken false if the batch was skipped because it was out of sequence
    void applied(Batch.Part part, boolean taken) {
        if (part.submitter() != id) {
            return;
        }
        Batch batch;
        synchronized (this) {
            batch = inWindow(id, part.sequence());
            if (batch == null) {
                return; // A duplicate.
            }
            if (taken) {
                commitTimes.add(System.nanoTime() - batch.sentNanos());
                window.remove(batch);
            }
            if (settled(batch) && !taken) {
                breakOff();
            }
        }
        batch.answer(DECIDED);
        pump();
    }

    /// Called when this node has installed a snapshot from the leader. Batches that the snapshot
    /// includes fail, because their outcomes are no longer available. The others are resent.
    void jumped(AppliedBatches ledger) {
        var lost = new ArrayList<Batch>();
        List<Batch> all;
        synchronized (this) {
            long last = ledger.lastOf(id);
            all = List.copyOf(window);
            for (var batch : all) {
                settled(batch);
                if (batch.sequence() <= last) {
                    lost.add(batch);
                }
            }
            window.removeAll(lost);
            breakOff();
        }
        all.forEach(batch -> batch.answer(DECIDED));
        lost.forEach(batch ->
                batch.fail(
                        new QuorumUnavailableException(
                                "the change was applied while this node was lagging, so its outcome is unknown")));
        pump();
    }

    /// Keeps the timeout timer running while any submission is pending.
    private void keepTicking() {
        boolean idle;
        synchronized (this) {
            idle = window.isEmpty() && waiting.isEmpty();
        }
        if (!idle && ticking.compareAndSet(false, true)) {
            later(
                    TICK_MS,
                    () -> {
                        ticking.set(false);
                        expire();
                        pump();
                    });
        }
    }

    private void expire() {
        long now = System.nanoTime();
        var late = new ArrayList<Submission>();
        var silent = new ArrayList<Batch>();
        synchronized (this) {
            for (var batch : window) {
                if (batch.isUnderWay()
                        && now - batch.sentNanos()
                                > TimeUnit.MILLISECONDS.toNanos(APPEND_TIMEOUT_MS)) {
                    silent.add(batch);
                }
                if (!batch.isAbandoned() && batch.deadlineNanos() - now <= 0) {
                    late.addAll(batch.submissions());
                    batch.abandon();
                }
            }
            for (var next = waiting.peek();
                    next != null && next.deadlineNanos() - now <= 0;
                    next = waiting.peek()) {
                late.add(next);
                waiting.remove();
            }
        }
        silent.forEach(batch -> batch.unanswered(new QuorumUnavailableException("the append timed out")));
        late.forEach(submission ->
                submission.fail(
                        new QuorumUnavailableException(
                                "the metadata quorum did not commit the change within %s s"
                                        .formatted(PATIENCE_MS / 1000))));
    }

    private static void later(long ms, Runnable task) {
        Executor delayed =
                CompletableFuture.delayedExecutor(
                        ms, TimeUnit.MILLISECONDS, run -> Thread.ofVirtual().start(run));
        delayed.execute(task);
    }
}
