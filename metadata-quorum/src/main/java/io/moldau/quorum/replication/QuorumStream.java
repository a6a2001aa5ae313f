package io.moldau.quorum.replication;

import io.moldau.peer.FrameConnection;
import io.moldau.peer.FrameListener;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;

/// One end of the connection that the quorum leader opens to a follower. It carries everything that
/// a command needs: the forwarded batch, the entry, its acknowledgement and the commit index.
///
/// ```
/// frame:   message *
/// message: type 1 | number 8 | length 4 | body
/// ```
///
/// Messages are sent in the order of the calls, and those that wait together share a frame and a
/// system call. Either end closes the connection to reject a message. Thread-safe.
public final class QuorumStream implements FrameListener {
    /// Only a follower of version 0.5.0 reads it.
    static final long OFFERS_HEARTBEATS = 1;

    private static final int HEADER_BYTES = 13;

    /// Lets a follower start to write before all entries have arrived. A larger message is a frame
    /// of its own.
    private static final int FRAME_BYTES_MAX = 512 << 10;

    /// The position in this list is the type on the wire.
    public enum MessageType {
        /// From the leader, once. The body is an empty append after the follower's last entry. The
        /// number is [QuorumStream#OFFERS_HEARTBEATS].
        OPEN,
        /// From the leader. The body is the next entry of its log, and the number is an
        /// [EntryState].
        ENTRY,
        /// From the leader: the entries up to the number are committed. An observer also writes the
        /// entries that it has deferred.
        COMMIT,
        /// From the follower: the entries up to the number are synced. The body is empty, or the
        /// follower's commit index (8 bytes).
        SYNCED,
        /// From the follower. The body is a batch, and the number identifies this attempt.
        FORWARD,
        /// Like [#FORWARD], for `EntryAppender.appendUrgent`.
        FORWARD_URGENT,
        /// From the leader: the outcome of that attempt is unknown. The body is the reason.
        FORWARD_FAILED,
        /// From the follower: it has received [#OPEN], or has restarted its election timer. From
        /// the leader: see [IdleHeartbeats].
        HEARTBEAT;

        private static final List<MessageType> ALL = List.of(values());
    }

    /// What the leader says about an entry that it sends. The numbers are those on the wire.
    public enum EntryState {
        UNCOMMITTED(0),
        COMMITTED(1),
        /// Committed. The observer may apply it at once, and write it only when a message with
        /// another state or a commit index follows.
        DEFERRABLE(2);

        final long number;

        EntryState(long number) {
            this.number = number;
        }

        public static EntryState of(long number) {
            if (number == DEFERRABLE.number) {
                return DEFERRABLE;
            }
            return number == COMMITTED.number ? COMMITTED : UNCOMMITTED;
        }
    }

    /// Receives the events of a stream on its event loop.
    public interface Receiver {
        default void onOpened() {}

        /// An exception closes the stream.
        void onMessage(MessageType type, long number, ByteString body) throws IOException;

        /// Called after the messages that have arrived together.
        default void onFrameEnd() throws IOException {}

        /// Called once. If the stream was never opened, this may run on any thread.
        void onClosed(String reason);
    }

    private record Message(MessageType type, long number, ByteString body) {
        int bytes() {
            return HEADER_BYTES + body.size();
        }
    }

    private final Executor loop;
    private final Receiver receiver;
    private final Queue<Message> unsent = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isFlushScheduled = new AtomicBoolean();
    private final Runnable flush = this::flush;

    /// Used only while a frame is built, on the event loop.
    private final List<Message> framed = new ArrayList<>();

    private volatile @Nullable FrameConnection connection;
    private volatile boolean isClosed;

    /// @param loop the event loop of the connection
    public QuorumStream(Executor loop, Receiver receiver) {
        this.loop = loop;
        this.receiver = receiver;
    }

    public void send(MessageType type, long number) {
        send(type, number, ByteString.EMPTY);
    }

    /// Discards the message unless the stream is open.
    public void send(MessageType type, long number, ByteString body) {
        if (connection == null || isClosed) {
            return;
        }
        unsent.add(new Message(type, number, body));
        if (isFlushScheduled.compareAndSet(false, true)) {
            try {
                loop.execute(flush);
            } catch (RejectedExecutionException _) {
                isClosed = true; // The event loop has closed its connections.
            }
        }
    }

    private void flush() {
        isFlushScheduled.set(false);
        var to = connection;
        while (to != null && !unsent.isEmpty()) {
            to.send(nextFrame(), List.of());
        }
    }

    private byte[] nextFrame() {
        int bytes = 0;
        for (var next = unsent.peek(); next != null; next = unsent.peek()) {
            if (bytes > 0 && bytes + next.bytes() > FRAME_BYTES_MAX) {
                break;
            }
            bytes += next.bytes();
            framed.add(unsent.remove());
        }
        var frame = ByteBuffer.allocate(bytes);
        for (var message : framed) {
            frame.put((byte) MessageType.ALL.indexOf(message.type()))
                    .putLong(message.number())
                    .putInt(message.body().size());
            message.body().copyTo(frame);
        }
        framed.clear();
        return frame.array();
    }

    /// The receiver gets no further message, and is notified later.
    public void close(String reason) {
        isClosed = true;
        var open = connection;
        if (open != null) {
            open.close(reason);
        }
    }

    @Override
    public void onOpened(FrameConnection opened) {
        connection = opened;
        if (isClosed) {
            opened.close("the stream is no longer needed");
        } else {
            receiver.onOpened();
        }
    }

    @Override
    public void onFrame(ByteBuf frame) {
        try {
            while (frame.isReadable() && !isClosed) {
                var type = MessageType.ALL.get(frame.readByte());
                long number = frame.readLong();
                receiver.onMessage(type, number, readBody(frame));
            }
            if (!isClosed) {
                receiver.onFrameEnd();
            }
        } catch (IOException rejected) {
            throw new UncheckedIOException(rejected);
        } finally {
            frame.release();
        }
    }

    private static ByteString readBody(ByteBuf frame) throws IOException {
        int length = frame.readInt();
        if (length < 0 || length > frame.readableBytes()) {
            throw new IOException("invalid message length " + length);
        }
        if (length == 0) {
            return ByteString.EMPTY;
        }
        var body = new byte[length];
        frame.readBytes(body);
        return UnsafeByteOperations.unsafeWrap(body);
    }

    @Override
    public void onWritable() {
        // Both ends limit the bytes that they have in flight.
    }

    @Override
    public void onClosed(String reason) {
        isClosed = true;
        receiver.onClosed(reason);
    }
}
