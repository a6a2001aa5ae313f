package io.moldau.broker.replication.stream;

import io.moldau.broker.shard.Shard;
import io.moldau.env.HostPort;
import io.moldau.env.Tasks;
import io.moldau.proto.metadata.Uuid;
import io.moldau.proto.replication.Ack;
import io.moldau.proto.replication.FollowerFrame;
import io.moldau.proto.replication.Hello;
import io.moldau.proto.replication.InvalidRecordsReport;
import io.moldau.proto.replication.Open;
import io.moldau.proto.replication.Update;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// The follower's end of one shard's stream to a leader node. A reconnect creates a new instance.
///
/// Each incoming frame becomes one task of the shard, without copying. The partitions' outgoing
/// messages are batched and sent once per round of shard tasks.
public final class LeaderStream {
    private final LeaderLink link;
    private final Shard shard;
    private final long session;
    private volatile StreamConnection<FollowerFrame> connection;
    private final Map<Integer, FollowerPartition> opened = new ConcurrentHashMap<>();
    private final AtomicInteger handles = new AtomicInteger();
    private final AtomicLong consumedBytes = new AtomicLong();
    private final AtomicBoolean flushScheduled = new AtomicBoolean();
    private final Object sendLock = new Object();
    private FollowerFrame.Builder pending = FollowerFrame.newBuilder();
    private boolean closed;
    private volatile boolean established;

    LeaderStream(LeaderLink link, Shard shard, long session) {
        this.link = link;
        this.shard = shard;
        this.session = session;
    }

    /// The caller holds the link's lock, so the stream is not established before this returns.
    void start(ReplicationTransport transport, HostPort leader, Hello hello) {
        connection = transport.connect(leader, hello, new Receiver());
    }

    /// Returns an id that increases with every stream of this node.
    public long session() {
        return session;
    }

    /// Requests a partition's records, and returns the handle that identifies its updates from now
    /// on. The caller must first [#close] the partition's previous handle.
    public int open(FollowerPartition partition, Open.Builder request) {
        int handle = handles.incrementAndGet();
        opened.put(handle, partition);
        synchronized (sendLock) {
            pending.addOpens(request.setHandle(handle));
        }
        flushSoon();
        return handle;
    }

    /// Converts a topic id to its protobuf form.
    public static Uuid idOf(org.apache.kafka.common.Uuid id) {
        return Uuid.newBuilder()
                .setHigh(id.getMostSignificantBits())
                .setLow(id.getLeastSignificantBits())
                .build();
    }

    public void acknowledge(int handle, long logEndOffset, long logStartOffset) {
        synchronized (sendLock) {
            pending.addAcks(
                    Ack.newBuilder()
                            .setHandle(handle)
                            .setLogEndOffset(logEndOffset)
                            .setLogStartOffset(logStartOffset));
        }
        flushSoon();
    }

    /// Reports to the leader that the records received under this handle at `offset` are invalid.
    public void reportInvalidRecords(int handle, long offset) {
        synchronized (sendLock) {
            pending.addInvalidRecordsReports(
                    InvalidRecordsReport.newBuilder().setHandle(handle).setOffset(offset));
        }
        flushSoon();
    }

    /// Stops the updates for this handle.
    public void close(int handle) {
        if (opened.remove(handle) != null) {
            synchronized (sendLock) {
                pending.addClosed(handle);
            }
            flushSoon();
        }
    }

    /// Schedules a flush after the shard's queued tasks, many of which add messages to the same
    /// frame.
    private void flushSoon() {
        if (!flushScheduled.getAndSet(true) && !shard.offer(this::flush)) {
            flushScheduled.set(false);
        }
    }

    private void flush() {
        flushScheduled.set(false);
        synchronized (sendLock) {
            if (closed) {
                return;
            }
            var frame = pending.setConsumedBytes(consumedBytes.get()).build();
            pending = FollowerFrame.newBuilder();
            connection.send(frame);
        }
    }

    void disconnect() {
        markClosed();
        connection.close("the follower closed the stream");
    }

    private void markClosed() {
        synchronized (sendLock) {
            closed = true;
        }
    }

    private final class Receiver implements StreamListener<IncomingFrame> {
        @Override
        public void onFrame(IncomingFrame frame) {
            if (!established) {
                established = true;
                link.onEstablished(LeaderStream.this);
            }
            if (frame.updates().isEmpty() || !shard.offer(() -> deliver(frame))) {
                release(frame);
            }
        }

        @Override
        public void onWritable() {
            // The follower sends few bytes and never waits.
        }

        @Override
        public void onClosed(String reason) {
            established = false;
            markClosed();
            link.onClosed(LeaderStream.this, reason);
        }
    }

    private void deliver(IncomingFrame frame) {
        try {
            int at = 0;
            for (var update : frame.updates()) {
                var partition = opened.get(update.getHandle());
                if (partition != null) {
                    deliver(partition, update, frame, at);
                }
                at += update.getRecordsBytes();
            }
        } finally {
            release(frame);
        }
    }

    @SuppressWarnings("CatchingUnchecked") // A failure must not affect other partitions.
    private void deliver(
            FollowerPartition partition, Update update, IncomingFrame frame, int recordsAt) {
        try {
            ByteBuffer records = frame.records(recordsAt, update.getRecordsBytes());
            partition.onUpdate(this, update.getHandle(), update, records);
        } catch (RuntimeException | Error e) {
            partition.onUpdateFailed(this, update.getHandle(), Tasks.asException(e));
        }
    }

    private void release(IncomingFrame frame) {
        int bytes = frame.recordsBytes();
        frame.close();
        if (bytes > 0) {
            consumedBytes.addAndGet(bytes);
            flushSoon();
        }
    }
}
