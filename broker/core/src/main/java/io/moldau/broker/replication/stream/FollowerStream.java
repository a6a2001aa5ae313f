package io.moldau.broker.replication.stream;

import io.moldau.broker.shard.Shard;
import io.moldau.proto.replication.Ack;
import io.moldau.proto.replication.FollowerFrame;
import io.moldau.proto.replication.Hello;
import io.moldau.proto.replication.InvalidRecordsReport;
import io.moldau.proto.replication.LeaderHeader;
import io.moldau.proto.replication.Open;
import io.moldau.proto.replication.Rejected;
import io.moldau.proto.replication.Update;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The leader's end of one stream to a follower node.
///
/// Incoming messages are dispatched to the partitions' shards immediately, and each shard sends its
/// own frames. The record bytes in flight are bounded, which limits the memory that a slow or
/// stalled follower can hold.
final class FollowerStream implements StreamListener<FollowerFrame> {
    private static final Logger LOGGER = LoggerFactory.getLogger(FollowerStream.class);

    private final ReplicationSender replicationSender;
    private final StreamConnection<OutgoingFrame> connection;
    private final Map<Integer, FollowerCursor> cursors = new ConcurrentHashMap<>();
    private final Map<Shard, ShardSender> senders = new ConcurrentHashMap<>();
    private final AtomicInteger inFlightBytes = new AtomicInteger();
    private long consumedBytes;
    private final AtomicBoolean closed = new AtomicBoolean();
    private volatile Hello hello;

    FollowerStream(
            ReplicationSender replicationSender, StreamConnection<OutgoingFrame> connection) {
        this.replicationSender = replicationSender;
        this.connection = connection;
    }

    /// Returns true if a follower that opens this stream no longer uses `earlier`, a stream of the
    /// same node.
    boolean replaces(FollowerStream earlier) {
        return hello.getShard() == earlier.hello.getShard() || nodeEpoch() != earlier.nodeEpoch();
    }

    int nodeId() {
        return hello.getNodeId();
    }

    long nodeEpoch() {
        return hello.getNodeEpoch();
    }

    int windowBytes() {
        return replicationSender.windowBytes();
    }

    LargeBatchMemory largeBatchMemory() {
        return replicationSender.largeBatchMemory();
    }

    /// Returns the record bytes that may be sent now. May be called from any thread.
    int credit() {
        return connection.isWritable() ? replicationSender.windowBytes() - inFlightBytes.get() : 0;
    }

    /// Returns true if at most half of the window is in use. May be called from any thread.
    boolean hasSpareCredit() {
        return credit() > replicationSender.windowBytes() / 2;
    }

    /// Sends `frame` after the calling thread's earlier frames. May be called from any thread.
    void send(OutgoingFrame frame) {
        inFlightBytes.addAndGet(frame.recordsBytes());
        connection.send(frame);
    }

    @Override
    public void onFrame(FollowerFrame frame) {
        if (closed.get()) {
            return;
        }
        if (frame.hasHello() && !onHello(frame.getHello())) {
            return;
        }
        if (hello == null) {
            fail("the first frame must identify the follower");
            return;
        }
        if (frame.getInvalidRecordsReportsCount() + frame.getClosedCount() + frame.getOpensCount()
                > 0) {
            updateHandles(frame);
        }
        acknowledge(frame.getAcksList());
        releaseCredit(frame.getConsumedBytes());
    }

    private void updateHandles(FollowerFrame frame) {
        // Before the handles are closed.
        frame.getInvalidRecordsReportsList().forEach(this::onInvalidRecordsReport);
        frame.getClosedList().forEach(this::close);
        frame.getOpensList().forEach(this::open);
    }

    private boolean onHello(Hello first) {
        var rejectionReason = replicationSender.rejectionReason(first);
        if (rejectionReason != null) {
            fail(rejectionReason);
            return false;
        }
        hello = first;
        replicationSender.onStreamStarted(this);
        // Tells the follower that the stream is established.
        send(OutgoingFrame.withoutRecords(LeaderHeader.getDefaultInstance()));
        return true;
    }

    private void open(Open open) {
        var topicId = new Uuid(open.getTopicId().getHigh(), open.getTopicId().getLow());
        var partition = replicationSender.partitions().find(topicId, open.getPartition());
        if (partition == null) {
            send(rejectionFrame(open.getHandle(), Errors.UNKNOWN_TOPIC_ID));
            return;
        }
        var shard = partition.shard();
        var sender = senders.computeIfAbsent(shard, key -> new ShardSender(key, this));
        var cursor =
                new FollowerCursor(this, sender, partition, open, replicationSender.nextSession());
        cursors.put(open.getHandle(), cursor);
        shard.offer(() -> {
            // Once the follower has a newer stream, a late request on this one must not
            // replace its
            // cursor.
            if (!closed.get()) {
                partition.onOpened(
                        cursor,
                        open.getLeaderEpoch(),
                        open.getFetchOffset(),
                        open.getLastFetchedEpoch());
            }
        });
        if (closed.get()) { // The stream may have closed without seeing this cursor.
            close(open.getHandle());
        }
    }

    private static OutgoingFrame rejectionFrame(int handle, Errors error) {
        var rejection = Rejected.newBuilder().setError(error.code()).setLeaderEpoch(-1);
        var update =
                Update.newBuilder().setHandle(handle).setLeaderEpoch(-1).setRejected(rejection);
        return OutgoingFrame.withoutRecords(LeaderHeader.newBuilder().addUpdates(update).build());
    }

    /// Submits one task for consecutive acknowledgements of the same shard. If both nodes have the
    /// same shards, that is one task per frame.
    private void acknowledge(List<Ack> acks) {
        var targets = new FollowerCursor[acks.size()];
        Shard shard = null;
        int first = 0;
        for (int i = 0; i < targets.length; i++) {
            var cursor = cursors.get(acks.get(i).getHandle());
            targets[i] = cursor;
            if (cursor != null && !cursor.partition().shard().equals(shard)) {
                submitAcks(shard, acks, targets, first, i);
                shard = cursor.partition().shard();
                first = i;
            }
        }
        submitAcks(shard, acks, targets, first, targets.length);
    }

    /// @param targets the cursor of each acknowledgement, or null if its handle is closed
    private static void submitAcks(
            @Nullable Shard shard,
            List<Ack> acks,
            @Nullable FollowerCursor[] targets,
            int from,
            int to) {
        if (shard != null) {
            shard.offer(() -> {
                for (int i = from; i < to; i++) {
                    if (targets[i] != null) {
                        deliverAck(targets[i], acks.get(i));
                    }
                }
            });
        }
    }

    private static void deliverAck(FollowerCursor cursor, Ack ack) {
        if (!cursor.isClosed()) {
            cursor.updateLogStartOffset(ack.getLogStartOffset());
            cursor.partition().onAcknowledged(cursor, ack.getLogEndOffset());
        }
    }

    private void onInvalidRecordsReport(InvalidRecordsReport report) {
        var cursor = cursors.get(report.getHandle());
        if (cursor != null) {
            var partition = cursor.partition();
            partition
                    .shard()
                    .offer(() -> {
                        if (!cursor.isClosed()) {
                            partition.onInvalidRecordsReported(cursor, report.getOffset());
                        }
                    });
        }
    }

    private void releaseCredit(long totalBytes) {
        if (totalBytes > consumedBytes) {
            inFlightBytes.addAndGet((int) (consumedBytes - totalBytes));
            consumedBytes = totalBytes;
            onWritable();
        }
    }

    @Override
    public void onWritable() {
        senders.values().forEach(ShardSender::unblock);
    }

    private void close(int handle) {
        var cursor = cursors.remove(handle);
        if (cursor != null) {
            cursor.partition().shard().offer(() -> closeCursor(cursor));
        }
    }

    private static void closeCursor(FollowerCursor cursor) {
        cursor.close();
        cursor.partition().onDisconnected(cursor);
    }

    private void fail(String reason) {
        onClosed(reason);
        connection.close(reason);
    }

    /// Closes the stream from this side, because the follower has a newer stream or this node is
    /// shutting down.
    void disconnect() {
        if (!closed.get()) {
            fail("the stream was replaced or the leader is shutting down");
        }
    }

    /// Notifies all partitions immediately that the follower has disconnected.
    @Override
    public void onClosed(String reason) {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        LOGGER.atDebug().addKeyValue("reason", reason).log("replication stream closed");
        if (hello != null) {
            replicationSender.onStreamClosed(this);
        }
        List.copyOf(cursors.keySet()).forEach(this::close);
        senders.values().forEach(ShardSender::close);
    }
}
