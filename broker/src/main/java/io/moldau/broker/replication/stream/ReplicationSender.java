package io.moldau.broker.replication.stream;

import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.moldau.proto.replication.Hello;
import io.moldau.proto.replication.ReplicationGrpc;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The leader side of replication on this node. It serves the streams of follower nodes.
public final class ReplicationSender implements AutoCloseable {
    /// The maximum record bytes in flight to one follower node.
    public static final int WINDOW_BYTES = 4 * 1024 * 1024;

    /// Looks up a partition on this node, and returns null if there is none. May be called from any
    /// thread.
    @FunctionalInterface
    public interface PartitionFinder {
        @Nullable LeaderPartition find(Uuid topicId, int partition);
    }

    private final int nodeId;
    private final String clusterId;
    private final PartitionFinder partitions;
    private final int windowBytes;
    private final AtomicLong sessions = new AtomicLong();
    private final Map<Integer, FollowerStream> streams = new ConcurrentHashMap<>();

    public ReplicationSender(
            int nodeId, String clusterId, PartitionFinder partitions, int windowBytes) {
        this.nodeId = nodeId;
        this.clusterId = clusterId;
        this.partitions = partitions;
        this.windowBytes = windowBytes;
    }

    /// Returns the gRPC service. It never blocks, so its calls should run on the event loop.
    public ServerServiceDefinition service() {
        return ServerServiceDefinition.builder(ReplicationGrpc.SERVICE_NAME)
                .addMethod(
                        ReplicationMethod.FOLLOW,
                        ServerCalls.asyncBidiStreamingCall(call ->
                                new FollowerStream(
                                        this, (ServerCallStreamObserver<RecordsFrame>) call)))
                .build();
    }

    PartitionFinder partitions() {
        return partitions;
    }

    int windowBytes() {
        return windowBytes;
    }

    long nextSession() {
        return sessions.incrementAndGet();
    }

    /// Returns the reason to reject the follower, worded for its operator, or null to accept it.
    @Nullable String rejectionReason(Hello hello) {
        if (!hello.getClusterId().equals(clusterId)) {
            return "node %s belongs to cluster %s, but this node belongs to cluster %s"
                    .formatted(hello.getNodeId(), hello.getClusterId(), clusterId);
        }
        return hello.getLeaderId() == nodeId
                ? null
                : "this is node %s, but the follower expected node %s"
                        .formatted(nodeId, hello.getLeaderId());
    }

    /// Registers a stream and closes the follower's previous one. A node that reconnects has lost
    /// its previous stream, even if this end has not noticed.
    void onStreamStarted(FollowerStream stream) {
        var previous = streams.put(stream.nodeId(), stream);
        if (previous != null) {
            previous.disconnect();
        }
    }

    void onStreamClosed(FollowerStream stream) {
        streams.remove(stream.nodeId(), stream);
    }

    @Override
    public void close() {
        streams.values().forEach(FollowerStream::disconnect);
    }
}
