package io.moldau.benchmarks.groups;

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
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;

/// Sends requests for any number of groups and transactional IDs, one at a time, on one connection
/// per node. Retriable errors are retried. Not thread-safe.
final class CoordinatorClient implements AutoCloseable {
    private static final short FIND_COORDINATOR_VERSION = 3;
    private static final short OFFSET_COMMIT_VERSION = 8;
    private static final short INIT_PRODUCER_ID_VERSION = 4;
    private static final long RETRY_BACKOFF_MS = 20;
    private static final int ATTEMPTS_MAX = 3_000;

    private final LocalCluster cluster;
    private final Map<Integer, BlockingConnection> connections = new HashMap<>();
    private final Map<String, Integer> coordinators = new HashMap<>();

    private interface Request {
        Errors send(BlockingConnection coordinator) throws IOException;
    }

    CoordinatorClient(LocalCluster cluster) {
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
        send(
                CoordinatorType.GROUP,
                group,
                coordinator -> {
                    var response =
                            coordinator.send(
                                    request, OFFSET_COMMIT_VERSION, OffsetCommitResponseData.class);
                    for (var partition : response.topics().getFirst().partitions()) {
                        if (partition.errorCode() != Errors.NONE.code()) {
                            return Errors.forCode(partition.errorCode());
                        }
                    }
                    return Errors.NONE;
                });
    }

    void initProducerId(String transactionalId) throws IOException {
        var request =
                new InitProducerIdRequestData()
                        .setTransactionalId(transactionalId)
                        .setTransactionTimeoutMs(60_000);
        send(
                CoordinatorType.TRANSACTION,
                transactionalId,
                coordinator ->
                        Errors.forCode(
                                coordinator
                                        .send(
                                                request,
                                                INIT_PRODUCER_ID_VERSION,
                                                InitProducerIdResponseData.class)
                                        .errorCode()));
    }

    private void send(CoordinatorType type, String key, Request request) throws IOException {
        for (int attempt = 1; ; attempt++) {
            var error = coordinators.containsKey(key) ? Errors.NONE : findCoordinator(type, key);
            if (error == Errors.NONE) {
                error = request.send(connection(coordinators.get(key)));
            }
            if (error == Errors.NONE) {
                return;
            }
            if (!(error.exception() instanceof RetriableException) || attempt == ATTEMPTS_MAX) {
                throw new IOException("the request for " + key + " failed with " + error);
            }
            coordinators.remove(key);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_BACKOFF_MS));
        }
    }

    private Errors findCoordinator(CoordinatorType type, String key) throws IOException {
        var request = new FindCoordinatorRequestData().setKeyType(type.id()).setKey(key);
        var response =
                connection(1 + Math.floorMod(key.hashCode(), cluster.size()))
                        .send(request, FIND_COORDINATOR_VERSION, FindCoordinatorResponseData.class);
        if (response.errorCode() == Errors.NONE.code()) {
            coordinators.put(key, response.nodeId());
        }
        return Errors.forCode(response.errorCode());
    }

    private BlockingConnection connection(int nodeId) throws IOException {
        var connection = connections.get(nodeId);
        if (connection == null) {
            connection = new BlockingConnection(cluster.address(nodeId), "load");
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
