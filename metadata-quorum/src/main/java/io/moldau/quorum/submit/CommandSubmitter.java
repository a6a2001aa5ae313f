package io.moldau.quorum.submit;

import static io.moldau.env.Invariant.check;

import io.moldau.metadata.Outcome;
import io.moldau.metadata.SubmittedCommand;
import io.moldau.metadata.codec.CommandCodec;
import io.moldau.metadata.codec.CommandCompression;
import io.moldau.metadata.codec.RoleCodec;
import io.moldau.quorum.common.QuorumUnavailableException;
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
/// form one batch, and some are combined into one command ([CommandCoalescer]).
///
/// A few batches are in flight at a time ([#window]), so the next one fills while the disk syncs.
/// If one fails, the submitter waits for all in-flight batches and then resends them in order to
/// the current leader; [AppliedBatches] discards duplicates. The submitter learns the outcome of a
/// batch and its commands when this node applies it.
///
/// [Urgent][Submission#isUrgent()] commands keep their order among themselves, but overtake the
/// other commands that are not in a batch yet. Their batches do not wait for space in the window.
///
/// A submitter that [AppliedBatches] has evicted sees its next batch skipped, and continues under a
/// new id.
///
/// This class has no thread. The thread that submits a command or completes a batch sends what is
/// ready, one thread at a time ([#pump()]), which preserves the order.
public final class CommandSubmitter {
    /// The maximum number of batches in flight.
    static final int IN_FLIGHT_BATCHES_MAX = 4;

    private static final int URGENT_IN_FLIGHT_BATCHES_MAX = 2 * IN_FLIGHT_BATCHES_MAX;
    private static final int MAX_COMMANDS = 1000;
    private static final int MAX_BATCH_BYTES = 900 * 1024;

    /// The largest log entry. Batches stay well below it, but a single command may fill it. Ratis
    /// allocates a write buffer of this size.
    public static final int MAX_LARGE_ENTRY_BYTES = 8 << 20;

    /// Leaves space in the entry for Ratis's fields and the batch header.
    static final int MAX_COMMAND_BYTES = MAX_LARGE_ENTRY_BYTES - 64 * 1024;

    private static final long APPEND_TIMEOUT_MS = 5_000;
    private static final long RETRY_MS = 20;
    private static final long TICK_MS = 250;

    /// Completes the future of an append whose response is no longer needed, because this node has
    /// seen the batch in the log.
    private static final long ALREADY_APPLIED = -1;

    private final Supplier<@Nullable EntryAppender> leaderAppender;
    private final IntSupplier featureLevel;
    private final long timeoutMs;
    private final Queue<Submission> waiting = new ConcurrentLinkedQueue<>();
    private final Queue<Submission> urgent = new ConcurrentLinkedQueue<>();
    private final AtomicInteger pumping = new AtomicInteger();
    private final AtomicBoolean ticking = new AtomicBoolean();
    private final CommitTimes commitTimes = new CommitTimes();
    private volatile @Nullable String stopReason;
    private volatile long id = newId();

    // Guarded by this object's lock.
    private final Deque<SubmissionBatch> window = new ArrayDeque<>();
    private long lastSequence;
    private int inFlight;
    private boolean resendNeeded;
    private long resumeNanos = System.nanoTime();

    /// @param leaderAppender returns the appender for the leader's log, or `null` while there is no
    ///   leader
    /// @param featureLevel returns the finalized feature level
    /// @param timeoutMs the time after which a command fails; it may still be committed later
    public CommandSubmitter(
            Supplier<@Nullable EntryAppender> leaderAppender,
            IntSupplier featureLevel,
            long timeoutMs) {
        this.timeoutMs = timeoutMs;
        this.leaderAppender = leaderAppender;
        this.featureLevel = featureLevel;
    }

    public CompletableFuture<Outcome> submit(SubmittedCommand requested) {
        var command = CommandCodec.forLog(requested.command());
        var encoded = RoleCodec.encode(new SubmittedCommand(requested.role(), command));
        if (encoded.getSerializedSize() > MAX_COMMAND_BYTES) {
            encoded = CommandCompression.compress(command, encoded);
        }
        if (encoded.getSerializedSize() > MAX_COMMAND_BYTES) {
            return CompletableFuture.completedFuture(
                    new Outcome.Rejected(
                            Errors.MESSAGE_TOO_LARGE,
                            "The change has %s bytes, more than the metadata log's limit of %s."
                                    .formatted(encoded.getSerializedSize(), MAX_COMMAND_BYTES)));
        }
        return enqueue(new Submission(command, encoded, new CompletableFuture<>(), deadline()));
    }

    /// Completes once this node has applied everything that any node acknowledged before this call.
    /// It appends a batch of its own and waits until that is applied.
    public CompletableFuture<Outcome> barrier() {
        return enqueue(new Submission(null, null, new CompletableFuture<>(), deadline()));
    }

    /// Like [#barrier()], but overtakes this node's waiting commands as an urgent command does.
    public CompletableFuture<Outcome> urgentBarrier() {
        return enqueue(
                new Submission(
                        null, null, new CompletableFuture<>(), deadline(), /* isUrgent= */ true));
    }

    public CommitTimes commitTimes() {
        return commitTimes;
    }

    /// Returns true if a batch has been sent and not yet applied.
    public synchronized boolean hasPendingBatches() {
        return !window.isEmpty();
    }

    private static long newId() {
        return ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
    }

    private long deadline() {
        return System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
    }

    private CompletableFuture<Outcome> enqueue(Submission submission) {
        (submission.isUrgent() ? urgent : waiting).add(submission);
        pump();
        return submission.future();
    }

    /// Fails all queued, in-flight and future submissions.
    public void stop(String reason) {
        stopReason = reason;
        List<SubmissionBatch> pending;
        synchronized (this) {
            pending = List.copyOf(window);
            pending.forEach(this::clearInFlight);
            window.clear();
        }
        pending.forEach(batch -> batch.fail(new QuorumUnavailableException(reason)));
        pump();
    }

    /// Sends all batches that are ready. Must also be called when the leader may have changed.
    public void pump() {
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
        if (stopReason != null) {
            failAll(urgent);
            failAll(waiting);
            return;
        }
        var appender = leaderAppender.get();
        if (appender != null) {
            for (var batch = next(); batch != null; batch = next()) {
                send(batch, appender);
            }
        }
        scheduleTick();
    }

    private void failAll(Queue<Submission> queue) {
        for (var next = queue.poll(); next != null; next = queue.poll()) {
            next.fail(new QuorumUnavailableException(String.valueOf(stopReason)));
        }
    }

    private synchronized @Nullable SubmissionBatch next() {
        if (stopReason != null) {
            return null; // Nothing would fail a batch that entered the window now.
        }
        if (resendNeeded) {
            if (inFlight > 0 || System.nanoTime() < resumeNanos || hasOverdueCommands()) {
                return null;
            }
            resendNeeded = false;
            window.forEach(SubmissionBatch::markUnsent);
        }
        var batch = firstUnsent();
        boolean isUrgent = !urgent.isEmpty();
        var queue = isUrgent ? urgent : waiting;
        int batchesMax = isUrgent ? URGENT_IN_FLIGHT_BATCHES_MAX : IN_FLIGHT_BATCHES_MAX;
        if (batch == null && window.size() < batchesMax && !queue.isEmpty()) {
            batch = new SubmissionBatch(id, ++lastSequence, takeSubmissions(queue));
            check(
                    window.isEmpty() || window.getLast().sequence() == lastSequence - 1,
                    "batch %s does not follow the previous batch",
                    lastSequence);
            window.add(batch);
        }
        if (batch != null) {
            batch.markSent(System.nanoTime());
            inFlight++;
        }
        return batch;
    }

    /// After a long pause of this process, a duplicate might no longer be recognized. The next tick
    /// removes these commands.
    private boolean hasOverdueCommands() {
        long now = System.nanoTime();
        return window.stream().anyMatch(batch -> batch.isOverdue(now));
    }

    private @Nullable SubmissionBatch firstUnsent() {
        for (var batch : window) {
            if (!batch.isSent()) {
                return batch;
            }
        }
        return null;
    }

    private List<Submission> takeSubmissions(Queue<Submission> queue) {
        var submissions = new ArrayList<Submission>();
        int bytes = 0;
        for (var next = queue.peek(); next != null; next = queue.peek()) {
            bytes += next.bytes();
            if (!submissions.isEmpty()
                    && (bytes > MAX_BATCH_BYTES || submissions.size() == MAX_COMMANDS)) {
                break;
            }
            submissions.add(next);
            queue.remove();
        }
        return CommandCodec.supportsIsrBatches(featureLevel.getAsInt())
                ? CommandCoalescer.coalesce(submissions)
                : submissions;
    }

    private void send(SubmissionBatch batch, EntryAppender appender) {
        var response = batch.isUrgent() ? appender.appendUrgent(batch) : appender.append(batch);
        boolean alreadyApplied;
        synchronized (this) {
            alreadyApplied = !batch.isInFlight();
            batch.setResponse(response);
        }
        if (alreadyApplied) {
            // The batch was applied before the append call returned.
            response.complete(ALREADY_APPLIED);
        }
        var _ =
                response.whenComplete((_, failure) -> {
                    if (failure != null) {
                        onAppendFailed(batch, response);
                    }
                });
    }

    /// Handles an append with an unknown outcome, unless the batch has since been applied or
    /// resent.
    private void onAppendFailed(SubmissionBatch batch, CompletableFuture<Long> response) {
        synchronized (this) {
            if (!batch.isCurrentResponse(response) || !clearInFlight(batch)) {
                return;
            }
            scheduleResend();
        }
        pump();
    }

    /// @return false if the batch was not in flight
    private boolean clearInFlight(SubmissionBatch batch) {
        if (!batch.isInFlight()) {
            return false;
        }
        batch.clearInFlight();
        inFlight--;
        check(inFlight >= 0, "batch %s completed twice", batch.sequence());
        return true;
    }

    private void scheduleResend() {
        resendNeeded = true;
        resumeNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(RETRY_MS);
        schedule(RETRY_MS, this::pump);
    }

    /// Returns the batch that this node is applying, if this node submitted it and it has not timed
    /// out.
    public synchronized @Nullable SubmissionBatch localBatch(long submitter, long sequence) {
        var batch = inWindow(submitter, sequence);
        return batch == null || batch.isAbandoned() ? null : batch;
    }

    private @Nullable SubmissionBatch inWindow(long submitter, long sequence) {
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
    /// @param accepted false if the batch was skipped because it was out of sequence
    public void onApplied(
            SubmissionBatch.Part part, boolean accepted, AppliedBatches appliedBatches) {
        if (part.submitter() != id) {
            return;
        }
        SubmissionBatch batch;
        List<SubmissionBatch> replaced = List.of();
        synchronized (this) {
            batch = inWindow(id, part.sequence());
            if (batch == null) {
                return; // A duplicate.
            }
            if (accepted) {
                commitTimes.add(System.nanoTime() - batch.sentNanos());
                window.remove(batch);
            }
            if (clearInFlight(batch) && !accepted) {
                scheduleResend();
            }
            if (!accepted && isEvicted(appliedBatches)) {
                // This node has seen every entry, so no batch of the window has been applied, and
                // none can be under the old id.
                replaced = List.copyOf(window);
                replaced.forEach(this::clearInFlight);
                continueUnderNewId(replaced);
            }
        }
        batch.completeResponse(ALREADY_APPLIED);
        replaced.forEach(old -> old.completeResponse(ALREADY_APPLIED));
        pump();
    }

    /// Returns true if the state lacks a batch that this node has seen applied.
    private boolean isEvicted(AppliedBatches appliedBatches) {
        return appliedBatches.lastSequence(id) < lastSequence - window.size();
    }

    /// Replaces the window with the commands of `unapplied` that have not timed out.
    private void continueUnderNewId(List<SubmissionBatch> unapplied) {
        id = newId();
        lastSequence = 0;
        window.clear();
        for (var batch : unapplied) {
            if (!batch.isAbandoned()) {
                window.add(new SubmissionBatch(id, ++lastSequence, batch.submissions()));
            }
        }
    }

    /// Called when this node has installed a snapshot from the leader. Batches that the snapshot
    /// may include fail, because their outcomes are no longer available. The others are resent.
    public void onSnapshotInstalled(AppliedBatches appliedBatches) {
        var inSnapshot = new ArrayList<SubmissionBatch>();
        List<SubmissionBatch> all;
        synchronized (this) {
            long last = appliedBatches.lastSequence(id);
            all = List.copyOf(window);
            all.forEach(this::clearInFlight);
            if (isEvicted(appliedBatches)) {
                inSnapshot.addAll(all);
                continueUnderNewId(List.of());
            } else if (last == 0 && appliedBatches.mayHaveEvicted()) {
                // The first batches may also be still on their way, so the id is kept for the
                // order.
                inSnapshot.addAll(all);
                all.forEach(SubmissionBatch::abandon);
            } else {
                all.stream().filter(batch -> batch.sequence() <= last).forEach(inSnapshot::add);
                window.removeAll(inSnapshot);
            }
            scheduleResend();
        }
        all.forEach(batch -> batch.completeResponse(ALREADY_APPLIED));
        inSnapshot.forEach(batch ->
                batch.fail(
                        new QuorumUnavailableException(
                                "the change may have been applied while this node was lagging, so"
                                        + " its outcome is unknown")));
        pump();
    }

    /// Keeps the timeout timer running while any submission is pending.
    private void scheduleTick() {
        boolean idle;
        synchronized (this) {
            idle = window.isEmpty() && waiting.isEmpty() && urgent.isEmpty();
        }
        if (!idle && ticking.compareAndSet(false, true)) {
            schedule(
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
        var expired = new ArrayList<Submission>();
        var timedOut = new ArrayList<SubmissionBatch>();
        synchronized (this) {
            for (var batch : window) {
                if (batch.isInFlight()
                        && now - batch.sentNanos()
                                > TimeUnit.MILLISECONDS.toNanos(APPEND_TIMEOUT_MS)) {
                    timedOut.add(batch);
                }
                if (batch.isOverdue(now)) {
                    expired.addAll(batch.submissions());
                    batch.abandon();
                }
            }
            for (var queue : List.of(urgent, waiting)) {
                for (var next = queue.peek();
                        next != null && next.deadlineNanos() - now <= 0;
                        next = queue.peek()) {
                    expired.add(next);
                    queue.remove();
                }
            }
        }
        timedOut.forEach(batch ->
                batch.failResponse(new QuorumUnavailableException("the append timed out")));
        expired.forEach(submission ->
                submission.fail(
                        new QuorumUnavailableException(
                                "the metadata quorum did not commit the change within %s s"
                                        .formatted(timeoutMs / 1000))));
    }

    private static void schedule(long ms, Runnable task) {
        Executor delayed =
                CompletableFuture.delayedExecutor(
                        ms, TimeUnit.MILLISECONDS, run -> Thread.ofVirtual().start(run));
        delayed.execute(task);
    }
}
