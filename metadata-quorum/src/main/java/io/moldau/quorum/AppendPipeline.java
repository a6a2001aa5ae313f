package io.moldau.quorum;

import io.moldau.quorum.QuorumStream.MessageType;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/// The leader's end of a [QuorumStream]: streams the log to a follower that has caught up, and
/// appends the batches that the follower forwards. Entries are sent as they are appended, with
/// several in flight, and the commit index is sent as soon as it advances.
///
/// The work is done on the event loop that all of the leader's streams share, so a forwarded batch
/// reaches the followers without a thread switch. The pipeline ends when either end closes the
/// stream, and [PipelinedAppender] then finds the index at which to resume.
final class AppendPipeline implements QuorumStream.Receiver {
    /// The limit on bytes in flight to one follower. A larger entry is sent alone.
    private static final int IN_FLIGHT_BYTES_MAX = 2 << 20;

    private record Sent(long index, int bytes, long nanos) {}

    private final LogAppender appender;
    private final FollowerInfo follower;
    private final LeaderState leader;
    private final RaftLog log;
    private final RaftLink link;
    private final RaftLink.Calls calls;
    private final Runnable onChange;
    private final Executor loop;
    private final QuorumStream stream;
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
    private long sentCommitIndex;

    /// Starts to connect.
    ///
    /// @param onChange runs when [#wasOpened()] or [#hasEnded()] has become true
    AppendPipeline(LogAppender appender, RaftLink link, Runnable onChange) throws IOException {
        this.onChange = onChange;
        this.appender = appender;
        this.follower = appender.getFollower();
        this.leader = appender.getLeaderState();
        this.log = appender.getRaftLog();
        this.link = link;
        this.calls = link.calls();
        this.loop = calls.streamLoop();
        this.stream = new QuorumStream(loop, this);
        calls.connect(follower.getId(), stream);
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
    /// @param matching the last entry in the follower's log
    void start(TermIndex matching) {
        // The follower does not need the other members' commit indexes.
        var open =
                leader.newAppendEntriesRequestProto(follower, List.of(), matching, 0).toBuilder()
                        .clearCommitInfos()
                        .build();
        onLoop(() -> {
            stream.send(MessageType.OPEN, 0, open.toByteString());
            lastSentIndex = matching.getIndex();
            term = open.getLeaderTerm();
            hasStarted = true;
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
        onChange.run();
    }

    @Override
    public void onMessage(MessageType type, long number, ByteString body) throws IOException {
        switch (type) {
            case SYNCED -> onSynced(number);
            case FORWARD -> reportFailure(number, calls.localLog().append(batch(body)));
            case FORWARD_URGENT ->
                    reportFailure(number, calls.localLog().appendUrgent(batch(body)));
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

    private void reportFailure(long number, CompletableFuture<Long> appended) {
        var _ =
                appended.exceptionally(failure -> {
                    var reason = ByteString.copyFromUtf8(failure.toString());
                    stream.send(MessageType.FORWARD_FAILED, number, reason);
                    return null;
                });
    }

    /// The follower syncs its log in order, so all earlier entries are durable too.
    private void onSynced(long index) throws IOException {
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
            long end = log.getNextIndex();
            // A removed node learns of its removal only if it lacks the membership without it,
            // which is appended after its appender was stopped.
            if (!appender.isRunning()) {
                return;
            }
            while (inFlightBytes < IN_FLIGHT_BYTES_MAX && lastSentIndex + 1 < end) {
                sendEntry(lastSentIndex + 1);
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
        var entry = log.get(index);
        if (entry == null || !isInTerm()) {
            throw new IllegalStateException(
                    "entry %s was purged, or the term has ended".formatted(index));
        }
        var bytes = entry.toByteString();
        lastSentIndex = index;
        inFlight.add(new Sent(index, bytes.size(), System.nanoTime()));
        inFlightBytes += bytes.size();
        updateInFlightState();
        follower.increaseNextIndex(index + 1);
        follower.updateLastRpcSendTime(false);
        stream.send(MessageType.ENTRY, 0, bytes);
    }
}
