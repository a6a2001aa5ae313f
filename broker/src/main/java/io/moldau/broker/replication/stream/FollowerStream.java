package io.moldau.broker.replication.stream;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.moldau.broker.shard.Shard;
import io.moldau.proto.replication.Ack;
import io.moldau.proto.replication.Doubt;
import io.moldau.proto.replication.FollowerFrame;
import io.moldau.proto.replication.Hello;
import io.moldau.proto.replication.LeaderHeader;
import io.moldau.proto.replication.Open;
import io.moldau.proto.replication.Refused;
import io.moldau.proto.replication.Update;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The leader's end of the stream to one follower node.
///
/// Incoming messages are dispatched to the partitions' shards immediately, and outgoing frames from
/// all shards go through one queue. The record bytes in flight are bounded, which limits the memory
/// that a slow or stalled follower can hold.
final class FollowerStream implements StreamObserver<FollowerFrame> {
    /// The bytes that gRPC may buffer while the socket is not writable.
    private static final int READY_BYTES = 512 * 1024;

    private static final OutgoingFrame EMPTY =
            new OutgoingFrame(LeaderHeader.getDefaultInstance(), Unpooled.EMPTY_BUFFER);

    private final SendingSide side;
    private final ServerCallStreamObserver<RecordsFrame> call;
    private final Map<Integer, Cursor> cursors = new ConcurrentHashMap<>();
    private final Map<Shard, ShardSender> senders = new ConcurrentHashMap<>();
    private final ConcurrentLinkedQueue<OutgoingFrame> outbox = new ConcurrentLinkedQueue<>();
    private final AtomicInteger toSend = new AtomicInteger();
    private final AtomicInteger sentUnsettled = new AtomicInteger();
    private long consumedBytes;
    private final AtomicBoolean ended = new AtomicBoolean();
    private volatile Hello hello;
    private volatile @Nullable Status refusal;

    FollowerStream(SendingSide side, ServerCallStreamObserver<RecordsFrame> call) {
        this.side = side;
        this.call = call;
        call.setOnReadyThreshold(READY_BYTES);
        call.setOnReadyHandler(this::unblock);
        call.setOnCancelHandler(this::end);
        send(EMPTY); // Tells the follower that the stream is established.
    }

    int nodeId() {
        return hello.getNodeId();
    }

    long nodeEpoch() {
        return hello.getNodeEpoch();
    }

    /// Returns the record bytes that may be sent now. May be called from any thread.
    int credit() {
        return call.isReady() ? side.windowBytes() - sentUnsettled.get() : 0;
    }

    /// Sends `frame` after all earlier frames and releases it. The thread that finds the queue idle
    /// drains it for all threads. May be called from any thread.
    void send(OutgoingFrame frame) {
        sentUnsettled.addAndGet(frame.recordsBytes());
        outbox.add(frame);
        if (toSend.getAndIncrement() > 0) {
            return;
        }
        do {
            sendNow(outbox.poll());
        } while (toSend.decrementAndGet() > 0);
    }

    private void sendNow(OutgoingFrame frame) {
        if (!ended.get()) {
            call.onNext(frame);
            return;
        }
        frame.close();
        if (refusal != null) {
            call.onError(refusal.asRuntimeException());
            refusal = null;
        }
    }

    @Override
    public void onNext(FollowerFrame frame) {
        if (frame.hasHello() && !begin(frame.getHello())) {
            return;
        }
        if (hello == null) {
            fail("the first frame must identify the follower");
            return;
        }
        frame.getDoubtsList().forEach(this::doubt); // Before the handles are closed.
        frame.getClosedList().forEach(this::close);
        frame.getOpensList().forEach(this::open);
        acknowledge(frame.getAcksList());
        settle(frame.getConsumedBytes());
    }

    private boolean begin(Hello first) {
        var refusal = side.refusalOf(first);
        if (refusal != null) {
            fail(refusal);
            return false;
        }
        hello = first;
        side.onBegun(this);
        return true;
    }

    private void open(Open open) {
        var topicId = new Uuid(open.getTopicId().getHigh(), open.getTopicId().getLow());
        var partition = side.partitions().find(topicId, open.getPartition());
        if (partition == null) {
            send(refusal(open.getHandle(), Errors.UNKNOWN_TOPIC_ID));
            return;
        }
        var shard = partition.shard();
        var sender = senders.computeIfAbsent(shard, key -> new ShardSender(key, this));
        var cursor = new Cursor(this, sender, partition, open.getHandle(), side.nextSession());
        cursors.put(open.getHandle(), cursor);
        shard.offer(() -> {
            // Once the follower has a newer stream, a late request on this one must not replace its
            // cursor.
            if (!ended.get()) {
                partition.onOpened(
                        cursor,
                        open.getLeaderEpoch(),
                        open.getFetchOffset(),
                        open.getLastFetchedEpoch());
            }
        });
        if (ended.get()) { // The stream may have closed without seeing this cursor.
            close(open.getHandle());
        }
    }

    private static OutgoingFrame refusal(int handle, Errors error) {
        var refused = Refused.newBuilder().setError(error.code()).setLeaderEpoch(-1);
        var update = Update.newBuilder().setHandle(handle).setLeaderEpoch(-1).setRefused(refused);
        return new OutgoingFrame(
                LeaderHeader.newBuilder().addUpdates(update).build(), Unpooled.EMPTY_BUFFER);
    }

    private void acknowledge(List<Ack> acks) {
        if (acks.size() == 1) { // The common case.
            var ack = acks.getFirst();
            var cursor = cursors.get(ack.getHandle());
            if (cursor != null) {
                cursor.partition().shard().offer(() -> acknowledged(cursor, ack));
            }
            return;
        }
        var byShard = new IdentityHashMap<Shard, List<Ack>>();
        for (var ack : acks) {
            var cursor = cursors.get(ack.getHandle());
            if (cursor != null) {
                byShard.computeIfAbsent(cursor.partition().shard(), _ -> new ArrayList<>())
                        .add(ack);
            }
        }
        byShard.forEach((shard, some) ->
                shard.offer(() -> {
                    for (var ack : some) {
                        var cursor = cursors.get(ack.getHandle());
                        if (cursor != null) {
                            acknowledged(cursor, ack);
                        }
                    }
                }));
    }

    private static void acknowledged(Cursor cursor, Ack ack) {
        if (!cursor.isEnded()) {
            cursor.forgotBelow(ack.getLogStartOffset());
            cursor.partition().onAcknowledged(cursor, ack.getLogEndOffset());
        }
    }

    private void doubt(Doubt doubt) {
        var cursor = cursors.get(doubt.getHandle());
        if (cursor != null) {
            var partition = cursor.partition();
            partition
                    .shard()
                    .offer(() -> {
                        if (!cursor.isEnded()) {
                            partition.onDoubted(cursor, doubt.getOffset());
                        }
                    });
        }
    }

    private void settle(long totalBytes) {
        if (totalBytes > consumedBytes) {
            sentUnsettled.addAndGet((int) (consumedBytes - totalBytes));
            consumedBytes = totalBytes;
            unblock();
        }
    }

    private void unblock() {
        senders.values().forEach(ShardSender::unblock);
    }

    private void close(int handle) {
        var cursor = cursors.remove(handle);
        if (cursor != null) {
            cursor.partition().shard().offer(() -> lose(cursor));
        }
    }

    private static void lose(Cursor cursor) {
        cursor.end();
        cursor.partition().onLost(cursor);
    }

    /// Fails the stream. The error goes through the queue, because only the draining thread may
    /// close the call.
    private void fail(String why) {
        refusal = Status.FAILED_PRECONDITION.withDescription(why);
        end();
        send(EMPTY);
    }

    /// Closes the stream from this side, because the follower has a newer stream or this node is
    /// shutting down.
    void cut() {
        if (!ended.get()) {
            fail("the stream was replaced or the leader is shutting down");
        }
    }

    @Override
    public void onError(Throwable failure) {
        end();
    }

    @Override
    public void onCompleted() {
        fail("the follower closed the stream");
    }

    /// Notifies all partitions immediately that the follower has disconnected. The draining thread
    /// releases the frames that are still queued.
    private void end() {
        if (!ended.compareAndSet(false, true)) {
            return;
        }
        if (hello != null) {
            side.onEnded(this);
        }
        List.copyOf(cursors.keySet()).forEach(this::close);
    }
}
