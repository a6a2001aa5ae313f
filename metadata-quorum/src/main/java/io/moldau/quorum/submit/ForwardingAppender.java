package io.moldau.quorum.submit;

import io.moldau.quorum.common.QuorumUnavailableException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/// Forwards batches to the leader over one connection. The leader responds only to report a
/// failure. When the connection ends, the outcome of all in-flight batches is unknown.
public final class ForwardingAppender implements EntryAppender {
    /// Called by one thread at a time.
    public interface Connection {
        /// @param number identifies the batch in [#onFailed]
        void forward(long number, ByteString batch, boolean isUrgent);

        void close();
    }

    private final RaftPeerId leader;
    private final Map<Long, CompletableFuture<Long>> inFlight = new HashMap<>();
    private final Connection connection;
    private long lastNumber;
    private boolean ended;

    /// @param connect opens a connection that reports to the given appender
    public ForwardingAppender(RaftPeerId leader, Function<ForwardingAppender, Connection> connect) {
        this.leader = leader;
        this.connection = connect.apply(this);
    }

    public synchronized boolean isOpenTo(RaftPeerId peer) {
        return !ended && leader.equals(peer);
    }

    @Override
    public CompletableFuture<Long> append(Message batch) {
        return forward(batch, false);
    }

    @Override
    public CompletableFuture<Long> appendUrgent(Message batch) {
        return forward(batch, true);
    }

    private synchronized CompletableFuture<Long> forward(Message batch, boolean isUrgent) {
        if (ended) {
            return CompletableFuture.failedFuture(connectionLost());
        }
        var future = new CompletableFuture<Long>();
        Long number = ++lastNumber;
        inFlight.put(number, future);
        var _ = future.whenComplete((_, _) -> removeInFlight(number));
        connection.forward(number, batch.getContent(), isUrgent);
        return future;
    }

    private synchronized void removeInFlight(Long number) {
        inFlight.remove(number);
    }

    public void onFailed(long number, String reason) {
        CompletableFuture<Long> future;
        synchronized (this) {
            future = inFlight.remove(number);
        }
        if (future != null) {
            future.completeExceptionally(new QuorumUnavailableException(reason));
        }
    }

    /// Called when the connection has ended.
    public void end() {
        List<CompletableFuture<Long>> pending;
        synchronized (this) {
            ended = true;
            pending = List.copyOf(inFlight.values());
            inFlight.clear();
        }
        pending.forEach(future -> future.completeExceptionally(connectionLost()));
    }

    private QuorumUnavailableException connectionLost() {
        return new QuorumUnavailableException(
                "lost the connection to the metadata quorum leader %s".formatted(leader));
    }

    public void close() {
        boolean wasOpen;
        synchronized (this) {
            wasOpen = !ended;
            ended = true;
        }
        if (wasOpen) {
            connection.close(); // Outside the lock, because it may run the callers' callbacks.
        }
        end();
    }
}
