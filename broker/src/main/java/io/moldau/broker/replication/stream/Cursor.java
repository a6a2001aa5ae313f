package io.moldau.broker.replication.stream;

import io.moldau.proto.replication.Accepted;
import io.moldau.proto.replication.Diverged;
import io.moldau.proto.replication.Refused;
import io.moldau.proto.replication.Update;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The leader's send state for one follower of one partition. Confined to the partition's shard
/// thread.
public final class Cursor {
    private static final long NOTHING = -1;

    private final FollowerStream stream;
    private final ShardSender sender;
    private final LedPartition partition;
    private final int handle;
    private final long session;
    private @Nullable Consumer<Update.Builder> answer;
    private long nextOffset = NOTHING;
    private long highWatermarkSent = NOTHING;
    private long logStartSent = NOTHING;
    private long logStartOffset = NOTHING;
    private boolean queued;
    private boolean queuedSoon;
    private boolean ended;

    Cursor(
            FollowerStream stream,
            ShardSender sender,
            LedPartition partition,
            int handle,
            long session) {
        this.stream = stream;
        this.sender = sender;
        this.partition = partition;
        this.handle = handle;
        this.session = session;
    }

    /// Returns the follower's node id.
    public int nodeId() {
        return stream.nodeId();
    }

    /// Returns the node epoch that the follower reported.
    public long nodeEpoch() {
        return stream.nodeEpoch();
    }

    /// Returns an id that is unique among the cursors of this process.
    public long session() {
        return session;
    }

    LedPartition partition() {
        return partition;
    }

    int handle() {
        return handle;
    }

    /// Accepts the open request and starts sending records at `fromOffset`.
    public void accept(long fromOffset) {
        nextOffset = fromOffset;
        answer =
                update ->
                        update.setAccepted(Accepted.newBuilder().setFromOffset(fromOffset).build());
        ready();
    }

    /// Tells the follower to truncate its log and open again.
    public void diverge(int epoch, long endOffset) {
        nextOffset = NOTHING;
        answer =
                update ->
                        update.setDiverged(
                                Diverged.newBuilder()
                                        .setEpoch(epoch)
                                        .setEndOffset(endOffset)
                                        .build());
        ready();
    }

    /// Stops sending records and returns an error. The follower opens again after a backoff or a
    /// metadata change.
    ///
    /// @param leaderEpoch the leader epoch known to this node
    public void refuse(Errors error, int leaderEpoch) {
        nextOffset = NOTHING;
        answer =
                update ->
                        update.setRefused(
                                Refused.newBuilder()
                                        .setError(error.code())
                                        .setLeaderEpoch(leaderEpoch)
                                        .build());
        ready();
    }

    /// Returns true while records are being sent to the follower.
    public boolean isAccepted() {
        return nextOffset >= 0;
    }

    /// Returns the next offset to send, or -1 if the follower is not accepted.
    public long nextOffset() {
        return nextOffset;
    }

    /// Records that everything below `offset` was added to a frame.
    public void sentUpTo(long offset) {
        nextOffset = offset;
    }

    /// Returns the log start offset that the follower last reported, or -1 before its first report.
    public long logStartOffset() {
        return logStartOffset;
    }

    void forgotBelow(long offset) {
        logStartOffset = offset;
    }

    /// Queues this cursor, so that the sender calls [LedPartition#fill] for it.
    public void ready() {
        if (!queued && !ended) {
            queued = true;
            sender.enqueue(this);
        }
    }

    /// Queues this cursor after a few milliseconds. Used for offset updates, which can wait to be
    /// sent together with records.
    public void readySoon() {
        if (!queued && !queuedSoon && !ended && isAccepted()) {
            queuedSoon = true;
            sender.enqueueSoon(this);
        }
    }

    /// Returns true if a response is waiting to be sent.
    public boolean isAnswerDue() {
        return answer != null;
    }

    /// Returns true if a response is pending or the offsets differ from those last sent.
    public boolean isNews(long highWatermark, long logStartOffset) {
        return answer != null
                || highWatermark != highWatermarkSent
                || logStartOffset != logStartSent;
    }

    /// Builds the next update, including the pending response if there is one, and records its
    /// offsets as sent.
    public Update.Builder news(
            int leaderEpoch, long highWatermark, long logStartOffset, long logEndOffset) {
        var update =
                Update.newBuilder()
                        .setHandle(handle)
                        .setLeaderEpoch(leaderEpoch)
                        .setHighWatermark(highWatermark)
                        .setLogStartOffset(logStartOffset)
                        .setLogEndOffset(logEndOffset);
        highWatermarkSent = highWatermark;
        logStartSent = logStartOffset;
        if (answer != null) {
            answer.accept(update);
            answer = null;
        }
        return update;
    }

    /// Called when the delay of [#readySoon()] has expired.
    void onSoon() {
        queuedSoon = false;
        ready();
    }

    /// Called by the sender when it takes this cursor from its queue.
    void dequeued() {
        queued = false;
    }

    /// Closes the cursor. Nothing more is sent for it.
    void end() {
        ended = true;
        nextOffset = NOTHING;
    }

    boolean isEnded() {
        return ended;
    }
}
