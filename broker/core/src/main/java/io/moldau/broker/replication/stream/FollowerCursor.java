package io.moldau.broker.replication.stream;

import com.google.protobuf.ByteString;
import io.moldau.proto.replication.Accepted;
import io.moldau.proto.replication.Diverged;
import io.moldau.proto.replication.Open;
import io.moldau.proto.replication.Rejected;
import io.moldau.proto.replication.Update;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The leader's send state for one follower of one partition. Confined to the partition's shard
/// thread.
public final class FollowerCursor {
    private static final long NONE = -1;

    private final FollowerStream stream;
    private final ShardSender sender;
    private final LeaderPartition partition;
    private final int handle;
    private final boolean isUncompacted;
    private final long session;
    private @Nullable Iterator<ByteBuffer> producerStateParts;
    private @Nullable Consumer<Update.Builder> pendingResponse;
    private long nextOffset = NONE;
    private long highWatermarkSent = NONE;
    private long logStartSent = NONE;
    private long logStartOffset = NONE;
    private boolean queued;
    private boolean queuedDelayed;
    private boolean closed;
    private boolean lowPriority;

    FollowerCursor(
            FollowerStream stream,
            ShardSender sender,
            LeaderPartition partition,
            Open request,
            long session) {
        this.stream = stream;
        this.sender = sender;
        this.partition = partition;
        this.handle = request.getHandle();
        this.isUncompacted = request.getIsUncompacted();
        this.session = session;
    }

    /// Returns true if the follower has said that its log never lost records to compaction.
    public boolean isUncompacted() {
        return isUncompacted;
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

    LeaderPartition partition() {
        return partition;
    }

    /// Accepts the open request and starts sending records at `fromOffset`.
    ///
    /// @param producerState see `Accepted` in `replication.proto`
    public void accept(long fromOffset, ByteString producerState) {
        nextOffset = fromOffset;
        pendingResponse =
                update ->
                        update.setAccepted(
                                Accepted.newBuilder()
                                        .setFromOffset(fromOffset)
                                        .setProducerState(producerState)
                                        .build());
        scheduleSend();
    }

    /// Sends further parts of the producer state before the response of [#accept], because the
    /// follower may join the ISR as soon as it has that response.
    public void sendFirst(Iterator<ByteBuffer> parts) {
        producerStateParts = parts.hasNext() ? parts : null;
    }

    /// Adds the next part of the producer state to the frame. Returns false if none is due.
    public boolean fillProducerState(FrameBuilder frame) {
        var parts = producerStateParts;
        if (parts == null) {
            return false;
        }
        if (!isAccepted() || !parts.hasNext()) {
            producerStateParts = null;
            return false;
        }
        frame.add(Update.newBuilder().setHandle(handle).setIsProducerState(true), parts.next());
        scheduleSend();
        return true;
    }

    /// Tells the follower to truncate its log and open again.
    public void diverge(int epoch, long endOffset) {
        nextOffset = NONE;
        var diverged = Diverged.newBuilder().setEpoch(epoch).setEndOffset(endOffset).build();
        pendingResponse = update -> update.setDiverged(diverged);
        scheduleSend();
    }

    /// Stops sending records and returns an error. The follower opens again after a backoff or a
    /// metadata change.
    ///
    /// @param leaderEpoch the leader epoch known to this node
    public void reject(Errors error, int leaderEpoch) {
        nextOffset = NONE;
        var rejected = Rejected.newBuilder().setError(error.code()).setLeaderEpoch(leaderEpoch);
        pendingResponse = update -> update.setRejected(rejected);
        scheduleSend();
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

    void updateLogStartOffset(long offset) {
        logStartOffset = offset;
    }

    /// Sets whether the follower is served only when no other follower on the stream is waiting.
    public void setLowPriority(boolean isLow) {
        boolean isPromoted = lowPriority && !isLow;
        lowPriority = isLow;
        if (isPromoted && queued) {
            sender.promote(this);
        }
    }

    public boolean hasLowPriority() {
        return lowPriority;
    }

    /// Queues this cursor, so that the sender calls [LeaderPartition#fill] for it.
    public void scheduleSend() {
        if (!queued && !closed) {
            queued = true;
            sender.enqueue(this);
        }
    }

    /// Queues this cursor after a few milliseconds. Used for offset updates, which can wait to be
    /// sent together with records.
    public void scheduleDelayedSend() {
        if (!queued && !queuedDelayed && !closed && isAccepted()) {
            queuedDelayed = true;
            sender.enqueueDelayed(this);
        }
    }

    /// Must be called before records are read for a frame. Returns false if they must wait for
    /// memory; the cursor is then queued again.
    public boolean maySend(int bytes) {
        return sender.maySend(this, bytes);
    }

    /// Returns true if a response is waiting to be sent.
    public boolean hasPendingResponse() {
        return pendingResponse != null;
    }

    /// Returns true if a response is pending or the offsets differ from those last sent.
    public boolean hasUpdate(long highWatermark, long logStartOffset) {
        return pendingResponse != null
                || highWatermark != highWatermarkSent
                || logStartOffset != logStartSent;
    }

    /// Builds the next update, including the pending response if there is one, and records its
    /// offsets as sent.
    public Update.Builder nextUpdate(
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
        if (pendingResponse != null) {
            pendingResponse.accept(update);
            pendingResponse = null;
        }
        return update;
    }

    /// Called when the delay of [#scheduleDelayedSend()] has expired.
    void onDelayExpired() {
        queuedDelayed = false;
        scheduleSend();
    }

    /// Called by the sender when it takes this cursor from its queue.
    void onDequeued() {
        queued = false;
    }

    /// Closes the cursor. Nothing more is sent for it.
    void close() {
        closed = true;
        nextOffset = NONE;
    }

    boolean isClosed() {
        return closed;
    }
}
