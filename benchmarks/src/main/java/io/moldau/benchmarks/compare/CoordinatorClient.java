package io.moldau.benchmarks.compare;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;

/// Sends requests for any number of groups and transactional IDs, one at a time, on one connection
/// per node. Retriable errors are retried. Not thread-safe.
final class CoordinatorClient implements AutoCloseable {
    private static final short FIND_COORDINATOR_VERSION = 3;
    private static final short OFFSET_COMMIT_VERSION = 8;
    private static final short INIT_PRODUCER_ID_VERSION = 4;
    private static final long RETRY_BACKOFF_MS = 20;
    private static final int ATTEMPTS_MAX = 3_000;

    private final Cluster cluster;
    private final Map<Integer, LoadConnection> connections = new HashMap<>();
    private final Map<String, Integer> coordinators = new HashMap<>();

    CoordinatorClient(Cluster cluster) {
        this.cluster = cluster;
    }

    /// Commits `offset` for the first `partitionCount` partitions of a topic.
    void commit(String group, String topic, int partitionCount, long offset) throws IOException {
        var partitions = new ArrayList<OffsetCommitRequestPartition>(partitionCount);
        for (int i = 0; i < partitionCount; i++) {
            partitions.add(
                    new OffsetCommitRequestPartition()
                            .setPartitionIndex(i)
                            .setCommittedOffset(offset)
                            .setCommittedLeaderEpoch(0));
        }
        var offsets = new OffsetCommitRequestTopic().setName(topic).setPartitions(partitions);
        var request = new OffsetCommitRequestData().setGroupId(group).setTopics(List.of(offsets));
        send(CoordinatorType.GROUP, group, new EncodedRequest(request, OFFSET_COMMIT_VERSION));
    }

    void initProducerId(String transactionalId) throws IOException {
        var request =
                new InitProducerIdRequestData()
                        .setTransactionalId(transactionalId)
                        .setTransactionTimeoutMs(60_000);
        send(
                CoordinatorType.TRANSACTION,
                transactionalId,
                new EncodedRequest(request, INIT_PRODUCER_ID_VERSION));
    }

    private void send(CoordinatorType type, String key, EncodedRequest request) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                if (!coordinators.containsKey(key)) {
                    coordinators.put(key, findCoordinator(type, key));
                }
                connection(coordinators.get(key)).call(request);
                return;
            } catch (RetriableException e) {
                if (attempt == ATTEMPTS_MAX) {
                    throw new IOException("the request for " + key + " failed", e);
                }
            }
            coordinators.remove(key);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_BACKOFF_MS));
        }
    }

    private int findCoordinator(CoordinatorType type, String key) throws IOException {
        var request = new FindCoordinatorRequestData().setKeyType(type.id()).setKey(key);
        var response =
                connection(1 + Math.floorMod(key.hashCode(), cluster.size()))
                        .call(new EncodedRequest(request, FIND_COORDINATOR_VERSION));
        return ((FindCoordinatorResponseData) response.data()).nodeId();
    }

    private LoadConnection connection(int nodeId) throws IOException {
        var connection = connections.get(nodeId);
        if (connection == null) {
            connection = cluster.connect(nodeId);
            connections.put(nodeId, connection);
        }
        return connection;
    }

    @Override
    public void close() throws IOException {
        for (var connection : connections.values()) {
            connection.close();
        }
    }
}
