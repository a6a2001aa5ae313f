package io.moldau.quorum.replication;

import io.moldau.quorum.replication.QuorumStream.EntryState;
import io.moldau.quorum.replication.QuorumStream.MessageType;
import io.moldau.quorum.submit.SubmissionBatch;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/// The leader's end of a [QuorumStream]: streams the log to a follower that has caught up, and
/// appends the batches that the follower forwards.
///
/// A voter is sent entries as they are appended, with several in flight, and the commit index as
/// soon as it advances. The voters' streams share an event loop, so a forwarded batch reaches them
/// without a thread switch.
///
/// An observer is sent committed entries when the [ObserverFeed] says so, and when one of its own
/// batches is committed. The observers' streams share another event loop.
///
/// The pipeline ends when either end closes the stream, and [PipelinedAppender] then finds the
/// index at which to resume.
final class AppendPipeline implements QuorumStream.Receiver, ObserverFeed.Observer {
    /// The limit on bytes in flight to one follower. A larger entry is sent alone.
    private static final int IN_FLIGHT_BYTES_MAX = 2 << 20;

    /// With more bytes in flight, an observer must write its entries at once.
    private static final int DEFERRABLE_BYTES_MAX = 512 << 10;

    private static final long NONE_DEFERRED = Long.MAX_VALUE;

    private record Sent(long index, int bytes, long nanos) {}

    private final LogAppender appender;
    private final FollowerInfo follower;
    private final LeaderState leader;
    private final RaftLog log;
    private final RaftLink link;
    private final RaftLink.Calls calls;
    private final Runnable onChange;
    private final boolean isForObserver;
    private final ScheduledExecutorService loop;
    private final QuorumStream stream;
    private final IdleHeartbeats idleHeartbeats;
    private final AtomicBoolean isStepScheduled = new AtomicBoolean();
    private final Runnable step = this::step;
    private volatile boolean wasOpened;
    private volatile boolean hasEnded;
    private volatile long oldestNanos;
    private volatile int inFlightCount;

    // Confined to the event loop.
    private final Deque<Sent> inFlight = new ArrayDeque<>();
    private int inFlightBytes;

    private long lastSentIndex = RaftLog.INVALID_LOG_INDEX;

    private long term;
    private boolean hasStarted;
    private long sentCommitIndex = RaftLog.INVALID_LOG_INDEX;

    /// The last entry that an observer must write without delay.
    private long writeIndex = RaftLog.INVALID_LOG_INDEX;

    /// The last entry with a batch of the observer.
    private long ownIndex = RaftLog.INVALID_LOG_INDEX;

    /// The first entry that the observer may not have written yet, or [#NONE_DEFERRED].
    private long firstDeferredIndex = NONE_DEFERRED;

    /// Starts to connect.
    ///
    /// @param onChange runs when [#wasOpened()] or [#hasEnded()] has become true
    AppendPipeline(LogAppender appender, RaftLink link, boolean isForObserver, Runnable onChange)
            throws IOException {
        this.isForObserver = isForObserver;
        this.onChange = onChange;
        this.appender = appender;
        this.follower = appender.getFollower();
        this.leader = appender.getLeaderState();
        this.log = appender.getRaftLog();
        this.link = link;
        this.calls = link.calls();
        this.loop = isForObserver ? calls.observerLoop() : calls.streamLoop();
        this.stream = new QuorumStream(loop, this);
        this.idleHeartbeats =
                new IdleHeartbeats(appender, loop, stream, () -> link.indexSum(log), onChange);
        calls.connect(follower.getId(), stream, isForObserver);
    }

    IdleHeartbeats idleHeartbeats() {
        return idleHeartbeats;
    }

    boolean isForObserver() {
        return isForObserver;
    }

    @Override
    public void onOpened() {
        wasOpened = true;
        onChange.run();
    }

    /// Returns true if the follower has accepted the connection.
    boolean wasOpened() {
        return wasOpened;
    }

    /// Returns true if the pipeline will neither send nor update the follower's indexes again.
    boolean hasEnded() {
        return hasEnded;
    }

    /// Starts to send, after the connection was opened.
    ///
    /// @param open an empty append after the last entry in the follower's log
    void start(AppendEntriesRequestProto open) {
        onLoop(() -> {
            stream.send(MessageType.OPEN, QuorumStream.OFFERS_HEARTBEATS, open.toByteString());
            lastSentIndex = open.getPreviousLog().getIndex();
            term = open.getLeaderTerm();
            hasStarted = true;
            if (isForObserver && !hasEnded) {
                link.observers().add(this, loop);
                writeIndex = log.getLastCommittedIndex();
            }
            step();
        });
    }

    boolean hasInFlight() {
        return inFlightCount > 0;
    }

    /// Returns true if the oldest in-flight append has had no response for `ms`.
    boolean isStuckFor(long ms) {
        return inFlightCount > 0
                && System.nanoTime() - oldestNanos > TimeUnit.MILLISECONDS.toNanos(ms);
    }

    /// Ends the pipeline soon.
    void end(String reason) {
        stream.close(reason);
    }

    @Override
    public void onClosed(String reason) {
        hasEnded = true;
        link.observers().remove(this);
        onChange.run();
    }

    @Override
    public void onMessage(MessageType type, long number, ByteString body) throws IOException {
        switch (type) {
            case SYNCED -> onSynced(number, body);
            case FORWARD -> onForwarded(number, calls.localLog().append(batch(body)));
            case FORWARD_URGENT -> onForwarded(number, calls.localLog().appendUrgent(batch(body)));
            case HEARTBEAT -> idleHeartbeats.onResponse();
            case OPEN, ENTRY, COMMIT, FORWARD_FAILED ->
                    throw new IOException("unexpected message " + type);
        }
    }

    private static Message batch(ByteString body) throws IOException {
        if (body.size() < SubmissionBatch.HEADER_BYTES) {
            throw new IOException("the forwarded batch is truncated");
        }
        return () -> body;
    }

    private void onForwarded(long number, CompletableFuture<Long> appended) {
        var _ =
                appended.whenComplete((index, failure) -> {
                    if (failure != null) {
                        var reason = ByteString.copyFromUtf8(failure.toString());
                        stream.send(MessageType.FORWARD_FAILED, number, reason);
                    } else if (isForObserver) {
                        onLoop(() -> onOwnBatchCommitted(index));
                    }
                });
    }

    private void onOwnBatchCommitted(long index) {
        ownIndex = Math.max(ownIndex, index);
        sendUpTo(link.observers().unpacedIndex());
    }

    @Override
    public void sendUpTo(long index) {
        writeIndex = Math.max(writeIndex, index);
        step();
    }

    /// The follower syncs its log in order, so all earlier entries are durable too.
    private void onSynced(long index, ByteString body) throws IOException {
        if (index > lastSentIndex) {
            throw new IOException("entry %s was not sent on this stream".formatted(index));
        }
        follower.updateLastRpcResponseTime();
        boolean wasFull = inFlightBytes >= IN_FLIGHT_BYTES_MAX;
        while (!inFlight.isEmpty() && inFlight.element().index() <= index) {
            inFlightBytes -= inFlight.remove().bytes();
        }
        updateInFlightState();
        if (follower.updateMatchIndex(index)) {
            link.onFollowerSynced(leader, follower, log);
        }
        if (body.size() == Long.BYTES) {
            long commitIndex = Math.min(body.asReadOnlyByteBuffer().getLong(), index);
            sentCommitIndex = Math.max(sentCommitIndex, commitIndex);
            follower.updateCommitIndex(commitIndex);
        }
        sendCommitIndex();
        if (wasFull) {
            pump();
        }
    }

    private void updateInFlightState() {
        var first = inFlight.peek();
        if (first != null) {
            oldestNanos = first.nanos();
        }
        inFlightCount = inFlight.size();
    }

    /// Sends the commit index and new entries soon.
    void pump() {
        if (isStepScheduled.compareAndSet(false, true)) {
            onLoop(step);
        }
    }

    private void onLoop(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException _) {
            end("the node is stopping");
        }
    }

    private void step() {
        isStepScheduled.set(false);
        if (hasEnded || !hasStarted) {
            return;
        }
        try {
            sendCommitIndex();
            long last = isForObserver ? Math.max(writeIndex, ownIndex) : log.getNextIndex() - 1;
            // A removed node learns of its removal only if it lacks the membership without it,
            // which is appended after its appender was stopped.
            if (!appender.isRunning()) {
                return;
            }
            while (inFlightBytes < IN_FLIGHT_BYTES_MAX && lastSentIndex < last) {
                sendEntry(lastSentIndex + 1);
            }
            if (writeIndex >= firstDeferredIndex) {
                firstDeferredIndex = NONE_DEFERRED;
                stream.send(MessageType.COMMIT, sentCommitIndex);
            }
        } catch (RaftLogIOException | RuntimeException failed) {
            LogAppender.LOG.info(
                    "{}: pipeline failed, falling back to single appends: {}",
                    appender,
                    failed.toString());
            end(failed.toString());
        }
    }

    /// A follower commits only entries that it has synced, so it is sent a later index when it
    /// responds.
    private void sendCommitIndex() {
        long commitIndex = Math.min(log.getLastCommittedIndex(), follower.getMatchIndex());
        if (commitIndex > sentCommitIndex && isInTerm()) {
            sentCommitIndex = commitIndex;
            follower.updateCommitIndex(commitIndex); // For the quorum status.
            stream.send(MessageType.COMMIT, commitIndex);
        }
    }

    /// In a later term, this node may replace its entries with those of another leader, and commit
    /// them. To be checked after reading the log.
    private boolean isInTerm() {
        return appender.getServer().getInfo().getCurrentTerm() == term;
    }

    private void sendEntry(long index) throws RaftLogIOException {
        var bytes = isForObserver ? link.observers().encoded(log, index) : encoded(index);
        if (bytes == null || !isInTerm()) {
            throw new IllegalStateException(
                    "entry %s was purged, or the term has ended".formatted(index));
        }
        lastSentIndex = index;
        inFlight.add(new Sent(index, bytes.size(), System.nanoTime()));
        inFlightBytes += bytes.size();
        updateInFlightState();
        follower.increaseNextIndex(index + 1);
        follower.updateLastRpcSendTime(false);
        var state = stateOf(index);
        firstDeferredIndex =
                state == EntryState.DEFERRABLE
                        ? Math.min(firstDeferredIndex, index)
                        : NONE_DEFERRED;
        stream.send(MessageType.ENTRY, state.number, bytes);
    }

    private @Nullable ByteString encoded(long index) throws RaftLogIOException {
        var entry = log.get(index);
        return entry == null ? null : entry.toByteString();
    }

    /// The write index includes every entry up to the observer's own that is not paced.
    private EntryState stateOf(long index) {
        if (!isForObserver) {
            return EntryState.UNCOMMITTED;
        }
        return index > writeIndex && inFlightBytes < DEFERRABLE_BYTES_MAX
                ? EntryState.DEFERRABLE
                : EntryState.COMMITTED;
    }
}
