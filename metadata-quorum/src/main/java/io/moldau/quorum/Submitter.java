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

/// Brings this node's commands into the log, wherever its leader is, in the order in which they
/// were submitted; those that wait together go into one entry, and of some kinds into one command
/// ([JointSubmissions]).
///
/// A few entries are under way at a time ([#window]): while the disk syncs one, the next one fills.
/// When one of them fails, all that are under way are awaited, and then sent again in their order
/// to whoever leads by then; the [AppliedBatches] sees to it that none counts twice. What a command
/// was decided to, and that an entry is through, is learned when this node itself applies it.
///
/// There is no thread here; whoever brings a command, or the end of an entry, sends what can be
/// sent. One at a time does so ([#pump()]), so that the order holds.
final class Submitter {
    /// Entries under way at a time.
    private static final int DEPTH = 4;

    private static final int MAX_COMMANDS = 1000;
    private static final int MAX_BATCH_BYTES = 900 * 1024;

    /// The rest of an entry is Ratis's, and the batch's header.
    static final int MAX_COMMAND_BYTES = RatisSettings.MAX_ENTRY_BYTES - 64 * 1024;

    static final int MAX_LARGE_COMMAND_BYTES = RatisSettings.MAX_LARGE_ENTRY_BYTES - 64 * 1024;

    private static final long PATIENCE_MS = 10_000;
    private static final long APPEND_TIMEOUT_MS = 5_000;
    private static final long RETRY_MS = 20;
    private static final long TICK_MS = 250;

    /// What an answer is completed with that is not needed any more: the node has seen in the log
    /// what became of the batch.
    private static final long DECIDED = -1;

    private final long id = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
    private final Supplier<@Nullable Route> routes;
    private final IntSupplier featureLevel;
    private final Queue<Submission> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicInteger pumping = new AtomicInteger();
    private final AtomicBoolean ticking = new AtomicBoolean();
    private final CommitTimes commitTimes = new CommitTimes();
    private volatile @Nullable String stopped;

    // Under this object's lock.
    private final Deque<Batch> window = new ArrayDeque<>();
    private long lastSequence;
    private int underWay;
    private boolean broken;
    private long resumeNanos = System.nanoTime();

    /// @param routes the way to the leader; `null` while there is none
    /// @param featureLevel what every node knows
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
                            "The change takes %s bytes, more than the %s that the metadata log takes."
                                    .formatted(encoded.getSerializedSize(), maxBytes)));
        }
        return enqueue(new Submission(command, encoded, new CompletableFuture<>(), deadline()));
    }

    /// Completes once this node has applied all that was acknowledged anywhere before this call: an
    /// entry of its own has come into the log behind it.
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

    /// Fails what waits and what is under way, and all that comes later.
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

    /// Sends what can be sent: also to be called when there may be another way to the leader.
    void pump() {
        int seen = pumping.incrementAndGet();
        if (seen > 1) {
            return; // Whoever is at it will look again.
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
                    "batch %s does not follow the one before",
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
            answer.complete(DECIDED); // Before this thread came back.
        }
        var _ =
                answer.whenComplete((_, failure) -> {
                    if (failure != null) {
                        failed(batch, answer);
                    }
                });
    }

    /// Nobody knows what becomes of it, unless that has shown already.
    private void failed(Batch batch, CompletableFuture<Long> answer) {
        synchronized (this) {
            if (!batch.isAnsweredBy(answer) || !settled(batch)) {
                return;
            }
            breakOff();
        }
        pump();
    }

    /// @return false if it was not under way
    private boolean settled(Batch batch) {
        if (!batch.isUnderWay()) {
            return false;
        }
        batch.settled();
        underWay--;
        check(underWay >= 0, "batch %s ended twice", batch.sequence());
        return true;
    }

    private void breakOff() {
        broken = true;
        resumeNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(RETRY_MS);
        later(RETRY_MS, this::pump);
    }

    /// The batch behind an entry that this node applies just now, if it is this node's own and
    /// somebody waits for it.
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

    /// This node has applied an entry with this batch in it.
    ///
    /// @param taken false if it was not its turn, and did not count
    void applied(Batch.Part part, boolean taken) {
        if (part.submitter() != id) {
            return;
        }
        Batch batch;
        synchronized (this) {
            batch = inWindow(id, part.sequence());
            if (batch == null) {
                return; // It came into the log twice.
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

    /// This node has been given a snapshot of what the others applied meanwhile: of this node's own
    /// entries in it nobody can tell any more what they were decided to. The others are sent again.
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
                                "the change was decided while this node was behind")));
        pump();
    }

    /// While anything waits, somebody must look at the clock.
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
        silent.forEach(batch -> batch.unanswered(new QuorumUnavailableException("no answer")));
        late.forEach(submission ->
                submission.fail(
                        new QuorumUnavailableException(
                                "the metadata quorum did not decide within %s s"
                                        .formatted(PATIENCE_MS / 1000))));
    }

    private static void later(long ms, Runnable task) {
        Executor delayed =
                CompletableFuture.delayedExecutor(
                        ms, TimeUnit.MILLISECONDS, run -> Thread.ofVirtual().start(run));
        delayed.execute(task);
    }
}
