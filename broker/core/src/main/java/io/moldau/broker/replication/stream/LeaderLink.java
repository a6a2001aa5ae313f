package io.moldau.broker.replication.stream;

import io.moldau.broker.shard.Shard;
import io.moldau.env.ExponentialBackoff;
import io.moldau.proto.replication.Hello;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The connection of one shard to one leader node. It holds the partitions that are replicated over
/// it, and reconnects the stream as long as there are any.
final class LeaderLink {
    private static final Logger LOGGER = LoggerFactory.getLogger(LeaderLink.class);

    private static final long RECONNECT_BACKOFF_MS_MIN = 20;
    private static final long RECONNECT_BACKOFF_MS_MAX = 500;

    private final ReplicationReceiver receiver;
    private final int leaderId;
    private final Shard shard;
    private final Set<FollowerPartition> partitions = ConcurrentHashMap.newKeySet();
    private @Nullable LeaderStream currentStream;
    private long streamNodeEpoch;
    private volatile @Nullable LeaderStream establishedStream;
    private boolean reconnectScheduled;
    private final ExponentialBackoff backoff =
            new ExponentialBackoff(RECONNECT_BACKOFF_MS_MIN, RECONNECT_BACKOFF_MS_MAX);

    LeaderLink(ReplicationReceiver receiver, int leaderId, Shard shard) {
        this.shard = shard;
        this.receiver = receiver;
        this.leaderId = leaderId;
    }

    int leaderId() {
        return leaderId;
    }

    /// Must run on the partition's shard thread.
    void add(FollowerPartition partition) {
        partitions.add(partition);
        var stream = establishedStream;
        if (stream == null) {
            connect();
        } else {
            partition.onConnected(stream);
        }
    }

    void remove(FollowerPartition partition) {
        partitions.remove(partition);
    }

    /// Resets the backoff and connects now, because a change may let a connection attempt succeed.
    synchronized void reconnectNow() {
        backoff.reset();
        connect();
    }

    /// Closes the stream if it was opened under an earlier node epoch of this node. The next stream
    /// reports the current epoch.
    synchronized void closeIfEpochStale() {
        if (currentStream != null && streamNodeEpoch != receiver.nodeEpoch()) {
            backoff.reset();
            currentStream.disconnect();
        }
    }

    private synchronized void connect() {
        if (currentStream != null || partitions.isEmpty() || receiver.isClosed()) {
            return;
        }
        var address = receiver.addressOf(leaderId);
        long nodeEpoch = receiver.nodeEpoch();
        if (address == null || nodeEpoch < 0) {
            scheduleReconnect();
            return;
        }
        streamNodeEpoch = nodeEpoch;
        var hello =
                Hello.newBuilder()
                        .setClusterId(receiver.clusterId())
                        .setNodeId(receiver.nodeId())
                        .setLeaderId(leaderId)
                        .setNodeEpoch(nodeEpoch)
                        .setShard(shard.index());
        currentStream = new LeaderStream(this, shard, receiver.nextSession());
        currentStream.start(receiver.transport(), address, hello.build());
    }

    private synchronized void scheduleReconnect() {
        if (!reconnectScheduled) {
            reconnectScheduled = true;
            long delayMs = backoff.nextDelayMs();
            shard.offer(() -> shard.schedule(delayMs, this::onReconnectTimer));
        }
    }

    private synchronized void onReconnectTimer() {
        reconnectScheduled = false;
        connect();
    }

    void onEstablished(LeaderStream stream) {
        synchronized (this) {
            backoff.reset();
            establishedStream = stream;
        }
        notifyPartitions(partition -> partition.onConnected(stream));
    }

    void onClosed(LeaderStream stream, String reason) {
        boolean wasEstablished;
        synchronized (this) {
            wasEstablished = stream.equals(establishedStream);
            establishedStream = null;
            currentStream = null;
        }
        if (wasEstablished) {
            notifyPartitions(partition -> partition.onDisconnected(stream));
        }
        if (receiver.isClosed()) {
            return;
        }
        LOGGER.atDebug()
                .addKeyValue("leader", leaderId)
                .addKeyValue("status", reason)
                .log("replication stream ended");
        if (!partitions.isEmpty()) {
            scheduleReconnect();
        }
    }

    private void notifyPartitions(Consumer<FollowerPartition> action) {
        var notified = List.copyOf(partitions);
        if (!notified.isEmpty()) {
            shard.offer(() -> notified.stream().filter(partitions::contains).forEach(action));
        }
    }

    /// Closes the stream. The receiver must be closed, or the link reconnects.
    synchronized void close() {
        if (currentStream != null) {
            currentStream.disconnect();
        }
    }
}
