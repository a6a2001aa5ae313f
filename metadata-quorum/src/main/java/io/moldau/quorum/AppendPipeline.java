package io.moldau.quorum;

import io.moldau.quorum.RaftLink.AppendStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.jspecify.annotations.Nullable;

/// Streams the log to a follower that has caught up. Entries are sent as they are appended, with
/// several requests in flight, and the commit index is sent as soon as it advances.
///
/// The pipeline has no thread. The thread that appends, commits or delivers a response does the
/// work, one thread at a time ([#pump()]); usually that is the thread that appended the entry. The
/// pipeline ends at the first rejected append, and [PipelinedAppender] then finds the index at
/// which to resume.
final class AppendPipeline implements RaftLink.AppendReplies {
    /// The limit on bytes in flight to one follower. A larger entry is sent alone.
    private static final int IN_FLIGHT_BYTES_MAX = 2 << 20;

    /// The limit for one request, so that the follower starts writing before all entries have
    /// arrived.
    private static final int MESSAGE_BYTES_MAX = 512 << 10;

    private record Sent(long lastIndex, int bytes, long nanos) {}

    private final LogAppender appender;
    private final FollowerInfo follower;
    private final LeaderState leader;
    private final RaftLog log;
    private final Runnable onEnd;
    private final AppendEntriesRequestProto template;
    private final Queue<AppendEntriesReplyProto> replies = new ConcurrentLinkedQueue<>();
    private final AtomicInteger pumping = new AtomicInteger();
    private volatile boolean broken;
    private volatile boolean unsupported;
    private volatile long oldestNanos;
    private volatile int inFlightCount;

    // Accessed only by the thread that is pumping.
    private final Deque<Sent> inFlight = new ArrayDeque<>();
    private int inFlightBytes;
    private TermIndex last;
    private long sentCommitIndex;
    private @Nullable AppendStream stream;
    private boolean ended;

    /// @param last the last entry in the follower's log
    /// @param onEnd runs once, after the follower's next index has been reset to where replication
    ///   resumes
    AppendPipeline(LogAppender appender, TermIndex last, Runnable onEnd) {
        this.appender = appender;
        this.follower = appender.getFollower();
        this.leader = appender.getLeaderState();
        this.log = appender.getRaftLog();
        this.last = last;
        this.onEnd = onEnd;
        // All requests share these fields. The follower does not need the other members' commit
        // indexes.
        this.template =
                leader.newAppendEntriesRequestProto(follower, List.of(), null, 0).toBuilder()
                        .clearCommitInfos()
                        .clearPreviousLog()
                        .build();
    }

    void open(AppendStream opened) {
        stream = opened;
        pump();
    }

    /// Returns true unless the follower has reported that it does not implement the stream.
    boolean isSupportedByFollower() {
        return !unsupported;
    }

    boolean hasInFlight() {
        return inFlightCount > 0;
    }

    /// Returns true if the oldest in-flight append has had no response for `ms`.
    boolean isStuckFor(long ms) {
        return inFlightCount > 0
                && System.nanoTime() - oldestNanos > TimeUnit.MILLISECONDS.toNanos(ms);
    }

    @Override
    public void onResponse(AppendEntriesReplyProto reply) {
        replies.add(reply);
        pump();
    }

    @Override
    public void onClosed(boolean unimplemented) {
        unsupported |= unimplemented;
        end();
    }

    void end() {
        broken = true;
        pump();
    }

    /// Processes pending responses, then sends new entries and the commit index.
    void pump() {
        int seen = pumping.incrementAndGet();
        if (seen > 1) {
            return; // The thread that is pumping will run another pass.
        }
        do {
            step();
            seen = pumping.addAndGet(-seen);
        } while (seen > 0);
    }

    private void step() {
        if (ended || stream == null) {
            return;
        }
        try {
            for (var reply = replies.poll(); reply != null; reply = replies.poll()) {
                onReply(reply);
            }
            boolean more = true;
            while (more && !broken && inFlightBytes < IN_FLIGHT_BYTES_MAX) {
                more = sendNext(stream);
            }
            if (!broken) {
                sendCommitIndex(stream);
            }
        } catch (RaftLogIOException | RuntimeException failed) {
            LogAppender.LOG.info(
                    "{}: pipeline failed, falling back to single appends: {}",
                    appender,
                    failed.toString());
            broken = true;
        }
        if (broken) {
            finish(stream);
        }
    }

    private void onReply(AppendEntriesReplyProto reply) {
        follower.updateLastRpcResponseTime();
        if (reply.getResult() != AppendResult.SUCCESS) {
            broken = true;
            return;
        }
        // The follower syncs its log in order, so all earlier entries are durable too.
        long match = reply.getMatchIndex();
        for (var first = inFlight.peek();
                first != null && first.lastIndex() <= match;
                first = inFlight.peek()) {
            inFlightBytes -= first.bytes();
            inFlight.remove();
        }
        updateInFlightState();
        if (follower.updateMatchIndex(match)) {
            leader.onFollowerSuccessAppendEntries(follower);
        }
    }

    private void updateInFlightState() {
        var first = inFlight.peek();
        if (first != null) {
            oldestNanos = first.nanos();
        }
        inFlightCount = inFlight.size();
    }

    private boolean sendNext(AppendStream to) throws RaftLogIOException {
        long end = log.getNextIndex();
        long next = last.getIndex() + 1;
        if (next >= end) {
            return false;
        }
        var entries = new ArrayList<LogEntryProto>();
        int bytes = 0;
        for (; next < end && bytes < MESSAGE_BYTES_MAX; next++) {
            var entry = log.get(next);
            if (entry == null) {
                throw new IllegalStateException("entry %s is no longer in the log".formatted(next));
            }
            if (bytes > 0 && bytes + entry.getSerializedSize() > RatisSettings.MAX_ENTRY_BYTES) {
                break;
            }
            entries.add(entry);
            bytes += entry.getSerializedSize();
        }
        var newest = TermIndex.valueOf(entries.getLast());
        long committed = log.getLastCommittedIndex();
        sentCommitIndex = Math.min(committed, follower.getMatchIndex());
        var request = request(Math.min(committed, newest.getIndex())).addAllEntries(entries);
        last = newest;
        inFlight.add(new Sent(newest.getIndex(), bytes, System.nanoTime()));
        inFlightBytes += bytes;
        updateInFlightState();
        follower.increaseNextIndex(newest.getIndex() + 1);
        follower.updateLastRpcSendTime(false);
        to.send(request.build());
        return true;
    }

    /// Sends the commit index in an empty append if no append has carried it. A follower ignores a
    /// commit index beyond its synced entries, so the index is sent again after the follower
    /// responds.
    private void sendCommitIndex(AppendStream to) {
        long commitIndex = Math.min(log.getLastCommittedIndex(), follower.getMatchIndex());
        // Record the follower's commit index for the quorum status.
        follower.updateCommitIndex(commitIndex);
        if (commitIndex > sentCommitIndex) {
            sentCommitIndex = commitIndex;
            to.send(request(commitIndex).build());
        }
    }

    private AppendEntriesRequestProto.Builder request(long committed) {
        return template.toBuilder()
                .setPreviousLog(
                        TermIndexProto.newBuilder()
                                .setTerm(last.getTerm())
                                .setIndex(last.getIndex()))
                .setLeaderCommit(committed);
    }

    private void finish(AppendStream from) {
        ended = true;
        inFlightCount = 0;
        from.close();
        follower.setNextIndex(follower.getMatchIndex() + 1);
        onEnd.run();
    }
}
